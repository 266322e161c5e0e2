//! The [steps](crate::search::query::Step) of a search that need no index.

use std::cmp::Reverse;

use vs_core::{
    id::VideoId,
    text::fold,
    words::{BOUNDARY, searchable_words},
};
use vs_library::naming::VideoKind;

use super::{
    episode_query::EpisodeQuery,
    listings::Listings,
    pager::{Entry, Pager, SeriesSummary, ShelfPage},
    searchable::WordMatcher,
    video::VideoSummary,
};
use crate::search::{
    query::{Query, Term},
    typed_date::TypedDate,
    typo::TypoMatcher,
};

/// What a search does with a series that has the words in its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeriesMatches {
    Unlisted,
    BeforeEpisodes,
    InPlaceOfEpisodes,
}

/// How the names of a video match. The best sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// Apart from `The` and a year.
    WholeTitle,
    TitleBeginsWithWords,
    DescribedEpisode,
    WordsInTitle,
    TitleBeginsWithPrefix,
    PrefixesInTitle,
    InSeriesOrFolder,
}

/// A query, prepared for names.
struct NameRanker {
    prefixes: WordMatcher,
    whole_words: WordMatcher,
    phrase: String,
    episode: Option<EpisodeQuery>,
}

impl NameRanker {
    fn new(query: &Query) -> Self {
        Self {
            prefixes: WordMatcher::new(query.terms.iter().map(Term::needle).collect()),
            whole_words: WordMatcher::new(query.terms.iter().map(Term::whole_needle).collect()),
            phrase: query.phrase().needle(),
            episode: EpisodeQuery::parse(&query.words()).filter(EpisodeQuery::narrows),
        }
    }

    fn matches(&self, video: &VideoSummary) -> bool {
        video.names.has(&self.prefixes) || self.describes(video)
    }

    fn describes(&self, video: &VideoSummary) -> bool {
        self.episode.as_ref().is_some_and(|episode| episode.matches(video))
    }

    /// The rank of a video that matches.
    fn rank(&self, video: &VideoSummary) -> Rank {
        let by_title = self.rank_title(video.title_words());
        if self.describes(video) { by_title.min(Rank::DescribedEpisode) } else { by_title }
    }

    fn rank_title(&self, title: &str) -> Rank {
        let without_article = title.strip_prefix(" the").filter(|rest| rest.starts_with(' '));
        let after = |start: &str| {
            title.strip_prefix(start).or_else(|| without_article?.strip_prefix(start))
        };

        match after(&self.phrase) {
            Some(rest) if is_at_most_a_year(rest) => Rank::WholeTitle,
            Some(_) => Rank::TitleBeginsWithWords,
            None if !self.prefixes.are_all_in(title) => Rank::InSeriesOrFolder,
            None if self.whole_words.are_all_in(title) => Rank::WordsInTitle,
            None if after(self.phrase.trim_end()).is_some() => Rank::TitleBeginsWithPrefix,
            None => Rank::PrefixesInTitle,
        }
    }
}

fn is_episode_of(video: &VideoSummary, series: &SeriesSummary) -> bool {
    video.series().is_some_and(|name| name.eq_ignore_ascii_case(&series.name))
}

fn is_at_most_a_year(rest_of_title: &str) -> bool {
    let mut words = rest_of_title.split_terminator(' ').take_while(|word| *word != BOUNDARY);
    let is_year = |word: &str| matches!(word.parse(), Ok(1880..2040));
    words.next().is_none_or(is_year) && words.next().is_none()
}

/// One term that may have a typo.
struct FuzzyTerm<'a> {
    as_typed: WordMatcher,
    misspelt: Option<(TypoMatcher<'a>, [WordMatcher; 2])>,
}

impl<'a> FuzzyTerm<'a> {
    fn new(term: &'a Term) -> Self {
        let typos = if term.is_prefix { TypoMatcher::new(&term.words) } else { None };
        let misspelt = typos.map(|word| {
            let halves = word.halves().map(|half| WordMatcher::new(vec![half]));
            (word, halves)
        });
        Self { as_typed: WordMatcher::new(vec![term.needle()]), misspelt }
    }

    fn may_be_in(&self, video: &VideoSummary) -> bool {
        let mut halves = self.misspelt.iter().flat_map(|(_, halves)| halves);
        video.names.may_have(&self.as_typed) || halves.any(|half| video.names.may_have(half))
    }

    fn is_in(&self, video: &VideoSummary) -> bool {
        video.names.has(&self.as_typed)
            || self.misspelt.as_ref().is_some_and(|(word, halves)| {
                halves.iter().any(|half| video.names.has(half)) && word.is_in(video.names.as_str())
            })
    }
}

