//! Runs the [rules for copies](vsd_core_engine::copies) on the real directories.

use std::{future::pending, sync::atomic::Ordering::Relaxed};

use tokio::{task::spawn_blocking, time::sleep};
use vs_core::{id::AssetId, sync::lock};
use vsd_core_engine::{
    copies::dirs::{Copies, DirView, LocalDirs, ReconcilerHost},
    storage::{
        ChunkKey, Disk, EngineReader, ReadOnlyReason, VerifiedChunk, WriteError, WriteOp,
        WriteOutcome,
    },
};

use super::dir_set::DirSet;

impl<D: Disk + 'static> LocalDirs for DirSet<D> {
    type Disk = D;

    fn copies(&self) -> Copies {
        self.topology().copies
    }

    fn views(&self) -> Vec<DirView> {
        self.placed().map(|(dir, place)| dir.view(place)).collect()
    }

    fn reader(&self, dir: usize) -> &EngineReader<D> {
        self[dir].reader()
    }

    fn may_spread(&self, asset: AssetId) -> bool {
        self.shared.policy.as_ref().is_none_or(|policy| policy.may_spread(asset))
    }

    async fn write(&self, dir: usize, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        let dir = &self[dir];
        tokio::select! {
            outcome = dir.write(op) => outcome,
            why = dir.wait_for_loss() => Err(WriteError::ReadOnly(ReadOnlyReason::Lost(why))),
        }
    }

    async fn wait_for_stall(&self, dir: usize) {
        let dir = &self[dir];
        dir.wait_for_stall().await;
        dir.counters.puts_given_up.fetch_add(1, Relaxed);
    }
}

impl<D: Disk + 'static> ReconcilerHost for DirSet<D> {
    fn retain_needed(&self, asset: AssetId, keys: &mut Vec<ChunkKey>) {
        if let Some(policy) = &self.shared.policy {
            policy.retain_needed(asset, keys);
        }
    }

    async fn read(&self, dir: usize, key: ChunkKey) -> Option<VerifiedChunk> {
        let source = &self[dir];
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
        let dir = &self[dir];
        let Some(permit) = dir.acquire_read().await else { return false };
        tokio::select! {
            checked = dir.check(permit, key) => checked.is_ok(),
            _ = dir.wait_for_loss() => false,
        }
    }

    async fn lock_deletes(&self) -> impl Send {
        let deleting = self.shared.deleting.write().await;
        if self.is_superseded() {
            // The caller is about to be cancelled, and its deletes must not outlast the lock.
            drop(deleting);
            return pending().await;
        }
        deleting
    }

    async fn throttle(&self, bytes: u64) {
        let Some(policy) = &self.shared.policy else { return };
        if bytes == 0 {
            return;
        }

        let now = self.shared.opened.elapsed();
        let wait = {
            let mut pace = lock(&self.shared.copy_pace);
            pace.set_rate(now, policy.copy_bytes_per_s());
            pace.reserve(now, bytes)
        };
        sleep(wait).await;
    }

    fn on_healed(&self, dir: usize) {
        self[dir].counters.healed.fetch_add(1, Relaxed);
    }
}
