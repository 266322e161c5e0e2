//! Waits for a publisher's first keyframe and its audio, which fix the format of a take.

use tokio::sync::mpsc;
use vs_core::error::Failure;
use vsd_core_media::{
    codec::audio::parse_aac,
    frames::{Frame, FrameKind, Input, unsupported},
};
use vsd_core_state::stream_format::{AudioFormat, Format, VideoFormat};

/// How long pictures wait for the format of the audio, which cameras and drones send late.
const AUDIO_WAIT_US: u64 = 2_000_000;
/// The number of buffered pictures that ends the wait for audio, in case the publisher's clock stands still.
const WAITING_PICTURES_MAX: usize = 240;
/// The number of buffered bytes that ends the wait for audio, in case the pictures are huge.
const WAITING_BYTES_MAX: usize = 32 << 20;

/// How many frames of audio may come before the first picture, which is about ten seconds.
const AUDIO_BEFORE_VIDEO_MAX: usize = 500;
/// How many frames of any kind may come before the first keyframe, which is at least a minute. Over
/// WHIP, OBS loses its first one while it connects, and sends none on request.
const FRAMES_BEFORE_KEYFRAME_MAX: usize = 7_200;

/// The configuration of AAC-LC in stereo at 48 kHz.
const USUAL_AAC: [u8; 2] = [0x11, 0x90];

/// What a publisher has sent until its format was known.
pub(crate) struct StreamPreamble {
    pub(crate) format: Format,
    pub(crate) pictures: Vec<Frame>,
}

impl StreamPreamble {
    /// Receives until the format is known. It returns `None` if the publisher leaves before its
    /// first keyframe.
    pub(crate) async fn receive(
        inputs: &mut mpsc::Receiver<Input>,
    ) -> Result<Option<Self>, Failure> {
        let mut received = Received::default();
        while !received.is_enough()
            && let Some(input) = inputs.recv().await
        {
            received.add(input);
            received.check_limits()?;
        }

        let Received { video, audio, pictures, .. } = received;
        let video = if pictures.is_empty() { None } else { video };
        Ok(video.map(|video| Self { format: Format { video, audio }, pictures }))
    }

    /// The audio of a recording that begins so. A recording cannot gain a track, so without audio it
    /// has silence, which later audio takes the place of.
    pub(crate) fn audio_to_record(&self) -> Option<AudioFormat> {
        self.format.audio.clone().or_else(|| parse_aac(&USUAL_AAC))
    }

    /// How much earlier than the last of its pictures the first one came.
    pub(crate) fn waited_ms(&self) -> u64 {
        span_us(&self.pictures).min(AUDIO_WAIT_US) / 1_000
    }
}

#[derive(Default)]
struct Received {
    video: Option<VideoFormat>,
    audio: Option<AudioFormat>,
    /// From the first keyframe on.
    pictures: Vec<Frame>,
    picture_bytes: usize,
    dropped_pictures: usize,
    dropped_audio_frames: usize,
}

impl Received {
    fn add(&mut self, input: Input) {
        match input {
            Input::Video(format) => self.video = Some(format),
            Input::Audio(format) => self.audio = Some(format),
            Input::Frame(frame) if frame.is_audio() => self.dropped_audio_frames += 1,
            Input::Frame(frame) if self.can_decode(&frame) => {
                self.picture_bytes += frame.data.len();
                self.pictures.push(frame);
            }
            Input::Frame(_) => self.dropped_pictures += 1,
        }
    }

    fn can_decode(&self, picture: &Frame) -> bool {
        self.video.is_some() && (picture.kind == FrameKind::Key || !self.pictures.is_empty())
    }

    fn is_enough(&self) -> bool {
        let has_waited = span_us(&self.pictures) >= AUDIO_WAIT_US
            || self.pictures.len() >= WAITING_PICTURES_MAX
            || self.picture_bytes >= WAITING_BYTES_MAX;
        !self.pictures.is_empty() && (self.audio.is_some() || has_waited)
    }

    fn check_limits(&self) -> Result<(), Failure> {
        let has_video = self.video.is_some() || self.dropped_pictures > 0;
        if !has_video && self.dropped_audio_frames > AUDIO_BEFORE_VIDEO_MAX {
            let failure = unsupported("the stream has no video");
            return Err(failure.hint("send a still image with the audio"));
        }
        if self.dropped_pictures + self.dropped_audio_frames > FRAMES_BEFORE_KEYFRAME_MAX {
            let failure = unsupported("no keyframe received");
            return Err(failure.hint("set the keyframe interval to 2 s"));
        }
        Ok(())
    }
}

fn span_us(pictures: &[Frame]) -> u64 {
    let ends = pictures.first().zip(pictures.last());
    ends.map_or(0, |(first, last)| last.time_us.saturating_sub(first.time_us))
}
