//! Videos from upload to purge: uploaded, listed, shown, downloaded byte for byte, played, trashed,
//! restored and purged.

use std::{fs, path::Path};

use serde_json::Value;
use vs_tests::{
    Node,
    media::{
        Clip,
        ffmpeg::{decode, streams, subtitle},
        numbered,
    },
    program::{self, keys},
    sha256, sha256_of,
    storage::{data_chunks, stored_tracks},
    wait::wait_for,
};

const UPLOAD_KEYS: &[&str] = &[
    "path",
    "status",
    "video_id",
    "bytes",
    "sha256",
    "deduplicated",
    "code",
    "error",
    "title",
    "restored",
    "missing_ms",
    "sidecars",
    "warnings",
    "notices",
    "trashed",
];
const LS_KEYS: &[&str] = &[
    "id",
    "title",
    "status",
    "duration_ms",
    "views",
    "scheme",
    "logical_bytes",
    "physical_bytes",
    "created_at",
    "tracks",
    "tags",
    "width",
    "height",
    "missing_ms",
    "last_viewed_at",
    "recorded_at",
    "folder",
    "series",
    "season",
    "episode",
    "year",
    "private",
    "position_ms",
    "watched",
    "week_views",
    "kind",
    "edition",
    "extra_of",
    "recorded_on",
    "owner",
    "favourites",
    "favourite",
    "recorded_date",
    "recorded_precision",
    "recorded_source",
    "recorded_guess",
    "backed_up",
    "file_name",
    "sha256",
    "disk_copies",
    "camera",
    "codec",
    "fps",
    "timecode",
];
const NODE_KEYS: &[&str] = &[
    "id",
    "addr",
    "roles",
    "zone",
    "state",
    "leader",
    "disk_used_bytes",
    "disk_total_bytes",
    "chunks",
    "latency_ms",
    "version",
    "weight",
    "voter",
    "ephemeral",
];
const CLUSTER_KEYS: &[&str] = &["leader", "term", "quorum", "voters", "members"];
const REPORT_KEYS: &[&str] = &[
    "startup_ms",
    "rebuffer_count",
    "rebuffer_ms",
    "avg_buffer_ms",
    "played_ms",
    "bytes_fetched",
    "bytes_wasted",
    "throughput_mbps",
    "chunks_verified",
    "failovers",
    "hedges",
    "switches",
    "scheduler",
    "nodes",
    "tracks",
];
const REPORT_NODE_KEYS: &[&str] =
    &["id", "score", "latency_ms", "bandwidth_mbps", "reliability", "chunks", "share"];
/// Samples of one AAC frame: decoders may or may not drop the priming.
const AAC_FRAME: u64 = 1024;

/// The track with this name in the output of `vsctl show` or in a report.
#[track_caller]
fn track<'a>(of: &'a Value, name: &str) -> &'a Value {
    let tracks = of["tracks"].as_array().expect("tracks are a list");
    tracks
        .iter()
        .find(|track| track["name"] == name)
        .unwrap_or_else(|| panic!("no track {name}: {of}"))
}

#[test]
fn a_video_is_uploaded_listed_downloaded_and_played() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = Clip::Standard.path();
    let flags = [
        "--title",
        "Test Card",
        "--description",
        "colours",
        "--tag",
        "genre=short",
        "--tag",
        "new",
    ];
    let video = tools.upload(&file, &flags);
    assert_eq!(keys(&video.report), UPLOAD_KEYS);
    assert_eq!(
        (&video.report["status"], &video.report["deduplicated"]),
        (&"ready".into(), &false.into())
    );
    assert_eq!(video.report["sha256"], sha256(&file).as_str());
    assert_eq!(video.report["bytes"], Clip::Standard.bytes());

    let listed = tools.ls(&[]);
    assert_eq!(listed.len(), 1);
    assert_eq!(keys(&listed[0]), LS_KEYS);
    let row = ["title", "status", "scheme"]
        .map(|key| listed[0][key].as_str().expect("the value is text"));
    assert_eq!(row, ["Test Card", "ready", "replicate(3)"]);
    assert!(
        listed[0]["duration_ms"].as_u64().is_some_and(|ms| (11_900..12_200).contains(&ms)),
        "{listed:?}"
    );

    let shown = tools.show(&video.id);
    assert!(LS_KEYS.iter().all(|key| shown.get(key).is_some()), "{shown}");
    assert_eq!(shown["tags"], serde_json::json!({ "genre": "short", "new": "" }));
    assert_eq!(
        (&shown["description"], &shown["sha256"]),
        (&"colours".into(), &video.report["sha256"])
    );
    let sum: u64 = stored_tracks(&shown).filter_map(|track| track["bytes"].as_u64()).sum();
    assert_eq!(shown["logical_bytes"], sum, "it is the sum of the stored tracks");
    let [healthy, degraded, missing] =
        ["healthy", "degraded", "missing"].map(|key| shown["redundancy"][key].as_u64());
    assert_eq!(healthy.zip(degraded).map(|(a, b)| a + b), Some(data_chunks(&shown)), "{shown}");
    assert_eq!(missing, Some(0), "{shown}");

    for name in [&video.id, &video.id[..4], "@last", "Test Card"] {
        assert_eq!(tools.show(name)["id"], video.id.as_str(), "{name}");
    }
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy.mp4")), sha256(&file));
    let folder = node.work_dir().join("downloads");
    fs::create_dir(&folder).expect("the folder is created");
    program::run(tools.command("vsctl").args(["download", "@last"]).current_dir(&folder)).ok();
    assert_eq!(
        sha256(&folder.join(file.file_name().expect("the path has a name"))),
        sha256(&file),
        "it has the name of the uploaded file"
    );
    check_playback(&node, &video.id, &shown, &file);
}

