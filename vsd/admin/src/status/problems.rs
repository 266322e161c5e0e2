//! What is wrong with the cluster now. This is the one source of the notes of `vsctl status`,
//! `vsctl top` and the status page, of the cluster's checks in `vsctl doctor`, of `/healthz`
//! and `/health`, of the banners, and of the messages of notifiers.
//!
//! Invariants:
//! - A problem goes away with its cause. Nothing here remembers one.
//! - Every account may read them, so they name no file of an upload. Those of backups and notifiers
//!   are only for admins.

use std::{collections::BTreeMap, fmt::Display, time::Duration};

use vs_core::version::COMMAND_VERSION;
use vs_core::{
    id::{DirId, NodeId},
    state::NodeState,
    text::{counted, shell_quote},
    unit::{duration_in_words, human_bytes},
};
use vs_wire::{
    WorkStatus,
    v1::{self, disk_finding::Kind},
};
use vsd_access::local_users::LOCAL_USERS_CHECK;
use vsd_core_cluster::repair::waiting::is_waiting_list;
use vsd_core_state::meta::{
    TableError, View,
    table::{
        DirRecord, DirState, JobRecord, Role, UpgradeRecord, UploadPhase, UploadRecord,
        notes::OperatorNotes, sinks::SinkRecord,
    },
};

/// Replicas of a frequently watched video.
pub(crate) const REPLICAS: usize = 3;

/// The checks that fail for what an owner may have chosen, such as `--insecure`. As standing failures they would stop the
/// heartbeat, and so hide that the machine has died.
const CHOSEN_RISKS: [&str; 3] = ["exposure", "memory-file-system", LOCAL_USERS_CHECK];

/// The check of `vsctl doctor` that a problem belongs to. `/healthz` lists them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Quorum,
    Nodes,
    Voters,
    Metadata,
    Disks,
    DiskDays,
    NodeChecks,
    Tasks,
    Mirror,
    Scattered,
    Backup,
    NightlyBackup,
    BackupFiles,
    BackupDisk,
    Notifiers,
    Encryption,
    Copies,
    Redundancy,
    Survival,
    Videos,
    GivenUp,
    Uploads,
    Tiers,
    Repair,
    Rebalance,
    Versions,
    ClusterVersion,
}

impl Subject {
    pub fn check_name(self) -> &'static str {
        match self {
            Self::Quorum => "quorum",
            Self::Nodes => "nodes",
            Self::Voters => "voters",
            Self::Metadata => "metadata",
            Self::Disks => "disks",
            Self::DiskDays => "disk-days",
            Self::NodeChecks => "node-checks",
            Self::Tasks => "tasks",
            Self::Mirror => "mirror",
            Self::Scattered => "scattered",
            Self::Backup => "backup",
            Self::NightlyBackup => "nightly-backup",
            Self::BackupFiles => "backup-files",
            Self::BackupDisk => "backup-disk",
            Self::Notifiers => "notifiers",
            Self::Encryption => "encryption-at-rest",
            Self::Copies => "copies",
            Self::Redundancy => "redundancy",
            Self::Survival => "survival",
            Self::Videos => "videos",
            Self::GivenUp => "given-up",
            Self::Uploads => "uploads",
            Self::Tiers => "tiers",
            Self::Repair => "repair",
            Self::Rebalance => "rebalance",
            Self::Versions => "versions",
            Self::ClusterVersion => "cluster-version",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// An operator should look at the problem.
    Warning,
    /// The problem endangers videos, or keeps the library from working.
    Failure,
}

/// One thing that is wrong, and what an operator can do about it.
#[derive(Clone, Debug)]
pub struct Problem {
    pub(crate) subject: Subject,
    pub severity: Severity,
    pub what: String,
    pub remedy: String,
    /// Tells it from the other problems of its subject, and stays the same while it lasts.
    pub(crate) about: String,
    /// The beginning of `what`, without the part that may name videos.
    pub(crate) summary: String,
    /// Whether another problem names its cause and its remedy. Only the checks list it then.
    pub(crate) is_consequence: bool,
}

impl Problem {
    pub(crate) fn warning(
        subject: Subject,
        what: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        let what = what.into();
        Self {
            subject,
            severity: Severity::Warning,
            summary: what.clone(),
            what,
            remedy: remedy.into(),
            about: String::new(),
            is_consequence: false,
        }
    }

