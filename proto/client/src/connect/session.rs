//! A client session numbers its changes, so that one with an unknown outcome can be retried and is
//! applied once (CON-3).
//!
//! Invariants:
//! - Calls go one at a time. A retry has the number of the first attempt, whichever node it goes
//!   to.
//! - The session is opened before its first change, and never if there is none.

use std::time::Duration;

use futures::future::BoxFuture;
use tokio::sync::Mutex;
use tracing::debug;
use uuid::Uuid;
use vs_core::error::Failure;
use vs_wire::{CallId, v1};

use super::{
    failover::{CallOptions, CallResponse, FailoverClient},
    rpc::{AnyResponse, Message, PreparedCall, Rpc},
};

/// Short, because sessions that are not closed expire.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);

/// Makes changes to one cluster, each applied once.
#[derive(Debug)]
pub struct ClientSession {
    cluster: FailoverClient,
    id: Uuid,
    /// Number of the last call; none before the session is opened.
    last_seq: Mutex<Option<u64>>,
}

impl ClientSession {
    #[must_use]
    pub fn new(cluster: FailoverClient) -> Self {
        Self { cluster, id: Uuid::new_v4(), last_seq: Mutex::new(None) }
    }

    /// Makes a change, and retries it with the same number until its outcome is known or time is
    /// up.
    ///
    /// # Errors
    /// As for [`FailoverClient::query`]. If the change may have taken effect, the failure says so.
    pub async fn mutate<Q: Message, T: Message>(
        &self,
        limit: Duration,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<CallResponse<T>, Failure> {
        let options = CallOptions::with_timeout(limit);
        self.call_with_retry(options, rpc.prepare(request)).await.map(CallResponse::downcast)
    }

    /// Makes a change as [`mutate`](Self::mutate) does, with any options.
    ///
    /// # Errors
    /// As for [`mutate`](Self::mutate).
    #[inline(never)]
    pub fn call_with_retry(
        &self,
        options: CallOptions,
        call: PreparedCall,
    ) -> BoxFuture<'_, Result<CallResponse<AnyResponse>, Failure>> {
        Box::pin(async move {
            // The lock is held until the response, because the cluster remembers only the response to
            // the last number.
            let mut last = self.last_seq.lock().await;
            let previous = match *last {
                Some(seq) => seq,
                None => self.open(options.clone()).await?,
            };
            let seq = previous + 1;
            *last = Some(seq);

            let call_id = Some(CallId { client: self.id, seq });
            self.cluster.call_with_retry(CallOptions { call_id, ..options }, call).await
        })
    }

    async fn open(&self, options: CallOptions) -> Result<u64, Failure> {
        let request = v1::OpenClientRequest { client: self.id.to_string() };
        let call = crate::rpc!(meta.open_client).prepare(request);
        let answer = self.cluster.call_with_retry(options, call).await?;
        let v1::OpenClientResponse { seq, .. } = answer.value.downcast();
        debug!(client = %self.id, "session open");
        Ok(seq)
    }

    /// Closes the session. It takes no change afterwards, and a failure to close it is ignored.
    #[inline(never)]
    pub fn close(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if self.last_seq.lock().await.take().is_none() {
                return;
            }
            let request = v1::CloseClientRequest { client: self.id.to_string() };
            let close = crate::rpc!(meta.close_client);
            if let Err(failure) = self.cluster.query(CLOSE_TIMEOUT, request, close).await {
                debug!(what = failure.what, "cannot close the session; it will expire");
            }
        })
    }
}
