//! What [`vsd_core_media::upload::process`] needs of this node for one upload: spool file, ffmpeg, memory
//! and progress reports.

use bytes::Bytes;
use tokio::sync::{OnceCell, OwnedSemaphorePermit};
use tokio_util::sync::CancellationToken;
use vs_client::span::Span;
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
};
use vsd_cluster::DaemonHost;
use vsd_core_cluster::derive::error::NotDerived;
use vsd_core_media::upload::{
    host::{MediaHost, ProcessError, ProcessingStage, TrackHost, UploadEvent, UploadHost},
    sidecar::Sidecar,
    track_plan::{MediaPlan, TrackPlan},
};

use super::{
    sessions::{BUDGET_UNIT, UploadProgress, Uploader},
    spool::{self, SpoolFile, blocking},
    spool_input::SpoolInput,
};
use crate::ffmpeg::runner::Ffmpeg;

/// Connects the processing of one upload to this node.
#[derive(Debug)]
pub(crate) struct DaemonUploadHost {
    uploader: Uploader,
    upload: UploadId,
    input: OnceCell<SpoolInput>,
    stop: CancellationToken,
}

impl DaemonUploadHost {
    pub(crate) fn new(uploader: Uploader, upload: UploadId, stop: CancellationToken) -> Self {
        Self { uploader, upload, input: OnceCell::new(), stop }
    }

    /// What ffmpeg reads the spooled video from.
    async fn input(&self) -> Result<&str, Failure> {
        let opened = self
            .input
            .get_or_try_init(|| SpoolInput::open(self.uploader.spool(), self.upload))
            .await;
        Ok(opened.map_err(|error| spool::spool_error(&error))?.url())
    }

    fn report(&self, change: impl FnOnce(&mut UploadProgress)) {
        self.uploader.update_progress(self.upload, change);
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
    type UploadSlot = Option<OwnedSemaphorePermit>;
    type SpoolWriter = SpoolFile;

    async fn acquire_slot(&self) -> Self::UploadSlot {
        self.uploader.acquire_slot().await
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
        let why = format!("its original would fill the disk of {node}'s spool above {percent} %");
        Err(Failure::new(ErrorCode::NoSpace, "no room to finish the upload here").because(why))
    }

    async fn read_sidecars(&self) -> Result<Vec<Sidecar>, Failure> {
        let spool = self.uploader.spool().clone();
        let upload = self.upload;
        blocking(move || spool.read_sidecars(upload)).await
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
        let spool = self.uploader.spool().clone();
        let upload = self.upload;
        blocking(move || spool.read(upload, at, bytes)).await
    }

    async fn probe(&self) -> Result<MediaPlan, ProcessError> {
        let _span = Span::child("ffprobe");
        let input = self.input().await.map_err(ProcessError::NotRunnable)?;
        self.uploader.inner.ffmpeg.probe(input).await
    }

    async fn start_process(
        &self,
        plan: &MediaPlan,
        tracks: &[TrackPlan],
    ) -> Result<Ffmpeg, Failure> {
        self.uploader.inner.ffmpeg.start_pass(self.input().await?, plan, tracks).await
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
            UploadEvent::Listed(video) => {
                tracing::debug!(%upload, %video, "the original is stored")
            }
            UploadEvent::Progress(done) => {
                self.report(|progress| progress.done = done.min(progress.total))
            }
            UploadEvent::TracksFinished(count) => self
                .report(|progress| progress.tracks_done = u32::try_from(count).unwrap_or(u32::MAX)),
            UploadEvent::GroupAttempted(waits) => {
                if waits.is_some()
                    || self.uploader.watch_progress(upload).borrow().waiting.is_some()
                {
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
            UploadEvent::Fallback { track, why, means } => {
                tracing::info!(
                    %upload, track, why, ?means,
                    "making the track failed; trying a fallback"
                );
            }
            UploadEvent::OriginalNotDerived(why @ NotDerived::LittleGain) => {
                tracing::info!(%upload, %why, "the original is stored, not derived")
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
