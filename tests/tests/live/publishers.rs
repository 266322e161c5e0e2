//! Who may send, and what.

use std::net::{TcpListener, TcpStream};

use vs_tests::{
    Node,
    claim::free_port,
    http,
    line::{must, vsctl},
    wait::wait_for,
};

use super::stream::{AS_IT_IS, Stream, keep_sending, send};

#[test]
fn wrong_keys_wrong_codecs_and_a_second_publisher_are_told_why_not() {
    let node = Node::start(&[]);
    let stream = Stream::create(node.tools(), "Wedding");

    send(&stream.rtmp_url.replace(&stream.key, "guess"), AS_IT_IS)
        .exits_nonzero()
        .says(&["the stream key is wrong"]);
    let whip = |key: &str| {
        http::ask(node.addr(), "POST", &format!("/whip/{key}"), &[], b"no offer")
            .expect("it answers")
            .status
    };
    assert_eq!([whip("guess"), whip(&stream.key)], [401, 400]);
    let _ = send(&stream.rtmp_url, "-t 1 -c:v flv1 -an");
    stream.await_trouble("unsupported video codec");

    let mut first = keep_sending(&stream.rtmp_url);
    stream.await_recorded_ms(1);
    send(&stream.rtmp_url, AS_IT_IS).exits_nonzero().says(&["already has a publisher"]);
    assert!(first.is_alive());

    let rotated = Stream::printed_by(node.tools(), "live rotate-key Wedding");
    assert_ne!(first.wait().code, 0);
    send(&stream.rtmp_url, AS_IT_IS).exits_nonzero().says(&["the stream key is wrong"]);
    send(&rotated.rtmp_url, AS_IT_IS).ok();
    stream.until("the second take", |row| row["takes"] == 2);
}

#[test]
fn a_taken_port_is_reported_and_opened_once_it_is_free() {
    let port = free_port();
    let node = Node::start(&[&format!("live.rtmp_port={port}")]);
    let tools = node.tools();
    let (host, _) = node.addr().split_once(':').expect("it has a port");
    let other_program = TcpListener::bind((host, port)).expect("the port is free");

    vsctl(tools, "live create Wedding").ok().says(&["cannot listen", "live.rtmp_port"]);
    vsctl(tools, "doctor").ok().says(&["live.rtmp_port"]);
    must(tools, "ls");

    drop(other_program);
    wait_for("the port", || TcpStream::connect((host, port)).ok());
}
