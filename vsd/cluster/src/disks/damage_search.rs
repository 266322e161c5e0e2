//! Looks for more damage on a disk of a mirror after a read from it has failed.
//!
//! A disk that was wiped still takes writes, and its index still lists every chunk. Until the next scrub, it would
//! count as a whole copy. Neighbours in hash order lie at random places of the disk, so a few intact ones show that
//! the damage is isolated, and the search ends. While most are damaged, it goes on over the whole disk.

use std::time::Duration;

use vsd_core_engine::copies::dirs::ReconcilerHost;
use vsd_meta::Meta;
use vsd_store::storage::dir_set::DirSet;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The search ends once it has lately read so many more intact chunks than damaged ones.
const INTACT_SURPLUS: u32 = 8;
/// The search waits for the reconciler while so many chunks are known to be damaged, since their list is bounded.
const BACKLOG_MAX: u64 = 1_000;

/// Searches one directory after each failed read. Runs for ever.
pub(super) async fn keep_searching(meta: &Meta, dirs: &DirSet, at: usize) {
    let dir = &dirs[at];
    let mut failed_reads = 0;
    loop {
        if dir.stats().corrupt_reads != failed_reads {
            search(meta, dirs, at).await;
            failed_reads = dir.stats().corrupt_reads;
        }
        meta.poller().next_poll(POLL_INTERVAL).await;
    }
}

async fn search(meta: &Meta, dirs: &DirSet, at: usize) {
    let dir = &dirs[at];
    let mut surplus = 0;
    let mut after = None;
    while surplus < INTACT_SURPLUS && !dir.is_lost() {
        if dir.stats().damaged >= BACKLOG_MAX {
            meta.poller().next_poll(POLL_INTERVAL).await;
            continue;
        }

        after = dir.reader().list(&(0..=u64::MAX), after, 1).pop();
        let Some(key) = after else { return };
        if dir.reader().is_known_damaged(&key) {
            continue;
        }

        // The check lists a bad copy as damaged, which is what the census and the reconciler go by.
        let is_intact = dirs.check(at, key).await;
        surplus = if is_intact { surplus + 1 } else { surplus.saturating_sub(1) };
    }
}
