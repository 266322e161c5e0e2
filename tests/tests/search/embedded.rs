//! The embedded engine, and search in `vsplay`.

use nix::sys::signal::Signal;
use serde_json::json;
use vs_tests::{
    Node,
    claim::free_port,
    http,
    line::{must, vsctl},
    screen::Screen,
};

use super::{
    cases,
    shelf::{await_titles, fill, found, write_with_cues},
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
fn uploads_are_found_with_vsctl_and_over_http() {
    let node = Node::start(&[]);
    let tools = node.tools();
    fill(tools, |path| ["1974", "five", "S02E01", "Amélie"].iter().any(|end| path.ends_with(end)));

    cases::matches_have_moments_filters_and_pages(&node);
    cases::plain_lists_match_only_names(&node, ["cake", "weding", "amelie"]);

    // A chapter, a word that has to be decoded, and nothing at all.
    for (query, first) in [
        ("candles", json!(["Concert", 6_000])),
        ("AM%C3%89LIE", json!(["Amélie", null])),
        ("%2a", json!([null, null])),
    ] {
        let page =
            http::get(node.addr(), &format!("/search?q={query}")).expect("it answers").json();
        assert!(page["items"].is_array() && page["notice"].is_null(), "{query}: {page}");
        assert_eq!(json!([page["items"][0]["title"], page["items"][0]["start_ms"]]), first);
    }

    must(tools, "search-index rebuild --wait");
    assert_eq!(found(tools, "cake"), ["Grandpas Wedding 1974"]);
    assert_eq!(tools.items(&["search-index", "status"])[0]["videos"], 5);
}

#[test]
fn a_date_or_a_year_combines_with_a_spoken_word() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_with_cues(tools, "VID_20220810_101500", &["Hello", "Look, puffins"]);
    write_with_cues(tools, "VID_20230810_101500", &["Puffins again"]);
    upload(tools, &[]);
    await_titles(tools, "again", &["VID_20230810_101500"]);

    for words in ["puffins aug 2022", "puffins 2022"] {
        await_titles(tools, words, &["VID_20220810_101500"]);
        assert_eq!(tools.items(&["search", words])[0]["start_ms"], 3_000, "{words}");
    }
}

#[test]
fn hidden_videos_leave_no_trace() {
    cases::hidden_videos_leave_no_trace(&[]);
}

#[test]
fn a_crash_needs_no_new_index() {
    let mut node = node_with_one_video();

    node.kill();
    node.restart();
    assert_eq!(found(node.tools(), "cake"), ["Wedding"]);
    assert_eq!(node.log().matches("built the search index").count(), 1);
}

#[test]
fn with_encryption_doctor_warns_until_subtitles_are_left_out() {
    let mut node = Node::start(&[]);
    let key = node.work_dir().join("vsd.key").display().to_string();
    node.tools().shell(&format!("vsd new-key {key}")).ok();
    let advice = "search.subtitles = false";

    for (setting, is_warned) in
        [(&*format!("storage.key_file={key}"), true), ("search.subtitles=false", false)]
    {
        node.stop(Signal::SIGTERM);
        node.add_setting(setting);
        node.restart();
        assert_eq!(vsctl(node.tools(), "doctor -o json").ok().out().contains(advice), is_warned);
    }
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
