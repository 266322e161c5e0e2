//! One chunk directory as a place for the journal, and the choice among several.

use std::{
    io::{self, ErrorKind},
    sync::Arc,
    time::{Duration, Instant},
};

use tokio::{sync::Mutex, task::spawn_blocking, time::timeout};
use vs_core::unit::millis;
use vs_wire::v1;
use vsd_base::system::wall_ms;
use vsd_core_cluster::journal::{
    format::{JournalOwner, NodeContext},
    position::LogPosition,
    writer::{JournalWriter, ReadBack},
};
use vsd_core_engine::{copies::dirs::DiskId, storage::cipher::KeyRing};
use vsd_meta::service::journal::CommittedMetadata;
use vsd_store::storage::{
    directory::Directory, disk::RealDisk, identity::IDENTITY, topology::DirPlace,
};

use super::stamp;

/// How long the other directories wait for this one. It is longer than a disk takes to spin up.
const CALL_TIMEOUT: Duration = Duration::from_secs(30);
/// How often the journal is read back, so that rot is found while the metadata can replace it.
const VERIFY_INTERVAL: Duration = Duration::from_secs(86_400);
/// For how long a directory that has failed is used only if no other works.
const FAILURE_BACKOFF: Duration = Duration::from_secs(60);

/// The journal's part of one chunk directory.
pub(super) struct Holder {
    pub(super) dir: Arc<Directory>,
    pub(super) place: DirPlace,
    /// The lock is held during a call on the disk, which may outlast its timeout.
    writer: Arc<Mutex<JournalWriter<RealDisk>>>,
    /// The length of its journal files.
    pub(super) stored_bytes: u64,
    /// When the journal was last read back. `None` makes the next write do so.
    verified_at: Option<Instant>,
    /// Whether a write has succeeded since the start. Damage before that may be a torn write.
    has_written: bool,
    /// Whether damage was found after that.
    has_rotted: bool,
    has_current_twin: bool,
    /// Why and when the last write failed, if it did.
    pub(super) failure: Option<(io::Error, Instant)>,
    /// The bytes of chunks that the directory had taken when it last recorded a position.
    stamped_at_bytes: u64,
    /// Whether the directory has a stamp of an earlier run. After a rejoin, the stamp may belong to
    /// another history.
    has_old_stamp: bool,
}

impl Holder {
    pub(super) async fn open(
        dir: &Arc<Directory>,
        place: &DirPlace,
        owner: JournalOwner,
        keys: KeyRing,
    ) -> Self {
        let writer =
            JournalWriter::new(RealDisk::new(dir.path(), None), owner, keys, rand::random());
        let mut holder = Self {
            dir: dir.clone(),
            place: place.clone(),
            writer: Arc::new(Mutex::new(writer)),
            stored_bytes: 0,
            verified_at: None,
            has_written: false,
            has_rotted: false,
            has_current_twin: false,
            failure: None,
            stamped_at_bytes: dir.stats().written_bytes,
            has_old_stamp: stamp::read(dir.path()).is_some(),
        };

        // A directory that cannot be listed reports that with its first write.
        holder.stored_bytes = holder.call(JournalWriter::measure).await.unwrap_or(0);
        holder
    }

    /// Keeps the present journal files, since they could not be archived.
    pub(super) async fn spare_existing(&self) {
        // No file is removed from a directory that cannot be listed.
        let _ = self.call(JournalWriter::spare_existing).await;
    }

    pub(super) fn takes_writes(&self) -> bool {
        self.dir.stats().read_only_reason.is_none()
    }

    pub(super) fn candidate(&self) -> Candidate {
        let failed_at = self.failure.as_ref().map(|(_, at)| *at);
        Candidate {
            takes_writes: self.takes_writes(),
            has_failed: failed_at.is_some_and(|at| at.elapsed() < FAILURE_BACKOFF),
            has_journal: self.stored_bytes > 0,
            device: self.dir.device(),
            disk: self.place.disk,
            is_draining: self.place.is_draining,
        }
    }

