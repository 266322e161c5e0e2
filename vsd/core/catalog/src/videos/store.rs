//! Builds the catalog, and keeps it up to date.
//!
//! Invariant: after [`Catalog::update`] with every key that has changed, it equals one that is
//! built anew.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::{Bound, RangeBounds},
};

use vs_core::{
    id::{AccountId, AssetId, UploadId, VideoId},
    limit::PAGE_ITEMS_MAX,
    manifest::{POSTER_TRACK, TrackKind},
    text::fold,
};
use vs_library::{folder::FolderPath, naming::episode_label_in};
use vsd_core_cluster::{
    derive::policy::shrinkable_bytes,
    repair::{margin::spare_members, scheme_policy::SchemeFacts},
};
use vsd_core_state::{
    access::visibility::Visibility,
    meta::{
        LayoutCache, TableError, View,
        table::{
            AssetRecord, AssetState, ClusterTime, IngestStatus, ListPosition, UploadRecord,
            VideoRecord, assets::Assets, uploads::Uploads, videos::Videos,
        },
        table_def::{TableDef, id_of},
    },
    recorded::AssetDates,
};

use super::{
    copy_index::CopyIndex,
    kept_index::KeptIndex,
    limit_index::LimitIndex,
    loose_files::LooseFiles,
    searchable::WordMatcher,
    title_index::TitleIndex,
    video::{ContentKey, FootageWords, ListKey, VideoSummary, WorkKey},
};

/// Looking a video up takes longer than passing it in a scan, so a limited account that may see more
/// videos than this is served by a scan.
const LOOKED_UP_MAX: usize = 10_000;

/// Summaries of all videos and live assets, and the ids of open uploads.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Catalog {
    videos: BTreeMap<ListKey, VideoSummary>,
    list_keys: BTreeMap<VideoId, ListKey>,
    limit_index: LimitIndex,
    pub(super) copy_index: CopyIndex<WorkKey>,
    pub(super) content_index: CopyIndex<ContentKey>,
    /// The cuts of each video.
    pub(super) cut_index: CopyIndex<VideoId>,
    pub(super) titles: TitleIndex,
    /// Packs are in no list, so they are apart from the videos.
    packs: BTreeMap<VideoId, PackSummary>,
    pub kept: KeptIndex,
    pub(super) loose_files: LooseFiles,
    assets: BTreeMap<AssetId, AssetRow>,
    /// The rows of `assets` that do not play. They are few, so a list can look each of its videos up here.
    unready_assets: BTreeSet<AssetId>,
    trash: BTreeSet<(ClusterTime, VideoId)>,
    open_uploads: BTreeSet<UploadId>,
}

/// What the catalog keeps of a [pack](vs_library::kept).
#[derive(Debug, PartialEq, Eq)]
pub struct PackSummary {
    pub id: VideoId,
    pub(super) asset: AssetId,
    pub trashed_at: Option<ClusterTime>,
    pub folder: FolderPath,
    pub owner: Option<AccountId>,
}

/// The summary comes from the record of the asset, and the usage from those of its videos. They may
/// be updated in any order.
#[derive(Debug, Default, PartialEq, Eq)]
struct AssetRow {
    summary: Option<AssetSummary>,
    usage: AssetUsage,
}

