//! Bugs that are injected on purpose, to see that the simulator and the model of the chunk store
//! catch each of them.
//!
//! The product's files have none of them. The patches in `tests/mutants` add them to a copy of the
//! sources, each behind [`injected!`](crate::injected), so that one build has all and a test turns
//! on one at a time.

macro_rules! mutants {
    (
        in_cluster { $($(#[$cluster_doc:meta])+ $in_cluster:ident,)+ }
        in_engine { $($(#[$engine_doc:meta])+ $in_engine:ident,)+ }
    ) => {
        /// A bug that can be injected.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Mutant {
            $($(#[$cluster_doc])+ $in_cluster,)+
            $($(#[$engine_doc])+ $in_engine,)+
        }

        impl Mutant {
            /// The mutants that the cluster simulator must catch.
            pub const IN_CLUSTER: &[Self] = &[$(Self::$in_cluster),+];

            /// The mutants that the model of the storage engine must catch. Three are also in [`Self::IN_CLUSTER`].
            pub const IN_ENGINE: &[Self] = &[
                $(Self::$in_engine,)+
                Self::DuplicateAckedEarly,
                Self::BadChecksumTrusted,
                Self::TombstoneResequenced,
            ];
        }
    };
}

mutants! {
    in_cluster {
        /// A group counts as stored before any of it is written.
        CommitBeforeWrite,
        /// One member fewer than a quorum counts as a quorum.
        QuorumMiscounted,
        /// An asset counts as placed by a newer layout before its new replicas are verified, so the
        /// old ones are deleted.
        OldDroppedBeforeNewVerified,
        /// Layouts are deleted although assets are placed by them.
        EpochForgottenTooEarly,
        /// Garbage collection deletes a replica that a sender with newer metadata counts on.
        GcIgnoresIndex,
        /// Garbage collection deletes replicas of a pending version.
        GcIgnoresPending,
        /// An asset moves to another layout while a version of it is pending.
        PlacedWhilePending,
        /// A version becomes current when only a quorum of its members is written.
        VersionCommittedAtQuorum,
        /// A change of scheme begins unless a node is full, whether or not it fits or frees space.
        RoomNotPlanned,
        /// One node is the handoff for several members of a group.
        TwoMembersOnOneHandoff,
        /// Replicas of a deleted asset are kept, so that a delayed PUT stays forever.
        DeadAssetKept,
        /// The commands of a deposed leader are accepted.
        OldExecutorResumed,
        /// Content is deleted with the first of the videos that share it.
        SharedAssetPurged,
        /// Handoffs are not recorded in the metadata.
        HandoffNotRecorded,
        /// Readers ask only where the newest layout places a chunk.
        OldEpochNotRead,
        /// The id of a removed node is given to the next one.
        NodeIdReused,
        /// The second of two equal PUTs does not wait for the fsync of the first.
        DuplicateAckedEarly,
        /// Cluster time follows the leader's wall clock.
        WallClockTrusted,
        /// A missing replica that is reported missing again counts as written.
        MissingReplicaUncounted,
        /// A node serves bytes, and verifies replicas, without comparing the checksum.
        BadChecksumTrusted,
        /// A moved tombstone gets a new sequence, and hides what was written after it.
        TombstoneResequenced,
        /// A delayed command reopens a session that its client closed.
        SessionReopened,
        /// Where a layout has fewer places than the one before, the replicas that stay are not
        /// verified.
        ShrunkLayoutNotRead,
        /// A client is told that its upload is stored when segmenting begins, also if no original
        /// is kept.
        StoredWhileSegmenting,
        /// An original is given up although what its recipes give was not compared with it.
        DerivedWithoutProof,
        /// An original is given up because it equals the spool, although the spool is damaged.
        SpoolChecksumIgnored,
        /// A node stores a chunk of an upload without comparing the CRC-32C that came with it.
        PutChecksumIgnored,
        /// A removed track is deleted although a derived original needs it.
        SourceRemoved,
        /// A job changes its state without an event.
        EventLeftOut,
        /// An object is not read back from its tier.
        ObjectNotReadBack,
        /// The objects of a pending version count as garbage.
        PendingObjectDeleted,
        /// An upload is reported as stored before the metadata journal has it.
        StoredBeforeJournal,
        /// Garbage collection does not wait for the metadata journal.
        DeletedBeforeJournal,
        /// A slice of a stream is committed although its chunks were not written.
        SliceNotWritten,
        /// A slice that the log has refused counts as recorded.
        RefusedSliceCounted,
        /// A stripe's write quorum is its width less one, which is right only with two parity chunks.
        TwoParityChunksAssumed,
        /// The response of one node of a chain counts for all of them.
        ChainAnswerShared,
        /// A node of a chain answers for the next ones as soon as it has passed the chunk on.
        ChainAckedEarly,
        /// The nodes that a chain has not answered for count as durable when it ends.
        ChainEndTrusted,
    }

    in_engine {
        /// Changes are answered without an fsync.
        AckBeforeSync,
        /// Readers see a group before its fsync, also when that fails.
        PublishBeforeSync,
        /// A failed fsync is tried again, and then seems to succeed.
        FsyncRetried,
        /// The directory is not synced after a superblock was created.
        CreationNotSynced,
        /// The directory is not synced after a superblock was removed.
        RemovalNotSynced,
        /// The blocks of a deleted chunk are punched before its tombstone is synced.
        PunchBeforeSync,
        /// Compaction moves no tombstones.
        TombstoneDropped,
        /// A moved chunk gets a new sequence.
        ChunkResequenced,
        /// A superblock is removed before the records that were moved out of it are synced.
        OldRemovedBeforeSync,
        /// Compaction moves a chunk that was deleted or written again since it was read.
        OutdatedMoved,
        /// A superblock is removed although it has live chunks.
        LiveNotCounted,
        /// The entries of a footer are used without comparing their CRC.
        FooterWithoutCrc,
        /// A scan ends at the first block that is no record.
        ScanStopsAtBad,
        /// When a record has two copies, the one in the older superblock wins.
        OlderCopyWins,
        /// Recovery writes the footer where the last intact record ends.
        TailWrittenOver,
        /// Recovery serves records that may only be in the page cache.
        TailNotSynced,
        /// A PUT is answered from a copy that the tombstone of a failed delete may hide later.
        SuspectForgotten,
        /// The blocks that deletes need on a full disk are never allocated.
        ReserveIgnored,
        /// A mirror answers a PUT after the sync of one disk.
        MirrorAckedEarly,
        /// A mirror puts both copies into directories of one disk.
        MirrorOnOneDisk,
        /// A surplus copy is deleted without reading those that stay.
        MoveNotVerified,
    }
}

/// Whether bugs can be injected into this build.
pub const CAN_INJECT: bool = cfg!(feature = "mutants");

/// Whether the [`Mutant`] of this name is injected on the current thread.
#[cfg(feature = "mutants")]
#[macro_export]
macro_rules! injected {
    ($mutant:ident) => {
        $crate::mutant::is_injected($crate::mutant::Mutant::$mutant)
    };
}

#[cfg(feature = "mutants")]
thread_local! {
    static INJECTED: std::cell::Cell<Option<Mutant>> = const { std::cell::Cell::new(None) };
}

/// Whether code on this thread has this bug.
#[cfg(feature = "mutants")]
#[must_use]
pub fn is_injected(mutant: Mutant) -> bool {
    INJECTED.get() == Some(mutant)
}

/// From now on code on this thread has this bug, and no other.
#[cfg(feature = "mutants")]
pub fn inject(mutant: Option<Mutant>) {
    INJECTED.set(mutant);
}

/// Does nothing: this build has no bugs to inject.
#[cfg(not(feature = "mutants"))]
pub const fn inject(_: Option<Mutant>) {}
