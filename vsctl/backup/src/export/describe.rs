//! Adds the record of a video to an export.

use std::path::PathBuf;

use vs_core::{error::Failure, media::details::Chapter};
use vs_export::{
    folder::{AddedVideo, ExportFolder},
    tables::{RemovedSource, SavedPlaylist},
    video::{EXPORT_FORMAT, ExportedFacts, ExportedSidecar, ExportedVideo},
};
use vs_library::marks::Mark;
use vsctl_base::context::Context;

use crate::{
    format::contents::{Record, TrackFile},
    report::{Report, Status},
};

const NOT_CARRIED: &str = "note: an export does not include accounts, links, comments, positions, other users' history, \
    channels, settings, renditions or trash";

/// The files that were written of one video, and what its record does not tell.
#[derive(Debug, Default)]
pub(crate) struct WrittenVideo {
    pub(crate) path: PathBuf,
    pub(crate) sha256: String,
    /// The subtitles and pictures, with the paths that they have got.
    pub(crate) beside: Vec<TrackFile>,
    /// A backup knows only those that are not in the file.
    pub(crate) chapters: Vec<Chapter>,
    pub(crate) marks: Vec<Mark>,
    pub(crate) is_watched: bool,
    pub(crate) had_no_accounts: bool,
}

impl WrittenVideo {
    /// See [`ExportFolder::write_ahead`].
    pub(crate) async fn write_ahead(
        &self,
        export: &ExportFolder<'_>,
        record: &Record,
    ) -> Result<(), Failure> {
        export.write_ahead(exported_video(record, self), &self.path).await
    }

    /// Writes the JSON file and the `.nfo` of the video.
    pub(crate) fn add_to(
        &self,
        export: &mut ExportFolder<'_>,
        record: &Record,
    ) -> Result<Option<AddedVideo>, Failure> {
        let beside = self.beside.iter().map(|file| (file.path.as_path(), file.sha256.as_str()));
        export.add(exported_video(record, self), &self.path, beside)
    }
}

/// Completes an export, and says what it does not have.
pub(crate) fn finish(
    export: ExportFolder<'_>,
    playlists: Vec<SavedPlaylist>,
    removed_sources: Vec<RemovedSource>,
    report: &Report<'_>,
    context: &Context,
) -> Result<(), Failure> {
    context.ui.message(NOT_CARRIED);
    let failed = report.videos.iter().filter(|video| video.status == Status::Failed);
    export.finish(playlists, removed_sources, &failed.map(|video| video.id).collect())
}

fn exported_video(record: &Record, written: &WrittenVideo) -> ExportedVideo {
    let facts = record.own.facts.known.clone();
    let mut video = ExportedVideo {
        format: EXPORT_FORMAT,
        id: record.id,
        title: record.title.clone(),
        stored_title: record.own.stored_title.clone(),
        description: record.description.clone(),
        tags: record.tags.clone(),
        file_name: record.file_name.clone(),
        sha256: written.sha256.clone(),
        is_duplicate: false,
        is_unplayable: record.is_unplayable,
        is_watched: written.is_watched,
        created_at_ms: record.created_at_ms,
        file_modified_ms: record.file_modified_ms,
        views: record.views,
        owner: record.owner.clone(),
        viewers: record.viewers.clone(),
        own_viewers: record
            .own
            .viewers_to_wire()
            .map_or_else(|| record.viewers.clone(), |own| own.viewers.map(|viewers| viewers.names)),
        had_no_accounts: written.had_no_accounts,
        chapters: written.chapters.clone(),
        marks: facts.marks.clone().unwrap_or_else(|| written.marks.clone()),
        facts: ExportedFacts {
            known: facts,
            more: serde_json::from_str(&record.own.facts.more.to_wire()).unwrap_or_default(),
        },
        sidecars: written
            .beside
            .iter()
            .filter(|file| file.is_sidecar)
            .map(exported_sidecar)
            .collect(),
    };

    if let Some(source) = &record.source {
        video.describe_as_joined(&source.chapters, source.recorded_at_ms);
    }
    if video.chapters.is_empty() {
        video.chapters.clone_from(&video.facts.known.chapters);
    }
    video
}

fn exported_sidecar(file: &TrackFile) -> ExportedSidecar {
    ExportedSidecar {
        file: file.path.file_name().unwrap_or_default().into(),
        sha256: file.sha256.clone(),
        track: file.track.clone(),
        language: file.language.clone(),
        details: file.details.clone(),
    }
}
