//! The gRPC service `Events`, as an adapter over [`EventService`].

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    events_server::{Events, EventsServer},
};
use vsd_base::rpc::{Reply, reply, split};

use crate::service::EventService;

/// Adds the service to the routes of the node.
pub fn add_routes(routes: Routes, events: EventService) -> Routes {
    routes.add_service(EventsServer::new(events))
}

#[tonic::async_trait]
impl Events for EventService {
    async fn read_events(&self, request: Request<v1::ReadEventsRequest>) -> Reply<v1::EventPage> {
        let (call, request) = split(request)?;
        reply(self.read(&call.caller, request).await)
    }

    async fn list_sinks(&self, _: Request<v1::ListSinksRequest>) -> Reply<v1::Sinks> {
        reply(self.list_sinks().await)
    }

    async fn add_sink(&self, request: Request<v1::SinkSettings>) -> Reply<v1::Sink> {
        let (call, settings) = split(request)?;
        reply(self.add_sink(&call, settings).await)
    }

    async fn add_notifier(&self, request: Request<v1::NotifierSettings>) -> Reply<v1::Sink> {
        let (call, settings) = split(request)?;
        reply(self.add_notifier(&call, settings).await)
    }

    async fn set_sink(&self, request: Request<v1::SinkSettings>) -> Reply<v1::Sink> {
        let (call, settings) = split(request)?;
        reply(self.set_sink(&call, settings).await)
    }

    async fn control_sink(&self, request: Request<v1::ControlSinkRequest>) -> Reply<v1::Sink> {
        let (call, request) = split(request)?;
        reply(self.control_sink(&call, request).await)
    }

    async fn test_sink(&self, request: Request<v1::TestSinkRequest>) -> Reply<v1::Sink> {
        reply(self.test_sink(request.into_inner()).await)
    }
}
