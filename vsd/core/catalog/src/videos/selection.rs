//! Lists that a client puts together itself, from a place, kinds, conditions and an order.
//!
//! Our own pages and players ask for a fixed [`Shelf`](super::Shelf), each of which has its quickest
//! way through the catalog. Other people's apps combine their conditions freely. A selection
//! therefore collects the candidates of its place, and filters those. It has only videos that can
//! be played, because these apps cannot show that one is still being processed.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashSet},
    hash::{DefaultHasher, Hash, Hasher},
    ops::Range,
};

use vs_core::{
    id::VideoId,
    natural::NaturalKey,
    text::fold,
    words::{searchable_words, typed_words},
};
use vs_library::{folder::FolderPath, naming::VideoKind};

use super::{
    listings::Listings,
    order::{Direction, Order, Rank},
    pager::{Entry, Pager, ShelfPage},
    searchable::WordMatcher,
    series::queue_from,
    video::{ListKey, VideoSummary},
};

/// One list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    pub place: Place,
    pub kinds: Kinds,
    pub conditions: Conditions,
    pub sorting: Sorting,
    pub direction: Direction,
}

/// Where the entries of a [`Selection`] are from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Place {
    /// Everything, with each film once.
    #[default]
    Library,
    /// The subfolders of a folder, and then its own videos.
    Folder(FolderPath),
    /// The videos in a folder and below it.
    BelowFolder(FolderPath),
    /// The episodes of a series, or of one season, from one episode on.
    Series { name: String, season: Option<u32>, from: Option<VideoId> },
    /// An explicit list of videos, in the given order.
    Videos(Vec<VideoId>),
    /// As [`Shelf::Continue`](super::Shelf::Continue).
    Begun,
    /// As [`Shelf::NextEpisodes`](super::Shelf::NextEpisodes).
    NextEpisodes,
}

/// What a [`Selection`] lists.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Kinds {
    pub videos: Vec<VideoKind>,
    /// Whether to list series. Only [`Place::Library`] has any.
    pub series: bool,
    /// Whether to list folders. Only [`Place::Folder`] has any.
    pub folders: bool,
}

/// An entry has to meet all of these. One that is empty or `None` is met by every entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conditions {
    /// All of these words are in its names.
    pub words: String,
    /// The inclusive lower bound of the entry's name.
    pub name_from: Option<NaturalKey>,
    pub name_before: Option<NaturalKey>,
    /// The entry must have one of these genres, ignoring case.
    pub genres: Vec<String>,
    pub years: Vec<u32>,
    pub is_watched: Option<bool>,
    pub is_begun: bool,
    /// The entry must be one of these videos, or a series that contains one.
    pub among: Option<HashSet<VideoId>>,
}

/// The order of a [`Selection`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sorting {
    /// The order of its place if that has one, and otherwise by name.
    #[default]
    OfPlace,
    By(Order),
    /// What was played last comes first.
    Played,
    /// Pseudorandom order. Equal seeds give equal orders, so that pages do not overlap.
    Shuffled {
        seed: u64,
    },
}

/// A video, or an episode that stands for its series.
struct Candidate<'a> {
    rank: Rank,
    video: &'a VideoSummary,
    is_series: bool,
}

impl Conditions {
    fn admit_name(&self, name: &NaturalKey) -> bool {
        self.name_from.as_ref().is_none_or(|from| name >= from)
            && self.name_before.as_ref().is_none_or(|before| name < before)
    }

    fn admit_details(&self, video: &VideoSummary) -> bool {
        let is_wanted = |genre| self.genres.iter().any(|wanted| fold(wanted) == fold(genre));
        (self.genres.is_empty() || video.genres().any(is_wanted))
            && (self.years.is_empty() || video.year().is_some_and(|it| self.years.contains(&it)))
    }

    fn are_on_details(&self) -> bool {
        !self.genres.is_empty() || !self.years.is_empty()
    }
}

impl<'a> Listings<'a> {
    /// The entries of a selection that have these positions.
    #[must_use]
    pub fn select(self, selection: &Selection, wanted: Range<usize>) -> ShelfPage {
        let Selection { place, kinds, conditions, sorting, direction } = selection;
        let mut pager = Pager::new(wanted);
        let words = WordMatcher::new(typed_words(&conditions.words));
        if words.is_empty() && !conditions.words.trim().is_empty() {
            return pager.page;
        }

        // A folder has only its name to be judged by. It stays, since it may lead to what is wanted.
        if let Place::Folder(path) = place
            && kinds.folders
        {
            let order = if let Sorting::By(order) = sorting { *order } else { Order::Name };
            self.add_some_subfolders(&mut pager, path, order, *direction, |name| {
                conditions.admit_name(&NaturalKey::of(name))
                    && words.are_all_in(&searchable_words(name))
            });
        }

        let mut candidates = self.video_candidates(selection, &words);
        if *place == Place::Library && kinds.series {
            let all = self.catalog.titles.series.values();
            candidates.extend(
                all.filter_map(|list_keys| self.series_candidate(list_keys, selection, &words)),
            );
        }

        let compare = |a: &Candidate<'_>, b: &Candidate<'_>| {
            let usual = a.rank.cmp(&b.rank).then_with(|| a.video.cmp_by_name(b.video));
            direction.apply(usual.then(b.is_series.cmp(&a.is_series)))
        };
        pager.add(candidates, compare, |Candidate { video, is_series, .. }| {
            if is_series {
                Entry::Series(self.summary(self.episodes(&video.name_key)))
            } else {
                Entry::Video(video.id)
            }
        });
        pager.page
    }

