//! `vsd serve` and `vsd dev`: data directories, configuration, HTTP and gRPC, and how they stop.

use std::{fs, process::Command};

use nix::sys::signal::Signal;
use vs_tests::{
    Node,
    http::{self, Answer},
    media::Clip,
    program::{self, run, start},
    sha256, sha256_of,
    wait::wait_for,
};

const CHUNK_BYTES_MAX: usize = 2 << 20;

fn vsd_command(args: &[&str]) -> Command {
    let mut command = program::bare(program::path("vsd"));
    command.args(args);
    command
}

#[test]
fn a_data_directory_in_use_is_refused_with_its_process() {
    let mut node = Node::start(&[]);
    let output = run(&mut node.command());
    output.fails(6, "VS-E0601");
    assert!(
        output.err.contains(&node.pid().to_string()) && output.err.contains(node.addr()),
        "it names the process: {output}"
    );
    node.assert_alive();
    let dir = tempfile::tempdir().expect("a temporary folder is created");
    let data = dir.path().join("new");
    let listen = node.addr().to_owned();
    let output =
        run(vsd_command(&["serve", "--bootstrap", "--listen", &listen, "--data-dir"]).arg(&data));
    output.fails(6, "VS-E0601");
    assert!(output.err.contains(&listen), "it names the address: {output}");
}

#[test]
fn other_folders_and_newer_data_directories_are_left_unchanged() {
    let dir = tempfile::tempdir().expect("a temporary folder is created");
    let missing = dir.path().join("missing");
    let serve = |data: &std::path::Path, flags: &[&str]| {
        run(vsd_command(&["serve", "--listen", "127.0.0.1:1", "--data-dir"]).arg(data).args(flags))
    };
    let output = serve(&missing, &[]);
    output.fails(3, "VS-E0302");
    assert!(
        output.err.contains("--bootstrap") && !missing.exists(),
        "it creates nothing without --bootstrap: {output}"
    );
    let foreign = dir.path().join("foreign");
    fs::create_dir(&foreign).expect("the folder is created");
    fs::write(foreign.join("holiday.jpg"), "x").expect("the file is written");
    serve(&foreign, &["--bootstrap"]).fails(3, "VS-E0302");
    assert_eq!(
        fs::read_dir(&foreign).expect("the folder is readable").count(),
        1,
        "nothing was added"
    );

    let mut node = Node::start(&[]);
    let _ = node.stop(Signal::SIGTERM);
    let identity = node.data_dir().join("node.toml");
    let text = fs::read_to_string(&identity).expect("the file is readable");
    let (body, _checksum) = text.split_once('#').expect("the file ends with a checksum");
    let newer = body.replace("format = 2\n", "format = 3\n");
    assert_ne!(newer, body, "{text}");
    fs::write(&identity, &newer).expect("the file is written");
    let output = run(&mut node.command());
    output.fails(3, "VS-E0302");
    assert!(output.err.contains("newer"), "{output}");
    assert_eq!(fs::read_to_string(&identity).expect("the file is readable"), newer);
    fs::write(&identity, text).expect("the file is written");
    node.restart();
}

