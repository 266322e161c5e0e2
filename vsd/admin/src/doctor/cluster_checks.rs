//! The checks of the whole cluster: its [problems](crate::status::problems), and advice on what it
//! should have. Those that fail are what `/healthz` reports.

use std::{collections::BTreeSet, time::Duration};

use vs_core::{
    id::NodeId,
    state::NodeState,
    text::counted,
    unit::{human_ago, human_duration},
};
use vs_wire::{WorkStatus, v1};
use vsd_base::{call::Call, system::wall_ms};
use vsd_core_state::meta::table::{COMMAND_VERSION, JobState, Role};

use super::{
    backup_checks,
    check::{Check, list_or},
    health::Health,
    sink_check,
};
use crate::{
    node::Node,
    status::{backup_problems::ago, problems::Subject},
};

const DAY: Duration = Duration::from_secs(86_400);
const DISK_DAYS_WARN: u32 = 30;
const DISK_DAYS_FAIL: u32 = 7;
/// Entries that a member may be behind the leader.
const LAG_MAX: u64 = 1_000;
/// How many voters, storage nodes and zones a cluster should have. With fewer, one failure stops
/// the library or costs videos.
const REDUNDANT_COUNT: usize = 3;
const NO_LEADER: &str =
    "only a leader knows; `vsctl cluster status --stale` shows what this node sees";

/// What should page an operator.
pub fn problems(health: &Health) -> Vec<v1::Check> {
    let all = availability(health).into_iter().chain(data(health)).chain([repair(health)]);
    all.filter(Check::has_failed).map(Check::into_wire).collect()
}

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
        .chain(backup_checks::run(&health.status.tiers, &health.backups, health.version, wall_ms()))
        .collect()
}

fn tiers(health: &Health) -> Option<Check> {
    let count = health.status.tiers.len();
    (count > 0)
        .then(|| health.check(Subject::Tiers, format!("{} can be used", counted(count, "tier"))))
}

fn nightly_backup(health: &Health) -> Option<Check> {
    let v1::BackupSchedule { bucket, last_run_ms, .. } = &health.nightly_backup;
    let place = &bucket.as_ref()?.place;
    let detail = match last_run_ms {
        0 => format!("the first to {place} has not ended yet"),
        _ => format!("the last to {place} was completed {}", ago(*last_run_ms, wall_ms())),
    };
    Some(health.check(Subject::NightlyBackup, detail))
}

/// Whether a dead disk costs no more than it must, and whether the owner would hear of it.
fn precautions(health: &Health) -> [Check; 3] {
    let notifiers: Vec<_> =
        health.sinks.notifiers.iter().map(|notifier| notifier.name.clone()).collect();
    [
        health.check(Subject::Scattered, "no video with one copy needs several disks"),
        health.check(Subject::BackupDisk, "the library does not rely on a backup on its own disks"),
        health.check(
            Subject::Notifiers,
            list_or(&notifiers, "there are none; `vsctl notify add URL` sends problems to you"),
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
            format!("{leads} leads; {quorum} of {} are needed", counted(voters, "voter")),
        ),
        health
            .check(Subject::Nodes, list_or(&unknown, "no node is down"))
            .warn_if(!unknown.is_empty(), NO_LEADER),
        Check::new(
            "raft-lag",
            leader.map_or("not known".to_owned(), |_| {
                format!("the slowest member is {lag} entries behind")
            }),
        )
        .warn_if(
            lag > LAG_MAX,
            "see which in `vsctl cluster status`, and look at its disk and its line",
        )
        .warn_if(leader.is_none(), NO_LEADER),
    ]
}

/// Whether the videos are intact, and whether there is room for more.
fn data(health: &Health) -> [Check; 9] {
    let chunks = match health.moves {
        Some(_) => health.check(Subject::Redundancy, "every chunk has all its replicas"),
        None => Check::new("redundancy", "not known: no leader answers")
            .fail_if(true, "vsctl cluster status --stale"),
    };

    let survival = health.status.survivable_losses.map_or_else(
        || "no video on the nodes has been counted".to_owned(),
        |losses| format!("the videos {}", vs_json::cluster::survival(losses.into(), 0)),
    );

    let is_below = |days: u32| health.disk_left.is_some_and(|left| left < DAY * days);
    let left =
        health.disk_left.map_or("nothing was uploaded in the last 30 days".to_owned(), |left| {
            format!(
                "room for {} at the recent rate",
                counted(left.as_secs() / DAY.as_secs(), "day")
            )
        });
    let mirror = Some(health.status.disk_survival.as_str())
        .filter(|it| !it.is_empty())
        .unwrap_or("no mirror is degraded");
    let more_room = "add a disk or a node, or empty the trash: `vsctl df`";

    [
        chunks,
        health.check(Subject::Survival, survival),
        health.check(Subject::Videos, "no video is damaged"),
        health.check(Subject::Uploads, "none depends on a node that is down or removed"),
        health.check(Subject::Disks, "all chunk directories take writes"),
        health.check(Subject::Mirror, mirror),
        health.check(Subject::Metadata, "no replica is known to differ, and no journal fails"),
        health.check(Subject::Encryption, "it is the same on all nodes"),
        Check::new("disk-days", left)
            .fail_if(is_below(DISK_DAYS_FAIL), more_room)
            .warn_if(is_below(DISK_DAYS_WARN), more_room),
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
    let detail =
        health.shrunk_ms.map_or("no original has shrunk since the last one".to_owned(), |at_ms| {
            let ago = human_ago(Duration::from_millis(wall_ms().saturating_sub(at_ms)));
            format!(
                "an original has shrunk, tracks were replaced or a video has changed its tier \
                 {ago}, and earlier snapshots name chunks that are gone"
            )
        });
    Check::new("snapshot", detail)
        .warn_if(health.shrunk_ms.is_some(), "vsctl cluster snapshot --save FILE")
}

/// What a library needs if it holds the only copy of a video.
fn production(health: &Health) -> [Check; 6] {
    let nodes = &health.status.nodes;
    let storing: Vec<_> = nodes.iter().filter(|node| node.has_role(Role::Storage)).collect();
    let zones: BTreeSet<_> = storing.iter().map(|node| &node.zone).collect();
    let versions: BTreeSet<_> = nodes
        .iter()
        .map(|node| format!("{} with commands {}", node.version, node.command_version))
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
            format!("three go on when one fails; {add}"),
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
                "with two zones, one holds two of three copies: `vsctl node set NODE --zone Z`",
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
                "new features wait for it: `vsctl cluster upgrade status`",
            ),
        health
            .check(
                Subject::Backup,
                age.map_or("none was made".to_owned(), |age| {
                    format!("the last was completed {}", human_ago(age))
                }),
            )
            .warn_if(age.is_none(), "vsctl backup create DIR"),
        Check::new(
            "jobs",
            list_or(&failed, &format!("none failed within {}", human_duration(DAY))),
        )
        .warn_if(!failed.is_empty(), "`vsctl job logs JOB`, then `vsctl job retry JOB`"),
    ]
}
