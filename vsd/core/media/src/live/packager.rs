//! Turns items into MP4. The same items give the same bytes on every node.

use std::ops::Range;

use bytes::Bytes;
use vsd_core_state::stream_format::AudioFormat;

use super::item::{Item, Unit};
use crate::{
    codec::audio::samples_in,
    frames::{
        Frame, FrameKind,
        mp4::{self, to_ticks, to_us},
    },
};

/// A fragment of the video, followed by one of the audio.
#[derive(Clone, Debug)]
pub struct LivePart {
    pub bytes: Bytes,
    video_bytes: usize,
    pub(super) time_us: Range<u64>,
    /// `None` if it has no audio.
    pub(super) audio_us: Option<Range<u64>>,
    pub(super) pictures: u64,
    pub(super) starts_with_key: bool,
    pub ends: Unit,
}

impl LivePart {
    pub(super) fn video(&self) -> &[u8] {
        &self.bytes[..self.video_bytes]
    }

    pub(super) fn audio(&self) -> &[u8] {
        &self.bytes[self.video_bytes..]
    }

    pub(super) fn duration_us(&self) -> u64 {
        self.time_us.end.saturating_sub(self.time_us.start)
    }
}

#[derive(Debug)]
pub struct Packager {
    audio_format: Option<AudioFormat>,
    frames: Vec<Frame>,
}

impl Packager {
    pub fn new(audio_format: Option<AudioFormat>) -> Self {
        Self { audio_format, frames: Vec::new() }
    }

    /// Returns the part that a cut completes.
    pub fn push(&mut self, item: Item) -> Option<LivePart> {
        match item {
            Item::Frame(frame) => {
                self.frames.push(frame);
                None
            }
            Item::Cut { ends, time_us } => self.cut(ends, time_us),
        }
    }

    fn cut(&mut self, ends: Unit, end_us: u64) -> Option<LivePart> {
        let (audio, pictures): (Vec<_>, Vec<_>) = self.frames.drain(..).partition(Frame::is_audio);
        let first = pictures.first()?;
        let video_fragment = mp4::video_fragment(&pictures, end_us);

        let mut audio_fragment = Vec::new();
        let mut audio_us = None;
        if let Some((format, last)) = self.audio_format.as_ref().zip(audio.last()) {
            let end =
                to_ticks(last.time_us, format.rate()) + u64::from(samples_in(format, &last.data));
            audio_fragment = mp4::audio_fragment(&audio, format);
            audio_us = Some(audio[0].time_us..to_us(end, format.rate()));
        }

        Some(LivePart {
            video_bytes: video_fragment.len(),
            bytes: [video_fragment, audio_fragment].concat().into(),
            time_us: first.time_us..end_us,
            audio_us,
            pictures: pictures.len() as u64,
            starts_with_key: first.kind == FrameKind::Key,
            ends,
        })
    }
}
