//! Picture, sound and subtitles of the built-in player.

use std::time::Duration;

use tokio_util::task::TaskTracker;
use vs_core::manifest::TrackKind;
use vsplay_core::{event::ChunkIndex, player::Player, subtitles::Subtitles};

use crate::{
    chunk_store::Chunk,
    decode::{decoder::Decoder, video::VideoDecoders},
    sound::speaker::Speaker,
};

#[derive(Debug, Default)]
pub(crate) struct Presenter {
    pub(crate) video: VideoDecoders,
    pub(crate) subtitles: Subtitles,
    /// No output works.
    pub(crate) is_silent: bool,
    sound: Option<Decoder>,
    speaker: Option<Speaker>,
    webvtt: Vec<u8>,
    reapers: TaskTracker,
}

impl Presenter {
    pub(super) fn restart(&mut self, player: &Player, tracks: &[usize]) {
        (self.video, self.sound, self.subtitles, self.webvtt) = Default::default();
        for &track in tracks {
            match player.track(track).kind {
                TrackKind::Video => self.switch(player, track, Duration::ZERO),
                TrackKind::Audio if !self.is_silent => self.sound = Some(self.decoder(player, track)),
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
        if kind == TrackKind::Subtitle {
            self.webvtt.extend_from_slice(bytes);
            self.subtitles = Subtitles::parse(&String::from_utf8_lossy(&self.webvtt));
        } else if let Some(decoder) =
            self.video.latest_first().chain(&mut self.sound).find(|decoder| decoder.index == at.track)
        {
            decoder.feed(player.segment_start(at), chunk);
            if player.is_last_chunk(at) || (kind == TrackKind::Video && player.ends_with_still(at)) {
                decoder.flush();
            }
        }
    }

    /// The position that is heard, if any. An error says why there is no sound, and comes once.
    pub(super) fn play_sound(&mut self, player: &Player) -> Result<Option<Duration>, String> {
        self.sound.take_if(|_| self.is_silent);
        if let Some(error) = self.sound.take_if(|decoder| decoder.error.is_some()).and_then(|decoder| decoder.error) {
            return Err(error);
        }
        let Some(decoder) = &mut self.sound else {
            self.speaker = None;
            return Ok(None);
        };
        let heard = self.speaker.get_or_insert_with(Speaker::open).advance(player, decoder);
        self.is_silent = heard.is_err();
        heard.map_err(|reasons| format!("no output works; the log says why\n{reasons}"))
    }

    /// Waits until every decoder is reaped.
    pub(super) async fn close(&mut self) {
        (self.video, self.sound, self.speaker) = Default::default();
        self.reapers.close();
        self.reapers.wait().await;
    }
}
