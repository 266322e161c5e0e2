//! What an upload keeps, and how it comes back and goes.

use std::fs;

use vs_tests::{
    Cluster, Node, Tools, http,
    line::{must, text, vsctl},
    program, sha256,
    wait::poll_slowly,
};

use super::layouts::{ALL, SONY, assert_same_tree, write_file};
use crate::browsing::household::{write, write_video};

fn id_of(tools: &Tools, title: &str) -> String {
    text(&tools.show(title)["id"]).to_owned()
}

fn kept_names(tools: &Tools, video: &str) -> Vec<String> {
    let shown = tools.show(video);
    let files = shown["files"].as_array().expect("it has a list of files").iter();
    let mut names = Vec::from_iter(
        files.filter_map(|file| text(&file["path"]).rsplit('/').next().map(str::to_owned)),
    );
    names.sort();
    names
}

#[test]
fn each_card_and_disc_comes_back_whole() {
    let node = Node::start(&[]);
    let tools = node.tools();

    for layout in ALL {
        let name = layout.name;
        layout.write(tools, name, 0);

        let uploaded = tools.vsctl(&["upload", "-r", name, "--folder", name]).ok();
        uploaded.says(&["vsctl verify "]);
        assert!(
            !uploaded.err.contains("play:") && !uploaded.err.contains("skipped"),
            "{}",
            uploaded.err
        );
        assert_eq!(tools.ls(&["--folder", name]).len(), layout.videos(), "{name}");

        let returned = format!("out/{name}");
        tools.vsctl(&["download", "--folder", name, "--to", &returned, "--as-uploaded"]).ok();
        assert_same_tree(tools, name, &returned);

        let files = layout.file_count();
        tools
            .vsctl(&["verify", name, "--copies", "1"])
            .ok()
            .says(&[&format!("{files} of {files} files are intact, on 1 disk")]);
    }

    let extras = tools.ls(&["--filter", "kind=extra"]);
    assert_eq!(
        Vec::from_iter(extras.iter().map(|extra| text(&extra["extra_of"]))),
        ["Heat (1995)"]
    );
    assert_eq!(tools.show("Wedding - title 2")["status"], "ready");
    vsctl(tools, "status").ok();
}

#[test]
fn other_files_are_named_and_a_skipped_video_exits_with_9() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for path in [
        "a.mp4",
        "a.xml",
        "a.info.json",
        "photo.heic",
        ".DS_Store",
        ".old/deep/b.mp4",
        "c.lrv",
        "lost+found/#1",
    ] {
        write_file(&tools.home().join("trip").join(path), path);
    }

    tools.shell("ln -s a.mp4 trip/link.mp4").ok();

    let skipped = vsctl(tools, "upload -r trip").fails(9, "VS-E0901");
    skipped.says(&[
        "skipped  trip/photo.heic",
        "--all-files",
        "skipped 2 files with video",
        "trip/.old/deep/b.mp4",
    ]);
    assert!(!skipped.err.contains(".DS_Store"), "{}", skipped.err);
    assert_eq!(kept_names(tools, "a"), ["a.mp4", "a.xml"]);

    must(tools, "upload -r trip --exclude .old/** --exclude *.lrv");
    vsctl(tools, "verify trip --copies 1")
        .exits(9)
        .says(&["missing     trip/photo.heic", "ignored 1 item"]);

    must(tools, "upload -r trip --all-files");
    must(tools, "verify trip --copies 1");
    must(tools, "download --as-uploaded --to out");
    tools.shell("diff -r trip out").ok();
}

#[test]
fn a_repeated_upload_adds_files_and_keeps_earlier_versions() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let notes = tools.home().join("trip/a.xml");
    write_file(&tools.home().join("trip/a.mp4"), "a");
    must(tools, "upload trip/a.mp4");

    write_file(&notes, "first");
    let planned = tools.items(&["upload", "-r", "trip", "--dry-run"]);
    assert_eq!(Vec::from_iter(planned.iter().map(|file| text(&file["action"]))), ["skip", "keep"]);
    vsctl(tools, "upload -r trip").ok().says(&["1 other file kept"]);

    let index = |tools: &Tools| tools.items(&["chunk", "ls"]).len();
    let chunks = index(tools);
    vsctl(tools, "upload -r trip").ok().says(&["1 other file already kept"]);
    assert_eq!(index(tools), chunks);

    let first = sha256(&notes);
    write_file(&notes, "second");
    vsctl(tools, "verify trip --copies 1").exits(9).says(&["different   trip/a.xml"]);
    vsctl(tools, "upload -r trip").ok().says(&["replaced a.xml"]);

    must(tools, "download --as-uploaded --to out");
    assert_same_tree(tools, "trip", "out");
    let versions = tools.items(&["ls", "--files", "--versions", "a.xml"]);
    assert_eq!(
        Vec::from_iter(versions.iter().map(|file| text(&file["sha256"]))),
        [&sha256(&notes), &first]
    );

    let listed = &tools.ls(&[])[0];
    assert_eq!(listed["file_name"], "a.mp4");
    for hash in [text(&listed["sha256"]), &first] {
        assert_eq!(tools.items(&["find", hash])[0]["id"], listed["id"]);
    }
}