/// Requires that the played tracks are those of the manifest, and decode to as many frames and
/// samples as the file has.
fn check_playback(node: &Node, id: &str, shown: &Value, source: &Path) {
    let tools = node.tools();
    let folder = node.work_dir().join("played");
    fs::create_dir(&folder).expect("the folder is created");
    let report_path = node.work_dir().join("report.json");
    let paths = [&folder, &report_path].map(|path| path.to_str().expect("the path is UTF-8"));
    let output =
        tools.vsplay(&[id, "--headless", "--no-clock", "-O", paths[0], "--report", paths[1]]).ok();
    assert!(output.stdout.is_empty(), "{output}");

    let report: Value =
        serde_json::from_slice(&fs::read(&report_path).expect("the file is readable"))
            .expect("it is JSON");
    assert_eq!(keys(&report), REPORT_KEYS);
    assert_eq!(keys(&report["nodes"][0]), REPORT_NODE_KEYS);
    assert_eq!(report["nodes"][0]["id"], "n1");
    assert!(report["startup_ms"].is_u64(), "{report}");
    assert_eq!(
        (&report["rebuffer_count"], &report["rebuffer_ms"]),
        (&0.into(), &0.into()),
        "nothing stalls without a clock"
    );

    for (name, file, stream, kind) in [("v0", "v0.mp4", 0, "video"), ("a0", "a0.m4a", 1, "audio")] {
        let file = folder.join(file);
        let played = track(&report, name);
        let stored = track(shown, name);
        assert_eq!(keys(played), ["name", "sha256", "bytes"]);
        assert_eq!(
            (&played["sha256"], &played["bytes"]),
            (&stored["sha256"], &stored["bytes"]),
            "{name}"
        );
        assert_eq!(stored["sha256"], sha256(&file).as_str(), "{name}");

        let actual = decode(&file, 0, kind);
        let expected = decode(source, stream, kind);
        assert_eq!((actual.code, &actual.messages), (0, &expected.messages), "{name}");
        let priming = if kind == "audio" { AAC_FRAME } else { 0 };
        assert!(
            actual.count.abs_diff(expected.count) <= priming,
            "{name}: {} of {}",
            actual.count,
            expected.count
        );
    }
}

#[test]
fn uploading_the_same_bytes_again_returns_the_same_video() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = Clip::Short.path();
    let first = tools.upload(&file, &["--title", "one"]);
    let again = tools.upload(&file, &["--title", "two"]);
    assert_eq!((&again.id, &again.report["deduplicated"]), (&first.id, &true.into()));
    let quiet = tools.vsctl(&["upload", "-q", file.to_str().expect("the path is UTF-8")]).ok();
    assert_eq!(
        (quiet.out(), quiet.err.as_str()),
        (format!("{}\n", first.id), ""),
        "--quiet prints only the id"
    );
    let mut command = tools.command("vsctl");
    let bytes = fs::read(&file).expect("the file is readable");
    let piped = program::run_with(command.args(["upload", "-q", "-"]), &bytes).ok();
    assert_eq!(piped.out(), quiet.out(), "standard input is deduplicated too");
    let renamed = node.work_dir().join("another name.mp4");
    fs::copy(&file, &renamed).expect("the file is copied");
    assert_eq!(tools.upload(&renamed, &[]).id, first.id);
    assert_eq!(tools.ls(&[]).len(), 1);

    tools.try_upload(&file, &["--on-duplicate", "error"]).fails(6, "VS-E0601");
    let new = tools.upload(&file, &["--on-duplicate", "new", "--title", "twin"]);
    assert_ne!(new.id, first.id);
    let other = tools.upload(&file, &["--keep-original=false"]);
    assert!(other.id != first.id && other.id != new.id, "other options create another video");
    assert_eq!(tools.ls(&[]).len(), 3);
    // purging one leaves the others
    tools.vsctl(&["video", "purge", "--yes", &first.id]).ok();
    assert_eq!(tools.download(&new.id, &node.work_dir().join("copy.mp4")), sha256(&file));
    let new = tools.upload(&file, &[]);
    assert_ne!(new.id, first.id, "a purged video does not return");
    node.await_clean();
}

