//! Recognises a track by the description of its samples, which is in its `stsd` box.

use std::ops::Range;

use vs_core::media::boxes::{AUDIO_ENTRY_BYTES, VISUAL_ENTRY_BYTES, boxes, find, u32_at};

use super::placed::Placed;
use crate::redact::{
    blanks::{BlanksBuilder, offset_in},
    error::{DAMAGED, RedactError, UNKNOWN_CODEC},
    units::{FrameFormat, NalCodec},
};

const H264_FORMATS: &str = "avc1 avc3 dva1 dvav";
const HEVC_FORMATS: &str = "hvc1 hev1 dvh1 dvhe";
/// JPEG and PNG are missing on purpose, because each of their frames can have Exif with a position.
const OTHER_VIDEO_FORMATS: &str = "\
    av01 vp08 vp09 s263 h263 apco apcs apcn apch ap4h ap4x AVdn AVdh CFHD FFV1 apv1 v210 v410 2vuy yuv2 r210 raw  rle  \
    dvc  dvcp dvpp dv5n dv5p dvh2 dvh3 dvh5 dvh6 dvhp dvhq m2v1 mx5p mx5n xd5b xd5c xd5d xd5e xd5f xd54 xd55 xd59 xd5a \
    SVQ1 SVQ3 cvid Hap1 Hap5 HapY";
const AUDIO_FORMATS: &str = "\
    mp4a .mp3 ac-3 ec-3 ac-4 mlpa dtsc dtsh dtsl dtse Opus fLaC alac apac samr sawb \
    sowt twos lpcm ipcm fpcm in24 in32 fl32 fl64 raw  ulaw alaw";

/// The boxes that configure a decoder, or describe colours, HDR, the shape of the picture, 3D and 360-degree video.
const VIDEO_BOXES: &str = "\
    lhvC av1C vpcC apvC esds glbl d263 dvcC dvvC dvwC btrt colr gama chrm mdcv clli amve SmDm CoLL \
    pasp clap fiel st3d sv3d vexu hfov ACLR APRG ARES ADHR SMI ";
const AUDIO_BOXES: &str = "esds wave dOps dfLa alac dapa dac3 dec3 dac4 dmlp ddts damr pcmC enda srat btrt chan chnl SA3D";

/// The keys of Apple's timed metadata that tell no place.
const HARMLESS_KEYS: [&[u8]; 3] = [
    b"mdtacom.apple.quicktime.detected-face",
    b"mdtacom.apple.quicktime.video-orientation",
    b"mdtacom.apple.quicktime.still-image-time",
];

/// What the samples of a recognised track are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    /// Frames that consist of NAL units, which are redacted too.
    Units(FrameFormat),
    /// Frames of any codec that MPEG-4 has registered. These may be JPEG pictures.
    Mpeg4,
    /// Other frames of picture or audio.
    Frames,
    /// Cues in the format of QuickTime and 3GPP, which may be telemetry.
    Text,
    /// Timecode, closed captions, the pictures of subtitles, or harmless metadata.
    Auxiliary,
}

/// Redacts the sample entries of a track, and returns what its samples are. Returns `None` for a track that must be removed.
pub(super) fn redact(
    trak: Placed<'_>,
    blanks: &mut BlanksBuilder,
) -> Result<Option<Content>, RedactError> {
    let mdia = find(trak.content, b"mdia").ok_or(DAMAGED)?;
    let handler = find(mdia, b"hdlr").and_then(|hdlr| hdlr.get(8..12)).ok_or(DAMAGED)?;
    let content = [b"minf", b"stbl", b"stsd"].into_iter().try_fold(mdia, find).ok_or(DAMAGED)?;
    let content_start = trak.content_start + offset_in(trak.content, content);
    let stsd = Placed { kind: *b"stsd", start: content_start - 8, content_start, content };

    let mut contents = Vec::new();
    for entry in stsd.children(8, blanks) {
        contents.push(match handler {
            b"vide" => Some(redact_video(entry, blanks)?),
            b"soun" => Some(redact_audio(entry, blanks)?),
            _ if entry.is_one_of("tx3g text") => Some(Content::Text),
            _ if entry.is_one_of("tmcd c608 c708") => Some(Content::Auxiliary),
            b"subp" if entry.is_one_of("mp4s") => Some(Content::Auxiliary),
            _ if entry.is_one_of("mebx") && has_harmless_keys(entry.content) => {
                Some(Content::Auxiliary)
            }
            _ => None,
        });
    }

    contents.dedup();
    match contents[..] {
        [content] => Ok(content),
        _ => Err(UNKNOWN_CODEC),
    }
}

fn redact_video(entry: Placed<'_>, blanks: &mut BlanksBuilder) -> Result<Content, RedactError> {
    const COMPRESSOR_NAME: Range<usize> = 42..74;
    entry.redact_name(COMPRESSOR_NAME, blanks);

    let mut format = None;
    for child in entry.children(VISUAL_ENTRY_BYTES, blanks) {
        let codec = match &child.kind {
            b"avcC" => NalCodec::H264,
            b"hvcC" => NalCodec::Hevc,
            _ if child.is_one_of(VIDEO_BOXES) => continue,
            _ => {
                child.free(blanks);
                continue;
            }
        };
        format = FrameFormat::redact_config(codec, child.content_start, child.content, blanks);
    }

    if entry.is_one_of(H264_FORMATS) || entry.is_one_of(HEVC_FORMATS) {
        format.map(Content::Units).ok_or(DAMAGED)
    } else if entry.is_one_of("mp4v") {
        Ok(Content::Mpeg4)
    } else if entry.is_one_of(OTHER_VIDEO_FORMATS) {
        Ok(Content::Frames)
    } else {
        Err(UNKNOWN_CODEC)
    }
}

fn redact_audio(entry: Placed<'_>, blanks: &mut BlanksBuilder) -> Result<Content, RedactError> {
    if !entry.is_one_of(AUDIO_FORMATS) {
        return Err(UNKNOWN_CODEC);
    }

    // QuickTime's later versions of the entry have more fields. Version 1 of MP4 has none, and a box follows at once.
    let behind_fields = entry.content.get(AUDIO_ENTRY_BYTES..).unwrap_or_default();
    let box_follows =
        boxes(behind_fields).next().is_some_and(|(kind, _)| kind.iter().all(u8::is_ascii_graphic));
    let more_bytes = match u32_at(entry.content, 8).ok_or(DAMAGED)? >> 16 {
        1 if !box_follows => 16,
        2 => 36,
        _ => 0,
    };

    for child in entry.children(AUDIO_ENTRY_BYTES + more_bytes, blanks) {
        if !child.is_one_of(AUDIO_BOXES) {
            child.free(blanks);
        }
    }
    Ok(Content::Frames)
}

/// Whether a `mebx` entry declares only harmless keys. Each key has a box, in which `keyd` holds its name.
fn has_harmless_keys(entry: &[u8]) -> bool {
    let Some(keys) = entry.get(8..).and_then(|children| find(children, b"keys")) else {
        return false;
    };
    boxes(keys).all(|(_, key)| {
        find(key, b"keyd")
            .is_some_and(|name| HARMLESS_KEYS.iter().any(|known| name.starts_with(known)))
    })
}
