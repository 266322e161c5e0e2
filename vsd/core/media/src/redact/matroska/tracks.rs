//! Recognises a track of Matroska by its codec.

use std::ops::Range;

use super::elements::{Element, find, id};
use crate::redact::{
    blanks::{BlanksBuilder, big_endian},
    error::{DAMAGED, RedactError, UNKNOWN_CODEC},
    subtitles::CueCounts,
    units::{FrameFormat, NalCodec},
};

/// How the ids of picture and audio codecs begin. JPEG is missing on purpose, because each frame can have Exif with a position.
const MEDIA_CODECS: &str = "\
    V_AV1 V_VP8 V_VP9 V_MPEG1 V_MPEG2 V_MPEG4/ISO/SP V_MPEG4/ISO/ASP V_MPEG4/ISO/AP V_MPEG4/MS/V3 V_THEORA V_PRORES V_FFV1 \
    V_UNCOMPRESSED A_AAC A_AC3 A_EAC3 A_DTS A_TRUEHD A_MLP A_OPUS A_VORBIS A_FLAC A_ALAC A_MPEG/ A_PCM/ A_WAVPACK4 A_TTA1";
/// The codecs that a track may name in the way of AVI.
const AVI_CODECS: [&[u8]; 6] = [b"FFV1", b"XVID", b"DIVX", b"DX50", b"FMP4", b"WVC1"];
/// The fields of an event of ASS before its text.
const ASS_FIELDS: usize = 8;

/// What the blocks of a recognised track contain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    /// Frames that consist of NAL units, which are redacted too.
    Units(FrameFormat),
    /// Other frames of picture or audio.
    Frames,
    /// Cues, which may be telemetry. Their text follows so many fields, each of which ends in the separator.
    Text {
        fields: usize,
        separator: u8,
    },
    SubtitlePictures,
}

#[derive(Debug)]
pub(super) struct Track {
    pub(super) number: u64,
    /// Where its `TrackEntry` element is in the file.
    pub(super) entry: Range<u64>,
    pub(super) content: Content,
    pub(super) has_alpha: bool,
    pub(super) cues: CueCounts,
}

impl Track {
    /// Reads a `TrackEntry`, and redacts the configuration of its codec. Returns `None` for a track that must be removed.
    pub(super) fn redact(
        element: &Element,
        entry: &[u8],
        blanks: &mut BlanksBuilder,
    ) -> Result<Option<Self>, RedactError> {
        let codec = String::from_utf8_lossy(find(entry, id::CODEC_ID).unwrap_or_default());
        let config = find(entry, id::CODEC_PRIVATE).unwrap_or(&entry[..0]);

        let mut units = |codec| {
            // Compression hides the lengths of the units.
            if find(entry, id::CONTENT_ENCODINGS).is_some() {
                return Err(UNKNOWN_CODEC);
            }
            let format =
                FrameFormat::redact_config(codec, element.offset_of(entry, config), config, blanks);
            format.map(Content::Units).ok_or(DAMAGED)
        };
        let content = match codec.trim_end_matches('\0') {
            "V_MPEG4/ISO/AVC" => units(NalCodec::H264)?,
            "V_MPEGH/ISO/HEVC" => units(NalCodec::Hevc)?,
            "V_MS/VFW/FOURCC" if config.get(16..20).is_some_and(|it| AVI_CODECS.contains(&it)) => {
                Content::Frames
            }
            codec if MEDIA_CODECS.split(' ').any(|known| codec.starts_with(known)) => {
                Content::Frames
            }
            codec if codec.starts_with("V_") || codec.starts_with("A_") => {
                return Err(UNKNOWN_CODEC);
            }
            "S_TEXT/UTF8" | "S_TEXT/WEBVTT" => Content::Text { fields: 0, separator: b'\n' },
            // A cue of WebM begins with a line for its id, and one for its settings.
            "D_WEBVTT/SUBTITLES" | "D_WEBVTT/CAPTIONS" => {
                Content::Text { fields: 2, separator: b'\n' }
            }
            "S_TEXT/ASS" | "S_TEXT/SSA" => Content::Text { fields: ASS_FIELDS, separator: b',' },
            "S_HDMV/PGS" | "S_VOBSUB" | "S_DVBSUB" => Content::SubtitlePictures,
            _ => return Ok(None),
        };

        Ok(Some(Self {
            number: big_endian(find(entry, id::TRACK_NUMBER).ok_or(DAMAGED)?),
            entry: element.range(),
            content,
            has_alpha: find(entry, id::VIDEO)
                .and_then(|video| find(video, id::ALPHA_MODE))
                .is_some_and(|mode| big_endian(mode) == 1),
            cues: CueCounts::default(),
        }))
    }
}
