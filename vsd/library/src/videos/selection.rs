//! Lists with the whole records of their videos, for an adapter that describes them in the terms of
//! another API. They go by this node's state, and so need no quorum.

use std::collections::HashSet;

use tokio::task::block_in_place;
use vs_core::{error::Failure, id::VideoId};
use vsd_base::boxed;
use vsd_core_catalog::videos::{
    Entry, FolderSummary, SeriesSummary, ShelfPage,
    listings::{History, Listings},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{AssetRecord, PlaylistKind, PlaylistRecord, Progress, VideoRecord},
    },
};

use super::{describe::is_in_own, find::asset_of, positions::later, service::Library};

/// A video that the caller sees.
#[derive(Debug)]
pub struct VisibleVideo {
    pub video: VideoRecord,
    pub asset: AssetRecord,
    /// In the copy that the caller has played last.
    pub progress: Progress,
    pub is_favourite: bool,
}

/// One entry of a list. A cover has the pictures and the details of what it stands for.
#[derive(Debug)]
pub enum VisibleEntry {
    Video(VisibleVideo),
    Series { series: SeriesSummary, cover: Option<VisibleVideo> },
    Folder { folder: FolderSummary, cover: Option<VisibleVideo> },
}

/// A part of a list.
#[derive(Debug, Default)]
pub struct VisiblePage {
    pub entries: Vec<VisibleEntry>,
    /// The length of the whole list.
    pub total: usize,
}

/// Picks a page from the catalog.
pub trait Picker: Fn(Listings<'_>) -> ShelfPage + Sync {}

impl<F: Fn(Listings<'_>) -> ShelfPage + Sync> Picker for F {}

impl Library {
    /// The entries that `pick` finds, with their records. Videos that the caller does not see are
    /// left out. `history` is only for `pick`, and may be empty if that does not depend on it.
    #[boxed]
    pub async fn shown_page(
        &self,
        caller: &Caller,
        history: &History,
        pick: &dyn Picker,
    ) -> Result<VisiblePage, Failure> {
        let read = |listings: Listings<'_>| {
            let page = pick(listings);
            let with_copies = |entry: &Entry| {
                let id = listings.video(video_of(entry)?)?.id;
                Some((id, listings.catalog.copies_of(id)))
            };
            Ok((page.entries.iter().map(with_copies).collect::<Vec<_>>(), page))
        };
        let (state, (videos, page)) = self.with_listings(caller, history, read).await?;

        // The records are read after the catalog was let go, since all lists wait for that.
        block_in_place(|| {
            let view = state.view();
            let mut entries = Vec::new();
            for (entry, video) in page.entries.into_iter().zip(videos) {
                let shown = video.map(|(id, copies)| self.read_shown(&view, caller, id, &copies));
                let shown = shown.transpose()?.flatten();
                entries.extend(match entry {
                    Entry::Group(_) => None,
                    Entry::Video(_) => shown.map(VisibleEntry::Video),
                    Entry::Series(series) => Some(VisibleEntry::Series { series, cover: shown }),
                    Entry::Folder(folder) => Some(VisibleEntry::Folder { folder, cover: shown }),
                });
            }
            Ok(VisiblePage { entries, total: page.total })
        })
    }

    /// Returns the videos in `ids` that the caller sees, in the given order.
    #[boxed]
    pub async fn shown_videos(
        &self,
        caller: &Caller,
        ids: &[VideoId],
    ) -> Result<Vec<VisibleVideo>, Failure> {
        let pick = |_: Listings<'_>| ShelfPage::whole(ids.iter().copied().map(Entry::Video));
        let entries = self.shown_page(caller, &History::new(), &pick).await?.entries.into_iter();
        let videos = entries.filter_map(|entry| match entry {
            VisibleEntry::Video(video) => Some(video),
            VisibleEntry::Series { .. } | VisibleEntry::Folder { .. } => None,
        });
        Ok(videos.collect())
    }

    /// All that the caller has played.
    pub fn history_of(&self, caller: &Caller) -> Result<History, Failure> {
        match caller.viewer() {
            Some(viewer) => block_in_place(|| self.positions.history(viewer)),
            None => Ok(History::new()),
        }
    }

    /// The caller's favourites, including those that it no longer sees.
    pub fn favourites(&self, caller: &Caller) -> Result<HashSet<VideoId>, Failure> {
        let Some(viewer) = caller.viewer() else { return Ok(HashSet::new()) };
        let playlist = PlaylistRecord::personal_id(viewer, PlaylistKind::Favourites);
        Ok(self.meta.local().view().playlist_videos(playlist)?.into_iter().collect())
    }

    fn read_shown(
        &self,
        view: &View<'_>,
        caller: &Caller,
        id: VideoId,
        copies: &[VideoId],
    ) -> Result<Option<VisibleVideo>, Failure> {
        let Some(video) = view.video(id)? else { return Ok(None) };

        let mut progress = Progress::default();
        if let Some(viewer) = caller.viewer() {
            for copy in copies.iter().chain([&id]) {
                progress = later(progress, self.positions.get(viewer, *copy)?);
            }
        }

        let is_favourite = is_in_own(view, caller, PlaylistKind::Favourites, id)?;
        Ok(Some(VisibleVideo { asset: asset_of(view, &video)?, video, progress, is_favourite }))
    }
}

/// The video that an entry is, or its cover.
pub fn video_of(entry: &Entry) -> Option<VideoId> {
    match entry {
        Entry::Group(_) => None,
        Entry::Video(id) => Some(*id),
        Entry::Series(series) => series.cover,
        Entry::Folder(folder) => folder.cover,
    }
}
