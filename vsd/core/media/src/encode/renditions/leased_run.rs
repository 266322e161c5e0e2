//! Makes and stores the pieces of one lease.

use std::{
    ops::Range,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use futures::{StreamExt, TryFutureExt, channel::mpsc, future::try_join};
use vs_core::error::{ErrorCode, Failure};
use vsd_core_cluster::cluster::{MetaState, NodeHost};
use vsd_core_state::meta::table::{
    Reason, Rejection,
    renditions::{EncoderId, EncoderKind, LeaseId, RenditionKey},
};

use super::{
    draft::DraftWriter,
    encoder_host::{EncoderHost, RunEvent},
    h264::H264Encoder,
    plan::Plan,
    run::{self, Encoded},
    source::Source,
};
use crate::encode::encoder::Priority;

/// With less work than this, the time of a piece goes to other things than encoding.
const MEASURED_PIXELS_MIN: u64 = 10_000_000;

#[derive(Clone, Debug)]
pub(super) struct LeasedRun {
    pub(super) key: RenditionKey,
    pub(super) plan: Arc<Plan>,
    pub(super) lease: LeaseId,
    pub(super) pieces: Range<u32>,
    pub(super) encoder: Option<EncoderId>,
    pub(super) priority: Priority,
}

#[derive(Debug)]
pub(super) enum RunError {
    /// ffmpeg has failed, or was killed.
    Ffmpeg(Failure),
    /// Chunks or the log cannot be reached, or the lease has ended.
    Cluster(Failure),
}

impl RunError {
    fn of_encoding(failure: Failure) -> Self {
        match failure.code {
            ErrorCode::MediaRejected | ErrorCode::Busy | ErrorCode::Internal => {
                Self::Ffmpeg(failure)
            }
            _ => Self::Cluster(failure),
        }
    }
}

impl LeasedRun {
    /// `video_runs` is how many runs share the processors of this node.
    pub(super) async fn make<N: NodeHost>(
        &self,
        node: &N,
        encoder_host: &impl EncoderHost,
        video_runs: &AtomicU64,
    ) -> Result<(), RunError> {
        let source = self.open_source(node).map_err(RunError::Cluster)?;
        let kind = self.encoder.map_or(EncoderKind::X264, |encoder| encoder.kind);
        let encoder = H264Encoder { kind, device: encoder_host.device() };
        let ffmpeg = encoder_host.ffmpeg(kind, self.priority);

        let (sender, encoded) = mpsc::channel(0);
        let encoding = run::encode(&ffmpeg, encoder, &source, self.pieces.clone(), sender);
        let storing = self.store_each(node, encoder_host, encoded, video_runs);
        try_join(encoding.map_err(RunError::of_encoding), storing.map_err(RunError::Cluster))
            .await
            .map(drop)
    }

    fn open_source<'a, N: NodeHost>(&'a self, node: &'a N) -> Result<Source<'a, N>, Failure> {
        let state = node.local_state();
        let asset = state.view().asset(self.key.asset)?;
        let asset = asset.ok_or_else(|| Rejection::from(Reason::LeaseEnded))?;
        Source::open(node, &state.view(), &asset, &self.plan)
    }

    async fn store_each(
        &self,
        node: &impl NodeHost,
        encoder_host: &impl EncoderHost,
        mut encoded: mpsc::Receiver<Encoded>,
        video_runs: &AtomicU64,
    ) -> Result<(), Failure> {
        let writer = DraftWriter { node, key: &self.key, plan: &self.plan, lease: self.lease };
        let mut began = node.now();
        while let Some(piece) = encoded.next().await {
            let took = node.now().saturating_sub(began);
            began += took;

            let of_node = self
                .pixels_per_s(piece.no(), took)
                .map(|own| own * video_runs.load(Relaxed).max(1));
            writer.store(&piece, of_node).await?;
            encoder_host
                .on_event(RunEvent::PieceStored { encoder: self.encoder.map(|it| it.kind), took });
        }
        Ok(())
    }

    /// The speed that a piece shows. The first one includes the start of ffmpeg, and the encoder has
    /// made much of the last one in advance.
    fn pixels_per_s(&self, piece: u32, took: Duration) -> Option<u64> {
        let pixels = self.plan.pixels_per_s().saturating_mul(self.plan.length_us(piece..piece + 1))
            / 1_000_000;
        let is_inner = (self.pieces.start + 1..self.pieces.end - 1).contains(&piece);
        if !is_inner || pixels < MEASURED_PIXELS_MIN || self.plan.rendition.is_quick() {
            return None;
        }
        (pixels * 1_000).checked_div(took.as_millis().try_into().ok()?)
    }
}
