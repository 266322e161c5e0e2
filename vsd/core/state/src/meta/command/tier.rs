//! The commands about tiers and the nightly backup.

use serde::{Deserialize, Serialize};
use vs_core::{
    id::{AssetId, Epoch, TierId, Version},
    manifest::ObjectId,
};

use crate::meta::table::{
    LeaderTerm,
    backup_targets::BackupSchedule,
    tiers::{BucketAccess, LossCause, SealedKey, TierError, TierSnapshot},
};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TierCommand {
    /// The first tier becomes the default in any case.
    Add {
        name: String,
        access: BucketAccess,
        claim: u64,
        is_default: bool,
    },
    /// Changes how a tier is reached. Its place and its key stay the same.
    Set {
        tier: TierId,
        access: BucketAccess,
        becomes_default: bool,
    },
    /// The marker in the bucket has this number now.
    Claim {
        tier: TierId,
        claim: u64,
    },
    Remove {
        tier: TierId,
    },
    /// What keeps the leader from using the tier, or `None` if it works.
    Trouble {
        tier: TierId,
        trouble: Option<TierError>,
        term: LeaderTerm,
    },

    /// The policy sends these assets to a tier, or with `None` brings them back.
    Assign {
        assets: Vec<AssetId>,
        tier: Option<TierId>,
        term: LeaderTerm,
    },
    /// Opens a pending version whose tracks are in this tier.
    VersionBegin {
        asset: AssetId,
        tier: TierId,
        epoch: Epoch,
        term: LeaderTerm,
    },
    /// An object of this version is missing or changed, or with `None` all were read intact.
    ObjectsChecked {
        asset: AssetId,
        version: Version,
        lost: Option<ObjectId>,
    },
    /// An object of this version counts as lost, although it may still exist.
    ObjectLost {
        asset: AssetId,
        version: Version,
        object: ObjectId,
        cause: LossCause,
    },
    /// A read of this object has failed. A check will tell whether the object or its store is at
    /// fault.
    ReadFailed {
        asset: AssetId,
        version: Version,
        object: ObjectId,
    },
    /// Every object of this version was read intact just now.
    ObjectsVerified {
        asset: AssetId,
        version: Version,
    },
    /// Whether the bucket keeps deleted objects for ever, as old versions.
    KeepsVersions {
        tier: TierId,
        keeps_versions: bool,
    },

    ScrubBegin {
        tier: TierId,
    },
    ScrubStop {
        tier: TierId,
    },
    ScrubPause {
        tier: TierId,
        is_paused: bool,
    },
    /// `None` ends the pass.
    ScrubProgressed {
        tier: TierId,
        pass: u64,
        done_until: Option<AssetId>,
    },
    /// Why the pass does not get on. The next progress ends that.
    ScrubFailed {
        tier: TierId,
        failure: String,
    },

    /// An operator asks for a snapshot, and may give the key for this and later ones.
    SnapshotRequest {
        tier: TierId,
        key: Option<SealedKey>,
    },
    SnapshotWritten {
        tier: TierId,
        snapshot: TierSnapshot,
    },
    SnapshotFailed {
        tier: TierId,
        failure: String,
    },

    /// Sets the one schedule of command version 25. `None` turns it off.
    BackupSchedule {
        schedule: Option<BackupSchedule>,
    },
    BackupEnded {
        failure: Option<String>,
        term: LeaderTerm,
    },

    /// Adds a target, or replaces the one at the same place. This and the next two need command version 26.
    BackupTargetSet {
        name: String,
        schedule: BackupSchedule,
    },
    /// Changes nothing if there is no such target.
    BackupTargetRemove {
        name: String,
    },
    BackupTargetEnded {
        name: String,
        failure: Option<String>,
    },
}
