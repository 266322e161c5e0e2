//! The lists that people browse: films, series, clips, folders, what they have begun, and what is new.
//!
//! Each list takes at most one pass over the catalog, and only the page that is asked for is sorted.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap, HashSet},
    ops::Range,
};

use vs_core::{id::VideoId, natural::NaturalKey};
use vs_library::{dates::period::Period, folder::FolderPath, naming::VideoKind};
use vsd_core_state::meta::table::age_rating::MinimumAge;

use super::{
    listings::Listings,
    order::{Order, Ranked, cmp_ranked},
    pager::{Entry, Pager, ShelfPage},
    series::Neighbours,
    title_filter::{TitleChoices, TitleFilter},
    video::VideoSummary,
};

/// Nobody comes back to finish a clip or a trailer that is shorter than this.
const CONTINUED_CLIP_MS_MIN: u64 = 30_000;

/// One list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shelf {
    /// Videos that are begun, the last played first.
    Continue,
    /// For each series that is being watched, the episode that comes next.
    NextEpisodes,
    /// The given live streams.
    Live(Vec<VideoId>),
    /// Recently added videos, without the video halves of Live Photos.
    RecentlyAdded,
    /// Recently added titles: each series and each film once, without extras.
    NewTitles,
    /// Like [`Self::NewTitles`], with one entry for each batch of clips.
    NewBatches,
    /// The batch whose latest clip this is.
    Batch(VideoId),
    /// The years that have clips, the latest first.
    Years,
    /// The sections of the timeline, or of one of its years.
    Months(Option<Period>),
    /// The clips of a period, the latest first.
    Period(Period),
    /// What is no episode and no extra, by date of recording, the latest first.
    Recorded,
    /// Videos that are not films, episodes or extras, by date of recording, latest first.
    Clips,
    /// The subfolders of a folder, and then its videos.
    Folder(FolderPath),
    /// The subfolders alone.
    Subfolders(FolderPath),
    Films(TitleFilter),
    AllSeries(TitleFilter),
    /// The episodes of the series with this name.
    Series(String),
    /// The other editions and parts of this video's film, and the extras of its film or series.
    Related(VideoId),
    /// Series, and then videos, with all these words in their names.
    Search(String),
}

impl Shelf {
    /// Whether the list depends on what was watched.
    #[must_use]
    pub fn needs_history(&self) -> bool {
        match self {
            Self::Live(_)
            | Self::RecentlyAdded
            | Self::Recorded
            | Self::Clips
            | Self::Batch(_)
            | Self::Years
            | Self::Months(_)
            | Self::Period(_)
            | Self::Related(_) => false,
            Self::Films(filter) => filter.is_unwatched,
            _ => true,
        }
    }
}

impl<'a> Listings<'a> {
    /// The entries of a list that have these positions. Without an order it has its usual one.
    #[must_use]
    pub fn page(&self, shelf: &Shelf, order: Option<Order>, wanted: Range<usize>) -> ShelfPage {
        let mut pager = Pager::new(wanted);
        let by_name = order.unwrap_or(Order::Name);
        let by_date = order.unwrap_or(Order::Newest);

        match shelf {
            Shelf::Continue => self.add_played(&mut pager, self.begun(), order),
            Shelf::NextEpisodes => self.add_played(&mut pager, self.next_episodes(), order),
            Shelf::RecentlyAdded => match order {
                Some(order) => self.add_in_order(&mut pager, self.added(), order),
                None => pager.add_sorted(self.added(), |video| Entry::Video(video.id)),
            },
            Shelf::NewTitles => self.add_new_titles(&mut pager, order),
            Shelf::NewBatches => self.add_in_batches(&mut pager, self.new_titles()),
            Shelf::Batch(latest) => self.add_in_order(&mut pager, self.batch_of(*latest), by_date),
            Shelf::Years => self.add_years(&mut pager),
            Shelf::Months(year) => self.add_months(&mut pager, *year),
            Shelf::Period(period) => self.add_in_order(
                &mut pager,
                self.clips().filter(|clip| period.contains(self.recording(clip))),
                by_date,
            ),
            Shelf::Live(ids) => {
                self.add_in_order(&mut pager, ids.iter().filter_map(|id| self.video(*id)), by_name)
            }
            Shelf::Recorded => self.add_recorded(&mut pager, order),
            Shelf::Clips => self.add_in_order(&mut pager, self.clips(), by_date),
            Shelf::Folder(path) => {
                self.add_subfolders(&mut pager, path, by_name);
                self.add_in_order(&mut pager, self.videos_in(path), by_name);
            }
            Shelf::Subfolders(path) => self.add_subfolders(&mut pager, path, by_name),
            Shelf::Films(filter) => {
                let is_hidden = |film| filter.is_unwatched && self.is_film_watched(film);
                let films = self.films().filter(|film| filter.admits(film) && !is_hidden(film));
                self.add_in_order(&mut pager, films, by_name);
            }
            Shelf::AllSeries(filter) => self.add_all_series(&mut pager, filter, by_name),
            Shelf::Series(name) => {
                self.add_in_order(&mut pager, self.episodes(&NaturalKey::of(name)), by_name)
            }
            Shelf::Related(video) => self.add_related(&mut pager, *video),
            Shelf::Search(text) => self.add_matches(&mut pager, text),
        }
        pager.page
    }

