//! Which frames a clip keeps. That players can play the file is tested with real ones.

use bytes::Bytes;
use futures::{executor::block_on, stream};
use proptest::prelude::*;
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
    media::{boxes::find, index::FragmentStart},
};
use vsd_core_state::stream_format::{AudioFormat, VideoCodec, VideoFormat};

use super::{movie::Movie, plan::ClipPlan, reader::ClipReader};
use crate::{
    frames::{Frame, FrameKind, mp4},
    packaging::{
        pieces::Boundary,
        presentation::{Presentation, Stream},
    },
};

const PICTURE_US: u64 = 100_000;
const AUDIO_FRAME_US: u64 = 20_000;
const SECONDS: u64 = 6;
/// The order in which the ten pictures of each second are decoded.
pub(super) const CLOSED_GOP: [u64; 10] = [0, 3, 1, 2, 6, 4, 5, 9, 7, 8];
pub(super) const OPEN_GOP: [u64; 10] = [2, 0, 1, 5, 3, 4, 8, 6, 7, 9];
/// Makes the first byte of a frame of Opus say that it lasts 20 ms.
const OPUS_20_MS: u8 = 0xf8;

/// Six seconds with a keyframe in each. Every frame has its own time as its data.
pub(super) struct Video {
    presentation: Presentation,
    fragments: [Bytes; 2],
}

impl Video {
    pub(super) fn new(order: [u64; 10]) -> Self {
        let pictures = |second: u64| {
            let picture = |(nth, shown): (u64, u64)| Frame {
                kind: if nth == 0 { FrameKind::Key } else { FrameKind::Delta },
                time_us: (second * 10 + nth) * PICTURE_US,
                delay_us: i32::try_from(
                    (shown * PICTURE_US).cast_signed() - (nth * PICTURE_US).cast_signed(),
                )
                .expect("valid"),
                data: data_at(0, (second * 10 + shown) * PICTURE_US),
            };
            mp4::video_fragment(
                &Vec::from_iter((0..).zip(order).map(picture)),
                (second + 1) * 1_000_000,
            )
        };
        let audio = |second: u64| {
            let times_us = (0..50).map(|nth| second * 1_000_000 + nth * AUDIO_FRAME_US);
            let frames = times_us.map(|us| Frame::audio(us, data_at(OPUS_20_MS, us)));
            mp4::audio_fragment(&Vec::from_iter(frames), &AudioFormat::Opus)
        };

        let format =
            VideoFormat { codec: VideoCodec::Av1, config: "config".into(), width: 4, height: 2 };
        let (video, video_bytes) =
            stream_of(TrackKind::Video, &mp4::init(Some(&format), None), pictures);
        let (audio, audio_bytes) =
            stream_of(TrackKind::Audio, &mp4::init(None, Some(&AudioFormat::Opus)), audio);
        Self {
            presentation: Presentation { streams: vec![video, audio], ..Presentation::default() },
            fragments: [video_bytes, audio_bytes],
        }
    }

    pub(super) fn plan(&self, from_ms: u64, to_ms: u64) -> Result<ClipPlan, Failure> {
        ClipPlan::new(&self.presentation, from_ms * 1_000, Some(to_ms * 1_000))
    }

    /// The times of the pictures and of the audio in the file of a plan, and that file.
    pub(super) fn cut(&self, plan: &ClipPlan) -> ([Vec<u64>; 2], Vec<u8>) {
        let mut reader = ClipReader::new(plan, |planned| {
            let all = &self.fragments[usize::from(planned.track.kind == TrackKind::Audio)];
            let [start, end] = [planned.bytes.start, planned.bytes.end]
                .map(|at| usize::try_from(at).expect("valid"));
            stream::iter(
                all[start..end]
                    .chunks(700)
                    .map(|it| Ok(Bytes::copy_from_slice(it)))
                    .collect::<Vec<_>>(),
            )
        })
        .expect("valid");

        let mut movie = Movie::new(plan).expect("valid");
        let mut times_us = [Vec::new(), Vec::new()];
        let mut data = Vec::new();
        while let Some(run) = block_on(reader.next_run()).expect("valid") {
            movie.add(&run).expect("valid");
            let times = run
                .frames
                .iter()
                .map(|it| u64::from_be_bytes(*it.data.last_chunk().expect("valid")));
            times_us[run.track].extend(times);
            run.frames.iter().for_each(|frame| data.extend_from_slice(&frame.data));
        }
        (times_us, [movie.header(b"mark").expect("valid"), data].concat())
    }
}

