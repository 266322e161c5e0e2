//! The names of audio and subtitle tracks in menus, and which of them play unless somebody chooses.
//! Playlists and `vsplay` both follow these rules.

use super::{details::TrackFlag, language::LanguageTag, rendition::Rendition};
use crate::{
    manifest::{Track, TrackKind},
    text::fold,
};

/// The name of each of these tracks, such as `English 5.1` or `English, Commentary`. No two are
/// equal. They contain titles from the file, but no control characters and no double quotes.
#[must_use]
pub fn labels<'a>(tracks: impl IntoIterator<Item = &'a Track>) -> Vec<String> {
    let mut labels: Vec<String> = Vec::new();
    for track in tracks {
        // A quoted string of HLS cannot contain a double quote.
        let plain = label(track).replace('"', "'");

        let mut unique = plain.clone();
        let mut number = 1;
        while labels.contains(&unique) {
            number += 1;
            unique = format!("{plain} ({number})");
        }
        labels.push(unique);
    }
    labels
}

/// The language, the channels, the title and the flags, without what the title repeats.
fn label(track: &Track) -> String {
    let title = track.details.title.as_deref().unwrap_or_default();
    let is_new = |word: &str| !fold(title).contains(&fold(word));

    // A code that is not known is shown as it is, unless it is no code at all.
    let code = track.language.clone().filter(|code| code.chars().all(|c| c.is_ascii_alphabetic()));
    let language = track.language_tag().map(|tag| tag.name()).or(code);
    let unnamed = if track.kind == TrackKind::Audio { "Audio" } else { "Subtitles" };
    let mut parts = match language {
        Some(language) if is_new(&language) => vec![language, title.to_owned()],
        None if title.is_empty() => vec![unnamed.to_owned()],
        _ => vec![title.to_owned()],
    };
    parts.retain(|part| !part.is_empty());

    if let Some(channels) = surround_name(track.channels).filter(|name| is_new(name)) {
        parts[0] += &format!(" {channels}");
    }

    let flags = track.details.flags.iter().filter_map(|flag| flag_label(*flag, track.kind));
    parts.extend(flags.filter(|word| is_new(word)).map(str::to_owned));
    parts.join(", ")
}

fn surround_name(channels: u32) -> Option<&'static str> {
    match channels {
        6 => Some("5.1"),
        7 => Some("6.1"),
        8 => Some("7.1"),
        _ => None,
    }
}

fn flag_label(flag: TrackFlag, kind: TrackKind) -> Option<&'static str> {
    match (flag, kind) {
        (TrackFlag::Default, _) | (TrackFlag::Forced, TrackKind::Audio) => None,
        (TrackFlag::Forced, _) => Some("Forced"),
        (TrackFlag::HearingImpaired, TrackKind::Audio) => Some("Hearing impaired"),
        (TrackFlag::HearingImpaired, _) => Some("SDH"),
        (TrackFlag::Commentary, _) => Some("Commentary"),
        (TrackFlag::AudioDescription, _) => Some("Audio description"),
        (TrackFlag::Generated, _) => Some("Generated"),
        (TrackFlag::Hidden, _) => Some("Hidden"),
    }
}

/// Sorts audio tracks so that the one to play is first: what the file marks as default, and then
/// what is no description. Many files mark all their tracks, or none. A commentary comes last, however it is marked.
#[must_use]
pub fn audio_rank(track: &Track) -> impl Ord + use<> {
    let is_rendition = Rendition::from_name(&track.name).is_some();
    (
        track.has_flag(TrackFlag::Commentary),
        !track.has_flag(TrackFlag::Default),
        is_extra(track),
        is_rendition,
    )
}

/// Whether a track talks about the video instead of being part of it.
#[must_use]
pub fn is_extra(track: &Track) -> bool {
    track.has_flag(TrackFlag::Commentary) || track.has_flag(TrackFlag::AudioDescription)
}

