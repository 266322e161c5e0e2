//! Deletes this node's replicas that the cluster does not need. [`vsd_core_cluster::gc::planner`] decides;
//! here chunks are listed, metadata is read, and the store deletes.
//!
//! Invariants:
//! - DUR-2: decisions are made by linearizable reads only. Without a quorum nothing is deleted.
//! - JRN-2: a delete waits until the metadata journal has the state that decided on it.
//! - REC-3: the chunks of a video that only a given-up history has are kept.
//! - Deletes come in small groups, each followed by a pause as long as itself, so that a PUT waits
//!   for little more than its own fsync.
//! - It may be stopped at any moment: nothing of a pass is stored.

#[cfg(test)]
mod tests;

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use tokio_util::sync::CancellationToken;
use vs_core::{id::NodeId, unit::millis};
use vsd_base::metrics::{Metrics, Value};
use vsd_core_cluster::gc::{
    candidates::GcCandidates,
    journal_gate::deletable,
    needed::NodeRetention,
    planner::{GcPlanner, GcStep},
};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::{TableError, table::SettingName};
use vsd_meta::Meta;
use vsd_store::storage::{
    gc_fence::AssetWatch,
    store::{ChunkStore, GcStats},
};

use crate::journal::given_up::keeper::GivenUpKeeper;

/// How often the setting `drop.delay` is read.
const POLL: Duration = Duration::from_secs(1);

/// Runs garbage collection until it is dropped.
#[derive(Debug)]
pub struct GarbageCollector {
    counters: Arc<GcCounters>,
    stop: CancellationToken,
}

/// Counted since the start.
#[derive(Debug, Default)]
struct GcCounters {
    dropped: AtomicU64,
    dropped_bytes: AtomicU64,
    outdated: AtomicU64,
    failed: AtomicU64,
    passes: AtomicU64,
    pass_ms: AtomicU64,
}

impl GarbageCollector {
    /// Starts garbage collection of `store` in a task.
    pub fn start(
        meta: Meta,
        store: Arc<ChunkStore>,
        given_up: Arc<GivenUpKeeper>,
        node: NodeId,
    ) -> Self {
        let counters = Arc::<GcCounters>::default();
        let stop = CancellationToken::new();

        let supervisor = meta.supervisor().clone();
        let shared_counters = Arc::clone(&counters);
        let stopped = stop.clone();
        let start = move || {
            let task = GcTask {
                watch: store.watch_assets(),
                planner: GcPlanner::new(Duration::ZERO),
                candidates: GcCandidates::default(),
                meta: meta.clone(),
                store: store.clone(),
                given_up: given_up.clone(),
                node,
                began: Instant::now(),
                counters: shared_counters.clone(),
                decided_by: 0,
                sum: GcStats::default(),
                stop: stopped.clone(),
            };
            task.run()
        };
        tokio::spawn(stop.clone().run_until_cancelled_owned(supervisor.restarting("gc", start)));
        Self { counters, stop }
    }

    /// Adds the counters of garbage collection to `to`.
    pub fn metrics(&self, to: &mut Metrics) {
        let GcCounters { dropped, dropped_bytes, outdated, failed, passes, pass_ms } =
            &*self.counters;
        let of = |counter: &AtomicU64| counter.load(Relaxed);
        let counters = [
            ("dropped_total", "Unneeded copies deleted.", of(dropped)),
            ("dropped_bytes_total", "Bytes of unneeded copies deleted.", of(dropped_bytes)),
            (
                "kept_void_total",
                "Deletions skipped because a sender had newer metadata.",
                of(outdated),
            ),
            ("kept_failed_total", "Deletions that failed in a chunk directory.", of(failed)),
            ("passes_total", "Completed garbage collection passes.", of(passes)),
        ];
        for (name, help, value) in counters {
            to.total(&format!("sweep_{name}"), help, value);
        }

        let seconds = Value::Fraction(Duration::from_millis(of(pass_ms)).as_secs_f64());
        to.push(
            "sweep_pass_seconds",
            "Duration of the last pass, excluding waits.",
            Vec::new(),
            seconds,
        );
    }

    pub fn stop(&self) {
        self.stop.cancel();
    }
}

impl Drop for GarbageCollector {
    fn drop(&mut self) {
        self.stop();
    }
}

/// Why a pass ended early.
#[derive(Debug, thiserror::Error)]
enum GcError {
    #[error(transparent)]
    Tables(#[from] TableError),
    #[error("garbage collection was stopped")]
    Stopped,
}

struct GcTask {
    meta: Meta,
    store: Arc<ChunkStore>,
    given_up: Arc<GivenUpKeeper>,
    node: NodeId,
    began: Instant,
    planner: GcPlanner,
    candidates: GcCandidates,
    watch: AssetWatch,
    counters: Arc<GcCounters>,
    /// The last entry in the state by which the planner has last decided.
    decided_by: u64,
    /// The results of the current pass so far.
    sum: GcStats,
    stop: CancellationToken,
}

impl GcTask {
    async fn run(mut self) {
        loop {
            let step = self.planner.next_step(self.began.elapsed(), self.delay());
            self.record_finished_pass();
            match step {
                GcStep::Wait(wait) => {
                    self.watch.retain_only(&self.planner.tracked_assets());
                    self.meta.poller().sleep(wait.min(POLL)).await;
                }
                GcStep::List { after } => {
                    self.watch.retain_only(&self.planner.tracked_assets());
                    self.list(after.is_none()).await;
                }
                GcStep::QueryMetadata { assets } => {
                    self.watch.add(&assets);
                    self.decide().await;
                }
                GcStep::Delete { keys, decided_at_index: decided_at } => {
                    self.delete_unneeded(&keys, decided_at).await
                }
            }
        }
    }

