//! The report behind `vsctl status`.

use std::{collections::HashSet, time::Duration};

use vs_core::{
    error::Failure,
    id::{NodeId, UploadId},
    limit::PAGE_ITEMS_MAX,
    unit::human_duration,
};
use vs_wire::v1::{self, VideoStatus};
use vsd_core::meta::{
    View,
    table::{COMMAND_VERSION, DirState, NodeRecord, SettingName},
};

use super::{redundancy::RedundancyIssues, services::Services};
use crate::{meta::cluster_view::node_info, rpc::internal_error};

/// Replicas of a frequently watched video.
const REPLICAS: usize = 3;
/// How long the leader may take to report missing replicas.
const REPAIR_TIMEOUT: Duration = Duration::from_secs(1);

impl Services {
    /// Every registered node, with its values from the last heartbeat.
    pub(crate) fn node_infos(&self, view: &View<'_>) -> Result<Vec<v1::NodeInfo>, Failure> {
        let cluster = self.meta.cluster_state();
        let node = |record: NodeRecord| {
            let live = cluster.nodes.iter().find(|node| node.id == record.id.0).cloned().unwrap_or_default();
            node_info(&record, live)
        };
        Ok(view.nodes(None, PAGE_ITEMS_MAX).map_err(internal_error)?.into_iter().map(node).collect())
    }

    pub(crate) async fn build_status(&self, consistency: v1::Consistency) -> Result<v1::StatusResponse, Failure> {
        let (state, age_ms) = self.state(consistency).await?;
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
            open_sessions: open_sessions(&view)?,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            started_at_ms: self.started_ms,
            age_ms,
            ..v1::StatusResponse::default()
        };
        self.count_videos(&view, &mut answer)?;
        self.add_warnings(&view, &mut answer)?;
        self.add_repair_warnings(&mut answer).await;
        Ok(answer)
    }

    /// Adds the replicas that the leader found missing; without a leader they are not known.
    async fn add_repair_warnings(&self, answer: &mut v1::StatusResponse) {
        let status = self.repair.repair_status(v1::RepairStatusRequest { forwarded: false });
        let Ok(Ok(repair)) = tokio::time::timeout(REPAIR_TIMEOUT, status).await else { return };
        let missing = [(repair.chunks_missing, "cannot be read now"), (repair.chunks_degraded, "lack a replica")];
        for (chunks, what) in missing.into_iter().filter(|(chunks, _)| *chunks > 0) {
            answer.notes.push(format!("{chunks} chunks {what}: see `vsctl repair status`"));
        }
    }

    fn count_videos(&self, view: &View<'_>, answer: &mut v1::StatusResponse) -> Result<(), Failure> {
        let mut after = None;
        let (mut seen, mut outside_trash) = (HashSet::new(), HashSet::new());
        let reclaim_delay_ms = view.setting(SettingName::DropDelay).map_err(internal_error)?;
        let space = answer.space.insert(v1::LibrarySpace { reclaim_delay_ms, ..Default::default() });
        let (policy, mut issues) = (self.policy_context(view)?, RedundancyIssues::default());
        loop {
            let page = view.videos(after, PAGE_ITEMS_MAX).map_err(internal_error)?;
            let Some(last) = page.last() else {
                issues.add_warnings(&policy, &mut answer.notes);
                return Ok(());
            };
            after = Some(last.id);
            for record in &page {
                let (video, asset) = self.describe(view, record, &policy)?;
                *answer.videos_by_status.entry(video.status_name().to_owned()).or_default() += 1;
                space.trash_until_ms = space.trash_until_ms.max(video.purge_at_ms);
                // videos that share an asset share its bytes
                if seen.insert(video.asset) {
                    answer.logical_bytes += video.logical_bytes;
                    answer.physical_bytes += video.physical_bytes;
                    space.uploaded_bytes += asset.bytes;
                    space.original_bytes += if asset.options.keep_original { asset.bytes } else { 0 };
                    space.trash_bytes += video.physical_bytes;
                    issues
                        .add(&asset, !video.note.is_empty() && video.status() == VideoStatus::Ready && !video.damaged);
                }
                if record.trashed.is_none() {
                    space.trash_bytes -= if outside_trash.insert(video.asset) { video.physical_bytes } else { 0 };
                    issues.damaged.extend(video.damaged.then_some(video.title));
                }
            }
        }
    }

    fn add_warnings(&self, view: &View<'_>, answer: &mut v1::StatusResponse) -> Result<(), Failure> {
        answer.notes.extend(self.store.warnings().into_iter().map(|note| format!("{}: {note}", self.node)));
        let corrupt_reads: u64 = self.store.stats().iter().map(|(_, stats)| stats.corrupt_reads).sum();
        if corrupt_reads > 0 {
            answer.notes.push(format!("{} read {corrupt_reads} bad chunks since it started", self.node));
        }
        for dir in view.dirs(None, PAGE_ITEMS_MAX).map_err(internal_error)? {
            let what = match dir.state {
                DirState::Ok => continue,
                DirState::ReadOnly { reason } => {
                    format!("takes no writes until `vsd fsck --deep --fix` found it sound: {reason}")
                }
                DirState::Missing => "is missing".to_owned(),
            };
            answer.notes.push(format!("{}: {} ({}) {what}", dir.node, dir.id, dir.path));
        }
        self.add_node_warnings(view, answer)
    }

    /// Adds warnings about the nodes and about Raft.
    fn add_node_warnings(&self, view: &View<'_>, answer: &mut v1::StatusResponse) -> Result<(), Failure> {
        let node_count =
            self.meta.layouts().current(view).map_err(internal_error)?.map_or(0, |layout| layout.nodes.len());
        let members: Vec<_> = answer.nodes.iter().filter(|node| node.state != "out").collect();
        if node_count < REPLICAS.min(members.len()) {
            answer.notes.push(format!("only {node_count} of {} nodes store replicas", members.len()));
        }
        for node in members.iter().filter(|node| node.command_version < COMMAND_VERSION) {
            answer.notes.push(format!("{} runs an older vsd: new features wait until it is upgraded", NodeId(node.id)));
        }
        for node in answer.nodes.iter().filter(|node| matches!(node.state.as_str(), "down" | "suspect")) {
            let last_seen = node.heard_ms.map(|ms| human_duration(Duration::from_millis(ms)));
            let last_seen = last_seen
                .map_or("no heartbeat since the leader started".to_owned(), |ago| format!("last heartbeat {ago} ago"));
            answer.notes.push(format!("{} is {}: {last_seen}", NodeId(node.id), node.state));
        }
        let cluster = answer.cluster.get_or_insert_default();
        if cluster.leader.is_none() {
            answer.notes.insert(0, format!("no leader: {} of {} voters are needed", cluster.quorum, cluster.voters));
        } else if cluster.voters == 1 && cluster.members.len() == 2 {
            answer.notes.push("only 1 node votes: add a third node to survive a failure".to_owned());
        }
        Ok(())
    }
}

fn open_sessions(view: &View<'_>) -> Result<u32, Failure> {
    let mut after: Option<UploadId> = None;
    let mut open = 0;
    loop {
        let page = view.uploads(after, PAGE_ITEMS_MAX).map_err(internal_error)?;
        let Some(last) = page.last() else { return Ok(open) };
        after = Some(last.id);
        open += u32::try_from(page.iter().filter(|record| !record.is_over()).count()).unwrap_or(0);
    }
}
