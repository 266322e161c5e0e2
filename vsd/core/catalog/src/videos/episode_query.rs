//! Reads the numbers of a season and an episode in what somebody has typed.

use super::{searchable::WordMatcher, video::VideoSummary};

/// What was typed, read as the description of an episode: `coast season 2 episode 10`, `coast 10`.
#[derive(Debug)]
pub(super) struct EpisodeQuery {
    other_words: WordMatcher,
    /// The end of `s1e10`, which the names of each episode have.
    label_end: WordMatcher,
    season: Option<u32>,
    episode: Option<u32>,
}

impl EpisodeQuery {
    /// `None` unless the words speak of a season or an episode, or end with a number.
    pub(super) fn parse(words: &[String]) -> Option<Self> {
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

            if let Some((named_season, named_episode)) = numbers_in_label(word) {
                season = named_season.or(season);
                episode = Some(named_episode);
            } else if means("season") {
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
            if episode.is_some() {
                others.pop();
            }
        }
        let is_about_episodes = others.len() < words.len();
        let label_end =
            WordMatcher::new(Vec::from_iter(episode.map(|number| format!("e{number} "))));
        is_about_episodes.then(|| Self {
            other_words: WordMatcher::new(others),
            label_end,
            season,
            episode,
        })
    }

    /// The word `episode` alone would describe every episode of every series.
    pub(super) fn narrows(&self) -> bool {
        self.season.is_some() || self.episode.is_some() || !self.other_words.is_empty()
    }

    pub(super) fn matches(&self, video: &VideoSummary) -> bool {
        if !video.names.may_have(&self.other_words) || !video.names.may_have(&self.label_end) {
            return false;
        }

        let step = video.step();
        (self.episode.is_none() || self.episode == step.episode)
            && (self.season.is_none() || self.season == step.season)
            && video.series().is_some()
            && video.names.has(&self.other_words)
    }
}

/// The season and the episode of `s01e10`, `1x10` or `e10`.
fn numbers_in_label(word: &str) -> Option<(Option<u32>, u32)> {
    if let Some(episode) = word.strip_prefix("ep").or(word.strip_prefix('e')) {
        return Some((None, episode.parse().ok()?));
    }
    let (season, episode) = match word.strip_prefix('s') {
        Some(numbers) => numbers.split_once('e')?,
        None => word.split_once('x')?,
    };
    Some((Some(season.parse().ok()?), episode.parse().ok()?))
}
