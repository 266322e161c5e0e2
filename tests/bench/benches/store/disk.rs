//! Raw disk performance.

use std::{fs::File, os::unix::fs::FileExt, path::Path};

use crate::{
    CHUNK_BYTES, Effort,
    common::{
        BenchResult,
        disk::{random_bytes, write_baseline},
        table::{Row, Samples, Table, timed},
    },
};

/// Number of timed small syncs.
const SMALL_SYNCS: usize = 20;
const SMALL_BYTES: usize = 4096;

pub(crate) fn measure(table: &mut Table, root: &Path, effort: Effort) -> BenchResult<()> {
    let pieces = vec![random_bytes(1, CHUNK_BYTES); effort.chunks];
    let mut streamed = Samples::default();
    let mut small = Samples::default();
    for _ in 0..effort.rounds {
        streamed.push(write_baseline(&root.join("plain"), &pieces, usize::MAX)?);
        small.push(small_sync_ms(root)?);
    }
    let row = |what, unit, ours| Row { what, unit, ours, peer: None, target: None };
    table.row(&row("disk: sequential write, synced at the end", "MB/s", &streamed));
    table.row(&row("disk: 4 KiB append + fdatasync", "ms", &small));
    Ok(())
}

/// Median latency of a small synced append.
fn small_sync_ms(root: &Path) -> BenchResult<f64> {
    let path = root.join("small");
    let file = File::create(&path)?;
    let bytes = random_bytes(2, SMALL_BYTES);
    let mut times = Vec::new();
    for nth in 0..SMALL_SYNCS {
        let (done, took) = timed(|| {
            file.write_all_at(&bytes, (nth * SMALL_BYTES) as u64)?;
            file.sync_data()
        });
        done?;
        times.push(took.as_secs_f64() * 1e3);
    }
    std::fs::remove_file(&path)?;
    Ok(times.into_iter().collect::<Samples>().median())
}
