//! `--refresh`: completes the videos that the library has, and marks those that their site no longer lists.
//!
//! Invariant: it only adds, apart from its own mark.

use std::{collections::HashSet, fs::File, path::Path};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    media::{details::TrackFlag, language::LanguageTag, picture::poster_codec},
    text::counted,
};
use vs_export::written_files::file_error;
use vs_json::filter::Filter;
use vs_wire::v1;
use vsctl_base::calls::all_videos;
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::sidecars::{find::SidecarFinder, read::read_sidecars},
    upload::{fill_in::fill_in, options::VideoOptions},
};

use super::{captions, yt_dlp::YtDlp};

/// Its value is the day on which the video was first missed.
const GONE_TAG: &str = "source-gone";

/// What a refresh has done for one video.
#[derive(Debug, Default)]
pub(super) struct Completion {
    pub(super) added: Vec<String>,
    pub(super) warnings: Vec<String>,
}

/// Gives a video what it is missing of the files that yt-dlp has written beside `path`.
pub(super) async fn complete(
    video: &str,
    path: &Path,
    options: &VideoOptions,
    yt_dlp: &YtDlp,
    app: &App,
) -> Result<Completion, Failure> {
    // Sidecars are found by the video that they lie beside.
    File::create(path).map_err(|error| file_error(path, "write", &error))?;
    let (found, warnings) = options.for_file(path, &[]);
    let details = fill_in(video, options, &found, app).await?;
    let mut completion =
        Completion { added: details.into_iter().map(str::to_owned).collect(), warnings };

    let tracks = app.load_manifest(video).await?.tracks;
    if tracks.iter().all(|track| track.kind != TrackKind::Subtitle || track.is_screen_text()) {
        completion.warnings.extend(captions::fetch(path, yt_dlp).await?);
    }

    for read in read_sidecars(&SidecarFinder::default().find(path), None) {
        match read {
            Ok(read) if is_missing(&read.message, &tracks) => {
                let request = v1::AddTrackRequest {
                    video: video.to_owned(),
                    sidecar: Some(read.message),
                    ..Default::default()
                };
                let added = app.mutate(request, rpc!(meta.add_track)).await?;
                completion.added.extend(added.tracks.iter().map(|name| format!("track {name}")));
            }
            Ok(_) => {}
            Err(why) => completion.warnings.push(why),
        }
    }
    Ok(completion)
}

/// A video keeps its poster and its subtitles, which somebody may have corrected. Automatic captions do not count.
fn is_missing(sidecar: &v1::Sidecar, tracks: &[Track]) -> bool {
    if poster_codec(&sidecar.data).is_some() {
        return tracks.iter().all(|track| track.kind != TrackKind::Poster);
    }

    let mut written = tracks
        .iter()
        .filter(|track| track.kind == TrackKind::Subtitle && !track.has_flag(TrackFlag::Generated));
    written.all(|track| {
        LanguageTag::parse(track.language.as_deref().unwrap_or_default())
            != LanguageTag::parse(&sidecar.language)
    })
}

/// The videos of all addresses of a run. One that has left a playlist is not gone while its channel has it.
#[derive(Debug, Default)]
pub(super) struct Census {
    /// The videos that a list has had before, if that is complete now.
    pub(super) expected: HashSet<String>,
    pub(super) listed: HashSet<String>,
    /// The videos that a list has had before, if that is not complete now.
    pub(super) unchecked: HashSet<String>,
}

impl Census {
    /// Tags the videos that are gone, and takes the tag from those that are back.
    pub(super) async fn mark(&self, app: &App) -> Result<(), Failure> {
        let marked = all_videos(&Filter::parse(&format!("tag={GONE_TAG}"))?, app).await?;
        let marked = HashSet::from_iter(marked.into_iter().map(|video| video.id));
        for back in marked.intersection(&self.listed) {
            edit(
                v1::EditVideoRequest {
                    video: back.clone(),
                    unset_tags: vec![GONE_TAG.to_owned()],
                    ..Default::default()
                },
                app,
            )
            .await?;
        }

        let tag = v1::Tag {
            key: GONE_TAG.to_owned(),
            value: jiff::ZonedDateTime::now().date().to_string(),
        };
        let mut gone = 0_usize;
        for video in
            self.expected.difference(&self.listed).filter(|video| !self.unchecked.contains(*video))
        {
            let request = v1::EditVideoRequest {
                video: video.clone(),
                set_tags: vec![tag.clone()],
                ..Default::default()
            };
            gone += usize::from(marked.contains(video) || edit(request, app).await?);
        }
        if gone > 0 {
            app.ui.message(&format!(
                "note: no longer listed: {}; see `vsctl ls --filter tag={GONE_TAG}`",
                counted(gone, "video")
            ));
        }
        Ok(())
    }
}

/// Returns whether the edit was made. A video may have been removed since, or may be of another account.
async fn edit(request: v1::EditVideoRequest, app: &App) -> Result<bool, Failure> {
    match app.mutate(request, rpc!(meta.edit_video)).await {
        Err(failure)
            if matches!(
                failure.code,
                ErrorCode::NotFound | ErrorCode::Conflict | ErrorCode::Denied
            ) =>
        {
            Ok(false)
        }
        edited => edited.map(|_| true),
    }
}
