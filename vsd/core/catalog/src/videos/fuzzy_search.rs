//! Finds titles by some of their letters, as fzf does: `bgbkbny` is Big Buck Bunny.

use std::{cell::RefCell, cmp::Reverse};

use nucleo_matcher::{
    Matcher, Utf32Str,
    pattern::{AtomKind, CaseMatching, Normalization, Pattern},
};
use vs_core::words::searchable_words;

use super::{
    listings::Listings,
    pager::{Entry, Pager, ShelfPage},
    searchable::WordMatcher,
};
use crate::search::query::Query;

impl Listings<'_> {
    /// The first `count` videos whose titles have the letters of each word in their order, after such
    /// series if those are wanted.
    #[must_use]
    pub fn with_letters(&self, query: &Query, count: usize, with_series: bool) -> ShelfPage {
        // Titles and typed words have lost their case and their accents already.
        let words = query.words().join(" ");
        let pattern =
            Pattern::new(&words, CaseMatching::Respect, Normalization::Never, AtomKind::Fuzzy);
        let scratch = RefCell::new((Matcher::default(), Vec::new()));
        let score = |title: &str| {
            let (matcher, letters) = &mut *scratch.borrow_mut();
            pattern.score(Utf32Str::new(title, letters), matcher)
        };

        // As in fzf, the shorter of two titles with the same score comes first.
        let prefilter = WordMatcher::new(words.split(' ').map(str::to_owned).collect());
        let mut found = Vec::new();
        for video in self.videos_where(|video| video.names.may_have_letters_of(&prefilter)) {
            let title = video.title_words();
            found.extend(score(title).map(|score| ((Reverse(score), title.len()), video)));
        }

        let mut pager = Pager::new(0..count);
        if with_series {
            let is_wanted = |series: &str| score(&searchable_words(series)).is_some();
            self.add_series(&mut pager, found.iter().map(|(_, video)| *video), is_wanted);
        }
        pager.add(
            found,
            |(a_rank, a), (b_rank, b)| a_rank.cmp(b_rank).then_with(|| a.cmp_by_name(b)),
            |(_, video)| Entry::Video(video.id),
        );
        pager.page
    }
}
