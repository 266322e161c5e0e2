//! The requests with which Finder and Explorer copy a file, and the library as a mounted folder.

use std::{fs, os::unix::fs::FileExt};

use serde_json::Value;
use vs_tests::{
    Mount, Node, http,
    media::{Clip, numbered},
    secured::{Library, token_of},
    sha256,
};

const LOCK: &[u8] = br#"<?xml version="1.0"?><D:lockinfo xmlns:D="DAV:"><D:lockscope><D:exclusive/></D:lockscope>
    <D:locktype><D:write/></D:locktype><D:owner><D:href>PC\ana &amp; co</D:href></D:owner></D:lockinfo>"#;
const APPLE_DOUBLE: &[u8] = b"\x00\x05\x16\x07\x00\x02\x00\x00Mac OS X";

fn ask(
    node: &Node,
    method: &str,
    path: &str,
    headers: &[(&str, &str)],
    body: &[u8],
) -> http::Answer {
    http::ask(node.addr(), method, &format!("/dav/{path}"), headers, body)
        .expect("the node answers")
}

fn status(node: &Node, method: &str, path: &str, body: &[u8]) -> u16 {
    ask(node, method, path, &[], body).status
}

fn set_property(name: &str, value: &str) -> Vec<u8> {
    let namespaces = r#"xmlns:D="DAV:" xmlns:Z="urn:schemas-microsoft-com:""#;
    let properties = format!(
        "<Z:Win32FileAttributes>00000020</Z:Win32FileAttributes><Z:{name}>{value}</Z:{name}>"
    );
    format!("<D:propertyupdate {namespaces}><D:set><D:prop>{properties}</D:prop></D:set></D:propertyupdate>").into()
}

fn clip(node: &Node) -> Vec<u8> {
    fs::read(numbered(Clip::Short, 1, &node.work_dir())).expect("it was made")
}

#[test]
fn explorer_creates_a_file_empty_and_fills_it_under_a_lock() {
    let node = Node::start(&[]);
    assert_eq!(ask(&node, "OPTIONS", "", &[], &[]).header("dav"), Some("1, 2"));
    assert_eq!(status(&node, "MKCOL", "New%20folder", &[]), 201);
    assert_eq!(
        ask(&node, "MOVE", "New%20folder", &[("destination", "/dav/Trip")], &[]).status,
        201
    );

    let path = "Trip/Lake.mp4";
    assert_eq!(status(&node, "PUT", path, &[]), 201);
    assert!(ask(&node, "PROPFIND", "Trip", &[], &[]).text().contains("getcontentlength>0<"));
    let lock = ask(&node, "LOCK", path, &[], LOCK);
    let token = lock.header("lock-token").expect("it is granted");
    assert!(lock.text().contains("ana &amp; co"), "{}", lock.text());

    let date = "Sun, 14 Jul 2019 10:00:00 GMT";
    let patched = ask(&node, "PROPPATCH", path, &[], &set_property("Win32LastModifiedTime", date));
    assert_eq!((patched.status, patched.text().matches("200 OK").count()), (207, 2));

    let condition = format!("({token})");
    assert_eq!(ask(&node, "PUT", path, &[("if", &condition)], &clip(&node)).status, 204);
    assert_eq!(
        ask(&node, "LOCK", path, &[("if", &condition)], &[]).header("lock-token"),
        Some(token)
    );
    assert_eq!(ask(&node, "UNLOCK", path, &[("lock-token", token)], &[]).status, 204);

    let stored = ask(&node, "GET", path, &[], &[]);
    assert_eq!(stored.header("last-modified"), Some(date));
    assert!(stored.body == clip(&node));
    assert_eq!(node.tools().ls(&[]).len(), 1);
}

#[test]
fn only_the_metadata_of_finder_succeeds_without_being_stored() {
    let node = Node::start(&[]);
    assert_eq!(status(&node, "LOCK", "._Lake.mp4", LOCK), 201);
    assert_eq!(status(&node, "PUT", "._Lake.mp4", APPLE_DOUBLE), 204);
    assert_eq!(ask(&node, "GET", "._Lake.mp4", &[], &[]).body, APPLE_DOUBLE);
    assert_eq!(status(&node, "PUT", ".DS_Store", b"\0\0\0\x01Bud1"), 201);
    assert!(!ask(&node, "PROPFIND", "", &[], &[]).text().contains("Lake"));

    assert_eq!(status(&node, "PUT", "._Lake.mp4", &clip(&node)), 415);
    assert_eq!(
        ask(&node, "MOVE", "._Lake.mp4", &[("destination", "/dav/Lake.mp4")], &[]).status,
        415
    );
    assert_eq!(node.tools().ls(&[]), [] as [Value; 0]);
}

#[test]
fn an_empty_file_goes_when_its_content_is_refused() {
    let node = Node::start(&[]);
    assert_eq!(status(&node, "LOCK", "scan", LOCK), 201);
    assert_eq!(status(&node, "GET", "scan", &[]), 200);

    assert_eq!(status(&node, "PUT", "scan", b"\xff\xd8\xff a photo"), 415);
    assert_eq!(status(&node, "PROPFIND", "scan", &[]), 404);
}

