//! The one file that a video of a backup is uploaded from.

use std::path::PathBuf;

use vs_core::error::{ErrorCode, Failure};
use vs_export::join::{LocalTrack, join_tracks};

use crate::{
    format::contents::{Backup, Record, TrackFile},
    medium::{files::damaged_or_missing, scratch::Scratch},
};

/// A track as a file on this machine, which goes with `scratch` if it comes from a bucket.
pub(crate) async fn local_track(
    backup: &Backup,
    file: &TrackFile,
    scratch: &mut Scratch,
) -> Result<PathBuf, Failure> {
    backup.medium.local_track(&backup.root.join(&file.path), file.content()?, scratch).await
}

/// Verifies the tracks of a video whose original was not kept, and joins them into one file in
/// `scratch`. Nothing is encoded.
pub(crate) async fn join_tracks_of(
    backup: &Backup,
    record: &Record,
    scratch: &mut Scratch,
) -> Result<PathBuf, Failure> {
    let mut tracks = Vec::new();
    for file in record.files.iter().filter(|file| !file.is_sidecar) {
        // What is fetched or decrypted first is verified on its way.
        if backup.medium.has_plain_files() && !backup.is_intact(file).await? {
            return Err(damaged_or_missing(&backup.root.join(&file.path)));
        }
        let path = local_track(backup, file, scratch).await?;
        tracks.push(LocalTrack { path, language: Some(file.language.clone()) });
    }
    if tracks.is_empty() {
        let what = "the backup has neither its video nor its audio";
        return Err(Failure::new(ErrorCode::Integrity, what)
            .because("it was damaged when it was first backed up")
            .hint("use `vsctl backup extract` to get its subtitles and poster"));
    }

    let joined = scratch.path("joined.mp4")?;
    join_tracks(&tracks, &joined).await.map_err(|failure| {
        failure.hint(
            "run `apt-get install ffmpeg`, and set TMPDIR to a folder with space for the video",
        )
    })?;
    Ok(joined)
}
