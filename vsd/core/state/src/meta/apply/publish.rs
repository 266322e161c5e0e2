//! Making an upload visible: a stored original and then the tracks, or everything at once if the
//! original is derived or not kept.

use vs_core::{
    hash::Hash,
    id::{Ballot, UploadId, VideoId},
    layout::Scheme,
    limit::TRACKS_MAX,
    limit::{CAPTION_CHARS_MAX, CHAPTERS_MAX},
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject},
    derived::check_self_contained,
};
use crate::meta::{
    replay_rules::Rule,
    table::{
        UnplayableCause,
        assets::{
            AssetRecord, AssetState, Assets, Cleanup, CleanupCursor, Dedup, IngestStatus,
            SOURCE_STREAMS_MAX, SourceInfo, dedup_key,
        },
        events::EventKind,
        rejection::{Reason, Subject},
        response::Response,
        uploads::{REASON_CHARS_MAX, UploadEnd, UploadPhase, UploadRecord, Uploads},
    },
};

/// Longest text in a description of the source, in characters.
pub const SOURCE_TEXT_CHARS_MAX: usize = 500;

/// Most tracks of an asset before version 5.
const EARLIER_TRACKS_MAX: usize = 64;

impl ApplyContext<'_, '_> {
    /// Makes the asset live and lists its video, now that the original is stored. If the library
    /// already has this content, the upload ends as a duplicate.
    pub(crate) fn original_stored(
        &mut self,
        id: UploadId,
        ballot: Ballot,
        source: &SourceInfo,
        track: &Track,
        sidecars: &[Track],
    ) -> ApplyResult {
        if let Some(answer) = self.repeated_response(id, ballot)? {
            return Ok(answer);
        }
        let (mut upload, mut asset) = self.require_upload_writer(id, ballot)?;
        let (sha256, bytes) = match upload.phase {
            UploadPhase::Received { sha256, bytes } if upload.stores_original() => (sha256, bytes),
            UploadPhase::Stored { .. } => {
                return Ok(Response::Listed { video: upload.video, asset: asset.id });
            }
            _ => return reject(Reason::OriginalNotExpected),
        };

        let source = self.accept_source(source)?;
        check_self_contained(std::slice::from_ref(track))?;
        self.check_original(&asset, track, sha256, bytes)?;
        self.check_new_tracks(&asset, sidecars)?;

        // Another upload of the same file may have gone live since this one was received.
        if let Some(duplicate) = self.find_duplicate(&sha256, &upload)? {
            return self.end_as_duplicate(upload, duplicate);
        }

        asset.status = IngestStatus::Processing;
        asset.tracks = std::iter::once(track).chain(sidecars).cloned().collect();
        let names = Vec::from_iter(sidecars.iter().map(|track| track.name.clone()));
        upload.video = self.go_live(&mut upload, &mut asset, source, sha256, bytes, &names)?;
        upload.phase = UploadPhase::Stored { sha256, bytes };
        upload.last_active = self.now;
        self.txn.put::<Uploads>(&id, &upload);
        Ok(Response::Listed { video: upload.video, asset: asset.id })
    }

    /// Adds the tracks to the asset, or records why there are none, and ends the upload.
    pub(crate) fn commit(
        &mut self,
        id: UploadId,
        ballot: Ballot,
        tracks: &[Track],
        sidecars: &[String],
        source: Option<&SourceInfo>,
        failure: Option<(&str, Option<UnplayableCause>)>,
    ) -> ApplyResult {
        if let Some(answer) = self.repeated_response(id, ballot)? {
            return Ok(answer);
        }
        let (mut upload, mut asset) = self.require_upload_writer(id, ballot)?;
        let (failure, cause) = failure.unzip();
        self.check_tracks(&asset, tracks, failure)?;

        let cause = if self.view().follows(Rule::FailureCauses)? { cause.flatten() } else { None };
        asset.status = match failure {
            Some(reason) => IngestStatus::Failed { reason: reason.to_owned(), cause },
            None => IngestStatus::Ready,
        };
        // The tracks go between the original and its sidecars.
        let at = asset.tracks.len().min(1);
        asset.tracks.splice(at..at, tracks.iter().cloned());

        match (&upload.phase, source) {
            (UploadPhase::Stored { .. }, None) => {}
            // Making the tracks has revealed more about the streams than the probe did.
            (UploadPhase::Stored { .. }, Some(source)) => {
                asset.source = Some(self.accept_source(source)?);
            }
            // Without an original, the asset goes live only now (DUR-1).
            (UploadPhase::Received { sha256, bytes }, Some(source))
                if !upload.stores_original() =>
            {
                let sha256 = *sha256;
                let bytes = *bytes;
                let source = self.accept_source(source)?;
                if let Some(duplicate) = self.find_duplicate(&sha256, &upload)? {
                    return self.end_as_duplicate(upload, duplicate);
                }
                upload.video =
                    self.go_live(&mut upload, &mut asset, source, sha256, bytes, sidecars)?;
            }
            _ => return reject(Reason::NotCommittable),
        }

        self.finish_upload(upload, asset)
    }

