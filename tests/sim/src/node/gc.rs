//! Garbage collection of a node: the real decisions, with linearizable reads.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use vs_core::id::AssetId;
use vsd_core_cluster::{
    cluster::MetaState,
    gc::{
        candidates::GcCandidates,
        journal_gate::deletable,
        needed::NodeRetention,
        planner::{GcPlanner, GcStep},
    },
};
use vsd_core_engine::storage::{ChunkKey, ChunkTally};
use vsd_core_state::meta::table::SettingName;

use super::Node;
use crate::invariant::jrn;

/// How often it checks for work.
const POLL: Duration = Duration::from_secs(1);

impl Node {
    pub(super) async fn run_gc(self: Arc<Self>) {
        let mut planner = GcPlanner::new(self.kernel().now());
        let mut candidates = GcCandidates::default();
        let mut watched: BTreeSet<AssetId> = BTreeSet::new();

        loop {
            let delay = self.snapshot().view().setting(SettingName::DropDelay);
            let delay =
                Duration::from_millis(delay.unwrap_or(SettingName::DropDelay.default_value()));
            match planner.next_step(self.kernel().now(), delay) {
                GcStep::Wait(wait) => {
                    self.keep_watching(&mut watched, &planner);
                    self.kernel().sleep(wait.min(POLL)).await;
                }
                GcStep::List { after } => {
                    self.keep_watching(&mut watched, &planner);
                    let keys = self.next_slice(&mut candidates, after.is_none());
                    planner.add_listed(&keys, self.kernel().now());
                }
                GcStep::QueryMetadata { assets } => {
                    if let Some(store) = self.store() {
                        store.guard(|guard| guard.track(assets.iter().copied()));
                    }
                    watched.extend(assets);
                    self.ask(&mut planner).await;
                }
                GcStep::Delete { keys, decided_at_index: decided_at } => {
                    let Some(store) = self.store() else { continue };
                    let keys = self.behind_journal(keys);
                    store.random_pause().await;
                    for (key, outcome) in store.delete_garbage(&keys, decided_at).await {
                        self.say(|| {
                            format!(
                                "gc of {} {} as of {decided_at}: {outcome:?}",
                                key.asset,
                                key.hash.short()
                            )
                        });
                    }
                }
            }
        }
    }

    /// Returns the chunks that the metadata journal lets go.
    fn behind_journal(&self, keys: Vec<ChunkKey>) -> Vec<ChunkKey> {
        let Some(mut journal) = self.journal() else { return keys };
        let journaled = journal.flush(&self.replica(), &self.world.log);
        let keys = deletable(&keys, &journaled, self.snapshot().view());
        jrn::deleting(&self.world, &journal, self.id, &keys);
        keys
    }

    fn keep_watching(&self, watched: &mut BTreeSet<AssetId>, planner: &GcPlanner) {
        let keep = planner.tracked_assets();
        if let Some(store) = self.store() {
            store.guard(|guard| guard.untrack(watched.difference(&keep).copied()));
        }
        watched.retain(|asset| keep.contains(asset));
    }

    fn next_slice(&self, candidates: &mut GcCandidates, is_new_pass: bool) -> Vec<ChunkKey> {
        let all = self.store().map(|store| store.list()).unwrap_or_default();
        if is_new_pass {
            let mut stored = BTreeMap::<AssetId, ChunkTally>::new();
            for key in &all {
                stored.entry(key.asset).or_default().add(&key.hash);
            }
            if candidates.begin_pass(&self.snapshot(), self.id, &stored, || false).is_err() {
                *candidates = GcCandidates::default();
            }
        }
        candidates.next_slice(|assets| {
            all.iter().copied().filter(|key| assets.contains(&key.asset)).collect()
        })
    }

    async fn ask(&self, planner: &mut GcPlanner) {
        let Ok((state, index)) = self.read_at().await else {
            return planner.abort_pass(self.kernel().now());
        };
        let now = self.kernel().now();
        let answered = NodeRetention::new(state.view(), self.id).and_then(|keeper| {
            planner.apply_needed_chunks(index, |asset| keeper.needed_chunks(asset), now)
        });
        if answered.is_err() {
            planner.abort_pass(now);
        }
    }
}
