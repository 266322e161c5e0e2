//! A transcode keeps what the picture means: its colours, its transparency and its shape in space.

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde_json::{Value, json};
use vs_core::media::boxes::{VISUAL_ENTRY_BYTES, boxes};
use vs_tests::{
    Node,
    line::vsctl,
    media::ffmpeg::{decode, ffmpeg, frame_times, streams},
    program::{bare, run},
};

use super::encoding::{H264, HEVC, await_done, generate, get_text, served};

const GREEN: [u8; 3] = [32, 192, 64];
const GREEN_HD: &str = "color=0x20C040:s=1280x720:r=2:d=1,format=rgb24";

fn generate_from(node: &Node, name: &str, filters: &str, args: &str) -> PathBuf {
    let path = node.work_dir().join(name);
    let args = ["-filter_complex", filters].into_iter().chain(args.split_whitespace());
    ffmpeg(&args.chain(path.to_str()).collect::<Vec<_>>());
    path
}

/// The colour in the right half of the first frame. ffmpeg takes unnamed colours for BT.601.
fn colour_of(path: &Path) -> [u8; 3] {
    let args = "-vf crop=2:2:iw-20:20,format=rgb24 -frames:v 1 -f rawvideo -".split(' ');
    let pixels = run(bare("ffmpeg").args(["-v", "error", "-i"]).arg(path).args(args))
        .ok()
        .into_inner()
        .stdout;
    *pixels.first_chunk().expect("there is a frame")
}

#[track_caller]
fn assert_colour(path: &Path, expected: [u8; 3]) {
    let found = colour_of(path);
    let is_near = found.iter().zip(expected).all(|(found, expected)| found.abs_diff(expected) <= 6);
    assert!(is_near, "{found:?} instead of {expected:?} in {}", path.display());
}

#[test]
fn rgb_keeps_its_colours_when_it_is_transcoded() {
    let node = Node::start(&[]);
    let file = generate_from(&node, "screen.mov", GREEN_HD, "-c:v qtrle");
    let track = node.tools().download_track(&node.tools().upload(&file, &[]).id, "v0");

    assert_eq!(streams(&track)[0]["color_space"], "bt709");
    assert_colour(&track, GREEN);
}

#[test]
fn transparent_areas_are_black() {
    let node = Node::start(&[]);
    let halves = "color=red:s=80x90:r=2:d=1,format=rgba[a];color=0x00FF00@0:s=80x90:r=2:d=1,format=rgba[b];[a][b]hstack";
    for (name, args) in
        [("yuv.mov", "-c:v prores_ks -pix_fmt yuva444p10le"), ("rgb.mov", "-c:v qtrle")]
    {
        let video = node.tools().upload(&generate_from(&node, name, halves, args), &[]);
        let track = node.tools().download_track(&video.id, "v0");
        assert_colour(&track, [0, 0, 0]);

        let mirrored = node.work_dir().join("mirrored.mp4");
        ffmpeg(&["-i", &track.to_string_lossy(), "-vf", "hflip", &mirrored.to_string_lossy()]);
        assert_colour(&mirrored, [255, 0, 0]);
    }
}

#[test]
fn the_unused_byte_of_an_uncompressed_avi_is_no_transparency() {
    let node = Node::start(&[]);
    let picture = "color=0x20C040@0:s=80x90:r=2:d=1,format=bgra";
    let video =
        node.tools().upload(&generate_from(&node, "capture.avi", picture, "-c:v rawvideo"), &[]);
    assert_colour(&node.tools().download_track(&video.id, "v0"), GREEN);
}

#[test]
fn a_small_rendition_has_the_colours_of_its_source() {
    let node = Node::start(&[]);
    let in_matrix = |matrix: &str| {
        format!(
            "{GREEN_HD},scale=out_color_matrix={matrix},format=yuv420p,setparams=colorspace=unknown"
        )
    };
    let cases = [
        ("unnamed.mp4", in_matrix("bt709"), H264.to_owned()),
        ("unnamed.mkv", in_matrix("bt709"), HEVC.to_owned()),
        ("bt601.mp4", in_matrix("bt601"), format!("{H264} -colorspace smpte170m")),
        ("bt601.mkv", in_matrix("bt601"), format!("{HEVC} -colorspace smpte170m")),
        ("rgb.mp4", GREEN_HD.to_owned(), "-c:v libx264rgb -preset ultrafast".to_owned()),
    ];

    for (done, (name, filters, args)) in (1..).zip(cases) {
        let file = generate_from(&node, name, &filters, &args);
        let video = node.tools().upload(&file, &["--renditions", "360p"]);
        await_done(node.tools(), done);

        let track = node.work_dir().join(format!("360p-of-{name}.mp4"));
        fs::rename(served(&node, &video.id, "360p"), &track).expect("it is renamed");
        assert_colour(&track, GREEN);
    }
}