/// The position of the best track of a kind in a language. Of subtitles that is the full track.
#[must_use]
pub fn best_in_language(tracks: &[Track], kind: TrackKind, wanted: &LanguageTag) -> Option<usize> {
    let is_candidate = |track: &Track| {
        track.kind == kind && track.language_tag().is_some_and(|tag| tag.is_within(wanted))
    };
    let rank = |track: &Track| {
        (
            track.kind == TrackKind::Subtitle && track.has_flag(TrackFlag::Forced),
            is_extra(track),
            track.has_flag(TrackFlag::Generated),
            track.has_flag(TrackFlag::HearingImpaired),
            track.language_tag().as_ref() != Some(wanted),
            audio_rank(track),
        )
    };
    (0..tracks.len()).filter(|at| is_candidate(&tracks[*at])).min_by_key(|at| rank(&tracks[*at]))
}

/// The position of the forced subtitles that show by themselves with this audio. A language that is
/// not known fits any other.
#[must_use]
pub fn forced_subtitles(tracks: &[Track], audio: Option<&Track>) -> Option<usize> {
    let language_of = |track: &Track| track.language_tag().map(|tag| tag.primary());
    let spoken = audio.and_then(language_of);

    let is_forced =
        |track: &Track| track.kind == TrackKind::Subtitle && track.has_flag(TrackFlag::Forced);
    let same = tracks.iter().position(|track| is_forced(track) && language_of(track) == spoken);
    same.or_else(|| {
        let may_fit = |track: &Track| spoken.is_none() || language_of(track).is_none();
        tracks.iter().position(|track| is_forced(track) && may_fit(track))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::media::details::TrackDetails;

    fn track(kind: TrackKind, language: &str, title: &str, flags: &[TrackFlag]) -> Track {
        let tag = LanguageTag::parse(language);
        Track {
            language: tag.as_ref().map(|tag| tag.three_letter_code().to_owned()),
            details: TrackDetails::new(title, tag.as_ref(), flags.iter().copied().collect()),
            ..Track::new("x", kind, "x")
        }
    }

    #[test]
    fn labels_say_each_thing_once_and_differ() {
        let audio = |language, title, flags| track(TrackKind::Audio, language, title, flags);
        let tracks = [
            Track { channels: 6, ..audio("en", "", &[TrackFlag::Default]) },
            Track { channels: 6, ..audio("en", "English DTS 5.1", &[]) },
            audio("en", "", &[TrackFlag::Commentary]),
            audio("en", "Commentary", &[TrackFlag::Commentary]),
            audio("", "", &[]),
            audio("", "a \"b\"\r\n#EXT\u{1b}", &[]),
        ];
        let expected = [
            "English 5.1",
            "English DTS 5.1",
            "English, Commentary",
            "English, Commentary (2)",
            "Audio",
            "a 'b' #EXT",
        ];
        assert_eq!(labels(&tracks), expected);
    }

    #[test]
    fn a_language_means_its_full_subtitles_and_forced_ones_follow_the_audio() {
        let subtitles = |language, flags| track(TrackKind::Subtitle, language, "", flags);
        let tracks = [
            subtitles("en", &[TrackFlag::Default, TrackFlag::Forced]),
            subtitles("en", &[TrackFlag::HearingImpaired]),
            subtitles("en", &[]),
            subtitles("pt-PT", &[]),
            subtitles("pt-BR", &[]),
            subtitles("de", &[TrackFlag::Forced]),
        ];
        let best =
            |text| best_in_language(&tracks, TrackKind::Subtitle, &LanguageTag::parse(text)?);
        assert_eq!(
            ["eng", "pt", "pob", "ger", "fr"].map(best),
            [Some(2), Some(3), Some(4), Some(5), None]
        );

        let forced =
            |spoken| forced_subtitles(&tracks, Some(&track(TrackKind::Audio, spoken, "", &[])));
        assert_eq!(["en", "de", "fr", ""].map(forced), [Some(0), Some(5), None, Some(0)]);
    }
}
