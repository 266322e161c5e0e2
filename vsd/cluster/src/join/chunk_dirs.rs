//! Claims the chunk directories, registers them with the cluster and opens them.
//!
//! They are registered first because superblocks carry the id that the cluster gives, and because
//! the cluster remembers that a sync failed before the restart (DSK-1).
//!
//! Invariants:
//! - A directory that cannot be used does not affect the others; `vsctl status` says why. Until it
//!   can be used it is missing for the cluster.
//! - A fault is reported as fixed only once, and before anything is written to the directory again.
//! - Without a quorum, registered directories are served by this node's own state (AVL-1). If the
//!   cluster knows of a fault that this node does not, the node stops.
//! - A node with new directories only waits until the cluster has registered them.

use std::{
    fs::File,
    path::{Path, PathBuf},
    time::Duration,
};

use nix::fcntl::Flock;
use uuid::Uuid;
use vs_client::cli::complete_hint;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{DirId, NodeId},
};
use vsd_base::{
    boxed,
    config::{Config, node_spec},
};
use vsd_core_engine::storage::{Disk, EngineConfig, OpenError, cipher::KeyRing};
use vsd_core_state::meta::{
    Command, View,
    table::{DirRecord, DirSpec, DirState, NodeSpec, Response},
};
use vsd_meta::{
    Meta,
    service::{MetaError, StateRead},
};
use vsd_store::storage::{
    directory::{DirLimits, Directory},
    disk::RealDisk,
    identity::{ClaimError, ClaimedDir, DirOwner},
    key_file::{LOST_KEY_HINT, keys_of_dir},
    store::{ChunkStore, UnusableDir},
    topology::Topology,
};

use super::{data_dir::DataDir, forgotten_dirs::check_none_forgotten, setup};
use crate::disks::policy::MetaPolicy;

/// How long a node that starts waits for a quorum before it serves without one what it has.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAY: Duration = Duration::from_millis(50);
const REGISTER_RETRY_DELAY: Duration = Duration::from_millis(500);

/// Opens the disk of a directory, and keeps its lock for as long as it is used.
pub type OpenDisk<'a> = dyn Fn(&Path, Flock<File>) -> RealDisk + Sync + 'a;

/// What this node has registered of itself and its directories.
#[derive(Clone, Debug)]
pub struct NodeRegistration {
    node: NodeId,
    spec: NodeSpec,
    dirs: Vec<(DirId, DirSpec)>,
    /// Set until the cluster knows of this start: the directories that are served as healthy.
    unregistered_dirs: Option<Vec<Uuid>>,
}

impl NodeRegistration {
    /// Reports a start without a quorum, and failed syncs. Returns false if the cluster knows of a
    /// fault in a directory that is served as healthy.
    #[boxed]
    pub async fn report_changes(
        &mut self,
        meta: &Meta,
        failed: Vec<(DirId, String)>,
    ) -> Result<bool, Failure> {
        if let Some(served_as_healthy) = self.unregistered_dirs.clone() {
            self.register(meta).await?;
            let known = registered_dirs(&meta.read().await?.view(), self.node)?;
            self.unregistered_dirs = None;
            if known
                .iter()
                .any(|dir| served_as_healthy.contains(&dir.key) && dir.uncleared_fault().is_some())
            {
                return Ok(false);
            }
        }

        self.report_faults(meta, failed).await?;
        Ok(true)
    }

    /// Reports directories whose sync has failed since the last report.
    async fn report_faults(
        &mut self,
        meta: &Meta,
        failed: Vec<(DirId, String)>,
    ) -> Result<(), Failure> {
        let mut updated = self.clone();
        for (failed, why) in failed {
            let dir = updated.dirs.iter_mut().find(|(dir, _)| *dir == failed);
            if let Some((_, spec)) = dir {
                spec.fault.get_or_insert(why);
            }
        }

        if updated.dirs != self.dirs {
            updated.register(meta).await?;
            *self = updated;
        }
        Ok(())
    }

    async fn register_with_retry(&self, meta: &Meta) -> Result<Vec<DirId>, Failure> {
        let mut has_warned = false;
        loop {
            match self.register(meta).await {
                Err(failure) if failure.code.is_retryable() => {
                    if !has_warned {
                        has_warned = true;
                        tracing::warn!(
                            %failure,
                            "waiting until the cluster has registered this node's chunk \
                             directories"
                        );
                    }
                    tokio::time::sleep(REGISTER_RETRY_DELAY).await;
                }
                answer => return answer,
            }
        }
    }

    /// Keeps only the `claimed` directories, and remembers that the cluster has not heard of this
    /// start yet.
    fn defer(&mut self, claimed: &[ClaimedDir]) {
        self.dirs.retain(|(_, dir)| claimed.iter().any(|claimed| claimed.identity.key == dir.key));
        self.unregistered_dirs = Some(self.dirs.iter().map(|(_, dir)| dir.key).collect());
    }

