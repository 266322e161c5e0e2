//! Makes the directories of a running node follow its record of disks.

use std::{
    collections::BTreeMap,
    fmt,
    path::{Path, PathBuf, absolute},
    sync::{
        Arc, Mutex, Weak,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    thread,
    time::{Duration, Instant},
};

use tokio::{
    sync::MutexGuard,
    task::{block_in_place, spawn_blocking},
    time::sleep,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::DirId,
    sync::lock,
};
use vs_wire::v1::{self, DiskState};
use vsd_base::{
    boxed,
    config::{Config, DiskRecord},
    supervisor::idle,
};
use vsd_core_cluster::journal::{format::JournalOwner, reader::ScanDepth};
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_core_state::meta::table::DirRecord;
use vsd_meta::Meta;
use vsd_store::{
    maintenance::service::MaintenanceService,
    storage::{
        dir_set::{Arrangement, DirSet},
        directory::Directory,
        identity::DirOwner,
        store::ChunkStore,
        topology::{Devices, Topology},
    },
};

use super::sighting::{has_returned, look};
use crate::{
    disks::{keeper::DiskKeeper, report::DrainProgress},
    join::{
        chunk_dirs::{DirOpener, OpenDisk, all_unusable},
        registration::{NodeRegistration, ServedDirs, registered_dirs},
        setup,
    },
    journal::{
        absent_dirs,
        given_up::{archive, keeper::GivenUpKeeper},
        survey::DiskSurvey,
    },
};

/// How often absent and leaving directories are looked at.
const WATCH_INTERVAL: Duration = Duration::from_secs(1);
/// How long a directory that was left out may take to close. After that, its disk is taken to hang.
const CLOSE_WAIT: Duration = Duration::from_secs(30);
const CLOSE_POLL: Duration = Duration::from_millis(20);

/// The parts of a node that a change of its disks concerns.
pub struct DiskParts {
    pub meta: Meta,
    pub meta_dir: PathBuf,
    pub store: Arc<ChunkStore>,
    pub keys: KeyRing,
    pub open_disk: Box<OpenDisk>,
    pub keeper: Arc<DiskKeeper>,
    pub given_up: Arc<GivenUpKeeper>,
    pub maintenance: MaintenanceService,
    pub registration: tokio::sync::Mutex<NodeRegistration>,
}

/// Adds, drains and removes the disks of this node while it runs.
#[derive(Debug)]
pub struct DiskManager {
    parts: DiskParts,
    /// The configuration, with the present record of disks.
    config: Mutex<Config>,
    /// Held from the plan of a change to its end.
    changing: tokio::sync::Mutex<()>,
    closing: Mutex<Vec<ClosingDir>>,
    /// Set once the cluster knows of a fault in a directory that this node serves as healthy.
    has_unnoticed_fault: AtomicBool,
}

/// A directory that was left out, whose files something may still hold open.
#[derive(Debug)]
struct ClosingDir {
    path: PathBuf,
    dir: Weak<Directory>,
    since: Instant,
}

impl fmt::Debug for DiskParts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DiskParts").finish_non_exhaustive()
    }
}

/// The right to change the disks. There is one at a time.
#[derive(Debug)]
pub struct DiskChange<'a> {
    manager: &'a DiskManager,
    _turn: MutexGuard<'a, ()>,
}

impl DiskManager {
    pub fn new(config: Config, parts: DiskParts) -> Arc<Self> {
        Arc::new(Self {
            parts,
            config: Mutex::new(config),
            changing: tokio::sync::Mutex::default(),
            closing: Mutex::default(),
            has_unnoticed_fault: AtomicBool::new(false),
        })
    }

    /// Returns the node's configuration, with the disks as they are recorded now.
    pub fn config(&self) -> Config {
        lock(&self.config).clone()
    }