    pub fn failure(subject: Subject, what: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { severity: Severity::Failure, ..Self::warning(subject, what, remedy) }
    }

    pub(crate) fn about(self, about: impl Display) -> Self {
        Self { about: about.to_string(), ..self }
    }

    pub(crate) fn consequence_if(self, is_consequence: bool) -> Self {
        Self { is_consequence, ..self }
    }

    /// Appends a text that may name videos.
    pub(crate) fn with_detail(self, detail: &str) -> Self {
        Self { what: format!("{}: {detail}", self.what), ..self }
    }

    /// The problem as a line of `vsctl status`.
    pub fn note(&self) -> String {
        format!("{}: {}", self.what, self.remedy)
    }

    pub(crate) fn to_wire(&self) -> v1::Problem {
        let silent_node: Option<NodeId> =
            if self.subject == Subject::Nodes { self.about.parse().ok() } else { None };
        v1::Problem {
            is_failure: self.severity == Severity::Failure,
            what: self.what.clone(),
            remedy: self.remedy.clone(),
            silent_node: silent_node.map(|node| node.0),
        }
    }
}

/// Returns the problems that `vsctl status` lists: all but those that follow from another.
pub(crate) fn causes(problems: &[Problem]) -> Vec<Problem> {
    problems.iter().filter(|problem| !problem.is_consequence).cloned().collect()
}

/// Returns the line that admins see on every page and in `vsplay`. `problems` has the worst first.
pub(crate) fn banner(problems: &[Problem]) -> String {
    match problems {
        [] => String::new(),
        [only] => only.summary.clone(),
        [worst, others @ ..] => {
            format!("{}, and {}", worst.summary, counted(others.len(), "more problem"))
        }
    }
}

/// Problems of the members and of Raft. `members` does not include removed nodes.
pub(crate) fn of_nodes(cluster: &v1::ClusterState, members: &[&v1::NodeInfo]) -> Vec<Problem> {
    let mut problems = Vec::new();
    if cluster.leader.is_none() {
        let what = format!("no leader: {} of {} voters are needed", cluster.quorum, cluster.voters);
        let remedy = "start the nodes that are down; `vsctl ls` shows what each voter answers; \
                      if most are lost: `vsd recover --help`";
        problems.push(Problem::failure(Subject::Quorum, what, remedy));
    }

    for node in members {
        let id = NodeId(node.id);
        let heard = match node.heard_ms {
            Some(ms) => {
                format!("last heartbeat {} ago", duration_in_words(Duration::from_millis(ms)))
            }
            None => "no heartbeat since the leader started".to_owned(),
        };
        let what = format!("{id} is {}: {heard}, at {}", node.state, node.addr);
        match node.status() {
            NodeState::Down if node.ephemeral => problems.push(Problem::warning(
                Subject::Nodes,
                what,
                "it is ephemeral, so the leader will remove it",
            )),
            NodeState::Down => {
                let how =
                    if node.heard_ms.is_none() { " (with --join after a recovery)" } else { "" };
                let remove = format!("remove it with `vsctl node rm {id} --lost`");
                let remedy = if node.has_role(Role::Storage) {
                    format!(
                        "start it{how}; if it is lost, first add its replacement with `vsctl node \
                         add`, and then {remove}"
                    )
                } else {
                    format!("start it{how}, or {remove}")
                };
                problems.push(Problem::failure(Subject::Nodes, what, remedy).about(id));
            }
            NodeState::Suspect => problems.push(
                Problem::warning(Subject::Nodes, what, "check its load and network connection")
                    .about(id),
            ),
            _ => {}
        }
    }
    problems
}

/// Nodes that run an older release, and an upgrade that is not finished.
pub(crate) fn of_versions(upgrade: UpgradeRecord, members: &[&v1::NodeInfo]) -> Vec<Problem> {
    let mut problems = Vec::new();
    for node in members.iter().filter(|node| node.command_version < COMMAND_VERSION) {
        let what = format!("{} runs an older vsd", NodeId(node.id));
        let remedy = if upgrade.is_current() {
            "upgrade it before you start it, or remove it"
        } else if node.status() == NodeState::Down {
            "upgrade it, or go on without it: `vsctl cluster upgrade finish`"
        } else {
            "upgrade it, so that the cluster version can rise"
        };
        problems.push(Problem::warning(Subject::Versions, what, remedy));
    }
    if !upgrade.is_current() {
        let what = "the upgrade is not finished";
        let remedy = "see `vsctl cluster upgrade status`";
        problems.push(Problem::warning(Subject::ClusterVersion, what, remedy));
    }
    problems
}

/// The problem that too few nodes store replicas. `placed_nodes` is the number of nodes in the
/// current layout.
pub(crate) fn of_layout(placed_nodes: usize, members: &[&v1::NodeInfo]) -> Option<Problem> {
    (placed_nodes < REPLICAS.min(members.len())).then(|| {
        let what = format!("only {placed_nodes} of {} nodes store replicas", members.len());
        Problem::warning(Subject::Copies, what, "see their roles and states in `vsctl node ls`")
    })
}

/// The storage directories of one node, from its own report and from what the log remembers of
/// them. A directory that has failed is one problem, however many symptoms it has.
pub(crate) fn of_disks(node: &v1::NodeInfo, all_dirs: &[DirRecord]) -> Vec<Problem> {
    let id = NodeId(node.id);
    let in_cluster = all_dirs.iter().any(|dir| dir.node != id).then_some(id);
    let faults = dir_faults(node, all_dirs);

    let mut problems = Vec::new();
    for (path, DirFault { dir, what, is_read_only }) in &faults {
        let remedy = disk_fault_remedy(*dir, path, *is_read_only, in_cluster);
        let problem = Problem::failure(Subject::Disks, format!("{id}: {what}"), remedy);
        problems.push(problem.about(format!("{id} {path}")));
    }

    let findings = node.report.iter().flat_map(|report| &report.disk_findings);
    for finding @ v1::DiskFinding { path, what, .. } in findings.filter(|it| !it.is_fault()) {
        let remedy = match finding.kind() {
            Kind::NearlyFull => "add a disk or free some space; see `vsctl df` and `vsctl disk ls`",
            _ => "see `vsctl disk ls` and `vsctl scrub status`",
        };
        // A disk that stays nearly full must not hide the next warning.
        let about = format!("{id} {path} {}", finding.kind().as_str_name());
        let problem = Problem::warning(Subject::Disks, format!("{id}: {what}"), remedy);

        // Lost files do not come back with their disk, so that finding keeps its line.
        let follows_fault = faults.contains_key(path.as_str()) && finding.kind() != Kind::FilesLost;
        problems.push(problem.about(about).consequence_if(follows_fault));
    }
    problems
}

/// Why a chunk directory does not work.
struct DirFault {
    dir: Option<DirId>,
    /// The symptom that says most about the cause.
    what: String,
    is_read_only: bool,
}

/// Returns the faults of a node's directories by their paths.
fn dir_faults<'a>(
    node: &'a v1::NodeInfo,
    all_dirs: &'a [DirRecord],
) -> BTreeMap<&'a str, DirFault> {
    let dirs: Vec<_> = all_dirs.iter().filter(|dir| dir.node == NodeId(node.id)).collect();
    let mut faults = BTreeMap::new();

    // The log keeps the record of a disk that was replaced or given up. Such a disk is not missing.
    for dir in &dirs {
        let is_replaced = dirs.iter().any(|other| {
            other.path == dir.path && (other.id > dir.id || other.state == DirState::Ok)
        });
        let is_wanted =
            node.report.as_ref().is_none_or(|report| report.unusable_dirs.contains(&dir.path));
        let name = format!("{} ({})", dir.id, dir.path);
        let (what, is_read_only) = match &dir.state {
            DirState::Missing if is_wanted && !is_replaced => (format!("{name} is missing"), false),
            DirState::ReadOnly { reason } => {
                let until = "until `vsd fsck --deep --fix` verifies it";
                (format!("{name} is read-only {until}: {reason}"), true)
            }
            DirState::Missing | DirState::Ok => continue,
        };
        faults.insert(dir.path.as_str(), DirFault { dir: Some(dir.id), what, is_read_only });
    }

    // The node knows more than the log, so its findings replace the records. Being read-only is the
    // mildest fault, and comes first in order to be replaced too.
    let Some(report) = &node.report else { return faults };
    let mut findings: Vec<_> = report.disk_findings.iter().filter(|it| it.is_fault()).collect();
    findings.sort_by_key(|finding| finding.kind() != Kind::ReadOnly);
    for finding in findings {
        let earlier = faults.get(finding.path.as_str());
        let was_read_only = earlier.is_some_and(|fault| fault.is_read_only);
        let recorded = earlier.and_then(|fault| fault.dir);
        let mut reported = report.disks.iter().flat_map(|disks| &disks.dirs);
        let reported = reported.find(|dir| dir.path == finding.path && dir.id > 0);

        let what = match recorded {
            Some(dir) if finding.kind() == Kind::Unusable && !was_read_only => {
                format!("{dir} is missing: {}", finding.what)
            }
            _ => finding.what.clone(),
        };
        let dir = reported.map(|dir| DirId(dir.id)).or(recorded);
        let is_read_only = was_read_only || finding.kind() == Kind::ReadOnly;
        faults.insert(finding.path.as_str(), DirFault { dir, what, is_read_only });
    }
    faults
}

