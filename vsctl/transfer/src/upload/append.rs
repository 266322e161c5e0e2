//! One `Append` call: a task that sends the blocks, the acknowledgements, and a watchdog that notices
//! when the call stalls.

use std::{
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use bytes::Bytes;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::task::AbortOnDropHandle;
use tonic::Streaming;
use vs_client::connect::Client;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::{failure_from_status, v1};

use super::{limits::BandwidthLimit, source::Blocks};

/// How many requests may wait for the network.
const QUEUE_LENGTH: usize = 2;
/// How long a stream may move no data before it is replaced.
const STALL_TIMEOUT: Duration = Duration::from_secs(30);
/// How long the sending task may take to end after the server has ended the stream.
const SENDER_TIMEOUT: Duration = Duration::from_secs(1);

/// What an `Append` call sends.
pub(crate) struct Payload {
    pub(crate) upload: String,
    /// The offset of the first block.
    pub(crate) from: u64,
    /// The end of the file, which is sent before the blocks too. It may be empty.
    pub(crate) tail: Bytes,
    pub(crate) blocks: Blocks,
    pub(crate) in_advance: bool,
    pub(crate) limiter: BandwidthLimit,
}

/// A running `Append` call. Dropping it ends the call.
pub(crate) struct AppendCall {
    sender: Sender,
    acknowledgements: Streaming<v1::AppendResponse>,
    watchdog: Watchdog,
    /// The offset up to which the node has the bytes durably.
    durable: u64,
}

impl AppendCall {
    /// Starts to send, and returns once the node has accepted the call.
    pub(crate) async fn open(client: &Client, payload: Payload) -> Result<Self, Failure> {
        let from = payload.from;
        let (queue, requests) = mpsc::channel(QUEUE_LENGTH);
        let sent = Arc::new(AtomicU64::new(from));
        let task = tokio::spawn(send_blocks(payload, queue, Arc::clone(&sent)));
        let mut sender = Sender(AbortOnDropHandle::new(task));
        let mut watchdog = Watchdog::new(sent);

        let mut client = client.upload();
        let response = pin!(client.append(ReceiverStream::new(requests)));
        match watchdog.guard(response, from).await {
            Ok(response) => Ok(Self {
                sender,
                acknowledgements: response.into_inner(),
                watchdog,
                durable: from,
            }),
            Err(failure) => Err(sender.explain(failure).await),
        }
    }

    /// Returns the next durable offset, or `None` once all bytes are durable.
    pub(crate) async fn next_offset(&mut self) -> Result<Option<u64>, Failure> {
        let message = pin!(self.acknowledgements.message());
        match self.watchdog.guard(message, self.durable).await {
            Ok(Some(acknowledgement)) => {
                self.durable = acknowledgement.durable_offset.max(self.durable);
                return Ok(Some(self.durable));
            }
            Ok(None) => {}
            Err(failure) => return Err(self.sender.explain(failure).await),
        }

        let result = self.sender.result().await?;
        let sent = self.watchdog.sent();
        if result == SendResult::Part || self.durable < sent {
            return Err(Failure::new(ErrorCode::Unreachable, "the connection ended early")
                .because(format!("{} of {sent} bytes sent were acknowledged", self.durable)));
        }
        Ok(None)
    }
}

/// Queues the blocks as requests at the limited rate, and keeps their end offset in `sent`.
async fn send_blocks(
    payload: Payload,
    queue: mpsc::Sender<v1::AppendRequest>,
    sent: Arc<AtomicU64>,
) -> Result<SendResult, Failure> {
    let Payload { upload, from, mut tail, mut blocks, in_advance, limiter } = payload;

    // Only the first request names the session.
    let mut upload = Some(upload);
    let mut request_at = |offset| v1::AppendRequest {
        upload: upload.take().unwrap_or_default(),
        offset,
        in_advance,
        ..v1::AppendRequest::default()
    };

    while !tail.is_empty() {
        let slice = tail.split_to(tail.len().min(limiter.block_bytes()));
        limiter.acquire(slice.len()).await;
        if queue.send(v1::AppendRequest { tail: slice, ..request_at(from) }).await.is_err() {
            return Ok(SendResult::Part);
        }
    }

    let mut has_sent_data = false;
    while let Some(block) = blocks.recv().await {
        let block = block?;
        limiter.acquire(block.data.len()).await;

        let end = block.offset + block.data.len() as u64;
        let request = v1::AppendRequest { data: block.data, ..request_at(block.offset) };
        if queue.send(request).await.is_err() {
            return Ok(SendResult::Part);
        }
        sent.store(end, Ordering::Relaxed);
        has_sent_data = true;
    }

    // The server answers only after a request with an offset, so one is sent even if there were no
    // bytes left. If the stream is closed, the receiving half reports that.
    if !has_sent_data {
        let _ = queue.send(request_at(from)).await;
    }
    Ok(SendResult::All)
}

/// Whether all blocks were sent. The server may end the stream while standard input is quiet,
/// before its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SendResult {
    All,
    Part,
}

