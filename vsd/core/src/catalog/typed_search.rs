//! The search that follows each key: words in titles, series and folders, and numbers of episodes.

use vs_core::natural::without_case_and_accents;

use super::{
    searchable::Wanted,
    shelves::{Pager, Shelves},
    video::VideoSummary,
};

/// What was typed, read as the description of an episode: `coast season 2 episode 10`, `coast 10`.
#[derive(Debug)]
struct EpisodeQuery {
    other_words: Wanted,
    season: Option<u32>,
    episode: Option<u32>,
}

impl EpisodeQuery {
    /// `None` unless the words speak of a season or an episode, or end with a number.
    fn parse(words: &[String]) -> Option<Self> {
        let mut others = Vec::new();
        let mut season = None;
        let mut episode = None;

        let mut rest = words.iter().peekable();
        while let Some(word) = rest.next() {
            // The list must not run empty while one of the two words is half typed.
            let is_last = rest.peek().is_none() && !others.is_empty();
            let means =
                |name: &str| word == name || (is_last && word.len() > 1 && name.starts_with(word));
            let mut number = || rest.next_if(|next| next.parse::<u32>().is_ok())?.parse().ok();

            if means("season") {
                season = number();
            } else if means("episode") || word == "ep" {
                episode = number();
            } else {
                others.push(word.clone());
            }
        }

        if episode.is_none() {
            episode = words
                .last()
                .filter(|last| others.last() == Some(last))
                .and_then(|last| last.parse().ok());
            others.pop_if(|_| episode.is_some());
        }
        let is_about_episodes = others.len() < words.len();
        is_about_episodes.then(|| Self { other_words: Wanted::new(others), season, episode })
    }

    fn matches(&self, video: &VideoSummary) -> bool {
        let step = video.step();
        (self.episode.is_none() || self.episode == step.episode)
            && (self.season.is_none() || self.season == step.season)
            && video.series().is_some()
            && video.names.has(&self.other_words)
    }
}

impl Shelves<'_> {
    /// Adds the series that have all words in their names, the episodes that the words describe,
    /// and then the other videos that have them all.
    pub(super) fn add_matches(&self, pager: &mut Pager, typed: &str) {
        let words: Vec<_> = typed.split_whitespace().map(without_case_and_accents).collect();
        let query = EpisodeQuery::parse(&words);
        let wanted = Wanted::new(words);

        let mut with_words: Vec<_> =
            self.videos().filter(|video| video.names.has(&wanted)).collect();
        let is_wanted = |series: &str| wanted.are_all_in(&without_case_and_accents(series));
        // Without words it lists every video, as the page of a shared folder does.
        if !typed.is_empty() {
            self.add_series(pager, with_words.iter().copied(), is_wanted);
        }

        if let Some(query) = query {
            let described: Vec<_> = self.videos().filter(|video| query.matches(video)).collect();
            // `coast 1` means episode 1, although every `S01` has that digit.
            if !described.is_empty() {
                with_words.retain(|video| video.series().is_none());
            }
            pager.add_by_name(described);
        }
        pager.add_by_name(with_words);
    }
}
