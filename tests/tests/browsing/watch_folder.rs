//! `vsctl upload --watch`.

use std::{fs, io::Write};

use vs_tests::{Node, line::must, program, sha256, wait::poll_slowly};

use super::household::{SUBTITLES, titles, video_bytes, write, write_video};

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
    assert_eq!(titles(tools, &["--sort", "title"]), ["deleted", "growing", "z1", "z2"]);
    let has_subtitles = |name| tools.show(name)["tracks"].to_string().contains("subtitle");
    assert!(has_subtitles("growing"), "a file that comes after its video is added");
    assert!(!has_subtitles("z1"));
}
