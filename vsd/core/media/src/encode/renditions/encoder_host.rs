//! What a worker needs of its node to make pieces. An implementation decides nothing.

use std::time::Duration;

use vs_core::{error::Failure, id::NodeId};
use vsd_core_state::meta::table::renditions::{EncoderId, EncoderKind, RenditionKey};

use crate::encode::encoder::{Encoder, Priority};

pub trait EncoderHost: Sync {
    type Ffmpeg: Encoder + Send;

    /// How many runs may encode video at a time.
    fn jobs(&self) -> usize;

    /// ffmpeg, with the limits that suit this encoder.
    fn ffmpeg(&self, kind: EncoderKind, priority: Priority) -> Self::Ffmpeg;

    /// The render node of VA-API and QSV.
    fn device(&self) -> &str;

    /// The encoders that have passed their trial, the preferred one first.
    fn encoders(&self) -> impl Future<Output = Vec<EncoderId>> + Send;

    /// Makes the next call of [`encoders`](Self::encoders) repeat the trials.
    fn doubt_encoders(&self) -> impl Future<Output = ()> + Send;

    /// The nodes that are up and have the role `worker`.
    fn workers(&self) -> Vec<NodeId>;

    /// Completes once wants or leases may have changed since it last did.
    fn encodings_changed(&self) -> impl Future<Output = ()> + Send;

    /// For logs and metrics. Nothing depends on it.
    fn on_event(&self, event: RunEvent<'_>);
}

#[derive(Clone, Copy, Debug)]
pub enum RunEvent<'a> {
    /// This many runs are going on now.
    Running(usize),
    /// Audio has no `encoder`.
    PieceStored { encoder: Option<EncoderKind>, took: Duration },
    Failed {
        key: &'a RenditionKey,
        encoder: Option<EncoderKind>,
        failure: &'a Failure,
        is_of_ffmpeg: bool,
    },
}
