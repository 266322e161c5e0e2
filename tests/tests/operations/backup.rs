//! `vsctl backup`, and the metadata snapshot of a running node.

use std::{
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools,
    line::{must, text, vsctl},
    media::{
        Clip,
        ffmpeg::{decode, ffmpeg},
        numbered,
    },
    program::{start, vsd},
    sha256,
    storage::{Video, flip_bit},
    wait::{poll_slowly, wait_for},
};

const SUBTITLES: &str = "1\n00:00:00,200 --> 00:00:01,800\nBonsoir\n";
const NEWEST_RUNS_KEPT: usize = 10;

/// Runs a backup command, and requires its exit code and that it tells of exactly these videos.
/// Returns the bytes of all.
#[track_caller]
fn assert_run(tools: &Tools, line: &str, code: i32, expected: &[(&str, &str)]) -> u64 {
    let output = vsctl(tools, &format!("backup {line} -o jsonl"));
    assert_eq!(output.code, code, "{output}");
    let rows = output.json_lines();
    let mut expected = expected.to_vec();
    let mut told: Vec<_> =
        rows.iter().map(|row| (text(&row["video_id"]), text(&row["status"]))).collect();
    told.sort_unstable();
    expected.sort_unstable();
    assert_eq!(told, expected, "{output}");
    rows.iter().filter_map(|row| row["bytes"].as_u64()).sum()
}

fn store(node: &Node, number: u64, flags: &[&str]) -> Video {
    Video::store(node.tools(), &numbered(Clip::Short, number, &node.work_dir()), flags)
}

fn size(path: &Path) -> u64 {
    fs::metadata(path).expect("the file exists").len()
}

/// The paths that `find` prints with these arguments, sorted.
fn find(tools: &Tools, args: &str) -> Vec<PathBuf> {
    tools
        .shell(&format!("find {args} | sort"))
        .out()
        .lines()
        .map(|line| tools.home().join(line))
        .collect()
}

/// Where the backup `b` keeps the original of a video.
fn file_of(tools: &Tools, video: &Video) -> PathBuf {
    let hash = sha256(&video.path);
    tools.home().join("b/v-stack/files").join(&hash[..2]).join(&hash)
}

fn record_of(tools: &Tools, video: &Video) -> PathBuf {
    tools.home().join(format!("b/v-stack/videos/{}.json", video.id))
}

/// Uploads a video with two languages of audio and subtitles in it, and French subtitles and a
/// poster beside it.
fn store_with_sidecars(node: &Node, flags: &[&str]) -> Video {
    let subtitled = node.work_dir().join("film.mkv");
    let poster = node.work_dir().join("film.jpg");
    fs::copy(Clip::Bilingual.path(), &subtitled).expect("the clip is copied");
    fs::write(subtitled.with_extension("fr.srt"), SUBTITLES).expect("the subtitles are written");
    ffmpeg(&[
        "-f",
        "lavfi",
        "-i",
        "smptebars=s=64x96",
        "-frames:v",
        "1",
        poster.to_str().expect("the path is UTF-8"),
    ]);
    let video = Video::store(node.tools(), &subtitled, flags);
    let kinds = tracks(node.tools(), &video.id);
    let count = |kind: &str| kinds.iter().filter(|track| track["kind"] == kind).count();
    assert_eq!([count("audio"), count("subtitle"), count("poster")], [2, 3, 1], "{kinds:?}");
    video
}

/// The tracks of a video by name. Picture and audio are without their hashes, because they are made
/// anew.
fn tracks(tools: &Tools, id: &str) -> Vec<Value> {
    let describe = |track: &Value| {
        let hash =
            (track["kind"] != "video" && track["kind"] != "audio").then_some(&track["sha256"]);
        let name = &track["name"];
        let kind = &track["kind"];
        let language = &track["language"];
        json!({ "name": name, "kind": kind, "language": language, "height": track["height"], "sha256": hash })
    };
    let mut tracks: Vec<_> = tools.show(id)["tracks"]
        .as_array()
        .expect("tracks are a list")
        .iter()
        .map(describe)
        .collect();
    tracks.sort_by_key(Value::to_string);
    tracks
}

