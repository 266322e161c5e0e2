//! What an upload of a folder takes, what it names as left out, and what a download gives back.

use std::{fs, os::unix::fs::symlink};

use serde_json::json;
use vs_tests::line::{must, vsctl};

use super::library::{Library, PICTURE, column, subrip};

#[test]
fn a_folder_that_is_uploaded_again_adds_subtitles_and_posters_and_they_come_back() {
    let library = Library::start();
    library.clip("in/Harbour/Harbour.mp4");
    library.write("in/Harbour/Subs/2_English.srt", subrip("English line"));
    library.write("in/Harbour/Subs/Harbour.fr.srt", subrip("Ligne française"));
    library.write("in/Stray.en.srt", subrip("alone"));

    let first = library.upload(&["-r", "in"]);
    first.says(&["in/Stray.en.srt does not match any video"]);
    assert_eq!(first.err.matches("does not match any video").count(), 1, "{first}");
    assert_eq!(column(&library.tracks("Harbour", "subtitle"), "language_tag"), json!(["fr", "en"]));

    library.write("in/Harbour/Harbour.pob.forced.srt", subrip("Olá"));
    library.ffmpeg(&format!("{PICTURE} -frames:v 1"), "in/Harbour/poster.png");
    library.upload(&["-r", "in"]).says(&["added as track s2", "added as track poster"]);
    assert!(!library.upload(&["-r", "in"]).err.contains("added as"), "the third time adds nothing");

    for _ in 0..2 {
        must(library.tools(), "download --all --to out");
    }
    let entries = fs::read_dir(library.path("out/Harbour")).expect("the folder is there");
    let mut names: Vec<_> = entries.flatten().map(|entry| entry.file_name()).collect();
    names.sort();
    let expected = [
        "Harbour-poster.png",
        "Harbour.en.vtt",
        "Harbour.fr.vtt",
        "Harbour.mp4",
        "Harbour.pt-BR.forced.vtt",
    ];
    assert_eq!(names, expected);
    assert_eq!(
        library.read("out/Harbour/Harbour-poster.png"),
        library.read("in/Harbour/poster.png")
    );

    // A backup keeps the region and the flags too.
    let before = library.tracks("Harbour", "subtitle");
    must(library.tools(), "backup create backup");
    must(library.tools(), "video purge Harbour --yes");
    must(library.tools(), "backup restore backup Harbour");
    assert_eq!(library.tracks("Harbour", "subtitle"), before);
}

#[test]
fn previews_are_skipped_and_each_linked_folder_is_read_once() {
    let library = Library::start();
    for name in [
        "in/card/GX01.MP4",
        "in/card/GL01.LRV",
        "in/card/DJI.LRF",
        "disk/Linked.mp4",
        "disk/Other.mp4",
        "Outside.mp4",
    ] {
        library.clip(name);
    }
    for (link, target) in [
        ("a", "../disk"),
        ("b", "../disk"),
        ("c", "card"),
        ("gone", "../gone"),
        ("Single.mp4", "../disk/Linked.mp4"),
        ("up", ".."),
    ] {
        symlink(target, library.path(&format!("in/{link}"))).expect("the link is made");
    }

    // The previews belong to no video, so they may be the only recordings.
    let output = vsctl(library.tools(), "upload -r in").exits(9);
    output.says(&[
        "skipped in/a/Linked.mp4:",
        "skipped in/b:",
        "skipped in/c:",
        "skipped in/gone:",
        "skipped in/up:",
    ]);
    let videos = library.tools().ls(&["--sort", "title"]);
    assert_eq!(column(&videos, "title"), json!(["GX01", "Other", "Single"]));
    assert_eq!(column(&videos, "tags"), json!([{"folder": "card"}, {"folder": "a"}, {}]));
}

#[test]
fn videos_with_one_title_are_downloaded_with_their_own_subtitles() {
    let library = Library::start();
    for (name, extension) in [("old", "mp4"), ("new", "m4v")] {
        library.clip(&format!("{name}.{extension}"));
        library.write(&format!("{name}.en.srt"), subrip(extension));
        let _ = library.upload(&[&format!("{name}.{extension}"), "--title", "Heat"]);
    }

    let rows = library.tools().items(&["download", "--all", "--to", "out"]);
    assert_eq!(rows.len(), 2);
    for row in rows {
        let path = row["path"].as_str().expect("the path is text");
        let (stem, extension) = path.rsplit_once('.').expect("it has an extension");
        let subtitles = library.read(&format!("{stem}.en.vtt"));
        assert!(subtitles.ends_with(format!("{extension}\n").as_bytes()), "{row}");
    }

    // The subtitles of a video that is left out on purpose are no orphans.
    let plan = library.upload(&["-r", "out", "--exclude", "*.m4v", "--dry-run"]);
    assert!(!plan.err.contains("does not match any video"), "{plan}");
}