    /// Waits until no other change runs.
    pub async fn begin_change(&self) -> DiskChange<'_> {
        DiskChange { manager: self, _turn: self.changing.lock().await }
    }

    /// Finds the disks of directories, among which some may be open.
    pub fn topology_of(&self, config: &Config, paths: &[PathBuf]) -> Result<Topology, Failure> {
        let dirs = self.parts.store.dirs();
        Topology::detect_others(&config.storage, paths, &known_devices(&dirs, &dirs))
    }

    /// Lists the directories that are to be removed, or whose files are not closed yet.
    pub fn leaving_dirs(&self) -> Vec<PathBuf> {
        let mut leaving = lock(&self.config).disks.record.leaving_dirs.clone();
        leaving.extend(self.closing_dirs());
        leaving
    }

    /// See [`NodeRegistration::report_changes`].
    pub async fn report_faults(&self) -> Result<ServedDirs, Failure> {
        let DiskParts { meta, store, registration, .. } = &self.parts;
        let served = registration.lock().await.report_changes(meta, store.failed_fsyncs()).await?;
        if served == ServedDirs::UnnoticedFault {
            self.has_unnoticed_fault.store(true, Relaxed);
        }
        Ok(if self.has_unnoticed_fault.load(Relaxed) { ServedDirs::UnnoticedFault } else { served })
    }

    /// Takes in the disks that appear, and removes those that are done leaving. It runs for ever.
    #[boxed]
    pub async fn keep_watching(self: Arc<Self>) {
        let mut tried = BTreeMap::new();
        loop {
            let dirs = self.parts.store.dirs();
            if !dirs.unusable().is_empty() || dirs.iter().any(|dir| dir.is_gone()) {
                let seen = spawn_blocking(move || look(&dirs)).await.unwrap_or_default();
                let has_news = seen.iter().any(|(path, now)| tried.get(path) != Some(now));
                // Opening a large disk after a crash can take very long.
                if !has_news || idle(self.take_in_disks()).await {
                    tried = seen;
                }
            } else {
                drop(dirs);
                tried.clear();
            }

            if let Err(failure) = self.remove_evacuated_dirs().await {
                tracing::warn!(%failure, "cannot remove a drained disk; will retry");
            }
            self.parts.meta.poller().next_poll(WATCH_INTERVAL).await;
        }
    }

    /// Returns false if that should be tried again.
    async fn take_in_disks(&self) -> bool {
        let _change = self.begin_change().await;
        match self.follow(&self.config(), None).await {
            Ok(()) => true,
            Err(failure) => {
                tracing::warn!(%failure, "cannot use a disk that has appeared");
                !failure.code.is_retryable()
            }
        }
    }

    async fn remove_evacuated_dirs(&self) -> Result<(), Failure> {
        if lock(&self.config).disks.record.leaving_dirs.is_empty() {
            return Ok(());
        }

        let change = self.begin_change().await;
        let before = self.config().disks.record;
        let known = registered_dirs(&self.parts.meta.local().view(), self.parts.meta.node())?;
        let mut record = before.clone();
        for dir in self.parts.keeper.report().dirs {
            let path = Path::new(&dir.path);
            if before.leaving_dirs.iter().any(|leaving| leaving == path) && self.is_evacuated(&dir)
            {
                strike_out(&mut record, &dir, &known);
            }
        }
        if record == before { Ok(()) } else { change.commit(record, None).await }
    }

    /// Whether nothing depends on a draining directory any more.
    fn is_evacuated(&self, dir: &v1::DirReport) -> bool {
        let DiskParts { meta, keeper, .. } = &self.parts;
        let are_chunks_elsewhere = match dir.state() {
            DiskState::Drained => dir.chunk_bytes == 0,
            // Nothing can be deleted there.
            DiskState::ReadOnly => {
                keeper.drain_progress() == DrainProgress::Copied
                    && block_in_place(|| archive::list(Path::new(&dir.path))).is_empty()
            }
            _ => false,
        };
        let is_journal_elsewhere = !meta.keeps_journal()
            || meta
                .journal_report()
                .is_some_and(|journal| journal.dirs.iter().any(|other| *other != dir.path));
        are_chunks_elsewhere && is_journal_elsewhere
    }

    /// Opens the directories of `config` that are not open, and closes the others. It does neither unless the
    /// `required` one opens.
    async fn follow(&self, config: &Config, required: Option<&Path>) -> Result<(), Failure> {
        let DiskParts { meta, store, keys, open_disk, registration, .. } = &self.parts;

        // A failed sync must be known before its directory can be opened again (DSK-1).
        if self.report_faults().await? == ServedDirs::UnnoticedFault {
            return Err(Failure::new(ErrorCode::Busy, "this node is stopping"));
        }
        let known = registered_dirs(&meta.read().await?.view(), meta.node())?;

        let old = store.dirs();
        let mut paths: Vec<_> = config.chunk_dirs().iter().flat_map(absolute).collect();
        let is_removed =
            |dir: &Directory| known.iter().any(|it| it.id == dir.id() && config.keeps_out(it.key));
        let stays = |dir: &Directory| {
            paths.iter().any(|path| path == dir.path()) && !is_removed(dir) && !has_returned(dir)
        };
        let mut open: Vec<_> =
            block_in_place(|| old.iter().filter(|dir| stays(dir)).cloned().collect());
        let devices = known_devices(&old, &open);
        let mut opener = DirOpener::new(config, keys, &**open_disk);
        paths.retain(|path| !devices.contains_key(path));

        // Nothing is written into a directory before it has passed the checks.
        self.wait_until_closed(&paths).await;
        let claimed = block_in_place(|| {
            paths.retain(|path| match self.check(config, path, &devices) {
                Ok(()) => true,
                Err(failure) => {
                    opener.refuse(path, &known, in_one_line(&failure));
                    false
                }
            });
            let owner = DirOwner { cluster: meta.cluster_id(), node: meta.node(), known: &known };
            opener.claim(&paths, &owner, &open)
        });
        check_usable(&opener, required, claimed.len() + open.len())?;

        let registered = registration.lock().await.clone();
        let ids = registration.lock().await.change_dirs(meta, &ids_of(&open), &claimed).await?;
        let known = registered_dirs(&meta.read().await?.view(), meta.node())?;
        let added = block_in_place(|| opener.open(claimed, &ids, &known));
        open.extend(added.iter().cloned());
        if let Err(failure) = check_usable(&opener, required, open.len()) {
            *registration.lock().await = registered.restore(meta).await?;
            return Err(failure);
        }

        // Directories that did not open must be missing for the cluster too.
        registration.lock().await.change_dirs(meta, &ids_of(&open), &[]).await?;
        let is_unchanged =
            added.is_empty() && open.len() == old.len() && opener.unusable == old.unusable();
        if is_unchanged && config.storage == *old.storage() {
            return Ok(());
        }

        let topology = block_in_place(|| {
            let paths: Vec<_> = open.iter().map(|dir| dir.path().to_owned()).collect();
            let topology = Topology::detect_others(&config.storage, &paths, &devices)?;
            self.announce(&added, &[&open[..], &old[..]].concat()).map(|()| topology)
        })?;

        let arrangement = Arrangement {
            open,
            unusable: opener.unusable,
            topology,
            storage: config.storage.clone(),
        };
        let rearranged = store.rearrange(arrangement).await;
        self.close_others(&store.dirs());
        rearranged.map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot start a thread").because(error)
        })
    }

    /// Tells the other parts of the node about the `added` directories. `written` are all that the journal may still be
    /// written to, also those that are left out now. This blocks.
    fn announce(
        &self,
        added: &[Arc<Directory>],
        written: &[Arc<Directory>],
    ) -> Result<(), Failure> {
        let DiskParts { meta, meta_dir, given_up, maintenance, .. } = &self.parts;
        absent_dirs::record(meta_dir, meta, written)?;

        for dir in added {
            tracing::info!(dir = %dir.id(), path = %dir.path().display(), "a chunk directory is now in use");
            given_up.admit(dir.path());
            maintenance.add(dir)?;
        }
        Ok(())
    }

    /// Checks what a start checks of a directory before it claims it. This blocks.
    fn check(
        &self,
        config: &Config,
        path: &Path,
        open: &BTreeMap<PathBuf, Devices>,
    ) -> Result<(), Failure> {
        let DiskParts { meta, meta_dir, keys, .. } = &self.parts;
        let owner = JournalOwner { cluster: meta.cluster_id(), node: meta.node() };
        let survey =
            DiskSurvey::read(&[path.to_owned()], keys, ScanDepth::SkipRows).owned_by(owner);
        absent_dirs::check(meta_dir, &survey, config.node.advertised_addr())?;
        meta.check_disks(&survey.evidence())?;

        // A mirror has to know its disk.
        if path.is_dir() {
            let paths: Vec<_> = open.keys().cloned().chain([path.to_owned()]).collect();
            Topology::detect_others(&config.storage, &paths, open)?;
        }
        Ok(())
    }

    /// Closes the directories that are not among these. Each gets a thread, since its disk may hang.
    fn close_others(&self, dirs: &DirSet) {
        for worker in self.parts.maintenance.take_others(dirs) {
            let dir = worker.shared_dir();
            tracing::info!(dir = %dir.id(), path = %dir.path().display(), "closing a chunk directory");
            if dirs.iter().all(|open| open.path() != dir.path()) {
                self.parts.given_up.forget(dir.path());
            }
            lock(&self.closing).push(ClosingDir {
                path: dir.path().to_owned(),
                dir: Arc::downgrade(&dir),
                since: Instant::now(),
            });

            thread::spawn(move || {
                worker.shutdown();
                dir.shutdown();
            });
        }
    }

    fn closing_dirs(&self) -> Vec<PathBuf> {
        let mut closing = lock(&self.closing);
        closing.retain(|it| it.dir.strong_count() > 0 && it.since.elapsed() < CLOSE_WAIT);
        closing.iter().map(|it| it.path.clone()).collect()
    }

    /// Waits for a limited time until these paths are no longer locked by directories that were left out.
    async fn wait_until_closed(&self, paths: &[PathBuf]) {
        while self.closing_dirs().iter().any(|path| paths.contains(path)) {
            sleep(CLOSE_POLL).await;
        }
    }
}

