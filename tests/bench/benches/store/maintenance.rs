//! PUT latency during scrub and compaction at the default rates, compared with an idle directory.

use std::{
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use bytes::Bytes;
use tokio::runtime::Runtime;
use vs_core::{hash::Hash, id::AssetId};
use vsd_core_engine::storage::{ChunkKey, Put, VerifiedChunk, WriteOp};
use vsd_store::bench::{BenchDir, config};

use crate::{
    CHUNK_BYTES, Effort,
    common::{
        BenchResult,
        disk::random_bytes,
        table::{Row, Samples, Table, Target, print_line, run_alternating},
    },
};

const IN_FLIGHT: usize = 4;
/// Small superblocks, so that there are many to compact.
const SUPERBLOCK_BYTES: u64 = 64 << 20;
/// Prefilled chunks per chunk of a round. Half of them are garbage.
const FILL: usize = 6;
/// Round length relative to a read round: p99 needs many PUTs.
const ROUND_TIME_FACTOR: f64 = 2.0;
const P99_RATIO_MAX: f64 = 1.5;

pub(crate) fn measure(table: &mut Table, root: &Path, effort: Effort) -> BenchResult<()> {
    let dir = root.join("maintenance");
    let mut config = config();
    config.superblock_bytes_max = SUPERBLOCK_BYTES;
    let chunks = Arc::new(BenchDir::open(&dir, config)?);
    let runtime = Runtime::new()?;
    let ready = (0..effort.chunks).map(|nth| {
        let bytes = Bytes::from(random_bytes(nth as u64, CHUNK_BYTES));
        let hash = Hash::of(&bytes);
        VerifiedChunk::verify(bytes, hash)
    });
    let ready: Arc<[VerifiedChunk]> = ready.collect::<Result<_, _>>()?;

    // Fill the store and delete every other chunk, so that compaction has work to do.
    let maintainer = chunks.start_maintenance()?;
    maintainer.pause();
    let mut garbage = Vec::new();
    for asset in 0..FILL {
        let asset = AssetId(u64::MAX - asset as u64);
        for (nth, chunk) in ready.iter().enumerate() {
            runtime.block_on(chunks.write(Put::new(asset, chunk.clone()).into()))?;
            garbage.extend((nth % 2 == 0).then_some(ChunkKey { hash: chunk.hash(), asset }));
        }
    }
    delete(&runtime, &chunks, &garbage)?;

    let next = Arc::new(AtomicU64::new(0));
    let seconds = effort.seconds * ROUND_TIME_FACTOR;
    let round = || -> BenchResult<f64> {
        let (p99_ms, written) = runtime.block_on(put_for(&chunks, &ready, &next, seconds))?;
        delete(&runtime, &chunks, &written)?;
        Ok(p99_ms)
    };
    let busy = |_| {
        maintainer.start();
        let p99_ms = round();
        maintainer.pause();
        p99_ms
    };
    let (busy, quiet) = run_alternating(effort.rounds, busy, |_| round())?;
    let moved = chunks.stats().moved_bytes >> 20;
    let scrubbed = maintainer.scrubbed_bytes() >> 20;

    drop(maintainer);
    drop(chunks);
    std::fs::remove_dir_all(&dir)?;

    print_line(&format!(
        "compacted {moved} MiB and scrubbed {scrubbed} MiB in {:.0} s",
        seconds * effort.rounds as f64
    ));
    table.row(&Row {
        what: "PUT 2 MiB, 4 in flight, p99 in maintenance",
        unit: "ms",
        ours: &busy,
        peer: Some(("left alone", &quiet)),
        target: Some(Target::AtMost(P99_RATIO_MAX)),
    });
    Ok(())
}

/// Puts chunks for the given time. Returns the p99 latency in milliseconds and what was written.
async fn put_for(
    chunks: &Arc<BenchDir>,
    ready: &Arc<[VerifiedChunk]>,
    next: &Arc<AtomicU64>,
    seconds: f64,
) -> BenchResult<(f64, Vec<ChunkKey>)> {
    let end = Instant::now() + Duration::from_secs_f64(seconds);
    let client = || {
        let chunks = Arc::clone(chunks);
        let ready = Arc::clone(ready);
        let next = Arc::clone(next);
        async move {
            let mut done = Vec::new();
            while Instant::now() < end {
                let nth = next.fetch_add(1, Relaxed);
                let chunk = ready[usize::try_from(nth)? % ready.len()].clone();
                let put = Put::new(AssetId(nth), chunk);
                let key = put.key();
                let began = Instant::now();
                chunks.write(put.into()).await?;
                done.push((began.elapsed().as_secs_f64() * 1e3, key));
            }
            BenchResult::Ok(done)
        }
    };

    let clients: Vec<_> = (0..IN_FLIGHT).map(|_| tokio::spawn(client())).collect();
    let mut all = Vec::new();
    for client in clients {
        all.extend(client.await??);
    }

    let (times, keys): (Vec<f64>, Vec<ChunkKey>) = all.into_iter().unzip();
    Ok((times.into_iter().collect::<Samples>().percentile(99), keys))
}

fn delete(runtime: &Runtime, chunks: &Arc<BenchDir>, keys: &[ChunkKey]) -> BenchResult<()> {
    runtime.block_on(async {
        let deletes: Vec<_> = keys
            .iter()
            .map(|key| {
                let chunks = Arc::clone(chunks);
                let key = *key;
                tokio::spawn(async move { chunks.write(WriteOp::Delete(key)).await })
            })
            .collect();
        for delete in deletes {
            delete.await??;
        }
        Ok(())
    })
}
