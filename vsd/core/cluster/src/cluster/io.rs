//! The I/O that repair and uploads need: clock, metadata, other nodes. The daemon and the simulator
//! implement it.
//!
//! An implementation decides nothing: it neither retries nor chooses nodes. It keeps these
//! invariants:
//! - A [`MetaState`] is one consistent state and does not change. That of
//!   [`linearizable_state`](NodeHost::linearizable_state) has everything that was acknowledged
//!   before the call.
//! - Responses are facts. A chunk is [`ReplicaState::Stored`] in the response to a query with
//!   `verify_data` only if it was read and hashed after the query arrived;
//!   [`put_chunk`](NodeHost::put_chunk) returns `Ok` only for a durable chunk. Anything else is
//!   unknown or an error.
//! - Every call but [`sleep`](NodeHost::sleep) has a timeout of its own.
//! - Any future may be dropped at any time. Its request may then take effect, also later.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use bytes::Bytes;
use futures::stream::BoxStream;
use vs_core::{
    bucket::Store,
    cipher::StorageKey,
    crc::Crc,
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    id::{AssetId, Epoch, JobId, NodeId, TierId},
    layout::Scheme,
    read::gather::ChunkSource,
    state::ReplicaState,
    tier::ObjectKey,
};
use vsd_core_engine::storage::ChunkTally;
use vsd_core_state::{
    meta::{
        Command, LayoutCache, TableError, View,
        table::{LeaderTerm, Rejection, Response, tiers::TierRecord},
    },
    timing::Timing,
};

use super::view::{ClusterView, FullNodeReport};

/// The kind of work that wrote a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Purpose {
    Repair,
    Drain,
    Move,
    Migrate,
}

impl Purpose {
    /// The name in metrics.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Repair => "repair",
            Self::Drain => "drain",
            Self::Move => "move",
            Self::Migrate => "migrate",
        }
    }
}

/// Work that runs in the background and has no caller to return an error to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum BackgroundWork {
    PlanRenditions,
    PlanProbes,
    PlanCaptions,
    PlanTranscripts,
    PlanScreenText,
    CheckTracks,
    Encode,
    Index,
    ReadParts,
    NodeJobs,
    Migrate,
    Tiers,
}

impl BackgroundWork {
    /// What the work does, in words that can follow "cannot".
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::PlanRenditions => "plan renditions",
            Self::PlanProbes => "look for videos to probe again",
            Self::PlanCaptions => "look for videos with closed captions",
            Self::PlanTranscripts => "look for videos without subtitles",
            Self::PlanScreenText => "look for videos whose screen text is to be read",
            Self::CheckTracks => "compare the tracks of a video with its file",
            Self::Encode => "start a rendition",
            Self::Index => "look for videos to index",
            Self::ReadParts => "read a manifest part",
            Self::NodeJobs => "check the jobs",
            Self::Migrate => "check pending migrations",
            Self::Tiers => "maintain a tier",
        }
    }

    /// Tells the host that this work has failed and will be tried again.
    pub fn report(self, host: &impl NodeHost, failure: impl Into<Failure>) {
        let failure: Failure = failure.into();
        host.on_event(RepairEvent::BackgroundWorkFailed { work: self, failure: &failure });
    }
}

