//! Compares the given-up histories of a running node with its library, reports them, and releases them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::AssetId,
    sync::lock,
};
use vs_wire::v1;
use vsd_base::{boxed, files::data_dir_error, supervisor::TaskEnd};
use vsd_core_cluster::gc::needed::named_chunks;
use vsd_core_cluster::journal::{
    histories::{Ancestry, videos_only_in},
    reader::ScanDepth,
    replay::Replay,
};
use vsd_core_engine::storage::{ChunkKey, ChunkTally, cipher::KeyRing};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetIdState, cluster::incarnation_of},
};
use vsd_meta::Meta;
use vsd_store::storage::store::ChunkStore;

use super::archive::{self, OwnVideos};
use crate::journal::{replayed::ReplayedHistory, survey::DiskSurvey};

const COUNT_INTERVAL: Duration = Duration::from_secs(2);
/// How many chunks a release deletes at a time, so that uploads get their turn.
const DELETE_BATCH: usize = 256;

/// The given-up histories on the disks of this node.
#[derive(Debug)]
pub struct GivenUpKeeper {
    meta: Meta,
    store: Arc<ChunkStore>,
    keys: KeyRing,
    /// The folder in which a history is replayed.
    scratch: PathBuf,
    histories: Mutex<Vec<GivenUpHistory>>,
    /// `None` until the histories were compared.
    report: Mutex<Option<v1::GivenUpReport>>,
}

/// Journal files of an earlier incarnation.
#[derive(Clone, Debug)]
struct GivenUpHistory {
    folder: PathBuf,
    /// False for a chunk directory that cannot be written, whose files are read where they are.
    is_archive: bool,
    comparison: Comparison,
}

#[derive(Clone, Debug)]
enum Comparison {
    Pending,
    /// The journal is incomplete or could not be replayed. It is tried again at the next start.
    Failed,
    Done(OwnVideos),
}

/// A stored asset that is kept for a given-up history. Its bytes are counted again when this changes.
#[derive(Debug, PartialEq, Eq)]
struct KeptAsset {
    tally: ChunkTally,
    /// Whether the library has an asset of the same id.
    is_id_in_use: bool,
}

type KeptAssets = BTreeMap<AssetId, KeptAsset>;

impl GivenUpKeeper {
    /// Archives the journals of earlier incarnations. It must precede the first write of the journal.
    pub fn open(meta: Meta, store: Arc<ChunkStore>, keys: KeyRing, meta_dir: &Path) -> Arc<Self> {
        // A crash may have left a replay behind.
        let scratch = meta_dir.join("replay");
        let _ = fs::remove_dir_all(&scratch);

        // Without a recovery there is nothing to compare.
        let report = Mutex::new((meta.incarnation() == 0).then(v1::GivenUpReport::default));
        let keeper = Self { meta, store, keys, scratch, histories: Mutex::default(), report };
        keeper.store.dirs().iter().for_each(|dir| keeper.admit(dir.path()));
        Arc::new(keeper)
    }

    /// Archives the earlier journals of one chunk directory. It must precede the directory's use. This blocks.
    pub(crate) fn admit(&self, dir: &Path) {
        if self.meta.incarnation() == 0 {
            return;
        }

        let mut found = Vec::new();
        if let Err(error) = archive::add_earlier_journals(dir, self.meta.incarnation(), &self.keys)
        {
            tracing::warn!(path = %dir.display(), %error, "cannot archive an earlier journal");
            let comparison = Comparison::Pending;
            found.push(GivenUpHistory { folder: dir.to_owned(), is_archive: false, comparison });
        }
        for folder in archive::list(dir) {
            let comparison =
                archive::read_note(&folder).map_or(Comparison::Pending, Comparison::Done);
            found.push(GivenUpHistory { folder, is_archive: true, comparison });
        }

        let mut histories = lock(&self.histories);
        histories.retain(|known| found.iter().all(|history| history.folder != known.folder));
        histories.extend(found);
    }

    /// Forgets the histories of a chunk directory that is no longer used.
    pub(crate) fn forget(&self, dir: &Path) {
        lock(&self.histories).retain(|history| !history.folder.starts_with(dir));
    }

    /// Describes what is kept, without a call on any disk. Returns `None` until that is known.
    pub fn report(&self) -> Option<v1::GivenUpReport> {
        *lock(&self.report)
    }

    /// Whether an earlier journal is kept. It stays under the key that it was written with.
    pub fn has_journals(&self) -> bool {
        !lock(&self.histories).is_empty()
    }

    /// Lists the chunk directories whose earlier journals could not be archived.
    pub(crate) fn unarchived_dirs(&self) -> BTreeSet<PathBuf> {
        let histories = lock(&self.histories);
        histories.iter().filter(|it| !it.is_archive).map(|it| it.folder.clone()).collect()
    }

    /// Removes the chunks from `keys` that garbage collection must not delete.
    pub fn retain_deletable(&self, keys: &mut Vec<ChunkKey>) {
        match self.held_assets() {
            Some(held) => keys.retain(|key| !held.contains(&key.asset)),
            None => keys.clear(),
        }
    }

