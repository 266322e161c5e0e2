//! A person's choice of an audio or subtitle track, in a form that carries over to other videos. The pages, `vsplay` and the
//! apps all go by this rule.
//!
//! A choice is written as a tag of BCP 47 with private subtags: `en`, `en-x-ad` for audio description, `pt-BR-x-sdh` for the
//! hard of hearing, and `und-x-2` for the second track that names no language.

use std::fmt;

use super::{details::TrackFlag, language::LanguageTag, menu::audio_rank, rendition::Rendition};
use crate::manifest::{Track, TrackKind};

/// The preference for no subtitles but forced ones.
pub const SUBTITLES_OFF: &str = "off";
const NO_LANGUAGE: &str = "und";
const PRIVATE_SUBTAGS: &str = "-x-";

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TrackChoice {
    Language(LanguageTag, Variant),
    /// One of the tracks without a language, counted from 1.
    Unlabelled(usize),
}

/// Whom a track of a language is made for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Variant {
    Plain,
    AudioDescription,
    HearingImpaired,
}

impl Variant {
    fn of(track: &Track) -> Self {
        if track.has_flag(TrackFlag::AudioDescription) {
            Self::AudioDescription
        } else if track.has_flag(TrackFlag::HearingImpaired) {
            Self::HearingImpaired
        } else {
            Self::Plain
        }
    }

    fn subtag(self) -> Option<&'static str> {
        match self {
            Self::Plain => None,
            Self::AudioDescription => Some("ad"),
            Self::HearingImpaired => Some("sdh"),
        }
    }
}

impl TrackChoice {
    /// Returns what choosing one of these tracks says about other videos. A commentary and forced subtitles say nothing.
    #[must_use]
    pub fn of(tracks: &[Track], chosen: &Track) -> Option<Self> {
        if !is_candidate(chosen, chosen.kind) {
            return None;
        }
        if let Some(language) = chosen.language_tag() {
            return Some(Self::Language(language, Variant::of(chosen)));
        }

        let at = unlabelled(tracks, chosen.kind).position(|at| tracks[at].name == chosen.name)?;
        Some(Self::Unlabelled(at + 1))
    }

    /// Reads a choice as it is displayed, or a language in any form that [`LanguageTag::parse`] takes.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (language, subtag) = text.split_once(PRIVATE_SUBTAGS).unzip();
        let language = language.unwrap_or(text);
        if language == NO_LANGUAGE {
            return subtag?.parse().ok().filter(|number| *number > 0).map(Self::Unlabelled);
        }

        let variants = [Variant::Plain, Variant::AudioDescription, Variant::HearingImpaired];
        let variant = variants.into_iter().find(|variant| variant.subtag() == subtag)?;
        Some(Self::Language(LanguageTag::parse(language)?, variant))
    }

    /// Whether it says something about unrelated videos. A position means the same only within a series.
    #[must_use]
    pub fn is_lasting(&self) -> bool {
        matches!(self, Self::Language(..))
    }

    /// Returns the position of the track of a kind that this choice means, if the video has one.
    #[must_use]
    pub fn pick(&self, tracks: &[Track], kind: TrackKind) -> Option<usize> {
        let (wanted, variant) = match self {
            Self::Language(language, variant) => (language, *variant),
            Self::Unlabelled(number) => return unlabelled(tracks, kind).nth(number - 1),
        };

        // Audio description gets in the way of somebody who has not asked for it, whereas SDH only says more.
        let fits = |track: &Track| {
            is_candidate(track, kind)
                && track.language_tag().is_some_and(|tag| tag.primary() == wanted.primary())
                && (Variant::of(track) != Variant::AudioDescription
                    || Variant::of(track) == variant)
        };
        let rank = |track: &Track| {
            (
                Variant::of(track) != variant,
                !track.language_tag().is_some_and(|tag| tag.is_within(wanted)),
                track.has_flag(TrackFlag::Generated),
                track.language_tag().as_ref() != Some(wanted),
                audio_rank(track),
            )
        };
        (0..tracks.len()).filter(|at| fits(&tracks[*at])).min_by_key(|at| rank(&tracks[*at]))
    }
}

/// Returns the position of the track that a remembered choice means. Anything else, such as `off`, means none.
#[must_use]
pub fn pick_remembered(tracks: &[Track], kind: TrackKind, choice: Option<&str>) -> Option<usize> {
    choice
        .filter(|choice| *choice != SUBTITLES_OFF)
        .and_then(TrackChoice::parse)?
        .pick(tracks, kind)
}

