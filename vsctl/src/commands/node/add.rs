//! `vsctl node add`: waits for a node to join, sets its zone and weight, and waits until its share
//! of the data is there.

use std::{collections::HashMap, time::Instant};

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    state::NodeState,
    text::{sanitize, shell_quote},
    unit::human_duration,
};
use vs_wire::{
    JobKind, WorkStatus,
    v1::{self, NodeChange},
};
use vsctl_base::{calls::fetch_nodes, clock::millis};
use vsctl_terminal::app::App;

use super::{
    drain::{REBALANCE_HINT, WaitArgs, move_summary, output_schema, write_result},
    set::parse_weight,
};
use crate::{
    commands::{
        job::{self, POLL_INTERVAL, update_progress},
        move_plan::RebalancePlan,
        rebalance,
    },
    completion,
    tables::node::MoveStats,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl node add 10.0.0.16:7400 --zone eu-2 --dry-run
  vsctl node add 10.0.0.16:7400 --zone eu-2 --weight 2

Start the node with `vsd serve --join`; this command waits up to --timeout for
it to join. Interrupting the command does not stop the data move. --dry-run
works before the node exists.";

/// Add a node: set its zone and weight, and wait until it holds its share
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct AddArgs {
    /// The address that the node advertises
    #[arg(value_name = "HOST:PORT", add = ArgValueCompleter::new(completion::addresses))]
    addr: String,
    /// Failure domain of the node, such as eu-2
    #[arg(long, value_name = "Z")]
    zone: Option<String>,
    /// Share of the data, 1 for an ordinary node
    #[arg(long, value_name = "W", value_parser = parse_weight)]
    weight: Option<u32>,
    #[command(flatten)]
    pub(crate) wait: WaitArgs,
}

impl AddArgs {
    fn change(&self, node: u64) -> NodeChange {
        NodeChange {
            node,
            zone: self.zone.clone(),
            weight_milli: self.weight,
            ..NodeChange::default()
        }
    }
}

/// Runs `vsctl node add`.
pub(crate) async fn run(args: &AddArgs, app: &App) -> anyhow::Result<Exit> {
    output_schema(app).check(&app.style)?;
    if app.dry_run {
        // The id 0 stands for a node that has not joined yet.
        let node = find_by_addr(&fetch_nodes(app).await?, &args.addr).map_or(0, |info| info.id);
        RebalancePlan::for_new_node(args.change(node), app).await?.announce(app)?;
        return Ok(Exit::Ok);
    }

    let info = wait_until_registered(&args.addr, app).await?;
    let node = NodeId(info.id);
    if info.status() == NodeState::Draining {
        let failure = Failure::new(ErrorCode::Conflict, format!("{node} is draining"));
        return Err(failure
            .hint(format!("let it take data again: `vsctl node undrain {node}`"))
            .into());
    }

    // The summary counts only what is moved from here on.
    let before = fetch_move_stats(app).await?;
    let began = Instant::now();

    RebalancePlan::for_new_node(args.change(info.id), app).await?.announce(app)?;
    let (info, changed_at) = set(info, args, app).await?;
    if !args.wait.waits() {
        let message = || format!("✓ {node} is added; its share of the data is moving to it\n");
        write_result(&info, None, &MoveStats::default(), app, message)?;
        app.ui.message(REBALANCE_HINT);
        return Ok(Exit::Ok);
    }

    app.ui.set_interrupt_message(Some(
        "interrupted; the move goes on: vsctl rebalance status".to_owned(),
    ));
    let epoch = wait_until_in_layout(&info, changed_at, app).await?;
    wait_until_moved(node, epoch, app).await?;
    app.ui.set_interrupt_message(None);

    let moved = MoveStats {
        took_ms: millis(began.elapsed()),
        ..moved_since(&before, &fetch_move_stats(app).await?)
    };
    let nodes = fetch_nodes(app).await?;
    let info = nodes.iter().find(|current| current.id == info.id).unwrap_or(&info);
    write_result(info, None, &moved, app, || move_summary("added", node, &moved, app))
}

/// The node with this address, which may have belonged to a removed one before.
fn find_by_addr<'a>(nodes: &'a [v1::NodeInfo], addr: &str) -> Option<&'a v1::NodeInfo> {
    nodes.iter().find(|info| info.addr == addr && !info.is_removed())
}

