//! The language and the flags in the name of a subtitle file, such as `Heat.pt-BR.forced.srt`.

use std::collections::BTreeSet;

use crate::{
    manifest::Track,
    media::{
        details::{TrackDetails, TrackFlag},
        language::{LanguageTag, is_bibliographic_code},
    },
};

/// Words for flags. The first word of a flag is the one that is written.
const FLAG_WORDS: [(&str, TrackFlag); 8] = [
    ("forced", TrackFlag::Forced),
    ("foreign", TrackFlag::Forced),
    ("sdh", TrackFlag::HearingImpaired),
    ("cc", TrackFlag::HearingImpaired),
    ("default", TrackFlag::Default),
    ("commentary", TrackFlag::Commentary),
    ("generated", TrackFlag::Generated),
    ("unlisted", TrackFlag::Hidden),
];
/// Stands in place of a language, where a number could be taken for part of a title.
pub const UNKNOWN_LANGUAGE: &str = "und";
/// After a language it stands for hearing impaired, and alone for Hindi.
const HEARING_IMPAIRED_OR_HINDI: &str = "hi";
/// Subtitles that are not forced. It sets no flag.
const FULL: &str = "full";
/// Cancels the flag after it, as in `non-forced`.
const NEGATION: &str = "non";

/// What a name says of its subtitles.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SubtitleName {
    /// The code of three letters, or empty.
    pub code: String,
    pub language: Option<LanguageTag>,
    pub flags: BTreeSet<TrackFlag>,
}

impl SubtitleName {
    /// Reads what stands between the name of a video and the extension, in lower case: `en.forced`.
    /// `None` if it has any other word, because the file then belongs to a video with a longer
    /// name.
    pub fn parse_ending(ending: &str) -> Option<Self> {
        let mut name = Self::default();
        let mut has_language_word = false;
        for word in meaningful_words(ending.split('.')) {
            if name.take_flag(word) || (has_language_word && word.parse::<u8>().is_ok()) {
                continue;
            }
            if has_language_word || !(word == UNKNOWN_LANGUAGE || name.take_language(word)) {
                return None;
            }
            has_language_word = true;
        }
        Some(name)
    }

    /// Reads any name in lower case, such as `2_english`. The last language in it counts.
    pub fn parse_any(stem: &str) -> Self {
        let stem = with_hyphens_in_tags(stem);
        let words = meaningful_words(stem.split(['.', '_', ' ', '(', ')', '[', ']']));

        // Titles have words such as `no` and `foreign`, so those count only at the end.
        let is_known = |word: &&str| {
            is_flag(word) || LanguageTag::parse_common(word).is_some() || word.parse::<u8>().is_ok()
        };
        let title_words = words.iter().rposition(|word| !is_known(word)).map_or(0, |at| at + 1);
        let is_ambiguous = |word: &str| (word.len() <= 3 && word != "sdh") || word == "foreign";

        // A code of three letters that comes first counts too, as in `2_eng_signs`.
        let mut name = Self::default();
        let first = words.iter().find(|word| word.parse::<u8>().is_err());
        if let Some(code) = first.filter(|word| word.len() == 3) {
            name.take_language(code);
        }

        for (at, word) in words.into_iter().enumerate() {
            let is_of_title = at < title_words && is_ambiguous(word);
            if !is_of_title && !name.take_flag(word) {
                name.take_language(word);
            }
        }
        name
    }

    /// Sets the language if the word is one.
    pub fn take_language(&mut self, word: &str) -> bool {
        let Some(language) = LanguageTag::parse_common(word) else { return false };

        // The JSON key `language` has always had a bibliographic code as it was written.
        let first = word.split(['-', '_']).next().unwrap_or_default();
        let code = if is_bibliographic_code(first) { first } else { language.three_letter_code() };
        code.clone_into(&mut self.code);

        // In `Brazilian.por` the second word says less than the first.
        if self.language.as_ref().is_none_or(|known| !known.is_within(&language)) {
            self.language = Some(language);
        }
        true
    }

