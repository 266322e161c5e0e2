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
    path::{Path, PathBuf, absolute},
    sync::Arc,
    time::Duration,
};

use nix::fcntl::Flock;
use uuid::Uuid;
use vs_client::cli::complete_hint;
use vs_core::{
    error::{ErrorCode, Failure},
    id::DirId,
    text::shell_quote_path,
};
use vsd_base::config::{Config, DiskRecord, node_spec};
use vsd_core_engine::storage::{Disk, EngineConfig, OpenError, cipher::KeyRing};
use vsd_core_state::meta::table::{DirRecord, DirState};
use vsd_meta::{
    Meta,
    service::{MetaError, StateRead},
};
use vsd_store::storage::{
    dir_set::{Arrangement, UnusableDir},
    directory::{DirLimits, Directory},
    disk::RealDisk,
    identity::{ClaimError, ClaimedDir, DirOwner, IDENTITY, IS_NEW},
    key_file::{LOST_KEY_HINT, keys_of_dir},
    store::ChunkStore,
    topology::Topology,
};

use super::{
    forgotten_dirs::check_none_forgotten,
    registration::{NodeRegistration, registered_dirs},
    setup,
};
use crate::disks::{dir_notes::DirNotes, policy::MetaPolicy};

/// How long a node that starts waits for a quorum before it serves without one what it has.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAY: Duration = Duration::from_millis(50);

/// Opens the disk of a directory, and keeps its lock for as long as it is used.
pub type OpenDisk = dyn Fn(&Path, Flock<File>) -> RealDisk + Send + Sync;

/// Brings chunk directories into use, at a start and while the node runs. Its calls block.
pub(crate) struct DirOpener<'a> {
    config: &'a Config,
    keys: &'a KeyRing,
    open_disk: &'a OpenDisk,
    /// The directories that were refused so far.
    pub(crate) unusable: Vec<UnusableDir>,
}

impl<'a> DirOpener<'a> {
    pub(crate) fn new(config: &'a Config, keys: &'a KeyRing, open_disk: &'a OpenDisk) -> Self {
        Self { config, keys, open_disk, unusable: Vec::new() }
    }

    /// Claims those of `paths` that exist and are this node's, and are no copy of an `open` directory.
    pub(crate) fn claim(
        &mut self,
        paths: &[PathBuf],
        owner: &DirOwner<'_>,
        open: &[Arc<Directory>],
    ) -> Vec<ClaimedDir> {
        let key_of = |dir: &Directory| owner.known.iter().find(|known| known.id == dir.id());
        let mut in_use: Vec<_> =
            open.iter().filter_map(|dir| Some((key_of(dir)?.key, dir.path().to_owned()))).collect();

        let mut all = Vec::new();
        for path in paths {
            let claimed = owner.claim(path, self.config.storage.dirs.is_empty());
            match claimed.and_then(|claimed| self.check_key(claimed, &in_use)) {
                Ok(claimed) => {
                    in_use.push((claimed.identity.key, claimed.path.clone()));
                    all.push(claimed);
                }
                Err(why) => self.refuse(path, owner.known, self.explain(&why, path)),
            }
        }
        all
    }

    /// Adds the remedy for a missing directory, which depends on where the disks are set.
    fn explain(&self, error: &ClaimError, path: &Path) -> String {
        let ClaimError::Missing { dir, .. } = error else { return error.to_string() };
        let replace = if self.config.disks.dirs_place.is_some() {
            format!("create it, and run `touch {}`", shell_quote_path(&path.join(IS_NEW)))
        } else {
            format!("run `vsctl disk replace {dir} DIR`")
        };
        format!("{error}; mount its disk or, for a new disk, {replace}")
    }

    fn check_key(
        &self,
        claimed: ClaimedDir,
        in_use: &[(Uuid, PathBuf)],
    ) -> Result<ClaimedDir, ClaimError> {
        let key = claimed.identity.key;
        if let Some((_, other)) = in_use.iter().find(|(other, _)| *other == key) {
            return Err(ClaimError::Copy(other.clone()));
        }
        if self.config.keeps_out(key) {
            return Err(ClaimError::Removed(claimed.path));
        }
        Ok(claimed)
    }

    /// Opens claimed directories under the ids that they were given. `known` has their faults.
    pub(crate) fn open(
        &mut self,
        claimed: Vec<ClaimedDir>,
        ids: &[DirId],
        known: &[DirRecord],
    ) -> Vec<Arc<Directory>> {
        let mut dirs = Vec::new();
        for (mut claimed, id) in claimed.into_iter().zip(ids) {
            let path = claimed.path.clone();
            let key = claimed.identity.key;
            let has_fault = known
                .iter()
                .any(|dir| dir.key == key && matches!(dir.state, DirState::ReadOnly { .. }));

            let assigned = assign_dir_id(&mut claimed, *id).map_err(|why| why.to_string());
            let opened = assigned.and_then(|is_marker_removed| {
                self.open_dir(claimed, *id, has_fault || !is_marker_removed).map_err(why_not_opened)
            });
            match opened {
                Ok(dir) => {
                    DirNotes::load(&dir);
                    dirs.push(Arc::new(dir));
                }
                Err(why) => self.refuse(&path, known, why),
            }
        }
        dirs
    }

    fn open_dir(
        &self,
        claimed: ClaimedDir,
        id: DirId,
        failed_fsync: bool,
    ) -> Result<Directory, OpenError> {
        let storage = &self.config.storage;
        let disk = (self.open_disk)(&claimed.path, claimed.lock);
        let options = EngineConfig {
            failed_fsync,
            full_percent: storage.full_percent,
            keys: keys_of_dir(storage, self.keys, &claimed.path),
            ..EngineConfig::new(id, rand::random())
                .scaled_to(disk.space().map_or(u64::MAX, |space| space.total))
        };
        let limits = DirLimits::new(storage.warn_percent.min(storage.full_percent));
        Directory::open(disk, &claimed.path, options, limits)
    }

