//! Assets: the stored content of uploads.
//!
//! An asset goes from open to live to dead, or from open to dead, and never back. The record of a
//! dead asset is removed once its parts are; its id was allocated, so it still counts as dead
//! ([`AssetIdState`]).
//!
//! Two more tables belong to assets. [`Dedup`] finds the live asset with a given content.
//! [`Cleanup`] lists assets with records that are no longer needed: parts of dead assets, of
//! replaced writers and of dropped versions, and misplaced replicas that are in their place by now.
//! Housekeeping removes those in bounded steps, and then the entry.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, Epoch, JobId, NodeId, TierId, UploadId, Version, VideoId},
    layout::Scheme,
    manifest::{LEFT_OUT, ManifestHead, ObjectId, Track, TrackKind},
    media::{captions::is_captions, details::Chapter, rendition::Rendition},
};
use vs_library::dates::date::RecordedDate;

use super::{
    clock::ClusterTime,
    cluster::{EndedIncarnations, incarnation_of},
    counters::{self, Counter},
    jobs::is_zero,
    mismatch::{Mismatch, TrackMismatch},
    renditions::{RenditionRecord, rendition_of_draft},
    tiers::{ObjectHistory, TierAssignment},
    unplayable::UnplayableCause,
    uploads::{Redundancy, TrackOptions, UploadRecord},
};
use crate::meta::{
    replay_rules::Rule,
    table_def::{TableDef, ids, load},
    view::{Read, View, clamped},
};

/// Most streams of a source that are stored.
pub const SOURCE_STREAMS_MAX: usize = 200;
/// Says how much an upload finds out about its file, so that stored videos can catch up.
pub const PROBE_REVISION: u32 = 2;
/// The first revision that kept chapters, the date and the details of tracks.
pub const DETAILS_REVISION: u32 = 1;
/// The first revision under which uploads checked their copied tracks.
const CHECKED_REVISION: u32 = 2;

/// The stage of an asset's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AssetState {
    /// Being written; no video shows it.
    Open,
    /// Shown by at least one video.
    Live,
    /// Needs no chunk any more, and never will.
    Dead,
}

/// What may be done with chunks that name an asset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AssetIdState {
    Open,
    Live,
    Dead,
    /// An earlier incarnation may have allocated this id in lost entries: whether the asset is live
    /// is unknown, so its chunks are kept.
    Unknown,
    /// This id was not allocated yet.
    Unallocated,
}

/// Progress of the upload of an asset.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum IngestStatus {
    Uploading,
    /// The original is stored, and tracks are being made. Or they come from a stream that has not ended.
    Processing,
    Ready,
    /// The original is stored and there will be no tracks.
    Failed {
        reason: String,
        /// Read it with [`UnplayableCause::of_record`].
        #[serde(default, skip_serializing_if = "Option::is_none")]
        cause: Option<UnplayableCause>,
    },
}

/// A version that is being written and will replace the current one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingVersion {
    pub version: Version,
    pub scheme: Scheme,
    /// The epoch that places it.
    pub epoch: Epoch,
    /// Set if it adds a track; otherwise the leader writes it by another scheme.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<TrackLease>,
    /// Set if the leader writes it to a tier.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tier: Option<TierId>,
}

/// Who writes a new track, and until when nobody else may.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackLease {
    pub node: NodeId,
    pub job: Option<JobId>,
    pub until: ClusterTime,
}

/// Format and streams of the uploaded file.
#[derive(Clone, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SourceInfo {
    pub container: String,
    pub duration_us: u64,
    pub streams: Vec<SourceStream>,
    /// How much earlier the file ends than its header says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing_us: Option<u64>,
    /// In the order of their starts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chapters: Vec<Chapter>,
    /// When the container says that it was recorded, in wall time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_ms: Option<u64>,
    /// How far the clocks were ahead of UTC then, if the container says so. None before command
    /// version 19.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_offset_minutes: Option<i16>,
    /// The [`PROBE_REVISION`] that has described it. None stands for a probe that kept no chapters,
    /// no date and no details of tracks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub probe_revision: Option<u32>,
    /// The date in the tags or the frames. None before command version 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub date: Option<RecordedDate>,
    /// The first video track carries closed captions, and no job was opened for them yet. False before command
    /// version 25.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_new_captions: bool,
    /// None until the file was asked, which needs command version 26.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub camera: Option<CameraTags>,
}