#[test]
fn the_tree_outlasts_renames_and_holds_equal_files_and_equal_names() {
    let node = Node::start(&[]);
    let tools = node.tools();
    SONY.write(tools, "first", 1);
    tools.shell("cp -p first/PRIVATE/M4ROOT/CLIP/C0001.MP4 first/best.mp4").ok();
    must(tools, "upload -r first --folder Trip");

    must(tools, "rename C0002 Sunset");
    must(tools, "mv Sunset Elsewhere");
    must(tools, "download --folder Trip --to out --as-uploaded");
    assert_same_tree(tools, "first", "out");

    SONY.write(tools, "second", 2);
    for _ in 0..2 {
        vsctl(tools, "upload -r second --folder Trip").ok().says(&["goes into Trip/Card 2"]);
    }
    vsctl(tools, "download --folder Trip --to out --as-uploaded")
        .ok()
        .says(&["already downloaded"]);
    tools.shell("cp -a second 'first/Card 2'").ok();
    assert_same_tree(tools, "first", "out");

    // Nothing is replaced, and no link leads a file elsewhere.
    tools.shell("echo mine >out/best.mp4; mkdir outside; rm -r out/AVF_INFO; ln -s ../outside out/AVF_INFO").ok();
    vsctl(tools, "download --folder Trip --to out --as-uploaded")
        .exits(9)
        .says(&["not overwritten", "symbolic link"]);
    tools.shell("grep mine out/best.mp4 && rmdir outside").ok();
}

#[test]
fn shared_files_stay_until_the_last_video_goes() {
    let node = Node::start(&[]);
    let tools = node.tools();
    SONY.write(tools, "card", 0);
    must(tools, "upload -r card");
    let [first, second] = ["C0001", "C0002"].map(|title| id_of(tools, title));
    assert_eq!(tools.items(&["show", &first, &second]).len(), 2);

    let removed = vsctl(tools, "rm C0001").ok();
    removed.says(&["3 kept files", "C0001M01.XML", "C0001S03.MP4"]);
    vsctl(tools, "verify card --copies 1")
        .exits(9)
        .says(&["trashed     card/PRIVATE/M4ROOT/CLIP/C0001M01.XML", "8 of 12"]);
    must(tools, &format!("restore {first}"));
    must(tools, "verify card --copies 1");

    must(tools, &format!("purge --yes {first}"));
    must(tools, "verify card/PRIVATE/M4ROOT/MEDIAPRO.XML --copies 1");
    vsctl(tools, &format!("purge --yes {second}")).ok().says(&["7 kept files"]);
    vsctl(tools, "verify card --copies 1").exits(9).says(&["0 of 12"]);
    assert!(tools.ls(&["--filter", "status=trashed"]).is_empty());
}

#[test]
fn previews_go_with_the_uncut_video() {
    let node = Node::start(&[]);
    let tools = node.tools();
    SONY.write(tools, "card", 0);
    must(tools, "upload -r card");

    let id = id_of(tools, "C0001");
    must(tools, &format!("clip {id} --to 4 --replace --yes"));

    let names = kept_names(tools, &id);
    assert!(names.iter().any(|name| name == "C0001M01.XML"), "{names:?}");
    assert!(
        !names.iter().any(|name| name == "C0001S03.MP4" || name == "C0001T01.JPG"),
        "{names:?}"
    );
    vsctl(tools, "verify card --copies 1")
        .exits(9)
        .says(&["trashed     card/PRIVATE/M4ROOT/SUB/C0001S03.MP4"]);
}

#[test]
fn a_single_video_takes_only_known_companions_and_names_them() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_video(tools, "Anna.mp4");
    for name in ["Anna.nfo", "Anna.prproj", "Anna-passport.pdf", "Anna.kdbx"] {
        write(tools, name, name);
    }

    vsctl(tools, "upload videos/Anna.mp4")
        .ok()
        .says(&["kept with it: videos/Anna.nfo", "kept with it: videos/Anna.prproj"]);
    assert_eq!(kept_names(tools, "Anna"), ["Anna.mp4", "Anna.nfo", "Anna.prproj"]);
    vsctl(tools, "upload -r videos").ok().says(&["2 other files skipped"]);
    vsctl(tools, "verify videos --copies 1").exits(9).says(&["missing", "Anna-passport.pdf"]);

    must(tools, "upload -r videos --all-files");
    must(tools, "verify videos --copies 1");
}

