//! The task that writes the metadata journal of a running node.
//!
//! It follows the applied log. It writes when an entry is urgent, when garbage collection needs all
//! entries, or when lazy entries have waited long enough. Entries that arrive during a write share
//! the next one. Writing from inside Raft was rejected, because a disk that spins up would then time
//! out every proposal.
//!
//! Invariant (JRN-1, JRN-2): progress is published only after a directory has synced the entries.

use std::{
    fs, io,
    os::unix::fs::MetadataExt,
    sync::Arc,
    time::{Duration, Instant},
};

use futures::future::join_all;
use tokio::{task::JoinHandle, time::timeout};
use tokio_util::sync::CancellationToken;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::{config::Config, metrics::Metrics, poll::BEAT, supervisor::TaskEnd};
use vsd_core_cluster::journal::{
    format::{JournalOwner, NodeContext},
    writer::{JournalSource, is_disk_full},
};
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_meta::{
    Meta,
    service::{
        journal::CommittedMetadata,
        journal_barrier::{JournalMark, JournalProgress},
    },
};
use vsd_store::storage::{dir_set::DirSet, store::ChunkStore};

use super::{
    given_up::keeper::GivenUpKeeper,
    holder::{Holder, choose},
    key_files::{self, KeyFiles},
};

/// The number of directories that hold the journal, if the node has that many.
const COPIES: usize = 2;
/// How long lazy entries wait while the disks are awake, and while they may sleep.
const LAZY_DELAY_AWAKE: Duration = Duration::from_secs(300);
const LAZY_DELAY_MAX: Duration = Duration::from_secs(86_400);
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// How long the last write may delay the end of the daemon.
const STOP_TIMEOUT: Duration = Duration::from_secs(3);

/// The handle of the task.
#[derive(Debug)]
pub struct JournalKeeper {
    stop: CancellationToken,
    task: JoinHandle<()>,
}

impl JournalKeeper {
    /// Starts the task. `key_files` are those that the journal has saved so far.
    pub fn start(
        config: &Config,
        meta: Meta,
        store: Arc<ChunkStore>,
        keys: KeyRing,
        key_files: KeyFiles,
        given_up: Arc<GivenUpKeeper>,
    ) -> Self {
        let stop = CancellationToken::new();
        let stopped = stop.clone();
        let supervisor = meta.supervisor().clone();
        let task = KeeperTask {
            config: config.clone(),
            meta,
            dirs: store.dirs(),
            store,
            keys,
            given_up,
            holders: Vec::new(),
            writable: Vec::new(),
            context: NodeContext { key_files, config: String::new(), is_sole_voter: false },
            progress: JournalProgress::default(),
            written_at: None,
            is_ended: false,
        };
        let task =
            tokio::spawn(supervisor.vital("journal", async move { task.run(&stopped).await }));
        Self { stop, task }
    }

    /// Writes the entries that still wait, and ends the task.
    pub async fn stop(mut self) {
        self.stop.cancel();
        if timeout(STOP_TIMEOUT, &mut self.task).await.is_err() {
            self.task.abort();
            tracing::warn!("the metadata journal will be completed at the next start");
        }
    }
}

struct KeeperTask {
    config: Config,
    meta: Meta,
    store: Arc<ChunkStore>,
    keys: KeyRing,
    given_up: Arc<GivenUpKeeper>,
    /// The directories that `holders` were made for.
    dirs: Arc<DirSet>,
    holders: Vec<Holder>,
    /// Whether each holder took writes before the last round.
    writable: Vec<bool>,
    context: NodeContext,
    progress: JournalProgress,
    /// When the journal was last written. `None` if the next round has to write it.
    written_at: Option<Instant>,
    is_ended: bool,
}

impl KeeperTask {
    async fn run(mut self, stop: &CancellationToken) -> TaskEnd {
        let mut applied = self.meta.watch_applied();
        let mut demand = self.meta.journal_barrier().demand.subscribe();
        let mut read_backs = self.meta.journal_barrier().read_back_requests.subscribe();
        let mut erasures = self.meta.journal_barrier().erasure_requests.subscribe();
        self.follow_dirs().await;
        loop {
            if self.dirs.is_superseded() {
                self.follow_dirs().await;
            }
            self.follow_writability();

            let is_last = stop.is_cancelled();
            let demanded = if is_last { u64::MAX } else { *demand.borrow_and_update() };
            applied.mark_unchanged();

            let read_back_number = *read_backs.borrow_and_update();
            if read_back_number > self.progress.read_backs {
                self.holders.iter_mut().for_each(Holder::read_back_next_time);
                self.written_at = None;
            }

            self.progress.failure = self.round(demanded).await.err();
            self.progress.read_backs = read_back_number;

            let erasure = *erasures.borrow_and_update();
            if erasure.number > self.progress.erasures {
                self.progress.erasure_failure = self.erase_before(erasure.index).await.err();
                self.progress.erasures = erasure.number;
            }
            self.meta.journal_barrier().progress.send_replace(self.progress.clone());
            if is_last {
                return TaskEnd::Finished;
            }

            // A node without a journal does not wake for each entry, unless it is the only voter.
            let has_failed = self.progress.failure.is_some();
            let follows_log =
                !has_failed && (self.meta.keeps_journal() || self.meta.is_only_voter());
            tokio::select! {
                _ = applied.changed(), if follows_log => {}
                _ = demand.changed(), if follows_log => {}
                _ = read_backs.changed() => {}
                _ = erasures.changed() => {}
                () = self.dirs.wait_until_superseded() => {}
                () = self.meta.poller().sleep(if has_failed { RETRY_DELAY } else { BEAT }) => {}
                () = stop.cancelled() => {}
            }
        }
    }

