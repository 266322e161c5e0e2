//! Each fault alone with its expected result, and a directory that the first release wrote.

use std::{
    collections::BTreeSet,
    sync::{Arc, mpsc},
    thread,
    time::Duration,
};

use bytes::Bytes;
use vs_core::{crc::Crc, id::DirId};

use super::{
    chunk::{ChunkKey, InvalidChunk, VerifiedChunk},
    cipher::{KeyRing, StorageKey},
    compact::Compaction,
    disk::EngineConfig,
    engine::Engine,
    format::{FileHeader, RECORDS_START, RecordHeader, Salt, StoredKind, file_name},
    fsck::{CheckOptions, check},
    op::{Put, ReadOnlyReason, WriteError, WriteOp, WriteOutcome},
    reader::ChunkReadError,
    recovery::{OpenError, RecoveryFinding, RecoveryReport},
};
use crate::testing::disk::{self, DiskCall, SimDisk, SimRng, write};

const DIR: DirId = DirId(7);

fn put(name: u8) -> Put {
    disk::put(1, Bytes::from(vec![name; 10_000]))
}

fn open(disk: &SimDisk) -> (Engine<SimDisk>, RecoveryReport) {
    Engine::open(disk.clone(), EngineConfig::new(DIR, [5; 32])).expect("opens")
}

/// A disk on which these chunks were stored one by one, after a crash.
fn stored(names: &[u8]) -> SimDisk {
    let disk = SimDisk::new();
    let (mut engine, _) = open(&disk);
    for &name in names {
        assert!(matches!(write(&mut engine, &[put(name)])[..], [Ok(WriteOutcome::Created)]));
    }
    disk
}

fn holds(engine: &Engine<SimDisk>, name: u8) -> bool {
    engine.reader().get(&put(name).key()).is_ok_and(|bytes| bytes == put(name).chunk.bytes())
}

/// The offset of the nth record. Each takes three blocks.
fn record(nth: usize) -> usize {
    8192 + nth * 12_288
}

#[test]
fn chunk_with_wrong_hash_or_length_is_rejected() {
    let hash = put(1).chunk.hash();
    let verify = |bytes: Vec<u8>| VerifiedChunk::verify(bytes.into(), hash).map(drop);
    assert_eq!(verify(vec![]), Err(InvalidChunk::Empty));
    assert_eq!(verify(vec![0; (2 << 20) + 1]), Err(InvalidChunk::TooLong));
    assert_eq!(
        verify(vec![2; 10_000]),
        Err(InvalidChunk::Mismatch { actual: put(2).chunk.hash() })
    );
}

#[test]
fn group_shares_one_fsync_and_duplicates_wait_for_it() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    write(&mut engine, &[put(2)]);
    let before = engine.reader().stats().fsyncs;
    let results = write(&mut engine, &[put(3), put(1), put(4), put(3)]);
    let outcomes: Vec<_> = results.into_iter().map(Result::ok).collect();
    let [new, known] = [Some(WriteOutcome::Created), Some(WriteOutcome::AlreadyDurable)];
    assert_eq!(outcomes, [new, known, new, new]);
    let stats = engine.reader().stats();
    assert_eq!((stats.fsyncs, stats.chunks, stats.chunk_bytes), (before + 1, 4, 40_000));
}

#[test]
fn damaged_replica_is_reported_and_rewritten_by_a_put() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    disk.flip_bit(&file_name(1), record(0) + 5_000, 0);
    let read = engine.reader().get(&put(1).key());
    assert!(matches!(read, Err(ChunkReadError::Corrupt { superblock: 1, offset: 8192 })));
    assert_eq!(engine.reader().stats().corrupt_reads, 1);
    assert!(matches!(write(&mut engine, &[put(1)])[..], [Ok(WriteOutcome::Created)]));
    assert!(holds(&engine, 1));
    assert_eq!(engine.reader().stats().chunks, 1);
    drop(engine);
    assert!(holds(&open(&disk).0, 1), "the later copy wins");
}

