//! `vsd init` and `vsd rejoin`: steps that are taken once, so that `vsd start` needs no flags for
//! them.

use std::{collections::BTreeMap, time::Duration};

use clap::Args;
use vs_client::cli::complete_hint;
use vs_client::cli::flags::host_port;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{ClusterId, NodeId},
};
use vsd_access::local_users::note_creator;
use vsd_admin::status::disk_copies::mirror_advice;
use vsd_base::{config::Config, system::print};
use vsd_cluster::disk_changes::new_dir::NewDir;
use vsd_cluster::join::{
    data_dir::{self, DataDir, InitMode, NodeIdentity, NodeStage},
    first_start::{StartMode, open_data_dir, owner_of_chunks},
    marker::MarkerFile,
    request::{Seeds, join_cluster, members_for_rejoin, rejoin_cluster},
    setup,
};
use vsd_core_engine::{copies::dirs::Copies, storage::Disk};
use vsd_meta::{raft::offline, service::Standing};
use vsd_store::storage::{disk::ReadOnlyDisk, topology::Topology};

use super::{
    config_flags::ConfigFlags,
    file_owner::{FileOwner, check_access},
    first_disks::DiskArgs,
    new_chunk_dirs::NewChunkDirs,
};

/// How long a person waits for the cluster to admit the node.
const ADMISSION_TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Debug, Args)]
pub(crate) struct InitArgs {
    /// Join a cluster through these nodes instead of creating one
    #[arg(long, value_name = "ADDR", value_delimiter = ',', value_parser = host_port)]
    join: Vec<String>,
    /// Create a library even if the data directory held another one
    #[arg(long, conflicts_with = "join")]
    new: bool,
    /// Set the owner of the directories to this service user
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    #[command(flatten)]
    disks: DiskArgs,
    #[command(flatten)]
    flags: ConfigFlags,
}

#[derive(Debug, Args)]
pub(crate) struct RejoinArgs {
    /// Nodes of its cluster [default: last known members]
    #[arg(value_name = "ADDR", value_delimiter = ',', value_parser = host_port)]
    members: Vec<String>,
    /// Rejoin even if the node has changes that the cluster has lost
    #[arg(long)]
    accept_loss: bool,
    #[command(flatten)]
    flags: ConfigFlags,
}

/// Runs `vsd init`: prepares the data directory for a new library, or joins a cluster with it.
#[tokio::main(flavor = "current_thread")]
pub(crate) async fn init(args: &InitArgs) -> Result<(), Failure> {
    let loaded = args.flags.load()?;
    check_access(&loaded.node.data_dir)?;
    let config = args.disks.apply_to(loaded.clone())?;
    let owner = match &args.user {
        Some(name) => FileOwner::named(&config, name)?,
        None => FileOwner::of_data_dir(&config),
    };
    let root = &config.node.data_dir;

    if !data_dir::is_unused(root)? {
        let known = data_dir::load_identity(root)?;
        let what = format!(
            "{} already holds {} of cluster {}",
            root.display(),
            known.node,
            known.cluster.short()
        );
        if args.new || !args.join.is_empty() {
            return Err(Failure::new(ErrorCode::Conflict, what)
                .hint("start it with `vsd start`, or specify an empty directory"));
        }
        if config.storage != loaded.storage && known.stage == NodeStage::Bootstrapping {
            // The node has never run, and a crash may have ended the first `init` before this.
            args.disks.confirm()?.iter().try_for_each(NewDir::create)?;
            config.disks.record.write(root)?;
        } else if config.storage != loaded.storage {
            return Err(Failure::new(ErrorCode::Conflict, what)
                .because("it has other disks; nothing was changed")
                .hint("start it, and change them with `vsctl disk add DIR` and `vsctl disk mirror on`"));
        }
        return report(&what, owner.is_some());
    }

    let mode = if args.join.is_empty() {
        StartMode::Bootstrap { is_old_given_up: args.new }
    } else {
        StartMode::Join(args.join.clone())
    };
    let disks = args.disks.confirm()?;
    let new_dirs =
        if disks.is_empty() { NewChunkDirs::plan(&config)? } else { NewChunkDirs::default() };
    disks.iter().try_for_each(NewDir::create)?;
    let (cluster, node) = create_node(&config, &mode).await?;
    new_dirs.create()?;

    let mut done = format!("✓ {} is {node} of cluster {}", root.display(), cluster.short());
    if !disks.is_empty() {
        let paths = Vec::from_iter(disks.iter().map(|dir| dir.path.display().to_string()));
        let how = if config.storage.copies == 2 { "twice, on different disks" } else { "once" };
        done += &format!("\n  it keeps each video {how}, in {}", paths.join(", "));
    }
    if args.join.is_empty()
        && let Some(advice) = suggest_mirror(&config)
    {
        done += &format!("\n  a disk failure would lose the videos on that disk: {advice}");
    }
    done += &new_dirs.remaining_steps();
    report(&done, owner.is_some())
}