impl DiskChange<'_> {
    /// Records other disks, and has the node follow.
    ///
    /// # Errors
    /// When the record cannot be written, the node has no quorum, or the `added` directory cannot be used. The
    /// earlier record is then restored.
    pub async fn commit(&self, record: DiskRecord, added: Option<&Path>) -> Result<(), Failure> {
        let manager = self.manager;
        let before = manager.config();
        let after = before.clone().with_disks(record);
        let data_dir = &after.node.data_dir;

        block_in_place(|| after.disks.record.write(data_dir))?;
        if let Err(failure) = manager.follow(&after, added).await {
            block_in_place(|| before.disks.record.write(data_dir))?;
            return Err(failure);
        }

        if let Err(failure) = block_in_place(|| setup::remember(&after)) {
            tracing::warn!(%failure, "cannot record how this node was started");
        }
        *lock(&manager.config) = after;
        Ok(())
    }
}

/// Takes a directory out of a record for good. `known` has all directories that the node has ever had.
pub fn strike_out(record: &mut DiskRecord, dir: &v1::DirReport, known: &[DirRecord]) {
    record.unlist(Path::new(&dir.path));
    let keys = known.iter().filter(|known| known.id.0 == dir.id).map(|known| known.key);
    record.removed_keys.extend(keys);
}

