//! Files of the metadata journal (`internals/formats.md#metadata-journal`). Those of the corpus have a salt of zeros.

use std::io;

use vs_core::crc::Crc;
use vsd_core_cluster::journal::{
    format::{JournalEntry, Row, file_name},
    reader::{JournalFile, ScanDepth},
    replay::{Replay, ReplayTarget},
};
use vsd_core_engine::{storage::cipher::KeyRing, testing::disk::SimDisk};

const BLOCK_BYTES: usize = 4_096;
const SALT: [u8; 16] = [0; 16];

/// The fields of a frame, by their offsets.
const LENGTH_AT: usize = 8;
const PAYLOAD_CRC_AT: usize = 12;
const HEADER_CRC_AT: usize = 48;
const PAYLOAD_AT: usize = 52;

/// A replay must read all that the scan has called intact, and must apply one entry for each index.
pub(crate) fn accepts(bytes: &[u8]) -> bool {
    let disk = SimDisk::new();
    disk.insert_file(&file_name(1), bytes);
    let Ok(file) = JournalFile::scan(&disk, 1, &KeyRing::default(), ScanDepth::Full) else {
        return false;
    };
    let Some((replay, base)) = Replay::longest(&[(&disk, &file)]).zip(file.base.as_ref()) else {
        return false;
    };

    let mut applied = EntryCount(0);
    replay.run(&mut applied).expect("intact frames can be read");
    assert_eq!(replay.last.index - base.position.index, applied.0);
    true
}

pub(crate) fn fix_checksums(file: &mut [u8]) {
    // The last block comes first, since a payload may span later blocks.
    for offset in (0..file.len()).step_by(BLOCK_BYTES).rev() {
        let Some((header, rest)) = file[offset..].split_first_chunk_mut::<PAYLOAD_AT>() else {
            continue;
        };
        let length = u32::from_le_bytes(header[LENGTH_AT..].as_chunks().0[0]);
        if !header.starts_with(b"VSJF") {
            continue;
        }
        let Some(payload) = rest.get(..length as usize) else {
            continue;
        };

        header[PAYLOAD_CRC_AT..][..4].copy_from_slice(&Crc::of(payload).to_le_bytes());
        let covered =
            [&SALT[..], &(offset as u64).to_le_bytes(), &header[..HEADER_CRC_AT]].concat();
        header[HEADER_CRC_AT..].copy_from_slice(&Crc::of(&covered).to_le_bytes());
    }
}

struct EntryCount(u64);

impl ReplayTarget for EntryCount {
    fn put_rows(&mut self, _: Vec<Row>) -> io::Result<()> {
        Ok(())
    }

    fn apply(&mut self, entries: &[JournalEntry]) -> io::Result<()> {
        self.0 += entries.len() as u64;
        Ok(())
    }
}
