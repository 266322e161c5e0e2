//! Compares the plan that the index of an MP4 gives with the one that ffprobe gives.

use std::{fs, path::Path};

use bytes::Bytes;
use futures::{executor::block_on, future::ready};
use vs_tests::media::{collection, generated};
use vsd_core_media::upload::{
    ordinary::{inspect, read_index},
    remux::unusual::Unusual,
    track_plan::plan_media,
};

use super::remux::{H264, HEVC, HLG, PICTURES, SOUND, compare_collection, generate, probe};

const PQ: &str = "-color_primaries bt2020 -color_trc smpte2084 -colorspace bt2020nc";
const PHONE_TAGS: &str =
    "-metadata creation_time=2024-05-06T07:08:09Z -metadata location=+48.8577+002.2950/";
const APPLE_TAGS: &str = "-movflags use_metadata_tags -metadata com.apple.quicktime.make=Apple \
    -metadata com.apple.quicktime.model=iPhone -metadata com.apple.quicktime.creationdate=2024-05-06T09:08:09+0200";

#[test]
fn ordinary_files_get_the_plan_of_ffprobe() {
    let scratch = tempfile::tempdir().expect("a scratch folder");
    let plain = generate(scratch.path(), "plain.mp4", &format!("{PICTURES} {SOUND} {H264}"));
    let copy = format!("-i {} -c copy", plain.display());

    for (name, args) in [
        ("index-first.mp4", format!("{copy} -movflags faststart")),
        ("quicktime.mov", format!("{copy} -video_track_timescale 600")),
        ("located.mov", format!("{copy} {PHONE_TAGS}")),
        ("iphone.mov", format!("{copy} {APPLE_TAGS}")),
        ("upright.mp4", format!("{copy} -metadata:s:v rotate=90")),
        ("titled.mp4", format!("{copy} -metadata title=Été -metadata:s:a language=deu")),
        ("silent.mp4", format!("{copy} -an")),
        ("no-edits.mp4", format!("{PICTURES} {SOUND} {H264} -bf 0 -use_editlist 0")),
        ("baseline.mp4", format!("{PICTURES} {SOUND} {H264} -profile:v baseline -ac 2 -ar 48000")),
        ("full-range.mov", format!("{PICTURES} {H264} {HLG} -color_range pc")),
        ("hevc.mp4", format!("{PICTURES} {SOUND} {HEVC}")),
        ("hdr.mov", format!("{PICTURES} {SOUND} {HEVC} {PQ} -pix_fmt yuv420p10le")),
    ] {
        let file = generate(scratch.path(), name, &args);
        assert_eq!(compare_with_ffprobe(&file), Ok(()), "{name}");
    }
}

#[test]
fn other_files_are_left_to_ffprobe() {
    let scratch = tempfile::tempdir().expect("a scratch folder");
    for (name, args) in [
        ("fragments.mp4", format!("{PICTURES} {H264} -movflags frag_keyframe+empty_moov")),
        ("older-codec.mp4", format!("{PICTURES} -c:v mpeg4")),
        ("dolby.mp4", format!("{PICTURES} {SOUND} {H264} -c:a ac3")),
        ("matroska.mkv", format!("{PICTURES} {H264}")),
    ] {
        let file = generate(scratch.path(), name, &args);
        assert!(compare_with_ffprobe(&file).is_err(), "{name}");
    }
}

#[test]
fn a_file_without_picture_parameters_is_left_to_ffprobe() {
    /// Where `avcC` has the low byte of the length of its first SPS, counted from its name.
    const SPS_LENGTH_AT: usize = 11;

    let scratch = tempfile::tempdir().expect("a scratch folder");
    let file = generate(scratch.path(), "plain.mp4", &format!("{PICTURES} {H264}"));
    let mut bytes = fs::read(&file).expect("it was made");
    let config = bytes.windows(4).rposition(|name| name == b"avcC").expect("it is H.264");
    let pps_count_at = config + SPS_LENGTH_AT + 1 + usize::from(bytes[config + SPS_LENGTH_AT]);
    bytes[pps_count_at] = 0;
    fs::write(&file, bytes).expect("it is written");

    assert!(compare_with_ffprobe(&file).is_err());
}

#[test]
fn every_generated_file_gets_the_plan_of_ffprobe_or_is_left_to_it() {
    compare_collection(&generated::collection(), compare_with_ffprobe);
}

#[test]
fn every_file_of_the_collection_gets_the_plan_of_ffprobe_or_is_left_to_it() {
    let Some(folder) = collection::folder() else { return };
    compare_collection(&folder, compare_with_ffprobe);
}

/// Panics if the plans differ. Fails if the file is left to ffprobe.
fn compare_with_ffprobe(file: &Path) -> Result<(), Unusual> {
    let bytes = Bytes::from(fs::read(file).expect("the file is readable"));
    let read = |at, length| {
        let at = usize::try_from(at).expect("the file is in memory");
        ready(Ok(bytes.slice(at..at + length)))
    };

    let inspected = inspect(bytes.len() as u64, read, |index| ready(read_index(&index)));
    let report = block_on(inspected).expect("no read fails")?.report?;
    assert_eq!(plan_media(report.as_bytes()).ok(), probe(file), "{}", file.display());
    Ok(())
}
