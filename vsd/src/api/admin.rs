//! The gRPC services `Admin` and `Cluster`: who answers each call, and the settings.

use std::{pin::Pin, time::Duration};

use futures::{Stream, StreamExt};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, admin_server::Admin, cluster_server::Cluster};
use vsd_core::meta::{
    Command, SettingValue,
    table::{SettingName, SettingUnit},
};
use vsd_core::{access::routes::Need, meta::table::Scope};

use super::services::Services;
use crate::caller::{audit, this_request};
use crate::{
    meta::CommandOrigin,
    rpc::{command_origin, internal_error, reply, status},
};

/// A watcher gets a message at least this often.
const WATCH_HEARTBEAT: Duration = Duration::from_secs(1);

impl Services {
    async fn change_setting(
        &self,
        origin: CommandOrigin,
        request: v1::SetSettingRequest,
    ) -> Result<v1::Setting, Failure> {
        let unknown = || {
            Failure::new(ErrorCode::NotFound, format!("no setting `{}`", request.name))
                .hint("vsctl settings ls")
        };
        let name: SettingName = request.name.parse().map_err(|()| unknown())?;
        let value = request.value.unwrap_or(name.default_value());
        let command = match request.value {
            Some(value) => Command::SettingSet { name, value },
            None => Command::SettingReset { name },
        };
        match request.dry_run {
            true => self.meta.dry_run(command).await?.into_result()?,
            false => self.meta.propose_for(origin, command).await?.into_result()?,
        };
        Ok(setting(SettingValue { name, value, is_set: request.value.is_some() }))
    }
}

#[tonic::async_trait]
impl Admin for Services {
    async fn status(
        &self,
        request: Request<v1::StatusRequest>,
    ) -> Result<Response<v1::StatusResponse>, Status> {
        reply(self.build_status(request.into_inner().consistency()).await)
    }

    async fn list_nodes(
        &self,
        request: Request<v1::ListNodesRequest>,
    ) -> Result<Response<v1::ListNodesResponse>, Status> {
        let list = async {
            let (state, age_ms) = self.state(request.into_inner().consistency()).await?;
            Ok(v1::ListNodesResponse { items: self.node_infos(&state.view())?, age_ms })
        };
        reply(list.await)
    }

    async fn list_settings(
        &self,
        request: Request<v1::ListSettingsRequest>,
    ) -> Result<Response<v1::ListSettingsResponse>, Status> {
        let list = async {
            let (state, _) = self.state(request.into_inner().consistency()).await?;
            let settings = state.view().settings().map_err(internal_error)?;
            Ok(v1::ListSettingsResponse { items: settings.into_iter().map(setting).collect() })
        };
        reply(list.await)
    }

    async fn set_setting(
        &self,
        request: Request<v1::SetSettingRequest>,
    ) -> Result<Response<v1::Setting>, Status> {
        // operators are among those whom it records
        if request.get_ref().name == SettingName::AuditKeep.as_str() {
            this_request().caller.require(Need::Scope(Scope::Admin)).map_err(status)?;
        }
        let origin = command_origin(&request)?;
        reply(self.change_setting(origin, request.into_inner()).await)
    }

    async fn list_chunks(
        &self,
        request: Request<v1::ListChunksRequest>,
    ) -> Result<Response<v1::ListChunksResponse>, Status> {
        reply(self.list_own_chunks(&request.into_inner()))
    }

    async fn get_chunks(
        &self,
        request: Request<v1::GetChunksRequest>,
    ) -> Result<Response<v1::GetChunksResponse>, Status> {
        reply(self.get_own_chunks(&request.into_inner()))
    }

    async fn set_node(
        &self,
        request: Request<v1::SetNodeRequest>,
    ) -> Result<Response<v1::SetNodeResponse>, Status> {
        let origin = command_origin(&request)?;
        reply(self.node_set(origin, request.into_inner()).await)
    }

    async fn remove_node(
        &self,
        request: Request<v1::RemoveNodeRequest>,
    ) -> Result<Response<v1::RemoveNodeResponse>, Status> {
        let origin = command_origin(&request)?;
        reply(self.node_rm(origin, request.into_inner()).await)
    }

    async fn transfer_leadership(
        &self,
        request: Request<v1::TransferLeadershipRequest>,
    ) -> Result<Response<v1::TransferLeadershipResponse>, Status> {
        if !request.get_ref().dry_run {
            audit("leadership");
        }
        reply(self.transfer(&request.into_inner()).await)
    }

    async fn take_snapshot(
        &self,
        request: Request<v1::TakeSnapshotRequest>,
    ) -> Result<Response<v1::TakeSnapshotResponse>, Status> {
        if !request.get_ref().dry_run {
            audit("snapshot");
        }
        reply(self.snapshot_members(&request.into_inner()).await)
    }

    async fn verify_replicas(
        &self,
        _: Request<v1::VerifyReplicasRequest>,
    ) -> Result<Response<v1::VerifyReplicasResponse>, Status> {
        reply(self.compare_replicas().await)
    }

    type VerifyChunksStream = Pin<Box<dyn Stream<Item = Result<v1::ChunkInfo, Status>> + Send>>;

