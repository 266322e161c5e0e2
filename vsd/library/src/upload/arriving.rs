//! Reads a file from the spool while it still arrives.
//!
//! Invariant: a read gives synced bytes, or it cancels the head start. ffmpeg takes an error for the
//! end of the file, so nothing that it has made may be used after one.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use bytes::Bytes;
use tokio::{sync::watch, time::timeout};
use tokio_util::sync::CancellationToken;
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
};

use super::spool::{SYNC_BYTES, Spool, blocking};

/// How long ffmpeg is kept waiting for a client that has paused.
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// A read further ahead of the synced bytes is one of an index at the end of the file.
const AHEAD_BYTES_MAX: u64 = SYNC_BYTES;

/// The file of an upload that is receiving; cheap to clone.
#[derive(Clone, Debug)]
pub(super) struct ArrivingFile {
    pub(super) spool: Spool,
    pub(super) upload: UploadId,
    /// The length that the client has announced.
    pub(super) bytes: u64,
    pub(super) synced: watch::Receiver<u64>,
    pub(super) bytes_read: Arc<AtomicU64>,
    pub(super) given_up: CancellationToken,
}

impl ArrivingFile {
    /// Waits for these bytes, and reads them.
    pub(super) async fn read(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let read = tokio::select! {
            read = self.read_when_synced(at, bytes) => read,
            () = self.given_up.cancelled() => Err(given_up("the head start has ended")),
        };
        if let Err(failure) = &read {
            tracing::debug!(upload = %self.upload, %failure, "cannot read the arriving file");
            self.given_up.cancel();
        }
        read
    }

    async fn read_when_synced(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let mut synced = self.synced.clone();
        let mut offset = *synced.borrow_and_update();
        if at > offset + AHEAD_BYTES_MAX {
            return Err(given_up("its container needs the end of the file first"));
        }

        while offset < at + bytes as u64 {
            if !matches!(timeout(PAUSE_MAX, synced.changed()).await, Ok(Ok(()))) {
                return Err(given_up("the client has paused"));
            }
            offset = *synced.borrow_and_update();
        }

        let spool = self.spool.clone();
        let upload = self.upload;
        let read = blocking(move || spool.read(upload, at, bytes)).await?;
        self.bytes_read.fetch_add(read.len() as u64, Relaxed);
        Ok(read)
    }
}

fn given_up(why: &str) -> Failure {
    Failure::new(ErrorCode::Conflict, why)
}
