//! The writer, the reader and the replay together, on simulated disks.

use std::io;

use vs_core::id::{ClusterId, NodeId};
use vsd_core_engine::{
    storage::{
        Disk,
        cipher::{KeyRing, StorageKey},
    },
    testing::disk::{SimDisk, SimRng},
};
use vsd_core_state::meta::{KvStore, MemKvStore};

use super::{
    format::{JournalEntry, JournalOwner, NodeContext, Row, file_name, twin_name},
    position::{Divergence, LogPosition},
    reader::{JournalFile, ScanDepth, ScanError, list_generations},
    replay::{Replay, ReplayTarget},
    writer::{JournalSource, JournalWriter, ReadBack, is_disk_full},
};

const BLOCK: usize = 4_096;

/// A state machine in which each entry adds one row.
#[derive(Clone, Debug, Default)]
struct Library {
    entries: Vec<JournalEntry>,
    rows: Rows,
    /// The log no longer has the entries up to this index.
    purged: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Rows(MemKvStore);

impl Library {
    fn commit(&mut self) -> &mut Self {
        self.commit_at(self.position().wall_ms + 10)
    }

    fn commit_at(&mut self, wall_ms: u64) -> &mut Self {
        let entry = JournalEntry { wall_ms, bytes: format!("secret of {wall_ms}").into() };
        self.rows.apply(std::slice::from_ref(&entry)).expect("it is in memory");
        self.entries.push(entry);
        self
    }

    fn entries_split_at(&self, index: u64) -> (&[JournalEntry], &[JournalEntry]) {
        self.entries.split_at(index.try_into().expect("it is small"))
    }

    fn rows_at(&self, index: u64) -> Rows {
        let mut rows = Rows::default();
        rows.apply(self.entries_split_at(index).0).expect("it is in memory");
        rows
    }
}

impl JournalSource for Library {
    fn position(&self) -> LogPosition {
        let wall_ms = self.entries.last().map_or(0, |entry| entry.wall_ms);
        LogPosition { incarnation: 0, index: self.entries.len() as u64, wall_ms }
    }

    fn tables(&self) -> &dyn KvStore {
        &self.rows.0
    }

    fn entries_after(&self, after: LogPosition) -> Vec<JournalEntry> {
        let count = if after.index < self.purged { 0 } else { 3 };
        self.entries_split_at(after.index).1.iter().take(count).cloned().collect()
    }
}

impl ReplayTarget for Rows {
    fn put_rows(&mut self, rows: Vec<Row>) -> io::Result<()> {
        self.0.write(rows.into_iter().map(|(key, value)| (key.to_vec(), Some(value.to_vec()))));
        Ok(())
    }

