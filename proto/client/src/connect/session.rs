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
use tonic::{Response, Status};
use tracing::debug;
use uuid::Uuid;
use vs_core::error::Failure;
use vs_wire::{CallId, v1};

use super::{
    channel::Client,
    failover::{CallOptions, CallResponse, FailoverClient},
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
    pub async fn mutate<Q: Clone, T, F: Future<Output = Result<Response<T>, Status>>>(
        &self,
        limit: Duration,
        request: Q,
        ask: impl Fn(Client, Q) -> F,
    ) -> Result<CallResponse<T>, Failure> {
        self.call_with_retry(CallOptions::with_timeout(limit), request, ask).await
    }

    /// The same, asking `first` before other nodes.
    ///
    /// # Errors
    /// As for [`mutate`](Self::mutate).
    pub async fn mutate_via<Q: Clone, T, F: Future<Output = Result<Response<T>, Status>>>(
        &self,
        first: &Client,
        limit: Duration,
        request: Q,
        ask: impl Fn(Client, Q) -> F,
    ) -> Result<CallResponse<T>, Failure> {
        self.call_with_retry(
            CallOptions { first_node: Some(first.clone()), ..CallOptions::with_timeout(limit) },
            request,
            ask,
        )
        .await
    }

    /// The same for a call that may keep a node busy for long.
    ///
    /// # Errors
    /// As for [`mutate`](Self::mutate).
    pub async fn mutate_long_running<
        Q: Clone,
        T,
        F: Future<Output = Result<Response<T>, Status>>,
    >(
        &self,
        limit: Duration,
        request: Q,
        ask: impl Fn(Client, Q) -> F,
    ) -> Result<CallResponse<T>, Failure> {
        self.call_with_retry(CallOptions::without_node_timeout(limit), request, ask).await
    }

    async fn call_with_retry<Q: Clone, T, F: Future<Output = Result<Response<T>, Status>>>(
        &self,
        call: CallOptions,
        request: Q,
        ask: impl Fn(Client, Q) -> F,
    ) -> Result<CallResponse<T>, Failure> {
        // The lock is held until the answer, because the cluster remembers only the answer to the
        // last number.
        let mut last = self.last_seq.lock().await;
        let previous = match *last {
            Some(seq) => seq,
            None => self.open(call.clone()).await?,
        };
        let seq = previous + 1;
        *last = Some(seq);

        let call_id = Some(CallId { client: self.id, seq });
        self.cluster.call_with_retry(CallOptions { call_id, ..call }, request, ask).await
    }

    async fn open(&self, call: CallOptions) -> Result<u64, Failure> {
        let request = v1::OpenClientRequest { client: self.id.to_string() };
        let open = crate::rpc!(meta.open_client);
        let seq = self.cluster.call_with_retry(call, request, open).await?.value.seq;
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