    fn take_flag(&mut self, word: &str) -> bool {
        let flag = match FLAG_WORDS.iter().find(|(known, _)| *known == word) {
            Some((_, flag)) => *flag,
            None if word == HEARING_IMPAIRED_OR_HINDI && self.language.is_some() => {
                TrackFlag::HearingImpaired
            }
            None => return false,
        };
        self.flags.insert(flag);
        true
    }

    pub fn details(&self) -> TrackDetails {
        TrackDetails::new("", self.language.as_ref(), self.flags.clone())
    }
}

fn is_flag(word: &str) -> bool {
    word == HEARING_IMPAIRED_OR_HINDI || FLAG_WORDS.iter().any(|(known, _)| *known == word)
}

/// Makes a word of each flag that is joined to another, as in `en-forced`, and drops the words that
/// say nothing.
fn meaningful_words<'a>(joined_words: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut words = Vec::new();
    for mut joined in joined_words {
        let start = words.len();
        while let Some((head, last)) = joined.rsplit_once(['-', '_'])
            && (is_flag(last) || last == NEGATION)
        {
            words.insert(start, last);
            joined = head;
        }
        words.insert(start, joined);
    }

    while let Some(at) = words.windows(2).position(|pair| pair[0] == NEGATION && is_flag(pair[1])) {
        words.drain(at..at + 2);
    }
    words.retain(|word| !word.is_empty() && *word != FULL);
    words
}

/// Turns `2_pt_br` into `2_pt-br`, so that the region is not taken for a language of its own.
/// There is no region `EN`.
fn with_hyphens_in_tags(stem: &str) -> String {
    let is_separator = |c: char| !c.is_alphanumeric();

    let mut text = stem.to_owned();
    for (at, _) in stem.match_indices('_') {
        let before = stem[..at].rsplit(is_separator).next().unwrap_or_default();
        let after = stem[at + 1..].split(is_separator).next().unwrap_or_default();
        let tag = LanguageTag::parse_common(&format!("{before}-{after}"));
        if before.len() == 2 && after != "en" && tag.is_some_and(|tag| tag.has_subtags()) {
            text.replace_range(at..=at, "-");
        }
    }
    text
}

/// The ending that [`SubtitleName::parse_ending`] reads as this track, such as `.pt-BR.forced`.
pub fn ending_for(track: &Track) -> String {
    let word_for = |flag: &TrackFlag| FLAG_WORDS.iter().find(|(_, known)| known == flag);
    let flags = track.details.flags.iter().filter_map(word_for).map(|(word, _)| (*word).to_owned());
    let language = track.language_tag().map(|tag| tag.to_string());
    language.into_iter().chain(flags).map(|word| format!(".{word}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(name: &SubtitleName) -> String {
        let tag = name.language.iter().map(ToString::to_string);
        let flags = name.flags.iter().map(|flag| flag.as_str().to_owned());
        tag.chain(flags).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn flags_may_be_joined_to_the_language() {
        for (ending, expected) in [
            ("en-forced", "en forced"),
            ("eng_sdh", "en hearing_impaired"),
            ("en-hi", "en hearing_impaired"),
            ("pt_br-cc-forced", "pt-BR forced hearing_impaired"),
            ("en.non-forced", "en"),
        ] {
            assert_eq!(words(&SubtitleName::parse_ending(ending).expect(ending)), expected);
            assert_eq!(words(&SubtitleName::parse_any(ending)), expected);
        }
    }

    #[test]
    fn words_of_a_title_and_regions_are_no_languages() {
        for (stem, expected) in [
            ("dr.no.1962", ""),
            ("foreign.correspondent.en", "en"),
            ("english (non forced)", "en"),
            ("spanish (latin america).spa", "es"),
            ("english forced (by somebody)", "en forced"),
            ("2_eng_signs", "en"),
            ("dr_no_en", "en"),
            ("3_zh_tw", "zh-TW"),
        ] {
            assert_eq!(words(&SubtitleName::parse_any(stem)), expected, "{stem}");
        }
    }
}