/// What a restore must bring back of each video, in the order of `vsctl ls`.
fn library(tools: &Tools) -> Vec<Value> {
    let redundancy = tools.items(&["redundancy", "ls"]);
    let describe = |video: &Value| {
        let id = text(&video["id"]);
        let shown = tools.show(text(&video["id"]));
        let chosen = redundancy.iter().find(|row| row["id"] == id).map(|row| &row["chosen"]);
        let facts =
            ["id", "title", "status", "description", "tags", "file_name"].map(|key| &shown[key]);
        json!({ "facts": facts, "redundancy": chosen, "tracks": tracks(tools, id) })
    };
    tools.ls(&[]).iter().map(describe).collect()
}

#[test]
fn a_new_library_gets_everything_back() {
    let mut old = Node::start(&[]);
    let tools = old.tools().clone();
    let flags = [
        "--title",
        "Été à Paris",
        "--description",
        "Two\nlines",
        "--tag",
        "genre=short",
        "--tag",
        "seen",
    ];
    let subtitled =
        store_with_sidecars(&old, &[&flags[..], &["--redundancy", "replicate:2"]].concat());
    let large = old.work_dir().join("large.mp4");
    let recipe =
        "-f lavfi -i testsrc2=s=854x480:r=2 -t 2 -c:v libx264 -preset ultrafast -pix_fmt yuv420p";
    ffmpeg(&recipe.split(' ').chain(large.to_str()).collect::<Vec<_>>());
    let first = Video::store(&tools, &large, &[]);
    let twin = Video::store(&tools, &large, &["--on-duplicate", "new", "--title", "Twin"]);
    must(&tools, &format!("track add {} 360p --wait", first.id));
    must(&tools, &format!("redundancy set {} erasure", twin.id));
    tools.configure(&[("trash.keep", "30d")]);
    let all = |status| [&subtitled, &first, &twin].map(|video| (video.id.as_str(), status));
    assert_run(&tools, "create b", 0, &all("added"));
    let before = library(&tools);
    let setting = vsctl(&tools, "settings get trash.keep -o json").ok().json();
    old.wipe();
    assert_run(&tools, "verify b", 0, &all("ok"));

    let new = Node::start(&[]);
    let tools = tools.at(new.addr());
    assert_run(&tools, "restore b --dry-run", 0, &all("restored"));
    assert!(tools.ls(&[]).is_empty());
    assert_eq!(vsctl(&tools, "settings get trash.keep -o json").ok().json()["is_set"], false);
    assert_run(&tools, "restore b", 0, &all("restored"));
    poll_slowly("the rendition", || {
        tracks(&tools, &first.id).into_iter().find(|track| track["height"] == 360)
    });
    assert_eq!(library(&tools), before);
    assert_eq!(vsctl(&tools, "settings get trash.keep -o json").ok().json(), setting);
    [&subtitled, &first, &twin].iter().for_each(|video| video.assert_downloads(&tools, &[]));
    subtitled.assert_plays(&tools, &[]);

    assert_eq!(assert_run(&tools, "restore b", 0, &all("present")), 0);
    assert_eq!(library(&tools), before);
    // the new library goes on with the same backup
    let copied = vsctl(&tools, "backup create b -o jsonl").ok().json_lines();
    assert!(copied.len() == 3 && copied.iter().all(|row| row["bytes"] == 0), "{copied:?}");
}

#[test]
fn a_video_without_its_original_comes_back_with_all_tracks() {
    let old = Node::start(&[]);
    let new = Node::start(&[]);
    let tools = old.tools();
    let subtitled = store_with_sidecars(&old, &["--keep-original", "false"]);
    assert_run(tools, "create b", 0, &[(&subtitled.id, "added")]);
    let restored = tools.at(new.addr());
    assert_run(&restored, "restore b", 0, &[(&subtitled.id, "restored")]);
    assert_eq!(library(&restored), library(tools));
    for (track, kind) in [("v0", "video"), ("a0", "audio"), ("a1", "audio")] {
        let [before, after] = [tools, &restored]
            .map(|tools| decode(&tools.download_track(&subtitled.id, track), 0, kind));
        assert!(before.count > 0, "{track}: {before:?}");
        assert_eq!(after, before, "{track}");
    }
}

