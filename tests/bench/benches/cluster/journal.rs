//! The metadata journal of a lone node: what it costs an upload, its size, and a recovery from it.

use std::{fs, path::Path, time::Instant};

use nix::sys::signal::Signal;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        lone_node::{LoneNode, WITHOUT_WORKER},
        server::{Server, metric},
        table::{Row, Samples, Target, run_alternating},
        tools::{Tools, make_video, output_of, wait_until},
    },
    library,
    videos::{Content, ORIGINAL_CHUNKS, chunk_bytes_max},
};

const UPLOAD_RATIO_MAX: f64 = 1.05;
const SPACE_PERCENT_MAX: f64 = 0.1;
const RECOVERY_S_MAX: f64 = 120.0;

const VIDEO_MBIT_S: u32 = 16;
const VIDEO_SECONDS: u32 = 30;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    uploads(lab)?;

    let dir = lab.root.join("journal-library");
    library::fill(lab, &dir, lab.effort.videos, Content::Absent)?;
    complete_journal(&dir)?;
    space(lab, &dir.join("data/chunks"))?;
    recovery(lab, &dir)
}

/// Uploads in turns to a node with a journal and to one without.
fn uploads(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = make_video(lab.root, VIDEO_MBIT_S, VIDEO_SECONDS)?;
    let with = LoneNode::start(&lab.root.join("journal-on"), &[])?;
    let without = LoneNode::start(&lab.root.join("journal-off"), &["metadata.journal=off"])?;

    let (ours, peer) = run_alternating(
        lab.effort.rounds,
        |_| with.upload_ms(&video),
        |_| without.upload_ms(&video),
    )?;
    lab.table.row(&Row {
        what: "an upload with the journal",
        unit: "ms",
        ours: &ours,
        peer: Some(("without", &peer)),
        target: Some(Target::AtMost(UPLOAD_RATIO_MAX)),
    });
    Ok(())
}

/// Runs the node until its journal has caught up. Unlike an upload, the fill does not wait for it.
fn complete_journal(dir: &Path) -> BenchResult<()> {
    let mut server = Server::vsd(dir, &["--set", WITHOUT_WORKER])?;
    server.start()?;
    server.await_ready()?;
    wait_until("the journal", || Ok(metric(server.addr, "vsd_journal_copies")? > 0.0))?;

    server.signal(Signal::SIGTERM)?;
    server.await_end()
}

/// Compares one directory's journal with the originals that the library's manifests describe.
fn space(lab: &mut BenchContext<'_>, chunk_dir: &Path) -> BenchResult<()> {
    let mut journal_bytes = 0;
    for entry in fs::read_dir(chunk_dir)? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "vsj") {
            journal_bytes += fs::metadata(path)?.len();
        }
    }
    let original_bytes = lab.effort.videos * ORIGINAL_CHUNKS * u64::from(chunk_bytes_max());

    let percent = 100.0 * journal_bytes as f64 / original_bytes as f64;
    for (what, unit, value, target) in [
        ("the journal of the large library", "MB", journal_bytes as f64 / 1e6, None),
        ("  … of its originals", "%", percent, Some(Target::OursAtMost(SPACE_PERCENT_MAX))),
    ] {
        lab.table.row(&Row { what, unit, ours: &Samples::from_iter([value]), peer: None, target });
    }
    Ok(())
}

/// Recovers the library in `dir` into a new data directory.
fn recovery(lab: &mut BenchContext<'_>, dir: &Path) -> BenchResult<()> {
    let mut command = Tools::new(dir, String::new())?.command("vsd")?;
    command.args(["recover", "--yes", "--from-disks"]).arg(dir.join("data/chunks"));
    command.arg("--data-dir").arg(dir.join("recovered"));

    let began = Instant::now();
    let report = String::from_utf8(output_of("vsd recover", command.output()?)?)?;
    let took_s = began.elapsed().as_secs_f64();
    if !report.replace(',', "").contains(&format!("with {} videos", lab.effort.videos)) {
        return Err(format!("videos are missing: {report}").into());
    }

    lab.table.row(&Row {
        what: "recover it from its disk",
        unit: "s",
        ours: &Samples::from_iter([took_s]),
        peer: None,
        target: Some(Target::OursAtMost(RECOVERY_S_MAX)),
    });
    Ok(())
}
