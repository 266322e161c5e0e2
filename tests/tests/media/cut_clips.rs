//! Clips that were cut without being encoded again, so that an edit list hides frames.

use std::{
    fs,
    path::{Path, PathBuf},
};

use vs_tests::{
    Node,
    media::ffmpeg::{ffmpeg, frame_times, streams},
    program::{bare, run},
    sha256,
    storage::is_derived,
};

/// Each frame shows its number in ten bright or dark columns. It is six seconds long.
const COUNTER: &str =
    "color=s=10x2:r=25:d=6,format=gray,geq='255*mod(floor(N/2^X),2)',scale=160:96:flags=neighbor";
const FRAMES: u32 = 150;
const FRAME_S: f64 = 0.04;
/// The first frame after a cut at 1.3 s. The next keyframe is frame 50.
const FIRST_FRAME: u32 = 33;

const H264: &str = "libx264 -preset veryfast -sc_threshold 0";
const HEVC: &str = "libx265 -preset ultrafast -x265-params log-level=error:scenecut=0:b-adapt=0";

fn ffmpeg_line(line: &str) {
    ffmpeg(&Vec::from_iter(line.split_whitespace()));
}

/// The counter with audio, made by this encoder and then cut as `ffmpeg -ss` does it.
fn cut_clip(folder: &Path, name: &str, encoder: &str, rotation: u32) -> PathBuf {
    let [whole, cut] = ["whole", name].map(|name| folder.join(name).with_extension("mp4"));
    ffmpeg_line(&format!(
        "-f lavfi -i {COUNTER} -f lavfi -i sine=d=6 -pix_fmt yuv420p -g 50 -c:v {encoder} {}",
        whole.display()
    ));
    ffmpeg_line(&format!(
        "-ss 1.3 -i {} -c copy -metadata:s:v rotate={rotation} {}",
        whole.display(),
        cut.display()
    ));
    cut
}

/// Shortens the edit of each track, as a phone does when the end is trimmed.
fn hide_end(clip: &Path, shown_ms: u32) {
    let mut bytes = fs::read(clip).expect("the clip is readable");
    let lists: Vec<_> = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(b"elst")).collect();
    for at in lists {
        bytes[at + 12..at + 16].copy_from_slice(&shown_ms.to_be_bytes());
    }
    fs::write(clip, bytes).expect("the clip is written");
}

/// The numbers of the frames that a decoder shows if it ignores the edit list, as players of
/// fragmented MP4 do. It must have no complaint.
fn shown_frames(track: &Path) -> Vec<u32> {
    let pixels = track.with_extension("gray");
    let mut decode = bare("ffmpeg");
    decode.args("-nostdin -y -v error -noautorotate -ignore_editlist 1 -i".split(' ')).arg(track);
    decode.args(
        "-fps_mode passthrough -vf scale=10:1:flags=area -pix_fmt gray -f rawvideo".split(' '),
    );
    assert_eq!(run(decode.arg(&pixels)).ok().err, "");

    let number =
        |row: &[u8]| row.iter().rev().fold(0, |sum, grey| 2 * sum + u32::from(*grey > 128));
    fs::read(pixels).expect("the frames are readable").chunks(10).map(number).collect()
}

#[test]
fn only_the_frames_up_to_the_next_keyframe_are_encoded() {
    let node = Node::start(&["node.roles=metadata,storage,uploader"]);
    let tools = node.tools();

    for (name, encoder) in [
        ("high", H264.to_owned()),
        ("baseline", format!("{H264} -profile:v baseline")),
        ("hevc-open-gop", format!("{HEVC}:open-gop=1")),
        ("vp9", "libvpx-vp9 -deadline realtime".to_owned()),
        ("av1", "libaom-av1 -usage realtime -cpu-used 8".to_owned()),
    ] {
        let clip = cut_clip(&node.work_dir(), name, &encoder, 90);
        let id = tools.upload(&clip, &[]).id;
        let shown = tools.show(&id);
        let note = &shown["source"]["streams"][0]["note"];
        assert_eq!(note, "copied, except for the first 17 frames after the cut", "{name}");

        let track = tools.download_track(&id, "v0");
        assert_eq!(shown_frames(&track), Vec::from_iter(FIRST_FRAME..FRAMES), "{name}");
        let is_in_time = |(nth, time): (u32, f64)| (time - f64::from(nth) * FRAME_S).abs() < 0.001;
        assert!((0..).zip(frame_times(&track)).all(is_in_time), "{name}");
        assert_eq!(streams(&track)[0]["side_data_list"][0]["rotation"], 90, "{name}");

        assert_eq!(tools.download(&id, &node.work_dir().join(name)), sha256(&clip));
        assert!(is_derived(&shown), "{name}: {shown}");
    }
}

#[test]
fn frames_behind_the_end_of_the_edit_are_left_out() {
    let node = Node::start(&["node.roles=metadata,storage,uploader"]);
    let tools = node.tools();
    let frames_of = |name: &str, options: &str| {
        let clip = cut_clip(&node.work_dir(), name, &format!("{H264} {options}"), 0);
        hide_end(&clip, 2_020);
        let id = tools.upload(&clip, &[]).id;
        shown_frames(&tools.download_track(&id, "v0"))
    };

    assert_eq!(frames_of("in-order", "-bf 0"), Vec::from_iter(FIRST_FRAME..FIRST_FRAME + 50));

    // After the keyframe, only every fifth frame is decoded without a later one.
    assert_eq!(frames_of("reordered", "-bf 4 -b_strategy 0"), Vec::from_iter(FIRST_FRAME..=80));
    assert_eq!(
        tools.show("reordered")["source"]["streams"][0]["note"],
        "copied, except for the first 17 frames after the cut and the last 2 frames, dropped with \
         the trimmed part"
    );
}

#[test]
fn a_clip_whose_next_keyframe_needs_hidden_frames_is_transcoded() {
    let node = Node::start(&["node.roles=metadata,storage,uploader"]);
    let tools = node.tools();
    let encoder = format!("{H264} -x264-params open-gop=1:b-adapt=0");

    let id = tools.upload(&cut_clip(&node.work_dir(), "open-gop", &encoder, 0), &[]).id;

    assert_eq!(tools.show(&id)["tracks"][1]["transcoded_from"], "h264");
    let frames = shown_frames(&tools.download_track(&id, "v0"));
    assert_eq!(frames, Vec::from_iter(FIRST_FRAME..FRAMES));
}

#[test]
fn a_clip_of_av1_without_a_later_keyframe_is_transcoded_without_its_hidden_frames() {
    let node = Node::start(&["node.roles=metadata,storage,uploader"]);
    let tools = node.tools();
    let encoder = "libaom-av1 -usage realtime -cpu-used 8 -g 500 -keyint_min 500";

    let id = tools.upload(&cut_clip(&node.work_dir(), "one-gop", encoder, 0), &[]).id;

    assert_eq!(tools.show(&id)["tracks"][1]["transcoded_from"], "av1");
    let frames = shown_frames(&tools.download_track(&id, "v0"));
    assert_eq!(frames, Vec::from_iter(FIRST_FRAME..FRAMES));
}
