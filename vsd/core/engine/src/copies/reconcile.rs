//! The reconciler brings the copies on a node's disks to what its configuration asks for.
//!
//! It works in *rounds* of a few videos, the most urgent first, and counts again before each. So new
//! damage does not wait for a rebuild that takes hours. A *pass* tries each video once, so one that
//! cannot be helped holds up no other. No progress is saved, since the indexes show what is left.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use futures::future::join_all;
use vs_core::id::AssetId;

use super::{
    census::{AssetCopies, Census, list_needed},
    dirs::{Copies, DirView, Holders, ReconcilerHost, fallback_dirs},
    plan::{AssetGoal, ChunkPlan},
    room::find_imbalance,
};
use crate::storage::{ChunkKey, Put, WriteOp, directories::WritePreference};

/// About how many chunks a round has. It reads all indexes once.
const ROUND_CHUNKS: u64 = 2_048;
/// How many chunks are copied at a time, and share an fsync.
const BATCH_CHUNKS: usize = 8;

/// The work that depends on the moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Permissions {
    /// False while an absent disk may still return.
    pub may_rebuild: bool,
    pub may_gather: bool,
}

/// Why an asset is reconciled, the most urgent reason first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Task {
    Heal,
    Rebuild,
    Drain,
    Trim,
    /// The asset moves to this directory, whose free space a mirror could not use otherwise.
    Balance(usize),
    Gather,
}

/// One attempt at all assets that need work.
#[derive(Debug, Default)]
pub struct Pass {
    tried: BTreeSet<(AssetId, Task)>,
}

impl Pass {
    /// Chooses the next assets and lists their chunks. Returns `None` at the end of the pass.
    pub fn next_round(
        &mut self,
        host: &impl ReconcilerHost,
        census: &Census,
        permissions: Permissions,
    ) -> Option<Round> {
        let triage = Triage::new(host, census, permissions);
        let mut due = Vec::new();
        for (asset, copies) in census.assets() {
            let task = triage.task_for(copies).filter(|task| !self.tried.contains(&(asset, *task)));
            due.extend(task.map(|task| (task, asset, copies.chunks)));
        }
        due.sort_unstable();

        let mut tasks = Vec::new();
        let mut chunks = 0;
        for (task, asset, asset_chunks) in due {
            if chunks >= ROUND_CHUNKS {
                break;
            }
            chunks += asset_chunks;
            tasks.push((asset, task));
        }
        self.tried.extend(&tasks);

        let keys = list_needed(host, &tasks.iter().map(|(asset, _)| *asset).collect());
        (!tasks.is_empty()).then_some(Round {
            tasks,
            keys,
            rebuilds: triage.rebuilds,
            spares_draining: triage.spares_draining,
        })
    }
}

/// Finds the task of each asset, without listing its chunks.
struct Triage {
    views: Vec<DirView>,
    copies: Copies,
    /// The draining directories that take the missing copies of a mirror.
    fallbacks: Vec<usize>,
    rebuilds: bool,
    gathers: bool,
    /// Whether a draining directory has another one on its own disk that takes copies.
    drains_within_disk: bool,
    spares_draining: bool,
    /// The directory that balancing fills, and about how many more chunks it should get.
    imbalance: Option<(usize, u64)>,
}

