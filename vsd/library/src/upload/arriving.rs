//! Reads a file from the spool while it still arrives.
//!
//! Invariant: a read gives bytes of the file, or it cancels the head start. ffmpeg takes an error for the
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
    hash::Hash,
    id::UploadId,
};

use super::{
    spool::{Spool, blocking},
    tail::Tail,
};

/// How long ffmpeg is kept waiting for a client that has paused.
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// A read further ahead of the written bytes is one of an index at the end of the file.
const AHEAD_BYTES_MAX: u64 = 32 << 20;

/// The file of an upload that is receiving; cheap to clone.
#[derive(Clone, Debug)]
pub(super) struct ArrivingFile {
    pub(super) spool: Spool,
    pub(super) upload: UploadId,
    /// The length that the client has announced.
    pub(super) bytes: u64,
    pub(super) written: watch::Receiver<u64>,
    pub(super) tail: Option<Tail>,
    pub(super) bytes_read: Arc<AtomicU64>,
    pub(super) given_up: CancellationToken,
}

impl ArrivingFile {
    /// Waits for these bytes, and reads them.
    pub(super) async fn read(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let read = tokio::select! {
            read = self.read_when_known(at, bytes) => read,
            () = self.given_up.cancelled() => Err(given_up("the head start has ended")),
        };
        if let Err(failure) = &read {
            tracing::debug!(upload = %self.upload, %failure, "cannot read the arriving file");
            self.given_up.cancel();
        }
        read
    }

    /// Waits for the whole file, and checks that it ends as its client has said. Until then nothing
    /// that was made with the tail may be used. Only the hash of the tail is kept meanwhile.
    pub(super) async fn confirm_tail(mut self) -> Result<(), Failure> {
        let summary = |tail: Tail| (tail.offset, tail.bytes.len(), Hash::of(&tail.bytes));
        let Some((offset, bytes, hash)) = self.tail.take().map(summary) else { return Ok(()) };

        let spooled = tokio::select! {
            read = self.read_when_written(offset, bytes) => read?,
            () = self.given_up.cancelled() => return Err(given_up("the head start has ended")),
        };
        if Hash::of(&spooled) == hash {
            Ok(())
        } else {
            Err(given_up("its end differs from what was sent first"))
        }
    }

    async fn read_when_known(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let read = match self.tail.as_ref().and_then(|tail| tail.read(at, bytes)) {
            Some(read) => read,
            None if at > *self.written.borrow() + AHEAD_BYTES_MAX => {
                return Err(given_up("its container needs the end of the file first"));
            }
            None => self.read_up_to_tail(at, bytes).await?,
        };
        self.bytes_read.fetch_add(read.len() as u64, Relaxed);
        Ok(read)
    }

    /// Takes the end of a range from the tail, since the client may hold back the last bytes of the file.
    async fn read_up_to_tail(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let end = at + bytes as u64;
        match self.tail.as_ref().and_then(|tail| tail.until(end)) {
            Some(known) if known.len() < bytes => {
                let front = self.read_when_written(at, bytes - known.len()).await?;
                Ok([front, known].concat().into())
            }
            _ => self.read_when_written(at, bytes).await,
        }
    }

    async fn read_when_written(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let mut written = self.written.clone();
        while *written.borrow_and_update() < at + bytes as u64 {
            if !matches!(timeout(PAUSE_MAX, written.changed()).await, Ok(Ok(()))) {
                return Err(given_up("the client has paused"));
            }
        }

        let spool = self.spool.clone();
        let upload = self.upload;
        blocking(move || spool.read(upload, at, bytes)).await
    }
}

fn given_up(why: &str) -> Failure {
    Failure::new(ErrorCode::Conflict, why)
}

#[cfg(test)]
mod tests {
    use vsd_core_engine::storage::cipher::KeyRing;

    use super::*;

    /// A file that has arrived as `0123456789`, and whose client has announced this tail.
    fn arrived(dir: &std::path::Path, tail: &'static str) -> ArrivingFile {
        let spool = Spool::new(dir.to_owned(), KeyRing::default());
        let upload = UploadId::from_random([3; 16]);
        spool.open(upload).and_then(|mut file| file.append(b"0123456789")).expect("written");

        ArrivingFile {
            spool,
            upload,
            bytes: 10,
            written: watch::channel(10).1,
            tail: Some(Tail { offset: 7, bytes: tail.into() }),
            bytes_read: Arc::default(),
            given_up: CancellationToken::new(),
        }
    }

    #[tokio::test]
    async fn a_read_into_the_tail_does_not_wait_for_the_last_byte() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let file = ArrivingFile { written: watch::channel(9).1, ..arrived(scratch.path(), "789") };
        assert_eq!(file.read(5, 5).await.expect("all of it is known"), "56789");
    }

    #[tokio::test]
    async fn a_tail_counts_only_if_the_file_ends_with_it() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        assert!(arrived(scratch.path(), "789").confirm_tail().await.is_ok());
        assert!(arrived(scratch.path(), "7x9").confirm_tail().await.is_err());
    }
}
