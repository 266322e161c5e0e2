//! The library in `vsplay`, read from the screen of a real terminal.

use std::fs;

use serde_json::json;
use vs_tests::{Node, http, line::must, screen::Screen, wait::wait_for};

use super::household::{SUBTITLES, id_of, titles, upload, write};

const VIDEOS: [&str; 4] = [
    "Bunny Tales/Season 1/S01E01.mp4",
    "Bunny Tales/Season 1/S01E02.mp4",
    "Bunny Tales/Season 1/S01E10.mp4",
    "Films/Bunny Hill.mp4",
];
const VSPLAY: &str = "vsplay --audio off";
/// At a quarter of the speed, a busy machine misses nothing that is shown.
const SLOWLY: &str = "--speed 0.25";

#[test]
fn a_video_is_found_played_and_changed_without_an_id() {
    let node = Node::start(&[]);
    let tools = node.tools();
    upload(tools, &VIDEOS);

    // An earlier release has left this position in a file.
    let positions = tools.home().join("state/v-stack/positions");
    fs::create_dir_all(&positions).expect("the folder is made");
    fs::write(positions.join(id_of(tools, "S01E02")), "7000").expect("the file is written");

    let screen = Screen::open(tools, 80, 24, &format!("{VSPLAY} {SLOWLY}"));
    screen.shows(&["Series", "3 episodes", "Films/", "Recently added"]);
    wait_for("the position", || (tools.show("S01E02")["position_ms"] == 7000).then_some(()));

    // Enter comes before the matches do, and must still mean the first of them.
    screen.press(&["tales 10", "Enter"]);
    screen.shows(&["Bunny Tales S01E10", "3 of 3"]);
    screen.press(&["q"]);
    screen.shows(&["Search: tales 10"]);

    screen.press(&[
        "/bnyhl no",
        "C-w",
        "C-k",
        "y",
        "C-t",
        "mood=calm",
        "Enter",
        "C-r",
        " é",
        "Enter",
    ]);
    screen.shows(&["✓ Bunny Hill é"]);
    let video = tools.show("Bunny Hill é");
    assert_eq!(json!([video["watched"], video["tags"]["mood"]]), json!([true, "calm"]));

    screen.press(&["C-s"]);
    screen.shows(&["http://", "/watch/"]);
    screen.press(&["C-x"]);
    screen.shows(&["to the trash"]);
    assert_eq!(titles(tools, &["--filter", "status=trashed"]), ["Bunny Hill é"]);
    screen.press(&["C-z", "C-z", "C-z", "C-z", "C-z"]);
    screen.shows(&["nothing to undo"]);
    let video = tools.show("Bunny Hill");
    assert_eq!(json!([video["watched"], video["tags"]]), json!([false, {"folder": "Films"}]));

    // The position of the second episode outlasts a mark that is undone.
    screen.press(&["C-u", "tales s01e0", "Tab", "Tab", "C-f", "C-u", "Old", "Enter"]);
    screen.shows(&["moved 2 videos to Old"]);
    assert_eq!(titles(tools, &["--folder", "Old"]).len(), 2);
    screen.press(&["C-k", "C-z", "C-z"]);
    screen.shows(&["undone: moved 2 videos"]);
    let episode = tools.show("S01E02");
    assert_eq!(
        json!([episode["position_ms"], episode["folder"]]),
        json!([7000, "Bunny Tales/Season 1"])
    );

    // No key tells the list of somebody else's change, and an undo leaves that alone.
    screen.press(&["C-u", "tales s01e01", "C-r", " mine", "Enter"]);
    screen.shows(&["renamed"]);
    must(tools, "video edit S01E01 --title Tales-S01E01-Pilot");
    screen.shows(&["Pilot"]);
    screen.press(&["C-z"]);
    screen.shows(&["cannot undo: Tales-S01E01-Pilot"]);

    screen.press(&["C-q"]);
    screen.shows(&["exit 0"]);
}

#[test]
fn words_play_the_next_episode_and_the_one_after_follows_in_the_same_language() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write(tools, "Bunny Tales/Season 1/S01E02.de.srt", SUBTITLES);
    write(tools, "Bunny Tales/Season 1/S01E10.de.srt", SUBTITLES.replace("Abend", "Morgen"));
    upload(tools, &VIDEOS);
    must(tools, "video watched S01E01");

    Screen::open(tools, 80, 24, "vsplay bunny").shows(&["Search: bunny", "Bunny Hill"]);
    assert_ne!(tools.vsplay(&["bunny", "tales", "--headless"]).code, 0, "scripts get no search");

    let screen = Screen::open(tools, 80, 24, &format!("{VSPLAY} bunny tales --start 6 {SLOWLY}"));
    screen.shows(&["S01E02", "2 of 3"]);
    screen.press(&["Space", "s"]);
    screen.shows(&["Guten Abend"]);
    screen.press(&["q"]);
    screen.shows(&["exit 0"]);
    assert_eq!(titles(tools, &["--list", "continue"]), ["Bunny Tales S01E02"]);
    assert_eq!(http::get(node.addr(), "/languages").expect("it answers").json()["subtitles"], "de");

    // Another machine has nothing but what the cluster knows.
    let other = tools.other_user("other");
    let screen = Screen::open(&other, 80, 24, &format!("{VSPLAY} bunny tales {SLOWLY}"));
    screen.shows(&["S01E02", "Guten Abend"]);
    screen.press(&["Right"]);
    screen.shows(&["S01E10", "3 of 3", "Guten Morgen"]);
    wait_for("the mark", || (tools.show("S01E02")["watched"] == true).then_some(()));
}

#[test]
fn a_look_at_a_match_keeps_the_position() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write(tools, "Bunny Tales/Season 1/S01E01.de.srt", SUBTITLES);
    upload(tools, &VIDEOS[..1]);
    let position = br#"{"position_ms": 9000}"#;
    let path = format!("/videos/{}/position", id_of(tools, "S01E01"));
    http::ask(node.addr(), "PUT", &path, &[], position).expect("it answers");
    wait_for("the index", || tools.items(&["search", "abend"]).pop());

    // At this speed, real watching would take 24 seconds.
    let screen = Screen::open(tools, 200, 50, &format!("{VSPLAY} {SLOWLY}"));
    screen.shows(&["Continue watching", "ctrl-g list"]);
    screen.press(&["abend", "Enter"]);
    screen.shows(&["1 of 1"]);
    screen.press(&["q"]);
    screen.shows(&["Search: abend"]);
    assert_eq!(tools.show("S01E01")["position_ms"], 9000);
}
