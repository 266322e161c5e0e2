//! A machine: its disks, its process, and what is kept after the process ends.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex, MutexGuard},
    time::Duration,
};

use bytes::Bytes;
use uuid::Uuid;
use vs_core::{
    id::{DirId, NodeId, UploadId},
    sync::lock,
};
use vsd_core_engine::{
    maintenance,
    storage::{ChunkKey, EngineReader, Location},
    testing::disk::SimDisk,
};

use crate::{kernel::ProcessId, node::Node, replica::Replica};

/// The disk of a data directory.
#[derive(Debug)]
pub struct Drive {
    pub disk: SimDisk,
    /// Differs from the disk that it replaced.
    pub key: Uuid,
    /// The directory's id, once it has one.
    pub dir: Option<DirId>,
    /// A reader of the drive's contents as they were when it was last in use. All of them are durable.
    pub reader: Option<EngineReader<SimDisk>>,
    /// Chunks that are stored but were unreadable or withheld at the last open, and since when.
    pub hidden: BTreeMap<ChunkKey, Duration>,
    /// Damaged records. A replica is damaged while it is one of them.
    rotten: BTreeMap<Record, Rot>,
    /// Replicas with an unanswered gc delete.
    pub dropping: BTreeSet<ChunkKey>,
    /// Replicas that were deleted and not written again. They may reappear for a while after a
    /// failed fsync.
    pub dropped: BTreeSet<ChunkKey>,
    /// Checked and repaired since its last fault.
    pub repaired: bool,
    /// Whether the drive is unmounted. It keeps its contents.
    pub is_away: bool,
    pub is_draining: bool,
    /// Additional delay of each call.
    pub slow: Duration,
    /// The saved maintenance state, and the damaged chunks.
    pub saved_maintenance: Option<(Vec<ChunkKey>, maintenance::MaintenanceCheckpoint)>,
    /// How often it was opened. Each time has its own random seed.
    pub opened: u64,
}

impl Drive {
    /// Whether everything on it is readable without delay.
    pub(crate) fn is_sound(&self) -> bool {
        let mut reads = true;
        self.disk.with_faults(|faults| {
            reads = faults.read_errno.is_none() && faults.read_fails_after.is_none()
        });
        reads && self.slow.is_zero() && self.hidden.is_empty()
    }

    #[must_use]
    pub fn new(key: Uuid, bytes: u64) -> Self {
        let disk = SimDisk::new();
        disk.set_total_bytes(bytes);
        Self {
            disk,
            key,
            dir: None,
            reader: None,
            hidden: BTreeMap::new(),
            rotten: BTreeMap::new(),
            dropping: BTreeSet::new(),
            dropped: BTreeSet::new(),
            repaired: false,
            is_away: false,
            is_draining: false,
            slow: Duration::ZERO,
            saved_maintenance: None,
            opened: 0,
        }
    }

    /// Whether its index lists a replica.
    #[must_use]
    pub fn lists(&self, key: &ChunkKey) -> bool {
        self.reader.as_ref().is_some_and(|reader| reader.chunk_bytes(key).is_some())
    }

    /// Whether it has an intact replica.
    #[must_use]
    pub fn has(&self, key: &ChunkKey) -> bool {
        self.lists(key) && self.rot(key).is_none()
    }

    /// Whether it has an intact replica that will also exist after the next start.
    #[must_use]
    pub fn is_sure(&self, key: &ChunkKey) -> bool {
        let suspect = self.reader.as_ref().is_some_and(|reader| reader.is_suspect(key));
        self.has(key) && !suspect && !self.is_away && !self.dropping.contains(key)
    }

    /// The damage of a replica.
    #[must_use]
    pub fn rot(&self, key: &ChunkKey) -> Option<Rot> {
        let location = self.reader.as_ref()?.locate(key)?;
        self.rotten.get(&record(&location)).copied()
    }

    /// When a replica was last damaged, even if it is gone.
    #[must_use]
    pub fn rotted_at(&self, key: &ChunkKey) -> Option<Duration> {
        self.rotten.values().filter(|rot| rot.key == *key).map(|rot| rot.at).max()
    }

    /// Whether some ranges are unreadable.
    #[must_use]
    pub fn is_unreadable(&self) -> bool {
        self.rotten.values().any(|rot| rot.kind == RotKind::Unreadable)
    }

    /// Unreadable ranges are readable again.
    pub(crate) fn reads_again(&mut self) {
        self.rotten.retain(|_, rot| rot.kind != RotKind::Unreadable);
    }

    pub(crate) fn rots(&mut self, location: &Location, rot: Rot) {
        self.rotten.insert(record(location), rot);
    }
}

/// A record's superblock, offset and sequence.
type Record = (u32, u64, u64);

fn record(location: &Location) -> Record {
    (location.superblock, location.offset, location.sequence)
}