/// Prepares an unused data directory, and asks the cluster to admit the node if it joins one.
pub(super) async fn create_node(
    config: &Config,
    mode: &StartMode,
) -> Result<(ClusterId, NodeId), Failure> {
    let marker = MarkerFile::of(config);
    let members = mode.members();

    let mut data = open_data_dir(config, mode, marker.as_ref()).await?;
    if config.has_recorded_dirs() {
        config.disks.record.write(&config.node.data_dir)?;
    }
    admitted_in_time(members, join_cluster(&mut data, config, members)).await?;
    setup::remember(config)?;
    note_creator(&config.node.data_dir).map_err(|error| {
        Failure::new(ErrorCode::DataDir, "cannot write to the data directory").because(error)
    })?;

    let NodeIdentity { cluster, node, .. } = data.identity;
    if let Some(marker) = &marker {
        marker.write(cluster, node, members.to_vec());
    }
    Ok((cluster, node))
}

/// Returns the advice for several disks whose owner has not chosen the number of copies.
fn suggest_mirror(config: &Config) -> Option<String> {
    let dirs = config.chunk_dirs();
    let topology = Topology::detect(&config.storage, &dirs).ok()?;

    let mut rooms = BTreeMap::new();
    for (dir, place) in dirs.iter().zip(topology.places) {
        if !place.devices.is_identified {
            return None;
        }
        let space = ReadOnlyDisk::new(dir).space().ok()?;
        rooms.insert(place.disk, space.available_bytes(config.storage.full_percent));
    }
    let rooms: Vec<_> = rooms.into_values().collect();
    let has_chosen = topology.copies != Copies::Unset || !config.storage.ssd_dirs.is_empty();
    (!has_chosen && rooms.len() > 1).then(|| mirror_advice(&rooms))
}

/// Runs `vsd rejoin`: asks the cluster to take a stopped node back with its chunks.
#[tokio::main(flavor = "current_thread")]
pub(crate) async fn rejoin(args: &RejoinArgs) -> Result<(), Failure> {
    let config = args.flags.load()?;
    let owner = FileOwner::of_data_dir(&config);
    let if_forked = if args.accept_loss { IfForked::DiscardChanges } else { IfForked::Refuse };
    let (previous, node) = rejoin_node(&config, &args.members, if_forked).await?;

    let done = if node == previous {
        format!("✓ {node} has joined the recovered cluster and kept its chunks")
    } else {
        format!("✓ {previous} is now {node} and kept its chunks")
    };
    report(&done, owner.is_some())
}

/// What a rejoin does with a node that has changes which the cluster has lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum IfForked {
    Refuse,
    DiscardChanges,
}

/// Asks the cluster to take a stopped node back. Returns its old id and its new one.
pub(super) async fn rejoin_node(
    config: &Config,
    named: &[String],
    if_forked: IfForked,
) -> Result<(NodeId, NodeId), Failure> {
    let root = &config.node.data_dir;
    let members = members_for_rejoin(config, named, MarkerFile::of(config).as_ref())?;

    // If the data directory was lost, the chunk directories say which node this is.
    let mut data = match owner_of_chunks(config) {
        Some((cluster, node)) if data_dir::ensure_empty(root).is_ok() => {
            DataDir::open(root, InitMode::Member(cluster, node), &config.node.listen.to_string())?
        }
        _ => data_dir::open_stopped(root, &format!("vsd rejoin, process {}", std::process::id()))?,
    };

    let previous = data.identity.node;
    let standing = offline::read_standing(&data.meta(), data.identity.incarnation);
    if standing == Some(Standing::Forked) && if_forked == IfForked::Refuse {
        let what = format!(
            "{previous} has changes that the cluster has lost, and a rejoin would discard them"
        );
        return Err(Failure::new(ErrorCode::NotConfirmed, what).hint(
            "save them as \"Two histories\" in the guide's operate/disaster-recovery.md describes, and then run \
             `vsd rejoin --accept-loss`",
        ));
    }

    admitted_in_time(&members, rejoin_cluster(&mut data, config, &members)).await?;

    Ok((previous, data.identity.node))
}

async fn admitted_in_time(
    members: &[String],
    admission: impl Future<Output = Result<Seeds, Failure>>,
) -> Result<Seeds, Failure> {
    tokio::time::timeout(ADMISSION_TIMEOUT, admission).await.unwrap_or_else(|_| {
        let members = members.join(",");
        Err(Failure::new(
            ErrorCode::Unreachable,
            format!("timed out joining the cluster at {members}"),
        )
        .because("it is unreachable or has no quorum; it is safe to retry this command")
        .hint(format!("vsctl status --endpoint {members}")))
    })
}

fn report(done: &str, is_service: bool) -> Result<(), Failure> {
    let start = if is_service {
        "systemctl enable --now vsd".to_owned()
    } else {
        complete_hint("vsd start")
    };
    print(&format!("{done}\n  start it: {start}\n"))
}
