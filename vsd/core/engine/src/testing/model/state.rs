//! What the model knows about each chunk, and the steps of a case.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use vs_core::id::DirId;

use super::case::{Case, CaseStep, ChunkChange, CompactionStep, KillPoint, NAMES};
use crate::{
    storage::{
        cipher::{KeyRing, StorageKey},
        compact::Compaction,
        disk::EngineConfig,
        engine::{Engine, RetireError},
        format::{BLOCK_BYTES, RECORDS_START, RecordHeader, StoredKind},
        op::{ReadOnlyReason, WriteError, WriteOp, WriteOutcome},
        reader::EngineReader,
    },
    testing::disk::{Faults, SimDisk, SimRng},
};

/// Small, so that new files are started often.
const SUPERBLOCK_BYTES: u64 = 96 << 10;
/// Compaction starts at this share of garbage, which is more than headers and footer take.
const GARBAGE_PERCENT: u8 = 40;

#[derive(Clone, Debug, Default)]
pub(super) struct ChunkExpectation {
    /// Whether the chunk was acknowledged or read.
    pub(super) promised: bool,
    /// Whether the chunk may exist.
    pub(super) possible: bool,
    /// A change failed, but may be on disk.
    pub(super) put_in_doubt: bool,
    pub(super) delete_in_doubt: bool,
    /// Where a bit of its newest record was flipped.
    pub(super) damaged: Option<(u32, u64)>,
    /// Whether the chunk may reappear, because its tombstone was damaged or unreadable.
    pub(super) may_reappear: bool,
    /// Unknown until the next open, because a record of it is withheld or unreadable.
    pub(super) is_unchecked: bool,
}

impl ChunkExpectation {
    pub(super) fn put(&mut self) {
        *self = Self { promised: true, possible: true, ..Self::default() };
    }

    pub(super) fn is_settled(&self) -> bool {
        !(self.is_unchecked
            || self.may_reappear
            || self.damaged.is_some()
            || self.put_in_doubt
            || self.delete_in_doubt)
    }
}

pub(super) struct RunningCompaction {
    pub(super) compaction: Compaction<SimDisk>,
    /// Some of it could not be moved.
    pub(super) stuck: bool,
}

/// How often each thing happened.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage(pub BTreeMap<&'static str, u64>);

impl Coverage {
    pub fn add(&mut self, other: &Self) {
        for (what, count) in &other.0 {
            *self.0.entry(what).or_default() += count;
        }
    }
}

pub(super) struct Model {
    pub(super) case: Case,
    pub(super) disk: SimDisk,
    pub(super) engine: Option<Engine<SimDisk>>,
    pub(super) expectations: Vec<ChunkExpectation>,
    pub(super) carrying: Option<RunningCompaction>,
    /// Superblocks that cannot be compacted for now.
    pub(super) skip: BTreeSet<u32>,
    /// A bit was flipped or a read failed, so reported damage is expected.
    pub(super) has_damage: bool,
    /// A tombstone was damaged, so the next open may count one less.
    pub(super) has_damaged_tombstone: bool,
    pub(super) flipped: BTreeSet<(String, usize)>,
    pub(super) unreadable: Vec<(String, Range<usize>)>,
    pub(super) may_be_full: bool,
    /// An fsync failed since the last power cut.
    pub(super) failed_fsync: bool,
    /// Opened after a failed fsync or read-only, so only what is durable for certain is served.
    pub(super) withholding: bool,
    /// Everything was readable at the last open.
    pub(super) read_all: bool,
    /// A move failed, but may be on disk.
    pub(super) moves_in_doubt: bool,
    /// The process is being killed, so any call may have failed.
    pub(super) killing: bool,
    pub(super) seen: Coverage,
}

impl Model {
    pub(super) fn new(case: Case) -> Self {
        let disk = SimDisk::new();
        if let Some(bytes) = case.total_bytes {
            disk.set_total_bytes(bytes);
        }
        if !case.can_allocate {
            disk.disable_preallocation();
        }

        let mut model = Self {
            may_be_full: case.total_bytes.is_some(),
            case,
            disk,
            engine: None,
            expectations: vec![ChunkExpectation::default(); NAMES.into()],
            carrying: None,
            skip: BTreeSet::new(),
            has_damage: false,
            has_damaged_tombstone: false,
            flipped: BTreeSet::new(),
            unreadable: Vec::new(),
            failed_fsync: false,
            withholding: false,
            read_all: true,
            moves_in_doubt: false,
            killing: false,
            seen: Coverage::default(),
        };
        model.open();
        model
    }

