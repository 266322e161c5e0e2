//! `vsd snapshot`: saves the metadata of a stopped node to a file, and starts a new cluster from
//! one.
//!
//! Invariants:
//! - A file gets its name once it is complete and durable, and never replaces another.
//! - A file is read and checked to its end before it is loaded.

use std::{
    ffi::OsString,
    fs::{self, File},
    io::{self, ErrorKind, Seek},
    path::{Path, PathBuf},
};

use clap::{Args, Subcommand};
use serde::Serialize;
use vs_client::cli::{complete_hint, rename::rename_no_replace};
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
    unit::human_bytes,
};
use vsd_base::{
    config::{Config, NodeConfig, node_spec},
    system::{print, rfc3339, wall_ms},
};
use vsd_cluster::{
    join::{data_dir, replacement::Replacement, setup},
    journal::survey::DiskSurvey,
    tier::snapshot_objects::Head,
};
use vsd_core_cluster::journal::{format::JournalOwner, reader::ScanDepth};
use vsd_core_state::meta::table::Role;
use vsd_meta::{
    raft::{
        offline::{self, LoadedSnapshot, OfflineMeta, OwnDisks},
        rebuild::rebuild_state_if_damaged,
        rollback::Rollback,
        snapshot_file::SnapshotInfo,
    },
    sealing::SealingKeys,
};
use vsd_store::storage::key_file::load_keys;

use super::{
    file_owner::FileOwner,
    journal_access::{ReadHints, check_readable},
    stopped_node::{NodeArgs, to_json},
    tier_snapshot::TierArgs,
};

#[derive(Debug, Subcommand)]
pub(crate) enum SnapshotCommand {
    /// Write the metadata of a stopped node into a new file.
    #[command(after_help = "Examples:\n  vsd snapshot save /backup/v.snapshot --data-dir \
                            /srv/v\n  vsd snapshot save /backup/v.snapshot --config \
                            /etc/vsd.toml --json")]
    Save(SaveArgs),
    /// Create a single-node cluster from a snapshot, in an empty data directory.
    #[command(
        after_help = "The node keeps the chunk directories in its configuration. Other old nodes can\n\
                            rejoin and keep their chunks with `vsd serve --join \
                            ADDR`.\n\nExamples:\n  vsd snapshot load /backup/v.snapshot \
                            --data-dir /srv/new\n  vsd snapshot load s3://films/tier \
                            --key-file cold.key --data-dir /srv/new"
    )]
    Load(LoadArgs),
    /// Verify a snapshot file and show what it contains.
    #[command(after_help = "Examples:\n  vsd snapshot info /backup/v.snapshot\n  vsd snapshot \
                            info /backup/v.snapshot --json | jq .videos")]
    Info(InfoArgs),
}