#[test]
fn a_video_without_its_original_still_plays() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = tools.upload(&Clip::Standard.path(), &["--keep-original=false"]);
    let shown = tools.show(&video.id);
    let names: Vec<_> = shown["tracks"]
        .as_array()
        .expect("tracks are a list")
        .iter()
        .map(|track| &track["name"])
        .collect();
    assert_eq!(names, ["v0", "a0"]);
    let dest = node.work_dir().join("x.mp4");
    let dest_text = dest.to_str().expect("the path is UTF-8");
    let output = tools.vsctl(&["download", &video.id, dest_text]);
    output.fails(5, "VS-E0501");
    assert!(output.err.contains("--track v0") && !dest.exists(), "{output}");
    tools.vsctl(&["download", &video.id, dest_text, "--track", "v0"]).ok();
    assert_eq!(track(&shown, "v0")["sha256"], sha256(&dest).as_str());
    assert_eq!(decode(&dest, 0, "video").count, decode(&Clip::Standard.path(), 0, "video").count);
    tools.vsplay(&["@last", "--headless", "--no-clock"]).ok();
}

#[test]
fn a_removed_video_can_be_restored_until_it_is_purged() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let one = numbered(Clip::Short, 1, &node.work_dir());
    let two = numbered(Clip::Short, 2, &node.work_dir());
    let one = tools.upload(&one, &["--title", "one"]);
    let two = tools.upload(&two, &["--title", "two"]);
    let plan = tools.vsctl(&["rm", &one.id, "--dry-run"]).ok();
    assert!(plan.out().contains("plan:") && tools.ls(&[]).len() == 2, "{plan}");

    let removed = tools.vsctl(&["rm", "one", &two.id]).ok();
    assert!(
        removed.err.contains("vsctl video restore"),
        "it names the command to undo it: {removed}"
    );
    assert!(tools.ls(&[]).is_empty());
    let trashed = tools.ls(&["--filter", "status=trashed"]);
    assert_eq!(trashed.len(), 2, "{trashed:?}");
    assert!(tools.show(&one.id)["purge_at"].is_string());
    let restored = tools.vsctl(&["video", "restore", &one.id, "-o", "json"]).ok().json();
    assert_eq!(restored["items"][0]["status"], "ready", "{restored}");
    assert_eq!(
        tools.download(&one.id, &node.work_dir().join("copy.mp4")),
        sha256(&node.work_dir().join("short-1.mp4"))
    );
    // uploading the file again restores the other one
    assert_eq!(tools.upload(&node.work_dir().join("short-2.mp4"), &[]).id, two.id);

    // without a terminal and without --yes it is refused
    let refused = tools.vsctl(&["video", "purge", &one.id]);
    refused.fails(12, "VS-E1201");
    assert!(refused.err.contains("--yes"), "{refused}");
    tools.vsctl(&["video", "purge", &one.id, "--no-input"]).fails(12, "VS-E1201");
    let plan = tools.vsctl(&["video", "purge", &one.id, "--dry-run"]).ok();
    assert!(plan.out().contains("plan:"), "{plan}");
    assert_eq!(tools.ls(&[]).len(), 2);
    tools.vsctl(&["video", "purge", &one.id, "--yes"]).ok();
    tools.vsctl(&["show", &one.id]).fails(5, "VS-E0501");
    tools.vsctl(&["video", "restore", &one.id]).fails(5, "VS-E0501");
    assert_eq!(tools.ls(&[]).len(), 1);
}