    fn delay(&self) -> Duration {
        let delay = self.meta.stale().state.view().setting(SettingName::DropDelay);
        Duration::from_millis(delay.unwrap_or(SettingName::DropDelay.default_value()))
    }

    /// Gives the planner the next chunks that may be garbage.
    async fn list(&mut self, is_new_pass: bool) {
        let state = self.meta.local();
        let store = Arc::clone(&self.store);
        let node = self.node;
        let stop = self.stop.clone();

        // If this fails, the next pass looks at all assets.
        let mut candidates = std::mem::take(&mut self.candidates);
        let listed = tokio::task::spawn_blocking(move || {
            if is_new_pass {
                candidates
                    .begin_pass(&state, node, &store.asset_tallies(), || stop.is_cancelled())?;
            }
            let keys = candidates.next_slice(|assets| store.chunks_of(assets));
            Ok((candidates, keys))
        });

        match listed.await.unwrap_or(Err(GcError::Stopped)) {
            Ok((candidates, keys)) => {
                self.candidates = candidates;
                self.planner.add_listed(&keys, self.began.elapsed());
            }
            Err(error) => {
                tracing::warn!(%error, "garbage collection skipped");
                self.planner.abort_pass(self.began.elapsed());
            }
        }
    }

    /// Answers the planner's questions about the metadata from one state.
    async fn decide(&mut self) {
        let (state, index) = match self.meta.read_with_index().await {
            Ok(read) => read,
            Err(error) => {
                tracing::debug!(%error, "garbage collection skipped");
                return self.planner.abort_pass(self.began.elapsed());
            }
        };

        let Ok(decided_by) = state.applied() else {
            return self.planner.abort_pass(self.began.elapsed());
        };
        self.decided_by = decided_by;

        let node = self.node;
        let stop = self.stop.clone();
        let now = self.began.elapsed();
        // if the task panics, the new planner starts over
        let mut planner = std::mem::replace(&mut self.planner, GcPlanner::new(now));
        let planned = tokio::task::spawn_blocking(move || {
            let planned = NodeRetention::new(state.view(), node).map_err(GcError::from).and_then(
                |retention| {
                    let desired = |asset| {
                        if stop.is_cancelled() {
                            Err(GcError::Stopped)
                        } else {
                            Ok(retention.needed_chunks(asset)?)
                        }
                    };
                    planner.apply_needed_chunks(index, desired, now)
                },
            );
            (planner, planned)
        });

        match planned.await {
            Ok((planner, planned)) => {
                self.planner = planner;
                if let Err(error) = planned {
                    tracing::warn!(%error, "garbage collection skipped");
                    self.planner.abort_pass(self.began.elapsed());
                }
            }
            Err(ended) => tracing::error!(%ended, "garbage collection task failed; starting over"),
        }
    }

    async fn delete_unneeded(&mut self, keys: &[ChunkKey], decided_at: u64) {
        // What is held back here is found again by the next pass.
        let journaled = self.meta.flush_journal(self.decided_by).await;
        let mut keys = deletable(keys, &journaled, self.meta.local().view());
        self.given_up.retain_deletable(&mut keys);

        let began = Instant::now();
        let GcStats { dropped, dropped_bytes, outdated, failed } =
            self.store.delete_unneeded(&keys, decided_at).await;

        self.sum.dropped += dropped;
        self.sum.dropped_bytes += dropped_bytes;
        self.sum.outdated += outdated;
        self.sum.failed += failed;

        let of = &self.counters;
        let counts = [
            (&of.dropped, dropped),
            (&of.dropped_bytes, dropped_bytes),
            (&of.outdated, outdated),
            (&of.failed, failed),
        ];
        for (counter, more) in counts {
            counter.fetch_add(more, Relaxed);
        }

        // Pause for as long as the deletes took, so that PUTs get their turn.
        tokio::time::sleep(began.elapsed()).await;
    }

    /// Counts and logs a pass that has ended.
    fn record_finished_pass(&mut self) {
        let passes = self.planner.completed_passes();
        if self.counters.passes.swap(passes, Relaxed) == passes {
            return;
        }

        let ms = millis(self.planner.last_pass_duration());
        self.counters.pass_ms.store(ms, Relaxed);
        let GcStats { dropped, dropped_bytes, outdated, failed } = std::mem::take(&mut self.sum);
        if dropped > 0 {
            tracing::info!(
                copies = dropped,
                bytes = dropped_bytes,
                outdated,
                "garbage collection deleted chunks"
            );
        }
        if failed > 0 {
            tracing::warn!(
                copies = failed,
                "garbage collection could not delete chunks: slow or read-only directory"
            );
        }
    }
}
