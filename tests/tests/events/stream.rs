//! What is in the stream, how it is followed, and who gets what.

use std::{
    fs,
    io::{BufRead, BufReader, Write},
    net::TcpStream,
};

use serde_json::{Value, json};
use vs_core::event_type::EventType;
use vs_tests::{
    Mount, Node, http,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    repo,
    secured::{Library, token_of},
    wait::{TIMEOUT, wait_for},
};

use super::load::events;

/// A client of `/events/stream`.
struct Follower(BufReader<TcpStream>);

impl Follower {
    /// Returns once the server has said where the stream begins.
    fn open(addr: &str, query: &str, header: &str) -> Self {
        let mut stream = TcpStream::connect(addr).expect("the node listens");
        stream.set_read_timeout(Some(TIMEOUT)).expect("it is open");
        let request =
            format!("GET /events/stream?{query} HTTP/1.0\r\nhost: {addr}\r\n{header}\r\n\r\n");
        stream.write_all(request.as_bytes()).expect("it is sent");

        let mut follower = Self(BufReader::new(stream));
        follower.field("id: ");
        follower
    }

    fn field(&mut self, name: &str) -> String {
        // The server's keep-alives would let a wait for a missing field go on for ever.
        let mut lines =
            (&mut self.0).lines().take(24).map(|line| line.expect("the stream goes on"));
        lines.find_map(|line| line.strip_prefix(name).map(str::to_owned)).expect("the field comes")
    }

    fn next(&mut self) -> Value {
        let id = self.field("id: ");
        let event: Value = serde_json::from_str(&self.field("data: ")).expect("the data is JSON");
        assert_eq!(event["id"], id);
        event
    }
}

fn types(events: &[Value]) -> String {
    Vec::from_iter(events.iter().map(|event| text(&event["type"]).replace("vstack.", ""))).join(" ")
}

#[test]
fn the_life_of_a_video_is_in_the_stream_and_can_be_resumed() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let mut live = Follower::open(node.addr(), "type=video,track", "accept: text/event-stream");
    let id = tools.upload(&Clip::Tiny.path(), &[]).id;
    let ask = |method, file: &str, body: &[u8]| {
        http::ask(node.addr(), method, &format!("/videos/{id}/{file}"), &[], body)
            .expect("it answers")
    };

    assert_eq!(ask("POST", "views", b"").status, 200);
    assert_eq!(ask("PUT", "position", br#"{"position_ms":6000}"#).status, 200);
    let hostile = "a\"\n\nid: 1\ndata: \u{1b}[2J";
    tools.vsctl(&["rename", &id, hostile]).ok();

    let first = ask("GET", "thumbnail.jpg", b"").body;
    let second = [&first[..], b"other"].concat();
    for (picture, status) in
        [(&first[..], 200), (&second, 200), (&second, 200), (b"text", 400), (&first[..60], 400)]
    {
        assert_eq!(ask("PUT", "poster", picture).status, status);
    }
    assert_eq!(ask("GET", "thumbnail", b"").body, second);
    for line in ["track rm ID poster --yes", "rm ID", "restore ID", "rm ID", "purge ID --yes"] {
        must(tools, &line.replace("ID", &id));
    }

    let all = events(tools, "video,track");
    assert_eq!(
        types(&all),
        "video.added video.ready video.edited track.added track.changed track.removed video.trashed \
         video.restored video.trashed video.purged"
    );
    assert!(all.iter().all(|event| event["subject"] == *id && event["specversion"] == "1.0"));
    assert_eq!(
        json!([all[2]["data"]["title"], all[2]["data"]["changed"]]),
        json!([hostile, ["title"]])
    );
    assert_eq!(Vec::from_iter(all.iter().map(|_| live.next())), all);
    assert_eq!(
        vsctl(tools, "events --type video.edited").ok().out().matches(char::is_control).count(),
        1
    );

    let resume = format!("last-event-id: {}", text(&all[1]["id"]));
    assert_eq!(Follower::open(node.addr(), "since=0", &resume).next(), all[2]);
    vsctl(tools, "events --since 999999").fails(2, "VS-E0201");
    vsctl(tools, "events --type video.redy").fails(2, "VS-E0201").says(&["video.ready"]);

    tools.configure(&[("events.keep", "1s")]);
    wait_for("retention", || events(tools, "*").is_empty().then_some(()));
    assert_eq!(Follower::open(node.addr(), "", &resume).field("event: "), "gap");
    vsctl(tools, "events --since 1").ok().says(&["skipped"]);
}

#[test]
fn nobody_gets_an_event_about_what_they_may_not_see() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let ana = library.add_user("ana", "operator");
    let bearer = format!("authorization: Bearer {}", token_of(&ana));
    let mut open_stream = Follower::open(library.tunnel.addr(), "", &bearer);
    vsctl(&ana, "sink ls").fails(4, "VS-E0401");
    must(admin, "user set ana --role viewer");

    let upload =
        |nth, flags: &[&str]| admin.upload(&numbered(Clip::Tiny, nth, admin.home()), flags).id;
    let private = upload(1, &["--private", "--title", "Surprise"]);
    let public = upload(2, &["--folder", "Family"]);
    assert_eq!(open_stream.next()["subject"], *public);
    assert_eq!(types(&events(&ana, "*")), "video.added video.ready");

    must(admin, "folder viewers Family --nobody");
    must(admin, &format!("rename {private} Party"));
    must(admin, &format!("video viewers {private} ana"));
    let seen = events(&ana, "*");
    assert_eq!((types(&seen).as_str(), text(&seen[0]["data"]["title"])), ("video.edited", "Party"));

    assert_eq!(
        types(&events(admin, "account,folder")),
        "account.added account.added account.changed folder.changed"
    );

    must(admin, &format!("rename {public} Bicycle"));
    must(admin, &format!("rename {public} Present"));
    must(admin, "folder viewers Family ana");
    assert!(events(&ana, "*").iter().all(|event| event["data"]["title"] != "Bicycle"));
}

#[test]
fn a_disk_that_fills_up_raises_one_alarm() {
    let folder = tempfile::tempdir().expect("a folder is made");
    let Some(disk) = Mount::new(folder.path(), "200m") else { return };
    fs::create_dir(disk.path().join("chunks")).expect("the folder is made");
    let dirs = format!("storage.dirs={}/chunks", disk.path().display());
    let node = Node::start(&[&dirs, "storage.warn_percent=50"]);
    let await_alarms =
        |all: &str| wait_for(all, || (types(&events(node.tools(), "disk")) == all).then_some(()));

    fs::write(disk.path().join("filler"), vec![1; 110 << 20]).expect("there is room");
    await_alarms("disk.filling");
    fs::remove_file(disk.path().join("filler")).expect("it is there");
    await_alarms("disk.filling disk.freed");
}

#[test]
fn the_guide_lists_every_type() {
    const PAGE: &str = "man/guide/reference/events.md";
    const HEAD: &str = "| type | when |\n|---|---|\n";

    let page = repo::text(PAGE).expect("the page exists");
    let (before, rest) = page.split_once(HEAD).expect("it has the table");
    let (_, after) = rest.split_once("\n\n").expect("the table ends");
    let rows: String = EventType::ALL
        .iter()
        .map(|kind| format!("| `{kind}` | {} |\n", kind.description()))
        .collect();

    let current = format!("{before}{HEAD}{rows}\n{after}");
    if std::env::var_os("VS_FIX").is_some() {
        fs::write(repo::root().join(PAGE), current).expect("the page is written");
    } else {
        assert!(page == current, "{PAGE} is stale: run `make fix`");
    }
}
