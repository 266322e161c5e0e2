//! The state of the reads that `duplicate_proof.rs` makes.

use std::{collections::HashMap, time::Duration};

use futures::future::{BoxFuture, Shared};
use tokio::time::{Instant, timeout_at};
use vs_core::{error::Failure, id::AssetId};

/// How long the beginning of an upload waits. After that, its bytes are sent while the read goes on.
const BEGIN_WAIT_MAX: Duration = Duration::from_secs(8);

/// The reads that this process has made or is making.
#[derive(Debug, Default)]
pub(super) struct DuplicateProofs {
    pub(super) running: HashMap<AssetId, RunningProof>,
    pub(super) fully_read_at: HashMap<AssetId, Instant>,
}

#[derive(Clone, Debug)]
pub(super) struct RunningProof {
    pub(super) began: Instant,
    pub(super) outcome: Shared<BoxFuture<'static, Result<(), Failure>>>,
}

impl RunningProof {
    /// Returns once the metadata says whether the copy can be reused.
    pub(super) async fn wait(self) -> Result<(), Failure> {
        self.outcome.await
    }

    /// Waits for a part of a client's timeout, and returns whether the read has ended.
    pub(super) async fn ends_soon(self) -> Result<bool, Failure> {
        let ended = timeout_at(self.began + BEGIN_WAIT_MAX, self.outcome).await;
        Ok(ended.ok().transpose()?.is_some())
    }
}