#[test]
fn configuration_errors_name_the_line() {
    let dir = tempfile::tempdir().expect("a temporary folder is created");
    let file = dir.path().join("vsd.toml");
    let check = |text: &str| {
        fs::write(&file, text).expect("the file is written");
        run(vsd_command(&["check-config"]).arg(&file))
    };
    for (text, place) in [
        ("[upload]\n\nconcurency = 2\n", "3"),
        ("[upload]\nconcurrency = 0\n", "2"),
        ("[media]\n# much\nmemory_max = \"much\"\n", "3"),
        ("[node]\nlisten = \"nowhere\"\n", "2"),
        ("[log]\nlevel = \"info\"\nlevel = \"debug\"\n", "3"),
        ("[node\n", "1"),
        ("[storage]\nfull_percent = 50\n[upload]\nspool_full_percent = 60\n", "4"),
    ] {
        let output = check(text);
        output.fails(3, "VS-E0301");
        let line = |sep: &str| {
            output.err.contains(&format!("line{sep}{place}"))
                || output.err.contains(&format!(":{place}:"))
        };
        assert!(line(" "), "line {place}: {output}");
    }
    run(vsd_command(&["check-config"]).arg(dir.path().join("missing.toml"))).fails(3, "VS-E0301");
    check("[upload]\nconcurrency = 2\n").ok();
    run(vsd_command(&["check-config"]).env("VSD_UPLOAD_CONCURRENCY", "many")).fails(3, "VS-E0301");
    run(vsd_command(&["serve", "--set", "upload.nonsense=1"]).current_dir(&dir))
        .fails(3, "VS-E0301");
    run(vsd_command(&["serve", "--set", "nonsense"]).current_dir(&dir)).fails(2, "VS-E0201");

    let effective = run(vsd_command(&["check-config", "--print-effective"])
        .arg(&file)
        .env("VSD_UPLOAD_CONCURRENCY", "3"))
    .ok();
    assert!(
        effective.out().contains("concurrency = 3"),
        "the environment overrides the file: {effective}"
    );
    let again = check(&effective.out()).ok();
    assert!(again.err.is_empty(), "{again}");
    let printed = run(vsd_command(&["check-config", "--print-effective"]).arg(&file)).ok();
    assert_eq!(printed.out(), effective.out(), "the printed configuration is valid and complete");
}

#[test]
fn a_stopped_node_keeps_everything() {
    let mut node = Node::start(&[]);
    let file = Clip::Standard.path();
    let video = node.tools().upload(&file, &["--title", "Kept"]);

    for signal in [Signal::SIGTERM, Signal::SIGINT] {
        assert_eq!(node.stop(signal), 128 + signal as i32, "{signal}");
        assert!(http::get(node.addr(), "/livez").is_none(), "the port is closed");
        node.restart();
        assert_eq!(node.tools().show("Kept")["id"], video.id.as_str());
    }
    assert_eq!(node.tools().download(&video.id, &node.work_dir().join("copy.mp4")), sha256(&file));

    // also during an upload, which continues by itself after the restart
    let heavy = Clip::Heavy.path();
    let mut command = node.tools().command("vsctl");
    let upload =
        start(command.args(["upload", "-o", "jsonl", "--bwlimit", "12MiB/s"]).arg(&heavy), None);
    wait_for("the upload to be in progress", || (node.spool_bytes() > 4 << 20).then_some(()));
    let _ = node.stop(Signal::SIGTERM);
    node.restart();
    let rows = upload.wait().ok().json_lines();
    assert_eq!(rows[0]["status"], "ready");
    let id = rows[0]["video_id"].as_str().expect("the id is text");
    assert_eq!(node.tools().download(id, &node.work_dir().join("copy.mp4")), sha256(&heavy));
    node.await_clean();
}

#[test]
fn vsd_dev_removes_its_data_unless_it_was_there_before() {
    let dir = tempfile::tempdir().expect("a temporary folder is created");
    let library = dir.path().join("library");

    let run_dev = |flags: &[&str], signal: Signal| {
        let node = Node::start(&[]);
        let port = node.addr().rsplit_once(':').expect("the address has a port").1.to_owned();
        drop(node);
        let mut command = vsd_command(&["dev", "--port", &port, "--dir"]);
        let dev = start(command.arg(&library).args(flags).env("HOME", dir.path()), None);
        let addr = format!("127.0.0.1:{port}");
        wait_for("the node to be ready", || {
            http::get(&addr, "/readyz").filter(|answer| answer.status == 200)
        });

        let id = i32::try_from(dev.pid()).expect("a process id fits");
        nix::sys::signal::kill(nix::unistd::Pid::from_raw(id), signal)
            .expect("the process gets the signal");
        let output = dev.wait();
        assert_eq!(output.code, 128 + signal as i32, "{output}");
        // the line is missing when the signal came first
        assert!(output.out().is_empty() || output.out() == format!("ready {addr}\n"), "{output}");
        assert!(http::get(&addr, "/livez").is_none(), "the node ends with it");
    };

    run_dev(&[], Signal::SIGINT);
    assert!(!library.join("n1").exists(), "it is removed");
    run_dev(&["--keep"], Signal::SIGTERM);
    assert!(library.join("n1/node.toml").exists(), "--keep keeps it");
    run_dev(&[], Signal::SIGINT);
    assert!(library.join("n1/node.toml").exists(), "it existed before");
}

