//! Decides which commands are worth waking a disk for.
//!
//! An urgent command is written to the journal at once, together with all entries before it. Any
//! other waits until the disks are awake anyway, for a day at most.

use vsd_core_state::meta::{
    AccessCommand, Command, EventsCommand, LibraryCommand, StreamCommand, TierCommand, View,
    table::Grant,
};

/// Whether somebody would miss an applied command after a recovery. `view` is any state after it.
#[must_use]
pub fn is_urgent_in(view: &View<'_>, command: &Command) -> bool {
    match command {
        Command::Batch { entries } => {
            entries.iter().any(|entry| is_urgent_in(view, &entry.command))
        }
        // An upload that still waits for its commit was no duplicate, so this has stored nothing.
        Command::UploadReceived { upload, .. } => {
            !matches!(view.upload(*upload), Ok(Some(record)) if record.is_only_spooled())
        }
        _ => is_urgent(command),
    }
}

/// Whether somebody may miss the command after a recovery, whatever its outcome was.
fn is_urgent(command: &Command) -> bool {
    use Command::*;

    // There is no wildcard, so that a new command has to be classified.
    match command {
        Batch { entries } => entries.iter().any(|entry| is_urgent(&entry.command)),
        Access(command) => !is_login_or_audit(command),
        Tier(command) => !is_tier_status(command),
        Library(command) => !is_viewing_or_bookkeeping(command),
        Stream { command, .. } => !matches!(**command, StreamCommand::NotePeak { .. }),
        Events(command) => !matches!(
            **command,
            EventsCommand::SinkProgressed { .. } | EventsCommand::AlarmSet { .. }
        ),

        // Bookkeeping, and findings that the node makes again.
        Tick { .. } | Housekeep { .. } | Mark | ClientOpen { .. } | ClientClose { .. } => false,
        ViewsAdd { .. } | JobPut { .. } | WorkerSet { .. } | OriginalNotDerivable { .. } => false,
        AssetPlaced { .. } | AssetDamaged { .. } | AssetsUnreadable { .. } => false,
        BackupDone | BackupNote(_) | BackupObserve { .. } | SnapshotSaved { .. } => false,

        // Steps of work whose commit is urgent.
        UploadAmend(_) | UploadRepin { .. } | UploadTakeOver { .. } | LeaseRenew { .. } => false,
        PartPut { .. } | IndexPut { .. } | UploadGiveUpTracks { .. } | Piece { .. } => false,
        VersionBegin { .. } | VersionAbort { .. } => false,
        TrackBegin { .. } | TrackRenew { .. } | TrackAbort { .. } => false,

        // Each of these can store an upload. The first two do so if they find a duplicate.
        UploadBegin(_) | UploadReceived { .. } => true,
        OriginalStored { .. } | Commit { .. } | CommitDerived { .. } => true,

        // Changes of the library.
        UploadFail { .. } | UploadAbort { .. } | Restore(_) | RedundancySet { .. } => true,
        VideoEdit { .. } | VideoTrash { .. } | VideoRestore { .. } | VideoPurge { .. } => true,
        TrackCommit { .. } | TrackRemove { .. } | TrackDescribe { .. } | TracksReplace(_) => true,
        VersionCommit { .. } | EncodeRequest { .. } | ReprocessRequest { .. } => true,
        Channel { .. } | Playlist { .. } | Chat { .. } => true,

        // Changes of the cluster.
        Bootstrap { .. }
        | Upgrade { .. }
        | VersionRaise { .. }
        | LayoutSet { .. }
        | ClusterSizeAccept => true,
        NodeJoin { .. } | NodeJoinEphemeral { .. } | NodeReadmit { .. } | NodeRejoin { .. } => true,
        NodeUpdate { .. } | NodeSet { .. } | NodeSetDesiredState { .. } | NodeRemove { .. } => true,
        NodeHide { .. } | JobControl { .. } | MovesStop { .. } | MovesStart => true,
        SettingSet { .. } | SettingReset { .. } => true,
        BackupForget { .. } | BackupDiscard { .. } => true,
    }
}

/// Whether the command is urgent, and is more than what any leader records about its nodes.
#[must_use]
pub fn changes_library(command: &Command) -> bool {
    match command {
        Command::Batch { entries } => entries.iter().any(|entry| changes_library(&entry.command)),
        Command::NodeUpdate { .. } | Command::NodeSet { .. } | Command::LayoutSet { .. } => false,
        _ => is_urgent(command),
    }
}

fn is_login_or_audit(command: &AccessCommand) -> bool {
    match command {
        AccessCommand::TokenAdd(token) => token.grant == Grant::Session,
        AccessCommand::SessionRefresh { .. } | AccessCommand::Audit { .. } => true,
        _ => false,
    }
}

fn is_viewing_or_bookkeeping(command: &LibraryCommand) -> bool {
    use LibraryCommand::*;

    matches!(
        command,
        ProgressPut { .. }
            | WatchTimeAdd { .. }
            | ServedBytesAdd { .. }
            | BackupListed { .. }
            | OriginalRequired { .. }
            | TracksChecked { .. }
    )
}

fn is_tier_status(command: &TierCommand) -> bool {
    use TierCommand::*;

    matches!(
        command,
        Trouble { .. }
            | ObjectsChecked { .. }
            | ObjectsVerified { .. }
            | ReadFailed { .. }
            | KeepsVersions { .. }
            | ScrubBegin { .. }
            | ScrubProgressed { .. }
            | ScrubFailed { .. }
            | SnapshotWritten { .. }
            | SnapshotFailed { .. }
            | BackupEnded { .. }
    )
}
