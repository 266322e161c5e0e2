//! `vsctl node drain`, `undrain` and `rm`. Each shows first what it would move, fails if there is
//! not enough disk space, and waits until the data is moved.

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::{JobId, NodeId},
    text::{counted, sanitize, shell_quote},
    unit::duration_in_words,
};
use vs_wire::v1::{self, NodeWish};
use vsctl_base::{calls::fetch_nodes, text::short_id};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, group_digits},
        schema::Schema,
    },
};

use super::{
    find::{NodeArgs, NodeConnection},
    join_line::vsd_command,
};
use crate::commands::config_file::ConfigFile;
use crate::{
    commands::{
        job::{exit_code, move_stats, wait_for_job},
        move_plan::RebalancePlan,
    },
    completion,
    tables::{
        node::{MoveStats, NODE_MOVES, NodeMoveRow},
        plan::REBALANCE_PLAN,
    },
};

const DRAIN_AFTER_HELP: &str = "\
Examples:
  vsctl node drain n5 --dry-run
  vsctl node drain n5

Its data moves to the other nodes, and it gets no new data until you undrain it.
It asks first if there are warnings, such as a lost replica. Ctrl-C does not
stop the move. Exits 11 if the data does not fit on the others.";
const UNDRAIN_AFTER_HELP: &str = "\
Examples:
  vsctl node undrain n5 --dry-run
  vsctl node undrain n5

Its share is moved back in the background.";
const RM_AFTER_HELP: &str = "\
Examples:
  vsctl node rm n5 --dry-run
  vsctl node rm n5 --yes

It is drained first. Its id is never used again, and it stays listed as out.
With --lost, its data is rebuilt from the other nodes, and videos that cannot
be rebuilt are listed first. `vsd rejoin` brings a removed node back.";

/// Move everything off a node
#[derive(Args, Debug)]
#[command(after_help = DRAIN_AFTER_HELP)]
pub(crate) struct DrainArgs {
    #[command(flatten)]
    node: WhichArgs,
    #[command(flatten)]
    pub(crate) wait: WaitArgs,
}

/// Return a drained node to service
#[derive(Args, Debug)]
#[command(after_help = UNDRAIN_AFTER_HELP)]
pub(crate) struct UndrainArgs {
    #[command(flatten)]
    node: WhichArgs,
}

/// Remove a node permanently; asks first
#[derive(Args, Debug)]
#[command(after_help = RM_AFTER_HELP)]
pub(crate) struct RmArgs {
    #[command(flatten)]
    node: WhichArgs,
    /// Remove a dead node without draining it
    #[arg(long)]
    lost: bool,
    /// Continue even if videos lose their last copy
    #[arg(long, requires = "lost")]
    accept_loss: bool,
    #[command(flatten)]
    pub(crate) wait: WaitArgs,
}

#[derive(Args, Debug)]
struct WhichArgs {
    /// The node's id, such as n2
    #[arg(value_name = "NODE", add = ArgValueCompleter::new(completion::nodes))]
    node: NodeId,
}

#[derive(Args, Debug)]
pub(crate) struct WaitArgs {
    /// Do not wait until everything is moved
    #[arg(long)]
    no_wait: bool,
}

impl WaitArgs {
    /// Whether the command waits until the data is moved.
    pub(crate) fn waits(&self) -> bool {
        !self.no_wait
    }
}

/// Printed by commands that end while data is still moving.
pub(crate) const REBALANCE_HINT: &str = "  watch the move: vsctl rebalance status";

/// The schema of the result: a plan, or the node and what was moved.
pub(crate) fn output_schema(app: &App) -> &'static Schema {
    if app.dry_run { &REBALANCE_PLAN } else { &NODE_MOVES }
}

/// Runs `vsctl node drain`.
pub(crate) async fn drain(args: &DrainArgs, app: &App) -> anyhow::Result<Exit> {
    output_schema(app).check(&app.style)?;
    let node = args.node.node;

    let plan = RebalancePlan::for_node(node, NodeWish::Draining, app).await?;
    plan.announce(app)?;
    let request = v1::DrainNodeRequest { node: node.0, dry_run: true, ..Default::default() };
    let expected = match app.query_long_running(request, rpc!(admin.drain_node)).await {
        // The leader plans again, and a disk may have filled since. The plan that was printed decides.
        Err(failure)
            if app.dry_run
                && failure.code == ErrorCode::NoSpace
                && plan.check_capacity().is_ok() =>
        {
            v1::DrainNodeResponse::default()
        }
        answer => answer?,
    };

    print_warnings(&expected.warnings);
    if app.dry_run {
        return Ok(Exit::Ok);
    }
    if !expected.warnings.is_empty() || expected.leaves_single_copy {
        app.ui.confirm(&format!("drain {node}?")).await?;
    }

    let accept_single_copy = expected.leaves_single_copy;
    let request = v1::DrainNodeRequest { dry_run: false, accept_single_copy, ..request };
    let answer = app.mutate(request, rpc!(admin.drain_node)).await?;
    let info = answer.node.unwrap_or_default();
    wait_and_report(&info, answer.job, "drained", !args.wait.waits(), app).await
}