    /// Brings the journal up to date. [`Self::failure`] has the outcome.
    pub(super) async fn write(&mut self, source: Arc<CommittedMetadata>, context: NodeContext) {
        let chunk_bytes = self.dir.stats().written_bytes;
        let verifies = self.verified_at.is_none_or(|at| at.elapsed() >= VERIFY_INTERVAL);
        if verifies {
            self.verified_at = Some(Instant::now());
        }

        let written = self.call(move |writer| {
            let found = if verifies { writer.resume()? } else { ReadBack::Intact };
            writer.write(&*source, &context)?;
            Ok((found, writer.stored_bytes(), writer.has_current_twin()))
        });
        match written.await {
            Ok((found, stored_bytes, has_current_twin)) => {
                if found == ReadBack::Damaged && self.has_written && self.failure.is_none() {
                    let path = self.dir.path().display();
                    tracing::warn!(%path, "the metadata journal was damaged, and was rewritten");
                    self.has_rotted = true;
                }
                if verifies && self.has_written {
                    // The disk is awake, so this is the time for its daily read.
                    self.dir.check_disk_soon();
                }

                self.has_written = true;
                self.has_current_twin = has_current_twin;
                self.stored_bytes = stored_bytes;
                self.stamped_at_bytes = chunk_bytes;
                self.failure = None;
            }
            Err(error) => {
                if self.failure.is_none() {
                    self.warn(&error, "write the metadata journal");
                }
                self.failure = Some((error, Instant::now()));
            }
        }
    }

    /// Replaces the generations that begin before this log index.
    pub(super) async fn erase_before(
        &mut self,
        index: u64,
        source: Arc<CommittedMetadata>,
        context: NodeContext,
    ) -> io::Result<()> {
        let erase = move |writer: &mut JournalWriter<RealDisk>| {
            writer.erase_before(index, &*source, &context).map(|()| writer.stored_bytes())
        };
        self.stored_bytes = self.call(erase).await?;
        Ok(())
    }

    /// Removes a journal that has ended, and so is never renewed.
    pub(super) async fn erase(&mut self) -> io::Result<()> {
        self.call(JournalWriter::remove).await?;
        self.stored_bytes = 0;
        Ok(())
    }

    pub(super) fn read_back_next_time(&mut self) {
        self.verified_at = None;
    }

    /// Adds what is known of the files in a directory that has taken the last write.
    pub(super) fn add_findings_to(&self, report: &mut v1::JournalReport) {
        let path = self.dir.path().display().to_string();
        if self.has_rotted {
            report.repaired_dirs.push(path.clone());
        }
        if !self.has_current_twin {
            report.dirs_without_twin.push(path);
        }

        let age = self.verified_at.map_or(VERIFY_INTERVAL, |at| at.elapsed());
        let read_back_ms = wall_ms().saturating_sub(millis(age));
        report.read_back_ms = Some(report.read_back_ms.unwrap_or(u64::MAX).min(read_back_ms));
    }

    /// Records the position if chunks were written or deleted here since the last one, since the
    /// disk is awake then. It also replaces the stamp of an earlier run.
    pub(super) async fn stamp(&mut self, position: LogPosition) {
        let chunk_bytes = self.dir.stats().written_bytes;
        let is_due = self.has_old_stamp || chunk_bytes != self.stamped_at_bytes;
        if !is_due || !self.takes_writes() {
            return;
        }

        self.has_old_stamp = false;
        self.stamped_at_bytes = chunk_bytes;
        let path = self.dir.path().to_owned();
        let written = self.call(move |_| {
            // The mount point of a disk that has gone must stay empty.
            path.join(IDENTITY).metadata()?;
            stamp::write(&path, position)
        });
        if let Err(error) = written.await {
            self.warn(&error, "record the position of the log");
        }
    }

    /// Completes the journal if there is one, and marks it as ended.
    pub(super) async fn end(&mut self, source: Arc<CommittedMetadata>, context: NodeContext) {
        if self.stored_bytes > 0 && self.takes_writes() {
            let ended = self.call(move |writer| writer.end(&*source, &context)).await;
            ended.unwrap_or_else(|error| self.warn(&error, "end the metadata journal"));
        }
    }

    /// Removes a journal that other directories have taken over.
    pub(super) async fn remove(&mut self) {
        if std::mem::take(&mut self.stored_bytes) > 0 && self.takes_writes() {
            let removed = self.call(JournalWriter::remove).await;
            removed
                .unwrap_or_else(|error| self.warn(&error, "remove an outdated metadata journal"));
        }
    }

