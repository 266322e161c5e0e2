//! The language and the flags in the name of a subtitle file, such as `Heat.pt-BR.forced.srt`.

use std::collections::BTreeSet;

use vs_core::{
    manifest::Track,
    media::{
        details::{TrackDetails, TrackFlag},
        language::{LanguageTag, is_bibliographic_code},
    },
};

/// Words for flags. The first word of a flag is the one that is written.
const FLAG_WORDS: [(&str, TrackFlag); 6] = [
    ("forced", TrackFlag::Forced),
    ("foreign", TrackFlag::Forced),
    ("sdh", TrackFlag::HearingImpaired),
    ("cc", TrackFlag::HearingImpaired),
    ("default", TrackFlag::Default),
    ("commentary", TrackFlag::Commentary),
];
/// Stands in place of a language, where a number could be taken for part of a title.
pub(crate) const UNKNOWN_LANGUAGE: &str = "und";
/// After a language it stands for hearing impaired, and alone for Hindi.
const HEARING_IMPAIRED_OR_HINDI: &str = "hi";

/// What a name says of its subtitles.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SubtitleName {
    /// The code of three letters, or empty.
    pub(crate) code: String,
    pub(crate) language: Option<LanguageTag>,
    pub(crate) flags: BTreeSet<TrackFlag>,
}

impl SubtitleName {
    /// Reads what stands between the name of a video and the extension, in lower case: `en.forced`.
    /// `None` if it has any other word, because the file then belongs to a video with a longer
    /// name.
    pub(crate) fn parse_ending(ending: &str) -> Option<Self> {
        let mut name = Self::default();
        let mut has_language_word = false;
        for word in ending.split('.').filter(|word| !word.is_empty() && *word != "full") {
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
    pub(crate) fn parse_any(stem: &str) -> Self {
        let mut name = Self::default();
        for word in stem.split(['.', '_', ' ', '(', ')', '[', ']']) {
            if !name.take_flag(word) {
                name.take_language(word);
            }
        }
        name
    }

    /// Sets the language if the word is one.
    pub(crate) fn take_language(&mut self, word: &str) -> bool {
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

    pub(crate) fn details(&self) -> TrackDetails {
        TrackDetails::new("", self.language.as_ref(), self.flags.clone())
    }
}

/// The ending that [`SubtitleName::parse_ending`] reads as this track, such as `.pt-BR.forced`.
pub(crate) fn ending_for(track: &Track) -> String {
    let word_for = |flag: &TrackFlag| FLAG_WORDS.iter().find(|(_, known)| known == flag);
    let flags = track.details.flags.iter().filter_map(word_for).map(|(word, _)| (*word).to_owned());
    let language = track.language_tag().map(|tag| tag.to_string());
    language.into_iter().chain(flags).map(|word| format!(".{word}")).collect()
}
