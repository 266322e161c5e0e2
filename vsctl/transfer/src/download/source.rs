//! What a download writes: a track as it is stored, or a recording that was joined here.

use std::{path::Path, sync::Arc};

use vs_client::read::{reader::VideoReader, video::VideoManifest};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
};
use vs_library::file_names::portable_name;
use vs_wire::v1;
use vsctl_base::{context::Context, text::short_id};

use super::{
    fetch::TrackSource,
    file::{self, WriteMode},
    recording::{Recording, is_recording},
};

#[derive(Debug)]
pub enum Source {
    Stored(Track),
    Joined(Recording),
}

impl Source {
    pub fn is_joined(manifest: &VideoManifest, track: &str) -> bool {
        track == ORIGINAL_TRACK && is_recording(manifest)
    }

    /// A recording is fetched at once, into `folder`, since only that tells its hash.
    pub async fn open(
        reader: &Arc<VideoReader>,
        track: &str,
        folder: &Path,
        context: &Context,
    ) -> anyhow::Result<Self> {
        let manifest = reader.manifest();
        Ok(if Self::is_joined(&manifest, track) {
            Self::Joined(Box::pin(Recording::fetch(reader, folder, context)).await?)
        } else {
            Self::Stored(find_track(&manifest, track)?.clone())
        })
    }

    pub fn track(&self) -> &Track {
        let (Self::Stored(track) | Self::Joined(Recording { track, .. })) = self;
        track
    }

    pub async fn to_stdout(
        &self,
        reader: &Arc<VideoReader>,
        context: &Context,
    ) -> anyhow::Result<()> {
        match self {
            Self::Stored(track) => {
                let task = &context.ui.progress_reporter().task("stdout");
                file::to_stdout(TrackSource { client: context.chunks(), reader, track, task }).await
            }
            Self::Joined(recording) => recording.to_stdout(),
        }
    }

    pub async fn to_file(
        &self,
        reader: &Arc<VideoReader>,
        dest: &Path,
        mode: WriteMode<'_>,
        context: &Context,
    ) -> anyhow::Result<()> {
        match self {
            Self::Stored(track) => {
                let task = &context.ui.progress_reporter().task(&dest.display().to_string());
                let source = TrackSource { client: context.chunks(), reader, track, task };
                file::to_file(source, dest, mode).await
            }
            Self::Joined(recording) => Ok(recording.move_to(dest, mode.force)?),
        }
    }
}

/// The video, with a file name also if it is a recording.
pub fn with_file_name(manifest: &VideoManifest) -> v1::Video {
    let mut video = manifest.video.clone();
    if is_recording(manifest) {
        video.file_name = portable_name(&video.title) + ".mp4";
    }
    video
}

pub fn find_track<'a>(manifest: &'a VideoManifest, name: &str) -> Result<&'a Track, Failure> {
    if let Some(track) = manifest.track(name) {
        return Ok(track);
    }
    let mut failure = if name == ORIGINAL_TRACK {
        Failure::new(ErrorCode::NotFound, "the original of this video was not kept")
    } else {
        Failure::new(ErrorCode::NotFound, format!("track `{name}` not found"))
    };
    failure
        .why
        .extend(manifest.tracks.iter().map(|track| format!("{}  {}", track.name, track.codec)));

    let id = short_id(&manifest.id.to_string());
    let other = manifest
        .tracks
        .iter()
        .find(|track| track.kind == TrackKind::Video)
        .or(manifest.tracks.first());
    let other = other.map_or("v0", |track| track.name.as_str());
    Err(failure.hint(format!("download a track instead: `vsctl download {id} --track {other}`")))
}