/// What repair, uploads and background work report through [`NodeHost::on_event`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RepairEvent<'a> {
    /// A node has stored a chunk that it did not have.
    Copied {
        purpose: Purpose,
        asset: AssetId,
        node: NodeId,
        chunk: ChunkHash,
        bytes: u32,
    },
    TaskFailed {
        asset: AssetId,
        failure: &'a Failure,
    },
    /// A pass over all assets failed; the next one starts soon.
    PassFailed(&'a Unavailable),
    /// All replicas of the asset are where the layout of this epoch places them.
    PlacementCommitted {
        asset: AssetId,
        epoch: Epoch,
    },
    PlacementRefused {
        asset: AssetId,
        refused: &'a Rejection,
    },
    /// Chunks of the asset are lost.
    AssetDamaged(AssetId),
    /// An object in a tier is missing or changed.
    ObjectLost(ObjectKey),
    /// All chunks of the asset can be read again.
    AssetRecovered(AssetId),
    /// The metadata log refused to record that the asset is damaged, or is not any more.
    DamageRefused {
        asset: AssetId,
        refused: &'a Rejection,
    },
    JobRefused(&'a Rejection),
    /// The asset has its new redundancy scheme.
    Migrated {
        asset: AssetId,
        scheme: Scheme,
        tier: Option<TierId>,
    },
    MigrationFailed(&'a Failure),
    /// The original of the asset is derived now, and this many bytes of each copy come back.
    Shrunk {
        asset: AssetId,
        saved_bytes: u64,
    },
    /// The original of the asset stays stored, for good or until the next attempt.
    NotShrunk {
        asset: AssetId,
        why: &'a str,
        is_final: bool,
    },
    /// The search for assets to migrate failed; the next one starts soon.
    MigrationScanFailed(&'a Unavailable),
    /// The metadata log refused a step of a drain or remove job.
    NodeJobRefused {
        job: JobId,
        refused: &'a Rejection,
    },
    /// Drain and remove jobs are interrupted for a moment.
    NodeJobsFailed(&'a Unavailable),
    UploadStepRetried(&'a Failure),
    /// Background work cannot read the metadata, or cannot begin for another reason. This is
    /// reported at every attempt, so a host that logs it has to limit the rate.
    BackgroundWorkFailed {
        work: BackgroundWork,
        failure: &'a Failure,
    },
}

/// The metadata at one moment. It may be kept, and does not change.
pub trait MetaState: Send + Sync {
    fn view(&self) -> View<'_>;

    /// The index of the last log entry in it.
    ///
    /// # Errors
    /// When the tables cannot be read.
    fn applied_index(&self) -> Result<u64, TableError>;

    /// The assets that the entries after this index have changed, or a video of which they have, and
    /// perhaps some more. `None` if that is no longer known.
    ///
    /// # Errors
    /// When the tables cannot be read.
    fn changed_assets(&self, after: u64) -> Result<Option<BTreeSet<AssetId>>, TableError>;
}

/// Why a proposal or a read has no response. The proposal may still be applied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Unavailable(pub Failure);

impl From<TableError> for Unavailable {
    fn from(error: TableError) -> Self {
        Self(Failure::new(ErrorCode::Internal, error.to_string()))
    }
}

impl From<Unavailable> for Failure {
    fn from(Unavailable(failure): Unavailable) -> Self {
        failure
    }
}

/// A query to one node about chunks of one asset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChunkQuery {
    pub node: NodeId,
    pub asset: AssetId,
    /// The log index that the sender has applied. Garbage collection on the node checks it. With 0
    /// nothing may rely on the response.
    pub log_index: u64,
    /// Whether the node reads and hashes the chunks.
    pub verify_data: bool,
}

/// What a node is told with a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PutOptions {
    /// The log index up to which the sender knows that the chunk is needed. Garbage collection on
    /// the node checks it.
    pub log_index: u64,
    /// See [`Put::frees_space`](vsd_core_engine::storage::Put::frees_space).
    pub frees_space: bool,
    /// What the node checks in place of the SHA-256. Only an upload's first write has one: after
    /// any other write a source may be deleted.
    pub crc: Option<Crc>,
    /// The node that readers ask first. All others may keep the chunk out of their page cache.
    pub cached_on: Option<NodeId>,
    /// Further chunks follow at once, and may share an fsync with this one. It counts only for the sender's own copy, because the
    /// last chunk may overtake others on the network.
    pub is_more_coming: bool,
}

impl PutOptions {
    /// The terms of an ordinary chunk.
    #[must_use]
    pub fn at_index(log_index: u64) -> Self {
        Self { log_index, frees_space: false, crc: None, cached_on: None, is_more_coming: false }
    }
}

/// Why a chunk is not known to be durable on a node, with a readable message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PutError {
    /// The node is full and gets no chunks for a while.
    #[error("{0}")]
    Full(String),
    /// The node is unreachable, slow or refused. It may have the chunk.
    #[error("{0}")]
    Failed(String),
}

/// The result of a PUT on one node of a chain.
pub type ChainAnswer = (NodeId, Result<(), PutError>);

/// The answers of a chain's nodes, in any order. Any of them may be missing when it ends.
pub type ChainAnswers<'a> = BoxStream<'a, ChainAnswer>;

/// The store of a tier, and its key if it is encrypted.
#[derive(Clone, Debug)]
pub struct OpenTier {
    pub store: Arc<dyn Store>,
    pub key: Option<StorageKey>,
}

/// A node, as repair and uploads see it.
pub trait NodeHost: ChunkSource {
    type State: MetaState;

    fn node_id(&self) -> NodeId;

    /// Monotonic time, from any origin.
    fn now(&self) -> Duration;

    /// Wall clock time in milliseconds since 1970, for display only.
    fn wall_ms(&self) -> u64;

    fn sleep(&self, wait: Duration) -> impl Future<Output = ()> + Send;

    /// The pause of a loop that has found no work. It may last some seconds longer while no command
    /// comes.
    fn idle(&self, wait: Duration) -> impl Future<Output = ()> + Send {
        self.sleep(wait)
    }

    /// The durations of this node's long waits.
    fn timing(&self) -> &Timing {
        &Timing::STANDARD
    }

    /// How many chunks are best [hashed together](vs_core::hash::hash_each) on this processor.
    fn hash_lanes(&self) -> usize {
        1
    }

    /// The state of the cluster as far as this node knows.
    fn cluster_view(&self) -> Arc<ClusterView>;

    /// Whether somebody may be watching a video through any node.
    fn may_have_viewers(&self) -> bool {
        true
    }

    /// The term in which this node leads; none when it does not.
    fn leader_term(&self) -> Option<LeaderTerm>;

    /// The incarnation of the cluster.
    fn incarnation(&self) -> u64;

    /// Decoded layouts.
    fn layouts(&self) -> &LayoutCache;

    /// The metadata with everything that was acknowledged before this call.
    fn linearizable_state(&self) -> impl Future<Output = Result<Self::State, Unavailable>> + Send;

    /// The metadata that this node has applied.
    fn local_state(&self) -> Self::State;

    /// Waits until the metadata journal has every entry up to this index, if the cluster depends on
    /// one. Nothing may be deleted because of a later state (JRN-2).
    fn wait_for_journal(&self, _index: u64) -> impl Future<Output = Result<(), Failure>> + Send {
        async { Ok(()) }
    }

    /// Fails if a tier shows that this node's metadata was rolled back. It precedes every write to
    /// the tier and every delete.
    fn check_tier_history(
        &self,
        _tier: &TierRecord,
    ) -> impl Future<Output = Result<(), Failure>> + Send {
        async { Ok(()) }
    }

    /// Proposes a command to the metadata log. The response tells whether it was accepted.
    fn propose(
        &self,
        command: Command,
    ) -> impl Future<Output = Result<Response, Unavailable>> + Send;

    /// The state of each of these chunks on a node; [`ReplicaState::Unknown`] when the node does
    /// not answer.
    fn query_chunks(
        &self,
        question: ChunkQuery,
        chunks: &[ChunkHash],
    ) -> impl Future<Output = Vec<ReplicaState>> + Send;

    /// The tally of what a node stores of an asset. `None` unless it reports all of that as intact, and the caller then
    /// asks for each chunk.
    fn query_tally(&self, question: ChunkQuery) -> impl Future<Output = Option<ChunkTally>> + Send;

    /// Writes a chunk to a node; it is durable there when this returns `Ok`.
    fn put_chunk(
        &self,
        node: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
        within: Duration,
    ) -> impl Future<Output = Result<(), PutError>> + Send;

    /// Sends a chunk to the first node of a [chain](super::chain), which passes it on. It is durable
    /// on each node that answers `Ok`. The responses end after `within`.
    fn put_chain(
        &self,
        chain: Vec<NodeId>,
        asset: AssetId,
        chunk: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
        within: Duration,
    ) -> ChainAnswers<'_>;

    /// A chunk from this node's own disks, checked by its CRC-32C (INT-1); `None` if they have no
    /// intact copy.
    fn read_own_copy(
        &self,
        asset: AssetId,
        chunk: ChunkHash,
    ) -> impl Future<Output = Option<Bytes>> + Send;

    /// Sends nothing to the store. It fails if this node does not have the tier's secrets.
    fn open_tier(
        &self,
        tier: &TierRecord,
    ) -> impl Future<Output = Result<OpenTier, Failure>> + Send;

    /// Reports the nodes that have no space for what is placed on them: the
    /// [weights](crate::layout::weights) of the next layout follow.
    fn report_full_nodes(&self, found: FullNodeReport);

    /// For logs, metrics and traces. Nothing depends on it.
    fn on_event(&self, note: RepairEvent<'_>);
}
