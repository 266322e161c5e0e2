//! Rewrites this node's state, snapshot and Raft log, so that they have no words of purged videos.
//!
//! No entry of the log is ever edited. A snapshot takes the place of the entries, as it does when the log has grown long.

use std::{fmt::Display, time::Duration};

use tokio::task::block_in_place;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::boxed;

use super::handle::Meta;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long each step may wait. An idle leader writes an entry every five minutes.
const WAIT_MAX: Duration = Duration::from_mins(20);

impl Meta {
    /// Erases from the files what the present state no longer has.
    #[boxed]
    pub async fn erase_metadata_files(&self) -> Result<(), Failure> {
        let node = &self.inner;

        // RocksDB keeps what an open read may see.
        node.state.forget_marked();
        let generation = node.state.generation();
        let sequence = generation.sequence();
        wait_until("an earlier read has not ended", || {
            generation.has_reader_before(sequence).map(|has_reader| !has_reader).map_err(failed)
        })
        .await?;

        // After a failed write RocksDB takes no more, so the disk must have room for new files.
        if !node.state.has_room_for_snapshot() {
            return Err(Failure::new(
                ErrorCode::NoSpace,
                "the metadata's disk has no room to rewrite it",
            ));
        }
        block_in_place(|| generation.rewrite()).map_err(failed)?;
        block_in_place(|| node.state.remove_damaged()).map_err(failed)?;

        // A snapshot has the files of the state. One of a later entry was surely made from the new ones.
        let applied = self.watch_applied();
        let rewritten_at = *applied.borrow();
        wait_until("the log has not grown", || Ok(*applied.borrow() > rewritten_at)).await?;
        let snapshot = node.snapshot().await?;

        node.raft.trigger().purge_log(snapshot.index).await.map_err(failed)?;
        wait_until("another node is still being sent the log", || {
            Ok(node
                .log
                .purged()
                .map_err(failed)?
                .is_some_and(|purged| purged.index >= snapshot.index))
        })
        .await?;
        block_in_place(|| node.log.rewrite()).map_err(failed)
    }
}

async fn wait_until(
    obstacle: &str,
    is_done: impl Fn() -> Result<bool, Failure>,
) -> Result<(), Failure> {
    for _ in 0..WAIT_MAX.as_millis() / POLL_INTERVAL.as_millis() {
        if is_done()? {
            return Ok(());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Err(Failure::new(ErrorCode::Timeout, obstacle))
}

fn failed(error: impl Display) -> Failure {
    Failure::new(ErrorCode::DataDir, "cannot rewrite the metadata").because(error.to_string())
}