impl Listings<'_> {
    /// The first `count` videos with the words in their names, after such series if those are wanted.
    #[must_use]
    pub fn named(&self, query: &Query, count: usize, series: SeriesMatches) -> ShelfPage {
        let ranker = NameRanker::new(query);
        let mut found: Vec<_> = self.videos_where(|video| ranker.matches(video)).collect();

        let mut pager = Pager::new(0..count);
        if series != SeriesMatches::Unlisted {
            let is_wanted = |series: &str| ranker.prefixes.are_all_in(&searchable_words(series));
            self.add_series(&mut pager, found.iter().copied(), is_wanted);
        }
        if series == SeriesMatches::InPlaceOfEpisodes {
            found.retain(|video| !pager.page.series().any(|series| is_episode_of(video, series)));
        }
        if pager.is_full() {
            return ShelfPage { total: pager.page.total + found.len(), ..pager.page };
        }

        // Extras and lesser copies come after all that they may belong to.
        let is_extra = |video: &VideoSummary| video.kind == VideoKind::Extra;
        let rank = |video| (!self.is_best_copy(video), is_extra(video), ranker.rank(video));
        pager.add(
            found.into_iter().map(|video| (rank(video), video)).collect(),
            |(a_rank, a), (b_rank, b)| a_rank.cmp(b_rank).then_with(|| a.cmp_by_name(b)),
            |(_, video)| Entry::Video(video.id),
        );
        pager.page
    }

    /// The videos of a date that have the other words, in the order of their recording.
    pub fn recorded_in(&self, typed: &TypedDate) -> Vec<VideoId> {
        let matcher = WordMatcher::new(typed.other_words.clone());
        let mut found = Vec::new();
        for video in
            self.videos_where(|video| video.names.has(&matcher) || video.text.has(&matcher))
        {
            let date = self.recording(video).filter(|date| typed.period.contains(Some(*date)));
            found.extend(date.map(|date| (date.local_ms, video.id)));
        }

        found.sort_unstable();
        found.into_iter().map(|(_, id)| id).collect()
    }

    /// Keeps the videos that were recorded on a date.
    pub fn retain_recorded_in(&self, ids: &mut Vec<VideoId>, typed: &TypedDate) {
        let date_of = |id: VideoId| self.recording(self.video(id)?);
        ids.retain(|id| typed.period.contains(date_of(*id)));
    }

    /// The videos that have the words but for typos. The shortest title fits best.
    #[must_use]
    pub fn misspelt(&self, query: &Query) -> Vec<VideoId> {
        let terms: Vec<_> = query.terms.iter().map(FuzzyTerm::new).collect();
        let mut found: Vec<_> = self
            .videos_where(|video| terms.iter().all(|term| term.may_be_in(video)))
            .filter(|video| terms.iter().all(|term| term.is_in(video)))
            .collect();

        found.sort_by_cached_key(|video| {
            let name_bytes = video.series().map_or(video.title_words().len(), str::len);
            (name_bytes, &video.name_key, video.step())
        });
        found.iter().map(|video| video.id).collect()
    }

    /// The newest `count` of the videos that `vsctl find` lists for this text, or that have its words
    /// inside their names.
    #[must_use]
    pub fn with_substrings(&self, text: &str, query: &Query, count: usize) -> Vec<VideoId> {
        let as_typed = WordMatcher::new(text.split_whitespace().map(fold).collect());
        // A word of one or two letters is inside nearly every name.
        let inside =
            |term: &Term| if term.words.len() > 2 { term.words.clone() } else { term.needle() };
        let plain = WordMatcher::new(query.terms.iter().map(inside).collect());
        let may_be_inside = !query.terms.is_empty() && !query.has_quotes;

        let matches = |video: &VideoSummary| {
            video.text.has(&as_typed) || (may_be_inside && video.names.has(&plain))
        };
        self.videos_where(matches).take(count).map(|video| video.id).collect()
    }

    pub fn sort_newest_first(&self, ids: &mut [VideoId]) {
        ids.sort_by_cached_key(|id| Reverse(self.video(*id).map(|video| video.created_ms)));
    }

    pub fn sort_most_viewed_first(&self, ids: &mut [VideoId]) {
        ids.sort_by_cached_key(|id| Reverse(self.video(*id).map(|video| video.views)));
    }

    pub fn drop_episodes(&self, ids: &mut Vec<VideoId>, of: &[SeriesSummary]) {
        let is_episode = |video| of.iter().any(|series| is_episode_of(video, series));
        ids.retain(|id| !self.video(*id).is_some_and(is_episode));
    }

    /// Keeps the videos that the caller sees, and that have these texts as `vsctl find` means it.
    pub fn retain_shown(&self, ids: &mut Vec<VideoId>, texts: &[String]) {
        let matcher = WordMatcher::new(texts.iter().map(|text| fold(text)).collect());
        ids.retain(|id| self.video(*id).is_some_and(|video| video.text.has(&matcher)));
    }
}