#[test]
fn purging_asks_for_confirmation_in_a_terminal() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = tools.upload(&Clip::Short.path(), &["--title", "Precious"]);
    let answer_with = |answer: &str| {
        let purge = format!("{} video purge {}", program::path("vsctl").display(), video.id);
        program::run_with(&mut tools.terminal(&purge), answer.as_bytes())
    };
    let refused = answer_with("n\n");
    assert_eq!(refused.code, 12, "{refused}");
    assert!(refused.out().contains("Precious") && refused.out().contains("[y/N]"), "{refused}");
    assert_eq!(answer_with("\n").code, 12);
    assert_eq!(tools.ls(&[]).len(), 1);
    assert_eq!(answer_with("y\n").code, 0);
    assert!(tools.ls(&["--filter", "status=trashed"]).is_empty() && tools.ls(&[]).is_empty());
}

#[test]
fn trashed_videos_are_purged_after_the_configured_time() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let stored = tools.upload(&numbered(Clip::Short, 1, &node.work_dir()), &[]);
    let removed = tools.upload(&numbered(Clip::Short, 2, &node.work_dir()), &[]);

    tools.vsctl(&["settings", "set", "trash.keep", "2s"]).ok();
    let settings = tools.vsctl(&["settings", "ls", "-o", "json"]).ok().json();
    let setting = settings["items"]
        .as_array()
        .expect("items are a list")
        .iter()
        .find(|item| item["name"] == "trash.keep");
    assert_eq!(setting.map(|setting| &setting["value_ms"]), Some(&2_000.into()), "{settings}");

    tools.vsctl(&["rm", &removed.id]).ok();
    wait_for("the trash to be emptied", || {
        tools.ls(&["--filter", "status=trashed"]).is_empty().then_some(())
    });
    tools.vsctl(&["show", &removed.id]).fails(5, "VS-E0501");
    tools.vsctl(&["video", "restore", &removed.id]).fails(5, "VS-E0501");
    assert_eq!(
        tools.download(&stored.id, &node.work_dir().join("copy.mp4")),
        sha256(&node.work_dir().join("short-1.mp4"))
    );

    tools.vsctl(&["settings", "reset", "trash.keep"]).ok();
    tools.vsctl(&["settings", "set", "trash.keep", "soon"]).fails(2, "VS-E0201");
    tools.vsctl(&["settings", "set", "trash.keep", "1ms"]).fails(2, "VS-E0201");
}

#[test]
fn lists_have_formats_sorting_filters_and_pages() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for (number, title) in [(1, "b, \"quoted\""), (2, "a"), (3, "c")] {
        let _ = tools.upload(&numbered(Clip::Short, number, &node.work_dir()), &["--title", title]);
    }
    let output = |flags: &[&str]| tools.vsctl(&[&["ls", "--sort", "title"], flags].concat()).ok();
    let ids: Vec<_> = tools
        .ls(&["--sort", "title"])
        .iter()
        .map(|v| v["id"].as_str().expect("the id is text").to_owned())
        .collect();
    assert_eq!(output(&["-o", "name"]).out(), ids.join("\n") + "\n");
    assert_eq!(output(&["-q"]).out(), ids.join("\n") + "\n");
    let document = output(&["--json"]).json();
    assert_eq!(keys(&document), ["items", "next"]);
    assert_eq!(document["next"], Value::Null);
    let lines = output(&["-o", "jsonl"]).json_lines();
    assert_eq!(Value::from(lines), document["items"]);
    let csv = output(&["-o", "csv"]).out();
    assert_eq!(csv.lines().next(), Some(LS_KEYS.join(",").as_str()));
    assert!(csv.contains(",\"b, \"\"quoted\"\"\","), "{csv}");
    assert!(
        output(&["-o", "yaml"]).out().starts_with("items:\n- id: "),
        "{}",
        output(&["-o", "yaml"])
    );
    let table = output(&[]).out();
    assert_eq!((table.lines().count(), table.contains('\x1b')), (4, false), "{table}");
    assert!(
        table.starts_with("ID ") && output(&["--color", "always"]).out().contains("\x1b["),
        "{table}"
    );
    assert_eq!(output(&["--no-headers"]).out().lines().count(), 3);
    assert!(output(&["-o", "wide"]).out().contains(&ids[0]), "wide tables have whole ids");
    assert_eq!(
        output(&["--columns", "title", "-o", "csv"]).out(),
        "title\na\n\"b, \"\"quoted\"\"\"\nc\n"
    );

    let titles = |flags: &[&str]| -> Vec<String> {
        tools
            .ls(flags)
            .iter()
            .map(|video| video["title"].as_str().expect("the title is text").to_owned())
            .collect()
    };
    assert_eq!(titles(&["--sort", "-title"]), ["c", "b, \"quoted\"", "a"]);
    assert_eq!(titles(&["--filter", "title=c,status=ready"]), ["c"]);
    assert!(titles(&["--filter", "views>1000"]).is_empty());
    for sort in [&[][..], &["--sort", "title"]] {
        let mut ids_seen = Vec::new();
        let mut token = None::<String>;
        loop {
            let more: Vec<_> =
                token.iter().flat_map(|token| ["--page-token", token.as_str()]).collect();
            let page = tools
                .vsctl(&[&["ls", "-o", "json", "--limit", "2"], sort, &more].concat())
                .ok()
                .json();
            ids_seen.extend(
                page["items"]
                    .as_array()
                    .expect("items are a list")
                    .iter()
                    .map(|v| v["id"].as_str().expect("the id is text").to_owned()),
            );
            match page["next"].as_str() {
                Some(next) => token = Some(next.to_owned()),
                None => break,
            }
        }
        ids_seen.sort();
        let mut all = ids.clone();
        all.sort();
        assert_eq!(ids_seen, all, "every video is listed once: {sort:?}");
    }
    for (flags, code) in
        [(["--filter", "colour=red"], 2), (["--sort", "colour"], 2), (["--page-token", "x"], 2)]
    {
        tools.vsctl(&[&["ls"], &flags[..]].concat()).fails(code, "VS-E0201");
    }
}