    /// Makes the asset live with all its tracks and a derived original, and ends the upload.
    pub(crate) fn commit_derived(
        &mut self,
        id: UploadId,
        ballot: Ballot,
        source: &SourceInfo,
        original: &Track,
        tracks: &[Track],
        sidecars: &[String],
    ) -> ApplyResult {
        if let Some(answer) = self.repeated_response(id, ballot)? {
            return Ok(answer);
        }
        let (mut upload, mut asset) = self.require_upload_writer(id, ballot)?;
        let UploadPhase::Received { sha256, bytes } = upload.phase else {
            return reject(Reason::NotCommittable);
        };
        let Some((rest, played)) = tracks.split_last() else {
            return reject(Reason::TracksMissing);
        };
        if !upload.stores_original() || !original.is_derived() {
            return reject(Reason::OriginalNotExpected);
        }

        let source = self.accept_source(source)?;
        self.check_original(&asset, original, sha256, bytes)?;
        asset.tracks = vec![original.clone()];
        self.check_new_tracks(&asset, played)?;
        asset.tracks.extend_from_slice(played);
        self.check_added_tracks(&asset, std::slice::from_ref(rest))?;
        asset.tracks.push(rest.clone());
        self.check_rebuild_inputs(asset.id, asset.version, &asset.tracks)?;

        if let Some(duplicate) = self.find_duplicate(&sha256, &upload)? {
            return self.end_as_duplicate(upload, duplicate);
        }
        asset.status = IngestStatus::Ready;
        upload.video = self.go_live(&mut upload, &mut asset, source, sha256, bytes, sidecars)?;
        self.finish_upload(upload, asset)
    }

    /// Checks the description of a file. Returns it without the fields that a node of the cluster may not know, so that an
    /// upload need not wait for the end of an upgrade.
    pub(super) fn accept_source(&self, source: &SourceInfo) -> Result<SourceInfo, ApplyError> {
        check_source(source)?;

        let mut source = source.clone();
        if !self.view().follows(Rule::SourceDetails)? {
            source.camera = None;
            source.streams.iter_mut().for_each(|stream| stream.corrected = None);
        }
        Ok(source)
    }

    /// Refuses a track that is not the received file, or does not match its parts.
    pub(super) fn check_original(
        &self,
        asset: &AssetRecord,
        track: &Track,
        sha256: Hash,
        bytes: u64,
    ) -> Result<(), ApplyError> {
        if track.kind != TrackKind::Original || track.name != ORIGINAL_TRACK {
            return reject(Reason::NotOriginal);
        }
        if (track.sha256, track.bytes) != (sha256, bytes) {
            return reject(Reason::OriginalMismatch);
        }
        self.check_track(asset, asset.version, asset.scheme, track).map(drop)
    }

    /// Makes an asset live and lists its video.
    fn go_live(
        &mut self,
        upload: &mut UploadRecord,
        asset: &mut AssetRecord,
        source: SourceInfo,
        sha256: Hash,
        bytes: u64,
        sidecars: &[String],
    ) -> Result<VideoId, ApplyError> {
        asset.state = AssetState::Live;
        asset.source = Some(source);
        asset.sha256 = Some(sha256);
        asset.bytes = bytes;
        self.txn.put::<Assets>(&asset.id, asset);

        // These look for an older asset of the same content, so the index must still point to that.
        let replaced = match self.view().asset_replaced_by(upload, &sha256)? {
            Some(old) => Some((old.clone(), self.view().track_owners(&old)?)),
            None => None,
        };
        let video = self.show_or_replace(upload, asset, &sha256)?;

        self.give_sidecars(asset, sidecars, video, replaced)?;
        self.txn.put::<Assets>(&asset.id, asset);
        self.txn.put::<Dedup>(&dedup_key(&sha256, &asset.options), &asset.id);
        Ok(video)
    }

