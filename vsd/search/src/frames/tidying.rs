//! Frees the disk and the memory of what the frame index no longer needs.

use std::time::Instant;

use tokio::task::block_in_place;
use vs_core::sync::lock;

use super::index::FrameIndex;

/// After this many pauses of the job without a query, the model and the vectors leave the memory. That is five minutes.
const UNLOAD_AFTER_PAUSES: u32 = 60;

impl FrameIndex {
    /// Deletes the files of purged videos, and unloads what no query has needed for a while. Every node does this, because
    /// it may have been the keeper before.
    pub(crate) async fn keep_tidying(&self) {
        loop {
            let began = Instant::now();
            self.delete_purged().await;

            let idle = UNLOAD_AFTER_PAUSES * self.meta.timing().encode_retry;
            if lock(&self.searched_at).take_if(|at| at.elapsed() > idle).is_some() {
                *self.queries.lock().await = None;
                block_in_place(|| lock(&self.vectors).unload());
            }
            self.pause_after(began.elapsed()).await;
        }
    }

    pub(crate) async fn delete_purged(&self) {
        // The files are listed first, so that each is older than the catalog.
        let mut purged = block_in_place(|| lock(&self.fingerprints).kept());
        purged.extend(block_in_place(|| lock(&self.vectors).kept()));
        if purged.is_empty() {
            return;
        }
        let Ok((_, catalog)) = self.meta.catalog().await else { return };
        purged.retain(|asset| catalog.asset(*asset).is_none());
        drop(catalog);

        block_in_place(|| {
            for asset in purged {
                lock(&self.fingerprints).remove(asset);
                lock(&self.vectors).remove(asset);
            }
        });
    }
}