#[test]
fn nodes_status_and_versions_are_shown() {
    let node = Node::start(&["node.zone=cellar"]);
    let tools = node.tools();
    let nodes = tools.vsctl(&["node", "ls", "-o", "json"]).ok().json();
    let item = &nodes["items"][0];
    assert_eq!(keys(item), NODE_KEYS);
    assert_eq!(
        item["roles"],
        serde_json::json!(["metadata", "storage", "uploader", "gateway", "worker", "live"])
    );
    let row =
        ["id", "addr", "zone", "state"].map(|key| item[key].as_str().expect("the value is text"));
    assert_eq!(row, ["n1", node.addr(), "cellar", "up"]);
    assert_eq!((&item["leader"], nodes["items"].as_array().map(Vec::len)), (&true.into(), Some(1)));
    assert!(
        item["latency_ms"].is_u64()
            && item["disk_total_bytes"].as_u64() > item["disk_used_bytes"].as_u64(),
        "{item}"
    );

    let status = tools.vsctl(&["status", "--json"]).ok().json();
    assert_eq!(keys(&status["cluster"]), CLUSTER_KEYS);
    assert_eq!(
        (&status["cluster"]["leader"], &status["cluster"]["voters"]),
        (&"n1".into(), &1.into())
    );
    assert_eq!(status["cluster"]["members"][0]["addr"], node.addr());
    let screen = tools.vsctl(&["status"]).ok().out();
    assert!(screen.contains(node.addr()) && screen.contains("n1 (leader)"), "{screen}");
    let stale = tools.vsctl(&["ls", "--stale"]).ok();
    assert!(stale.out().is_empty() || stale.out().starts_with("ID"), "{stale}");
    for program in ["vsd", "vsctl", "vsplay"] {
        let version = program::run(tools.command(program).arg("--version")).ok().out();
        assert!(
            version.starts_with(&format!("{program} {} (", env!("CARGO_PKG_VERSION"))),
            "{version}"
        );
    }
}

#[test]
fn standard_input_of_unknown_length_is_uploaded() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let bytes = fs::read(Clip::Heavy.path()).expect("the file is readable");
    let mut command = tools.command("vsctl");
    let output = program::run_with(
        command.args(["upload", "-", "--title", "From a pipe", "-o", "json"]),
        &bytes,
    )
    .ok()
    .json();
    let id = output["items"][0]["video_id"].as_str().expect("the id is text").to_owned();
    assert_eq!(tools.show(&id)["title"], "From a pipe");
    let mut command = tools.command("vsctl");
    let download = program::run(command.args(["download", &id, "-"])).ok();
    assert_eq!(sha256_of(&download.stdout), sha256_of(&bytes));
    let mut command = tools.command("vsctl");
    program::run_with(command.args(["upload", "-"]), b"").fails(1, "VS-E0102");
    node.await_clean();
}

