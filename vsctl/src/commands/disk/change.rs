//! `vsctl disk add|mirror|replace|drain|rm`: shows the plan of a change, makes it, and follows the copying.

use std::{
    path::{Path, PathBuf, absolute},
    time::{Duration, Instant},
};

use clap::{Args, ValueEnum};
use clap_complete::ArgValueCompleter;
use tokio::time::sleep;
use vs_client::connect::channel::call;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    text::{counted, sanitize},
};
use vs_wire::v1::{
    self,
    change_disks_request::{Change, Replacement},
    disk_work::{OldDir, State},
};
use vsctl_terminal::app::App;

use super::plan::{announce, old_name, safety_text};
use crate::{
    commands::node::find::{NodeArgs, NodeConnection},
    completion,
};

/// A node answers once it has read the index of a disk that returns.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(900);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl disk add /mnt/b
  vsctl disk add /mnt/b --node n2

The node makes the directory DIR/vstack, and touches no other file.
Adding a disk that is being drained calls that off.";

const MIRROR_AFTER_HELP: &str = "\
Examples:
  vsctl disk mirror on
  vsctl disk mirror off

A mirror keeps each video on two disks. Turning it off deletes the second
copies.";

const REPLACE_AFTER_HELP: &str = "\
Examples:
  vsctl disk replace d2 /mnt/c
  vsctl disk replace d2 /mnt/b --dry-run

A working disk is emptied first. If you interrupt this, the node goes on.";

const DRAIN_AFTER_HELP: &str = "\
Examples:
  vsctl disk drain d2
  vsctl disk drain /mnt/b --no-wait

The empty disk stays in the node until `vsctl disk rm`.";

const RM_AFTER_HELP: &str = "\
Examples:
  vsctl disk rm d2
  vsctl disk rm d2 --lost --dry-run

A working disk is emptied first. If you interrupt this, the node goes on.";

#[derive(Args, Debug)]
struct ChangeArgs {
    /// The node whose disks change [default: the only storage node]
    #[arg(long, value_name = "N", add = ArgValueCompleter::new(completion::nodes))]
    node: Option<NodeId>,
    /// Do not wait for the copying
    #[arg(long)]
    no_wait: bool,
}