#[test]
fn a_file_that_never_played_comes_back_and_one_that_did_has_to_play_again() {
    let [old, new] = [(); 2].map(|()| Node::start(&["media.ffmpeg=false"]));
    let tools = old.tools();
    let file = Clip::Short.path();
    let id = text(&tools.try_upload(&file, &[]).json_lines()[0]["video_id"]).to_owned();
    assert_run(tools, "create b", 0, &[(&id, "added")]);
    let restored = tools.at(new.addr());
    assert_run(&restored, "restore b", 0, &[(&id, "restored")]);
    assert_eq!(restored.download(&id, &new.work_dir().join("copy.mp4")), sha256(&file));

    let intact = Node::start(&[]);
    let video = store(&intact, 1, &[]);
    assert_run(intact.tools(), "create b", 0, &[(&video.id, "added")]);
    let failed = vsctl(&intact.tools().at(new.addr()), "backup restore b -o jsonl");
    assert!(failed.code != 0 && failed.json_lines()[0]["status"] == "failed", "{failed}");
}

#[test]
fn only_what_is_new_is_copied_and_removed_videos_stay_until_pruned() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let kept = store(&node, 1, &[]);
    assert_run(tools, "create b --dry-run", 0, &[(&kept.id, "added")]);
    assert!(!tools.home().join("b").exists());
    assert_eq!(assert_run(tools, "create b", 0, &[(&kept.id, "added")]), size(&kept.path));

    let gone = store(&node, 2, &["--title", "Gone"]);
    let twin = store(&node, 1, &["--on-duplicate", "new"]);
    must(tools, &format!("rename {} Renamed", kept.id));
    let copied = assert_run(
        tools,
        "create b",
        0,
        &[(&kept.id, "updated"), (&gone.id, "added"), (&twin.id, "added")],
    );
    assert_eq!(copied, size(&gone.path), "equal bytes are kept once");

    must(tools, &format!("purge --yes {} {}", gone.id, twin.id));
    let read = node.metrics()["vsd_get_bytes_total"];
    assert_run(
        tools,
        "create b",
        0,
        &[(&kept.id, "unchanged"), (&gone.id, "removed"), (&twin.id, "removed")],
    );
    assert_eq!(node.metrics()["vsd_get_bytes_total"], read, "no chunk is read");
    assert_run(tools, "restore b", 0, &[(&kept.id, "present")]);
    vsctl(tools, "backup restore b").ok().says(&["2 videos", "--removed"]);
    assert_run(tools, "restore b Gone", 0, &[(&gone.id, "restored")]);
    gone.assert_downloads(tools, &[]);
    vsctl(tools, "backup restore b Unknown").fails(5, "VS-E0501");

    must(tools, &format!("purge --yes {}", gone.id));
    let refused = vsctl(tools, "backup create b --prune");
    assert!(!refused.to_string().contains("pruned"), "{refused}");
    refused.fails(12, "VS-E1201");
    assert_run(tools, "verify b", 0, &[(&kept.id, "ok"), (&gone.id, "ok"), (&twin.id, "ok")]);
    assert_run(
        tools,
        "create b --prune --yes",
        0,
        &[(&kept.id, "unchanged"), (&gone.id, "pruned"), (&twin.id, "pruned")],
    );
    assert_eq!(find(tools, "b/v-stack/files -type f"), [file_of(tools, &kept)]);
    assert_run(tools, "verify b", 0, &[(&kept.id, "ok")]);
}

/// As after the loss of a library, when the nightly backup runs before anybody has restored.
#[test]
fn another_library_and_an_unmounted_disk_are_refused() {
    let node = Node::start(&[]);
    let other = Node::start(&[]);
    let tools = node.tools();
    let video = store(&node, 1, &[]);
    assert_run(tools, "create b", 0, &[(&video.id, "added")]);
    let contents = || tools.shell("find b -type f | sort | xargs sha256sum").ok().out();
    let before = contents();
    for line in ["backup create b", "backup create b --prune --yes"] {
        vsctl(&tools.at(other.addr()), line)
            .fails(6, "VS-E0601")
            .says(&["another library", "vsctl backup restore b"]);
    }
    vsctl(tools, "backup create b --as-files").fails(6, "VS-E0601");
    assert_eq!(contents(), before);
    let header = fs::read(tools.home().join("b/v-stack/backup.json")).expect("the header is read");
    fs::remove_file(tools.home().join("b/v-stack/backup.json")).expect("the header is removed");
    vsctl(&tools.at(other.addr()), "backup create b").fails(6, "VS-E0601");
    assert_run(tools, "verify b", 8, &[(&video.id, "ok")]);

    // also when every video of it has left its library
    must(tools, &format!("purge --yes {}", video.id));
    fs::write(tools.home().join("b/v-stack/backup.json"), header).expect("the header is written");
    assert_run(tools, "create b", 0, &[(&video.id, "removed")]);
    vsctl(&tools.at(other.addr()), "backup create b --prune --yes").fails(6, "VS-E0601");
    assert!(file_of(tools, &video).exists());

    vsctl(tools, "backup create usb/films").fails(1, "VS-E0103").says(&["mount"]);
    vsctl(tools, "backup verify usb").fails(5, "VS-E0501");
    vsctl(tools, "backup restore usb").fails(5, "VS-E0501");
    assert!(!tools.home().join("usb").exists());
}

