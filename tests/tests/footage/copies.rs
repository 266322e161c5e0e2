//! `vsctl duplicates`.

use std::{fs, path::Path};

use nix::sys::signal::Signal;
use serde_json::{Value, json};
use vs_tests::{
    Cluster, Node, Tools, files_below,
    line::{must, vsctl},
    program,
    secured::{Library, typing},
    wait::wait_for,
};

use super::clips::{draw, make};
use crate::browsing::household::{id_of, upload, write};

/// Draws twelve seconds of colours that move. Another seed is another recording.
fn record(tools: &Tools, name: &str, seed: u32) -> String {
    let filters = format!(
        "nullsrc=s=8x6:r=2:d=12,geq=lum='255*mod(abs(sin(X*12.9+Y*78.2+N*37.7+{seed})*43758),1)':cb=128:cr=128,\
         scale=320:180:flags=bicubic,framerate=25:interp_start=0:interp_end=255:scene=100"
    );
    draw(tools, name, &filters, &["-crf", "18"]).display().to_string()
}

/// Each listed video as `[group, title, relation]`, once all are fingerprinted.
#[track_caller]
fn listed(tools: &Tools) -> Vec<Value> {
    let row = |it: &Value| json!([it["group"], it["title"], it["relation"]]);
    let mut rows = Vec::from_iter(tools.items(&["duplicates", "--wait"]).iter().map(row));
    rows.sort_by_key(Value::to_string);
    rows
}

fn fingerprint_files(data_dir: &Path) -> Vec<Vec<u8>> {
    let folders = ["fingerprints", "fingerprint-samples"].map(|name| data_dir.join(name));
    let files = folders.iter().flat_map(|folder| files_below(folder));
    files.filter_map(|path| fs::read(path).ok()).collect()
}

#[test]
fn copies_are_grouped_under_the_best_and_later_uploads_follow() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let original = record(tools, "Original.mp4", 1);
    record(tools, "Other.mp4", 2);
    make(tools, "Small.mp4", &["-i", &original, "-vf", "scale=160:90", "-crf", "28"]);
    make(tools, "Part.mp4", &["-ss", "3", "-t", "6", "-i", &original, "-vf", "scale=640:360"]);
    write(tools, "Part.en.srt", "1\n00:00:01,000 --> 00:00:02,000\nHello\n");
    upload(tools, &[]);

    let mut group = vec![
        json!([1, "Original", "best"]),
        json!([1, "Part", "cut"]),
        json!([1, "Small", "scaled"]),
    ];
    assert_eq!(listed(tools), group);
    vsctl(tools, "duplicates").ok().says(&["cut at 0:03", "Part.en.srt", "more pixels", "1 group"]);
    vsctl(tools, "duplicates").ok().says(&["scaled, may differ", "pictures may differ"]);

    // Bare ids get piped into `rm`, and no other video has the bytes of either copy.
    assert_eq!(vsctl(tools, "duplicates -q").ok().out(), "");
    assert_eq!(tools.ls(&[]).len(), 4, "nothing was deleted");

    node.stop(Signal::SIGTERM);
    node.restart();
    make(tools, "Worse.mp4", &["-i", &original, "-crf", "32"]);
    upload(tools, &[]);
    group.push(json!([1, "Worse", "encoded"]));
    assert_eq!(listed(tools), group);

    must(tools, "rm Original Worse Small --yes");
    assert_eq!(listed(tools), [Value::Null; 0]);
}

#[test]
fn a_copy_in_another_container_is_remuxed_although_its_times_are_shifted_and_rounded() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let silent = record(tools, "Silent.mp4", 1);
    let ntsc = ["-i", &silent, "-f", "lavfi", "-i", "sine=d=12", "-vf", "framerate=30000/1001"];
    let camera = make(tools, "Camera.mp4", &ntsc).display().to_string();
    let _ = tools.upload(Path::new(&camera), &[]);
    let _ = tools.upload(&make(tools, "Remuxed.mkv", &["-i", &camera, "-c", "copy"]), &[]);

    let relations = Vec::from_iter(listed(tools).into_iter().map(|row| row[2].clone()));
    assert!(relations.contains(&json!("remuxed")), "{relations:?}");
}

#[test]
fn a_group_has_only_what_the_caller_sees() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let original = record(admin, "Original.mp4", 1);
    let _ = admin.upload(Path::new(&original), &["--private"]);
    for (name, size) in [("Large.mp4", "scale=240:136"), ("Small.mp4", "scale=160:90")] {
        let _ = admin.upload(&make(admin, name, &["-i", &original, "-vf", size]), &[]);
    }
    assert_eq!(listed(admin).len(), 3);

    let ben = library.add_user("ben", "viewer");
    assert_eq!(listed(&ben), [json!([1, "Large", "best"]), json!([1, "Small", "scaled"])]);
}

#[test]
fn a_copy_with_a_narration_is_not_offered_for_deletion() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let silent = record(tools, "Silent.mp4", 1);
    for (name, audio) in [("Music.mp4", "sine=440:d=12"), ("Narrated.mp4", "sine=880:d=12")] {
        make(tools, name, &["-i", &silent, "-f", "lavfi", "-i", audio, "-c:v", "copy"]);
    }

    // Without their originals, these videos consist of their tracks alone.
    for name in ["Music", "Narrated", "Silent"] {
        must(tools, &format!("upload videos/{name}.mp4 --keep-original=false"));
    }

    assert_eq!(listed(tools).len(), 3);
    assert_eq!(vsctl(tools, "duplicates -q").ok().out().trim(), id_of(tools, "Silent"));
}

