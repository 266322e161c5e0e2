//! The report behind `vsctl status`.

use std::time::Duration;

use futures::future::try_join;
use vs_core::{error::Failure, id::NodeId, limit::PAGE_ITEMS_MAX, unit::human_duration};
use vs_wire::v1::{self, VideoStatus};
use vsd_core::{
    catalog::Catalog,
    meta::{
        View,
        table::{COMMAND_VERSION, DirState, NodeRecord, SettingName},
    },
};

use super::{
    redundancy::{DAMAGED_TITLES_MAX, RedundancyIssues},
    services::{Services, video_status},
};
use crate::{
    caller::this_request, meta::cluster_view::node_info, rpc::internal_error,
    upload::sessions::to_wall_ms,
};

/// Replicas of a frequently watched video.
pub(crate) const REPLICAS: usize = 3;
/// How long the leader may take to report missing replicas.
const REPAIR_TIMEOUT: Duration = Duration::from_secs(1);

impl Services {
    /// Every registered node, with its values from the last heartbeat.
    pub(crate) fn node_infos(&self, view: &View<'_>) -> Result<Vec<v1::NodeInfo>, Failure> {
        let cluster = self.meta.cluster_state();
        let hidden = view.notes().map_err(internal_error)?.hidden_nodes;
        let node = |record: NodeRecord| {
            let live = cluster
                .nodes
                .iter()
                .find(|node| node.id == record.id.0)
                .cloned()
                .unwrap_or_default();
            v1::NodeInfo { hidden: hidden.contains(&record.id), ..node_info(&record, live) }
        };
        Ok(view.all_nodes().map_err(internal_error)?.into_iter().map(node).collect())
    }

    pub(crate) async fn build_status(
        &self,
        consistency: v1::Consistency,
    ) -> Result<v1::StatusResponse, Failure> {
        let (_, age_ms) = self.state(consistency).await?;
        let mut answer = v1::StatusResponse { age_ms, ..self.local_status().await? };
        self.add_repair_warnings(&mut answer).await;
        Ok(answer)
    }