/// What a file says of the device that has recorded it.
#[derive(Clone, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct CameraTags {
    /// The make and the model.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Of the first frame, such as `01:00:00:00`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timecode: Option<String>,
}

/// What tells one clip from another when both are called `C0001`.
#[derive(Clone, Copy, Debug)]
pub struct Footage<'a> {
    pub camera: Option<&'a str>,
    pub timecode: Option<&'a str>,
    /// That of the file, whatever it was transcoded to.
    pub codec: Option<&'a str>,
    /// 0 if it is unknown.
    pub fps_milli: u32,
}

/// One stream of the uploaded file.
#[derive(Clone, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SourceStream {
    /// `video`, `audio`, `subtitle`, `data` or `attachment`
    pub kind: String,
    pub codec: String,
    #[serde(default)]
    pub language: Option<String>,
    #[serde(default)]
    pub width: u32,
    #[serde(default)]
    pub height: u32,
    #[serde(default)]
    pub fps_milli: u32,
    #[serde(default)]
    pub channels: u32,
    #[serde(default)]
    pub sample_rate: u32,
    /// Why the stream did not become a track, or how it was changed.
    #[serde(default)]
    pub note: Option<String>,
    /// The fault of a copy for which the stream was transcoded. None before command version 26.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrected: Option<Mismatch>,
}

impl SourceStream {
    /// Whether the stream has become no track. The stored form of this is the beginning of its note.
    #[must_use]
    pub fn is_left_out(&self) -> bool {
        self.note.as_ref().is_some_and(|note| note.starts_with(LEFT_OUT))
    }
}

/// The stored content of an upload: its tracks, its redundancy and its placement.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AssetRecord {
    pub id: AssetId,
    pub state: AssetState,
    pub status: IngestStatus,
    /// A chunk cannot be rebuilt. Uploading the same file again replaces the asset.
    #[serde(default)]
    pub damaged: bool,
    /// The current version, or while open the one that will be.
    pub version: Version,
    /// The highest version ever pending.
    #[serde(rename = "version_last")]
    pub highest_version: Version,
    #[serde(default)]
    pub pending: Option<PendingVersion>,
    /// The epoch it is placed by.
    #[serde(rename = "since")]
    pub placement_epoch: Epoch,
    /// The redundancy scheme of the tracks on nodes. A track that is added to an asset in a tier is
    /// first stored on nodes.
    pub scheme: Scheme,
    /// The redundancy that the user chose. A replicated asset with `erasure` is converted once
    /// there are enough nodes.
    pub redundancy: Redundancy,
    pub options: TrackOptions,
    /// The upload that writes it.
    pub upload: UploadId,
    /// The highest ballot granted to a writer.
    pub ballot: Ballot,
    /// Cluster time at which the upload began.
    #[serde(rename = "begun_at")]
    pub created_at: ClusterTime,
    /// SHA-256 and length of the uploaded file, as computed by the server.
    #[serde(default)]
    pub sha256: Option<Hash>,
    #[serde(default)]
    pub bytes: u64,
    #[serde(default)]
    pub source: Option<SourceInfo>,
    #[serde(default)]
    pub tracks: Vec<Track>,
    /// How many replicas are on handoff nodes, how many are missing, and how many bytes those are.
    #[serde(default)]
    #[serde(rename = "stand_ins")]
    pub handoffs: u64,
    #[serde(default)]
    #[serde(rename = "owed")]
    pub missing_replicas: u64,
    #[serde(default)]
    #[serde(rename = "owed_bytes")]
    pub missing_bytes: u64,
    /// The time until which the asset keeps its scheme, because an operator cancelled its migration.
    #[serde(default)]
    #[serde(rename = "left_alone_until")]
    pub no_migration_until: ClusterTime,
    /// Whether the automatic encode job was opened. It makes the renditions that the upload asked
    /// for, and those that browsers need.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_automatic_job: bool,
    /// Deriving its original was tried and is of no use, so it is not tried again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_not_derivable: bool,
    /// Whether the asset was uploaded while `transcripts.auto` was on, and has had no transcript job yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wants_transcript: bool,
    /// Whether the asset was uploaded while `screen_text.auto` was on, and has had no job for its screen text yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wants_screen_text: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<TierAssignment>,
    /// An object in its tier that is missing or changed. The asset is damaged while it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost_object: Option<ObjectId>,
    /// The renditions that were begun piece by piece, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub renditions: BTreeMap<String, RenditionRecord>,
    /// How many pieces its drafts have ever got. They come without a new version.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub pieces_added: u64,
    /// The nodes that answer do not have all its chunks. One that is silent may still bring them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unreadable: bool,
    #[serde(default, skip_serializing_if = "ObjectHistory::is_default")]
    pub objects: ObjectHistory,
    /// The SHA-256 of added tracks that could not be read when this asset replaced a damaged one.
    /// A restore brings them back.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_tracks: Vec<Hash>,
    /// Read it with [`View::track_owners`], since assets from before command version 26 have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub track_owners: Option<TrackOwners>,
    /// What the background check has found, or `None` if it has not run. It needs command version 26.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mismatches: Option<Vec<TrackMismatch>>,
}