    pub(super) fn config(&self) -> EngineConfig {
        EngineConfig {
            superblock_bytes_max: SUPERBLOCK_BYTES,
            failed_fsync: self.failed_fsync,
            full_percent: self.case.full_percent,
            reserve_bytes: self.case.reserve_blocks * BLOCK_BYTES,
            // a quarter of the cases is encrypted
            keys: KeyRing::new(Vec::from_iter(
                self.case.steps.len().is_multiple_of(4).then(|| StorageKey::new(&[3; 32])),
            )),
            ..EngineConfig::new(DirId(1), [3; 32])
        }
    }

    pub(super) fn engine(&mut self) -> &mut Engine<SimDisk> {
        self.engine.as_mut().expect("open between steps")
    }

    pub(super) fn expectation(&mut self, name: u8) -> &mut ChunkExpectation {
        &mut self.expectations[usize::from(name)]
    }

    pub(super) fn count(&mut self, what: &'static str) {
        *self.seen.0.entry(what).or_default() += 1;
    }

    pub(super) fn faults(&self) -> Faults {
        let mut pending = Faults::default();
        self.disk.with_faults(|faults| pending = faults.clone());
        pending
    }

    pub(super) fn apply(&mut self, step: &CaseStep) {
        match step {
            CaseStep::Write(changes) => self.write(changes),
            CaseStep::Compact(carry) => self.compact(carry),
            CaseStep::PutAgain => self.put_again(),
            CaseStep::CompactAll(power) => {
                self.compact_all();
                power.iter().for_each(|seed| self.reboot(*seed));
            }
            CaseStep::AbandonCompaction => self.carrying = None,
            CaseStep::Scrub => self.scrub(),
            CaseStep::Restart { clean } => self.restart(*clean),
            CaseStep::Reboot(seed) => self.reboot(*seed),
            CaseStep::Kill { during, after, power, full } => {
                self.kill(during, *after, *power, *full)
            }

            // it could damage a record that is withheld or was not found, and the model would not
            // know which
            CaseStep::Flip { .. }
                if self.expectations.iter().any(|expectation| expectation.is_unchecked) => {}
            CaseStep::Flip { target, platter_only, seed } => {
                self.flip(*target, *platter_only, &mut SimRng::new(*seed))
            }
            CaseStep::Unreadable(seed) => self.make_unreadable(&mut SimRng::new(*seed)),
            CaseStep::Enospc(bytes) => {
                self.may_be_full = true;
                self.disk.with_faults(|faults| faults.enospc_after = Some(*bytes));
            }
            CaseStep::FailSync(after) => {
                self.disk.with_faults(|faults| faults.sync_fails_after = Some(*after))
            }
            CaseStep::FailRead(after) => {
                self.disk.with_faults(|faults| faults.read_fails_after = Some(*after))
            }
            CaseStep::FailWrite(after) => {
                self.disk.with_faults(|faults| faults.write_fails_after = Some(*after))
            }
            CaseStep::FailPunch(after) => {
                self.disk.with_faults(|faults| faults.punch_fails_after = Some(*after))
            }
            CaseStep::FillUp(free_bytes) => {
                self.may_be_full = true;
                self.disk.fill_up_to(*free_bytes);
            }

            CaseStep::ReadOnly => self.disk.set_read_only(true),
            CaseStep::Heal => self.heal(),
        }
    }

    pub(super) fn heal(&mut self) {
        self.disk.clear_faults();
        // also chunks that were written there since, because damaged chunks are rewritten even if
        // they are readable again
        for name in self.names_in(&self.unreadable, |_| true) {
            self.expectation(name).is_unchecked = true;
        }
        self.unreadable.clear();
        self.may_be_full = self.case.total_bytes.is_some();
    }

    pub(super) fn restart(&mut self, clean: bool) {
        let counts = self.counts();
        self.stop(clean);
        self.count("restarts");
        self.open();
        if let (Some(before), Some(after)) = (counts, self.counts()) {
            assert!(before == after, "ENG-LIVE: {before:?} before a restart, {after:?} after");
            self.count("counts compared");
        }
    }

    pub(super) fn reboot(&mut self, seed: u64) {
        self.stop(false);
        self.disk.power_cycle(&mut SimRng::new(seed));
        // the cache is empty, so a check would find everything that is missing on the device
        self.failed_fsync = false;
        self.count("power cuts");
        self.open();
    }

