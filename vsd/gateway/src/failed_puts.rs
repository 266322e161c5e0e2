//! Remembers the WebDAV `PUT`s that have not succeeded, so that their `UNLOCK` fails too. macOS reports
//! only the result of the `UNLOCK`, and a user who sees a success may erase the card.

use std::time::Duration;

use axum::http::{HeaderMap, StatusCode};
use moka::{future::Cache, policy::EvictionPolicy};
use uuid::Uuid;
use vs_core::{
    erased::Erased,
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vsd_base::http::{
    problem::{Problem, Reply},
    request::header_text,
};

pub(crate) const TOKEN_SCHEME: &str = "opaquelocktoken:";

const PUTS_MAX: u64 = 10_000;
/// An `UNLOCK` follows its `PUT` at once, but a `PUT` is also remembered while it runs.
const REMEMBER_FOR: Duration = Duration::from_hours(24);

/// A path of one sender.
type FileKey = (Hash, Hash);

/// The failure of each `PUT`, by its file and the lock that it has named, if any.
#[derive(Debug)]
pub(crate) struct FailedPuts(Erased<Cache<(FileKey, Option<Uuid>), Failure>>);

impl Default for FailedPuts {
    fn default() -> Self {
        let cache = Cache::builder().max_capacity(PUTS_MAX).time_to_live(REMEMBER_FOR);
        Self(Erased::new(cache.eviction_policy(EvictionPolicy::lru()).build()))
    }
}

impl FailedPuts {
    /// Runs a `PUT`. It counts as failed until it has succeeded, since it is dropped with its connection.
    pub(crate) async fn track_put(
        &self,
        file: FileKey,
        headers: &HeaderMap,
        put: impl Future<Output = Reply>,
    ) -> Reply {
        let key = (file, lock_token(headers, "if"));
        self.0.insert(key, Failure::new(ErrorCode::Invalid, "its upload did not finish")).await;

        match put.await {
            Ok(response) => {
                if response.status().is_success() {
                    self.0.invalidate(&key).await;
                }
                Ok(response)
            }
            Err(Problem(status, failure)) => {
                self.0.insert(key, failure.clone()).await;
                Err(Problem(status, failure))
            }
        }
    }

    /// A new lock must not answer for a `PUT` that came before it.
    pub(crate) async fn forget_put_without_token(&self, file: FileKey) {
        self.0.invalidate(&(file, None)).await;
    }

    /// Fails if a `PUT` has failed under the lock that an `UNLOCK` names. The status is 507 or 403,
    /// because macOS takes the others for a file that has vanished.
    pub(crate) async fn check_unlock(
        &self,
        file: FileKey,
        headers: &HeaderMap,
    ) -> Result<(), Problem> {
        for token in [lock_token(headers, "lock-token"), None] {
            let Some(cause) = self.0.get(&(file, token)).await else { continue };
            let status = match cause.code {
                ErrorCode::NoSpace => StatusCode::INSUFFICIENT_STORAGE,
                _ => StatusCode::FORBIDDEN,
            };
            let what = format!("the file was not stored: {}", cause.what);
            return Err(Problem(status, Failure { what, ..cause }));
        }
        Ok(())
    }
}

/// Returns the first lock token of this server in a header.
pub(crate) fn lock_token(headers: &HeaderMap, name: &'static str) -> Option<Uuid> {
    header_text(headers, name)?.split_once(TOKEN_SCHEME)?.1.split_once('>')?.0.parse().ok()
}
