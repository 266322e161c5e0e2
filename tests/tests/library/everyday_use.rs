//! Everyday use of a library: folders in, finding and naming, folders out, and what takes space.

use std::{fs, io::Write, path::Path, time::Duration};

use serde_json::Value;
use vs_tests::{
    Node, Tools,
    media::{Clip, numbered},
    program, sha256,
    wait::{poll_slowly, wait_for},
};

/// Makes different videos at these paths of the home folder.
fn make_files(node: &Node, paths: &[&str]) {
    for (number, path) in (1..).zip(paths) {
        let path = node.tools().home().join(path);
        fs::create_dir_all(path.parent().expect("it is in a folder"))
            .expect("the folder is created");
        fs::rename(numbered(Clip::Short, number, &node.work_dir()), path)
            .expect("the file is moved");
    }
}

/// Appends a box that players skip to an MP4 file, and keeps its date.
fn pad(path: &Path, bytes: u32) {
    let mut file = fs::OpenOptions::new().append(true).open(path).expect("the file is there");
    let before = file.metadata().expect("the file is there");
    file.write_all(&[bytes.to_be_bytes(), *b"free"].concat())
        .and_then(|()| file.set_len(before.len() + u64::from(bytes)))
        .and_then(|()| file.set_modified(before.modified()?))
        .expect("the file is written");
}

fn titles(tools: &Tools, args: &[&str]) -> Vec<Value> {
    tools.items(args).iter().map(|video| video["title"].clone()).collect()
}

#[test]
fn a_folder_goes_in_is_found_by_its_names_and_comes_out() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let release = "City.Lights.1931.1080p.BluRay.x264-GRP";
    let files =
        [&format!("in/{release}.mp4"), "in/Heat (1995)/movie.mkv", "in/Up (2009)/movie.mkv"];
    make_files(&node, &files);
    tools
        .shell(
            "cp in/City* in/copy.mp4 && echo text > in/notes.txt && head -c 999 /dev/zero > \
             in/bad.mkv",
        )
        .ok();
    let uploaded = tools.vsctl(&["upload", "-r", "in", "--continue-on-error"]);
    uploaded.fails(9, "VS-E0901").says(&[
        "3 uploaded, 1 already in the library, 1 failed, 1 other file skipped\n",
        "\n  known    in/copy.mp4: the library already has this content, as \"City Lights \
         (1931)\"",
        "\n  failed   in/bad.mkv: ",
    ]);
    assert_eq!(titles(tools, &["ls"]), ["Up (2009)", "Heat (1995)", "City Lights (1931)"]);
    let city = tools.show(release)["id"].as_str().expect("it has an id").to_owned();
    assert_eq!(tools.show(&format!("{release}.mp4"))["id"], city);
    tools.vsctl(&["show", &city[..3]]).ok().says(&[&city]);

    tools.vsctl(&["tag", &city, "genre=silent", "seen"]).ok();
    for search in [&["find", "LIGHTS", "city"][..], &["search", "silent"], &["ls", "bluray"]] {
        assert_eq!(titles(tools, search), ["City Lights (1931)"]);
    }
    tools.vsctl(&["ls"]).ok().says(&["genre=silent seen"]);
    assert_eq!(
        tools.vsctl(&["tags", "-q"]).ok().out(),
        "folder=Heat (1995)\nfolder=Up (2009)\ngenre=silent\nseen\n"
    );
    tools.vsctl(&["watch", "x"]).fails(2, "VS-E0201").says(&["play ID"]);

    let assert_file = |path: &str, nth: usize| {
        assert_eq!(sha256(&tools.home().join(path)), sha256(&tools.home().join(files[nth])))
    };
    tools.vsctl(&["download", "Heat (1995)", "Up (2009)", "--force"]).ok();
    assert_file("Heat (1995)/Heat (1995).mkv", 1);
    assert_file("Up (2009)/Up (2009).mkv", 2);
    tools.vsctl(&["download", &city, "movie.mkv"]).ok();
    assert_file("movie.mkv", 0);
    tools.vsctl(&["download", "Up (2009)"]).fails(6, "VS-E0601").says(&["keep both with `--to"]);

    tools.vsctl(&["rename", "@last", "Heat (1995)"]).ok();
    let all = ["download", "--all", "--to", "out", "--folder-tag", "genre"];
    tools.vsctl(&all).ok();
    tools
        .shell(
            "cd out && head -c 1000 'Heat (1995) (2).mkv' > 'Heat (1995) (2).mkv.part' && rm \
             *'(2).mkv'",
        )
        .ok();
    assert_eq!(tools.vsctl(&all).ok().out().matches("already downloaded").count(), 2);
    assert_file("out/silent/City Lights (1931).mp4", 0);
    assert_file("out/Heat (1995).mkv", 1);
    assert_file("out/Heat (1995) (2).mkv", 2);
    assert_eq!(tools.shell("find out -type f").out().lines().count(), 4);
    assert_eq!(
        tools.shell("cat out/*.part | wc -c").out(),
        "1000\n",
        "the file of another program"
    );
    let _ = tools
        .vsctl(&["download", &format!("{release}.mp4"), "movie.mkv", "--force"])
        .fails(9, "VS-E0901")
        .says(&["more than one video"]);
    tools
        .vsctl(&["purge", release, "--yes"])
        .fails(5, "VS-E0501")
        .says(&[&format!("vsctl purge {city}")]);
}

