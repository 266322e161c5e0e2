//! Redacts an MPEG transport stream (ITU-T H.222.0). An unrecognised packet becomes a null packet, which players skip.
//!
//! A packet stays only if a programme declares its PID as picture, audio or subtitles. Dashcams send their positions under
//! PIDs that no table mentions.

mod picture;
mod tables;

use std::collections::BTreeMap;

use self::{
    picture::PictureStream,
    tables::{Pids, Role},
};
use super::{
    DAMAGED, RedactError, UNKNOWN_CODEC,
    blanks::{BlanksBuilder, offset_in},
    window::{BLOCK_BYTES, Window},
};

const PACKET_BYTES: usize = 188;
const SYNC_BYTE: u8 = 0x47;
/// The timestamp that Blu-ray and AVCHD put before each packet.
const M2TS_PREFIX_BYTES: usize = 4;
/// So many packets in a row show where the packets begin, at the start of a file and after damage.
const PACKETS_TO_SYNC: usize = 4;

const NULL_PACKET: [u8; PACKET_BYTES] = {
    let mut packet = [0xff; PACKET_BYTES];
    packet[0] = SYNC_BYTE;
    packet[1] = 0x1f;
    packet[3] = 0x10;
    packet
};

pub(super) async fn redact(
    file: &mut Window<'_>,
    blanks: &mut BlanksBuilder,
) -> Result<(), RedactError> {
    let head = file.get(0..BLOCK_BYTES).await?;
    let (framing, first) = Framing::detect(&head).ok_or(DAMAGED)?;

    // A recording may begin with frames, and declare their PIDs only later.
    let mut walk = Walk::default();
    for bytes in head[first..].chunks_exact(framing.bytes()) {
        if let Some(packet) = Packet::parse(0, &bytes[framing.prefix_bytes..]) {
            walk.pids.learn(&packet)?;
        }
    }

    let mut at = 0;
    let mut is_in_sync = false;
    while at < file.file_bytes {
        let block = file.get(at..at + BLOCK_BYTES).await?;
        let is_last = at + block.len() as u64 == file.file_bytes;

        // What is left of the block is read again with the next one, since a packet or a row of them may begin in it.
        let mut rest = &block[..];
        while !rest.is_empty() && (is_last || rest.len() > PACKETS_TO_SYNC * framing.bytes()) {
            let start = at + offset_in(&block, rest);
            let done = if is_in_sync {
                let done = walk.redact_packets(framing, start, rest, blanks)?;
                is_in_sync = done > 0;
                done
            } else {
                let found = framing.find_packets(rest);
                let searched = if is_last {
                    rest.len()
                } else {
                    rest.len() - PACKETS_TO_SYNC * framing.bytes()
                };
                let junk = &rest[..found.unwrap_or(searched)];
                blanks.zero(start, junk);
                is_in_sync = found.is_some();
                junk.len()
            };
            rest = &rest[done..];
        }
        at += offset_in(&block, rest);
    }
    walk.finish(blanks)
}

/// How the packets of a file follow each other.
#[derive(Clone, Copy, Debug)]
struct Framing {
    prefix_bytes: usize,
}

impl Framing {
    /// Returns the framing of a file that begins with these bytes, and the offset of its first packet.
    fn detect(head: &[u8]) -> Option<(Self, usize)> {
        let framings = [0, M2TS_PREFIX_BYTES].map(|prefix_bytes| Self { prefix_bytes });
        let found =
            framings.into_iter().filter_map(|framing| Some((framing, framing.find_packets(head)?)));
        found.min_by_key(|(_, first)| *first)
    }

    fn bytes(self) -> usize {
        self.prefix_bytes + PACKET_BYTES
    }

    fn find_packets(self, bytes: &[u8]) -> Option<usize> {
        bytes.windows(PACKETS_TO_SYNC * self.bytes()).position(|packets| {
            packets.chunks(self.bytes()).all(|packet| packet[self.prefix_bytes] == SYNC_BYTE)
        })
    }
}

#[derive(Debug)]
struct Packet<'a> {
    offset: u64,
    bytes: &'a [u8],
    pid: u16,
    /// Whether a table or a PES packet begins in the payload.
    starts_unit: bool,
    /// The adaptation field, without its length.
    adaptation: &'a [u8],
    payload: &'a [u8],
}

impl<'a> Packet<'a> {
    fn parse(offset: u64, bytes: &'a [u8]) -> Option<Self> {
        const HAS_ADAPTATION: u8 = 0x20;

        let (&[SYNC_BYTE, high, low, flags], mut payload) = bytes.split_first_chunk()? else {
            return None;
        };
        let adaptation_bytes =
            if flags & HAS_ADAPTATION == 0 { 0 } else { *payload.split_off_first()? };
        let adaptation = payload.split_off(..usize::from(adaptation_bytes))?;
        let pid = u16::from_be_bytes([high & 0x1f, low]);
        Some(Self { offset, bytes, pid, starts_unit: high & 0x40 != 0, adaptation, payload })
    }