#[test]
fn damage_in_the_middle_costs_one_chunk_and_is_reported_until_repaired() {
    let disk = stored(&[1, 2, 3]);
    disk.flip_bit(&file_name(1), record(1) + 5_000, 3);
    let (engine, recovery) = open(&disk);
    let chunk = Some(put(2).key());
    let found =
        RecoveryFinding::Quarantined { superblock: 1, offset: 20_480, bytes: 12_288, chunk };
    assert_eq!(recovery.findings, [found]);
    assert!(holds(&engine, 1) && !holds(&engine, 2) && holds(&engine, 3));
    drop(engine);
    let (engine, recovery) = open(&disk);
    assert_eq!(recovery.findings, [], "sealed by now");
    assert_eq!(engine.reader().stats().quarantined_bytes, 12_288, "and the footer remembers");
}

#[test]
fn a_lost_record_header_costs_that_chunk_only() {
    let disk = stored(&[1, 2, 3]);
    disk.flip_bit(&file_name(1), record(1) + 20, 3);
    let (engine, recovery) = open(&disk);
    let found =
        RecoveryFinding::Quarantined { superblock: 1, offset: 20_480, bytes: 12_288, chunk: None };
    assert_eq!(recovery.findings, [found]);
    assert!(holds(&engine, 1) && holds(&engine, 3));
}

#[test]
fn torn_last_group_is_not_damage_and_is_not_overwritten() {
    let disk = stored(&[1, 2]);
    disk.flip_bit(&file_name(1), record(1) + 5_000, 3);
    let torn = disk.files()[&file_name(1)].clone();
    let (mut engine, recovery) = open(&disk);
    assert_eq!(recovery.findings, [RecoveryFinding::TornTail { superblock: 1, bytes: 12_288 }]);
    assert!(holds(&engine, 1) && !holds(&engine, 2));
    write(&mut engine, &[put(3)]);
    let files = disk.files();
    assert!(files[&file_name(1)].starts_with(&torn), "sealed behind what was there");
    assert!(files.contains_key(&file_name(2)), "writing went on elsewhere");
}

#[test]
fn a_damaged_footer_is_rebuilt() {
    let disk = stored(&[1, 2]);
    open(&disk).0.close();
    disk.flip_bit(&file_name(1), record(2) + 10, 0);
    let (engine, recovery) = open(&disk);
    assert_eq!(recovery.findings, [RecoveryFinding::FooterDamaged { superblock: 1 }]);
    assert!(holds(&engine, 1) && holds(&engine, 2));
    drop(engine);
    assert_eq!(open(&disk).1.findings, []);
}

#[test]
fn one_file_header_copy_is_enough() {
    let disk = stored(&[1]);
    disk.flip_bit(&file_name(1), 30, 0);
    assert!(holds(&open(&disk).0, 1));
    disk.flip_bit(&file_name(1), 4096 + 30, 0);
    let (mut engine, recovery) = open(&disk);
    assert_eq!(recovery.findings, [RecoveryFinding::HeaderLost { superblock: 1 }]);
    let before = disk.files()[&file_name(1)].clone();
    assert!(matches!(write(&mut engine, &[put(1)])[..], [Ok(WriteOutcome::Created)]));
    assert_eq!(disk.files()[&file_name(1)], before);
}

#[test]
fn read_errors_during_recovery_hide_chunks_until_the_next_open() {
    for nth_read in 3..6 {
        let disk = stored(&[1, 2]);
        disk.with_faults(|faults| faults.read_fails_after = Some(nth_read));
        let (engine, recovery) = open(&disk);
        assert!(
            recovery
                .findings
                .iter()
                .any(|finding| matches!(finding, RecoveryFinding::NotSealed { .. })),
            "{recovery:?}"
        );
        drop(engine);
        let (engine, _) = open(&disk);
        assert!(holds(&engine, 1) && holds(&engine, 2));
    }
}

#[test]
fn a_failed_fsync_withdraws_the_group_and_ends_all_writing() {
    let disk = stored(&[]);
    let (mut engine, _) = open(&disk);
    write(&mut engine, &[put(1)]);
    disk.with_faults(|faults| faults.sync_fails_after = Some(0));
    for name in [2, 3] {
        assert!(matches!(write(&mut engine, &[put(name)])[..], [Err(WriteError::ReadOnly(_))]));
        assert!(!holds(&engine, name));
    }
    assert!(matches!(write(&mut engine, &[put(1)])[..], [Ok(WriteOutcome::AlreadyDurable)]));
    assert!(holds(&engine, 1));
    drop(engine);

    let config = EngineConfig { failed_fsync: true, ..EngineConfig::new(DIR, [5; 32]) };
    let before = disk.files();
    let (mut engine, recovery) = Engine::open(disk.clone(), config).expect("opens for reading");
    assert!(
        recovery.findings.contains(&RecoveryFinding::Withheld { superblock: 1, records: 1 }),
        "{recovery:?}"
    );
    assert!(holds(&engine, 1) && !holds(&engine, 2), "the second is in the cache only");
    assert!(matches!(write(&mut engine, &[put(3)])[..], [Err(WriteError::ReadOnly(_))]));
    assert_eq!(disk.files(), before);
}

