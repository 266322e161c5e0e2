//! Lets frames of two encoders share one track of H.264 or HEVC.
//!
//! Each frame names the parameter sets that it is decoded with. Those of the opening get an id of
//! their own, and stand beside the source's in the init segment. So the copied frames stay as they
//! are, and a decoder may begin at any keyframe.

use bytes::{BufMut, Bytes};

use crate::codec::{
    bits::Bits,
    nal::{self, HEVC_PPS, HEVC_SPS, HEVC_VPS, hevc_type, join_with_lengths, split_at_lengths},
};

/// The id of the opening's parameter sets. Its code is exactly one byte longer than that of 0, so
/// whatever follows an id keeps its place within a byte.
pub(super) const OPENING_ID: u32 = 15;

// Types of HEVC units (ITU-T H.265, table 7-1).
const HEVC_BROKEN_LINK: u8 = 18;
const HEVC_CLEAN_ACCESS: u8 = 21;
const HEVC_UNIT_HEADER_BYTES: usize = 2;
/// Where an SPS without temporal layers has its id.
const HEVC_SPS_ID_BIT: usize = 104;

/// The fields before the lists of an `avcC` and an `hvcC`. The last one has the size of lengths.
const AVC_HEADER_BYTES: usize = 5;
const HEVC_HEADER_BYTES: usize = 22;

/// The codecs whose frames depend on the init segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NalCodec {
    H264,
    Hevc,
}

impl NalCodec {
    pub(super) fn from_name(name: &str) -> Option<Self> {
        match name {
            "h264" => Some(Self::H264),
            "hevc" => Some(Self::Hevc),
            _ => None,
        }
    }

    /// The box of its configuration.
    pub(super) fn config_box(self) -> &'static [u8; 4] {
        match self {
            Self::H264 => b"avcC",
            Self::Hevc => b"hvcC",
        }
    }
}

/// The content of an `avcC` or an `hvcC` (ISO/IEC 14496-15).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct DecoderConfig {
    codec: NalCodec,
    header: Vec<u8>,
    lists: Vec<UnitList>,
    trailer: Vec<u8>,
}

/// The units of one type. H.264 has a list of SPS and then one of PPS.
#[derive(Clone, Debug, PartialEq, Eq)]
struct UnitList {
    /// The byte that holds the NAL unit type. Only HEVC has it.
    kind: u8,
    units: Vec<Vec<u8>>,
}

impl DecoderConfig {
    /// `None` if it is invalid, or its frames have lengths of fewer than four bytes.
    pub(super) fn parse(codec: NalCodec, mut bytes: &[u8]) -> Option<Self> {
        let header_bytes =
            if codec == NalCodec::H264 { AVC_HEADER_BYTES } else { HEVC_HEADER_BYTES };
        let header = bytes.split_off(..header_bytes).filter(|it| it[header_bytes - 1] & 3 == 3)?;

        let mut lists = Vec::new();
        match codec {
            NalCodec::H264 => {
                for count_mask in [0x1f, 0xff] {
                    let count = bytes.split_off_first()? & count_mask;
                    lists.push(UnitList { kind: 0, units: take_units(&mut bytes, count.into())? });
                }
            }
            NalCodec::Hevc => {
                for _ in 0..*bytes.split_off_first()? {
                    let kind = *bytes.split_off_first()?;
                    let count = take_u16(&mut bytes)?;
                    lists.push(UnitList { kind, units: take_units(&mut bytes, count)? });
                }
            }
        }
        Some(Self { codec, header: header.to_vec(), lists, trailer: bytes.to_vec() })
    }

    /// `None` if it has more units than its format can count.
    pub(super) fn encode(&self) -> Option<Vec<u8>> {
        let mut bytes = self.header.clone();
        if self.codec == NalCodec::Hevc {
            bytes.push(self.lists.len().try_into().ok()?);
        }

        for (at, UnitList { kind, units }) in self.lists.iter().enumerate() {
            let count = u8::try_from(units.len()).ok()?;
            match (self.codec, at) {
                (NalCodec::H264, 0) => bytes.push(0xe0 | Some(count).filter(|it| *it < 0x20)?),
                (NalCodec::H264, _) => bytes.push(count),
                (NalCodec::Hevc, _) => bytes.extend([*kind, 0, count]),
            }
            for unit in units {
                bytes.put_u16(unit.len().try_into().ok()?);
                bytes.extend(unit);
            }
        }
        bytes.extend(&self.trailer);
        Some(bytes)
    }

