//! The sending half of an `Append` call, and a watchdog that notices when it stalls.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use tokio::sync::mpsc;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;

use super::{limits::RateLimiter, source::Blocks};

/// How long a stream may move no data before it is replaced.
const STALL_TIMEOUT: Duration = Duration::from_secs(30);
/// How long the sending task may take to end after the server has ended the stream.
const SENDER_TIMEOUT: Duration = Duration::from_secs(1);

/// Queues the blocks as requests at the limited rate, and keeps their end offset in `sent`.
pub(crate) async fn send_blocks(
    mut blocks: Blocks,
    queue: mpsc::Sender<v1::AppendRequest>,
    upload: String,
    in_advance: bool,
    limiter: RateLimiter,
    sent: Arc<AtomicU64>,
) -> Result<SendResult, Failure> {
    // Only the first request names the session.
    let mut upload = Some(upload);
    while let Some(block) = blocks.recv().await {
        let block = block?;
        limiter.acquire(block.data.len()).await;

        let end = block.offset + block.data.len() as u64;
        let upload = upload.take().unwrap_or_default();
        let request =
            v1::AppendRequest { upload, offset: block.offset, data: block.data, in_advance };
        if queue.send(request).await.is_err() {
            return Ok(SendResult::Part);
        }
        sent.store(end, Ordering::Relaxed);
    }

    // The server answers only after a request that names the session, so one is sent even if there
    // were no bytes left. If the stream is closed, the receiving half reports that.
    if let Some(upload) = upload {
        let request = v1::AppendRequest {
            upload,
            offset: sent.load(Ordering::Relaxed),
            data: bytes::Bytes::new(),
            in_advance,
        };
        let _ = queue.send(request).await;
    }
    Ok(SendResult::All)
}

/// Whether all blocks were sent. The server may end the stream while standard input is quiet,
/// before its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SendResult {
    All,
    Part,
}

/// The sending task, which ends when this value is dropped.
pub(crate) struct AbortOnDrop(pub tokio::task::JoinHandle<Result<SendResult, Failure>>);

impl AbortOnDrop {
    /// Waits a short time for the task, since the server has ended the stream already.
    pub(crate) async fn result(mut self) -> Result<SendResult, Failure> {
        match tokio::time::timeout(SENDER_TIMEOUT, &mut self.0).await {
            Ok(Ok(result)) => result,
            Ok(Err(error)) => {
                Err(Failure::new(ErrorCode::Internal, "the sending task failed").because(error))
            }
            Err(_) => Ok(SendResult::Part),
        }
    }
}

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Detects a stream that moves no data although there is some to move.
pub(crate) struct Watchdog<'a> {
    sent: &'a AtomicU64,
    last_sent: u64,
    last_progress: Instant,
}

impl<'a> Watchdog<'a> {
    pub(crate) fn new(sent: &'a AtomicU64) -> Self {
        Self { sent, last_sent: sent.load(Ordering::Relaxed), last_progress: Instant::now() }
    }

    /// Notes progress, such as an acknowledgement.
    pub(crate) fn reset(&mut self) {
        self.last_progress = Instant::now();
    }

    /// Sleeps until the next `check` is due.
    pub(crate) async fn tick(&self) {
        tokio::time::sleep(STALL_TIMEOUT / 8).await;
    }

    /// Fails if bytes are unacknowledged and nothing has moved for [`STALL_TIMEOUT`].
    pub(crate) fn check(&mut self, durable: u64) -> Result<(), Failure> {
        let sent = self.sent.load(Ordering::Relaxed);
        if sent != self.last_sent || sent <= durable {
            self.last_sent = sent;
            self.reset();
        }

        if self.last_progress.elapsed() < STALL_TIMEOUT {
            return Ok(());
        }

        let waited = vs_core::unit::human_duration(STALL_TIMEOUT);
        Err(Failure::new(
            ErrorCode::Unreachable,
            format!("the server accepted no data for {waited}"),
        ))
    }
}
