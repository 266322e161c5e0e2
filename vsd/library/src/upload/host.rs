//! What [`vsd_core_media::upload::process`] needs of this node for one upload: spool file, ffmpeg, memory
//! and progress reports.

use std::sync::atomic::Ordering::Relaxed;

use bytes::Bytes;
use tokio::sync::{OnceCell, OwnedSemaphorePermit};
use tokio_util::sync::CancellationToken;
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
    sync::lock,
};
use vsd_cluster::{DaemonHost, host::writer_steps::record_granted};
use vsd_core_cluster::derive::{error::NotDerived, received::ReceivedFile};
use vsd_core_media::upload::{
    ffmpeg_args::Excerpt,
    head_start::HeadStart,
    host::{MediaHost, ProcessError, ProcessingStage, TrackHost, UploadEvent},
    sidecar::Sidecar,
    track_plan::{MediaPlan, TrackPlan},
    upload_host::{Sharing, UploadHost},
};

use super::{
    arriving::ArrivingFile,
    listing::confine_again,
    sessions::{BUDGET_UNIT, HeadStartState, LiveSession, UploadProgress, Uploader},
    slots::Slot,
    spool::{self, SpoolFile, blocking},
    spool_input::SpoolInput,
};
use crate::{ages::update_ages_for_new, ffmpeg::runner::Ffmpeg};

/// Connects the processing of one upload to this node.
#[derive(Debug)]
pub(crate) struct DaemonUploadHost {
    uploader: Uploader,
    upload: UploadId,
    live: LiveSession,
    /// Set for a head start.
    arriving: Option<ArrivingFile>,
    input: OnceCell<SpoolInput>,
    stop: CancellationToken,
}

impl DaemonUploadHost {
    pub(crate) fn new(uploader: Uploader, upload: UploadId, stop: CancellationToken) -> Self {
        let live = uploader.live(upload);
        Self { uploader, upload, live, arriving: None, input: OnceCell::new(), stop }
    }

    /// The host of a head start.
    pub(super) fn of_arriving(uploader: Uploader, file: ArrivingFile) -> Self {
        let host = Self::new(uploader, file.upload, file.given_up.clone());
        Self { arriving: Some(file), ..host }
    }

    /// What ffmpeg reads the spooled video from.
    async fn input(&self) -> Result<&str, Failure> {
        let open = || async {
            match &self.arriving {
                Some(file) => SpoolInput::of_arriving(file).await,
                None => SpoolInput::open(self.uploader.spool(), self.upload).await,
            }
        };
        let opened = self.input.get_or_try_init(open).await;
        Ok(opened.map_err(|error| spool::spool_error(&error))?.url())
    }

    fn file_bytes(&self) -> Result<u64, Failure> {
        match &self.arriving {
            Some(file) => Ok(file.bytes),
            None => self.uploader.spool().length(self.upload).map_err(|it| spool::spool_error(&it)),
        }
    }

    /// ffmpeg does not count as stalled while it waits for a slow client.
    fn tolerate_slow_client(&self, ffmpeg: Ffmpeg) -> Ffmpeg {
        match &self.arriving {
            Some(file) => ffmpeg.busy_while_reading(file.bytes_read.clone()),
            None => ffmpeg,
        }
    }

    fn report(&self, change: impl FnOnce(&mut UploadProgress)) {
        self.live.progress.send_modify(change);
    }

    fn report_stage(&self, stage: ProcessingStage, replicas: usize, quorum: usize) {
        let (total, unit, tracks) = match stage {
            ProcessingStage::Probing => (0, "", 0),
            ProcessingStage::Storing { bytes } => (bytes, "bytes", 0),
            ProcessingStage::Segmenting { duration_ms, tracks } => (duration_ms, "ms", tracks),
        };
        let tracks_total = u32::try_from(tracks).unwrap_or(u32::MAX);
        let stage = Some(stage);

        self.report(|progress| {
            *progress = UploadProgress {
                stage,
                total,
                unit,
                tracks_total,
                replicas,
                quorum,
                ..UploadProgress::default()
            };
        });
    }
}

