//! What housekeeping does for streams.

use super::context::{ApplyContext, ApplyError};
use crate::meta::{
    kv::TableError,
    table::{
        assets::Assets,
        layouts,
        streams::{PUBLISHER_SILENCE_MS, STREAM_US_MAX, StreamRecord, StreamState},
    },
    view::View,
};

/// How long an unplanned stream without a recording stays. Its owner may be setting a camera up, or want
/// to read what went wrong.
const UNPLANNED_KEEP_MS: u64 = 3_600_000;

#[derive(Clone, Copy, Debug)]
pub(super) enum UpkeepTask {
    /// End the stream: its publisher has not come back, or it has reached the maximum length.
    End,
    /// Schedule the stream again: its node died before anything was recorded.
    Reschedule,
    /// Pin a scheduled stream to the current layout. It has no chunks, so it must not keep a node
    /// from being drained.
    Repin,
    /// Remove a stream that its channel created for a publisher, since nothing was recorded.
    Remove,
}

pub(super) fn next_upkeep_task(
    view: View<'_>,
) -> Result<Option<(UpkeepTask, StreamRecord)>, TableError> {
    for stream in view.open_streams()? {
        if let Some(task) = upkeep_task_of(view, &stream)? {
            return Ok(Some((task, stream)));
        }
    }
    Ok(None)
}

fn upkeep_task_of(view: View<'_>, stream: &StreamRecord) -> Result<Option<UpkeepTask>, TableError> {
    let Some(asset) = view.asset(stream.asset)? else { return Ok(None) };
    if stream.state() == StreamState::Scheduled {
        if stream.is_unplanned
            && stream.last_active.plus_ms(UNPLANNED_KEEP_MS) <= view.cluster_time()?
        {
            return Ok(Some(UpkeepTask::Remove));
        }
        return Ok(
            (Some(asset.placement_epoch) < view.current_epoch()?).then_some(UpkeepTask::Repin)
        );
    }

    // A node that dies does not say that its publisher has gone.
    let silence_ms = if stream.publisher.is_some() { PUBLISHER_SILENCE_MS } else { 0 };
    let gone_at = stream.last_active.plus_ms(silence_ms);
    let waits_from = stream.called_break.map_or(gone_at, |called| called.until.max(gone_at));
    let waits_until = waits_from.plus_ms(view.grace_ms(&stream.schedule)?);
    let is_over =
        waits_until <= view.cluster_time()? || asset.duration_ms() >= STREAM_US_MAX / 1_000;
    Ok(is_over.then_some(if stream.takes.is_empty() {
        UpkeepTask::Reschedule
    } else {
        UpkeepTask::End
    }))
}

impl ApplyContext<'_, '_> {
    pub(super) fn run_upkeep_task(
        &mut self,
        task: UpkeepTask,
        mut stream: StreamRecord,
    ) -> Result<(), ApplyError> {
        match task {
            UpkeepTask::End => self.end_stream(stream)?,
            UpkeepTask::Reschedule => self.drop_publisher(&mut stream, false),
            UpkeepTask::Remove => self.video_purge(stream.video).map(drop)?,
            UpkeepTask::Repin => {
                let mut asset = self.require_live_asset(stream.asset)?;
                let current = self.view().current_epoch()?.unwrap_or(asset.placement_epoch);
                layouts::add_epoch_ref(self.txn, current)?;
                layouts::drop_epoch_ref(self.txn, asset.placement_epoch)?;

                asset.placement_epoch = current;
                self.txn.put::<Assets>(&asset.id, &asset);
                layouts::prune_unused(self.txn)?;
            }
        }
        Ok(())
    }
}
