//! What a file tells people about its tracks, and its chapters.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::language::LanguageTag;
use crate::{limit::CAPTION_CHARS_MAX, text::sanitize};

/// What an audio or subtitle track is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TrackFlag {
    Default,
    /// Subtitles only for what a speaker of the audio's language would not understand.
    Forced,
    HearingImpaired,
    Commentary,
    AudioDescription,
    /// Subtitles that a model has made from speech.
    Generated,
    /// An added track that viewers do not get, because it may describe removed content. It needs command version 26.
    Hidden,
}

impl TrackFlag {
    const ALL: [Self; 7] = [
        Self::Default,
        Self::Forced,
        Self::HearingImpaired,
        Self::Commentary,
        Self::AudioDescription,
        Self::Generated,
        Self::Hidden,
    ];

    /// Returns the flag's name in messages and in JSON.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Default => "default",
            Self::Forced => "forced",
            Self::HearingImpaired => "hearing_impaired",
            Self::Commentary => "commentary",
            Self::AudioDescription => "audio_description",
            Self::Generated => "generated",
            Self::Hidden => "hidden",
        }
    }

    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|flag| flag.as_str() == name)
    }
}

/// What tells a track from others of its kind, beside its language.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrackDetails {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Only a tag with a script or a region, which the track's code of three letters cannot
    /// express.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language_tag: Option<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub flags: BTreeSet<TrackFlag>,
}

impl TrackDetails {
    /// Details from a file or a client, in the form in which they are stored.
    #[must_use]
    pub fn new(title: &str, language: Option<&LanguageTag>, flags: BTreeSet<TrackFlag>) -> Self {
        Self {
            title: Some(caption(title)).filter(|title| !title.is_empty()),
            language_tag: language.filter(|tag| tag.has_subtags()).map(LanguageTag::to_string),
            flags,
        }
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// A named place in a video. It lasts until the next one begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chapter {
    pub title: String,
    pub start_us: u64,
}

/// The title of a track or a chapter as one short line without control characters.
#[must_use]
pub fn caption(text: &str) -> String {
    let is_control = |c: char| sanitize(c.encode_utf8(&mut [0; 4])).len() != c.len_utf8();
    // XML has no way to write the last two characters of the basic plane.
    let is_separator =
        |c: char| c.is_whitespace() || is_control(c) || matches!(c, '\u{fffe}' | '\u{ffff}');

    let words: Vec<_> = text.split(is_separator).filter(|word| !word.is_empty()).collect();
    let line: String = words.join(" ").chars().take(CAPTION_CHARS_MAX).collect();
    line.trim_end().to_owned()
}
