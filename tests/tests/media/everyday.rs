//! Files as people bring them give the results of `fixtures/media.txt`. `VS_FFMPEG_DIR` names
//! another ffmpeg for the node.

use std::{
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use serde_json::Value;
use vs_tests::{
    Node, Tools, http,
    media::{
        Clip, collection,
        ffmpeg::{assert_indexed, frame_times, streams},
        generated,
    },
    program::{bare, run},
    sha256,
    wait::wait_for,
};

fn start_node() -> Node {
    let dir = std::env::var_os("VS_FFMPEG_DIR").map(PathBuf::from).unwrap_or_default();
    let [ffmpeg, ffprobe] =
        ["ffmpeg", "ffprobe"].map(|name| format!("media.{name}={}", dir.join(name).display()));
    // the table has the tracks of the upload, to which a worker would add
    Node::start(&[&ffmpeg, &ffprobe, "node.roles=metadata,storage,uploader"])
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The tracks of a video in the words of the table.
fn track_words(video: &Value) -> String {
    let word = |track: &Value| match (
        text(&track["kind"]),
        text(&track["transcoded_from"]),
        text(&track["hdr"]),
    ) {
        ("subtitle", ..) => "text".to_owned(),
        ("poster", ..) => "poster".to_owned(),
        (_, from, hdr) => {
            format!("{from}>{}/{hdr}", text(&track["codec"])).trim_matches(['>', '/']).to_owned()
        }
    };
    let words: Vec<_> =
        video["tracks"].as_array().into_iter().flatten().skip(1).map(word).collect();
    let counted = |run: &[String]| {
        if run.len() > 1 { format!("{}*{}", run[0], run.len()) } else { run[0].clone() }
    };
    words.chunk_by(String::eq).map(counted).collect::<Vec<_>>().join(" ")
}

/// Uploads a file, and returns the result in the words of the table.
fn result_of(tools: &Tools, file: &Path) -> String {
    let report = tools.try_upload(file, &[]).json_lines().remove(0);
    if report["status"] != "ready" {
        return text(&report["status"]).to_owned();
    }
    let video = tools.show(text(&report["video_id"]));
    assert_eq!(report["missing_ms"], video["missing_ms"]);
    let [length, missing] =
        ["duration_ms", "missing_ms"].map(|key| video[key].as_f64().expect("it is a number") / 1e3);
    let missing = if missing > 0.0 { format!(" -{missing:.1}") } else { String::new() };
    let size = if video["width"].is_null() {
        String::new()
    } else {
        format!(" {}x{}", video["width"], video["height"])
    };
    format!("{length:.1}{missing}{size} {}", track_words(&video))
}

fn is_expected(result: &str, expected: &str) -> bool {
    let is_close = |(a, b): (&str, &str)| {
        a == b
            || matches!((a.parse::<f64>(), b.parse::<f64>()), (Ok(a), Ok(b)) if (a - b).abs() < 0.25)
    };
    result.split(' ').count() == expected.split(' ').count()
        && result.split(' ').zip(expected.split(' ')).all(is_close)
}

/// Uploads those files of the table whose names are selected, from this folder.
fn assert_results_of_table(tools: &Tools, folder: &Path, is_selected: impl Fn(&str) -> bool) {
    let rows =
        include_str!("../../fixtures/media.txt").lines().filter_map(|line| line.split_once(" | "));
    let rows: Vec<_> = rows.filter(|(name, _)| is_selected(name)).collect();
    assert!(!rows.is_empty(), "the table has no such files");

    let mut problems = Vec::new();
    for (name, expected) in rows {
        let result = result_of(tools, &folder.join(name.trim()));
        if !expected.split(" or ").any(|expected| is_expected(&result, expected)) {
            problems.push(format!("{name} | {result}, not {expected}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn is_of_collection(name: &str) -> bool {
    name.contains('/')
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn each_file_of_the_collection_gives_its_expected_result() {
    let Some(folder) = collection::folder() else { return };
    let mut node = start_node();

    assert_results_of_table(node.tools(), &folder, is_of_collection);
    node.assert_alive();
    node.await_clean();
}

#[test]
fn each_generated_file_gives_its_expected_result() {
    let mut node = start_node();
    let tools = node.tools();

    assert_results_of_table(tools, &generated::everyday(), |name| !is_of_collection(name));
    assert_times(tools);
    assert_pictures(tools);
    assert_indexes(tools);
    let cut_off =
        tools.vsctl(&[Path::new("upload"), &generated::everyday().join("cut-off.mp4")]).ok();
    cut_off.says(&["the file is truncated: ", " of 20 seconds are missing"]);
    tools.vsctl(&["show", "cut-off.mp4"]).ok().says(&["the file is truncated"]);
    tools
        .try_upload(&generated::everyday().join("bad-sound.mkv"), &[])
        .ok()
        .says(&["audio stream 1 is kept in the original only"]);
    tools.vsctl(&["show", "hdr.mov"]).ok().says(&["HDR (HLG)"]);
    assert!(tools.vsctl(&["show", "many-tracks.mkv"]).ok().out().lines().count() < 37);
    node.assert_alive();
    node.await_clean();
}

fn assert_times(tools: &Tools) {
    let times = |name, track| frame_times(&tools.download_track(name, track));
    // its picture begins with the first keyframe, and the file ends with both
    let end = |track| times("television.ts", track).pop().expect("it has frames");
    assert!((end("v0") - end("a0")).abs() < 0.04, "{} and {}", end("v0"), end("a0"));

    for (name, audio_delay) in [
        ("film.mp4", 0.0),
        ("late-sound.ts", 2.0),
        ("late-sound.mkv", 2.0),
        ("late-picture.ts", -2.0),
        // Its gap is filled, and the second encoder adds a frame of priming.
        ("pauses.ts", 7.98),
    ] {
        let delay = times(name, "a0")[0] - times(name, "v0")[0];
        assert!(
            (delay - audio_delay).abs() < 0.04,
            "{name}: the audio begins {delay} s after the picture"
        );
    }

    for (name, frames) in [("xvid.avi", 248), ("television.ts", 450), ("interlaced.vob", 250)] {
        let times = times(name, "v0");
        assert!(
            times.len() == frames && times.is_sorted_by(|a, b| (b - a - 0.04).abs() < 0.001),
            "{name}: {times:?}"
        );
    }

    assert!(
        times("pauses.ts", "a0").last() > Some(&39.9),
        "the audio goes on in step after its pause"
    );
    for name in ["uneven.mov", "slides.mov", "still-screen.mp4"] {
        assert_eq!(times(name, "v0"), frame_times(&generated::everyday().join(name)), "{name}");
    }
}

/// What a filter of ffmpeg prints behind a word, at its end.
fn measure(inputs: &[&Path], filter: &str, word: &str) -> f64 {
    let inputs = inputs.iter().flat_map(|input| [Path::new("-i"), input]);
    let output = run(bare("ffmpeg")
        .args(inputs)
        .args(["-an", "-lavfi", filter, "-t", "2", "-f", "null", "-"]))
    .ok()
    .to_string();
    let value =
        output.rsplit(word).next().and_then(|rest| rest.split_whitespace().next()?.parse().ok());
    value.unwrap_or_else(|| panic!("no {word} in {output}"))
}

fn assert_pictures(tools: &Tools) {
    let source = |name| generated::everyday().join(name);
    let turned = &streams(&tools.download_track("upright.mov", "v0"))[0];
    assert_eq!([&turned["width"], &turned["height"]], [360, 640]);
    assert_eq!(tools.ls(&["upright", "--filter", "width=360,height=640"]).len(), 2);
    assert_eq!(
        sha256(&tools.download_track("cover-first.mkv", "poster")),
        sha256(&source("cover.png"))
    );
    let combed = [source("interlaced.vob"), tools.download_track("interlaced.vob", "v0")]
        .map(|file| measure(&[&file], "idet", "TFF:"));
    assert!(combed[0] > 40.0 && combed[1] < 5.0, "frames with combs before and after: {combed:?}");
    for name in ["hlg.mkv", "pq.mkv"] {
        let filter = "[0]format=yuv420p[a];[a][1]psnr=shortest=1";
        let psnr = [source(name), tools.download_track(name, "v0")]
            .map(|file| measure(&[&file, &source("film.mp4")], filter, "average:"));
        assert!(
            psnr[0] < 18.0 && psnr[1] > 24.0,
            "{name}: likeness to the video in dB, before and after: {psnr:?}"
        );
    }
}

fn assert_indexes(tools: &Tools) {
    for (name, track, keys, recovery_points) in [
        ("film.mp4", "v0", 2, 0),
        ("late-sound.ts", "a0", 10, 0),
        ("open-gop.mp4", "v0", 1, 3),
        ("open-gop.mkv", "v0", 1, 3),
    ] {
        let index = assert_indexed(tools, name, track);
        let count = |start| index.iter().filter(|fragment| fragment["start"] == start).count();
        assert_eq!(
            ["key", "recovery_point"].map(count),
            [keys, recovery_points],
            "{name}: {index:?}"
        );
    }
}

#[test]
fn a_folder_gives_its_films_with_their_subtitles_and_posters() {
    let node = start_node();
    let folder = generated::everyday().join("folder");
    let tools = node.tools();
    run(bare("cp").arg("-a").arg(&folder).arg(tools.home())).ok();
    tools
        .vsctl(&["upload", "-r", "folder"])
        .ok()
        .says(&["2 uploaded, 2 kept as subtitles or posters, 1 other file kept, 1 other file skipped (1 hidden)"]);
    assert_eq!(
        ["Alien", "Brazil"].map(|title| track_words(&tools.show(title))),
        ["h264 aac text poster", "h264 aac"]
    );
    assert_eq!(
        sha256(&tools.download_track("Alien", "poster")),
        sha256(&folder.join("Alien (1979)/poster.jpg"))
    );
    let flags = "Alien --headless --no-clock --video off --audio off --subs eng -O -";
    tools
        .vsplay(&flags.split(' ').collect::<Vec<_>>())
        .ok()
        .says(&["00:00:01.000 --> 00:00:02.000\nhello"]);
    tools.vsctl(&["upload", "folder/Alien (1979)/movie.nfo"]).fails(1, "VS-E0102");

    tools
        .shell("cd folder/Brazil* && cp ../*/Alien.en.srt Brazil.de.srt && echo no > Brazil.jpg")
        .ok();
    tools
        .vsctl(&["upload", "-r", "folder"])
        .ok()
        .says(&["Brazil.de.srt: added as track s0", "Brazil.jpg was not stored"]);
    let without_original =
        tools.upload(Path::new("folder/Brazil (1985)/Brazil.mp4"), &["--keep-original=false"]);
    assert_eq!(tools.show(&without_original.id)["tracks"][2]["language"], "deu");
    node.await_clean();
}

#[test]
fn each_title_of_a_dvd_is_one_video_without_its_menu() {
    let node = start_node();
    let original = generated::everyday().join("interlaced.vob");
    let tools = node.tools();
    let bytes = fs::read(&original).expect("the clip is readable");
    let disc = tools.home().join("discs/Wedding/VIDEO_TS");
    fs::create_dir_all(&disc).expect("the folder is created");
    let (start, rest) = bytes.split_at(100 * 2048);
    for (name, bytes) in [
        ("VIDEO_TS", start),
        ("VTS_01_1", start),
        ("VTS_02_0", start),
        ("VTS_02_1", start),
        ("VTS_02_2", rest),
    ] {
        fs::write(disc.join(name).with_extension("VOB"), bytes).expect("the part is written");
    }
    tools.vsctl(&["upload", "-r", "discs"]).ok().says(&["Wedding - title 1"]);
    assert_eq!(tools.ls(&[]).len(), 2);
    assert_eq!(tools.download("Wedding", &node.work_dir().join("back")), sha256(&original));
}

#[test]
fn ffmpeg_runs_once_and_a_stream_that_stops_it_costs_only_itself() {
    let scratch = tempfile::tempdir().expect("a temporary folder is created");
    let wrapper = scratch.path().join("ffmpeg");
    let script = "#!/bin/sh\nmkdir \"$0.$$\"\ncase \"$*\" in *'-map 0:69 '*) ;; *'-map 0:2 '*) \
                  echo no good >&2; exit 1;; esac\nexec ffmpeg \"$@\"\n";
    fs::write(&wrapper, script).expect("the script is written");
    fs::set_permissions(&wrapper, fs::Permissions::from_mode(0o755)).expect("the mode is set");
    let node = Node::start(&[&format!("media.ffmpeg={}", wrapper.display())]);
    let runs = || fs::read_dir(&scratch).expect("the folder is readable").count() - 1;

    let _ = node.tools().upload(&generated::everyday().join("many-tracks.mkv"), &[]);
    let short = node.tools().upload(&Clip::Short.path(), &[]).id;
    assert_eq!(runs(), 3, "for its version, and for each file");

    let path = format!("/videos/{short}/thumbnail");
    assert_eq!(wait_for("an answer", || http::get(node.addr(), &path)).status, 200);
    assert_eq!(runs(), 4, "and once for a thumbnail");

    let video = node.tools().show(&node.tools().upload(&Clip::Bilingual.path(), &[]).id);
    assert_eq!(track_words(&video), "h264 aac text*2");
    assert_eq!(video["source"]["streams"][2]["note"], "kept in the original only: no good");
}
