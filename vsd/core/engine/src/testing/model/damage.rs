//! Damage to the disk: flipped bits and unreadable ranges, and the records that they affect.

use std::{collections::BTreeSet, ops::Range};

use super::{
    case::{FlipTarget, key, name_of},
    state::Model,
};
use crate::{
    storage::format::{
        BLOCK_BYTES, FILE_HEADER_BYTES, FileHeader, FileHeaderCheck, RECORD_HEADER_BYTES,
        RecordHeader, StoredKind, file_name,
    },
    testing::disk::SimRng,
};

pub(super) struct DiskRecord {
    pub(super) header: RecordHeader,
    pub(super) offset: usize,
    pub(super) payload: Vec<u8>,
}

impl DiskRecord {
    /// Returns the record's byte range, without padding.
    fn range(&self) -> Range<usize> {
        self.offset..self.offset + RECORD_HEADER_BYTES + self.header.payload_bytes as usize
    }
}

/// All records of a file with a valid header.
pub(super) fn records(bytes: &[u8]) -> Vec<DiskRecord> {
    let (copies, _) = bytes.as_chunks();
    let salt = copies.iter().take(2).find_map(|copy| match FileHeader::decode(copy) {
        FileHeaderCheck::Valid(header) => Some(header.salt),
        _ => None,
    });
    let Some(salt) = salt else { return Vec::new() };
    let block = usize::try_from(BLOCK_BYTES).expect("small");
    let found = |offset: usize| {
        let bytes = &bytes[offset..];
        let (header, payload) = bytes.split_first_chunk()?;
        let header = RecordHeader::decode(header, salt, offset as u64)?;
        let payload = payload.get(..header.payload_bytes as usize).unwrap_or_default().to_vec();
        Some(DiskRecord { header, offset, payload })
    };
    (2 * block..bytes.len()).step_by(block).filter_map(found).collect()
}

fn overlap(a: &Range<usize>, b: &Range<usize>) -> bool {
    a.start < b.end && b.start < a.end
}

/// One of the two copies of each file header is never damaged.
fn kept_header_copy(file: &str) -> Range<usize> {
    let start = FILE_HEADER_BYTES * (usize::from(file.as_bytes()[7]) % 2);
    start..start + FILE_HEADER_BYTES
}

impl Model {
    /// File and offset of a bit to flip.
    pub(super) fn aim(&mut self, target: FlipTarget, rng: &mut SimRng) -> Option<(String, usize)> {
        let reader = self.engine().reader();
        if let FlipTarget::Chunk(name) = target {
            let place = reader.locate(&key(name))?;
            let length = RECORD_HEADER_BYTES + place.payload_bytes as usize;
            let offset = usize::try_from(place.offset).expect("small files") + rng.below(length);
            return Some((file_name(place.superblock), offset));
        }
        let files: Vec<_> = self.disk.files().into_iter().collect();
        let (file, bytes) = files.get(rng.below(files.len().max(1)))?;
        let block = usize::try_from(BLOCK_BYTES).expect("small");
        let from = if matches!(target, FlipTarget::Footer) {
            bytes.len().saturating_sub(block)
        } else {
            0
        };
        // prefers the entries at the start and the trailer at the end
        let length = (bytes.len() - from).max(1);
        let offset = match (target, rng.below(2)) {
            (FlipTarget::Footer, 0) => rng.below(length.min(512)),
            _ => rng.below(length),
        };
        Some((file.clone(), from + offset))
    }

    pub(super) fn flip(&mut self, target: FlipTarget, platter_only: bool, rng: &mut SimRng) {
        let reader = self.engine().reader();
        let Some((file, offset)) = self.aim(target, rng) else { return };
        if kept_header_copy(&file).contains(&offset) || !self.flipped.insert((file.clone(), offset))
        {
            return;
        }

        let hit = records(&self.disk.files()[&file])
            .into_iter()
            .find(|found| found.range().contains(&offset));
        if let Some(DiskRecord { header, offset, .. }) = hit {
            let place =
                reader.locate(&header.key).map(|place| (file_name(place.superblock), place.offset));
            let expectation = self.expectation(name_of(&header.key));
            if header.kind == StoredKind::Tombstone {
                (expectation.may_reappear, expectation.possible) = (true, true);
                self.has_damaged_tombstone = true;
            } else if place == Some((file.clone(), offset as u64)) {
                expectation.damaged =
                    Some((reader.locate(&header.key).expect("just now").superblock, offset as u64));
            }
        }

        self.has_damage = true;
        self.count("flips");
        let bit = u8::try_from(rng.below(8)).expect("a bit");
        if platter_only {
            self.disk.flip_on_platter(&file, offset, bit);
        } else {
            self.disk.flip_bit(&file, offset, bit);
        }
    }

    pub(super) fn make_unreadable(&mut self, rng: &mut SimRng) {
        let files: Vec<_> =
            self.disk.files().into_iter().filter(|(_, bytes)| !bytes.is_empty()).collect();
        let Some((file, bytes)) = files.get(rng.below(files.len().max(1))) else { return };
        let block = usize::try_from(BLOCK_BYTES).expect("small");
        let start = rng.below(bytes.len().div_ceil(block)) * block;
        let range = start..start + (1 + rng.below(3)) * block;
        if overlap(&range, &kept_header_copy(file)) {
            return;
        }
        self.disk.set_unreadable(file, range.clone());
        for name in self.names_in(&[(file.clone(), range.clone())], |_| true) {
            self.expectation(name).is_unchecked = true;
        }
        self.unreadable.push((file.clone(), range));
        self.has_damage = true;
        self.count("unreadable stretches");
    }

    /// The chunks with such a record in one of these ranges.
    pub(super) fn names_in(
        &self,
        ranges: &[(String, Range<usize>)],
        such: impl Fn(&RecordHeader) -> bool,
    ) -> BTreeSet<u8> {
        if ranges.is_empty() {
            return BTreeSet::new();
        }
        let files = self.disk.files();
        let hit = |(file, range): &(String, Range<usize>)| {
            let found = files.get(file).map(|bytes| records(bytes)).unwrap_or_default().into_iter();
            let inside =
                found.filter(|found| overlap(&found.range(), range) && such(&found.header));
            inside.map(|found| name_of(&found.header.key)).collect::<Vec<_>>()
        };
        ranges.iter().flat_map(hit).collect()
    }

    /// Whether the live record of a chunk is in an unreadable range.
    pub(super) fn is_unreadable(&self, name: u8) -> bool {
        if self.unreadable.is_empty() {
            return false;
        }
        let place = self.engine.as_ref().and_then(|engine| engine.reader().locate(&key(name)));
        place.is_some_and(|place| {
            let start = usize::try_from(place.offset).expect("small files");
            let record = start..start + RECORD_HEADER_BYTES + place.payload_bytes as usize;
            let file = file_name(place.superblock);
            self.unreadable.iter().any(|(bad, range)| *bad == file && overlap(range, &record))
        })
    }
}