    /// Adds the parameter sets of the opening. `None` if their id is taken.
    pub(super) fn with_opening(mut self, opening: &Self) -> Option<Self> {
        if self.uses_opening_id()? {
            return None;
        }

        match self.codec {
            // x264 was told the id.
            NalCodec::H264 => {
                for (list, added) in self.lists.iter_mut().zip(&opening.lists) {
                    list.units.extend_from_slice(&added.units);
                }
            }
            NalCodec::Hevc => {
                for kind in [HEVC_VPS, HEVC_SPS, HEVC_PPS] {
                    let is_it = |list: &UnitList| list.kind & 0x3f == kind;
                    let added = opening.lists.iter().find(|list| is_it(list))?.units.first()?;
                    self.lists.iter_mut().find(|list| is_it(list))?.units.push(renumber(added)?);
                }
            }
        }
        Some(self)
    }

    /// A frame of the opening as it is stored. A keyframe gets all parameter sets, since some
    /// decoders keep only those that they have seen last.
    pub(super) fn opening_frame(&self, frame: &[u8], is_key: bool) -> Option<Bytes> {
        let mut units = Vec::new();
        if is_key {
            units.extend(self.lists.iter().flat_map(|list| &list.units).cloned());
        }

        for unit in split_at_lengths(frame) {
            match self.codec {
                NalCodec::H264 => units.push(unit.to_vec()),
                NalCodec::Hevc if hevc_type(unit) < HEVC_VPS => units.push(renumber(unit)?),
                NalCodec::Hevc => {}
            }
        }
        Some(join_with_lengths(units.iter().map(Vec::as_slice)))
    }

    /// A PPS begins with its own id and that of its SPS.
    fn uses_opening_id(&self) -> Option<bool> {
        let (list, header_bytes) = match self.codec {
            NalCodec::H264 => (self.lists.get(1)?, 1),
            NalCodec::Hevc => (
                self.lists.iter().find(|list| list.kind & 0x3f == HEVC_PPS)?,
                HEVC_UNIT_HEADER_BYTES,
            ),
        };

        for pps in &list.units {
            let mut bits = Bits::new(pps.get(header_bytes..)?);
            if [bits.golomb()?, bits.golomb()?].contains(&OPENING_ID) {
                return Some(true);
            }
        }
        Some(false)
    }
}

/// Marks a keyframe of HEVC as one before which the stream was cut. Only then may other parameter
/// sets take effect there.
pub(super) fn as_broken_link(frame: &[u8]) -> Bytes {
    let mut units: Vec<_> = split_at_lengths(frame).map(<[u8]>::to_vec).collect();
    for unit in units.iter_mut().filter(|unit| hevc_type(unit) == HEVC_CLEAN_ACCESS) {
        unit[0] = unit[0] & 0x81 | HEVC_BROKEN_LINK << 1;
    }
    join_with_lengths(units.iter().map(Vec::as_slice))
}

/// Changes the ids in a slice or a parameter set of HEVC from 0 to [`OPENING_ID`], which x265
/// cannot be told to do.
fn renumber(unit: &[u8]) -> Option<Vec<u8>> {
    let (header, escaped) = unit.split_at_checked(HEVC_UNIT_HEADER_BYTES)?;
    let mut payload = nal::unescaped(escaped);

    // The id of a VPS has four plain bits, with which it and an SPS begin.
    match hevc_type(unit) {
        HEVC_VPS => *payload.first_mut()? |= 0xf0,
        HEVC_SPS => {
            *payload.first_mut().filter(|first| **first & 0x0e == 0)? |= 0xf0;
            replace_id(&mut payload, HEVC_SPS_ID_BIT)?;
        }
        HEVC_PPS => {
            replace_id(&mut payload, 1)?;
            replace_id(&mut payload, 0)?;
        }
        // The slice of a keyframe has one more flag before the id of its PPS.
        16..=23 => replace_id(&mut payload, 2)?,
        _ => replace_id(&mut payload, 1)?,
    }
    Some([header, &nal::escaped(&payload)].concat())
}

