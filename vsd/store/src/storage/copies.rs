//! Runs the [rules for copies](vsd_core_engine::copies) on the real directories.

use std::sync::atomic::Ordering::Relaxed;

use tokio::{task::spawn_blocking, time::sleep};
use vs_core::{id::AssetId, sync::lock};
use vsd_core_engine::{
    copies::dirs::{Copies, DirView, LocalDirs, ReconcilerHost},
    storage::{
        ChunkKey, Disk, EngineReader, ReadOnlyReason, VerifiedChunk, WriteError, WriteOp,
        WriteOutcome,
    },
};

use super::store::ChunkStore;

impl<D: Disk + 'static> LocalDirs for ChunkStore<D> {
    type Disk = D;

    fn copies(&self) -> Copies {
        self.topology().copies
    }

    fn views(&self) -> Vec<DirView> {
        let placed = self.dirs().iter().zip(&self.topology().places);
        placed.map(|(dir, place)| dir.view(place)).collect()
    }

    fn reader(&self, dir: usize) -> &EngineReader<D> {
        self.dirs()[dir].reader()
    }

    fn may_spread(&self, asset: AssetId) -> bool {
        self.policy.as_ref().is_none_or(|policy| policy.may_spread(asset))
    }

    async fn write(&self, dir: usize, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        let dir = &self.dirs()[dir];
        tokio::select! {
            outcome = dir.write(op) => outcome,
            why = dir.wait_for_loss() => Err(WriteError::ReadOnly(ReadOnlyReason::Lost(why))),
        }
    }

    async fn wait_for_stall(&self, dir: usize) {
        let dir = &self.dirs()[dir];
        dir.wait_for_stall().await;
        dir.counters.puts_given_up.fetch_add(1, Relaxed);
    }
}

impl<D: Disk + 'static> ReconcilerHost for ChunkStore<D> {
    fn retain_needed(&self, asset: AssetId, keys: &mut Vec<ChunkKey>) {
        if let Some(policy) = &self.policy {
            policy.retain_needed(asset, keys);
        }
    }

    async fn read(&self, dir: usize, key: ChunkKey) -> Option<VerifiedChunk> {
        let source = &self.dirs()[dir];
        source.wait_until_idle().await;
        let permit = source.acquire_read().await?;
        let bytes = tokio::select! {
            read = source.get(permit, key) => read.ok()?,
            _ = source.wait_for_loss() => return None,
        };

        let verified = spawn_blocking(move || VerifiedChunk::verify(bytes, key.hash)).await.ok()?;
        if verified.is_err() {
            // The check lists the copy as damaged.
            self.check(dir, key).await;
        }
        verified.ok()
    }

    async fn check(&self, dir: usize, key: ChunkKey) -> bool {
        let dir = &self.dirs()[dir];
        let Some(permit) = dir.acquire_read().await else { return false };
        tokio::select! {
            checked = dir.check(permit, key) => checked.is_ok(),
            _ = dir.wait_for_loss() => false,
        }
    }

    async fn lock_deletes(&self) -> impl Send {
        self.deleting.write().await
    }

    async fn throttle(&self, bytes: u64) {
        let Some(policy) = &self.policy else { return };
        if bytes == 0 {
            return;
        }

        let now = self.opened.elapsed();
        let wait = {
            let mut pace = lock(&self.copy_pace);
            pace.set_rate(now, policy.copy_bytes_per_s());
            pace.reserve(now, bytes)
        };
        sleep(wait).await;
    }

    fn on_healed(&self, dir: usize) {
        self.dirs()[dir].counters.healed.fetch_add(1, Relaxed);
    }
}