#[test]
fn damage_to_a_backup_is_found_not_restored_and_fixed() {
    let node = Node::start(&[]);
    let new = Node::start(&[]);
    let tools = node.tools();
    let videos = [1, 2, 3, 4].map(|number| store(&node, number, &["--title", "Evening"]));
    let [intact, flipped, edited, lost] = &videos;
    let with = |statuses: [&'static str; 4]| -> Vec<_> {
        videos.iter().map(|video| &*video.id).zip(statuses).collect()
    };
    assert_run(tools, "create b", 0, &with(["added"; 4]));

    let mut bytes = fs::read(file_of(tools, flipped)).expect("the file is readable");
    bytes[1_000] ^= 1;
    fs::write(file_of(tools, flipped), bytes).expect("the file is written");
    let record = fs::read_to_string(record_of(tools, edited)).expect("the record is readable");
    fs::write(record_of(tools, edited), record.replace("Evening", "Evenimg"))
        .expect("the record is written");
    fs::remove_file(record_of(tools, lost)).expect("the record is removed");
    assert_run(tools, "verify b", 8, &with(["ok", "failed", "failed", "failed"]));
    vsctl(tools, "backup verify b").fails(8, "VS-E0801").says(&["vsctl backup create b --verify"]);

    let restored = tools.at(new.addr());
    assert_run(&restored, "restore b", 9, &with(["restored", "failed", "failed", "failed"]));
    assert_eq!(vsctl(&restored, "ls -q").ok().out().trim(), intact.id);

    fs::remove_file(file_of(tools, intact)).expect("the file is removed");
    assert_run(tools, "verify b", 8, &with(["failed"; 4]));
    let copied =
        assert_run(tools, "create b --verify", 0, &with(["updated", "updated", "added", "added"]));
    assert_eq!(copied, size(&intact.path) + size(&flipped.path));
    assert_run(tools, "verify b", 0, &with(["ok"; 4]));
}

#[test]
fn a_killed_backup_says_what_it_lacks_and_resumes_and_so_does_a_restore() {
    let (node, proxy, tools) = Node::start_behind_proxy();
    let small = store(&node, 1, &[]);
    let large = Video::store(&tools, &Clip::Heavy.path(), &[]);
    proxy.cut_after(size(&large.path) * 3 / 4);
    let first = start(tools.command("vsctl").args(["backup", "create", "b"]), None);
    wait_for("a part of the large video", || {
        if proxy.is_cut() { find(&tools, "b -name '*.part' -size +1M").pop() } else { None }
    });
    first.kill();
    proxy.restore();
    assert_run(&tools, "verify b", 8, &[(&small.id, "ok")]);
    vsctl(&tools, "backup verify b").fails(8, "VS-E0801").says(&[
        "✗ 1 video",
        "did not finish",
        &large.id[..8],
    ]);

    let partly = Node::start(&[]);
    assert_run(&tools.at(partly.addr()), "restore b", 8, &[(&small.id, "restored")]);
    vsctl(&tools.at(partly.addr()), "backup create b")
        .fails(6, "VS-E0601")
        .says(&["unfinished backup of another library"]);
    drop(partly);

    // too little for the whole video
    proxy.cut_after(size(&large.path) - (512 << 10));
    assert_run(&tools, "create b", 0, &[(&small.id, "unchanged"), (&large.id, "added")]);
    assert!(!proxy.is_cut() && find(&tools, "b -name '*.part*'").is_empty());
    assert_run(&tools, "verify b", 0, &[(&small.id, "ok"), (&large.id, "ok")]);

    // This is all that a run leaves on a disk that is full before it begins.
    tools.shell("touch b/v-stack/backup.new").ok();
    vsctl(&tools, "backup verify b").fails(8, "VS-E0801").says(&["could not write backup.json"]);
    must(&tools, "backup create b");

    let (new, proxy, _) = Node::start_behind_proxy();
    let tools = tools.at(proxy.addr());
    let first = start(tools.command("vsctl").args(["backup", "restore", "b"]), None);
    proxy.await_calls_sent(4 << 20);
    first.kill();
    must(&tools, "backup restore b");
    poll_slowly("the large video", || (tools.show(&large.id)["status"] == "ready").then_some(()));
    assert_eq!(vsctl(&tools, "ls -q").ok().out(), format!("{}\n{}\n", large.id, small.id));
    large.assert_downloads(&tools, &[]);
    new.await_clean();
}