    /// The genres and the years of the films or of the series, whatever their filter is.
    #[must_use]
    pub fn choices(&self, shelf: &Shelf) -> Option<TitleChoices> {
        match shelf {
            Shelf::Films(_) => Some(TitleChoices::of(self.films())),
            Shelf::AllSeries(_) => Some(TitleChoices::of(self.describing_episodes())),
            _ => None,
        }
    }

    /// The clips around this one: among those of its folder in this order, or else on the timeline.
    #[must_use]
    pub fn neighbours_of_clip(&self, id: VideoId, in_folder: Option<Order>) -> Option<Neighbours> {
        let video = self.video(id)?;
        let (mut clips, order) = match in_folder {
            Some(order) => (self.videos_in(&video.folder), order),
            None => (self.clips().collect(), Order::Newest),
        };
        clips.retain(|clip| clip.id != id && clip.kind == VideoKind::Clip && self.is_ready(clip));
        for equal in self.preferred_equals(video) {
            clips.retain(|clip| clip.id != equal.id);
        }

        let own = (self.rank(video, order), video);
        let ranked = clips.iter().map(|clip| (self.rank(clip, order), *clip));
        let (before, after): (Vec<Ranked<'_>>, Vec<_>) =
            ranked.partition(|clip| cmp_ranked(clip, &own).is_lt());
        Some(Neighbours {
            number: before.len() + 1,
            count: clips.len() + 1,
            previous: before.into_iter().max_by(cmp_ranked).map(|(_, clip)| clip.id),
            next: after.into_iter().min_by(cmp_ranked).map(|(_, clip)| clip.id),
        })
    }

    /// Adds videos with the times at which they were played.
    fn add_played(
        &self,
        pager: &mut Pager,
        played: impl Iterator<Item = (u64, VideoId)>,
        order: Option<Order>,
    ) {
        match order {
            Some(order) => {
                self.add_in_order(pager, played.filter_map(|(_, id)| self.video(id)), order)
            }
            None => add_latest_first(pager, played),
        }
    }

    pub(super) fn begun(&self) -> impl Iterator<Item = (u64, VideoId)> {
        let is_worth_finishing = |video: &&VideoSummary| {
            matches!(video.kind, VideoKind::Film | VideoKind::Episode)
                || self.duration_ms(video) >= CONTINUED_CLIP_MS_MIN
        };
        let best = self.history.keys().filter_map(|id| self.best_copy(*id));
        let begun = best.filter(|video| self.is_begun(video)).filter(is_worth_finishing);
        let begun = begun.filter_map(|video| Some((self.progress(video)?.at_ms, video.id)));
        begun.collect::<BTreeSet<_>>().into_iter()
    }

    /// Lists the visible videos that have no age rating, newest first.
    pub fn unrated(self) -> impl Iterator<Item = &'a VideoSummary> {
        self.videos_where(|video| video.ages.rating.minimum == MinimumAge::Unrated)
    }

