//! Messages between nodes and clients.

use std::sync::Arc;

use bytes::Bytes;
use futures::channel::mpsc;
use vs_core::{
    error::Failure,
    hash::ChunkHash,
    id::{AssetId, Ballot, NodeId, UploadId, Version, VideoId},
    layout::Layout,
    manifest::ManifestHead,
    state::ReplicaState,
};
use vsd_core_cluster::cluster::{
    ClusterNode, ClusterView, PutOptions, Unavailable, io::ChainAnswer,
};
use vsd_core_engine::storage::ChunkTally;
use vsd_core_media::upload::state::UploadState;
use vsd_core_state::meta::{
    Command, UploadBegin,
    table::{ClientId, LeaderTerm, Response, UploadRecord},
};

use crate::reader::Consistency;

#[derive(Clone, Debug)]
pub enum Request {
    /// The leader's heartbeat: the commit index and the state of the cluster.
    Heartbeat {
        term: LeaderTerm,
        commit: u64,
        cluster: Arc<ClusterView>,
    },
    Propose {
        client: Option<(ClientId, u64)>,
        command: Command,
    },
    ReadIndex,

    /// Chunk requests. `to` is the expected node, since another one may have replaced it.
    Put {
        to: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
        bytes: Bytes,
        terms: PutOptions,
    },
    /// A PUT that is to be passed on to the `next` nodes. Its responses come back one by one.
    Chain {
        to: NodeId,
        next: Vec<NodeId>,
        sent: SentChunk,
        answers: AnswerPath,
    },
    Get {
        to: NodeId,
        asset: AssetId,
        chunk: ChunkHash,
    },
    Check {
        to: NodeId,
        asset: AssetId,
        chunks: Vec<ChunkHash>,
        index: u64,
        deep: bool,
    },
    Ping,

    /// Client requests.
    Begin(Box<UploadBegin>),
    Append {
        upload: UploadId,
        file: Bytes,
    },
    Finish {
        upload: UploadId,
    },
    Upload {
        upload: UploadId,
    },
    Order {
        client: Option<(ClientId, u64)>,
        command: Command,
    },
    VideoInfo {
        video: VideoId,
        consistency: Consistency,
    },
    Part {
        asset: AssetId,
        version: Version,
        ballot: Ballot,
        track: String,
        no: u32,
    },
    Tally {
        to: NodeId,
        asset: AssetId,
        index: u64,
    },
}

#[derive(Clone, Debug)]
pub enum Reply {
    /// The highest known term, and the node's state.
    Heartbeat {
        term: LeaderTerm,
        applied: u64,
        own: ClusterNode,
    },
    Proposed(Result<Response, NotProposed>),
    Index(Option<u64>),
    Put(Result<(), Refused>),
    /// All responses of a chain are sent.
    ChainEnded,
    Got(Result<Bytes, Refused>),
    Held(Vec<ReplicaState>),
    /// The request reached a different node than the sender expected.
    Misdirected,
    Pong,

    Ordered(Result<Response, Unavailable>),
    Appended(Result<(), Failure>),
    Upload(Result<Option<Box<UploadStatus>>, Unavailable>),
    VideoInfo(Result<Option<Box<VideoInfo>>, Unavailable>),
    Part(Option<Vec<u8>>),
    Tally(Option<ChunkTally>),
}

/// A chunk on its way through a chain.
#[derive(Clone, Debug)]
pub struct SentChunk {
    pub asset: AssetId,
    pub chunk: ChunkHash,
    pub bytes: Bytes,
    pub terms: PutOptions,
}

/// The open response of a chain, and the machine that reads it.
#[derive(Clone, Debug)]
pub struct AnswerPath {
    pub reader: usize,
    pub sender: mpsc::UnboundedSender<ChainAnswer>,
}

/// What a node answers to a client that watches an upload.
#[derive(Clone, Debug)]
pub struct UploadStatus {
    pub record: UploadRecord,
    pub state: UploadState,
}

/// Why a leader did not commit a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotProposed {
    NotLeader,
    /// The outcome is unknown: the command may still be committed.
    Unknown,
}

/// Why a node does not store or return a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refused {
    Full,
    Absent,
    Corrupt,
    Failed,
}

/// Metadata for reading a video.
#[derive(Clone, Debug)]
pub struct VideoInfo {
    pub video: VideoId,
    pub head: ManifestHead,
    pub layouts: Vec<Layout>,
    pub nodes: Vec<NodeId>,
    pub away: Vec<NodeId>,
}
