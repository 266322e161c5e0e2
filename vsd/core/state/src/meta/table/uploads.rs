//! Upload sessions: the node that writes an asset, its ballot and lease, and how the upload ended.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, Epoch, NodeId, TierId, UploadId, Version, VideoId},
    layout::Scheme,
};
use vs_library::naming::VideoFacts;

use super::{
    accounts::{AccountRole, Principals, VideoAccess},
    clock::ClusterTime,
    rejection::Reason,
    unplayable::UnplayableCause,
    videos::{FIRST_REVISION, VideoRecord},
};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// Longest file name, in characters.
pub const FILE_NAME_CHARS_MAX: usize = 1_000;
/// Most renditions of an upload, and the longest name of one in characters.
pub const RENDITIONS_MAX: usize = 16;
pub const RENDITION_CHARS_MAX: usize = 32;
/// Longest `Upload-Metadata` of tus, in characters: the longest title, description and tags fit, in
/// Base64.
pub const TUS_METADATA_CHARS_MAX: usize = 256 << 10;
/// Longest reason for a failure, in characters.
pub const REASON_CHARS_MAX: usize = 2_000;

/// The options that shape tracks: the same bytes with other options are another asset.
#[derive(Clone, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct TrackOptions {
    /// The names of the requested renditions, sorted and distinct.
    pub renditions: Vec<String>,
    pub keep_original: bool,
    /// Whether the bytes are a [pack](vs_library::kept), of which no tracks are made. It needs command version 26.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_pack: bool,
}

/// The redundancy that a user chose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Redundancy {
    /// By age and views.
    #[default]
    Auto,
    Replicate(u8),
    /// The scheme 3+2.
    Erasure,
    Tier(TierId),
    /// Any other erasure scheme. It needs command version 25.
    NarrowErasure {
        data: u8,
        parity: u8,
    },
}

impl From<Scheme> for Redundancy {
    fn from(scheme: Scheme) -> Self {
        match scheme {
            Scheme::Replicate(copies) => Self::Replicate(copies),
            Scheme::ERASURE_CODED => Self::Erasure,
            Scheme::Erasure { data, parity } => Self::NarrowErasure { data, parity },
        }
    }
}

impl Redundancy {
    /// The chosen scheme, unless the policy decides or a tier is chosen.
    #[must_use]
    pub fn scheme(self) -> Option<Scheme> {
        match self {
            Self::Auto | Self::Tier(_) => None,
            Self::Replicate(copies) => Some(Scheme::Replicate(copies)),
            Self::Erasure => Some(Scheme::ERASURE_CODED),
            Self::NarrowErasure { data, parity } => Some(Scheme::Erasure { data, parity }),
        }
    }

    /// The first scheme of new content, on a layout with this many nodes.
    #[must_use]
    pub fn initial_scheme(self, layout_nodes: usize, default: Scheme) -> Scheme {
        match self.scheme() {
            Some(scheme) if !scheme.is_erasure_coded() || layout_nodes >= scheme.width() => scheme,
            _ => default,
        }
    }
}

/// What to do if the library already has this content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OnDuplicate {
    /// Answer with the video that is there.
    #[default]
    Skip,
    /// List a second video of the same asset.
    New,
    /// Refuse.
    Error,
    /// Answer with the video that is there, and leave it as it is, even in the trash.
    Leave,
    /// As [`Self::Skip`]. If the uploader has no such video but sees one of another account, answer
    /// with that one, and leave it as it is.
    Show,
}

/// Keeps an upload from undoing what somebody has done on purpose. It needs command version 24.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ListingRules {
    /// Whether a duplicate that is in the trash stays there.
    pub leaves_trashed: bool,
    /// For [`OnDuplicate::Show`]: the role that the uploader's token allows, if that is above `uploader`.
    pub role: Option<AccountRole>,
    /// Whether the upload is from a backup, and so has the viewers that it had there.
    pub is_restore: bool,
    /// The viewers of the new video. Unlike those of a private upload, they do not apply to a duplicate.
    pub confinement: Option<Confinement>,
    /// The video to answer with if it has the same bytes, whoever owns it. The node has checked that
    /// the uploader sees it. It needs command version 25.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub same_as: Option<VideoId>,
    /// Whether a duplicate leaves the trash with its viewers and links. It is ignored before command version 26.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub restores_trashed: bool,
    /// The new video's `inherited_age`, so that no child sees it first. It is ignored before command version 26.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inherited_age: Option<u8>,
    /// How the paths of its files are recorded. It needs command version 27, and is fixed when the upload begins. Without it,
    /// they wait for [`FilesCommand::Record`](crate::meta::FilesCommand::Record).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<PathRule>,
}

/// What happens if the uploader has other bytes under the path of a new file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PathRule {
    /// The new file takes the path, and the other becomes an earlier version.
    Replace,
    /// The new file is numbered.
    Beside,
    /// The new video gets no path until its uploader names it.
    IfFree,
    /// A restore decides once it has given the file its owner.
    Restore,
}