/// Runs `vsctl node undrain`.
pub(crate) async fn undrain(args: &UndrainArgs, app: &App) -> anyhow::Result<Exit> {
    output_schema(app).check(&app.style)?;
    let node = args.node.node;

    let plan = RebalancePlan::for_node(node, NodeWish::In, app).await?;
    plan.announce(app)?;
    let request = v1::DrainNodeRequest {
        node: node.0,
        undrain: true,
        dry_run: app.dry_run,
        ..Default::default()
    };
    let answer = app.mutate(request, rpc!(admin.drain_node)).await?;
    if app.dry_run {
        return Ok(Exit::Ok);
    }

    let info = answer.node.unwrap_or_default();
    if !answer.changed {
        return write_unmoved(&info, format!("{node} is not draining: nothing to change\n"), app);
    }
    write_unmoved(&info, format!("✓ {node} is back in service\n"), app)?;
    app.ui.message(REBALANCE_HINT);
    Ok(Exit::Ok)
}

/// Runs `vsctl node rm`.
pub(crate) async fn rm(args: &RmArgs, app: &App) -> anyhow::Result<Exit> {
    output_schema(app).check(&app.style)?;
    let node = args.node.node;
    let RmArgs { lost, accept_loss, .. } = *args;
    let call = rpc!(admin.remove_node);

    // A dry run comes first, so that the user is not asked to confirm what would be refused. Only
    // too little space is reported later, after the plan.
    let request = v1::RemoveNodeRequest {
        node: node.0,
        dry_run: true,
        lost,
        accept_loss,
        accept_single_copy: false,
    };
    let expected = match app.query_long_running(request, call).await {
        Err(failure) if failure.code != ErrorCode::NoSpace => return Err(failure.into()),
        Ok(answer)
            if !answer.changed && answer.node.as_ref().is_some_and(v1::NodeInfo::is_removed) =>
        {
            let info = answer.node.unwrap_or_default();
            return write_unmoved(&info, format!("{node} is already removed\n"), app);
        }
        expected => expected,
    };

    RebalancePlan::for_node(node, NodeWish::Out, app).await?.announce(app)?;
    let expected = expected?;
    print_losses(node, &expected);
    if app.dry_run {
        return Ok(Exit::Ok);
    }
    if expected.lost_videos_total > 0 && !accept_loss {
        return Err(Failure::loss_not_accepted(node, expected.lost_videos_total).into());
    }

    let info = expected.node.unwrap_or_default();
    let named = format!("{node} ({})", sanitize(&info.addr));
    app.ui.confirm(&format!("permanently remove {named}?")).await?;

    let nodes = fetch_nodes(app).await?;
    let stop = vsd_command("stop", &info, &nodes);
    switch_to_other_nodes(node, &nodes, app).await;

    let accept_single_copy = expected.leaves_single_copy;
    let request = v1::RemoveNodeRequest { dry_run: false, accept_single_copy, ..request };
    let answer = app.mutate_long_running(request, call).await?;
    let info = answer.node.unwrap_or_default();

    // Without a job, the node was removed at once.
    let exit = match answer.job {
        Some(_) => wait_and_report(&info, answer.job, "removed", !args.wait.waits(), app).await?,
        None => write_unmoved(&info, format!("✓ removed {named}\n"), app)?,
    };
    if lost {
        app.ui.message("  watch the repair: vsctl repair status");
        app.ui.message(
            "  if its disks turn up, run `vsd rejoin` on that machine to recover its chunks",
        );
    } else if exit == Exit::Ok && (args.wait.waits() || answer.job.is_none()) {
        app.ui.message(&format!("  you can now run `{stop}` on its machine"));
    }
    Ok(exit)
}

/// Lets this command go on through the other nodes, since a removed one no longer answers. If later
/// commands know no other, it says how to add them.
async fn switch_to_other_nodes(leaving: NodeId, nodes: &[v1::NodeInfo], app: &App) {
    let is_only_endpoint = is_only_endpoint(leaving, app).await;

    let others = nodes.iter().filter(|other| !other.is_removed() && other.id != leaving.0);
    let mut endpoints: Vec<_> = others.map(|other| other.addr.clone()).collect();
    app.cluster().add_endpoints(endpoints.iter().cloned());
    if !is_only_endpoint {
        return;
    }

    // A context keeps its token only while one of its addresses stays.
    endpoints.extend_from_slice(&app.connection.endpoints.value);
    let context = app.connection.cluster_name().map_or_else(unused_context_name, str::to_owned);
    let context = shell_quote(&context);
    let switch = format!("vsctl context add {context} {} --use", shell_quote(&endpoints.join(",")));
    output::warn(&sanitize(&format!(
        "! vsctl connects only to {leaving}; to use the other nodes, run: {switch}"
    )));
}

