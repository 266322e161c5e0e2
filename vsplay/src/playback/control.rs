//! What keys and `POST /api/control` can ask of a playback.

use std::time::Duration;

use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::TrackKind,
    media::menu::{forced_subtitles, labels},
};
use vsplay_core::{event::Event, settings::SPEEDS};

use super::engine::Engine;
use crate::tracks::find_track;

/// A command of the user. Its serde form is the body of `POST /api/control`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(tag = "action", rename_all = "snake_case", deny_unknown_fields)]
pub(crate) enum Control {
    Pause,
    Resume,
    Seek {
        position_ms: u64,
    },
    Speed {
        speed: f64,
    },
    /// A name, or `auto`.
    Quality {
        track: String,
    },
    /// A name, a language, or `off`.
    Audio {
        track: String,
    },
    Subs {
        track: String,
    },
    Exclude {
        node: String,
    },
    Include {
        node: String,
    },
    /// The next video of the list.
    Next,
    Quit,
}

impl Control {
    /// Checks the command against the playback, and translates it into an event for the core.
    pub(crate) fn event(&self, engine: &Engine) -> Result<Event, Failure> {
        Ok(match self {
            Self::Pause => Event::Pause,
            Self::Resume => Event::Resume,
            Self::Seek { position_ms } => Event::Seek(Duration::from_millis(*position_ms)),
            Self::Speed { speed } if SPEEDS.contains(speed) => Event::Speed(*speed),
            Self::Speed { .. } => {
                return Err(Failure::new(
                    ErrorCode::Invalid,
                    format!("the speed must be from {} to {}", SPEEDS.start(), SPEEDS.end()),
                ));
            }
            Self::Quality { track } => select(engine, TrackKind::Video, track)?,
            Self::Audio { track } => select(engine, TrackKind::Audio, track)?,
            Self::Subs { track } => select(engine, TrackKind::Subtitle, track)?,
            Self::Exclude { node } | Self::Include { node } => {
                let id = engine.node_infos().keys().find(|id| id.to_string() == *node);
                let id = id.ok_or_else(|| {
                    Failure::new(ErrorCode::NotFound, format!("node `{node}` not found"))
                })?;
                Event::Exclude(*id, matches!(self, Self::Exclude { .. }))
            }
            Self::Next | Self::Quit => Event::Quit,
        })
    }

    /// To be called once the command is carried out. Forced subtitles follow the audio until the
    /// user chooses subtitles.
    pub(crate) fn update_forced_subtitles(&self, engine: &mut Engine) {
        match self {
            Self::Subs { .. } => engine.subtitles_follow_audio = false,
            Self::Audio { track } if engine.subtitles_follow_audio => {
                let audio = find_track(&engine.tracks, TrackKind::Audio, track).ok();
                let forced = forced_subtitles(&engine.tracks, audio.map(|at| &engine.tracks[at]));
                if forced != engine.player.selected_of(TrackKind::Subtitle) {
                    engine.dispatch(Event::Select(TrackKind::Subtitle, forced));
                }
            }
            _ => {}
        }
    }
}

fn select(engine: &Engine, kind: TrackKind, name: &str) -> Result<Event, Failure> {
    if name != no_track(kind) {
        return Ok(Event::Select(kind, Some(find_track(&engine.tracks, kind, name)?)));
    }
    if kind == TrackKind::Audio && engine.player.selected_of(TrackKind::Video).is_none() {
        return Err(Failure::new(ErrorCode::Invalid, "without audio there is nothing to play"));
    }
    Ok(Event::Select(kind, None))
}

/// The name that stands for choosing no particular track of a kind.
fn no_track(kind: TrackKind) -> &'static str {
    if kind == TrackKind::Video { "auto" } else { "off" }
}

/// What can be chosen for a kind of track.
#[derive(Debug)]
pub(crate) struct Choices {
    pub(crate) names: Vec<String>,
    /// What people are shown for each name.
    pub(crate) labels: Vec<String>,
    pub(crate) chosen: usize,
}

pub(crate) fn choices(engine: &Engine, kind: TrackKind) -> Choices {
    let player = &engine.player;

    // Without a picture, the audio cannot be turned off.
    let is_needed = kind == TrackKind::Audio && player.selected_of(TrackKind::Video).is_none();
    let mut tracks: Vec<Option<usize>> = if is_needed { Vec::new() } else { vec![None] };
    tracks.extend(player.tracks_of(kind).map(Some));

    let is_automatic = kind == TrackKind::Video && player.adapts_quality();
    let chosen = if is_automatic { None } else { player.selected_of(kind) };
    let chosen_index = tracks.iter().position(|track| *track == chosen).unwrap_or(0);

    let name = |track: &Option<usize>| {
        track.map_or(no_track(kind), |track| &player.track(track).name).to_owned()
    };
    let names: Vec<_> = tracks.iter().map(name).collect();

    let mut shown = names.clone();
    if kind != TrackKind::Video {
        let of_tracks = labels(tracks.iter().flatten().map(|track| player.track(*track)));
        shown.splice(names.len() - of_tracks.len().., of_tracks);
    }
    Choices { names, labels: shown, chosen: chosen_index }
}