#[test]
fn an_unlock_fails_if_the_put_under_its_lock_was_refused() {
    let node = Node::start(&[]);
    let copy = |content: &[u8]| {
        let lock = ask(&node, "LOCK", "Lake.mp4", &[], LOCK);
        let token = lock.header("lock-token").expect("it is granted");
        let put = ask(&node, "PUT", "Lake.mp4", &[("if", &format!("({token})"))], content);
        let unlock = ask(&node, "UNLOCK", "Lake.mp4", &[("lock-token", token)], &[]);
        (put.status, unlock.status)
    };

    assert_eq!(copy(&[]), (204, 204));
    assert_eq!(copy(&clip(&node)), (204, 204));
    assert!(matches!(copy(&[]), (400.., 403)), "an empty file does not replace a video");
    assert_eq!(copy(&clip(&node)), (204, 204));
}

#[test]
fn an_unlock_after_a_restart_fails_unless_the_file_is_there() {
    let mut node = Node::start(&[]);
    let locks = ["Lost.mp4", "Stored.mp4"].map(|path| (path, ask(&node, "LOCK", path, &[], LOCK)));
    assert_eq!(status(&node, "PUT", "Stored.mp4", &clip(&node)), 204);

    node.kill();
    node.restart();

    let statuses = locks.map(|(path, lock)| {
        let token = lock.header("lock-token").expect("it is granted");
        ask(&node, "UNLOCK", path, &[("lock-token", token)], &[]).status
    });
    assert_eq!(statuses, [403, 204]);
}

#[test]
fn content_that_is_announced_and_missing_is_an_error() {
    let node = Node::start(&[]);
    let url = format!("http://{}/dav/Lake.mp4", node.addr());
    let line = format!("curl -fsS -H 'X-Expected-Entity-Length: 5000' -T - {url} </dev/null");
    node.tools().shell(&line).exits_nonzero().says(&["400"]);
}

#[test]
fn a_forgotten_empty_file_hides_no_video() {
    let node = Node::start(&[]);
    let file = node.work_dir().join("Lake.mp4");
    fs::write(&file, clip(&node)).expect("it is written");
    assert_eq!(status(&node, "PUT", "Lake.mp4", &[]), 201);

    let _ = node.tools().upload(&file, &[]);
    assert!(ask(&node, "GET", "Lake.mp4", &[], &[]).body == clip(&node));
}

#[test]
fn no_request_changes_a_stored_video() {
    let node = Node::start(&[]);
    let video = clip(&node);
    let sent = ask(&node, "PUT", "Trip/Lake.mp4", &[], &video);
    let tag = sent.header("etag").expect("it has a tag");

    assert_eq!(status(&node, "PUT", "Trip/Lake.mp4", &[]), 409);
    assert_eq!(
        ask(&node, "PUT", "Trip/Lake.mp4", &[("if-match", "\"other\"")], &video).status,
        412
    );
    assert_eq!(ask(&node, "PUT", "Trip/New.mp4", &[("if-match", "*")], &video).status, 412);
    assert_eq!(ask(&node, "PUT", "Trip/Lake.mp4", &[("if-match", tag)], &video).status, 204);
    assert_eq!(ask(&node, "MOVE", "Trip", &[("destination", "/dav/Other")], &[]).status, 403);

    assert_eq!(status(&node, "PUT", "empty", &[]), 201);
    assert_eq!(
        ask(&node, "MOVE", "empty", &[("destination", "/dav/Trip/Lake.mp4")], &[]).status,
        412
    );

    let refused =
        ask(&node, "PROPPATCH", "Trip/Lake.mp4", &[], &set_property("Rating", "5")).text();
    assert!(refused.contains("403 Forbidden") && !refused.contains("200 OK"), "{refused}");
    assert!(ask(&node, "GET", "Trip/Lake.mp4", &[], &[]).body == video);
}

#[test]
fn a_viewer_is_offered_no_locks() {
    let library = Library::start(&[]);
    let token = token_of(&library.add_user("ben", "viewer"));

    assert_eq!(library.ask_with(&token, "OPTIONS", "/dav/").header("dav"), Some("1"));
    assert_eq!(library.ask_with(&token, "LOCK", "/dav/Lake.mp4").status, 403);
}

#[test]
fn a_mounted_video_can_be_read_at_any_offset() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = numbered(Clip::Standard, 1, &node.work_dir());
    let _ = tools.upload(&file, &["--folder", "Films"]);
    let original = fs::read(&file).expect("it was made");

    let url = format!("http://{}/dav/", node.addr());
    let line =
        format!("rclone mount --read-only --daemon --webdav-url {url} :webdav: library >/dev/null");
    let Some(mount) =
        Mount::by_fuse(&tools.home().join("library"), &mut tools.shell_command(&line))
    else {
        return;
    };
    let mounted = mount.path().join("Films").join(file.file_name().expect("it has a name"));

    let opened = fs::File::open(&mounted).expect("it is listed");
    for offset in [original.len() - 1_000, 17, original.len() / 2] {
        let mut read = [0; 1_000];
        opened.read_exact_at(&mut read, offset as u64).expect("it is read");
        assert!(read == original[offset..][..1_000], "at {offset}");
    }
    assert_eq!(sha256(&mounted), sha256(&file));
    assert!(fs::remove_file(&mounted).is_err());
}
