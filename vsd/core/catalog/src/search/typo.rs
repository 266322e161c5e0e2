//! Whether a word was meant, although it was typed wrongly.

/// One letter makes another word of a shorter one.
const CHARS_MIN: usize = 4;

/// A typed word that is long enough to be forgiven a typo.
#[derive(Debug)]
pub(crate) struct TypoMatcher<'a> {
    typed: &'a str,
    /// A typo leaves one of these two as it is, which rules most texts out quickly.
    start: String,
    end: String,
}

impl<'a> TypoMatcher<'a> {
    /// `None` for a short word, and for one with digits, where another digit means something else.
    pub(crate) fn new(typed: &'a str) -> Option<Self> {
        let letters: Vec<_> = typed.chars().collect();
        if letters.len() < CHARS_MIN || typed.contains(|c: char| c.is_ascii_digit()) {
            return None;
        }

        // The middle letter is in neither part, because two letters may be swapped there.
        let middle = letters.len() / 2;
        let start = format!(" {}", String::from_iter(&letters[..middle]));
        let end = format!("{} ", String::from_iter(&letters[middle + 1..]));
        Some(Self { typed, start, end })
    }

    /// A text that has the word contains one of these.
    pub(crate) fn halves(&self) -> [String; 2] {
        [self.start.clone(), self.end.clone()]
    }

    /// Whether these searchable words have it with one typo. A missing space is one too.
    pub(crate) fn is_in(&self, words: &str) -> bool {
        let mut previous = "";
        words.split(' ').any(|word| {
            let is_joined = self.typed.strip_prefix(previous) == Some(word);
            previous = word;
            is_joined || differs_by_one_edit(self.typed, word)
        })
    }
}

/// Whether at most one letter is added, missing or wrong, or two neighbours are swapped.
fn differs_by_one_edit(a: &str, b: &str) -> bool {
    let same_start = a.chars().zip(b.chars()).take_while(|(a, b)| a == b);
    let same_bytes: usize = same_start.map(|(letter, _)| letter.len_utf8()).sum();
    let a = &a[same_bytes..];
    let b = &b[same_bytes..];

    let (a_first, a_rest) = split_first(a);
    let (b_first, b_rest) = split_first(b);
    let (a_second, a_end) = split_first(a_rest);
    let (b_second, b_end) = split_first(b_rest);
    let is_swapped = a_first == b_second && a_second == b_first && a_end == b_end;
    a_rest == b_rest || a_rest == b || a == b_rest || is_swapped
}

fn split_first(text: &str) -> (Option<char>, &str) {
    let mut letters = text.chars();
    (letters.next(), letters.as_str())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn any_one_typo_is_forgiven_and_two_are_not(meant in "[a-cя]{5,9}", at in 0..4_usize, kind in 0..4) {
            let mut letters: Vec<_> = meant.chars().collect();
            match kind {
                0 => letters.insert(at, 'x'),
                1 => _ = letters.remove(at),
                2 => letters[at] = 'x',
                _ => letters.swap(at, at + 1),
            }
            let typed = String::from_iter(letters);
            let title = format!(" the {meant} ");

            let word = TypoMatcher::new(&typed).expect("it is long enough");
            prop_assert!(word.is_in(&title) && word.halves().iter().any(|half| title.contains(half)));
            prop_assert!(!differs_by_one_edit(&["x", &meant, "x"].concat(), &meant));
        }
    }
}
