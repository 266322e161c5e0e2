//! Invalid input to each command: the error, the exit code, and that nothing is lost.

use std::{fs, path::PathBuf};

use vs_tests::{
    Node, Tools,
    media::{Clip, numbered},
    program::{self, bare, run},
    sha256, skip,
};

/// The id of no video.
const UNKNOWN: &str = "00000000-0000-4000-8000-000000000000";
/// An address without a server.
const NO_SERVER: &str = "127.0.0.1:9";
/// Bytes of [`Clip::Heavy`] that are transferred before the connection breaks.
const TRANSFERRED: u64 = 16 << 20;

fn text(path: &std::path::Path) -> &str {
    path.to_str().expect("the path is UTF-8")
}

#[test]
fn unknown_and_ambiguous_videos_are_errors() {
    let node = Node::start(&[]);
    let tools = node.tools();
    tools.vsctl(&["show", "@last"]).fails(5, "VS-E0501");
    let same_title: Vec<_> = (1..=2)
        .map(|n| tools.upload(&numbered(Clip::Short, n, &node.work_dir()), &["--title", "Twin"]))
        .collect();
    let out = node.work_dir().join("out.mp4");
    let commands: &[&[&str]] = &[
        &["show"],
        &["rm"],
        &["download"],
        &["video", "restore"],
        &["video", "purge", "--yes"],
        &["video", "edit", "--title", "x"],
    ];
    let unknown_names = [UNKNOWN, "No Such Video", "zzzz"].into_iter().cycle();
    for (command, unknown) in commands.iter().zip(unknown_names) {
        let output = tools.vsctl(&[command, &[unknown][..]].concat());
        output.fails(5, "VS-E0501");
        assert!(output.err.contains(unknown), "it names what was not found: {output}");
    }
    // a title may have several videos, which are listed then
    for command in [
        &["show", "Twin"][..],
        &["rm", "Twin"],
        &["download", "Twin", text(&out)],
        &["video", "purge", "--yes", "Twin"],
    ] {
        let output = tools.vsctl(command);
        output.fails(2, "VS-E0502");
        assert!(
            same_title.iter().all(|twin| output.err.contains(&twin.id[..8])),
            "the candidates are listed: {output}"
        );
    }
    assert!(!out.exists());
    let short = tools.vsctl(&["show", &same_title[0].id[..2]]);
    assert!([2, 5].contains(&short.code) && short.error_code().is_some(), "{short}");
    tools.vsplay(&[UNKNOWN, "--headless"]).fails(5, "VS-E0501");
    tools.vsplay(&["Twin", "--headless"]).fails(2, "VS-E0502");
    tools.vsplay(&[&same_title[0].id, "--headless", "-Q", "4320p"]).fails(5, "VS-E0501");
    tools.vsctl(&["download", &same_title[0].id, text(&out), "--track", "v7"]).fails(5, "VS-E0501");
    assert_eq!(tools.ls(&[]).len(), 2, "nothing was lost");

    // of several videos those that exist are removed
    let partly = tools.vsctl(&["rm", &same_title[0].id, UNKNOWN]);
    partly.fails(9, "VS-E0901");
    assert!(partly.err.contains("[VS-E0501]"), "{partly}");
    assert_eq!(tools.ls(&[]).len(), 1);
    let edited = tools
        .vsctl(&[
            "video",
            "edit",
            &same_title[1].id,
            "--title",
            "Only",
            "--tag",
            "a=b",
            "-o",
            "json",
        ])
        .ok();
    assert_eq!(edited.json()["items"][0]["title"], "Only", "{edited}");
}

