//! Series: their episodes in order, and which one comes next.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use vs_core::{id::VideoId, natural::NaturalKey};

use super::{
    listings::Listings,
    order::{Order, Rank},
    pager::{Entry, Pager, SeriesSummary},
    title_filter::TitleFilter,
    video::{ListKey, VideoSummary},
};

/// The place of an episode in its series, of a part in its film, or of a clip among others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Neighbours {
    /// From 1. That of an episode is within its season.
    pub number: usize,
    /// How many its season has.
    pub count: usize,
    /// The previous video, which may be in another season.
    pub previous: Option<VideoId>,
    /// The next video, which may be in another season.
    pub next: Option<VideoId>,
}

/// A season of a series, as far as one caller sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeasonSummary {
    /// The specials are 0, and episodes without a season count as 1.
    pub number: u32,
    pub episodes: usize,
    pub watched: usize,
    /// The first episode, whose picture represents the season.
    pub cover: VideoId,
}

impl<'a> Listings<'a> {
    /// `None` for a video that is neither an episode nor a part. What follows a special depends on the
    /// history.
    #[must_use]
    pub fn neighbours(&self, id: VideoId) -> Option<Neighbours> {
        let video = self.video(id).filter(|video| video.sequence.is_some())?;
        let belongs = |other: &&VideoSummary| {
            other.sequence.is_some()
                && other.name_key == video.name_key
                && other.series().is_some() == video.series().is_some()
                && other.step().is_special == video.step().is_special
                && (other.id == id || (!is_same_episode(other, video) && self.is_ready(other)))
        };
        let is_listed = |other: &&'a VideoSummary| other.id == id || self.is_best_copy(other);
        let mut all = in_order(self.videos().filter(belongs).filter(is_listed).collect());
        all.dedup_by(|a, b| is_same_episode(a, b));

        let at = all.iter().position(|other| other.id == id)?;
        let of_season = |videos: &[&VideoSummary]| {
            videos.iter().filter(|other| other.step().season == video.step().season).count()
        };
        let after_special = video
            .step()
            .is_special
            .then(|| self.next_regular(&in_order(self.episodes(&video.name_key))));
        Some(Neighbours {
            number: of_season(&all[..=at]),
            count: of_season(&all),
            previous: all[..at].last().map(|other| other.id),
            next: after_special.flatten().or(all.get(at + 1).copied()).map(|other| other.id),
        })
    }

    /// The series with this name, in any case.
    #[must_use]
    pub fn series(&self, name: &str) -> Option<SeriesSummary> {
        let episodes = self.episodes(&NaturalKey::of(name));
        (!episodes.is_empty()).then(|| self.summary(episodes))
    }