#[test]
fn as_files_are_named_by_title_and_overwrite_nothing() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let subtitled = store_with_sidecars(&node, &["--title", "Film"]);
    tools.shell("mkdir b && echo mine > b/Mine.mp4").ok();
    assert_run(tools, "create b --as-files", 0, &[(&subtitled.id, "added")]);
    must(tools, "backup create new --as-files");
    assert_eq!(tools.shell("stat -c %a new").ok().out(), "700\n");
    assert_eq!(sha256(&tools.home().join("b/Film.mkv")), sha256(&subtitled.path));
    let french = fs::read_to_string(tools.home().join("b/Film.fr.vtt"));
    assert!(french.is_ok_and(|text| text.contains("Bonsoir")), "{:?}", find(tools, "b"));

    fs::write(tools.home().join("new.fr.srt"), SUBTITLES.replace("Bonsoir", "Salut"))
        .expect("it is written");
    must(tools, "track rm Film s2 --yes");
    must(tools, "track add Film new.fr.srt");
    // the successor cannot be written: the old one stays in its record, also with --prune
    let hashes =
        tracks(tools, &subtitled.id).into_iter().filter(|track| track["kind"] == "subtitle");
    let parts: Vec<_> = hashes
        .map(|track| format!("b/Film.fr.vtt.{}.part", &text(&track["sha256"])[..12]))
        .collect();
    tools.shell(&format!("mkdir -p {}", parts.join(" "))).ok();
    let other = store(&node, 9, &[]);
    assert_ne!(vsctl(tools, "backup create b").code, 0);
    must(tools, &format!("purge --yes {}", other.id));
    assert_ne!(vsctl(tools, "backup create b --prune --yes").code, 0);
    assert!(record_of(tools, &other).exists(), "a run with a failure prunes nothing");
    vsctl(tools, "backup verify b").fails(8, "VS-E0801").says(&["2 ok", "could not copy 1 video"]);
    tools.shell("rmdir b/*.part").ok();
    must(tools, "backup create b");

    // The pack keeps the file that the first track was made from.
    let with = |word: &str| {
        find(
            tools,
            &format!(r"b -type f -exec grep -q ^WEBVTT {{}} \; -exec grep -l {word} {{}} +"),
        )
    };
    assert_eq!(
        (with("Salut"), with("Bonsoir").len()),
        (vec![tools.home().join("b/Film.fr.vtt")], 1)
    );
    must(tools, "backup create b --prune --yes");
    assert_eq!(with("Bonsoir").len(), 1, "an earlier run has it");
    for _ in 0..NEWEST_RUNS_KEPT {
        must(tools, "backup create b --prune --yes --keep-days 0 --keep-months 0");
    }
    assert_eq!((with("Salut").len(), with("Bonsoir").len()), (1, 0));

    // the flag is remembered
    let titles = [(1, "Mine"), (2, "Holiday"), (3, "HOLIDAY"), (4, "../Outside")];
    let videos = titles.map(|(number, title)| store(&node, number, &["--title", title]));
    must(tools, "backup create b");
    let files = find(tools, "b -maxdepth 1 -name '*.mp4'");
    let hashes: Vec<_> = files.iter().map(|file| sha256(file)).collect();
    assert!(
        files.len() == 5 && videos.iter().all(|video| hashes.contains(&sha256(&video.path))),
        "{files:?}"
    );
    assert_eq!(
        tools.shell("ls -A b | sort -f | uniq -di").ok().out(),
        "",
        "USB disks ignore the case"
    );

    let namesake = &videos[0];
    let hash = sha256(&videos[0].path);
    must(tools, &format!("purge --yes {}", namesake.id));
    must(tools, "backup create b");
    assert_run(tools, &format!("restore b {}", namesake.id), 0, &[(&namesake.id, "restored")]);
    namesake.assert_downloads(tools, &[]);
    must(tools, &format!("purge --yes {}", namesake.id));
    must(tools, "backup create b --prune --yes");
    assert!(find(tools, "b -type f").iter().all(|file| sha256(file) != hash));
    assert_eq!(tools.shell("cat b/Mine.mp4").ok().out(), "mine\n");
    must(tools, "backup verify b");
}

