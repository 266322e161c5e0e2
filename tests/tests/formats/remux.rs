//! Compares the tracks that our remuxer makes of an MP4 with those that ffmpeg makes of it.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use bytes::Bytes;
use vs_core::{
    hash::Hash,
    media::{
        boxes::{find, find_in_visual_entry},
        index::FragmentStart,
        mp4::{Header, Mp4Piece, Splitter},
    },
};
use vs_tests::media::{collection, ffmpeg::ffmpeg, generated};
use vsd_core_media::upload::{
    ffmpeg_args::{FfmpegVersion, pass_args},
    probe::PROBE_ARGS,
    remux::{
        index::list_samples,
        remuxer::Remuxer,
        timeline::{may_be_ordinary, plan_timelines},
        unusual::Unusual,
    },
    track_plan::{MediaPlan, TrackPlan, plan_media},
};

pub(super) const PICTURES: &str = "-f lavfi -i testsrc2=size=160x90:rate=30000/1001:duration=5";
pub(super) const SOUND: &str = "-f lavfi -i sine=sample_rate=44100:duration=5";
pub(super) const H264: &str = "-c:v libx264 -preset veryfast -g 90 -pix_fmt yuv420p -c:a aac";
pub(super) const HEVC: &str =
    "-c:v libx265 -preset ultrafast -x265-params log-level=none -tag:v hvc1";
pub(super) const HLG: &str = "-color_primaries bt2020 -color_trc arib-std-b67 -colorspace bt2020nc";

const VIDEO_BOXES: [&[u8; 4]; 5] = [b"avcC", b"hvcC", b"colr", b"dvcC", b"dvvC"];
/// Releases of ffmpeg differ in how long the last packet lasts.
const END_US_IGNORED: u64 = 40_000;

/// All that a player learns from a track.
#[derive(Debug)]
struct Played {
    timescale: u32,
    /// The matrix and the size with which `tkhd` ends.
    geometry: Vec<u8>,
    /// The content of each of the [`VIDEO_BOXES`].
    video_boxes: Vec<Option<Vec<u8>>>,
    fragments: Vec<(FragmentStart, Vec<Packet>)>,
    end_us: u64,
}

#[derive(Debug, PartialEq, Eq)]
struct Packet {
    decoded_at: i64,
    shown_at: i64,
    data: Hash,
}

#[test]
fn ordinary_files_get_the_tracks_of_ffmpeg() {
    let scratch = tempfile::tempdir().expect("a scratch folder");
    for (name, args) in [
        ("plain.mp4", format!("{PICTURES} {SOUND} {H264}")),
        ("quicktime.mov", format!("{PICTURES} {SOUND} {H264} -video_track_timescale 600")),
        ("index-first.mp4", format!("{PICTURES} {SOUND} {H264} -movflags faststart")),
        ("no-edits.mp4", format!("{PICTURES} {SOUND} {H264} -bf 0 -use_editlist 0")),
        ("negative.mp4", format!("{PICTURES} {SOUND} {H264} -movflags negative_cts_offsets")),
        ("late-sound.mp4", format!("{PICTURES} -itsoffset 0.7 {SOUND} {H264}")),
        (
            "late-pictures.mp4",
            format!("-itsoffset 0.7 {PICTURES} {SOUND} {H264} -fps_mode passthrough"),
        ),
        ("hevc.mp4", format!("{PICTURES} {SOUND} {HEVC}")),
        ("hdr.mov", format!("{PICTURES} {SOUND} {HEVC} {HLG} -pix_fmt yuv420p10le")),
        ("full-range.mov", format!("{PICTURES} {H264} {HLG} -color_range pc")),
        ("song.m4a", SOUND.to_owned()),
    ] {
        let file = generate(scratch.path(), name, &args);
        assert_eq!(compare_with_ffmpeg(&file), Ok(()), "{name}");
    }
}