    async fn register(&self, meta: &Meta) -> Result<Vec<DirId>, Failure> {
        // This records the node's address too.
        meta.check_no_twin().await?;

        let dirs = self.dirs.iter().map(|(_, dir)| dir.clone()).collect();
        let update = Command::NodeUpdate { node: self.node, spec: self.spec.clone(), dirs };
        match meta.propose(update).await?.into_result()? {
            Response::Node { dirs, .. } => Ok(dirs),
            other => {
                Err(Failure::new(ErrorCode::Internal, format!("unexpected response: {other:?}")))
            }
        }
    }
}

/// Opens every configured chunk directory that can be used.
///
/// # Errors
/// When none can be used, or the cluster refuses to register them.
pub async fn open_storage_dirs(
    config: &Config,
    data: &DataDir,
    meta: &Meta,
    keys: &KeyRing,
    open_disk: &OpenDisk<'_>,
) -> Result<(ChunkStore, NodeRegistration), Failure> {
    let node = data.identity.node;
    let state = latest_state(meta).await?;
    let mut unusable = Vec::new();
    let known_here = registered_dirs(&state.view(), node)?;
    check_none_forgotten(config, &known_here)?;
    setup::check_dirs_not_forgotten(config, &known_here)?;
    let mut claimed = claim_dirs(config, data, &known_here, &mut unusable);

    // The ids are placeholders until the cluster, or else this node's state, has given them.
    let id = |claimed: &ClaimedDir| {
        known_here.iter().find(|dir| dir.key == claimed.identity.key).map(|dir| dir.id)
    };
    let dirs = claimed.iter().map(|claimed| (DirId(0), dir_spec(claimed))).collect();
    let mut registration =
        NodeRegistration { node, spec: node_spec(config), dirs, unregistered_dirs: None };
    let all_are_new = !claimed.is_empty() && claimed.iter().all(|claimed| id(claimed).is_none());
    let answer = if all_are_new {
        registration.register_with_retry(meta).await
    } else {
        registration.register(meta).await
    };
    let ids = match answer {
        Ok(ids) => ids,
        // There is no quorum or no stable leader.
        Err(failure) if failure.code.is_retryable() => {
            drop_new_dirs(&mut claimed, &known_here, &mut unusable);
            registration.defer(&claimed);
            tracing::warn!(why = failure.what, "no quorum: serving chunks based on local state");
            claimed.iter().filter_map(id).collect()
        }
        Err(failure) => return Err(failure),
    };
    for ((id, dir), given) in registration.dirs.iter_mut().zip(&ids) {
        *id = *given;
        dir.fault_cleared = false;
    }

    let assigned = claimed
        .iter_mut()
        .zip(&ids)
        .map(|(claimed, id)| assign_dir_id(claimed, *id))
        .collect::<Vec<_>>();

    // The registration may have changed the state.
    let state =
        if registration.unregistered_dirs.is_none() { latest_state(meta).await? } else { state };
    let known = registered_dirs(&state.view(), node)?;
    if let Some(served_as_healthy) = &mut registration.unregistered_dirs {
        served_as_healthy.retain(|key| {
            known.iter().all(|dir| dir.key != *key || dir.uncleared_fault().is_none())
        });
    }

    let failed_fsync = |key: Uuid| {
        known.iter().any(|dir| dir.key == key && matches!(dir.state, DirState::ReadOnly { .. }))
    };
    let claimed_count = claimed.len();
    let mut dirs = Vec::new();
    for ((claimed, assigned), id) in claimed.into_iter().zip(assigned).zip(ids) {
        let path = claimed.path.clone();
        let opened = assigned.map_err(|why| why.to_string()).and_then(|is_marker_removed| {
            let failed_fsync = failed_fsync(claimed.identity.key) || !is_marker_removed;
            open_dir(config, claimed, id, failed_fsync, keys, open_disk).map_err(why_not_opened)
        });
        match opened {
            Ok(dir) => dirs.push(dir),
            Err(why) => report_unusable(&mut unusable, path, why),
        }
    }

    if dirs.is_empty() {
        return Err(all_unusable(unusable));
    }

    // This comes second, since an encrypted directory can name the key that it needs.
    setup::check_key_not_forgotten(config)?;

    // Directories that did not open must be missing for the cluster too.
    if dirs.len() < claimed_count {
        registration.dirs.retain(|(id, _)| dirs.iter().any(|dir| dir.id() == *id));
        if registration.unregistered_dirs.is_none() {
            registration.register(meta).await?;
        }
    }
    let store = assemble_store(config, meta, dirs, unusable)?;

    // A node on a full disk must still start.
    if let Err(failure) = setup::remember(config) {
        tracing::warn!(%failure, "cannot record how this node was started");
    }
    Ok((store, registration))
}

fn assemble_store(
    config: &Config,
    meta: &Meta,
    dirs: Vec<Directory>,
    unusable: Vec<UnusableDir>,
) -> Result<ChunkStore, Failure> {
    let paths: Vec<_> = dirs.iter().map(|dir| dir.path().to_owned()).collect();
    let topology = Topology::detect(&config.storage, &paths)?;

    let store = ChunkStore::new(dirs, unusable).map_err(|error| no_usable_dir().because(error))?;
    Ok(store.with_placement(topology, Box::new(MetaPolicy(meta.clone()))))
}

