//! The recording of a stream has no original. Its tracks are downloaded and verified, and ffmpeg
//! joins them into one MP4 file without encoding them.

use std::{
    fs::File,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    sync::Arc,
};

use tempfile::TempDir;
use vs_client::read::{reader::VideoReader, video::VideoManifest};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hasher,
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
};
use vs_export::{
    join::{LocalTrack, join_tracks},
    written_files::file_error,
};
use vsctl_base::context::Context;

use super::{
    fetch::TrackSource,
    file::{self, Verification, WriteMode},
    sink::write_to_stdout,
};

const TRACKS: [&str; 2] = ["v0", "a0"];
const JOINED: &str = "joined.mp4";

/// Only a stream has no file name, also after a restore from a backup.
pub fn is_recording(manifest: &VideoManifest) -> bool {
    manifest.video.file_name.is_empty() && manifest.track(ORIGINAL_TRACK).is_none()
}

/// The joined file as a track, still without its size and its hash.
pub fn joined_track() -> Track {
    Track::new(ORIGINAL_TRACK, TrackKind::Original, "mov")
}

/// The joined file, in a temporary folder.
#[derive(Debug)]
pub struct Recording {
    /// The joined file as a track, with its size and hash.
    pub track: Track,
    /// `None` in a dry run.
    scratch: Option<TempDir>,
}

impl Recording {
    /// `folder` needs room for twice its size.
    pub(crate) async fn fetch(
        reader: &Arc<VideoReader>,
        folder: &Path,
        context: &Context,
    ) -> anyhow::Result<Self> {
        let manifest = reader.manifest();
        if manifest.video.is_unrecorded_stream() {
            let failure = Failure::new(ErrorCode::Conflict, "the stream has no finished recording");
            return Err(failure.hint(format!("vsctl live show {}", manifest.id.short())).into());
        }

        let sources: Vec<_> = TRACKS.iter().filter_map(|name| manifest.track(name)).collect();
        let mut track = joined_track();
        if context.dry_run {
            track.bytes = sources.iter().map(|source| source.bytes).sum();
            return Ok(Self { track, scratch: None });
        }

        let scratch = TempDir::with_prefix_in("vsctl-", folder)
            .map_err(|error| file_error(folder, "write to", &error))?;
        for source in &sources {
            let mode = WriteMode {
                part_suffix: ".part",
                resume: false,
                force: true,
                verification: Verification::WholeFile,
            };
            let dest = scratch.path().join(&source.name);
            let task = &context.ui.progress_reporter().task(&source.name);
            let track = TrackSource { client: context.chunks(), reader, track: source, task };
            file::to_file(track, &dest, mode).await?;
        }
        join(scratch.path(), &sources).await?;

        let mut hasher = Hasher::default();
        read_through(&scratch.path().join(JOINED), |bytes| {
            hasher.update(bytes);
            track.bytes += bytes.len() as u64;
            Ok(())
        })?;
        Ok(Self { track: Track { sha256: hasher.finish(), ..track }, scratch: Some(scratch) })
    }

    fn path(&self) -> Option<PathBuf> {
        self.scratch.as_ref().map(|scratch| scratch.path().join(JOINED))
    }

    pub(crate) fn move_to(&self, dest: &Path, force: bool) -> Result<(), Failure> {
        let Some(path) = self.path() else { return Ok(()) };
        File::open(&path)
            .and_then(|file| file.sync_all())
            .map_err(|error| file_error(dest, "write", &error))?;
        file::put_in_place(&path, dest, force)
    }

    pub(crate) fn to_stdout(&self) -> anyhow::Result<()> {
        self.path().map_or(Ok(()), |path| read_through(&path, write_to_stdout))
    }
}

async fn join(folder: &Path, tracks: &[&Track]) -> Result<(), Failure> {
    let file_of = |track: &&Track| LocalTrack { path: folder.join(&track.name), language: None };
    let files: Vec<_> = tracks.iter().map(file_of).collect();

    let joined = join_tracks(&files, &folder.join(JOINED)).await;
    joined.map_err(|failure| {
        failure.hint("run `apt-get install ffmpeg`, or download it from its web page")
    })
}

fn read_through(
    path: &Path,
    mut take: impl FnMut(&[u8]) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let fail = |error| file_error(path, "read", &error);
    let mut file = BufReader::with_capacity(1 << 20, File::open(path).map_err(fail)?);
    while let bytes @ [_, ..] = file.fill_buf().map_err(fail)? {
        let length = bytes.len();
        take(bytes)?;
        file.consume(length);
    }
    Ok(())
}
