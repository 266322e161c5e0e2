//! The state of the whole cluster as this node sees it, for `/healthz`, `/metrics` and `vsctl
//! doctor`.

use std::collections::BTreeSet;
use std::time::Duration;

use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX, state::NodeState};
use vs_wire::{WorkStatus, v1};
use vsd_base::{
    boxed,
    metrics::{Metrics, Value},
    system::wall_ms,
};
use vsd_cluster::tier;
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{JobRecord, JobState, notes::KnownBackup},
};
use vsd_events::sinks;

use super::{check::Check, killed_check::KilledVideos};
use crate::{
    node::Node,
    status::{
        backup_problems::of_nightly,
        backup_schedule,
        problems::{Problem, Severity, Subject},
        report::Survey,
    },
};

/// What the checks and the metrics of the cluster are computed from.
#[derive(Debug)]
pub struct Health {
    pub status: v1::StatusResponse,
    pub cluster: v1::ClusterState,
    /// The state of repair and of rebalancing, or `None` without a leader that answers.
    pub(crate) moves: Option<(v1::RepairStatusResponse, v1::RebalanceStatusResponse)>,
    problems: Vec<Problem>,
    /// The time until the disks are full, or `None` if nothing was uploaded lately.
    pub(crate) disk_left: Option<Duration>,
    pub(crate) backup_ms: Option<u64>,
    pub backups: Vec<KnownBackup>,
    /// When an original was last given up, if no snapshot was saved since.
    pub(crate) shrunk_ms: Option<u64>,
    /// When a snapshot was last saved, if the library knows of one.
    pub(crate) snapshot_ms: Option<u64>,
    pub version: u32,
    /// The newest ones.
    pub jobs: Vec<JobRecord>,
    pub(crate) killed: KilledVideos,
    pub(crate) sinks: v1::Sinks,
    pub(crate) nightly_backups: Vec<v1::BackupSchedule>,
    events: u64,
}

impl Health {
    /// Surveys the cluster. Problems name only videos that the caller may see.
    #[boxed]
    pub async fn of(node: &Node, caller: &Caller) -> Result<Self, Failure> {
        let Survey { mut status, work: moves, disk_left, problems } =
            node.admin.survey(caller).await?;
        status.nodes.retain(|node| !node.is_removed());
        let cluster = status.cluster.take().unwrap_or_default();

        let (state, catalog) = node.meta.catalog().await?;
        let view = state.view();
        let notes = view.notes()?;

        Ok(Self {
            disk_left,
            backup_ms: notes.last_backup().map(|last| last.completed_ms),
            backups: notes.backups,
            shrunk_ms: notes.shrunk_ms,
            snapshot_ms: notes.snapshot_ms,
            version: view.upgrade()?.version,
            jobs: view.jobs(None, PAGE_ITEMS_MAX)?,
            killed: KilledVideos::find(&view, &catalog, caller)?,
            sinks: sinks::status::describe_all(&view)?,
            nightly_backups: backup_schedule::describe_all(&view)?,
            events: view.journal_bounds()?.last.number,
            status,
            cluster,
            moves,
            problems,
        })
    }

    /// The check of one subject. `detail` is for when the subject has no problem.
    pub fn check(&self, subject: Subject, detail: impl Into<String>) -> Check {
        Check::of(subject, &self.problems, detail)
    }

    /// What should page an operator: a check for each subject of which a problem is a failure.
    pub fn failures(&self) -> Vec<v1::Check> {
        let failures = self.problems.iter().filter(|it| it.severity == Severity::Failure);
        let subjects = BTreeSet::from_iter(failures.map(|problem| problem.subject));
        subjects.into_iter().map(|subject| self.check(subject, "").into_wire()).collect()
    }

    /// Returns the report of each member's disks, or `None` for one that has sent none.
    pub(crate) fn disk_reports(&self) -> impl Iterator<Item = Option<&v1::DisksReport>> {
        self.status.nodes.iter().map(|node| node.report.as_ref()?.disks.as_ref())
    }

    /// Whether every member has looked for given-up histories in all its directories.
    pub(crate) fn are_all_disks_compared(&self) -> bool {
        let is_complete =
            |it: &v1::NodeReport| it.given_up.is_some() && it.unusable_dirs.is_empty();
        self.status.nodes.iter().all(|node| node.report.as_ref().is_some_and(is_complete))
    }

    /// Whether every member has counted the copies on its disks.
    pub(crate) fn are_copies_counted(&self) -> bool {
        self.disk_reports().all(|disks| disks.is_some_and(|disks| disks.is_counted))
    }

    /// The members that are in this state.
    pub fn nodes(&self, state: NodeState) -> impl Iterator<Item = &v1::NodeInfo> {
        self.status.nodes.iter().filter(move |node| node.status() == state)
    }