#[test]
fn one_command_uploads_many_files() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let folder = node.work_dir().join("videos");
    fs::create_dir_all(folder.join("series")).expect("the folder is created");
    for (number, name) in [
        (1, "one.mp4"),
        (2, "series/two.mp4"),
        (3, "series/three.mp4"),
        (4, "series/not this one.mp4"),
    ] {
        fs::rename(numbered(Clip::Short, number, &node.work_dir()), folder.join(name))
            .expect("the file is renamed");
    }
    fs::write(folder.join("notes.txt"), "no video").expect("the file is written");
    fs::write(folder.join("broken.mp4"), "no video either").expect("the file is written");

    let path = folder.to_str().expect("the path is UTF-8");
    let ids = node.work_dir().join("ids");
    let all = [
        "upload",
        "-r",
        path,
        "--include",
        "*.mp4",
        "--exclude",
        "series/not*",
        "-j",
        "2",
        "-o",
        "jsonl",
    ];
    let output = tools.vsctl(
        &[
            &all[..],
            &["--continue-on-error", "--id-file", ids.to_str().expect("the path is UTF-8")],
        ]
        .concat(),
    );
    assert_eq!(output.code, 9, "{output}");
    output.fails(9, "VS-E0901");

    let lines = output.json_lines();
    assert_eq!(lines.len(), 4, "one line per file: {output}");
    assert!(lines.iter().all(|line| keys(line) == UPLOAD_KEYS), "{output}");
    let rejected: Vec<_> = lines.iter().filter(|line| line["status"] == "rejected").collect();
    assert_eq!(rejected.len(), 1, "{output}");
    assert_eq!(
        (&rejected[0]["code"], &rejected[0]["video_id"]),
        (&"VS-E0102".into(), &Value::Null)
    );
    assert!(
        rejected[0]["path"].as_str().is_some_and(|path| path.ends_with("broken.mp4")),
        "{output}"
    );

    let mut written: Vec<_> = fs::read_to_string(&ids)
        .expect("the file is readable")
        .lines()
        .map(str::to_owned)
        .collect();
    let mut listed: Vec<_> = tools
        .ls(&[])
        .iter()
        .map(|video| video["id"].as_str().expect("the id is text").to_owned())
        .collect();
    written.sort();
    listed.sort();
    assert_eq!((written.len(), &written), (3, &listed));

    let single =
        tools.vsctl(&["upload", folder.join("broken.mp4").to_str().expect("the path is UTF-8")]);
    single.fails(1, "VS-E0102");
    node.await_clean();
}

#[test]
fn every_audio_and_subtitle_language_can_be_played() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = Clip::Bilingual.path();
    let video = tools.upload(&file, &[]);

    let shown = tools.show(&video.id);
    let described: Vec<_> =
        shown["tracks"].as_array().expect("tracks are a list").iter().map(describe).collect();
    let expected = [
        "original ",
        "video h264",
        "audio aac eng",
        "audio aac deu",
        "subtitle webvtt eng",
        "subtitle webvtt deu",
    ];
    assert!(
        described.iter().zip(expected).all(|(track, start)| track.starts_with(start)),
        "{described:?}"
    );

    let play = |flags: &[&str], out: &Path| {
        let common = [
            &video.id,
            "--headless",
            "--no-clock",
            "--report",
            "-",
            "-O",
            out.to_str().expect("the path is UTF-8"),
        ];
        let report = tools.vsplay(&[&common[..], flags].concat()).ok().json();
        let names = report["tracks"]
            .as_array()
            .expect("tracks are a list")
            .iter()
            .map(|t| t["name"].as_str().expect("the name is text").to_owned());
        names.collect::<Vec<_>>()
    };

    let out = node.work_dir().join("out");
    assert_eq!(play(&["--video", "off", "--audio", "deu"], &out), ["a1"]);
    assert_eq!(
        decode(&out, 0, "audio").count / 44_100,
        4,
        "the German track keeps its sample rate"
    );
    assert_eq!(streams(&out)[0]["sample_rate"], "44100");
    assert_eq!(play(&["--audio", "off", "-Q", "v0"], &out), ["v0"]);

    for (language, stream) in [("eng", 3), ("deu", 4)] {
        let _ = play(&["--video", "off", "--audio", "off", "--subs", language], &out);
        let text = fs::read_to_string(&out).expect("the file is readable");
        assert_eq!(text, subtitle(&file, stream), "WebVTT of {language}");
    }

    let folder = node.work_dir().join("all");
    fs::create_dir(&folder).expect("the folder is created");
    assert_eq!(play(&["--subs", "deu"], &folder), ["v0", "a0", "s1"]);
    let mut names: Vec<_> = fs::read_dir(&folder)
        .expect("the folder is readable")
        .flatten()
        .map(|entry| entry.file_name())
        .collect();
    names.sort();
    assert_eq!(names, ["a0.m4a", "s1.vtt", "v0.mp4"]);

    tools.vsplay(&[&video.id, "--headless", "--audio", "fra"]).fails(5, "VS-E0501");
    assert_eq!(tools.download(&video.id, &out), sha256(&file));
}

