//! The embedded engine, and search in `vsplay`.

use std::fs;

use nix::sys::signal::Signal;
use vs_tests::{
    Node,
    claim::free_port,
    line::{must, vsctl},
    screen::Screen,
    wait::wait_for,
};

use super::{
    cases,
    shelf::{await_titles, found, write_with_cues},
};
use crate::browsing::household::upload;

fn node_with_one_video() -> Node {
    let node = Node::start(&[]);
    write_with_cues(node.tools(), "Wedding", &["Hello", "Cake for all", "Music", "More cake"]);
    upload(node.tools(), &[]);
    await_titles(node.tools(), "cake", &["Wedding"]);
    node
}

#[test]
fn matches_are_ranked_and_follow_changes() {
    cases::search_and_change(&Node::start(&[]));
}

#[test]
fn hidden_videos_leave_no_trace() {
    cases::hidden_videos_leave_no_trace(&[]);
}

#[test]
fn a_missing_or_damaged_index_is_built_again() {
    let mut node = node_with_one_video();
    let file = node.data_dir().join("search/live/index.db");
    let builds = |node: &Node| node.log().matches("built the search index").count();

    node.kill();
    node.restart();
    assert_eq!(found(node.tools(), "cake"), ["Wedding"]);
    assert_eq!(builds(&node), 1, "a crash needs no new index");

    fs::remove_dir_all(node.data_dir().join("search")).expect("it is there");
    assert_eq!(found(node.tools(), "weding"), ["Wedding"]);
    await_titles(node.tools(), "cake", &["Wedding"]);

    let cut_off = format!("truncate --size 0 {}*", file.display());
    let _ = node.tools().shell(&cut_off).ok();
    must(node.tools(), "video edit Wedding --description Fête");
    await_titles(node.tools(), "fete", &["Wedding"]);
    must(node.tools(), "search-index rebuild --wait");
    let builds_before = builds(&node);

    // The checkpoint is in the first half, so only a search meets the damage.
    node.stop(Signal::SIGTERM);
    let mut bytes = fs::read(&file).expect("it is there");
    let half = bytes.len() / 2;
    bytes[half..].fill(0x55);
    fs::write(&file, bytes).expect("it is written");
    node.restart();
    assert_eq!(found(node.tools(), "weding"), ["Wedding"]);
    await_titles(node.tools(), "cake", &["Wedding"]);
    wait_for("the new build to be logged", || (builds(&node) > builds_before).then_some(()));
}

#[test]
fn with_encryption_doctor_warns_until_subtitles_are_left_out() {
    let mut node = node_with_one_video();
    let key = node.work_dir().join("vsd.key").display().to_string();
    let _ = node.tools().shell(&format!("vsd new-key {key}")).ok();
    let advice = "search.subtitles = false";

    for (setting, is_warned) in
        [(&*format!("storage.key_file={key}"), true), ("search.subtitles=false", false)]
    {
        node.stop(Signal::SIGTERM);
        node.add_setting(setting);
        node.restart();
        assert_eq!(vsctl(node.tools(), "doctor -o json").out().contains(advice), is_warned);
    }

    // While the new index is built, nothing is found either, and its files are being moved.
    let state = || node.tools().items(&["search-index", "status"])[0]["state"].clone();
    wait_for("the new index", || (state() == "ready").then_some(()));
    await_titles(node.tools(), "cake", &[]);
    let index = node.data_dir().join("search").display().to_string();
    assert_eq!(node.tools().shell(&format!("grep -ri usic {index}")).code, 1);
}

#[test]
fn without_its_outside_engine_search_finds_titles_and_says_so() {
    let node = Node::start(&[&format!("search.url=http://127.0.0.1:{}", free_port())]);
    let tools = node.tools();
    upload(tools, &["Nosferatu.mp4"]);

    vsctl(tools, "search nosferato").ok().says(&["Nosferatu", "the search engine is unavailable"]);
    assert_eq!(tools.items(&["search-index", "status"])[0]["state"], "failing");
    must(tools, "search-index rebuild");
}

#[test]
fn enter_plays_from_the_marked_moment() {
    let node = node_with_one_video();
    let screen = Screen::open(node.tools(), 80, 24, "vsplay --audio off --speed 0.25");
    screen.shows(&["Wedding"]);

    screen.press(&["cake"]);
    screen.shows(&["0:03 Cake for all"]);
    screen.press(&["C-n"]);
    screen.shows(&["0:07 More cake"]);
    screen.press(&["Enter"]);
    let playing = screen.shows(&["PLAYING", " / 00:00:12"]);
    assert!((7..=12).any(|second| playing.contains(&format!("00:00:{second:02} /"))), "{playing}");
}
