//! Stores a new chunk on one disk or on two.
//!
//! A video stays on the disks that have most of it, so a dead disk costs only its own videos. A new
//! video goes to the disks with the most room, which fills a mirror of unequal disks completely.
//! Hashing would leave the largest disk partly empty.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, VecDeque},
    sync::Mutex,
};

use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, Either, select},
    stream::FuturesUnordered,
};
use vs_core::{id::AssetId, sync::lock};

use super::dirs::{Copies, DirView, DiskId, LocalDirs};
use crate::storage::{
    ChunkKey, Put, ReadOnlyReason, WriteError, WriteOutcome,
    directories::{DirCandidate, WritePreference, rank_dirs},
};

/// How many assets keep their first choice. That is more than are written at a time.
const REMEMBERED_ASSETS_MAX: usize = 256;

type WriteResult = Result<WriteOutcome, WriteError>;

/// Chooses the directories of new chunks, and writes them.
#[derive(Debug, Default)]
pub struct ChunkWriter {
    /// The directories by their room when each recent asset began. Its first PUTs race, and would
    /// otherwise choose differently.
    first_choices: Mutex<VecDeque<(AssetId, Vec<usize>)>>,
    /// The recent assets of which a mirror has acknowledged a chunk with one copy.
    degraded: Mutex<VecDeque<AssetId>>,
}

/// A directory that a PUT may try.
#[derive(Clone, Copy, Debug)]
struct Target {
    dir: usize,
    disk: DiskId,
    is_slow: bool,
    /// Whether the directory has other chunks of a video that is kept together. If so, the PUT
    /// waits for it even if it stalls.
    is_home: bool,
    is_draining: bool,
}

enum Progress<'a> {
    Ended(WriteResult),
    /// The write goes on, while the next directory is tried.
    Stalled(BoxFuture<'a, WriteResult>),
}

impl ChunkWriter {
    /// Stores a chunk durably on as many disks as are configured, or on the only one that works.
    ///
    /// # Errors
    /// When no directory takes it, or when a mirror has room for only one copy.
    pub async fn put(&self, dirs: &impl LocalDirs, put: Put) -> WriteResult {
        let wanted = dirs.copies().count();
        let mut untried = self.rank(dirs, &put.key());
        let mut draining: Vec<_> = untried.extract_if(.., |target| target.is_draining).collect();
        let mut writes = FuturesUnordered::new();
        let mut answers = Answers::default();
        let mut awaited: Vec<Target> = Vec::new();

        while answers.disks.len() < wanted {
            let mut covered = answers.disks.clone();
            covered.extend(awaited.iter().map(|target| target.disk));
            let next = untried.iter().position(|target| !covered.contains(&target.disk));
            if let Some(next) = next
                && covered.len() < wanted
            {
                let target = untried.remove(next);
                let may_give_up = !target.is_home && untried.iter().any(|other| !other.is_slow);
                writes.push(begin_write(dirs, target, put.clone(), may_give_up).boxed());
                awaited.push(target);
                continue;
            }

            let Some((target, progress)) = writes.next().await else {
                // A mirror falls back on a draining disk once the others have failed. A full disk
                // has not failed, and a drain that made up for it would never end.
                if dirs.copies() != Copies::Two || draining.is_empty() || answers.has_full_disk() {
                    break;
                }
                untried = std::mem::take(&mut draining);
                continue;
            };
            awaited.retain(|other| other.dir != target.dir);
            match progress {
                Progress::Ended(result) => answers.add(target.disk, result),
                Progress::Stalled(write) => {
                    writes.push(write.map(move |result| (target, Progress::Ended(result))).boxed());
                }
            }
        }

        let is_short = answers.disks.len() < wanted;
        let outcome = answers.conclude(wanted)?;
        if is_short && !self.has_fallen_short(put.asset) {
            let mut degraded = lock(&self.degraded);
            degraded.push_front(put.asset);
            degraded.truncate(REMEMBERED_ASSETS_MAX);
        }
        Ok(outcome)
    }

    /// Whether a chunk of this recent asset was acknowledged with fewer copies than are configured.
    pub fn has_fallen_short(&self, asset: AssetId) -> bool {
        lock(&self.degraded).contains(&asset)
    }