    pub(super) fn kill(
        &mut self,
        during: &KillPoint,
        after: usize,
        power: Option<u64>,
        full: bool,
    ) {
        self.failed_fsync |=
            matches!(self.engine().read_only_reason(), Some(ReadOnlyReason::FailedFsync(_)));

        self.killing = true;
        // a sync may fail without anyone noticing
        let sync_fails_after = self.faults().sync_fails_after;
        self.disk.with_faults(|faults| {
            *faults = Faults { killed_after: Some(after), sync_fails_after, ..Faults::default() }
        });

        // results from before the end count, even if nobody received them
        match during {
            KillPoint::Write(changes) => self.write(changes),
            KillPoint::Compact(carry) => self.compact(carry),
            KillPoint::Restart => self.restart(true),
        }

        self.stop(false);
        self.disk.with_faults(|faults| *faults = Faults::default());
        self.killing = false;
        self.count("kills");

        if full {
            self.apply(&CaseStep::FillUp(0));
        }
        match power {
            Some(seed) => self.reboot(seed),
            None => self.open(),
        }
    }

    /// Stops the process. A failed fsync is remembered.
    pub(super) fn stop(&mut self, clean: bool) {
        self.carrying = None;
        let Some(engine) = self.engine.take() else { return };
        let reader = engine.reader();
        if clean {
            engine.close();
        }
        self.failed_fsync |= !self.killing
            && matches!(reader.stats().read_only_reason, Some(ReadOnlyReason::FailedFsync(_)));
    }

    pub(super) fn open(&mut self) {
        let read_fault = self.faults().read_fails_after.is_some();
        let opened = Engine::open(self.disk.clone(), self.config());
        let (engine, recovery) = match opened {
            Ok(opened) => opened,
            Err(_) if self.killing => return,
            Err(error) => panic!("DSK-1: damage must not prevent opening: {error}"),
        };

        let uncertain = self.killing || (read_fault && self.faults().read_fails_after.is_none());
        self.has_damage |= uncertain;
        self.read_all = !uncertain && self.unreadable.is_empty();
        self.withholding = engine.read_only_reason().is_some();
        self.failed_fsync |=
            matches!(engine.read_only_reason(), Some(ReadOnlyReason::FailedFsync(_)));
        self.engine = Some(engine);
        self.skip.clear();
        self.moves_in_doubt = false;

        // Records that recovery may have missed weaken what the model can expect.
        let unreadable = self.names_in(&self.unreadable, |_| true);
        let everything: Vec<_> =
            self.disk.files().into_keys().map(|file| (file, 0..usize::MAX)).collect();
        let is_tombstone = |header: &RecordHeader| header.kind == StoredKind::Tombstone;
        let lost_tombstones =
            self.names_in(if uncertain { &everything } else { &self.unreadable }, is_tombstone);
        for (expectation, name) in self.expectations.iter_mut().zip(0..) {
            expectation.is_unchecked = self.withholding || uncertain || unreadable.contains(&name);
            if lost_tombstones.contains(&name) && !expectation.promised {
                (expectation.may_reappear, expectation.possible) = (true, true);
            }
            expectation.possible |= expectation.put_in_doubt;
            expectation.promised &= !expectation.delete_in_doubt;
            if !expectation.is_unchecked {
                (expectation.put_in_doubt, expectation.delete_in_doubt) = (false, false);
            }
        }

        let loss = recovery.findings.iter().find(|finding| finding.is_loss());
        assert!(
            loss.is_none() || self.withholding || self.has_damage,
            "DSK-1: reported as damage although none was done: {loss:?}"
        );
        self.check_all();
    }