/// The videos of each added track, by its name. A track without an entry was made from the file, and all videos show it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TrackOwners(pub(crate) BTreeMap<String, BTreeSet<VideoId>>);

impl AssetRecord {
    /// Returns the duration of the longest video or audio track, or of the source while there is no such track.
    #[must_use]
    pub fn duration_ms(&self) -> u64 {
        let played = self.tracks.iter().filter(|track| track.kind.is_audio_or_video());
        let longest = played.map(|track| track.duration_us).max();
        longest.or(self.source.as_ref().map(|source| source.duration_us)).unwrap_or(0) / 1000
    }

    /// Returns the time of recording, according to the container's tags.
    #[must_use]
    pub fn recorded_ms(&self) -> Option<u64> {
        self.source.as_ref()?.recorded_ms
    }

    /// The head of its manifest, if it is live.
    pub fn into_head(self) -> Option<ManifestHead> {
        (self.state == AssetState::Live).then_some(ManifestHead {
            asset: self.id,
            version: self.version,
            scheme: self.scheme,
            placement_epoch: self.placement_epoch,
            tracks: self.tracks,
        })
    }

    /// The writer of the track that is being added.
    pub fn track_lease(&self) -> Option<TrackLease> {
        self.pending?.lease
    }

    /// Whether the leader is writing it again, by another scheme or to a tier.
    pub(crate) fn is_being_migrated(&self) -> bool {
        self.pending.is_some_and(|pending| pending.lease.is_none())
    }

    #[must_use]
    pub fn rendition(&self, name: &str) -> RenditionRecord {
        self.renditions.get(name).cloned().unwrap_or_default()
    }

    /// The track that the rendition of this name is made of.
    #[must_use]
    pub fn source_of(&self, rendition: &str) -> Option<&Track> {
        match Rendition::from_name(rendition)? {
            Rendition::Aac { source } => {
                self.track(&source).filter(|it| it.kind == TrackKind::Audio)
            }
            _ => self.tracks.iter().find(|track| track.kind == TrackKind::Video),
        }
    }

    pub fn draft_track(&self, rendition: &str) -> Option<&Track> {
        self.tracks.iter().find(|track| rendition_of_draft(track) == Some(rendition))
    }

    /// How much of a rendition is made, as a part of `whole`.
    #[must_use]
    pub fn share_made(&self, rendition: &str, whole: u64) -> u64 {
        if self.track(rendition).is_some() {
            return whole;
        }
        let record = self.rendition(rendition);
        whole.saturating_mul(record.stored.count().into()) / u64::from(record.pieces.max(1))
    }

    /// The progress of these renditions: the bytes of their sources that are done, and all of them.
    pub fn bytes_encoded(&self, renditions: &[String]) -> (u64, u64) {
        let bytes = |name: &String| self.source_of(name).map_or(0, |source| source.bytes);
        let done = renditions.iter().map(|name| self.share_made(name, bytes(name))).sum();
        (done, renditions.iter().map(bytes).sum())
    }

    /// Whether any replica is missing or on a handoff node.
    #[must_use]
    pub fn has_misplaced_replicas(&self) -> bool {
        self.handoffs > 0 || self.missing_replicas > 0
    }

