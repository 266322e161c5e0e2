//! Finds the cues and chapters of one video that match a query.

use std::cmp::Reverse;

use vs_core::words::searchable_words;

use super::{document::Passage, query::Query};

/// For each video.
const MOMENTS_MAX: usize = 11;
/// Matches of two tracks within this time are the same moment.
const SAME_MOMENT_MS: u64 = 1_500;
const EXCERPT_CHARS_MAX: usize = 200;

/// How well a passage matches. The best sorts last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// A partial match, scored by the bytes of the terms that occur in the passage but not in the video's names.
    Partly(usize),
    AllTerms,
    Phrase,
}

/// A query, prepared for passages.
#[derive(Debug)]
pub struct MomentFinder {
    phrase: String,
    needles: Vec<String>,
}

impl MomentFinder {
    #[must_use]
    pub fn new(query: &Query) -> Self {
        Self { phrase: query.phrase().needle(), needles: query.needles_in_moments() }
    }

    /// The passages that have all terms, the best first. If there are none and `names` is given,
    /// those that have the most of what these names do not: `spoon` for `the matrix spoon`.
    #[must_use]
    pub fn find<'a>(&self, passages: &'a str, names: Option<&str>) -> Vec<Passage<'a>> {
        let names = names.map(searchable_words);
        let is_unexplained =
            |needle: &&String| names.as_ref().is_some_and(|names| !names.contains(*needle));
        let unexplained: Vec<_> = self.needles.iter().filter(is_unexplained).collect();

        let mut found = Vec::new();
        let mut phrases = 0;
        let mut buffer = String::new();
        for passage in passages.lines().filter_map(Passage::parse) {
            if !self.may_fit(passage.text, &mut buffer) {
                continue;
            }
            let Some(fit) = self.fit(&searchable_words(passage.text), &unexplained) else {
                continue;
            };
            found.push((fit, passage));

            // Nothing that comes later is better.
            phrases += usize::from(fit == Fit::Phrase);
            if phrases == 2 * MOMENTS_MAX {
                break;
            }
        }
        best_of(found)
    }

    /// Rules out most cues of a film without splitting them into words.
    fn may_fit(&self, text: &str, buffer: &mut String) -> bool {
        if !text.is_ascii() || text.contains(['\'', '`']) {
            return true;
        }
        text.clone_into(buffer);
        buffer.make_ascii_lowercase();
        let mut first_words = self.needles.iter().filter_map(|needle| needle.split(' ').nth(1));
        first_words.any(|word| buffer.contains(word))
    }

    fn fit(&self, words: &str, unexplained: &[&String]) -> Option<Fit> {
        if !self.needles.is_empty() && self.needles.iter().all(|needle| words.contains(needle)) {
            return Some(if words.contains(&self.phrase) { Fit::Phrase } else { Fit::AllTerms });
        }
        let contained = unexplained.iter().filter(|needle| words.contains(**needle));
        Some(contained.map(|needle| needle.len()).sum()).filter(|bytes| *bytes > 0).map(Fit::Partly)
    }

    /// A passage's text, or of a long one the part that matches best.
    #[must_use]
    pub fn excerpt(&self, text: &str) -> String {
        let chars: Vec<_> = text.chars().collect();
        if chars.len() <= EXCERPT_CHARS_MAX {
            return text.to_owned();
        }

        // The parts overlap, so that one of them has the match whole.
        let needles: Vec<_> = self.needles.iter().collect();
        let starts = (0..chars.len()).step_by(EXCERPT_CHARS_MAX / 2);
        let parts =
            starts.map(|start| String::from_iter(chars[start..].iter().take(EXCERPT_CHARS_MAX)));
        let best = parts.min_by_key(|part| Reverse(self.fit(&searchable_words(part), &needles)));
        format!("…{}…", best.unwrap_or_default().trim())
    }
}

fn best_of(mut found: Vec<(Fit, Passage<'_>)>) -> Vec<Passage<'_>> {
    found
        .sort_by_key(|(fit, passage)| (Reverse(*fit), !passage.track.is_empty(), passage.start_ms));
    let Some(&(best, _)) = found.first() else { return Vec::new() };

    let mut moments: Vec<Passage<'_>> = Vec::new();
    for (fit, passage) in found {
        if fit < best.min(Fit::AllTerms) || moments.len() == MOMENTS_MAX {
            break;
        }
        let is_same = |known: &Passage<'_>| {
            known.track != passage.track
                && known.start_ms.abs_diff(passage.start_ms) < SAME_MOMENT_MS
        };
        if !moments.iter().any(is_same) {
            moments.push(passage);
        }
    }
    moments
}
