//! One packet of a transport stream.

use crate::redact::blanks::{BlanksBuilder, offset_in};

pub(super) const SYNC_BYTE: u8 = 0x47;

/// Reads a PID, which is the low 13 bits of two bytes.
pub(super) fn pid(high: u8, low: u8) -> u16 {
    u16::from_be_bytes([high & 0x1f, low])
}

#[derive(Debug)]
pub(super) struct Packet<'a> {
    offset: u64,
    bytes: &'a [u8],
    pub(super) pid: u16,
    /// Whether a table or a PES packet begins in the payload.
    pub(super) starts_unit: bool,
    /// The adaptation field, without its length.
    adaptation: &'a [u8],
    pub(super) payload: &'a [u8],
}

impl<'a> Packet<'a> {
    pub(super) fn parse(offset: u64, bytes: &'a [u8]) -> Option<Self> {
        const HAS_ADAPTATION: u8 = 0x20;

        let (&[SYNC_BYTE, high, low, flags], mut payload) = bytes.split_first_chunk()? else {
            return None;
        };
        let adaptation_bytes =
            if flags & HAS_ADAPTATION == 0 { 0 } else { *payload.split_off_first()? };
        let adaptation = payload.split_off(..usize::from(adaptation_bytes))?;
        let pid = pid(high, low);
        Some(Self { offset, bytes, pid, starts_unit: high & 0x40 != 0, adaptation, payload })
    }

    /// Returns where a part of this packet is in the file.
    pub(super) fn offset_of(&self, part: &[u8]) -> u64 {
        self.offset + offset_in(self.bytes, part)
    }

    /// Overwrites a part of this packet with stuffing bytes.
    pub(super) fn stuff(&self, part: &[u8], blanks: &mut BlanksBuilder) {
        if part.iter().any(|byte| *byte != 0xff) {
            let start = self.offset_of(part);
            blanks.fill(start..start + part.len() as u64, b"\xff");
        }
    }

    /// Removes the private data and the extensions of the adaptation field. Its clock references stay.
    pub(super) fn redact_adaptation(&self, blanks: &mut BlanksBuilder) {
        const KEPT_FLAGS: u8 = 0xfc;
        const KEPT_FIELDS: [(u8, usize); 3] = [(0x10, 6), (0x08, 6), (0x04, 1)];

        let Some((flags, fields)) = self.adaptation.split_first() else { return };
        blanks.replace(self.offset_of(self.adaptation), &[*flags], &[flags & KEPT_FLAGS]);

        let present = KEPT_FIELDS.iter().filter(|(flag, _)| flags & flag != 0);
        let kept_bytes: usize = present.map(|(_, bytes)| bytes).sum();
        self.stuff(&fields[kept_bytes.min(fields.len())..], blanks);
    }

    /// Whether a PES packet of picture or audio begins here. Private streams are told by the sync words of AC-3, AC-4 and DTS.
    pub(super) fn starts_media(&self) -> bool {
        let has_sync_word = || {
            matches!(
                self.behind_pes_header(),
                Some([0x0b, 0x77, ..] | [0xac, 0x40 | 0x41, ..] | [0x7f, 0xfe, 0x80, 1, ..])
            )
        };
        self.starts_unit
            && (matches!(self.payload, [0, 0, 1, 0xc0..=0xef | 0xfd, ..]) || has_sync_word())
    }

    pub(super) fn behind_pes_header(&self) -> Option<&'a [u8]> {
        let [0, 0, 1, _, _, _, _, _, header_bytes, rest @ ..] = self.payload else { return None };
        rest.get(usize::from(*header_bytes)..)
    }
}
