use std::ops::Range;

use bytes::Bytes;
use vs_core::crc::Crc;

use super::*;
use crate::{
    storage::{
        engine::Engine,
        format::{RecoveredDamage, StoredKind, encode_footer},
        inspect::{
            FooterState, InspectError, PayloadStatus, RecordInfo, RecordKind, find_records,
            newest_versions, open_superblock,
        },
        op::{Put, WriteOp, WriteOutcome},
    },
    testing::disk::{self, SimDisk, write},
};

const DIR: DirId = DirId(7);
/// The first record. Each takes three blocks.
const RECORD: Range<usize> = 8192..20_480;

fn put(name: u8) -> Put {
    disk::put(1, Bytes::from(vec![name; 10_000]))
}

fn config() -> EngineConfig {
    EngineConfig::new(DIR, [5; 32])
}

fn open(disk: &SimDisk) -> Engine<SimDisk> {
    Engine::open(disk.clone(), config()).expect("opens").0
}

/// A disk on which these chunks were stored one by one, after a crash.
fn stored(names: &[u8]) -> SimDisk {
    let disk = SimDisk::new();
    let mut engine = open(&disk);
    for &name in names {
        assert!(matches!(write(&mut engine, &[put(name)])[..], [Ok(WriteOutcome::Created)]));
    }
    disk
}

/// Returns a disk that holds these chunks after a clean shutdown.
fn sealed(names: &[u8]) -> SimDisk {
    let disk = stored(names);
    open(&disk).close();
    disk
}

/// Flips a bit in the nth record of the first superblock, or in what follows the records.
fn flip(disk: &SimDisk, nth: usize, at: usize) {
    disk.flip_bit(&file_name(1), RECORD.start + nth * RECORD.len() + at, 3);
}

fn look(disk: &SimDisk, payloads: bool, failed_fsync: bool) -> CheckReport {
    let before = disk.files();
    let checked = check(
        disk,
        CheckOptions { dir: DIR, failed_fsync, reads_payloads: payloads, keys: Default::default() },
        &mut |_| {},
    )
    .expect("readable");
    assert_eq!(disk.files(), before, "a check changes nothing");
    checked
}

/// The issues found without and with reading payloads.
fn flaws(disk: &SimDisk) -> [Vec<SuperblockIssue>; 2] {
    [false, true].map(|payloads| look(disk, payloads, false).flaws)
}

fn repaired(disk: &SimDisk) -> [Vec<SuperblockIssue>; 2] {
    fix(disk.clone(), &config()).expect("fixed");
    flaws(disk)
}

fn quarantined(nth: usize, chunk: Option<u8>) -> SuperblockIssue {
    let offset = (RECORD.start + nth * RECORD.len()) as u64;
    let chunk = chunk.map(|name| put(name).key());
    SuperblockIssue::Recovery(RecoveryFinding::Quarantined {
        superblock: 1,
        offset,
        bytes: RECORD.len() as u64,
        chunk,
    })
}

const CLEAN: [Vec<SuperblockIssue>; 2] = [vec![], vec![]];

#[test]
fn closed_store_is_clean_and_crashed_one_only_unsealed() {
    let disk = sealed(&[1, 2, 3]);
    assert_eq!(flaws(&disk), CLEAN);
    let checked = look(&disk, true, false);
    assert_eq!((checked.chunks, checked.chunk_bytes, checked.sealed), (3, 30_000, 1));
    assert_eq!(checked.chunk_bytes(&put(2).key()), Some(10_000));
    assert_eq!(checked.chunk_bytes(&put(4).key()), None);

    let disk = stored(&[1, 2]);
    let unsealed = SuperblockIssue::Unsealed { superblock: 1, records: 2 };
    assert!(unsealed.is_crash_leftover());
    assert_eq!(flaws(&disk), [vec![unsealed.clone()], vec![unsealed]]);
    assert_eq!(repaired(&disk), CLEAN);
    assert!(open(&disk).reader().get(&put(2).key()).is_ok());
}

#[test]
fn bad_payload_is_found_by_a_deep_check_and_fixed_by_a_new_copy() {
    let disk = sealed(&[1, 2, 3]);
    flip(&disk, 1, 5_000);
    assert_eq!(flaws(&disk), [vec![], vec![quarantined(1, Some(2))]]);
    assert_eq!(look(&disk, true, false).chunk_bytes(&put(2).key()), None);
    assert_eq!(repaired(&disk), [vec![], vec![quarantined(1, Some(2))]], "no record is made up");
    let mut engine = open(&disk);
    assert!(matches!(write(&mut engine, &[put(2)])[..], [Ok(WriteOutcome::Created)]));
    engine.close();
    assert_eq!(flaws(&disk), CLEAN);
}

