//! The checks of the whole cluster: its [problems](crate::status::problems), and advice on what it
//! should have. Only a problem makes one of them fail.

use std::{collections::BTreeSet, time::Duration};

use vs_core::version::COMMAND_VERSION;
use vs_core::{
    id::NodeId,
    state::NodeState,
    text::counted,
    unit::{ago_in_words, duration_in_words},
};
use vs_wire::{WorkStatus, v1};
use vsd_base::{call::Call, system::wall_ms};
use vsd_core_state::meta::table::{JobState, Role};

use super::{
    backup_checks,
    check::{Check, list_or},
    health::Health,
    sink_check,
};
use crate::{
    node::Node,
    status::{backup_problems::ago, problems::Subject, room},
};

const DAY: Duration = Duration::from_secs(86_400);
const DISK_DAYS_WARN: u32 = 30;
/// Entries that a member may be behind the leader.
const LAG_MAX: u64 = 1_000;
/// How many voters, storage nodes and zones a cluster should have. With fewer, one failure stops
/// the library or costs videos.
const REDUNDANT_COUNT: usize = 3;
const NOT_COUNTED: &str = "not every node has counted the copies on its disks";
const NO_LEADER: &str =
    "this check requires a leader; run `vsctl cluster status --stale` for this node's view";

/// All checks of the cluster. With `fix`, paused repair and rebalancing are resumed.
pub(crate) async fn run(health: &Health, node: &Node, call: &Call, fix: bool) -> Vec<Check> {
    let resume_repair = async {
        call.audit("resume paused work");
        node.admin
            .repair
            .control_repair(v1::OrderRepairRequest {
                action: v1::RepairAction::Resume.into(),
                ..Default::default()
            })
            .await
            .map(drop)
    };
    let resume_rebalance = async {
        call.audit("resume paused work");
        node.admin
            .repair
            .control_rebalance(v1::OrderRebalanceRequest {
                action: v1::RebalanceAction::Resume.into(),
                ..Default::default()
            })
            .await
            .map(drop)
    };

    let state =
        health.moves.as_ref().map_or(WorkStatus::Unknown, |(_, rebalance)| rebalance.status());
    let rebalance = health
        .check(Subject::Rebalance, format!("rebalance is {}", state.as_str()))
        .warn_if(state == WorkStatus::Unknown, NO_LEADER);

    // Without a leader nothing can be resumed.
    let fix = fix && health.moves.is_some();
    let resumable =
        [repair(health).fix(fix, resume_repair).await, rebalance.fix(fix, resume_rebalance).await];
    availability(health)
        .into_iter()
        .chain(data(health))
        .chain(resumable)
        .chain(production(health))
        .chain([health.killed.check()])
        .chain(precautions(health))
        .chain([snapshot(health), sink_check::run(&health.sinks.items, wall_ms())])
        .chain(tiers(health))
        .chain(nightly_backup(health))
        .chain(backup_checks::encryption(&health.status.nodes, &health.backups, wall_ms()))
        .chain(backup_checks::run(&health.status.tiers, &health.backups, wall_ms()))
        .collect()
}

fn tiers(health: &Health) -> Option<Check> {
    let count = health.status.tiers.len();
    (count > 0)
        .then(|| health.check(Subject::Tiers, format!("{} available", counted(count, "tier"))))
}

fn nightly_backup(health: &Health) -> Option<Check> {
    let schedules = &health.nightly_backups;
    let details = schedules.iter().map(|schedule| {
        let place = schedule.bucket.as_ref().map_or("", |bucket| &bucket.place);
        match schedule.last_run_ms {
            0 => format!("the first backup to {place} has not finished yet"),
            at_ms => format!("the last backup to {place} finished {}", ago(at_ms, wall_ms())),
        }
    });
    let detail = Vec::from_iter(details).join("; ");

    let is_unfinished = schedules.iter().any(|schedule| schedule.last_run_ms == 0);
    let check = health.check(Subject::NightlyBackup, &detail).unknown_if(is_unfinished, detail);
    (!schedules.is_empty()).then_some(check)
}

