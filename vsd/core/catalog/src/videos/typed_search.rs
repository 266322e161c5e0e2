//! The strict search by which words alone can name what to play: all of them have to be in a title,
//! a series or a folder, or be the numbers of an episode.

use vs_core::words::{searchable_words, typed_words};

use super::{
    episode_query::EpisodeQuery, listings::Listings, pager::Pager, searchable::WordMatcher,
};

impl Listings<'_> {
    /// Adds the series that have all words in their names, the episodes that the words describe,
    /// and then the other videos that have them all.
    pub(super) fn add_matches(&self, pager: &mut Pager, typed: &str) {
        let words = typed_words(typed);
        if words.is_empty() && !typed.trim().is_empty() {
            return;
        }
        let query = EpisodeQuery::parse(&words);
        let matcher = WordMatcher::new(words);

        let mut with_words: Vec<_> = self.videos_where(|video| video.names.has(&matcher)).collect();
        with_words.retain(|video| self.is_best_copy(video));
        let is_wanted = |series: &str| matcher.are_all_in(&searchable_words(series));
        // Without words it lists every video.
        if !typed.is_empty() {
            self.add_series(pager, with_words.iter().copied(), is_wanted);
        }

        if let Some(query) = query {
            let mut described: Vec<_> = self.videos_where(|video| query.matches(video)).collect();
            described.retain(|video| self.is_best_copy(video));
            // `coast 1` means episode 1, although every `S01` has that digit.
            if !described.is_empty() {
                with_words.retain(|video| video.series().is_none());
            }
            pager.add_by_name(described);
        }
        pager.add_by_name(with_words);
    }
}