fn describe(track: &Value) -> String {
    ["kind", "codec", "language"].map(|key| track[key].as_str().unwrap_or_default()).join(" ")
}

#[test]
fn an_old_codec_is_transcoded_frame_by_frame() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = Clip::Old.path();
    let video = tools.upload(&file, &[]);

    let shown = tools.show(&video.id);
    let video_track = track(&shown, "v0");
    let audio = track(&shown, "a0");
    assert_eq!(
        (&video_track["codec"], &video_track["transcoded_from"]),
        (&"h264".into(), &"mpeg4".into())
    );
    assert_eq!(
        (&audio["codec"], &audio["transcoded_from"]),
        (&"mp3".into(), &Value::Null),
        "CMAF supports MP3, so it is copied"
    );

    let out = node.work_dir().join("v0.mp4");
    tools
        .vsctl(&["download", &video.id, out.to_str().expect("the path is UTF-8"), "--track", "v0"])
        .ok();
    let actual = decode(&out, 0, "video");
    let expected = decode(&file, 0, "video");
    assert_eq!(
        (actual.code, actual.count, &actual.messages),
        (0, expected.count, &expected.messages)
    );
    assert_eq!(streams(&out)[0]["pix_fmt"], "yuv420p");
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy.avi")), sha256(&file));

    let song = tools.upload(&Clip::Song.path(), &[]);
    let played = tools.vsplay(&[&song.id, "--headless", "--no-clock", "--report", "-"]).ok().json();
    assert_eq!(
        played["tracks"].as_array().map(Vec::len),
        Some(1),
        "a file with only audio plays: {played}"
    );
}

#[test]
fn when_segmenting_fails_the_original_is_kept_with_the_reason() {
    let node = Node::start(&["media.ffmpeg=false"]);
    let tools = node.tools();
    let file = Clip::Short.path();
    let output = tools.try_upload(&file, &["--title", "Unlucky"]);
    output.fails(1, "VS-E0102");
    let row = &output.json_lines()[0];
    assert_eq!(row["status"], "failed", "{output}");
    let id = row["video_id"].as_str().expect("the video has an id").to_owned();
    let shown = tools.show(&id);
    assert_eq!(shown["status"], "failed", "{shown}");
    assert!(
        shown["note"].as_str().is_some_and(|note| !note.is_empty()),
        "it has the reason: {shown}"
    );
    assert_eq!(tools.download(&id, &node.work_dir().join("copy.mp4")), sha256(&file));
    let played = tools.vsplay(&[&id, "--headless", "--no-clock"]);
    assert!(played.code != 0 && played.error_code().is_some(), "{played}");
    node.await_clean();

    let missing = Node::start(&["media.ffprobe=no-such-program"]);
    let output = missing.tools().try_upload(&file, &["--timeout", "8s"]);
    assert!(output.code != 0 && output.error_code().is_some(), "{output}");
    assert!(output.err.contains("no-such-program"), "it names the missing program: {output}");
}

#[test]
fn a_part_of_a_video_is_played() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = tools.upload(&Clip::Standard.path(), &[]);
    let report = |flags: &[&str]| {
        let output = tools
            .vsplay(&[&[&video.id, "--headless", "--no-clock", "--report", "-"], flags].concat());
        output.ok().json()
    };
    let whole = report(&[]);
    let part = report(&["--start", "0:11"]);
    assert!(part["bytes_fetched"].as_u64() < whole["bytes_fetched"].as_u64(), "{part} {whole}");
    assert!(part["played_ms"].as_u64().is_some_and(|ms| ms < 2_000), "{part}");
    assert!(report(&["--end", "1s"])["bytes_fetched"].as_u64() < whole["bytes_fetched"].as_u64());
    let mut command = tools.command("vsplay");
    let output =
        program::run(command.args([&video.id, "--headless", "--no-clock", "--status-json", "-"]))
            .ok();
    let states = output.json_lines();
    assert_eq!(states.last().map(|state| &state["state"]), Some(&"ended".into()), "{output}");
}

