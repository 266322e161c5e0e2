//! From the name of a video to its engine.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use vs_client::{
    cli,
    connect::FailoverClient,
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Failure},
    unit,
};

use super::{engine::Engine, netem, positions};
use crate::{options::Options, tracks};

/// A cluster that has answered.
#[derive(Clone, Debug)]
pub(crate) struct Library {
    pub(crate) cluster: FailoverClient,
    pub(crate) options: Arc<Options>,
    pub(crate) stale: bool,
    /// How long connecting took.
    pub(crate) connect: Duration,
}

impl Library {
    /// The times of the report count from `began`.
    pub(crate) async fn open(&self, video: &str, began: Instant) -> Result<Engine, Failure> {
        let Self { cluster, options, stale, connect } = self.clone();
        let mut options = Options::clone(&options);
        let timeout = options.settings.progress_timeout;
        let id = cli::resolve_video(&cluster, video, stale, timeout).await?;
        let manifest = VideoManifest::load_from(&cluster, &id, stale, timeout).await?;
        cluster.add_endpoints(manifest.nodes.values().map(|node| node.addr.clone()));
        if let Some(age) = manifest.age.filter(|_| stale && options.headless) {
            eprintln!("note: stale read, {} old", unit::human_duration(age));
        }
        let tracks = tracks::select_tracks(&manifest.tracks, &options.tracks)
            .map_err(|failure| explain_missing_tracks(failure, &manifest))?;
        let end = tracks
            .selected
            .iter()
            .map(|track| Duration::from_micros(track.duration_us))
            .max()
            .unwrap_or_default();
        if options.settings.start >= end && !end.is_zero() {
            let (start, end) = (unit::format_hms(options.settings.start), unit::format_hms(end));
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("--start {start} is past the end of the video ({end})"),
            ));
        }

        let end = options.settings.end.unwrap_or(end);
        let resumed = if options.resumes {
            positions::load(manifest.id).filter(|position| *position < end)
        } else {
            None
        };
        options.settings.start = resumed.unwrap_or(options.settings.start);
        if let Some(links) = &options.netem {
            netem::install(links, &manifest);
        }
        let mut engine = Engine::new(
            cluster,
            VideoReader::new(manifest, stale),
            tracks,
            &options,
            connect,
            began,
        )
        .await?;
        if let Some(position) = resumed {
            engine.notify(&format!(
                "resumed at {}; --no-resume starts over",
                unit::format_hms(position)
            ));
        }
        Ok(engine)
    }
}

/// Says why a video has nothing to play, if that is so.
fn explain_missing_tracks(failure: Failure, manifest: &VideoManifest) -> Failure {
    use vs_wire::v1::VideoStatus;
    if manifest.tracks.iter().any(|track| track.kind != vs_core::manifest::TrackKind::Original) {
        return failure;
    }
    let is_processing =
        matches!(manifest.video.status(), VideoStatus::Uploading | VideoStatus::Processing);
    let id = manifest.id.short();
    let what = if is_processing {
        "the video is still being processed"
    } else {
        "the video has no tracks to play"
    };
    let code = if is_processing { ErrorCode::Conflict } else { ErrorCode::NotSupported };
    let failure = Failure::new(code, what);
    let failure = if manifest.video.note.is_empty() {
        failure
    } else {
        failure.because(&manifest.video.note)
    };
    match is_processing {
        true => failure.hint(format!("`vsctl show {id}` shows when it is ready")),
        false => failure.hint(format!("download the original: `vsctl download {id}`")),
    }
}
