//! Runs the real rules for copies on a node's simulated disks.

use std::{future::pending, sync::Arc, time::Duration};

use vs_core::{id::AssetId, limit::DISK_FULL_PERCENT};
use vsd_core_cluster::{cluster::MetaState, gc::needed::retain_needed};
use vsd_core_engine::{
    copies::{
        census::Census,
        dirs::{Copies, DirView, DiskId, LocalDirs, ReconcilerHost},
        reconcile::{Pass, Permissions},
    },
    storage::{ChunkKey, EngineReader, VerifiedChunk, WriteError, WriteOp, WriteOutcome},
    testing::disk::SimDisk,
};

use super::store::{READ_MAX, Store};

const PASS_INTERVAL: Duration = Duration::from_secs(2);

impl Store {
    pub(super) async fn keep_reconciling(self: Arc<Self>) {
        let permissions = Permissions { may_rebuild: true, may_gather: false };
        let mut census = Census::default();
        let mut pass = Pass::default();
        loop {
            census.update(&*self);
            if let Some(round) = pass.next_round(&*self, &census, permissions) {
                round.run(&*self).await;
            } else {
                pass = Pass::default();
                self.world.kernel.sleep(PASS_INTERVAL).await;
            }
        }
    }
}

impl LocalDirs for Store {
    type Disk = SimDisk;

    fn copies(&self) -> Copies {
        if self.world.shape().is_mirrored { Copies::Two } else { Copies::Unset }
    }

    fn views(&self) -> Vec<DirView> {
        let mut views = Vec::new();
        for dir in &self.dirs {
            let view =
                DirView::new(dir.id, DiskId(dir.drive), self.condition(dir), DISK_FULL_PERCENT);
            views.push(DirView {
                is_draining: self.machine.drives()[dir.drive].is_draining,
                ..view
            });
        }
        views
    }

    fn reader(&self, dir: usize) -> &EngineReader<SimDisk> {
        &self.dirs[dir].reader
    }

    fn may_spread(&self, _: AssetId) -> bool {
        self.world.shape().machines > 1
    }

    async fn write(&self, dir: usize, op: WriteOp) -> Result<WriteOutcome, WriteError> {
        let dir = &self.dirs[dir];
        let WriteOp::Delete(key) = op else { return dir.change(op).await };

        self.machine.drives()[dir.drive].dropping.insert(key);
        let outcome = dir.change(op).await?;
        let drive = &mut self.machine.drives()[dir.drive];
        drive.dropping.remove(&key);
        drive.dropped.insert(key);
        Ok(outcome)
    }

    /// A simulated disk is known to be slow before a write begins.
    async fn wait_for_stall(&self, _: usize) {
        pending().await
    }
}

impl ReconcilerHost for Store {
    fn retain_needed(&self, asset: AssetId, keys: &mut Vec<ChunkKey>) {
        let state = self.machine.kept().replica.snapshot();
        retain_needed(state.view(), self.node, asset, keys);
    }

    async fn read(&self, dir: usize, key: ChunkKey) -> Option<VerifiedChunk> {
        self.take_half(self.dirs[dir].drive, READ_MAX).await;
        VerifiedChunk::verify(self.reader(dir).get(&key).ok()?, key.hash).ok()
    }

    async fn check(&self, dir: usize, key: ChunkKey) -> bool {
        self.take_half(self.dirs[dir].drive, READ_MAX).await;
        self.reader(dir).check(&key).is_ok()
    }

    async fn lock_deletes(&self) -> impl Send {
        self.deleting.lock().await
    }

    async fn throttle(&self, _: u64) {
        self.random_pause().await;
    }

    fn on_healed(&self, dir: usize) {
        self.world.trace.say(|| format!("{} heals a copy in {}", self.node, self.dirs[dir].id));
    }
}
