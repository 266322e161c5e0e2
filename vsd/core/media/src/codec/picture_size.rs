//! Reads width and height from the sequence header of each codec. The comments name the fields that are skipped.

use super::{bits::Bits, nal::unescaped};

/// The H.264 profiles that imply 8 bits and 4:2:0, so that their SPS omits those fields.
const H264_PLAIN_PROFILES: [u32; 3] = [66, 77, 88];
const CHROMA_420: u32 = 1;
const CHROMA_422: u32 = 2;
const CHROMA_444: u32 = 3;
/// Two of the ways in which H.264 codes the order of its pictures.
const ORDER_IN_SLICES: u32 = 0;
const ORDER_IN_CYCLE: u32 = 1;

/// How the colours of a picture are sampled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PixelLayout {
    Yuv420,
    Yuv420With10Bits,
    Other,
}

impl PixelLayout {
    /// Reads the bit depths of luma and chroma, which are counted from 8.
    pub(super) fn read_depths(bits: &mut Bits<'_>, chroma: u32) -> Option<Self> {
        Some(match (chroma, bits.golomb()?, bits.golomb()?) {
            (CHROMA_420, 0, 0) => Self::Yuv420,
            (CHROMA_420, 2, 2) => Self::Yuv420With10Bits,
            _ => Self::Other,
        })
    }
}

pub(crate) struct H264Picture {
    /// The id of its SPS.
    pub(super) id: u32,
    /// The lengths of two fields in the header of a slice. Most streams that reorder frames have the second.
    pub(super) frame_number_bits: u32,
    pub(super) order_bits: Option<u32>,
    pub(crate) size: (u32, u32),
    pub(super) layout: PixelLayout,
    /// Whether a frame may consist of two fields.
    pub(crate) is_interlaced: bool,
}

pub(super) struct HevcPicture {
    /// The id of its SPS.
    pub(super) id: u32,
    pub(super) size: (u32, u32),
    pub(super) chroma: u32,
    /// The temporal layers above the first.
    pub(super) sublayers: u32,
}

/// ITU-T H.264, 7.3.2.1.1.
pub(crate) fn of_h264(sps: &[u8]) -> Option<H264Picture> {
    read_h264(&mut Bits::new(&unescaped(sps.get(1..)?)))
}

/// Reads the payload of an SPS until its margins.
pub(super) fn read_h264(bits: &mut Bits<'_>) -> Option<H264Picture> {
    let profile = bits.number(8)?;
    bits.skip(16); // constraints, level
    let id = bits.golomb()?;

    let mut chroma = CHROMA_420;
    let mut layout = PixelLayout::Yuv420;
    if !H264_PLAIN_PROFILES.contains(&profile) {
        chroma = read_chroma(bits)?;
        layout = PixelLayout::read_depths(bits, chroma)?;
        bits.skip(1); // lossless
        if bits.flag()? {
            skip_scaling_lists(bits, if chroma == CHROMA_444 { 12 } else { 8 })?;
        }
    }

    let frame_number_bits = bits.golomb()?.checked_add(4)?;
    let order_bits = match bits.golomb()? {
        ORDER_IN_SLICES => Some(bits.golomb()?.checked_add(4)?),
        ORDER_IN_CYCLE => {
            skip_order_cycle(bits)?;
            None
        }
        _ => None,
    };
    bits.golomb()?; // reference frames
    bits.skip(1); // gaps

    let macroblock_columns = bits.golomb()? + 1;
    let macroblock_rows = bits.golomb()? + 1;
    let fields = if bits.flag()? { 1 } else { 2 };
    bits.skip(fields); // adaptive fields, if there are two, and direct inference

    let coded = (macroblock_columns.checked_mul(16)?, macroblock_rows.checked_mul(16)?);
    let (width, field_height) = cropped(bits, chroma, coded)?;
    Some(H264Picture {
        id,
        frame_number_bits,
        order_bits,
        size: (width, field_height.checked_mul(fields)?),
        layout,
        is_interlaced: fields == 2,
    })
}

fn skip_order_cycle(bits: &mut Bits<'_>) -> Option<()> {
    bits.skip(1);
    bits.skip_golombs(2)?;
    let cycle = bits.golomb()?;
    bits.skip_golombs(cycle)
}

