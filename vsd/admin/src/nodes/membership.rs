//! Changes, drains and removes nodes; leadership and snapshots of the metadata.

use std::time::Instant;

use futures::future::join_all;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    layout::DesiredState,
    limit::PAGE_ITEMS_MAX,
    state::NodeState,
    unit::millis,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::previous_response};
use vsd_core_cluster::repair::drain;
use vsd_core_state::meta::{
    Command, View,
    table::{JobKind, Response, Role},
};

use super::single_copy::single_copy_not_accepted;
use crate::service::AdminService;

impl AdminService {
    fn node_in(&self, view: &View<'_>, id: u64) -> Result<v1::NodeInfo, Failure> {
        self.meta
            .node_infos(view)?
            .into_iter()
            .find(|node| node.id == id)
            .ok_or_else(|| unknown(id))
    }

    /// Changes the zone or the weight of a node.
    #[boxed]
    pub(crate) async fn node_set(
        &self,
        call: &Call,
        request: v1::SetNodeRequest,
    ) -> Result<v1::SetNodeResponse, Failure> {
        let node = NodeId(request.node);
        let state = self.meta.read().await?;
        let before = self.node_in(&state.view(), request.node)?;
        let repeated = is_repeated(&state.view(), call)?;
        let record = state.view().node(node)?.ok_or_else(|| unknown(request.node))?;

        let zone = request.zone.clone().filter(|zone| zone != record.zone());
        let weight_milli = request.weight_milli.filter(|weight| *weight != record.weight_milli());
        let changed = repeated || zone.is_some() || weight_milli.is_some();
        let epoch = state.view().current_epoch()?.map_or(0, |epoch| epoch.0);
        if request.dry_run || repeated || !changed {
            let node = v1::NodeInfo {
                zone: zone.unwrap_or(before.zone.clone()),
                weight_milli: weight_milli.unwrap_or(before.weight_milli),
                ..before
            };
            return Ok(v1::SetNodeResponse { node: Some(node), changed, epoch });
        }

        let set = Command::NodeSet { node, zone, weight_milli };
        self.meta.propose_for(call, set).await?.into_result()?;

        let state = self.meta.read().await?;
        let record = state.view().node(node)?.ok_or_else(|| unknown(request.node))?;
        let epoch = state.view().current_epoch()?.map_or(0, |epoch| epoch.0);
        let node = v1::NodeInfo {
            weight_milli: record.weight_milli(),
            ..self.node_in(&state.view(), request.node)?
        };
        Ok(v1::SetNodeResponse { node: Some(node), changed, epoch })
    }

    /// Drains a node, or ends its draining.
    #[boxed]
    pub async fn node_drain(
        &self,
        call: &Call,
        request: v1::DrainNodeRequest,
    ) -> Result<v1::DrainNodeResponse, Failure> {
        let node = NodeId(request.node);
        let desired_state = if request.undrain { DesiredState::In } else { DesiredState::Draining };
        let state = self.meta.read().await?;
        let record = state.view().node(node)?.ok_or_else(|| unknown(request.node))?;
        let repeated = is_repeated(&state.view(), call)?;
        let info = self.node_in(&state.view(), request.node)?;

        if record.desired_state == desired_state || repeated {
            let job = Self::open_job_for(&state.view(), node, JobKind::Drain)?;
            return Ok(v1::DrainNodeResponse {
                node: Some(info),
                changed: repeated,
                job,
                ..Default::default()
            });
        }
        drop(state);

        let command = Command::NodeSetDesiredState { node, desired_state };
        let mut warnings = Vec::new();
        let mut leaves_single_copy = false;
        if desired_state == DesiredState::Draining {
            self.meta.dry_run(command.clone()).await?.into_result()?;
            warnings.extend(self.replica_warning(node)?);
            warnings.extend(self.check_fits(node, v1::NodeWish::Draining).await?);
            leaves_single_copy = self.leaves_single_copy(node).await?;
        }

        if request.dry_run {
            self.meta.dry_run(command).await?.into_result()?;

            let mut preview = info;
            if !request.undrain {
                preview.set_status(NodeState::Draining);
            } else if preview.status() == NodeState::Draining {
                preview.set_status(NodeState::Up);
            }
            return Ok(v1::DrainNodeResponse {
                node: Some(preview),
                changed: true,
                job: None,
                warnings,
                leaves_single_copy,
            });
        }

        if leaves_single_copy && !request.accept_single_copy {
            return Err(single_copy_not_accepted(node));
        }
        self.meta.propose_for(call, command).await?.into_result()?;
        if !request.undrain && !request.accept_single_copy {
            self.undo_if_single_copy(node, record.desired_state).await?;
        }

        let state = self.meta.read().await?;
        let job = Self::open_job_for(&state.view(), node, JobKind::Drain)?;
        Ok(v1::DrainNodeResponse {
            node: Some(self.node_in(&state.view(), request.node)?),
            changed: true,
            job,
            warnings,
            leaves_single_copy,
        })
    }

