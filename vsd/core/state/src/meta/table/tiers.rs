//! Tiers, and how the nodes reach a bucket.

use serde::{Deserialize, Serialize};
use vs_core::{
    bucket::BucketSpec,
    error::Failure,
    id::{AssetId, TierId},
    manifest::ObjectId,
};

use super::{clock::ClusterTime, jobs::is_zero, sealed::Sealed, sinks::DETAIL_CHARS_MAX};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

pub const TIERS_MAX: usize = 16;

/// All that a node needs to use a bucket.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketAccess {
    pub spec: BucketSpec,
    /// The bucket's sealed credentials. With `None`, each node uses its own `AWS_*` variables.
    pub credentials: Option<Sealed>,
    /// Present if the nodes encrypt what they write.
    pub key: Option<SealedKey>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedKey {
    /// Tells whether a key that is entered again is the right one.
    pub id: String,
    pub secret: Sealed,
}

impl BucketAccess {
    pub fn secrets(self) -> impl Iterator<Item = Sealed> {
        self.credentials.into_iter().chain(self.key.map(|key| key.secret))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierRecord {
    pub id: TierId,
    pub name: String,
    pub access: BucketAccess,
    /// The policy sends videos here.
    pub is_default: bool,
    /// A random number that the marker in the bucket has too, as long as the prefix is this library's.
    /// A recovery clears it, because the lost entries may have written objects.
    pub claim: Option<u64>,
    /// The metadata was recovered after this tier was added.
    pub was_recovered: bool,
    pub trouble: Option<TierError>,
    /// Each move may have left objects that no asset tells of any more.
    pub moves_begun: u64,
    pub scrub: TierScrub,
    /// Why the scrub does not get on, until it does again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scrub_failure: Option<String>,
    /// Whether the tier's bucket keeps deleted objects forever, as old versions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_versions: bool,
    #[serde(default, skip_serializing_if = "TierSnapshots::is_default")]
    pub snapshots: TierSnapshots,
}

/// The snapshots of the metadata that the leader keeps in a tier.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierSnapshots {
    /// The key that encrypts the snapshots, if the tier has none for its objects.
    pub key: Option<SealedKey>,
    pub last: Option<TierSnapshot>,
    /// The log index at which an operator has last asked for one.
    pub requested_index: u64,
    /// Why the last attempt has failed, if it has.
    pub failure: Option<String>,
}

/// A snapshot that was written and read back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierSnapshot {
    /// The snapshot covers the log at least up to this index.
    pub index: u64,
    /// The number of the last event by then. A higher one tells that the library has changed.
    pub last_event: u64,
    /// The claim that it was written under.
    pub claim: u64,
    /// Wall time.
    pub taken_ms: u64,
}

impl TierSnapshots {
    fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Whether the last one has the log entry with this index.
    #[must_use]
    pub fn covers(&self, index: u64) -> bool {
        self.last.is_some_and(|last| last.index >= index)
    }

    #[must_use]
    pub fn is_requested(&self) -> bool {
        self.requested_index > 0 && !self.covers(self.requested_index)
    }
}

/// What is known of the objects that one asset has in a tier.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectHistory {
    /// The log index at which it last got new objects. Earlier snapshots do not name them.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub written_index: u64,
    /// The wall time at which all of them were last read intact.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verified_ms: Option<u64>,
    /// An object that somebody could not read, and that no check has looked at since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed_read: Option<ObjectId>,
    /// Why the asset's lost object counts as lost, if it is neither missing nor changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss_cause: Option<LossCause>,
}

impl ObjectHistory {
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// Why an object that may still exist counts as lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LossCause {
    /// The store returns other objects, but answers like this for that one.
    Unreadable(String),
    /// An operator has given the tier up.
    GivenUp,
}

/// Why the leader cannot write to a tier.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierError {
    pub cause: String,
    /// Videos can still leave a store that is full, or that another library has claimed.
    pub allows_reads: bool,
    /// The largest write that has failed. The tier works again only when it takes as much.
    pub refused_bytes: u32,
}

impl TierError {
    #[must_use]
    pub fn unusable(cause: &Failure) -> Self {
        let cause = cause.to_string().chars().take(DETAIL_CHARS_MAX).collect();
        Self { cause, allows_reads: false, refused_bytes: 0 }
    }

    #[must_use]
    pub fn read_only(cause: &Failure) -> Self {
        Self { allows_reads: true, ..Self::unusable(cause) }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierScrub {
    /// How many passes have begun.
    pub pass: u64,
    /// When the last one began, or the tier was added.
    pub began_at: ClusterTime,
    /// While a pass runs, all assets up to this one are done.
    pub done_until: Option<AssetId>,
    /// Wall time.
    pub ended_ms: Option<u64>,
    pub is_paused: bool,
}

impl TierRecord {
    #[must_use]
    pub fn is_encrypted(&self) -> bool {
        self.access.key.is_some()
    }

    /// The key of its snapshots, which are always encrypted.
    #[must_use]
    pub fn snapshot_key(&self) -> Option<&SealedKey> {
        self.access.key.as_ref().or(self.snapshots.key.as_ref())
    }

    #[must_use]
    pub fn is_readable(&self) -> bool {
        self.trouble.as_ref().is_none_or(|trouble| trouble.allows_reads)
    }

    #[must_use]
    pub fn is_writable(&self) -> bool {
        self.claim.is_some() && self.trouble.is_none()
    }
}

/// The policy has sent an asset to a tier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierAssignment {
    pub tier: TierId,
    /// Wall time, as that of the views that it is compared with.
    pub at_ms: u64,
}

pub(crate) struct Tiers;

impl TableDef for Tiers {
    const TAG: u8 = 0x59;
    type Id = u32;
    type Value = TierRecord;
}

impl View<'_> {
    pub fn tier(&self, id: TierId) -> Read<Option<TierRecord>> {
        load::<Tiers>(self.tables, &id.0)
    }

    pub fn tier_name(&self, id: Option<TierId>) -> Read<Option<String>> {
        Ok(id.map_or(Ok(None), |id| self.tier(id))?.map(|tier| tier.name))
    }

    /// The oldest first.
    pub fn tiers(&self) -> Read<Vec<TierRecord>> {
        self.all::<Tiers>(TIERS_MAX)
    }
}