#[test]
fn failed_write_is_reported_and_the_next_succeeds() {
    let disk = SimDisk::new();
    let config = EngineConfig { reserve_bytes: RECORDS_START, ..EngineConfig::new(DIR, [5; 32]) };
    let (mut engine, _) = Engine::open(disk.clone(), config).expect("opens");
    write(&mut engine, &[put(1)]);
    for enospc_after in [0, 5_000, 9_000, 9_000] {
        disk.with_faults(|faults| faults.enospc_after = Some(enospc_after));
        assert!(
            matches!(write(&mut engine, &[put(2)])[..], [Err(WriteError::Full)]),
            "{enospc_after}"
        );
        assert!(!holds(&engine, 2));
    }
    assert!(matches!(write(&mut engine, &[put(2)])[..], [Ok(WriteOutcome::Created)]));
    drop(engine);
    let (engine, recovery) = open(&disk);
    assert!(holds(&engine, 1) && holds(&engine, 2));
    assert_eq!(recovery.findings, []);
}

#[test]
fn full_disk_keeps_the_written_part_of_a_group() {
    let disk = SimDisk::new();
    let config = EngineConfig { reserve_bytes: RECORDS_START, ..EngineConfig::new(DIR, [5; 32]) };
    let (mut engine, _) = Engine::open(disk.clone(), config).expect("opens");
    // the next superblock with its reserve, and more than one chunk but less than two
    disk.with_faults(|faults| faults.enospc_for_good_after = Some(8192 + 20_000));
    let results = write(&mut engine, &[put(1), put(2), put(3)]);
    assert!(matches!(
        results[..],
        [Ok(WriteOutcome::Created), Err(WriteError::Full), Err(WriteError::Full)]
    ));
    assert!(holds(&engine, 1) && !holds(&engine, 2));
}

#[test]
fn full_directory_rejects_new_chunks_and_serves_old_ones() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    disk.set_total_bytes(25_000);
    let results = write(&mut engine, &[put(1), put(2)]);
    assert!(matches!(results[..], [Ok(WriteOutcome::AlreadyDurable), Err(WriteError::Full)]));
}

#[test]
fn full_superblock_is_sealed_and_rolls_over() {
    let disk = SimDisk::new();
    let config =
        || EngineConfig { superblock_bytes_max: 64 << 10, ..EngineConfig::new(DIR, [5; 32]) };
    let (mut engine, _) = Engine::open(disk.clone(), config()).expect("opens");
    let names: Vec<u8> = (0..20).collect();
    let results = write(&mut engine, &names.iter().map(|&name| put(name)).collect::<Vec<_>>());
    assert!(results.iter().all(|answer| matches!(answer, Ok(WriteOutcome::Created))));
    engine.close();
    let files = disk.files();
    assert_eq!(files.len(), 6, "five, and the one to follow");
    assert!(files.values().all(|bytes| bytes.len() <= 64 << 10));
    let (engine, recovery) = Engine::open(disk, config()).expect("opens");
    assert_eq!((recovery.findings, engine.reader().stats().fsyncs), (vec![], 3), "all were sealed");
    assert!(names.iter().all(|&name| holds(&engine, name)));
    let listed = engine.reader().list(&(0..=u64::MAX), None, 100);
    assert!(listed.len() == 20 && listed.is_sorted());
}

#[test]
fn foreign_directory_is_rejected() {
    let disk = stored(&[1]);
    let other = Engine::open(disk.clone(), EngineConfig::new(DirId(8), [5; 32])).map(drop);
    assert!(matches!(other, Err(OpenError::OtherDirectory { found: DIR, expected: DirId(8), .. })));

    let mut newer = disk.files()[&file_name(1)].clone();
    newer[8] = 3;
    let crc = Crc::of(&newer[..4092]).to_le_bytes();
    newer[4092..4096].copy_from_slice(&crc);
    disk.insert_file(&file_name(2), &newer);
    let refused = Engine::open(disk, EngineConfig::new(DIR, [5; 32])).map(drop);
    assert!(matches!(refused, Err(OpenError::Newer { version: 3, .. })));
}