/// INT-1: chunks whose bytes do not match their hash are never returned.
#[test]
fn damaged_chunks_are_detected_and_not_returned() {
    let mut node = Node::start(&[]);
    let video = node.tools().upload(&Clip::Standard.path(), &[]);

    let _ = node.stop(nix::sys::signal::Signal::SIGTERM);
    let chunks = node.data_dir().join("chunks");
    for file in fs::read_dir(&chunks)
        .expect("the folder is readable")
        .flatten()
        .filter(|file| file.path().extension().is_some_and(|e| e == "vsb"))
    {
        flip_bits(&file.path());
    }
    node.restart();

    let tools = node.tools();
    let dest = node.work_dir().join("copy.mp4");
    tools
        .vsctl(&["download", &video.id, dest.to_str().expect("the path is UTF-8")])
        .fails(8, "VS-E0801");
    assert!(!dest.exists(), "an incomplete download does not have the final name");

    let out = node.work_dir().join("out.mp4");
    tools
        .vsplay(&[
            &video.id,
            "--headless",
            "--no-clock",
            "-O",
            out.to_str().expect("the path is UTF-8"),
        ])
        .fails(8, "VS-E0801");
    node.assert_alive();
}

/// Flips one bit in every 64 KiB, except at the beginning of the file.
fn flip_bits(path: &Path) {
    let mut bytes = fs::read(path).expect("the file is readable");
    let start = bytes.len().min(64 << 10);
    for byte in bytes[start..].iter_mut().skip(32 << 10).step_by(64 << 10) {
        *byte ^= 1;
    }
    fs::write(path, bytes).expect("the file is written");
}

#[test]
fn the_player_shows_a_picture_in_a_terminal_and_restores_it_on_exit() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let _ = tools.upload(&Clip::Standard.path(), &["--title", "Test Card"]);

    let session = node.work_dir().join("session");
    let play = format!("stty rows 30 cols 100; exec {} @last", program::path("vsplay").display());
    // the flag overrules the variable
    let mut command = tools.terminal(&format!("{play} --color always --audio off"));
    command.env("NO_COLOR", "1");
    // keys are sent once the picture is shown; until then the pipe stays open
    let mut child = command
        .stdin(std::process::Stdio::piped())
        .stdout(fs::File::create(&session).expect("the file is created"))
        .stderr(std::process::Stdio::null())
        .spawn()
        .expect("script is installed");

    let screen = || String::from_utf8_lossy(&fs::read(&session).unwrap_or_default()).into_owned();
    wait_for("the picture", || {
        (screen().contains('▀') && screen().contains("Test Card")).then_some(())
    });
    assert!(screen().contains("48;5;") || screen().contains("48;2;"), "the picture has colours");

    let mut input = child.stdin.take().expect("the stream is a pipe");
    std::io::Write::write_all(&mut input, b" q").expect("the player gets the keys");
    let code = wait_for("the player to quit", || {
        child.try_wait().expect("a child can be waited for").map(program::code_of)
    });
    assert_eq!(code, 0);
    assert!(
        screen().contains("\x1b[?1049l") && screen().contains("\x1b[?25h"),
        "the terminal is restored"
    );
}

#[test]
fn a_download_into_a_closed_pipe_fails() {
    let node = Node::start(&[]);
    let video = node.tools().upload(&Clip::Tiny.path(), &[]);
    let (reader, writer) = std::io::pipe().expect("the pipe is created");
    drop(reader);

    let mut download = node.tools().command("vsctl");
    let ended =
        download.args(["download", &video.id, "-"]).stdout(writer).output().expect("it runs");

    assert_eq!(ended.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&ended.stderr).contains("the download is incomplete"));
}

/// As in `vsctl ls | head -1`.
#[test]
fn a_pipe_that_is_closed_early_is_no_error() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = tools.upload(&Clip::Standard.path(), &[]);
    let id = video.id.as_str();

    let cases: &[(&str, &[&str])] = &[
        ("vsctl", &["ls"]),
        ("vsctl", &["show", id, "-o", "json"]),
        ("vsctl", &["status"]),
        ("vsctl", &["completions", "bash"]),
        ("vsctl", &["--help"]),
        ("vsplay", &[id, "--headless", "--no-clock", "-O", "-"]),
        ("vsplay", &[id, "--headless", "--no-clock", "--report", "-"]),
        ("vsplay", &[id, "--headless", "--no-clock", "--status-json", "-"]),
        ("vsd", &["check-config", "--print-effective"]),
        ("vsd", &["check-config"]),
        ("vsd", &["--help"]),
    ];

    for (program, args) in cases {
        let (reader, writer) = std::io::pipe().expect("the pipe is created");
        drop(reader);
        let mut command = tools.command(program);
        let ended = command
            .args(*args)
            .stdin(std::process::Stdio::null())
            .stdout(writer)
            .output()
            .expect("it starts");
        let output = String::from_utf8_lossy(&ended.stderr).into_owned();
        assert_eq!(ended.status.code(), Some(0), "{program} {args:?}: {output}");
        assert!(
            !output.contains("error:") && !output.contains("panicked"),
            "{program} {args:?}: {output}"
        );
    }
}
