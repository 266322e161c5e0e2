//! What the JSON file and the `.nfo` of a video say.

use std::path::{Path, PathBuf};

use vs_core::media::details::Chapter;
use vs_library::{
    SOURCE_ID_TAG,
    file_names::portable_name,
    folder::{FOLDER_TAG, FolderPath},
    marks::Mark,
    naming::StoredNames,
};
use vs_wire::v1;
use vsctl_transfer::scan::sidecars::exported::{
    EXPORT_FORMAT, ExportedFacts, ExportedSidecar, ExportedVideo,
};

use crate::format::contents::{Record, TrackFile};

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
}

pub(super) fn exported_video(
    record: &Record,
    written: &WrittenVideo,
    is_duplicate: bool,
) -> ExportedVideo {
    let mut facts = record.own.facts.known.clone();
    let mut file_name = record.file_name.clone();

    // Joined tracks tell neither their chapters nor their date.
    if let Some(source) = &record.source {
        facts.chapters.clone_from(&source.chapters);
        if source.recorded_at_ms > 0 && facts.date.is_none() {
            facts.recorded_ms = Some(source.recorded_at_ms);
        }
        if record.is_recording() {
            facts.ignore_new_file_name();
            file_name = portable_name(&record.title) + ".mp4";
        }
        file_name = Path::new(&file_name).with_extension("mp4").display().to_string();
    }

    ExportedVideo {
        format: EXPORT_FORMAT,
        id: record.id,
        title: record.title.clone(),
        stored_title: record.own.stored_title.clone(),
        description: record.description.clone(),
        tags: record.tags.clone(),
        file_name,
        sha256: written.sha256.clone(),
        is_duplicate,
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
        chapters: if written.chapters.is_empty() { &facts.chapters } else { &written.chapters }
            .clone(),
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
    }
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

/// Describes a video as a library would, as far as a `.nfo` needs it.
pub(super) fn detail_for_nfo(record: &Record, is_watched: bool) -> v1::VideoDetail {
    let facts = &record.own.facts.known;
    let folder = &FolderPath::of_tag(record.tags.get(FOLDER_TAG).map_or("", String::as_str));
    let title = record.own.stored_title.as_ref().unwrap_or(&record.title);
    let naming = StoredNames { title, file_name: &record.file_name, folder, facts }.naming();

    let video = v1::Video {
        id: record.id.to_string(),
        title_parts: Some(naming.title_parts().into()),
        title: naming.title,
        kind: Some(v1::VideoKind::from(naming.kind).into()),
        series: naming.series.unwrap_or_default(),
        season: naming.season,
        episode: naming.episode,
        year: naming.year,
        edition: naming.edition.unwrap_or_default(),
        description: record.description.clone(),
        tags: record.tags_to_wire(),
        watched: is_watched,
        ..Default::default()
    };
    v1::VideoDetail {
        video: Some(video),
        about: facts.about.clone().map(|about| (*about).into()),
        about_series: facts.about_series.clone().map(|about| (*about).into()),
        ..Default::default()
    }
}

/// Returns the date for a video's file. That of a download is the day of its publication, and not that of its import.
pub(super) fn file_date_ms(record: &Record) -> u64 {
    let published_ms =
        record.own.facts.recorded_ms.filter(|_| record.tags.contains_key(SOURCE_ID_TAG));
    published_ms
        .or(Some(record.file_modified_ms).filter(|ms| *ms > 0))
        .unwrap_or(record.created_at_ms)
}