    pub(super) fn write(&mut self, changes: &[ChunkChange]) {
        let ops: Vec<_> = changes.iter().map(|change| change.op()).collect();
        let refused = self.engine().read_only_reason().is_some();
        let is_good = |(name, expectation): (u8, &ChunkExpectation)| {
            expectation.promised && expectation.is_settled() && !self.is_unreadable(name)
        };
        let good: Vec<bool> = (0..).zip(&self.expectations).map(is_good).collect();
        let reads = self.faults().read_fails_after.is_none() && self.read_all && !self.killing;
        let writes_fail = self.faults().write_fails_after.is_some() || self.killing;
        let mut deletes_left = if writes_fail { 0 } else { self.reserve_blocks() };

        let answers = self.engine().write_batch(&ops);
        assert_eq!(answers.len(), changes.len());

        let mut touched = BTreeSet::new();
        for (change, answer) in changes.iter().zip(&answers) {
            // equal changes in a batch are made once
            let first = touched.insert(change.name());
            let known_good = first && reads && good[usize::from(change.name())];
            assert!(
                !refused
                    || matches!(
                        answer,
                        Ok(WriteOutcome::AlreadyDurable | WriteOutcome::Absent)
                            | Err(WriteError::ReadOnly(_))
                    ),
                "DSK-1: {answer:?} for {change:?} after the directory stopped taking writes"
            );

            match answer {
                Err(WriteError::ReadOnly(_)) => {
                    assert!(
                        self.killing || self.engine().read_only_reason().is_some(),
                        "DSK-1: refused once only"
                    );
                }
                Err(WriteError::Full) => {
                    assert!(
                        self.may_be_full || writes_fail,
                        "DSK-1: an empty disk is reported as full"
                    )
                }
                Err(WriteError::Io(error)) => {
                    assert!(writes_fail, "DSK-1: {change:?} failed without cause: {error}")
                }
                Ok(_) => {}
            }

            match change {
                ChunkChange::Put(name) => self.judge_put(*name, answer, known_good),
                ChunkChange::Delete(name) => {
                    self.judge_delete(*name, answer, first);
                    let full = matches!(answer, Err(WriteError::Full));
                    assert!(
                        !full || deletes_left == 0,
                        "ENG-SPACE: no room for a delete, {deletes_left} blocks kept"
                    );
                    deletes_left = deletes_left.saturating_sub(u64::from(answer.is_ok()));
                }
            }
        }

        // A new chunk must not use the space that is reserved for deletes.
        let created = answers.iter().any(|answer| matches!(answer, Ok(WriteOutcome::Created)));
        if created
            && self.case.can_allocate
            && !self.killing
            && self.engine().read_only_reason().is_none()
        {
            let deletes =
                changes.iter().filter(|change| matches!(change, ChunkChange::Delete(_))).count()
                    as u64;
            let kept = self.reserve_blocks();
            let wanted = self.case.reserve_blocks - RECORDS_START / BLOCK_BYTES;
            assert!(
                kept + deletes >= wanted,
                "ENG-SPACE: a chunk was accepted, but only {kept} of {wanted} blocks are kept"
            );
        }

        if !self.killing {
            self.check_all();
        }
    }

    pub(super) fn put_again(&mut self) {
        let in_doubt = |expectation: &ChunkExpectation| {
            expectation.put_in_doubt || expectation.delete_in_doubt || expectation.may_reappear
        };
        let names = (0..)
            .zip(&self.expectations)
            .filter(|(_, expectation)| in_doubt(expectation))
            .map(|(name, _)| ChunkChange::Put(name));
        let changes: Vec<_> = names.collect();
        self.write(&changes);
    }

    /// Reserved blocks for tombstones.
    pub(super) fn reserve_blocks(&mut self) -> u64 {
        self.engine().reader().stats().reserve_bytes / BLOCK_BYTES
    }

    pub(super) fn judge_put(
        &mut self,
        name: u8,
        answer: &Result<WriteOutcome, WriteError>,
        known_good: bool,
    ) {
        let expectation = &mut self.expectations[usize::from(name)];
        match answer {
            Ok(WriteOutcome::Created) => {
                assert!(!known_good, "DUR-1: {name} is written although a good copy was there");
                expectation.put();
                self.count("created");
            }

            Ok(WriteOutcome::AlreadyDurable) => {
                *expectation = ChunkExpectation {
                    promised: true,
                    possible: true,
                    damaged: expectation.damaged,
                    is_unchecked: expectation.is_unchecked,
                    ..ChunkExpectation::default()
                };
                self.count("already durable");
            }

            Ok(other) => panic!("unexpected put result: {other:?}"),
            Err(error) => {
                expectation.put_in_doubt = true;
                self.saw_error(error);
            }
        }
    }

    pub(super) fn judge_delete(
        &mut self,
        name: u8,
        answer: &Result<WriteOutcome, WriteError>,
        first: bool,
    ) {
        // an unreadable file may hold it
        let read_all = self.read_all;
        let expectation = &mut self.expectations[usize::from(name)];

        match answer {
            Ok(WriteOutcome::Deleted) => {
                assert!(
                    expectation.possible || expectation.is_unchecked || !first || !read_all,
                    "{name} was not there to be deleted"
                );
                *expectation = ChunkExpectation::default();
                self.count("deleted");
            }

            Ok(WriteOutcome::Absent) => {
                let excused = !expectation.promised
                    || expectation.damaged.is_some()
                    || expectation.is_unchecked;
                assert!(excused, "DUR-1: {name} is reported as absent");
                expectation.promised = false;
                self.count("absent");
            }

            Ok(other) => panic!("unexpected delete result: {other:?}"),
            Err(error) => {
                expectation.delete_in_doubt = true;
                self.saw_error(error);
            }
        }
    }