#[test]
fn a_rendition_has_at_most_60_frames_a_second() {
    let node = Node::start(&[]);
    let cases =
        [("action.mp4", 240, 60), ("game.mkv", 120, 60), ("pal.mkv", 100, 50), ("tv.mp4", 60, 60)];
    for (done, (name, fps, kept_fps)) in (1..).zip(cases) {
        let file = generate(&node, name, &format!("64x36:r={fps}"), &format!("-t 6 {HEVC} -g 125"));
        let video = node.tools().upload(&file, &[]);
        await_done(node.tools(), done);

        let track = served(&node, &video.id, "36p");
        let times = frame_times(&track);
        assert!(times.len().abs_diff(6 * kept_fps) <= 1, "{name}: {} frames", times.len());
        assert_eq!(decode(&track, 0, "video").count, times.len() as u64, "{name}");
        let master = get_text(&node, &video.id, "master.m3u8");
        assert!(master.contains(&format!("FRAME-RATE={kept_fps}.000")), "{master}");
    }
}

fn boxed(kind: &[u8; 4], content: &[u8]) -> Vec<u8> {
    let length = u32::try_from(8 + content.len()).expect("it is short");
    [&length.to_be_bytes(), kind, content].concat()
}

/// Appends to the first box at this path. With the index at the end of a file, no offset changes.
fn append_to_box(parent: &[u8], path: &[&[u8; 4]], new: &[u8]) -> Vec<u8> {
    let Some((wanted, below)) = path.split_first() else { return [parent, new].concat() };
    let fields = match *wanted {
        b"stsd" => 8,
        b"hvc1" | b"mp4v" => VISUAL_ENTRY_BYTES,
        _ => 0,
    };

    let mut changed = Vec::new();
    for (kind, content) in boxes(parent) {
        if kind == **wanted {
            let children = append_to_box(&content[fields..], below, new);
            changed.extend(boxed(&kind, &[&content[..fields], &children].concat()));
        } else {
            changed.extend(boxed(&kind, content));
        }
    }
    changed
}

#[test]
fn the_marks_of_360_degree_and_stereo_video_are_kept() {
    let node = Node::start(&[]);
    let projection = [boxed(b"prhd", &[0; 16]), boxed(b"equi", &[0; 20])].concat();
    let sphere = [boxed(b"svhd", &[0; 5]), boxed(b"proj", &projection)].concat();
    let marks = [boxed(b"st3d", &[0, 0, 0, 0, 1]), boxed(b"sv3d", &sphere)].concat();

    let rendered = (b"hvc1", format!("{HEVC} -tag:v hvc1"), "64p");
    let transcoded = (b"mp4v", "-c:v mpeg4".to_owned(), "v0");
    for (entry, encoder, track) in [rendered, transcoded] {
        let file =
            generate(&node, &format!("{track}.mp4"), "64x64:r=2", &format!("-t 1 -an {encoder}"));
        let path = [b"moov", b"trak", b"mdia", b"minf", b"stbl", b"stsd", entry];
        let marked = append_to_box(&fs::read(&file).expect("it was made"), &path, &marks);
        fs::write(&file, marked).expect("it is written");
        let video = node.tools().upload(&file, &[]);
        await_done(node.tools(), 1);

        let side_data =
            streams(&node.tools().download_track(&video.id, track))[0]["side_data_list"].clone();
        let found = |key: &str| -> Value {
            side_data
                .as_array()
                .into_iter()
                .flatten()
                .find_map(|data| data.get(key).cloned())
                .into()
        };
        assert_eq!(
            json!([found("projection"), found("type")]),
            json!(["equirectangular", "top and bottom"])
        );

        let shown = vsctl(node.tools(), &format!("show {} -o table", video.id)).ok().out();
        assert!(shown.contains("360° (equirectangular) 3D (top-bottom)"), "{shown}");
        assert!(node.tools().show(&video.id)["warnings"].to_string().contains("shown flat"));
    }
}