#[test]
fn an_interrupted_upload_prints_the_whole_command_that_resumes_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    make_files(&node, &["in/a.mp4", "in/b.mp4", "c.mp4"]);

    // At the limit below, these are under way for longer than the test waits, however slow the node is.
    for name in ["in/b.mp4", "c.mp4"] {
        pad(&tools.home().join(name), 16 << 20);
    }

    for (args, name, progress) in [
        (&["-r", "in", "--on-duplicate", "new"][..], "b.mp4", "1 uploaded, 1 left"),
        (&["c.mp4", "--title", "It's C"], "c.mp4", "interrupted"),
    ] {
        let mut command = tools.command("vsctl");
        command
            .args(["-e", node.addr(), "upload", "--tag", "a b", "--bwlimit", "80KiB/s"])
            .args(args);
        let upload = program::start(&mut command, None);
        let is_partly_there = |session: &Value| {
            session["file_name"] == name
                && session["durable_bytes"] != 0
                && session["durable_bytes"] != session["size_bytes"]
        };
        // The file before it may still be processed, and then has a session too.
        wait_for("progress to show", || {
            matches!(&tools.sessions(&[])[..], [only] if is_partly_there(only)).then_some(())
        });

        let interrupted = upload.interrupt();
        assert!(
            !interrupted.exits(130).says(&[progress]).err.contains("all data was sent"),
            "{interrupted}"
        );
        let resume = format!("vsctl{}", interrupted.after(": vsctl"));
        assert!(resume.contains("80KiB/s"), "{resume}");
        tools.shell(&resume.replace("80KiB/s", "1GiB/s")).ok();
        assert!(tools.sessions(&[]).is_empty(), "it went on with the same session");
    }

    assert_eq!(titles(tools, &["ls", "--filter", "tag=a b"]), ["It's C", "b", "a"]);
}

#[test]
fn one_node_says_plainly_what_it_stores_and_what_comes_back() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = Clip::Short.path();
    let id = tools.upload(&file, &["--title", "First"]).id;
    for shown in [tools.vsctl(&["status"]), tools.vsctl(&["show", &id])] {
        assert_eq!(shown.out().matches("1 copy, on 1 node").count(), 1, "{shown}");
        assert!(!shown.out().contains("replicas"), "{shown}");
    }
    assert_eq!(tools.show(&id)["redundancy"]["degraded"], 0);
    let space = |key: &str| {
        tools.vsctl(&["df", "--json"]).ok().json()[key].as_u64().expect("it is a number")
    };
    assert_eq!((space("uploaded_bytes"), space("trash_bytes")), (Clip::Short.bytes(), 0));
    let stored = space("stored_bytes");
    assert!(stored == space("original_bytes") + space("track_bytes") && space("reserve_bytes") > 0);

    let twin = tools.try_upload(
        &file,
        &["--title", "Twin", "--on-duplicate", "new", "--redundancy", "erasure"],
    );
    twin.ok().says(&["a duplicate shares", "vsctl redundancy set"]);
    tools
        .vsctl(&["redundancy", "set", "Twin", "replicate:2", "--dry-run"])
        .ok()
        .says(&["same content as Twin: First"]);
    tools.vsctl(&["repair", "pause"]).ok();
    tools
        .vsctl(&["redundancy", "set", "Twin", "replicate:1"])
        .ok()
        .says(&["replicate(3) will be changed to replicate(1)"]);
    let shown = tools.show("First");
    assert!(
        shown["scheme"] == "replicate(1)"
            || shown["note"].to_string().contains("being changed to replicate(1): "),
        "{shown}"
    );
    tools.vsctl(&["purge", "Twin", "--yes"]).ok().says(&["no disk space is freed"]);

    let trashed = tools.shell(&format!("vsctl -e {} trash First", node.addr())).ok();
    trashed.says(&["of disk space will be freed then"]);
    assert_eq!((titles(tools, &["trash"]), space("trash_bytes")), (vec!["First".into()], stored));
    tools.shell(trashed.after("undo: ")).ok();
    tools.vsctl(&["edit", "First", "--title", "Back"]).ok();
    tools.vsctl(&["purge", "Back", "--yes"]).ok().says(&["will be freed in 10 to 20 minutes"]);
    assert_eq!(space("unneeded_bytes"), space("chunk_bytes"));
    tools
        .vsctl(&["status"])
        .ok()
        .says(&["of purged, moved or shrunk data will be freed in 10 to 20 minutes"]);
    tools.configure(&[("drop.delay", "1s")]);
    poll_slowly("the space to come back", || (space("chunk_bytes") == 0).then_some(()));
}