/// Says what to do about a failed directory, which is named by its path if it has no id. In a
/// cluster, the commands need its node.
pub(crate) fn disk_fault_remedy(
    dir: Option<DirId>,
    path: &str,
    is_read_only: bool,
    node: Option<NodeId>,
) -> String {
    let disk = dir.map_or_else(|| shell_quote(path), |dir| dir.to_string());
    let node = node.map(|node| format!(" --node {node}")).unwrap_or_default();
    let fsck = if is_read_only {
        "; after a failed sync, stop vsd and run `vsd fsck --deep --fix`"
    } else {
        ""
    };
    format!(
        "mount the disk, or run `vsctl disk replace {disk} DIR{node}` or `vsctl disk rm {disk}{node}`{fsck}"
    )
}

/// Returns the paths of the directories that a node reports as failed.
pub(super) fn failed_paths(report: &v1::NodeReport) -> impl Iterator<Item = &str> {
    report.disk_findings.iter().filter(|it| it.is_fault()).map(|it| it.path.as_str())
}

/// The checks of `vsctl doctor` that have failed on the nodes that are up.
pub(crate) fn of_failed_checks(nodes: &[v1::NodeInfo]) -> Vec<Problem> {
    let mut problems = Vec::new();
    for node in nodes.iter().filter(|node| node.status().is_up()) {
        let id = NodeId(node.id);
        for check in node.report.iter().flat_map(|report| &report.failed_checks) {
            let is_chosen = CHOSEN_RISKS.contains(&check.as_str());
            let what = format!("{id} has failed the check {check}");
            problems.push(Problem {
                severity: if is_chosen { Severity::Warning } else { Severity::Failure },
                ..Problem::warning(Subject::NodeChecks, what, "`vsctl doctor`")
                    .about(format!("{id} {check}"))
            });
        }
    }
    problems
}

