//! `vsctl upload --watch`.

use std::{fs, io::Write};

use vs_tests::{Node, line::must, program, secured::Library, sha256, wait::poll_slowly};

use super::household::{SUBTITLES, titles, tree, video_bytes, write, write_video};

#[test]
fn a_watched_folder_sends_whole_files_once_and_brings_nothing_back() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let watch =
        || program::start(tools.command("vsctl").args(["upload", "-r", "videos", "--watch"]), None);
    let await_title = |title: &str| {
        poll_slowly(title, || titles(tools, &[]).iter().any(|own| own == title).then_some(()));
    };

    // Files are sent in the order of their names, so `z` ends a round.
    let [deleted, purged, ..] =
        ["deleted.mp4", "purged.mp4", "trashed.mp4", "z1.mp4"].map(|name| write_video(tools, name));
    write(tools, "z1.de.srt", SUBTITLES);
    let bytes = video_bytes(tools, "growing");
    let (first_half, second_half) = bytes.split_at(bytes.len() / 2);
    let growing = write(tools, "growing.mp4", first_half);

    let watcher = watch();
    await_title("z1");
    assert_eq!(titles(tools, &["--sort", "title"]), ["deleted", "purged", "trashed", "z1"]);
    fs::OpenOptions::new()
        .append(true)
        .open(&growing)
        .expect("the file can be changed")
        .write_all(second_half)
        .expect("the file can be changed");
    await_title("growing");

    // A video is listed before the watcher has noted its file, which it has done once it sends the next one.
    write_video(tools, "next.mp4");
    await_title("next");
    watcher.kill();
    assert_eq!(tools.download("growing", &tools.home().join("back.mp4")), sha256(&growing));

    must(tools, "rm trashed");
    must(tools, "purge --yes purged");
    must(tools, "track rm --yes z1 s0");
    fs::remove_file(deleted).expect("the file can be changed");
    fs::rename(&purged, purged.with_file_name("renamed.mp4")).expect("the file can be changed");
    write(tools, "z1.de.srt", SUBTITLES);
    write(tools, "growing.de.srt", SUBTITLES);
    write_video(tools, "z2.mp4");

    let watcher = watch();
    await_title("z2");
    watcher.kill();
    assert_eq!(titles(tools, &["--sort", "title"]), ["deleted", "growing", "next", "z1", "z2"]);
    let has_subtitles = |name| tools.show(name)["tracks"].to_string().contains("subtitle");
    assert!(has_subtitles("growing"), "a file that comes after its video is added");
    assert!(!has_subtitles("z1"));
}

#[test]
fn a_video_follows_its_file_unless_somebody_has_named_it_or_more_people_would_see_it() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let ben = library.add_user("ben", "viewer");
    let await_title = |title: &str| {
        poll_slowly(title, || titles(&ana, &[]).iter().any(|own| own == title).then_some(()));
    };
    let rename = |from: &str, to: &str| {
        let to = write(&ana, to, "");
        fs::rename(ana.home().join("videos").join(from), to).expect("the file is renamed");
    };

    for name in ["Diary/secret.mp4", "a81f03c2.mp4", "named.mp4", "z.mp4"] {
        write_video(&ana, name);
    }
    let watcher =
        program::start(ana.command("vsctl").args(["upload", "-r", "videos", "--watch"]), None);
    poll_slowly("all four", || (ana.ls(&[]).len() == 4).then_some(()));
    must(&ana, "folder viewers Diary --nobody");
    must(&ana, "rename named Ours");

    rename("named.mp4", "Heron Bay/Theirs.mp4");
    rename("Diary/secret.mp4", "Open/shown.mp4");
    rename("a81f03c2.mp4", "Heron Bay/Season 1/Heron Bay S01E01.mp4");
    await_title("Heron Bay S01E01");
    await_title("shown");
    poll_slowly("the move", || (ana.show("Ours")["folder"] == "Heron Bay").then_some(()));
    watcher.interrupt().exits(130).says(&["more people would see it"]);

    assert_eq!(tree(&ana), ["Diary 1", "Heron Bay 2", "Heron Bay/Season 1 1"]);
    assert_eq!(titles(&ben, &["--sort", "title"]), ["Heron Bay S01E01", "Ours", "z"]);
    assert_eq!(ana.show("a81f03c2")["kind"], "episode");
}
