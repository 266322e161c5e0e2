//! Reads the only copy of a file before an upload may end as its duplicate, because people wipe the
//! card next. A copy that cannot be read is marked, so the upload stores its own bytes instead.
//!
//! The read runs in a task of its own, so a client that times out and calls again finds it under way.

use std::{collections::BTreeSet, time::Duration};

use futures::{FutureExt, StreamExt, TryStreamExt, future, stream};
use tokio::time::Instant;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    state::ReplicaState,
    sync::lock,
};
use vsd_core_cluster::repair::margin::spare_members;
use vsd_core_engine::storage::ChunkKey;
use vsd_core_media::upload::stored_track::verify_asset;
use vsd_core_state::meta::{
    Command, TableError, View,
    table::{AssetRecord, TrackOptions},
};
use vsd_store::storage::store::ChunkStore;

use super::{running_proofs::RunningProof, sessions::Uploader};

/// For so long after a full read, one chunk from each directory is enough.
const FULL_READ_TTL: Duration = Duration::from_secs(86_400);
const PARALLEL_READS: usize = 4;
const READ_ATTEMPTS: usize = 4;

impl Uploader {
    /// Starts to read the stored copy of this content, or joins that read. Returns `None` if there is
    /// no copy, or if other nodes or a tier protect it.
    pub(super) async fn prove_duplicate(
        &self,
        content: &Hash,
        options: &TrackOptions,
    ) -> Result<Option<RunningProof>, Failure> {
        let state = self.meta().read().await?;
        let view = state.view();
        let Some(asset) = view.asset_with_content(content, options)? else { return Ok(None) };
        if !self.is_only_copy(&view, &asset)? || !view.is_reusable(&asset)? {
            return Ok(None);
        }

        let keys = stored_chunks(&view, &asset)?;
        let mut proofs = lock(&self.inner.duplicate_proofs);
        let running = proofs.running.entry(asset.id).or_insert_with(|| {
            let outcome = self.clone().run_proof(asset, keys).boxed().shared();
            tokio::spawn(self.inner.stop.clone().run_until_cancelled_owned(outcome.clone()));
            RunningProof { began: Instant::now(), outcome }
        });
        Ok(Some(running.clone()))
    }

    /// Whether neither other nodes nor a tier protect an asset.
    pub(super) fn is_only_copy(
        &self,
        view: &View<'_>,
        asset: &AssetRecord,
    ) -> Result<bool, Failure> {
        let layout = self.meta().layouts().get(view, asset.placement_epoch)?;
        let width = layout.map_or(1, |layout| layout.width());
        Ok(asset.tier().is_none() && spare_members(asset.scheme, width) == 0)
    }

    async fn run_proof(self, asset: AssetRecord, keys: Vec<ChunkKey>) -> Result<(), Failure> {
        let outcome = self.read_or_mark(&asset, keys).await;
        lock(&self.inner.duplicate_proofs).running.remove(&asset.id);
        outcome
    }

    async fn read_or_mark(&self, asset: &AssetRecord, keys: Vec<ChunkKey>) -> Result<(), Failure> {
        let store = self.host().store();
        if !is_on_this_node(store, &keys) {
            // Other nodes may have those chunks.
            return Box::pin(verify_asset(self.host(), asset)).await.map(drop);
        }

        let was_read = {
            let mut proofs = lock(&self.inner.duplicate_proofs);
            proofs.fully_read_at.retain(|_, at| at.elapsed() < FULL_READ_TTL);
            proofs.fully_read_at.contains_key(&asset.id)
        };
        if was_read && have_disks_answered(store, &keys).await? {
            return Ok(());
        }
        if are_all_intact(store, keys).await? {
            lock(&self.inner.duplicate_proofs).fully_read_at.insert(asset.id, Instant::now());
            return Ok(());
        }

        lock(&self.inner.duplicate_proofs).fully_read_at.remove(&asset.id);
        let mark = Command::AssetsUnreadable { assets: vec![asset.id], is_unreadable: true };
        self.meta().change_as_node(mark).await.map(drop)
    }
}

/// Lists the chunks that the video needs, which leaves out unfinished renditions.
pub(super) fn stored_chunks(
    view: &View<'_>,
    asset: &AssetRecord,
) -> Result<Vec<ChunkKey>, TableError> {
    let mut keys = Vec::new();
    for part in view.parts_of(asset) {
        let part = part?;
        if asset.tierable_tracks().any(|track| track.name == part.track) {
            keys.extend(part.chunks().map(|chunk| ChunkKey { asset: asset.id, hash: chunk.hash }));
        }
    }
    Ok(keys)
}

/// Whether this node has all these chunks, and knows of no damage. It touches no disk.
pub(super) fn is_on_this_node(store: &ChunkStore, keys: &[ChunkKey]) -> bool {
    keys.iter().all(|key| store.known_status(key) == ReplicaState::Stored)
}

/// Reads one chunk for each set of directories that holds some, which finds a disk that has died unnoticed.
pub(super) async fn have_disks_answered(
    store: &ChunkStore,
    keys: &[ChunkKey],
) -> Result<bool, Failure> {
    let mut seen = BTreeSet::new();
    let holders =
        |key: &ChunkKey| BTreeSet::from_iter(store.dirs_with(key).iter().map(|dir| dir.id()));
    let samples = keys.iter().copied().filter(|key| seen.insert(holders(key))).collect();
    are_all_intact(store, samples).await
}

/// Reads chunks from their devices, past the caches.
async fn are_all_intact(store: &ChunkStore, keys: Vec<ChunkKey>) -> Result<bool, Failure> {
    let reads = stream::iter(keys).map(|key| is_intact(store, key));
    reads.buffered(PARALLEL_READS).try_all(future::ready).await
}

/// Fails if the disk is too busy to tell, which is no reason to doubt the copy.
async fn is_intact(store: &ChunkStore, key: ChunkKey) -> Result<bool, Failure> {
    for _ in 0..READ_ATTEMPTS {
        match store.check_any_copy(&key).await {
            ReplicaState::Unknown => {}
            state => return Ok(state == ReplicaState::Stored),
        }
    }
    let what = "the disk is too busy to read the library's copy of this file";
    Err(Failure::new(ErrorCode::Busy, what).hint("keep the file, and try again later"))
}