#[test]
fn files_that_are_no_videos_are_rejected() {
    let node = Node::start(&[]);
    let tools = &node.tools().bound_by_permissions();
    let folder = node.work_dir();
    let make = |name: &str, bytes: &[u8]| {
        fs::write(folder.join(name), bytes).expect("the file is written");
        folder.join(name)
    };

    let pipe = folder.join("pipe");
    nix::unistd::mkfifo(&pipe, nix::sys::stat::Mode::S_IRUSR).expect("the pipe is created");
    let link = folder.join("loop");
    std::os::unix::fs::symlink(&link, &link).expect("the link is created");
    let unreadable = make("secret.mp4", b"x");
    fs::set_permissions(&unreadable, std::os::unix::fs::PermissionsExt::from_mode(0o000))
        .expect("the mode is set");
    let cases: Vec<(PathBuf, i32, &str)> = vec![
        (folder.join("missing.mp4"), 5, "VS-E0501"),
        (folder.clone(), 2, "VS-E0201"),
        (make("empty.mp4", b""), 1, "VS-E0102"),
        (pipe, 2, "VS-E0201"),
        (link, 1, "VS-E0103"),
        (make("text.mp4", &b"This is no video.\n".repeat(1000)), 1, "VS-E0102"),
        (make("byte.mp4", b"\0"), 1, "VS-E0102"),
        (unreadable, 1, "VS-E0103"),
    ];

    for (path, exit, code) in &cases {
        let output = tools.vsctl(&["upload", text(path)]);
        output.fails(*exit, code);
        assert!(output.out().is_empty(), "{output}");
        let data = tools.try_upload(path, &[]);
        data.fails(*exit, code);
        let rows = data.json_lines();
        assert_eq!(rows.len(), 1, "one line for the file: {data}");
        assert_eq!(
            (&rows[0]["code"], &rows[0]["video_id"]),
            (&(*code).into(), &serde_json::Value::Null),
            "{data}"
        );
    }

    let text_upload = tools.vsctl(&["upload", text(&folder.join("text.mp4"))]);
    for words in ["it is not a video, or it is damaged", "--keep-unplayable"] {
        assert!(text_upload.err.contains(words), "{text_upload}");
    }

    assert!(
        tools.ls(&[]).is_empty() && tools.sessions(&[]).is_empty(),
        "they leave nothing behind"
    );
    node.await_clean();
}

#[test]
fn invalid_command_lines_are_errors() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = Clip::Short.path();

    for args in [
        &["upload"][..],
        &["frobnicate"],
        &["ls", "--nonsense"],
        &["ls", "-o", "xml"],
        &["ls", "--columns", "colour"],
        &["ls", "-o", "csv", "--json"],
        &["ls", "-e", "nowhere"],
        &["ls", "--timeout", "0s"],
        &["ls", "--timeout", "30"],
        &["upload", text(&file), "--redundancy", "raid"],
        &["upload", text(&file), "--bwlimit", "fast"],
        &["upload", text(&file), text(&file), "--title", "one for two"],
        &["upload", text(&file), "--title", &"x".repeat(501)],
        &["config", "set", "colour", "red"],
    ] {
        tools.vsctl(args).fails(2, "VS-E0201");
    }
    tools.vsctl(&["upload", text(&file), "--renditions", "4k"]).fails(2, "VS-E0201");

    for args in [
        &["x", "--no-clock"][..],
        &["x", "--mem", "1MiB"],
        &["x", "--start", "soon"],
        &["x", "-O", "-"],
    ] {
        tools.vsplay(args).fails(2, "VS-E0201");
    }
    tools.vsplay(&["x", "--headless", "--video", "braille"]).fails(2, "VS-E0201");

    for program in ["vsd", "vsctl", "vsplay"] {
        let output = run(&mut tools.command(program));
        assert!(
            output.code == 2 && output.err.contains("Usage:") && output.out().is_empty(),
            "{output}"
        );
    }

    tools.vsctl(&["ls", "-C", "nowhere"]).fails(5, "VS-E0501");
    assert!(tools.ls(&[]).is_empty(), "nothing was uploaded");
}

