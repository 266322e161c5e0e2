//! The catalog as one caller sees it. The files beside this one make its lists.
//!
//! Invariant: every list, count and cover is made of the videos that [`Listings::shows`].

use std::collections::HashMap;

use vs_core::id::{AssetId, VideoId};
use vs_library::{
    dates::date::{LocalDate, Zone},
    watching::is_begun,
};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::table::{IngestStatus, Progress},
};

use super::{
    store::Catalog,
    video::{ListKey, VideoSummary},
};

/// How far one viewer has come in each video that they have played.
pub type History = HashMap<VideoId, Progress>;

/// The catalog as one caller sees it.
#[derive(Clone, Copy, Debug)]
pub struct Listings<'a> {
    pub catalog: &'a Catalog,
    pub visibility: &'a Visibility,
    /// The caller's watch history, which only some listings read.
    pub history: &'a History,
    pub zone: &'a dyn Zone,
    /// The caller, if the lists are for a page. A page shows equal files as one tile, and an
    /// unplayable video only to those who can fix it.
    pub page_viewer: Option<&'a Caller>,
    /// The caller, if the folders that have only its photos and other files are listed too.
    pub file_reader: Option<&'a Caller>,
}

impl<'a> Listings<'a> {
    /// Whether the caller sees a video, and it is not in the trash.
    pub(super) fn shows(&self, video: &VideoSummary) -> bool {
        video.trashed_at.is_none()
            && self.visibility.sees_placed(video.placed())
            && !self.is_unplayable_for_page(video)
    }

    fn is_unplayable_for_page(&self, video: &VideoSummary) -> bool {
        let Some(viewer) = self.page_viewer else { return false };
        if self.is_ready(video) || viewer.may_change(&video.access) {
            return false;
        }
        let asset = self.catalog.asset(video.asset);
        asset.is_some_and(|asset| matches!(asset.status, IngestStatus::Failed { .. }))
    }

    /// Lists the videos that the caller sees and that are not in the trash, newest first.
    pub(super) fn videos(self) -> impl DoubleEndedIterator<Item = &'a VideoSummary> {
        self.catalog.candidates(self.visibility, None).filter(move |video| self.shows(video))
    }

    /// Lists the visible videos that match, newest first. Tests `matches` before visibility, which
    /// is faster if few videos match.
    pub(super) fn videos_where(
        self,
        matches: impl Fn(&VideoSummary) -> bool,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        self.catalog
            .candidates(self.visibility, None)
            .filter(move |video| matches(video) && self.shows(video))
    }

    /// `None` if the caller does not see it, or it is in the trash.
    #[must_use]
    pub fn video(&self, id: VideoId) -> Option<&'a VideoSummary> {
        self.catalog.video(id).filter(|video| self.shows(video))
    }

    /// Lists the videos that the caller sees for each asset, oldest first.
    #[must_use]
    pub fn videos_by_asset(&self) -> HashMap<AssetId, Vec<VideoId>> {
        let mut by_asset = HashMap::<_, Vec<_>>::new();
        for video in self.videos().rev() {
            by_asset.entry(video.asset).or_default().push(video.id);
        }
        by_asset
    }

    pub(super) fn is_ready(&self, video: &VideoSummary) -> bool {
        self.catalog.is_ready(video)
    }

    pub(super) fn is_begun(&self, video: &VideoSummary) -> bool {
        let Some(progress) = self.progress(video) else { return false };
        let asset = self.catalog.asset(video.asset);
        asset.is_some_and(|asset| is_begun(progress.position_ms, asset.duration_ms))
    }

    /// Looks up videos by their index keys, and keeps each that the caller sees, unless the caller
    /// also sees a better copy.
    pub(super) fn listed(
        self,
        list_keys: impl IntoIterator<Item = &'a ListKey>,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        let videos = list_keys.into_iter().filter_map(|list_key| self.catalog.video_at(list_key));
        videos.filter(move |video| self.shows(video) && self.is_best_copy(video))
    }

    pub(super) fn is_watched(&self, video: &VideoSummary) -> bool {
        self.progress(video).is_some_and(|progress| progress.is_watched)
    }

    pub(super) fn duration_ms(&self, video: &VideoSummary) -> u64 {
        self.catalog.asset(video.asset).map_or(0, |asset| asset.duration_ms)
    }

    pub(super) fn recording(&self, video: &VideoSummary) -> Option<LocalDate> {
        *video.local_date.0.get_or_init(|| {
            let of_asset =
                self.catalog.asset(video.asset).map(|asset| asset.dates).unwrap_or_default();
            Some(video.dates.best(of_asset)?.in_zone(self.zone))
        })
    }
}