fn skip_scaling_lists(bits: &mut Bits<'_>, lists: u32) -> Option<()> {
    for list in 0..lists {
        if !bits.flag()? {
            continue;
        }

        // A list ends early where its differences add up to zero.
        let mut scale = 8;
        for _ in 0..if list < 6 { 16 } else { 64 } {
            let code = i64::from(bits.golomb()?);
            scale += if code % 2 == 1 { (code + 1) / 2 } else { -code / 2 };
            if scale % 256 == 0 {
                break;
            }
        }
    }
    Some(())
}

/// ITU-T H.265, 7.3.2.2.1.
pub(crate) fn of_hevc(sps: &[u8]) -> Option<(u32, u32)> {
    Some(read_hevc(&mut Bits::new(&unescaped(sps.get(2..)?)))?.size)
}

/// Reads the payload of an SPS until its margins.
pub(super) fn read_hevc(bits: &mut Bits<'_>) -> Option<HevcPicture> {
    const PROFILE_BITS: u32 = 88;
    const LEVEL_BITS: u32 = 8;

    bits.skip(4); // id of the VPS
    let sublayers = bits.number(3)?;
    bits.skip(1 + PROFILE_BITS + LEVEL_BITS);

    // The flags of eight sublayers come first, and then what they announce.
    if sublayers > 0 {
        let mut announced = 0;
        for _ in 0..sublayers {
            announced += PROFILE_BITS * bits.number(1)? + LEVEL_BITS * bits.number(1)?;
        }
        bits.skip(2 * (8 - sublayers) + announced);
    }

    let id = bits.golomb()?;
    let chroma = read_chroma(bits)?;
    let coded = (bits.golomb()?, bits.golomb()?);
    Some(HevcPicture { id, size: cropped(bits, chroma, coded)?, chroma, sublayers })
}

fn read_chroma(bits: &mut Bits<'_>) -> Option<u32> {
    let chroma = bits.golomb()?;
    if chroma == CHROMA_444 {
        bits.skip(1); // separate planes
    }
    Some(chroma)
}

/// The margins are counted in samples of chroma.
fn cropped(bits: &mut Bits<'_>, chroma: u32, (width, height): (u32, u32)) -> Option<(u32, u32)> {
    if !bits.flag()? {
        return Some((width, height));
    }

    let mut crop = |side: u32, is_subsampled: bool| {
        let margins = bits.golomb()?.checked_add(bits.golomb()?)?;
        side.checked_sub(margins.checked_mul(if is_subsampled { 2 } else { 1 })?)
    };
    let width = crop(width, matches!(chroma, CHROMA_420 | CHROMA_422))?;
    Some((width, crop(height, chroma == CHROMA_420)?))
}

/// AV1, 5.5.1. `obu` begins with its header and its length.
pub(crate) fn of_av1(obu: &[u8]) -> Option<(u32, u32)> {
    const SEQUENCE_HEADER_WITH_LENGTH: u8 = 0x0a;

    let with_length = obu.strip_prefix(&[SEQUENCE_HEADER_WITH_LENGTH])?;
    let length_end = with_length.iter().position(|byte| *byte < 0x80)?;
    let bits = &mut Bits::new(&with_length[length_end + 1..]);
    bits.skip(5); // profile, still picture

    let mut buffer_delay_bits = None;
    if bits.flag()? {
        bits.skip(64); // timing
        if bits.flag()? {
            bits.golomb()?;
        }
        if bits.flag()? {
            buffer_delay_bits = Some(bits.number(5)? + 1);
            bits.skip(42); // decoder model
        }
    }

    let has_display_delays = bits.flag()?;
    for _ in 0..=bits.number(5)? {
        bits.skip(12); // operating point
        if bits.number(5)? > 7 {
            bits.skip(1); // tier
        }
        if let Some(delay_bits) = buffer_delay_bits
            && bits.flag()?
        {
            bits.skip(2 * delay_bits + 1);
        }
        if has_display_delays && bits.flag()? {
            bits.skip(4);
        }
    }

    let width_bits = bits.number(4)? + 1;
    let height_bits = bits.number(4)? + 1;
    Some((bits.number(width_bits)? + 1, bits.number(height_bits)? + 1))
}
