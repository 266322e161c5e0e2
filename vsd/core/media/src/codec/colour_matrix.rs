//! Reads whether a video track names its colour matrix. The comments name the fields that are skipped.
//!
//! ffmpeg writes the box `colr` only if all three colour tags are known. Otherwise the matrix is in the codec's
//! own header.

use vs_core::media::boxes::{find, find_in_visual_entry};
use vsd_core_state::stream_format::VideoCodec;

use super::{
    bits::Bits,
    nal::unescaped,
    picture_size::{read_h264, read_hevc},
    video::first_sps,
};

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
    let header_bytes = if codec == VideoCodec::H264 { 1 } else { 2 };
    let payload = unescaped(first_sps(codec, config)?.get(header_bytes..)?);
    let bits = &mut Bits::new(&payload);

    if codec == VideoCodec::H264 {
        read_h264(bits)?;
    } else {
        let sublayers = read_hevc(bits)?.sublayers;
        skip_hevc_coding_tools(bits, sublayers)?;
    }
    read_usability_information(bits)
}

/// Reads the start of the VUI, which both codecs share (ITU-T H.264, E.1.1).
fn read_usability_information(bits: &mut Bits<'_>) -> Option<ColourMatrix> {
    const EXPLICIT_ASPECT_RATIO: u32 = 255;

    if !bits.flag()? {
        return Some(ColourMatrix::Unspecified);
    }
    if bits.flag()? && bits.number(8)? == EXPLICIT_ASPECT_RATIO {
        bits.skip(32);
    }
    if bits.flag()? {
        bits.skip(1); // overscan
    }

    if !bits.flag()? {
        return Some(ColourMatrix::Unspecified);
    }
    bits.skip(4); // video format, range
    if !bits.flag()? {
        return Some(ColourMatrix::Unspecified);
    }
    bits.skip(16); // primaries, transfer
    Some(ColourMatrix::of_code_point(bits.number(8)?))
}

/// Skips what an SPS has between its margins and its VUI (ITU-T H.265, 7.3.2.2.1).
fn skip_hevc_coding_tools(bits: &mut Bits<'_>, sublayers: u32) -> Option<()> {
    bits.skip_golombs(2)?; // bit depths
    let picture_order_bits = bits.golomb()?.checked_add(4)?;
    let ordered_layers = if bits.flag()? { sublayers + 1 } else { 1 };
    bits.skip_golombs(3 * ordered_layers + 6)?; // buffering, sizes of blocks

    let uses_scaling_lists = bits.flag()?;
    if uses_scaling_lists && bits.flag()? {
        skip_hevc_scaling_lists(bits)?;
    }
    bits.skip(2); // asymmetric partitions, sample adaptive offset
    if bits.flag()? {
        bits.skip(8); // PCM
        bits.skip_golombs(2)?;
        bits.skip(1);
    }

    skip_short_term_reference_sets(bits)?;
    if bits.flag()? {
        for _ in 0..bits.golomb()? {
            bits.skip(picture_order_bits); // a long-term reference
            bits.flag()?;
        }
    }
    bits.skip(2); // temporal motion vectors, intra smoothing
    Some(())
}

/// ITU-T H.265, 7.3.4.
fn skip_hevc_scaling_lists(bits: &mut Bits<'_>) -> Option<()> {
    // The two larger sizes have one more value, for their DC coefficient.
    for (lists, values) in [(6, 16), (6, 64), (6, 65), (2, 65)] {
        for _ in 0..lists {
            let codes = if bits.flag()? { values } else { 1 };
            bits.skip_golombs(codes)?;
        }
    }
    Some(())
}

/// ITU-T H.265, 7.3.7. The length of a set that is predicted depends on the pictures in the one before.
fn skip_short_term_reference_sets(bits: &mut Bits<'_>) -> Option<()> {
    let mut pictures = 0;
    for set in 0..bits.golomb()? {
        if set > 0 && bits.flag()? {
            bits.skip(1); // sign
            bits.golomb()?;

            let mut kept = 0;
            for _ in 0..=pictures {
                let is_used = bits.flag()?;
                kept += u32::from(is_used || bits.flag()?);
            }
            pictures = kept;
        } else {
            pictures = bits.golomb()?.checked_add(bits.golomb()?)?;
            for _ in 0..pictures {
                bits.golomb()?;
                bits.skip(1);
            }
        }
    }
    Some(())
}
