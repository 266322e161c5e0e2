//! The gRPC services `Admin` and `Cluster`, as adapters over [`AdminService`].

use std::time::Duration;

use futures::{StreamExt, stream::BoxStream};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, service::Routes};
use vs_wire::v1::{
    self,
    admin_server::{Admin, AdminServer},
    cluster_server::{Cluster, ClusterServer},
};
use vsd_base::rpc::{Reply, answer, reply, split, status};

use crate::{service::AdminService, status::report::versions};

/// A watcher gets a message at least this often.
const WATCH_HEARTBEAT: Duration = Duration::from_secs(1);

/// Adds both services to the routes of the node.
pub(crate) fn add_routes(routes: Routes, admin: AdminService) -> Routes {
    routes.add_service(AdminServer::new(admin.clone())).add_service(ClusterServer::new(admin))
}

#[tonic::async_trait]
impl Admin for AdminService {
    async fn status(&self, request: Request<v1::StatusRequest>) -> Reply<v1::StatusResponse> {
        let (call, request) = split(request)?;
        if request.only_versions {
            return reply(versions(&self.meta.local().view()));
        }
        reply(self.build_status(&call.caller, request.consistency()).await)
    }

    async fn list_nodes(
        &self,
        request: Request<v1::ListNodesRequest>,
    ) -> Reply<v1::ListNodesResponse> {
        let list = async {
            let (state, age_ms) = self.meta.read_with(request.into_inner().consistency()).await?;
            Ok(v1::ListNodesResponse { items: self.meta.node_infos(&state.view())?, age_ms })
        };
        answer(list).await
    }

    async fn list_settings(
        &self,
        request: Request<v1::ListSettingsRequest>,
    ) -> Reply<v1::ListSettingsResponse> {
        let items = self.settings(request.into_inner().consistency()).await;
        reply(items.map(|items| v1::ListSettingsResponse { items }))
    }

    async fn set_setting(&self, request: Request<v1::SetSettingRequest>) -> Reply<v1::Setting> {
        let (call, request) = split(request)?;
        reply(self.change_setting(&call, request).await)
    }

    async fn list_chunks(
        &self,
        request: Request<v1::ListChunksRequest>,
    ) -> Reply<v1::ListChunksResponse> {
        reply(self.list_own_chunks(&request.into_inner()))
    }

    async fn get_chunks(
        &self,
        request: Request<v1::GetChunksRequest>,
    ) -> Reply<v1::GetChunksResponse> {
        reply(self.get_own_chunks(&request.into_inner()))
    }

    async fn set_node(&self, request: Request<v1::SetNodeRequest>) -> Reply<v1::SetNodeResponse> {
        let (call, request) = split(request)?;
        reply(self.node_set(&call, request).await)
    }

    async fn remove_node(
        &self,
        request: Request<v1::RemoveNodeRequest>,
    ) -> Reply<v1::RemoveNodeResponse> {
        let (call, request) = split(request)?;
        reply(self.node_rm(&call, request).await)
    }

    async fn transfer_leadership(
        &self,
        request: Request<v1::TransferLeadershipRequest>,
    ) -> Reply<v1::TransferLeadershipResponse> {
        let (call, request) = split(request)?;
        reply(self.transfer(&call, &request).await)
    }

    async fn take_snapshot(
        &self,
        request: Request<v1::TakeSnapshotRequest>,
    ) -> Reply<v1::TakeSnapshotResponse> {
        let (call, request) = split(request)?;
        reply(self.snapshot_members(&call, &request).await)
    }

    async fn verify_replicas(
        &self,
        _: Request<v1::VerifyReplicasRequest>,
    ) -> Reply<v1::VerifyReplicasResponse> {
        reply(self.compare_replicas().await)
    }

    type VerifyChunksStream = BoxStream<'static, Result<v1::ChunkInfo, Status>>;

    async fn verify_chunks(
        &self,
        request: Request<v1::VerifyChunksRequest>,
    ) -> Reply<Self::VerifyChunksStream> {
        let verified = self.verify_own_chunks(&request.into_inner()).map_err(status)?;
        Ok(Response::new(Box::pin(verified.map(Ok))))
    }

    async fn check_chunks(
        &self,
        request: Request<v1::CheckChunksRequest>,
    ) -> Reply<v1::CheckChunksResponse> {
        reply(self.find_chunks(request.into_inner()).await)
    }

