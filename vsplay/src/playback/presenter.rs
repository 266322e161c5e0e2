//! Picture, audio and subtitles of the built-in player.

use std::time::{Duration, Instant};

use tokio_util::task::TaskTracker;
use vs_core::manifest::TrackKind;
use vsplay_core::{
    event::ChunkIndex, picture::Frame, player::Player, snapshot::PlaybackState,
    subtitles::Subtitles,
};

use crate::{
    audio::{speaker::Speaker, volume::Volume},
    chunk_store::Chunk,
    decode::{decoder::Decoder, target::FrameRate, video::VideoDecoders},
};

/// How long audio and clock wait for the first frame, counted from the arrival of its first chunk.
const FRAME_WAIT_MAX: Duration = Duration::from_secs(2);

/// The decoders and the audio output of one playback.
#[derive(Debug, Default)]
pub(crate) struct Presenter {
    pub(crate) video: VideoDecoders,
    pub(crate) subtitles: Subtitles,
    pub(crate) volume: Volume,
    pub(crate) rate: FrameRate,
    /// No audio output works.
    pub(crate) is_silent: bool,
    /// After a restart, the position whose frame is not decoded yet. The clock is held there.
    awaited_frame: Option<Duration>,
    /// When the first video chunk since the restart arrived.
    first_chunk: Option<Instant>,
    audio: Option<Decoder>,
    speaker: Option<Speaker>,
    webvtt: Vec<u8>,
    reapers: TaskTracker,
}

impl Presenter {
    /// Replaces all decoders, at the start and after a seek.
    pub(super) fn restart(&mut self, player: &Player, tracks: &[usize]) {
        self.video = VideoDecoders::default();
        self.audio = None;
        self.subtitles = Subtitles::default();
        self.webvtt = Vec::new();
        self.awaited_frame = Some(player.position());
        self.first_chunk = None;

        for &track in tracks {
            match player.track(track).kind {
                TrackKind::Video => self.switch(player, track, Duration::ZERO),
                TrackKind::Audio if !self.is_silent => {
                    self.audio = Some(self.decoder(player, track))
                }
                _ => {}
            }
        }
    }

    /// Shows another video track from the time `from` on.
    pub(super) fn switch(&mut self, player: &Player, track: usize, from: Duration) {
        // A decoder that gets no more chunks must give up the frames that it holds back.
        self.video.latest_first().filter(|old| player.is_fed(old.index)).for_each(Decoder::flush);
        self.video.show_from(from, self.decoder(player, track));
    }

    fn decoder(&self, player: &Player, track: usize) -> Decoder {
        Decoder::new(track, player.track(track).clone(), self.reapers.clone())
    }

    /// Passes a chunk to the decoder of its track, or to the subtitles.
    pub(super) fn feed(&mut self, player: &Player, at: ChunkIndex, chunk: Chunk, bytes: &[u8]) {
        let kind = player.track(at.track).kind;
        if kind == TrackKind::Video && self.first_chunk.is_none() {
            self.first_chunk = Some(Instant::now());
            // The picture may begin later than the audio. Then there is no frame to wait for.
            self.awaited_frame.take_if(|position| player.segment_start(at) > *position);
        }

        if kind == TrackKind::Subtitle {
            self.webvtt.extend_from_slice(bytes);
            self.subtitles = Subtitles::parse(&String::from_utf8_lossy(&self.webvtt));
            return;
        }

        let mut decoders = self.video.latest_first().chain(&mut self.audio);
        let Some(decoder) = decoders.find(|decoder| decoder.index == at.track) else { return };
        decoder.feed(player.segment_start(at), chunk);
        let ends_with_still = kind == TrackKind::Video && player.ends_with_still(at);
        if player.is_last_chunk(at) || ends_with_still {
            decoder.flush();
        }
    }

    /// A stream may end after its last chunk was fed. ffmpeg then has to give out what it holds back.
    pub(super) fn flush_ended(&mut self, player: &Player) {
        let decoders = self.video.latest_first().chain(&mut self.audio);
        decoders.filter(|decoder| player.is_fed(decoder.index)).for_each(Decoder::flush);
    }

    /// The frame for the player's position, if it is a new one.
    pub(crate) fn next_frame(
        &mut self,
        player: &Player,
        pixels: Option<(usize, usize)>,
    ) -> Option<Frame> {
        if !player.is_paused() {
            self.rate = FrameRate::ForPlaying;
        }

        let frame = self.video.advance_to(player.position(), pixels, self.rate);
        if frame.is_some() || pixels.is_none() {
            self.awaited_frame = None;
        }
        frame
    }

    /// The position that is heard, if any. An error says why there is no audio, and comes once.
    pub(super) fn play_audio(&mut self, player: &Player) -> Result<Option<Duration>, String> {
        let is_frame_overdue = player.state() == PlaybackState::Playing
            && self.first_chunk.is_none_or(|at| at.elapsed() > FRAME_WAIT_MAX);
        if is_frame_overdue {
            self.awaited_frame = None;
        }

        // The decoder is dropped if nothing can play its output, or if it has failed.
        if self.is_silent {
            self.audio = None;
        }
        if let Some(error) =
            self.audio.take_if(|decoder| decoder.error.is_some()).and_then(|decoder| decoder.error)
        {
            return Err(error);
        }
        let Some(decoder) = &mut self.audio else {
            self.speaker = None;
            return Ok(self.awaited_frame);
        };

        let heard = self
            .speaker
            .get_or_insert_with(|| Speaker::open(self.reapers.clone()))
            .advance(player, decoder, self.volume, self.awaited_frame.is_some());
        self.is_silent = heard.is_err() && self.speaker.as_ref().is_some_and(Speaker::has_given_up);
        heard
            .map(|heard| self.awaited_frame.or(heard))
            .map_err(|reasons| format!("no working output; press l for the log\n{reasons}"))
    }

    /// Stops all decoders and the audio output, and waits until their processes are reaped.
    pub(super) async fn close(&mut self) {
        self.video = VideoDecoders::default();
        self.audio = None;
        self.speaker = None;

        self.reapers.close();
        self.reapers.wait().await;
    }
}
