//! Feeds that are made of another one while somebody watches them: the lower quality, and what WebRTC can carry.

use std::collections::VecDeque;

use vs_core::error::Failure;
use vsd_core_media::{
    codec::{audio::silent_frame, nal},
    frames::{Frame, FrameKind},
    live::{
        item::{Item, Opening, Unit},
        sequencer::{Sequencer, TrackTimes},
        tracks::is_plain_h264,
    },
};
use vsd_core_state::{
    meta::table::streams::Take,
    stream_format::{AudioFormat, Format, VideoFormat},
};
use vsd_library::ffmpeg::runner::FfmpegRunner;

use crate::{
    convert::{Converter, VideoTarget},
    feed::{FeedReader, FeedWriter},
};

const LOW: VideoTarget = VideoTarget { short_side_max: 360, kbps_max: 600, preset: "veryfast" };
const WEBRTC: VideoTarget =
    VideoTarget { short_side_max: 1_080, kbps_max: 4_500, preset: "ultrafast" };

/// A smaller picture with the same audio.
pub(crate) async fn make_low(
    ffmpeg: &FfmpegRunner,
    mut source: FeedReader,
    low: &FeedWriter,
) -> Result<(), Failure> {
    let take = source.opening.take.clone();
    let mut converter = Converter::video(ffmpeg, &take.format.video, LOW, 0).await?;
    let mut sequencer = None;
    // The audio waits here for its picture.
    let mut audio = VecDeque::<Frame>::new();

    loop {
        let picture = tokio::select! {
            biased;
            converted = converter.next() => converted?,
            item = source.next() => {
                match item {
                    Some(Item::Frame(frame)) if frame.is_audio() => audio.push_back(frame),
                    Some(Item::Frame(frame)) => converter.send(frame).await,
                    Some(Item::Cut { .. }) => {}
                    None => break,
                }
                continue;
            }
        };

        let Some(video) = &converter.made else { continue };
        let time_us = picture.time_us;
        let sequencer = sequencer.get_or_insert_with(|| {
            // A segment lasts more than a second, so a later conversion begins with a higher number.
            let sequence = time_us / 1_000_000;
            let format = Format { video: video.clone(), audio: take.format.audio.clone() };
            let take = Take { format, first_sequence: sequence, ..take.clone() };
            let sequencer = Sequencer::new(
                take.format.audio.clone(),
                TrackTimes { video_us: time_us, audio_us: time_us },
            );
            low.open(Opening { take, sequence, now_us: source.opening.now_us });
            sequencer
        });

        let due = std::iter::from_fn(|| audio.pop_front_if(|frame| frame.time_us < time_us));
        for frame in due.chain([picture]) {
            sequencer.push(frame)?.into_iter().for_each(|item| low.push(item));
        }
    }

    sequencer.into_iter().flat_map(Sequencer::finish).for_each(|item| low.push(item));
    Ok(())
}

/// Opus, and H.264 with start codes and without B-frames. Only what is not so already is encoded.
pub(crate) async fn make_for_webrtc(
    ffmpeg: &FfmpegRunner,
    mut source: FeedReader,
    feed: &FeedWriter,
) -> Result<(), Failure> {
    let Opening { take: Take { format, .. }, now_us, .. } = source.opening.clone();
    let mut audio = Audio { ffmpeg, format: format.audio.as_ref(), converter: None };
    let mut pictures = Pictures {
        ffmpeg,
        format: &format.video,
        is_plain: is_plain_h264(&format.video),
        from_us: now_us,
        converter: None,
        since_keyframe: Vec::new(),
    };
    feed.open(source.opening.clone());

    loop {
        let ready = tokio::select! {
            biased;
            converted = Converter::next_of(&mut pictures.converter) => Some(converted?),
            converted = Converter::next_of(&mut audio.converter) => Some(converted?),
            item = source.next() => match item {
                Some(Item::Frame(frame)) if !frame.is_audio() => pictures.take(frame).await?,
                Some(Item::Frame(frame)) if frame.time_us >= now_us => audio.take(frame).await?,
                Some(_) => None,
                None => return Ok(()),
            },
        };
        if let Some(frame) = ready {
            push_for_webrtc(feed, frame);
        }
    }
}

/// Lets Opus pass, and has AAC encoded from its first sound on. So a stream whose audio is only the
/// silence that the sequencer adds needs no ffmpeg.
struct Audio<'a> {
    ffmpeg: &'a FfmpegRunner,
    format: Option<&'a AudioFormat>,
    converter: Option<Converter>,
}

impl Audio<'_> {
    async fn take(&mut self, frame: Frame) -> Result<Option<Frame>, Failure> {
        let aac = self.format.filter(|format| **format != AudioFormat::Opus);
        if let Some(aac) = aac
            && self.converter.is_none()
        {
            if frame.data == silent_frame(aac) {
                return Ok(None);
            }
            self.converter = Some(Converter::audio(self.ffmpeg, aac, &AudioFormat::Opus).await?);
        }
        Ok(convert_or_pass(self.converter.as_mut(), frame).await)
    }
}

/// Lets pictures pass until one turns up that WebRTC cannot carry, and has all later ones encoded.
struct Pictures<'a> {
    ffmpeg: &'a FfmpegRunner,
    format: &'a VideoFormat,
    is_plain: bool,
    /// Earlier pictures are not encoded, since they are old or have passed.
    from_us: u64,
    converter: Option<Converter>,
    /// The pictures since the last keyframe. A converter needs them to decode the picture that it
    /// begins with.
    since_keyframe: Vec<Frame>,
}

impl Pictures<'_> {
    /// Gives a picture to the converter, or gives it back if it can be sent as it is.
    async fn take(&mut self, picture: Frame) -> Result<Option<Frame>, Failure> {
        if self.converter.is_none() {
            if self.can_pass(&picture) {
                self.note_passed(&picture);
            } else {
                self.begin_converting().await?;
            }
        }
        Ok(convert_or_pass(self.converter.as_mut(), picture).await)
    }

    /// Whether WebRTC can carry a picture as it is, which it cannot if that is a B-frame. A B-frame
    /// is shown before the picture that was sent ahead of it.
    fn can_pass(&self, picture: &Frame) -> bool {
        let last = self.since_keyframe.last();
        self.is_plain && last.is_none_or(|last| last.shown_us() <= picture.shown_us())
    }

    fn note_passed(&mut self, picture: &Frame) {
        if picture.kind == FrameKind::Key {
            self.since_keyframe.clear();
        }
        self.since_keyframe.push(picture.clone());
        self.from_us = self.from_us.max(picture.shown_us() + 1_000);
    }

    async fn begin_converting(&mut self) -> Result<(), Failure> {
        let converter = Converter::video(self.ffmpeg, self.format, WEBRTC, self.from_us).await?;
        let converter = self.converter.insert(converter);
        for picture in self.since_keyframe.drain(..) {
            converter.send(picture).await;
        }
        Ok(())
    }
}

/// Gives a frame to the converter, or gives it back if there is none.
async fn convert_or_pass(converter: Option<&mut Converter>, frame: Frame) -> Option<Frame> {
    let Some(converter) = converter else { return Some(frame) };
    converter.send(frame).await;
    None
}

fn push_for_webrtc(feed: &FeedWriter, mut frame: Frame) {
    if frame.kind == FrameKind::Key {
        feed.push(Item::Cut { ends: Unit::Segment, time_us: frame.time_us });
    }
    if !frame.is_audio() {
        frame.data = nal::with_start_codes(&frame.data);
    }
    feed.push(Item::Frame(frame));
}