    async fn get_care(&self, request: Request<v1::GetCareRequest>) -> Reply<v1::GetCareResponse> {
        reply(self.maintenance.status(request.into_inner().job()))
    }

    async fn order_care(
        &self,
        request: Request<v1::OrderCareRequest>,
    ) -> Reply<v1::OrderCareResponse> {
        let (call, request) = split(request)?;
        reply(self.command_maintenance(&call, request).await)
    }

    async fn get_layout(
        &self,
        request: Request<v1::GetLayoutRequest>,
    ) -> Reply<v1::GetLayoutResponse> {
        reply(self.layout(request.into_inner()).await)
    }

    async fn drain_node(
        &self,
        request: Request<v1::DrainNodeRequest>,
    ) -> Reply<v1::DrainNodeResponse> {
        let (call, request) = split(request)?;
        reply(self.node_drain(&call, request).await)
    }

    async fn plan_layout(
        &self,
        request: Request<v1::PlanLayoutRequest>,
    ) -> Reply<v1::PlanLayoutResponse> {
        reply(self.describe_plan(request.into_inner()).await)
    }

    async fn rebalance_status(
        &self,
        request: Request<v1::RebalanceStatusRequest>,
    ) -> Reply<v1::RebalanceStatusResponse> {
        reply(self.repair.rebalance_status(request.into_inner()).await)
    }

    async fn order_rebalance(
        &self,
        request: Request<v1::OrderRebalanceRequest>,
    ) -> Reply<v1::RebalanceStatusResponse> {
        let (call, request) = split(request)?;
        reply(self.command_rebalance(&call, request).await)
    }

    async fn repair_status(
        &self,
        request: Request<v1::RepairStatusRequest>,
    ) -> Reply<v1::RepairStatusResponse> {
        reply(self.repair.repair_status(request.into_inner()).await)
    }

    async fn order_repair(
        &self,
        request: Request<v1::OrderRepairRequest>,
    ) -> Reply<v1::RepairStatusResponse> {
        let (call, request) = split(request)?;
        reply(self.command_repair(&call, request).await)
    }

    async fn list_jobs(
        &self,
        request: Request<v1::ListJobsRequest>,
    ) -> Reply<v1::ListJobsResponse> {
        reply(self.jobs(request.into_inner()).await)
    }

    async fn get_job(&self, request: Request<v1::GetJobRequest>) -> Reply<v1::Job> {
        let (call, request) = split(request)?;
        reply(self.job(&call.caller, request).await)
    }

    async fn control_job(&self, request: Request<v1::ControlJobRequest>) -> Reply<v1::Job> {
        let (call, request) = split(request)?;
        reply(self.job_control(&call, request).await)
    }
}

#[tonic::async_trait]
impl Cluster for AdminService {
    type WatchStream = BoxStream<'static, Result<v1::ClusterState, Status>>;

    async fn watch(&self, _: Request<v1::ClusterWatchRequest>) -> Reply<Self::WatchStream> {
        let (to, states) = mpsc::channel(2);
        let mut closed = self.shutdown.clone();
        let mut updates = self.meta.watch_cluster_state();

        tokio::spawn(async move {
            loop {
                let sent = updates.borrow_and_update().clone();
                if to.send(Ok((*sent).clone())).await.is_err() {
                    return;
                }

                // Other changes wait for the next heartbeat.
                let notable = notable_fields(&sent);
                let heartbeat = tokio::time::sleep(WATCH_HEARTBEAT);
                tokio::select! {
                    changed = updates.wait_for(|now| notable_fields(now) != notable) => {
                        if changed.is_err() {
                            return;
                        }
                    }
                    () = heartbeat => {}
                    _ = closed.wait_for(|closed| *closed) => return,
                    () = to.closed() => return,
                }
            }
        });
        Ok(Response::new(Box::pin(ReceiverStream::new(states))))
    }
}

/// The fields whose change a watcher gets at once.
fn notable_fields(state: &v1::ClusterState) -> impl PartialEq + use<> {
    let members: Vec<_> =
        state.members.iter().map(|m| (m.id, m.state.clone(), m.commit, m.voter)).collect();
    let nodes: Vec<_> =
        state.nodes.iter().map(|node| (node.id, node.state.clone(), node.chunks)).collect();
    (state.leader, state.term, state.epoch, members, nodes)
}