/// A superblock with these records: key, sequence, and payload or tombstone.
fn forge(number: u32, records: &[(ChunkKey, u64, Option<&[u8]>)]) -> Vec<u8> {
    let salt = Salt([9; 16]);
    let mut file = FileHeader { number, dir: DIR, salt, key: None }.encode().repeat(2);
    for &(key, sequence, payload) in records {
        let bytes = payload.unwrap_or_default();
        let header = RecordHeader {
            tag: Default::default(),
            block_crcs: Default::default(),
            kind: if payload.is_some() { StoredKind::Chunk } else { StoredKind::Tombstone },
            key,
            payload_bytes: u32::try_from(bytes.len()).expect("small"),
            payload_crc: Crc::of(bytes),
            sequence,
            durable_to: file.len() as u64,
        };
        file.extend(header.encode(salt, file.len() as u64));
        file.extend(bytes);
        file.resize(file.len().next_multiple_of(4096), 0);
    }
    file
}

#[test]
fn tombstone_hides_only_older_records() {
    let deleted = put(1);
    let again = put(2);
    let disk = SimDisk::new();
    let payload = |put: &Put| put.chunk.bytes().clone();

    let later = [
        (deleted.key(), 12, None),
        (again.key(), 13, None),
        (again.key(), 14, Some(&payload(&again)[..])),
        (put(3).key(), 15, Some(&payload(&put(3))[..])),
    ];
    let mut earlier = forge(
        2,
        &[(deleted.key(), 10, Some(&payload(&deleted))), (again.key(), 11, Some(&payload(&again)))],
    );
    // its payload is freed except for the first block
    earlier[12_288..20_480].fill(0);
    disk.insert_file(&file_name(1), &forge(1, &later));
    disk.insert_file(&file_name(2), &earlier);

    for _ in 0..2 {
        let (engine, recovery) = open(&disk);
        assert!(!holds(&engine, 1) && holds(&engine, 2) && holds(&engine, 3));
        assert!(
            !recovery.findings.iter().any(RecoveryFinding::is_loss),
            "deleted is not damaged: {recovery:?}"
        );
    }
}

#[test]
fn superblock_inside_a_chunk_is_not_scanned_as_records() {
    let inner = forge(1, &[(put(9).key(), 1 << 40, Some(put(9).chunk.bytes()))]);
    let disk = SimDisk::new();
    let (mut engine, _) = open(&disk);
    // the copy starts at a block, where the scan looks once the outer header is gone
    let outer = disk::put(1, [vec![0; 4096 - 128], inner].concat().into());
    write(&mut engine, &[outer]);
    write(&mut engine, &[put(1)]);
    drop(engine);
    disk.flip_bit(&file_name(1), usize::try_from(RECORDS_START).expect("small"), 0);
    let (engine, _) = open(&disk);
    assert!(holds(&engine, 1) && !holds(&engine, 9));
}

/// Written by the first release: superblock 1 is sealed and holds chunks 1 and 2. Superblock 2 is
/// not sealed and holds a tombstone of 2, chunk 3 and an incomplete chunk 4. If this fails, no
/// user's data can be read any more.
#[test]
fn format_version_1_still_opens() {
    let disk = SimDisk::new();
    disk.insert_file(
        "00000001.vsb",
        include_bytes!("../../tests/golden/superblock-v1/00000001.vsb"),
    );
    disk.insert_file(
        "00000002.vsb",
        include_bytes!("../../tests/golden/superblock-v1/00000002.vsb"),
    );
    let (engine, recovery) = open(&disk);
    assert_eq!(recovery.findings, [RecoveryFinding::TornTail { superblock: 2, bytes: 12_288 }]);
    let held: Vec<u8> = (1..=4).filter(|&name| holds(&engine, name)).collect();
    assert_eq!(held, [1, 3]);
    assert_eq!(engine.reader().stats().chunks, 2);
}

fn keys(names: &[u8]) -> KeyRing {
    KeyRing::new(names.iter().map(|name| StorageKey::new(&[*name; 32])).collect())
}

fn open_with(disk: &SimDisk, keys: KeyRing) -> Result<Engine<SimDisk>, OpenError> {
    Engine::open(disk.clone(), EngineConfig { keys, ..EngineConfig::new(DIR, [5; 32]) })
        .map(|(engine, _)| engine)
}

