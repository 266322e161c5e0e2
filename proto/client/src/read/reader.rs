//! Reads a video while the cluster moves its chunks or changes its redundancy.
//!
//! A [`VideoManifest`] is true when it is loaded. A change of scheme removes the parts of the old version at once, and data
//! moves to epochs and nodes that the manifest does not list. So when a part or a chunk cannot be read, the reader loads the
//! manifest again and retries with it.
//!
//! Invariants:
//! - A failed read costs at most one load and one retry, and is reported if there is no newer manifest.
//! - A manifest is only replaced by a newer one of the same asset, with the same bytes in the same segments.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{Epoch, NodeId},
    manifest::{ChunkRef, Part, PartRef, Track, TrackKind},
};

use super::video::VideoManifest;
use crate::connect::chunk::ChunkClient;

/// How long the manifest may take to load after a failed read. Elections take less.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads one video by its newest known manifest.
#[derive(Debug)]
pub struct VideoReader {
    manifest: Mutex<Arc<VideoManifest>>,
    /// Whether the manifest may come from a stale read.
    stale: bool,
    /// Held while the manifest is loaded, so that readers who fail together load it once.
    loading: tokio::sync::Mutex<()>,
}

impl VideoReader {
    #[must_use]
    pub fn new(manifest: VideoManifest, stale: bool) -> Self {
        Self {
            manifest: Mutex::new(Arc::new(manifest)),
            stale,
            loading: tokio::sync::Mutex::new(()),
        }
    }

    /// The newest known manifest.
    #[must_use]
    pub fn manifest(&self) -> Arc<VideoManifest> {
        self.manifest.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Part `no` of a track.
    ///
    /// # Errors
    /// As for [`VideoManifest::part`].
    pub async fn part(&self, track: &str, no: u32) -> Result<Part, Failure> {
        let manifest = self.manifest();
        match part(&manifest, track, no).await {
            Err(failure) if failure.code == ErrorCode::NotFound => {
                match self.newer_than(&manifest).await {
                    Some(newer) => part(&newer, track, no).await,
                    None => Err(failure),
                }
            }
            read => read,
        }
    }

    /// A chunk of a part, which may be of an earlier version.
    ///
    /// # Errors
    /// As for [`VideoManifest::chunk`].
    pub async fn chunk(
        &self,
        chunks: &ChunkClient,
        of: &Part,
        chunk: &ChunkRef,
    ) -> Result<Bytes, Failure> {
        let manifest = self.manifest();
        let failure = match manifest.chunk(chunks, of, chunk).await {
            Err(failure) => failure,
            read => return read,
        };
        let newer = self.newer_than(&manifest).await;
        let newest = newer.as_ref().unwrap_or(&manifest);
        if has_part(newest, of) {
            return match newer {
                Some(newer) => newer.chunk(chunks, of, chunk).await,
                None => Err(failure),
            };
        }
        match part(newest, &of.track, of.index).await {
            Ok(renewed) if renewed.segments == of.segments => {
                newest.chunk(chunks, &renewed, chunk).await
            }
            _ => Err(failure),
        }
    }

    /// Loads the manifest again, and returns it if chunks may be found elsewhere now.
    pub async fn reload(&self) -> Option<Arc<VideoManifest>> {
        let before = self.manifest();
        self.newer_than(&before).await
    }

    /// Updates the manifest and the states of nodes by a stale read.
    pub async fn refresh(&self, deadline: Duration) -> Option<Arc<VideoManifest>> {
        let loaded = self.manifest().reload(true, deadline).await.ok()?;
        self.replace_if_newer(loaded)
    }

    async fn newer_than(&self, known: &Arc<VideoManifest>) -> Option<Arc<VideoManifest>> {
        let _guard = self.loading.lock().await;
        if placement_differs(&self.manifest(), known) {
            return Some(self.manifest());
        }
        let loaded = match known.reload(self.stale, RELOAD_TIMEOUT).await {
            Err(_) if !self.stale => known.reload(true, RELOAD_TIMEOUT).await,
            loaded => loaded,
        };
        self.replace_if_newer(loaded.ok()?).filter(|current| placement_differs(current, known))
    }

    /// Replaces the manifest, unless the loaded one is older or of other bytes.
    fn replace_if_newer(&self, loaded: VideoManifest) -> Option<Arc<VideoManifest>> {
        let mut current = self.manifest.lock().unwrap_or_else(PoisonError::into_inner);
        let is_older =
            loaded.version < current.version || newest_epoch(&loaded) < newest_epoch(&current);
        if is_older || !has_same_bytes(&loaded, &current) {
            return None;
        }
        *current = Arc::new(loaded);
        Some(current.clone())
    }
}

async fn part(manifest: &VideoManifest, track: &str, no: u32) -> Result<Part, Failure> {
    let found = manifest
        .track(track)
        .ok_or_else(|| Failure::new(ErrorCode::NotFound, format!("no track `{track}`")))?;
    manifest.part(found, no).await
}

/// Whether the manifest has this very part, and not one of another version.
fn has_part(manifest: &VideoManifest, part: &Part) -> bool {
    let named =
        |track: &Track| track.parts.get(usize::try_from(part.index).ok()?).map(|named| named.hash);
    manifest.track(&part.track).and_then(named) == Some(part.encode().1)
}

fn newest_epoch(manifest: &VideoManifest) -> Option<Epoch> {
    manifest.layouts.last().map(|layout| layout.epoch)
}

/// Whether chunks may be on other nodes.
fn placement_differs(a: &VideoManifest, b: &VideoManifest) -> bool {
    let epochs = |manifest: &VideoManifest| {
        manifest.layouts.iter().map(|layout| layout.epoch).collect::<Vec<_>>()
    };
    let addrs = |manifest: &VideoManifest| {
        manifest
            .nodes
            .iter()
            .map(|(id, node)| (*id, node.addr.clone()))
            .collect::<HashMap<NodeId, String>>()
    };
    a.version != b.version || epochs(a) != epochs(b) || addrs(a) != addrs(b)
}

/// Tracks may come and go, but none has changed.
fn has_same_bytes(a: &VideoManifest, b: &VideoManifest) -> bool {
    let shape = |part: &PartRef| (part.first_segment, part.segments);
    let same = |a: &Track, b: &Track| {
        a.sha256 == b.sha256
            && a.bytes == b.bytes
            && a.parts.iter().map(shape).eq(b.parts.iter().map(shape))
    };
    // subtitles and posters are one segment, so no reader mixes two of them
    let mut long = b
        .tracks
        .iter()
        .filter(|track| !matches!(track.kind, TrackKind::Subtitle | TrackKind::Poster));
    a.asset == b.asset
        && long.all(|track| a.track(&track.name).is_none_or(|other| same(other, track)))
}