    /// Removes a node: at once if nothing depends on it, or else by a job that first moves its
    /// chunks away. With `lost`, its chunks are given up.
    #[boxed]
    pub async fn node_rm(
        &self,
        call: &Call,
        request: v1::RemoveNodeRequest,
    ) -> Result<v1::RemoveNodeResponse, Failure> {
        let node = NodeId(request.node);
        let state = self.meta.read().await?;
        let record = state.view().node(node)?.ok_or_else(|| unknown(request.node))?;
        let before = self.node_in(&state.view(), request.node)?;
        let repeated = is_repeated(&state.view(), call)?;
        let open = Self::open_job_for(&state.view(), node, JobKind::Remove)?;
        drop(state);

        if record.removed || repeated || (open.is_some() && !request.lost) {
            return Ok(v1::RemoveNodeResponse {
                node: Some(before),
                changed: repeated,
                job: open,
                ..Default::default()
            });
        }

        if request.lost && before.status() != NodeState::Down {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("{node} is {}, not down", before.state),
            )
            .because("its chunks are not lost: without --lost they are moved first")
            .hint("if it has just failed, wait until `vsctl node ls` shows it as down"));
        }

        // Once the loss is accepted, only a dry run still lists the videos.
        let is_accepted = request.accept_loss && !request.dry_run;
        let mut lost_videos = if request.lost && !is_accepted {
            self.videos_lost_with(node, request.accept_loss).await?
        } else {
            Vec::new()
        };
        let lost_videos_total = lost_videos.len() as u64;
        lost_videos.truncate(PAGE_ITEMS_MAX as usize);
        if lost_videos_total > 0 && !request.dry_run {
            return Err(Failure::loss_not_accepted(node, lost_videos_total));
        }

        let mut warnings = self.removal_warnings(&before).await?;
        warnings.extend(self.vote_warning(node)?);
        warnings.extend(self.replica_warning(node)?);

        let command = self.removal_command(&before, request.lost).await?;
        let drains_first = matches!(command, Command::NodeSetDesiredState { .. });
        if drains_first {
            warnings.extend(self.check_fits(node, v1::NodeWish::Out).await?);
        } else if request.lost {
            warnings.extend(self.repair_room_warning(node).await);
        }

        let leaves_single_copy = drains_first && self.leaves_single_copy(node).await?;
        if leaves_single_copy && !request.accept_single_copy && !request.dry_run {
            return Err(single_copy_not_accepted(node));
        }

        self.move_sole_vote_from(node, request.dry_run).await?;
        if !request.dry_run {
            self.meta.propose_for(call, command).await?.into_result()?;
            if drains_first && !request.accept_single_copy {
                self.undo_if_single_copy(node, record.desired_state).await?;
            }
        }

        let state = self.meta.read().await?;
        let job = Self::open_job_for(&state.view(), node, JobKind::Remove)?;
        Ok(v1::RemoveNodeResponse {
            node: Some(self.node_in(&state.view(), request.node)?),
            changed: true,
            job,
            lost_videos,
            lost_videos_total,
            warnings,
            leaves_single_copy,
        })
    }

    /// Returns the command that removes a node at once, or else the one that opens a job for it.
    async fn removal_command(&self, info: &v1::NodeInfo, lost: bool) -> Result<Command, Failure> {
        let node = NodeId(info.id);
        let is_down = info.status() == NodeState::Down;

        let layout = self.meta.layout_without(node).await?;
        let remove = Command::NodeRemove { node, layout, lost, job: None };
        let at_once = self.meta.dry_run(remove.clone()).await?.into_result();
        let (has_chunks, has_upload) = self.node_usage(node).await?;
        match at_once {
            Ok(_) if lost || is_down || !has_upload => Ok(remove),
            Err(refused) if lost || !has_chunks => Err(refused.into()),
            Err(_) if is_down => Err(Failure::new(
                ErrorCode::Conflict,
                format!("{node} is down and holds chunks that are still needed"),
            )
            .because("it can be removed once they are repaired elsewhere, or the node is back")
            .hint(format!(
                "if it is lost, first add its replacement with `vsctl node add`, and then run \
                 `vsctl node rm {node} --lost`"
            ))),
            Ok(_) | Err(_) => {
                let drain = Command::NodeSetDesiredState { node, desired_state: DesiredState::Out };
                self.meta.dry_run(drain.clone()).await?.into_result()?;
                Ok(drain)
            }
        }
    }

    /// Warns if the other nodes cannot take over from a lost one. That must not prevent its removal.
    async fn repair_room_warning(&self, lost: NodeId) -> Option<String> {
        let failure = self.check_fits(lost, v1::NodeWish::Out).await.err()?;
        (failure.code == ErrorCode::NoSpace).then(|| {
            format!(
                "the other nodes cannot take over all data of {lost}, so some videos keep less \
                 redundancy until you add its replacement with `vsctl node add`"
            )
        })
    }

    /// Gives the vote of a sole voter to another node. That precedes its removal, because its owner
    /// may switch it off as soon as it is removed.
    async fn move_sole_vote_from(&self, node: NodeId, dry_run: bool) -> Result<(), Failure> {
        if self.meta.sole_voter() != Some(node) {
            return Ok(());
        }

        let heir = self.possible_voters()?.into_iter().find(|other| *other != node);
        let heir = heir.ok_or_else(|| {
            Failure::new(ErrorCode::Conflict, format!("{node} is the only voter"))
                .because("no other node with the `metadata` role is up to replace it")
                .hint("start one, and check that it is up with `vsctl node ls`")
        })?;
        if !dry_run {
            self.meta.transfer_leadership(Some(heir)).await?;
        }
        Ok(())
    }

    /// The nodes with the role `metadata` that are up, and are not being removed.
    fn possible_voters(&self) -> Result<Vec<NodeId>, Failure> {
        let state = self.meta.local();
        let infos = self.meta.node_infos(&state.view())?;

        let mut records = state.view().all_nodes()?;
        records.retain(|node| {
            node.has_role(Role::Metadata) && node.desired_state != DesiredState::Out
        });
        records
            .retain(|node| infos.iter().any(|info| info.id == node.id.0 && info.status().is_up()));
        Ok(records.iter().map(|node| node.id).collect())
    }

    /// Whether the layouts in use place chunks on a node, and whether it processes an upload.
    async fn node_usage(&self, node: NodeId) -> Result<(bool, bool), Failure> {
        let state = self.meta.read().await?;
        let holds = state.view().first_epoch_placing_on(node)?.is_some();
        Ok((holds, drain::has_active_upload(state.view(), node)?))
    }

    /// The open job of a kind for a node.
    fn open_job_for(view: &View<'_>, node: NodeId, kind: JobKind) -> Result<Option<u64>, Failure> {
        let jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
        let open = jobs
            .iter()
            .find(|job| (job.kind, job.node) == (kind, Some(node)) && !job.state.is_over());
        Ok(open.map(|job| job.id.0))
    }

    /// Hands leadership to the voter named, or to the one whose log is furthest. A sole voter hands
    /// its vote over too.
    #[boxed]
    pub(crate) async fn transfer(
        &self,
        call: &Call,
        request: &v1::TransferLeadershipRequest,
    ) -> Result<v1::TransferLeadershipResponse, Failure> {
        if !request.dry_run {
            call.audit("leadership");
        }

        let now = self.meta.cluster_state();
        if let Some(to) = request.to {
            let member =
                now.members.iter().find(|member| member.id == to).ok_or_else(|| unknown(to))?;
            let can_take_vote = now.voters == 1 && self.possible_voters()?.contains(&NodeId(to));
            if !member.voter && !can_take_vote {
                return Err(Failure::new(
                    ErrorCode::Conflict,
                    format!("{} is not a voter", NodeId(to)),
                )
                .because("only a sole voter can transfer its vote, and only to a running node with the `metadata` role")
                .hint("vsctl cluster members"));
            }
        }

        if request.dry_run {
            let most_current = now
                .members
                .iter()
                .filter(|member| member.voter && Some(member.id) != now.leader)
                .max_by_key(|member| member.r#match);
            let target = request.to.or(most_current.map(|member| member.id));
            let to = target
                .ok_or_else(|| Failure::new(ErrorCode::Conflict, "there is no other voter"))?;
            let from = now.leader.unwrap_or_default();
            return Ok(v1::TransferLeadershipResponse { from, to, term: now.term, took_ms: 0 });
        }

        let began = Instant::now();
        let (from, to) = self.meta.transfer_leadership(request.to.map(NodeId)).await?;

        // A read succeeds once a quorum follows the new leader. The transfer is done even if it fails.
        if let Err(failure) = self.meta.read().await {
            tracing::debug!(%failure, "cannot read after a transfer of leadership");
        }
        let took_ms = millis(began.elapsed());
        Ok(v1::TransferLeadershipResponse {
            from: from.0,
            to: to.0,
            term: self.meta.cluster_state().term,
            took_ms,
        })
    }

    /// Makes one member, or all of them, take a snapshot. A failure is reported for each member.
    #[boxed]
    pub(crate) async fn snapshot_members(
        &self,
        call: &Call,
        request: &v1::TakeSnapshotRequest,
    ) -> Result<v1::TakeSnapshotResponse, Failure> {
        if !request.dry_run {
            call.audit("snapshot");
        }

        let mut wanted = self.meta.raft_members();
        wanted.retain(|member| request.node.is_none_or(|node| node == member.0));
        if wanted.is_empty() {
            return Err(unknown(request.node.unwrap_or_default()));
        }

        let take = async |member: NodeId| {
            let mut taken = v1::TakenSnapshot { node: member.0, ..Default::default() };
            if request.dry_run {
                return taken;
            }
            match self.meta.snapshot_on(member).await {
                Ok(snapshot) => {
                    taken.index = snapshot.index;
                    taken.bytes = snapshot.bytes;
                }
                Err(why) => taken.why = why.to_string(),
            }
            taken
        };
        Ok(v1::TakeSnapshotResponse { items: join_all(wanted.into_iter().map(take)).await })
    }
}

/// Whether an earlier attempt of this call was applied. If it was refused, this fails likewise.
fn is_repeated(view: &View<'_>, call: &Call) -> Result<bool, Failure> {
    let previous = previous_response(view, call)?.map(Response::into_result).transpose()?;
    Ok(previous.is_some())
}

fn unknown(id: u64) -> Failure {
    Failure::new(ErrorCode::NotFound, format!("node {} not found", NodeId(id)))
        .hint("vsctl node ls")
}
