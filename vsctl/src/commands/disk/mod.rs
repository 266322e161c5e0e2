//! `vsctl disk …`: the chunk directories of the nodes, and what depends on each.

mod change;
mod plan;

use std::{path::Path, time::Duration};

use clap::Subcommand;
use vs_client::connect::channel::call;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::{DirId, NodeId},
    text::{counted, sanitize},
    unit::human_bytes,
};
use vs_json::disks::disk_rows;
use vs_wire::v1::{self, DiskState};
use vsctl_terminal::{app::App, output};

use self::change::{AddArgs, DrainArgs, MirrorArgs, RemoveArgs, ReplaceArgs};
use super::node::find::{NodeArgs, NodeConnection};
use crate::tables::disk::{DISK_VIDEOS, DISKS, DiskVideoRow};

/// A node answers once it has deleted all chunks.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(3_600);

const LS_AFTER_HELP: &str = "\
Examples:
  vsctl disk ls
  vsctl disk ls -o json

ONLY HERE counts the videos that would be damaged without that disk.";

const RELEASE_AFTER_HELP: &str = "\
Examples:
  vsctl disk release --dry-run
  vsctl disk release --yes

After a recovery, the disks may hold videos that the library does not know.
They are kept until you run this. To save them first, use `vsd extract`.";

/// List, add, mirror, replace and remove disks
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl disk add /mnt/b\n  vsctl disk mirror on")]
pub(crate) enum DiskCommand {
    /// List disk state, space and repairs, without waking disks
    #[command(alias = "list", after_help = LS_AFTER_HELP)]
    Ls,
    Add(AddArgs),
    Mirror(MirrorArgs),
    Replace(ReplaceArgs),
    Drain(DrainArgs),
    #[command(alias = "remove")]
    Rm(RemoveArgs),
    /// List the videos that would be damaged without a disk
    #[command(after_help = "Examples:\n  vsctl disk videos d2\n  vsctl disk videos /mnt/red -q")]
    Videos {
        /// The disk's id or path in `vsctl disk ls`
        dir: String,
    },
    /// Delete the videos that a recovery has given up
    #[command(after_help = RELEASE_AFTER_HELP)]
    Release,
}

impl DiskCommand {
    /// Whether it lasts as long as the copying does.
    pub(crate) fn is_long_running(&self) -> bool {
        !matches!(self, Self::Ls | Self::Videos { .. } | Self::Release)
    }
}

/// Runs a subcommand of `vsctl disk`.
pub(crate) async fn run(command: DiskCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        DiskCommand::Ls => ls(app).await,
        DiskCommand::Add(args) => change::add(args, app).await,
        DiskCommand::Mirror(args) => change::mirror(args, app).await,
        DiskCommand::Replace(args) => change::replace(args, app).await,
        DiskCommand::Drain(args) => change::drain(args, app).await,
        DiskCommand::Rm(args) => change::remove(args, app).await,
        DiskCommand::Videos { dir } => videos(&dir, app).await,
        DiskCommand::Release => release(app).await,
    }
}

async fn ls(app: &App) -> anyhow::Result<Exit> {
    DISKS.check(&app.style)?;
    let status = app.status().await?;
    app.print_staleness(status.age_ms);

    let rows = disk_rows(&status.nodes);
    if rows.is_empty() {
        let failure = Failure::new(ErrorCode::NotSupported, "no node has reported its disks");
        return Err(failure.because("the nodes have just started").hint("vsctl node ls").into());
    }
    output::list(&app.style, &DISKS, &rows, None)?;
    if app.style.is_for_people() && !status.disk_survival.is_empty() {
        app.ui.message(&sanitize(&status.disk_survival));
    }
    Ok(Exit::Ok)
}

