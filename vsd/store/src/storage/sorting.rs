//! Moves the chunks that are read often to a node's fast disks, and others off them to make room.
//!
//! Invariant (DUR-2): the old copy is deleted only after the new one was read from its device. That
//! is one round later, so a reader who has found only the old copy still gets it.

use std::{
    path::{PathBuf, absolute},
    sync::{Arc, Mutex, atomic::Ordering::Relaxed},
    time::Duration,
};

use tokio::{
    task::block_in_place,
    time::{Instant, sleep, timeout},
};
use vs_core::sync::lock;
use vsd_base::boxed;
use vsd_core_engine::copies::dirs::ReconcilerHost;
use vsd_core_engine::storage::{
    ChunkKey, Put, VerifiedChunk, WriteOp, directories::WritePreference, heat::Heat,
};

use super::{dir_set::DirSet, directory::Directory, disk::RealDisk, store::ChunkStore};

/// At most about 25 MiB a second.
const MOVES_PER_ROUND: usize = 128;
/// Chunks of a fast disk that one round looks at for cold ones.
const LOOKS_PER_ROUND: usize = 4_096;
const HALF_LIFE: Duration = Duration::from_secs(86_400);
/// Sorting fills a disk to so many points below `storage.warn_percent`.
const MARGIN_PERCENT: u8 = 5;
const STEP_TIMEOUT: Duration = Duration::from_secs(10);

type Dir = Directory<RealDisk>;

struct Move<'a> {
    key: ChunkKey,
    from: &'a Dir,
    to: &'a Dir,
}

/// The disks of one speed.
struct Disks<'a> {
    dirs: Vec<&'a Dir>,
    /// What each still takes in this round.
    room_bytes: Vec<u64>,
}

struct Sorter<'a> {
    heat: &'a Mutex<Heat>,
    fast: Disks<'a>,
    slow: Disks<'a>,
    /// Where the search for cold chunks goes on, in each fast directory.
    cursors: Vec<Option<ChunkKey>>,
}

/// Runs for ever.
#[boxed]
pub async fn keep_sorting(store: Arc<ChunkStore>, interval: Duration) {
    store.keep_running(|dirs| sort(&store, dirs, interval)).await;
}

/// Runs for ever, unless the disks have only one speed.
async fn sort(store: &ChunkStore, dirs: Arc<DirSet>, interval: Duration) {
    let storage = dirs.storage();
    let is_among = |dir: &Dir, paths: &[PathBuf]| {
        paths.iter().any(|path| absolute(path).ok() == absolute(dir.path()).ok())
    };
    let (fast, mut slow): (Vec<_>, Vec<_>) =
        dirs.staying().partition(|dir| is_among(dir, &storage.ssd_dirs));
    slow.retain(|dir| storage.hdd_dirs.is_empty() || is_among(dir, &storage.hdd_dirs));
    if fast.is_empty() || slow.is_empty() {
        return;
    }

    let heat = store.heat.get_or_init(Mutex::default);
    let disks = |dirs| Disks { dirs, room_bytes: Vec::new() };
    let mut sorter =
        Sorter { heat, cursors: vec![None; fast.len()], fast: disks(fast), slow: disks(slow) };
    let mut cooled_at = Instant::now();
    loop {
        let moves =
            block_in_place(|| sorter.plan(storage.warn_percent.saturating_sub(MARGIN_PERCENT)));

        // A disk that fails reports that itself, and the chunk stays where it is.
        for planned in &moves {
            let _ = timeout(STEP_TIMEOUT, planned.copy()).await;
        }
        sleep(interval).await;
        for planned in &moves {
            let _deleting = dirs.lock_deletes().await;
            let is_done = timeout(STEP_TIMEOUT, planned.delete_old()).await == Ok(Some(()));
            store.sorted_chunks.fetch_add(is_done.into(), Relaxed);
        }

        if cooled_at.elapsed() > HALF_LIFE {
            lock(heat).cool();
            cooled_at = Instant::now();
        }
    }
}

impl<'a> Sorter<'a> {
    fn plan(&mut self, full_percent: u8) -> Vec<Move<'a>> {
        self.fast.measure(full_percent);
        self.slow.measure(full_percent);

        let hot = lock(self.heat).hot_chunks();
        let misplaced: Vec<_> = hot
            .into_iter()
            .filter_map(|key| Some((key, self.slow.holder(&key)?)))
            .take(MOVES_PER_ROUND)
            .collect();
        let mut moves: Vec<_> =
            misplaced.iter().filter_map(|(key, from)| self.fast.take(*key, from)).collect();

        // A cold chunk goes for each hot one that has found no room, which follows in a later round.
        for (from, cursor) in self.fast.dirs.iter().zip(&mut self.cursors) {
            if moves.len() == misplaced.len() {
                break;
            }
            let keys = from.reader().list(&(0..=u64::MAX), *cursor, LOOKS_PER_ROUND);
            *cursor = keys.get(LOOKS_PER_ROUND - 1).copied();

            let wanted = misplaced.len() - moves.len();
            let cold = keys.into_iter().filter(|key| lock(self.heat).is_cold(key));
            moves.extend(cold.filter_map(|key| self.slow.take(key, from)).take(wanted));
        }
        moves
    }
}

impl<'a> Disks<'a> {
    fn measure(&mut self, full_percent: u8) {
        let room = |dir: &&Dir| {
            let is_healthy = dir.write_preference().0 == WritePreference::Healthy;
            if is_healthy { dir.health().available_bytes(full_percent).unwrap_or(0) } else { 0 }
        };
        self.room_bytes = self.dirs.iter().map(room).collect();
    }

    fn holder(&self, key: &ChunkKey) -> Option<&'a Dir> {
        self.dirs.iter().copied().find(|dir| dir.reader().chunk_bytes(key).is_some())
    }

    /// Plans a move to the disk with the most room, if the chunk can be moved.
    fn take(&mut self, key: ChunkKey, from: &'a Dir) -> Option<Move<'a>> {
        let health = from.health();
        if health.is_slow || health.is_read_only || from.reader().is_known_damaged(&key) {
            return None;
        }
        // A restart has interrupted this move.
        if let Some(to) = self.holder(&key) {
            return Some(Move { key, from, to });
        }

        let (to, room_bytes) =
            self.dirs.iter().zip(&mut self.room_bytes).max_by_key(|(_, room)| **room)?;
        *room_bytes = room_bytes.checked_sub(from.reader().chunk_bytes(&key)?.into())?;
        Some(Move { key, from, to })
    }
}

impl Move<'_> {
    async fn copy(&self) -> Option<()> {
        let Self { key, from, to } = *self;
        from.wait_until_idle().await;
        let bytes = from.get(from.acquire_read().await?, key).await.ok()?;
        let chunk = block_in_place(|| VerifiedChunk::verify(bytes, key.hash)).ok()?;
        to.write(Put::new(key.asset, chunk).into()).await.ok().map(drop)
    }

    async fn delete_old(&self) -> Option<()> {
        let Self { key, from, to } = *self;
        to.check(to.acquire_read().await?, key).await.ok()?;

        // A delete of garbage collection may still hang in a slow disk.
        let health = to.health();
        if health.is_slow || health.is_read_only || to.reader().is_suspect(&key) {
            return None;
        }
        from.write(WriteOp::Delete(key)).await.ok().map(drop)
    }
}
