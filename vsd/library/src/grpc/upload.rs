//! The gRPC service `Upload`, as an adapter over the [`Uploader`].

use futures::{StreamExt, future::ready, stream::BoxStream};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming, service::Routes};
use vs_wire::{
    MESSAGE_BYTES_MAX,
    v1::{
        self,
        upload_server::{Upload, UploadServer},
    },
};
use vsd_base::rpc::{Reply, reply, split, status};

use crate::upload::sessions::Uploader;

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, uploader: Uploader) -> Routes {
    routes.add_service(UploadServer::new(uploader).max_decoding_message_size(MESSAGE_BYTES_MAX))
}

#[tonic::async_trait]
impl Upload for Uploader {
    type AppendStream = BoxStream<'static, Result<v1::AppendResponse, Status>>;
    type WatchStream = BoxStream<'static, Result<v1::Session, Status>>;

    async fn begin(&self, request: Request<v1::BeginRequest>) -> Reply<v1::BeginResponse> {
        let (call, request) = split(request)?;
        let session = self.begin_upload(&call, request).await;

        reply(
            session.map(|session| v1::BeginResponse {
                session: Some(session),
                knows_in_advance: true,
            }),
        )
    }

    async fn find_known(
        &self,
        request: Request<v1::FindKnownRequest>,
    ) -> Reply<v1::FindKnownResponse> {
        let (call, request) = split(request)?;
        reply(self.find_known_uploads(&call.caller, request).await)
    }

    async fn append(
        &self,
        request: Request<Streaming<v1::AppendRequest>>,
    ) -> Reply<Self::AppendStream> {
        let (call, messages) = split(request)?;

        // A connection that breaks ends the stream. What has arrived is kept.
        let blocks = messages.scan((), |(), message| ready(message.ok()));
        let offsets = ReceiverStream::new(self.append_blocks(call.caller, blocks.boxed()));

        let answers = offsets.map(|offset| {
            offset.map(|durable_offset| v1::AppendResponse { durable_offset }).map_err(status)
        });
        Ok(Response::new(answers.boxed()))
    }

    async fn finish(&self, request: Request<v1::FinishRequest>) -> Reply<v1::Session> {
        let (call, request) = split(request)?;
        reply(self.finish_upload(&call, request).await)
    }

    async fn watch(&self, request: Request<v1::WatchRequest>) -> Reply<Self::WatchStream> {
        let (call, request) = split(request)?;
        let sessions = self.watch_upload(&call.caller, &request.upload).await.map_err(status)?;
        let answers = ReceiverStream::new(sessions).map(|session| session.map_err(status));
        Ok(Response::new(answers.boxed()))
    }

    async fn abort(&self, request: Request<v1::SessionRef>) -> Reply<v1::Session> {
        let (call, request) = split(request)?;
        reply(self.abort_upload(&call, &request.upload, request.dry_run).await)
    }

    async fn verify_stored(&self, request: Request<v1::SessionRef>) -> Reply<v1::StoredVerdict> {
        let (call, request) = split(request)?;
        reply(self.verify_stored_video(&call.caller, &request.upload).await)
    }

    async fn list_sessions(
        &self,
        request: Request<v1::ListSessionsRequest>,
    ) -> Reply<v1::ListSessionsResponse> {
        let (call, request) = split(request)?;
        reply(self.list_uploads(&call.caller, &request).await)
    }
}