#[test]
fn names_and_dates_survive_other_spellings_and_the_trash() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let of_a_mac = "Cafe\u{301} Straße";
    make_files(&node, &["a.mp4", "b.mp4", "c.mp4"]);
    tools.shell("touch -d @1000000000 a.mp4").ok();
    let id = tools.upload(&tools.home().join("a.mp4"), &["--title", of_a_mac, "--tag", "old"]).id;
    tools.vsctl(&["upload", "b.mp4"]).ok();
    for typed in ["Café Straße", "CAFÉ STRASSE"] {
        assert_eq!(tools.show(typed)["title"], of_a_mac);
        for search in
            [typed, &format!("--filter=title={typed}"), &format!("--filter=title~{typed}")]
        {
            assert_eq!(titles(tools, &["ls", search]), [of_a_mac]);
        }
    }
    tools.vsctl(&["download", &id, "back.mp4"]).ok();
    assert_eq!(tools.shell("stat -c %Y back.mp4").out(), "1000000000\n");

    tools.vsctl(&["rm", &id]).ok();
    tools.vsctl(&["upload", "a.mp4", "--title", "Again", "--tag", "new"]).ok().says(&[
        "Again",
        &id,
        "restored from the trash",
    ]);
    tools.vsctl(&["show", "@last"]).ok().says(&["Again  ready", &id, "new old"]);
    tools.vsctl(&["rm", &id]).ok();
    for (file, title) in [("a.mp4", "Again"), ("b.mp4", "b"), ("a.mp4", "Again"), ("c.mp4", "c")] {
        tools.vsctl(&["upload", file]).ok();
        assert_eq!(tools.show("@last")["title"], title);
    }
}

#[test]
fn a_pipe_gets_every_item_of_a_list() {
    let node = Node::start(&[]);
    let tools = node.tools();
    make_files(&node, &["a.mp4", "b.mp4"]);
    tools
        .vsctl(&[&["upload", "--on-duplicate", "new"], &["a.mp4", "b.mp4"].repeat(52)[..]].concat())
        .ok();
    for list in [
        &["ls", "-q"][..],
        &["ls", "-o", "jsonl", "--sort", "title"],
        &["redundancy", "show", "-q"],
        &["session", "ls", "-aq"],
    ] {
        assert_eq!(tools.vsctl(list).ok().out().lines().count(), 104, "{list:?}");
    }
    assert_eq!(tools.vsctl(&["ls", "-q", "--limit", "7"]).ok().out().lines().count(), 7);
    assert_eq!(tools.ls(&[]).len(), 100, "a document has a token for the rest");
}

#[test]
fn a_recording_is_refused_before_its_first_byte_is_sent() {
    let node = Node::start(&[]);
    let path = numbered(Clip::Short, 1, &node.work_dir());
    let mut recording = fs::File::options().append(true).open(&path).expect("the file opens");
    recording.write_all(b"more").expect("the file grows");
    let mut upload = program::start(node.tools().command("vsctl").arg("upload").arg(&path), None);
    while upload.is_alive() {
        // slower than a closed file is watched
        std::thread::sleep(Duration::from_secs(2));
        recording.write_all(b"more").expect("the file grows");
    }
    upload.wait().fails(1, "VS-E0103").says(&["is still being written"]);
    assert!(node.tools().sessions(&["--all"]).is_empty());
}

#[test]
fn an_ipv6_address_without_brackets_is_answered_with_them() {
    let node = Node::start(&[]);
    for line in [
        "vsctl ls -e",
        "vsplay x -e",
        "vsctl context add home",
        "vsd serve --join",
        "vsd serve --listen",
    ] {
        node.tools()
            .shell(&format!("{line} ::1:7400"))
            .fails(2, "VS-E0201")
            .says(&["`[::1]:7400`"]);
    }
}
