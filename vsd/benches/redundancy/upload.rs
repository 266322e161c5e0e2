//! Upload of a 100 MB video with three replicas, compared with writing and syncing the same bytes on the shared disk.

use std::{
    cell::RefCell,
    path::{Path, PathBuf},
    thread,
    time::Instant,
};

use crate::{
    BenchContext, CHUNK_BYTES,
    common::{
        BenchResult,
        disk::{random_bytes, write_baseline},
        table::{Row, Samples, Target, mb_per_s, run_alternating},
        tools,
    },
    nodes::BenchCluster,
};

const NODES: usize = 3;
pub(crate) const LARGE_MBIT_S: u32 = 20;
/// The most bytes that a node writes per sync.
const SYNC_BYTES: usize = 16 << 20;
const TARGET: Target = Target::AtLeast(0.7);

/// Upload results other than throughput.
#[derive(Default)]
struct Figures {
    video_mb_s: Samples,
    written_per_video_byte: Samples,
    written_per_stored_byte: Samples,
    /// Bytes stored by the last upload.
    held_bytes: f64,
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = tools::make_video(lab.root, LARGE_MBIT_S, lab.effort.large_video_s)?;
    let nodes = BenchCluster::start(lab, "upload", NODES)?;
    let figures = RefCell::new(Figures::default());
    // the baseline writes as much as the last upload stored; a warm-up gives the first value
    upload(&nodes, &video, &mut figures.borrow_mut())?;
    let held_bytes = figures.take().held_bytes;
    let (ours, peer) = run_alternating(
        lab.effort.uploads,
        |_| upload(&nodes, &video, &mut figures.borrow_mut()),
        |_| plain(lab.root, held_bytes),
    )?;
    let figures = figures.into_inner();
    let mb = std::fs::metadata(&video)?.len() as f64 / 1e6;
    let what = format!("upload of {mb:.0} MB, 3 copies: bytes held");
    let peer = Some(("3 plain writers, sync every 16 MiB", &peer));
    lab.table.row(&Row { what: &what, unit: "MB/s", ours: &ours, peer, target: Some(TARGET) });
    let mut alone =
        |what, unit, ours| lab.table.row(&Row { what, unit, ours, peer: None, target: None });
    alone("  … bytes of the video", "MB/s", &figures.video_mb_s);
    alone("  … disk writes per video byte", "bytes", &figures.written_per_video_byte);
    alone("  … disk writes per stored byte", "bytes", &figures.written_per_stored_byte);
    Ok(())
}

/// Returns MB/s of stored bytes.
fn upload(nodes: &BenchCluster, video: &Path, figures: &mut Figures) -> BenchResult<f64> {
    let video_bytes = std::fs::metadata(video)?.len() as f64;
    let (before, written_before) = (nodes.stored_bytes()?, nodes.written_bytes()?);
    let began = Instant::now();
    let id = nodes.tools.upload(video, "replicate:3")?;
    let took_s = began.elapsed().as_secs_f64();
    let (_, after) = nodes.wait_until_stored(&id)?;
    let (held, written) = (after.bytes - before.bytes, nodes.written_bytes()? - written_before);
    figures.video_mb_s.push(video_bytes / 1e6 / took_s);
    figures.written_per_video_byte.push(written / video_bytes);
    figures.written_per_stored_byte.push(written / held);
    figures.held_bytes = held;
    Ok(held / 1e6 / took_s)
}

/// Writes the bytes in parallel, one file per node.
fn plain(root: &Path, bytes: f64) -> BenchResult<f64> {
    let piece = random_bytes(1, CHUNK_BYTES);
    let pieces = (bytes / (NODES * CHUNK_BYTES) as f64).ceil();
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a few hundred")]
    let pieces = vec![&piece; pieces as usize];
    let paths: Vec<PathBuf> = (1..=NODES).map(|nth| root.join(format!("plain{nth}"))).collect();
    let began = Instant::now();
    thread::scope(|scope| {
        let write = |path: &PathBuf| {
            let pieces = &pieces;
            let path = path.clone();
            scope.spawn(move || write_baseline(&path, pieces, SYNC_BYTES))
        };
        let writers: Vec<_> = paths.iter().map(write).collect();
        writers
            .into_iter()
            .try_for_each(|writer| writer.join().unwrap_or(Err("panicked".into())).map(drop))
    })?;
    Ok(mb_per_s(NODES * pieces.len() * CHUNK_BYTES, began.elapsed()))
}