fn put_chunk(node: &Node, asset: u64, bytes: &[u8]) -> (String, Answer) {
    let path = format!("/chunk/{asset}/{}", sha256_of(bytes));
    let answer = http::ask(node.addr(), "PUT", &path, &[("VS-Index", "0")], bytes)
        .expect("the node answers");
    (path, answer)
}

#[test]
fn chunks_can_be_put_and_read_but_not_deleted_over_http() {
    let node = Node::start(&[]);
    node.tools().configure(&[("originals.derive", "off")]);
    let video = node.tools().upload(&Clip::Standard.path(), &[]);
    let asset = node.tools().show(&video.id)["asset"].as_u64().expect("the asset is a number");
    let file = fs::read(Clip::Standard.path()).expect("the file is readable");
    let ask = |method: &str, path: &str, headers: &[(&str, &str)], body: &[u8]| {
        http::ask(node.addr(), method, path, headers, body).expect("the node answers")
    };

    // the original is cut into chunks of nearly equal size, so their hashes can be computed from
    // the file
    let count = file.len().div_ceil(CHUNK_BYTES_MAX);
    let sizes = [file.len().div_ceil(count), CHUNK_BYTES_MAX];
    let found = sizes.into_iter().map(|size| &file[..size.min(file.len())]).find_map(|chunk| {
        let path = format!("/chunk/{asset}/{}", sha256_of(chunk));
        (ask("GET", &path, &[], &[]).status == 200).then_some((path, chunk))
    });
    let (path, chunk) = found.expect("the first chunk of the original has its hash as name");
    let whole = ask("GET", &path, &[], &[]);
    assert_eq!(whole.body, chunk);
    let tag = whole.header("etag").expect("the answer has a tag").to_owned();
    assert!(
        whole.header("cache-control").is_some_and(|value| value.contains("immutable")),
        "{whole:?}"
    );
    assert_eq!(ask("GET", &path, &[("If-None-Match", &tag)], &[]).status, 304);
    let part = ask("GET", &path, &[("Range", "bytes=100-199")], &[]);
    assert_eq!((part.status, part.body.as_slice()), (206, &chunk[100..200]));
    assert_eq!(
        part.header("content-range"),
        Some(format!("bytes 100-199/{}", chunk.len()).as_str())
    );
    assert_eq!(ask("GET", &path, &[("Range", "bytes=-10")], &[]).body, chunk[chunk.len() - 10..]);
    assert_eq!(ask("GET", &path, &[("Range", "bytes=99999999-")], &[]).status, 416);
    let head = ask("HEAD", &path, &[], &[]);
    assert_eq!(
        (head.status, head.header("content-length")),
        (200, Some(chunk.len().to_string().as_str()))
    );

    for method in ["DELETE", "POST", "PATCH"] {
        assert!(matches!(ask(method, &path, &[], &[]).status, 404 | 405), "{method}");
    }
    assert_eq!(ask("GET", &path, &[], &[]).body, chunk, "it is unchanged");
    assert_eq!(put_chunk(&node, asset, chunk).1.status, 200, "it is stored already");
    let (new_path, created) = put_chunk(&node, asset, b"a new chunk");
    assert_eq!(
        (created.status, ask("GET", &new_path, &[], &[]).body.as_slice()),
        (201, &b"a new chunk"[..])
    );
    assert_eq!(ask("PUT", &path, &[("VS-Index", "0")], b"something else").status, 422);
    assert_eq!(ask("GET", &path, &[], &[]).body, chunk, "it is unchanged");
    let long = vec![7; CHUNK_BYTES_MAX + 1];
    assert_eq!(put_chunk(&node, asset, &long).1.status, 413);
    assert_eq!(put_chunk(&node, asset, &long[1..]).1.status, 201, "2 MiB are allowed");
    for path in [
        "/chunk/x/y".to_owned(),
        format!("/chunk/{asset}/00"),
        format!("/chunk/-1/{}", sha256_of(b"")),
    ] {
        assert_eq!(ask("GET", &path, &[], &[]).status, 400, "{path}");
    }
    assert_eq!(
        ask("GET", &format!("/chunk/{asset}/{}", sha256_of(b"nowhere")), &[], &[]).status,
        404
    );
    for (path, status) in [
        ("/livez", 200),
        ("/readyz", 200),
        ("/metrics", 200),
        ("/ping", 200),
        ("/", 200),
        ("/../etc/passwd", 404),
    ] {
        assert_eq!(
            ask(if path == "/ping" { "HEAD" } else { "GET" }, path, &[], &[]).status,
            status,
            "{path}"
        );
    }
}