    /// Records that all replicas are where they belong.
    pub(crate) fn clear_misplaced(&mut self) {
        self.handoffs = 0;
        self.missing_replicas = 0;
        self.missing_bytes = 0;
    }

    /// Disk space that the asset uses, if its epoch can place a key on `room` nodes. A pending
    /// version does not count.
    #[must_use]
    pub fn physical_bytes(&self, room: usize) -> u64 {
        let all = match self.scheme {
            Scheme::Replicate(_) => {
                let on_nodes = self.track_bytes() - self.tiered_bytes();
                on_nodes.saturating_mul(self.scheme.width().min(room) as u64)
            }
            Scheme::Erasure { .. } => {
                let parity_bytes: u64 = self.tracks.iter().map(|track| track.parity_bytes).sum();
                let uncoded_bytes: u64 = self.uncoded_tracks().map(|track| track.bytes).sum();
                let further_replicas = Scheme::REPLICATED.width().min(room).saturating_sub(1);
                self.track_bytes() + parity_bytes + uncoded_bytes * further_replicas as u64
            }
        };
        all.saturating_sub(self.missing_bytes)
    }

    /// Whether it is erasure-coded, but has tracks that were [written as replicas](vs_core::manifest::Part::scheme_within).
    #[must_use]
    pub fn has_uncoded_tracks(&self) -> bool {
        self.scheme.is_erasure_coded() && self.uncoded_tracks().next().is_some()
    }

    fn uncoded_tracks(&self) -> impl Iterator<Item = &Track> {
        self.stored_tracks().filter(|track| track.chunks > 0 && track.parity_bytes == 0)
    }

    /// Whether somebody has chosen the erasure scheme that it has.
    #[must_use]
    pub fn has_chosen_stripes(&self) -> bool {
        self.scheme.is_erasure_coded() && self.redundancy.scheme() == Some(self.scheme)
    }

    /// Disk space of the copies that `scheme` asks for, but of at most `room` copies.
    #[must_use]
    pub fn replicated_bytes(&self, scheme: Scheme, room: usize) -> u64 {
        self.track_bytes().saturating_mul(u64::try_from(scheme.width().min(room)).unwrap_or(0))
    }

    /// See [`SourceInfo::missing_us`].
    #[must_use]
    pub fn missing_ms(&self) -> u64 {
        self.source.as_ref().and_then(|source| source.missing_us).unwrap_or(0) / 1_000
    }

    /// Returns all tracks except a derived original, which takes no space.
    pub fn stored_tracks(&self) -> impl Iterator<Item = &Track> {
        self.tracks.iter().filter(|track| !track.is_derived())
    }

    /// The asset after somebody has chosen this redundancy.
    #[must_use]
    pub fn with_redundancy(self, redundancy: Redundancy, is_tier_policy_on: bool) -> Self {
        // The policy decides whether it leaves its tier, or else it might be sent again at once.
        let stays_in =
            if is_tier_policy_on && redundancy == Redundancy::Auto { self.tier() } else { None };
        Self {
            redundancy,
            assignment: stays_in.map(|tier| TierAssignment { tier, at_ms: 0 }),
            // A new choice ends the hold that follows a cancelled migration.
            no_migration_until: ClusterTime::default(),
            ..self
        }
    }

    /// The tier that has tracks of it. There is at most one.
    #[must_use]
    pub fn tier(&self) -> Option<TierId> {
        self.tracks.iter().find_map(Track::tier)
    }

    /// Whether the asset is live and has objects in this tier, or some are being written.
    #[must_use]
    pub fn uses_tier(&self, tier: TierId) -> bool {
        let tiers = [self.tier(), self.pending.and_then(|pending| pending.tier)];
        self.state == AssetState::Live && tiers.contains(&Some(tier))
    }

    /// Once its last track in a tier is gone, no check of a tier would clear the mark.
    pub(crate) fn forget_loss_outside_tiers(&mut self) {
        if self.tier().is_none() {
            self.lost_object = None;
            self.objects = ObjectHistory::default();
        }
    }

    /// The tracks that go with it to a tier.
    pub fn tierable_tracks(&self) -> impl Iterator<Item = &Track> {
        self.stored_tracks().filter(|track| !track.is_draft())
    }

