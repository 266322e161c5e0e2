//! Selects the tracks to play.

use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    media::{
        choice::pick_remembered,
        language::LanguageTag,
        menu::{audio_rank, best_in_language, forced_subtitles, labels},
        rendition::Rendition,
    },
};
use vs_library::watching::Languages;

use crate::options::TrackSelection;

/// The tracks of a video that a playback uses.
#[derive(Debug)]
pub(crate) struct Tracks {
    /// The first one is what `--output FILE` writes.
    pub(crate) selected: Vec<Track>,
    /// What may be played instead.
    pub(crate) alternatives: Vec<Track>,
}

/// Picks at most one video, one audio and one subtitle track, and lists those that the playback may
/// switch to.
pub(crate) fn select_tracks(
    tracks: &[Track],
    selection: &TrackSelection,
) -> Result<Tracks, Failure> {
    let video = if selection.video { selection.quality.as_deref() } else { Some("off") };
    let default_subs = if selection.shows_forced { None } else { Some("off") };
    let subs = selection.subs.as_deref().or(default_subs);

    let mut selected = Vec::new();
    let mut alternatives = Vec::new();
    for (kind, name) in [
        (TrackKind::Video, video),
        (TrackKind::Audio, selection.audio.as_deref()),
        (TrackKind::Subtitle, subs),
    ] {
        let chosen = match name {
            Some("off") => None,
            Some(name) => Some(&tracks[find_track(tracks, kind, name)?]),
            None => default_track(tracks, kind, &selected),
        };
        selected.extend(chosen.cloned());

        // Audio and subtitles can be turned on during playback, but video cannot.
        let is_video_off = kind == TrackKind::Video && chosen.is_none();
        if !selection.fixed.contains(&kind) && !is_video_off {
            // The AAC rendition of an audio track is only for browsers.
            let is_other = |track: &&Track| {
                track.kind == kind
                    && Some(*track) != chosen
                    && !matches!(Rendition::from_name(&track.name), Some(Rendition::Aac { .. }))
            };
            alternatives.extend(tracks.iter().filter(is_other).cloned());
        }
    }

    if selected.is_empty() {
        return Err(Failure::new(ErrorCode::Invalid, "nothing to play")
            .because("both video and audio are off"));
    }
    Ok(Tracks { selected, alternatives })
}

/// Asks for the tracks that the viewer prefers where the command line names none, and the video has them.
pub(crate) fn prefer(selection: &mut TrackSelection, tracks: &[Track], languages: Languages) {
    let available = |kind, choice: Option<String>| {
        pick_remembered(tracks, kind, choice.as_deref()).map(|at| tracks[at].name.clone())
    };

    if selection.audio.is_none() {
        selection.audio = available(TrackKind::Audio, languages.audio);
    }
    if selection.subs.is_none() && selection.shows_forced {
        selection.subs = available(TrackKind::Subtitle, languages.subtitles);
    }
}

/// The track of a kind that plays unless the user names one. `selected` has the audio by then.
fn default_track<'a>(
    tracks: &'a [Track],
    kind: TrackKind,
    selected: &[Track],
) -> Option<&'a Track> {
    let mut of_kind = tracks.iter().filter(|track| track.kind == kind);
    match kind {
        TrackKind::Audio => of_kind.min_by_key(|track| audio_rank(track)),
        TrackKind::Subtitle => {
            let audio = selected.iter().find(|track| track.kind == TrackKind::Audio);
            forced_subtitles(tracks, audio).map(|at| &tracks[at])
        }
        _ => of_kind.next(),
    }
}

/// The index of the track of a kind with this name, or of the best one in this language.
pub(crate) fn find_track(tracks: &[Track], kind: TrackKind, name: &str) -> Result<usize, Failure> {
    let find = |matches: &dyn Fn(&Track) -> bool| {
        tracks.iter().position(|track| track.kind == kind && matches(track))
    };
    let found = find(&|track| track.name == name)
        .or_else(|| best_in_language(tracks, kind, &LanguageTag::parse(name)?))
        // A file may have a code that is no known language.
        .or_else(|| find(&|track| track.language.as_deref() == Some(name)));
    if let Some(index) = found {
        return Ok(index);
    }

    // The error lists the tracks that the user could have named.
    let tracks: Vec<_> = tracks.iter().filter(|track| track.kind == kind).collect();
    let kind = kind.as_str();
    let mut failure = Failure::new(ErrorCode::NotFound, format!("no {kind} track `{name}`"));
    let line = |(track, label): (&&Track, String)| match &track.language {
        Some(language) => format!("{}  {}  {language}  {label}", track.name, track.codec),
        None => format!("{}  {}", track.name, track.codec),
    };
    failure.why.extend(tracks.iter().zip(labels(tracks.iter().copied())).map(line));
    if tracks.is_empty() {
        failure.why.push(format!("the video has no {kind} track"));
    }
    Err(failure)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn track(name: &str, kind: TrackKind, language: Option<&str>) -> Track {
        Track { language: language.map(str::to_owned), ..Track::new(name, kind, "x") }
    }

    fn names(selection: &TrackSelection) -> Result<Vec<String>, ErrorCode> {
        let tracks = [
            track("original", TrackKind::Original, None),
            track("v0", TrackKind::Video, None),
            track("a0-eng", TrackKind::Audio, Some("eng")),
            track("a1-deu", TrackKind::Audio, Some("deu")),
            track("s0-deu", TrackKind::Subtitle, Some("deu")),
        ];
        let selected = select_tracks(&tracks, selection).map_err(|failure| failure.code)?.selected;
        Ok(selected.into_iter().map(|track| track.name).collect())
    }

    #[test]
    fn selects_tracks_or_reports_missing_ones() {
        let selection = |quality: Option<&str>, video, audio: Option<&str>, subs: Option<&str>| {
            let text = |text: Option<&str>| text.map(str::to_owned);
            names(&TrackSelection {
                quality: text(quality),
                video,
                audio: text(audio),
                subs: text(subs),
                fixed: &[],
                shows_forced: true,
            })
        };
        let ok = |names: &[&str]| Ok(names.iter().map(|name| (*name).to_owned()).collect());
        assert_eq!(selection(None, true, None, None), ok(&["v0", "a0-eng"]));
        assert_eq!(
            selection(Some("v0"), true, Some("deu"), Some("s0-deu")),
            ok(&["v0", "a1-deu", "s0-deu"])
        );
        assert_eq!(selection(None, false, None, None), ok(&["a0-eng"]));
        assert_eq!(selection(None, true, Some("off"), None), ok(&["v0"]));
        assert_eq!(selection(Some("v9"), true, None, None), Err(ErrorCode::NotFound));
        assert_eq!(selection(None, true, Some("fra"), None), Err(ErrorCode::NotFound));
        assert_eq!(selection(None, false, Some("off"), None), Err(ErrorCode::Invalid));
    }
}