/// Replaces the Exp-Golomb code of 0 at this bit, `1`, by that of [`OPENING_ID`], `000010000`.
fn replace_id(payload: &mut Vec<u8>, bit: usize) -> Option<()> {
    let at = bit / 8;
    let bits_behind = 7 - bit % 8;
    let byte = u16::from(*payload.get(at)?);
    if byte >> bits_behind & 1 == 0 {
        return None;
    }

    let before = byte >> (bits_behind + 1);
    let behind = byte & ((1 << bits_behind) - 1);
    let widened = (before << 9 | 0b1_0000) << bits_behind | behind;
    payload.splice(at..=at, widened.to_be_bytes());
    Some(())
}

fn take_u16(bytes: &mut &[u8]) -> Option<u16> {
    bytes.split_off(..2)?.try_into().ok().map(u16::from_be_bytes)
}

fn take_units(bytes: &mut &[u8], count: u16) -> Option<Vec<Vec<u8>>> {
    let take_unit = |_| {
        let length = usize::from(take_u16(bytes)?);
        Some(bytes.split_off(..length)?.to_vec())
    };
    (0..count).map(take_unit).collect()
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    /// An `avcC` with one SPS and one PPS, whose payload begins with these bytes.
    fn h264(pps: [u8; 3]) -> DecoderConfig {
        let lists = [0xe1, 0, 2, 0x67, 100, 1, 0, 4, 0x68];
        let bytes = [&[1, 100, 0, 30, 0xff][..], &lists, &pps].concat();
        DecoderConfig::parse(NalCodec::H264, &bytes).expect("it is valid")
    }

    #[test]
    fn the_sets_of_the_opening_are_added_unless_their_id_is_taken() {
        let source = h264([0b1100_0000, 1, 1]);
        let opening = h264([0b0000_1000, 0b0000_0100, 0]);

        let both = source.with_opening(&opening).expect("the id is free");
        let counts: Vec<_> = both.lists.iter().map(|list| list.units.len()).collect();
        assert_eq!(counts, [2, 2]);
        assert_eq!(both.with_opening(&opening), None);
    }

    proptest! {
        #[test]
        fn a_new_id_leaves_all_other_bits(mut payload in vec(any::<u8>(), 2..6), bit in 0_u32..16) {
            payload[bit as usize / 8] |= 0x80 >> (bit % 8);
            let mut changed = payload.clone();
            replace_id(&mut changed, bit as usize).expect("the id is 0");

            let (mut old, mut new) = (Bits::new(&payload), Bits::new(&changed));
            prop_assert_eq!(old.number(bit), new.number(bit));
            prop_assert_eq!((old.golomb(), new.golomb()), (Some(0), Some(OPENING_ID)));
            for _ in 0..48 {
                prop_assert_eq!(old.flag(), new.flag());
            }
        }

        #[test]
        fn escaping_avoids_start_codes_and_can_be_undone(payload in vec(0_u8..5, 0..20)) {
            let escaped = nal::escaped(&payload);
            prop_assert!(escaped.windows(3).all(|bytes| bytes > &[0, 0, 2][..]));
            prop_assert_eq!(nal::unescaped(&escaped), payload);
        }

        #[test]
        fn any_configuration_is_refused_or_keeps_its_units(
            is_hevc: bool,
            lists in vec(prop_oneof![0_u8..3, 32_u8..35, any::<u8>()], 0..40),
        ) {
            let (codec, header_bytes) = match is_hevc {
                true => (NalCodec::Hevc, HEVC_HEADER_BYTES),
                false => (NalCodec::H264, AVC_HEADER_BYTES),
            };
            let bytes = [vec![0xff; header_bytes], lists.clone()].concat();

            if let Some(config) = DecoderConfig::parse(codec, &bytes) {
                let encoded = config.encode().expect("it has few units");
                prop_assert_eq!(DecoderConfig::parse(codec, &encoded), Some(config.clone()));
                drop((config.opening_frame(&lists, true), config.clone().with_opening(&config)));
            }
            drop(renumber(&lists));
        }
    }
}
