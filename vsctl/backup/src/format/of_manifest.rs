//! Makes the record of a video from its manifest.

use std::path::PathBuf;

use vs_client::read::video::VideoManifest;
use vs_core::{
    manifest::{Track, TrackKind},
    media::rendition::Rendition,
};
use vs_library::dates::date::LocalDate;
use vs_wire::v1;

use super::contents::{OwnSettings, Record, SavedSource, TrackFile};

/// The tracks that are copied. Video and audio are only if there is no original to make them from,
/// and a rendition only if its source is gone.
pub(crate) fn needed_tracks(manifest: &VideoManifest, has_original: bool) -> Vec<&Track> {
    let is_needed = |track: &&Track| match track.kind {
        TrackKind::Original => has_original,
        TrackKind::Video | TrackKind::Audio => {
            !has_original && !Rendition::can_be_remade(track, &manifest.tracks)
        }
        _ => !track.is_screen_text(),
    };
    let mut tracks: Vec<_> = manifest.tracks.iter().filter(is_needed).collect();

    // A restore joins the audio in this order, so a rendition takes the place of its source.
    if tracks.iter().any(|track| Rendition::from_name(&track.name).is_some()) {
        let audio_name =
            |track: &Track| (track.kind == TrackKind::Audio).then(|| track.name.clone());
        tracks.sort_by_key(|track| (!track.kind.is_audio_or_video(), audio_name(track)));
    }
    tracks
}

/// Adds to a record what a restore would otherwise take from the original.
pub(crate) fn describe_without_original(record: &mut Record, manifest: &VideoManifest) {
    // A restore would take a guess for a tag, and can guess again.
    let is_guess = manifest.video.local_date().is_some_and(LocalDate::is_guess);
    let recorded_at_ms = if is_guess { 0 } else { manifest.video.recorded_at_ms };
    record.source = Some(SavedSource {
        chapters: manifest.chapters.iter().map(Into::into).collect(),
        recorded_at_ms,
        recorded_offset_minutes: (recorded_at_ms > 0)
            .then_some(manifest.video.recorded_offset_minutes),
    });

    for file in &mut record.files {
        file.is_sidecar |= file.kind == TrackKind::Subtitle.as_str();
    }
    let files = &record.files;
    record.renditions.retain(|name| files.iter().all(|file| file.track != *name));
}

/// Returns the record of a video, without its files and without what needs further calls.
pub(crate) fn record_of(manifest: &VideoManifest) -> Record {
    let names = manifest.tracks.iter().map(|track| track.name.clone());
    let video = manifest.video.clone();
    Record {
        id: manifest.id,
        chat: None,
        own: OwnSettings::of(&manifest.video),
        is_unplayable: manifest.video.status() == v1::VideoStatus::Failed,
        title: video.title,
        description: video.description,
        tags: video.tags.into_iter().map(|tag| (tag.key, tag.value)).collect(),
        file_name: video.file_name,
        created_at_ms: video.created_at_ms,
        owner: video.owner,
        viewers: video.private.then_some(video.viewers),
        redundancy: "auto".to_owned(),
        tier: String::new(),
        renditions: names.filter(|name| Rendition::from_name(name).is_some()).collect(),
        files: Vec::new(),
        is_removed: false,
        views: video.views,
        days: Vec::new(),
        served_bytes: Vec::new(),
        viewed_at_ms: video.viewed_at_ms,
        file_modified_ms: video.file_modified_ms,
        source: None,
        unsaved_tracks: Vec::new(),
        salvaged: Vec::new(),
        revision: video.revision,
        first_run_ms: 0,
    }
}

pub(crate) fn track_file(track: &Track, is_sidecar: bool, path: PathBuf) -> TrackFile {
    TrackFile {
        track: track.name.clone(),
        kind: track.kind.as_str().to_owned(),
        language: track.language.clone().unwrap_or_default(),
        details: track.details.clone(),
        is_sidecar,
        bytes: track.bytes,
        sha256: track.sha256.to_string(),
        path,
    }
}
