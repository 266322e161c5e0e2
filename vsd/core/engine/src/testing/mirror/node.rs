//! Several engines on simulated disks, as the host of the rules for copies. No call of it waits.

use std::{
    collections::BTreeSet,
    future::pending,
    pin::pin,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use futures::FutureExt;
use vs_core::{
    id::{AssetId, DirId},
    sync::lock,
};

use crate::{
    copies::{
        census::Census,
        dirs::{Copies, DirView, DiskId, LocalDirs, ReconcilerHost},
        reconcile::{Pass, Permissions},
        write::ChunkWriter,
    },
    storage::{
        ChunkKey, DirHealth, Disk, Engine, EngineConfig, EngineReader, VerifiedChunk, WriteError,
        WriteOp, WriteOutcome,
        format::{RECORD_HEADER_BYTES, file_name},
    },
    testing::disk::{SimDisk, SimRng, put},
};

/// A directory may fill its whole disk, so that sizes are easy to compare.
const FULL_PERCENT: u8 = 100;
/// The reconciler must come to rest within so many passes, unless a disk keeps failing.
const PASSES_MAX: usize = 4;

#[derive(Debug)]
pub struct ModelDir {
    pub device: SimDisk,
    pub is_lost: bool,
    pub is_draining: bool,
    disk: DiskId,
    engine: Mutex<Engine<SimDisk>>,
    reader: EngineReader<SimDisk>,
}

impl ModelDir {
    fn open(device: SimDisk, disk: DiskId, seed: u64) -> Self {
        let seed = vs_core::hash::Hash::of(&seed.to_le_bytes()).0;
        let config = EngineConfig {
            full_percent: FULL_PERCENT,
            reserve_bytes: 16 << 10,
            ..EngineConfig::new(DirId(1), seed)
        };
        let (engine, _) = Engine::open(device.clone(), config).expect("the disk works");
        Self {
            device,
            is_lost: false,
            is_draining: false,
            disk,
            reader: engine.reader(),
            engine: Mutex::new(engine),
        }
    }
}

#[derive(Debug)]
pub struct ModelNode {
    pub dirs: Vec<ModelDir>,
    pub copies: Copies,
    /// Whether chunks are placed by their hash, as earlier releases did.
    pub spreads: bool,
    pub permissions: Permissions,
    pub healed: AtomicU64,
    purged: BTreeSet<AssetId>,
    writer: ChunkWriter,
}

impl ModelNode {
    /// Makes a node with one directory on a disk of each size.
    #[must_use]
    pub fn new(copies: Copies, disk_bytes: &[u64]) -> Self {
        let mut node = Self {
            dirs: Vec::new(),
            copies,
            spreads: false,
            permissions: Permissions { may_rebuild: true, may_gather: false },
            healed: AtomicU64::new(0),
            purged: BTreeSet::new(),
            writer: ChunkWriter::default(),
        };
        disk_bytes.iter().enumerate().for_each(|(disk, bytes)| node.add_dir(disk, *bytes));
        node
    }

    pub fn add_dir(&mut self, disk: usize, bytes: u64) {
        let device = SimDisk::new();
        device.set_total_bytes(bytes);
        self.dirs.push(ModelDir::open(device, DiskId(disk), 0));
        self.writer = ChunkWriter::default();
    }

    /// Puts an empty directory of the same size in the place of one.
    pub fn replace_dir(&mut self, dir: usize) {
        let old = self.views()[dir];
        self.add_dir(old.disk.0, old.capacity_bytes);
        self.dirs.swap_remove(dir);
    }

    pub fn power_cycle(&mut self, rng: &mut SimRng) {
        for dir in &mut self.dirs {
            dir.device.power_cycle(rng);
            dir.device.clear_faults();
            *dir = ModelDir {
                is_draining: dir.is_draining,
                ..ModelDir::open(dir.device.clone(), dir.disk, rng.next_u64())
            };
        }
    }

    /// Stores a video of at most 256 chunks.
    ///
    /// # Errors
    /// When a PUT is refused.
    pub fn upload(
        &self,
        asset: u64,
        chunks: usize,
        chunk_bytes: usize,
    ) -> Result<Vec<ChunkKey>, WriteError> {
        let mut keys = Vec::new();
        for fill in (0..=u8::MAX).take(chunks) {
            let chunk = put(asset, vec![fill; chunk_bytes].into());
            keys.push(chunk.key());
            complete(self.writer.put(self, chunk))?;
        }
        Ok(keys)
    }

    /// Deletes a video from the directories that are there.
    pub fn purge(&mut self, asset: AssetId) {
        self.purged.insert(asset);
        for dir in self.dirs.iter().filter(|dir| !dir.is_lost) {
            let deletes: Vec<_> =
                dir.reader.chunks_of(&self.purged).into_iter().map(WriteOp::Delete).collect();
            lock(&dir.engine).write_batch(&deletes);
        }
    }

    pub fn flip_bit(&self, dir: usize, key: &ChunkKey) {
        let Some(location) = self.reader(dir).locate(key) else { return };
        let payload_at = usize::try_from(location.offset).unwrap_or(0) + RECORD_HEADER_BYTES;
        self.dirs[dir].device.flip_bit(&file_name(location.superblock), payload_at, 0);
    }

    /// Reads all copies, which lists the damaged ones.
    pub fn scrub(&self) {
        for dir in &self.dirs {
            for key in dir.reader.list(&(0..=u64::MAX), None, usize::MAX) {
                drop(dir.reader.check(&key));
            }
        }
    }

    #[must_use]
    pub fn census(&self) -> Census {
        let mut census = Census::default();
        census.update(self);
        census
    }

    /// Runs one round, and returns whether it had work.
    pub fn reconcile_once(&self) -> bool {
        let round = Pass::default().next_round(self, &self.census(), self.permissions);
        round.map(|round| complete(round.run(self))).is_some()
    }

    pub fn reconcile(&self) {
        for _ in 0..PASSES_MAX {
            if !self.reconcile_once() {
                return;
            }
        }
    }

    #[must_use]
    pub fn holders(&self, key: &ChunkKey) -> Vec<usize> {
        (0..self.dirs.len()).filter(|dir| self.reader(*dir).chunk_bytes(key).is_some()).collect()
    }

    #[must_use]
    pub fn disks_that_read(&self, key: &ChunkKey) -> usize {
        let readable = self.dirs.iter().filter(|dir| !dir.is_lost && dir.reader.get(key).is_ok());
        readable.map(|dir| dir.disk).collect::<BTreeSet<_>>().len()
    }
}

/// Polls a future that waits for nothing outside of itself.
fn complete<T>(future: impl Future<Output = T>) -> T {
    let mut future = pin!(future);
    loop {
        if let Some(output) = future.as_mut().now_or_never() {
            return output;
        }
    }
}

impl LocalDirs for ModelNode {
    type Disk = SimDisk;

    fn copies(&self) -> Copies {
        self.copies
    }

    fn views(&self) -> Vec<DirView> {
        let view = |(id, dir): (u64, &ModelDir)| {
            let health = DirHealth {
                is_slow: false,
                is_read_only: dir.reader.is_read_only(),
                space: dir.device.space().ok(),
            };
            DirView {
                is_lost: dir.is_lost,
                is_draining: dir.is_draining,
                ..DirView::new(DirId(id), dir.disk, health, FULL_PERCENT)
            }
        };
        (1..).zip(&self.dirs).map(view).collect()
    }

    fn reader(&self, dir: usize) -> &EngineReader<SimDisk> {
        &self.dirs[dir].reader
    }

    fn may_spread(&self, _: AssetId) -> bool {
        self.spreads
    }

    async fn write(&self, dir: usize, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        lock(&self.dirs[dir].engine).write_batch(&[op]).remove(0)
    }

    async fn wait_for_stall(&self, _: usize) {
        pending().await
    }
}

impl ReconcilerHost for ModelNode {
    fn retain_needed(&self, asset: AssetId, keys: &mut Vec<ChunkKey>) {
        if self.purged.contains(&asset) {
            keys.clear();
        }
    }

    async fn read(&self, dir: usize, key: ChunkKey) -> Option<VerifiedChunk> {
        VerifiedChunk::verify(self.reader(dir).get(&key).ok()?, key.hash).ok()
    }

    async fn check(&self, dir: usize, key: ChunkKey) -> bool {
        self.reader(dir).check(&key).is_ok()
    }

    async fn lock_deletes(&self) -> impl Send {}

    async fn throttle(&self, _: u64) {}

    fn on_healed(&self, _: usize) {
        self.healed.fetch_add(1, Relaxed);
    }
}
