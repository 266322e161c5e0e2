//! Cost of committing the manifest of a large upload: 10,000 chunks, or 20 GB of video.
//!
//! Only metadata is written. The parts are committed sequentially, as in a real upload, and
//! compared with puts of the same size.

use std::time::Instant;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        server::written_bytes,
        table::{Row, Samples, print_line},
    },
    etcd::{self, Etcd},
    videos::{Upload, chunk_bytes_max, original},
    vsd::Vsd,
};

const CHUNKS: u64 = 10_000;

/// Results for the parts of one upload, or the equivalent puts.
#[derive(Default)]
struct Figures {
    took_ms: Samples,
    /// Summed over all servers.
    written_mb: Samples,
}

pub(crate) fn measure(
    lab: &mut BenchContext<'_>,
    vsd: &Vsd,
    etcd: Option<&Etcd>,
) -> BenchResult<()> {
    let mut ours = Figures::default();
    let mut peer = Figures::default();
    let leaders = (vsd.leader(lab)?, etcd.map(|etcd| etcd.leader(lab)).transpose()?);

    for round in 0..lab.effort.rounds {
        let parts = lab.runtime.block_on(upload(vsd, leaders.0, &mut ours))?;
        if round == 0 {
            let bytes: usize = parts.iter().map(Vec::len).sum();
            let count = parts.len();
            let each = bytes as f64 / CHUNKS as f64;
            print_line(&format!(
                "{CHUNKS} chunks: {count} commits of {bytes} bytes in all, {each:.1} a chunk"
            ));
        }
        if let (Some(etcd), Some(leader)) = (etcd, leaders.1) {
            lab.runtime.block_on(puts(etcd, leader, parts, &mut peer))?;
        }
    }

    let row = |what, unit, ours, peer| Row { what, unit, ours, peer, target: None };
    let with_peer = |figures| etcd.map(|_| ("etcd put", figures));
    let what = "parts of an upload of 10,000 chunks";
    lab.table.row(&row(what, "ms", &ours.took_ms, with_peer(&peer.took_ms)));
    let what = "  … disk writes, 3 nodes";
    lab.table.row(&row(what, "MB", &ours.written_mb, with_peer(&peer.written_mb)));
    Ok(())
}

/// Runs an upload and times the parts of its original.
async fn upload(vsd: &Vsd, leader: usize, figures: &mut Figures) -> BenchResult<Vec<Vec<u8>>> {
    let library = vsd.library(leader).await?;
    let upload = Upload::begin(&library, 0).await?;
    let (original, parts) = upload.gather(original(), CHUNKS, 1, chunk_bytes_max());
    let bytes = parts.iter().map(|part| part.bytes.clone()).collect();
    let before = all_written_mb(&vsd.pids())?;
    let began = Instant::now();
    for part in parts {
        upload.put(part).await?;
    }
    figures.took_ms.push(began.elapsed().as_secs_f64() * 1e3);
    figures.written_mb.push(all_written_mb(&vsd.pids())? - before);
    upload.finish(original).await?;
    Ok(bytes)
}

async fn puts(
    etcd: &Etcd,
    leader: usize,
    parts: Vec<Vec<u8>>,
    figures: &mut Figures,
) -> BenchResult<()> {
    let mut putter = etcd.putters(leader, 1).await?.pop().ok_or("no client")?;
    let before = all_written_mb(&etcd.pids())?;
    let began = Instant::now();
    for (no, part) in parts.into_iter().enumerate() {
        etcd::put(&mut putter.to, format!("part-{no}").into_bytes(), part).await?;
    }
    figures.took_ms.push(began.elapsed().as_secs_f64() * 1e3);
    figures.written_mb.push(all_written_mb(&etcd.pids())? - before);
    Ok(())
}

fn all_written_mb(servers: &[u32]) -> BenchResult<f64> {
    servers.iter().map(|server| Ok(written_bytes(*server)? / 1e6)).sum()
}
