//! What the tests of this folder share.

use std::{collections::BTreeSet, fs};

use serde_json::Value;
use vs_tests::{
    Node, Tools,
    line::{must, text, vsctl},
    media::{Clip, ffmpeg::ffmpeg, numbered},
    storage::{Video, flip_bit},
    wait::{poll_slowly, wait_for_none},
};

pub(crate) fn store(tools: &Tools, number: u64) -> Video {
    Video::store(tools, &numbered(Clip::Tiny, number, tools.home()), &[])
}

/// Adds subtitles that say this word.
pub(crate) fn add_subtitles(tools: &Tools, id: &str, word: &str) {
    let text = format!("1\n00:00:00,200 --> 00:00:01,800\n{word}\n");
    fs::write(tools.home().join("added.en.srt"), text).expect("the file is written");
    must(tools, &format!("track add {id} added.en.srt"));
}

pub(super) fn add_poster(tools: &Tools, id: &str) {
    let poster = tools.home().join("poster.jpg").display().to_string();
    ffmpeg(&["-f", "lavfi", "-i", "smptebars=s=64x96", "-frames:v", "1", &poster]);
    must(tools, &format!("track add {id} poster.jpg"));
}

pub(super) fn tracks(tools: &Tools, id: &str, kind: &str) -> Vec<Value> {
    let mut tracks = tools.show(id)["tracks"].as_array().expect("tracks are a list").clone();
    tracks.retain(|track| track["kind"] == kind);
    tracks
}

/// The word of each subtitle track.
pub(crate) fn subtitle_words(tools: &Tools, id: &str) -> BTreeSet<String> {
    let word_of = |track: &Value| {
        let read = vsctl(tools, &format!("download {id} - --track {}", text(&track["name"])));
        read.ok().out().split_whitespace().last().expect("it has a word").to_owned()
    };
    tracks(tools, id, "subtitle").iter().map(word_of).collect()
}

pub(crate) fn words<const N: usize>(words: [&str; N]) -> BTreeSet<String> {
    words.map(str::to_owned).into()
}

/// Damages these tracks of a video on a single node, and waits until it is marked.
pub(crate) fn damage(node: &Node, id: &str, tracks: &[&str]) {
    let tools = node.tools();

    // Compaction may move a chunk just before its bit is flipped.
    wait_for_none(|| {
        let mut intact = tools.items(&["chunk", "ls", id]);
        intact
            .retain(|chunk| tracks.contains(&text(&chunk["track"])) && chunk["state"] == "stored");
        intact.iter().for_each(|chunk| drop(flip_bit(node, chunk)));
        vsctl(tools, "chunk verify --all");
        intact
    });
    poll_slowly("the mark of damage", || (tools.show(id)["status"] == "damaged").then_some(()));
}

/// One check of `vsctl doctor`.
#[track_caller]
pub(crate) fn doctor_check(tools: &Tools, name: &str) -> Value {
    let checks = vsctl(tools, "doctor -o jsonl").json_lines();
    let found = checks.iter().find(|check| check["check"] == name);
    found.unwrap_or_else(|| panic!("no check `{name}` in {checks:?}")).clone()
}