#[test]
fn unusual_files_are_left_to_ffmpeg() {
    let scratch = tempfile::tempdir().expect("a scratch folder");
    let make =
        |name, more: &str| generate(scratch.path(), name, &format!("{PICTURES} {H264} {more}"));

    let whole = fs::read(make("whole.mp4", "-movflags faststart")).expect("it was made");
    let cut_off = scratch.path().join("cut-off.mp4");
    fs::write(&cut_off, &whole[..whole.len() / 2]).expect("written");

    let zeroed = scratch.path().join("zeroed.mp4");
    let mut bytes = whole.clone();
    bytes[whole.len() / 2..].fill(0);
    fs::write(&zeroed, bytes).expect("written");

    for (file, why) in [
        (make("fragments.mp4", "-movflags frag_keyframe+empty_moov"), "it is fragmented"),
        (make("wide.mp4", "-vf setsar=2"), "its picture is scaled"),
        (make("open.mp4", "-x264-params open-gop=1"), "a frame is unusual"),
        (cut_off, "it is cut off"),
        (zeroed, "a frame is unusual"),
    ] {
        assert_eq!(compare_with_ffmpeg(&file), Err(why.into()), "{}", file.display());
    }
}

#[test]
fn every_generated_file_gets_the_tracks_of_ffmpeg_or_is_left_to_it() {
    compare_collection(&generated::collection(), compare_if_indexed);
}

#[test]
fn every_file_of_the_collection_gets_the_tracks_of_ffmpeg_or_is_left_to_it() {
    let Some(folder) = collection::folder() else { return };
    compare_collection(&folder, compare_if_indexed);
}

fn compare_if_indexed(file: &Path) -> Result<(), Unusual> {
    moov_of(&fs::read(file).expect("readable")).ok_or("it has no index")?;
    compare_with_ffmpeg(file)
}

/// Compares each file of a collection. At least one of them has to be ordinary.
pub(super) fn compare_collection(folder: &Path, compare: fn(&Path) -> Result<(), Unusual>) {
    let files = [false, true].map(|is_malformed| collection::files(folder, is_malformed)).concat();

    let mut ordinary = 0;
    for file in &files {
        let compared = compare(file);
        eprintln!("{}: {compared:?}", file.display());
        ordinary += usize::from(compared.is_ok());
    }
    assert!(ordinary > 0, "no file of the collection is ordinary");
}

pub(super) fn generate(folder: &Path, name: &str, args: &str) -> PathBuf {
    let file = folder.join(name);
    ffmpeg(&Vec::from_iter(args.split_whitespace().chain(file.to_str())));
    file
}

/// Panics if a track differs from ffmpeg's. Fails if the file is left to ffmpeg.
fn compare_with_ffmpeg(file: &Path) -> Result<(), Unusual> {
    let media = probe(file).ok_or("ffprobe rejects it")?;
    let is_candidate = |plan: &&TrackPlan| may_be_ordinary(&media, &[(*plan).clone()]);
    let mut tracks: Vec<_> = media.tracks.iter().filter(is_candidate).cloned().collect();
    if tracks.is_empty() {
        return Err("no track is copied".into());
    }

    // Audio with a long priming gets a second pass.
    let audio = tracks.iter().filter(|plan| plan.codec == "aac").cloned();
    let second_pass: Vec<_> = audio.filter_map(|plan| plan.fallback(true)).collect();

    let bytes = Bytes::from(fs::read(file).expect("the file is readable"));
    let mut outputs = remux(&bytes, &media, &tracks)?;
    outputs.extend(remux(&bytes, &media, &second_pass)?);
    tracks.extend(second_pass);

    for (plan, output) in tracks.iter().zip(outputs) {
        let expected = play(&run_ffmpeg(file, &media, plan));
        let name = format!("{} of {} as {:?}", plan.track.name, file.display(), plan.mode);
        assert_same(&play(&output), &expected, &name);
    }
    Ok(())
}

/// Names the first difference, since whole tracks are too long to read.
fn assert_same(ours: &Played, expected: &Played, name: &str) {
    let packets = |played: &'_ Played| {
        Vec::from_iter(played.fragments.iter().flat_map(|(_, it)| it).map(|it| format!("{it:?}")))
    };
    let difference = packets(ours).into_iter().zip(packets(expected)).find(|(a, b)| a != b);
    assert_eq!(difference, None, "{name}");
    assert_eq!(packets(ours).len(), packets(expected).len(), "{name}");
    assert!(ours.fragments == expected.fragments, "{name} has other fragments");

    assert_eq!(ours.timescale, expected.timescale, "{name}");
    assert_eq!(ours.geometry, expected.geometry, "{name}");
    assert_eq!(ours.video_boxes, expected.video_boxes, "{name}");
    let ends = (ours.end_us, expected.end_us);
    assert!(ends.0.abs_diff(ends.1) <= END_US_IGNORED, "{name} ends at {ends:?}");
}