#[derive(Debug, Args)]
pub(crate) struct SaveArgs {
    /// File to create; must not exist
    file: PathBuf,
    #[command(flatten)]
    place: NodeArgs,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct LoadArgs {
    /// File from `vsd snapshot save`, or a tier's s3://BUCKET/PREFIX
    file: PathBuf,
    #[command(flatten)]
    tier: TierArgs,
    #[command(flatten)]
    place: NodeArgs,
    /// Load it even if the chunk directories have a newer journal
    #[arg(long)]
    accept_loss: bool,
    /// Show what would be done, and change nothing
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Args)]
pub(crate) struct InfoArgs {
    /// File from `vsd snapshot save`, or a tier's s3://BUCKET/PREFIX
    file: PathBuf,
    #[command(flatten)]
    tier: TierArgs,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

/// Runs `vsd snapshot`.
pub(crate) fn main(command: &SnapshotCommand) -> Result<(), Failure> {
    match command {
        SnapshotCommand::Save(args) => save(args),
        SnapshotCommand::Load(args) => load(args),
        SnapshotCommand::Info(args) => info(args),
    }
}

fn save(args: &SaveArgs) -> Result<(), Failure> {
    let file = &args.file;
    if file.symlink_metadata().is_ok() {
        return Err(already_exists(file));
    }

    let config = args.place.config()?;
    let _owner = FileOwner::of_data_dir(&config);
    let data = data_dir::open_stopped(
        &config.node.data_dir,
        &format!("vsd snapshot, process {}", std::process::id()),
    )?;
    rebuild_state_if_damaged(&data.meta())?;

    let mut partial = OsString::from(file);
    partial.push(".partial");
    let partial = PathBuf::from(partial);
    let saved = offline::save_snapshot(&data.meta(), data.identity.node, &partial, wall_ms())
        .map_err(Failure::from);
    let named = saved.and_then(|saved| publish_file(&partial, file).map(|()| saved));
    let saved = named.inspect_err(|_| {
        // The first error is the one to report.
        let _ = fs::remove_file(&partial);
    })?;
    let bytes = fs::metadata(file).map_err(|error| file_error(file, &error))?.len();
    print_info(file, bytes, saved.index, Some(&saved), args.json)
}

/// Gives a durable file its name, unless another file has it.
fn publish_file(partial: &Path, file: &Path) -> Result<(), Failure> {
    let renamed = rename_no_replace(partial, file);
    if renamed.as_ref().is_err_and(|error| error.kind() == ErrorKind::AlreadyExists) {
        return Err(already_exists(file));
    }

    let folder =
        file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let named = renamed.and_then(|()| File::open(folder)?.sync_all());
    named.map_err(|error| file_error(file, &error))
}

fn already_exists(file: &Path) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("{} already exists", file.display()))
        .because("a snapshot never overwrites a file")
        .hint("choose a different file name, or remove the file first")
}

fn file_error(file: &Path, error: &io::Error) -> Failure {
    let (code, what) = match error.kind() {
        ErrorKind::NotFound => (ErrorCode::NotFound, "does not exist"),
        ErrorKind::StorageFull => (ErrorCode::NoSpace, "cannot be written"),
        ErrorKind::InvalidData | ErrorKind::UnexpectedEof | ErrorKind::Other => {
            (ErrorCode::Integrity, "is not a complete snapshot")
        }
        _ => (ErrorCode::LocalFile, "cannot be used"),
    };
    Failure::new(code, format!("{} {what}", file.display())).because(error)
}

/// A snapshot that was read and checked to its end.
struct Checked {
    /// The snapshot's file, which is ready to be read again.
    file: File,
    bytes: u64,
    /// The index of the snapshot's last log entry.
    index: u64,
    saved: Option<SnapshotInfo>,
    /// The head of a snapshot that comes from a tier.
    head: Option<Head>,
}

fn open_checked(source: &Path, tier: &TierArgs) -> Result<Checked, Failure> {
    let failed = |error| file_error(source, &error);
    let (head, mut file) = match tier.fetch(source)? {
        Some((head, file)) => (Some(head), file),
        None => (None, File::open(source).map_err(failed)?),
    };

    let (index, saved) = offline::verify_snapshot(&file).map_err(failed)?;
    let bytes = file.metadata().map_err(failed)?.len();
    file.rewind().map_err(failed)?;
    Ok(Checked { file, bytes, index, saved, head })
}

fn info(args: &InfoArgs) -> Result<(), Failure> {
    let Checked { bytes, index, saved, .. } = open_checked(&args.file, &args.tier)?;
    print_info(&args.file, bytes, index, saved.as_ref(), args.json)
}

fn print_info(
    file: &Path,
    bytes: u64,
    index: u64,
    saved: Option<&SnapshotInfo>,
    as_json: bool,
) -> Result<(), Failure> {
    print(&if as_json {
        json_of(file, bytes, index, saved)?
    } else {
        text_of(file, bytes, index, saved)
    })
}

