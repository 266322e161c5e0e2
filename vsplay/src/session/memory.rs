//! Tells the cluster where the viewer is, and which languages they have chosen.

use std::time::Duration;

use tokio_util::task::AbortOnDropHandle;
use vs_client::rpc;
use vs_core::{
    id::VideoId,
    manifest::{Track, TrackKind},
    media::choice::{SUBTITLES_OFF, TrackChoice},
};
use vs_library::watching::{Languages, lookup_ms_max};
use vs_wire::v1;

use crate::{
    playback::{engine::Engine, positions},
    tracks::find_track,
};

const LANGUAGES_TIMEOUT: Duration = Duration::from_secs(2);

/// What one run has to remember. Playing never waits for it.
#[derive(Debug, Default)]
pub(super) struct Memory {
    /// What was chosen in this run.
    pub(super) chosen: Languages,
    /// What the cluster was not told yet.
    unsent: Languages,
    saved: Option<(VideoId, Duration)>,
    sending: Option<AbortOnDropHandle<()>>,
}

impl Memory {
    /// Notes the audio or the subtitles that the user has asked for by this name.
    pub(super) fn choose(&mut self, tracks: &[Track], kind: TrackKind, name: &str) {
        let choice = if name == SUBTITLES_OFF {
            Some(name.to_owned())
        } else {
            let track = find_track(tracks, kind, name).ok().map(|at| &tracks[at]);
            track.and_then(|track| TrackChoice::of(tracks, track)).map(|it| it.to_string())
        };
        let Some(choice) = choice else { return };

        // Audio that is turned off stays so only for this run.
        if kind == TrackKind::Audio {
            self.unsent.audio = (name != SUBTITLES_OFF).then(|| choice.clone());
            self.chosen.audio = Some(choice);
        } else {
            self.unsent.subtitles = Some(choice.clone());
            self.chosen.subtitles = Some(choice);
        }
    }

    /// Begins to store the position, and any new choice of languages. Somebody who only looks
    /// something up keeps their old position.
    pub(super) fn save(&mut self, engine: &mut Engine) {
        let video = engine.manifest.id;
        let position = engine.player.position();

        let duration_us = engine.tracks.iter().map(|track| track.duration_us).max().unwrap_or(0);
        let is_lookup =
            engine.may_be_lookup && engine.report().played_ms < lookup_ms_max(duration_us / 1_000);

        // While this player is paused, the viewer may watch on elsewhere.
        let has_moved =
            !is_lookup && self.saved.replace((video, position)) != Some((video, position));
        if !has_moved && self.unsent == Languages::default() {
            return;
        }
        if has_moved
            && let Err(error) = positions::save(video, position, Duration::from_micros(duration_us))
        {
            engine.add_log_line(&format!("cannot save the position: {error}"));
        }

        // The library remembers nothing for a caller without an account, so the file stays.
        if engine.manifest.languages.is_none() {
            return;
        }
        let cluster = engine.cluster.clone();
        let languages = std::mem::take(&mut self.unsent);
        self.sending = Some(AbortOnDropHandle::new(tokio::spawn(async move {
            if !is_lookup {
                positions::send(cluster.clone(), video, position, None).await;
            }
            if languages != Languages::default() {
                let request = v1::Languages::from(languages);
                let sent = cluster.query(LANGUAGES_TIMEOUT, request, rpc!(library.set_languages));
                if let Err(failure) = sent.await {
                    tracing::debug!(%failure, "cannot save the language preferences");
                }
            }
        })));
    }

    /// Waits until what was saved last has arrived, or has timed out.
    pub(super) async fn settle(&mut self) {
        if let Some(sending) = self.sending.take() {
            // A panic has ended the program before this.
            let _ = sending.await;
        }
    }
}