#[test]
fn a_missing_server_is_an_error() {
    let home = tempfile::tempdir().expect("a temporary folder is created");
    let tools = Tools::new(home.path(), NO_SERVER.to_owned());
    let file = Clip::Short.path();

    for args in [
        &["ls"][..],
        &["show", UNKNOWN],
        &["status"],
        &["rm", UNKNOWN],
        &["node", "ls"],
        &["upload", text(&file)],
    ] {
        let output = tools.vsctl(&[args, &["--timeout", "2s"]].concat());
        output.fails(7, "VS-E0702");
        assert!(output.err.contains(NO_SERVER), "it names the address: {output}");
    }
    tools.vsplay(&[UNKNOWN, "--headless", "--timeout", "2s"]).fails(7, "VS-E0702");

    // neither is a web server a node
    let web_server = std::net::TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let addr = web_server.local_addr().expect("the socket has an address").to_string();
    let serving = std::thread::spawn(move || {
        while let Ok((mut stream, _)) = web_server.accept() {
            let mut head = [0; 3];
            let _ = std::io::Read::read_exact(&mut stream, &mut head);
            if head == *b"END" {
                return;
            }
            let _ = std::io::Write::write_all(
                &mut stream,
                b"HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n",
            );
        }
    });

    let output = tools.at(&addr).vsctl(&["ls", "--timeout", "2s"]);
    assert!([7, 10].contains(&output.code) && output.error_code().is_some(), "{output}");

    let mut end = std::net::TcpStream::connect(&addr).expect("the server accepts connections");
    std::io::Write::write_all(&mut end, b"END").expect("the bytes are sent");
    serving.join().expect("the server ends");
}

#[test]
fn a_node_may_be_killed_during_an_upload() {
    let (mut node, proxy, tools) = Node::start_behind_proxy();
    let file = Clip::Heavy.path();
    let mut command = tools.command("vsctl");
    command.args(["upload", "--bwlimit", "12MiB/s", "--timeout", "5s"]).arg(&file);
    let upload = program::start(&mut command, None);
    proxy.await_calls_sent(TRANSFERRED / 2);
    node.kill();
    let output = upload.wait();
    assert!([7, 10].contains(&output.code), "{output}");
    output.fails(output.code, if output.code == 7 { "VS-E0702" } else { "VS-E1001" });
    node.restart();
    let video = tools.upload(&file, &[]);
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy.mp4")), sha256(&file));
    assert_eq!(tools.ls(&[]).len(), 1);
    node.await_clean();
}

#[test]
fn a_connection_may_break_during_a_download() {
    let (node, proxy, tools) = Node::start_behind_proxy();
    let file = Clip::Heavy.path();
    let video = tools.upload(&file, &[]);
    let dest = node.work_dir().join("copy.mp4");
    let part = node.work_dir().join("copy.mp4.part");
    proxy.cut_after(TRANSFERRED);
    let output = tools.vsctl(&["download", &video.id, text(&dest), "--timeout", "10s"]);
    assert!(
        proxy.is_cut() && [7, 10].contains(&output.code) && output.error_code().is_some(),
        "{output}"
    );
    assert!(!dest.exists(), "an incomplete download does not have the final name");
    proxy.cut_after(0);
    tools.vsplay(&[&video.id, "--headless", "--no-clock", "--timeout", "2s"]).fails(7, "VS-E0702");
    proxy.restore();

    // a partial download is checked before it is resumed
    let part_bytes = fs::metadata(&part).expect("the file exists").len();
    assert!(part_bytes > 1 << 20, "{part_bytes} bytes");
    let mut bytes = fs::read(&part).expect("the file is readable");
    let last = bytes.len() - 1;
    bytes[last] ^= 1;
    fs::write(&part, bytes).expect("the file is written");
    tools.vsctl(&["download", &video.id, text(&dest), "--resume"]).ok();
    assert_eq!((sha256(&dest), part.exists()), (sha256(&file), false));

    tools.vsctl(&["download", &video.id, text(&dest), "--resume"]).ok();
    tools.vsctl(&["download", &video.id, text(&dest)]).fails(6, "VS-E0601");
    tools
        .vsctl(&["download", &video.id, &format!("{}/nowhere/", text(&node.work_dir()))])
        .fails(1, "VS-E0103");
    let missing = node.work_dir().join("no/such/folder/x.mp4");
    tools.vsctl(&["download", &video.id, text(&missing)]).fails(1, "VS-E0103");
    tools.vsctl(&["download", &video.id, "/dev/full"]).fails(2, "VS-E0201");
    tools
        .vsplay(&[&video.id, "--headless", "--no-clock", "--start", "9:00:00"])
        .fails(2, "VS-E0201");
    tools.vsplay(&[&video.id, "--headless", "--no-clock", "-O", "/dev/full"]).fails(11, "VS-E1101");
}