#[tokio::test]
async fn health_and_reflection_are_served() {
    use tonic_health::pb::{
        HealthCheckRequest, health_check_response::ServingStatus, health_client::HealthClient,
    };
    use tonic_reflection::pb::v1::{
        ServerReflectionRequest, server_reflection_client::ServerReflectionClient,
        server_reflection_request::MessageRequest, server_reflection_response::MessageResponse,
    };

    let node = Node::start(&[]);
    let endpoint = tonic::transport::Endpoint::from_shared(format!("http://{}", node.addr()))
        .expect("the address is valid");
    let channel = endpoint.connect().await.expect("the node accepts connections");

    for service in ["", "vs.v1.Meta", "vs.v1.Upload", "vs.v1.Admin", "vs.v1.Cluster"] {
        let request = HealthCheckRequest { service: service.to_owned() };
        let answer = HealthClient::new(channel.clone()).check(request).await;
        assert_eq!(
            answer.map(|answer| answer.into_inner().status()).ok(),
            Some(ServingStatus::Serving),
            "{service}"
        );
    }

    let list = MessageRequest::ListServices(String::new());
    let ask = ServerReflectionRequest { host: String::new(), message_request: Some(list) };
    let stream =
        ServerReflectionClient::new(channel).server_reflection_info(tokio_stream::once(ask)).await;
    let mut stream = stream.expect("reflection is served").into_inner();
    let answer = stream
        .message()
        .await
        .expect("the node answers")
        .expect("there is a message")
        .message_response;
    let Some(MessageResponse::ListServicesResponse(list)) = answer else { panic!("{answer:?}") };

    let names: Vec<_> = list.service.into_iter().map(|service| service.name).collect();
    for service in
        ["vs.v1.Meta", "vs.v1.Upload", "vs.v1.Admin", "vs.v1.Cluster", "grpc.health.v1.Health"]
    {
        assert!(names.iter().any(|name| name == service), "{service} is not among {names:?}");
    }
}

#[test]
fn invalid_bytes_on_the_port_do_no_harm() {
    use std::io::{Read, Write};

    let mut node = Node::start(&[]);
    let inputs: &[&[u8]] = &[
        b"\0\0\0\0\0\0\0\0",
        b"GET / HTTP/1.1\r\n",
        b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\xff\xff\xff\xff\xff\xff",
        b"PUT /chunk/1/aa HTTP/1.1\r\nhost: x\r\ncontent-length: 99999999999999999999\r\n\r\n",
        b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03",
    ];

    for bytes in inputs {
        let mut stream =
            std::net::TcpStream::connect(node.addr()).expect("the node accepts connections");
        stream.write_all(bytes).expect("the bytes are sent");
        stream.shutdown(std::net::Shutdown::Write).expect("the connection is half closed");
        let _ = stream.read_to_end(&mut Vec::new());
    }

    // Idle connections must not block an upload.
    let open: Vec<_> = (0..50)
        .map(|_| std::net::TcpStream::connect(node.addr()).expect("the node accepts connections"))
        .collect();
    let _ = node.tools().upload(&Clip::Short.path(), &[]);
    drop(open);
    node.assert_alive();
    assert!(!node.log().contains("panicked"), "{}", node.log());
}
