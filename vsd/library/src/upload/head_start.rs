//! Decides which uploads get a [head start](vsd_core_media::upload::head_start), and runs it.

use std::sync::Arc;

use tokio::sync::oneshot;
use vs_client::span::Span;
use vs_core::{error::Failure, limit::HEAD_START_BYTES_MIN, sync::lock};
use vsd_core_media::upload::head_start::make_head_start;
use vsd_core_state::meta::{View, table::UploadRecord};

use super::{
    arriving::ArrivingFile,
    host::DaemonUploadHost,
    sessions::{HeadStartState, LiveSession, Uploader},
    spool::SpoolFile,
    tail::Tail,
};

impl Uploader {
    /// Gives a head start to a file that is still arriving, if it is long or its client has sent the tail.
    pub(super) fn try_head_start(
        &self,
        record: &UploadRecord,
        live: &LiveSession,
        tail: Option<Tail>,
    ) {
        let Some(bytes) = record.size else { return };
        if bytes < HEAD_START_BYTES_MIN && tail.is_none() {
            return;
        }
        let is_known = is_likely_duplicate(&self.meta().local().view(), record).unwrap_or(true);

        if !is_known {
            self.spawn_head_start(record, live, bytes, tail);
        }
    }

    /// Gives a head start to a complete file whose client waits for earlier files of its batch.
    pub(super) fn try_head_start_in_advance(
        &self,
        record: &UploadRecord,
        live: &LiveSession,
        file: &SpoolFile,
    ) {
        let sha256 = file.received().sha256();
        let known = self.meta().local().view().asset_with_content(&sha256, &record.options);
        if matches!(known, Ok(None)) {
            self.spawn_head_start(record, live, file.synced, None);
        }
    }

    /// Begins to make the tracks, unless that was tried before, or this node cannot spare the room or a slot.
    fn spawn_head_start(
        &self,
        record: &UploadRecord,
        live: &LiveSession,
        bytes: u64,
        tail: Option<Tail>,
    ) {
        let mut state = lock(&live.head_start);
        if self.is_stopping()
            || record.options.is_pack
            || !matches!(*state, HeadStartState::NotTried)
        {
            return;
        }
        if !self.has_room_for_head_start(bytes) {
            return;
        }
        let Some(slot) = self.slots().try_spare() else { return };

        let (sender, result) = oneshot::channel();
        let given_up = live.ended.child_token();
        *state = HeadStartState::Running { result, cancel: given_up.clone().drop_guard() };

        let upload = record.id;
        let file = ArrivingFile {
            spool: self.spool().clone(),
            upload,
            bytes,
            written: live.written.subscribe(),
            tail,
            bytes_read: Arc::default(),
            given_up: given_up.clone(),
        };
        let host = DaemonUploadHost::of_arriving(self.clone(), file.clone());

        let work = Box::pin(async move {
            let made = make_head_start(&host, upload, bytes).await;
            // The client may hold back the last byte until earlier files have ended.
            drop((slot, host));
            let made = match made {
                Ok(made) => file.confirm_tail().await.map(|()| made),
                failed => failed,
            };
            match made {
                // The upload may have ended meanwhile.
                Ok(made) if !given_up.is_cancelled() => drop(sender.send(made)),
                Ok(_) => {}
                Err(failure) => tracing::debug!(%upload, %failure, "no head start"),
            }
            given_up.cancel();
        });
        self.inner.tasks.spawn(Span::child("head start").around(work));
    }

    /// Chunks on the spool's disk must not fill it so far that the rest of the file is refused.
    fn has_room_for_head_start(&self, file_bytes: u64) -> bool {
        let options = self.options();
        let is_full =
            self.spool().is_full(options.spool_full_percent, file_bytes.saturating_mul(2));
        options.chunks_full_percent.is_none() || matches!(is_full, Ok(false))
    }
}

/// Whether the library has a file of this name and length. Its tracks would be stored for nothing.
fn is_likely_duplicate(view: &View<'_>, record: &UploadRecord) -> Result<bool, Failure> {
    for video in view.videos_with_file_name(&record.file_name)? {
        if view.asset(video.asset)?.is_some_and(|asset| Some(asset.bytes) == record.size) {
            return Ok(true);
        }
    }
    Ok(false)
}
