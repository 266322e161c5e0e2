//! Checks between the steps of a case and at its end.

use std::{cell::RefCell, collections::BTreeMap};

use vs_core::crc::Crc;

use super::{
    case::{ChunkChange, NAMES, blocks, key, name_of, put},
    damage::{DiskRecord, records},
    state::{ChunkExpectation, Model},
};
use crate::storage::{
    chunk::ChunkKey,
    disk::Disk,
    format::{BLOCK_BYTES, StoredKind},
    reader::ChunkReadError,
};

impl Model {
    pub(super) fn scrub(&mut self) {
        let reader = self.engine().reader();
        for key in reader.list(&(0..=u64::MAX), None, usize::MAX) {
            let name = name_of(&key);
            let place = reader.locate(&key).map(|place| (place.superblock, place.offset));
            let bad = place.is_some() && self.expectation(name).damaged == place;
            let read_fault = self.faults().read_fails_after.is_some();

            match reader.check(&key) {
                Ok(bytes) => {
                    assert_eq!(bytes as usize, put(name).chunk.bytes().len());
                    assert!(!bad, "INT-1: scrubbing does not see that {name} is damaged");
                }
                Err(ChunkReadError::Corrupt { .. }) => {
                    let expectation = self.expectation(name);
                    let excused = expectation.damaged.is_some()
                        || expectation.is_unchecked
                        || expectation.may_reappear;
                    assert!(excused, "INT-1: {name} is reported as damaged");
                    assert!(
                        reader.damaged(None, usize::MAX).contains(&key),
                        "damage of {name} is not remembered"
                    );
                    self.count("found by scrub");
                }
                Err(ChunkReadError::Io(_)) => assert!(read_fault || self.is_unreadable(name)),
                Err(ChunkReadError::NotFound) => panic!("DUR-1: {name} is listed and not found"),
            }
        }

        self.check_all();
    }

    pub(super) fn check_all(&mut self) {
        (0..NAMES).for_each(|name| self.check(name));
        let reader = self.engine().reader();
        let listed = reader.list(&(0..=u64::MAX), None, usize::MAX);
        let stats = reader.stats();
        let bytes: u64 =
            listed.iter().map(|key| put(name_of(key)).chunk.bytes().len() as u64).sum();
        let live: u64 = reader.superblocks().iter().map(|info| info.live_chunks).sum();
        let counted = (stats.chunks, stats.chunk_bytes, live);
        assert_eq!(
            counted,
            (listed.len() as u64, bytes, listed.len() as u64),
            "ENG-LIVE: counts differ from the listing"
        );
        for name in 0..NAMES {
            let has = listed.binary_search(&key(name)).is_ok();
            assert_eq!(
                has,
                reader.chunk_bytes(&key(name)).is_some(),
                "ENG-LIVE: {name} is listed or still exists"
            );
        }
    }

    pub(super) fn check(&mut self, name: u8) {
        let reader = self.engine().reader();
        let read = match reader.get(&key(name)) {
            Err(ChunkReadError::Io(_)) => reader.get(&key(name)),
            read => read,
        };

        let unreadable = read.is_err() && self.is_unreadable(name);
        let expectation = self.expectation(name);
        match read {
            Ok(bytes) => {
                assert!(bytes == put(name).chunk.bytes(), "INT-1: wrong bytes of {name} served");
                assert!(
                    expectation.possible || expectation.is_unchecked,
                    "ENG-DEL: {name} is back"
                );
                expectation.promised |= !(expectation.is_unchecked
                    || expectation.may_reappear
                    || expectation.delete_in_doubt);
            }
            Err(error) => {
                let excused = !expectation.promised
                    || expectation.damaged.is_some()
                    || expectation.is_unchecked
                    || unreadable;
                assert!(excused, "DUR-1: {name} is lost: {error}");
                let absent = matches!(error, ChunkReadError::NotFound);
                assert!(
                    absent || expectation.possible || expectation.is_unchecked,
                    "ENG-DEL: part of {name} remains: {error}"
                );
                expectation.possible &= !absent
                    || expectation.is_unchecked
                    || expectation.may_reappear
                    || expectation.damaged.is_some();
            }
        }
    }

