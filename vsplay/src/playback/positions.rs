//! Remembers where each video was left.
//!
//! The cluster keeps the positions. One that it has not taken yet is in the state directory, in a
//! file with the id of the video as its name and the milliseconds as its text.

use std::{fs, io, path::PathBuf, time::Duration};

use futures::{StreamExt, stream};
use vs_client::{cli::config_file::state_dir, connect::FailoverClient, rpc};
use vs_core::{id::VideoId, unit::millis};
use vs_library::watching::is_begun;
use vs_wire::v1;

/// A position this close to the start or the end gets no file, so the video starts over.
const MARGIN: Duration = Duration::from_secs(5);
/// The longest that starting or quitting waits for the cluster.
const SEND_TIMEOUT: Duration = Duration::from_secs(2);
const SENT_AT_ONCE: usize = 16;

fn folder() -> io::Result<PathBuf> {
    Ok(state_dir().map_err(io::Error::other)?.join("positions"))
}

fn path_of(video: VideoId) -> io::Result<PathBuf> {
    Ok(folder()?.join(video.to_string()))
}

/// Where to go on. A file that is still there is newer than what the cluster has.
pub(crate) fn load(id: VideoId, video: &v1::Video) -> Option<Duration> {
    let in_cluster = Some(video.position_ms).filter(|at| is_begun(*at, video.duration_ms));
    read_file(id).or(in_cluster.map(Duration::from_millis))
}

/// A file that is missing or cannot be read counts as none.
fn read_file(video: VideoId) -> Option<Duration> {
    let text = fs::read_to_string(path_of(video).ok()?).ok()?;
    text.trim().parse().ok().map(Duration::from_millis)
}

/// Writes the file, or removes it if the position is within [`MARGIN`] of either end.
pub(crate) fn save(video: VideoId, position: Duration, duration: Duration) -> io::Result<()> {
    let path = path_of(video)?;
    if position < MARGIN || position + MARGIN > duration {
        return if path.exists() { fs::remove_file(path) } else { Ok(()) };
    }

    fs::create_dir_all(folder()?)?;
    fs::write(path, format!("{}\n", position.as_millis()))
}

/// Gives a position to the cluster, and then removes its file. `age` is for one of an earlier run.
pub(crate) async fn send(
    cluster: FailoverClient,
    video: VideoId,
    position: Duration,
    age: Option<Duration>,
) {
    let request = v1::SetPositionRequest {
        video: video.to_string(),
        position_ms: millis(position),
        watched: None,
        age_ms: age.map(millis),
    };
    match cluster.query(SEND_TIMEOUT, request, rpc!(library.set_position)).await {
        // A file that cannot be removed is sent again, and is then known to be old.
        Ok(_) => _ = path_of(video).and_then(fs::remove_file),
        Err(failure) => tracing::debug!(%failure, "cannot send the position; saved locally only"),
    }
}

/// Sends the positions of earlier runs. Those of other libraries are refused, and stay.
pub(crate) async fn hand_over(cluster: &FailoverClient) {
    let files = folder().and_then(fs::read_dir).into_iter().flatten().flatten();
    let sending = files.filter_map(|file| {
        let video = file.file_name().to_str()?.parse().ok()?;
        let age = file.metadata().ok()?.modified().ok()?.elapsed().unwrap_or_default();
        Some(send(cluster.clone(), video, read_file(video)?, Some(age)))
    });

    // What is left after this time is sent by the next run.
    let all = stream::iter(sending).buffer_unordered(SENT_AT_ONCE).count();
    let _ = tokio::time::timeout(SEND_TIMEOUT, all).await;
}
