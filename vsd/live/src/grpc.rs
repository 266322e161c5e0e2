//! The gRPC service `Live`, as an adapter over [`LiveService`].

use std::sync::Arc;

use futures::{StreamExt, stream::BoxStream};
use tonic::{Request, Status, service::Routes};
use vs_wire::v1::{
    self,
    live_server::{Live, LiveServer},
};
use vsd_base::rpc::{Reply, reply, split};

use crate::service::LiveService;

struct Adapter {
    live: Arc<LiveService>,
}

/// Adds the service to the routes of the node.
pub fn add_routes(routes: Routes, live: Arc<LiveService>) -> Routes {
    routes.add_service(LiveServer::new(Adapter { live }))
}

#[tonic::async_trait]
impl Live for Adapter {
    type RelayStream = BoxStream<'static, Result<v1::Relayed, Status>>;

    async fn create_stream(&self, request: Request<v1::CreateStreamRequest>) -> Reply<v1::Stream> {
        let (call, request) = split(request)?;
        reply(self.live.create(&call, request).await)
    }

    async fn list_streams(&self, request: Request<v1::ListStreamsRequest>) -> Reply<v1::Streams> {
        let (call, _) = split(request)?;
        reply(self.live.list(&call).await.map(|items| v1::Streams { items }))
    }

    async fn get_stream(&self, request: Request<v1::GetStreamRequest>) -> Reply<v1::Stream> {
        let (call, request) = split(request)?;
        reply(self.live.get(&call, &request.video).await)
    }

    async fn control_stream(
        &self,
        request: Request<v1::ControlStreamRequest>,
    ) -> Reply<v1::Stream> {
        let (call, request) = split(request)?;
        reply(self.live.control(&call, request).await)
    }

    async fn add_channel(&self, request: Request<v1::AddChannelRequest>) -> Reply<v1::Channel> {
        let (call, request) = split(request)?;
        reply(self.live.add_channel(&call, request).await)
    }

    async fn list_channels(
        &self,
        request: Request<v1::ListChannelsRequest>,
    ) -> Reply<v1::Channels> {
        let (call, _) = split(request)?;
        reply(self.live.list_channels(&call).await.map(|items| v1::Channels { items }))
    }

    async fn get_channel(&self, request: Request<v1::GetChannelRequest>) -> Reply<v1::Channel> {
        let (call, request) = split(request)?;
        reply(self.live.channel(&call, &request.channel).await)
    }

    async fn control_channel(
        &self,
        request: Request<v1::ControlChannelRequest>,
    ) -> Reply<v1::Channel> {
        let (call, request) = split(request)?;
        reply(self.live.control_channel(&call, request).await)
    }

    async fn read_chat(&self, request: Request<v1::ReadChatRequest>) -> Reply<v1::Chat> {
        let (call, request) = split(request)?;
        reply(self.live.read_chat(&call.caller, &request).await)
    }

    async fn post_message(
        &self,
        request: Request<v1::PostMessageRequest>,
    ) -> Reply<v1::ChatMessage> {
        let (call, request) = split(request)?;
        reply(self.live.post_message(&call, request).await)
    }

    async fn moderate_chat(&self, request: Request<v1::ModerateChatRequest>) -> Reply<v1::Chat> {
        let (call, request) = split(request)?;
        reply(self.live.moderate(&call, request).await)
    }

    async fn restore_messages(
        &self,
        request: Request<v1::RestoreMessagesRequest>,
    ) -> Reply<v1::Chat> {
        let (call, request) = split(request)?;
        reply(self.live.restore_messages(&call, request).await)
    }

    async fn relay(&self, request: Request<v1::RelayRequest>) -> Reply<Self::RelayStream> {
        reply(self.live.relay(request.into_inner()).await.map(|items| items.map(Ok).boxed()))
    }

    async fn release(&self, request: Request<v1::ReleaseRequest>) -> Reply<v1::ReleaseResponse> {
        reply(self.live.release(request.into_inner()).await)
    }
}
