//! Reads from each disk. The other checks judge a disk by its index in memory, and let it sleep.

use std::time::Duration;

use futures::future::join_all;
use tokio::time::timeout;
use vs_core::text::counted;
use vsd_core_engine::copies::dirs::ReconcilerHost;
use vsd_store::storage::{dir_set::DirSet, store::ChunkStore};

use super::check::{Check, list_or};

/// The timeout of the read check: longer than a disk takes to spin up, shorter than `vsctl doctor`
/// waits for a node.
const READ_TIMEOUT: Duration = Duration::from_secs(22);
/// A disk fails the check if so many chunks in a row cannot be read. Less is left to the scrub.
const SAMPLE_CHUNKS: usize = 3;

pub(crate) async fn run(store: &ChunkStore) -> Check {
    let dirs = store.dirs();
    let reads = (0..dirs.len()).map(|dir| timeout(READ_TIMEOUT, read_sample(&dirs, dir)));

    let mut readable = 0_usize;
    let mut failed = Vec::new();
    for (dir, read) in dirs.iter().zip(join_all(reads).await) {
        match read {
            Ok(None) => {}
            Ok(Some(true)) => readable += 1,
            Ok(Some(false)) | Err(_) => {
                dir.check_disk_soon();
                let fault = if dir.is_gone() {
                    "was removed, renamed or unmounted"
                } else {
                    "cannot be read"
                };
                failed.push(format!("{} ({}) {fault}", dir.id(), dir.path().display()))
            }
        }
    }

    let all_well =
        format!("read {} from disk, one per non-empty directory", counted(readable, "chunk"));
    let remedy = "mount the disk; if it is mounted, see `dmesg`, check its cable, and replace it";
    Check::new("disk-read", list_or(&failed, &all_well))
        .fail_if(!failed.is_empty(), remedy)
        .unknown_if(readable == 0, "there is no chunk to read yet")
}

/// Returns whether a chunk could be read past the caches, or `None` if there is none.
async fn read_sample(dirs: &DirSet, dir: usize) -> Option<bool> {
    let reader = dirs[dir].reader();
    let start = rand::random();
    let mut sample = reader.list(&(start..=u64::MAX), None, SAMPLE_CHUNKS);
    sample.extend(reader.list(&(0..=start), None, SAMPLE_CHUNKS - sample.len()));

    for key in &sample {
        if dirs.check(dir, *key).await {
            return Some(true);
        }
    }

    // Garbage collection may have deleted the sample meanwhile.
    sample.iter().any(|key| reader.chunk_bytes(key).is_some()).then_some(false)
}