    pub fn tiered_tracks(&self) -> impl Iterator<Item = &Track> {
        self.tracks.iter().filter(|track| track.tiered.is_some())
    }

    /// The part of [`track_bytes`](Self::track_bytes) that is in its tier.
    #[must_use]
    pub fn tiered_bytes(&self) -> u64 {
        self.tiered_tracks().map(|track| track.bytes).sum()
    }

    #[must_use]
    pub fn object_count(&self) -> u64 {
        self.tracks.iter().flat_map(|track| track.tiered).map(|it| u64::from(it.objects)).sum()
    }

    /// The uploaded file, if it was kept.
    #[must_use]
    pub fn original(&self) -> Option<&Track> {
        self.tracks.first().filter(|track| track.kind == TrackKind::Original)
    }

    #[must_use]
    pub fn track(&self, name: &str) -> Option<&Track> {
        self.tracks.iter().find(|track| track.name == name)
    }

    /// Returns the picture with this role, such as `poster`, of an asset [as one video shows it](View::asset_of).
    #[must_use]
    pub fn picture(&self, role: &str) -> Option<&Track> {
        self.tracks.iter().find(|track| track.is_picture(role))
    }

    #[must_use]
    pub fn chapters(&self) -> &[Chapter] {
        self.source.as_ref().map_or(&[], |source| &source.chapters)
    }

    /// Whether this build would find out more about its original than is stored.
    #[must_use]
    pub fn needs_probe(&self) -> bool {
        let revision = self.source.as_ref().and_then(|source| source.probe_revision);
        self.status == IngestStatus::Ready
            && self.original().is_some()
            && !self.options.is_pack
            && revision < Some(DETAILS_REVISION)
    }

    /// Whether its tracks were copied from a file by a release that did not check them, and nobody has since.
    #[must_use]
    pub fn needs_check(&self) -> bool {
        let Some(source) = &self.source else { return false };
        let is_uploaded_file = self.sha256.is_some() && !self.options.is_pack;

        self.status == IngestStatus::Ready
            && is_uploaded_file
            && source.probe_revision < Some(CHECKED_REVISION)
            && self.mismatches.is_none()
    }

    /// Whether an earlier release has stored its file without noting the camera.
    #[must_use]
    pub fn needs_camera(&self) -> bool {
        self.status == IngestStatus::Ready
            && self.original().is_some()
            && !self.options.is_pack
            && self.source.as_ref().is_some_and(|source| source.camera.is_none())
    }

    /// Returns the track that plays as its picture.
    #[must_use]
    pub fn video_track(&self) -> Option<&Track> {
        self.tracks.iter().find(|track| track.kind == TrackKind::Video)
    }

    /// Returns the first bytes of the SHA-256 of its video track. What is derived from its frames holds while they stay.
    #[must_use]
    pub fn picture_version(&self) -> Option<u64> {
        Some(u64::from_le_bytes(*self.video_track()?.sha256.0.first_chunk()?))
    }

