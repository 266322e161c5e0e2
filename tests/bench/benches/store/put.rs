//! Durable PUTs through a directory's writer, compared with plain writes at the same sync interval.

use std::{
    cell::Cell,
    hint::black_box,
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
    time::Instant,
};

use bytes::Bytes;
use tokio::runtime::Runtime;
use vs_core::{hash::Hash, id::AssetId};
use vsd_core_engine::storage::{Put, VerifiedChunk};
use vsd_store::bench::{BenchDir, config};

use crate::{
    CHUNK_BYTES, Effort,
    common::{
        BenchResult,
        disk::{random_bytes, write_baseline},
        table::{Row, Table, Target, mb_per_s, run_alternating, timed},
    },
};

const SMALL_BYTES: usize = 64 << 10;
/// The peer's sync interval for small chunks.
const SMALL_SYNC_BYTES: usize = 4 << 20;

/// A PUT workload.
#[derive(Clone, Copy, Debug)]
struct Load {
    chunk_bytes: usize,
    chunks: usize,
    in_flight: usize,
    /// Whether chunks are hashed, as the daemon does on receipt.
    hashed: bool,
}

pub(crate) fn measure(table: &mut Table, root: &Path, effort: Effort) -> BenchResult<()> {
    let runtime = Runtime::new()?;
    for (in_flight, chunks) in [(1, effort.chunks / 2), (16, effort.chunks), (64, effort.chunks)] {
        for hashed in [false, true] {
            let what =
                format!("PUT 2 MiB, {in_flight} in flight{}", if hashed { ", hashed" } else { "" });
            let load = Load { chunk_bytes: CHUNK_BYTES, chunks, in_flight, hashed };
            compare(table, &runtime, root, effort, (&what, Target::AtLeast(0.9)), load, None)?;
        }
    }

    let bytes = random_bytes(0, CHUNK_BYTES);
    let threads = std::thread::available_parallelism()?.get();
    let hash = || {
        (0..effort.chunks).for_each(|_| {
            black_box(Hash::of(black_box(&bytes)));
        })
    };
    let round = || std::thread::scope(|scope| (0..threads).for_each(|_| drop(scope.spawn(hash))));
    let ours = (0..effort.rounds)
        .map(|_| mb_per_s(threads * effort.chunks * CHUNK_BYTES, timed(round).1))
        .collect();
    table.row(&Row {
        what: "SHA-256 alone, on all cores",
        unit: "MB/s",
        ours: &ours,
        peer: None,
        target: None,
    });

    let chunks = effort.chunks * CHUNK_BYTES / SMALL_BYTES / 2;
    let load = Load { chunk_bytes: SMALL_BYTES, chunks, in_flight: 64, hashed: false };
    let what = ("PUT 64 KiB, 64 in flight", Target::AtLeast(0.7));
    compare(table, &runtime, root, effort, what, load, Some(SMALL_SYNC_BYTES))
}

/// `sync_bytes` is the peer's sync interval; the default is the store's.
fn compare(
    table: &mut Table,
    runtime: &Runtime,
    root: &Path,
    effort: Effort,
    (what, target): (&str, Target),
    load: Load,
    sync_bytes: Option<usize>,
) -> BenchResult<()> {
    let dir = root.join("put");
    let chunks = Arc::new(BenchDir::open(&dir, config())?);

    let named: Vec<(Hash, Bytes)> = (0..load.chunks)
        .map(|nth| {
            let bytes = Bytes::from(random_bytes(nth as u64, load.chunk_bytes));
            (Hash::of(&bytes), bytes)
        })
        .collect();
    let verify = |(hash, bytes): &(Hash, Bytes)| VerifiedChunk::verify(bytes.clone(), *hash);
    let ready: Arc<[VerifiedChunk]> = named.iter().map(verify).collect::<Result<_, _>>()?;
    let named: Arc<[(Hash, Bytes)]> = named.into();
    let plain: Vec<Bytes> = named.iter().map(|(_, bytes)| bytes.clone()).collect();
    let total = load.chunks * load.chunk_bytes;

    // use the store's last sync interval; a warm-up gives the first value
    let sync_interval = Cell::new(0);
    let put = |asset| {
        let run = runtime.block_on(put_all(&chunks, &ready, &named, asset, load))?;
        sync_interval.set(sync_bytes.unwrap_or(total / run.syncs.max(1)));
        Ok(run.mb_per_s)
    };
    let _: f64 = put(0)?;
    let (ours, peer) = run_alternating(
        effort.rounds,
        |round| put(1 + round as u64),
        |_| write_baseline(&root.join("plain"), &plain, sync_interval.get()),
    )?;

    drop(chunks);
    std::fs::remove_dir_all(&dir)?;

    let name =
        format!("plain writer, sync every {:.1} MiB", sync_interval.get() as f64 / 1_048_576.0);
    table.row(&Row {
        what,
        unit: "MB/s",
        ours: &ours,
        peer: Some((&name, &peer)),
        target: Some(target),
    });
    Ok(())
}

struct Run {
    mb_per_s: f64,
    syncs: usize,
}

/// Puts every chunk under a new asset, so that rounds do not deduplicate.
async fn put_all(
    chunks: &Arc<BenchDir>,
    ready: &Arc<[VerifiedChunk]>,
    named: &Arc<[(Hash, Bytes)]>,
    asset: u64,
    load: Load,
) -> BenchResult<Run> {
    let syncs_before = chunks.stats().fsyncs;
    let next = Arc::new(AtomicUsize::new(0));

    let client = || {
        let chunks = Arc::clone(chunks);
        let ready = Arc::clone(ready);
        let named = Arc::clone(named);
        let next = Arc::clone(&next);
        async move {
            loop {
                let nth = next.fetch_add(1, Relaxed);
                let Some(chunk) = ready.get(nth) else { return BenchResult::Ok(()) };
                let chunk = if load.hashed {
                    let named = Arc::clone(&named);
                    let verify = move || VerifiedChunk::verify(named[nth].1.clone(), named[nth].0);
                    tokio::task::spawn_blocking(verify).await??
                } else {
                    chunk.clone()
                };
                chunks.write(Put::new(AssetId(asset), chunk).into()).await?;
            }
        }
    };

    let began = Instant::now();
    let clients: Vec<_> = (0..load.in_flight).map(|_| tokio::spawn(client())).collect();
    for client in clients {
        client.await??;
    }

    let mb_per_s = mb_per_s(ready.len() * load.chunk_bytes, began.elapsed());
    let syncs = usize::try_from(chunks.stats().fsyncs - syncs_before)?;
    Ok(Run { mb_per_s, syncs })
}