impl ListingRules {
    #[must_use]
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// Why a new video is private although its upload is not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Confinement {
    /// The file is a copy, a part or an extra of a film that only these see.
    AsFilm(Principals),
    /// The file is what a video was before it was trimmed.
    Uncut,
    /// A video of the same file is in the trash. This needs command version 25.
    Trashed,
    /// A video of the same file was purged. This needs command version 26.
    Purged,
}

impl Confinement {
    #[must_use]
    pub fn viewers(&self) -> Principals {
        match self {
            Self::AsFilm(viewers) => viewers.clone(),
            Self::Uncut | Self::Trashed | Self::Purged => Principals::new(),
        }
    }
}

/// How far an upload has come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UploadPhase {
    /// Bytes arrive in the spool of the upload's node.
    Receiving,
    /// All bytes are in the spool.
    Received {
        sha256: Hash,
        bytes: u64,
    },
    /// The original is stored on a quorum and the video is listed. The upload can no longer expire
    /// or be cancelled.
    Stored {
        sha256: Hash,
        bytes: u64,
    },
    Ended(UploadEnd),
}

/// How an upload ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UploadEnd {
    Ready,
    /// The original is stored, without tracks.
    Unplayable {
        reason: String,
        /// Read it with [`UnplayableCause::of_record`].
        #[serde(default, skip_serializing_if = "Option::is_none")]
        cause: Option<UnplayableCause>,
    },
    /// The library already had this content.
    Duplicate {
        /// The video was in the trash.
        restored: bool,
    },
    /// Nothing of it is stored.
    Failed {
        /// The error code, as [`vs_core::error::ErrorCode::name`] gives it.
        code: String,
        reason: Reason,
    },
    Aborted,
    Expired,
}

/// An upload session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadRecord {
    pub id: UploadId,
    /// The video that it creates, or that it is a duplicate of.
    pub video: VideoId,
    /// The asset that it writes, or that it is a duplicate of.
    pub asset: AssetId,
    pub version: Version,
    /// The epoch by which its chunks are placed.
    pub since: Epoch,
    /// The node that holds the spool and writes.
    pub node: NodeId,
    pub ballot: Ballot,
    /// No other node takes it over before then.
    pub lease_until: ClusterTime,
    /// Cluster time of the last begin, lease or end.
    #[serde(rename = "touched")]
    pub last_active: ClusterTime,
    /// Wall time of the begin, for display.
    pub begun_ms: u64,
    pub file_name: String,
    pub title: String,
    pub description: String,
    pub tags: BTreeMap<String, String>,
    /// The size that the client announced, if it knew it.
    pub size: Option<u64>,
    pub options: TrackOptions,
    pub redundancy: Redundancy,
    pub on_duplicate: OnDuplicate,
    pub phase: UploadPhase,
    /// When the file was last modified, in wall time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_modified_ms: Option<u64>,
    #[serde(default, skip_serializing_if = "VideoAccess::is_default")]
    pub access: VideoAccess,
    /// The `Upload-Metadata` of tus, which a client gets back exactly as it sent it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub tus_metadata: String,
    #[serde(default, skip_serializing_if = "VideoFacts::is_empty")]
    pub facts: VideoFacts,
    #[serde(default, skip_serializing_if = "UploadRepair::is_default")]
    pub repair: UploadRepair,
    /// Whether the upload ended as a duplicate that became a new video. Not set before version 16.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_added_duplicate: bool,
    /// Whether a file that ffmpeg cannot read becomes a failed video, and is not rejected.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_unplayable: bool,
    /// A track has failed its check, so the original is stored whatever the options say. They stay as they are, so that the
    /// same upload is a duplicate next time. It needs command version 26.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub requires_original: bool,
    #[serde(default, skip_serializing_if = "ListingRules::is_default")]
    pub listing: ListingRules,
}

/// How an upload takes the place of an asset that cannot be read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadRepair {
    /// The asset that a restore has named. Any other upload finds it by the hash of its file.
    pub target: Option<AssetId>,
    /// The SHA-256 of that asset's added tracks that are lost for good.
    pub lost_tracks: Vec<Hash>,
    /// The renditions that it had. They are made again when the upload is finished.
    pub renditions: Vec<String>,
    /// Absent if there was nothing to repair, or the uploader may not know of the video.
    pub outcome: Option<RepairOutcome>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RepairOutcome {
    /// The videos of the old asset have the new one.
    Replaced,
    /// This video stays as it is, because added tracks of it may still come back. The upload has
    /// made another.
    KeptBeside(VideoId),
}

