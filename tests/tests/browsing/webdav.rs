//! `/dav/` with rclone, cadaver and mpv.

use std::fs;

use vs_tests::{
    Node, Output, Tools, http,
    line::must,
    media::ffmpeg::ffmpeg,
    program,
    secured::{Library, PASSWORD, token_of},
};

use super::household::{SUBTITLES, upload, write, write_video};

const ODD_NAME: &str = "Été & <co> 100%/a #1.mp4";

/// Runs rclone with the library as `:webdav:`.
pub(super) fn rclone(library: &Library, user: &Tools, password: &str, args: &str) -> Output {
    let url = format!("http://{}/dav/", library.tunnel.addr());
    user.shell(&format!(
        "rclone --retries 1 --low-level-retries 1 --webdav-url {url} --webdav-user ben \
         --webdav-pass \"$(rclone obscure {password})\" {args}"
    ))
}

#[test]
fn clients_read_the_tree_that_their_account_sees() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let ben = library.add_user("ben", "viewer");
    write(admin, "Films/Tide.de.srt", SUBTITLES);
    let poster = write(admin, "Films/Tide-poster.jpg", "").display().to_string();
    ffmpeg(&["-y", "-f", "lavfi", "-i", "testsrc=size=64x96", "-frames:v", "1", &poster]);
    upload(admin, &["Films/Tide.mp4", ODD_NAME]);
    let _ = admin.upload(&write_video(&ben, "own.mp4"), &["--private", "--folder", "Films"]);

    for secret in [PASSWORD, &token_of(&ben)] {
        let listed = rclone(&library, &ben, secret, "ls :webdav:").ok().out();
        let mut names: Vec<_> =
            listed.lines().filter_map(|line| Some(line.trim().split_once(' ')?.1)).collect();
        names.sort_unstable();
        assert_eq!(
            names,
            ["Films/Tide-poster.jpg", "Films/Tide.de.vtt", "Films/Tide.mp4", ODD_NAME]
        );
    }
    let as_ben = |args| rclone(&library, &ben, PASSWORD, args);
    as_ben("copy :webdav: copy").ok();
    as_ben("check --download :webdav: copy").ok();
    let original = fs::read(admin.home().join("videos").join(ODD_NAME)).expect("the file is there");
    assert_eq!(
        fs::read(ben.home().join("copy").join(ODD_NAME)).expect("the file is there"),
        original
    );
    assert_eq!(as_ben("cat --offset 4 --count 4 :webdav:Films/Tide.mp4").ok().out(), "ftyp");

    let addr = library.tunnel.addr();
    fs::write(ben.home().join(".netrc"), format!("default login ben password {PASSWORD}\n"))
        .expect("the file is there");
    let mut cadaver = ben.shell_command(&format!("cadaver http://{addr}/dav/"));
    let session =
        program::run_with(&mut cadaver, b"cd Films\nls\ncat Tide.de.vtt\nrm Tide.mp4\n").out();
    for expected in ["Tide-poster.jpg", "Guten Abend", "403"] {
        assert!(session.contains(expected), "{expected}: {session}");
    }

    let url = format!("http://ben:{PASSWORD}@{addr}/dav/Films/Tide.mp4");
    ben.shell(&format!("mpv --vo=image --no-audio --start=9 --frames=1 {url}")).ok();
    assert!(ben.home().join("00000001.jpg").exists());

    assert_eq!(library.ask_with(&token_of(&ben), "GET", "/dav/Films/own.mp4").status, 404);
    rclone(&library, &ben, "not-the-password", "ls :webdav:").exits_nonzero().says(&["401"]);
    must(admin, "user rm --yes ben");
    as_ben("ls :webdav:").exits_nonzero().says(&["401"]);
}

#[test]
fn finder_may_decompose_accents_and_ask_by_date() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write(tools, "Für uns/Amélie.de.srt", SUBTITLES);
    upload(tools, &["Für uns/Amélie.mp4"]);
    let ask = |method: &str, name: &str, headers: &[(&str, &str)]| {
        let path = format!("/dav/Fu%CC%88r%20uns/{name}");
        http::ask(node.addr(), method, &path, headers, &[]).expect("the node answers")
    };

    let listed = String::from_utf8(ask("PROPFIND", "", &[]).body).expect("it is text");
    assert!(listed.contains("/dav/Fu%CC%88r%20uns/Am%C3%A9lie"), "{listed}");
    assert_eq!(ask("GET", "Amelie.mp4", &[]).status, 404);

    let film = "Ame%CC%81lie.mp4";
    let first = ask("GET", film, &[]);
    let date = first.header("last-modified").expect("it has a date");
    let statuses = |name: &str, date: &str| {
        let resumed = ask("GET", name, &[("if-range", date), ("range", "bytes=4-")]);
        [ask("GET", name, &[("if-modified-since", date)]).status, resumed.status]
    };
    assert_eq!(statuses(film, date), [304, 206]);
    assert_eq!(statuses(film, "Fri, 01 Jan 2100 00:00:00 GMT"), [200, 200]);
    assert_eq!(statuses("Ame%CC%81lie.de.vtt", date), [200, 200]);
}
