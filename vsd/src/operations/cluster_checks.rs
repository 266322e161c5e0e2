//! The checks of the whole cluster. Those that fail are the problems of `/healthz`.

use std::{collections::BTreeSet, time::Duration};

use vs_core::{
    id::NodeId,
    state::NodeState,
    text::counted,
    unit::{human_ago, human_duration},
};
use vs_wire::v1;
use vsd_core::meta::table::{COMMAND_VERSION, JobState};

use super::{
    check::{Check, list_or},
    health::Health,
};
use crate::{api::services::Services, system::wall_ms};

const DAY: Duration = Duration::from_secs(86_400);
const DISK_DAYS_WARN: u32 = 30;
const DISK_DAYS_FAIL: u32 = 7;
const BACKUP_DAYS_MAX: u32 = 8;
/// Entries that a member may be behind the leader.
const LAG_MAX: u64 = 1_000;
/// Of voters, storage nodes and zones: with fewer, one failure stops the library or costs videos.
const REDUNDANT_COUNT: usize = 3;
const NO_LEADER: &str =
    "only a leader knows; `vsctl cluster status --stale` shows what this node sees";

/// What should page an operator.
pub(crate) fn problems(health: &Health) -> Vec<v1::Check> {
    let all = availability(health).into_iter().chain(data(health)).chain([repair(health)]);
    all.filter(Check::has_failed).map(|check| check.0).collect()
}

pub(super) async fn run(health: &Health, services: &Services, fix: bool) -> Vec<Check> {
    let resume_repair = async {
        crate::caller::audit("resume paused work");
        services
            .repair
            .control_repair(v1::OrderRepairRequest {
                action: v1::RepairAction::Resume.into(),
                ..Default::default()
            })
            .await
            .map(drop)
    };
    let resume_rebalance = async {
        crate::caller::audit("resume paused work");
        services
            .repair
            .control_rebalance(v1::OrderRebalanceRequest {
                action: v1::RebalanceAction::Resume.into(),
                ..Default::default()
            })
            .await
            .map(drop)
    };
    let state = health.moves.as_ref().map_or("unknown", |(_, rebalance)| &rebalance.state);
    let rebalance = Check::new("rebalance", format!("rebalance is {state}"))
        .warn_if(state == "paused", "vsctl rebalance resume")
        .warn_if(state == "unknown", NO_LEADER);
    // without a leader nothing can be resumed
    let fix = fix && health.moves.is_some();
    let mended =
        [repair(health).fix(fix, resume_repair).await, rebalance.fix(fix, resume_rebalance).await];
    availability(health)
        .into_iter()
        .chain(data(health))
        .chain(mended)
        .chain(production(health))
        .collect()
}

fn availability(health: &Health) -> [Check; 3] {
    let v1::ClusterState { leader, quorum, voters, members, .. } = &health.cluster;
    let leads = leader.map_or("nobody".to_owned(), |leader| NodeId(leader).to_string());
    let silent = health.nodes(NodeState::Down).chain(health.nodes(NodeState::Unknown));
    let silent: Vec<_> = silent
        .map(|node| format!("{} at {} is {}", NodeId(node.id), node.addr, node.state))
        .collect();
    let lag = members.iter().map(|member| member.lag).max().unwrap_or(0);
    [
        Check::new(
            "quorum",
            format!("{leads} leads; {quorum} of {} are needed", counted(voters, "voter")),
        )
        .fail_if(
            leader.is_none(),
            "start the nodes that are down; if most are lost: `vsd recover --help`",
        ),
        Check::new("nodes", list_or(&silent, "no node is down"))
            .fail_if(
                health.nodes(NodeState::Down).next().is_some(),
                "start it, or give it up: `vsctl node rm NODE`",
            )
            .warn_if(!silent.is_empty(), NO_LEADER),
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

fn data(health: &Health) -> [Check; 3] {
    let chunks = match &health.moves {
        Some((v1::RepairStatusResponse { chunks_degraded, chunks_missing, .. }, _)) => Check::new(
            "redundancy",
            format!(
                "{} lack a copy, {chunks_missing} cannot be read",
                counted(chunks_degraded, "chunk")
            ),
        )
        .fail_if(
            chunks_degraded + chunks_missing > 0,
            "start nodes that are down; `vsctl repair status` says what repair waits for",
        ),
        None => Check::new("redundancy", "not known: no leader answers")
            .fail_if(true, "vsctl cluster status --stale"),
    };
    let damaged = health.status.videos_by_status.get(v1::Video::DAMAGED).copied().unwrap_or(0);
    let is_below = |days: u32| health.disk_left.is_some_and(|left| left < DAY * days);
    let left =
        health.disk_left.map_or("nothing was uploaded in the last 30 days".to_owned(), |left| {
            format!(
                "room for {} at the recent rate",
                counted(left.as_secs() / DAY.as_secs(), "day")
            )
        });
    let more_room = "add a disk or a node, or empty the trash: `vsctl df`";
    [
        chunks,
        Check::new("videos", format!("{} damaged", counted(damaged, "video"))).fail_if(
            damaged > 0,
            "`vsctl ls --filter status=damaged` lists them; `vsctl backup restore DIR` brings them back",
        ),
        Check::new("disk-days", left)
            .fail_if(is_below(DISK_DAYS_FAIL), more_room)
            .warn_if(is_below(DISK_DAYS_WARN), more_room),
    ]
}

fn repair(health: &Health) -> Check {
    let state = health.moves.as_ref().map_or("unknown", |(repair, _)| &repair.state);
    Check::new("repair", format!("repair is {state}"))
        .fail_if(state == "paused", "vsctl repair resume")
        .warn_if(state == "unknown", NO_LEADER)
}

/// What a library needs that holds the only copy of a film.
fn production(health: &Health) -> [Check; 6] {
    let nodes = &health.status.nodes;
    let storing: Vec<_> =
        nodes.iter().filter(|node| node.roles.iter().any(|role| role == "storage")).collect();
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
    let add = "add machines: `vsctl node add --help`";
    [
        Check::new("voters", counted(health.cluster.voters, "voter")).warn_if(
            (health.cluster.voters as usize) < REDUNDANT_COUNT,
            format!("three go on when one fails; {add}"),
        ),
        Check::new(
            "copies",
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
        .warn_if(storing.len() < REDUNDANT_COUNT, format!("keep a backup, or {add}")),
        Check::new("versions", Vec::from_iter(versions.iter().cloned()).join(", ")).warn_if(
            versions.len() > 1,
            "upgrade the older nodes, one at a time: `vsctl cluster upgrade status`",
        ),
        Check::new("cluster-version", format!("{} of {COMMAND_VERSION}", health.version)).warn_if(
            health.version < COMMAND_VERSION,
            "new features wait for it: `vsctl cluster upgrade status`",
        ),
        Check::new(
            "backup",
            age.map_or("none was made".to_owned(), |age| {
                format!("the last was completed {}", human_ago(age))
            }),
        )
        .warn_if(age.is_none_or(|age| age > DAY * BACKUP_DAYS_MAX), "vsctl backup create DIR"),
        Check::new(
            "jobs",
            list_or(&failed, &format!("none failed within {}", human_duration(DAY))),
        )
        .warn_if(!failed.is_empty(), "`vsctl job logs JOB`, then `vsctl job retry JOB`"),
    ]
}
