//! Watching over HLS and in a terminal. WebRTC is tested with a browser.

use std::{io::Write, net::TcpStream};

use nix::sys::signal::Signal;
use vs_tests::{
    Node, http,
    line::{must, vsctl},
    media::{Clip, ffmpeg::streams},
    program,
    screen::Screen,
};

use super::stream::{AS_IT_IS, SEGMENT_FRAMES, Stream, decoded, keep_sending, publisher, send};

#[test]
fn parts_come_as_they_are_made_beside_a_viewer_who_reads_nothing() {
    let node = Node::start(&[]);
    let stream = Stream::create(node.tools(), "Wedding");
    let master = || {
        http::get(node.addr(), &format!("/videos/{}/master.m3u8", stream.id)).expect("it answers")
    };
    assert_eq!(master().status, 404);

    let _publisher = keep_sending(&stream.rtmp_url);
    let hls = stream.hls(node.addr(), "source");
    assert!(hls.playlist().contains("CAN-BLOCK-RELOAD=YES"));
    assert!(master().text().contains("RESOLUTION=640x360"));

    let path = format!("/videos/{}/master.m3u8", stream.id);
    let for_apple =
        http::ask(node.addr(), "GET", &path, &[("user-agent", "AppleCoreMedia/1")], &[]);
    let for_apple = for_apple.expect("it answers").text();
    let (_, playlist) = for_apple.trim_end().rsplit_once('/').expect("it names a playlist");
    assert!(!hls.get(playlist).text().contains("PART"), "{for_apple}");

    // That is far more than the buffers of a connection hold.
    let request = format!("GET {}/0.m4s HTTP/1.1\r\nhost: {}\r\n\r\n", hls.folder, node.addr());
    let mut slow = TcpStream::connect(node.addr()).expect("it listens");
    slow.write_all(request.repeat(200).as_bytes()).expect("it is sent");

    assert_eq!(&hls.get(&hls.named_by("#EXT-X-PRELOAD-HINT")).body[4..8], b"moof");
    let current = hls.current_segment();
    assert_eq!(decoded(&hls.download(current..current + 2), "video"), 2 * SEGMENT_FRAMES);

    stream.end();
    assert!(
        hls.get(&format!("index.m3u8?_HLS_msn={}", current + 1_000))
            .text()
            .ends_with("#EXT-X-ENDLIST\n")
    );
}

#[test]
fn a_lower_quality_is_made_when_it_is_asked_for() {
    let node = Node::start(&[]);
    let stream = Stream::create(node.tools(), "Wedding");
    let large = "-r 6 -g 12 -s 960x540 -c:v libx264 -preset ultrafast -c:a copy";
    let _publisher = program::start(
        &mut publisher("ffmpeg", "-re -stream_loop -1", Clip::Tiny, large, &stream.rtmp_url),
        None,
    );
    stream.await_recorded_ms(1);
    assert!(node.children().is_empty());

    let low = stream.hls(node.addr(), "low");
    let current = low.current_segment();
    let watched = low.download(current - 1..current);
    assert_eq!(streams(&watched)[0]["height"], 360);
    assert!(decoded(&watched, "video") >= 9);
}

#[test]
fn vsplay_lists_a_stream_and_follows_it_through_a_pause_with_its_chat() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let stream = Stream::create(tools, "Wedding");
    send(&stream.rtmp_url, "-t 4 -c copy").ok();
    stream.await_recorded_ms(3_900);
    Screen::open(tools, 80, 24, "vsplay").shows(&["Live now", "Wedding"]);

    let screen = Screen::open(tools, 120, 30, "vsplay Wedding --audio off --speed 4");
    must(tools, "chat post Wedding Congratulations --name Oma");
    screen.shows(&["RECONNECTING", "1 viewer", "Oma", "Congratulations"]);
    screen.press(&["t", "quite so", "Enter"]);
    screen.shows(&["quite so", "t write"]);
    Screen::open(tools, 120, 30, "vsctl top").shows(&["Wedding"]);

    send(&stream.rtmp_url, AS_IT_IS).ok();
    screen.shows(&["0:16"]);
    stream.end();
    screen.shows(&["exit 0"]);

    // A message is sent even if the viewer quits right after it.
    let screen = Screen::open(tools, 120, 30, "vsplay Wedding --audio off --no-resume --speed 0.5");
    screen.shows(&["t write"]);
    screen.press(&["t", "farewell", "Enter", "q"]);
    screen.shows(&["exit 0"]);
    vsctl(tools, "chat ls Wedding").ok().says(&["farewell"]);

    // If it cannot be sent, the viewer is told so.
    let screen = Screen::open(tools, 120, 30, "vsplay Wedding --audio off --no-resume --speed 0.5");
    screen.shows(&["t write"]);
    node.signal(Signal::SIGSTOP);
    screen.press(&["t", "unheard", "Enter", "q"]);
    screen.shows(&["note: ", "your message", "exit 0"]);
    node.signal(Signal::SIGCONT);
}
