//! What a cluster can do, by its command version (`man/guide/internals/formats.md#command-versions`).
//!
//! Invariant: the version of a feature never changes, since stored logs are replayed by it.

/// Something that a cluster has from a certain command version on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// Changes of videos update the indexes by age and file name.
    AgeIndex,
    /// Fragment indexes, posters, sidecars, dates of files and missing durations.
    MediaDetails,
    /// The log takes batches, and an edit leaves the indexes alone if it changes none of their keys.
    Batches,
    /// Tracks can be added and removed, and videos keep the time of their last view.
    TrackChanges,
    /// An original can be derived from the other tracks.
    DerivedOriginals,
    /// Details of tracks, chapters and dates of recording, and tracks that are made anew.
    TrackDetails,
    /// A link names the token that has made it.
    LinkMakers,
    /// An open upload can be amended and repinned, and keeps its tus metadata.
    UploadChanges,
    /// A restore brings back accounts, links, and the dates, views and owner of a video.
    RestoredDetails,
    /// Folders with viewers, facts of videos, positions and invitations.
    Library,
    /// The event stream, sinks, transcripts, and posters that can be replaced.
    Events,
    /// Tiers and nightly backups.
    Tiers,
    /// Live streams and messages.
    Live,
    /// Renditions are made piece by piece.
    Pieces,
    /// A token that has ended makes room when the table of tokens is full.
    TokenEviction,
    /// Failed reads and backups are remembered, tiers keep snapshots, and a repair keeps added tracks.
    Recovery,
    /// Groups, editors, display names and accounts that are limited to folders.
    Groups,
    /// The state machine checks what an edit was decided on.
    EditBasis,
    /// One tick can count minutes, so that an idle leader need not write every second.
    LongTicks,
    /// Views and the time watched are counted for each day.
    DailyViews,
    /// A node that proposes a batch of its own gets the responses to all its commands.
    BatchResponses,
    /// Kinds of videos, the details of media centres, and artwork.
    Kinds,
    /// Channels, times and breaks of streams, the sites that may frame a link, and replaced content.
    Channels,
    /// Playlists, marks to skip, and the sources of purged videos.
    Playlists,
    /// The log-ins of Jellyfin's apps.
    Apps,
    /// Replicas of the metadata can be compared by their digests, since all encode a change alike.
    ComparableReplicas,
    /// The number of nodes that the alarms expect can go down.
    AcceptedSizes,
    /// The alarm for a replica whose metadata differs.
    DivergenceAlarm,
    /// The note of a backup can say that it lies on a disk of the library.
    BackupDiskNote,
    /// A track that completes a draft also settles the jobs that were making the draft.
    SettledDraftJobs,
    /// Sinks can be notifiers.
    Notifiers,
    /// An edit can remove a fact of a video.
    ClearedFacts,
    /// A restored video without an original gets the UTC offset of its recording back.
    RestoredOffsets,
    /// A break outlasts the first slice of the connection during which it was called.
    LastingBreaks,
    /// Dates of recording have a sign, a precision and a source.
    RecordedDates,
    /// An upload can ask that a file be kept which ffmpeg cannot read.
    UnplayableFiles,
    /// Others can add to a playlist, and folders of an upload can become playlists.
    Albums,
    /// Uploads over WebDAV, and the passwords of phones.
    Phones,
    /// An upload can leave its duplicate in the trash, and can take the viewers of its film.
    ListingRules,
    /// One command changes a film together with its copies, parts and extras.
    RelatedVideos,
    /// Accounts can be limited by age ratings.
    AgeLimits,
    /// Log-ins that only watch, hide private videos, or have a PIN.
    SharedScreens,
    /// The bytes that gateways send of a video count for its day.
    ServedBytes,
    /// Later files of a batch can begin without an effect on the library.
    UploadsInAdvance,
    /// An upload can name the video that its file was exported from.
    ExportedIds,
    /// A video can be said to have no year, season, episode or date, whatever its names suggest.
    AbsentFacts,
    /// An age limit hides unrated videos outside chosen folders, and videos inherit ratings.
    UnratedFolders,
    /// An upload can record that it is private because its file is in the trash.
    TrashedFiles,
    /// A phone can get a private folder and refuse audio, and its last refusal is stored.
    PrivatePhones,
    /// Wrong PINs are counted for the whole cluster.
    PinAttempts,
    /// The erasure schemes 2+1, 2+2 and 3+1, and replicated parts in an erasure-coded asset.
    NarrowStripes,
    /// Audit entries name their targets, and the library remembers what each recovery may have lost, when a snapshot was
    /// saved, and which notifiers a restore could not bring back.
    RecoveryNotes,
    /// Closed captions are noted at the upload, and extracted by a job.
    Captions,
    /// A draft records the rules that its pieces are encoded by.
    RenditionRules,
    /// The note of a backup can say that its disk is not identified.
    UnknownBackupDisks,
    /// The names that were sent over WebDAV include empty files.
    EmptyFiles,
}

impl Feature {
    /// Returns the first command version that has the feature.
    #[must_use]
    pub const fn version(self) -> u32 {
        match self {
            Self::AgeIndex => 4,
            Self::MediaDetails => 5,
            Self::Batches => 6,
            Self::TrackChanges => 7,
            Self::DerivedOriginals
            | Self::TrackDetails
            | Self::LinkMakers
            | Self::UploadChanges
            | Self::RestoredDetails => 9,
            Self::Library => 10,
            Self::Events => 11,
            Self::Tiers => 12,
            Self::Live => 13,
            Self::Pieces | Self::TokenEviction => 14,
            Self::Recovery => 15,
            Self::Groups => 16,
            Self::EditBasis => 17,
            Self::LongTicks | Self::DailyViews | Self::BatchResponses => 18,
            Self::Kinds => 19,
            Self::Channels => 20,
            Self::Playlists => 21,
            Self::Apps => 22,
            Self::ComparableReplicas => 23,
            Self::AcceptedSizes
            | Self::DivergenceAlarm
            | Self::BackupDiskNote
            | Self::SettledDraftJobs
            | Self::Notifiers
            | Self::ClearedFacts
            | Self::RestoredOffsets
            | Self::LastingBreaks
            | Self::RecordedDates
            | Self::UnplayableFiles
            | Self::Albums
            | Self::ServedBytes
            | Self::UploadsInAdvance
            | Self::Phones
            | Self::ListingRules
            | Self::RelatedVideos
            | Self::AgeLimits
            | Self::SharedScreens => 24,
            Self::ExportedIds
            | Self::AbsentFacts
            | Self::UnratedFolders
            | Self::TrashedFiles
            | Self::PrivatePhones
            | Self::PinAttempts
            | Self::NarrowStripes
            | Self::RecoveryNotes
            | Self::Captions
            | Self::RenditionRules
            | Self::UnknownBackupDisks
            | Self::EmptyFiles => 25,
        }
    }

    /// Whether a cluster at this command version has the feature.
    #[must_use]
    pub const fn is_in(self, cluster_version: u32) -> bool {
        cluster_version >= self.version()
    }
}
