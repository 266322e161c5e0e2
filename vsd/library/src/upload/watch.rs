//! Follows one upload until it has ended.

use std::time::Duration;

use tokio::{
    sync::{mpsc, watch},
    time::{sleep, timeout},
};
use vs_core::{error::Failure, id::UploadId};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::access::caller::Caller;

use super::{
    service::is_over,
    sessions::{UploadProgress, Uploader},
};

/// The least time between two messages.
const WATCH_INTERVAL: Duration = Duration::from_millis(100);
/// The session is read at least this often.
const WATCH_HEARTBEAT: Duration = Duration::from_secs(5);
const SESSIONS_QUEUED: usize = 4;

type Watched = Result<v1::Session, Failure>;

impl Uploader {
    /// The session now, and again whenever it changes.
    #[boxed]
    pub(crate) async fn watch_upload(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<mpsc::Receiver<Watched>, Failure> {
        let upload = self.find_upload(caller, name).await?;
        let (watcher, sessions) = mpsc::channel(SESSIONS_QUEUED);
        tokio::spawn(self.clone().send_changes(upload, watcher));
        Ok(sessions)
    }

    /// A send fails only if the watcher has gone.
    async fn send_changes(self, upload: UploadId, watcher: mpsc::Sender<Watched>) {
        // An upload that has ended has no progress to watch.
        if let Ok(session) = self.session(upload).await
            && is_over(session.state())
        {
            let _ = watcher.send(Ok(session)).await;
            return;
        }

        let mut progress = self.watch_progress(upload);
        let mut applied = self.meta().watch_applied();
        let mut last_sent = None;
        loop {
            let session = match self.session(upload).await {
                Ok(session) => session,
                Err(failure) => {
                    let _ = watcher.send(Err(failure)).await;
                    return;
                }
            };

            let has_changed = last_sent.as_ref() != Some(&session);
            if has_changed && watcher.send(Ok(session.clone())).await.is_err() {
                return;
            }
            if is_over(session.state()) {
                return;
            }
            last_sent = Some(session);

            tokio::select! {
                _ = timeout(WATCH_HEARTBEAT, next_change(&mut progress, &mut applied)) => {}
                () = watcher.closed() => return,
                () = self.cancelled() => return,
            }
        }
    }
}

/// Waits for [`WATCH_INTERVAL`], and then until the progress or the metadata has changed.
async fn next_change(
    progress: &mut watch::Receiver<UploadProgress>,
    applied: &mut watch::Receiver<u64>,
) {
    // The end of the processing closes the channel, and cuts the interval short.
    let mut until_end = progress.clone();
    if until_end.has_changed().is_ok() {
        let _ = timeout(WATCH_INTERVAL, until_end.wait_for(|_| false)).await;
    } else {
        sleep(WATCH_INTERVAL).await;
    }

    tokio::select! {
        _ = progress.changed() => {}
        _ = applied.changed() => {}
    }
}
