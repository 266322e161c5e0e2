//! Finishes uploads in the background: those of this node, and those that another node has left.

use std::{
    collections::hash_map::Entry,
    time::{Duration, Instant},
};

use vs_client::span::Span;
use vs_core::{error::Failure, id::UploadId, sync::lock};
use vsd_base::{
    boxed,
    supervisor::{TaskEnd, idle},
    writer_stall,
};
use vsd_core_cluster::cluster::NodeHost;
use vsd_core_media::upload::{
    lease,
    process::{self, UploadOutcome},
};
use vsd_core_state::meta::table::{Role, UploadRecord};
use vsd_meta::Meta;

use super::{
    host::DaemonUploadHost,
    sessions::{Uploader, UploaderOptions},
    spool::blocking,
};
use crate::{
    ages::{AgeCause, update_ages, update_ages_for_new},
    copies::inherit_progress,
};

/// How often derived age ratings are recomputed, in case an update after a change has failed.
const AGES_INTERVAL: Duration = Duration::from_secs(600);

impl Uploader {
    /// Starts the role, and continues what an earlier run left.
    #[boxed]
    pub async fn start(options: UploaderOptions, meta: Meta) -> Result<Self, Failure> {
        let uploader = Self::new(options, meta);
        match uploader.scan_spool().await {
            // Without a quorum the node still has to start and serve its chunks (AVL-1).
            Err(failure) if failure.code.is_retryable() => warn_scan_failed(&failure),
            scanned => scanned?,
        }

        let supervisor = uploader.meta().supervisor();
        let scanner = uploader.clone();
        let scans = supervisor.restarting("spool", move || scanner.clone().keep_scanning_spool());
        uploader.inner.tasks.spawn(scans);

        let meta = uploader.meta().clone();
        let ages = supervisor.restarting("age-ratings", move || check_ages(meta.clone()));
        uploader.inner.tasks.spawn(uploader.inner.stop.clone().run_until_cancelled_owned(ages));
        Ok(uploader)
    }

    async fn keep_scanning_spool(self) -> TaskEnd {
        loop {
            tokio::select! {
                () = tokio::time::sleep(self.inner.meta.timing().spool_scan) => {}
                () = writer_stall::scan_due() => {}
                () = self.cancelled() => return TaskEnd::Finished,
            }
            if let Err(failure) = self.scan_spool().await {
                warn_scan_failed(&failure);
            }
        }
    }

    /// Continues received uploads of this node, and uploads of other nodes whose original is stored
    /// and whose lease has expired. Removes spool files of uploads that are over.
    async fn scan_spool(&self) -> Result<(), Failure> {
        let found = {
            let state = self.meta().read().await?;
            tokio::task::block_in_place(|| lease::scan_uploads(&state.view(), self.node()))?
        };

        let is_uploader = self.options().roles.contains(&Role::Uploader);
        for upload in found
            .due
            .into_iter()
            .filter(|upload| is_uploader || self.inner.spool.offset(*upload) > 0)
        {
            if !lock(&self.inner.declined).is_declined(
                upload,
                self.host().now(),
                found.takeover_after,
            ) {
                self.spawn_processing(upload);
            }
        }

        let spool = self.inner.spool.clone();
        let files = blocking(move || spool.uploads()).await?;
        for upload in files.into_iter().filter(|upload| !found.open.contains(upload)) {
            // The record is read again, since the upload may have begun after the list was read.
            if read_record(self, upload).await?.is_none_or(|record| record.is_over())
                && !self.is_running(upload)
            {
                self.drop_live(upload);
                self.inner.spool.remove(upload);
            }
        }
        Ok(())
    }

    /// Processes a received upload, unless that is under way.
    pub(crate) fn spawn_processing(&self, upload: UploadId) {
        let stop = self.inner.stop.child_token();
        match lock(&self.inner.running).entry(upload) {
            Entry::Vacant(entry) if !self.is_stopping() => drop(entry.insert(stop.clone())),
            _ => return,
        }

        let span = Span::child("process upload");
        span.set("vs.upload", upload);

        let uploader = self.clone();
        self.inner.tasks.spawn(async move {
            // It runs in a task of its own, so that the upload can be resumed even after a panic.
            let host = DaemonUploadHost::new(uploader.clone(), upload, stop);
            let began = Instant::now();
            let processing = Box::pin(async move { process::process_upload(&host, upload).await });
            let ended = tokio::spawn(span.around(processing)).await;
            match ended {
                Ok(UploadOutcome::Finished) => {
                    lock(&uploader.inner.processing_times).add(began.elapsed());
                    uploader.discard(upload);
                    if let Err(failure) = uploader.join_its_film(upload).await {
                        tracing::debug!(%upload, %failure, "cannot inherit marks and age ratings from copies");
                    }
                }
                Ok(UploadOutcome::Declined) => uploader.decline(upload),
                Ok(UploadOutcome::Cancelled) => {}
                Err(error) => tracing::error!(%upload, %error, "upload processing panicked"),
            }
            lock(&uploader.inner.running).remove(&upload);
        });
    }

    /// The video of a finished upload may be a better copy of one that people have watched, or may share an age rating.
    async fn join_its_film(&self, upload: UploadId) -> Result<(), Failure> {
        let Some(record) = read_record(self, upload).await? else { return Ok(()) };
        inherit_progress(self.meta(), record.video).await?;
        update_ages_for_new(self.meta(), record.video).await;
        Ok(())
    }

    /// This node has no room for another node's upload: removes its files, so that others may try.
    fn decline(&self, upload: UploadId) {
        lock(&self.inner.declined).add(upload, self.host().now());
        self.inner.spool.remove(upload);
    }
}

/// The record as it is now, by a read of its own.
async fn read_record(
    uploader: &Uploader,
    upload: UploadId,
) -> Result<Option<UploadRecord>, Failure> {
    let state = uploader.meta().read().await?;
    state.view().upload(upload).map_err(Failure::from)
}

fn warn_scan_failed(failure: &Failure) {
    tracing::warn!(%failure, "cannot look for unfinished uploads; will retry");
}

async fn check_ages(meta: Meta) {
    loop {
        if let Err(failure) = update_ages(&meta, AgeCause::Anything).await {
            tracing::debug!(%failure, "age ratings were not updated");
        }
        idle(tokio::time::sleep(AGES_INTERVAL)).await;
    }
}