    fn apply(&mut self, entries: &[JournalEntry]) -> io::Result<()> {
        for entry in entries {
            let key = self.0.iter().count().to_be_bytes().to_vec();
            self.0.write([(key, Some(entry.bytes.to_vec()))]);
        }
        Ok(())
    }
}

fn key_ring(secrets: &[u8]) -> KeyRing {
    KeyRing::new(secrets.iter().map(|secret| StorageKey::new(&[*secret; 32])).collect())
}

/// Opens a writer that begins a new generation after four frames.
fn open_with(disk: &SimDisk, keys: KeyRing) -> JournalWriter<SimDisk> {
    let owner = JournalOwner { cluster: ClusterId::from_random([7; 16]), node: NodeId(1) };
    let seed = vs_core::hash::Hash::of(&disk.calls().to_le_bytes()).0;
    let mut writer = JournalWriter::new(disk.clone(), owner, keys, seed);
    writer.entries_bytes_min = 3 * BLOCK as u64;
    writer.resume().expect("the disk works");
    writer
}

fn open(disk: &SimDisk) -> JournalWriter<SimDisk> {
    open_with(disk, KeyRing::default())
}

fn write(writer: &mut JournalWriter<SimDisk>, library: &Library) {
    writer.write(library, &NodeContext::default()).expect("the disk works");
}

/// Returns a disk whose journal has got each of so many entries in a write of its own.
fn journal_of(entries: usize) -> (SimDisk, Library) {
    let disk = SimDisk::new();
    let mut library = Library::default();
    let mut writer = open(&disk);
    (0..entries).for_each(|_| write(&mut writer, library.commit()));
    (disk, library)
}

/// Returns such a disk as a release without twins has left it.
fn single_journal_of(entries: usize) -> (SimDisk, Library) {
    let (disk, library) = journal_of(entries);
    for generation in generations(&disk) {
        disk.remove(&twin_name(generation)).expect("each generation has a twin");
    }
    (disk, library)
}

fn scan_all(disk: &SimDisk) -> Vec<JournalFile> {
    let scan =
        |generation| JournalFile::scan(disk, generation, &key_ring(&[2]), ScanDepth::Full).ok();
    generations(disk).into_iter().filter_map(scan).collect()
}

fn generations(disk: &SimDisk) -> Vec<u32> {
    list_generations(disk).expect("the disk works")
}

fn with_replay<T>(disks: &[&SimDisk], read: impl FnOnce(Replay<'_, SimDisk>) -> T) -> Option<T> {
    let scanned: Vec<_> = disks.iter().map(|disk| (*disk, scan_all(disk))).collect();
    let files = scanned.iter().flat_map(|(disk, files)| files.iter().map(|file| (*disk, file)));
    Replay::longest(&files.collect::<Vec<_>>()).map(read)
}

/// Returns how far a recovery gets, after checking that it builds the state of that index.
fn recovered_index(disks: &[&SimDisk], library: &Library) -> Option<u64> {
    with_replay(disks, |replay| {
        let mut rows = Rows::default();
        replay.run(&mut rows).expect("what was scanned is read");
        assert_eq!(rows, library.rows_at(replay.last.index));
        replay.last.index
    })
}

#[test]
fn two_generations_are_kept() {
    let (disk, library) = journal_of(19);

    assert_eq!(generations(&disk), [4, 5]);
    assert_eq!(recovered_index(&[&disk], &library), Some(19));
}

#[test]
fn spared_generations_are_never_removed() {
    let (disk, mut library) = journal_of(19);
    let mut writer = open(&disk);
    writer.spare_existing().expect("the disk works");

    (0..19).for_each(|_| write(&mut writer, library.commit()));
    writer.remove().expect("the disk works");
    assert_eq!(generations(&disk), [4, 5]);
}

#[test]
fn a_restart_continues_the_generation() {
    let (disk, mut library) = journal_of(2);
    write(&mut open(&disk), library.commit());

    assert_eq!(generations(&disk), [1]);
    assert_eq!(recovered_index(&[&disk], &library), Some(3));
}

#[test]
fn entries_that_the_log_has_purged_are_replaced_by_a_new_base() {
    let (disk, mut library) = journal_of(2);
    library.commit().commit().purged = 3;
    write(&mut open(&disk), &library);

    assert_eq!(recovered_index(&[&disk], &library), Some(4));
}

#[test]
fn the_older_generation_stands_in_for_a_damaged_base() {
    let (disk, library) = single_journal_of(7);
    disk.flip_bit(&file_name(2), 3 * BLOCK + 60, 0);

    assert!(scan_all(&disk)[1].base.is_none());
    assert_eq!(recovered_index(&[&disk], &library), Some(7));
}

#[test]
fn two_damaged_copies_complete_each_other() {
    let (first, library) = single_journal_of(4);
    let (second, _) = single_journal_of(4);
    first.flip_bit(&file_name(1), 5 * BLOCK + 60, 0);
    second.set_unreadable(&file_name(1), 6 * BLOCK..7 * BLOCK);

    assert_eq!(recovered_index(&[&first], &library), Some(1));
    assert_eq!(recovered_index(&[&second], &library), Some(2));
    assert_eq!(recovered_index(&[&first, &second], &library), Some(4));
}

/// JRN-4
#[test]
fn no_damage_to_one_file_costs_an_entry() {
    for seed in 0..300 {
        let mut rng = SimRng::new(seed);
        let (disk, library) = journal_of(1 + rng.below(12));
        let files = Vec::from_iter(disk.files());
        let (name, mut bytes) = files[rng.below(files.len())].clone();

        let from = rng.below(bytes.len() / BLOCK) * BLOCK;
        let lost = from..bytes.len().min(from + (64 << 10));
        match rng.below(3) {
            0 => bytes[from + rng.below(120)] ^= 1 << rng.below(8),
            1 => bytes[lost].fill(0),
            _ => bytes.truncate(from),
        }
        disk.insert_file(&name, &bytes);

        assert_eq!(
            recovered_index(&[&disk], &library),
            Some(library.position().index),
            "seed {seed}"
        );
        assert!(!scan_all(&disk).pop().expect("it is read").is_tail_damaged, "seed {seed}");
    }
}

#[test]
fn a_twin_alone_does_not_prove_the_end() {
    let (disk, library) = journal_of(3);
    disk.remove(&file_name(1)).expect("it exists");

    assert_eq!(recovered_index(&[&disk], &library), Some(3));
    assert!(scan_all(&disk)[0].is_tail_damaged);
}

#[test]
fn a_journal_of_an_earlier_release_gets_a_twin() {
    let (disk, library) = single_journal_of(3);
    write(&mut open(&disk), &library);

    assert_eq!(disk.files()[&twin_name(1)], disk.files()[&file_name(1)]);
}

#[test]
fn a_damaged_twin_is_replaced_after_it_was_read_back() {
    let (disk, library) = journal_of(3);
    let mut writer = open(&disk);
    disk.flip_on_platter(&twin_name(1), 5 * BLOCK + 60, 0);

    assert_eq!(writer.resume().expect("the disk works"), ReadBack::Damaged);
    write(&mut writer, &library);
    assert_eq!(writer.resume().expect("the disk works"), ReadBack::Intact);
    assert_eq!(disk.files()[&twin_name(1)], disk.files()[&file_name(1)]);
}

#[test]
fn a_twin_of_another_file_is_ignored() {
    let (disk, library) = single_journal_of(2);
    let other = SimDisk::new();
    other.list().expect("this call gives its writer another seed");
    let mut writer = open(&other);
    let mut longer = Library::default();
    (0..4).for_each(|_| write(&mut writer, longer.commit()));
    disk.insert_file(&twin_name(1), &other.files()[&file_name(1)]);

    assert_eq!(recovered_index(&[&disk], &library), Some(2));
    assert!(!scan_all(&disk)[0].is_damaged);
}

#[test]
fn each_side_of_a_fork_is_a_history() {
    let (first, _) = journal_of(2);
    let (behind, _) = journal_of(1);
    let (second, mut library) = journal_of(1);
    write(&mut open(&second), library.commit_at(500).commit());

    let scanned = [&first, &behind, &second].map(|disk| (disk, scan_all(disk)));
    let files = scanned.iter().flat_map(|(disk, files)| files.iter().map(|file| (*disk, file)));
    let histories = Replay::of_each_history(&files.collect::<Vec<_>>());
    assert_eq!(Vec::from_iter(histories.iter().map(|it| it.last.wall_ms)), [510, 20]);
}

#[test]
fn rot_is_replaced_after_the_journal_was_read_back() {
    let (disk, library) = single_journal_of(3);
    disk.flip_on_platter(&file_name(1), 5 * BLOCK + 60, 0);
    write(&mut open(&disk), &library);

    assert_eq!(recovered_index(&[&disk], &library), Some(3));
}

#[test]
fn a_file_that_was_removed_is_written_again() {
    let (disk, mut library) = journal_of(2);
    let mut writer = open(&disk);
    disk.remove(&file_name(1)).expect("it exists");
    write(&mut writer, library.commit());

    assert_eq!(recovered_index(&[&disk], &library), Some(3));
}

#[test]
fn two_histories_are_never_mixed() {
    let (first, forgotten) = journal_of(2);
    let (second, mut library) = journal_of(1);
    let mut writer = open(&second);
    write(&mut writer, library.commit_at(500));
    write(&mut writer, library.commit());

    for disks in [[&first, &second], [&second, &first]] {
        assert_eq!(recovered_index(&disks, &library), Some(3));
        let divergence = with_replay(&disks, |replay| replay.divergence_of(forgotten.position()));
        assert_eq!(divergence, Some(Some(Divergence::Forked)));
    }
}

#[test]
fn a_generation_goes_on_after_the_disk_was_full() {
    let (disk, mut library) = journal_of(2);
    let mut writer = open(&disk);
    disk.with_faults(|faults| faults.enospc_for_good_after = Some(0));
    let refused = writer.write(library.commit(), &NodeContext::default());
    assert!(refused.is_err_and(|error| is_disk_full(&error)));

    disk.clear_faults();
    write(&mut writer, &library);
    assert_eq!(generations(&disk), [1]);
    assert_eq!(recovered_index(&[&disk], &library), Some(3));
}

#[test]
fn a_base_that_would_fill_the_disk_waits_for_room() {
    let mut library = Library::default();
    library.rows.0.write((0..3).map(|key| (vec![key], Some(vec![0; 1 << 20]))));
    let disk = SimDisk::new();
    disk.set_total_bytes(18 << 20);
    let mut writer = open(&disk);

    let mut calls_of_attempt = || {
        let before = disk.calls();
        let refused = writer.write(&library, &NodeContext::default());
        assert!(refused.is_err_and(|error| is_disk_full(&error)));
        disk.calls() - before
    };
    assert!(calls_of_attempt() > 1);
    assert_eq!(calls_of_attempt(), 1, "it only asks for the free space");

    disk.set_total_bytes(20 << 20);
    write(&mut writer, &library);
}

#[test]
fn an_ended_journal_is_never_continued() {
    let (disk, mut library) = journal_of(2);
    open(&disk).end(library.commit(), &NodeContext::default()).expect("the disk works");
    assert_eq!(recovered_index(&[&disk], &library), Some(3));

    write(&mut open(&disk), library.commit());
    let ended: Vec<_> = scan_all(&disk).iter().map(|file| file.is_ended).collect();
    assert_eq!(ended, [true, false]);
}

#[test]
fn a_new_key_leaves_no_file_that_can_be_read_without_it() {
    let (disk, mut library) = journal_of(7);
    write(&mut open_with(&disk, key_ring(&[1])), library.commit());
    let mut writer = open_with(&disk, key_ring(&[1, 2]));
    write(&mut writer, library.commit());
    write(&mut writer, library.commit());

    assert_eq!(generations(&disk), [4]);
    assert!(memchr::memmem::find(&disk.files()[&file_name(4)], b"secret").is_none());
    let with_old_key = JournalFile::scan(&disk, 4, &key_ring(&[1]), ScanDepth::Full);
    assert!(matches!(with_old_key, Err(ScanError::Key(_))));
    assert_eq!(recovered_index(&[&disk], &library), Some(10));
}

#[test]
fn what_was_acknowledged_survives_faults_with_power_cuts() {
    for seed in 0..300 {
        let mut rng = SimRng::new(seed);
        let disk = SimDisk::new();
        let mut library = Library::default();
        let mut acknowledged = None;

        for _ in 0..4 {
            let mut writer = open(&disk);
            let calls = rng.below(80);
            let few = u32::try_from(calls / 8).ok();
            disk.with_faults(|faults| match rng.below(4) {
                0 => faults.sync_fails_after = few,
                1 => faults.write_fails_after = few,
                2 => faults.enospc_after = Some(calls * 500),
                _ => faults.killed_after = Some(calls),
            });

            for _ in 0..rng.below(8) {
                (0..=rng.below(5)).for_each(|_| _ = library.commit());
                if writer.write(&library, &NodeContext::default()).is_ok() {
                    acknowledged = Some(library.position().index);
                }
            }

            disk.power_cycle(&mut rng);
            assert!(recovered_index(&[&disk], &library) >= acknowledged, "seed {seed}");
        }
    }
}

/// This fuzzes the reader: no damage makes it panic, build a wrong state, or hide a loss.
#[test]
fn any_damage_gives_a_committed_prefix_or_nothing() {
    for seed in 0..500 {
        let mut rng = SimRng::new(seed);
        let (disk, library) = journal_of(1 + rng.below(12));
        for (name, mut bytes) in disk.files() {
            for _ in 0..rng.below(4) {
                let [from, to] = [(); 2].map(|()| rng.below(bytes.len() / BLOCK) * BLOCK);
                match rng.below(3) {
                    0 => bytes[to + rng.below(120)] ^= 1 << rng.below(8),
                    1 => bytes[to..to + BLOCK].fill(0),
                    _ => bytes.copy_within(from..from + BLOCK, to),
                }
            }
            disk.insert_file(&name, &bytes);
        }

        let Some(index) = recovered_index(&[&disk], &library) else { continue };
        let newest =
            scan_all(&disk).pop().filter(|file| generations(&disk).ends_with(&[file.generation]));
        let looks_complete = newest.is_some_and(|file| {
            !file.is_tail_damaged && file.last.is_some_and(|last| last.index == index)
        });
        assert!(!looks_complete || index == library.position().index, "seed {seed}");
    }
}
