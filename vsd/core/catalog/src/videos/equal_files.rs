//! Videos that were uploaded from the same bytes, as when two phones send one clip.
//!
//! Each keeps its own owner, folder and viewers. The pages show those that a viewer sees as one tile.

use std::{cmp::Reverse, collections::HashSet};

use vs_core::{hash::Hash, id::VideoId};

use super::{
    listings::Listings,
    store::Catalog,
    video::{ContentKey, VideoSummary},
};

impl Catalog {
    /// Lists the videos whose original has this SHA-256, including those in the trash.
    pub fn videos_of_file(&self, sha256: Hash) -> impl Iterator<Item = &VideoSummary> {
        self.content_index.all_with(ContentKey::of(sha256)).filter_map(|id| self.video(id))
    }

    /// Lists the other videos of the same file, including those in the trash.
    pub fn equal_files<'a>(
        &'a self,
        video: &'a VideoSummary,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        let ids = video.content.into_iter().flat_map(|content| self.content_index.sharing(content));
        ids.filter(|id| *id != video.id).filter_map(|id| self.video(id))
    }

    /// Lists the videos that have an equal file.
    pub fn videos_with_equal_files(&self) -> impl Iterator<Item = &VideoSummary> {
        let index = &self.content_index;
        index
            .shared_keys()
            .flat_map(|content| index.all_with(content))
            .filter_map(|id| self.video(id))
    }

    /// Returns those of these videos whose file an earlier one of them has.
    #[must_use]
    pub fn repeated_files(&self, ids: impl Iterator<Item = VideoId>) -> HashSet<VideoId> {
        let mut listed = HashSet::new();
        let mut repeated = HashSet::new();
        for video in ids.filter_map(|id| self.video(id)) {
            if video.content.is_some_and(|content| !listed.insert(content)) {
                repeated.insert(video.id);
            }
        }
        repeated
    }
}

impl<'a> Listings<'a> {
    /// Lists the equal files whose tile stands for this video on a page. The viewer's own video comes
    /// first, and then the oldest. There are none if the listings are not for a page.
    pub(super) fn preferred_equals(
        self,
        video: &'a VideoSummary,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        let viewer = self.page_viewer.and_then(|caller| caller.viewer().and(caller.account()));
        let precedence = move |video: &VideoSummary| {
            (video.access.owner == viewer, Reverse(video.created_ms), Reverse(video.id))
        };

        let equals = self.page_viewer.into_iter().flat_map(|_| self.catalog.equal_files(video));
        equals.filter(move |other| {
            is_in_same_lists(video, other)
                && precedence(other) > precedence(video)
                && self.shows(other)
                && self.better_copies(other).all(|better| better.id != video.id)
        })
    }

    /// Whether a page that lists all videos leaves this one out, because an equal file stands for it.
    #[must_use]
    pub fn is_behind_equal(self, id: VideoId) -> bool {
        self.video(id).is_some_and(|video| self.preferred_equals(video).next().is_some())
    }
}

/// A file that is a clip to one account and an episode to another has to stay in both lists.
fn is_in_same_lists(a: &VideoSummary, b: &VideoSummary) -> bool {
    a.kind == b.kind && a.series() == b.series() && a.step() == b.step()
}