    /// Runs work on the disk. A disk that hangs costs one timeout, and then fails at once.
    async fn call<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut JournalWriter<RealDisk>) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let timed_out = || io::Error::new(ErrorKind::TimedOut, "disk operation timed out");
        let mut writer = self.writer.clone().try_lock_owned().map_err(|_| timed_out())?;
        let done = timeout(CALL_TIMEOUT, spawn_blocking(move || work(&mut writer))).await;
        done.map_err(|_| timed_out())?.map_err(io::Error::other)?
    }

    /// Logs a failed call, and has the disk checked.
    fn warn(&self, error: &io::Error, what: &str) {
        tracing::warn!(path = %self.dir.path().display(), %error, "cannot {what}");
        self.dir.check_disk_soon();
    }
}

/// What decides whether a directory gets the journal.
#[derive(Clone, Copy, Debug)]
pub(super) struct Candidate {
    takes_writes: bool,
    has_failed: bool,
    has_journal: bool,
    /// The device id of the directory's file system.
    device: Option<u64>,
    disk: DiskId,
    pub(super) is_draining: bool,
}

/// Chooses two directories on different disks where there are such, and prefers those apart from
/// the metadata. Among equals the journal stays where it is. Returns their indexes.
///
/// A draining directory gets the journal if no other works, or if it is the only second disk of a
/// mirror.
pub(super) fn choose(
    candidates: &[Candidate],
    metadata_device: Option<u64>,
    is_mirror: bool,
) -> Vec<usize> {
    let mut usable: Vec<_> =
        candidates.iter().enumerate().filter(|(_, it)| it.takes_writes).collect();
    if usable.iter().all(|(_, it)| it.has_failed) {
        return usable.into_iter().map(|(index, _)| index).collect();
    }

    usable.retain(|(_, it)| !it.has_failed);
    usable.sort_by_key(|(_, it)| (it.is_draining, it.device == metadata_device, !it.has_journal));
    let (first, first_candidate) = usable.remove(0);
    usable.retain(|(_, it)| !it.is_draining || (is_mirror && it.disk != first_candidate.disk));
    let second = usable.into_iter().min_by_key(|(_, it)| it.disk == first_candidate.disk);
    std::iter::once(first).chain(second.map(|(index, _)| index)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SYSTEM: u64 = 0;

    fn on(device: u64) -> Candidate {
        Candidate {
            takes_writes: true,
            has_failed: false,
            has_journal: false,
            device: Some(device),
            disk: DiskId(device.try_into().expect("it is small")),
            is_draining: false,
        }
    }

    #[test]
    fn the_journal_goes_to_two_devices_apart_from_the_metadata() {
        assert_eq!(choose(&[on(SYSTEM), on(1), on(1), on(2)], Some(SYSTEM), false), [1, 3]);
    }

    #[test]
    fn a_single_disk_gets_the_journal_too() {
        assert_eq!(choose(&[on(SYSTEM)], Some(SYSTEM), false), [0]);
    }

    #[test]
    fn the_journal_leaves_a_disk_that_is_drained() {
        let draining = Candidate { is_draining: true, has_journal: true, ..on(1) };
        assert_eq!(choose(&[draining, on(2), on(3)], Some(SYSTEM), false), [1, 2]);
        assert_eq!(choose(&[draining, on(2)], Some(SYSTEM), false), [1]);
    }

    #[test]
    fn a_mirror_keeps_the_journal_on_a_draining_disk_while_no_other_disk_can() {
        let draining = Candidate { is_draining: true, has_journal: true, ..on(1) };
        let dead = Candidate { takes_writes: false, ..on(3) };
        assert_eq!(choose(&[draining, on(2), dead], Some(SYSTEM), true), [1, 0]);
        assert_eq!(choose(&[draining, on(2), on(2)], Some(SYSTEM), true), [1, 0]);
        assert_eq!(choose(&[draining, on(2), on(3)], Some(SYSTEM), true), [1, 2]);
    }

    #[test]
    fn the_journal_stays_where_it_is() {
        let holding = |device| Candidate { has_journal: true, ..on(device) };
        assert_eq!(choose(&[on(1), holding(2), holding(3)], Some(SYSTEM), false), [1, 2]);
    }

    #[test]
    fn a_directory_that_has_failed_is_the_last_resort() {
        let failed = Candidate { has_failed: true, has_journal: true, ..on(1) };
        let read_only = Candidate { takes_writes: false, ..on(2) };
        assert_eq!(choose(&[failed, read_only, on(3)], Some(SYSTEM), false), [2]);
        assert_eq!(choose(&[failed, read_only], Some(SYSTEM), false), [0]);
    }
}
