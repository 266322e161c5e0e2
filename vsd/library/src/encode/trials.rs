//! Finds out which encoders work on this node, by encoding a few frames with each.

use std::path::Path;

use vs_core::error::Failure;
use vsd_base::config::{ByteSize, EncoderChoice, MediaConfig, WorkerConfig};
use vsd_core_media::encode::renditions::h264::H264Encoder;
use vsd_core_state::meta::table::renditions::{EncoderId, EncoderKind};

use crate::ffmpeg::child::output_of;

const HARDWARE: [EncoderKind; 3] = [EncoderKind::Nvenc, EncoderKind::Qsv, EncoderKind::Vaapi];
const NVIDIA_DEVICE: &str = "/dev/nvidiactl";
/// Drivers reserve far more address space than they use.
const DRIVER_ADDRESS_SPACE: ByteSize = ByteSize(1 << 46);

#[derive(Clone, Debug)]
pub struct Trial {
    pub kind: EncoderKind,
    pub outcome: Outcome,
}

#[derive(Clone, Debug)]
pub enum Outcome {
    Works(EncoderId),
    /// The encoder was not tried, because this device file does not exist.
    NoDevice(String),
    Failed(String),
}

impl Trial {
    pub fn passed(&self) -> Option<EncoderId> {
        if let Outcome::Works(encoder) = self.outcome { Some(encoder) } else { None }
    }
}

/// Tries the hardware encoders until one works, and then x264.
pub(super) async fn run(media: &MediaConfig, worker: &WorkerConfig) -> Vec<Trial> {
    let mut trials = Vec::new();
    for kind in candidates(worker) {
        let trial = match missing_device(worker, kind) {
            Some(device) => Trial { kind, outcome: Outcome::NoDevice(device.to_owned()) },
            None => try_encoder(&limits_with_driver(media), worker, kind).await,
        };
        let has_passed = trial.passed().is_some();
        trials.push(trial);
        if has_passed {
            break;
        }
    }

    trials.push(try_encoder(media, worker, EncoderKind::X264).await);
    trials
}

/// Whether there is anything to choose from.
pub(super) fn has_hardware(worker: &WorkerConfig) -> bool {
    candidates(worker).into_iter().any(|kind| missing_device(worker, kind).is_none())
}

pub(super) fn limits_with_driver(media: &MediaConfig) -> MediaConfig {
    MediaConfig { memory_max: DRIVER_ADDRESS_SPACE, ..media.clone() }
}

fn candidates(worker: &WorkerConfig) -> Vec<EncoderKind> {
    match worker.encoder {
        EncoderChoice::Auto => HARDWARE.to_vec(),
        EncoderChoice::Nvenc => vec![EncoderKind::Nvenc],
        EncoderChoice::Qsv => vec![EncoderKind::Qsv],
        EncoderChoice::Vaapi => vec![EncoderKind::Vaapi],
        EncoderChoice::X264 => Vec::new(),
    }
}

/// An encoder that the configuration names is tried in any case.
fn missing_device(worker: &WorkerConfig, kind: EncoderKind) -> Option<&str> {
    let device = if kind == EncoderKind::Nvenc { NVIDIA_DEVICE } else { &worker.device };
    (worker.encoder == EncoderChoice::Auto && !Path::new(device).exists()).then_some(device)
}

async fn try_encoder(media: &MediaConfig, worker: &WorkerConfig, kind: EncoderKind) -> Trial {
    let encoder = H264Encoder { kind, device: &worker.device };
    let args = encoder.trial_args();
    let args: Vec<_> = args.split_whitespace().collect();

    let output = output_of(media, &media.ffmpeg, &args, "pipe:1").await.map_err(Failure::from);
    let outcome = match output.and_then(|output| encoder.check_trial(&output)) {
        Ok(encoder) => Outcome::Works(encoder),
        Err(failure) => Outcome::Failed(failure.what),
    };
    tracing::info!(encoder = %kind, ?outcome, "tested an encoder");
    Trial { kind, outcome }
}