/// A journal that cannot be written, and replicas that differ from the leader's.
pub(crate) fn of_metadata(members: &[&v1::NodeInfo]) -> Vec<Problem> {
    let mut problems = Vec::new();
    for node in members {
        let id = NodeId(node.id);
        let Some(report) = &node.report else { continue };

        if let Some(journal) = report.journal.as_ref().filter(|it| !it.faults.is_empty()) {
            let faults = journal.faults.join("; ");
            let remedy = "free some space there, or replace the disk";
            problems.push(if journal.dirs.is_empty() && journal.is_optional {
                let what = format!("{id} cannot write its metadata journal ({faults})");
                Problem::warning(Subject::Metadata, what, remedy)
            } else if journal.dirs.is_empty() {
                let what = format!(
                    "uploads are blocked because {id} cannot write its metadata journal ({faults})"
                );
                Problem::failure(Subject::Metadata, what, remedy)
            } else {
                let what = format!("{id} has only one copy of its metadata journal ({faults})");
                let is_of_failed_dir = |fault: &String| {
                    failed_paths(report).any(|path| fault.starts_with(&format!("{path}: ")))
                };
                Problem::warning(Subject::Metadata, what, remedy)
                    .consequence_if(journal.faults.iter().all(is_of_failed_dir))
            });
        }

        for other in members.iter().filter(|other| report.diverged_nodes.contains(&other.id)) {
            let what =
                format!("the metadata of {} does not match the metadata of {id}", NodeId(other.id));
            let remedy =
                "each may have videos that the other is missing; see `vsctl cluster verify`";
            problems
                .push(Problem::failure(Subject::Metadata, what, remedy).about(NodeId(other.id)));
        }
    }
    problems
}

