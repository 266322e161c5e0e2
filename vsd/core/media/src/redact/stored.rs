//! Redacts the stored tracks that a guest plays. Their containers are ours, but their frames are the camera's.

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    media::{
        boxes::{find, find_in_visual_entry},
        mp4::{Fragment, Header, Mp4Piece, Splitter},
    },
};

use super::{
    blanks::{BlanksBuilder, offset_in},
    error::RedactError,
    units::{FrameFormat, NalCodec},
};

/// Returns the format of a stored track's frames, and redacts its init segment. Returns `None` for a codec without NAL units.
pub(super) fn redact_init(init: &[u8], blanks: &mut BlanksBuilder) -> Option<FrameFormat> {
    let trak = [b"moov", b"trak"].into_iter().try_fold(init, find)?;
    [(b"avcC", NalCodec::H264), (b"hvcC", NalCodec::Hevc)].into_iter().find_map(|(kind, codec)| {
        let config = find_in_visual_entry(trak, kind)?;
        FrameFormat::redact_config(codec, offset_in(init, config), config, blanks)
    })
}

/// Returns the init segment of a stored track as a guest gets it.
///
/// # Errors
/// When it contains more unrecognised data than can be blanked.
pub fn redacted_init(init: Bytes) -> Result<Bytes, Failure> {
    let mut blanks = BlanksBuilder::default();
    redact_init(&init, &mut blanks);
    Ok(blanks.build().map_err(RedactError::into_failure)?.apply(0, init))
}

/// Redacts the fragments of a stored track, whose bytes may come in any slices. No length changes.
#[derive(Debug)]
pub struct FragmentRedactor {
    format: FrameFormat,
    header: Header,
    splitter: Splitter,
}

impl FragmentRedactor {
    /// Returns the redactor for the track with this init segment, or `None` if its codec has no NAL units.
    ///
    /// # Errors
    /// When the init segment is damaged.
    pub fn new(init: &[u8]) -> Result<Option<Self>, Failure> {
        let Some(format) = redact_init(init, &mut BlanksBuilder::default()) else {
            return Ok(None);
        };
        let header = Header::of_init(init).ok_or_else(unknown_format)?;
        let mut splitter = Splitter::default();
        splitter.push(init).map_err(|error| unknown_format().because(error))?;
        Ok(Some(Self { format, header, splitter }))
    }

    /// Takes the next bytes of the track, and returns the fragments that they complete.
    ///
    /// # Errors
    /// When the bytes are no fragments.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Vec<Bytes>, Failure> {
        let mut fragments = Vec::new();
        for piece in self.splitter.push(bytes).map_err(|error| unknown_format().because(error))? {
            if let Mp4Piece::Fragment(fragment) = piece {
                fragments.push(self.redacted(fragment)?);
            }
        }
        Ok(fragments)
    }

    fn redacted(&self, fragment: Fragment) -> Result<Bytes, Failure> {
        let mut blanks = BlanksBuilder::default();
        let mut redact = |frames: &[u8]| {
            // A damaged frame is sent all the same, since players skip it.
            self.format.redact(offset_in(&fragment.bytes, frames), frames, &mut blanks);
        };

        match fragment.samples(&self.header) {
            Some(samples) => samples.iter().for_each(|sample| redact(&sample.data)),
            None => redact(find(&fragment.bytes, b"mdat").ok_or_else(unknown_format)?),
        }
        Ok(blanks.build().map_err(RedactError::into_failure)?.apply(0, fragment.bytes))
    }
}

fn unknown_format() -> Failure {
    Failure::new(ErrorCode::Internal, "a track of the video has an unknown format")
}