    fn video_candidates(self, selection: &Selection, words: &WordMatcher) -> Vec<Candidate<'a>> {
        let Selection { place, kinds, conditions, sorting, .. } = selection;
        let mut videos = match (place, &conditions.among) {
            // A favourite may be a copy or an edition that the list of the library leaves out.
            (Place::Library, Some(ids)) => ids.iter().filter_map(|id| self.video(*id)).collect(),
            _ => self.videos_of_place(place, &kinds.videos),
        };
        videos.retain(|video| {
            kinds.videos.contains(&video.kind)
                && conditions.among.as_ref().is_none_or(|ids| ids.contains(&video.id))
                && video.names.has(words)
                && conditions.admit_name(&video.name_key)
                && conditions.admit_details(video)
                && conditions.is_watched.is_none_or(|wanted| self.is_watched(video) == wanted)
                && (!conditions.is_begun || self.is_begun(video))
                && self.is_ready(video)
        });

        let keeps_order = *sorting == Sorting::OfPlace
            && matches!(place, Place::Videos(_) | Place::Begun | Place::NextEpisodes);
        let candidate = |(video, position)| {
            let rank =
                if keeps_order { Rank::Known(position) } else { self.rank_by(video, *sorting) };
            Candidate { rank, video, is_series: false }
        };
        videos.into_iter().zip(0..).map(candidate).collect()
    }

    /// Returns the candidate videos of a place. `kinds` is only a hint: the result may include other kinds.
    fn videos_of_place(self, place: &Place, kinds: &[VideoKind]) -> Vec<&'a VideoSummary> {
        match place {
            _ if kinds.is_empty() => Vec::new(),
            Place::Library => self.videos_of_kinds(kinds),
            Place::Folder(path) => self.videos_in(path),
            Place::BelowFolder(path) => self.videos_below(path).collect(),
            Place::Series { name, season, from } => {
                let mut episodes = self.episodes(&NaturalKey::of(name));
                episodes.retain(|episode| season.is_none_or(|it| episode.season_number() == it));
                match from.and_then(|id| self.video(id)).filter(|first| first.series().is_some()) {
                    Some(first) => queue_from(first, episodes),
                    None => episodes,
                }
            }
            Place::Videos(ids) => ids.iter().filter_map(|id| self.video(*id)).collect(),
            Place::Begun => self.latest_first(self.begun().collect()),
            Place::NextEpisodes => self.latest_first(self.next_episodes().collect()),
        }
    }

    /// Films have an index, so that only the other kinds need a pass over all videos.
    fn videos_of_kinds(self, kinds: &[VideoKind]) -> Vec<&'a VideoSummary> {
        let mut videos = Vec::new();
        if kinds.contains(&VideoKind::Film) {
            videos.extend(self.films());
        }
        if kinds.iter().any(|kind| *kind != VideoKind::Film) {
            let others =
                self.videos_where(|it| it.kind != VideoKind::Film && kinds.contains(&it.kind));
            videos.extend(others.filter(|video| self.is_best_copy(video)));
        }
        videos
    }

    fn latest_first(self, mut played: Vec<(u64, VideoId)>) -> Vec<&'a VideoSummary> {
        played.sort_unstable_by_key(|it| Reverse(*it));
        played.into_iter().filter_map(|(_, id)| self.video(id)).collect()
    }

    /// The series with these episodes, if it meets the conditions. All its episodes are read only
    /// if a condition or the order depends on them.
    fn series_candidate(
        self,
        list_keys: &'a BTreeSet<ListKey>,
        Selection { conditions, sorting, .. }: &Selection,
        words: &WordMatcher,
    ) -> Option<Candidate<'a>> {
        let episodes = || self.listed(list_keys);
        let newest = episodes().find(|episode| self.is_ready(episode))?;

        let is_watched = || episodes().all(|episode| self.is_watched(episode));
        let is_admitted = conditions.admit_name(&newest.name_key)
            && (words.is_empty() || words.are_all_in(&searchable_words(newest.series()?)))
            && (!conditions.are_on_details()
                || conditions.admit_details(self.describing_episode(list_keys)?))
            && conditions.is_watched.is_none_or(|wanted| is_watched() == wanted)
            && (!conditions.is_begun || episodes().any(|episode| self.is_begun(episode)))
            && conditions
                .among
                .as_ref()
                .is_none_or(|ids| episodes().any(|it| ids.contains(&it.id)));
        if !is_admitted {
            return None;
        }

        let rank = match *sorting {
            Sorting::By(order @ (Order::Newest | Order::Oldest | Order::Rating)) => {
                self.rank(self.describing_episode(list_keys)?, order)
            }
            Sorting::Played => {
                episodes().map(|episode| self.rank_by(episode, Sorting::Played)).min()?
            }
            other => self.rank_by(newest, other),
        };
        Some(Candidate { rank, video: newest, is_series: true })
    }

    fn rank_by(self, video: &VideoSummary, sorting: Sorting) -> Rank {
        match sorting {
            Sorting::OfPlace => self.rank(video, Order::Name),
            Sorting::By(order) => self.rank(video, order),
            Sorting::Played => self
                .progress(video)
                .map_or(Rank::Unknown, |played| Rank::greatest_first(played.at_ms)),
            Sorting::Shuffled { seed } => {
                let mut hasher = DefaultHasher::new();
                (seed, video.id).hash(&mut hasher);
                Rank::Known(hasher.finish().cast_signed())
            }
        }
    }
}
