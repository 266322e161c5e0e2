//! The queue of a chunk directory's writer, and which requests share an fsync.

use std::{
    collections::VecDeque,
    sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use vs_core::{limit::CHUNK_BYTES_MAX, sync::lock};
use vsd_base::boxed;
use vsd_core_cluster::gc::fence::DeleteDecision;
use vsd_core_engine::storage::{
    BATCH_BYTES_MAX, ChunkKey, Compaction, Disk, RetireError, WriteError, WriteOp, WriteOutcome,
};

use super::gc_fence::SharedGcFence;

/// Requests that wait for the writer. Their senders bound the bytes.
const QUEUE_MAX: usize = 1024;

/// How long chunks wait for those that were announced to follow them.
const LINGER: Duration = Duration::from_millis(250);

/// Where the result of a change goes.
type ReplySender<T = WriteOutcome> = oneshot::Sender<Result<T, WriteError>>;

/// A replica to delete, unless a newer index of its asset was seen than the one of the decision.
#[derive(Debug)]
pub struct UnneededChunk {
    pub key: ChunkKey,
    pub(crate) decided_at: u64,
    pub(crate) guard: Arc<SharedGcFence>,
}

impl UnneededChunk {
    /// The decision that the fence checks before the delete begins.
    pub(crate) fn decision(&self) -> DeleteDecision {
        DeleteDecision { asset: self.key.asset, index: self.decided_at }
    }
}

/// The result of deleting an unneeded replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeleteOutcome {
    /// The replica was durably deleted.
    Dropped,
    /// The replica was kept, because the decision to delete it no longer held.
    Outdated,
    /// The replica did not exist.
    Absent,
}

/// A request to the writer, and where its result goes.
#[derive(Debug)]
pub(crate) enum WriteRequest<D: Disk> {
    Write(WriteOp, ReplySender),
    DeleteUnneeded(UnneededChunk, ReplySender<DeleteOutcome>),
    /// Removes a superblock that compaction has emptied.
    Retire(Compaction<D>, oneshot::Sender<Result<u64, RetireError>>),
}

impl<D: Disk> WriteRequest<D> {
    /// Whether nobody waits for the result any more.
    fn is_abandoned(&self) -> bool {
        match self {
            Self::Write(_, answer) => answer.is_closed(),
            Self::DeleteUnneeded(_, answer) => answer.is_closed(),
            Self::Retire(_, answer) => answer.is_closed(),
        }
    }
}

/// What the writer does next.
#[derive(Debug)]
pub(crate) enum WriterJob<D: Disk> {
    /// Changes that share an fsync.
    Group(Vec<WriteOp>, Vec<ReplySender>),
    /// Deletes that share an fsync.
    Deletes(Vec<UnneededChunk>, Vec<ReplySender<DeleteOutcome>>),
    /// A superblock was removed from outside.
    Rescue,
    Retire(Compaction<D>, oneshot::Sender<Result<u64, RetireError>>),
}

#[derive(Debug)]
struct QueueState<D: Disk> {
    /// Each with its place in the queue, which is free once the writer takes it.
    requests: VecDeque<(WriteRequest<D>, OwnedSemaphorePermit)>,
    closed: bool,
    needs_rescue: bool,
}

/// The queue has been closed: no writer will answer.
#[derive(Debug)]
pub(crate) struct QueueClosed;

/// The requests that wait for a directory's writer thread.
#[derive(Debug)]
pub(crate) struct WriteQueue<D: Disk> {
    waiting: Mutex<QueueState<D>>,
    arrived: Condvar,
    slots: Arc<Semaphore>,
    linger: Duration,
}

impl<D: Disk> WriteQueue<D> {
    pub(crate) fn new() -> Arc<Self> {
        Self::with_linger(LINGER)
    }

    fn with_linger(linger: Duration) -> Arc<Self> {
        let waiting = Mutex::new(QueueState {
            requests: VecDeque::new(),
            closed: false,
            needs_rescue: false,
        });
        Arc::new(Self {
            waiting,
            arrived: Condvar::new(),
            slots: Arc::new(Semaphore::new(QUEUE_MAX)),
            linger,
        })
    }

    /// Queues a request once there is a place for it.
    #[boxed]
    pub(crate) async fn push(&self, request: WriteRequest<D>) -> Result<(), QueueClosed> {
        let place = Arc::clone(&self.slots).acquire_owned().await.map_err(|_| QueueClosed)?;
        let mut waiting = self.waiting();
        if waiting.closed {
            return Err(QueueClosed);
        }
        waiting.requests.push_back((request, place));
        drop(waiting);
        self.arrived.notify_one();
        Ok(())
    }

    /// Makes [`WriterJob::Rescue`] the next job.
    pub(crate) fn request_rescue(&self) {
        self.waiting().needs_rescue = true;
        self.arrived.notify_one();
    }

    pub(crate) fn len(&self) -> usize {
        self.waiting().requests.len()
    }

    /// Takes no more requests; the writer still handles those queued.
    pub(crate) fn close(&self) {
        self.waiting().closed = true;
        self.slots.close();
        self.arrived.notify_all();
    }

    /// Drops all requests, whose senders learn that there is no writer.
    pub(crate) fn abandon(&self) {
        self.close();
        drop(std::mem::take(&mut self.waiting().requests));
    }