    /// The names of all series.
    pub fn series_names(self) -> impl Iterator<Item = &'a str> {
        self.catalog
            .titles
            .series
            .values()
            .filter_map(move |list_keys| self.listed(list_keys).next()?.series())
    }

    /// The seasons of a series that have an episode to play, with the specials last.
    #[must_use]
    pub fn seasons(&self, name: &str) -> Vec<SeasonSummary> {
        let episodes = in_order(self.episodes(&NaturalKey::of(name)));

        let mut seasons = BTreeMap::new();
        for episode in episodes.into_iter().filter(|episode| self.is_ready(episode)) {
            let number = episode.season_number();
            let empty = SeasonSummary { number, episodes: 0, watched: 0, cover: episode.id };
            let season = seasons.entry((episode.step().is_special, number)).or_insert(empty);
            season.episodes += 1;
            season.watched += usize::from(self.is_watched(episode));
        }
        seasons.into_values().collect()
    }

    /// In no particular order.
    pub(super) fn episodes(&self, name: &NaturalKey) -> Vec<&'a VideoSummary> {
        self.listed(self.catalog.titles.series.get(name).into_iter().flatten()).collect()
    }

    pub(super) fn add_all_series(&self, pager: &mut Pager, filter: &TitleFilter, order: Order) {
        let is_plain = order == Order::Name && *filter == TitleFilter::default();
        let rank = |list_keys: &'a BTreeSet<ListKey>| {
            let newest = self.listed(list_keys).next()?;
            if is_plain {
                return Some(Rank::Unknown);
            }

            let describing = self.describing_episode(list_keys)?;
            let is_hidden =
                filter.is_unwatched && self.listed(list_keys).all(|it| self.is_watched(it));
            (filter.admits(describing) && !is_hidden).then(|| match order {
                Order::Added => self.rank(newest, order),
                Order::Longest => Rank::greatest_first(self.listed(list_keys).count() as u64),
                _ => self.rank(describing, order),
            })
        };

        let all = self.catalog.titles.series.iter();
        pager.add(
            all.filter_map(|(name, list_keys)| Some((rank(list_keys)?, name))).collect(),
            Ord::cmp,
            |(_, name)| Entry::Series(self.summary(self.episodes(name))),
        );
    }

    /// One episode of each series, which has its genres, year and rating.
    pub(super) fn describing_episodes(self) -> impl Iterator<Item = &'a VideoSummary> {
        self.catalog
            .titles
            .series
            .values()
            .filter_map(move |list_keys| self.describing_episode(list_keys))
    }

    /// An episode that was uploaded alone may be without the details of its series.
    pub(super) fn describing_episode(
        self,
        list_keys: &'a BTreeSet<ListKey>,
    ) -> Option<&'a VideoSummary> {
        let with_details = self.listed(list_keys).find(|episode| episode.details.is_some());
        with_details.or_else(|| self.listed(list_keys).next())
    }

    /// Adds the series of these videos whose names are wanted.
    pub(super) fn add_series(
        &self,
        pager: &mut Pager,
        videos: impl Iterator<Item = &'a VideoSummary>,
        is_wanted: impl Fn(&str) -> bool,
    ) {
        let mut all = by_series(videos.filter(|video| self.is_best_copy(video)));
        all.retain(|_, episodes| episodes[0].series().is_some_and(&is_wanted));
        pager.add(
            all.into_iter().collect(),
            |(a, _), (b, _)| a.cmp(b),
            |(_, episodes)| Entry::Series(self.summary(episodes)),
        );
    }

    /// The episode after the one that was watched last, for each series, with the time of that. An
    /// episode that is begun is under "continue watching" instead.
    pub(super) fn next_episodes(&self) -> impl Iterator<Item = (u64, VideoId)> {
        let played = self.history.keys().filter_map(|id| self.best_copy(*id));
        let names: HashSet<_> = by_series(played).into_keys().collect();

        names.into_iter().filter_map(|name| {
            let (played_ms, next) = self.after_last_played(&in_order(self.episodes(name)))?;
            (!self.is_begun(next)).then_some((played_ms, next.id))
        })
    }

    /// `episodes` is not empty.
    pub(super) fn summary(&self, episodes: Vec<&'a VideoSummary>) -> SeriesSummary {
        let episodes = in_order(episodes);
        let regular = episodes.iter().map(|video| video.step()).filter(|step| !step.is_special);
        let seasons: BTreeSet<_> = regular.map(|step| step.season).collect();
        let ready = || episodes.iter().copied().filter(|video| self.is_ready(video));
        let next = self.after_last_played(&episodes).map(|(_, next)| next);
        let next = next.or_else(|| ready().find(|video| !self.is_watched(video)));

        SeriesSummary {
            name: episodes[0].series().unwrap_or_default().to_owned(),
            seasons: seasons.len(),
            episodes: episodes.len(),
            watched: episodes.iter().filter(|video| self.is_watched(video)).count(),
            cover: ready().next().map(|video| video.id),
            next: next.map(|video| video.id),
        }
    }

    /// When the series was played last, and where it goes on: in that episode if it was left in the
    /// middle, and otherwise with the first later one that is not watched. After a special, the regular
    /// episodes go on.
    fn after_last_played(&self, episodes: &[&'a VideoSummary]) -> Option<(u64, &'a VideoSummary)> {
        let played = episodes.iter().enumerate().filter_map(|(at, video)| {
            let progress = self.progress(video)?;
            (progress.is_watched || self.is_begun(video)).then_some((progress.at_ms, at))
        });
        let (played_ms, at) = played.max()?;
        let last = episodes[at];
        if self.is_begun(last) {
            return Some((played_ms, last));
        }

        let after_special = last.step().is_special.then(|| self.next_regular(episodes));
        let later = || {
            let mut later = episodes[at + 1..].iter().copied();
            later.find(|video| !is_same_episode(video, last) && self.is_open(video))
        };
        Some((played_ms, after_special.flatten().or_else(later)?))
    }

    /// Where the series goes on if its specials are left out. `episodes` are in order.
    fn next_regular(&self, episodes: &[&'a VideoSummary]) -> Option<&'a VideoSummary> {
        let regular = &episodes[..episodes.partition_point(|video| !video.step().is_special)];
        let next = self.after_last_played(regular).map(|(_, next)| next);
        next.or_else(|| regular.iter().copied().find(|video| self.is_open(video)))
    }

    /// Whether a video can be offered as the next one: it is ready and unwatched.
    fn is_open(&self, video: &VideoSummary) -> bool {
        !self.is_watched(video) && self.is_ready(video)
    }
}

fn by_series<'a>(
    videos: impl Iterator<Item = &'a VideoSummary>,
) -> HashMap<&'a NaturalKey, Vec<&'a VideoSummary>> {
    let mut series: HashMap<_, Vec<_>> = HashMap::new();
    let episodes: Vec<_> = videos.filter(|video| video.series().is_some()).collect();
    // A series is mostly uploaded in one go, so its name is hashed once for many episodes.
    for run in episodes.chunk_by(|a, b| a.name_key == b.name_key) {
        series.entry(&run[0].name_key).or_default().extend(run);
    }
    series
}

fn in_order(mut videos: Vec<&VideoSummary>) -> Vec<&VideoSummary> {
    videos.sort_unstable_by(|a, b| a.cmp_by_name(b));
    videos
}

/// An episode, and then those of `episodes` that play after it.
pub(super) fn queue_from<'a>(
    first: &'a VideoSummary,
    mut episodes: Vec<&'a VideoSummary>,
) -> Vec<&'a VideoSummary> {
    episodes.retain(|episode| episode.cmp_by_name(first).is_gt());
    episodes.push(first);

    let mut queue = in_order(episodes);
    queue.dedup_by(|a, b| is_same_episode(a, b));
    queue
}

/// Videos with one number never follow each other, even if they are too different to be copies.
fn is_same_episode(a: &VideoSummary, b: &VideoSummary) -> bool {
    a.step() == b.step() && a.step().episode.or(a.step().part).is_some()
}