    /// Adds the metrics whose names begin with `cluster_`, and those of sinks and tiers.
    pub fn metrics(&self, to: &mut Metrics) {
        let states = [
            ("up", NodeState::Up),
            ("draining", NodeState::Draining),
            ("suspect", NodeState::Suspect),
            ("down", NodeState::Down),
            ("unknown", NodeState::Unknown),
        ];
        to.by(
            "state",
            "cluster_nodes",
            "Members of the cluster.",
            states.map(|(name, state)| (name, self.nodes(state).count() as u64)),
        );

        to.total(
            "cluster_version",
            "Command version in use across the cluster.",
            self.version.into(),
        );
        to.total("cluster_logical_bytes", "Bytes of all tracks.", self.status.logical_bytes);
        to.total(
            "cluster_physical_bytes",
            "Bytes of all tracks, including replicas and parity.",
            self.status.physical_bytes,
        );
        to.total("cluster_open_uploads", "Uploads in progress.", self.status.open_sessions.into());

        let videos = |name| (name, self.status.videos_by_status.get(name).copied().unwrap_or(0));
        to.by("status", "cluster_videos", "Videos.", vs_json::video::status_names().map(videos));

        let states = [
            ("waiting", JobState::Waiting),
            ("running", JobState::Running),
            ("paused", JobState::Paused),
            ("failed", JobState::Failed),
        ];
        let jobs = states.map(|(name, state)| {
            (name, self.jobs.iter().filter(|job| job.state == state).count() as u64)
        });
        to.by(
            "state",
            "cluster_jobs",
            "Recent jobs by state: renditions, repairs and moves.",
            jobs,
        );

        let left = Value::Fraction(self.disk_left.map_or(f64::INFINITY, |left| left.as_secs_f64()));
        to.push(
            "cluster_disk_left_seconds",
            "Seconds until the disks are full, at the recent rate.",
            Vec::new(),
            left,
        );
        to.total(
            "cluster_backup_timestamp_seconds",
            "Time of the last completed backup; 0 if there is none.",
            self.backup_ms.unwrap_or(0) / 1_000,
        );

        to.total(
            "cluster_backup_damaged_videos",
            "Videos with a damaged file in the backup that was last written or verified.",
            self.backups.last().map_or(0, |backup| backup.damaged_videos),
        );

        let given_up = self.status.nodes.iter().filter_map(|node| node.report.as_ref()?.given_up);
        to.total(
            "cluster_given_up_bytes",
            "Bytes of chunks that are kept for histories which a recovery has given up.",
            given_up.map(|kept| kept.chunk_bytes).sum(),
        );

        to.total("cluster_events_total", "Events in the event stream.", self.events);
        sinks::status::metrics(&self.sinks.items, to);
        sinks::status::metrics(&self.sinks.notifiers, to);
        disk_metrics(&self.status.nodes, to);
        tier::status::metrics(&self.status.tiers, to);
        to.total(
            "cluster_nightly_backup_late",
            "1 if a nightly backup has failed, or has not finished in two days.",
            self.nightly_backups.iter().any(|it| of_nightly(it, wall_ms()).is_some()).into(),
        );

        if let Some((repair, rebalance)) = &self.moves {
            let chunks = [
                ("healthy", repair.chunks_healthy),
                ("degraded", repair.chunks_degraded),
                ("missing", repair.chunks_missing),
            ];
            to.by(
                "state",
                "cluster_chunks",
                "Chunks by state, as of the last repair scan.",
                chunks,
            );
            if let Some(losses) = self.status.survivable_losses {
                let about = "Storage nodes that can fail without data loss.";
                to.total("cluster_survivable_losses", about, losses.into());
            }
            add_at_risk(repair, to);
            let paused = [("repair", repair.status()), ("rebalance", rebalance.status())]
                .map(|(name, status)| (name, u64::from(status == WorkStatus::Paused)));
            to.by("work", "cluster_paused", "1 while paused by an operator.", paused);
        }
    }
}

fn disk_metrics(nodes: &[v1::NodeInfo], to: &mut Metrics) {
    let reports = || nodes.iter().filter_map(|node| node.report.as_ref()?.disks.as_ref());
    to.total(
        "cluster_unmirrored_videos",
        "Videos stored on only one disk of a mirror.",
        reports().filter(|disks| disks.copies == Some(2)).map(|disks| disks.degraded_videos).sum(),
    );
    to.total(
        "cluster_scattered_videos",
        "Single-copy videos that span multiple disks.",
        reports().map(|disks| disks.scattered_videos).sum(),
    );
}

fn add_at_risk(repair: &v1::RepairStatusResponse, to: &mut Metrics) {
    to.total(
        "cluster_videos_at_risk",
        "Videos with less redundancy than their scheme requires.",
        repair.videos_at_risk,
    );
    to.total(
        "cluster_files_at_risk",
        "Other files with less redundancy than their scheme requires.",
        repair.files_at_risk,
    );
}