async fn videos(typed: &str, app: &App) -> anyhow::Result<Exit> {
    DISK_VIDEOS.check(&app.style)?;
    let nodes = app.status().await?.nodes;
    let (node, dir) = find_dir(&nodes, typed)?;
    let connection = NodeConnection::open(&NodeArgs { node: Some(node) }, app).await?;

    let mut rows = Vec::new();
    let mut next = Some(0);
    while let Some(after) = next {
        let request = v1::ListDiskVideosRequest { dir: dir.0, after };
        let page = app
            .call_node("ListDiskVideos", connection.client.operations().list_disk_videos(request))
            .await?;
        rows.extend(page.items.iter().map(DiskVideoRow::new));
        next = page.next;
    }
    output::list(&app.style, &DISK_VIDEOS, &rows, None)?;
    Ok(Exit::Ok)
}

/// Deletes the given-up histories of all nodes, after one question for all of them.
async fn release(app: &App) -> anyhow::Result<Exit> {
    let mut holders = Vec::new();
    let mut exit = Exit::Ok;
    for node in app.status().await?.nodes.iter().filter(|node| !node.is_removed()) {
        let id = NodeId(node.id);
        if !node.status().is_up() {
            app.ui.message(&format!("! skipped {id}, which is {}", sanitize(&node.state)));
            exit = Exit::Partial;
            continue;
        }

        let connection = NodeConnection::open(&NodeArgs { node: Some(id) }, app).await?;
        let kept = release_on(&connection, true).await?;
        if kept != v1::GivenUpReport::default() {
            holders.push((connection, kept));
        }
    }
    if holders.is_empty() {
        app.ui.message("nothing to release on the nodes that are up");
        return Ok(exit);
    }

    // Each voter has a journal of the same videos.
    let videos = holders.iter().map(|(_, kept)| kept.videos).max().unwrap_or(0);
    let bytes = human_bytes(holders.iter().map(|(_, kept)| kept.chunk_bytes).sum());
    let mut what = format!("{bytes} of given-up chunks");
    if videos > 0 {
        what += &format!(", with the only copy of {}", counted(videos, "video"));
    }

    if !app.dry_run {
        if holders.iter().any(|(_, kept)| kept.unreadable_journals > 0) {
            app.ui.message(
                "! an earlier journal cannot be read, so they may belong to further videos",
            );
        }
        if holders.iter().any(|(_, kept)| kept.unnamed_bytes > 0) {
            app.ui.message(
                "! some belong to uploads that no journal names, and may be their only copy",
            );
        }
        app.ui.confirm(&format!("permanently delete {what}?")).await?;
        for (connection, _) in &holders {
            release_on(connection, false).await?;
        }
    }
    app.report_change(&format!("release {what}"), &format!("released {what}"));
    Ok(exit)
}

async fn release_on(
    connection: &NodeConnection,
    dry_run: bool,
) -> Result<v1::GivenUpReport, Failure> {
    let request = v1::ReleaseGivenUpRequest { dry_run };
    call(RELEASE_TIMEOUT, connection.client.operations().release_given_up(request)).await
}

fn find_dir(nodes: &[v1::NodeInfo], typed: &str) -> Result<(NodeId, DirId), Failure> {
    let mut found = Vec::new();
    for node in nodes.iter().filter(|node| !node.is_removed()) {
        let dirs =
            node.report.iter().flat_map(|report| &report.disks).flat_map(|disks| &disks.dirs);
        let meant = dirs.filter(|dir| {
            DirId(dir.id).to_string() == typed || Path::new(&dir.path) == Path::new(typed)
        });
        found.extend(meant.map(|dir| (NodeId(node.id), dir)));
    }

    match found[..] {
        [] => Err(Failure::new(ErrorCode::NotFound, format!("chunk directory {typed} not found"))
            .hint("vsctl disk ls")),
        [(_, dir)] if matches!(dir.state(), DiskState::Absent | DiskState::Failed) => {
            Err(Failure::new(ErrorCode::Conflict, format!("cannot read {typed}"))
                .hint("list the affected videos: `vsctl ls --filter status=damaged`"))
        }
        [(node, dir)] => Ok((node, DirId(dir.id))),
        _ => Err(Failure::new(
            ErrorCode::Ambiguous,
            format!("{typed} matches disks on several nodes"),
        )
        .hint("specify the disk id from `vsctl disk ls`")),
    }
}
