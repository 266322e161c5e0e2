//! Where each video was left: a file with its milliseconds, in the state directory.

use std::{fs, io, path::PathBuf, time::Duration};

use vs_client::cli::config_file::state_dir;
use vs_core::id::VideoId;

/// This close to its start or its end, a video begins anew.
const MARGIN: Duration = Duration::from_secs(5);

fn folder() -> io::Result<PathBuf> {
    Ok(state_dir().map_err(io::Error::other)?.join("positions"))
}

pub(crate) fn load(video: VideoId) -> Option<Duration> {
    fs::read_to_string(folder().ok()?.join(video.to_string()))
        .ok()?
        .trim()
        .parse()
        .ok()
        .map(Duration::from_millis)
}

pub(crate) fn save(video: VideoId, position: Duration, duration: Duration) -> io::Result<()> {
    let folder = folder()?;
    let path = folder.join(video.to_string());
    if position < MARGIN || position + MARGIN > duration {
        return if path.exists() { fs::remove_file(path) } else { Ok(()) };
    }
    fs::create_dir_all(folder)?;
    fs::write(path, format!("{}\n", position.as_millis()))
}
