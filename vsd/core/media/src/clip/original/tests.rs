//! Which frames the cut of an original keeps. Real codecs and timecodes are tested with ffmpeg.

use proptest::prelude::*;

use super::*;
use crate::{
    clip::tests::{CLOSED_GOP, OPEN_GOP, Video},
    frames::mp4::boxed,
};

/// An MP4 with all six seconds of a [`Video`].
fn original_of(video: &Video) -> Vec<u8> {
    video.cut(&video.plan(0, 99_000).expect("valid")).1
}

fn request_for(file: &[u8], from_ms: u64, to_ms: u64) -> CutRequest {
    CutRequest {
        index: Bytes::copy_from_slice(find(file, b"moov").expect("it has an index")),
        file_bytes: file.len() as u64,
        brand: Brand::Mp4,
        marks_us: from_ms * 1_000..to_ms * 1_000,
        streams: [0, 1].map(|index| WantedStream { index, language: None }).into(),
        keeps_data: false,
        origin: OriginTags::default(),
        mark: Bytes::new(),
    }
}

fn bytes_in(file: &[u8], range: Range<u64>) -> &[u8] {
    let [start, end] = [range.start, range.end].map(|at| usize::try_from(at).expect("valid"));
    &file[start..end]
}

fn cut_file(original: &[u8], from_ms: u64, to_ms: u64) -> Vec<u8> {
    let cut = cut_original(&request_for(original, from_ms, to_ms)).expect("it can be cut");
    let frames = cut.ranges.iter().flat_map(|range| bytes_in(original, range.clone()));
    let file = Vec::from_iter(cut.header.iter().chain(frames).copied());
    assert_eq!(file.len() as u64, cut.file_bytes());
    file
}

/// Reads the frames of each track by the file's index. Every frame has its own time as its data.
fn times_in(file: &[u8]) -> Vec<Vec<u64>> {
    let time_of = |frame: &[u8]| u64::from_be_bytes(*frame.last_chunk().expect("it has a time"));
    let times_of = |(_, trak)| {
        let runs = SourceTrack::parse(trak, 1_000_000).expect("valid").runs();
        let frames = runs.flat_map(|run| {
            bytes_in(file, run.offset..run.offset + run.bytes()).chunks(run.bytes_each as usize)
        });
        frames.map(time_of).collect()
    };
    let index = find(file, b"moov").expect("it has an index");
    boxes(index).filter(|(kind, _)| kind == b"trak").map(times_of).collect()
}

fn refusal(request: &CutRequest) -> CutError {
    cut_original(request).expect_err("it cannot be cut")
}

#[test]
fn marks_without_a_keyframe_between_them_give_the_nearest_ones() {
    let request = request_for(&original_of(&Video::new(CLOSED_GOP)), 2_100, 2_900);
    assert_eq!(refusal(&request), CutError::NoKeyframe(vec![1_000_000, 2_000_000, 3_000_000]));
}

#[test]
fn a_file_that_ends_before_its_frames_is_not_cut() {
    let mut request = request_for(&original_of(&Video::new(CLOSED_GOP)), 4_000, 6_000);
    request.file_bytes -= 1;
    assert_eq!(refusal(&request), "it is cut short".into());
}

#[test]
fn a_fragmented_file_is_not_cut() {
    let mut request = request_for(&original_of(&Video::new(CLOSED_GOP)), 0, 2_000);
    request.index = [&request.index[..], &boxed(b"mvex", &[])].concat().into();
    assert_eq!(refusal(&request), "it is fragmented".into());
}

#[test]
fn a_stream_that_is_not_wanted_leaves_no_byte_in_the_clip() {
    const FRAME_BYTES: u64 = 9;

    let mut request = request_for(&original_of(&Video::new(CLOSED_GOP)), 1_000, 3_000);
    request.streams.pop();
    let cut = cut_original(&request).expect("it can be cut");

    assert_eq!(cut.streams, [0]);
    assert_eq!(cut.file_bytes() - cut.header.len() as u64, 20 * FRAME_BYTES);
}

#[test]
fn the_leading_pictures_of_an_open_gop_are_left_out() {
    let clip = cut_file(&original_of(&Video::new(OPEN_GOP)), 2_000, 4_000);
    let pictures = &times_in(&clip)[0];
    assert_eq!((pictures.iter().min(), pictures.len()), (Some(&2_200_000), 18));
}

#[test]
fn ranges_that_overlap_or_leave_the_file_are_not_trusted() {
    let request = request_for(&original_of(&Video::new(CLOSED_GOP)), 0, 2_000);
    let cut = cut_original(&request).expect("it can be cut");
    let is_within = |ranges: [Range<u64>; 2]| {
        OriginalCut { ranges: ranges.into(), ..cut.clone() }.is_within(100)
    };

    assert_eq!(
        [[0..9, 9..100], [0..9, 8..20], [0..9, 90..101]].map(is_within),
        [true, false, false]
    );
}

proptest! {
    #[test]
    fn it_keeps_the_same_frames_as_a_cut_of_the_stored_tracks(
        from_ms in 0..5_000u64,
        length_ms in 1_200..7_000u64,
    ) {
        let video = Video::new(CLOSED_GOP);
        let to_ms = (from_ms + length_ms).min(6_000);
        let (stored_times, _) = video.cut(&video.plan(from_ms, to_ms).expect("valid"));

        let clip = cut_file(&original_of(&video), from_ms, to_ms);

        prop_assert_eq!(times_in(&clip), stored_times);
    }
}
