//! This node's means to make pieces of renditions, and their metrics.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use vs_core::{id::NodeId, sync::lock};
use vsd_base::{
    boxed,
    config::{Config, MediaConfig, WorkerConfig},
    metrics::{Histogram, Labels, Metrics, Value},
};
use vsd_core_media::encode::{
    encoder::Priority,
    renditions::{
        encoder_host::{EncoderHost, RunEvent},
        survey::backlog_us,
    },
};
use vsd_core_state::meta::table::{
    Role,
    renditions::{EncoderId, EncoderKind, Encoding},
};
use vsd_meta::{Meta, service::cluster_view::ids_with_role};

use super::trials::{self, Trial};
use crate::ffmpeg::runner::FfmpegRunner;

/// One run keeps about this many cores busy.
const CORES_PER_RUN: usize = 4;
/// With two, a second viewer does not wait for the first one's run to end.
const DEFAULT_JOBS_MIN: usize = 2;
/// If no encoder works, the trials are repeated after this long, since ffmpeg may have been installed.
const TRIAL_RETRY: Duration = Duration::from_secs(30);
/// A device that has failed may only have been busy.
const HARDWARE_RETRY: Duration = Duration::from_secs(3_600);
/// The queue is read at most this often, however busy the log is.
const WATCH_PAUSE: Duration = Duration::from_millis(20);
const PIECE_BOUNDS_S: [f32; 8] = [0.25, 0.5, 1.0, 2.0, 4.0, 8.0, 16.0, 32.0];

#[derive(Debug)]
pub struct NodeEncoderHost {
    meta: Meta,
    media: MediaConfig,
    worker: WorkerConfig,
    jobs: usize,
    ffmpeg: Arc<FfmpegRunner>,
    trials: tokio::sync::Mutex<Option<(Instant, Vec<Trial>)>>,
    seen_encodings: Mutex<Vec<Encoding>>,
    counters: Mutex<Counters>,
}

#[derive(Debug)]
struct Counters {
    running: usize,
    durations: Histogram,
    /// The number of pieces made, by encoder name.
    pieces: BTreeMap<String, u64>,
    /// The number of failed ffmpeg runs, by encoder name.
    ffmpeg_failures: BTreeMap<String, u64>,
}

impl NodeEncoderHost {
    pub fn new(config: &Config, meta: Meta, ffmpeg: Arc<FfmpegRunner>) -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let zeros = BTreeMap::from([None, Some(EncoderKind::X264)].map(|kind| (name_of(kind), 0)));
        Self {
            meta,
            media: config.media.clone(),
            worker: config.worker.clone(),
            jobs: match config.worker.jobs {
                0 => (cores / CORES_PER_RUN).max(DEFAULT_JOBS_MIN),
                jobs => jobs,
            },
            ffmpeg,
            trials: None.into(),
            seen_encodings: Mutex::default(),
            counters: Mutex::new(Counters {
                running: 0,
                durations: Histogram::new(&PIECE_BOUNDS_S),
                pieces: zeros.clone(),
                ffmpeg_failures: zeros,
            }),
        }
    }

    /// Chooses the encoder at the start. Where only x264 is possible, its trial waits for work.
    pub(super) async fn try_hardware(&self) {
        if trials::has_hardware(&self.worker) {
            self.trials().await;
        }
    }

    /// The results of the latest trials, the preferred encoder first.
    #[boxed]
    pub async fn trials(&self) -> Vec<Trial> {
        let mut known = self.trials.lock().await;
        if let Some((at, trials)) = &*known
            && at.elapsed() < self.validity_of(trials)
        {
            return trials.clone();
        }

        let trials = trials::run(&self.media, &self.worker).await;
        *known = Some((Instant::now(), trials.clone()));
        trials
    }

    fn validity_of(&self, trials: &[Trial]) -> Duration {
        match trials.iter().find_map(Trial::passed).map(|preferred| preferred.kind) {
            None => TRIAL_RETRY,
            Some(EncoderKind::X264) if trials::has_hardware(&self.worker) => HARDWARE_RETRY,
            Some(_) => Duration::MAX,
        }
    }

    pub fn metrics(&self, to: &mut Metrics) {
        if let Ok(backlog_us) = backlog_us(&self.meta.local().view()) {
            let help = "Seconds of renditions left to encode in the cluster's open jobs.";
            to.total("encode_backlog_seconds", help, backlog_us.div_ceil(1_000_000));
        }

        let counters = lock(&self.counters);
        to.total(
            "encode_runs",
            "Running ffmpeg processes that encode pieces.",
            counters.running as u64,
        );
        to.by("encoder", "encode_pieces_total", "Pieces encoded.", counters.pieces.clone());
        to.by(
            "encoder",
            "encode_ffmpeg_failures_total",
            "Failed ffmpeg runs.",
            counters.ffmpeg_failures.clone(),
        );
        to.push(
            "encode_piece_duration_seconds",
            "How long a piece of video took to encode.",
            Labels::new(),
            Value::Histogram(counters.durations.clone()),
        );
    }
}

fn name_of(encoder: Option<EncoderKind>) -> String {
    encoder.map_or("aac".to_owned(), |kind| kind.to_string())
}

impl EncoderHost for NodeEncoderHost {
    type Ffmpeg = FfmpegRunner;

    fn jobs(&self) -> usize {
        self.jobs
    }

    fn ffmpeg(&self, kind: EncoderKind, priority: Priority) -> FfmpegRunner {
        let limits = match kind {
            EncoderKind::X264 => self.media.clone(),
            _ => trials::limits_with_driver(&self.media),
        };
        self.ffmpeg.limited(limits, priority)
    }

    fn device(&self) -> &str {
        &self.worker.device
    }

    async fn encoders(&self) -> Vec<EncoderId> {
        self.trials().await.iter().filter_map(Trial::passed).collect()
    }

    async fn doubt_encoders(&self) {
        *self.trials.lock().await = None;
    }

    fn workers(&self) -> Vec<NodeId> {
        ids_with_role(&self.meta.cluster_state(), Role::Worker)
    }

    async fn encodings_changed(&self) {
        let mut applied = self.meta.watch_applied();
        loop {
            applied.mark_unchanged();
            // The scheduler meets an error of the database itself, and reports it.
            let now = self.meta.local().view().encodings().unwrap_or_default();
            if std::mem::replace(&mut *lock(&self.seen_encodings), now.clone()) != now {
                return;
            }
            let _ = tokio::join!(applied.changed(), tokio::time::sleep(WATCH_PAUSE));
        }
    }

    fn on_event(&self, event: RunEvent<'_>) {
        let mut counters = lock(&self.counters);
        match event {
            RunEvent::Running(count) => counters.running = count,
            RunEvent::PieceStored { encoder, took } => {
                *counters.pieces.entry(name_of(encoder)).or_default() += 1;
                if encoder.is_some() {
                    counters.durations.add(took);
                }
            }
            RunEvent::Failed { key, encoder, failure, is_of_ffmpeg } => {
                let encoder = name_of(encoder);
                tracing::warn!(asset = %key.asset, rendition = key.name, encoder, %failure, "cannot make a piece");
                *counters.ffmpeg_failures.entry(encoder).or_default() += u64::from(is_of_ffmpeg);
            }
        }
    }
}