fn text_of(file: &Path, bytes: u64, index: u64, saved: Option<&SnapshotInfo>) -> String {
    let mut text = format!("{}: {}, all checksums match\n", file.display(), human_bytes(bytes));
    let Some(saved) = saved else {
        text.push_str(&format!("written by a running node, up to entry {index}\n"));
        return text;
    };
    let unconfirmed = match saved.unconfirmed {
        0 => String::new(),
        1 => ", of which the last may never have been acknowledged".to_owned(),
        some => format!(", of which the last {some} may never have been acknowledged"),
    };
    text.push_str(&format!(
        "cluster      {}, incarnation {}\nsaved        {} from {}\nup to entry  \
         {index}{unconfirmed}\ncontents     {} videos, {} assets, {} nodes\n",
        saved.cluster,
        saved.incarnation,
        rfc3339(saved.saved_ms),
        saved.node,
        saved.videos,
        saved.assets,
        saved.nodes,
    ));
    text
}

#[derive(Serialize)]
struct SnapshotDocument {
    path: String,
    bytes: u64,
    index: u64,
    unconfirmed: Option<u64>,
    cluster: Option<String>,
    incarnation: Option<u64>,
    node: Option<String>,
    saved_at: Option<String>,
    videos: Option<u64>,
    assets: Option<u64>,
    nodes: Option<u64>,
}

fn json_of(
    file: &Path,
    bytes: u64,
    index: u64,
    saved: Option<&SnapshotInfo>,
) -> Result<String, Failure> {
    to_json(&SnapshotDocument {
        path: file.to_string_lossy().into_owned(),
        bytes,
        index,
        unconfirmed: saved.map(|saved| saved.unconfirmed),
        cluster: saved.map(|saved| saved.cluster.to_string()),
        incarnation: saved.map(|saved| saved.incarnation),
        node: saved.map(|saved| saved.node.to_string()),
        saved_at: saved.map(|saved| rfc3339(saved.saved_ms)),
        videos: saved.map(|saved| saved.videos),
        assets: saved.map(|saved| saved.assets),
        nodes: saved.map(|saved| saved.nodes),
    })
}

fn load(args: &LoadArgs) -> Result<(), Failure> {
    let config = args.place.config()?;
    let _owner = FileOwner::of_recovered_node(&config, None)?;
    if !config.node.roles.contains(&Role::Metadata) {
        return Err(Failure::new(
            ErrorCode::Config,
            "the first node of a cluster requires the `metadata` role",
        ));
    }

    let root = &config.node.data_dir;
    let Checked { file, index, saved, head, .. } = open_checked(&args.file, &args.tier)?;

    // A new node may get its key later. `vsd serve` reports one that is missing.
    let keys = load_keys(&config.storage).unwrap_or_default();
    let survey = DiskSurvey::read(&config.chunk_dirs(), &keys, ScanDepth::SkipRows);
    let disks = survey.own_disks();
    check_data_dir(root, disks.as_ref())?;
    if !args.accept_loss {
        check_no_newer_journal(&survey, index, saved.as_ref())?;
    }

    if args.dry_run {
        let of = saved.map(|saved| format!(" of cluster {}", saved.cluster)).unwrap_or_default();
        let node = disks.map_or("a new node".to_owned(), |disks| disks.owner.node.to_string());
        return print(&format!(
            "plan: {node} in {} becomes a single-node cluster, with the metadata{of} up to entry {index}\n",
            root.display()
        ));
    }

    let loaded = install(&config, &file, &survey)?;
    if let Some(head) = &head {
        SealingKeys::new(root).add(&head.sealing_keys)?;
    }

    let has_other_nodes =
        offline::summarize_offline(&root.join("meta"), loaded.node)?.addrs.len() > 1;
    print_next_steps(&config, head.as_ref(), has_other_nodes);
    print(&format!(
        "{} is the only node of cluster {}, incarnation {}, with its metadata up to entry \
         {index}\n",
        loaded.node, loaded.cluster, loaded.incarnation
    ))
}

