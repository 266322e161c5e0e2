//! Films: which of their editions and parts stands for them in lists, and what belongs to them.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::id::VideoId;

use super::{
    listings::Listings,
    pager::{Entry, Pager},
    video::{Cut, ListKey, VideoSummary},
};

impl<'a> Listings<'a> {
    /// The videos that stand for the films, in no particular order.
    pub(super) fn films(self) -> impl Iterator<Item = &'a VideoSummary> {
        self.catalog.titles.films.values().flat_map(move |list_keys| self.first_cuts(list_keys))
    }

    /// A video that stands for the film of this one.
    pub(super) fn first_cut_of(self, video: &'a VideoSummary) -> &'a VideoSummary {
        self.first_cuts(self.namesakes(video)).first().copied().unwrap_or(video)
    }

    /// Returns the sort key that picks the video to represent a film. Playable videos sort first,
    /// and among them the first part of the plainest edition.
    pub(super) fn precedence(self, video: &'a VideoSummary) -> (bool, Option<&'a Cut>) {
        (!self.is_ready(video), cut(video))
    }

    /// Whether the caller has watched all parts of any one edition of this video's film.
    pub(super) fn is_film_watched(self, video: &VideoSummary) -> bool {
        let mut editions = BTreeMap::new();
        for other in self.listed(self.namesakes(video)) {
            // Another video of the same cut is another film with this name.
            if other.id == video.id || cut(other) != cut(video) {
                let edition = cut(other).map(|cut| &cut.edition);
                *editions.entry(edition).or_insert(true) &= self.is_watched(other);
            }
        }
        editions.into_values().any(|is_watched| is_watched)
    }

    /// Adds the other editions and parts of a film, and then the extras of a film or a series.
    pub(super) fn add_related(self, pager: &mut Pager, id: VideoId) {
        let Some(video) = self.video(id) else { return };

        let others = self.listed(self.namesakes(video)).filter(|other| cut(other) != cut(video));
        pager.add(
            others.collect(),
            |a, b| (cut(a), a.id).cmp(&(cut(b), b.id)),
            |other| Entry::Video(other.id),
        );

        // An extra names its film by the path, or by the title in a Kodi file.
        let names = match &video.film {
            Some(film) => BTreeSet::from([&film.key, &film.title_key]),
            None => video.series().map(|_| &video.name_key).into_iter().collect(),
        };
        let extras = names.into_iter().filter_map(|name| self.catalog.titles.extras.get(name));
        pager.add_by_name(self.listed(extras.flatten()).collect());
    }

    fn namesakes(self, video: &VideoSummary) -> impl Iterator<Item = &'a ListKey> + use<'a> {
        let films = &self.catalog.titles.films;
        video.film.as_ref().and_then(|film| films.get(&film.key)).into_iter().flatten()
    }

    /// There are several if different recordings have one name, such as `Holiday (2019)`, and none of
    /// those may hide another.
    fn first_cuts(self, list_keys: impl IntoIterator<Item = &'a ListKey>) -> Vec<&'a VideoSummary> {
        let mut videos: Vec<_> = self.listed(list_keys).collect();
        let first = videos.iter().map(|video| self.precedence(video)).min();
        videos.retain(|video| Some(self.precedence(video)) == first);
        videos
    }
}

fn cut(video: &VideoSummary) -> Option<&Cut> {
    video.film.as_ref().map(|film| &film.cut)
}