impl fmt::Display for TrackChoice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unlabelled(number) => write!(f, "{NO_LANGUAGE}{PRIVATE_SUBTAGS}{number}"),
            Self::Language(language, variant) => match variant.subtag() {
                Some(subtag) => write!(f, "{language}{PRIVATE_SUBTAGS}{subtag}"),
                None => language.fmt(f),
            },
        }
    }
}

fn is_candidate(track: &Track, kind: TrackKind) -> bool {
    let is_forced = kind == TrackKind::Subtitle && track.has_flag(TrackFlag::Forced);
    track.kind == kind && !is_forced && !is_only_on_request(track)
}

/// Whether no player may pick a track by itself.
#[must_use]
pub fn is_only_on_request(track: &Track) -> bool {
    track.has_flag(TrackFlag::Commentary) || track.is_screen_text()
}

/// The positions of the candidates without a language. A rendition is the same track again.
fn unlabelled(tracks: &[Track], kind: TrackKind) -> impl Iterator<Item = usize> {
    let is_unlabelled = move |track: &Track| {
        is_candidate(track, kind)
            && track.language_tag().is_none()
            && !track.has_flag(TrackFlag::AudioDescription)
            && Rendition::from_name(&track.name).is_none()
    };
    (0..tracks.len()).filter(move |at| is_unlabelled(&tracks[*at]))
}

#[cfg(test)]
mod tests {
    use TrackFlag::{AudioDescription, Commentary, Forced, HearingImpaired};

    use super::*;
    use crate::media::details::TrackDetails;

    fn tracks(kind: TrackKind, listed: &[(&str, &[TrackFlag])]) -> Vec<Track> {
        let track = |(at, (language, flags)): (usize, &(&str, &[TrackFlag]))| {
            let tag = LanguageTag::parse(language);
            Track {
                language: tag.as_ref().map(|tag| tag.three_letter_code().to_owned()),
                details: TrackDetails::new("", tag.as_ref(), flags.iter().copied().collect()),
                ..Track::new(format!("t{at}"), kind, "x")
            }
        };
        listed.iter().enumerate().map(track).collect()
    }

    fn pick(tracks: &[Track], choice: &str) -> Option<usize> {
        pick_remembered(tracks, tracks[0].kind, Some(choice))
    }

    #[test]
    fn a_choice_finds_its_own_track_again() {
        let listed: [(&str, &[TrackFlag]); 6] = [
            ("en", &[HearingImpaired]),
            ("en", &[AudioDescription]),
            ("en", &[]),
            ("pt-BR", &[HearingImpaired]),
            ("", &[]),
            ("", &[]),
        ];
        let tracks = tracks(TrackKind::Audio, &listed);

        let written = ["en-x-sdh", "en-x-ad", "en", "pt-BR-x-sdh", "und-x-1", "und-x-2"];
        for (at, text) in written.into_iter().enumerate() {
            assert_eq!(
                TrackChoice::of(&tracks, &tracks[at]).map(|it| it.to_string()).as_deref(),
                Some(text)
            );
            assert_eq!(pick(&tracks, text), Some(at));
        }
    }

    #[test]
    fn a_commentary_and_a_description_never_play_unasked() {
        let tracks = tracks(
            TrackKind::Audio,
            &[("ja", &[]), ("en", &[Commentary]), ("en", &[AudioDescription])],
        );

        assert_eq!(pick(&tracks, "en"), None);
        assert_eq!(TrackChoice::of(&tracks, &tracks[1]), None);
    }

    #[test]
    fn another_variant_or_region_stands_in_but_no_forced_subtitles() {
        let tracks = tracks(
            TrackKind::Subtitle,
            &[("en", &[HearingImpaired]), ("pt-PT", &[]), ("de", &[Forced])],
        );

        assert_eq!(pick(&tracks, "en"), Some(0));
        assert_eq!(pick(&tracks, "pt-BR-x-sdh"), Some(1));
        assert_eq!(pick(&tracks, "de"), None);
        assert_eq!(pick(&tracks, "off"), None);
    }

    #[test]
    fn unknown_private_subtags_are_no_choice() {
        for text in ["en-x-loud", "und", "und-x-0", "-x-ad", ""] {
            assert_eq!(TrackChoice::parse(text), None, "{text}");
        }
    }
}
