//! Notifiers against ntfy and the SMTP server aiosmtpd: `make notifiers`.

use std::{fs, os::unix::fs::PermissionsExt};

use serde_json::Value;
use vs_tests::{
    Node, http,
    line::{must, text, vsctl},
    servers::OutsideServer,
    wait::poll_slowly,
};

use crate::{
    events::receiver::loopback_certificate,
    recovery::support::{damage, store},
};

const TITLE: &str = "Grüße <b> Bcc: eve@example.org";

/// Damages a video, and returns the message about it among the lines of JSON that `read` returns.
fn message_about_damage(node: &Node, read: impl Fn() -> Option<String>) -> Value {
    let video = store(node.tools(), 1);
    node.tools().vsctl(&["rename", &video.id, TITLE]).ok();
    damage(node, &video.id, &["v0"]);

    poll_slowly("the message", || {
        let lines = read()?;
        let mut messages = lines.lines().flat_map(serde_json::from_str::<Value>);
        messages
            .find(|message| message["title"].as_str().is_some_and(|title| title.contains(TITLE)))
    })
}

#[test]
#[ignore = "make notifiers"]
fn ntfy_shows_a_title_as_text() {
    let mut ntfy = OutsideServer::new("ntfy");
    ntfy.start();
    let addr = format!("127.0.0.1:{}", ntfy.port);
    let node = Node::start(&[]);
    must(node.tools(), &format!("notify add http://{addr}/topic --titles"));

    let message =
        message_about_damage(&node, || Some(http::get(&addr, "/topic/json?poll=1")?.text()));
    assert_eq!(message["priority"], 4);
    assert!(text(&message["message"]).contains("What to do"), "{message}");
}

#[test]
#[ignore = "make notifiers"]
fn mail_arrives_over_tls_with_a_password() {
    let mut smtp = OutsideServer::new("smtp");
    let folder = smtp.data_dir().to_owned();
    let certified = loopback_certificate();
    for (name, content) in [
        ("certificate.pem", certified.cert.pem()),
        ("key.pem", certified.signing_key.serialize_pem()),
        ("password", "right".to_owned()),
        ("wrong", "wrong".to_owned()),
    ] {
        fs::write(folder.join(name), content)
            .and_then(|()| {
                fs::set_permissions(folder.join(name), fs::Permissions::from_mode(0o600))
            })
            .expect("the file is written");
    }
    smtp.start();

    let node = Node::start(&[]);
    let trust = format!("--ca-file {}/certificate.pem", folder.display());
    for (scheme, port) in [("smtp", smtp.port), ("smtps", smtp.port + 1)] {
        let add = format!(
            "notify add {scheme}://me@127.0.0.1:{port}/owner@example.org --titles --name {scheme} --secret-file {}",
            folder.display()
        );
        vsctl(node.tools(), &format!("{add}/password")).exits_nonzero().says(&["certificate"]);
        vsctl(node.tools(), &format!("{add}/wrong {trust}")).exits_nonzero().says(&["535"]);
        must(node.tools(), &format!("{add}/password {trust}"));
    }

    let mail = message_about_damage(&node, || fs::read_to_string(folder.join("mail.jsonl")).ok());
    assert_eq!(mail["to"], serde_json::json!(["owner@example.org"]));
    assert!(text(&mail["message"]).contains("What to do"), "{mail}");
}
