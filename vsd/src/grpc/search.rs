//! The gRPC service `Search`, as an adapter over the [search](crate::search).

use tonic::Request;
use vs_wire::v1::{self, search_server::Search};

use crate::{
    admin::services::Services,
    rpc::{Reply, reply, split},
};

#[tonic::async_trait]
impl Search for Services {
    async fn find(&self, request: Request<v1::FindRequest>) -> Reply<v1::BrowseResponse> {
        let (call, request) = split(request)?;
        reply(self.search.find(&call.caller, request).await)
    }

    async fn get_index(&self, _: Request<v1::GetIndexRequest>) -> Reply<v1::SearchIndex> {
        reply(Ok(self.search.index().await))
    }

    async fn rebuild_index(
        &self,
        request: Request<v1::RebuildIndexRequest>,
    ) -> Reply<v1::RebuildIndexResponse> {
        let (call, request) = split(request)?;
        reply(self.search.rebuild(&call, request.dry_run).await)
    }
}