    /// Stores the finished asset, records an event for each of its videos, and ends the upload.
    fn finish_upload(&mut self, upload: UploadRecord, mut asset: AssetRecord) -> ApplyResult {
        // If too few nodes were up for stripes, the asset is replicated until the policy converts it.
        let has_parity = asset.tracks.iter().any(|track| track.parity_bytes > 0);
        if asset.has_uncoded_tracks() && !has_parity {
            asset.scheme = Scheme::REPLICATED;
        }

        asset.forget_found_tracks();
        self.txn.put::<Assets>(&asset.id, &asset);
        self.txn.put::<Cleanup>(&asset.id, &CleanupCursor::default());

        let end = match &asset.status {
            IngestStatus::Failed { reason, cause } => {
                UploadEnd::Unplayable { reason: reason.clone(), cause: *cause }
            }
            IngestStatus::Uploading | IngestStatus::Processing | IngestStatus::Ready => {
                UploadEnd::Ready
            }
        };
        for shown in self.view().videos_of(asset.id, u32::MAX)? {
            self.event(match &end {
                UploadEnd::Unplayable { reason, .. } => {
                    EventKind::VideoFailed { video: shown.id, reason: reason.clone() }
                }
                _ => EventKind::VideoReady { video: shown.id },
            })?;
        }

        if end == UploadEnd::Ready {
            self.remake_renditions(&upload, asset.id)?;
        }

        let video = upload.video;
        self.end_upload(upload, end)?;
        self.remove_ownerless_tracks(asset.id)?;
        Ok(Response::Listed { video, asset: asset.id })
    }

    /// Refuses tracks that the asset cannot have, and a failure that does not fit its state.
    fn check_tracks(
        &self,
        asset: &AssetRecord,
        tracks: &[Track],
        failure: Option<&str>,
    ) -> Result<(), ApplyError> {
        match failure {
            Some(_) if !tracks.is_empty() => return reject(Reason::FailureWithTracks),
            Some(_) if asset.tracks.is_empty() => return reject(Reason::NothingStored),
            None if tracks.is_empty() && !asset.options.is_pack => {
                return reject(Reason::TracksMissing);
            }
            _ => check_text(Subject::FailureReason, failure.unwrap_or_default(), REASON_CHARS_MAX)?,
        }
        self.check_new_tracks(asset, tracks)
    }

    /// Rejects ordinary tracks that cannot be added to the asset's current version.
    pub(crate) fn check_new_tracks(
        &self,
        asset: &AssetRecord,
        tracks: &[Track],
    ) -> Result<(), ApplyError> {
        check_self_contained(tracks)?;
        self.check_added_tracks(asset, tracks)
    }

    /// Validates tracks to be added to an asset: their number, names and manifests. Accepts every
    /// kind but an original.
    pub(super) fn check_added_tracks(
        &self,
        asset: &AssetRecord,
        tracks: &[Track],
    ) -> Result<(), ApplyError> {
        check_count(
            Subject::Tracks,
            asset.tracks.len().saturating_add(tracks.len()),
            if self.view().follows(Rule::MediaDetails)? { TRACKS_MAX } else { EARLIER_TRACKS_MAX },
        )?;

        for (i, track) in tracks.iter().enumerate() {
            if track.kind == TrackKind::Original || track.name == ORIGINAL_TRACK {
                return reject(Reason::OriginalAmongTracks);
            }
            if tracks[..i].iter().chain(&asset.tracks).any(|other| other.name == track.name) {
                return reject(Reason::TrackRepeated { track: track.name.clone() });
            }
            self.check_track(asset, asset.version, asset.scheme, track)?;
        }
        Ok(())
    }
}

pub(super) fn check_source(source: &SourceInfo) -> Result<(), ApplyError> {
    check_count(Subject::Streams, source.streams.len(), SOURCE_STREAMS_MAX)?;
    check_text(Subject::SourceText, &source.container, SOURCE_TEXT_CHARS_MAX)?;
    for stream in &source.streams {
        let texts = [
            Some(&stream.kind),
            Some(&stream.codec),
            stream.language.as_ref(),
            stream.note.as_ref(),
        ];
        for text in texts.into_iter().flatten() {
            check_text(Subject::SourceText, text, SOURCE_TEXT_CHARS_MAX)?;
        }
    }

    if let Some(camera) = &source.camera {
        for text in camera.name.iter().chain(&camera.timecode) {
            check_text(Subject::SourceText, text, SOURCE_TEXT_CHARS_MAX)?;
        }
    }

    check_count(Subject::Chapters, source.chapters.len(), CHAPTERS_MAX)?;
    for chapter in &source.chapters {
        check_text(Subject::Caption, &chapter.title, CAPTION_CHARS_MAX)?;
    }
    Ok(())
}
