//! Reads the tables of a transport stream, which say what each PID carries.

use std::collections::BTreeMap;

use super::packet::{Packet, pid};
use crate::redact::{
    blanks::BlanksBuilder, error::RedactError, tags::is_harmless_value, units::NalCodec,
};

const PROGRAMME_LIST: u8 = 0x00;
const PROGRAMME_MAP: u8 = 0x02;
/// The tables that name the service, give the time, and describe a partial recording.
const DESCRIPTIVE_TABLES: [u8; 4] = [0x42, 0x70, 0x73, 0x7f];
/// The PIDs of the programme list and of the descriptive tables.
const TABLE_PIDS: [u16; 4] = [0x00, 0x11, 0x14, 0x1f];
const NULL_PID: u16 = 0x1fff;

const UNKNOWN_TABLE: RedactError =
    RedactError::Unrecognised("its programme tables cannot be checked");

/// What a PID carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// Frames that consist of NAL units, which are redacted too.
    Units(NalCodec),
    /// Other frames of picture or audio.
    Frames,
    /// The pictures of subtitles, or teletext.
    Subtitles,
    Tables,
    Null,
    Unknown,
}

/// The PIDs that the tables have declared so far.
#[derive(Debug, Default)]
pub(super) struct Pids(BTreeMap<u16, Role>);

impl Pids {
    pub(super) fn role_of(&self, pid: u16) -> Role {
        match pid {
            NULL_PID => Role::Null,
            _ if TABLE_PIDS.contains(&pid) => Role::Tables,
            _ => self.0.get(&pid).copied().unwrap_or(Role::Unknown),
        }
    }

    /// Reads the programme list or a programme map, if one begins in this packet. Each must fit into its packet.
    pub(super) fn learn(&mut self, packet: &Packet<'_>) -> Result<(), RedactError> {
        if !packet.starts_unit || self.role_of(packet.pid) != Role::Tables {
            return Ok(());
        }

        match packet.payload {
            [0, PROGRAMME_LIST, ..] => self.learn_list(entries_of(packet).ok_or(UNKNOWN_TABLE)?),
            [0, PROGRAMME_MAP, ..] => {
                let entries = entries_of(packet).ok_or(UNKNOWN_TABLE)?;
                self.learn_map(entries).ok_or(UNKNOWN_TABLE)?;
            }
            _ => {}
        }
        Ok(())
    }

    fn learn_list(&mut self, entries: &[u8]) {
        for &[high, low, pid_high, pid_low] in entries.as_chunks().0 {
            // Programme 0 is the table of transmitters, which would tell the region.
            if [high, low] != [0, 0] {
                self.0.insert(pid(pid_high, pid_low), Role::Tables);
            }
        }
    }

    fn learn_map(&mut self, entries: &[u8]) -> Option<()> {
        let mut rest = entries.get(2..)?;
        let of_programme = take_descriptors(&mut rest)?;
        let is_blu_ray =
            of_programme.iter().any(|it| matches!(it, (0x05, [b'H', b'D', b'M', b'V', ..])));

        while let Some(&[stream_type, high, low]) = rest.split_off(..3) {
            let descriptors = take_descriptors(&mut rest)?;
            self.0.insert(pid(high, low), role_of_stream(stream_type, is_blu_ray, &descriptors));
        }
        Some(())
    }
}

/// Returns the entries of the programme list or of a programme map. Both have five bytes before them, and a checksum behind.
fn entries_of<'a>(packet: &Packet<'a>) -> Option<&'a [u8]> {
    let content = Section::of(packet)?.content;
    let (entries, _checksum) = content.get(5..)?.split_last_chunk::<4>()?;
    Some(entries)
}

/// Splits off bytes behind a length of 12 bits.
fn take_counted<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = rest.split_off(..2)?;
    rest.split_off(..usize::from(u16::from_be_bytes([length[0] & 0x0f, length[1]])))
}

/// Reads a list of descriptors, each with its tag. Returns `None` if one is private, because the table's checksum covers it.
fn take_descriptors<'a>(rest: &mut &'a [u8]) -> Option<Vec<(u8, &'a [u8])>> {
    /// The descriptors of ATSC and Blu-ray for AC-3, captions, splices, copy control and E-AC-3.
    const KNOWN_PRIVATE_TAGS: [u8; 5] = [0x81, 0x86, 0x8a, 0x88, 0xcc];

    let mut list = take_counted(rest)?;
    let mut descriptors = Vec::new();
    while let Some(&[tag, length]) = list.split_off(..2) {
        if tag >= 0x80 && !KNOWN_PRIVATE_TAGS.contains(&tag) {
            return None;
        }
        descriptors.push((tag, list.split_off(..usize::from(length))?));
    }
    Some(descriptors)
}

fn role_of_stream(stream_type: u8, is_blu_ray: bool, descriptors: &[(u8, &[u8])]) -> Role {
    match stream_type {
        0x1b | 0x20 => Role::Units(NalCodec::H264),
        0x24 => Role::Units(NalCodec::Hevc),
        // MPEG-1, MPEG-2, MPEG-4 and VC-1, then MPEG audio and AAC, then AC-3 and E-AC-3.
        0x01 | 0x02 | 0x10 | 0xea | 0x03 | 0x04 | 0x0f | 0x11 | 0x81 | 0x87 => Role::Frames,
        // Outside a Blu-ray, these types may mean anything.
        0x80..=0x86 | 0xa1 | 0xa2 if is_blu_ray => Role::Frames,
        0x90 if is_blu_ray => Role::Subtitles,
        0x06 => descriptors
            .iter()
            .find_map(|(tag, content)| role_of_private_stream(*tag, content))
            .unwrap_or(Role::Unknown),
        _ => Role::Unknown,
    }
}

fn role_of_private_stream(descriptor: u8, content: &[u8]) -> Option<Role> {
    match (descriptor, content.get(..4)) {
        // AC-3, E-AC-3, DTS and AAC in DVB, or a registered format.
        (0x6a | 0x7a..=0x7c, _)
        | (
            0x05,
            Some(b"AC-3" | b"EAC3" | b"AC-4" | b"Opus" | b"BSSD" | b"AV01" | [b'D', b'T', b'S', _]),
        ) => Some(Role::Frames),
        // DVB's extensions for DTS-HD and AC-4.
        (0x7f, _) if matches!(content, [0x0e | 0x15, ..]) => Some(Role::Frames),
        (0x56 | 0x59, _) => Some(Role::Subtitles),
        _ => None,
    }
}

/// A table that begins and ends in one packet.
#[derive(Debug)]
struct Section<'a> {
    table: u8,
    content: &'a [u8],
    /// The rest of the packet.
    behind: &'a [u8],
}

impl<'a> Section<'a> {
    fn of(packet: &Packet<'a>) -> Option<Self> {
        let (true, [0, table, rest @ ..]) = (packet.starts_unit, packet.payload) else {
            return None;
        };
        let mut behind = rest;
        let content = take_counted(&mut behind)?;
        Some(Self { table: *table, content, behind })
    }
}

/// Redacts a packet of a PID that carries tables, and returns whether it stays.
pub(super) fn redact(packet: &Packet<'_>, blanks: &mut BlanksBuilder) -> bool {
    let Some(Section { table, content, behind }) = Section::of(packet) else { return false };

    let is_descriptive = DESCRIPTIVE_TABLES.contains(&table) && is_harmless_value(content);
    let stays = matches!(table, PROGRAMME_LIST | PROGRAMME_MAP) || is_descriptive;
    if stays {
        packet.stuff(behind, blanks);
    }
    stays
}
