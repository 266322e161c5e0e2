//! Footage in `vsplay`, read from the screen of a real terminal.

use std::fs;

use vs_tests::{Node, Tools, http, screen::Screen};

use super::clips::draw;
use crate::browsing::household::{id_of, upload};

/// Each frame is brighter than the one before by so much.
const BRIGHTER_BY: u32 = 4;

/// The number of the frame that a picture shows.
fn frame_in(tools: &Tools, picture: &str) -> u32 {
    let read = format!("ffmpeg -v error -i {picture} -vf scale=1:1,format=gray -f rawvideo -");
    let brightness = u32::from(tools.shell(&read).ok().stdout[0]);
    (brightness + BRIGHTER_BY / 2) / BRIGHTER_BY
}

fn write_counter(tools: &Tools) {
    let filters = format!("color=s=64x36:r=50:d=20,format=gray,geq='mod(N,50)*{BRIGHTER_BY}'");
    draw(tools, "Counter.mp4", &filters, &["-crf", "4", "-g", "30", "-bf", "3"]);
}

#[test]
fn a_paused_video_steps_by_frames_and_the_still_is_that_frame() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_counter(tools);
    upload(tools, &[]);

    let screen = Screen::open(tools, 100, 30, "vsplay Counter --audio off --speed 0.25");
    screen.shows(&["PLAYING"]);
    screen.press(&["Space", "Home"]);
    screen.shows(&["PAUSED", "00:00:00.000"]);
    screen.press(&["...", ",", "S"]);

    let name = format!("vsplay-{:.8}-00-00-00.040.png", id_of(tools, "Counter"));
    screen.shows(&["00:00:00.040", &format!("saved {name}")]);
    assert_eq!(frame_in(tools, &name), 2);

    screen.press(&["S"]);
    screen.shows(&["exists already"]);
}

#[test]
fn the_gateway_has_the_frame_of_any_millisecond() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_counter(tools);
    upload(tools, &[]);

    let id = id_of(tools, "Counter");
    for (at_ms, frame) in
        [(0, 0), (19, 0), (20, 1), (599, 29), (600, 30), (10_980, 49), (u64::MAX, 49)]
    {
        for file in ["frame.png", "frame.jpg"] {
            let answer = http::get(node.addr(), &format!("/videos/{id}/{file}?at_ms={at_ms}"));
            fs::write(tools.home().join(file), answer.expect("it answers").body).expect("written");
            assert_eq!(frame_in(tools, file), frame, "{file} at {at_ms} ms");
        }
    }
}

#[test]
fn the_first_screen_lists_clips_with_the_filmstrip_and_the_details_of_one() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_counter(tools);
    upload(tools, &["Card/C0001.mp4", "Card/C0002.mp4", "Card/C0003.mp4", "Card/C0004.mp4"]);

    let screen = Screen::open(tools, 80, 24, "env -u NO_COLOR vsplay --color always");
    screen.shows(&["Clips by date", "C0001", "C0004"]);
    screen.press(&["counter"]);
    screen.shows(&["0:02", "0:07", "0:12", "0:17", "h264 · 50 fps"]);
}
