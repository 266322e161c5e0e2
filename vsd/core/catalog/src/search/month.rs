//! Reads a month with its year in what somebody has typed, as in `march 2024`.

use std::ops::Range;

use vsd_core_state::recorded::month_ms;

const NAMES: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
/// A name may be shortened to so many letters.
const LETTERS_MIN: usize = 3;

/// A month, and what else was typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Month {
    pub(crate) times_ms: Range<u64>,
    pub(crate) other_words: Vec<String>,
}

impl Month {
    /// `None` unless the name of a month stands before or behind a year.
    pub(super) fn parse(words: &[String]) -> Option<Self> {
        words.windows(2).enumerate().find_map(|(at, pair)| {
            let times_ms = times_ms(&pair[0], &pair[1]).or_else(|| times_ms(&pair[1], &pair[0]))?;
            Some(Self { times_ms, other_words: [&words[..at], &words[at + 2..]].concat() })
        })
    }
}

fn times_ms(name: &str, year: &str) -> Option<Range<u64>> {
    let (month, _) =
        (1..).zip(NAMES).find(|(_, whole)| name.len() >= LETTERS_MIN && whole.starts_with(name))?;
    month_ms(year.parse::<u16>().ok()?.into(), month)
}
