//! Counts views. Players report them one at a time, and one command commits those of a second.
//!
//! Invariants:
//! - A view that [`ViewCounter::count`] has acknowledged is committed, at least once: a commit
//!   whose outcome is unknown is repeated.
//! - One that [`ViewCounter::count_later`] has taken is lost if the process ends before the
//!   commit, or if there is no quorum.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use tokio::{
    sync::{Mutex, mpsc, oneshot},
    time::{Instant, timeout, timeout_at},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
};
use vsd_base::supervisor::{TaskEnd, idle};
use vsd_core_state::meta::Command;
use vsd_meta::Meta;

use super::positions::LAST_COMMIT_TIMEOUT;

/// How long views are gathered for one commit.
const GATHER: Duration = Duration::from_secs(1);
/// Views that may wait for a commit; more are refused as busy.
const WAITING_MAX: usize = 10_000;

type CommitReply = oneshot::Sender<Result<(), Failure>>;
type CommitOutcome = oneshot::Receiver<Result<(), Failure>>;

#[derive(Debug)]
enum Request {
    Count(VideoId),
    /// The node is stopping, so from now on views are committed as they come.
    StopGathering,
}

type Requests = mpsc::Receiver<(Request, CommitReply)>;

/// Takes views; clones share it. Counting ends with the last one.
#[derive(Clone, Debug)]
pub(super) struct ViewCounter(mpsc::Sender<(Request, CommitReply)>);

/// The views of one command, and the callers that get its outcome.
#[derive(Default)]
struct Batch {
    counts: BTreeMap<VideoId, u64>,
    replies: Vec<CommitReply>,
    stops_gathering: bool,
}

impl ViewCounter {
    pub(super) fn start(meta: Meta) -> Self {
        let (sender, requests) = mpsc::channel(WAITING_MAX);
        let requests = Arc::new(Mutex::new(requests));
        let supervisor = meta.supervisor().clone();
        tokio::spawn(
            supervisor.restarting("views", move || commit_batches(meta.clone(), requests.clone())),
        );
        Self(sender)
    }

    /// Returns once the view is committed.
    pub(super) async fn count(&self, video: VideoId) -> Result<(), Failure> {
        self.commit_after(Request::Count(video)).await
    }

    /// Adds a view to the next commit, and returns at once.
    pub(super) fn count_later(&self, video: VideoId) -> Result<(), Failure> {
        self.enqueue(Request::Count(video)).map(drop)
    }

    /// Commits the waiting views. Without a quorum this gives up soon, since the node has to stop
    /// all the same.
    pub(super) async fn commit_before_stop(&self) {
        let commit = self.commit_after(Request::StopGathering);
        if !matches!(timeout(LAST_COMMIT_TIMEOUT, commit).await, Ok(Ok(()))) {
            tracing::warn!("the latest views could not be stored");
        }
    }

    /// Returns the outcome of the commit that follows this request.
    async fn commit_after(&self, request: Request) -> Result<(), Failure> {
        self.enqueue(request)?
            .await
            .unwrap_or_else(|_| Err(Failure::new(ErrorCode::Busy, "this node is stopping")))
    }

    fn enqueue(&self, request: Request) -> Result<CommitOutcome, Failure> {
        let (reply, outcome) = oneshot::channel();
        let busy = |_| Failure::new(ErrorCode::Busy, "too many views are being counted");
        self.0.try_send((request, reply)).map_err(busy)?;
        Ok(outcome)
    }
}

async fn commit_batches(meta: Meta, requests: Arc<Mutex<Requests>>) -> TaskEnd {
    let mut requests = requests.lock().await;
    let mut gather_for = GATHER;
    while let Some(Batch { counts, replies, stops_gathering }) =
        idle(gather(&mut requests, gather_for)).await
    {
        if stops_gathering {
            gather_for = Duration::ZERO;
        }

        let views: u64 = counts.values().sum();
        let committed = commit(&meta, counts).await;
        if let Err(failure) = &committed {
            tracing::warn!(views, %failure, "views could not be stored");
        }

        for reply in replies {
            // A caller that has gone needs no response.
            let _ = reply.send(committed.clone());
        }
    }
    TaskEnd::Finished
}

/// Waits for a request, then adds those that come within `period`, up to the limits of a command.
async fn gather(requests: &mut Requests, period: Duration) -> Option<Batch> {
    let mut next = Some(requests.recv().await?);
    let until = Instant::now() + period;
    let videos_max = usize::try_from(PAGE_ITEMS_MAX).unwrap_or(usize::MAX);

    let mut batch = Batch::default();
    while let Some((request, reply)) = next {
        batch.replies.push(reply);
        match request {
            Request::Count(video) => *batch.counts.entry(video).or_default() += 1,
            Request::StopGathering => batch.stops_gathering = true,
        }

        let is_full = batch.counts.len() == videos_max || batch.replies.len() == WAITING_MAX;
        if is_full || batch.stops_gathering {
            break;
        }
        next = timeout_at(until, requests.recv()).await.ok().flatten();
    }
    Some(batch)
}

async fn commit(meta: &Meta, counts: BTreeMap<VideoId, u64>) -> Result<(), Failure> {
    if !counts.is_empty() {
        meta.propose(Command::ViewsAdd { counts }).await?.into_result()?;
    }
    Ok(())
}