    /// Returns what its file and its picture say of how they were made.
    #[must_use]
    pub fn footage(&self) -> Footage<'_> {
        let camera = self.source.as_ref().and_then(|source| source.camera.as_ref());
        let video = self.video_track();
        Footage {
            camera: camera.and_then(|camera| camera.name.as_deref()),
            timecode: camera.and_then(|camera| camera.timecode.as_deref()),
            codec: video.map(|track| track.transcoded_from.as_deref().unwrap_or(&track.codec)),
            fps_milli: video.map_or(0, |track| track.fps_milli),
        }
    }

    /// Returns how one of its tracks differs from the file, if a check has found that.
    #[must_use]
    pub fn mismatch_of(&self, track: &Track) -> Option<Mismatch> {
        let found = self.mismatches.as_ref()?.iter().find(|it| it.track == track.sha256)?;
        let is_reordered = self.video_track().is_some_and(|playing| playing.name != track.name);
        if found.mismatch == Mismatch::NotDefault && is_reordered {
            return None;
        }
        Some(found.mismatch)
    }

    #[must_use]
    pub fn has_mismatch(&self) -> bool {
        self.tracks.iter().any(|track| self.mismatch_of(track).is_some())
    }

    /// Whether a job should be opened that extracts its closed captions.
    #[must_use]
    pub fn wants_captions(&self) -> bool {
        self.source.as_ref().is_some_and(|source| source.has_new_captions)
            && !self.tracks.iter().any(is_captions)
    }

    /// Returns the original track, if it is rebuilt from the other tracks rather than stored.
    #[must_use]
    pub fn derived_original(&self) -> Option<&Track> {
        self.tracks.iter().find(|track| track.is_derived())
    }

    /// Whether a derived original copies bytes from the track of this name.
    #[must_use]
    pub fn is_source(&self, track: &str) -> bool {
        self.tracks.iter().flat_map(|track| &track.sources).any(|source| source.name == track)
    }

    /// The size of one copy of all stored tracks.
    #[must_use]
    pub fn track_bytes(&self) -> u64 {
        self.stored_tracks().map(|track| track.bytes).sum()
    }

    /// The part of [`track_bytes`](Self::track_bytes) that is stored only for the original.
    #[must_use]
    pub fn original_bytes(&self) -> u64 {
        let is_for_original = |track: &&Track| {
            matches!(track.kind, TrackKind::Original | TrackKind::Hidden) && !track.is_draft()
        };
        self.stored_tracks().filter(is_for_original).map(|track| track.bytes).sum()
    }

    /// Whether the asset is the recording of a stream that has not ended, and so has no file.
    pub fn is_open_stream(&self) -> bool {
        self.status == IngestStatus::Processing && self.sha256.is_none()
    }

    /// Whether the asset's current version is complete.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        self.state == AssetState::Live
            && matches!(self.status, IngestStatus::Ready | IngestStatus::Failed { .. })
    }

    /// Whether the asset has tracks or is getting them, and is not known to be damaged.
    pub(crate) fn is_served(&self) -> bool {
        let has_tracks = matches!(self.status, IngestStatus::Processing | IngestStatus::Ready);
        self.state == AssetState::Live && !self.damaged && has_tracks
    }

    /// The subtitles and the poster that an upload of the file with this hash may not make. Cover
    /// art and WebVTT of the file count too, because they cannot be told from what has replaced them.
    pub fn tracks_not_in(&self, file: &Hash) -> Vec<&Track> {
        let is_other_file = self.sha256 != Some(*file);
        let is_missing =
            |track: &&Track| track.may_be_added() || (is_other_file && track.is_sidecar());
        self.tracks.iter().filter(is_missing).collect()
    }

    /// Takes the tracks that it has now off the list of those that were lost.
    pub(crate) fn forget_found_tracks(&mut self) {
        let tracks = &self.tracks;
        self.lost_tracks.retain(|lost| tracks.iter().all(|track| track.sha256 != *lost));
    }
}

#[derive(Debug)]
pub struct Assets;

impl TableDef for Assets {
    const TAG: u8 = 0x20;
    type Id = AssetId;
    type Value = AssetRecord;
}

/// The key of the last part that was checked.
#[derive(Clone, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct CleanupCursor(#[serde(with = "serde_bytes")] pub(crate) Vec<u8>);

pub(crate) struct Cleanup;

impl TableDef for Cleanup {
    const TAG: u8 = 0x24;
    type Id = AssetId;
    type Value = CleanupCursor;
}

pub(crate) struct Dedup;

impl TableDef for Dedup {
    const TAG: u8 = 0x23;
    type Id = Hash;
    type Value = AssetId;
}

/// The key for this content with these options. Redundancy is not part of it, because it does not
/// change the tracks.
#[must_use]
pub fn dedup_key(content: &Hash, options: &TrackOptions) -> Hash {
    let mut bytes = content.0.to_vec();
    bytes.push(u8::from(options.keep_original) | (u8::from(options.is_pack) << 1));
    for rendition in &options.renditions {
        bytes.extend_from_slice(rendition.as_bytes());
        bytes.push(0);
    }
    Hash::of(&bytes)
}