/// A live asset.
#[derive(Debug, PartialEq, Eq)]
pub struct AssetSummary {
    pub status: IngestStatus,
    pub facts: SchemeFacts,
    pub uploaded_bytes: u64,
    pub logical_bytes: u64,
    pub physical_bytes: u64,
    /// The part of `logical_bytes` that is stored only for the original.
    pub original_bytes: u64,
    /// About how much of `physical_bytes` comes back when its original is derived.
    pub shrinkable_bytes: u64,
    pub is_damaged: bool,
    pub is_pack: bool,
    pub is_misplaced: bool,
    /// Whether a copied track does not play as its file does.
    pub has_mismatch: bool,
    /// The losses of nodes that it survives if every member is in its place. `None` in a tier.
    pub spare_members: Option<u8>,
    pub(super) stored_tracks: u16,
    /// Present if it is in a tier, or the policy has sent it to one.
    pub(super) tiering: Option<Box<Tiering>>,
    pub(super) has_picture: bool,
    /// In a frame of its first video track.
    pub pixels: u32,
    /// The known languages of the asset's audio tracks.
    pub(super) languages: Box<[String]>,
    pub duration_ms: u64,
    pub(super) dates: AssetDates,
    content: Option<ContentKey>,
    pub(super) footage_words: FootageWords,
    pub picture_version: Option<u64>,
    pub has_audio: bool,
    pub has_original: bool,
    pub names_camera: bool,
    /// Whether its file says when it was recorded.
    pub has_date: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Tiering {
    pub(super) bytes: u64,
    pub(super) objects: u64,
    pub(super) has_lost_object: bool,
    pub(super) written_index: u64,
    pub(super) sent_ms: Option<u64>,
}

impl Tiering {
    fn of(asset: &AssetRecord) -> Option<Self> {
        let tiering = Self {
            bytes: asset.tiered_bytes(),
            objects: asset.object_count(),
            has_lost_object: asset.lost_object.is_some(),
            written_index: asset.objects.written_index,
            sent_ms: asset.assignment.map(|assignment| assignment.at_ms),
        };
        (tiering != Self::default()).then_some(tiering)
    }
}

/// The videos or the packs of an asset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AssetUsage {
    pub listed: u32,
    pub trashed: u32,
    pub views: u64,
}

impl AssetUsage {
    fn add(&mut self, video: &VideoSummary) {
        *self.count_of(video.trashed_at) += 1;
        self.views = self.views.wrapping_add(video.views);
    }

    fn remove(&mut self, video: &VideoSummary) {
        *self.count_of(video.trashed_at) -= 1;
        self.views = self.views.wrapping_sub(video.views);
    }

    fn count_of(&mut self, trashed_at: Option<ClusterTime>) -> &mut u32 {
        if trashed_at.is_some() { &mut self.trashed } else { &mut self.listed }
    }
}

#[allow(
    clippy::missing_errors_doc,
    reason = "it fails when the tables cannot be read, and only then"
)]
impl Catalog {
    /// Whether a change of this key of the state concerns it.
    #[must_use]
    pub fn depends_on(key: &[u8]) -> bool {
        matches!(key, [Videos::TAG | Assets::TAG | Uploads::TAG, ..])
    }

    /// Reads all assets, videos and uploads.
    pub fn build(view: &View<'_>, layouts: &LayoutCache) -> Result<Self, TableError> {
        let mut catalog = Self::default();
        view.for_each::<Assets>(|asset| catalog.set_asset(asset.id, Some(asset), view, layouts))?;
        catalog.read_videos(view)?;
        view.for_each::<Uploads>(|upload| {
            catalog.set_upload(upload.id, Some(upload));
            Ok(())
        })?;

        // Inserting one by one has left the nodes of the tree half empty. Collecting packs them.
        catalog.assets = catalog.assets.into_iter().collect();
        Ok(catalog)
    }

    /// The summaries are made in the order in which lists go through them. Their texts then lie in
    /// that order in memory too, which saves each list a cache miss for every video.
    fn read_videos(&mut self, view: &View<'_>) -> Result<(), TableError> {
        let mut list_keys = Vec::new();
        view.for_each::<Videos>(|video| {
            if video.is_pack() {
                self.add_pack(video);
            } else {
                list_keys.push(video.position().key());
            }
            Ok(())
        })?;
        self.list_keys = list_keys.iter().map(|list_key @ (.., id)| (*id, *list_key)).collect();
        list_keys.sort_unstable();

        let mut videos = Vec::with_capacity(list_keys.len());
        for list_key @ (.., id) in list_keys {
            videos.extend(view.video(id)?.map(|record| (list_key, self.count_in(&record))));
        }
        self.videos = videos.into_iter().collect();
        Ok(())
    }

    /// Reads the record under a key again.
    pub fn update(
        &mut self,
        key: &[u8],
        view: &View<'_>,
        layouts: &LayoutCache,
    ) -> Result<(), TableError> {
        match key {
            [Videos::TAG, ..] => {
                let id = id_of::<Videos>(key)?;
                self.set_video(id, view.video(id)?.as_ref());
            }
            [Assets::TAG, ..] => {
                let id = id_of::<Assets>(key)?;
                let before = self.asset(id).map(|asset| (asset.dates, asset.content));
                self.set_asset(id, view.asset(id)?.as_ref(), view, layouts)?;
                if self.asset(id).map(|asset| (asset.dates, asset.content)) != before {
                    // The summaries of its videos cache both.
                    for video in view.videos_of(id, PAGE_ITEMS_MAX)? {
                        self.set_video(video.id, Some(&video));
                    }
                }
            }
            [Uploads::TAG, ..] => {
                let id = id_of::<Uploads>(key)?;
                self.set_upload(id, view.upload(id)?.as_ref());
            }
            _ => {}
        }
        Ok(())
    }