#[test]
fn a_damaged_video_is_repaired_in_place() {
    let node = Node::start(&["storage.scrub_rate=1GiB/s"]);
    let tools = node.tools();
    let video = store(&node, 1, &[]);
    assert_run(tools, "create b", 0, &[(&video.id, "added")]);
    must(tools, &format!("rename {} Later", video.id));
    for chunk in tools.items(&["chunk", "ls", &video.id]) {
        flip_bit(&node, &chunk).expect("the bit is flipped");
    }
    vsctl(tools, "scrub start --wait").fails(8, "VS-E0801");
    poll_slowly("the video to be damaged", || {
        (tools.show(&video.id)["status"] == "damaged").then_some(())
    });
    vsctl(tools, "doctor")
        .exits(1)
        .says(&["1 video with chunks that cannot be rebuilt", "vsctl backup restore"]);

    // the good copy stays
    must(tools, "backup create b --verify --prune --yes");
    assert_run(tools, "restore b", 0, &[(&video.id, "repaired")]);
    poll_slowly("the video to be ready", || {
        (tools.show(&video.id)["status"] == "ready").then_some(())
    });
    video.assert_reads(tools);
    assert_eq!(
        tools.ls(&[]).iter().map(|video| text(&video["title"])).collect::<Vec<_>>(),
        ["Later"]
    );
}

#[test]
fn the_snapshot_of_a_running_node_can_be_loaded() {
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    let video = store(&node, 1, &["--tag", "genre=short"]);
    must(&tools, "cluster snapshot --save first");
    must(&tools, &format!("rename {} Latest", video.id));
    vsctl(&tools, "cluster snapshot --save first").fails(6, "VS-E0601");
    must(&tools, "cluster snapshot --save second");
    let file = tools.home().join("second");
    let before = tracks(&tools, &video.id);
    assert_eq!(fs::metadata(&file).expect("the file exists").permissions().mode() & 0o077, 0);
    node.kill();

    let mut loaded = Node::at(node.work_dir().join("loaded"), node.addr());
    vsd(&["snapshot", "load", file.to_str().expect("the path is UTF-8")], &loaded.data_dir()).ok();
    loaded.restart();
    tools.await_available();
    let shown = tools.show(&video.id);
    assert_eq!((&shown["title"], &shown["tags"]), (&json!("Latest"), &json!({ "genre": "short" })));
    assert_eq!(tracks(&tools, &video.id), before);
}

#[test]
fn a_subtitle_that_replaced_one_of_the_file_comes_back() {
    let node = Node::start(&[]);
    let new = Node::start(&[]);
    let tools = node.tools();
    let video = Video::store(node.tools(), &Clip::Bilingual.path(), &[]);
    fs::write(tools.home().join("better.srt"), SUBTITLES).expect("the subtitles are written");
    must(tools, "track rm @last s1 --yes");
    must(tools, "track add @last better.srt");
    let added = sha256(&tools.download_track(&video.id, "s1"));
    must(tools, "backup create b");
    must(&tools.at(new.addr()), "backup restore b");
    assert!(tracks(new.tools(), &video.id).iter().any(|track| track["sha256"] == added));
}

#[test]
fn a_backup_of_format_1_is_restored() {
    let node = Node::start(&[]);
    let backup = vs_tests::repo::root().join("tests/fixtures/backup-v1");
    for command in ["verify", "restore"] {
        node.tools().vsctl(&["backup".as_ref(), command.as_ref(), backup.as_os_str()]).ok();
    }
    let shown = node.tools().show("Evening");
    assert_eq!(
        (&shown["tags"]["genre"], &shown["description"]),
        (&json!("short"), &json!("Two seconds"))
    );
    assert!(tracks(node.tools(), "Evening").iter().any(|track| track["kind"] == "subtitle"));
    assert_eq!(
        node.tools().download("Evening", &node.work_dir().join("back")),
        sha256(&backup.join("Evening.mp4"))
    );
}