#[test]
fn a_node_with_a_full_disk_refuses_uploads() {
    let output = run(bare("df").args(["--output=pcent"]).arg(std::env::temp_dir())).ok().out();
    let used: u32 = output
        .lines()
        .nth(1)
        .and_then(|line| line.trim().trim_end_matches('%').parse().ok())
        .expect("df prints a percentage");
    if used < 2 {
        skip("the disk is too empty for any limit");
        return;
    }
    let node = Node::start(&["upload.spool_full_percent=1", "storage.full_percent=1"]);
    let tools = node.tools();
    let output = tools.try_upload(&Clip::Short.path(), &[]);
    output.fails(11, "VS-E1101");
    let mut command = tools.command("vsctl");
    let bytes = fs::read(Clip::Short.path()).expect("the file is readable");
    program::run_with(command.args(["upload", "-"]), &bytes).fails(11, "VS-E1101");
    assert!(tools.ls(&[]).is_empty());
    node.await_clean();
}

/// A value comes from the first of flag, environment, context, file and default.
#[test]
fn an_endpoint_comes_from_flag_environment_context_or_default() {
    let node = Node::start(&[]);
    let bare_tools =
        |args: &[&str]| run(node.tools().command("vsctl").env_remove("VSCTL_ENDPOINT").args(args));
    let origin_of = |args: &[&str]| {
        let view =
            bare_tools(&[&["config", "view", "--origin", "-o", "json"], args].concat()).ok().json();
        let items = view["items"].as_array().expect("items are a list").clone();
        let item = items
            .into_iter()
            .find(|item| item["key"] == "endpoints")
            .expect("endpoints are listed");
        ["value", "origin"].map(|key| item[key].as_str().expect("the value is text").to_owned())
    };

    assert_eq!(origin_of(&[]), ["127.0.0.1:7400", "default"]);
    bare_tools(&["context", "add", "home", node.addr()]).ok();
    assert_eq!(origin_of(&[]), [node.addr(), "context home"]);
    bare_tools(&["ls"]).ok();
    bare_tools(&["context", "add", "away", NO_SERVER]).ok();
    bare_tools(&["ls", "-C", "away", "--timeout", "1s"]).fails(7, "VS-E0702");
    assert_eq!(origin_of(&["-e", NO_SERVER]), [NO_SERVER, "flag --endpoint"]);

    // the second of two endpoints answers
    let endpoints = format!("{NO_SERVER},{}", node.addr());
    bare_tools(&["ls", "-e", &endpoints]).ok();

    let mut command = node.tools().command("vsctl");
    let output = run(command.env("VSCTL_ENDPOINT", NO_SERVER).args(["ls", "--timeout", "1s"]));
    output.fails(7, "VS-E0702");

    bare_tools(&["config", "set", "timeout", "7s"]).ok();
    assert_eq!(bare_tools(&["config", "get", "timeout"]).ok().out(), "7.0s\n");

    let path = bare_tools(&["config", "path"]).ok().out();
    fs::write(path.trim(), "[defaults]\n\ntimeuot = '1s'\n").expect("the file is written");
    let output = bare_tools(&["ls"]);
    output.fails(3, "VS-E0301");
    assert!(output.err.contains("line 3"), "{output}");
}
