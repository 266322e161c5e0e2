//! Picture, sound and subtitles of the built-in player.

use std::time::{Duration, Instant};

use tokio_util::task::TaskTracker;
use vs_core::manifest::TrackKind;
use vsplay_core::{
    event::ChunkIndex, picture::Frame, player::Player, snapshot::PlaybackState,
    subtitles::Subtitles,
};

use crate::{
    chunk_store::Chunk,
    decode::{decoder::Decoder, video::VideoDecoders},
    sound::speaker::Speaker,
};

/// How long sound and clock wait for the first frame, from its first chunk on.
const FRAME_WAIT_MAX: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(crate) struct Presenter {
    pub(crate) video: VideoDecoders,
    pub(crate) subtitles: Subtitles,
    /// No output works.
    pub(crate) is_silent: bool,
    /// The position whose frame is not decoded yet, and when its first chunk came.
    awaited_frame: Option<Duration>,
    first_chunk: Option<Instant>,
    sound: Option<Decoder>,
    speaker: Option<Speaker>,
    webvtt: Vec<u8>,
    reapers: TaskTracker,
}

impl Presenter {
    pub(super) fn restart(&mut self, player: &Player, tracks: &[usize]) {
        (self.video, self.sound, self.subtitles, self.webvtt) = Default::default();
        (self.awaited_frame, self.first_chunk) = (Some(player.position()), None);
        for &track in tracks {
            match player.track(track).kind {
                TrackKind::Video => self.switch(player, track, Duration::ZERO),
                TrackKind::Audio if !self.is_silent => {
                    self.sound = Some(self.decoder(player, track))
                }
                _ => {}
            }
        }
    }

    pub(super) fn switch(&mut self, player: &Player, track: usize, from: Duration) {
        self.video.latest_first().filter(|old| player.is_fed(old.index)).for_each(Decoder::flush);
        self.video.show_from(from, self.decoder(player, track));
    }

    fn decoder(&self, player: &Player, track: usize) -> Decoder {
        Decoder::new(track, player.track(track).clone(), self.reapers.clone())
    }

    pub(super) fn feed(&mut self, player: &Player, at: ChunkIndex, chunk: Chunk, bytes: &[u8]) {
        let kind = player.track(at.track).kind;
        if kind == TrackKind::Video && self.first_chunk.is_none() {
            self.first_chunk = Some(Instant::now());
            // the picture may begin after the sound
            self.awaited_frame.take_if(|position| player.segment_start(at) > *position);
        }
        if kind == TrackKind::Subtitle {
            self.webvtt.extend_from_slice(bytes);
            self.subtitles = Subtitles::parse(&String::from_utf8_lossy(&self.webvtt));
        } else if let Some(decoder) = self
            .video
            .latest_first()
            .chain(&mut self.sound)
            .find(|decoder| decoder.index == at.track)
        {
            decoder.feed(player.segment_start(at), chunk);
            if player.is_last_chunk(at) || (kind == TrackKind::Video && player.ends_with_still(at))
            {
                decoder.flush();
            }
        }
    }

    /// The frame for this position, if it is a new one.
    pub(crate) fn next_frame(
        &mut self,
        position: Duration,
        pixels: Option<(usize, usize)>,
    ) -> Option<Frame> {
        let frame = self.video.advance_to(position, pixels);
        self.awaited_frame.take_if(|_| frame.is_some() || pixels.is_none());
        frame
    }

    /// The position that is heard, if any. An error says why there is no sound, and comes once.
    pub(super) fn play_sound(&mut self, player: &Player) -> Result<Option<Duration>, String> {
        self.awaited_frame.take_if(|_| {
            player.state() == PlaybackState::Playing
                && self.first_chunk.is_none_or(|at| at.elapsed() > FRAME_WAIT_MAX)
        });
        self.sound.take_if(|_| self.is_silent);
        if let Some(error) =
            self.sound.take_if(|decoder| decoder.error.is_some()).and_then(|decoder| decoder.error)
        {
            return Err(error);
        }
        let Some(decoder) = &mut self.sound else {
            self.speaker = None;
            return Ok(self.awaited_frame);
        };
        let heard = self
            .speaker
            .get_or_insert_with(|| Speaker::open(self.reapers.clone()))
            .advance(player, decoder, self.awaited_frame.is_some());
        self.is_silent = heard.is_err() && self.speaker.as_ref().is_some_and(Speaker::has_given_up);
        heard
            .map(|heard| self.awaited_frame.or(heard))
            .map_err(|reasons| format!("no output works; the log says why\n{reasons}"))
    }

    /// Waits until every decoder is reaped.
    pub(super) async fn close(&mut self) {
        (self.video, self.sound, self.speaker) = Default::default();
        self.reapers.close();
        self.reapers.wait().await;
    }
}
