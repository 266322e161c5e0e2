//! Engine reads from the page cache, compared with `pread` and CRC-32C of the same bytes.

use std::{fs::File, os::unix::fs::FileExt, path::Path, sync::Arc};

use bytes::Bytes;
use tokio::runtime::Runtime;
use vs_core::{crc::Crc, hash::Hash, id::AssetId, pool::BufferPool};
use vsd_core_engine::storage::{ChunkKey, Location, Put, VerifiedChunk};
use vsd_store::bench::{BenchDir, config};

use crate::{
    CHUNK_BYTES, Effort,
    common::{
        BenchResult,
        disk::random_bytes,
        table::{Row, Table, Target, mb_per_s, run_alternating, timed},
    },
};

/// Passes over all chunks in a round: memory is fast.
const PASSES: usize = 8;
/// Bytes of a record before its payload.
const HEADER_BYTES: u64 = 128;

pub(crate) fn measure(table: &mut Table, root: &Path, effort: Effort) -> BenchResult<()> {
    let dir = root.join("get");
    let chunks = BenchDir::open(&dir, config())?;
    let mut keys = Vec::new();
    let runtime = Runtime::new()?;
    for nth in 0..effort.chunks {
        let bytes = Bytes::from(random_bytes(nth as u64, CHUNK_BYTES));
        let hash = Hash::of(&bytes);
        let put = Put::new(AssetId(1), VerifiedChunk::verify(bytes, hash)?);
        runtime.block_on(chunks.write(put.into()))?;
        keys.push(ChunkKey { hash, asset: AssetId(1) });
    }

    // The baseline reads the same bytes directly from the superblock files.
    let places: Vec<Location> = keys.iter().filter_map(|key| chunks.locate(key)).collect();
    let numbers = places.iter().map(|place| place.superblock);
    let files = numbers
        .map(|number| File::open(dir.join(format!("{number:08}.vsb"))))
        .collect::<Result<Vec<_>, _>>()?;

    let total = PASSES * keys.len() * CHUNK_BYTES;
    let mut buffer = Arc::<BufferPool>::default().take(CHUNK_BYTES);
    let (ours, peer) = run_alternating(
        effort.rounds,
        |_| {
            let (read, took) = timed(|| {
                (0..PASSES).flat_map(|_| &keys).try_for_each(|key| chunks.get(key).map(drop))
            });
            read?;
            Ok(mb_per_s(total, took))
        },
        |_| {
            let (read, took) = timed(|| {
                (0..PASSES).flat_map(|_| files.iter().zip(&places)).try_fold(
                    0,
                    |sum, (file, place)| {
                        file.read_exact_at(buffer.as_mut(), place.offset + HEADER_BYTES)?;
                        std::io::Result::Ok(sum ^ Crc::of(buffer.as_ref()).0)
                    },
                )
            });
            std::hint::black_box(read?);
            Ok(mb_per_s(total, took))
        },
    )?;

    drop(chunks);
    std::fs::remove_dir_all(&dir)?;

    table.row(&Row {
        what: "GET 2 MiB through the engine, page cache",
        unit: "MB/s",
        ours: &ours,
        peer: Some(("pread + CRC-32C", &peer)),
        target: Some(Target::AtLeast(0.9)),
    });
    Ok(())
}
