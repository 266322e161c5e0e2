//! Narrows the lists of films and of series by genre, year and what was watched.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
};

use vs_core::{natural::NaturalKey, text::fold};

use super::video::VideoSummary;

const GENRES_MAX: usize = 200;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TitleFilter {
    /// In any case.
    pub genre: Option<String>,
    pub year_min: Option<u32>,
    pub year_max: Option<u32>,
    pub is_unwatched: bool,
}

impl TitleFilter {
    /// Whether the genres and the year of a film, or of the series of an episode, pass it.
    pub(super) fn admits(&self, video: &VideoSummary) -> bool {
        let has_genre = self.genre.as_ref().is_none_or(|wanted| {
            let wanted = fold(wanted);
            video.genres().any(|genre| fold(genre) == wanted)
        });
        let year = video.year();
        has_genre
            && self.year_min.is_none_or(|min| year >= Some(min))
            && self.year_max.is_none_or(|max| year.is_some_and(|year| year <= max))
    }
}

/// What a [`TitleFilter`] can choose from, in ascending order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TitleChoices {
    /// The [`GENRES_MAX`] most frequent.
    pub genres: Vec<String>,
    pub years: Vec<u32>,
}

impl TitleChoices {
    pub(super) fn of<'a>(videos: impl Iterator<Item = &'a VideoSummary>) -> Self {
        let mut counts: HashMap<&str, usize> = HashMap::new();
        let mut years = BTreeSet::new();
        for video in videos {
            video.genres().for_each(|genre| *counts.entry(genre).or_default() += 1);
            years.extend(video.year());
        }

        let mut genres = Vec::from_iter(counts);
        genres.sort_unstable_by_key(|(genre, count)| (Reverse(*count), *genre));
        genres.truncate(GENRES_MAX);

        // The sort is stable, so the most frequent spelling of a genre stays.
        genres.sort_by_cached_key(|(genre, _)| NaturalKey::of(genre));
        genres.dedup_by_key(|(genre, _)| fold(genre));
        Self {
            genres: genres.into_iter().map(|(genre, _)| genre.to_owned()).collect(),
            years: years.into_iter().collect(),
        }
    }
}
