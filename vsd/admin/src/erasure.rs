//! The task that erases the words of purged videos (`internals/erasure.md`).
//!
//! The leader first takes them out of the tables, in one round for all purges of a few hours. Each node then rewrites its
//! own files, and notes the round in its data directory. A step that cannot be done safely is repeated later, and reported.

use std::{
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    sync::lock,
    unit::millis,
};
use vsd_base::{boxed, files::write_secret, system::wall_ms};
use vsd_core_state::meta::{LibraryCommand, table::erasure::Purges};
use vsd_meta::Meta;

use crate::node::{ErasureDelay, Node};

/// The file in the data directory that names the last round which this node has finished.
const MARKER: &str = "erased";
const POLL_INTERVAL_MAX: Duration = Duration::from_mins(10);

/// Runs for ever.
#[boxed]
pub async fn keep_erasing(node: Node, data_dir: PathBuf) {
    let interval = node.meta.timing().erasure_delay.min(POLL_INTERVAL_MAX);
    loop {
        node.meta.poller().sleep(interval).await;

        let Ok(record) = node.meta.local().view().erasure() else { continue };
        let mut delay = None;
        if let Some(waiting) = record.waiting
            && let Err(why) = clear_tables(&node.meta, waiting).await
        {
            delay = Some(ErasureDelay { since_ms: waiting.first_ms, why });
        }
        if let Some(cleared) = record.cleared
            && let Err(why) = rewrite_files(&node, &data_dir, cleared).await
        {
            delay = Some(ErasureDelay { since_ms: cleared.first_ms, why });
        }

        let mut reported = lock(&node.erasure_delay);
        if let Some(delay) = &mut delay {
            tracing::warn!(why = %delay.why, "cannot erase the words of purged videos yet; will retry");
            delay.since_ms = reported.as_ref().map_or(delay.since_ms, |earlier| earlier.since_ms);
        }
        *reported = delay;
    }
}

/// Takes the words out of all tables, if this node leads and the round is due.
async fn clear_tables(meta: &Meta, waiting: Purges) -> Result<(), Failure> {
    let is_due = wall_ms().abs_diff(waiting.first_ms) >= millis(meta.timing().erasure_delay);
    if !is_due || meta.leader_term().is_none() {
        return Ok(());
    }

    let state = meta.read().await?;
    let Some(Purges { index, .. }) = state.view().erasure()?.waiting else { return Ok(()) };
    // The record of a purged video's asset has its chapters.
    if state.view().has_dead_asset()? {
        return Err(Failure::new(
            ErrorCode::Busy,
            "the records of purged videos are still being removed",
        ));
    }
    let remnants = block_in_place(|| state.view().remnants())?;
    drop(state);

    for page in remnants.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::RemnantsErase { remnants: page.to_vec() }).await?;
    }
    meta.change_as_node(LibraryCommand::ErasureEnd { index }).await.map(drop)
}

/// Rewrites this node's files, unless it has done so for this round.
async fn rewrite_files(node: &Node, data_dir: &Path, cleared: Purges) -> Result<(), Failure> {
    let marker = data_dir.join(MARKER);
    let round = format!("{} {}\n", cleared.index, cleared.first_ms);
    if fs::read_to_string(&marker).is_ok_and(|done| done == round) {
        return Ok(());
    }
    let last_event = node.meta.local().view().journal_bounds()?.last.id;

    // One obstacle must not keep the words in the other files.
    let of_journal = node.meta.journal_barrier().erase_before(cleared.index).await;
    let of_metadata = node.meta.erase_metadata_files().await;
    let of_index = node.search.erase_purged(last_event).await;
    of_journal.and(of_metadata).and(of_index)?;

    // If a crash loses this, the round is only repeated.
    write_secret(data_dir, MARKER, &round).map_err(|error| {
        Failure::new(ErrorCode::DataDir, format!("cannot write {}", marker.display()))
            .because(error)
    })
}
