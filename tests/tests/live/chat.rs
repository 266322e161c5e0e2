//! Messages beside streams and uploaded videos.

use serde_json::json;
use vs_tests::{
    Node, http,
    line::{must, vsctl},
    media::Clip,
    program::is_safe_text,
    wait::wait_for,
};

use super::stream::{AS_IT_IS, CLIP_FRAMES, Stream, decoded, send};
use crate::browsing::household::{column, titles};

#[test]
fn messages_stay_with_the_recording_in_search_and_in_a_backup() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let [stream, _] = ["Wedding", "Next-year"].map(|title| Stream::create(tools, title));
    send(&stream.rtmp_url, AS_IT_IS).ok();
    stream.await_recorded_ms(12_000);
    must(tools, "chat post Wedding Marzipan! --name Oma --at 5");
    must(tools, "chat post Wedding Bargains --name Seller");
    must(tools, "chat mute Wedding seller");
    stream.end();

    let found = |word| tools.items(&["search", word]).pop();
    wait_for("both to be found", || found("marzipan").and(found("bargains")));
    vsctl(tools, "search marzipan").ok().says(&["Wedding", "0:05"]);
    must(tools, "chat rm Wedding 2");
    wait_for("the deleted one to go", || found("bargains").is_none().then_some(()));

    let backup = node.work_dir().join("backup").display().to_string();
    must(tools, &format!("backup create {backup}"));
    let other = Node::start(&[]);
    let restored = other.tools();
    must(restored, &format!("backup restore {backup} --yes"));
    assert_eq!(titles(restored, &[]), ["Wedding"]);
    must(restored, "download Wedding");
    assert_eq!(decoded(&restored.home().join("Wedding.mp4"), "video"), CLIP_FRAMES);
    assert_eq!(restored.items(&["chat", "ls", "Wedding"]), tools.items(&["chat", "ls", "Wedding"]));
    vsctl(restored, "chat post Wedding Again --name Seller")
        .fails(4, "VS-E0401")
        .says(&["has muted you"]);
}

#[test]
fn comments_are_limited_in_length_and_rate_and_stay_text() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let id = tools.upload(&Clip::Short.path(), &[]).id;
    let post = |text: &str| {
        let body = json!({ "text": text }).to_string();
        http::ask(node.addr(), "POST", &format!("/videos/{id}/messages"), &[], body.as_bytes())
            .expect("it answers")
            .status
    };

    assert_eq!(
        ["two\nlines", " ", &"é".repeat(500), &"é".repeat(501)].map(post),
        [201, 400, 201, 400]
    );
    assert_eq!(column(&tools.items(&["chat", "ls", &id]), "text")[0], "two lines");
    for text in ["\x1b[2J", "left \u{202e}thgir"] {
        post(text);
    }
    assert!(is_safe_text(&tools.vsctl(&["chat", "ls", &id]).ok().out()));

    assert!((0..200).any(|_| post("again") == 429));
    must(tools, &format!("chat mode {id} off"));
    assert_eq!(post("and again"), 403);
}