/// A name for a new context, so that adding it replaces no context of another cluster.
fn unused_context_name() -> String {
    let config = ConfigFile::open().and_then(|file| file.config());
    let is_used =
        |name: &str| config.as_ref().is_ok_and(|config| config.contexts().contains_key(name));

    let mut name = "home".to_owned();
    let mut number = 1;
    while is_used(&name) {
        number += 1;
        name = format!("home-{number}");
    }
    name
}

/// Whether this user reaches the cluster only through this node. False if that is not known.
async fn is_only_endpoint(node: NodeId, app: &App) -> bool {
    app.connection.endpoints.value.len() == 1
        && NodeConnection::open(&NodeArgs { node: None }, app)
            .await
            .is_ok_and(|connected| connected.node == node)
}

/// Prints warnings in every format, and also with `--quiet`.
fn print_warnings(warnings: &[String]) {
    for warning in warnings {
        output::warn(&format!("! {}", sanitize(warning)));
    }
}

/// Prints the warnings and the videos that would be lost.
fn print_losses(node: NodeId, answer: &v1::RemoveNodeResponse) {
    print_warnings(&answer.warnings);
    if answer.lost_videos_total > 0 {
        let videos = counted(answer.lost_videos_total, "video");
        output::warn(&format!(
            "! without {node} and the other nodes that are down, {videos} would be lost:"
        ));
    }
    for video in &answer.lost_videos {
        output::warn(&format!("  {}  {}", short_id(&video.id), sanitize(&video.title)));
    }
}

/// Waits for the job of a node, unless `no_wait` is set, and reports what it has moved.
async fn wait_and_report(
    info: &v1::NodeInfo,
    job: Option<u64>,
    done: &'static str,
    no_wait: bool,
    app: &App,
) -> anyhow::Result<Exit> {
    let node = NodeId(info.id);
    let Some(job) = job.map(JobId) else {
        return write_unmoved(info, format!("✓ {node} is already {done}\n"), app);
    };
    if no_wait {
        write_result(info, Some(job), &MoveStats::default(), app, || {
            format!("✓ {node} will be {done} by job {job}\n")
        })?;
        app.ui.message(&format!("  watch it: vsctl job watch {job}"));
        return Ok(Exit::Ok);
    }

    let ended = wait_for_job(job, app).await?;
    match exit_code(&ended, app)? {
        Exit::Ok => {
            let moved = move_stats(&ended);
            let nodes = fetch_nodes(app).await?;
            let info = nodes.iter().find(|current| current.id == info.id).unwrap_or(info);
            write_result(info, Some(job), &moved, app, || move_summary(done, node, &moved, app))
        }
        exit => Ok(exit),
    }
}

/// A line such as `✓ removed n5: 3 102 chunks (6.1 GiB) moved, 0 failed reads, 1 minute 12 seconds`.
pub(crate) fn move_summary(done: &str, node: NodeId, moved: &MoveStats, app: &App) -> String {
    let took = duration_in_words(std::time::Duration::from_millis(moved.took_ms));

    // What conversions and repairs have moved is counted by their own jobs.
    if moved.chunks == 0 && moved.reads_failed.unwrap_or(0) == 0 {
        return format!("✓ {done} {node} in {took}\n");
    }

    let failed =
        moved.reads_failed.map_or_else(String::new, |failed| format!(", {failed} failed reads"));
    let chunks = group_digits(moved.chunks);
    let size = human::bytes(&app.style, moved.bytes);
    format!("✓ {done} {node}: {chunks} chunks ({size}) moved{failed}, {took}\n")
}

/// Prints the result of a command that has no job and has not waited for any data to move.
fn write_unmoved(info: &v1::NodeInfo, message: String, app: &App) -> anyhow::Result<Exit> {
    write_result(info, None, &MoveStats::default(), app, || message)
}

/// Prints the node and what was moved: as `message` for people, and as a row for programs.
pub(crate) fn write_result(
    info: &v1::NodeInfo,
    job: Option<JobId>,
    moved: &MoveStats,
    app: &App,
    message: impl FnOnce() -> String,
) -> anyhow::Result<Exit> {
    output::item(&app.style, &NODE_MOVES, &NodeMoveRow::new(info, job, moved), |_, _| message())?;
    Ok(Exit::Ok)
}