#[test]
fn a_larger_file_alone_is_not_the_best() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let original = record(tools, "Party.mp4", 1);
    let larger = make(tools, "Converted.mp4", &["-i", &original, "-crf", "10"]);
    let size = |path: &Path| fs::metadata(path).expect("it is written").len();
    assert!(size(&larger) > size(Path::new(&original)));
    upload(tools, &[]);

    assert_eq!(listed(tools), [json!([1, "Converted", "encoded"]), json!([1, "Party", "best"])]);
}

#[test]
fn purging_all_that_is_offered_for_deletion_loses_nothing() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let original = record(tools, "card/C0001.mp4", 1);
    write(tools, "card/notes.txt", "Day one");
    let tagged = ["-i", &original, "-c", "copy", "-metadata", "comment=Her last speech"];
    make(tools, "Tagged.mp4", &tagged);
    make(tools, "Grey.mp4", &["-i", &original, "-vf", "hue=s=0,scale=640:360"]);
    make(tools, "Small.mp4", &["-i", &original, "-vf", "scale=160:90"]);

    // The oldest video of the card's file is not the one that the card needs.
    let again = "upload videos/card/C0001.mp4 --on-duplicate new";
    must(tools, "upload videos/card/C0001.mp4 videos/Tagged.mp4 videos/Grey.mp4 videos/Small.mp4");
    must(tools, "upload -r videos/card --all-files --folder Trip --on-duplicate new");
    must(tools, &format!("{again} --title Grandma"));
    must(tools, "clip Grandma --from 1 --to 9 --title Landing");
    must(tools, again);
    let repeated = id_of(tools, "@last");

    assert_eq!(listed(tools).len(), 8);
    assert_eq!(vsctl(tools, "duplicates -q").ok().out().trim(), repeated);

    // The copies that remain are the last ones, so their removal is not suggested.
    let removed = typing(tools, &["rm", "-"], &repeated).ok();
    assert!(!removed.err.contains("vsctl rm"), "{}", removed.err);
    must(tools, &format!("purge {repeated} --yes"));
    assert_eq!(vsctl(tools, "duplicates -q").ok().out(), "");
    must(tools, "verify videos --copies 1");
    must(tools, "download --folder Trip --to back --as-uploaded");
    let returned = files_below(&tools.home().join("back"));
    let returned =
        Vec::from_iter(returned.iter().map(|path| fs::read(path).expect("it is readable")));
    assert!(returned.contains(&fs::read(&original).expect("it is written")));
    assert!(returned.contains(&b"Day one".to_vec()));
}

#[test]
fn a_video_without_an_original_does_not_replace_the_file() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let original = record(tools, "Camera.mp4", 1);
    make(tools, "Tracks.mp4", &["-i", &original, "-c", "copy", "-metadata", "comment=Copied"]);
    must(tools, "upload videos/Tracks.mp4 --keep-original=false");
    must(tools, "upload videos/Camera.mp4");

    assert_eq!(listed(tools), [json!([1, "Camera", "best"]), json!([1, "Tracks", "remuxed"])]);
    assert_eq!(vsctl(tools, "duplicates -q").ok().out().trim(), id_of(tools, "Tracks"));
}

#[test]
fn the_only_copy_of_another_account_is_not_offered_for_deletion() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let original = record(admin, "Original.mp4", 1);
    let _ = admin.upload(Path::new(&original), &["--private"]);
    let _ = library.add_user("ana", "uploader").upload(Path::new(&original), &["--private"]);

    assert_eq!(
        listed(admin),
        [json!([1, "Original", "best"]), json!([1, "Original", "identical"])]
    );
    assert_eq!(vsctl(admin, "duplicates -q").ok().out(), "");
}

#[test]
fn fingerprints_are_encrypted_and_go_with_a_trim_or_a_purge() {
    let plain = Node::start(&[]);
    let key = plain.work_dir().join("key");
    program::run(program::bare(program::path("vsd")).arg("new-key").arg(&key)).ok();
    let encrypted = Node::start(&[&format!("storage.key_file={}", key.display())]);

    let original = record(plain.tools(), "Original.mp4", 1);
    for node in [&plain, &encrypted] {
        let _ = node.tools().upload(Path::new(&original), &[]);
        listed(node.tools());
    }
    let whole = fingerprint_files(&plain.data_dir());
    let sealed = fingerprint_files(&encrypted.data_dir()).concat();
    assert!(!whole.is_empty() && !sealed.is_empty());
    for file in &whole {
        let middle = &file[file.len() / 2..][..16];
        assert!(!sealed.windows(middle.len()).any(|bytes| bytes == middle));
    }

    // The trash keeps the whole video, and so its fingerprint.
    let tools = plain.tools();
    must(tools, "clip Original --to 6 --replace --yes");
    let uncut = vsctl(tools, "trash -q").ok().out();
    must(tools, &format!("purge {} --yes", uncut.trim()));
    wait_for("only the fingerprint of what is left", || {
        let left = fingerprint_files(&plain.data_dir());
        (!left.is_empty() && left.iter().all(|file| !whole.contains(file))).then_some(())
    });

    must(tools, "purge Original --yes");
    wait_for("no fingerprint", || fingerprint_files(&plain.data_dir()).is_empty().then_some(()));
}

#[test]
fn each_node_lists_what_one_has_fingerprinted() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = &cluster.tools(2).clone();
    let original = record(tools, "Original.mp4", 1);
    make(tools, "Small.mp4", &["-i", &original, "-vf", "scale=160:90"]);
    upload(tools, &[]);

    assert_eq!(listed(tools).len(), 2);
    assert_eq!(listed(cluster.tools(1)), listed(tools));

    // Without the fingerprints, "no duplicates" would be a guess.
    cluster.kill(0);
    let _ = cluster.await_leader_among(&[1, 2]);
    vsctl(tools, "duplicates").exits_nonzero().says(&["cannot reach n1"]);
}
