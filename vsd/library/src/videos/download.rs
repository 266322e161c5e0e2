//! The file and the subtitles that a caller gets: the stored ones, or for a guest a copy without the place of recording.

use std::{ops::Range, sync::Arc};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
};
use vs_library::kept::Extent;
use vsd_core_media::location::{Blanks, NotesEraser, find_location, without_positions};
use vsd_core_state::access::caller::Caller;

use super::media::{ByteStream, Media};

/// A file of a video, as one caller gets it. It is as long as the stored one.
#[derive(Debug)]
pub struct Download<'a> {
    pub media: &'a Arc<Media>,
    pub track: &'a Track,
    blanks: Arc<Blanks>,
    /// The part of the track that is the file.
    pub extent: Extent,
}

impl<'a> Download<'a> {
    /// # Errors
    /// When the caller may not learn where the file was recorded, and that cannot be removed from it.
    pub async fn new(
        media: &'a Arc<Media>,
        track: &'a Track,
        caller: &Caller,
    ) -> Result<Self, Failure> {
        let extent = Extent { offset: 0, bytes: track.bytes, sha256: track.sha256 };

        // The recording of a stream has only what the node has put into it.
        let is_uploaded = track.kind == TrackKind::Original && media.recording().is_none();
        if !is_uploaded || caller.gets_location() {
            return Ok(Self { media, track, blanks: Arc::default(), extent });
        }

        let read = |range| async move {
            Ok(Bytes::from(media.read(track, range).try_collect::<Vec<_>>().await?.concat()))
        };
        let search =
            || async { find_location(&track.codec, track.bytes, read).await.map(Arc::new) };
        let blanks = media.location.get_or_try_init(search).await?.clone();
        Ok(Self { media, track, blanks, extent })
    }

    /// Returns a kept file, for a caller that gets the files of this video or pack.
    ///
    /// # Errors
    /// When the original is gone.
    pub fn of_kept(media: &'a Arc<Media>, extent: Extent) -> Result<Self, Failure> {
        let original =
            media.first(TrackKind::Original).filter(|track| extent.range().end <= track.bytes);
        let track =
            original.ok_or_else(|| Failure::new(ErrorCode::NotFound, "the file was replaced"))?;
        Ok(Self { media, track, blanks: Arc::default(), extent })
    }

    /// What tells these bytes from all others, for caches and for resumed downloads.
    pub fn version(&self) -> String {
        let sha256 = self.extent.sha256;
        if self.blanks.is_empty() {
            sha256.to_string()
        } else {
            format!("{sha256}-without-location")
        }
    }

    pub fn read(&self, range: Range<u64>) -> ByteStream {
        let blanks = self.blanks.clone();
        let range = range.start + self.extent.offset..range.end + self.extent.offset;
        let mut offset = range.start;
        let blank = move |stored: Bytes| {
            let bytes = blanks.apply(offset, stored);
            offset += bytes.len() as u64;
            bytes
        };
        self.media.read_file(self.track, range).map_ok(blank).boxed()
    }
}

impl Media {
    /// Reads whole fragments for a player. The frames of a camcorder may have its position.
    pub fn read_piece(
        self: &Arc<Self>,
        track: &Track,
        range: Range<u64>,
        caller: &Caller,
    ) -> ByteStream {
        let stored = self.read_fragments(track, range);
        if caller.gets_location() || track.kind != TrackKind::Video {
            return stored;
        }

        let mut eraser = NotesEraser::default();
        stored.map_ok(move |bytes| eraser.push(bytes)).boxed()
    }

    /// Reads subtitles as WebVTT. Those of a drone have its positions.
    pub async fn read_subtitles(
        self: &Arc<Self>,
        track: &Track,
        caller: &Caller,
    ) -> Result<Bytes, Failure> {
        let stored = self.read_whole(track).await?;
        Ok(if caller.gets_location() { stored } else { without_positions(stored) })
    }
}