pub(super) fn probe(file: &Path) -> Option<MediaPlan> {
    let report = Command::new("ffprobe").args(["-v", "quiet"]).args(PROBE_ARGS).arg(file).output();
    plan_media(&report.expect("ffprobe runs").stdout).ok()
}

/// The content of the `moov`, behind boxes whose length may have 64 bits.
fn moov_of(mut file: &[u8]) -> Option<&[u8]> {
    loop {
        let length = match u32::from_be_bytes(*file.first_chunk()?) {
            1 => u64::from_be_bytes(*file.get(8..)?.first_chunk()?),
            length => length.into(),
        };
        let whole = file.split_off(..usize::try_from(length).ok()?)?;
        if whole.get(4..8)? == b"moov" {
            return whole.get(8..);
        }
    }
}

fn remux(file: &Bytes, media: &MediaPlan, tracks: &[TrackPlan]) -> Result<Vec<Vec<u8>>, Unusual> {
    let table = list_samples(moov_of(file).ok_or("its index is missing")?)?;
    let mut remuxer = Remuxer::new(plan_timelines(&table, media, tracks, file.len() as u64)?);

    let position = |offset| usize::try_from(offset).expect("the file is in memory");
    let mut outputs = vec![Vec::new(); tracks.len()];
    while let Some(run) = remuxer.next_run() {
        let read = file.slice(position(run.range.start)..position(run.range.end));
        for (track, bytes) in remuxer.push(&run, &read)? {
            outputs[track].extend_from_slice(&bytes);
        }
    }
    Ok(outputs)
}

/// The track as a pass of the daemon's ffmpeg writes it, which must find no error in the file.
fn run_ffmpeg(file: &Path, media: &MediaPlan, plan: &TrackPlan) -> Vec<u8> {
    let input = format!("file:{}", file.display());
    let mut args = pass_args(&input, media, std::slice::from_ref(plan), FfmpegVersion::parse(""));
    *args.last_mut().expect("the output comes last") = "pipe:1".to_owned();

    let ran = Command::new("ffmpeg").args(["-nostdin", "-v", "level+error"]).args(args).output();
    let ran = ran.expect("ffmpeg runs");
    let messages = String::from_utf8_lossy(&ran.stderr);
    assert!(ran.status.success() && !messages.contains("[error]"), "{input}: {messages}");
    ran.stdout
}

fn play(track: &[u8]) -> Played {
    let pieces = Splitter::default().push(track).expect("it is fragmented MP4");
    let Some(Mp4Piece::Init(init)) = pieces.first() else { panic!("there is no init segment") };
    let header = Header::of_init(init).expect("it has a header");

    let mut fragments = Vec::new();
    let mut end_us = 0;
    for piece in &pieces {
        let Mp4Piece::Fragment(fragment) = piece else { continue };
        let samples = fragment.decoded_samples(&header).expect("its samples follow each other");
        let packets = samples.into_iter().map(|(decoded, sample)| Packet {
            decoded_at: decoded.start.cast_signed() + header.shift,
            shown_at: sample.time,
            data: Hash::of(&sample.data),
        });
        fragments.push((fragment.start, packets.collect()));
        end_us = fragment.end_us;
    }

    let trak = find(init, b"moov").and_then(|moov| find(moov, b"trak")).expect("it has a track");
    let geometry = find(trak, b"tkhd").and_then(<[u8]>::last_chunk::<44>).expect("it has a header");
    let video_box = |kind| find_in_visual_entry(trak, kind).map(<[u8]>::to_vec);
    Played {
        timescale: header.timescale,
        geometry: geometry.to_vec(),
        video_boxes: VIDEO_BOXES.map(video_box).into(),
        fragments,
        end_us,
    }
}
