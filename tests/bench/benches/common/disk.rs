//! The disk baseline (plain write and sync) and its test data.

use std::{fs::File, os::unix::fs::FileExt, path::Path};

use vs_core::random::SplitMix64;

use super::{
    BenchResult,
    table::{mb_per_s, timed},
};

/// Appends the pieces to a new file, syncing at the given byte interval and at the end. Returns
/// MB/s.
pub(crate) fn write_baseline<P: AsRef<[u8]>>(
    path: &Path,
    pieces: &[P],
    sync_bytes: usize,
) -> BenchResult<f64> {
    let file = File::create(path)?;
    let (written, took) = timed(|| -> std::io::Result<usize> {
        let mut end = 0;
        let mut unsynced = 0;
        for piece in pieces.iter().map(AsRef::as_ref) {
            file.write_all_at(piece, end as u64)?;
            end += piece.len();
            unsynced += piece.len();
            if unsynced >= sync_bytes {
                file.sync_data()?;
                unsynced = 0;
            }
        }
        file.sync_data()?;
        Ok(end)
    });
    std::fs::remove_file(path)?;
    Ok(mb_per_s(written?, took))
}

/// Incompressible bytes.
pub(crate) fn random_bytes(seed: u64, bytes: usize) -> Vec<u8> {
    let mut random = SplitMix64::new(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let words = std::iter::repeat_with(|| random.next_u64().to_le_bytes());
    words.flatten().take(bytes).collect()
}