#[test]
fn format_version_2_still_opens() {
    let disk = SimDisk::new();
    disk.insert_file(
        "00000001.vsb",
        include_bytes!("../../tests/golden/superblock-v2/00000001.vsb"),
    );
    assert!(matches!(open_with(&disk, keys(&[2])), Err(OpenError::Key { .. })));
    let engine = open_with(&disk, keys(&[1])).expect("opens");
    assert!(holds(&engine, 1) && !holds(&engine, 2));
}

#[test]
fn compaction_rewrites_everything_with_the_current_key() {
    let disk = stored(&[1, 2]);
    let has_plain_bytes =
        || disk.files().values().any(|file| file.windows(64).any(|bytes| bytes == [1; 64]));
    let steps = [
        (keys(&[1]), keys(&[1])),
        (keys(&[1, 2]), keys(&[2])),
        (keys(&[2]).for_reading_only(), keys(&[])),
    ];
    for (during, after) in steps {
        let mut engine = open_with(&disk, during.clone()).expect("opens");
        assert!(engine.reader().stats().superblocks_to_reencrypt > 0);
        compact(&mut engine);
        assert_eq!(
            (engine.reader().stats().superblocks_to_reencrypt, has_plain_bytes()),
            (0, during.current().is_none())
        );
        engine.close();
        let engine = open_with(&disk, after).expect("no file needs the key from before");
        assert!(holds(&engine, 1) && holds(&engine, 2));
    }
}

#[test]
fn an_encrypted_payload_is_refused_when_it_is_changed_together_with_its_crcs() {
    let disk = SimDisk::new();
    let mut engine = open_with(&disk, keys(&[1])).expect("opens");
    write(&mut engine, &[put(1), put(2)]);
    engine.close();
    let mut file = disk.files()[&file_name(1)].clone();
    let salt = EngineConfig::new(DIR, [5; 32]).salt(1);
    let (header, payload) = file[record(0)..].split_first_chunk_mut().expect("a record");
    payload[5] ^= 1;
    let known = RecordHeader::decode(header, salt, RECORDS_START).expect("valid");
    *header = RecordHeader { payload_crc: Crc::of(&payload[..10_000]), ..known }
        .encode(salt, RECORDS_START);
    disk.insert_file(&file_name(1), &file);
    let deep =
        CheckOptions { dir: DIR, failed_fsync: false, reads_payloads: true, keys: keys(&[1]) };
    assert_eq!(check(&disk, deep, &mut |_| {}).expect("readable").flaws.len(), 1);
    let engine = open_with(&disk, keys(&[1])).expect("opens");
    assert!(
        matches!(engine.reader().get(&put(1).key()), Err(ChunkReadError::Corrupt { .. }))
            && holds(&engine, 2)
    );
}

fn delete(engine: &mut Engine<SimDisk>, name: u8) -> Result<WriteOutcome, WriteError> {
    engine.write_batch(&[WriteOp::Delete(put(name).key())]).remove(0)
}

/// Compacts superblocks with at least half garbage until there are none.
fn compact(engine: &mut Engine<SimDisk>) {
    while let Ok(Some(mut compaction)) = Compaction::plan(&engine.reader(), 50, &BTreeSet::new()) {
        while compaction.bytes_left() > 0 {
            let batch = compaction.next(&engine.reader(), 16 << 10);
            if engine.write_batch(&batch.moves).iter().any(Result::is_err)
                || !batch.unreadable.is_empty()
            {
                return;
            }
        }
        if engine.retire(&compaction).is_err() {
            return;
        }
    }
}

fn open_small(disk: &SimDisk) -> Engine<SimDisk> {
    let config = EngineConfig {
        superblock_bytes_max: 64 << 10,
        reserve_bytes: 32 << 10,
        ..EngineConfig::new(DIR, [5; 32])
    };
    Engine::open(disk.clone(), config).expect("opens").0
}

/// Superblocks of 64 KiB with four chunks each, of which three are deleted, and a sealed one with
/// the tombstones.
fn with_garbage() -> (SimDisk, Vec<u8>) {
    let disk = SimDisk::new();
    let mut engine = open_small(&disk);
    for name in 0..16 {
        assert!(matches!(write(&mut engine, &[put(name)])[..], [Ok(WriteOutcome::Created)]));
    }
    let (kept, deleted): (Vec<u8>, Vec<u8>) = (0..16).partition(|name| name % 4 == 0);
    for name in deleted {
        assert!(matches!(delete(&mut engine, name), Ok(WriteOutcome::Deleted)));
    }
    engine.close();
    (disk, kept)
}