/// Whether a dead disk costs no more than it must, and whether the owner would hear of it.
fn precautions(health: &Health) -> [Check; 3] {
    let notifiers: Vec<_> =
        health.sinks.notifiers.iter().map(|notifier| notifier.name.clone()).collect();
    let has_folder_backup = health.backups.iter().any(|backup| !backup.place.starts_with("s3://"));
    let has_unknown_disk = health
        .disk_reports()
        .flatten()
        .flat_map(|disks| &disks.dirs)
        .any(|dir| dir.is_disk_unknown);

    [
        health
            .check(Subject::Scattered, "no single-copy video spans multiple disks")
            .unknown_if(!health.are_copies_counted(), NOT_COUNTED),
        health.check(Subject::BackupDisk, "the library does not rely on a same-disk backup").unknown_if(
            (has_folder_backup && has_unknown_disk) || health.backups.iter().any(|backup| backup.is_disk_unknown),
            "cannot tell if a backup shares a disk with the library, because not every disk is identified",
        ),
        health.check(
            Subject::Notifiers,
            list_or(&notifiers, "none configured; run `vsctl notify add URL` to get alerts"),
        ),
    ]
}

/// Whether the cluster has a leader, and whether its members keep up.
fn availability(health: &Health) -> [Check; 3] {
    let v1::ClusterState { leader, quorum, voters, members, .. } = &health.cluster;
    let leads = leader.map_or("nobody".to_owned(), |leader| NodeId(leader).to_string());
    let unknown = health.nodes(NodeState::Unknown);
    let unknown: Vec<_> =
        unknown.map(|node| format!("{} at {} is unknown", NodeId(node.id), node.addr)).collect();
    let lag = members.iter().map(|member| member.lag).max().unwrap_or(0);

    [
        health.check(
            Subject::Quorum,
            format!(
                "{leads} is the leader; a quorum requires {quorum} of {}",
                counted(voters, "voter")
            ),
        ),
        health
            .check(Subject::Nodes, list_or(&unknown, "no node is down"))
            .warn_if(!unknown.is_empty(), NO_LEADER),
        Check::new(
            "raft-lag",
            leader.map_or("unknown".to_owned(), |_| {
                format!("the slowest member is {lag} entries behind")
            }),
        )
        .warn_if(
            lag > LAG_MAX,
            "find the node in `vsctl cluster status`, and check its disk and network",
        )
        .warn_if(leader.is_none(), NO_LEADER),
    ]
}

/// Whether the videos are intact, and whether there is room for more.
fn data(health: &Health) -> [Check; 11] {
    let chunks = match health.moves {
        Some((ref repair, _)) => health
            .check(Subject::Redundancy, "every chunk has all its replicas")
            .unknown_if(repair.last_pass_at_ms.is_none(), "the chunks have not been counted yet"),
        None => health.check(Subject::Redundancy, "").unknown_if(true, NO_LEADER),
    };

    let losses = health.status.survivable_losses;
    let survival = losses.map(|losses| vs_json::cluster::survival(losses.into(), None));

    let is_filling = health.disk_left.is_some_and(|left| left < DAY * DISK_DAYS_WARN);
    let left = health
        .disk_left
        .map_or("nothing was uploaded in the last 30 days".to_owned(), room::describe);
    let mirror = Some(health.status.disk_survival.as_str())
        .filter(|it| !it.is_empty())
        .unwrap_or("no mirror is degraded");
    let may_have_several_disks = health.disk_reports().flatten().any(|disks| {
        disks.copies.is_none()
            && disks.dirs.len() > 1
            && disks.dirs.iter().any(|dir| dir.is_disk_unknown)
    });

    [
        chunks,
        health
            .check(Subject::Survival, survival.unwrap_or_default())
            .unknown_if(losses.is_none(), "no videos have been counted yet"),
        health.check(Subject::Videos, "no video is known to be damaged"),
        health
            .check(Subject::GivenUp, "the disks hold no video that the library does not know")
            .unknown_if(
                !health.are_all_disks_compared(),
                "not every disk could be compared with the library",
            ),
        health.check(Subject::Uploads, "no upload depends on a node that is down or removed"),
        health.check(Subject::Disks, "all chunk directories are writable").unknown_if(
            health.disk_reports().any(|disks| disks.is_none()),
            "not every node has reported its disks",
        ),
        health
            .check(Subject::Mirror, mirror)
            .unknown_if(!health.are_copies_counted(), NOT_COUNTED)
            .unknown_if(
                may_have_several_disks,
                "cannot tell if a mirror is possible, because not every disk is identified",
            ),
        health.check(Subject::Metadata, "no replica mismatches or journal errors detected"),
        health.check(Subject::Tasks, "no background task keeps failing or is stuck"),
        health.check(Subject::Encryption, "either on or off on all nodes"),
        health.check(Subject::DiskDays, left).warn_if(is_filling, room::MORE_ROOM),
    ]
}

