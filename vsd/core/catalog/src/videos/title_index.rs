//! Finds the episodes of a series, the editions of a film and the extras of either, without going
//! through all videos.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use vs_core::natural::NaturalKey;
use vs_library::naming::VideoKind;

use super::{
    cached::Cached,
    video::{ListKey, VideoSummary},
};

/// Videos by a name, newest first within each.
pub(super) type ByName = BTreeMap<NaturalKey, BTreeSet<ListKey>>;

/// An index of series, films and extras by name. It includes videos in the trash, and ignores visibility.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct TitleIndex {
    pub(super) series: ByName,
    pub(super) films: ByName,
    /// By the name of what they belong to.
    pub(super) extras: ByName,
    /// The films whose title differs from the name in their path, by that title.
    pub(super) retitled: ByName,
    /// The videos of any kind that have the age rating of a series.
    pub(super) rated_by_series: BTreeSet<ListKey>,
    /// The strictest rating of the series in each folder, as derived from `rated_by_series`.
    pub(super) series_folder_ages: Cached<HashMap<String, u8>>,
}

impl TitleIndex {
    pub(super) fn insert(&mut self, list_key: ListKey, video: &VideoSummary) {
        if video.ages.of_series.is_some() {
            self.rated_by_series.insert(list_key);
            self.series_folder_ages = Cached::default();
        }
        for (by_name, name) in self.places_of(video) {
            by_name.entry(name.clone()).or_default().insert(list_key);
        }
    }

    pub(super) fn remove(&mut self, list_key: ListKey, video: &VideoSummary) {
        if self.rated_by_series.remove(&list_key) {
            self.series_folder_ages = Cached::default();
        }
        for (by_name, name) in self.places_of(video) {
            if let Some(videos) = by_name.get_mut(name)
                && videos.remove(&list_key)
                && videos.is_empty()
            {
                by_name.remove(name);
            }
        }
    }

    fn places_of<'a>(&mut self, video: &'a VideoSummary) -> Vec<(&mut ByName, &'a NaturalKey)> {
        match &video.film {
            Some(film) if film.title_key != film.key => {
                vec![(&mut self.films, &film.key), (&mut self.retitled, &film.title_key)]
            }
            Some(film) => vec![(&mut self.films, &film.key)],
            None if video.series().is_some() => vec![(&mut self.series, &video.name_key)],
            None if video.kind == VideoKind::Extra => vec![(&mut self.extras, &video.name_key)],
            None => Vec::new(),
        }
    }
}
