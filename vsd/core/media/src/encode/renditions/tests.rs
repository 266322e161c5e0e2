//! The queue, the times of pieces, and the arguments of encoders that no test can run.

use std::ops::Range;

use bytes::Bytes;
use proptest::{collection::vec, prelude::*};
use vs_core::{
    id::NodeId,
    manifest::{Track, TrackKind},
    media::{
        index::FragmentStart,
        mp4::{Header, Mp4Piece, Sample, Splitter},
    },
};
use vsd_core_state::{
    meta::table::{
        ClusterTime,
        renditions::{EncoderKind, LeaseId, PieceLease, PieceSet, RenditionRules},
    },
    stream_format::{VideoCodec, VideoFormat},
    testing::{pieces::with_speed, tracks::ASSET},
};

use super::{
    h264::{H264Encoder, codec_name},
    offer::Offer,
    plan::Plan,
    queue::{Queue, Urgency},
    video::VideoCutter,
};
use crate::{
    frames::mp4::to_us,
    packaging::{
        pieces::Boundary,
        presentation::{Audience, Presentation, Stream},
    },
    upload::ffmpeg_args::FfmpegVersion,
};

const TIMESCALE: u32 = 90_000;

/// 1080p HEVC whose fragments begin at these times. The last time is its end.
fn source(times_us: &[u64], key_every: usize) -> Presentation {
    let (&duration_us, starts) = times_us.split_last().expect("it has an end");
    let boundary = |(at, &time_us): (usize, &u64)| Boundary {
        offset: at as u64,
        time_us,
        start: if at % key_every == 0 { FragmentStart::Key } else { FragmentStart::Dependent },
    };
    let track = Track {
        width: 1_920,
        height: 1_080,
        fps_milli: 25_000,
        duration_us,
        bytes: duration_us,
        ..Track::new("v0", TrackKind::Video, "hevc")
    };
    let stream = Stream::new(track, starts.iter().enumerate().map(boundary).collect(), &[]);
    Presentation { streams: vec![stream], ..Presentation::default() }
}

/// Ten minutes with a keyframe every 8 s, which gives pieces of 4 s.
fn steady() -> Presentation {
    source(&Vec::from_iter((0..=300).map(|at| at * 2_000_000)), 4)
}

fn plan_of(source: &Presentation) -> Plan {
    Plan::of(source, "720p").expect("it has a source")
}

#[test]
fn only_a_rendition_that_is_begun_now_drops_frames() {
    let mut fast = steady();
    fast.streams[0].track.fps_milli = 240_000;
    fast.new_rules = RenditionRules::V2;
    fast.begun_rules.insert("720p".to_owned(), RenditionRules::V1);

    let described = |name| {
        let plan = Plan::of(&fast, name).expect("it has a source");
        let x264 = H264Encoder { kind: EncoderKind::X264, device: "" };
        let args = x264.run_args(&plan, &(0..1), FfmpegVersion::parse(""));
        (plan.track.fps_milli, codec_name(&plan), args.contains("select="))
    };
    assert_eq!(described("1080p"), (60_000, "avc1.64002a".to_owned(), true));
    assert_eq!(described("720p"), (240_000, "avc1.640033".to_owned(), false));
}

#[test]
fn what_a_viewer_needs_comes_first_and_runs_end_at_keyframes() {
    let plan = &plan_of(&steady());
    let id = LeaseId { node: NodeId(1), serial: 1 };
    let mut stored = PieceSet::default();
    stored.insert(0..20);

    let next = |wanted: &[u32], pieces: Range<u32>| {
        let leases = &[PieceLease { id, pieces, job: None, until: ClusterTime(0) }];
        let run = Queue { plan, stored: &stored, leases, wanted }.next_wanted()?;
        Some((run.urgency, run.pieces, run.replaces.is_some()))
    };
    assert_eq!(next(&[2], 0..0), None, "a minute is stored");
    assert_eq!(next(&[10], 0..0), Some((Urgency::Ahead, 20..24, false)));
    assert_eq!(next(&[18], 0..0), Some((Urgency::Soon, 20..24, false)));
    assert_eq!(next(&[18, 91, 60], 0..0), Some((Urgency::Awaited, 91..94, false)));
    assert_eq!(next(&[10, 22], 0..0), Some((Urgency::Awaited, 22..26, false)), "after a seek");
    assert_eq!(next(&[20], 20..24), Some((Urgency::Ahead, 24..28, false)), "for a second worker");
    assert_eq!(
        next(&[26], 20..28),
        Some((Urgency::Awaited, 26..30, true)),
        "that run is too far behind"
    );
    assert_eq!(
        next(&[20, 26], 20..28),
        Some((Urgency::Ahead, 28..32, false)),
        "but another viewer needs it"
    );
}

