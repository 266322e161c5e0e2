//! Reads from the slices of H.264 and HEVC in which order their pictures are shown. The comments name the fields that are
//! skipped.

use std::collections::BTreeMap;

use vsd_core_state::stream_format::VideoCodec;

use super::{
    bits::Bits,
    nal::{self, h264_type, hevc_type, split_at_lengths, unescaped},
    picture_size::{PixelLayout, read_h264, read_hevc},
    video::parameter_sets,
};

/// The fields of a slice that are read lie within so many bytes.
const SLICE_HEADER_BYTES: usize = 32;
/// Both codecs limit the length of a picture's number and of its order count to this.
const COUNT_BITS_MAX: u32 = 16;

/// The place of a picture in the order of presentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PictureOrder {
    /// The lowest `bits` of its picture order count.
    count: u32,
    bits: u32,
    pub(crate) is_b_frame: bool,
    pub(crate) is_field: bool,
}

impl PictureOrder {
    /// Whether it is shown before a picture that was decoded shortly before it.
    pub(crate) fn precedes(self, other: Self) -> bool {
        let sign = 1 << self.bits >> 1;
        self.count.wrapping_sub(other.count) & sign != 0
    }
}

/// What an SPS says about the headers of slices.
#[derive(Clone, Copy, Debug)]
struct SequenceSet {
    frame_number_bits: u32,
    /// It is 0 if the slices have no order count.
    order_bits: u32,
    may_have_fields: bool,
}

/// What a PPS says about the headers of slices. Only HEVC has the flags.
#[derive(Clone, Copy, Debug)]
struct PictureSet {
    sequence: u8,
    output_flags: u32,
    reserved_flags: u32,
}

/// Follows the parameter sets of one stream, by their ids.
#[derive(Debug)]
pub(crate) struct OrderReader {
    codec: VideoCodec,
    sequences: BTreeMap<u8, SequenceSet>,
    pictures: BTreeMap<u8, PictureSet>,
}

impl OrderReader {
    /// `config` is the content of an `avcC` or `hvcC`. Returns `None` if it is damaged.
    pub(crate) fn new(codec: VideoCodec, config: &[u8]) -> Option<Self> {
        let mut reader = Self { codec, sequences: BTreeMap::new(), pictures: BTreeMap::new() };
        for unit in parameter_sets(codec, config)? {
            reader.read_parameter_set(unit);
        }
        Some(reader)
    }

    /// Returns the order of a frame's first slice, unless that is damaged.
    pub(crate) fn read(&mut self, frame: &[u8]) -> Option<PictureOrder> {
        for unit in split_at_lengths(frame) {
            let start = &unit[..unit.len().min(SLICE_HEADER_BYTES)];
            match self.codec {
                VideoCodec::H264 if matches!(h264_type(unit), 1 | nal::H264_IDR) => {
                    return self.read_h264_slice(start);
                }
                VideoCodec::Hevc if hevc_type(unit) < nal::HEVC_VPS => {
                    return self.read_hevc_slice(start);
                }
                _ => self.read_parameter_set(unit),
            };
        }
        None
    }

    /// Remembers a unit if it is an SPS or a PPS that can be read.
    fn read_parameter_set(&mut self, unit: &[u8]) -> Option<()> {
        let payload = |header_bytes: usize| unit.get(header_bytes..).map(unescaped);
        match (self.codec, h264_type(unit), hevc_type(unit)) {
            (VideoCodec::H264, nal::H264_SPS, _) => {
                let picture = read_h264(&mut Bits::new(&payload(1)?))?;
                let set = SequenceSet {
                    frame_number_bits: picture.frame_number_bits,
                    order_bits: picture.order_bits.unwrap_or(0),
                    may_have_fields: picture.is_interlaced,
                };
                self.replace_sequence(picture.id, set)
            }
            (VideoCodec::Hevc, _, nal::HEVC_SPS) => {
                let payload = payload(2)?;
                let bits = &mut Bits::new(&payload);
                let picture = read_hevc(bits)?;
                PixelLayout::read_depths(bits, picture.chroma)?;

                let order_bits = bits.golomb()?.checked_add(4)?;
                let set = SequenceSet { frame_number_bits: 0, order_bits, may_have_fields: false };
                self.replace_sequence(picture.id, set)
            }
            (VideoCodec::H264, nal::H264_PPS, _) => self.read_picture_set(&payload(1)?),
            (VideoCodec::Hevc, _, nal::HEVC_PPS) => self.read_picture_set(&payload(2)?),
            _ => None,
        }
    }

