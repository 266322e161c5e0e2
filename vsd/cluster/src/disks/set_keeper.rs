//! The tasks that count copies for `vsctl status`, run the reconciler, and search a mirror for damage, on one set
//! of directories.
//!
//! They are separate so that a disk which hangs in a rebuild does not freeze the report on it. All
//! compare counters in memory to learn that nothing has changed, so idle disks sleep.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex, MutexGuard},
    time::{Duration, Instant},
};

use futures::future::join_all;
use tokio::{
    task::{block_in_place, spawn_blocking},
    time::{sleep, timeout},
};
use vs_core::{
    backoff::Backoff,
    id::{AssetId, DirId},
    sync::lock,
};
use vs_wire::v1;
use vsd_base::system::local_ms;
use vsd_core_engine::{
    copies::{
        census::Census,
        dirs::{Copies, LocalDirs},
        reconcile::{Pass, Permissions},
    },
    storage::directories::WritePreference,
};
use vsd_core_state::meta::table::SettingName;
use vsd_meta::Meta;
use vsd_store::storage::{dir_set::DirSet, store::ChunkStore};

use super::{
    damage_search,
    dir_notes::{DirNotes, Drain},
    report::{DrainProgress, VideoCounts, describe, reliable_dirs},
};

const COUNT_INTERVAL: Duration = Duration::from_secs(1);
/// After a count, so many times as long passes before the next one.
const IDLE_PER_COUNT: u32 = 20;
const IDLE_MAX: Duration = Duration::from_secs(60);
const DIR_UPDATE_WAIT: Duration = Duration::from_secs(5);
/// How long a pass that had work waits for the next one at most. The wait doubles up to this.
const RETRY_DELAY_MAX: Duration = Duration::from_secs(86_400);

/// Counts and restores the copies in one set of directories.
#[derive(Debug)]
pub(super) struct SetKeeper {
    meta: Meta,
    store: Arc<ChunkStore>,
    pub(super) dirs: Arc<DirSet>,
    census: Mutex<Census>,
    /// `None` until the first count has ended.
    counts: Mutex<Option<VideoCounts>>,
    drain: Mutex<DrainProgress>,
    /// The state of the directories that `counts` and `drain` hold for.
    counted_dirs: Mutex<Vec<DirChanges>>,
    /// The state of the directories before the last pass that has ended.
    reconciled_dirs: Mutex<Vec<DirChanges>>,
    notes: Mutex<Vec<DirNotes>>,
    /// The directories in which a call of `update_dir` has not returned yet.
    updating_dirs: Mutex<BTreeSet<usize>>,
}

/// What of one directory can give the reconciler work.
#[derive(Clone, Debug, PartialEq, Eq)]
struct DirChanges {
    written_bytes: u64,
    damaged: u64,
    suspect_causes: usize,
    preference: WritePreference,
    is_lost: bool,
}

impl SetKeeper {
    pub(super) fn new(meta: Meta, store: Arc<ChunkStore>, dirs: Arc<DirSet>) -> Arc<Self> {
        let notes = Mutex::new(dirs.iter().map(|dir| DirNotes::of(dir)).collect());
        Arc::new(Self {
            meta,
            store,
            dirs,
            census: Mutex::default(),
            counts: Mutex::default(),
            drain: Mutex::default(),
            counted_dirs: Mutex::default(),
            reconciled_dirs: Mutex::default(),
            notes,
            updating_dirs: Mutex::default(),
        })
    }

    /// Describes the disks, without a call on any.
    pub(super) fn report(&self) -> v1::DisksReport {
        let notes = lock(&self.notes).clone();
        let counts = lock(&self.counts).clone();
        let mut report = describe(&self.store, &self.dirs, &notes, counts.as_ref());

        // Whoever sorts chunks onto SSDs has chosen single copies that are spread over the disks.
        if !self.dirs.storage().ssd_dirs.is_empty() {
            report.copies = Some(1);
            report.scattered_videos = 0;
        }
        report
    }

    /// Lists the assets that this node would lose with the disk of a directory. This blocks.
    pub(super) fn assets_only_on(&self, dir: DirId) -> Option<Vec<AssetId>> {
        let dir = self.dirs.iter().position(|open| open.id() == dir)?;
        let census = self.current_census();
        let sole = census.assets().filter(|(_, copies)| copies.sole_dirs.contains(&dir));
        Some(sole.map(|(asset, _)| asset).collect())
    }

    /// Whether the counts are current, and the reconciler has found nothing more that it can do.
    pub(super) fn is_idle(&self) -> bool {
        let dirs = self.changes();
        *lock(&self.counted_dirs) == dirs
            && (dirs.len() < 2 || *lock(&self.reconciled_dirs) == dirs)
    }

    pub(super) fn drain_progress(&self) -> DrainProgress {
        let is_current = *lock(&self.counted_dirs) == self.changes();
        if is_current { *lock(&self.drain) } else { DrainProgress::Copying }
    }