    /// Returns the assets of the videos that only given-up histories have, or `None` until they are known.
    fn held_assets(&self) -> Option<BTreeSet<AssetId>> {
        let mut held = BTreeSet::new();
        for history in lock(&self.histories).iter() {
            match &history.comparison {
                Comparison::Pending => return None,
                // Its videos may have any id from before the recovery.
                Comparison::Failed => {
                    let stored = self.store.asset_tallies().into_keys();
                    held.extend(
                        stored
                            .filter(|id| u64::from(incarnation_of(id.0)) < self.meta.incarnation()),
                    );
                }
                Comparison::Done(videos) => held.extend(videos.values()),
            }
        }
        Some(held)
    }

    /// Compares new histories, and keeps the report up to date while anything is kept.
    #[boxed]
    pub async fn keep_counting(self: Arc<Self>) -> TaskEnd {
        if self.meta.incarnation() == 0 {
            return TaskEnd::Disabled;
        }
        self.store.keep_running(|_dirs| self.count_while_any_is_kept()).await;
        TaskEnd::Unexpected
    }

    async fn count_while_any_is_kept(&self) {
        let mut counted = None;
        loop {
            // The state of a follower may lack videos that are not lost at all.
            if let Ok(state) = self.meta.read().await {
                let refreshed = block_in_place(|| {
                    self.compare_pending(state.view());
                    self.refresh_report(state.view(), &mut counted)
                });
                match refreshed {
                    Ok(()) if self.keeps_nothing() => return,
                    Ok(()) => {}
                    Err(error) => {
                        tracing::debug!(%error, "cannot count given-up videos; will retry")
                    }
                }
            }
            self.meta.poller().sleep(COUNT_INTERVAL).await;
        }
    }

    fn keeps_nothing(&self) -> bool {
        !self.has_journals() && self.report().is_some_and(|report| report.chunk_bytes == 0)
    }

    fn compare_pending(&self, library: View<'_>) {
        // A history is judged by its chunks too, so its directory has to be in use.
        let dirs = self.store.dirs();
        let mut pending = lock(&self.histories).clone();
        pending.retain(|history| {
            matches!(history.comparison, Comparison::Pending)
                && dirs.iter().any(|dir| history.folder.starts_with(dir.path()))
        });

        for history in pending {
            let comparison = self.compare(&history, library);
            let mut histories = lock(&self.histories);
            histories.retain(|other| other.folder != history.folder);
            if !matches!(&comparison, Comparison::Done(own) if own.is_empty()) {
                histories.push(GivenUpHistory { comparison, ..history });
            }
        }
    }

    /// Compares one history, and notes the result in its archive. One without a video of its own is deleted.
    fn compare(&self, history: &GivenUpHistory, library: View<'_>) -> Comparison {
        let path = history.folder.display();
        let videos = match self.find_own_videos(&history.folder, library) {
            Ok(videos) => videos,
            Err(failure) => {
                tracing::warn!(%path, %failure, "cannot compare an earlier journal with the library");
                return Comparison::Failed;
            }
        };
        if !videos.is_empty() {
            tracing::warn!(%path, videos = videos.len(), "found videos that the library does not know");
        }

        let saved = match (history.is_archive, videos.is_empty()) {
            (false, _) => Ok(()),
            (true, true) => archive::remove(&history.folder),
            (true, false) => archive::write_note(&history.folder, &videos),
        };
        if let Err(error) = saved {
            tracing::warn!(%path, %error, "cannot save a comparison; the next start repeats it");
        }
        Comparison::Done(videos)
    }

    fn find_own_videos(&self, folder: &Path, library: View<'_>) -> Result<OwnVideos, Failure> {
        let survey = DiskSurvey::read(&[folder.to_owned()], &self.keys, ScanDepth::Full);
        let mut files = survey.files();
        files.retain(|(_, file)| {
            file.last.is_some_and(|last| last.incarnation < self.meta.incarnation())
        });
        let replays = Replay::of_each_history(&files);
        let is_replayed = |last| replays.iter().any(|replay| replay.divergence_of(last).is_none());
        let has_gap = !files.iter().filter_map(|(_, file)| file.last).all(is_replayed);
        if has_gap || survey.dirs[0].unreadable.is_some() {
            return Err(Failure::new(ErrorCode::Integrity, "it is damaged, or its key is missing"));
        }

        fs::create_dir_all(&self.scratch).map_err(|error| data_dir_error(&self.scratch, &error))?;
        let stored = self.store.asset_tallies();
        let is_alone = library.all_nodes()?.iter().filter(|node| !node.removed).count() == 1;
        let has_all_disks = is_alone && self.store.dirs().unusable().is_empty();
        let mut own = OwnVideos::new();
        for replay in &replays {
            let history = ReplayedHistory::of(replay, &self.scratch)?;
            let tables = history.tables();
            for video in videos_only_in(View::new(&tables), library, Ancestry::MaybeForked)? {
                // A video whose id the library has used too, and whose chunks are gone, was purged.
                let asset = View::new(&tables).asset(video.asset)?;
                let is_purged = library.asset_id_state(video.asset)? == AssetIdState::Dead
                    && has_all_disks
                    && asset.is_none_or(|asset| asset.tier().is_none())
                    && !stored.contains_key(&video.asset);
                if !is_purged {
                    own.insert(video.id, video.asset);
                }
            }
        }
        Ok(own)
    }