fn repair(health: &Health) -> Check {
    let state = health.moves.as_ref().map_or(WorkStatus::Unknown, |(repair, _)| repair.status());
    health
        .check(Subject::Repair, format!("repair is {}", state.as_str()))
        .warn_if(state == WorkStatus::Unknown, NO_LEADER)
}

/// Whether saved snapshots still describe the chunks that the nodes have.
fn snapshot(health: &Health) -> Check {
    let remedy = "vsctl cluster snapshot --save FILE";
    if let Some(at_ms) = health.shrunk_ms {
        let detail = format!(
            "an original has shrunk, tracks were replaced or a video changed tiers {}, so earlier \
             snapshots refer to deleted chunks",
            ago(at_ms, wall_ms())
        );
        return Check::new("snapshot", detail).warn_if(true, remedy);
    }
    if let Some(at_ms) = health.snapshot_ms {
        let detail = format!(
            "the last one was saved {}; no original has shrunk since",
            ago(at_ms, wall_ms())
        );
        return Check::new("snapshot", detail);
    }

    let mut reports = health.status.nodes.iter().filter_map(|node| node.report.as_ref());
    let has_journal = reports.any(|report| report.journal.is_some());
    let detail = "no snapshot is known to have been saved";
    if has_journal {
        Check::new("snapshot", detail)
            .unknown_if(true, format!("{detail}; the journal can replace one"))
    } else {
        Check::new("snapshot", format!("{detail}, and no node keeps a journal"))
            .warn_if(true, remedy)
    }
}

/// What a library needs if it holds the only copy of a video.
fn production(health: &Health) -> [Check; 6] {
    let nodes = &health.status.nodes;
    let storing: Vec<_> = nodes.iter().filter(|node| node.has_role(Role::Storage)).collect();
    let zones: BTreeSet<_> = storing.iter().map(|node| &node.zone).collect();
    let versions: BTreeSet<_> = nodes
        .iter()
        .map(|node| format!("{} (command version {})", node.version, node.command_version))
        .collect();

    let age = health.backup_ms.map(|at_ms| Duration::from_millis(wall_ms().saturating_sub(at_ms)));
    let is_recent = |ended_ms: u64| Duration::from_millis(wall_ms().saturating_sub(ended_ms)) < DAY;
    let failed = health
        .jobs
        .iter()
        .filter(|job| job.state == JobState::Failed && job.ended_ms.is_some_and(is_recent));
    let failed: Vec<_> = failed.map(|job| format!("{} failed", job.id)).collect();
    // One machine is a choice, and the checks of its disks and its backup say what it needs.
    let is_cluster = nodes.len() > 1;
    let add = "add machines: `vsctl node add --help`";

    [
        health.check(Subject::Voters, counted(health.cluster.voters, "voter")).warn_if(
            is_cluster && (health.cluster.voters as usize) < REDUNDANT_COUNT,
            format!("tolerating one failure requires three voters; {add}"),
        ),
        health
            .check(
                Subject::Copies,
                format!(
                    "{} in {}",
                    counted(storing.len(), "storage node"),
                    counted(zones.len(), "zone")
                ),
            )
            .warn_if(
                zones.len() == 2,
                "with two zones, one zone holds two of the three copies; add a third with `vsctl node set NODE --zone Z`",
            )
            .warn_if(
                is_cluster && storing.len() < REDUNDANT_COUNT,
                format!("keep a backup, or {add}"),
            ),
        health
            .check(Subject::Versions, Vec::from_iter(versions.iter().cloned()).join(", "))
            .warn_if(
                versions.len() > 1,
                "upgrade the older nodes, one at a time: `vsctl cluster upgrade status`",
            ),
        health
            .check(Subject::ClusterVersion, format!("{} of {COMMAND_VERSION}", health.version))
            .warn_if(
                health.version < COMMAND_VERSION,
                "the upgrade is not finished; see `vsctl cluster upgrade status`",
            ),
        health
            .check(
                Subject::Backup,
                age.map_or("no backup yet".to_owned(), |age| {
                    format!("the last backup finished {}", ago_in_words(age))
                }),
            )
            .warn_if(age.is_none(), "vsctl backup create DIR"),
        Check::new(
            "jobs",
            list_or(&failed, &format!("no failures in the last {}", duration_in_words(DAY))),
        )
        .warn_if(!failed.is_empty(), "`vsctl job logs JOB`, then `vsctl job retry JOB`"),
    ]
}