#[test]
fn on_a_full_disk_less_garbage_is_worth_compacting() {
    let (disk, _) = with_garbage();
    let engine = open_small(&disk);
    let finds_work =
        || matches!(Compaction::plan_by_need(&engine.reader(), 100, &BTreeSet::new()), Ok(Some(_)));
    disk.set_total_bytes(100 << 20);

    disk.fill_up_to(6 << 20);
    assert!(!finds_work());
    disk.fill_up_to(4 << 20);
    assert!(finds_work());
}

#[test]
fn read_racing_a_delete_is_not_found_and_no_damage() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    let reader = engine.reader();
    disk.stall(DiskCall::Read);
    let reading = thread::spawn(move || reader.get(&put(1).key()));
    disk.wait_for_stalled();
    assert!(matches!(delete(&mut engine, 1), Ok(WriteOutcome::Deleted)));
    disk.resume_calls();
    assert!(matches!(reading.join().expect("no panic"), Err(ChunkReadError::NotFound)));
    assert_eq!(engine.reader().stats().corrupt_reads, 0);
}

#[test]
fn read_racing_a_compaction_follows_the_move() {
    let (disk, kept) = with_garbage();
    let mut engine = open_small(&disk);
    let mut compaction = Compaction::plan(&engine.reader(), 50, &BTreeSet::new())
        .expect("a plan")
        .expect("there is garbage");

    let mut moves = Vec::new();
    while moves.is_empty() {
        moves = compaction.next(&engine.reader(), 1 << 20).moves;
    }
    let key = moves[0].key();
    let name = *kept.iter().find(|&&name| put(name).key() == key).expect("a chunk that was kept");
    let reader = engine.reader();
    let before = engine.reader().locate(&key);

    // The read stalls at the old location while the chunk moves.
    disk.stall(DiskCall::Read);
    let reading = thread::spawn(move || reader.get(&key));
    disk.wait_for_stalled();

    assert!(
        engine.write_batch(&moves).iter().all(|moved| matches!(moved, Ok(WriteOutcome::Moved)))
    );
    assert!(engine.retire(&compaction).is_ok());
    assert_ne!(engine.reader().locate(&key), before);

    disk.resume_calls();
    assert_eq!(reading.join().expect("no panic").expect("served"), put(name).chunk.bytes());
}

#[test]
fn readers_do_not_wait_for_a_disk_that_stalls_in_an_fsync() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    let reader = engine.reader();
    disk.stall(DiskCall::Sync);
    let writing = thread::spawn(move || write(&mut engine, &[put(2)]));
    disk.wait_for_stalled();
    assert!(reader.get(&put(1).key()).is_ok());
    assert!(
        matches!(reader.get(&put(2).key()), Err(ChunkReadError::NotFound)),
        "not before it is durable"
    );
    disk.resume_calls();
    assert!(matches!(writing.join().expect("no panic")[..], [Ok(WriteOutcome::Created)]));
    assert!(reader.get(&put(2).key()).is_ok());
}

#[test]
fn compaction_drops_only_unneeded_tombstones() {
    let disk = SimDisk::new();
    let mut engine = open_small(&disk);
    write(&mut engine, &[put(1), put(2), put(3), put(4)]);
    engine.close();
    let mut engine = open_small(&disk);
    assert!(matches!(delete(&mut engine, 1), Ok(WriteOutcome::Deleted)));
    engine.close();

    let mut engine = open_small(&disk);
    compact(&mut engine);
    let stats = engine.reader().stats();
    assert_eq!(
        (stats.retired_superblocks, stats.tombstones),
        (1, 1),
        "moved, for the record it hides is still there"
    );
    drop(engine);
    let mut engine = open_small(&disk);
    assert!(!holds(&engine, 1));
    for name in 2..5 {
        assert!(matches!(delete(&mut engine, name), Ok(WriteOutcome::Deleted)));
    }
    engine.close();
    let mut engine = open_small(&disk);
    compact(&mut engine);
    let stats = engine.reader().stats();
    assert_eq!(
        (stats.chunks, stats.tombstones, disk.files().len()),
        (0, 0, 1),
        "only the next superblock is left"
    );
}

