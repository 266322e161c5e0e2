//! Reads whether a video track names its colour matrix.
//!
//! ffmpeg writes the box `colr` only if all three colour tags are known. Otherwise the matrix is in the codec's
//! own header.

use vs_core::media::boxes::{find, find_in_visual_entry};
use vsd_core_state::stream_format::VideoCodec;

use super::sequence_header::SequenceHeader;

/// How the pixels of a track stand for colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColourMatrix {
    Rgb,
    /// YUV by a matrix that players have to guess.
    Unspecified,
    /// YUV by a matrix that the track names.
    Named,
}

impl ColourMatrix {
    /// ITU-T H.273, table 4.
    fn of_code_point(code_point: u32) -> Self {
        match code_point {
            0 => Self::Rgb,
            2 => Self::Unspecified,
            _ => Self::Named,
        }
    }
}

/// The matrix of the track with this init segment. `None` if a header is damaged, and for AV1 without `colr`.
#[must_use]
pub fn matrix_of(init: &[u8]) -> Option<ColourMatrix> {
    const MATRIX_IN_COLR: usize = 9;
    const MATRIX_IN_VPCC: usize = 9;

    let trak = find(find(init, b"moov")?, b"trak")?;
    let entry_box = |kind| find_in_visual_entry(trak, kind);
    let byte_of =
        |content: &[u8], at| Some(ColourMatrix::of_code_point(u32::from(*content.get(at)?)));

    if let Some(colr) = entry_box(b"colr").filter(|colr| colr.starts_with(b"ncl")) {
        byte_of(colr, MATRIX_IN_COLR)
    } else if let Some(config) = entry_box(b"vpcC") {
        byte_of(config, MATRIX_IN_VPCC)
    } else if let Some(config) = entry_box(b"avcC") {
        matrix_in_config(VideoCodec::H264, config)
    } else {
        matrix_in_config(VideoCodec::Hevc, entry_box(b"hvcC")?)
    }
}

/// The matrix that the SPS in the content of an `avcC` or `hvcC` names.
#[must_use]
pub fn matrix_in_config(codec: VideoCodec, config: &[u8]) -> Option<ColourMatrix> {
    let colours = SequenceHeader::of_config(codec, config)?.colours;
    Some(colours.map_or(ColourMatrix::Unspecified, |[.., matrix]| {
        ColourMatrix::of_code_point(matrix.into())
    }))
}
