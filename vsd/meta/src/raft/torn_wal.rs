//! Recognises a write-ahead log of RocksDB whose last record was torn by a power cut.
//!
//! RocksDB tolerates a file that ends early. But a file may also have got its new length while some
//! of its last sectors were never written, and RocksDB calls that corruption. Such a record was never
//! synced, and so never acknowledged. RocksDB's mode that drops it would also drop damage in the
//! middle with all that follows, so the records are checked here first.

use std::{fs, ops::Range, path::Path};

use vs_core::crc::Crc;

/// Records do not cross blocks. The rest of a block that is too short for a header is padding.
const BLOCK_BYTES: usize = 32 << 10;
/// A header has a masked CRC-32C, a length of 16 bits, and a type.
const HEADER_BYTES: usize = 7;
const CRC_MASK_DELTA: u32 = 0xa282_ead8;
/// The types with which a record begins: all of it, or its first fragment. Further fragments have others.
const STARTING_TYPES: [u8; 2] = [1, 2];
/// The smallest unit that a disk writes as a whole.
const SECTOR_BYTES: usize = 512;
/// A record may have only its end in a sector. Fewer zeros than these may be what was written there.
const UNWRITTEN_BYTES_MIN: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WalState {
    Intact,
    /// The first invalid record has a sector that was not written, and no record begins behind it.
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
    let mut offset = 0;
    while offset < wal.len() {
        let left_in_block = BLOCK_BYTES - offset % BLOCK_BYTES;
        if left_in_block < HEADER_BYTES {
            offset += left_in_block;
            continue;
        }

        let Some(fragment) = Fragment::at(wal, offset) else { return WalState::Damaged };
        if !fragment.is_valid() {
            let is_torn =
                has_unwritten_sector(wal, offset..fragment.end) && !has_record_after(wal, offset);
            return if is_torn { WalState::Torn } else { WalState::Damaged };
        }
        offset = fragment.end;
    }
    WalState::Intact
}

/// A record, or the part of one that is in one block.
struct Fragment<'a> {
    crc: u32,
    type_and_payload: &'a [u8],
    end: usize,
}

impl<'a> Fragment<'a> {
    /// Returns `None` if the file ends within it.
    fn at(wal: &'a [u8], offset: usize) -> Option<Self> {
        let &[c0, c1, c2, c3, l0, l1, _] = wal[offset..].first_chunk::<HEADER_BYTES>()?;
        let end = offset + HEADER_BYTES + usize::from(u16::from_le_bytes([l0, l1]));
        let type_and_payload = wal.get(offset + HEADER_BYTES - 1..end)?;
        Some(Self { crc: u32::from_le_bytes([c0, c1, c2, c3]), type_and_payload, end })
    }

    fn is_valid(&self) -> bool {
        masked_crc(self.type_and_payload) == self.crc
    }
}

/// Whether a sector of a record has only zeros. Its first sector keeps the end of the record before.
fn has_unwritten_sector(wal: &[u8], record: Range<usize>) -> bool {
    let sectors = record.start / SECTOR_BYTES..record.end.div_ceil(SECTOR_BYTES);
    sectors.map(|sector| sector * SECTOR_BYTES).any(|start| {
        let bytes = &wal[start.max(record.start)..wal.len().min(start + SECTOR_BYTES)];
        bytes.len() >= UNWRITTEN_BYTES_MIN && bytes.iter().all(|byte| *byte == 0)
    })
}

/// Whether a valid record begins anywhere behind an invalid one, whose length cannot be trusted.
fn has_record_after(wal: &[u8], offset: usize) -> bool {
    let mut fragments = (offset + 1..wal.len()).filter_map(|at| Fragment::at(wal, at));
    fragments.any(|it| STARTING_TYPES.contains(&it.type_and_payload[0]) && it.is_valid())
}

fn masked_crc(bytes: &[u8]) -> u32 {
    Crc::of(bytes).0.rotate_right(15).wrapping_add(CRC_MASK_DELTA)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FULL: u8 = 1;
    const FIRST: u8 = 2;
    const LAST: u8 = 4;

    fn fragment(kind: u8, payload_bytes: usize) -> Vec<u8> {
        let body = [vec![kind], vec![b'x'; payload_bytes]].concat();
        let length = u16::try_from(payload_bytes).expect("it fits a block");
        [&masked_crc(&body).to_le_bytes()[..], &length.to_le_bytes(), &body].concat()
    }

    fn with_zeros(fragments: &[Vec<u8>], zeros: Range<usize>) -> WalState {
        let mut wal = fragments.concat();
        wal[zeros].fill(0);
        state_of(&wal)
    }

    #[test]
    fn a_last_record_with_any_unwritten_sector_is_torn() {
        let wal = [fragment(FULL, 93), fragment(FULL, 2_000)];
        assert_eq!(state_of(&wal.concat()), WalState::Intact);

        for zeros in [100..512, 512..1_024, 1_536..2_107] {
            assert_eq!(with_zeros(&wal, zeros.clone()), WalState::Torn, "{zeros:?}");
        }
    }

    #[test]
    fn later_fragments_of_the_torn_record_do_not_count_as_records() {
        let wal = [fragment(FIRST, BLOCK_BYTES - HEADER_BYTES), fragment(LAST, 900)];
        assert_eq!(with_zeros(&wal, 512..1_024), WalState::Torn);
    }

    #[test]
    fn zeros_before_a_valid_record_are_damage() {
        let wal = [fragment(FULL, 2_000), fragment(FULL, 20)];
        assert_eq!(with_zeros(&wal, 0..512), WalState::Damaged);
        assert_eq!(with_zeros(&wal, 512..1_024), WalState::Damaged);
    }

    #[test]
    fn a_few_zeros_that_reach_into_the_last_sector_are_damage() {
        assert_eq!(with_zeros(&[fragment(FULL, 507)], 512..514), WalState::Damaged);
    }

    #[test]
    fn zeros_that_fill_no_sector_are_damage() {
        assert_eq!(with_zeros(&[fragment(FULL, 2_000)], 513..1_025), WalState::Damaged);
    }
}
