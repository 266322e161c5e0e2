//! Has ffmpeg join the tracks of a video without an original into one MP4 file. Nothing is encoded.

use std::{
    ffi::OsString,
    path::{Path, PathBuf},
    process::Stdio,
};

use tokio::process::Command;
use vs_core::error::{ErrorCode, Failure};

/// A track as fragmented MP4.
#[derive(Debug)]
pub struct LocalTrack {
    pub path: PathBuf,
    /// A language that overrides the one in the file.
    pub language: Option<String>,
}

/// Muxes `tracks` into `dest` with ffmpeg. The output is deterministic, so a later download recognises its file.
pub async fn join_tracks(tracks: &[LocalTrack], dest: &Path) -> Result<(), Failure> {
    let mut ffmpeg = Command::new("ffmpeg");
    ffmpeg.args(["-nostdin", "-v", "error", "-copyts"]).stdin(Stdio::null()).kill_on_drop(true);
    for track in tracks {
        ffmpeg.args(["-f", "mp4", "-i"]).arg(file_url(&track.path));
    }

    for (nth, track) in tracks.iter().enumerate() {
        ffmpeg.arg("-map").arg(nth.to_string());
        if let Some(language) = &track.language {
            ffmpeg.arg(format!("-metadata:s:{nth}")).arg(format!("language={language}"));
        }
    }
    ffmpeg.args(["-c", "copy", "-strict", "experimental", "-fflags", "+bitexact"]);

    let why = match ffmpeg.arg(file_url(dest)).output().await {
        Ok(output) if output.status.success() => return Ok(()),
        Ok(output) => String::from_utf8_lossy(&output.stderr).into_owned(),
        Err(error) => error.to_string(),
    };
    Err(Failure::new(ErrorCode::LocalFile, "ffmpeg cannot join the tracks of the video")
        .because(why))
}

/// ffmpeg would take what stands before a colon in a path for a protocol.
fn file_url(path: &Path) -> OsString {
    let mut url = OsString::from("file:");
    url.push(path);
    url
}
