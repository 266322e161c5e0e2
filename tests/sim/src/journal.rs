//! The metadata journal of a lone node: the real writer and the real replay, on a disk of its own.
//!
//! It is written only when somebody waits for it, which is the latest moment that the daemon allows.

use std::io;

use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    id::{ClusterId, NodeId},
};
use vsd_core_cluster::cluster::MetaState;
use vsd_core_cluster::journal::{
    format::{JournalEntry, JournalOwner, NodeContext, Row},
    position::LogPosition,
    reader::{JournalFile, ScanDepth, list_generations},
    replay::{Replay, ReplayTarget},
    urgency::is_urgent_in,
    writer::{JournalSource, JournalWriter},
};
use vsd_core_engine::{storage::cipher::KeyRing, testing::disk::SimDisk};
use vsd_core_state::meta::{KvStore, MemKvStore, Txn, apply::apply};

use crate::{log::Log, random::Stream, replica::Replica};

/// How many of a thousand writes fail.
const FAILURE_PERMILLE: u64 = 250;

#[derive(Debug)]
pub(crate) struct Journal {
    disk: SimDisk,
    writer: JournalWriter<SimDisk>,
    /// The index up to which a write has succeeded.
    durable: u64,
    has_failed: bool,
    rng: Stream,
}

impl Journal {
    /// Goes on with whatever a crash or a power cut has left on the disk.
    pub(crate) fn open(disk: SimDisk, node: NodeId, mut rng: Stream) -> Self {
        let owner = JournalOwner { cluster: ClusterId::from_random([0; 16]), node };
        let mut writer = JournalWriter::new(disk.clone(), owner, KeyRing::default(), rng.bytes());
        disk.clear_faults();
        writer.resume().expect("a disk without faults can be read");
        Self { disk, writer, durable: 0, has_failed: false, rng }
    }

    /// Writes the journal if the replica has an urgent entry that it does not.
    pub(crate) fn flush_urgent(&mut self, replica: &Replica, log: &Log) -> Result<(), Failure> {
        let mut waiting =
            (self.durable + 1..=replica.applied()).filter_map(|index| log.entry(index));
        let state = replica.snapshot();
        if waiting.any(|entry| is_urgent_in(&state.view(), &entry.command)) {
            self.flush(replica, log)
        } else {
            Ok(())
        }
    }

    /// Writes all that the replica has applied. The disk fails now and then, but not twice in a row.
    pub(crate) fn flush(&mut self, replica: &Replica, log: &Log) -> Result<(), Failure> {
        self.has_failed = !self.has_failed && self.rng.permille(FAILURE_PERMILLE);
        self.disk.with_faults(|faults| faults.write_fails_after = self.has_failed.then_some(0));

        let written = self.writer.write(&Source { replica, log }, &NodeContext::default());
        written.map_err(|error| Failure::new(ErrorCode::DataDir, error.to_string()))?;
        self.durable = replica.applied();
        Ok(())
    }

    /// Returns the state that a recovery would build if the node lost its metadata now.
    pub(crate) fn recover(&self) -> Option<(MemKvStore, LogPosition)> {
        let scan = |generation| {
            JournalFile::scan(&self.disk, generation, &KeyRing::default(), ScanDepth::SkipRows).ok()
        };
        let files: Vec<_> =
            list_generations(&self.disk).ok()?.into_iter().filter_map(scan).collect();
        let located: Vec<_> = files.iter().map(|file| (&self.disk, file)).collect();

        let replay = Replay::longest(&located)?;
        let mut recovered = Recovered::default();
        replay.run(&mut recovered).ok()?;
        Some((recovered.0, replay.last))
    }
}

pub(crate) fn position_at(log: &Log, index: u64) -> LogPosition {
    LogPosition {
        incarnation: 0,
        index,
        wall_ms: log.entry(index).map_or(0, |entry| entry.wall_ms),
    }
}

struct Source<'a> {
    replica: &'a Replica,
    log: &'a Log,
}

impl JournalSource for Source<'_> {
    fn position(&self) -> LogPosition {
        position_at(self.log, self.replica.applied())
    }

    fn tables(&self) -> &dyn KvStore {
        &**self.replica.tables()
    }

    fn entries_after(&self, after: LogPosition) -> Vec<JournalEntry> {
        let encode = |index: u64| {
            let entry = self.log.entry(index)?;
            Some(JournalEntry {
                wall_ms: entry.wall_ms,
                bytes: codec::encode(&(index, &*entry)).into(),
            })
        };
        (after.index + 1..=self.replica.applied()).map_while(encode).collect()
    }
}

#[derive(Default)]
struct Recovered(MemKvStore);

impl ReplayTarget for Recovered {
    fn put_rows(&mut self, rows: Vec<Row>) -> io::Result<()> {
        self.0.write(rows.into_iter().map(|(key, value)| (key.to_vec(), Some(value.to_vec()))));
        Ok(())
    }

    fn apply(&mut self, entries: &[JournalEntry]) -> io::Result<()> {
        for encoded in entries {
            let (index, entry) = codec::decode(&encoded.bytes).map_err(io::Error::other)?;
            let mut txn = Txn::new(&self.0);
            apply(&mut txn, index, &entry).map_err(io::Error::other)?;
            let writes = txn.into_writes();
            self.0.write(writes);
        }
        Ok(())
    }
}