    /// Returns where a part of this packet is in the file.
    fn offset_of(&self, part: &[u8]) -> u64 {
        self.offset + offset_in(self.bytes, part)
    }

    /// Overwrites a part of this packet with stuffing bytes.
    fn stuff(&self, part: &[u8], blanks: &mut BlanksBuilder) {
        if part.iter().any(|byte| *byte != 0xff) {
            let start = self.offset_of(part);
            blanks.fill(start..start + part.len() as u64, b"\xff");
        }
    }

    /// Removes the private data and the extensions of the adaptation field. Its clock references stay.
    fn redact_adaptation(&self, blanks: &mut BlanksBuilder) {
        const KEPT_FLAGS: u8 = 0xfc;
        const KEPT_FIELDS: [(u8, usize); 3] = [(0x10, 6), (0x08, 6), (0x04, 1)];

        let Some((flags, fields)) = self.adaptation.split_first() else { return };
        blanks.replace(self.offset_of(self.adaptation), &[*flags], &[flags & KEPT_FLAGS]);

        let present = KEPT_FIELDS.iter().filter(|(flag, _)| flags & flag != 0);
        let kept_bytes: usize = present.map(|(_, bytes)| bytes).sum();
        self.stuff(&fields[kept_bytes.min(fields.len())..], blanks);
    }

    /// Whether a PES packet of picture or audio begins here. Private streams are told by the sync words of AC-3, AC-4 and DTS.
    fn starts_media(&self) -> bool {
        let has_sync_word = || {
            matches!(
                self.behind_pes_header(),
                Some([0x0b, 0x77, ..] | [0xac, 0x40 | 0x41, ..] | [0x7f, 0xfe, 0x80, 1, ..])
            )
        };
        self.starts_unit
            && (matches!(self.payload, [0, 0, 1, 0xc0..=0xef | 0xfd, ..]) || has_sync_word())
    }

    fn behind_pes_header(&self) -> Option<&'a [u8]> {
        let [0, 0, 1, _, _, _, _, _, header_bytes, rest @ ..] = self.payload else { return None };
        rest.get(usize::from(*header_bytes)..)
    }
}

#[derive(Debug, Default)]
struct Walk {
    pids: Pids,
    pictures: BTreeMap<u16, PictureStream>,
    has_media: bool,
}

impl Walk {
    /// Redacts the whole packets at the start of `bytes`, and returns their length.
    fn redact_packets(
        &mut self,
        framing: Framing,
        offset: u64,
        bytes: &[u8],
        blanks: &mut BlanksBuilder,
    ) -> Result<usize, RedactError> {
        let mut done = 0;
        for framed in bytes.chunks_exact(framing.bytes()) {
            let packet = &framed[framing.prefix_bytes..];
            if packet[0] != SYNC_BYTE {
                break;
            }

            let start = offset + offset_in(bytes, packet);
            let stays = match Packet::parse(start, packet) {
                Some(packet) => self.redact_packet(&packet, blanks)?,
                None => false,
            };
            if !stays {
                blanks.fill(start..start + PACKET_BYTES as u64, &NULL_PACKET);
            }
            done += framed.len();
        }
        Ok(done)
    }

    /// Redacts a packet, and returns whether it stays.
    fn redact_packet(
        &mut self,
        packet: &Packet<'_>,
        blanks: &mut BlanksBuilder,
    ) -> Result<bool, RedactError> {
        let stays = match self.pids.role_of(packet.pid) {
            // A packet without a payload carries the clock.
            _ if packet.payload.is_empty() => true,
            Role::Units(codec) => {
                self.has_media = true;
                let stream =
                    self.pictures.entry(packet.pid).or_insert_with(|| PictureStream::new(codec));
                stream.push(packet, blanks)?;
                true
            }
            Role::Frames => {
                self.has_media = true;
                true
            }
            Role::Subtitles => true,
            Role::Tables => {
                self.pids.learn(packet)?;
                tables::redact(packet, blanks)
            }
            Role::Null => packet.payload.iter().all(|byte| *byte == packet.payload[0]),
            Role::Unknown if packet.starts_media() => return Err(UNKNOWN_CODEC),
            Role::Unknown => false,
        };

        if stays {
            packet.redact_adaptation(blanks);
        }
        Ok(stays)
    }

    fn finish(self, blanks: &mut BlanksBuilder) -> Result<(), RedactError> {
        for stream in self.pictures.into_values() {
            stream.finish(blanks);
        }
        if self.has_media { Ok(()) } else { Err(UNKNOWN_CODEC) }
    }
}