    async fn verify_chunks(
        &self,
        request: Request<v1::VerifyChunksRequest>,
    ) -> Result<Response<Self::VerifyChunksStream>, Status> {
        let verified = self.verify_own_chunks(&request.into_inner()).map_err(status)?;
        Ok(Response::new(Box::pin(verified.map(Ok))))
    }

    async fn check_chunks(
        &self,
        request: Request<v1::CheckChunksRequest>,
    ) -> Result<Response<v1::CheckChunksResponse>, Status> {
        reply(self.find_chunks(request.into_inner()).await)
    }

    async fn get_care(
        &self,
        request: Request<v1::GetCareRequest>,
    ) -> Result<Response<v1::GetCareResponse>, Status> {
        reply(self.maintenance.status(request.into_inner().job()))
    }

    async fn order_care(
        &self,
        request: Request<v1::OrderCareRequest>,
    ) -> Result<Response<v1::OrderCareResponse>, Status> {
        if !request.get_ref().dry_run {
            audit(format!("{:?} {:?}", request.get_ref().job(), request.get_ref().action()));
        }
        reply(self.maintenance.control(request.into_inner()).await)
    }

    async fn get_layout(
        &self,
        request: Request<v1::GetLayoutRequest>,
    ) -> Result<Response<v1::GetLayoutResponse>, Status> {
        reply(self.layout(request.into_inner()).await)
    }

    async fn drain_node(
        &self,
        request: Request<v1::DrainNodeRequest>,
    ) -> Result<Response<v1::DrainNodeResponse>, Status> {
        let origin = command_origin(&request)?;
        reply(self.node_drain(origin, request.into_inner()).await)
    }

    async fn plan_layout(
        &self,
        request: Request<v1::PlanLayoutRequest>,
    ) -> Result<Response<v1::PlanLayoutResponse>, Status> {
        reply(self.describe_plan(request.into_inner()).await)
    }

    async fn rebalance_status(
        &self,
        request: Request<v1::RebalanceStatusRequest>,
    ) -> Result<Response<v1::RebalanceStatusResponse>, Status> {
        reply(self.repair.rebalance_status(request.into_inner()).await)
    }

    async fn order_rebalance(
        &self,
        request: Request<v1::OrderRebalanceRequest>,
    ) -> Result<Response<v1::RebalanceStatusResponse>, Status> {
        if !request.get_ref().dry_run {
            audit(format!("{:?}", request.get_ref().action()));
        }
        reply(self.repair.control_rebalance(request.into_inner()).await)
    }

    async fn repair_status(
        &self,
        request: Request<v1::RepairStatusRequest>,
    ) -> Result<Response<v1::RepairStatusResponse>, Status> {
        reply(self.repair.repair_status(request.into_inner()).await)
    }

    async fn order_repair(
        &self,
        request: Request<v1::OrderRepairRequest>,
    ) -> Result<Response<v1::RepairStatusResponse>, Status> {
        if !request.get_ref().dry_run {
            audit(format!("{:?}", request.get_ref().action()));
        }
        reply(self.repair.control_repair(request.into_inner()).await)
    }

    async fn list_jobs(
        &self,
        request: Request<v1::ListJobsRequest>,
    ) -> Result<Response<v1::ListJobsResponse>, Status> {
        reply(self.jobs(request.into_inner()).await)
    }

    async fn get_job(
        &self,
        request: Request<v1::GetJobRequest>,
    ) -> Result<Response<v1::Job>, Status> {
        reply(self.job(request.into_inner()).await)
    }

    async fn control_job(
        &self,
        request: Request<v1::ControlJobRequest>,
    ) -> Result<Response<v1::Job>, Status> {
        let origin = command_origin(&request)?;
        reply(self.job_control(origin, request.into_inner()).await)
    }
}

fn unit_name(unit: SettingUnit) -> &'static str {
    match unit {
        SettingUnit::Milliseconds => "ms",
        SettingUnit::Count => "count",
        SettingUnit::BytesPerSecond => "bytes_per_s",
    }
}

fn setting(setting: SettingValue) -> v1::Setting {
    let (min, max) = setting.name.range();
    v1::Setting {
        name: setting.name.as_str().to_owned(),
        value: setting.value,
        default: setting.name.default_value(),
        min,
        max,
        unit: unit_name(setting.name.unit()).to_owned(),
        is_set: setting.is_set,
        about: setting.name.description().to_owned(),
    }
}

#[tonic::async_trait]
impl Cluster for Services {
    type WatchStream = Pin<Box<dyn Stream<Item = Result<v1::ClusterState, Status>> + Send>>;

    async fn watch(
        &self,
        _: Request<v1::ClusterWatchRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let (to, states) = mpsc::channel(2);
        let (mut closed, mut updates) = (self.shutdown.clone(), self.meta.watch_cluster_state());
        tokio::spawn(async move {
            loop {
                let sent = updates.borrow_and_update().clone();
                if to.send(Ok((*sent).clone())).await.is_err() {
                    return;
                }
                // other changes wait for the next heartbeat
                let heartbeat = tokio::time::sleep(WATCH_HEARTBEAT);
                tokio::select! {
                    changed = updates.wait_for(|now| notable_fields(now) != notable_fields(&sent)) => {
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