/// Add a disk to a running node
#[derive(Args, Debug)]
#[command(after_help = ADD_AFTER_HELP)]
pub(crate) struct AddArgs {
    /// Where the disk is mounted, on the node's machine
    dir: PathBuf,
    #[command(flatten)]
    change: ChangeArgs,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Switch {
    On,
    Off,
}

/// Turn the mirror of a node's disks on or off
#[derive(Args, Debug)]
#[command(after_help = MIRROR_AFTER_HELP)]
pub(crate) struct MirrorArgs {
    /// Whether each video is kept on two disks
    switch: Switch,
    #[command(flatten)]
    change: ChangeArgs,
}

/// Put a new disk in the place of a failed or an old one
#[derive(Args, Debug)]
#[command(after_help = REPLACE_AFTER_HELP)]
pub(crate) struct ReplaceArgs {
    #[command(flatten)]
    old: OldDisk,
    /// Where the new disk is mounted, on the node's machine
    dir: PathBuf,
    #[command(flatten)]
    change: ChangeArgs,
}

/// Move all videos off a disk
#[derive(Args, Debug)]
#[command(after_help = DRAIN_AFTER_HELP)]
pub(crate) struct DrainArgs {
    /// The disk's id or path in `vsctl disk ls`
    #[arg(value_name = "ID")]
    disk: String,
    #[command(flatten)]
    change: ChangeArgs,
}

/// Take a disk out of its node, so that it can be unplugged
#[derive(Args, Debug)]
#[command(after_help = RM_AFTER_HELP)]
pub(crate) struct RemoveArgs {
    #[command(flatten)]
    old: OldDisk,
    #[command(flatten)]
    change: ChangeArgs,
}

#[derive(Args, Debug)]
struct OldDisk {
    /// The disk's id or path in `vsctl disk ls`
    #[arg(value_name = "ID")]
    disk: String,
    /// Give it up at once, even if that damages videos
    #[arg(long)]
    lost: bool,
}

pub(super) async fn add(args: AddArgs, app: &App) -> anyhow::Result<Exit> {
    run(Change::Add(in_full(&args.dir)?), false, &args.change, app).await
}

pub(super) async fn mirror(args: MirrorArgs, app: &App) -> anyhow::Result<Exit> {
    run(Change::Mirror(args.switch == Switch::On), false, &args.change, app).await
}

pub(super) async fn replace(args: ReplaceArgs, app: &App) -> anyhow::Result<Exit> {
    let replacement = Replacement { disk: args.old.disk, folder: in_full(&args.dir)? };
    run(Change::Replace(replacement), args.old.lost, &args.change, app).await
}

pub(super) async fn drain(args: DrainArgs, app: &App) -> anyhow::Result<Exit> {
    run(Change::Drain(args.disk), false, &args.change, app).await
}

pub(super) async fn remove(args: RemoveArgs, app: &App) -> anyhow::Result<Exit> {
    run(Change::Remove(args.old.disk), args.old.lost, &args.change, app).await
}

fn in_full(folder: &Path) -> Result<String, Failure> {
    let text = absolute(folder).ok().and_then(|path| path.into_os_string().into_string().ok());
    text.ok_or_else(|| {
        Failure::new(ErrorCode::Invalid, format!("`{}` is empty or not UTF-8", folder.display()))
    })
}

async fn run(change: Change, lost: bool, args: &ChangeArgs, app: &App) -> anyhow::Result<Exit> {
    let node = connect(args.node, app).await?;
    let mut request = v1::ChangeDisksRequest {
        change: Some(change.clone()),
        lost,
        dry_run: true,
        allows_system_disk: false,
    };
    let plan = call(CHANGE_TIMEOUT, node.client.operations().change_disks(request.clone())).await?;
    announce(&change, &plan, app)?;
    if app.dry_run {
        return Ok(Exit::Ok);
    }

    if !plan.is_unchanged {
        if let Some(question) = question(&change, &plan) {
            app.ui.confirm(&question).await?;
        }
        request.dry_run = false;
        request.allows_system_disk = plan.is_on_system_disk;
        call(CHANGE_TIMEOUT, node.client.operations().change_disks(request)).await?;
    }

    if args.no_wait {
        app.ui.message("✓ the node goes on by itself; `vsctl disk ls` shows how far it is");
    } else {
        follow(&node, &change, &plan, app).await?;
    }
    Ok(Exit::Ok)
}

/// Connects to the node that was named, or to the only one that stores videos.
async fn connect(named: Option<NodeId>, app: &App) -> Result<NodeConnection, Failure> {
    let nodes = app.status().await?.nodes;
    let only = vs_wire::lone_storage_node(&nodes).map(|node| NodeId(node.id));
    let node = named.or(only).ok_or_else(|| {
        Failure::new(ErrorCode::Ambiguous, "several nodes have disks")
            .hint("name one with `--node N`; `vsctl disk ls` shows whose disks they are")
    })?;

    // A single node may be reached at another address than the one that it advertises.
    let is_alone =
        nodes.iter().filter(|other| !other.is_removed()).map(|other| other.id).eq([node.0]);
    NodeConnection::open(&NodeArgs { node: (!is_alone).then_some(node) }, app).await
}

/// Returns the question that a change needs, unless it takes nothing away.
fn question(change: &Change, plan: &v1::DiskPlan) -> Option<String> {
    let old = old_name(plan);
    let asked = match change {
        _ if plan.lost_count > 0 => {
            format!("give up {old}, and damage {}", counted(plan.lost_count, "video"))
        }
        Change::Remove(_) => format!("remove {old}"),
        Change::Replace(_) if !plan.old_path.is_empty() => format!("replace {old}"),
        Change::Mirror(false) => "keep only one copy of each video".to_owned(),
        _ if plan.is_on_system_disk => "add it".to_owned(),
        _ => return None,
    };
    Some(if plan.is_on_system_disk {
        format!("{asked}, although {} is on the system's disk?", sanitize(&plan.added_path))
    } else {
        format!("{asked}?")
    })
}

/// Shows the progress until the node is done, and says when the old disk may be unplugged.
async fn follow(
    node: &NodeConnection,
    change: &Change,
    plan: &v1::DiskPlan,
    app: &App,
) -> Result<(), Failure> {
    let goes_on = "the node goes on by itself, and the same command follows it again";
    app.ui.set_interrupt_message(Some(format!("interrupted; {goes_on}")));
    let reporter = app.ui.progress_reporter();
    let task = reporter.task("disks");
    let mut total = plan.copy_bytes;
    task.start_stage("copying", "copying", 0, total, "bytes");

    let request = v1::GetDiskWorkRequest { old_dir: plan.old_dir, old_path: plan.old_path.clone() };
    let goal = if let Change::Drain(_) = change { OldDir::Drained } else { OldDir::Removed };
    let mut awaits_goal = !plan.old_path.is_empty();
    let work = loop {
        if app.deadline().is_some_and(|deadline| Instant::now() + POLL_INTERVAL >= deadline) {
            return Err(
                Failure::new(ErrorCode::Timeout, "the copying has not ended in time").hint(goes_on)
            );
        }
        let mut operations = node.client.operations();
        let asked = app.call_node("GetDiskWork", operations.get_disk_work(request.clone()));
        let work = asked.await.map_err(|failure| failure.hint(goes_on))?;

        if total == 0 {
            total = work.bytes_left;
        }
        task.set(total.saturating_sub(work.bytes_left), total);
        task.note(&sanitize(&work.why));
        if awaits_goal && (work.old_dir() == goal || work.old_dir() == OldDir::Removed) {
            awaits_goal = false;
            reporter.suspend(|| app.ui.message(&old_disk_line(work.old_dir(), plan, node.node)));
        }
        if work.state() != State::Running {
            break work;
        }
        sleep(POLL_INTERVAL).await;
    };
    drop(task);
    app.ui.set_interrupt_message(None);

    // An obstacle elsewhere does not undo what was asked for.
    let needs_all_done = awaits_goal || matches!(change, Change::Replace(_) | Change::Mirror(true));
    match work.state() {
        State::Blocked if needs_all_done => {
            return Err(Failure::new(ErrorCode::Conflict, work.why)
                .because(goes_on)
                .hint(work.remedy));
        }
        State::Blocked => app.ui.message(&sanitize(&format!("! {}: {}", work.why, work.remedy))),
        _ if awaits_goal => {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("{} is still in use", old_name(plan)),
            )
            .because("the change was called off meanwhile, so do not unplug it")
            .hint("vsctl disk ls"));
        }
        _ => {}
    }
    app.ui.message(&format!("✓ done; {}", safety_text(work.safety())));
    Ok(())
}

fn old_disk_line(fate: OldDir, plan: &v1::DiskPlan, node: NodeId) -> String {
    let old = old_name(plan);
    if fate == OldDir::Drained {
        format!("✓ {old} is empty; before you unplug it, run `vsctl disk rm {old} --node {node}`")
    } else if plan.added_path == plan.old_path {
        format!("✓ {old} is out, and the new disk has taken its place")
    } else if plan.keeps_old_disk {
        format!("✓ {old} is out, but the node still uses the disk at {}", sanitize(&plan.old_path))
    } else {
        format!("✓ {old} ({}) is out; you may unplug it", sanitize(&plan.old_path))
    }
}
