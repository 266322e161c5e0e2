//! The gRPC service `Clips`, as an adapter over the [`Clipper`].

use std::sync::Arc;

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    clips_server::{Clips, ClipsServer},
};
use vsd_base::rpc::{Reply, reply, split};

use crate::clip::service::Clipper;

struct Adapter {
    clipper: Arc<Clipper>,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, clipper: Arc<Clipper>) -> Routes {
    routes.add_service(ClipsServer::new(Adapter { clipper }))
}

#[tonic::async_trait]
impl Clips for Adapter {
    async fn make_clip(&self, request: Request<v1::MakeClipRequest>) -> Reply<v1::Clip> {
        let (call, request) = split(request)?;
        reply(self.clipper.clone().make_clip(&call, request).await)
    }

    async fn replace_content(
        &self,
        request: Request<v1::ReplaceContentRequest>,
    ) -> Reply<v1::Replacement> {
        let (call, request) = split(request)?;
        reply(self.clipper.replace_content(&call, request).await)
    }

    async fn change_dates(
        &self,
        request: Request<v1::ChangeDatesRequest>,
    ) -> Reply<v1::ChangedDates> {
        let (call, request) = split(request)?;
        reply(self.clipper.change_dates(&call, request).await)
    }
}
