//! The mirror of a lone node: what it costs an upload, and how fast a replaced disk is filled.
//!
//! Both directories lie on the disk of the benchmark, so the second copy competes with the first.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Instant,
};

use nix::sys::signal::Signal;
use vsd_core_state::meta::table::SettingName;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        lone_node::LoneNode,
        server::metric,
        table::{Row, Samples, Target, run_alternating},
        tools::{make_video, wait_until},
    },
};

const UPLOAD_RATIO_MIN: f64 = 0.8;
const REBUILD_RATIO_MIN: f64 = 0.7;

const VIDEO_MBIT_S: u32 = 16;
const VIDEO_SECONDS: u32 = 30;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = make_video(lab.root, VIDEO_MBIT_S, VIDEO_SECONDS)?;
    let video_kb = fs::metadata(&video)?.len() as f64 / 1e3;
    let (mut mirrored, second_disk) = start(lab.root, 2)?;
    let (plain, _) = start(lab.root, 1)?;

    let (ours, peer) = run_alternating(
        lab.effort.rounds,
        |_| Ok(video_kb / mirrored.upload_ms(&video)?),
        |_| Ok(video_kb / plain.upload_ms(&video)?),
    )?;
    lab.table.row(&Row {
        what: "an upload to a mirror",
        unit: "MB/s",
        ours: &ours,
        peer: Some(("one copy", &peer)),
        target: Some(Target::AtLeast(UPLOAD_RATIO_MIN)),
    });
    drop(plain);

    let ours = Samples::from_iter([rebuild_mb_s(&mut mirrored, &second_disk)?]);
    let limit = Samples::from_iter([SettingName::RepairRate.default_value() as f64 / 1e6]);
    lab.table.row(&Row {
        what: "rebuild a replaced disk",
        unit: "MB/s",
        ours: &ours,
        peer: Some(("repair.rate", &limit)),
        target: Some(Target::AtLeast(REBUILD_RATIO_MIN)),
    });
    Ok(())
}

/// Starts a node with two disks, and returns the folder of the second.
fn start(root: &Path, copies: u8) -> BenchResult<(LoneNode, PathBuf)> {
    let dir = root.join(format!("copies-{copies}"));
    let [first, second] = ["first", "second"].map(|name| dir.join(name));
    fs::create_dir_all(&first)?;
    fs::create_dir_all(&second)?;

    let node = LoneNode::start(
        &dir,
        &[
            &format!("storage.copies={copies}"),
            &format!("storage.dirs={},{}", first.display(), second.display()),
            &format!("storage.disk_names={}=first,{}=second", first.display(), second.display()),
        ],
    )?;
    Ok((node, second))
}

/// Replaces a disk by an empty one. The time includes the start of the node.
fn rebuild_mb_s(node: &mut LoneNode, disk: &Path) -> BenchResult<f64> {
    let server = &mut node.server;
    let mirrored_bytes = metric(server.addr, "vsd_chunk_bytes")?;
    server.signal(Signal::SIGTERM)?;
    server.await_end()?;
    fs::remove_dir_all(disk)?;
    fs::create_dir(disk)?;
    fs::write(disk.join("dir.new"), "")?;

    let began = Instant::now();
    server.start()?;
    server.await_ready()?;
    wait_until("the rebuild", || Ok(metric(server.addr, "vsd_chunk_bytes")? >= mirrored_bytes))?;
    Ok(mirrored_bytes / 2e6 / began.elapsed().as_secs_f64())
}
