//! From frames to playlists, with clocks that no good encoder has.

use bytes::Bytes;
use proptest::prelude::*;
use vs_core::id::Ballot;
use vsd_core_state::{meta::table::streams::Take, stream_format::AudioFormat, testing::live::take};

use super::{
    item::{Item, Opening, Unit},
    packager::{LivePart, Packager},
    playlist::{MediaPlaylist, PlaylistForm},
    recorded::RecordedSegment,
    sequencer::{PART_US_MAX, Sequencer, TrackTimes},
    window::{Place, SegmentSource, Window},
};
use crate::{
    codec::audio::silent_frame,
    frames::{Frame, FrameKind},
};

const SECOND_US: u64 = 1_000_000;

fn frame(kind: FrameKind, time_us: u64) -> Frame {
    let data = if kind == FrameKind::Audio {
        silent_frame(&AudioFormat::Opus)
    } else {
        Bytes::from("picture")
    };
    Frame { kind, time_us, delay_us: 0, data }
}

fn steady(seconds: u64, fps: u64, keyframe_s: u64) -> impl Iterator<Item = Frame> {
    (0..seconds * fps).map(move |number| {
        let kind = if number % (keyframe_s * fps) == 0 { FrameKind::Key } else { FrameKind::Delta };
        frame(kind, number * SECOND_US / fps)
    })
}

/// Packages frames into live parts. Stops at the first refused frame, as a node does.
fn parts_of(frames: impl Iterator<Item = Frame>, start_us: u64) -> Vec<LivePart> {
    let mut sequencer = Sequencer::new(
        Some(AudioFormat::Opus),
        TrackTimes { video_us: start_us, audio_us: start_us },
    );
    let items: Vec<Item> = frames.map_while(|frame| sequencer.push(frame).ok()).flatten().collect();

    let mut packager = Packager::new(Some(AudioFormat::Opus));
    items.into_iter().chain(sequencer.finish()).filter_map(|item| packager.push(item)).collect()
}

fn slices(parts: &[LivePart]) -> impl Iterator<Item = &[LivePart]> {
    parts.split_inclusive(|part| part.ends >= Unit::Slice)
}

fn any_step() -> impl Strategy<Value = (FrameKind, i64)> {
    let kind = prop_oneof![1 => Just(FrameKind::Key), 8 => Just(FrameKind::Delta), 8 => Just(FrameKind::Audio)];
    let step_us = prop_oneof![40 => 0..60_000_i64, 3 => -2_000_000..2_000_000_i64, 1 => -(1_i64 << 36)..1 << 36];
    (kind, step_us)
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn tracks_have_no_holes_whatever_the_publishers_clock_does(steps in prop::collection::vec(any_step(), 1..400)) {
        let mut time_us = 1_u64 << 48;
        let frames = steps.into_iter().map(|(kind, step_us)| {
            time_us = time_us.saturating_add_signed(step_us);
            frame(kind, time_us)
        });
        let parts = parts_of(frames, 7 * SECOND_US);

        let video: Vec<_> = parts.iter().map(|part| &part.time_us).collect();
        let audio: Vec<_> = parts.iter().flat_map(|part| &part.audio_us).collect();
        for track in [video, audio] {
            let mut end_us = 7 * SECOND_US;
            for range in track {
                prop_assert!(range.start == end_us && range.end > end_us, "{range:?} follows {end_us}");
                end_us = range.end;
            }
        }

        let mut segments = parts.split_inclusive(|part| part.ends == Unit::Segment);
        prop_assert!(segments.all(|segment| segment[0].starts_with_key));
        prop_assert!(slices(&parts).all(|slice| slice.iter().any(|part| part.audio_us.is_some())));
    }
}

/// LIVE-1.
#[test]
fn no_slice_is_longer_than_three_seconds_however_rare_keyframes_are() {
    for (fps, keyframe_s) in [(5, 30), (24, 1), (30, 2), (30, 3), (60, 8)] {
        let parts = parts_of(steady(60, fps, keyframe_s), 0);

        assert_eq!(parts.iter().map(|part| part.pictures).sum::<u64>(), 60 * fps);
        for slice in slices(&parts) {
            assert!(slice.iter().map(LivePart::duration_us).sum::<u64>() <= 3 * SECOND_US);
        }
    }
}

#[test]
fn parts_have_at_least_85_percent_of_their_target_at_all_usual_frame_rates() {
    for fps in [10, 15, 20, 24, 25, 30, 48, 50, 60] {
        // RTMP has whole milliseconds.
        let rounded =
            steady(10, fps, 2).map(|it| Frame { time_us: it.time_us / 1_000 * 1_000, ..it });

        for part in parts_of(rounded, 0).iter().filter(|part| part.ends != Unit::Segment) {
            let allowed = PART_US_MAX * 85 / 100..=PART_US_MAX;
            assert!(allowed.contains(&part.duration_us()), "{fps}: {:?}", part.time_us);
        }
    }
}