    pub(super) fn saw_error(&mut self, error: &WriteError) {
        self.count(match error {
            WriteError::Full => "full",
            WriteError::ReadOnly(ReadOnlyReason::ReadOnlyFilesystem) => "refused, read-only",
            WriteError::ReadOnly(_) => "refused",
            WriteError::Io(_) => "failed to write",
        });
    }

    pub(super) fn compact(&mut self, carry: &CompactionStep) {
        let reader = self.engine().reader();
        let mut carrying = match self.carrying.take() {
            Some(carrying) => carrying,
            None => match Compaction::plan(&reader, GARBAGE_PERCENT, &self.skip) {
                Ok(Some(compaction)) => RunningCompaction { compaction, stuck: false },
                Ok(None) => return self.write(&carry.between),
                Err(error) => return assert!(self.killing, "no plan: {error}"),
            },
        };

        let batch = carrying.compaction.next(&reader, carry.bytes);
        carrying.stuck |= !batch.unreadable.is_empty();
        self.write(&carry.aimed_at(&batch.moves));

        let writes_fail = self.faults().write_fails_after.is_some() || self.killing;
        let sequences = |reader: &EngineReader<SimDisk>| {
            let of = |op: &WriteOp| reader.locate(&op.key()).map(|place| place.sequence);
            batch.moves.iter().map(of).collect::<Vec<_>>()
        };
        let before = sequences(&reader);
        let answers = self.engine().write_batch(&batch.moves);
        assert!(before == sequences(&reader), "ENG-SEQ: a move changes a sequence");

        let mut failed = false;
        for answer in &answers {
            match answer {
                Ok(WriteOutcome::Moved) => self.count("moved"),
                Ok(WriteOutcome::Outdated) => self.count("outdated"),
                Ok(other) => panic!("unexpected move result: {other:?}"),
                Err(WriteError::Io(error)) => {
                    assert!(writes_fail, "DSK-1: a move failed without cause: {error}")
                }
                Err(WriteError::Full) => {
                    assert!(
                        self.may_be_full || writes_fail,
                        "DSK-1: an empty disk is reported as full"
                    )
                }
                Err(WriteError::ReadOnly(_)) => {
                    assert!(self.killing || self.engine().read_only_reason().is_some())
                }
            }
            failed |= answer.is_err();
        }
        self.moves_in_doubt |= failed;

        let done = carrying.compaction.bytes_left() == 0 && !carrying.stuck;
        if (done || carry.retires_early) && !failed {
            self.retire(&mut carrying, done);
        } else if !failed && carrying.compaction.bytes_left() > 0 {
            self.carrying = Some(carrying);
        } else if carrying.stuck {
            self.skip.insert(carrying.compaction.superblock());
        }

        if !self.killing {
            self.check_all();
        }
    }

    pub(super) fn retire(&mut self, carrying: &mut RunningCompaction, done: bool) {
        match self.engine().retire(&carrying.compaction) {
            Ok(_) => self.count("retired"),
            Err(RetireError::InUse { live_chunks, tombstones }) => {
                assert!(!done, "{live_chunks} chunks and {tombstones} tombstones were not moved");
                self.count("not yet retired");
            }
            Err(RetireError::Write(error)) => {
                let refused = self.killing || self.engine().read_only_reason().is_some();
                assert!(refused, "DSK-1: not retired without cause: {error}");
            }
        }
    }

    /// Compacts until no further compaction is worthwhile or possible.
    pub(super) fn compact_all(&mut self) {
        let carry = CompactionStep { bytes: 1 << 20, between: vec![], retires_early: false };
        for _ in 0..100 {
            let reader = self.engine().reader();
            if self.carrying.is_none()
                && !matches!(Compaction::plan(&reader, GARBAGE_PERCENT, &self.skip), Ok(Some(_)))
            {
                return;
            }
            let before = self.engine().reader().stats();
            self.compact(&carry);
            let after = self.engine().reader().stats();
            if (before.retired_superblocks, before.moved_bytes)
                == (after.retired_superblocks, after.moved_bytes)
            {
                return;
            }
        }
        panic!("ENG-SPACE: compaction does not terminate");
    }
}
