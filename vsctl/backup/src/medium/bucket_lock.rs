//! Keeps a second `create` out of a bucket. Not every store has conditional writes, so two runs that
//! begin in the same instant may both get the lock.

use std::time::Duration;

use bytes::Bytes;
use jiff::Timestamp;
use nix::{
    errno::Errno,
    sys::signal::kill,
    unistd::{Pid, gethostname},
};
use serde::{Deserialize, Serialize};
use tokio_util::task::AbortOnDropHandle;
use vs_client::{
    cli::supervised::SUPERVISOR_VARIABLE,
    s3::bucket::{Bucket, SHORT_RETRY_TIMEOUT, retry},
};
use vs_core::{
    bucket::{Store, StoreError},
    error::{ErrorCode, Failure},
};

use super::bucket::RETRY_TIMEOUT;

const KEY: &str = "v-stack/lock";
const RENEW_INTERVAL: Duration = Duration::from_secs(60);
const EXPIRY_S: u64 = 600;

#[derive(Serialize, Deserialize)]
struct Holder {
    host: String,
    pid: i32,
    renewed_s: i64,
    /// The cluster whose nightly backup this is, if it is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    supervisor: Option<String>,
}

impl Holder {
    fn this_process() -> Self {
        let host = gethostname().unwrap_or_default().to_string_lossy().into_owned();
        Self {
            host,
            pid: Pid::this().as_raw(),
            renewed_s: Timestamp::now().as_second(),
            supervisor: std::env::var(SUPERVISOR_VARIABLE).ok(),
        }
    }

    fn is_another_run(&self) -> bool {
        let own = Self::this_process();
        let has_ended = self.host == own.host
            && (self.pid == own.pid || kill(Pid::from_raw(self.pid), None) == Err(Errno::ESRCH));

        // A cluster runs one nightly backup at a time, and has revoked the token of the one before.
        let is_superseded = self.supervisor.is_some() && self.supervisor == own.supervisor;
        !has_ended && !is_superseded && own.renewed_s.abs_diff(self.renewed_s) < EXPIRY_S
    }

    fn encode(&self) -> Vec<Bytes> {
        vec![serde_json::json!(self).to_string().into()]
    }
}

#[derive(Debug)]
pub struct BucketLock {
    bucket: Bucket,
    renewal: AbortOnDropHandle<()>,
}

impl BucketLock {
    pub(crate) async fn take(bucket: &Bucket) -> Result<Self, Failure> {
        check_free(bucket).await?;
        retry(RETRY_TIMEOUT, || bucket.put(KEY, Holder::this_process().encode())).await?;
        check_free(bucket).await?;

        let renewing = bucket.clone();
        let renewal = tokio::spawn(async move {
            loop {
                tokio::time::sleep(RENEW_INTERVAL).await;
                // An outage ends the run long before the lock expires.
                drop(renewing.put(KEY, Holder::this_process().encode()).await);
            }
        });
        Ok(Self { bucket: bucket.clone(), renewal: AbortOnDropHandle::new(renewal) })
    }

    /// A lock that cannot be deleted expires.
    pub(crate) async fn release(self) {
        drop(self.renewal);
        drop(retry(SHORT_RETRY_TIMEOUT, || self.bucket.delete(KEY)).await);
    }
}

async fn check_free(bucket: &Bucket) -> Result<(), Failure> {
    let text = match bucket.get_agreed(KEY, None, RETRY_TIMEOUT).await {
        Err(StoreError::Missing) => return Ok(()),
        text => text?,
    };
    match serde_json::from_slice(&text).ok().filter(Holder::is_another_run) {
        Some(Holder { host, pid, .. }) => {
            Err(Failure::new(ErrorCode::Conflict, "another backup is writing to this prefix")
                .because(format!("process {pid} on {host}"))
                .hint(format!(
                    "wait for it to finish, or wait {} minutes if it was killed",
                    EXPIRY_S / 60
                )))
        }
        None => Ok(()),
    }
}
