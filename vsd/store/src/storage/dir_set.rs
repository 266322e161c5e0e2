//! The chunk directories of a node between two changes of its disks.
//!
//! A set never changes, so a directory's index in it stays valid for as long as the set is held. Adding,
//! draining or removing a disk makes a new set, which shares the directories that stay.

use std::{
    ops::Deref,
    path::PathBuf,
    sync::{Arc, Mutex},
    time::Instant,
};

use tokio::sync::RwLock;
use tokio_util::sync::CancellationToken;
use vs_core::{id::DirId, token_bucket::TokenBucket};
use vsd_base::{config::StorageConfig, system::wall_ms};
use vsd_core_engine::{copies::write::ChunkWriter, storage::Disk};

use super::{
    copy_policy::AssetPolicy,
    directory::Directory,
    disk::RealDisk,
    topology::{DirPlace, Topology},
};

/// A directory of this node that is not in use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnusableDir {
    pub path: PathBuf,
    /// The id of the directory that was at this path last.
    pub id: Option<DirId>,
    pub why: String,
}

/// The directories of a node, and what its configuration asks of them.
#[derive(Debug)]
pub struct Arrangement<D: Disk = RealDisk> {
    pub open: Vec<Arc<Directory<D>>>,
    pub unusable: Vec<UnusableDir>,
    pub topology: Topology,
    pub storage: StorageConfig,
}

impl<D: Disk> Arrangement<D> {
    /// Arranges directories that each have a disk, without a mirror.
    pub fn separate(dirs: Vec<Directory<D>>) -> Self {
        Self {
            topology: Topology::separate(dirs.len()),
            open: dirs.into_iter().map(Arc::new).collect(),
            unusable: Vec::new(),
            storage: StorageConfig::default(),
        }
    }
}

/// What all sets of one store have in common.
#[derive(Debug)]
pub(super) struct Shared {
    pub(super) policy: Option<Box<dyn AssetPolicy>>,
    /// Spaces out the batches of the reconciler, on a clock that starts at `opened`.
    pub(super) copy_pace: Mutex<TokenBucket>,
    pub(super) opened: Instant,
    /// Held by garbage collection, and while a copy is deleted because another directory has one.
    /// Together they could delete both copies of a chunk that is needed again.
    pub(super) deleting: RwLock<()>,
}

/// An [`Arrangement`] in use. It dereferences to the open directories.
#[derive(Debug)]
pub struct DirSet<D: Disk = RealDisk> {
    arrangement: Arrangement<D>,
    pub(super) writer: ChunkWriter,
    pub(super) made_ms: u64,
    /// Cancelled once the store has another set.
    pub(super) superseded: CancellationToken,
    pub(super) shared: Arc<Shared>,
}

impl<D: Disk> DirSet<D> {
    pub(super) fn new(arrangement: Arrangement<D>, shared: Arc<Shared>) -> Arc<Self> {
        Arc::new(Self {
            arrangement,
            writer: ChunkWriter::default(),
            made_ms: wall_ms(),
            superseded: CancellationToken::new(),
            shared,
        })
    }

    pub fn topology(&self) -> &Topology {
        &self.arrangement.topology
    }

    pub fn unusable(&self) -> &[UnusableDir] {
        &self.arrangement.unusable
    }

    /// Returns the configuration that these directories were arranged by.
    pub fn storage(&self) -> &StorageConfig {
        &self.arrangement.storage
    }

    /// Returns each open directory with its place among the disks.
    pub fn placed(&self) -> impl Iterator<Item = (&Arc<Directory<D>>, &DirPlace)> {
        self.iter().zip(&self.topology().places)
    }

    /// Returns the directories that are not being drained.
    pub(super) fn staying(&self) -> impl Iterator<Item = &Directory<D>> {
        self.placed().filter(|(_, place)| !place.is_draining).map(|(dir, _)| &**dir)
    }

    /// Whether this very directory is in the set. One that was opened again has the same id, but is another.
    pub fn holds(&self, dir: &Directory<D>) -> bool {
        self.iter().any(|own| std::ptr::eq(&raw const **own, dir))
    }

    pub fn is_superseded(&self) -> bool {
        self.superseded.is_cancelled()
    }

    /// Returns once the store has another set.
    pub async fn wait_until_superseded(&self) {
        self.superseded.cancelled().await;
    }
}

impl<D: Disk> Deref for DirSet<D> {
    type Target = [Arc<Directory<D>>];

    fn deref(&self) -> &Self::Target {
        &self.arrangement.open
    }
}
