//! The order in which people expect names: 2 before 10, whatever their case and accents.

use unicode_normalization::UnicodeNormalization;

use crate::text::fold;

/// The block of Unicode with the accents of Latin, Greek and Cyrillic letters. The marks of other
/// scripts are vowels, or make another letter.
const ACCENTS: std::ops::RangeInclusive<char> = '\u{300}'..='\u{36f}';

/// What a name is sorted by.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NaturalKey(Box<[u8]>);

impl NaturalKey {
    #[must_use]
    pub fn of(name: &str) -> Self {
        let plain = without_case_and_accents(name);

        let mut key = Vec::new();
        for run in plain.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()) {
            if run[0].is_ascii_digit() {
                // A number sorts where digits do, then by its length, and then by its digits.
                let zeros = run.iter().take_while(|digit| **digit == b'0').count();
                key.push(b'0');
                key.extend(u16::try_from(run.len() - zeros).unwrap_or(u16::MAX).to_be_bytes());
                key.extend(&run[zeros..]);
            } else {
                key.extend(run);
            }
        }
        Self(key.into())
    }

    /// Returns the key's bytes, which are equal for names that differ only in case, accents or leading zeros.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// `amelie` for `Amélie`.
#[must_use]
pub fn without_case_and_accents(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    fold(text).nfd().filter(|c| !ACCENTS.contains(c)).map(without_stroke).collect()
}

/// Unicode does not decompose these letters.
fn without_stroke(letter: char) -> char {
    match letter {
        'đ' => 'd',
        'ł' => 'l',
        'ø' => 'o',
        other => other,
    }
}