    /// Waits for the next job. `None` once the queue is closed and empty.
    pub(crate) fn next_job(&self) -> Option<WriterJob<D>> {
        let mut waiting = self.waiting();
        loop {
            if waiting.expects_more() {
                let lingered =
                    self.arrived.wait_timeout_while(waiting, self.linger, |it| it.expects_more());
                waiting = lingered.unwrap_or_else(PoisonError::into_inner).0;
            }
            if std::mem::take(&mut waiting.needs_rescue) {
                return Some(WriterJob::Rescue);
            }
            waiting.requests.retain(|(request, _)| !request.is_abandoned());

            match waiting.requests.pop_front() {
                Some((WriteRequest::Retire(emptied, answer), _)) => {
                    return Some(WriterJob::Retire(emptied, answer));
                }
                Some((WriteRequest::Write(op, answer), _)) => {
                    return Some(waiting.group(op, answer));
                }
                Some((WriteRequest::DeleteUnneeded(unneeded, answer), _)) => {
                    return Some(waiting.deletes(unneeded, answer));
                }
                None if waiting.closed => return None,
                None => {
                    waiting = self.arrived.wait(waiting).unwrap_or_else(PoisonError::into_inner)
                }
            }
        }
    }

    /// Every change is a single call, so a panic elsewhere leaves it consistent.
    fn waiting(&self) -> MutexGuard<'_, QueueState<D>> {
        lock(&self.waiting)
    }
}

impl<D: Disk> QueueState<D> {
    /// Whether all that waits has announced further chunks, and one fsync has room for those.
    fn expects_more(&self) -> bool {
        let mut bytes = 0;
        for (request, _) in &self.requests {
            match request {
                WriteRequest::Write(op, _) if op.hints().is_more_coming => {
                    bytes += op.payload_bytes()
                }
                _ => return false,
            }
        }
        let has_room = bytes + CHUNK_BYTES_MAX <= BATCH_BYTES_MAX;
        !self.requests.is_empty() && has_room && !self.closed && !self.needs_rescue
    }

    /// The first change and those right behind it that may share its fsync.
    fn group(&mut self, first: WriteOp, answer: ReplySender) -> WriterJob<D> {
        let mut bytes = first.payload_bytes();
        let mut ops = vec![first];
        let mut answers = vec![answer];
        // Another change is taken only while even the longest chunk would fit.
        while bytes + CHUNK_BYTES_MAX <= BATCH_BYTES_MAX
            && let Some((WriteRequest::Write(..), _)) = self.requests.front()
        {
            let Some((WriteRequest::Write(op, answer), _)) = self.requests.pop_front() else {
                break;
            };
            bytes += op.payload_bytes();
            ops.push(op);
            answers.push(answer);
        }
        WriterJob::Group(ops, answers)
    }

    /// The first delete and all right behind it.
    fn deletes(
        &mut self,
        first: UnneededChunk,
        answer: ReplySender<DeleteOutcome>,
    ) -> WriterJob<D> {
        let mut deletes = vec![first];
        let mut answers = vec![answer];
        while let Some((WriteRequest::DeleteUnneeded(..), _)) = self.requests.front() {
            let Some((WriteRequest::DeleteUnneeded(unneeded, answer), _)) =
                self.requests.pop_front()
            else {
                break;
            };
            deletes.push(unneeded);
            answers.push(answer);
        }
        WriterJob::Deletes(deletes, answers)
    }
}

#[cfg(test)]
mod tests {
    use std::thread;

    use bytes::Bytes;
    use futures::executor::block_on;
    use vsd_core_engine::{
        storage::{Put, WriteHints},
        testing::disk::{SimDisk, put},
    };

    use super::*;

    const NEVER: Duration = Duration::from_secs(3_600);

    type Reply = oneshot::Receiver<Result<WriteOutcome, WriteError>>;

    fn push(queue: &WriteQueue<SimDisk>, is_more_coming: bool) -> Reply {
        let hints = WriteHints { is_more_coming, ..WriteHints::default() };
        let op = Put { hints, ..put(1, Bytes::from_static(b"chunk")) }.into();
        let (sender, reply) = oneshot::channel();
        block_on(queue.push(WriteRequest::Write(op, sender))).expect("the queue is open");
        reply
    }

    fn next_group_size(queue: &WriteQueue<SimDisk>) -> usize {
        let Some(WriterJob::Group(ops, _)) = queue.next_job() else { panic!("no group") };
        ops.len()
    }

    #[test]
    fn announced_chunks_share_the_fsync_of_the_last_one() {
        let queue = WriteQueue::with_linger(NEVER);
        let _first = push(&queue, true);

        thread::scope(|scope| {
            let writer = scope.spawn(|| next_group_size(&queue));
            thread::sleep(Duration::from_millis(20));
            let _others = [push(&queue, true), push(&queue, false)];
            assert_eq!(writer.join().expect("no panic"), 3);
        });
    }

    #[test]
    fn a_chunk_is_written_although_the_announced_one_never_comes() {
        let queue = WriteQueue::with_linger(Duration::from_millis(1));
        let _reply = push(&queue, true);
        assert_eq!(next_group_size(&queue), 1);
    }
}
