//! Requests and files that the tests of the gateway share.

use std::{
    fs,
    io::Write,
    net::TcpStream,
    path::{Path, PathBuf},
};

use serde_json::Value;
use vs_tests::{
    Node,
    http::{self, Answer},
    media::{Clip, ffmpeg::ffmpeg},
    program::{bare, run_with},
    random::Rng,
    wait::{TIMEOUT, wait_for},
};

pub(super) type Headers<'a> = &'a [(&'a str, &'a str)];

pub(super) const TUS: (&str, &str) = ("tus-resumable", "1.0.0");
pub(super) const TUS_BODY: (&str, &str) = ("content-type", "application/offset+octet-stream");
pub(super) const FORM: (&str, &str) = ("content-type", "multipart/form-data; boundary=next-part");
pub(super) const PICTURE: &str = "-f lavfi -i testsrc2=s=96x54:r=10";
/// Brighter with time, and white at 1 s only.
pub(super) const CLOCK: &str =
    "-f lavfi -i color=s=96x54:r=10,geq=lum='if(eq(N,10),235,16+4*T)':cb=128:cr=128";
pub(super) const H264: &str = "-c:v libx264 -preset veryfast -pix_fmt yuv420p -sc_threshold 0";

#[track_caller]
pub(super) fn expect(
    status: u16,
    node: &Node,
    method: &str,
    path: &str,
    headers: Headers<'_>,
    body: &[u8],
) -> Answer {
    let answer = http::ask(node.addr(), method, path, headers, body).expect("the node answers");
    assert_eq!(answer.status, status, "{method} {path} {headers:?}: {:.500}", text(&answer));
    answer
}

#[track_caller]
pub(super) fn get(node: &Node, path: &str) -> Answer {
    expect(200, node, "GET", path, &[], &[])
}

pub(super) fn text(answer: &Answer) -> String {
    String::from_utf8_lossy(&answer.body).into_owned()
}

pub(super) fn parsed(answer: &Answer) -> Value {
    serde_json::from_slice(&answer.body).expect("the body is JSON")
}

#[track_caller]
pub(super) fn string(value: &Value) -> String {
    value.as_str().expect("it is a string").to_owned()
}

pub(super) fn read(path: &Path) -> Vec<u8> {
    fs::read(path).expect("the file is readable")
}

pub(super) fn write(node: &Node, name: &str, bytes: &[u8]) -> PathBuf {
    let path = node.work_dir().join(name);
    fs::write(&path, bytes).expect("the file is written");
    path
}

pub(super) fn generate(node: &Node, name: &str, args: &str) -> PathBuf {
    let path = node.work_dir().join(name);
    ffmpeg(&args.split_whitespace().chain(path.to_str()).collect::<Vec<_>>());
    path
}

/// Uploads with `vsctl`, and returns the URL of the video.
pub(super) fn store(node: &Node, path: &Path, flags: &[&str]) -> String {
    format!("/videos/{}", node.tools().upload(path, flags).id)
}

/// A short clip, followed by a box of noise that players skip.
pub(super) fn padded(bytes: u32) -> Vec<u8> {
    let mut rng = Rng::seeded(bytes.into());
    let mut file = [&read(&Clip::Short.path())[..], &(bytes + 8).to_be_bytes(), b"free"].concat();
    (0..bytes / 8).for_each(|_| file.extend_from_slice(&rng.next_u64().to_le_bytes()));
    file
}

pub(super) fn base64(bytes: &[u8]) -> String {
    run_with(bare("base64").arg("-w0"), bytes).ok().out()
}

pub(super) fn percent(text: &str) -> String {
    text.bytes().map(|byte| format!("%{byte:02X}")).collect()
}

/// Sends a request and leaves its connection open.
pub(super) fn begin_request(
    node: &Node,
    line: &str,
    headers: Headers<'_>,
    length: usize,
    part: &[u8],
) -> TcpStream {
    let mut stream = TcpStream::connect(node.addr()).expect("the node listens");
    let headers: String =
        headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")).collect();
    let head = format!(
        "{line} HTTP/1.1\r\nhost: {}\r\n{headers}content-length: {length}\r\n\r\n",
        node.addr()
    );
    stream.set_read_timeout(Some(TIMEOUT)).expect("the timeout is set");
    stream.write_all(&[head.as_bytes(), part].concat()).expect("the node reads");
    stream
}

pub(super) fn form(title: &str, file: &[u8]) -> Vec<u8> {
    let part = "--next-part\r\ncontent-disposition: form-data; name=";
    let head =
        format!("{part}\"title\"\r\n\r\n{title}\r\n{part}\"file\"; filename=\"film.mp4\"\r\n\r\n");
    [head.as_bytes(), file, b"\r\n--next-part--\r\n"].concat()
}

pub(super) fn location(answer: &Answer) -> String {
    answer.header("location").expect("it names the upload").to_owned()
}

#[track_caller]
pub(super) fn tus_create(node: &Node, length: usize, fields: Headers<'_>) -> String {
    let fields: Vec<_> =
        fields.iter().map(|(key, value)| format!("{key} {}", base64(value.as_bytes()))).collect();
    let headers =
        [TUS, ("upload-length", &length.to_string()), ("upload-metadata", &fields.join(","))];
    location(&expect(201, node, "POST", "/uploads", &headers, &[]))
}

#[track_caller]
pub(super) fn tus_append(
    status: u16,
    node: &Node,
    upload: &str,
    offset: usize,
    more: Headers<'_>,
    bytes: &[u8],
) {
    let from = offset.to_string();
    let answer = expect(
        status,
        node,
        "PATCH",
        upload,
        &[&[TUS, TUS_BODY, ("upload-offset", &from)], more].concat(),
        bytes,
    );
    assert_eq!(
        answer.header("upload-offset"),
        (status == 204).then(|| (offset + bytes.len()).to_string()).as_deref()
    );
}

pub(super) fn tus_offset(node: &Node, upload: &str) -> usize {
    let answer = expect(200, node, "HEAD", upload, &[TUS], &[]);
    answer.header("upload-offset").and_then(|offset| offset.parse().ok()).expect("it has an offset")
}

/// Waits until an upload is a video with these bytes, and returns its URL.
#[track_caller]
pub(super) fn await_video(node: &Node, upload: &str, file: &[u8]) -> String {
    let video = wait_for("the upload to be ready", || {
        let session = parsed(&get(node, upload));
        assert!(session["error"].is_null(), "{session}");
        (session["state"] == "ready").then(|| format!("/videos/{}", string(&session["video_id"])))
    });
    assert!(get(node, &format!("{video}/stream")).body == file, "the original differs");
    video
}

pub(super) fn attribute<'a>(line: &'a str, name: &str) -> &'a str {
    let rest = [':', ','].iter().find_map(|mark| line.split_once(&format!("{mark}{name}=")));
    let rest = rest.unwrap_or_else(|| panic!("no {name} in {line}")).1;
    rest.strip_prefix('"')
        .map_or(rest.split(',').next(), |rest| rest.split('"').next())
        .unwrap_or_default()
}