impl UploadRepair {
    fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl UploadRecord {
    #[must_use]
    pub fn stores_original(&self) -> bool {
        self.options.keep_original || self.requires_original
    }

    #[must_use]
    pub fn is_over(&self) -> bool {
        matches!(self.phase, UploadPhase::Ended(_))
    }

    /// Whether the upload's bytes exist only in its node's spool.
    #[must_use]
    pub fn is_only_spooled(&self) -> bool {
        matches!(self.phase, UploadPhase::Receiving | UploadPhase::Received { .. })
    }

    /// Returns the video that the upload describes, before it is listed.
    #[must_use]
    pub fn to_video(&self) -> VideoRecord {
        VideoRecord {
            id: self.video,
            asset: self.asset,
            title: self.title.clone(),
            description: self.description.clone(),
            tags: self.tags.clone(),
            file_name: self.file_name.clone(),
            created_ms: self.begun_ms,
            revision: FIRST_REVISION,
            trashed: None,
            views: 0,
            viewed_ms: None,
            listed_index: None,
            file_modified_ms: self.file_modified_ms,
            access: self.access.clone(),
            facts: self.facts.clone(),
            film_age: None,
            inherited_age: self.listing.inherited_age,
        }
    }
}

#[derive(Debug)]
pub struct Uploads;

impl TableDef for Uploads {
    const TAG: u8 = 0x30;
    type Id = UploadId;
    type Value = UploadRecord;
}

/// An upload may be taken over after its lease was not renewed for this many lease durations.
pub const TAKEOVER_AFTER_LEASES: u64 = 10;

/// Whether nothing was heard of an upload for longer than any restart takes.
pub fn is_silent(record: &UploadRecord, now: ClusterTime, lease_ms: u64) -> bool {
    silent_after(record, lease_ms) < now
}

/// The last moment at which an upload is not [silent](is_silent) yet.
pub(crate) fn silent_after(record: &UploadRecord, lease_ms: u64) -> ClusterTime {
    record.lease_until.plus_ms(lease_ms.saturating_mul(TAKEOVER_AFTER_LEASES - 1))
}

impl View<'_> {
    pub fn upload(&self, id: UploadId) -> Read<Option<UploadRecord>> {
        load::<Uploads>(self.tables, &id)
    }

    /// Uploads in the order of their ids, including those that ended lately.
    pub fn uploads(&self, after: Option<UploadId>, limit: u32) -> Read<Vec<UploadRecord>> {
        self.list::<Uploads>(after, limit)
    }

    /// Whether the bytes of an upload are only in the spool of a removed node, so that nobody can
    /// finish it.
    pub fn is_lost(&self, upload: &UploadRecord) -> Read<bool> {
        Ok(upload.is_only_spooled() && self.node(upload.node)?.is_none_or(|node| node.removed))
    }

    /// Whether an upload has no chunk that anybody will read, so that any epoch can place it.
    pub fn may_repin(&self, upload: &UploadRecord) -> Read<bool> {
        Ok(upload.phase == UploadPhase::Receiving || self.is_lost(upload)?)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    fn upload(id: [u8; 16], text: &str, number: u64) -> UploadRecord {
        let hash = Hash::of(text.as_bytes());
        let end =
            UploadEnd::Failed { code: text.to_owned(), reason: Reason::Text(text.to_owned()) };
        let phase = [
            UploadPhase::Receiving,
            UploadPhase::Received { sha256: hash, bytes: number },
            UploadPhase::Stored { sha256: hash, bytes: number },
            UploadPhase::Ended(end),
            UploadPhase::Ended(UploadEnd::Duplicate { restored: true }),
        ];

        UploadRecord {
            has_added_duplicate: false,
            keeps_unplayable: false,
            requires_original: false,
            listing: Default::default(),
            facts: Default::default(),
            tus_metadata: text.to_owned(),
            repair: UploadRepair { renditions: vec![text.to_owned()], ..UploadRepair::default() },
            access: Default::default(),
            id: UploadId::from_random(id),
            video: VideoId::from_random(id),
            asset: AssetId(number),
            version: Version(1),
            since: Epoch(number),
            node: NodeId(number),
            ballot: Ballot(number),
            lease_until: ClusterTime(number),
            last_active: ClusterTime(number),
            begun_ms: number,
            file_name: text.to_owned(),
            title: text.to_owned(),
            description: text.to_owned(),
            tags: BTreeMap::from([(text.to_owned(), String::new())]),
            size: Some(number),
            options: TrackOptions {
                renditions: vec![text.to_owned()],
                keep_original: true,
                is_pack: false,
            },
            redundancy: Redundancy::Replicate(2),
            on_duplicate: OnDuplicate::New,
            phase: phase[usize::from(id[0]) % phase.len()].clone(),
            file_modified_ms: None,
        }
    }

    proptest! {
        #[test]
        fn uploads_round_trip(a: ([u8; 16], String, u64), b: ([u8; 16], String, u64)) {
            let a = upload(a.0, &a.1, a.2);
            let b = upload(b.0, &b.1, b.2);
            round_trip::<Uploads>((a.id, a), (b.id, b));
        }
    }
}
