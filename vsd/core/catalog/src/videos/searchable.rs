//! Text that is searched for substrings, without an index.

use memchr::memmem::Finder;

/// A text in the form in which it is compared.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Searchable {
    text: Box<str>,
    letters: Letters,
    trigrams: Trigrams,
}

/// Words in the same form, all of which a text has to contain.
#[derive(Debug)]
pub(super) struct WordMatcher {
    words: Vec<Finder<'static>>,
    letters: Letters,
    trigrams: Trigrams,
}

impl Searchable {
    pub(super) fn new(text: String) -> Self {
        // A copy takes no more than it needs, whereas shrinking may leave the allocation as it is.
        Self {
            letters: Letters::of([&text]),
            trigrams: Trigrams::of([&text]),
            text: text.as_str().into(),
        }
    }

    pub(super) fn as_str(&self) -> &str {
        &self.text
    }

    pub(super) fn has(&self, matcher: &WordMatcher) -> bool {
        self.may_have(matcher) && matcher.are_all_in(&self.text)
    }

    /// Rules most texts out without reading them.
    pub(super) fn may_have(&self, matcher: &WordMatcher) -> bool {
        self.may_have_letters_of(matcher) && self.trigrams.may_contain(&matcher.trigrams)
    }

    /// Whether the text may have all letters of a fuzzy search, in any order. False positives are possible.
    pub(super) fn may_have_letters_of(&self, matcher: &WordMatcher) -> bool {
        self.letters.0 & matcher.letters.0 == matcher.letters.0
    }
}

impl WordMatcher {
    pub(super) fn new(words: Vec<String>) -> Self {
        Self {
            letters: Letters::of(&words),
            trigrams: Trigrams::of(&words),
            words: words.into_iter().map(|word| Finder::new(&word).into_owned()).collect(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    pub(super) fn are_all_in(&self, text: &str) -> bool {
        self.words.iter().all(|word| word.find(text.as_bytes()).is_some())
    }
}

/// Which bytes a text has. The letters and digits of ASCII have a bit each, and all else shares the rest.
#[derive(Debug, PartialEq, Eq)]
struct Letters(u64);

impl Letters {
    fn of<'a>(texts: impl IntoIterator<Item = &'a String>) -> Self {
        let bit = |byte: u8| match byte {
            b'0'..=b'9' => byte - b'0',
            b'a'..=b'z' => byte - b'a' + 10,
            _ => byte % 28 + 36,
        };
        let bytes = texts.into_iter().flat_map(|text| text.bytes());
        Self(bytes.fold(0, |bits, byte| bits | 1 << bit(byte)))
    }
}

/// A Bloom filter of the runs of three bytes in a text. With it a search reads few of the texts,
/// which are scattered in memory.
#[derive(Debug, Default, PartialEq, Eq)]
struct Trigrams([u64; 4]);

impl Trigrams {
    fn of<'a>(texts: impl IntoIterator<Item = &'a String>) -> Self {
        let mut filter = Self::default();
        for run in texts.into_iter().flat_map(|text| text.as_bytes().windows(3)) {
            // Fibonacci hashing reduces the run to 8 bits.
            let bit =
                u32::from_le_bytes([run[0], run[1], run[2], 0]).wrapping_mul(0x9e37_79b1) >> 24;
            filter.0[bit as usize / 64] |= 1 << (bit % 64);
        }
        filter
    }

    fn may_contain(&self, wanted: &Self) -> bool {
        self.0.iter().zip(wanted.0).all(|(has, wanted)| has & wanted == wanted)
    }
}