#[test]
fn a_trim_takes_the_subtitle_files_away_and_the_edit_page_removes_others() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_video(tools, "Party.mp4");
    write(tools, "Party.en.srt", "1\n00:00:09,000 --> 00:00:10,000\nSaid in confidence\n");
    for name in ["Party.dng", "Party.nfo"] {
        write(tools, name, name);
    }
    must(tools, "upload -r videos --folder Home");
    let id = id_of(tools, "Party");

    let notices = ["with the uncut video: Party.en.srt", "may show what is removed: Party.dng"];
    vsctl(tools, &format!("clip {id} --to 4 --replace --yes")).ok().says(&notices);
    assert_eq!(kept_names(tools, &id), ["Party.dng", "Party.nfo"]);
    vsctl(tools, "verify videos --copies 1")
        .exits(9)
        .says(&["trashed     videos/Party.en.srt", "2 of 4"]);

    must(
        tools,
        &format!("purge --yes {}", text(&tools.ls(&["--filter", "status=trashed"])[0]["id"])),
    );
    let page = http::get(node.addr(), &format!("/edit/{id}")).expect("it answers").text();
    let hash = sha256(&tools.home().join("videos/Party.dng"));
    assert!(
        page.contains("Remove Party.dng")
            && page.contains(&format!("name=\"sha256\" value=\"{hash}\"")),
        "{page}"
    );
    let body = format!("sha256={hash}&confirmed=true");
    let headers = [("content-type", "application/x-www-form-urlencoded")];
    let removed = http::ask(
        node.addr(),
        "POST",
        &format!("/edit/{id}/remove-file"),
        &headers,
        body.as_bytes(),
    )
    .expect("it answers");
    assert_eq!(removed.status, 303, "{}", removed.text());

    assert_eq!(kept_names(tools, &id), ["Party.nfo"]);
    vsctl(tools, "download --folder Home --to back --as-uploaded").exits(9);
    tools.shell("cat back/Party.nfo").ok().says(&["Party.nfo"]);
    must(tools, "restore Home/Party.dng");
    assert_eq!(kept_names(tools, &id), ["Party.dng", "Party.nfo"]);
}

#[test]
fn two_nodes_that_remove_files_of_one_pack_do_not_undo_each_other() {
    let cluster = Cluster::start(2, &[]);
    let tools = cluster.tools(0);
    write_video(tools, "Party.mp4");
    for name in ["Party.dng", "Party.nfo", "Party.prproj"] {
        write(tools, name, name);
    }
    must(tools, "upload -r videos");
    let id = id_of(tools, "Party");

    let path = format!("/edit/{id}/remove-file");
    let headers = [("content-type", "application/x-www-form-urlencoded")];
    std::thread::scope(|scope| {
        for (at, name) in ["Party.dng", "Party.nfo"].into_iter().enumerate() {
            let addr = cluster.node(at).addr();
            let hash = sha256(&tools.home().join("videos").join(name));
            let body = format!("sha256={hash}&confirmed=true");
            let (path, headers) = (&path, &headers);
            scope.spawn(move || {
                let removed = http::ask(addr, "POST", path, headers, body.as_bytes());
                assert_eq!(removed.expect("it answers").status, 303);
            });
        }
    });

    let mut kept = kept_names(tools, &id);
    kept.dedup();
    assert_eq!(kept, ["Party.mp4", "Party.prproj"]);
}

#[test]
fn webdav_has_the_tree_read_only() {
    let node = Node::start(&[]);
    let tools = node.tools();
    SONY.write(tools, "card", 0);
    fs::write(tools.home().join("card/page.html"), "<script>").expect("it is written");
    fs::write(tools.home().join("card/empty"), "").expect("it is written");
    must(tools, "upload -r card --all-files --folder Trip");
    must(tools, "rename C0001 Sunset");

    let ask = |method, path: &str, headers: &[(&str, &str)]| {
        http::ask(node.addr(), method, &format!("/dav/.as-uploaded/Trip/{path}"), headers, b"")
            .expect("it answers")
    };
    for path in
        ["PRIVATE/M4ROOT/CLIP/C0001.MP4", "PRIVATE/M4ROOT/SUB/C0001S03.MP4", "page.html", "empty"]
    {
        let answer = ask("GET", path, &[]);
        assert!(
            answer.body == fs::read(tools.home().join("card").join(path)).expect("it is read"),
            "{path}"
        );
        assert_eq!(answer.header("content-type"), Some("application/octet-stream"));
        assert!(
            answer
                .header("content-disposition")
                .is_some_and(|value| value.starts_with("attachment"))
        );
    }

    assert_eq!(ask("GET", "page.html", &[("range", "bytes=1-3")]).text(), "scr");
    let listed = ask("PROPFIND", "PRIVATE/M4ROOT/", &[("depth", "1")]).text();
    assert!(
        ["GENERAL/", "THMBNL/", "MEDIAPRO.XML"].iter().all(|name| listed.contains(name)),
        "{listed}"
    );
    for method in ["PUT", "DELETE", "MKCOL"] {
        assert_eq!(ask(method, "page.html", &[]).status, 403, "{method}");
    }
}

#[test]
fn a_watched_folder_keeps_files_that_come_later() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_file(&tools.home().join("inbox/a.mp4"), "a");
    let watcher =
        program::start(tools.command("vsctl").args(["upload", "-r", "inbox", "--watch"]), None);
    poll_slowly("the video", || (tools.ls(&[]).len() == 1).then_some(()));

    write_file(&tools.home().join("inbox/a.xml"), "notes");
    poll_slowly("its companion", || (kept_names(tools, "a") == ["a.mp4", "a.xml"]).then_some(()));
    watcher.kill();
}
