//! The form in which a search compares texts: plain words, each with a space on both sides. So
//! ` wed` is in a text if a word begins with it, and ` wed ` if that is a whole word.
//!
//! Search indexes hold this form. A change here needs a new index format.

use unicode_normalization::{UnicodeNormalization, char::is_combining_mark};

use crate::natural::without_case_and_accents;

/// Stands between two texts, so that no phrase runs from one into the other. It is in no word.
pub const BOUNDARY: &str = "¶";
/// The rest of a longer word is ignored.
const WORD_BYTES_MAX: usize = 64;
const APOSTROPHES: [char; 6] = ['\'', '`', '´', '‘', '’', 'ʼ'];
/// What follows an apostrophe is a word of its own if it is this long, as in `l'amour`.
const ELIDED_WORD_BYTES_MIN: usize = 3;

/// The words of a text that is searched. `L'Été` gives ` lete ¶ ete `.
#[must_use]
pub fn searchable_words(text: &str) -> String {
    let mut words = String::with_capacity(text.len() + 2);
    let mut elided = Vec::new();
    words.push(' ');

    let plain = plain_text(text);
    for word in split(&plain) {
        push_word(&mut words, word);
        let after_apostrophe = word.split_once('\'').map(|(_, rest)| rest);
        elided.extend(after_apostrophe.filter(|rest| rest.len() >= ELIDED_WORD_BYTES_MIN));
    }
    for word in elided {
        words.extend([BOUNDARY, " "]);
        push_word(&mut words, word);
    }
    words
}

/// The words of what somebody has typed. A run of Chinese or Japanese is one item, with spaces
/// between its characters.
#[must_use]
pub fn typed_words(text: &str) -> Vec<String> {
    let mut items: Vec<String> = Vec::new();
    for run in plain_text(text).split(|c| !is_in_word(c)) {
        let mut follows_unspaced = false;
        for word in split(run) {
            let is_unspaced = word.starts_with(is_written_without_spaces);
            let continues_item = is_unspaced && follows_unspaced;
            let mut item =
                if continues_item { items.pop().unwrap_or_default() } else { String::new() };
            push_word(&mut item, word);
            items.push(item);
            follows_unspaced = is_unspaced;
        }
    }
    items.iter().map(|item| item.trim_end().to_owned()).collect()
}

/// Without case, accents and ligatures, and with one kind of apostrophe, of alef and of kana.
fn plain_text(text: &str) -> String {
    let text = text.replace(APOSTROPHES, "'");
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let plain = without_case_and_accents(&String::from_iter(text.nfkc()));
    let plain = plain.chars().filter(|c| !is_optional_in_arabic(*c)).map(usual_form);
    String::from_iter(plain.nfc()).replace('æ', "ae").replace('œ', "oe").replace('ı', "i")
}

/// The vowel signs, the hamza and the madda that a letter has been taken apart from, and the stroke that
/// only stretches a word. People leave all of them out when they type.
fn is_optional_in_arabic(c: char) -> bool {
    matches!(c, '\u{640}' | '\u{64b}'..='\u{65f}' | '\u{670}')
}

/// One of the letters that people type for one another.
fn usual_form(c: char) -> char {
    const KATAKANA_ABOVE_HIRAGANA: u32 = 0x60;

    match c {
        'ٱ' => 'ا',
        'ى' => 'ي',
        'ァ'..='ヶ' => char::from_u32(u32::from(c) - KATAKANA_ABOVE_HIRAGANA).unwrap_or(c),
        other => other,
    }
}

/// Words with their inner apostrophes. Where nothing marks the end of a word, each character is one.
fn split(plain: &str) -> impl Iterator<Item = &str> {
    let mut rest = plain;
    std::iter::from_fn(move || {
        rest = rest.trim_start_matches(|c: char| !c.is_alphanumeric());
        let first = rest.chars().next()?;
        let length = if is_written_without_spaces(first) {
            first.len_utf8()
        } else {
            rest.find(|c| !is_in_word(c) || is_written_without_spaces(c)).unwrap_or(rest.len())
        };

        let (word, after) = rest.split_at(length);
        rest = after;
        Some(word)
    })
}

fn push_word(words: &mut String, word: &str) {
    words.extend(word[..word.floor_char_boundary(WORD_BYTES_MAX)].split('\''));
    words.push(' ');
}

fn is_in_word(c: char) -> bool {
    c.is_alphanumeric() || c == '\'' || (!c.is_ascii() && is_combining_mark(c))
}

/// Korean has spaces, but joins particles and compounds to its words.
fn is_written_without_spaces(c: char) -> bool {
    matches!(c,
        '\u{e00}'..='\u{eff}' // Thai and Lao
        | '\u{1000}'..='\u{109f}' // Burmese
        | '\u{1780}'..='\u{17ff}' // Khmer
        | '\u{3000}'..='\u{9fff}' // kana and Han
        | '\u{ac00}'..='\u{d7af}' // Hangul
        | '\u{20000}'..='\u{3ffff}' // rare Han
    )
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn forms_of_alef_vowel_signs_and_both_kinds_of_kana_are_one() {
        for (written, typed) in [
            ("أكل", "اكل"),
            ("إلى", "الى"),
            ("آمَنَ", "امن"),
            ("ラーメン", "らーめん"),
            ("ｶﾞｲﾄﾞ", "がいど"),
        ] {
            assert_eq!(searchable_words(written), searchable_words(typed), "{written}");
        }
        assert_ne!(searchable_words("ガ"), searchable_words("か"));
    }

    proptest! {
        /// Engines get these words, so none may have a character of their syntax.
        #[test]
        fn any_text_has_the_words_that_typing_it_gives(text in r"(\PC|[a' 東ก\x00-\x2f]){0,30}") {
            let searchable = searchable_words(&text);
            for word in typed_words(&text) {
                prop_assert!(searchable.contains(&[" ", &word, " "].concat()), "{word:?} {searchable:?}");
                let is_syntax = |c: char| c.is_ascii_punctuation() || c.is_control();
                prop_assert!(!word.is_empty() && !word.contains(is_syntax) && !word.contains(BOUNDARY));
            }
        }
    }
}