    /// Takes over the store's present directories, and has the next round record them in the journal.
    async fn follow_dirs(&mut self) {
        self.dirs = self.store.dirs();
        self.config.storage = self.dirs.storage().clone();
        self.context.config = self.config.to_string();
        self.written_at = None;
        self.is_ended = false;

        let owner = JournalOwner { cluster: self.meta.cluster_id(), node: self.meta.node() };
        let mut earlier = std::mem::take(&mut self.holders);
        let mut opening = Vec::new();
        for (dir, place) in self.dirs.placed() {
            let known = earlier.iter().position(|holder| Arc::ptr_eq(&holder.dir, dir));
            match known {
                Some(at) => {
                    let mut holder = earlier.remove(at);
                    holder.place = place.clone();
                    self.holders.push(holder);
                }
                None => opening.push(Holder::open(dir, place, owner, self.keys.clone())),
            }
        }

        let unarchived = self.given_up.unarchived_dirs();
        for holder in join_all(opening).await {
            if unarchived.contains(holder.dir.path()) {
                holder.spare_existing().await;
            }
            self.holders.push(holder);
        }
    }

    /// Schedules a write of the journal if a directory has failed or returned. Otherwise the
    /// journal would have only one current copy until the next change of the metadata.
    fn follow_writability(&mut self) {
        let writable: Vec<_> = self.holders.iter().map(Holder::takes_writes).collect();
        if writable != self.writable {
            self.writable = writable;
            self.written_at = None;
        }
    }

    /// Writes whatever is due. `demanded` is the index up to which all entries are needed.
    async fn round(&mut self, demanded: u64) -> Result<(), Failure> {
        self.meta.check_journal_may_change()?;

        // In this order, a node that gets the vote in between is not taken for one without a journal.
        let is_only_voter = self.meta.is_only_voter();
        let keeps_journal = self.meta.keeps_journal();
        let source = Arc::new(self.meta.committed()?);
        let position = source.position();

        if keeps_journal {
            self.is_ended = false;
        } else if !self.is_ended {
            self.end(&source).await;
        }
        if !keeps_journal && !is_only_voter {
            // This releases those who began to wait while there was a journal.
            self.progress.durable = JournalMark::all_until(position.index);
            self.written_at = None;
            return Ok(());
        }

        if !self.is_due(&source, demanded) {
            self.progress.durable.urgent = position.index;
            if let Some(report) = &mut self.progress.report {
                report.is_optional = !self.meta.waits_for_journal();
            }
            return Ok(());
        }

        self.written_at = None;
        if keeps_journal {
            self.write(&source).await?;
        }
        // No stamp may be ahead of the journal, or a recovery would report a loss.
        join_all(self.holders.iter_mut().map(|holder| holder.stamp(position))).await;
        self.progress.durable = JournalMark::all_until(position.index);
        self.written_at = Some(Instant::now());
        Ok(())
    }

    /// Rewrites the journal in every directory that has one, so that it begins at this log index or later.
    async fn erase_before(&mut self, index: u64) -> Result<(), Failure> {
        self.meta.check_journal_may_change()?;
        let source = Arc::new(self.meta.committed()?);

        let mut failure = None;
        for holder in self.holders.iter_mut().filter(|holder| holder.stored_bytes > 0) {
            let erased = if !holder.takes_writes() {
                Err(io::ErrorKind::ReadOnlyFilesystem.into())
            } else if self.is_ended {
                holder.erase().await
            } else {
                holder.erase_before(index, source.clone(), self.context.clone()).await
            };
            if let Err(error) = erased {
                let what = format!(
                    "cannot rewrite the metadata journal in {}",
                    holder.dir.path().display()
                );
                failure = Some(Failure::new(ErrorCode::DataDir, what).because(error));
            }
        }
        failure.map_or(Ok(()), Err)
    }