    /// Counts again whenever chunks or videos have changed. It runs for ever.
    pub(super) async fn keep_counting(self: Arc<Self>) {
        let mut assets = BTreeMap::new();
        let mut counted_dirs = Vec::new();
        let mut counted_entry = None;
        loop {
            let began = Instant::now();
            let reliable_dirs = reliable_dirs(&self.dirs);

            // Listings wait while the catalog is held, so that must not wait for the census.
            let dirs = self.changes();
            if dirs != counted_dirs {
                assets = block_in_place(|| self.current_census().snapshot());
                counted_dirs = dirs;
                counted_entry = None;
            }

            let entry = Some(self.meta.local().applied().ok());
            if entry != counted_entry {
                match self.meta.catalog().await {
                    Ok((state, catalog)) => {
                        let counts =
                            block_in_place(|| VideoCounts::of(&assets, &catalog, reliable_dirs));
                        *lock(&self.counts) = Some(counts);
                        let drain = block_in_place(|| DrainProgress::of(&assets, &state.view()));
                        *lock(&self.drain) = drain;
                        lock(&self.counted_dirs).clone_from(&counted_dirs);
                        counted_entry = entry;
                    }
                    Err(failure) => {
                        tracing::debug!(%failure, "cannot count the copies; will retry")
                    }
                }
                idle_after(began).await;
            }
            self.meta.poller().next_poll(COUNT_INTERVAL).await;
        }
    }

    /// Runs a pass whenever something has changed. It runs for ever, unless there is one directory.
    pub(super) async fn keep_reconciling(self: Arc<Self>) {
        if self.dirs.len() < 2 {
            return;
        }

        let interval = self.meta.timing().migration_scan;
        let mut absent_since = None;
        let mut reconciled = None;
        let mut retry_at = None;
        let mut retry_delay = interval;
        loop {
            let state = Some((self.changes(), self.permissions(&mut absent_since)));
            if state != reconciled || retry_at.is_some_and(|at| at <= Instant::now()) {
                retry_delay = if state == reconciled {
                    Backoff { first: interval, max: RETRY_DELAY_MAX }.after(retry_delay)
                } else {
                    interval
                };
                reconciled = state;

                let before = self.changes();
                let had_work = self.run_pass(&mut absent_since).await;
                *lock(&self.reconciled_dirs) = before;
                retry_at = had_work.then(|| Instant::now() + retry_delay);
            }
            self.meta.poller().sleep(interval).await;
        }
    }

    /// Looks for more damage on a disk of a mirror that has shown some. Runs for ever, unless there is no mirror.
    pub(super) async fn keep_searching_damage(self: Arc<Self>) {
        if self.dirs.copies() == Copies::Two {
            let dirs = 0..self.dirs.len();
            join_all(dirs.map(|at| damage_search::keep_searching(&self.meta, &self.dirs, at)))
                .await;
        }
    }

    /// Returns whether there was anything to do.
    async fn run_pass(self: &Arc<Self>, absent_since: &mut Option<Instant>) -> bool {
        let mut pass = Pass::default();
        let mut had_work = false;
        loop {
            self.update_dirs().await;

            let began = Instant::now();
            let before = self.changes();
            let permissions = self.permissions(absent_since);
            let round = block_in_place(|| {
                pass.next_round(&*self.dirs, &self.current_census(), permissions)
            });
            let Some(round) = round else { return had_work };

            round.run(&*self.dirs).await;
            had_work = true;

            // Rounds that copy nothing are not throttled, and would keep a core busy.
            if self.changes() == before {
                idle_after(began).await;
            }
        }
    }

    /// Reads the room that the last round has left, and saves the notes. A disk that hangs is left behind.
    async fn update_dirs(self: &Arc<Self>) {
        let views = self.dirs.views();
        for (at, view) in views.iter().enumerate() {
            let is_working = view.is_reliable() && view.preference != WritePreference::Slow;
            if is_working && lock(&self.updating_dirs).insert(at) {
                let keeper = self.clone();
                let drain = Drain::of(at, &views, self.dirs.copies());
                let update = spawn_blocking(move || keeper.update_dir(at, drain));
                let _ = timeout(DIR_UPDATE_WAIT, update).await;
            }
        }
    }

    fn update_dir(&self, at: usize, drain: Drain) {
        let dir = &self.dirs[at];
        dir.refresh();

        let mut notes = lock(&self.notes)[at];
        if let Err(error) = notes.save(dir, drain) {
            tracing::warn!(path = %dir.path().display(), %error, "cannot write to a chunk directory");
        }
        lock(&self.notes)[at] = notes;
        lock(&self.updating_dirs).remove(&at);
    }

    /// This blocks.
    fn current_census(&self) -> MutexGuard<'_, Census> {
        let mut census = lock(&self.census);
        census.update(&*self.dirs);
        census
    }

    /// Says what may be done now. `absent_since` remembers since when a disk is away.
    fn permissions(&self, absent_since: &mut Option<Instant>) -> Permissions {
        let is_any_absent =
            !self.dirs.unusable().is_empty() || self.dirs.views().iter().any(|view| view.is_lost);
        *absent_since = is_any_absent.then(|| absent_since.unwrap_or_else(Instant::now));

        let grace_ms = self.meta.local().view().setting(SettingName::RepairGrace);
        let grace =
            Duration::from_millis(grace_ms.unwrap_or(SettingName::RepairGrace.default_value()));
        Permissions {
            may_rebuild: absent_since.is_none_or(|since| since.elapsed() >= grace),
            may_gather: self.dirs.storage().gather
                && !is_any_absent
                && self.dirs.storage().scrub_hours.contains(local_ms()),
        }
    }

    fn changes(&self) -> Vec<DirChanges> {
        let mut changes = Vec::new();
        for (dir, view) in self.dirs.iter().zip(self.dirs.views()) {
            let stats = dir.stats();
            changes.push(DirChanges {
                written_bytes: stats.written_bytes,
                damaged: stats.damaged,
                suspect_causes: dir.reader().suspect_causes(),
                preference: view.preference,
                is_lost: view.is_lost,
            });
        }
        changes
    }
}

async fn idle_after(work_began: Instant) {
    sleep((work_began.elapsed() * IDLE_PER_COUNT).min(IDLE_MAX)).await;
}
