//! Remembers where each video was left. The state directory has one file per video, with the
//! position in milliseconds.

use std::{fs, io, path::PathBuf, time::Duration};

use vs_client::cli::config_file::state_dir;
use vs_core::id::VideoId;

/// A position this close to the start or the end is not saved, so the video starts over.
const MARGIN: Duration = Duration::from_secs(5);

fn folder() -> io::Result<PathBuf> {
    Ok(state_dir().map_err(io::Error::other)?.join("positions"))
}

/// The saved position. A file that is missing or cannot be read counts as none.
pub(crate) fn load(video: VideoId) -> Option<Duration> {
    let path = folder().ok()?.join(video.to_string());
    let text = fs::read_to_string(path).ok()?;
    text.trim().parse().ok().map(Duration::from_millis)
}

/// Saves the position, or removes the saved one if this is within [`MARGIN`] of either end.
pub(crate) fn save(video: VideoId, position: Duration, duration: Duration) -> io::Result<()> {
    let folder = folder()?;
    let path = folder.join(video.to_string());
    if position < MARGIN || position + MARGIN > duration {
        return if path.exists() { fs::remove_file(path) } else { Ok(()) };
    }

    fs::create_dir_all(folder)?;
    fs::write(path, format!("{}\n", position.as_millis()))
}
