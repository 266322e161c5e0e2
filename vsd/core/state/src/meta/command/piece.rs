//! The commands that make a rendition piece by piece.

use std::ops::Range;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{Epoch, JobId},
    layout::Scheme,
    manifest::{MisplacedReplica, Segment, StripeParity},
    running_hash::RunningHash,
};

use crate::meta::table::renditions::{EncoderId, LeaseId, RenditionRules};

/// A change of one unfinished rendition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PieceCommand {
    /// A viewer has asked for this piece.
    Want {
        piece: u32,
    },
    /// The viewer has stopped waiting for it.
    Withdraw {
        piece: u32,
    },
    Take(RunRequest),
    Renew {
        lease: LeaseId,
    },
    Put(Box<StoredPiece>),
    Release {
        lease: LeaseId,
    },
    /// Begins again with another encoder, unless it has left `from` already.
    ChangeEncoder {
        from: EncoderId,
        to: EncoderId,
    },
    /// Fails the jobs of a rendition that cannot be made. The stored pieces stay for a retry.
    Fail {
        why: String,
    },
    /// A chunk of this generation cannot be rebuilt, so its draft is given up.
    Lost {
        generation: u32,
    },
}

/// A worker asks for a lease on consecutive pieces that nobody has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunRequest {
    pub lease: LeaseId,
    pub pieces: Range<u32>,
    /// The SHA-256 of the track that the pieces were planned from, and how many there are.
    pub source: Hash,
    pub total: u32,
    pub encoder: Option<EncoderId>,
    /// `None` if the pieces are for a viewer.
    pub job: Option<JobId>,
    /// Leases that end, because their node is gone or would come too late.
    pub replaces: Vec<LeaseId>,
    #[serde(default, skip_serializing_if = "RenditionRules::is_v1")]
    pub rules: RenditionRules,
}

/// The next piece of a lease, whose chunks are on a quorum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredPiece {
    pub lease: LeaseId,
    pub piece: u32,
    pub init: Bytes,
    pub chunks: PieceChunks,
    /// The hash of the draft's track before this piece, which detects that another piece was committed first.
    pub hash_before: Hash,
    /// The running hash of the draft's track including this piece.
    pub hash: RunningHash,
    /// The worker's speed, if this piece has shown it.
    pub pixels_per_s: Option<u64>,
}

/// The chunks of a piece, and what has placed them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PieceChunks {
    pub place: DraftPlace,
    pub segment: Segment,
    pub parity: Vec<StripeParity>,
    pub misplaced: Vec<MisplacedReplica>,
}

/// All that decides on which nodes the chunks of the next piece belong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftPlace {
    pub scheme: Scheme,
    pub epoch: Epoch,
    pub track: String,
    /// The number of the piece's first stripe, or 0 without erasure coding.
    pub first_stripe: u64,
}
