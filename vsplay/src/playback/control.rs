//! What keys and `POST /api/control` can ask of a playback.

use std::time::Duration;

use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::TrackKind,
};
use vsplay_core::{event::Event, settings::SPEEDS};

use super::engine::Engine;
use crate::tracks::find_track;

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
    pub(crate) fn event(&self, engine: &Engine) -> Result<Event, Failure> {
        Ok(match self {
            Self::Pause => Event::Pause,
            Self::Resume => Event::Resume,
            Self::Seek { position_ms } => Event::Seek(Duration::from_millis(*position_ms)),
            Self::Speed { speed } if SPEEDS.contains(speed) => Event::Speed(*speed),
            Self::Speed { .. } => {
                return Err(Failure::new(
                    ErrorCode::Invalid,
                    format!("the speed is from {} to {}", SPEEDS.start(), SPEEDS.end()),
                ));
            }
            Self::Quality { track } => select(engine, TrackKind::Video, track)?,
            Self::Audio { track } => select(engine, TrackKind::Audio, track)?,
            Self::Subs { track } => select(engine, TrackKind::Subtitle, track)?,
            Self::Exclude { node } | Self::Include { node } => {
                let id = engine.node_infos().keys().find(|id| id.to_string() == *node);
                let id = id.ok_or_else(|| {
                    Failure::new(ErrorCode::NotFound, format!("no node `{node}`"))
                })?;
                Event::Exclude(*id, matches!(self, Self::Exclude { .. }))
            }
            Self::Next | Self::Quit => Event::Quit,
        })
    }
}

fn select(engine: &Engine, kind: TrackKind, name: &str) -> Result<Event, Failure> {
    if name != no_track(kind) {
        return Ok(Event::Select(kind, Some(find_track(&engine.tracks, kind, name)?)));
    }
    if kind == TrackKind::Audio && engine.player.selected_of(TrackKind::Video).is_none() {
        return Err(Failure::new(ErrorCode::Invalid, "without sound there is nothing to play"));
    }
    Ok(Event::Select(kind, None))
}

fn no_track(kind: TrackKind) -> &'static str {
    if kind == TrackKind::Video { "auto" } else { "off" }
}

/// The names that can be chosen for a kind of track, and which of them is.
pub(crate) fn choices(engine: &Engine, kind: TrackKind) -> (Vec<String>, usize) {
    let player = &engine.player;
    let is_needed = kind == TrackKind::Audio && player.selected_of(TrackKind::Video).is_none();
    let tracks: Vec<_> =
        (!is_needed).then_some(None).into_iter().chain(player.tracks_of(kind).map(Some)).collect();
    let chosen =
        player.selected_of(kind).filter(|_| kind != TrackKind::Video || !player.adapts_quality());
    let name = |track: &Option<usize>| {
        track.map_or(no_track(kind), |track| &player.track(track).name).to_owned()
    };
    (
        tracks.iter().map(name).collect(),
        tracks.iter().position(|track| *track == chosen).unwrap_or(0),
    )
}