#[test]
fn compaction_survives_a_crash_at_every_disk_call() {
    for power_cut in [false, true] {
        let mut calls = 0;
        loop {
            let (disk, kept) = with_garbage();
            let mut engine = open_small(&disk);
            disk.with_faults(|faults| faults.killed_after = Some(calls));
            compact(&mut engine);
            let mut killed = false;
            disk.with_faults(|faults| killed = faults.killed_after == Some(0));

            drop(engine);
            disk.clear_faults();
            if power_cut {
                disk.power_cycle(&mut SimRng::new(calls as u64));
            }

            let mut engine = open_small(&disk);
            compact(&mut engine);
            engine.close();

            let engine = open_small(&disk);
            assert!(
                (0..16).all(|name| holds(&engine, name) == kept.contains(&name)),
                "killed after {calls} calls"
            );
            assert!(disk.used_bytes() < 200 << 10, "{} bytes stay", disk.used_bytes());

            if !killed {
                break;
            }
            calls += 1;
        }
        assert!(calls > 50, "a compaction makes more calls than {calls}");
    }
}

#[test]
fn spare_superblock_is_reused_after_a_restart() {
    let disk = SimDisk::new();
    let reserve = open_small(&disk).reader().stats().reserve_bytes;
    let before: Vec<_> = disk.files().into_keys().collect();
    let engine = open_small(&disk);
    assert_eq!(
        (disk.files().into_keys().collect::<Vec<_>>(), engine.reader().stats().reserve_bytes),
        (before, reserve)
    );
    assert!(reserve > 0);
}

#[test]
fn a_full_disk_can_be_emptied() {
    let disk = SimDisk::new();
    disk.set_total_bytes(600 << 10);
    let mut engine = open_small(&disk);
    let stored: Vec<u8> = (0..100)
        .take_while(|&name| {
            matches!(write(&mut engine, &[put(name)])[..], [Ok(WriteOutcome::Created)])
        })
        .collect();
    assert!(stored.len() > 20);
    disk.fill_up_to(0);
    for &name in &stored {
        assert!(matches!(delete(&mut engine, name), Ok(WriteOutcome::Deleted)), "{name}");
    }
    engine.close();
    let mut engine = open_small(&disk);
    compact(&mut engine);
    engine.close();
    let mut engine = open_small(&disk);
    compact(&mut engine);
    assert!(disk.used_bytes() < 64 << 10, "{} bytes stay", disk.used_bytes());
    assert!(matches!(write(&mut engine, &[put(1)])[..], [Ok(WriteOutcome::Created)]));
}

#[test]
fn read_only_file_system_is_served_and_writable_again_later() {
    let disk = stored(&[1, 2]);
    let (mut engine, _) = open(&disk);

    disk.set_read_only(true);
    assert!(matches!(
        write(&mut engine, &[put(3)])[..],
        [Err(WriteError::ReadOnly(ReadOnlyReason::ReadOnlyFilesystem))]
    ));

    disk.set_read_only(false);
    assert!(
        matches!(
            delete(&mut engine, 1),
            Err(WriteError::ReadOnly(ReadOnlyReason::ReadOnlyFilesystem))
        ),
        "until it is opened again"
    );
    assert!(holds(&engine, 1));
    drop(engine);

    disk.set_read_only(true);
    let (mut engine, _) = open(&disk);
    assert!(holds(&engine, 1) && holds(&engine, 2));
    assert!(matches!(
        write(&mut engine, &[put(3)])[..],
        [Err(WriteError::ReadOnly(ReadOnlyReason::ReadOnlyFilesystem))]
    ));
    drop(engine);

    disk.set_read_only(false);
    let (mut engine, _) = open(&disk);
    assert!(matches!(write(&mut engine, &[put(3)])[..], [Ok(WriteOutcome::Created)]));
}

#[test]
fn unreadable_range_costs_only_its_chunks() {
    let disk = stored(&[1, 2, 3]);
    let (mut engine, _) = open(&disk);
    disk.set_unreadable(&file_name(1), record(1)..record(1) + 4096);
    assert!(holds(&engine, 1) && holds(&engine, 3));
    for read in [
        engine.reader().get(&put(2).key()).map(drop),
        engine.reader().check(&put(2).key()).map(drop),
    ] {
        assert!(matches!(read, Err(ChunkReadError::Io(_))), "the copy may be good");
    }
    assert!(matches!(write(&mut engine, &[put(2)])[..], [Ok(WriteOutcome::Created)]));
    assert!(holds(&engine, 2));
}