    /// Lists the best copy of each visible video, newest first, without Live Photos.
    pub(super) fn added(self) -> impl Iterator<Item = &'a VideoSummary> {
        self.videos().filter(move |video| !video.is_live_photo && self.is_best_copy(video))
    }

    /// The start of [`Shelf::NewTitles`], of the playable videos of these kinds.
    /// It counts no total, and so seldom goes through all videos.
    #[must_use]
    pub fn newest_titles(self, kinds: &[VideoKind], count: usize) -> Vec<Entry> {
        let may_exist = |kind: &VideoKind| match kind {
            VideoKind::Film => !self.catalog.titles.films.is_empty(),
            VideoKind::Episode => !self.catalog.titles.series.is_empty(),
            VideoKind::Clip | VideoKind::Extra => true,
        };
        if !kinds.iter().any(may_exist) {
            return Vec::new();
        }

        let videos = self.videos_where(|video| kinds.contains(&video.kind)).filter(|video| {
            !video.is_live_photo && self.is_best_copy(video) && self.is_ready(video)
        });

        let mut seen = SeenTitles::default();
        let titles = videos.filter_map(|video| seen.new_title(self, video));
        titles.take(count).map(|video| self.title_entry(video)).collect()
    }

    /// The series of an episode, and any other video itself.
    pub(super) fn title_entry(self, video: &VideoSummary) -> Entry {
        let series = video.series().and_then(|name| self.series(name));
        series.map_or(Entry::Video(video.id), Entry::Series)
    }

    /// A series or a film has the place of its latest upload.
    fn new_titles(self) -> impl Iterator<Item = &'a VideoSummary> {
        let mut seen = SeenTitles::default();
        self.added().filter_map(move |video| seen.new_title(self, video))
    }

    fn add_new_titles(self, pager: &mut Pager, order: Option<Order>) {
        let titles = self.new_titles();

        let entry = |video: &VideoSummary| self.title_entry(video);
        match order {
            Some(order) => {
                let ranked = titles.map(|video| (self.rank(video, order), video));
                pager.add(ranked.collect(), cmp_ranked, |(_, video)| entry(video));
            }
            None => pager.add_sorted(titles, entry),
        }
    }

    fn add_recorded(self, pager: &mut Pager, order: Option<Order>) {
        let videos = self.videos().filter(|video| {
            video.sequence.is_none() && video.kind != VideoKind::Extra && self.is_best_copy(video)
        });
        let at_ms = |video| self.recording(video).map(|date| date.local_ms);
        match order {
            Some(order) => self.add_in_order(pager, videos, order),
            None => add_latest_first(pager, videos.map(|video| (at_ms(video), video.id))),
        }
    }

    pub(super) fn clips(self) -> impl Iterator<Item = &'a VideoSummary> {
        let clips = self.videos_where(|video| video.kind == VideoKind::Clip);
        clips.filter(move |video| self.is_best_copy(video))
    }
}

/// The series and the films that a list has so far.
#[derive(Debug, Default)]
struct SeenTitles<'a> {
    series: HashSet<&'a NaturalKey>,
    last_series: Option<&'a NaturalKey>,
    films: HashSet<VideoId>,
    first_cuts: HashMap<&'a NaturalKey, &'a VideoSummary>,
}

impl<'a> SeenTitles<'a> {
    /// The video that stands for this one, unless the list has that already.
    fn new_title(
        &mut self,
        listings: Listings<'a>,
        video: &'a VideoSummary,
    ) -> Option<&'a VideoSummary> {
        if let Some(film) = &video.film {
            let first =
                *self.first_cuts.entry(&film.key).or_insert_with(|| listings.first_cut_of(video));
            let is_first_too = listings.precedence(video) == listings.precedence(first);
            let standing = if is_first_too { video } else { first };
            return self.films.insert(standing.id).then_some(standing);
        }
        if video.series().is_none() {
            return (video.kind != VideoKind::Extra).then_some(video);
        }

        // A series is mostly uploaded in one go, so its name is hashed once for many episodes.
        let previous = self.last_series.replace(&video.name_key);
        (previous != Some(&video.name_key) && self.series.insert(&video.name_key)).then_some(video)
    }
}

fn add_latest_first<T: Ord>(pager: &mut Pager, videos: impl Iterator<Item = (T, VideoId)>) {
    pager.add(videos.map(Reverse).collect(), Ord::cmp, |Reverse((_, id))| Entry::Video(id));
}