impl UploadHost for DaemonUploadHost {
    type UploadSlot = Slot;
    type SpoolWriter = SpoolFile;

    async fn acquire_slot(&self, sharing: Sharing) -> Slot {
        self.uploader.slots().acquire(sharing).await
    }

    fn cancel(&self) {
        self.stop.cancel();
    }

    fn is_spooled(&self, bytes: u64) -> Result<bool, Failure> {
        self.uploader
            .spool()
            .has_durable(self.upload, bytes)
            .map_err(|error| spool::spool_error(&error))
    }

    fn check_spool_space(&self, more: u64) -> Result<(), Failure> {
        let percent = self.uploader.options().spool_full_percent;
        let is_full = self.uploader.spool().is_full(percent, more).map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot check the spool").because(error)
        })?;
        if !is_full {
            return Ok(());
        }

        let node = self.uploader.node();
        let why = format!("its original would fill the spool disk of {node} above {percent} %");
        Err(Failure::new(ErrorCode::NoSpace, "not enough space to finish the upload on this node")
            .because(why))
    }

    fn received(&self) -> Option<ReceivedFile> {
        lock(&self.live.received).clone()
    }

    fn claim_unused_ballot(&self) -> bool {
        self.live.has_unused_ballot.swap(false, Relaxed)
    }

    async fn take_head_start(&self) -> Option<HeadStart> {
        let state = std::mem::replace(&mut *lock(&self.live.head_start), HeadStartState::Over);
        let HeadStartState::Running { result, cancel: _cancel } = state else { return None };
        result.await.ok()
    }

    async fn read_sidecars(&self) -> Result<Vec<Sidecar>, Failure> {
        let spool = self.uploader.spool().clone();
        let upload = self.upload;
        blocking(move || spool.read_sidecars(upload)).await
    }

    async fn review_audience(&self) -> Result<(), Failure> {
        confine_again(self.uploader.meta(), self.upload).await
    }

    async fn create_spool(&self) -> Result<SpoolFile, Failure> {
        let spool = self.uploader.spool().clone();
        let upload = self.upload;
        spool.remove(upload);
        blocking(move || spool.open(upload)).await
    }

    async fn append_spool(&self, mut file: SpoolFile, bytes: Bytes) -> Result<SpoolFile, Failure> {
        blocking(move || file.append(&bytes).map(|()| file)).await
    }

    async fn sync_spool(&self, mut file: SpoolFile) -> Result<(), Failure> {
        blocking(move || file.sync()).await
    }
}

impl MediaHost for DaemonUploadHost {
    type MediaProcess = Ffmpeg;

    async fn cancelled(&self) {
        self.stop.cancelled().await;
    }

    async fn read_file(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        if let Some(file) = &self.arriving {
            return file.read(at, bytes).await;
        }

        let spool = self.uploader.spool().clone();
        let upload = self.upload;
        blocking(move || spool.read(upload, at, bytes)).await
    }

    async fn probe(&self) -> Result<MediaPlan, ProcessError> {
        let input = self.input().await.map_err(ProcessError::NotRunnable)?;
        let bytes = self.file_bytes().map_err(ProcessError::NotRunnable)?;
        self.uploader.inner.ffmpeg.probe_host(self, bytes, input).await
    }

    async fn start_process(
        &self,
        plan: &MediaPlan,
        tracks: &[TrackPlan],
    ) -> Result<Ffmpeg, Failure> {
        let ffmpeg =
            self.uploader.inner.ffmpeg.start_pass(self.input().await?, plan, tracks).await?;
        Ok(self.tolerate_slow_client(ffmpeg))
    }

