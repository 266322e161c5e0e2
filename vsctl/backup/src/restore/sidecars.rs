//! Brings the subtitles and the poster of a record back to its video.

use std::time::Duration;

use tokio::time::{Instant, sleep};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    manifest::{Track, TrackKind},
};
use vs_core::{manifest::picture_role, media::details::TrackFlag};
use vs_library::artwork::Artwork;
use vs_wire::v1;
use vsctl_base::context::Context;

use crate::{
    format::contents::{Backup, Record, TrackFile},
    medium::files::damaged_or_missing,
};

/// A video takes no track while a worker writes another, as one may right after an upload.
const WORKER_WAIT_TIMEOUT: Duration = Duration::from_secs(120);
const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// Reads a file into memory, and verifies it.
pub async fn read(backup: &Backup, file: &TrackFile) -> Result<v1::Sidecar, Failure> {
    let path = backup.root.join(&file.path);
    let content = file.content()?;
    let data = backup.medium.read_track(&path, content).await?;
    if Hash::of(&data) != content.sha256 {
        return Err(damaged_or_missing(&path));
    }
    Ok(v1::Sidecar {
        data,
        language: file.language.clone(),
        details: Some((&file.details).into()),
        artwork: if is_artwork(file) {
            picture_role(&file.track).to_owned()
        } else {
            String::new()
        },
    })
}

pub(crate) fn is_artwork(file: &TrackFile) -> bool {
    Artwork::of_track(&file.track).is_some()
}

/// Returns the role of a picture that is not hidden.
pub(crate) fn shown_role(file: &TrackFile) -> Option<&str> {
    let is_shown =
        file.kind == TrackKind::Poster.as_str() && !file.details.flags.contains(&TrackFlag::Hidden);
    is_shown.then(|| picture_role(&file.track))
}

/// Whether one of the tracks has the bytes of this file.
pub(crate) fn is_among(file: &TrackFile, tracks: &[Track]) -> bool {
    tracks.iter().any(|track| track.sha256.to_string() == file.sha256)
}

/// Adds the wanted files that the video does not have. A picture that it has stays. Returns whether
/// there are any.
pub(crate) async fn add_missing(
    backup: &Backup,
    record: &Record,
    is_wanted: impl Fn(&TrackFile) -> bool,
    context: &Context,
) -> Result<bool, Failure> {
    let video = record.id.to_string();
    let tracks = context.load_manifest(&video).await?.tracks;
    let tracks_hidden =
        Vec::from_iter(tracks.iter().filter(|track| track.has_flag(TrackFlag::Hidden)).cloned());
    let is_missing = |file: &TrackFile| {
        if let Some(role) = shown_role(file) {
            !tracks.iter().any(|track| track.is_picture(role)) && !is_among(file, &tracks_hidden)
        } else {
            !is_among(file, &tracks)
        }
    };
    let mut missing: Vec<_> = record.files.iter().collect();
    missing.retain(|file| is_wanted(file) && is_missing(file));

    if context.dry_run {
        return Ok(!missing.is_empty());
    }

    for file in &missing {
        let sidecar = Some(read(backup, file).await?);
        add(v1::AddTrackRequest { video: video.clone(), sidecar, ..Default::default() }, context)
            .await?;
    }
    Ok(!missing.is_empty())
}

async fn add(request: v1::AddTrackRequest, context: &Context) -> Result<(), Failure> {
    let began = Instant::now();
    loop {
        match context.mutate(request.clone(), rpc!(meta.add_track)).await {
            Err(failure)
                if failure.code == ErrorCode::Conflict && began.elapsed() < WORKER_WAIT_TIMEOUT =>
            {
                sleep(RETRY_INTERVAL).await;
            }
            added => return added.map(drop),
        }
    }
}
