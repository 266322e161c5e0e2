//! A repeated upload of a folder skips the files that are unchanged and that the library still has.

use std::{
    fs::{self, File},
    os::unix::fs::FileExt,
    path::PathBuf,
    thread::sleep,
    time::Duration,
};

use serde_json::Value;
use vs_tests::{
    Node,
    media::{Clip, numbered},
    sha256,
};

/// Longer than a file must be unchanged before its hash is remembered.
const SETTLING_TIME: Duration = Duration::from_millis(50);

struct UploadedFolder {
    node: Node,
    folder: PathBuf,
    files: Vec<PathBuf>,
    /// What the first upload has printed.
    first: Vec<Value>,
}

impl UploadedFolder {
    fn with_clips(count: u64) -> Self {
        let node = Node::start(&[]);
        let folder = node.work_dir().join("clips");
        fs::create_dir_all(&folder).expect("it is made");
        let files = Vec::from_iter((1..=count).map(|it| numbered(Clip::Tiny, it, &folder)));
        sleep(SETTLING_TIME);

        let mut uploaded = Self { node, folder, files, first: Vec::new() };
        uploaded.first = uploaded.upload(&[]);
        uploaded
    }

    fn upload(&self, flags: &[&str]) -> Vec<Value> {
        let args = ["upload", "-o", "jsonl", "-r", self.folder.to_str().expect("it is text")];
        self.node.tools().vsctl(&[&args, flags].concat()).ok().json_lines()
    }

    /// Uploads the folder again, and returns how many sessions that has opened.
    fn sessions_of_upload(&self, flags: &[&str]) -> usize {
        let count = || self.node.tools().sessions(&["--all"]).len();
        let before = count();
        self.upload(flags);
        count() - before
    }

    fn id(&self, index: usize) -> &str {
        self.first[index]["video_id"].as_str().expect("it has become a video")
    }
}

#[test]
fn unchanged_files_are_reported_as_duplicates_without_an_upload_for_each() {
    let uploaded = UploadedFolder::with_clips(4);
    let tools = uploaded.node.tools();
    let other = tools.upload(&numbered(Clip::Tiny, 9, &uploaded.node.work_dir()), &[]);
    assert_eq!(tools.show("@last")["id"], other.id);

    assert_eq!(uploaded.sessions_of_upload(&[]), 1, "only the one that sets @last");
    assert_eq!(tools.show("@last")["id"], uploaded.id(3));
    assert_eq!(uploaded.sessions_of_upload(&["--verify"]), 4);

    let skipped = uploaded.upload(&[]);
    let read_again = uploaded.upload(&["--no-resume"]);
    for key in ["path", "status", "video_id", "sha256", "size_bytes", "warnings", "notices"] {
        let column = |rows: &[Value]| Vec::from_iter(rows.iter().map(|row| row.get(key).cloned()));
        assert_eq!(column(&skipped), column(&read_again), "{key}");
    }
}

#[test]
fn a_file_that_has_changed_is_uploaded_even_with_its_old_size_and_date() {
    let uploaded = UploadedFolder::with_clips(2);
    let file = File::options().write(true).open(&uploaded.files[0]).expect("it opens");
    let before = file.metadata().expect("it exists");
    file.write_all_at(b"x", before.len() - 1).expect("it is written");
    file.set_modified(before.modified().expect("it has a date")).expect("it is set");

    let rows = uploaded.upload(&[]);
    assert_eq!(rows[0]["sha256"], sha256(&uploaded.files[0]));
    assert_ne!(rows[0]["video_id"], uploaded.id(0));
    assert_eq!(uploaded.node.tools().ls(&[]).len(), 3);
}

#[test]
fn a_known_file_gets_its_new_subtitles() {
    let uploaded = UploadedFolder::with_clips(2);
    let subtitles = uploaded.files[0].with_extension("de.srt");
    fs::write(subtitles, "1\n00:00:00,000 --> 00:00:00,500\nHallo\n").expect("it is written");

    uploaded.upload(&[]);
    let tracks = uploaded.node.tools().show(uploaded.id(0))["tracks"].to_string();
    assert!(tracks.contains("subtitle"), "{tracks}");
}

#[test]
fn the_library_still_decides_about_removed_and_hidden_videos() {
    let uploaded = UploadedFolder::with_clips(3);
    let tools = uploaded.node.tools();
    tools.vsctl(&["rm", uploaded.id(0)]).ok();
    tools.vsctl(&["purge", "--yes", uploaded.id(1)]).ok();

    let rows = uploaded.upload(&[]);
    let is_private =
        |row: &Value| tools.show(row["video_id"].as_str().expect("an id"))["private"] == true;
    assert_eq!(Vec::from_iter(rows.iter().map(is_private)), [true, true, false]);
    assert_eq!(tools.ls(&[]).len(), 3);

    uploaded.upload(&["--private"]);
    assert!(is_private(&rows[2]));
}

#[test]
fn a_known_file_repairs_a_video_whose_chunks_are_lost() {
    let mut uploaded = UploadedFolder::with_clips(2);
    uploaded.node.kill();
    uploaded.node.delete_chunks();
    uploaded.node.restart();

    uploaded.upload(&[]);
    let copy = uploaded.node.work_dir().join("copy");
    assert_eq!(uploaded.node.tools().download(uploaded.id(0), &copy), sha256(&uploaded.files[0]));
}
