//! `vsctl node add`: prints the line that starts a new node, waits for it to join, sets its zone and
//! weight, and waits until its share of the data is there.

use std::{
    collections::HashMap,
    time::{Duration, Instant},
};

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::{cli::flags::host_port, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    state::NodeState,
    text::sanitize,
    unit::{duration_in_words, millis},
};
use vs_wire::{
    JobKind, WorkStatus,
    v1::{self, NodeChange},
};
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::app::App;

use super::{
    drain::{REBALANCE_HINT, WaitArgs, move_summary, output_schema, write_result},
    join_line::{Admission, TOKEN_FILE, check_reachable, join_line},
    set::parse_weight,
};
use crate::{
    commands::{
        access::token::create_join_token,
        job::{self, POLL_INTERVAL, update_progress},
        move_plan::RebalancePlan,
        rebalance,
    },
    completion,
    tables::node::MoveStats,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl node add
  vsctl node add 10.0.0.16:7400 --zone eu-2 --weight 2

Prints a command to run on the new machine, then waits for the node to join (up
to an hour in a terminal, otherwise up to --timeout). Interrupting the command
does not stop the data move. --dry-run works before the node exists.";

/// How long a person has to paste the line, and so how long its token is valid.
const JOIN_TIME: Duration = Duration::from_hours(1);
/// A node that has joined and is not up after this long is probably unreachable.
const UNREACHABLE_AFTER: Duration = Duration::from_secs(15);

/// Add a node, and wait until it holds its share of the data
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct AddArgs {
    /// The address at which other nodes reach it [default: its own, port 7400]
    #[arg(value_name = "HOST:PORT", add = ArgValueCompleter::new(completion::addresses))]
    #[arg(value_parser = host_port)]
    addr: Option<String>,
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
    let nodes = fetch_nodes(app).await?;
    let addr = args.addr.as_deref();
    let known = addr.and_then(|addr| find_by_addr(&nodes, addr));
    if app.dry_run {
        // The id 0 stands for a node that has not joined yet.
        let node = known.map_or(0, |info| info.id);
        RebalancePlan::for_new_node(args.change(node), app).await?.announce(app)?;
        return Ok(Exit::Ok);
    }

    let info = match known {
        Some(info) => {
            app.ui.message(&format!("{} has already joined", NodeId(info.id)));
            info.clone()
        }
        None => {
            print_join_line(addr, &nodes, app).await?;
            wait_until_registered(addr, &nodes, app).await?
        }
    };
    let node = NodeId(info.id);
    if info.status() == NodeState::Draining {
        let failure = Failure::new(ErrorCode::Conflict, format!("{node} is draining"));
        return Err(failure
            .hint(format!("return it to service: `vsctl node undrain {node}`"))
            .into());
    }

    // The summary counts only what is moved from here on.
    let before = fetch_move_stats(app).await?;
    let began = Instant::now();

    RebalancePlan::for_new_node(args.change(info.id), app).await?.announce(app)?;
    let (info, changed_at) = set(info, args, app).await?;
    if !args.wait.waits() {
        let message = || format!("✓ {node} was added; data is moving to it in the background\n");
        write_result(&info, None, &MoveStats::default(), app, message)?;
        app.ui.message(REBALANCE_HINT);
        return Ok(Exit::Ok);
    }

    app.ui.set_interrupt_message(Some(
        "interrupted; the move continues in the background: vsctl rebalance status".to_owned(),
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
    let exit = write_result(info, None, &moved, app, || move_summary("added", node, &moved, app))?;

    if nodes.iter().filter(|node| !node.is_removed() && node.has_role("metadata")).count() == 2 {
        app.ui.message("  failover needs 3 nodes; add another: vsctl node add");
    }
    Ok(exit)
}

/// The node with this address, which may have belonged to a removed one before.
fn find_by_addr<'a>(nodes: &'a [v1::NodeInfo], addr: &str) -> Option<&'a v1::NodeInfo> {
    nodes.iter().find(|info| info.addr == addr && !info.is_removed())
}

/// Tells the user what to run on the new machine.
async fn print_join_line(
    addr: Option<&str>,
    nodes: &[v1::NodeInfo],
    app: &App,
) -> Result<(), Failure> {
    // A script that names an address may start its node in a way that is unknown here.
    if addr.is_none() || app.is_interactive() {
        check_reachable(addr, nodes)?;
    }

    let admission = choose_admission(app).await?;
    let introduction = match admission {
        Admission::Open => "Run this on the new machine:".to_owned(),
        Admission::Token(_) => {
            "Run this on the new machine. Its token is secret, and works once within an hour:"
                .to_owned()
        }
        Admission::TokenFile => format!(
            "As an admin, run `vsctl node token > {TOKEN_FILE}`. Copy that file to the new machine, and run this there:"
        ),
    };
    app.ui.message(&format!("{introduction}\n\n  {}\n", join_line(addr, nodes, admission)));
    Ok(())
}

/// Makes a token only for an admin in a terminal, so that none ends up in the log of a script.
async fn choose_admission(app: &App) -> Result<Admission, Failure> {
    if !app.connector().uses_tls() {
        return Ok(Admission::Open);
    }
    if !app.is_interactive() {
        return Ok(Admission::TokenFile);
    }

    match create_join_token(JOIN_TIME, app).await {
        Ok(token) => Ok(Admission::Token(token)),
        Err(failure) if failure.code == ErrorCode::Denied => Ok(Admission::TokenFile),
        Err(failure) => Err(failure),
    }
}

/// Waits for a node to join with this address, or without one for any node that is not among `before`.
async fn wait_until_registered(
    addr: Option<&str>,
    before: &[v1::NodeInfo],
    app: &App,
) -> Result<v1::NodeInfo, Failure> {
    let has_person = app.is_interactive() && app.deadline().is_none();
    let limit = if has_person { JOIN_TIME } else { app.connection.timeout.value };
    let began = Instant::now();
    let is_new =
        |info: &&v1::NodeInfo| !info.ephemeral && before.iter().all(|known| known.id != info.id);

    app.ui.message(&format!("waiting for {} to join", sanitize(addr.unwrap_or("the node"))));
    loop {
        let nodes = fetch_nodes(app).await?;
        let joined = match addr {
            Some(addr) => find_by_addr(&nodes, addr),
            None => nodes.iter().find(is_new),
        };
        if let Some(info) = joined {
            app.ui.message(&format!(
                "{} has joined from {}",
                NodeId(info.id),
                sanitize(&info.addr)
            ));
            return Ok(info.clone());
        }

        if began.elapsed() + POLL_INTERVAL >= limit {
            return Err(not_joined(addr, &nodes, limit));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// The failure for a node that did not join in time. It lists the nodes that there are.
fn not_joined(addr: Option<&str>, nodes: &[v1::NodeInfo], limit: Duration) -> Failure {
    let as_addr = addr.map(|addr| format!(" as {}", sanitize(addr))).unwrap_or_default();
    let what = format!("no node joined{as_addr} within {}", duration_in_words(limit));

    let mut failure = Failure::new(ErrorCode::Timeout, what);
    for info in nodes {
        failure.why.push(format!("{}  {}", NodeId(info.id), sanitize(&info.addr)));
    }
    failure.hint("run this command again, then run the printed command on the new machine")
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
            format!("{node} cannot store data: it does not have the storage role"),
        );
        return Err(failure.hint("add `storage` to its node.roles, and restart it"));
    }

    let began = Instant::now();
    let mut has_warned = false;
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

        if !has_warned && began.elapsed() >= UNREACHABLE_AFTER {
            app.ui.message(&format!(
                "! {node} is not ready yet; check that the other nodes can reach {}\n  \
                 if that address is wrong, stop the node and run: vsctl node rm {node} --lost",
                sanitize(&info.addr)
            ));
            has_warned = true;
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
