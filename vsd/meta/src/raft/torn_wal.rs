//! Recognises a write-ahead log of RocksDB whose last record was torn by a power cut.
//!
//! RocksDB tolerates a file that ends early. But a file may also have got its new length while its
//! last sectors were never written, and RocksDB calls that corruption. Such a record was never
//! synced, and so never acknowledged. RocksDB's mode that drops it would also drop damage in the
//! middle with all that follows, so the records are checked here first.

use std::{fs, path::Path};

use vs_core::crc::Crc;

/// Records do not cross blocks. The rest of a block that is too short for a header is padding.
const BLOCK_BYTES: usize = 32 << 10;
/// A header has a masked CRC-32C, a length of 16 bits, and a type.
const HEADER_BYTES: usize = 7;
const CRC_MASK_DELTA: u32 = 0xa282_ead8;
/// The smallest unit that a disk writes as a whole.
const SECTOR_BYTES: usize = 512;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WalState {
    Intact,
    /// The first invalid record reaches into sectors of zeros that go on to the end of the file.
    Torn,
    Damaged,
}

/// Whether the newest write-ahead log in a database's folder is torn, and nothing else is wrong with any.
pub(super) fn has_only_torn_tail(folder: &Path) -> bool {
    let files = fs::read_dir(folder).into_iter().flatten().flatten().map(|file| file.path());
    let mut logs: Vec<_> =
        files.filter(|path| path.extension().is_some_and(|ending| ending == "log")).collect();
    logs.sort_by_key(|path| (path.as_os_str().len(), path.clone()));

    let state_of_file =
        |path: &Path| fs::read(path).map_or(WalState::Damaged, |wal| state_of(&wal));
    let Some((newest, older)) = logs.split_last() else { return false };
    state_of_file(newest) == WalState::Torn
        && older.iter().all(|path| state_of_file(path) == WalState::Intact)
}

fn state_of(wal: &[u8]) -> WalState {
    let last_written = wal.iter().rposition(|byte| *byte != 0);
    let written_end = last_written.map_or(0, |at| (at + 1).next_multiple_of(SECTOR_BYTES));

    let mut offset = 0;
    while offset < wal.len() {
        let left_in_block = BLOCK_BYTES - offset % BLOCK_BYTES;
        if left_in_block < HEADER_BYTES {
            offset += left_in_block;
            continue;
        }

        let Some(&[c0, c1, c2, c3, l0, l1, _]) = wal[offset..].first_chunk::<HEADER_BYTES>() else {
            return WalState::Damaged;
        };
        let end = offset + HEADER_BYTES + usize::from(u16::from_le_bytes([l0, l1]));
        let Some(type_and_payload) = wal.get(offset + HEADER_BYTES - 1..end) else {
            return WalState::Damaged;
        };
        if masked_crc(type_and_payload) != u32::from_le_bytes([c0, c1, c2, c3]) {
            return if end > written_end { WalState::Torn } else { WalState::Damaged };
        }
        offset = end;
    }
    WalState::Intact
}

fn masked_crc(bytes: &[u8]) -> u32 {
    Crc::of(bytes).0.rotate_right(15).wrapping_add(CRC_MASK_DELTA)
}