impl Triage {
    fn new(host: &impl ReconcilerHost, census: &Census, permissions: Permissions) -> Self {
        let views = host.views();
        let copies = host.copies();
        let fallbacks = fallback_dirs(&views, copies);
        let rebuilds = copies == Copies::Two && permissions.may_rebuild;
        let gathers = copies != Copies::Two && permissions.may_gather;

        let stats: Vec<_> =
            (0..views.len()).map(|dir| host.reader(dir).stats_with_space(None)).collect();
        let chunks: u64 = stats.iter().map(|stats| stats.chunks).sum();
        let bytes: u64 = stats.iter().map(|stats| stats.chunk_bytes).sum();
        let mean_chunk_bytes = (bytes / chunks.max(1)).max(1);
        let imbalance = if rebuilds { find_imbalance(&views) } else { None };
        let imbalance = imbalance.map(|(dir, bytes)| (dir, bytes / mean_chunk_bytes));

        // A new disk is the likeliest to fail, so the old one keeps all until all is copied. One disk may lack the room for that.
        let has_neighbour = |dir: &DirView| {
            views.iter().any(|other| other.takes_copies() && other.disk == dir.disk)
        };
        let drains_within_disk = views.iter().any(|view| view.is_draining && has_neighbour(view));
        let spares_draining =
            !drains_within_disk && census.assets().any(|(_, asset)| asset.needs_drain_copy);
        Self {
            views,
            copies,
            fallbacks,
            rebuilds,
            gathers,
            drains_within_disk,
            spares_draining,
            imbalance,
        }
    }

    fn task_for(&self, asset: &AssetCopies) -> Option<Task> {
        let can_add_copy =
            |view: &DirView| view.is_healthy() && asset.chunks_missing_on(view.disk) > 0;
        let has_other_disk = self.views.iter().any(|view| !view.is_draining && can_add_copy(view));
        let has_fallback = self.fallbacks.iter().any(|dir| can_add_copy(&self.views[*dir]));
        let can_drain = (asset.needs_drain_delete && !self.spares_draining)
            || (asset.needs_drain_copy && (has_other_disk || self.drains_within_disk));

        if asset.can_heal {
            Some(Task::Heal)
        } else if asset.is_degraded && self.rebuilds && (has_other_disk || has_fallback) {
            Some(Task::Rebuild)
        } else if can_drain {
            Some(Task::Drain)
        } else if asset.has_surplus && self.copies != Copies::Unset {
            Some(Task::Trim)
        } else if asset.is_scattered && self.gathers {
            Some(Task::Gather)
        } else {
            let (dir, chunks) = self.imbalance?;
            let missing = asset.chunks_missing_on(self.views[dir].disk);
            (1..=chunks).contains(&missing).then_some(Task::Balance(dir))
        }
    }
}

/// Some assets with their chunks.
#[derive(Debug)]
pub struct Round {
    tasks: Vec<(AssetId, Task)>,
    keys: BTreeMap<AssetId, Vec<ChunkKey>>,
    rebuilds: bool,
    spares_draining: bool,
}

impl Round {
    /// Makes the changes. Whatever fails is found again by the next pass.
    pub async fn run(self, host: &impl ReconcilerHost) {
        let mut imbalance_bytes = find_imbalance(&host.views()).map_or(0, |(_, bytes)| bytes);
        for (asset, task) in &self.tasks {
            let Some(keys) = self.keys.get(asset) else { continue };

            // A move of more than the imbalance would be undone by the next one.
            if let Task::Balance(dir) = task {
                let Some(left) = imbalance_bytes.checked_sub(bytes_missing_in(host, keys, *dir))
                else {
                    continue;
                };
                imbalance_bytes = left;
            }

            let mut goal = self.goal_for(host, keys, *task);
            for batch in keys.chunks(BATCH_CHUNKS) {
                // A directory that has refused a copy is left out, and the next one takes its place.
                while let Some(refusing) = reconcile_batch(host, batch, &goal).await {
                    goal.refusing.push(refusing);
                }
            }
        }
    }