/// Videos on a node's disks that only a given-up history has.
pub(crate) fn of_given_up(node: &v1::NodeInfo) -> Option<Problem> {
    let id = NodeId(node.id);
    let report = node.report.as_ref()?;
    let what = match report.given_up? {
        v1::GivenUpReport { videos: 0, unreadable_journals: 0, unnamed_bytes, .. } => {
            return (unnamed_bytes > 0).then(|| of_unnamed_chunks(id, unnamed_bytes));
        }
        v1::GivenUpReport { videos: 0, .. } => {
            format!("{id} has an earlier journal that cannot be compared with the library")
        }
        v1::GivenUpReport { videos, .. } => {
            format!(
                "the disks of {id} have {} that this library does not know",
                counted(videos, "video")
            )
        }
    };

    let dirs = report.disks.iter().flat_map(|disks| &disks.dirs);
    let dirs = dirs.filter(|dir| dir.state() != v1::DiskState::Absent);
    let dirs = Vec::from_iter(dirs.map(|dir| shell_quote(&dir.path))).join(" ");
    let key = if report.encrypts { " --key-file FILE" } else { "" };
    let remedy = format!(
        "save them on that machine with `vsd extract {dirs}{key} --given-up --to OUT`, and add them \
         with `vsctl upload -r OUT`; `vsctl disk release` deletes them"
    );
    Some(Problem::warning(Subject::GivenUp, what, remedy).about(id))
}

/// The problem that only some nodes encrypt at rest. Replicas go to any node, so one plain node
/// gives away what the others encrypt.
pub(crate) fn of_encryption(members: &[&v1::NodeInfo]) -> Option<Problem> {
    let nodes_that = |encrypts: bool| -> Vec<_> {
        let holding = members
            .iter()
            .filter(|node| node.has_role(Role::Storage) || node.has_role(Role::Uploader));
        let meant = holding
            .filter(|node| node.report.as_ref().is_some_and(|report| report.encrypts == encrypts));
        meant.map(|node| NodeId(node.id).to_string()).collect()
    };
    let encrypting = nodes_that(true);
    let plain = nodes_that(false);

    (!encrypting.is_empty() && !plain.is_empty()).then(|| {
        let what = format!(
            "encryption at rest is enabled on {} but disabled on {}",
            encrypting.join(", "),
            plain.join(", ")
        );
        Problem::warning(
            Subject::Encryption,
            what,
            "give the others a key with `vsd new-key FILE`, and set storage.key_file",
        )
    })
}

/// An upload that has arrived whole, and that only a node which is down or removed has. Its sender
/// may believe it safe.
pub(crate) fn of_upload(
    view: &View<'_>,
    upload: &UploadRecord,
    nodes: &[v1::NodeInfo],
) -> Result<Option<Problem>, TableError> {
    let UploadPhase::Received { sha256, .. } = upload.phase else { return Ok(None) };
    if let Some(same) = view.asset_with_content(&sha256, &upload.options)?
        && view.is_reusable(&same)?
    {
        return Ok(None);
    }

    let id = upload.id.short();
    let node = upload.node;
    let again = format!(
        "upload its file again (see `vsctl session ls`), and free its quota with `vsctl \
         session cancel {id}`"
    );
    let state = nodes.iter().find(|info| info.id == node.0).map(|info| info.status());
    Ok(match state {
        Some(NodeState::Out) => {
            let what = format!("upload {id} was lost with {node} before it was stored");
            Some(Problem::failure(Subject::Uploads, what, again))
        }
        Some(NodeState::Down) => {
            let what = format!("upload {id} is not stored: only {node} has it, and {node} is down");
            Some(Problem::failure(Subject::Uploads, what, format!("start {node}, or {again}")))
        }
        _ => None,
    })
}

