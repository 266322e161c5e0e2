//! The gRPC service `Search`, as an adapter over [`SearchService`].

use std::sync::Arc;

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    search_server::{Search, SearchServer},
};
use vsd_base::rpc::{Reply, reply, split};

use crate::service::SearchService;

struct Adapter {
    search: Arc<SearchService>,
}

/// Adds the service to the routes of the node.
pub fn add_routes(routes: Routes, search: Arc<SearchService>) -> Routes {
    routes.add_service(SearchServer::new(Adapter { search }))
}

#[tonic::async_trait]
impl Search for Adapter {
    async fn find(&self, request: Request<v1::FindRequest>) -> Reply<v1::BrowseResponse> {
        let (call, request) = split(request)?;
        reply(self.search.find(&call.caller, request).await)
    }

    async fn list_duplicates(
        &self,
        request: Request<v1::ListDuplicatesRequest>,
    ) -> Reply<v1::Duplicates> {
        let (call, request) = split(request)?;
        reply(self.search.duplicates(&call.caller, request).await)
    }

    async fn start_fingerprinting(
        &self,
        request: Request<v1::StartFingerprintingRequest>,
    ) -> Reply<v1::StartFingerprintingResponse> {
        let (call, request) = split(request)?;
        let started = self.search.start_fingerprinting(&call, request.dry_run).await;
        reply(started.map(|()| v1::StartFingerprintingResponse {}))
    }

    async fn get_copy_pairs(&self, _: Request<v1::GetCopyPairsRequest>) -> Reply<v1::CopyPairs> {
        reply(self.search.frames.own_copy_pairs().await)
    }

    async fn get_seen_assets(
        &self,
        request: Request<v1::GetSeenAssetsRequest>,
    ) -> Reply<v1::SeenAssets> {
        reply(self.search.frames.own_seen_assets(&request.get_ref().text).await)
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
