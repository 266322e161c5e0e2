//! Transcripts: subtitle tracks that are made from speech. As with a rendition, a job names the
//! track that it is to make.

use std::fmt;

use super::language::LanguageTag;

const NAME: &str = "transcript";

/// A transcript of a video's speech. It is displayed as the name of its track: `transcript` or `transcript-de`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Transcript {
    /// What is spoken, if somebody has said so.
    pub language: Option<LanguageTag>,
}

impl Transcript {
    /// Whether a name is meant as that of a transcript. Unlike the known languages, this is the same
    /// in every build.
    #[must_use]
    pub fn is_named(track: &str) -> bool {
        track.split('-').next() == Some(NAME)
    }

    #[must_use]
    pub fn from_name(track: &str) -> Option<Self> {
        match track.strip_prefix(NAME)? {
            "" => Some(Self::default()),
            rest => Some(Self { language: Some(LanguageTag::parse(rest.strip_prefix('-')?)?) }),
        }
    }
}

impl fmt::Display for Transcript {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.language {
            Some(language) => write!(f, "{NAME}-{}", language.primary()),
            None => f.write_str(NAME),
        }
    }
}