#[test]
fn deep_check_bypasses_the_page_cache() {
    let disk = sealed(&[1, 2]);
    disk.flip_on_platter(&file_name(1), RECORD.end + 5_000, 3);
    assert_eq!(look(&disk, false, false).flaws, []);
    let deep = check(
        &disk,
        CheckOptions {
            dir: DIR,
            failed_fsync: false,
            reads_payloads: true,
            keys: Default::default(),
        },
        &mut |_| {},
    );
    assert_eq!(deep.expect("readable").flaws, [quarantined(1, Some(2))]);
}

#[test]
fn a_bad_record_header_is_found_without_reading_payloads() {
    let disk = sealed(&[1, 2, 3]);
    flip(&disk, 2, 20);
    assert_eq!(flaws(&disk), [vec![quarantined(2, Some(3))], vec![quarantined(2, Some(3))]]);
}

#[test]
fn damage_is_still_reported_after_recovery_seals_the_file() {
    let disk = stored(&[1, 2, 3]);
    flip(&disk, 1, 5_000);
    for _ in 0..2 {
        let [plain, deep] = flaws(&disk);
        assert!(plain.contains(&quarantined(1, Some(2))) && deep == plain, "{plain:?}");
        open(&disk).close();
    }
    assert_eq!(flaws(&disk)[0], [quarantined(1, Some(2))]);
}

#[test]
fn punched_records_are_not_damage() {
    let disk = stored(&[1, 2]);
    let mut engine = open(&disk);
    assert!(matches!(
        engine.write_batch(&[WriteOp::Delete(put(1).key())])[..],
        [Ok(WriteOutcome::Deleted)]
    ));
    engine.close();
    assert_eq!(flaws(&disk), CLEAN);
    let checked = look(&disk, true, false);
    assert_eq!((checked.chunks, checked.tombstones), (1, 1));
}

#[test]
fn footer_damage_at_any_offset_is_not_a_torn_tail() {
    let trailer = 4096 - 64;
    for at in [10, 70, trailer, trailer + 9, trailer + 63] {
        let disk = sealed(&[1, 2]);
        flip(&disk, 2, at);
        let damaged = vec![SuperblockIssue::FooterDamaged { superblock: 1 }];
        assert_eq!(flaws(&disk), [damaged.clone(), damaged], "at {at}");
        assert_eq!(repaired(&disk), CLEAN, "at {at}");
    }
    let disk = stored(&[1, 2]);
    flip(&disk, 1, 5_000);
    let torn = [
        SuperblockIssue::Unsealed { superblock: 1, records: 1 },
        SuperblockIssue::Recovery(RecoveryFinding::TornTail {
            superblock: 1,
            bytes: RECORD.len() as u64,
        }),
    ];
    assert_eq!(flaws(&disk)[0], torn);
    assert!(torn.iter().all(SuperblockIssue::is_crash_leftover));
    assert_eq!(repaired(&disk), CLEAN);
}

#[test]
fn footer_with_missing_records_is_reported() {
    let disk = stored(&[1, 2]);
    let mut file = disk.files()[&file_name(1)].clone();
    let first = FooterEntry {
        key: put(1).key(),
        sequence: 1 << 32,
        offset: RECORDS_START,
        payload_bytes: 10_000,
        kind: StoredKind::Chunk,
    };
    file.extend(encode_footer(
        &mut [first],
        file.len() as u64,
        RecoveredDamage::default(),
        config().salt(1),
    ));
    let other = SimDisk::new();
    other.insert_file(&file_name(1), &file);
    assert_eq!(
        flaws(&other),
        [vec![], vec![SuperblockIssue::UnlistedRecords { superblock: 1, records: 1 }]]
    );
}

#[test]
fn one_damaged_header_copy_is_fixed_and_two_are_not() {
    let disk = sealed(&[1]);
    disk.flip_bit(&file_name(1), 30, 0);
    let half = vec![SuperblockIssue::DamagedHeaderCopy { superblock: 1 }];
    assert_eq!(flaws(&disk), [half.clone(), half]);
    assert_eq!(repaired(&disk), CLEAN);
    disk.flip_bit(&file_name(1), 30, 0);
    disk.flip_bit(&file_name(1), 4096 + 30, 0);
    let before = disk.files();
    let lost = vec![SuperblockIssue::Recovery(RecoveryFinding::HeaderLost { superblock: 1 })];
    assert_eq!(repaired(&disk), [lost.clone(), lost]);
    assert_eq!(disk.files(), before);
}