fn data_at(first_byte: u8, time_us: u64) -> Bytes {
    [&[first_byte][..], &time_us.to_be_bytes()].concat().into()
}

fn stream_of(kind: TrackKind, init: &[u8], fragment: impl Fn(u64) -> Vec<u8>) -> (Stream, Bytes) {
    let mut bytes = Vec::new();
    let mut boundaries = Vec::new();
    for second in 0..SECONDS {
        let offset = bytes.len() as u64;
        boundaries.push(Boundary {
            offset,
            time_us: second * 1_000_000,
            start: FragmentStart::Key,
        });
        bytes.extend(fragment(second));
    }

    let track = Track {
        init: init.into(),
        bytes: (init.len() + bytes.len()) as u64,
        duration_us: SECONDS * 1_000_000,
        ..Track::new(kind.as_str(), kind, "any")
    };
    (Stream::new(track, boundaries, &[]), bytes.into())
}

#[test]
fn the_start_moves_forward_to_the_next_keyframe() {
    let video = Video::new(CLOSED_GOP);
    let start_ms = |from_ms| video.plan(from_ms, 99_000).map(|plan| plan.kept.start_ms());
    assert_eq!([0, 1, 1_000, 1_001].map(start_ms), [Ok(0), Ok(1_000), Ok(1_000), Ok(2_000)]);
    assert_eq!(video.plan(0, 99_000).map(|plan| plan.kept.end_ms()), Ok(6_000));
}

#[test]
fn a_recovery_point_is_the_start_only_if_no_idr_picture_is_between_the_marks() {
    let mut video = Video::new(CLOSED_GOP);
    for boundary in &mut video.presentation.streams[0].boundaries[1..4] {
        boundary.start = FragmentStart::RecoveryPoint;
    }

    let start_ms = |to_ms| video.plan(500, to_ms).map(|plan| plan.kept.start_ms());
    assert_eq!([6_000, 3_000].map(start_ms), [Ok(4_000), Ok(1_000)]);
}

#[test]
fn marks_that_give_no_clip_are_refused_with_what_helps() {
    let video = Video::new(CLOSED_GOP);
    let refusal = |from_ms, to_ms| video.plan(from_ms, to_ms).expect_err("it gives no clip");

    assert_eq!(refusal(6_000, 7_000).why, ["the video ends at 0:06"]);
    assert!(refusal(3_000, 2_000).what.contains("after the start"));
    for (from_ms, to_ms, before) in [(2_100, 2_900, "0:02"), (5_500, 6_000, "0:05")] {
        let hint = refusal(from_ms, to_ms).hint.unwrap_or_default();
        assert!(hint.contains(&format!("keyframe ({before})")), "{hint}");
    }
}

#[test]
fn the_leading_pictures_of_an_open_gop_are_left_out_and_the_picture_begins_late() {
    let video = Video::new(OPEN_GOP);
    let ([pictures, audio], file) = video.cut(&video.plan(2_000, 4_000).expect("valid"));

    assert_eq!((pictures.iter().min(), pictures.len()), (Some(&2_200_000), 18));
    assert_eq!((audio.first(), audio.len()), (Some(&2_000_000), 100));

    let elst = [b"moov", b"trak", b"edts", b"elst"].into_iter().try_fold(&file[..], find);
    assert_eq!(elst.map(|edits| &edits[8..12]), Some(&200_000u32.to_be_bytes()[..]));
}

proptest! {
    #[test]
    fn a_clip_has_nothing_from_outside_its_marks_and_nearly_all_from_inside(
        from_ms in 0..5_000u64,
        length_ms in 1_200..7_000u64,
    ) {
        let video = Video::new(CLOSED_GOP);
        let plan = video.plan(from_ms, from_ms + length_ms).expect("valid");
        let kept = plan.kept;
        let ([mut pictures, audio], _) = video.cut(&plan);
        prop_assert!(kept.start_ms() >= from_ms && kept.end_ms() <= from_ms + length_ms);

        // Up to two B-frames go with the picture after them.
        pictures.sort_unstable();
        let all_pictures = Vec::from_iter((kept.start_us..kept.end_us).step_by(100_000));
        prop_assert!(all_pictures.starts_with(&pictures) && pictures.len() + 2 >= all_pictures.len());

        let all_audio = (kept.start_us..=kept.end_us - AUDIO_FRAME_US).step_by(20_000);
        prop_assert_eq!(audio, Vec::from_iter(all_audio));
    }
}
