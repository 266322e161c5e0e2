//! Checks media files with ffmpeg: which streams they have, and whether these decode.

use std::{
    collections::BTreeSet,
    io::Read,
    path::Path,
    process::{Command, Stdio},
};

use serde_json::Value;

use crate::{
    program::{bare, run},
    tools::Tools,
};

/// The result of decoding one stream.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded {
    pub code: i32,
    /// Video frames, or audio samples of one channel.
    pub count: u64,
    /// ffmpeg's messages without numbers and addresses.
    pub messages: BTreeSet<String>,
}

/// Runs ffmpeg, which must succeed.
#[track_caller]
pub fn ffmpeg(args: &[&str]) {
    run(bare("ffmpeg").args(["-nostdin", "-v", "error", "-y"]).args(args)).ok();
}

/// The streams of a file as ffprobe lists them.
#[must_use]
#[track_caller]
pub fn streams(path: &Path) -> Vec<Value> {
    let output = run(bare("ffprobe")
        .args(["-v", "quiet", "-print_format", "json", "-show_streams"])
        .arg(path))
    .ok();
    output.json()["streams"].as_array().expect("streams are a list").clone()
}

/// When each frame of a file's first stream is shown, in seconds and in order.
#[must_use]
pub fn frame_times(path: &Path) -> Vec<f64> {
    let args = [
        "-v",
        "quiet",
        "-select_streams",
        "0",
        "-show_entries",
        "packet=pts_time",
        "-of",
        "default=nw=1:nk=1",
    ];
    let mut times: Vec<f64> =
        run(bare("ffprobe").args(args).arg(path)).ok().out().lines().flat_map(str::parse).collect();
    times.sort_by(f64::total_cmp);
    times
}

/// Requires that the index of a track names each of its `moof` boxes, with the time of a frame.
/// Returns the index.
#[track_caller]
pub fn assert_indexed(tools: &Tools, id: &str, track: &str) -> Vec<Value> {
    let index = tools.items(&["show", id, "--fragments", track]);
    let file = tools.download_track(id, track);
    let bytes = std::fs::read(&file).expect("the track is readable");
    let times = frame_times(&file);
    let boxes = std::iter::successors(Some(0), |at| {
        Some(at + u32::from_be_bytes(*bytes[*at..].first_chunk()?) as usize)
    });
    let moofs: Vec<_> = boxes.filter(|at| bytes.get(at + 4..at + 8) == Some(b"moof")).collect();
    assert_eq!(index.len(), moofs.len(), "{index:?}");
    for (fragment, at) in index.iter().zip(&moofs) {
        let first = index
            .iter()
            .position(|other| other["segment"] == fragment["segment"])
            .expect("it finds itself");
        assert_eq!(fragment["offset"], at - moofs[first]);
        let time = fragment["time_us"].as_f64().expect("the time is a number") / 1e6;
        assert!(
            times.iter().any(|frame| (frame.max(0.0) - time).abs() < 0.001),
            "no frame at {fragment}"
        );
    }
    index
}

/// Decodes one stream of a file and counts its frames or samples.
#[must_use]
pub fn decode(path: &Path, stream: usize, kind: &str) -> Decoded {
    let mut command = bare("ffmpeg");
    command.args(["-nostdin", "-hide_banner", "-v", "warning", "-i"]).arg(path);
    command.args(["-map", &format!("0:{stream}"), "-dn"]);
    if kind == "video" {
        // one line per frame
        command.args(["-fps_mode", "passthrough", "-f", "framecrc", "pipe:1"]);
        count(
            &mut command,
            |bytes| {
                bytes
                    .split(|byte| *byte == b'\n')
                    .filter(|line| !line.is_empty() && line[0] != b'#')
                    .count() as u64
            },
            true,
        )
    } else {
        // two bytes per sample
        command.args(["-ac", "1", "-c:a", "pcm_s16le", "-f", "s16le", "pipe:1"]);
        let decoded = count(&mut command, |bytes| bytes.len() as u64, false);
        Decoded { count: decoded.count / 2, ..decoded }
    }
}

/// The text of a subtitle stream as WebVTT.
#[must_use]
#[track_caller]
pub fn subtitle(path: &Path, stream: usize) -> String {
    let mut command = bare("ffmpeg");
    command.args(["-nostdin", "-v", "error", "-i"]).arg(path);
    run(command.args(["-map", &format!("0:{stream}"), "-c:s", "webvtt", "-f", "webvtt", "pipe:1"]))
        .ok()
        .out()
}

/// Runs a command and sums up what `measure` returns for its output, which it gets in whole lines
/// if `by_line`.
fn count(command: &mut Command, measure: impl Fn(&[u8]) -> u64, by_line: bool) -> Decoded {
    let child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = child.expect("ffmpeg starts");
    let mut stdout = child.stdout.take().expect("the stream is a pipe");
    let mut stderr = child.stderr.take().expect("the stream is a pipe");

    // A thread reads the messages, so that ffmpeg never blocks on a full pipe.
    let messages = std::thread::spawn(move || {
        let mut messages = Vec::new();
        let _ = stderr.read_to_end(&mut messages);
        String::from_utf8_lossy(&messages).into_owned()
    });

    let mut buffer = vec![0; 256 << 10];
    let mut buffered = Vec::new();
    let mut count = 0;
    while let Ok(read @ 1..) = stdout.read(&mut buffer) {
        buffered.extend_from_slice(&buffer[..read]);
        let end = if by_line {
            buffered.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1)
        } else {
            buffered.len()
        };
        count += measure(&buffered[..end]);
        buffered.drain(..end);
    }

    let status = child.wait().expect("ffmpeg ends");
    let messages = messages.join().expect("the reader does not panic");
    Decoded {
        code: crate::program::code_of(status),
        count,
        messages: messages.lines().filter_map(normalize).collect(),
    }
}

/// A message without its source and numbers: `[aac @ 0x55] Number 7 of x` and `[mov @ 0x66] Number
/// 9 of x` are the same.
fn normalize(line: &str) -> Option<String> {
    let mut rest = line.trim();
    while let Some((source, text)) = rest.strip_prefix('[').and_then(|rest| rest.split_once("] "))
        && source.contains(" @ 0x")
    {
        rest = text;
    }
    let text: String = rest.chars().map(|c| if c.is_ascii_digit() { '#' } else { c }).collect();
    let mut kind = text.clone();
    while kind.contains("##") {
        kind = kind.replace("##", "#");
    }
    (!kind.is_empty() && !kind.contains("Last message repeated")).then_some(kind)
}