#[test]
fn read_errors_mark_a_copy_damaged_unless_transient() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    let short_of = [4, 12, 23, 24, 110];
    let broken = [5, 6, 19, 74, 116, 117, 121];
    for errno in short_of.into_iter().chain(broken) {
        disk.with_faults(|faults| faults.read_errno = Some(errno));
        assert!(matches!(engine.reader().get(&put(1).key()), Err(ChunkReadError::Io(_))));
        let expected = if short_of.contains(&errno) { vec![] } else { vec![put(1).key()] };
        assert_eq!(engine.reader().damaged(None, 10), expected, "errno {errno}");
        disk.clear_faults();
        assert!(engine.reader().check(&put(1).key()).is_ok());
    }
    disk.with_faults(|faults| faults.read_errno = Some(117));
    assert!(
        matches!(write(&mut engine, &[put(1)])[..], [Ok(WriteOutcome::Created)]),
        "a PUT rewrites it"
    );
    disk.clear_faults();
    assert!(engine.reader().damaged(None, 10).is_empty() && holds(&engine, 1));
}

/// A reader that takes the index's lock twice waits for ever behind a writer that came in between.
#[test]
fn reads_of_a_damaged_replica_do_not_deadlock_with_the_writer() {
    let disk = stored(&[1]);
    let reader = open(&disk).0.reader();
    disk.flip_bit(&file_name(1), record(0) + 5_000, 0);
    let writer = Arc::downgrade(&reader.0);
    let key = put(1).key();
    let (report, reported) = mpsc::channel();
    thread::spawn(move || {
        while let Some(shared) = writer.upgrade() {
            drop(shared.state_mut());
        }
    });
    thread::spawn(move || report.send((0..20_000).all(|_| reader.get(&key).is_err())));
    assert_eq!(reported.recv_timeout(Duration::from_secs(120)), Ok(true));
}

#[test]
fn scrub_bypasses_the_page_cache() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    disk.flip_on_platter(&file_name(1), record(0) + 5_000, 0);
    assert!(holds(&engine, 1));
    assert!(matches!(engine.reader().check(&put(1).key()), Err(ChunkReadError::Corrupt { .. })));
    assert_eq!(engine.reader().damaged(None, 10), [put(1).key()]);
    assert!(matches!(write(&mut engine, &[put(1)])[..], [Ok(WriteOutcome::Created)]));
    assert!(engine.reader().damaged(None, 10).is_empty());
    assert!(engine.reader().check(&put(1).key()).is_ok());
}

#[test]
fn chunk_with_a_failed_delete_is_rewritten_by_the_next_put() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    // the next superblock is created first, and then the tombstone is written, perhaps completely
    disk.with_faults(|faults| faults.write_fails_after = Some(1));
    assert!(matches!(delete(&mut engine, 1), Err(WriteError::Io(_))));
    assert!(holds(&engine, 1));
    assert!(
        matches!(write(&mut engine, &[put(1)])[..], [Ok(WriteOutcome::Created)]),
        "behind what may be a tombstone"
    );

    disk.with_faults(|faults| faults.sync_fails_after = Some(0));
    assert!(matches!(delete(&mut engine, 1), Err(WriteError::ReadOnly(_))));
    assert!(holds(&engine, 1), "withdrawn");
    assert!(matches!(write(&mut engine, &[put(1)])[..], [Err(WriteError::ReadOnly(_))]));
}

#[test]
fn restart_remembers_tombstones_of_unsynced_removals() {
    let disk = stored(&[1]);
    let (mut engine, _) = open(&disk);
    disk.with_faults(|faults| faults.write_fails_after = Some(1));
    assert!(matches!(delete(&mut engine, 1), Err(WriteError::Io(_))));
    drop(engine);
    // its file is removed, and that cannot be made durable
    let config = EngineConfig { failed_fsync: true, ..EngineConfig::new(DIR, [5; 32]) };
    let (mut engine, _) = Engine::open(disk, config).expect("opens for reading");
    assert!(holds(&engine, 1));
    assert!(matches!(write(&mut engine, &[put(1)])[..], [Err(WriteError::ReadOnly(_))]));
}