    /// Lists the directories in the order in which they are tried.
    fn rank(&self, dirs: &impl LocalDirs, key: &ChunkKey) -> Vec<Target> {
        let views = dirs.views();
        let stays_together =
            views.len() > 1 && (dirs.copies() == Copies::Two || !dirs.may_spread(key.asset));
        let held: Vec<_> =
            (0..views.len()).map(|dir| dirs.reader(dir).asset_tally(key.asset).chunks).collect();

        let mut targets = Vec::new();
        let mut candidates = Vec::new();
        for (dir, view) in views.iter().enumerate() {
            let is_home = stays_together && held[dir] > 0;
            let is_slow = view.preference == WritePreference::Slow;
            let preference = match view.preference {
                WritePreference::Slow if !is_home => WritePreference::Slow,
                _ if dirs.reader(dir).chunk_bytes(key).is_some() => WritePreference::HasChunk,
                WritePreference::Slow => WritePreference::Healthy,
                other => other,
            };
            let is_draining = view.is_draining;
            targets.push(Target { dir, disk: view.disk, is_slow, is_home, is_draining });
            candidates.push(DirCandidate {
                dir: view.id,
                preference,
                capacity_bytes: view.capacity_bytes,
            });
        }

        let mut order = if stays_together {
            let mut order = self.first_choice(key.asset, &views);
            order.sort_by_key(|dir| (candidates[*dir].preference, Reverse(held[*dir])));
            order
        } else {
            rank_dirs(key, &candidates)
        };
        order.retain(|dir| !views[*dir].is_lost);
        order.into_iter().map(|dir| targets[dir]).collect()
    }

    fn first_choice(&self, asset: AssetId, views: &[DirView]) -> Vec<usize> {
        let mut choices = lock(&self.first_choices);
        if let Some((_, order)) = choices.iter().find(|(known, _)| *known == asset) {
            return order.clone();
        }

        // Among equals, the directories take turns.
        let mut order: Vec<_> = (0..views.len()).collect();
        order.rotate_left(usize::try_from(asset.0 % views.len() as u64).unwrap_or(0));
        order.sort_by_key(|dir| Reverse(views[*dir].room_bytes));

        choices.push_front((asset, order.clone()));
        choices.truncate(REMEMBERED_ASSETS_MAX);
        order
    }
}

async fn begin_write(
    dirs: &impl LocalDirs,
    target: Target,
    put: Put,
    may_give_up: bool,
) -> (Target, Progress<'_>) {
    let write = dirs.write(target.dir, put.into()).boxed();
    if !may_give_up {
        return (target, Progress::Ended(write.await));
    }

    match select(write, dirs.wait_for_stall(target.dir).boxed()).await {
        Either::Left((result, _)) => (target, Progress::Ended(result)),
        Either::Right(((), write)) => (target, Progress::Stalled(write)),
    }
}

/// What the directories have answered to one PUT.
#[derive(Default)]
struct Answers {
    /// The disks on which the chunk is durable.
    disks: BTreeSet<DiskId>,
    is_created: bool,
    errors: Vec<(DiskId, WriteError)>,
}

impl Answers {
    fn add(&mut self, disk: DiskId, result: WriteResult) {
        match result {
            Ok(outcome) => {
                self.disks.insert(disk);
                self.is_created |= outcome == WriteOutcome::Created;
            }
            Err(error) => self.errors.push((disk, error)),
        }
    }

    fn has_full_disk(&self) -> bool {
        self.errors
            .iter()
            .any(|(disk, error)| matches!(error, WriteError::Full) && !self.disks.contains(disk))
    }

    fn conclude(mut self, wanted: usize) -> WriteResult {
        self.errors.retain(|(disk, _)| !self.disks.contains(disk));
        let most_telling =
            self.errors.into_iter().map(|(_, error)| error).min_by_key(|error| match error {
                WriteError::Full => 0,
                WriteError::Io(_) => 1,
                WriteError::ReadOnly(_) => 2,
            });

        match most_telling {
            // A full mirror must not turn into a plain store.
            Some(WriteError::Full) if self.disks.len() < wanted => Err(WriteError::Full),
            error if self.disks.is_empty() => {
                Err(error.unwrap_or(WriteError::ReadOnly(ReadOnlyReason::Stopped)))
            }
            _ if self.is_created => Ok(WriteOutcome::Created),
            _ => Ok(WriteOutcome::AlreadyDurable),
        }
    }
}