/// Returns the devices of those directories of a set that are among `open`.
fn known_devices(dirs: &DirSet, open: &[Arc<Directory>]) -> BTreeMap<PathBuf, Devices> {
    let placed = dirs.placed().filter(|(dir, _)| open.iter().any(|other| Arc::ptr_eq(dir, other)));
    placed.map(|(dir, place)| (dir.path().to_owned(), place.devices.clone())).collect()
}

/// Fails if the `required` directory was refused, or none is usable.
fn check_usable(
    opener: &DirOpener<'_>,
    required: Option<&Path>,
    usable: usize,
) -> Result<(), Failure> {
    match opener.unusable.iter().find(|dir| Some(dir.path.as_path()) == required) {
        Some(dir) => {
            Err(Failure::new(ErrorCode::DataDir, format!("cannot use {}", dir.path.display()))
                .because(&dir.why))
        }
        None if usable == 0 => Err(all_unusable(opener.unusable.clone())),
        None => Ok(()),
    }
}

fn ids_of(dirs: &[Arc<Directory>]) -> Vec<DirId> {
    dirs.iter().map(|dir| dir.id()).collect()
}

fn in_one_line(failure: &Failure) -> String {
    match &failure.hint {
        Some(hint) => format!("{failure}; {hint}"),
        None => failure.to_string(),
    }
}