    async fn start_excerpt(&self, excerpt: Excerpt<'_>) -> Result<Ffmpeg, Failure> {
        let ffmpeg = self.uploader.inner.ffmpeg.start_excerpt(self.input().await?, excerpt).await?;
        Ok(self.tolerate_slow_client(ffmpeg))
    }
}

impl TrackHost for DaemonUploadHost {
    type Node = DaemonHost;
    type MemoryPermit = Option<OwnedSemaphorePermit>;

    fn node(&self) -> &DaemonHost {
        self.uploader.host()
    }

    async fn reserve_memory(&self, bytes: usize) -> Self::MemoryPermit {
        let units = u32::try_from(bytes.div_ceil(BUDGET_UNIT)).unwrap_or(u32::MAX);
        self.uploader.budget().acquire_many_owned(units).await.ok()
    }

    fn on_event(&self, event: UploadEvent<'_>) {
        let upload = self.upload;
        match event {
            UploadEvent::StageStarted { stage, copies, quorum } => {
                self.report_stage(stage, copies, quorum)
            }
            UploadEvent::FirstBallotUsed(ballot) => record_granted(ballot),
            UploadEvent::HeadStartUsed => {
                self.uploader.inner.head_starts_used.fetch_add(1, Relaxed);
            }
            UploadEvent::Listed(video) => {
                tracing::debug!(%upload, %video, "the original is stored");

                // The video is listed from now on, and its conversion may take long.
                let meta = self.uploader.meta().clone();
                tokio::spawn(async move { update_ages_for_new(&meta, video).await });
            }
            UploadEvent::Progress(done) => {
                self.report(|progress| progress.done = done.min(progress.total))
            }
            UploadEvent::TracksFinished(count) => self
                .report(|progress| progress.tracks_done = u32::try_from(count).unwrap_or(u32::MAX)),
            UploadEvent::GroupAttempted(waits) => {
                if waits.is_some() || self.live.progress.borrow().waiting.is_some() {
                    self.report(|progress| progress.waiting = waits.cloned());
                }
            }
            UploadEvent::RetryScheduled(failure) => {
                tracing::warn!(%upload, %failure, "upload waiting; will retry");
                self.report(|progress| progress.waiting = Some(failure.clone()));
            }
            UploadEvent::Declined(failure) => {
                tracing::warn!(%upload, %failure, "leaving the upload to other nodes");
                self.report(|progress| progress.waiting = Some(failure.clone()));
            }
            UploadEvent::OwnershipLost => {
                tracing::info!(%upload, "another node has taken over the upload")
            }
            UploadEvent::LeaseNotRenewed(failure) => {
                tracing::debug!(%upload, %failure, "cannot renew the lease")
            }
            UploadEvent::CommandRefused(failure) => {
                tracing::error!(%upload, %failure, "the result of the upload was refused")
            }
            UploadEvent::ProcessKilled { why } => {
                tracing::warn!(%upload, why, "ffmpeg was killed; will retry")
            }
            UploadEvent::SampleTableUsed => {
                self.uploader.inner.remuxed_passes.fetch_add(1, Relaxed);
            }
            UploadEvent::SampleTableDeclined(why) => {
                tracing::debug!(%upload, why, "the file is not an ordinary MP4; ffmpeg converts it")
            }
            UploadEvent::Fallback { track, why, means } => {
                tracing::info!(
                    %upload, track, why, ?means,
                    "making the track failed; trying a fallback"
                );
            }
            UploadEvent::OriginalNotDerived(why @ NotDerived::LittleGain) => {
                tracing::info!(%upload, %why, "the original is stored as a separate file, not rebuilt from the tracks")
            }
            UploadEvent::OriginalNotDerived(why) => {
                tracing::warn!(%upload, %why, "cannot derive the original; it is stored instead")
            }
            UploadEvent::TrackSkipped { track, why } => {
                tracing::info!(
                    %upload, track, why,
                    "stream skipped: no track could be made from it"
                )
            }
        }
    }
}
