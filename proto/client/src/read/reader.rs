//! Reads a video while the cluster moves its chunks or changes its redundancy.
//!
//! A [`VideoManifest`] is true when it is loaded. A change of scheme removes the parts of the old
//! version at once, and data moves to epochs and nodes that the manifest does not list. So when a
//! part or a chunk cannot be read, the reader loads the manifest again and retries with it.
//!
//! Invariants:
//! - A failed read costs at most one load and one retry, and is reported if there is no newer
//!   manifest.
//! - A manifest is only replaced by a newer one of the same asset.
//! - Parts of a track are read only while it has the bytes and the segments that it had at first.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use futures::future::BoxFuture;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{Epoch, NodeId},
    manifest::{ChunkRef, Part, PartRef, Track, TrackKind},
    sync::lock,
};

use super::video::VideoManifest;
use crate::connect::chunk::ChunkClient;

/// How long the manifest may take to load after a failed read. Elections take less.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads one video by its newest known manifest.
#[derive(Debug)]
pub struct VideoReader {
    manifest: Mutex<Arc<VideoManifest>>,
    /// The manifest that the reader was made with.
    first: Arc<VideoManifest>,
    /// Whether the manifest may come from a stale read.
    stale: bool,
    /// Held while the manifest is loaded, so that readers who fail together load it once.
    loading: tokio::sync::Mutex<()>,
}

impl VideoReader {
    #[must_use]
    pub fn new(manifest: VideoManifest, stale: bool) -> Self {
        let first = Arc::new(manifest);
        Self {
            manifest: Mutex::new(first.clone()),
            first,
            stale,
            loading: tokio::sync::Mutex::new(()),
        }
    }

    /// The newest known manifest.
    #[must_use]
    pub fn manifest(&self) -> Arc<VideoManifest> {
        lock(&self.manifest).clone()
    }

    /// Part `no` of a track.
    ///
    /// # Errors
    /// As for [`VideoManifest::part`], and `Conflict` when the track was made anew meanwhile.
    #[inline(never)]
    pub fn part<'a>(&'a self, track: &'a str, no: u32) -> BoxFuture<'a, Result<Part, Failure>> {
        Box::pin(async move {
            let manifest = self.manifest();
            match self.part_in(&manifest, track, no).await {
                Err(failure) if failure.code == ErrorCode::NotFound => {
                    match self.newer_than(&manifest).await {
                        Some(newer) => self.part_in(&newer, track, no).await,
                        None => Err(failure),
                    }
                }
                read => read,
            }
        })
    }

    /// A chunk of a part, which may be of an earlier version.
    ///
    /// # Errors
    /// As for [`VideoManifest::chunk`].
    #[inline(never)]
    pub fn chunk<'a>(
        &'a self,
        chunks: &'a ChunkClient,
        of: &'a Part,
        chunk: &'a ChunkRef,
    ) -> BoxFuture<'a, Result<Bytes, Failure>> {
        Box::pin(async move {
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

            // The part is of an earlier version. Its successor serves if it has the same segments.
            match self.part_in(newest, &of.track, of.index).await {
                Ok(renewed) if renewed.segments == of.segments => {
                    newest.chunk(chunks, &renewed, chunk).await
                }
                _ => Err(failure),
            }
        })
    }

    /// Loads the manifest again, and returns it if chunks may be found elsewhere now.
    #[inline(never)]
    pub fn reload(&self) -> BoxFuture<'_, Option<Arc<VideoManifest>>> {
        Box::pin(async move {
            let before = self.manifest();
            self.newer_than(&before).await
        })
    }

    /// Updates the manifest and the states of nodes by a stale read.
    #[inline(never)]
    pub fn refresh(&self, deadline: Duration) -> BoxFuture<'_, Option<Arc<VideoManifest>>> {
        Box::pin(async move {
            let loaded = self.manifest().reload(true, deadline).await.ok()?;
            self.replace_if_newer(loaded)
        })
    }

    /// A manifest that places chunks differently from `known`, if there is one.
    async fn newer_than(&self, known: &Arc<VideoManifest>) -> Option<Arc<VideoManifest>> {
        let _guard = self.loading.lock().await;
        // Another reader may have loaded it while this one waited for the lock.
        if placement_differs(&self.manifest(), known) {
            return Some(self.manifest());
        }

        let loaded = match known.reload(self.stale, RELOAD_TIMEOUT).await {
            Err(_) if !self.stale => known.reload(true, RELOAD_TIMEOUT).await,
            loaded => loaded,
        };
        self.replace_if_newer(loaded.ok()?).filter(|current| placement_differs(current, known))
    }

    /// Replaces the manifest, unless the loaded one is older or of another asset.
    fn replace_if_newer(&self, loaded: VideoManifest) -> Option<Arc<VideoManifest>> {
        let mut current = lock(&self.manifest);
        let is_older =
            loaded.version < current.version || newest_epoch(&loaded) < newest_epoch(&current);
        if is_older || loaded.asset != current.asset {
            return None;
        }
        *current = Arc::new(loaded);
        Some(current.clone())
    }

    async fn part_in(
        &self,
        manifest: &VideoManifest,
        name: &str,
        no: u32,
    ) -> Result<Part, Failure> {
        // A stream is read as it was when the reader was made.
        let is_same_stream =
            self.first.video.stream().is_open() && manifest.version == self.first.version;
        let manifest = if is_same_stream { &self.first } else { manifest };

        let track = manifest.any_track(name).ok_or_else(|| {
            Failure::new(ErrorCode::NotFound, format!("track `{name}` not found"))
        })?;

        if self.first.any_track(name).is_some_and(|first| !can_continue(first, track)) {
            let what = format!("track {name} was regenerated while it was being read");
            return Err(Failure::new(ErrorCode::Conflict, what).hint("run the command again"));
        }
        manifest.part(track, no).await
    }
}

/// Whether the manifest has this very part, and not one of another version.
fn has_part(manifest: &VideoManifest, part: &Part) -> bool {
    let named =
        |track: &Track| track.parts.get(usize::try_from(part.index).ok()?).map(|named| named.hash);
    manifest.any_track(&part.track).and_then(named) == Some(part.encode().1)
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

/// Whether somebody who has begun to read the track `first` may go on with `now`.
fn can_continue(first: &Track, now: &Track) -> bool {
    // Subtitles and posters may change: they are one segment, so no reader mixes two versions.
    if matches!(now.kind, TrackKind::Subtitle | TrackKind::Poster) {
        return true;
    }

    let shape = |part: &PartRef| (part.first_segment, part.segments);
    first.sha256 == now.sha256
        && first.bytes == now.bytes
        && first.parts.iter().map(shape).eq(now.parts.iter().map(shape))
}
