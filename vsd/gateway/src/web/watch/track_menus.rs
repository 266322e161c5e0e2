//! Tells the player which audio and subtitles to begin with, and what choosing each track means for other videos.

use serde::{Deserialize, Serialize};
use vs_core::{
    manifest::{Track, TrackKind},
    media::{
        choice::{SUBTITLES_OFF, TrackChoice, pick_remembered},
        details::TrackFlag,
        menu::{forced_subtitles, labels},
        rendition::Rendition,
    },
};
use vs_library::watching::Languages;
use vsd_core_media::packaging::presentation::{Audience, Presentation};

/// What was chosen in the video before. It carries over also for visitors, for whom nothing is remembered.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct ChosenTracks {
    /// The audio to begin with, as `/languages` writes it.
    audio: Option<String>,
    /// The same for subtitles.
    subtitles: Option<String>,
}

/// The type of the same name in `assets/player/stream.js` describes the fields. Tracks are known by their labels.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct TrackMenus {
    audio: Vec<MenuTrack>,
    subtitles: Vec<MenuTrack>,
    preferred_audio: Option<String>,
    preferred_subtitles: Option<String>,
    forced_without_audio: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct MenuTrack {
    name: String,
    choice: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    forced_subtitles: Option<String>,
}

impl TrackMenus {
    pub(super) fn new(
        presentation: &Presentation,
        remembered: &Languages,
        chosen: &ChosenTracks,
    ) -> Self {
        let subtitles = &presentation.subtitles;
        let subtitle_names = labels(subtitles);
        let name_of_subtitles = |at: usize| subtitle_names[at].clone();

        let (audio, audio_names) = offered_audio(presentation);
        let audio_entry = |(track, name): (&Track, &String)| MenuTrack {
            name: name.clone(),
            choice: TrackChoice::of(&audio, track).map(|choice| choice.to_string()),
            forced_subtitles: forced_subtitles(subtitles, Some(track)).map(name_of_subtitles),
        };

        // Whoever chooses forced subtitles wants no others.
        let subtitles_entry = |(track, name): (&Track, &String)| MenuTrack {
            name: name.clone(),
            choice: if track.has_flag(TrackFlag::Forced) {
                Some(SUBTITLES_OFF.to_owned())
            } else {
                TrackChoice::of(subtitles, track).map(|choice| choice.to_string())
            },
            forced_subtitles: None,
        };

        let audio_choice = chosen.audio.as_deref().or(remembered.audio.as_deref());
        let subtitles_choice = chosen.subtitles.as_deref().or(remembered.subtitles.as_deref());
        Self {
            audio: audio.iter().zip(&audio_names).map(audio_entry).collect(),
            subtitles: subtitles.iter().zip(&subtitle_names).map(subtitles_entry).collect(),
            preferred_audio: pick_remembered(&audio, TrackKind::Audio, audio_choice)
                .map(|at| audio_names[at].clone()),
            preferred_subtitles: pick_remembered(subtitles, TrackKind::Subtitle, subtitles_choice)
                .map(name_of_subtitles),
            forced_without_audio: forced_subtitles(subtitles, None).map(name_of_subtitles),
        }
    }
}

/// Returns the audio tracks of the file that the playlist offers, themselves or as renditions, with their labels. They are in the
/// order of the file, in which `vsplay` and the apps count them too.
fn offered_audio(presentation: &Presentation) -> (Vec<Track>, Vec<String>) {
    let offered = presentation.audio(Audience::All);
    let labels = presentation.audio_labels(&offered);

    let label_of = |source: &Track| {
        let rendition = Rendition::Aac { source: source.name.clone() }.to_string();
        let at =
            offered.iter().position(|it| [&source.name, &rendition].contains(&&it.track.name))?;
        Some(labels[at].clone())
    };
    let sources = presentation.audio(Audience::Source);
    let in_order = presentation.streams.iter().map(|stream| &stream.track);
    in_order
        .filter(|track| sources.iter().any(|source| source.track.name == track.name))
        .filter_map(|track| Some((track.clone(), label_of(track)?)))
        .unzip()
}