/// A tier that cannot be used, and the videos that wait for it.
pub(crate) fn of_tier(tier: &v1::Tier) -> Vec<Problem> {
    let name = &tier.name;
    let videos = |amount: Option<v1::TierAmount>| amount.unwrap_or_default().videos;
    let waiting = match videos(tier.arriving) + videos(tier.leaving) {
        0 => String::new(),
        count => format!(", with {} waiting to move", counted(count, "video")),
    };

    let mut problems = Vec::new();
    if !tier.error.is_empty() {
        problems.push(Problem {
            severity: if videos(tier.stored) > 0 { Severity::Failure } else { Severity::Warning },
            ..Problem::warning(
                Subject::Tiers,
                format!("waiting for tier {name} ({}){waiting}", tier.error),
                format!("see `vsctl tier check {name}`"),
            )
        });
    }
    if !tier.is_claimed {
        let what = format!("tier {name} is read-only because the metadata was recovered{waiting}");
        problems.push(Problem::warning(Subject::Tiers, what, format!("`vsctl tier claim {name}`")));
    }
    if !tier.scrub_error.is_empty() && tier.error.is_empty() {
        let what = format!("the scrub of tier {name} is stalled ({})", tier.scrub_error);
        problems.push(Problem::warning(
            Subject::Tiers,
            what,
            format!("see `vsctl tier check {name}`"),
        ));
    }
    if tier.damaged_videos > 0 {
        let what = format!(
            "objects of {} in tier {name} are missing, modified or unreadable",
            counted(tier.damaged_videos, "video")
        );
        let remedy = format!("restore them if you can, then run `vsctl tier check {name}`");
        problems.push(Problem::failure(Subject::Tiers, what, remedy));
    }
    problems.into_iter().map(|problem| problem.about(name)).collect()
}

/// Notifiers whose messages do not arrive.
pub(crate) fn of_notifiers(sinks: &[SinkRecord]) -> Vec<Problem> {
    let mut problems = Vec::new();
    for sink in sinks.iter().filter(|sink| sink.spec.notifier.is_some()) {
        let Some(outage) = &sink.progress.outage else { continue };
        let name = &sink.spec.name;
        let what = format!("notifier {name} is failing ({})", outage.last_error);
        problems.push(
            Problem::warning(Subject::Notifiers, what, format!("`vsctl notify test {name}`"))
                .about(name),
        );
    }
    problems
}

/// Chunks of uploads that a recovery has lost, and whose journal is not on the node's disks.
fn of_unnamed_chunks(node: NodeId, bytes: u64) -> Problem {
    let what = format!("{node} keeps {} of uploads that a recovery has lost", human_bytes(bytes));
    let remedy = "if a disk with a newer journal is away, mount it and restart vsd; if the videos are \
                  in the library again, or are not needed, run `vsctl disk release`";
    Problem::warning(Subject::GivenUp, what, remedy).about(node)
}

/// Notifiers that a restored backup had, and that were not added again.
pub(crate) fn of_missing_notifiers(notes: &OperatorNotes) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (name, kind) in &notes.missing_notifiers {
        let what =
            format!("notifier {name} ({}) was not restored, and sends no alerts", kind.as_str());
        let remedy = format!(
            "add it again with `vsctl notify add URL --name {name}`, or run `vsctl notify rm {name}`"
        );
        problems.push(Problem::warning(Subject::Notifiers, what, remedy).about(name));
    }
    problems
}

pub(crate) fn of_policy_without_tier() -> Problem {
    let what = "tier.auto is on, but no tier is configured";
    let remedy = "`vsctl tier add`, or `vsctl settings reset tier.auto`";
    Problem::warning(Subject::Tiers, what.to_owned(), remedy.to_owned())
}

/// Changes of scheme that cannot begin, with the reasons that the leader has found.
pub(crate) fn of_waiting_changes(jobs: &[JobRecord]) -> Option<Problem> {
    let job = jobs.iter().find(|job| is_waiting_list(job))?;
    let remedy = "it begins by itself once there is room and all nodes are up; see `vsctl df`";
    Some(Problem::warning(Subject::Copies, &job.description, remedy).about("waiting changes"))
}

