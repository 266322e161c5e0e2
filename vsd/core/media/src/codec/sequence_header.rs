//! Reads the SPS of H.264 and HEVC. The comments name the fields that are skipped.

use vsd_core_state::stream_format::VideoCodec;

use super::{
    bits::Bits,
    nal::unescaped,
    picture_size::{PixelLayout, read_h264, read_hevc},
    video::first_sps,
};

/// What an SPS says of its pictures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SequenceHeader {
    pub(crate) size: (u32, u32),
    pub(crate) layout: PixelLayout,
    pub(crate) is_interlaced: bool,
    pub(crate) has_square_pixels: bool,
    /// `None` if it has no signal type.
    pub(crate) is_full_range: Option<bool>,
    /// The code points of the primaries, the transfer and the matrix (ITU-T H.273).
    pub(crate) colours: Option<[u16; 3]>,
    /// How many frames a decoder must hold back. It is 0 if the header does not say, and `None` if that part is damaged.
    pub(crate) reordered_frames: Option<u32>,
}

impl SequenceHeader {
    /// Reads the first SPS in the content of an `avcC` or `hvcC`. Returns `None` if it is damaged.
    pub(crate) fn of_config(codec: VideoCodec, config: &[u8]) -> Option<Self> {
        let header_bytes = if codec == VideoCodec::H264 { 1 } else { 2 };
        let payload = unescaped(first_sps(codec, config)?.get(header_bytes..)?);
        let bits = &mut Bits::new(&payload);

        let mut header =
            if codec == VideoCodec::H264 { Self::of_h264(bits) } else { Self::of_hevc(bits) }?;
        if bits.flag()? {
            header.read_usability_information(bits)?;
            if codec == VideoCodec::H264 {
                header.reordered_frames = read_h264_restrictions(bits);
            }
        }
        Some(header)
    }

    fn of_h264(bits: &mut Bits<'_>) -> Option<Self> {
        let picture = read_h264(bits)?;
        Some(Self {
            is_interlaced: picture.is_interlaced,
            ..Self::new(picture.size, picture.layout, 0)
        })
    }

    fn of_hevc(bits: &mut Bits<'_>) -> Option<Self> {
        let picture = read_hevc(bits)?;
        let layout = PixelLayout::read_depths(bits, picture.chroma)?;
        Some(Self::new(picture.size, layout, read_hevc_coding_tools(bits, picture.sublayers)?))
    }

    /// The header of a stream without a VUI.
    fn new(size: (u32, u32), layout: PixelLayout, reordered_frames: u32) -> Self {
        Self {
            size,
            layout,
            is_interlaced: false,
            has_square_pixels: true,
            is_full_range: None,
            colours: None,
            reordered_frames: Some(reordered_frames),
        }
    }

    /// Reads the start of the VUI, which both codecs share (ITU-T H.264, E.1.1).
    fn read_usability_information(&mut self, bits: &mut Bits<'_>) -> Option<()> {
        const EXPLICIT_ASPECT_RATIO: u32 = 255;

        if bits.flag()? {
            self.has_square_pixels = match bits.number(8)? {
                EXPLICIT_ASPECT_RATIO => bits.number(16)? == bits.number(16)?,
                ratio => ratio <= 1,
            };
        }
        if bits.flag()? {
            bits.skip(1); // overscan
        }

        if bits.flag()? {
            bits.skip(3); // video format
            self.is_full_range = Some(bits.flag()?);
            if bits.flag()? {
                let mut code_point = || u16::try_from(bits.number(8)?).ok();
                self.colours = Some([code_point()?, code_point()?, code_point()?]);
            }
        }
        Some(())
    }
}

/// Reads the VUI of H.264 from its chroma location on. Returns how many frames are reordered.
fn read_h264_restrictions(bits: &mut Bits<'_>) -> Option<u32> {
    if bits.flag()? {
        bits.skip_golombs(2)?; // chroma location
    }
    if bits.flag()? {
        bits.skip(65); // timing
    }

    let has_unit_decoder = skip_reference_decoder(bits)?;
    if skip_reference_decoder(bits)? || has_unit_decoder {
        bits.skip(1); // low delay
    }
    bits.skip(1); // picture structure

    if !bits.flag()? {
        return Some(0);
    }
    bits.skip(1); // motion vectors across borders
    bits.skip_golombs(4)?; // limits of sizes and motion vectors
    bits.golomb()
}

/// Skips the parameters of a hypothetical reference decoder (ITU-T H.264, E.1.2), and returns whether there were any.
fn skip_reference_decoder(bits: &mut Bits<'_>) -> Option<bool> {
    if !bits.flag()? {
        return Some(false);
    }

    let last_buffer = bits.golomb()?;
    bits.skip(8); // scales
    for _ in 0..=last_buffer {
        bits.skip_golombs(2)?; // rate, size
        bits.skip(1);
    }
    bits.skip(20); // lengths of delays
    Some(true)
}

/// Reads what an SPS has between its bit depths and its VUI (ITU-T H.265, 7.3.2.2.1). Returns how many frames are
/// reordered.
fn read_hevc_coding_tools(bits: &mut Bits<'_>, sublayers: u32) -> Option<u32> {
    let picture_order_bits = bits.golomb()?.checked_add(4)?;
    let ordered_layers = if bits.flag()? { sublayers + 1 } else { 1 };
    bits.skip_golombs(3 * ordered_layers - 2)?; // buffering
    let reordered_frames = bits.golomb()?;
    bits.skip_golombs(7)?; // latency, sizes of blocks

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
    Some(reordered_frames)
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