    /// The videos with all these words that a caller sees, newest first.
    pub fn search<'a>(
        &'a self,
        words: &[String],
        visibility: &'a Visibility,
        after: Option<ListPosition>,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        let wanted = WordMatcher::new(words.iter().map(|word| fold(word)).collect());
        self.candidates(visibility, after)
            .filter(move |video| video.text.has(&wanted) && visibility.sees_placed(video.placed()))
    }

    /// The videos of which a title or the name of the file may be `name`, in any case.
    #[must_use]
    pub fn named_alike(&self, name: &str) -> Vec<VideoId> {
        let name = fold(name);
        let first_line = name.split('\n').next().unwrap_or_default().to_owned();

        // The former title of an episode has only its number in common with all that it is called now.
        let label = episode_label_in(&name).map(str::to_owned);
        let is_episode = label.is_some();
        let wanted = WordMatcher::new(vec![label.unwrap_or(name)]);

        let is_alike = |video: &&VideoSummary| {
            let mut lines = video.text.as_str().split('\n');
            video.text.has(&wanted) && (is_episode || lines.any(|it| it.starts_with(&first_line)))
        };
        self.videos().filter(is_alike).map(|video| video.id).collect()
    }

    /// Whether any account has a file directly in a folder that belongs to no video.
    #[must_use]
    pub fn has_loose_files_in(&self, folder: &FolderPath) -> bool {
        self.loose_files.has_any_in(folder)
    }

    /// The videos that are directly in a folder or in one below it, newest first within each.
    pub fn by_folder<'a>(
        &'a self,
        top: &FolderPath,
    ) -> impl Iterator<Item = (&'a FolderPath, impl DoubleEndedIterator<Item = &'a VideoSummary>)>
    {
        let summaries = |list_keys: &'a BTreeSet<ListKey>| {
            list_keys.iter().filter_map(|list_key| self.videos.get(list_key))
        };
        self.limit_index.within(top).map(move |(folder, list_keys)| (folder, summaries(list_keys)))
    }

    /// All videos, newest first, including those in the trash.
    pub fn videos(&self) -> impl DoubleEndedIterator<Item = &VideoSummary> {
        self.videos.values()
    }

    /// Lists candidates after `after`, newest first. May skip videos that a limited account cannot
    /// see, but the caller must still check visibility.
    pub(super) fn candidates(
        &self,
        visibility: &Visibility,
        after: Option<ListPosition>,
    ) -> impl DoubleEndedIterator<Item = &VideoSummary> + use<'_> {
        let wanted =
            (after.map_or(Bound::Unbounded, |it| Bound::Excluded(it.key())), Bound::Unbounded);
        let account = visibility.limited_account();
        let few = account.and_then(|account| self.limit_index.candidates(account, LOOKED_UP_MAX));

        let all = few.is_none().then(|| self.videos.range(wanted).map(|(_, video)| video));
        let few = few.into_iter().flatten().filter(move |list_key| wanted.contains(list_key));
        few.filter_map(|list_key| self.videos.get(&list_key)).chain(all.into_iter().flatten())
    }

    /// All packs, including those in the trash.
    pub fn packs(&self) -> impl Iterator<Item = &PackSummary> {
        self.packs.values()
    }

    /// How many videos that are not in the trash were uploaded after this wall time.
    #[must_use]
    pub fn added_after(&self, wall_ms: u64) -> usize {
        self.videos()
            .filter(|video| video.created_ms > wall_ms && video.trashed_at.is_none())
            .count()
    }

    pub fn video(&self, id: VideoId) -> Option<&VideoSummary> {
        self.videos.get(self.list_keys.get(&id)?)
    }

    pub(super) fn video_at(&self, list_key: &ListKey) -> Option<&VideoSummary> {
        self.videos.get(list_key)
    }

    /// The summary of an asset, if it is live.
    #[must_use]
    pub fn asset(&self, id: AssetId) -> Option<&AssetSummary> {
        self.assets.get(&id)?.summary.as_ref()
    }

    /// Counts the videos or the packs of an asset, whoever sees them.
    #[must_use]
    pub fn usage(&self, id: AssetId) -> AssetUsage {
        self.assets.get(&id).map(|row| row.usage).unwrap_or_default()
    }

    /// Whether the asset of a video of this catalog is live and ready.
    pub(super) fn is_ready(&self, video: &VideoSummary) -> bool {
        !self.unready_assets.contains(&video.asset)
    }

    /// All live assets, in the order of their ids.
    pub fn assets(&self) -> impl Iterator<Item = (AssetId, &AssetSummary, AssetUsage)> {
        self.assets.iter().filter_map(|(id, row)| Some((*id, row.summary.as_ref()?, row.usage)))
    }

    /// Lists live assets with a usage that counts only the videos visible to the caller, so that no
    /// total reveals a private video.
    pub fn assets_seen(
        &self,
        visibility: &Visibility,
    ) -> impl Iterator<Item = (AssetId, &AssetSummary, AssetUsage)> {
        let mut reduced = BTreeMap::new();
        if !visibility.sees_everything() {
            for hidden in self.videos().filter(|video| !visibility.sees_placed(video.placed())) {
                let Some(row) = self.assets.get(&hidden.asset) else { continue };
                reduced.entry(hidden.asset).or_insert(row.usage).remove(hidden);
            }
        }

        let sees_packs = visibility.sees_everything();
        self.assets().filter_map(move |(id, asset, usage)| match reduced.get(&id) {
            _ if asset.is_pack && !sees_packs => None,
            Some(seen) => (seen.listed + seen.trashed > 0).then_some((id, asset, *seen)),
            None => Some((id, asset, usage)),
        })
    }

    /// The latest time at which a video that is in the trash was moved there.
    #[must_use]
    pub fn last_trashed_at(&self) -> Option<ClusterTime> {
        self.trash.last().map(|(at, _)| *at)
    }

    #[must_use]
    pub fn has_open_uploads(&self) -> bool {
        !self.open_uploads.is_empty()
    }

    /// The records of the open uploads, without reading those of the many that have ended.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn open_upload_records(&self, view: &View<'_>) -> Result<Vec<UploadRecord>, TableError> {
        self.open_uploads.iter().filter_map(|upload| view.upload(*upload).transpose()).collect()
    }

    fn set_video(&mut self, id: VideoId, record: Option<&VideoRecord>) {
        // Take back what the old record has added, then add the new one.
        self.kept.remove(id);
        self.loose_files.remove(id);
        if let Some(old) = self.packs.remove(&id) {
            self.trash.remove(&(old.trashed_at.unwrap_or_default(), id));
            self.change_asset(old.asset, |row| *row.usage.count_of(old.trashed_at) -= 1);
        }
        if let Some((list_key, old)) =
            self.list_keys.remove(&id).and_then(|list_key| self.videos.remove_entry(&list_key))
        {
            self.limit_index.remove(list_key, &old);
            self.titles.remove(list_key, &old);
            if let Some(work) = old.work {
                self.copy_index.remove(work, id);
            }
            if let Some(content) = old.content {
                self.content_index.remove(content, id);
            }
            if let Some(source) = old.cut_from {
                self.cut_index.remove(source, id);
            }
            self.trash.remove(&(old.trashed_at.unwrap_or_default(), id));
            self.change_asset(old.asset, |row| row.usage.remove(&old));
        }

        let Some(record) = record else { return };
        if record.is_pack() {
            return self.add_pack(record);
        }
        let summary = self.count_in(record);
        self.list_keys.insert(id, record.position().key());
        self.videos.insert(record.position().key(), summary);
    }

    fn add_pack(&mut self, record: &VideoRecord) {
        let pack = PackSummary {
            id: record.id,
            asset: record.asset,
            trashed_at: record.trashed.map(|trashed| trashed.at),
            folder: record.folder(),
            owner: record.access.owner,
        };

        self.kept.insert(record);
        self.loose_files.insert(record);
        self.trash.extend(pack.trashed_at.map(|at| (at, pack.id)));
        self.change_asset(pack.asset, |row| *row.usage.count_of(pack.trashed_at) += 1);
        self.packs.insert(pack.id, pack);
    }

    /// Adds a video to the trash, the indexes and its asset, and returns its summary.
    fn count_in(&mut self, record: &VideoRecord) -> VideoSummary {
        let content = self.asset(record.asset).and_then(|asset| asset.content);
        let summary = VideoSummary::new(record, content);
        self.limit_index.insert(record.position().key(), &summary);
        self.titles.insert(record.position().key(), &summary);
        self.kept.insert(record);
        if let Some(work) = summary.work {
            self.copy_index.insert(work, record.id);
        }
        if let Some(content) = content {
            self.content_index.insert(content, record.id);
        }
        if let Some(source) = summary.cut_from {
            self.cut_index.insert(source, record.id);
        }
        self.trash.extend(summary.trashed_at.map(|at| (at, record.id)));
        self.change_asset(summary.asset, |row| row.usage.add(&summary));
        summary
    }

    fn set_asset(
        &mut self,
        id: AssetId,
        record: Option<&AssetRecord>,
        view: &View<'_>,
        layouts: &LayoutCache,
    ) -> Result<(), TableError> {
        let summary = match record.filter(|asset| asset.state == AssetState::Live) {
            Some(asset) => {
                let room = layouts.width(view, asset.placement_epoch)?;
                let physical_bytes = asset.physical_bytes(room);
                let spare = u8::try_from(spare_members(asset.scheme, room)).ok();
                let video = asset.video_track();
                let audio = asset.tracks.iter().filter(|track| track.kind == TrackKind::Audio);
                Some(AssetSummary {
                    status: asset.status.clone(),
                    facts: asset.into(),
                    uploaded_bytes: asset.bytes,
                    logical_bytes: asset.track_bytes(),
                    physical_bytes,
                    original_bytes: asset.original_bytes(),
                    shrinkable_bytes: shrinkable_share(asset, physical_bytes),
                    is_damaged: asset.damaged,
                    is_pack: asset.options.is_pack,
                    is_misplaced: asset.has_misplaced_replicas(),
                    has_mismatch: asset.has_mismatch(),
                    spare_members: if asset.tier().is_none() { spare } else { None },
                    stored_tracks: asset.stored_tracks().count().try_into().unwrap_or(u16::MAX),
                    tiering: Tiering::of(asset).map(Box::new),
                    has_picture: video.is_some() || asset.track(POSTER_TRACK).is_some(),
                    pixels: video.map_or(0, |track| track.width.saturating_mul(track.height)),
                    languages: audio.filter_map(|track| track.language.clone()).collect(),
                    duration_ms: asset.duration_ms(),
                    dates: AssetDates::of(asset),
                    content: asset.sha256.map(ContentKey::of),
                    footage_words: FootageWords::of(asset.footage()),
                    picture_version: asset.picture_version(),
                    has_audio: asset.tracks.iter().any(|track| track.kind == TrackKind::Audio),
                    has_original: asset.original().is_some(),
                    names_camera: asset.footage().camera.is_some(),
                    has_date: AssetDates::of(asset) != AssetDates::default(),
                })
            }
            None => None,
        };
        self.change_asset(id, |row| row.summary = summary);
        Ok(())
    }

    /// Changes the row of an asset, and removes it if nothing is left in it.
    fn change_asset(&mut self, id: AssetId, change: impl FnOnce(&mut AssetRow)) {
        let row = self.assets.entry(id).or_default();
        change(row);

        let is_empty = *row == AssetRow::default();
        let is_ready =
            row.summary.as_ref().is_some_and(|asset| asset.status == IngestStatus::Ready);
        if is_empty {
            self.assets.remove(&id);
        }
        if is_empty || is_ready {
            self.unready_assets.remove(&id);
        } else {
            self.unready_assets.insert(id);
        }
    }

    fn set_upload(&mut self, id: UploadId, record: Option<&UploadRecord>) {
        if record.is_none_or(UploadRecord::is_over) {
            self.open_uploads.remove(&id);
        } else {
            self.open_uploads.insert(id);
        }
    }
}

/// What shrinking saves of an asset's bytes on disk, with its copies or parity.
fn shrinkable_share(asset: &AssetRecord, physical_bytes: u64) -> u64 {
    let saved = u128::from(shrinkable_bytes(asset).unwrap_or(0)) * u128::from(physical_bytes);
    let share = saved.checked_div(asset.track_bytes().into()).unwrap_or(0);
    u64::try_from(share).unwrap_or(u64::MAX)
}