/// Paused work and chunks with missing replicas, which only the leader knows of.
pub(crate) fn of_work(
    repair: &v1::RepairStatusResponse,
    rebalance: &v1::RebalanceStatusResponse,
) -> Vec<Problem> {
    let mut problems = Vec::new();
    if repair.status() == WorkStatus::Paused {
        problems.push(Problem::failure(
            Subject::Repair,
            "repair is paused",
            "`vsctl repair resume`",
        ));
    }
    if rebalance.status() == WorkStatus::Paused {
        problems.push(Problem::warning(
            Subject::Rebalance,
            "rebalance is paused",
            "`vsctl rebalance resume`",
        ));
    }

    for (chunks, state) in [
        (repair.chunks_missing, "cannot be read now"),
        (repair.chunks_degraded, "missing a replica"),
    ] {
        if chunks > 0 {
            let what = format!("{} {state}", counted(chunks, "chunk"));
            problems.push(
                Problem::failure(Subject::Redundancy, what, "see `vsctl repair status`")
                    .about(state),
            );
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_is_down_is_a_failure_unless_it_is_ephemeral() {
        let cluster = v1::ClusterState { leader: Some(1), ..Default::default() };
        let severities = |ephemeral| {
            let node = v1::NodeInfo { state: "down".to_owned(), ephemeral, ..Default::default() };
            Vec::from_iter(of_nodes(&cluster, &[&node]).iter().map(|problem| problem.severity))
        };

        assert_eq!(severities(false), [Severity::Failure]);
        assert_eq!(severities(true), [Severity::Warning]);
    }

    fn node_with(report: v1::NodeReport) -> v1::NodeInfo {
        v1::NodeInfo { id: 1, state: "up".to_owned(), report: Some(report), ..Default::default() }
    }

    #[test]
    fn a_finding_is_judged_by_its_kind_and_not_by_its_words() {
        let problem_of = |kind, what: &str| {
            let finding = v1::DiskFinding::new(kind, "/mnt/a".as_ref(), what.to_owned());
            let report = v1::NodeReport { disk_findings: vec![finding], ..Default::default() };
            of_disks(&node_with(report), &[]).remove(0)
        };

        let full = problem_of(Kind::NearlyFull, "one");
        assert!(full.remedy.starts_with("add a disk") && full.severity == Severity::Warning);
        assert_eq!(problem_of(Kind::NearlyFull, "other").about, full.about);
        assert_ne!(problem_of(Kind::Slow, "one").about, full.about);
        assert_eq!(problem_of(Kind::Gone, "one").severity, Severity::Failure);
    }

    #[test]
    fn a_dead_disk_is_one_line_with_its_id() {
        let dir = |id: u64, state: v1::DiskState| v1::DirReport {
            id,
            path: format!("/mnt/{id}"),
            failure_domain: id,
            state: state.into(),
            ..Default::default()
        };
        let dirs = vec![dir(1, v1::DiskState::Ok), dir(2, v1::DiskState::Failed)];
        let finding = |kind| v1::DiskFinding::new(kind, "/mnt/2".as_ref(), format!("{kind:?}"));
        let nodes = [node_with(v1::NodeReport {
            disk_findings: [Kind::NotResponding, Kind::ReadOnly, Kind::Slow].map(finding).into(),
            disks: Some(v1::DisksReport { dirs, copies: Some(2), ..Default::default() }),
            journal: Some(v1::JournalReport {
                dirs: vec!["/mnt/1".to_owned()],
                faults: vec!["/mnt/2: not writable".to_owned()],
                ..Default::default()
            }),
            ..Default::default()
        })];

        let mut problems = of_disks(&nodes[0], &[]);
        problems.extend(of_metadata(&[&nodes[0]]));
        problems.extend(crate::status::disk_copies::problems(&nodes, &BTreeMap::new()));
        assert_eq!(problems.len(), 4, "the checks still get the consequences: {problems:?}");

        let notes: Vec<_> = causes(&problems).iter().map(Problem::note).collect();
        let expected = "n1: NotResponding: mount the disk, or run `vsctl disk replace d2 DIR`";
        assert!(matches!(&notes[..], [only] if only.starts_with(expected)), "{notes:?}");
    }

    #[test]
    fn a_failed_check_is_a_failure_unless_the_owner_may_have_chosen_it() {
        let failed_checks = vec!["disk-smart".to_owned(), "exposure".to_owned()];
        let node = node_with(v1::NodeReport { failed_checks, ..Default::default() });
        let severities = Vec::from_iter(of_failed_checks(&[node]).iter().map(|it| it.severity));
        assert_eq!(severities, [Severity::Failure, Severity::Warning]);
    }
}
