//! The file, the frames and the subtitles that a caller gets: the stored ones, or for a guest only their recognised parts.

use std::{ops::Range, sync::Arc};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
};
use vs_library::kept::Extent;
use vsd_core_media::{
    packaging::retime::Retimer,
    redact::{
        FragmentRedactor, RedactError, Substitute, SubstitutePart, redacted_init, without_telemetry,
    },
};
use vsd_core_state::access::caller::Caller;

use super::{
    guest_copy_cache::{GuestCopy, Verdict},
    media::{ByteStream, Media},
};

/// A file of a video, as one caller gets it.
#[derive(Debug)]
pub struct Download<'a> {
    pub media: &'a Arc<Media>,
    pub track: &'a Track,
    /// The part of the track that is the file.
    extent: Extent,
    /// What a guest gets instead of the stored bytes.
    guest_copy: Option<Arc<GuestCopy>>,
}

impl<'a> Download<'a> {
    /// For a guest, this waits until the original has been checked.
    ///
    /// # Errors
    /// When the caller is a guest, the original cannot be redacted, and there are no tracks for a substitute.
    pub async fn new(
        media: &'a Arc<Media>,
        track: &'a Track,
        caller: &Caller,
    ) -> Result<Self, Failure> {
        let extent = Extent { offset: 0, bytes: track.bytes, sha256: track.sha256 };
        if track.kind != TrackKind::Original || caller.gets_location() {
            return Ok(Self { media, track, extent, guest_copy: None });
        }

        let guest_copy = match media.guest_copy(track).await? {
            Verdict::Refused(why) => return Err(RedactError::Unrecognised(why).into_failure()),
            Verdict::Allowed(copy) if copy.is_identical() => None,
            Verdict::Allowed(copy) => Some(copy),
        };
        Ok(Self { media, track, extent, guest_copy })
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
        Ok(Self { media, track, extent, guest_copy: None })
    }

    /// What tells these bytes from all others, for caches and for resumed downloads.
    pub fn version(&self) -> String {
        match self.guest_copy {
            Some(_) => self.media.guest_copy_id(self.track).to_string(),
            None => self.extent.sha256.to_string(),
        }
    }

    /// Returns the length of the file.
    pub fn bytes(&self) -> u64 {
        self.substitute().map_or(self.extent.bytes, Substitute::bytes)
    }

    /// Returns ffprobe's name of the file's format.
    pub fn container(&self) -> &str {
        if self.substitute().is_some() { "mov" } else { &self.track.codec }
    }

    /// Returns the name to save the file under. That of a substitute says what it is.
    pub fn file_name(&self, stored_name: &str) -> String {
        if self.substitute().is_none() {
            return stored_name.to_owned();
        }
        let stem = stored_name.rsplit_once('.').map_or(stored_name, |(stem, _)| stem);
        format!("{stem} (substitute).mp4")
    }

    fn substitute(&self) -> Option<&Substitute> {
        self.guest_copy.as_deref()?.substitute()
    }

    pub fn read(&self, range: Range<u64>) -> ByteStream {
        let Some(copy) = self.guest_copy.clone() else {
            let range = range.start + self.extent.offset..range.end + self.extent.offset;
            return self.media.read_file(self.track, range);
        };
        let Some(substitute) = copy.substitute() else {
            return blanked(self.media.read_file(self.track, range.clone()), range.start, copy);
        };

        let media = self.media.clone();
        let tracks = substitute.tracks().to_vec();
        let parts = stream::iter(substitute.parts(range));
        let read = move |part| match part {
            SubstitutePart::Header(bytes) => stream::iter([Ok(bytes)]).boxed(),
            SubstitutePart::Frames { track, in_track, start } => {
                blanked(media.read(&tracks[track], in_track), start, copy.clone())
            }
        };
        parts.flat_map(read).boxed()
    }
}

/// Overwrites the blanks of a guest's copy in bytes that begin at `offset`.
fn blanked(stored: ByteStream, mut offset: u64, copy: Arc<GuestCopy>) -> ByteStream {
    let blank = move |stored: Bytes| {
        let bytes = copy.blanks().apply(offset, stored);
        offset += bytes.len() as u64;
        bytes
    };
    stored.map_ok(blank).boxed()
}

/// Returns the init segment of a track for a player.
///
/// # Errors
/// When the caller is a guest, and the segment cannot be redacted.
pub fn init_for(track: &Track, caller: &Caller) -> Result<Bytes, Failure> {
    let (_, init) = Retimer::new(&track.init);
    if caller.gets_location() { Ok(init) } else { redacted_init(init) }
}

/// Returns whole stored fragments of a track as the caller may get them. A camera's frames may contain its position.
///
/// # Errors
/// When the caller is a guest, and the track's init segment is damaged.
pub fn fragments_for(
    stored: ByteStream,
    track: &Track,
    caller: &Caller,
) -> Result<ByteStream, Failure> {
    let redactor = if caller.gets_location() { None } else { FragmentRedactor::new(&track.init)? };
    let Some(mut redactor) = redactor else { return Ok(stored) };

    let redact = move |bytes: Result<Bytes, Failure>| {
        Ok::<_, Failure>(stream::iter(redactor.push(&bytes?)?).map(Ok))
    };
    Ok(stored.map(redact).try_flatten().boxed())
}

impl Media {
    /// Reads subtitles as WebVTT. Those of a drone or a dashcam have its positions.
    pub async fn read_subtitles(
        self: &Arc<Self>,
        track: &Track,
        caller: &Caller,
    ) -> Result<Bytes, Failure> {
        let stored = self.read_whole(track).await?;
        Ok(if caller.gets_location() { stored } else { without_telemetry(&stored) })
    }
}