    /// Statistics of each superblock, if a restart must not change them.
    pub(super) fn counts(&mut self) -> Option<BTreeMap<u32, (u64, u64, u64)>> {
        let engine = self.engine.as_ref()?;
        let settled = self.expectations.iter().all(ChunkExpectation::is_settled)
            && self.read_all
            && !self.moves_in_doubt
            && !self.killing;
        if !settled || engine.read_only_reason().is_some() {
            return None;
        }
        let infos = engine.reader().superblocks().into_iter();
        let tombstones = |found: u64| if self.has_damaged_tombstone { 0 } else { found };
        let counted = infos.map(|info| {
            (info.number, (info.live_chunks, info.live_bytes, tombstones(info.tombstones)))
        });
        Some(counted.filter(|(_, counts)| *counts != (0, 0, 0)).collect())
    }

    /// Repairs the disk, then checks that everything acknowledged is readable and can be deleted.
    pub(super) fn finish(&mut self, at: &RefCell<String>) {
        let now = |what: &str| drop(at.replace(format!("at the end: {what}")));

        now("power cut");
        self.heal();
        self.reboot(1);

        now("compaction of all");
        self.compact_all();

        now("restart");
        self.restart(true);
        self.check_sequences();

        now("deletion of all");
        self.empty();

        now("compaction of all that was deleted");
        for _ in 0..2 {
            self.restart(true);
            self.compact_all();
        }

        if self.expectations.iter().any(|expectation| {
            expectation.possible && !expectation.may_reappear && expectation.damaged.is_none()
        }) {
            return;
        }
        if self.disk.space().is_ok_and(|space| space.free < BLOCK_BYTES) {
            // remaining headers can fill so small a disk, and tombstones stay if there is no space
            // for a footer
            return self.count("filled by tombstones");
        }

        let left = self.engine().reader().superblocks();
        assert!(left.len() <= 2, "ENG-SPACE: everything was deleted, but {left:?} remain");
        self.count("emptied");
    }

    /// Deletes everything, largest first.
    pub(super) fn empty(&mut self) {
        let reserved = self.reserve_blocks() > 0 || self.case.total_bytes.is_none();
        let mut names: Vec<u8> = (0..NAMES).collect();
        names.sort_by_key(|&name| std::cmp::Reverse(blocks(name)));
        for name in names {
            if self.engine().reader().chunk_bytes(&key(name)).is_none() {
                continue;
            }
            self.write(&[ChunkChange::Delete(name)]);
            if self.engine().reader().chunk_bytes(&key(name)).is_some() {
                self.compact_all();
                self.write(&[ChunkChange::Delete(name)]);
                let stays = self.engine().reader().chunk_bytes(&key(name)).is_some();
                assert!(
                    !stays || blocks(name) == 1 || !reserved,
                    "ENG-SPACE: {name} cannot be deleted"
                );
            }
        }
    }

    pub(super) fn check_sequences(&mut self) {
        let mut known: BTreeMap<u64, (ChunkKey, StoredKind, Vec<u8>)> = BTreeMap::new();
        for (file, bytes) in self.disk.files() {
            for DiskRecord { header, payload, offset } in records(&bytes) {
                let intact = Crc::of(&payload) == header.payload_crc;
                let (key, kind, bytes) = known
                    .entry(header.sequence)
                    .or_insert_with(|| (header.key, header.kind, payload.clone()));
                // Either copy may have been zeroed, which for a chunk of one byte can look like its content.
                let punched = [&*bytes, &payload].iter().any(|it| it.iter().all(|byte| *byte == 0));
                let same = *key == header.key
                    && *kind == header.kind
                    && (!intact || punched || !self.sound(bytes, key) || *bytes == payload);
                assert!(same, "ENG-SEQ: {file} at {offset} has the sequence of another record");
            }
        }
    }

    pub(super) fn sound(&self, bytes: &[u8], key: &ChunkKey) -> bool {
        put(name_of(key)).chunk.bytes() == bytes
    }
}
