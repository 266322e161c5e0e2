//! Redacts an MPEG transport stream (ITU-T H.222.0). An unrecognised packet becomes a null packet, which players skip.
//!
//! A packet stays only if a programme declares its PID as picture, audio or subtitles. Dashcams send their positions under
//! PIDs that no table mentions.

mod packet;
mod picture;
mod tables;

use std::collections::BTreeMap;

use self::{
    packet::{Packet, SYNC_BYTE},
    picture::PictureStream,
    tables::{Pids, Role},
};
use super::{
    blanks::{BlanksBuilder, offset_in},
    error::{DAMAGED, RedactError, UNKNOWN_CODEC},
    window::{BLOCK_BYTES, Window},
};

const PACKET_BYTES: usize = 188;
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

        // The tail of a block is read again with the next one, since a packet or a row of them may begin in it.
        let is_last = at + block.len() as u64 == file.file_bytes;
        let tail_bytes = if is_last { 0 } else { PACKETS_TO_SYNC * framing.bytes() };

        let mut rest = &block[..];
        while rest.len() > tail_bytes {
            let start = at + offset_in(&block, rest);
            let done = if is_in_sync {
                let done = walk.redact_packets(framing, start, rest, blanks)?;
                is_in_sync = done > 0;
                done
            } else {
                let found = framing.find_packets(rest);
                let junk = &rest[..found.unwrap_or(rest.len() - tail_bytes)];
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