/// The damage of a replica.
#[derive(Clone, Copy, Debug)]
pub struct Rot {
    pub key: ChunkKey,
    pub at: Duration,
    pub kind: RotKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RotKind {
    Flipped,
    /// Damaged on the device, but still intact in the page cache.
    FlippedBelowCache,
    /// Until the disk is repaired.
    Unreadable,
}

/// A node's data besides chunks.
#[derive(Debug)]
pub struct Kept {
    /// Drawn before it joined.
    pub key: Uuid,
    pub id: Option<NodeId>,
    pub replica: Replica,
    /// An older state, to which a power cut may return.
    pub flushed: Replica,
    pub spool: BTreeMap<UploadId, Bytes>,
}

#[derive(Debug)]
pub struct Machine {
    pub at: usize,
    pub zone: String,
    pub journal_disk: SimDisk,
    drives: Mutex<Vec<Drive>>,
    kept: Mutex<Kept>,
    node: Mutex<Option<Arc<Node>>>,
    /// The running process, also before the node is a member.
    process: Mutex<Option<ProcessId>>,
    power: Mutex<Power>,
}

#[derive(Debug, Clone, Copy)]
struct Power {
    on: bool,
    /// The machine is not used any more.
    retired: bool,
}

impl Machine {
    pub(crate) fn new(
        at: usize,
        zone: String,
        key: Uuid,
        drives: Vec<Drive>,
        replica: Replica,
    ) -> Self {
        let kept =
            Kept { key, id: None, flushed: replica.clone(), replica, spool: BTreeMap::new() };
        Self {
            at,
            zone,
            journal_disk: SimDisk::new(),
            drives: Mutex::new(drives),
            kept: Mutex::new(kept),
            node: Mutex::new(None),
            process: Mutex::new(None),
            power: Mutex::new(Power { on: true, retired: false }),
        }
    }

    pub fn drives(&self) -> MutexGuard<'_, Vec<Drive>> {
        lock(&self.drives)
    }

    pub fn kept(&self) -> MutexGuard<'_, Kept> {
        lock(&self.kept)
    }

    /// The running node, if any.
    #[must_use]
    pub fn node(&self) -> Option<Arc<Node>> {
        lock(&self.node).clone()
    }

    pub(crate) fn set_node(&self, node: Option<Arc<Node>>) {
        let before = std::mem::replace(&mut *lock(&self.node), node);
        drop(before);
    }

    /// Returns the previous process.
    pub(crate) fn set_process(&self, process: Option<ProcessId>) -> Option<ProcessId> {
        std::mem::replace(&mut *lock(&self.process), process)
    }

    #[must_use]
    pub fn is_powered(&self) -> bool {
        lock(&self.power).on
    }

    pub(crate) fn set_power(&self, on: bool) {
        lock(&self.power).on = on;
    }

    #[must_use]
    pub fn is_retired(&self) -> bool {
        lock(&self.power).retired
    }

    pub(crate) fn retire(&self) {
        lock(&self.power).retired = true;
    }

    /// The node's id once it has joined.
    #[must_use]
    pub fn id(&self) -> Option<NodeId> {
        self.kept().id
    }

    /// The advertised address.
    #[must_use]
    pub fn addr(&self) -> String {
        format!("m{}", self.at)
    }

    /// Whether one of its writers is in the middle of a change.
    #[must_use]
    pub fn writes(&self) -> bool {
        self.node().is_some_and(|node| node.store().is_some_and(|store| store.writes()))
    }

    /// Whether any of its disks has an intact replica.
    #[must_use]
    pub fn has(&self, key: &ChunkKey) -> bool {
        self.drives().iter().any(|drive| drive.has(key))
    }

    /// Whether one of its disks holds an undamaged replica, but does not serve it now.
    #[must_use]
    pub fn hides(&self, key: &ChunkKey) -> bool {
        self.drives()
            .iter()
            .any(|drive| drive.hidden.contains_key(key) && drive.rotted_at(key).is_none())
    }

    /// Since when a disk holds a replica without serving it.
    #[must_use]
    pub fn hidden_at(&self, key: &ChunkKey) -> Option<Duration> {
        self.drives().iter().filter_map(|drive| drive.hidden.get(key).copied()).max()
    }

    /// When a replica was last damaged.
    #[must_use]
    pub fn rotted_at(&self, key: &ChunkKey) -> Option<Duration> {
        self.drives().iter().filter_map(|drive| drive.rotted_at(key)).max()
    }

    /// Whether any of its disks lists a replica.
    #[must_use]
    pub fn lists(&self, key: &ChunkKey) -> bool {
        self.drives().iter().any(|drive| drive.lists(key))
    }
}

/// The machine with this address.
#[must_use]
pub fn machine_at(addr: &str) -> Option<usize> {
    addr.strip_prefix('m')?.parse().ok()
}
