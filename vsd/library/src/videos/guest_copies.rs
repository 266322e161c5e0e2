//! Works out what a guest downloads of a video, and remembers it.
//!
//! A camera can hide data in any frame, so the whole file is read once before its first byte is sent. The result is kept in
//! memory and not in the metadata, because it depends on what this release recognises.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use futures::{FutureExt, TryStreamExt};
use tokio::{task::block_in_place, time::Instant};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    manifest::{Track, TrackKind},
};
use vsd_base::boxed;
use vsd_core_media::{
    clip::plan::clipped_streams,
    redact::{RedactError, Substitute, find_blanks},
};
use vsd_core_state::access::caller::Caller;

use super::{
    guest_copy_cache::{DownloadForecast, GuestCopy, Verdict},
    media::Media,
    reader::NodeReader,
    service::Library,
};

/// Part of the identity of a guest's copy. Raise it when the same file gives other bytes, so that no client resumes a download
/// with them.
const RULES_VERSION: u8 = 1;

/// How long the creation or the listing of links waits for checks, and how many bytes of files it may start to check.
const FORECAST_TIMEOUT: Duration = Duration::from_secs(5);
const FORECAST_BYTES_MAX: u64 = 1 << 30;

impl Media {
    /// Identifies the bytes of a guest's copy. A substitute changes with the tracks, although the original stays.
    pub(super) fn guest_copy_id(&self, original: &Track) -> Hash {
        let streams = self.presentation.iter().flat_map(clipped_streams);
        let tracks = streams.map(|stream| &stream.track).chain([original]);
        let hashes = tracks.flat_map(|track| track.sha256.0);
        Hash::of(&Vec::from_iter(hashes.chain([RULES_VERSION])))
    }

    /// Returns what a guest gets instead of the original. The first call waits until the file has been checked.
    pub(super) async fn guest_copy(self: &Arc<Self>, original: &Track) -> Result<Verdict, Failure> {
        let media = self.clone();
        let original = original.clone();

        // The check has a task of its own, so that it goes on when a guest stops waiting and tries again.
        let check = tokio::spawn(async move {
            let cache = &media.reader.guest_copies.cache;
            cache.try_get_with(media.guest_copy_id(&original), media.check(&original).boxed()).await
        });
        let checked =
            check.await.map_err(|panic| Failure::new(ErrorCode::Internal, panic.to_string()))?;
        checked.map_err(Arc::unwrap_or_clone)
    }

    async fn check(self: &Arc<Self>, original: &Track) -> Result<Verdict, Failure> {
        let _slot = self.reader.guest_copies.check_slots.acquire().await;

        let read = |range| {
            let blocks = self.read_file(original, range).try_collect::<Vec<_>>();
            blocks.map(|blocks| Ok(Bytes::from(blocks?.concat()))).boxed()
        };
        let why = match find_blanks(&original.codec, original.bytes, &read).await {
            Ok(blanks) => return Ok(Verdict::Allowed(Arc::new(GuestCopy::Redacted(blanks)))),
            Err(RedactError::Unreadable(failure)) => return Err(failure),
            Err(RedactError::Unrecognised(why)) => why,
        };

        let Ok(presentation) = self.playable() else {
            return Ok(Verdict::Refused(why));
        };
        let planned = Substitute::plan(presentation, |it| self.read(&it.track, it.bytes.clone()));
        match planned.await {
            Ok(substitute) => Ok(Verdict::Allowed(Arc::new(GuestCopy::Substitute(substitute)))),
            Err(RedactError::Unreadable(failure)) => Err(failure),
            Err(RedactError::Unrecognised(why)) => Ok(Verdict::Refused(why)),
        }
    }
}

/// Tells the owner of links what their guests will download, within one budget of time and of bytes.
#[derive(Debug)]
pub struct DownloadForecaster<'a> {
    library: &'a Library,
    reader: &'a Arc<NodeReader>,
    deadline: Instant,
    bytes_left: u64,
}

impl<'a> DownloadForecaster<'a> {
    pub fn new(library: &'a Library, reader: &'a Arc<NodeReader>) -> Self {
        Self {
            library,
            reader,
            deadline: Instant::now() + FORECAST_TIMEOUT,
            bytes_left: FORECAST_BYTES_MAX,
        }
    }

    /// Returns `None` for a video that has no file to download.
    #[boxed]
    pub async fn forecast(&mut self, caller: &Caller, video: VideoId) -> Option<DownloadForecast> {
        if Instant::now() >= self.deadline {
            return Some(DownloadForecast::Unknown);
        }
        let found = self.library.local().find_playable(caller, video).ok()?;
        let media = block_in_place(|| Media::open(self.library, self.reader, &found)).ok()?;
        let recording = media.recording().map(|recording| recording.as_original());
        let original = recording.as_ref().or(media.first(TrackKind::Original))?;

        if !self.reader.guest_copies.cache.contains_key(&media.guest_copy_id(original)) {
            let Some(bytes_left) = self.bytes_left.checked_sub(original.bytes) else {
                return Some(DownloadForecast::Unknown);
            };
            self.bytes_left = bytes_left;
        }

        Some(match tokio::time::timeout_at(self.deadline, media.guest_copy(original)).await {
            Ok(Ok(verdict)) => verdict.forecast(),
            Ok(Err(_)) | Err(_) => DownloadForecast::Unknown,
        })
    }
}