    /// Leaves a directory out, for a reason that `vsctl status` shows.
    pub(crate) fn refuse(&mut self, path: &Path, known: &[DirRecord], why: String) {
        tracing::error!(path = %path.display(), why, "a chunk directory is not in use");
        let path = absolute(path).unwrap_or_else(|_| path.to_owned());

        let was_here = known.iter().filter(|dir| Path::new(&dir.path) == path);
        let id = was_here.filter(|dir| !is_removed(self.config, dir.key)).map(|dir| dir.id).max();
        self.unusable.push(UnusableDir { path, id, why });
    }
}

fn is_removed(config: &Config, key: Uuid) -> bool {
    config.disks.record.removed_keys.contains(&key)
}

/// Opens every configured chunk directory that can be used.
///
/// # Errors
/// When none can be used, or the cluster refuses to register them.
pub async fn open_storage_dirs(
    config: &Config,
    meta: &Meta,
    keys: &KeyRing,
    open_disk: &OpenDisk,
) -> Result<(ChunkStore, NodeRegistration), Failure> {
    let node = meta.node();
    let state = latest_state(meta).await?;
    let known_here = registered_dirs(&state.view(), node)?;
    let mut wanted = known_here.clone();
    wanted.retain(|dir| !is_removed(config, dir.key));
    check_none_forgotten(config, &wanted)?;
    setup::check_dirs_not_forgotten(config, &wanted)?;

    let mut opener = DirOpener::new(config, keys, open_disk);
    let owner = DirOwner { cluster: meta.cluster_id(), node, known: &known_here };
    let mut claimed = opener.claim(&config.chunk_dirs(), &owner, &[]);

    let id = |claimed: &ClaimedDir| {
        known_here.iter().find(|dir| dir.key == claimed.identity.key).map(|dir| dir.id)
    };
    let mut registration = NodeRegistration::new(node, node_spec(config), &claimed);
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
            drop_new_dirs(&mut claimed, &known_here, &mut opener);
            registration.defer(&claimed);
            tracing::warn!(why = failure.what, "no quorum: serving chunks based on local state");
            claimed.iter().filter_map(id).collect()
        }
        Err(failure) => return Err(failure),
    };
    registration.set_ids(&ids);

    // The registration may have changed the state.
    let state =
        if registration.unregistered_dirs.is_none() { latest_state(meta).await? } else { state };
    let known = registered_dirs(&state.view(), node)?;
    if let Some(served_as_healthy) = &mut registration.unregistered_dirs {
        served_as_healthy.retain(|key| {
            known.iter().all(|dir| dir.key != *key || dir.uncleared_fault().is_none())
        });
    }

    let claimed_count = claimed.len();
    let dirs = opener.open(claimed, &ids, &known);
    if dirs.is_empty() {
        return Err(cannot_start(config, opener.unusable));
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
    let store = assemble_store(config, meta, dirs, opener.unusable)?;

    // A node on a full disk must still start.
    if let Err(failure) = setup::remember(config) {
        tracing::warn!(%failure, "cannot record how this node was started");
    }
    Ok((store, registration))
}

fn assemble_store(
    config: &Config,
    meta: &Meta,
    open: Vec<Arc<Directory>>,
    unusable: Vec<UnusableDir>,
) -> Result<ChunkStore, Failure> {
    let paths: Vec<_> = open.iter().map(|dir| dir.path().to_owned()).collect();
    let topology = Topology::detect(&config.storage, &paths)?;

    let arrangement = Arrangement { open, unusable, topology, storage: config.storage.clone() };
    ChunkStore::new(arrangement, Some(Box::new(MetaPolicy(meta.clone()))))
        .map_err(|error| no_usable_dir().because(error))
}

/// Removes the directories that the cluster has not registered from `claimed`, and reports them.
fn drop_new_dirs(claimed: &mut Vec<ClaimedDir>, known: &[DirRecord], opener: &mut DirOpener<'_>) {
    claimed.retain(|claimed| {
        let is_known = known.iter().any(|dir| dir.key == claimed.identity.key);
        if !is_known {
            let why = "it is new, and a quorum is needed to register it".to_owned();
            opener.refuse(&claimed.path, known, why);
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
pub(crate) fn all_unusable(unusable: Vec<UnusableDir>) -> Failure {
    let mut failure = no_usable_dir();
    for UnusableDir { path, why, .. } in unusable {
        failure = failure.because(format!("{}: {why}", path.display()));
    }
    failure
}

/// The same for a start, after which `vsctl` cannot help.
fn cannot_start(config: &Config, unusable: Vec<UnusableDir>) -> Failure {
    let missing = unusable.iter().find(|dir| dir.id.is_some() && !dir.path.join(IDENTITY).exists());
    let Some(path) = missing.map(|dir| shell_quote_path(&dir.path)) else {
        return all_unusable(unusable);
    };

    let mut failure = all_unusable(unusable);
    if config.has_recorded_dirs() {
        let record = DiskRecord::path(&config.node.data_dir);
        failure = failure.because(format!(
            "if its disk has another mount point now, correct {}",
            record.display()
        ));
    }
    failure.hint(format!("mount its disk; to begin anew on an empty one, run `mkdir -p {path} && touch {path}/{IS_NEW}`"))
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

fn no_usable_dir() -> Failure {
    Failure::new(ErrorCode::DataDir, "no usable chunk directory")
}