/// Makes the snapshot the metadata of the node that owns the disks, or else of a new node.
fn install(config: &Config, file: &File, survey: &DiskSurvey) -> Result<LoadedSnapshot, Failure> {
    let root = &config.node.data_dir;
    let who = format!("vsd snapshot, process {}", std::process::id());
    let disks = survey.own_disks();
    let load = |folder: &Path| {
        Ok(offline::load_snapshot(file, folder, &node_spec(config), disks.as_ref(), wall_ms())?)
    };
    let Some(disks) = &disks else {
        // The directories that the snapshot lists are not those of the new node.
        let loaded = data_dir::create_from_snapshot(root, &who, load)?;
        setup::remember(config)?;
        return Ok(loaded);
    };

    let replacement = Replacement::begin(root, &who)?;
    let loaded = load(&replacement.staging_dir())?;
    if disks.owner != (JournalOwner { cluster: loaded.cluster, node: loaded.node }) {
        return Err(not_in_snapshot(disks));
    }
    replacement.finish(loaded, &survey.current_key_files(), survey)?;
    Ok(loaded)
}

/// Refuses a data directory that is not empty, unless it is that of the disks' node and its metadata
/// cannot be used.
fn check_data_dir(root: &Path, disks: Option<&OwnDisks>) -> Result<(), Failure> {
    let meta = root.join("meta");
    let is_usable = OfflineMeta::open(&meta).is_ok() && Rollback::read_note(&meta).is_none();
    match disks {
        Some(disks) if !is_usable => Replacement::check(root, disks),
        _ => data_dir::ensure_empty(root),
    }
}

fn not_in_snapshot(disks: &OwnDisks) -> Failure {
    let JournalOwner { cluster, node } = disks.owner;
    let what = format!("the chunk directories belong to {node} of cluster {}", cluster.short());
    Failure::new(ErrorCode::Conflict, what)
        .because("that node is not in the snapshot, so they cannot be used; nothing was changed")
        .hint("load a snapshot of that node, or set other directories in storage.dirs")
}

/// Refuses a snapshot that may be older than the journal, which the node would then replace.
fn check_no_newer_journal(
    survey: &DiskSurvey,
    index: u64,
    saved: Option<&SnapshotInfo>,
) -> Result<(), Failure> {
    check_readable(survey, ReadHints::OF_NODE)?;
    let Some(last) = survey.newest_file().and_then(|file| file.last) else { return Ok(()) };
    let incarnation = saved.map_or(last.incarnation, |saved| saved.incarnation);
    if (last.incarnation, last.index) <= (incarnation, index) {
        return Ok(());
    }

    Err(Failure::new(
        ErrorCode::NotConfirmed,
        "the journal on the disks is newer than the snapshot",
    )
    .because(format!("it has changes up to {}; nothing was changed", rfc3339(last.wall_ms)))
    .hint("recover from it with `vsd recover --from-disks`, or discard it with `--accept-loss`"))
}

#[allow(clippy::print_stderr, reason = "what to do next")]
fn print_next_steps(config: &Config, head: Option<&Head>, has_other_nodes: bool) {
    let addr = configured_addr(&config.node);
    let listen = if addr.is_some() { "" } else { ", and `--listen` if it needs another address" };
    eprintln!("hint: start it with `{}`{listen}", complete_hint("vsd serve"));
    if has_other_nodes {
        eprintln!(
            "hint: start the old nodes, which keep their chunks, as before but with `--join {}`; with \
         TLS they also need `--token-file`, with a token from `vsctl node token`",
            addr.as_deref().unwrap_or("HOST:PORT")
        );
    }

    if let Some(Head { tier, .. }) = head {
        eprintln!(
            "hint: the videos in tier {} can be played immediately; `vsctl status` shows the next steps",
            sanitize(tier)
        );
    }
}

/// The address at which other nodes reach this one. `None` if the configuration names none, because
/// the node may then get its address from the flags of `vsd serve`.
fn configured_addr(node: &NodeConfig) -> Option<String> {
    let has_own_address = node.listen != NodeConfig::default().listen && node.listen.port() != 0;
    (has_own_address || !node.advertise.is_empty()).then(|| node.advertised_addr())
}