    /// `counted` has the assets whose bytes were last counted, since that reads all indexes.
    fn refresh_report(
        &self,
        library: View<'_>,
        counted: &mut Option<KeptAssets>,
    ) -> Result<(), TableError> {
        let histories = lock(&self.histories).clone();
        let mut missing = BTreeSet::new();
        let mut unreadable_journals = 0;
        for history in histories {
            let Comparison::Done(videos) = history.comparison else {
                unreadable_journals += 1;
                continue;
            };
            for video in videos.into_keys() {
                if library.video(video)?.is_none() {
                    missing.insert(video);
                }
            }
        }

        let assets = self.kept_assets(library)?;
        let mut report = self.report().unwrap_or_default();
        report.videos = missing.len() as u64;
        report.unreadable_journals = unreadable_journals;

        if counted.as_ref() != Some(&assets) {
            let held = self.held_assets().unwrap_or_default();
            (report.chunk_bytes, report.unnamed_bytes) = (0, 0);
            for key in self.kept_chunks(&assets, library)? {
                let bytes = self.store.chunk_bytes(key.asset, key.hash).map_or(0, u64::from);
                report.chunk_bytes += bytes;
                if !held.contains(&key.asset) {
                    report.unnamed_bytes += bytes;
                }
            }
        }

        *counted = Some(assets);
        *lock(&self.report) = Some(report);
        Ok(())
    }

    /// Lists the held assets, and those that lost entries have allocated, whether or not a journal names them.
    fn kept_assets(&self, library: View<'_>) -> Result<KeptAssets, TableError> {
        let held = self.held_assets().unwrap_or_default();
        let mut kept = KeptAssets::new();
        for (asset, tally) in self.store.asset_tallies() {
            let state = library.asset_id_state(asset)?;
            if state == AssetIdState::Unknown || held.contains(&asset) {
                kept.insert(asset, KeptAsset { tally, is_id_in_use: state == AssetIdState::Live });
            }
        }
        Ok(kept)
    }

    /// Lists the chunks of these assets that the library itself does not name, each once.
    fn kept_chunks(
        &self,
        assets: &KeptAssets,
        library: View<'_>,
    ) -> Result<BTreeSet<ChunkKey>, TableError> {
        if assets.is_empty() {
            return Ok(BTreeSet::new());
        }

        let mut keys = BTreeSet::from_iter(self.store.chunks_of(&assets.keys().copied().collect()));
        for asset in assets.keys() {
            for hash in named_chunks(*asset, library)? {
                keys.remove(&ChunkKey { hash, asset: *asset });
            }
        }
        Ok(keys)
    }

    /// Deletes all given-up histories of this node, and their chunks. Returns what was kept until now.
    ///
    /// # Errors
    /// Without a quorum, before the comparison has ended, or when a disk cannot be written. It can be repeated.
    #[boxed]
    pub async fn release(&self, dry_run: bool) -> Result<v1::GivenUpReport, Failure> {
        let state = self.meta.read().await?;
        let library = state.view();
        let dirs = self.store.dirs();
        let histories = lock(&self.histories).clone();
        if self.held_assets().is_none() {
            let what = "earlier journals are still being compared with the library";
            return Err(Failure::new(ErrorCode::Busy, what).hint("try again in a moment"));
        }

        block_in_place(|| self.refresh_report(library, &mut None))?;
        let kept = self.report().unwrap_or_default();
        if dry_run {
            return Ok(kept);
        }

        // Garbage collection deletes the chunks of all other assets once they are no longer held.
        let mut unknown = BTreeSet::new();
        for asset in self.store.asset_tallies().into_keys() {
            if library.asset_id_state(asset)? == AssetIdState::Unknown {
                unknown.insert(asset);
            }
        }
        for batch in block_in_place(|| self.store.chunks_of(&unknown)).chunks(DELETE_BATCH) {
            // A disk that has just returned may hold videos that the owner was not asked about.
            if dirs.is_superseded() {
                let failure = Failure::new(ErrorCode::Busy, "the disks have changed meanwhile");
                return Err(failure.hint("run the command again"));
            }
            self.store.delete_unknown(batch).await.map_err(|error| {
                Failure::new(ErrorCode::DataDir, "cannot delete the chunks of a given-up history")
                    .because(error)
                    .hint("check the disks with `vsctl doctor`, then run the command again")
            })?;
        }

        for GivenUpHistory { folder, .. } in histories.iter().filter(|it| it.is_archive) {
            block_in_place(|| archive::remove(folder))
                .map_err(|error| data_dir_error(folder, &error))?;
        }
        lock(&self.histories).retain(|kept| histories.iter().all(|it| it.folder != kept.folder));
        *lock(&self.report) = Some(v1::GivenUpReport::default());
        Ok(kept)
    }
}
