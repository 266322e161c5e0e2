//! Uploads over WebDAV, by rclone and cadaver and as the apps of phones send them.

use std::{fs, io::Write, net::TcpStream};

use vs_tests::{
    Node, Output, http,
    line::{must, text, vsctl},
    program,
    secured::Library,
    sha256_of,
    wait::poll_slowly,
};

use super::household::{titles, tree, video_bytes, write, write_video};

fn add_phone(library: &Library) -> String {
    text(&vsctl(library.admin(), "phone add Pixel --folder Family -o json").ok().json()["password"])
        .to_owned()
}

fn rclone(library: &Library, password: &str, args: &str) -> Output {
    super::webdav::rclone(library, library.admin(), password, args)
}

#[test]
fn a_nightly_sync_sends_each_clip_once() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let _ = admin.upload(&write_video(admin, "Other.mp4"), &["--folder", "Family"]);
    let first_password = add_phone(&library);
    let [kept, ..] = ["Kept", "Trashed", "Purged"]
        .map(|name| write_video(admin, &format!("phone/Camera/{name}.mp4")));

    rclone(&library, &first_password, "copy videos/phone :webdav:").ok();
    assert_eq!(tree(admin), ["Family 4", "Family/Camera 3"]);
    assert!(admin.items(&["phone", "ls"])[0]["last_sent_at"].is_string());
    rclone(&library, &first_password, "cat :webdav:Camera/Kept.mp4").exits_nonzero().says(&["403"]);

    // The list outlasts the videos, and the password.
    for line in ["mv Kept Best", "rm Trashed", "purge Purged --yes"] {
        must(admin, line);
    }
    let password = add_phone(&library);
    rclone(&library, &first_password, "ls :webdav:").exits_nonzero().says(&["401"]);
    rclone(&library, &password, "check videos/phone :webdav:").ok();

    // Neither a deletion on the phone nor sending everything again changes the library.
    fs::remove_file(kept).expect("the file is there");
    rclone(&library, &password, "sync --ignore-times videos/phone :webdav:").ok();
    assert_eq!(tree(admin), ["Best 1", "Family 1"]);

    write(admin, "phone/Camera/Photo.jpg", b"\xff\xd8\xff");
    rclone(&library, &password, "copy videos/phone :webdav:")
        .exits_nonzero()
        .says(&["photos are not stored"]);
}

#[test]
fn a_clip_is_known_by_its_bytes() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let ask = |method, body: &[u8]| {
        http::ask(node.addr(), method, "/dav/Trip/Lake.mp4", &[], body).expect("the node answers")
    };

    // An empty upload and a broken one leave nothing.
    assert_eq!(ask("PUT", &[]).status, 201);
    let mut broken = TcpStream::connect(node.addr()).expect("the node listens");
    write!(
        broken,
        "PUT /dav/Trip/Lake.mp4 HTTP/1.1\r\nhost: localhost\r\ncontent-length: 9000\r\n\r\n{:3000}",
        ""
    )
    .expect("it is sent");
    poll_slowly("the upload to begin", || tools.sessions(&[]).pop());
    drop(broken);
    poll_slowly("the upload to end", || tools.sessions(&[]).is_empty().then_some(()));
    assert_eq!(ask("PROPFIND", &[]).status, 404);

    write_video(tools, "first");
    let script = b"mkcol Trip\nput videos/first Trip/7f3a.tmp\nmove Trip/7f3a.tmp Trip/Lake.mp4\n";
    program::run_with(
        &mut tools.shell_command(&format!("cadaver http://{}/dav/", node.addr())),
        script,
    )
    .ok();
    assert_eq!(titles(tools, &[]), ["Lake"]);

    // From a pipe, curl sends no length.
    write_video(tools, "second");
    tools
        .shell(&format!(
            "cat videos/second | curl -fsS -T - http://{}/dav/Trip/Lake.mp4",
            node.addr()
        ))
        .ok();
    assert_eq!(ask("GET", &[]).body, video_bytes(tools, "second"));
    assert_eq!(ask("DELETE", &[]).status, 403);
    assert_eq!(tree(tools), ["Trip 2"]);

    // A client that moves its files would delete the last copy after a success.
    let second = video_bytes(tools, "second");
    let id = text(&tools.show("@last")["id"]).to_owned();
    for line in [format!("rm {id}"), format!("purge {id} --yes")] {
        must(tools, &line);
        assert_eq!(ask("PUT", &second).status, 409, "after {line}");
        let listed = String::from_utf8_lossy(&ask("PROPFIND", &[]).body).into_owned();
        assert!(!listed.contains(&sha256_of(&second)), "after {line}");
    }
}