#[test]
fn after_failed_fsync_only_durable_records_count() {
    for loses in [false, true] {
        let disk = stored(&[]);
        let mut engine = open(&disk);
        assert!(write(&mut engine, &[put(1)])[0].is_ok());
        disk.with_faults(|faults| faults.sync_fails_after = Some(0));
        assert!(write(&mut engine, &[put(2)])[0].is_err());
        drop(engine);

        // the kernel had written it and reported an error
        let file = disk.files()[&file_name(1)].clone();
        disk.remove(&file_name(1)).expect("there");
        disk.insert_file(&file_name(1), &file);
        if loses {
            disk.flip_on_platter(&file_name(1), RECORD.end + 5_000, 3);
        }

        let checked = look(&disk, false, true);
        let withheld =
            SuperblockIssue::Recovery(RecoveryFinding::Withheld { superblock: 1, records: 1 });
        assert!(checked.flaws.contains(&withheld), "{:?}", checked.flaws);

        let after_failed_fsync = EngineConfig { failed_fsync: true, ..config() };
        disk.with_faults(|faults| faults.sync_fails_after = Some(0));
        assert!(fix(disk.clone(), &after_failed_fsync).is_err(), "a sync that fails again ends it");
        fix(disk.clone(), &after_failed_fsync).expect("fixed");
        assert_eq!(flaws(&disk), CLEAN);

        let engine = open(&disk);
        assert_eq!(engine.reader().chunk_bytes(&put(1).key()), Some(10_000));
        assert_eq!(engine.reader().chunk_bytes(&put(2).key()).is_none(), loses);
    }
}

#[test]
fn misnamed_files_are_reported() {
    let disk = sealed(&[1]);
    let file = disk.files()[&file_name(1)].clone();
    let with_header = |number, dir, version: u8| {
        let mut header = FileHeader { number, dir, salt: config().salt(1), key: None }.encode();
        header[8] = version;
        let crc = Crc::of(&header[..4092]).to_le_bytes();
        header[4092..].copy_from_slice(&crc);
        [&header[..], &header, &file[8192..]].concat()
    };

    disk.insert_file(&file_name(3), b"");
    disk.insert_file(&file_name(4), &[7; 5_000]);
    disk.insert_file(&file_name(5), &[7; 50_000]);
    disk.insert_file(&file_name(6), &with_header(6, DIR, 3));
    disk.insert_file(&file_name(7), &with_header(7, DirId(8), 1));
    disk.insert_file(&file_name(8), &with_header(9, DIR, 1));
    disk.insert_file("holiday.jpg", b"x");

    let cut_off = |superblock| SuperblockIssue::Recovery(RecoveryFinding::Truncated { superblock });
    let expected = vec![
        cut_off(2),
        cut_off(3),
        cut_off(4),
        SuperblockIssue::Recovery(RecoveryFinding::HeaderLost { superblock: 5 }),
        SuperblockIssue::Newer { superblock: 6, version: 3 },
        SuperblockIssue::WrongDirectory { superblock: 7, found: DirId(8), expected: DIR },
        SuperblockIssue::WrongNumber { superblock: 8, found: 9 },
    ];
    assert_eq!(flaws(&disk), [expected.clone(), expected]);

    for name in [6, 7] {
        assert!(fix(disk.clone(), &config()).is_err(), "not to be written to");
        disk.remove(&file_name(name)).expect("there");
    }
    fix(disk.clone(), &config()).expect("fixed");
    let left: Vec<u32> = flaws(&disk)[0].iter().map(SuperblockIssue::superblock).collect();
    assert_eq!(left, [5, 8], "those that hold nothing are gone");

    let opened = |bytes: &[u8]| {
        disk.insert_file("x", bytes);
        open_superblock(&disk, "x").map(|file| file.number)
    };
    assert!(matches!(opened(b""), Err(InspectError::Empty)));
    assert!(matches!(opened(&[0; 9_000]), Err(InspectError::Damaged)));
    assert!(matches!(opened(&with_header(1, DIR, 3)), Err(InspectError::Newer(3))));
    assert!(matches!(opened(&file), Ok(1)), "whatever it is called");
}

#[test]
fn inspect_lists_every_record_with_its_payload_status() {
    let disk = stored(&[1, 2, 3]);
    let mut engine = open(&disk);
    engine.write_batch(&[WriteOp::Delete(put(1).key())]);
    engine.close();
    flip(&disk, 1, 5_000);
    let file = open_superblock(&disk, &file_name(1)).expect("sound");
    let contents = file.contents(&disk);
    assert_eq!(contents.footer, FooterState::Intact { records: 3, quarantined_bytes: 0 });
    let payloads: Vec<_> = contents.records.iter().map(|record| record.payload).collect();
    assert_eq!(payloads, [PayloadStatus::Punched, PayloadStatus::BadCrc, PayloadStatus::Good]);
    assert!(contents.bad.is_empty() && contents.complete);

    let of = |name: u8| {
        let key = put(name).key();
        let found =
            find_records(&disk, |other| *other == key, |number, why| panic!("{number}: {why}"));
        found
            .expect("readable")
            .iter()
            .map(|RecordInfo { kind, payload, .. }| (*kind, *payload))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        of(1),
        [(RecordKind::Chunk, PayloadStatus::Punched), (RecordKind::Tombstone, PayloadStatus::Good)]
    );
    assert_eq!(of(2), [(RecordKind::Chunk, PayloadStatus::BadCrc)]);
    let newest = newest_versions(&disk, DIR, |_| true).expect("readable");
    assert_eq!(newest.len(), 3);
    assert!(newest.iter().any(|(key, (_, superblock, _))| *key == put(1).key() && *superblock > 1));
}
