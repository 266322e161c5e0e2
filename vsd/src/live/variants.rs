//! Feeds that are made of another one while somebody watches them: the lower quality, and what WebRTC can carry.

use std::collections::VecDeque;

use vs_core::error::Failure;
use vsd_core::{
    frames::{AudioFormat, Format, Frame, FrameKind, nal},
    live::{
        item::{Item, Opening, Unit},
        sequencer::{Sequencer, TrackTimes},
        tracks::is_plain_h264,
    },
    meta::table::streams::Take,
};

use super::{
    convert::{Converter, VideoTarget},
    feed::{FeedReader, FeedWriter},
};
use crate::ffmpeg::runner::FfmpegRunner;

const LOW: VideoTarget = VideoTarget { short_side_max: 360, kbps_max: 600, preset: "veryfast" };
const WEBRTC: VideoTarget =
    VideoTarget { short_side_max: 1_080, kbps_max: 4_500, preset: "ultrafast" };

/// A smaller picture with the same audio.
pub(super) async fn make_low(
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
pub(super) async fn make_for_webrtc(
    ffmpeg: &FfmpegRunner,
    mut source: FeedReader,
    feed: &FeedWriter,
) -> Result<(), Failure> {
    let Opening { take: Take { format, .. }, now_us, .. } = source.opening.clone();
    let mut audio = match format.audio.as_ref().filter(|audio| **audio != AudioFormat::Opus) {
        Some(aac) => Some(Converter::audio(ffmpeg, aac, &AudioFormat::Opus).await?),
        None => None,
    };
    let is_plain = is_plain_h264(&format.video);
    let mut video: Option<Converter> = None;
    // The pictures since the last keyframe, with which a converter begins once a B-frame turns up.
    let mut passed = Vec::<Frame>::new();
    feed.open(source.opening.clone());

    loop {
        let item = tokio::select! {
            biased;
            converted = Converter::next_of(&mut video) => {
                push_for_webrtc(feed, converted?);
                continue;
            }
            converted = Converter::next_of(&mut audio) => {
                push_for_webrtc(feed, converted?);
                continue;
            }
            item = source.next() => item,
        };
        let frame = match item {
            Some(Item::Frame(frame)) if !frame.is_audio() || frame.time_us >= now_us => frame,
            Some(_) => continue,
            None => return Ok(()),
        };

        let is_reordered = passed.last().is_some_and(|last| frame.shown_us() < last.shown_us());
        match if frame.is_audio() { &mut audio } else { &mut video } {
            Some(converter) => converter.send(frame).await,
            None if frame.is_audio() => push_for_webrtc(feed, frame),
            None if is_plain && !is_reordered => {
                if frame.kind == FrameKind::Key {
                    passed.clear();
                }
                passed.push(frame.clone());
                push_for_webrtc(feed, frame);
            }
            None => {
                let from_us =
                    passed.last().map_or(now_us, |last| now_us.max(last.shown_us() + 1_000));
                let converter =
                    video.insert(Converter::video(ffmpeg, &format.video, WEBRTC, from_us).await?);
                for frame in passed.drain(..).chain([frame]) {
                    converter.send(frame).await;
                }
            }
        }
    }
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