/// The sending task, which ends when this value is dropped.
struct Sender(AbortOnDropHandle<Result<SendResult, Failure>>);

impl Sender {
    /// Waits a short time for the task, since the server has ended the stream already.
    async fn result(&mut self) -> Result<SendResult, Failure> {
        match tokio::time::timeout(SENDER_TIMEOUT, &mut self.0).await {
            Ok(Ok(result)) => result,
            Ok(Err(error)) => {
                Err(Failure::new(ErrorCode::Internal, "the sending task failed").because(error))
            }
            Err(_) => Ok(SendResult::Part),
        }
    }

    /// Returns the reason for a failed call. A file that cannot be read ends the stream early, and
    /// its error says more than the server's.
    async fn explain(&mut self, failure: Failure) -> Failure {
        if !self.0.is_finished() {
            return failure;
        }
        self.result().await.err().unwrap_or(failure)
    }
}

/// Detects a stream that moves no data although there is some to move.
struct Watchdog {
    sent: Arc<AtomicU64>,
    last_sent: u64,
    last_progress: Instant,
}

impl Watchdog {
    fn new(sent: Arc<AtomicU64>) -> Self {
        Self { last_sent: sent.load(Ordering::Relaxed), sent, last_progress: Instant::now() }
    }

    /// The offset up to which bytes were queued.
    fn sent(&self) -> u64 {
        self.sent.load(Ordering::Relaxed)
    }

    /// Waits for a response of the node, unless the stream stalls first.
    async fn guard<T>(
        &mut self,
        mut response: impl Future<Output = Result<T, tonic::Status>> + Unpin,
        durable: u64,
    ) -> Result<T, Failure> {
        self.last_progress = Instant::now();
        loop {
            match tokio::time::timeout(STALL_TIMEOUT / 8, &mut response).await {
                Ok(result) => return result.map_err(|status| stream_failure(&status)),
                Err(_) => self.check(durable)?,
            }
        }
    }

    /// Fails if bytes are unacknowledged and nothing has moved for [`STALL_TIMEOUT`].
    fn check(&mut self, durable: u64) -> Result<(), Failure> {
        let sent = self.sent();
        if sent != self.last_sent || sent <= durable {
            self.last_sent = sent;
            self.last_progress = Instant::now();
        }

        if self.last_progress.elapsed() < STALL_TIMEOUT {
            return Ok(());
        }

        let waited = vs_core::unit::duration_in_words(STALL_TIMEOUT);
        Err(Failure::new(
            ErrorCode::Unreachable,
            format!("the server accepted no data for {waited}"),
        ))
    }
}

/// The failure for the status of a call. A broken connection counts as transient.
pub(crate) fn stream_failure(status: &tonic::Status) -> Failure {
    failure_from_status(transport_failure(status).as_ref().unwrap_or(status))
}

/// Turns an internal error of the connection into `Unavailable`. `None` for any other status.
pub(crate) fn transport_failure(status: &tonic::Status) -> Option<tonic::Status> {
    let is_about_connection =
        status.code() == tonic::Code::Internal && std::error::Error::source(status).is_some();
    is_about_connection.then(|| tonic::Status::unavailable(status.message()))
}