    /// What this node knows without asking another.
    pub(crate) async fn local_status(&self) -> Result<v1::StatusResponse, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        let view = state.view();
        let cluster = self.meta.cluster_state();
        let mut answer = v1::StatusResponse {
            cluster_id: view
                .cluster()
                .map_err(internal_error)?
                .map(|cluster| cluster.id.to_string())
                .unwrap_or_default(),
            nodes: self.node_infos(&view)?,
            cluster: Some(cluster),
            open_sessions: u32::try_from(catalog.open_uploads()).unwrap_or(u32::MAX),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            started_at_ms: self.started_ms,
            ..v1::StatusResponse::default()
        };
        self.count_videos(&view, &catalog, &mut answer)?;
        drop(catalog);
        self.add_warnings(&view, &mut answer)?;
        Ok(answer)
    }

    /// None if the leader does not answer in time.
    pub(crate) async fn repair_and_rebalance(
        &self,
    ) -> Option<(v1::RepairStatusResponse, v1::RebalanceStatusResponse)> {
        let both = try_join(
            self.repair.repair_status(Default::default()),
            self.repair.rebalance_status(Default::default()),
        );
        tokio::time::timeout(REPAIR_TIMEOUT, Box::pin(both)).await.ok()?.ok()
    }

    /// Adds the replicas that the leader found missing; without a leader they are not known.
    async fn add_repair_warnings(&self, answer: &mut v1::StatusResponse) {
        let Some((repair, rebalance)) = self.repair_and_rebalance().await else { return };
        for (name, state) in [("repair", &repair.state), ("rebalance", &rebalance.state)] {
            if state == "paused" {
                answer.notes.push(format!("{name} is paused: `vsctl {name} resume`"));
            }
        }
        let missing = [
            (repair.chunks_missing, "cannot be read now"),
            (repair.chunks_degraded, "lack a replica"),
        ];
        for (chunks, what) in missing.into_iter().filter(|(chunks, _)| *chunks > 0) {
            answer.notes.push(format!("{chunks} chunks {what}: see `vsctl repair status`"));
        }
    }

    fn count_videos(
        &self,
        view: &View<'_>,
        catalog: &Catalog,
        answer: &mut v1::StatusResponse,
    ) -> Result<(), Failure> {
        let reclaim_delay_ms = view.setting(SettingName::DropDelay).map_err(internal_error)?;
        let space =
            answer.space.insert(v1::LibrarySpace { reclaim_delay_ms, ..Default::default() });
        let (policy, mut issues) = (self.policy_context(view)?, RedundancyIssues::default());
        let mut counts = std::collections::BTreeMap::new();
        for (id, asset, usage) in catalog.assets() {
            let status = video_status(&asset.status);
            let is_ready = status == VideoStatus::Ready;
            for (status, count) in [
                ((status, is_ready && asset.is_damaged), usage.listed),
                ((VideoStatus::Trashed, false), usage.trashed),
            ] {
                if count > 0 {
                    *counts.entry(status).or_default() += u64::from(count);
                }
            }
            answer.logical_bytes += asset.logical_bytes;
            answer.physical_bytes += asset.physical_bytes;
            space.uploaded_bytes += asset.uploaded_bytes;
            space.original_bytes += if asset.has_original { asset.uploaded_bytes } else { 0 };
            issues.misplaced += u64::from(asset.is_misplaced);
            if usage.listed == 0 {
                space.trash_bytes += asset.physical_bytes;
            } else if asset.is_damaged {
                if issues.damaged < DAMAGED_TITLES_MAX {
                    let videos = view.videos_of(id, PAGE_ITEMS_MAX).map_err(internal_error)?;
                    issues.damaged_titles.extend(
                        videos
                            .into_iter()
                            .filter(|video| {
                                video.trashed.is_none() && this_request().caller.may_see(video)
                            })
                            .map(|video| video.title),
                    );
                }
                issues.damaged += usage.listed as usize;
            } else if is_ready {
                issues.deferred += u64::from(
                    policy.defers(&policy.desired(asset.facts, usage.views), asset.facts.scheme),
                );
            }
        }
        for ((status, is_damaged), count) in counts {
            answer.videos_by_status.insert(
                if is_damaged { v1::Video::DAMAGED } else { status.name() }.to_owned(),
                count,
            );
        }
        if let Some(at) = catalog.last_trashed_at() {
            space.trash_until_ms = to_wall_ms(
                view,
                at.plus_ms(view.setting(SettingName::TrashKeep).map_err(internal_error)?),
            )?;
        }
        issues.add_warnings(&policy, &mut answer.notes);
        Ok(())
    }

    fn add_warnings(
        &self,
        view: &View<'_>,
        answer: &mut v1::StatusResponse,
    ) -> Result<(), Failure> {
        answer
            .notes
            .extend(self.store.warnings().into_iter().map(|note| format!("{}: {note}", self.node)));
        let corrupt_reads: u64 =
            self.store.stats().iter().map(|(_, stats)| stats.corrupt_reads).sum();
        if corrupt_reads > 0 {
            answer
                .notes
                .push(format!("{} read {corrupt_reads} bad chunks since it started", self.node));
        }
        for dir in view.all_dirs().map_err(internal_error)? {
            let what = match dir.state {
                DirState::Ok => continue,
                DirState::ReadOnly { reason } => {
                    format!(
                        "takes no writes until `vsd fsck --deep --fix` found it sound: {reason}"
                    )
                }
                DirState::Missing => "is missing".to_owned(),
            };
            answer.notes.push(format!("{}: {} ({}) {what}", dir.node, dir.id, dir.path));
        }
        self.add_node_warnings(view, answer)
    }

    /// Adds warnings about the nodes and about Raft.
    fn add_node_warnings(
        &self,
        view: &View<'_>,
        answer: &mut v1::StatusResponse,
    ) -> Result<(), Failure> {
        let node_count = self
            .meta
            .layouts()
            .current(view)
            .map_err(internal_error)?
            .map_or(0, |layout| layout.nodes.len());
        let members: Vec<_> = answer.nodes.iter().filter(|node| node.state != "out").collect();
        if node_count < REPLICAS.min(members.len()) {
            answer
                .notes
                .push(format!("only {node_count} of {} nodes store replicas", members.len()));
        }
        for node in members.iter().filter(|node| node.command_version < COMMAND_VERSION) {
            answer.notes.push(format!(
                "{} runs an older vsd: new features wait until it is upgraded",
                NodeId(node.id)
            ));
        }
        if view.upgrade().map_err(internal_error)?.version + 1 == COMMAND_VERSION {
            answer.notes.push(
                "nodes can still go back to the release before: `vsctl cluster upgrade status` says until when"
                    .to_owned(),
            );
        }
        for node in
            answer.nodes.iter().filter(|node| matches!(node.state.as_str(), "down" | "suspect"))
        {
            let last_seen = node.heard_ms.map(|ms| human_duration(Duration::from_millis(ms)));
            let last_seen = last_seen
                .map_or("no heartbeat since the leader started".to_owned(), |ago| {
                    format!("last heartbeat {ago} ago")
                });
            answer.notes.push(format!("{} is {}: {last_seen}", NodeId(node.id), node.state));
        }
        let cluster = answer.cluster.get_or_insert_default();
        if cluster.leader.is_none() {
            answer.notes.insert(
                0,
                format!("no leader: {} of {} voters are needed", cluster.quorum, cluster.voters),
            );
        } else if cluster.voters == 1 && cluster.members.len() == 2 {
            answer
                .notes
                .push("only 1 node votes: add a third node to survive a failure".to_owned());
        }
        Ok(())
    }
}