    fn goal_for(&self, host: &impl ReconcilerHost, keys: &[ChunkKey], task: Task) -> AssetGoal {
        let views = host.views();
        let mut held_bytes = vec![0; views.len()];
        let mut asset_bytes = 0;
        for holders in keys.iter().map(|key| Holders::of(host, &views, key)) {
            asset_bytes += holders.bytes;
            holders.all().for_each(|dir| held_bytes[dir] += holders.bytes);
        }

        let mut order: Vec<_> = (0..views.len()).filter(|dir| views[*dir].keeps_copies()).collect();
        order.extend(fallback_dirs(&views, host.copies()));
        order.sort_by_key(|dir| Reverse((held_bytes[*dir], views[*dir].room_bytes)));

        // A move does not change this sum, so one that was interrupted goes on to the same disk.
        let room_for_asset = |dir: &usize| views[*dir].room_bytes + held_bytes[*dir];
        let destination = match task {
            Task::Balance(dir) => Some(dir),
            Task::Gather => order.iter().copied().max_by_key(room_for_asset),
            Task::Heal | Task::Rebuild | Task::Drain | Task::Trim => None,
        };
        let destination = destination.filter(|dir| room_for_asset(dir) >= asset_bytes);
        AssetGoal {
            copies: host.copies(),
            order,
            refusing: Vec::new(),
            destination,
            rebuilds: self.rebuilds,
            spares_draining: self.spares_draining,
        }
    }
}

fn bytes_missing_in(host: &impl ReconcilerHost, keys: &[ChunkKey], dir: usize) -> u64 {
    let views = host.views();
    let holders = keys.iter().map(|key| Holders::of(host, &views, key));
    holders.filter(|holders| !holders.intact.contains(&dir)).map(|holders| holders.bytes).sum()
}

/// Copies some chunks, and then deletes their surplus. Returns a directory that has refused a copy.
async fn reconcile_batch(
    host: &impl ReconcilerHost,
    keys: &[ChunkKey],
    goal: &AssetGoal,
) -> Option<usize> {
    let views = host.views();
    let mut changes = Vec::new();
    for key in keys {
        let holders = Holders::of(host, &views, key);
        let plan = ChunkPlan::new(&holders, &views, goal);
        if !plan.write.is_empty() || !plan.delete.is_empty() {
            changes.push(ChunkChange { key: *key, holders, plan });
        }
    }
    host.throttle(changes.iter().map(|change| change.holders.bytes).sum()).await;

    let written = join_all(changes.iter().map(|change| change.write_copies(host))).await;

    changes.retain(|change| !change.plan.delete.is_empty());
    if !changes.is_empty() {
        let _deleting = host.lock_deletes().await;
        join_all(changes.iter().map(|change| change.delete_surplus(host))).await;
    }
    written.into_iter().find_map(Result::err)
}

struct ChunkChange {
    key: ChunkKey,
    holders: Holders,
    plan: ChunkPlan,
}

impl ChunkChange {
    /// Fails with the directory that has refused its copy. A source that fails lists the damage itself.
    async fn write_copies(&self, host: &impl ReconcilerHost) -> Result<(), usize> {
        if self.plan.write.is_empty() {
            return Ok(());
        }

        for source in &self.holders.intact {
            let Some(chunk) = host.read(*source, self.key).await else { continue };
            for dir in &self.plan.write {
                // A healed copy replaces the damaged one, so a full disk takes it too.
                let heals = self.holders.damaged.contains(dir);
                let put = Put { frees_space: heals, ..Put::new(self.key.asset, chunk.clone()) };
                host.write(*dir, put.into()).await.map_err(|_| *dir)?;
                if heals {
                    host.on_healed(*dir);
                }
            }
            break;
        }
        Ok(())
    }

    async fn delete_surplus(&self, host: &impl ReconcilerHost) {
        for dir in &self.plan.keep {
            let is_intact = host.check(*dir, self.key).await;

            // A delete of garbage collection may still hang in a slow disk.
            let view = host.views()[*dir];
            let is_settled = view.is_reliable() && view.preference != WritePreference::Slow;
            if !is_intact || !is_settled || host.reader(*dir).is_suspect(&self.key) {
                return;
            }
        }

        for dir in &self.plan.delete {
            // The directory reports its own faults.
            let _ = host.write(*dir, WriteOp::Delete(self.key)).await;
        }
    }
}
