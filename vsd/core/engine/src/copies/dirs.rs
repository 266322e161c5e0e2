//! The chunk directories of a node, as the rules for copies see them. Each is named by its index.

use std::collections::BTreeSet;

use vs_core::id::{AssetId, DirId};

use crate::storage::{
    ChunkKey, DirHealth, Disk, EngineReader, VerifiedChunk, WriteError, WriteOp, WriteOutcome,
    directories::WritePreference,
};

/// The setting `storage.copies`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Copies {
    /// One copy is written. A second one stays, because a configuration can get lost.
    #[default]
    Unset,
    One,
    Two,
}

impl Copies {
    /// Returns the number of disks that a chunk belongs on.
    #[must_use]
    pub fn count(self) -> usize {
        if self == Self::Two { 2 } else { 1 }
    }
}

/// What fails as a whole. Directories with the same number are on the same disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DiskId(pub usize);

/// The state of one directory at one moment.
#[derive(Clone, Copy, Debug)]
pub struct DirView {
    pub id: DirId,
    pub disk: DiskId,
    pub preference: WritePreference,
    pub capacity_bytes: u64,
    /// How many more bytes of chunks it takes.
    pub room_bytes: u64,
    pub is_read_only: bool,
    /// Whether the directory's chunks are unreadable.
    pub is_lost: bool,
    /// Whether the directory is being emptied, and so accepts chunks only as a [fallback](fallback_dirs).
    pub is_draining: bool,
}

impl DirView {
    /// Describes a directory that is neither lost nor draining.
    #[must_use]
    pub fn new(id: DirId, disk: DiskId, health: DirHealth, full_percent: u8) -> Self {
        Self {
            id,
            disk,
            preference: health.write_preference(full_percent),
            capacity_bytes: health.space.map_or(0, |space| space.total),
            room_bytes: health.available_bytes(full_percent).unwrap_or(0),
            is_read_only: health.is_read_only,
            is_lost: false,
            is_draining: false,
        }
    }

    /// Whether the directory's intact copies count. After a failed fsync, they may be gone at the next start.
    #[must_use]
    pub fn is_reliable(&self) -> bool {
        !self.is_lost && !self.is_read_only
    }

    /// Whether copies may stay here.
    #[must_use]
    pub fn keeps_copies(&self) -> bool {
        self.is_reliable() && !self.is_draining
    }

    pub(super) fn is_healthy(&self) -> bool {
        self.is_reliable() && self.preference == WritePreference::Healthy
    }

    pub(super) fn takes_copies(&self) -> bool {
        self.is_healthy() && !self.is_draining
    }
}

/// Returns the draining directories that a mirror needs, because fewer than two other disks work.
/// Redundancy outranks a planned removal, so they take copies until another disk can.
#[must_use]
pub fn fallback_dirs(views: &[DirView], copies: Copies) -> Vec<usize> {
    let staying: BTreeSet<_> =
        views.iter().filter(|view| view.keeps_copies()).map(|view| view.disk).collect();
    if copies != Copies::Two || staying.len() >= copies.count() {
        return Vec::new();
    }

    let adds_disk = |view: &DirView| view.is_reliable() && !staying.contains(&view.disk);
    (0..views.len()).filter(|dir| adds_disk(&views[*dir])).collect()
}

/// What a PUT needs of a node's directories.
pub trait LocalDirs: Sync {
    type Disk: Disk;

    fn copies(&self) -> Copies;

    /// Describes all directories, without a call on a disk.
    fn views(&self) -> Vec<DirView>;

    fn reader(&self, dir: usize) -> &EngineReader<Self::Disk>;

    /// Whether other nodes protect this asset, so that its chunks may use all disks for throughput.
    fn may_spread(&self, asset: AssetId) -> bool;

    /// Makes a change durable.
    fn write(
        &self,
        dir: usize,
        op: WriteOp,
    ) -> impl Future<Output = Result<WriteOutcome, WriteError>> + Send;

    /// Completes once a PUT should stop waiting for this directory.
    fn wait_for_stall(&self, dir: usize) -> impl Future<Output = ()> + Send;
}

/// What the reconciler needs beyond that.
pub trait ReconcilerHost: LocalDirs {
    /// Removes the chunks that only wait for garbage collection. Uncertain ones stay.
    fn retain_needed(&self, asset: AssetId, keys: &mut Vec<ChunkKey>);

    /// Reads a copy, and checks its hash.
    fn read(&self, dir: usize, key: ChunkKey)
    -> impl Future<Output = Option<VerifiedChunk>> + Send;

    /// Reads a copy from the device, and returns whether it is intact.
    fn check(&self, dir: usize, key: ChunkKey) -> impl Future<Output = bool> + Send;

    /// Keeps all others from deleting until the result is dropped. Together they could delete both
    /// copies of a chunk.
    fn lock_deletes(&self) -> impl Future<Output = impl Send> + Send;

    /// Waits until the rate limit allows this many more bytes.
    fn throttle(&self, bytes: u64) -> impl Future<Output = ()> + Send;

    /// Counts a damaged copy that was rewritten.
    fn on_healed(&self, dir: usize);
}

/// The directories that list one chunk.
#[derive(Clone, Debug, Default)]
pub(super) struct Holders {
    pub(super) intact: Vec<usize>,
    /// The directories whose copy is damaged, or may be gone at the next start.
    pub(super) damaged: Vec<usize>,
    /// How many lost directories list it too.
    pub(super) lost: usize,
    pub(super) bytes: u64,
}

impl Holders {
    pub(super) fn of(dirs: &impl LocalDirs, views: &[DirView], key: &ChunkKey) -> Self {
        let mut holders = Self::default();
        for (dir, view) in views.iter().enumerate() {
            let reader = dirs.reader(dir);
            let Some(bytes) = reader.chunk_bytes(key) else { continue };

            holders.bytes = bytes.into();
            if view.is_lost {
                holders.lost += 1;
            } else if reader.is_known_damaged(key) || reader.is_suspect(key) {
                holders.damaged.push(dir);
            } else {
                holders.intact.push(dir);
            }
        }
        holders
    }

    pub(super) fn all(&self) -> impl Iterator<Item = usize> {
        self.intact.iter().chain(&self.damaged).copied()
    }

    /// Returns the disks with an intact copy, among the directories that `is_counted` accepts.
    pub(super) fn disks(
        &self,
        views: &[DirView],
        is_counted: fn(&DirView) -> bool,
    ) -> BTreeSet<DiskId> {
        let intact = self.intact.iter().map(|dir| &views[*dir]);
        intact.filter(|view| is_counted(view)).map(|view| view.disk).collect()
    }
}