#[test]
fn the_last_runs_of_several_workers_are_short() {
    let plan = &plan_of(&steady());
    let next = |made: u32, workers| {
        let mut stored = PieceSet::default();
        stored.insert(0..made);
        Queue { plan, stored: &stored, leases: &[], wanted: &[] }
            .next_in_order(workers)
            .map(|run| run.pieces)
    };

    assert_eq!([next(20, 2), next(142, 1), next(142, 2)], [20..28, 142..150, 142..144].map(Some));
}

#[test]
fn a_smaller_size_is_first_if_the_workers_cannot_keep_up() {
    let stored = &steady();
    let real_time = Plan::of(stored, "1080p").expect("it has a source").pixels_per_s();
    let offered = |percent: u64, workers: &[NodeId]| {
        let meta = with_speed(real_time * percent / 100);
        let offer = Offer { view: meta.view(), asset: &meta.asset(ASSET), stored };
        let all = offer.presentation(workers).expect("readable");

        let names =
            Vec::from_iter(all.video(Audience::Browsers).iter().map(|it| it.track.name.clone()));
        names.join(" ")
    };

    assert_eq!(offered(500, &[NodeId(1)]), "1080p");
    assert_eq!(offered(250, &[NodeId(1)]), "1080p 720p-quick");
    assert_eq!(offered(90, &[NodeId(1)]), "360p-quick 1080p");
    assert_eq!(offered(90, &[]), "v0");
}

#[test]
fn each_encoder_gets_its_device_its_frames_and_the_level_of_the_playlist() {
    let plan = plan_of(&steady());
    for (kind, device, output) in [
        (
            EncoderKind::Vaapi,
            "-vaapi_device /dev/gpu",
            ",format=nv12,hwupload -c:v h264_vaapi -b:v 1875k",
        ),
        (
            EncoderKind::Qsv,
            "vaapi=va:/dev/gpu",
            ",format=nv12 -c:v h264_qsv -preset veryfast -forced_idr 1",
        ),
        (EncoderKind::Nvenc, "", ",format=yuv420p -c:v h264_nvenc -preset p4 -forced-idr 1"),
    ] {
        let encoder = H264Encoder { kind, device: "/dev/gpu" };
        let args =
            encoder.device_args() + &encoder.run_args(&plan, &(1..3), FfmpegVersion::parse(""));
        for part in [device, output, "high -level:v 31", "-force_key_frames 4000000us,8000000us "] {
            assert!(args.contains(part), "no `{part}` in {args}");
        }
    }
}

proptest! {
    /// Each fragment of the source has four frames, which the encoder writes as I, P, B, B.
    #[test]
    fn pieces_keep_every_time_and_leave_no_gap_at_any_frame_rate(
        steps in vec(
            [
                prop_oneof![9 => 90u64..9_000, 1 => 90_000u64..9_000_000],
                prop_oneof![3_600u64..3_601, 90u64..200_000],
            ],
            1..40,
        ),
    ) {
        let mut times = vec![0];
        for step in steps.iter().flat_map(|[a, b]| [b, a, a, b]) {
            times.push(times[times.len() - 1] + step);
        }
        let fragments: Vec<_> = times.iter().step_by(4).map(|time| to_us(*time, TIMESCALE)).collect();
        let plan = plan_of(&source(&fragments, 3));

        let format = VideoFormat { codec: VideoCodec::H264, config: Bytes::new(), width: 2, height: 2 };
        let mut cutter = VideoCutter::new(&plan, 0..plan.piece_count());
        let mut written = Vec::new();
        let mut pieces = Vec::new();
        let (groups, _) = times.as_chunks::<4>();
        for (group, at) in groups.iter().flat_map(|group| [0, 3, 1, 2].map(|at| (group, at))) {
            let frame = Sample { time: group[at].cast_signed(), is_key: at == 0, data: "x".into() };
            written.push(frame.clone());
            pieces.extend(cutter.push(&format, frame).expect("it is valid"));
        }
        pieces.extend(cutter.finish().expect("it has frames"));

        let mut read = Vec::new();
        for piece in pieces.iter().map(|pictures| pictures.package(&plan, &[])) {
            let header = Header::of_init(&piece.init).expect("it is valid");
            let mut decoded_us = 0;
            for item in Splitter::default().push(&[piece.init, piece.bytes].concat()).expect("it is MP4") {
                let Mp4Piece::Fragment(fragment) = item else { continue };
                decoded_us += fragment.duration_us;
                read.extend(fragment.samples(&header).expect("it is whole"));
            }
            assert!(decoded_us.abs_diff(plan.length_us(piece.no..piece.no + 1)) < 50);
        }
        assert_eq!(read, written);
    }
}
