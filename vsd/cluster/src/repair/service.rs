//! Answers `vsctl repair` and `vsctl rebalance`. The leader does that work, so other nodes forward
//! a request to it: once, since the leader may change on the way.

use std::time::Duration;

use vs_client::connect::{Client, channel::call};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    text::counted,
    unit::millis,
};
use vs_wire::{
    WorkStatus,
    v1::{self, RebalanceAction, RepairAction},
};
use vsd_base::boxed;
use vsd_core_cluster::repair::{ActionTarget, OperatorAction, WorkState};
use vsd_core_state::meta::table::SettingName;
use vsd_meta::{Meta, service::MetaError};

use super::{
    blockers::{
        describe_blockers, describe_jobs, describe_streams, jobs_keeping_epochs,
        uploads_keeping_epochs,
    },
    executor::RepairerHandle,
};

/// How long the leader may take to answer.
const LEADER_TIMEOUT: Duration = Duration::from_secs(6);

/// Repair and rebalancing as operators see them; cheap to clone.
#[derive(Clone, Debug)]
pub struct RepairService {
    pub meta: Meta,
    pub node: NodeId,
    /// The handle of this process's repairer.
    pub repairer: RepairerHandle,
}

impl RepairService {
    /// How far repair is, according to the leader.
    #[boxed]
    pub async fn repair_status(
        &self,
        request: v1::RepairStatusRequest,
    ) -> Result<v1::RepairStatusResponse, Failure> {
        if self.is_leader() {
            return self.local_repair_status();
        }

        let leader = self.connect_to_leader(request.forwarded).await?;
        let request = v1::RepairStatusRequest { forwarded: true };
        call(LEADER_TIMEOUT, leader.admin().repair_status(request)).await
    }

    /// Starts, pauses or resumes repair, and returns its status.
    #[boxed]
    pub async fn control_repair(
        &self,
        request: v1::OrderRepairRequest,
    ) -> Result<v1::RepairStatusResponse, Failure> {
        let action = match request.action() {
            RepairAction::Unspecified => return Err(no_action()),
            RepairAction::Start => OperatorAction::Start(ActionTarget::Repair),
            RepairAction::Pause => OperatorAction::Pause(ActionTarget::Repair),
            RepairAction::Resume => OperatorAction::Resume(ActionTarget::Repair),
        };

        if !self.is_leader() {
            let leader = self.connect_to_leader(request.forwarded).await?;
            let request = v1::OrderRepairRequest { forwarded: true, ..request };
            return call(LEADER_TIMEOUT, leader.admin().order_repair(request)).await;
        }

        if !request.dry_run {
            self.repairer.send_action(action).await?;
        }
        self.local_repair_status()
    }

    /// How far rebalancing is, according to the leader.
    #[boxed]
    pub async fn rebalance_status(
        &self,
        request: v1::RebalanceStatusRequest,
    ) -> Result<v1::RebalanceStatusResponse, Failure> {
        if self.is_leader() {
            return self.local_rebalance_status().await;
        }

        let leader = self.connect_to_leader(request.forwarded).await?;
        let request = v1::RebalanceStatusRequest { forwarded: true };
        call(LEADER_TIMEOUT, leader.admin().rebalance_status(request)).await
    }

    /// Starts, pauses, resumes or stops rebalancing, and returns its status.
    #[boxed]
    pub async fn control_rebalance(
        &self,
        request: v1::OrderRebalanceRequest,
    ) -> Result<v1::RebalanceStatusResponse, Failure> {
        let action = match request.action() {
            RebalanceAction::Unspecified => return Err(no_action()),
            RebalanceAction::Start => OperatorAction::Start(ActionTarget::Moves),
            RebalanceAction::Pause => OperatorAction::Pause(ActionTarget::Moves),
            RebalanceAction::Resume => OperatorAction::Resume(ActionTarget::Moves),
            RebalanceAction::Stop => OperatorAction::StopMoves,
        };

        if !self.is_leader() {
            let leader = self.connect_to_leader(request.forwarded).await?;
            let request = v1::OrderRebalanceRequest { forwarded: true, ..request };
            return call(LEADER_TIMEOUT, leader.admin().order_rebalance(request)).await;
        }

        if !request.dry_run {
            self.repairer.send_action(action).await?;
        }
        self.local_rebalance_status().await
    }

    fn is_leader(&self) -> bool {
        self.meta.cluster_state().leader == Some(self.node.0)
    }