/// Removes the directories that the cluster has not registered from `claimed`, and reports them.
fn drop_new_dirs(
    claimed: &mut Vec<ClaimedDir>,
    known: &[DirRecord],
    unusable: &mut Vec<UnusableDir>,
) {
    claimed.retain(|claimed| {
        let is_known = known.iter().any(|dir| dir.key == claimed.identity.key);
        if !is_known {
            let why = "it is new, and a quorum is needed to register it".to_owned();
            report_unusable(unusable, claimed.path.clone(), why);
        }
        is_known
    });
}

fn why_not_opened(why: OpenError) -> String {
    match why {
        OpenError::Key { .. } => {
            complete_hint(&format!("{why}; restore that key from your copy, or, {LOST_KEY_HINT}"))
        }
        why => why.to_string(),
    }
}

/// The failure of a node without a usable directory, with the reason for each directory.
fn all_unusable(unusable: Vec<UnusableDir>) -> Failure {
    let mut failure = no_usable_dir();
    for UnusableDir { path, why } in unusable {
        failure = failure.because(format!("{}: {why}", path.display()));
    }
    failure
}

/// Claims the configured directories that exist and are this node's.
fn claim_dirs(
    config: &Config,
    data: &DataDir,
    known: &[DirRecord],
    unusable: &mut Vec<UnusableDir>,
) -> Vec<ClaimedDir> {
    let owner = DirOwner { cluster: data.identity.cluster, node: data.identity.node, known };
    let mut all: Vec<ClaimedDir> = Vec::new();
    let is_default = config.storage.dirs.is_empty();
    for path in config.chunk_dirs() {
        let claimed = owner.claim(&path, is_default).and_then(|claimed| {
            match all.iter().find(|other| other.identity.key == claimed.identity.key) {
                Some(other) => Err(ClaimError::Copy(other.path.clone())),
                None => Ok(claimed),
            }
        });
        match claimed {
            Ok(claimed) => all.push(claimed),
            Err(why) => report_unusable(unusable, path, why.to_string()),
        }
    }
    all
}

/// Stores the cluster's id in a directory. False if its `fsck.toml` cannot be removed: it would
/// cover a later fault too.
fn assign_dir_id(claimed: &mut ClaimedDir, id: DirId) -> Result<bool, ClaimError> {
    claimed.set_id(id)?;
    if !claimed.fault_cleared {
        return Ok(true);
    }
    let removed = claimed.remove_fsck_marker();
    if let Err(error) = &removed {
        tracing::warn!(
            dir = %id,
            path = %claimed.path.display(),
            %error,
            "cannot remove fsck.toml"
        );
    }
    Ok(removed.is_ok())
}

fn open_dir(
    config: &Config,
    claimed: ClaimedDir,
    id: DirId,
    failed_fsync: bool,
    keys: &KeyRing,
    open_disk: &OpenDisk<'_>,
) -> Result<Directory, OpenError> {
    let disk = open_disk(&claimed.path, claimed.lock);
    let options = EngineConfig {
        failed_fsync,
        full_percent: config.storage.full_percent,
        keys: keys_of_dir(&config.storage, keys, &claimed.path),
        ..EngineConfig::new(id, rand::random())
            .scaled_to(disk.space().map_or(u64::MAX, |space| space.total))
    };
    let limits = DirLimits::new(config.storage.warn_percent.min(config.storage.full_percent));
    Directory::open(disk, &claimed.path, options, limits)
}

fn dir_spec(claimed: &ClaimedDir) -> DirSpec {
    let path = claimed.path.to_string_lossy().into_owned();
    DirSpec { key: claimed.identity.key, path, fault: None, fault_cleared: claimed.fault_cleared }
}

/// The node's directories as the cluster knows them.
fn registered_dirs(view: &View<'_>, node: NodeId) -> Result<Vec<DirRecord>, Failure> {
    Ok(view.dirs_of(node).map_err(MetaError::from)?)
}

/// The cluster's state, or without a quorum this node's.
async fn latest_state(meta: &Meta) -> Result<StateRead, Failure> {
    let until = tokio::time::Instant::now() + QUORUM_TIMEOUT;
    loop {
        match meta.read().await {
            Ok(state) => return Ok(state),
            Err(MetaError::Stopped(why)) => return Err(MetaError::Stopped(why).into()),
            Err(_) if tokio::time::Instant::now() < until => tokio::time::sleep(RETRY_DELAY).await,
            Err(_) => return Ok(meta.stale().state),
        }
    }
}

fn report_unusable(unusable: &mut Vec<UnusableDir>, path: PathBuf, why: String) {
    tracing::error!(path = %path.display(), why, "a chunk directory is not in use");
    unusable.push(UnusableDir { path, why });
}

fn no_usable_dir() -> Failure {
    Failure::new(ErrorCode::DataDir, "no usable chunk directory")
}