impl View<'_> {
    pub fn asset(&self, id: AssetId) -> Read<Option<AssetRecord>> {
        load::<Assets>(self.tables, &id)
    }

    /// Assets in the order of their ids, including dead ones that still have a record.
    pub fn assets(&self, after: Option<AssetId>, limit: u32) -> Read<Vec<AssetRecord>> {
        self.list::<Assets>(after, limit)
    }

    /// The assets that are open or live.
    pub fn assets_in_use(&self) -> impl Iterator<Item = Read<AssetRecord>> {
        let is_dead = |asset: &AssetRecord| asset.state == AssetState::Dead;
        self.records::<Assets>(None).filter(move |asset| !asset.as_ref().is_ok_and(is_dead))
    }

    /// What may be done with chunks of an asset, whether or not it still has a record.
    pub fn asset_id_state(&self, id: AssetId) -> Read<AssetIdState> {
        Ok(match self.asset(id)?.map(|asset| asset.state) {
            Some(AssetState::Open) => AssetIdState::Open,
            Some(AssetState::Live) => AssetIdState::Live,
            Some(AssetState::Dead) => AssetIdState::Dead,
            None if id.0 == 0 || id.0 >= counters::peek_next(self.tables, Counter::Asset)? => {
                AssetIdState::Unallocated
            }
            None => match load::<EndedIncarnations>(self.tables, &incarnation_of(id.0))? {
                Some(lost_from) if id.0 >= lost_from => AssetIdState::Unknown,
                _ => AssetIdState::Dead,
            },
        })
    }

    /// The manifest head of a live asset.
    pub fn head(&self, id: AssetId) -> Read<Option<ManifestHead>> {
        Ok(self.asset(id)?.and_then(AssetRecord::into_head))
    }

    /// The live asset with this content and these options, damaged or not.
    pub fn asset_with_content(
        &self,
        content: &Hash,
        options: &TrackOptions,
    ) -> Read<Option<AssetRecord>> {
        match load::<Dedup>(self.tables, &dedup_key(content, options))? {
            Some(asset) => self.asset(asset),
            None => Ok(None),
        }
    }

    /// Returns the asset of a video, if it has this content and is [reusable](Self::is_reusable).
    pub fn reusable_asset_of(&self, video: VideoId, content: &Hash) -> Read<Option<AssetRecord>> {
        let Some(video) = self.video(video)? else { return Ok(None) };
        let Some(asset) = self.asset(video.asset)? else { return Ok(None) };

        let is_same = asset.sha256 == Some(*content) && self.is_reusable(&asset)?;
        Ok(is_same.then_some(asset))
    }

    /// Whether an upload of the same file may end with this asset, and drop its own bytes. It may
    /// not while there is reason to doubt that the asset can be read.
    pub fn is_reusable(&self, asset: &AssetRecord) -> Read<bool> {
        let is_doubted = self.follows(Rule::Recovery)? && self.is_in_doubt(asset)?;
        Ok(asset.is_served() && !is_doubted)
    }

    /// The asset whose place an upload with this content takes, unless it ends as a duplicate.
    pub fn asset_replaced_by(
        &self,
        upload: &UploadRecord,
        content: &Hash,
    ) -> Read<Option<AssetRecord>> {
        let old = match upload.repair.target {
            Some(target) => self.asset(target)?,
            None => self.asset_with_content(content, &upload.options)?,
        };
        Ok(old.filter(|old| old.state == AssetState::Live && old.id != upload.asset))
    }

    /// Whether a read of an asset has failed, or its tier is away.
    pub fn is_in_doubt(&self, asset: &AssetRecord) -> Read<bool> {
        let tier = asset.tier().map(|id| self.tier(id)).transpose()?.flatten();
        let is_tier_away = tier.is_some_and(|tier| !tier.is_readable());
        Ok(is_tier_away || asset.is_unreadable || asset.objects.failed_read.is_some())
    }

    /// Whether a dead asset still has its record.
    pub fn has_dead_asset(&self) -> Read<bool> {
        for id in ids::<Cleanup>(self.tables, None, usize::MAX)? {
            if self.asset(id)?.is_some_and(|asset| asset.state == AssetState::Dead) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub fn asset_ids(&self, after: Option<AssetId>, limit: u32) -> Read<Vec<AssetId>> {
        ids::<Assets>(self.tables, after.as_ref(), clamped(limit))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use vs_core::manifest::TrackKind;

    use super::*;
    use crate::meta::table_def::test::round_trip;
    use vs_core::media::details::{TrackDetails, TrackFlag};

    fn asset(id: u64, text: &str, number: u64, init: Vec<u8>) -> AssetRecord {
        let track = Track {
            name: text.to_owned(),
            kind: TrackKind::Video,
            codec: text.to_owned(),
            language: Some(text.to_owned()),
            transcoded_from: None,
            width: 1,
            height: 2,
            fps_milli: 3,
            sample_rate: 4,
            channels: 5,
            duration_us: number,
            bytes: number,
            segments: 6,
            chunks: number,
            parity_bytes: number,
            tiered: None,
            init,
            sha256: Hash::of(text.as_bytes()),
            ballot: Ballot(number),
            parts: vec![],
            sources: Vec::new(),
            details: TrackDetails::new(text, None, [TrackFlag::Forced].into()),
        };

        AssetRecord {
            has_automatic_job: true,
            id: AssetId(id),
            state: AssetState::Live,
            status: IngestStatus::Failed { reason: text.to_owned(), cause: None },
            damaged: number.is_multiple_of(2),
            version: Version(1),
            highest_version: Version(number),
            pending: Some(PendingVersion {
                tier: None,
                lease: None,
                version: Version(number),
                scheme: Scheme::Erasure { data: 3, parity: 2 },
                epoch: Epoch(number),
            }),
            placement_epoch: Epoch(number),
            scheme: Scheme::Replicate(3),
            redundancy: Redundancy::Erasure,
            options: TrackOptions {
                renditions: vec![text.to_owned()],
                keep_original: true,
                is_pack: false,
            },
            upload: UploadId::from_random([7; 16]),
            ballot: Ballot(number),
            created_at: ClusterTime(number),
            sha256: Some(Hash::of(b"")),
            bytes: number,
            source: Some(SourceInfo {
                container: text.to_owned(),
                chapters: vec![Chapter { title: text.to_owned(), start_us: number }],
                recorded_ms: Some(number),
                recorded_offset_minutes: Some(-90),
                date: None,
                probe_revision: Some(PROBE_REVISION),
                duration_us: number,
                streams: vec![SourceStream {
                    note: Some(text.to_owned()),
                    ..SourceStream::default()
                }],
                missing_us: None,
                has_new_captions: false,
                camera: Some(CameraTags { name: Some(text.to_owned()), timecode: None }),
            }),
            tracks: vec![track],
            handoffs: number,
            missing_replicas: number,
            missing_bytes: number,
            no_migration_until: ClusterTime(number),
            is_not_derivable: false,
            assignment: None,
            lost_object: None,
            renditions: BTreeMap::new(),
            pieces_added: number,
            wants_transcript: false,
            wants_screen_text: true,
            is_unreadable: false,
            objects: ObjectHistory { written_index: number, ..ObjectHistory::default() },
            lost_tracks: vec![Hash::of(text.as_bytes())],
            track_owners: Some(TrackOwners::default()),
            mismatches: Some(Vec::new()),
        }
    }

    proptest! {
        #[test]
        fn assets_round_trip(a: (u64, String, u64, Vec<u8>), b: (u64, String, u64, Vec<u8>)) {
            let a = asset(a.0, &a.1, a.2, a.3);
            let b = asset(b.0, &b.1, b.2, b.3);
            round_trip::<Assets>((a.id, a), (b.id, b));
        }

        #[test]
        fn cleanups_round_trip(a: (u64, Vec<u8>), b: (u64, Vec<u8>)) {
            round_trip::<Cleanup>((AssetId(a.0), CleanupCursor(a.1)), (AssetId(b.0), CleanupCursor(b.1)));
        }

        #[test]
        fn dedup_round_trips(a: ([u8; 32], u64), b: ([u8; 32], u64)) {
            round_trip::<Dedup>((Hash(a.0), AssetId(a.1)), (Hash(b.0), AssetId(b.1)));
        }
    }

    #[test]
    fn track_options_change_the_dedup_key() {
        let options = |renditions: &[&str], keep_original| TrackOptions {
            renditions: renditions.iter().map(|&name| name.to_owned()).collect(),
            keep_original,
            is_pack: false,
        };
        let content = Hash::of(b"video");
        let keys = [
            options(&[], true),
            options(&[], false),
            options(&["720p"], true),
            options(&["72", "0p"], true),
        ]
        .map(|options| dedup_key(&content, &options));
        for (i, key) in keys.iter().enumerate() {
            assert!(!keys[..i].contains(key));
        }
    }
}