#[test]
fn audio_keeps_its_time_after_a_gap_that_is_announced() {
    let mut sequencer = Sequencer::new(Some(AudioFormat::Opus), TrackTimes::default());
    let mut push = |kind, time_us| sequencer.push(frame(kind, time_us)).expect("it is taken");
    push(FrameKind::Key, 0);
    push(FrameKind::Audio, 0);

    sequencer.expect_audio_gap();
    let after_gap = frame(FrameKind::Audio, 80_000);
    let items = sequencer.push(after_gap.clone()).expect("it is taken");
    assert_eq!(items.last(), Some(&Item::Frame(after_gap)));
}

fn begin_take(window: &mut Window, ballot: u64, sequence: u64) {
    let take = Take { first_sequence: sequence, ..take(Ballot(ballot)) };
    window.begin_feed(&Opening { take, sequence, now_us: 0 });
}

fn record(window: &mut Window, sequence: u64) {
    let time_us = sequence * 2 * SECOND_US..(sequence + 1) * 2 * SECOND_US;
    window.add_recorded(RecordedSegment {
        sequence,
        ballot: Ballot(1),
        time_us,
        ranges: Vec::new(),
    });
}

fn playlist(window: &Window, form: PlaylistForm) -> String {
    MediaPlaylist { window, form, date: |ms| ms.to_string() }.to_string()
}

#[test]
fn a_long_stream_reaches_back_to_its_start_with_seconds_in_memory() {
    let mut window = Window::new(true);
    begin_take(&mut window, 1, 0);
    for (sequence, segment) in (0..).zip(slices(&parts_of(steady(600, 5, 2), 0))) {
        segment.iter().for_each(|part| window.push(part.clone()));
        record(&mut window, sequence);
    }

    let in_memory = (0..300).filter(|sequence| window.part(Place::start_of(*sequence)).is_some());
    assert_eq!(Vec::from_iter(in_memory), [296, 297, 298, 299]);
    assert!(matches!(window.segment(0), Some(SegmentSource::Recording(_))));
    assert_eq!(playlist(&window, PlaylistForm::Whole).matches("#EXTINF").count(), 300);

    let delta = playlist(&window, PlaylistForm::Delta);
    assert!(
        delta.contains("SKIPPED-SEGMENTS=287\n") && delta.matches("#EXTINF").count() == 13,
        "{delta}"
    );
}

#[test]
fn a_segment_that_died_with_its_node_is_a_gap_before_the_next_take() {
    let mut window = Window::new(true);
    window.add_take(&take(Ballot(1)));
    record(&mut window, 0);
    begin_take(&mut window, 2, 2);
    parts_of(steady(2, 5, 2), 2 * SECOND_US).into_iter().for_each(|part| window.push(part));
    window.has_ended = true;

    let text = playlist(&window, PlaylistForm::Whole);
    let lines = text
        .lines()
        .skip_while(|line| *line != "0.m4s")
        .filter(|line| !line.contains("INF") && !line.contains("DATE"));
    assert_eq!(
        Vec::from_iter(lines),
        [
            "0.m4s",
            "#EXT-X-GAP",
            "1.m4s",
            "#EXT-X-DISCONTINUITY",
            "#EXT-X-MAP:URI=\"init-2.mp4\"",
            "2.m4s",
            "#EXT-X-ENDLIST"
        ]
    );
}

#[test]
fn a_playlist_without_parts_only_grows_through_dropped_frames_and_changes_of_scene() {
    const FPS: u64 = 30;
    let keyframes = [0, 60, 104, 164, 224, 284, 344];
    let dropped = 170..215;
    let frames = (0..400).filter(|number| !dropped.contains(number)).map(|number| {
        let kind = if keyframes.contains(&number) { FrameKind::Key } else { FrameKind::Delta };
        frame(kind, number * SECOND_US / FPS)
    });

    let mut window = Window::new(true);
    begin_take(&mut window, 1, 0);
    let mut before = String::new();
    for part in parts_of(frames, 0) {
        window.push(part);
        if window.is_playable() {
            let text = playlist(&window, PlaylistForm::WithoutParts);
            assert!(text.starts_with(&before) && !text.contains("PART"), "{before}{text}");
            before = text;
        }
    }
    assert!(before.contains("TARGETDURATION:4\n") && before.contains("#EXTINF:3.4"), "{before}");
}
