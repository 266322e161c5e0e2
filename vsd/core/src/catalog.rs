//! A summary of the library in memory, so that a search or a status decodes no records. It is not
//! replicated.
//!
//! Invariant: after [`Catalog::update`] with every key that has changed, it equals one that is
//! built anew.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use vs_core::{
    id::{AssetId, UploadId, VideoId},
    text::fold,
};

use crate::{
    derive::policy::shrinkable_bytes,
    meta::{
        kv::TableError,
        layout_cache::LayoutCache,
        table::{
            assets::{AssetRecord, AssetState, Assets, IngestStatus},
            clock::ClusterTime,
            uploads::{UploadRecord, Uploads},
            videos::{ListPosition, VideoRecord, Videos},
        },
        table_def::{TableDef, id_of},
        view::View,
    },
    repair::scheme_policy::SchemeFacts,
};

/// [`ListPosition::key`].
type AgeKey = (u64, u64, VideoId);

/// Summaries of all videos and live assets, and the ids of open uploads.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Catalog {
    videos: BTreeMap<AgeKey, VideoSummary>,
    ages: BTreeMap<VideoId, AgeKey>,
    assets: BTreeMap<AssetId, AssetRow>,
    trash: BTreeSet<(ClusterTime, VideoId)>,
    open_uploads: BTreeSet<UploadId>,
}

/// What a search needs to know of a video.
#[derive(Debug, PartialEq, Eq)]
pub struct VideoSummary {
    pub asset: AssetId,
    pub trashed_at: Option<ClusterTime>,
    views: u64,
    /// Title, description, file name and tags, folded, each on a line.
    text: Box<str>,
    trigrams: Trigrams,
}

/// A Bloom filter of the runs of three bytes in a text. With it a search reads few of the texts,
/// which are scattered in memory.
#[derive(Debug, Default, PartialEq, Eq)]
struct Trigrams([u64; 4]);

impl Trigrams {
    fn of<'a>(texts: impl IntoIterator<Item = &'a String>) -> Self {
        let mut filter = Self::default();
        for run in texts.into_iter().flat_map(|text| text.as_bytes().windows(3)) {
            // Fibonacci hashing reduces the run to 8 bits.
            let bit =
                u32::from_le_bytes([run[0], run[1], run[2], 0]).wrapping_mul(0x9e37_79b1) >> 24;
            filter.0[bit as usize / 64] |= 1 << (bit % 64);
        }
        filter
    }

    fn may_contain(&self, wanted: &Self) -> bool {
        self.0.iter().zip(wanted.0).all(|(has, wanted)| has & wanted == wanted)
    }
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
    pub is_misplaced: bool,
}

/// The videos of an asset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AssetUsage {
    pub listed: u32,
    pub trashed: u32,
    pub views: u64,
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
        view.for_each::<Videos>(|video| {
            catalog.set_video(video.id, Some(video));
            Ok(())
        })?;
        view.for_each::<Uploads>(|upload| {
            catalog.set_upload(upload.id, Some(upload));
            Ok(())
        })?;

        // Inserting one by one has left the nodes of the trees half empty. Collecting packs them.
        catalog.assets = catalog.assets.into_iter().collect();
        catalog.ages = catalog.ages.into_iter().collect();
        catalog.videos = catalog.videos.into_iter().collect();
        Ok(catalog)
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
                self.set_asset(id, view.asset(id)?.as_ref(), view, layouts)?;
            }
            [Uploads::TAG, ..] => {
                let id = id_of::<Uploads>(key)?;
                self.set_upload(id, view.upload(id)?.as_ref());
            }
            _ => {}
        }
        Ok(())
    }

    /// The videos with all these words, newest first.
    pub fn search(
        &self,
        words: &[String],
        after: Option<ListPosition>,
    ) -> impl Iterator<Item = (VideoId, &VideoSummary)> {
        let words: Vec<_> = words.iter().map(|word| fold(word)).collect();
        let start = after.map_or(Bound::Unbounded, |after| Bound::Excluded(after.key()));
        let videos =
            self.videos.range((start, Bound::Unbounded)).map(|((.., id), video)| (*id, video));
        let wanted = Trigrams::of(&words);
        videos.filter(move |(_, video)| {
            video.trigrams.may_contain(&wanted)
                && words.iter().all(|word| video.text.contains(word))
        })
    }

    /// The summary of an asset, if it is live.
    #[must_use]
    pub fn asset(&self, id: AssetId) -> Option<&AssetSummary> {
        self.assets.get(&id)?.summary.as_ref()
    }

    /// All live assets, in the order of their ids.
    pub fn assets(&self) -> impl Iterator<Item = (AssetId, &AssetSummary, AssetUsage)> {
        self.assets.iter().filter_map(|(id, row)| Some((*id, row.summary.as_ref()?, row.usage)))
    }

    /// The latest time at which a video that is in the trash was moved there.
    #[must_use]
    pub fn last_trashed_at(&self) -> Option<ClusterTime> {
        self.trash.last().map(|(at, _)| *at)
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
        if let Some(old) = self.ages.remove(&id).and_then(|age| self.videos.remove(&age)) {
            self.trash.remove(&(old.trashed_at.unwrap_or_default(), id));
            self.change_asset(old.asset, |AssetRow { usage, .. }| {
                if old.trashed_at.is_some() {
                    usage.trashed -= 1
                } else {
                    usage.listed -= 1
                }
                usage.views = usage.views.wrapping_sub(old.views);
            });
        }

        let Some(record @ &VideoRecord { asset, views, .. }) = record else { return };
        let trashed_at = record.trashed.map(|trashed| trashed.at);
        self.trash.extend(trashed_at.map(|at| (at, id)));
        self.change_asset(asset, |AssetRow { usage, .. }| {
            if trashed_at.is_some() {
                usage.trashed += 1
            } else {
                usage.listed += 1
            }
            usage.views = usage.views.wrapping_add(views);
        });

        let mut text = format!("{}\n{}\n{}", record.title, record.description, record.file_name);
        text.extend(record.tags.iter().flat_map(|(key, value)| ["\n", key, "=", value]));
        self.ages.insert(id, record.position().key());
        let text = fold(&text);
        let summary = VideoSummary {
            asset,
            trashed_at,
            views,
            trigrams: Trigrams::of([&text]),
            text: text.into(),
        };
        self.videos.insert(record.position().key(), summary);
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
                let physical_bytes =
                    asset.physical_bytes(layouts.width(view, asset.placement_epoch)?);
                Some(AssetSummary {
                    status: asset.status.clone(),
                    facts: asset.into(),
                    uploaded_bytes: asset.bytes,
                    logical_bytes: asset.track_bytes(),
                    physical_bytes,
                    original_bytes: asset.original_bytes(),
                    shrinkable_bytes: shrinkable_share(asset, physical_bytes),
                    is_damaged: asset.damaged,
                    is_misplaced: asset.has_misplaced_replicas(),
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
        if *row == AssetRow::default() {
            self.assets.remove(&id);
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