    fn replace_sequence(&mut self, id: u32, set: SequenceSet) -> Option<()> {
        let id = u8::try_from(id).ok()?;
        if set.order_bits.max(set.frame_number_bits) <= COUNT_BITS_MAX {
            self.sequences.insert(id, set);
        } else {
            self.sequences.remove(&id);
        }
        Some(())
    }

    fn read_picture_set(&mut self, payload: &[u8]) -> Option<()> {
        let bits = &mut Bits::new(payload);
        let id = read_id(bits)?;

        let mut set = PictureSet { sequence: read_id(bits)?, output_flags: 0, reserved_flags: 0 };
        if self.codec == VideoCodec::Hevc {
            bits.skip(1); // dependent slices
            set.output_flags = bits.number(1)?;
            set.reserved_flags = bits.number(3)?;
        }
        self.pictures.insert(id, set);
        Some(())
    }

    /// Reads the id of a PPS, and returns that set and its SPS.
    fn read_sets(&self, bits: &mut Bits<'_>) -> Option<(PictureSet, SequenceSet)> {
        let picture = *self.pictures.get(&read_id(bits)?)?;
        Some((picture, *self.sequences.get(&picture.sequence)?))
    }

    /// ITU-T H.264, 7.3.3.
    fn read_h264_slice(&self, unit: &[u8]) -> Option<PictureOrder> {
        let payload = unescaped(unit.get(1..)?);
        let bits = &mut Bits::new(&payload);

        bits.golomb()?; // first macroblock
        let is_b_frame = bits.golomb()? % 5 == 1;
        let (_, sequence) = self.read_sets(bits)?;
        bits.skip(sequence.frame_number_bits);

        let is_field = sequence.may_have_fields && bits.flag()?;
        bits.skip(is_field.into()); // bottom field
        if h264_type(unit) == nal::H264_IDR {
            bits.golomb()?; // id
        }

        let count = bits.number(sequence.order_bits)?;
        Some(PictureOrder { count, bits: sequence.order_bits, is_b_frame, is_field })
    }

    /// ITU-T H.265, 7.3.6.1.
    fn read_hevc_slice(&self, unit: &[u8]) -> Option<PictureOrder> {
        const RANDOM_ACCESS: std::ops::RangeInclusive<u8> = 16..=23;
        const IDR: [u8; 2] = [19, 20];

        let payload = unescaped(unit.get(2..)?);
        let bits = &mut Bits::new(&payload);
        let is_first_slice = bits.flag()?;
        if !is_first_slice {
            return None;
        }

        bits.skip(RANDOM_ACCESS.contains(&hevc_type(unit)).into()); // output of earlier pictures
        let (picture, sequence) = self.read_sets(bits)?;
        bits.skip(picture.reserved_flags);
        let is_b_frame = bits.golomb()? == 0;
        bits.skip(picture.output_flags);

        let is_idr = IDR.contains(&hevc_type(unit));
        let count = if is_idr { 0 } else { bits.number(sequence.order_bits)? };
        Some(PictureOrder { count, bits: sequence.order_bits, is_b_frame, is_field: false })
    }
}

fn read_id(bits: &mut Bits<'_>) -> Option<u8> {
    u8::try_from(bits.golomb()?).ok()
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;
    use crate::codec::nal::join_with_lengths;

    #[test]
    fn the_order_count_wraps_around() {
        let order = |count| PictureOrder { count, bits: 4, is_b_frame: true, is_field: false };

        assert!(order(2).precedes(order(6)));
        assert!(order(14).precedes(order(2)));
        assert!(!order(2).precedes(order(14)));
    }

    proptest! {
        #[test]
        fn any_units_give_no_order_or_one_within_its_bits(
            is_hevc: bool,
            payloads in vec(vec(any::<u8>(), 0..48), 3),
        ) {
            let (codec, headers): (_, [&[u8]; 3]) = if is_hevc {
                (VideoCodec::Hevc, [&[33 << 1, 1], &[34 << 1, 1], &[1 << 1, 1]])
            } else {
                (VideoCodec::H264, [&[7], &[8], &[1]])
            };
            let units = Vec::from_iter(headers.iter().zip(&payloads).map(|(a, b)| [*a, &b[..]].concat()));

            let mut reader = OrderReader { codec, sequences: BTreeMap::new(), pictures: BTreeMap::new() };
            if let Some(order) = reader.read(&join_with_lengths(units.iter().map(Vec::as_slice))) {
                prop_assert!(order.count < 1 << order.bits && !order.precedes(order));
            }
        }
    }
}
