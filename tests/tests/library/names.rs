//! Titles and file names with control characters, quotes, paths and flags.

use std::{ffi::OsStr, fs, os::unix::ffi::OsStrExt};

use vs_tests::{
    Node, Output, Tools,
    media::Clip,
    program::{self, is_safe_text},
    sha256,
    wait::wait_for,
};

/// Quotes, spaces, a variable, letters of three scripts, a colour, a line feed, a change of
/// direction, a bell.
const NAME: &str = "na\u{ef}ve \"double\" 'single' $HOME `id` & \u{540d}\u{524d} \
                    \u{43a}\u{438}\u{43d}\u{43e} \u{1b}[31m\n\u{202e}\u{7}\u{9b}2J%s .mp4";

#[track_caller]
fn assert_safe(output: &Output) {
    assert!(
        is_safe_text(&output.out()) && is_safe_text(&output.err),
        "{:?} {:?}",
        output.out(),
        output.err
    );
}

#[test]
fn names_are_shown_without_control_characters() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = node.work_dir().join(NAME);
    fs::copy(Clip::Short.path(), &file).expect("the file is copied");
    let upload = tools
        .vsctl(&[
            OsStr::new("upload"),
            file.as_os_str(),
            OsStr::new("--progress"),
            OsStr::new("plain"),
        ])
        .ok();
    assert_safe(&upload);
    let again = tools
        .try_upload(
            &file,
            &["--title", NAME, "--description", NAME, "--tag", &format!("{NAME}=x"), "-v"],
        )
        .ok();
    assert_safe(&again);
    let id = again.json_lines()[0]["video_id"].as_str().expect("the id is text").to_owned();

    let title = NAME.trim_end_matches(".mp4");
    let shown = tools.show(&id);
    assert_eq!(
        shown["title"].as_str().map(str::trim),
        Some(title.trim()),
        "JSON has every character"
    );
    assert_eq!(shown["file_name"], NAME);
    let edited = tools
        .vsctl(&[
            "video",
            "edit",
            &id,
            "--title",
            NAME,
            "--description",
            NAME,
            "--tag",
            &format!("k={NAME}"),
        ])
        .ok();
    assert_safe(&edited);
    assert_eq!(tools.show(NAME)["id"], id.as_str(), "it is found by its exact title");
    for format in ["table", "wide", "json", "jsonl", "yaml", "csv", "name"] {
        assert_safe(&tools.vsctl(&["ls", "-o", format]).ok());
        assert_safe(&tools.vsctl(&["show", NAME, "-o", format]).ok());
        assert_safe(&tools.vsctl(&["session", "ls", "--all", "-o", format]).ok());
    }
    assert_safe(&tools.vsctl(&["ls", "--columns", "title"]).ok());
    let played = tools.vsplay(&[NAME, "--headless", "--no-clock", "--report", "-", "-vv"]).ok();
    assert_safe(&played);

    let folder = node.work_dir().join("downloads");
    fs::create_dir(&folder).expect("the folder is created");
    assert_safe(
        &program::run(tools.command("vsctl").args(["download", &id]).current_dir(&folder)).ok(),
    );
    let names: Vec<_> = fs::read_dir(&folder)
        .expect("the folder is readable")
        .flatten()
        .map(|entry| entry.file_name())
        .collect();
    assert_eq!(names.len(), 1, "{names:?}");
    assert!(
        is_safe_text(&names[0].to_string_lossy()) && !names[0].as_bytes().contains(&b'\n'),
        "{names:?}"
    );
    assert_eq!(sha256(&folder.join(&names[0])), sha256(&file));

    for args in [&["rm", "--dry-run", NAME][..], &["rm", NAME], &["video", "restore", NAME]] {
        assert_safe(&tools.vsctl(args).ok());
    }
    assert_safe(&tools.vsctl(&["video", "purge", NAME]));
    assert_safe(&tools.vsctl(&["video", "purge", NAME, "--yes"]).ok());
    for args in [
        &["show", NAME][..],
        &["ls", "--filter", NAME],
        &["upload", NAME],
        &["context", "add", NAME, "a:1"],
        &[NAME],
    ] {
        let output = tools.vsctl(args);
        assert_ne!(output.code, 0, "{output}");
        assert_safe(&output);
    }
    assert_safe(&tools.vsplay(&[NAME]));
    let log = node.log();
    assert!(
        !log.contains('\x1b') && !log.contains('\u{202e}'),
        "the log may be read in a terminal: {log}"
    );
}

#[test]
fn names_that_look_like_paths_or_flags_are_only_names() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let folder = node.work_dir().join("here");
    fs::create_dir(&folder).expect("the folder is created");

    for name in ["--yes.mp4", "-rf", "..", "...mp4", "con:aux.mp4"] {
        let file = node.work_dir().join(format!("x{name}"));
        fs::copy(Clip::Short.path(), &file).expect("the file is copied");
        let path = if name == ".." { file.clone() } else { node.work_dir().join(name) };
        if path != file {
            fs::rename(&file, &path).expect("the file is renamed");
        }
        let video = tools.upload(&path, &["--on-duplicate", "new"]);
        program::run(tools.command("vsctl").args(["download", &video.id]).current_dir(&folder))
            .ok();
    }

    let names: Vec<_> = fs::read_dir(&folder)
        .expect("the folder is readable")
        .flatten()
        .map(|entry| entry.file_name())
        .collect();
    assert_eq!(names.len(), 5, "{names:?}");
    assert!(
        names
            .iter()
            .all(|name| !name.as_bytes().starts_with(b"-") && !name.as_bytes().starts_with(b".")),
        "{names:?}"
    );

    // file names need not be UTF-8
    let file = node.work_dir().join(OsStr::from_bytes(b"odd-\xff\xfe.mp4"));
    fs::copy(Clip::Short.path(), &file).expect("the file is copied");
    let video = tools.upload(&file, &["--on-duplicate", "new"]);
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy.mp4")), sha256(&file));
}

#[test]
fn completion_offers_safe_titles_and_nothing_without_a_server() {
    let node = Node::start(&[]);
    let video = node.tools().upload(&Clip::Short.path(), &["--title", "Big\u{1b}[2J Buck"]);
    let complete = |tools: &Tools| {
        let mut command = tools.command("vsctl");
        program::run(
            command
                .env("VS_COMPLETE", "fish")
                .args(["--complete", &format!("vsctl show {:.2}", video.id)]),
        )
        .ok()
    };
    // a completion gives up on a server that is slow
    let completions = wait_for("a completion", || {
        Some(complete(node.tools())).filter(|shown| shown.out().contains(&video.id[..8]))
    });
    assert!(completions.out().contains("Buck"), "{completions}");
    assert!(is_safe_text(&completions.out().replace('\t', " ")), "{completions}");
    let without_server = complete(&node.tools().at("127.0.0.1:9"));
    assert!(
        without_server.err.is_empty() && !without_server.out().contains(&video.id[..8]),
        "{without_server}"
    );
}
