//! The gRPC service `Operations`, as an adapter over [`OperationsService`].

use futures::{StreamExt, stream::BoxStream};
use tonic::{Request, Response, Status, service::Routes};
use vs_core::id::NodeId;
use vs_wire::v1::{
    self,
    operations_server::{Operations, OperationsServer},
};
use vsd_base::{
    logging::recent_lines,
    rpc::{Reply, check_limit, reply, split, status},
    system::wall_ms,
};

use crate::operations::OperationsService;

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, operations: OperationsService) -> Routes {
    routes.add_service(OperationsServer::new(operations))
}

#[tonic::async_trait]
impl Operations for OperationsService {
    type SaveSnapshotStream = BoxStream<'static, Result<v1::SnapshotBytes, Status>>;

    async fn list_logs(&self, request: Request<v1::TailRequest>) -> Reply<v1::Lines> {
        let v1::TailRequest { after, limit } = request.into_inner();
        reply(
            check_limit(limit).map(|limit| v1::Lines {
                items: recent_lines(after, limit),
                incidents: Vec::new(),
            }),
        )
    }

    async fn list_events(&self, request: Request<v1::TailRequest>) -> Reply<v1::Lines> {
        let v1::TailRequest { after, limit } = request.into_inner();
        let incidents = self.node.meta.incidents();
        reply(self.events(after, limit).map(|items| v1::Lines { items, incidents }))
    }

    async fn check_node(&self, request: Request<v1::CheckRequest>) -> Reply<v1::Checks> {
        let (call, request) = split(request)?;
        let items = self.check_with_reads(&call, request.fix).await;
        reply(Ok(v1::Checks { items, now_ms: wall_ms() }))
    }

    async fn check_cluster(&self, request: Request<v1::CheckRequest>) -> Reply<v1::Checks> {
        let (call, request) = split(request)?;
        let items = self.check_whole_cluster(&call, request.fix).await;
        reply(items.map(|items| v1::Checks { items, now_ms: wall_ms() }))
    }

    async fn list_disk_videos(
        &self,
        request: Request<v1::ListDiskVideosRequest>,
    ) -> Reply<v1::DiskVideos> {
        let (call, request) = split(request)?;
        reply(self.node.admin.list_disk_videos(&call.caller, request).await)
    }

    async fn change_disks(&self, request: Request<v1::ChangeDisksRequest>) -> Reply<v1::DiskPlan> {
        let (call, request) = split(request)?;
        reply(self.node.admin.change_disks(&call, request).await)
    }

    async fn get_disk_work(&self, request: Request<v1::GetDiskWorkRequest>) -> Reply<v1::DiskWork> {
        reply(self.node.admin.disk_work(request.get_ref()))
    }

    async fn release_given_up(
        &self,
        request: Request<v1::ReleaseGivenUpRequest>,
    ) -> Reply<v1::GivenUpReport> {
        let (call, request) = split(request)?;
        reply(self.release_given_up_histories(&call, request.dry_run).await)
    }

    async fn get_upgrade(&self, _: Request<v1::GetUpgradeRequest>) -> Reply<v1::UpgradeStatus> {
        reply(self.upgrade.status().await)
    }

    async fn finish_upgrade(
        &self,
        request: Request<v1::FinishUpgradeRequest>,
    ) -> Reply<v1::UpgradeStatus> {
        let (call, request) = split(request)?;
        let skipped = request.skipped_nodes.into_iter().map(NodeId).collect();
        reply(self.upgrade.finish(&call, &skipped).await)
    }

    async fn save_snapshot(
        &self,
        request: Request<v1::SaveSnapshotRequest>,
    ) -> Reply<Self::SaveSnapshotStream> {
        let (call, _) = split(request)?;
        let bytes = self.take_snapshot(&call).await.map_err(status)?;
        Ok(Response::new(bytes.map(|data| Ok(v1::SnapshotBytes { data: data? })).boxed()))
    }

    async fn record_backup(&self, request: Request<v1::RecordBackupRequest>) -> Reply<v1::Done> {
        let (call, request) = split(request)?;
        reply(self.note_backup(&call, request.took_ms).await.map(|()| v1::Done {}))
    }

    async fn accept_cluster_size(
        &self,
        request: Request<v1::AcceptClusterSizeRequest>,
    ) -> Reply<v1::AcceptClusterSizeResponse> {
        let (call, request) = split(request)?;
        reply(self.node.admin.accept_size(&call, request.dry_run).await)
    }

    async fn hide_node(&self, request: Request<v1::HideNodeRequest>) -> Reply<v1::Done> {
        let (call, request) = split(request)?;
        let hidden = self.hide_removed_node(&call, NodeId(request.node), request.dry_run).await;
        reply(hidden.map(|()| v1::Done {}))
    }
}
