//! The report at the end of a playback, the state that `--status-json` writes every second, and a
//! summary for people.

use std::{
    fs::File,
    io::{self, Write},
    path::{Path, PathBuf},
    time::Duration,
};

use serde::Serialize;
use vs_core::{
    error::Failure,
    unit::{format_hms, human_bytes, millis},
};
use vsplay_core::{
    report::{Report, rounded},
    snapshot::{NodeView, PlaybackState},
};

use super::{engine::Engine, outputs::write_failure};
use crate::options::is_stdout;

/// Writes the report as JSON.
pub(crate) fn write_report(path: &Path, report: &Report) -> Result<(), Failure> {
    // A report holds only numbers and strings, so serializing it cannot fail.
    let mut text = serde_json::to_string_pretty(report).unwrap_or_default();
    text.push('\n');

    let written = match is_stdout(path) {
        true => io::stdout().lock().write_all(text.as_bytes()),
        false => std::fs::write(path, text),
    };

    // A reader that has closed the pipe does not want the report.
    match written {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        written => written.map_err(|error| write_failure(path, &error)),
    }
}

/// One line of `--status-json`.
#[derive(Serialize)]
pub(crate) struct Status {
    state: PlaybackState,
    position_ms: u64,
    duration_ms: u64,
    buffer_ms: u64,
    held_bytes: u64,
    in_flight: usize,
    throughput_mbps: f64,
    rebuffer_count: u64,
    rebuffer_ms: u64,
    failovers: u64,
    bytes_fetched: u64,
    nodes: Vec<NodeStatus>,
    video: String,
    speed: f64,
    /// The tracks that are being fetched.
    tracks: Vec<String>,
    hedges: u64,
    switches: u64,
    spilled_bytes: u64,
}

#[derive(Serialize)]
struct NodeStatus {
    id: String,
    score: f64,
    in_flight: u32,
    chunks: u64,
}

impl From<&Engine> for Status {
    fn from(engine: &Engine) -> Self {
        let snapshot = engine.snapshot();
        let node = |node: &NodeView| NodeStatus {
            id: node.id.to_string(),
            score: rounded(node.score),
            in_flight: node.in_flight,
            chunks: node.chunks,
        };

        Self {
            state: snapshot.state,
            position_ms: millis(snapshot.position),
            duration_ms: millis(snapshot.end),
            buffer_ms: millis(snapshot.ahead),
            held_bytes: snapshot.held_bytes,
            in_flight: snapshot.in_flight,
            throughput_mbps: rounded(snapshot.throughput_mbps),
            rebuffer_count: snapshot.rebuffer_count,
            rebuffer_ms: millis(snapshot.rebuffer),
            failovers: snapshot.failovers,
            bytes_fetched: snapshot.bytes_fetched,
            nodes: snapshot.nodes.iter().map(node).collect(),
            video: engine.manifest.id.to_string(),
            speed: snapshot.speed,
            tracks: engine
                .player
                .selected()
                .map(|track| engine.tracks[track].name.clone())
                .collect(),
            hedges: snapshot.hedges,
            switches: snapshot.switches,
            spilled_bytes: engine.spilled_bytes(),
        }
    }
}

/// The output of `--status-json`.
#[derive(Debug)]
pub(crate) struct StatusFile {
    path: PathBuf,
    /// None for standard output.
    file: Option<File>,
}

impl StatusFile {
    /// Creates the file, unless the path stands for standard output.
    pub(crate) fn open(path: &Path) -> Result<Self, Failure> {
        let file = match is_stdout(path) {
            true => None,
            false => Some(File::create(path).map_err(|error| write_failure(path, &error))?),
        };
        Ok(Self { path: path.to_owned(), file })
    }

    /// Writes one line. False when the reader is gone.
    pub(crate) fn write(&mut self, engine: &Engine) -> Result<bool, Failure> {
        // A status holds only numbers and strings, so serializing it cannot fail.
        let mut line = serde_json::to_vec(&Status::from(engine)).unwrap_or_default();
        line.push(b'\n');

        let written = match &mut self.file {
            Some(file) => file.write_all(&line),
            None => {
                let mut stdout = io::stdout().lock();
                stdout.write_all(&line).and_then(|()| stdout.flush())
            }
        };

        match written {
            Ok(()) => Ok(true),
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(false),
            Err(error) => Err(write_failure(&self.path, &error)),
        }
    }
}

/// A summary in one line.
pub(crate) fn summary(report: &Report) -> String {
    let played = format_hms(Duration::from_millis(report.played_ms));
    let startup = report.startup_ms.map_or_else(|| "never".to_owned(), |ms| format!("{ms} ms"));
    let stalls = match report.rebuffer_count {
        0 => "no stalls".to_owned(),
        1 => format!("1 stall of {} ms", report.rebuffer_ms),
        n => format!("{n} stalls, {} ms in total", report.rebuffer_ms),
    };
    let tracks: Vec<_> = report.tracks.iter().map(|track| track.name.as_str()).collect();

    format!(
        "played {played} of {} · started in {startup} · {stalls} · {} verified, {} at {:.1} Mbit/s",
        tracks.join(", "),
        vs_core::text::counted(report.chunks_verified, "chunk"),
        human_bytes(report.bytes_fetched),
        report.throughput_mbps
    )
}