/// Waits up to `--timeout` for a node to join with this address.
async fn wait_until_registered(addr: &str, app: &App) -> Result<v1::NodeInfo, Failure> {
    let limit = app.connection.timeout.value;
    let began = Instant::now();
    let mut is_announced = false;

    loop {
        let nodes = fetch_nodes(app).await?;
        if let Some(info) = find_by_addr(&nodes, addr) {
            return Ok(info.clone());
        }
        if began.elapsed() + POLL_INTERVAL >= limit {
            return Err(not_joined(addr, &nodes, app));
        }

        if !is_announced {
            app.ui.message(&format!("waiting for {} to join", sanitize(addr)));
            is_announced = true;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// The failure for a node that did not join in time. It lists the nodes that there are.
fn not_joined(addr: &str, nodes: &[v1::NodeInfo], app: &App) -> Failure {
    let limit = human_duration(app.connection.timeout.value);
    let what = format!("no node joined as {} within {limit}", sanitize(addr));
    let mut failure = Failure::new(ErrorCode::Timeout, what);
    for info in nodes {
        failure.why.push(format!("{}  {}", NodeId(info.id), sanitize(&info.addr)));
    }

    let member = app.cluster().addr();
    let addr = shell_quote(addr);
    let serve = format!("vsd serve --join {member} --advertise {addr}");
    failure.hint(if app.connector().uses_tls() {
        format!(
            "as an admin run `vsctl node token > join.token`, then start it there: `{serve} \
             --token-file join.token`"
        )
    } else {
        format!("start it there: `{serve}`")
    })
}

/// Sets the zone and weight. Returns the node and, if something has changed, the epoch at that
/// time.
async fn set(
    info: v1::NodeInfo,
    args: &AddArgs,
    app: &App,
) -> Result<(v1::NodeInfo, Option<u64>), Failure> {
    if args.zone.is_none() && args.weight.is_none() {
        return Ok((info, None));
    }

    let request = v1::SetNodeRequest {
        node: info.id,
        zone: args.zone.clone(),
        weight_milli: args.weight,
        dry_run: false,
    };
    let answer = app.mutate(request, rpc!(admin.set_node)).await?;
    Ok((answer.node.unwrap_or(info), answer.changed.then_some(answer.epoch)))
}

/// Waits for a layout that has the node with its zone and weight, and returns its epoch.
/// `changed_at` is the epoch at the time of the change.
async fn wait_until_in_layout(
    info: &v1::NodeInfo,
    changed_at: Option<u64>,
    app: &App,
) -> Result<u64, Failure> {
    let node = NodeId(info.id);
    if !info.has_role("storage") {
        let failure = Failure::new(
            ErrorCode::Conflict,
            format!("{node} takes no data: it does not have the storage role"),
        );
        return Err(failure.hint("start it with the storage role: `vsd serve --role storage`"));
    }

    let mut is_announced = false;
    loop {
        let request = v1::GetLayoutRequest { consistency: app.consistency(), epoch: None };
        let answer = app.query(request, rpc!(admin.get_layout)).await?;
        let layout = answer.layout.unwrap_or_default();

        let is_as_set = |member: &v1::LayoutNode| {
            // A node that fills up gets a lower weight than it was set to, so in a layout that is
            // newer than the change any weight will do.
            let has_weight = member.weight_milli == info.weight_milli
                || changed_at.is_none_or(|epoch| layout.epoch > epoch);
            member.id == info.id && member.zone == info.zone && has_weight
        };
        if layout.nodes.iter().any(is_as_set) {
            return Ok(layout.epoch);
        }

        if !is_announced {
            app.ui.message(&format!("waiting for a layout with {node}"));
            is_announced = true;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Waits until all data is where this layout or a later one has it.
async fn wait_until_moved(node: NodeId, epoch: u64, app: &App) -> Result<(), Failure> {
    let reporter = app.ui.progress_reporter();
    let task = reporter.task(&node.to_string());
    loop {
        let status = rebalance::fetch_status(app).await?;
        task.start_stage(
            "moving",
            &node.to_string(),
            status.bytes_done,
            status.bytes_total,
            "bytes",
        );
        let progress = (status.bytes_done, status.bytes_total);
        update_progress(&task, progress, status.bytes_per_s, status.eta_ms, status.waiting.first());

        if status.oldest_epoch >= epoch {
            return Ok(());
        }
        if matches!(status.status(), WorkStatus::Paused | WorkStatus::Stopped) {
            let state = &status.state;
            return Err(Failure::new(ErrorCode::Conflict, format!("the move is {state}"))
                .hint("resume it: `vsctl rebalance start`"));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// What each move has moved so far, by the id of its job.
async fn fetch_move_stats(app: &App) -> Result<HashMap<u64, MoveStats>, Failure> {
    let jobs = job::fetch_jobs(app).await?;
    let moves = jobs.iter().filter(|job| job.kind() == JobKind::Move);
    Ok(moves.map(|job| (job.id, job::move_stats(job))).collect())
}

/// What was moved between two calls of [`fetch_move_stats`].
fn moved_since(before: &HashMap<u64, MoveStats>, now: &HashMap<u64, MoveStats>) -> MoveStats {
    let mut sum = MoveStats::default();
    for (id, now) in now {
        let earlier = before.get(id).copied().unwrap_or_default();
        sum.chunks += now.chunks.saturating_sub(earlier.chunks);
        sum.bytes += now.bytes.saturating_sub(earlier.bytes);
        if let Some(failed) = now.reads_failed {
            let failed = failed.saturating_sub(earlier.reads_failed.unwrap_or(0));
            sum.reads_failed = Some(sum.reads_failed.unwrap_or(0) + failed);
        }
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_only_data_moved_since() {
        let moved = |chunks, reads_failed| MoveStats {
            chunks,
            bytes: chunks << 20,
            took_ms: 9,
            reads_failed,
        };
        let before = HashMap::from([(1, moved(7, Some(2))), (2, moved(5, Some(1)))]);
        let now =
            HashMap::from([(1, moved(7, Some(2))), (2, moved(8, Some(2))), (3, moved(2, None))]);
        assert_eq!(
            moved_since(&before, &now),
            MoveStats { chunks: 5, bytes: 5 << 20, took_ms: 0, reads_failed: Some(1) }
        );
        assert_eq!(moved_since(&now, &now).chunks, 0);
        assert_eq!(
            moved_since(&HashMap::new(), &HashMap::from([(3, moved(2, None))])).reads_failed,
            None
        );
    }

    #[test]
    fn address_ignores_removed_nodes() {
        let node = |id, state: &str| v1::NodeInfo {
            id,
            addr: "h:1".to_owned(),
            state: state.to_owned(),
            ..v1::NodeInfo::default()
        };
        let nodes = [node(2, "out"), node(6, "up")];
        assert_eq!(find_by_addr(&nodes, "h:1").map(|info| info.id), Some(6));
        assert_eq!(find_by_addr(&nodes[..1], "h:1"), None);
    }
}
