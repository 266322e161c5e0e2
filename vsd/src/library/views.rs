//! Counts views. Players report them one at a time, and one command commits those of a second.
//!
//! Invariant: an acknowledged view is committed, at least once: a commit whose outcome is unknown
//! is repeated.

use std::{collections::BTreeMap, time::Duration};

use tokio::{
    sync::{mpsc, oneshot},
    time::Instant,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
};
use vsd_core::meta::Command;

use crate::meta::handle::Meta;

/// How long views are gathered for one commit.
const GATHER: Duration = Duration::from_secs(1);
/// Views that may wait for a commit; more are refused as busy.
const WAITING_MAX: usize = 10_000;

type CommitReply = oneshot::Sender<Result<(), Failure>>;

/// Takes views; clones share it. Counting ends with the last one.
#[derive(Clone, Debug)]
pub(super) struct ViewCounter(mpsc::Sender<(VideoId, CommitReply)>);

impl ViewCounter {
    pub(super) fn start(meta: Meta) -> Self {
        let (hand_in, views) = mpsc::channel(WAITING_MAX);
        tokio::spawn(count(meta, views));
        Self(hand_in)
    }

    /// Returns once the view is committed.
    pub(super) async fn count(&self, video: VideoId) -> Result<(), Failure> {
        let (counted, was_counted) = oneshot::channel();
        let busy = |_| Failure::new(ErrorCode::Busy, "too many views are being counted");
        self.0.try_send((video, counted)).map_err(busy)?;
        was_counted
            .await
            .unwrap_or_else(|_| Err(Failure::new(ErrorCode::Busy, "this node is stopping")))
    }
}

async fn count(meta: Meta, mut views: mpsc::Receiver<(VideoId, CommitReply)>) {
    while let Some(first) = views.recv().await {
        let (counts, waiting) = gather(first, &mut views).await;
        let committed = match meta.propose(Command::ViewsAdd { counts }).await {
            Ok(response) => response.into_result().map(drop).map_err(Failure::from),
            Err(error) => Err(error.into()),
        };
        for counted in waiting {
            // A caller that has gone needs no answer.
            let _ = counted.send(committed.clone());
        }
    }
}

/// The views of the next second, as many as one command may have.
async fn gather(
    (video, counted): (VideoId, CommitReply),
    views: &mut mpsc::Receiver<(VideoId, CommitReply)>,
) -> (BTreeMap<VideoId, u64>, Vec<CommitReply>) {
    let mut counts = BTreeMap::from([(video, 1)]);
    let mut waiting = vec![counted];

    let until = Instant::now() + GATHER;
    let videos_max = usize::try_from(PAGE_ITEMS_MAX).unwrap_or(usize::MAX);
    while counts.len() < videos_max && waiting.len() < WAITING_MAX {
        let Ok(Some((video, counted))) = tokio::time::timeout_at(until, views.recv()).await else {
            break;
        };
        *counts.entry(video).or_default() += 1;
        waiting.push(counted);
    }
    (counts, waiting)
}