    /// Refuses a request that another node forwarded already.
    async fn connect_to_leader(&self, forwarded: bool) -> Result<Client, Failure> {
        let cluster = self.meta.cluster_state();
        let leader = cluster
            .leader
            .and_then(|leader| cluster.members.into_iter().find(|member| member.id == leader));
        match leader {
            Some(leader) if !forwarded => {
                Client::connect(self.meta.connector(), &[leader.addr], LEADER_TIMEOUT).await
            }
            Some(leader) => {
                let what =
                    format!("{} is no longer the leader; {} is", self.node, NodeId(leader.id));
                Err(Failure::new(ErrorCode::NotLeader, what))
            }
            None => Err(Failure::new(
                ErrorCode::NotLeader,
                "the cluster has no leader, so repair is not running",
            )),
        }
    }

    fn local_repair_status(&self) -> Result<v1::RepairStatusResponse, Failure> {
        let status = self.repairer.status();
        let repair = status.repair;
        let rate = self
            .meta
            .stale()
            .state
            .view()
            .setting(SettingName::RepairRate)
            .map_err(MetaError::from)?;

        Ok(v1::RepairStatusResponse {
            state: repair.state.as_str().to_owned(),
            leader: self.node.0,
            chunks_healthy: status.chunks_healthy,
            chunks_degraded: status.chunks_degraded,
            chunks_missing: status.chunks_missing,
            survivable_losses: status.margin.survivable_losses.and_then(|it| it.try_into().ok()),
            videos_at_risk: status.margin.at_risk,
            files_at_risk: status.margin.files_at_risk,
            assets_short_of_nodes: status.margin.short_of_nodes.iter().map(|id| id.0).collect(),
            last_pass_at_ms: status.last_pass_at_ms,
            chunks_total: repair.chunks_total,
            chunks_done: repair.chunks_done,
            bytes_total: repair.bytes_total,
            bytes_done: repair.bytes_done,
            bytes_per_s: repair.bytes_per_s,
            bytes_per_s_max: rate,
            eta_ms: repair.eta.map(millis),
            waiting: repair.wait_reasons,
            job: repair.job.map(|job| job.0),
        })
    }

    async fn local_rebalance_status(&self) -> Result<v1::RebalanceStatusResponse, Failure> {
        let moves = self.repairer.status().moves;
        let state = self.meta.read().await?;
        let view = state.view();
        let epoch = view.current_epoch().map_err(MetaError::from)?.unwrap_or_default();
        let is_stopped = view
            .cluster()
            .map_err(MetaError::from)?
            .is_some_and(|cluster| !cluster.may_move_to(epoch));
        let epochs = view.epochs_in_use().map_err(MetaError::from)?;
        let assets_behind: u64 =
            epochs.iter().filter(|(used, _)| *used < epoch).map(|(_, assets)| assets).sum();

        let uploads =
            if assets_behind > 0 { uploads_keeping_epochs(&self.meta).await? } else { Vec::new() };
        let mut waiting = moves.wait_reasons;
        waiting.extend(describe_blockers(&uploads));

        let state = match moves.state {
            _ if is_stopped && assets_behind > 0 => WorkStatus::Stopped.as_str(),
            WorkState::Idle if assets_behind > 0 => {
                let jobs = jobs_keeping_epochs(&view, epoch)?;
                let streams = describe_streams(&view, epoch)?;
                let explained = uploads.len() + jobs.len() + streams.len();
                waiting.extend(describe_jobs(&jobs).chain(streams));

                let others = assets_behind.saturating_sub(explained as u64);
                if others > 0 {
                    let videos = counted(others, "video");
                    waiting.push(format!(
                        "the replicas of {videos} will be checked next; see `vsctl repair status`"
                    ));
                }
                WorkState::Waiting.as_str()
            }
            state => state.as_str(),
        };

        Ok(v1::RebalanceStatusResponse {
            state: state.to_owned(),
            leader: self.node.0,
            epoch: epoch.0,
            oldest_epoch: epochs.first().map_or(epoch, |(oldest, _)| *oldest).0,
            assets_behind,
            chunks_total: moves.chunks_total,
            chunks_done: moves.chunks_done,
            bytes_total: moves.bytes_total,
            bytes_done: moves.bytes_done,
            bytes_per_s: moves.bytes_per_s,
            bytes_per_s_max: view.setting(SettingName::RepairRate).map_err(MetaError::from)?,
            eta_ms: moves.eta.map(millis),
            waiting,
            job: moves.job.map(|job| job.0),
        })
    }
}

fn no_action() -> Failure {
    Failure::new(ErrorCode::Invalid, "no action specified")
}