    fn is_due(&self, source: &CommittedMetadata, demanded: u64) -> bool {
        let Some(written_at) = self.written_at else { return true };
        let durable = self.progress.durable;
        if durable.all >= source.position().index {
            return false;
        }

        let mut in_use = self.holders.iter().filter(|holder| holder.stored_bytes > 0);
        let may_sleep = in_use.any(|holder| holder.dir.may_sleep());
        let lazy_delay = if may_sleep { LAZY_DELAY_MAX } else { LAZY_DELAY_AWAKE };

        demanded > durable.all
            || written_at.elapsed() >= lazy_delay
            || source.has_urgent_entry_after(durable.urgent)
    }

    /// Writes to the chosen directories. When one of them fails, the next one takes its place.
    async fn write(&mut self, source: &Arc<CommittedMetadata>) -> Result<(), Failure> {
        self.refresh_context();
        let metadata_device = fs::metadata(&self.config.node.data_dir).ok().map(|dir| dir.dev());

        let mut tried = Vec::new();
        loop {
            let candidates: Vec<_> = self.holders.iter().map(Holder::candidate).collect();
            let mut chosen = choose(&candidates, metadata_device, self.dirs.storage().copies == 2);
            chosen.retain(|index| !tried.contains(index));
            if chosen.is_empty() {
                break;
            }

            let holders = self.holders.iter_mut().enumerate().filter(|(at, _)| chosen.contains(at));
            join_all(holders.map(|(_, it)| it.write(source.clone(), self.context.clone()))).await;
            tried.extend(chosen);
        }

        let mut written = tried;
        written.retain(|index| self.holders[*index].failure.is_none());
        if !written.is_empty() {
            let others =
                self.holders.iter_mut().enumerate().filter(|(at, _)| !written.contains(at));
            let unneeded =
                others.filter(|(_, it)| written.len() >= COPIES || it.candidate().is_draining);
            join_all(unneeded.map(|(_, holder)| holder.remove())).await;
        }

        let report = self.report(&written);
        let outcome = if written.is_empty() { Err(self.failure(&report)) } else { Ok(()) };
        self.progress.report = Some(report);
        outcome
    }

    async fn end(&mut self, source: &Arc<CommittedMetadata>) {
        self.refresh_context();
        let holders = self.holders.iter_mut();
        join_all(holders.map(|holder| holder.end(source.clone(), self.context.clone()))).await;
        self.is_ended = true;
        self.progress.report = None;
    }

    fn refresh_context(&mut self) {
        key_files::refresh(&mut self.context.key_files, &self.config.node.data_dir);
        self.context.is_sole_voter = self.meta.is_only_voter();
    }

    fn report(&self, written: &[usize]) -> v1::JournalReport {
        let mut report =
            v1::JournalReport { is_optional: !self.meta.waits_for_journal(), ..Default::default() };
        for (index, holder) in self.holders.iter().enumerate() {
            let path = holder.dir.path().display();
            report.bytes += holder.stored_bytes;
            if written.contains(&index) {
                report.dirs.push(path.to_string());
                holder.add_findings_to(&mut report);
            } else if written.len() < COPIES
                && !(holder.place.is_draining && holder.failure.is_none() && holder.takes_writes())
            {
                let why = holder.failure.as_ref().map(|(error, _)| error.to_string());
                report.faults.push(format!("{path}: {}", why.as_deref().unwrap_or("not writable")));
            }
        }
        report
    }

    fn failure(&self, report: &v1::JournalReport) -> Failure {
        let mut errors = self.holders.iter().filter_map(|holder| holder.failure.as_ref());
        let (code, hint) = if errors.any(|(error, _)| is_disk_full(error)) {
            (ErrorCode::NoSpace, "free some space, for example with `vsctl video purge ID`")
        } else {
            (ErrorCode::DataDir, "run `vsctl doctor` to check the disks")
        };
        let failure = Failure::new(code, "cannot write the metadata journal").hint(hint);
        report.faults.iter().fold(failure, Failure::because)
    }
}

/// Adds the metrics of this node's journal to `to`.
pub fn journal_metrics(meta: &Meta, to: &mut Metrics) {
    let report = meta.journal_report();
    let is_failing = report.as_ref().is_some_and(|report| report.dirs.is_empty());
    let report = report.unwrap_or_default();

    to.total(
        "journal_copies",
        "Directories with a current metadata journal.",
        report.dirs.len() as u64,
    );
    to.total("journal_bytes", "Size of the metadata journal files.", report.bytes);
    to.total(
        "journal_failing",
        "1 while the metadata journal cannot be written to any directory.",
        u64::from(is_failing),
    );
}
