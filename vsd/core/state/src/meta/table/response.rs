//! The response to a command. It is stored with client sessions.

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, DirId, Epoch, JobId, NodeId, UploadId, Version, VideoId},
    layout::Scheme,
};

use super::{
    jobs::JobState,
    rejection::{Reason, Rejection},
};

/// The response to a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// Applied; also the response to log entries without a command.
    Done,
    #[serde(rename = "Refused")]
    Rejected(Rejection),
    /// The client's session is not open: whether an earlier command was applied is unknown.
    SessionExpired,
    /// Bootstrapped, joined or updated. `dirs` in the order they were named.
    Node { node: NodeId, dirs: Vec<DirId> },
    /// Cluster time after the tick, in milliseconds.
    Ticked { now_ms: u64 },
    /// The session is open, and this was its last command.
    Client { seq: u64 },
    /// The upload is open for writing by `node` under `ballot`.
    Opened {
        upload: UploadId,
        video: VideoId,
        asset: AssetId,
        version: Version,
        since: Epoch,
        scheme: Scheme,
        node: NodeId,
        ballot: Ballot,
        lease_ms: u64,
    },
    /// The library already has this content: the upload has ended.
    Duplicate { video: VideoId, asset: AssetId, restored: bool },
    /// The upload has ended and nothing of it is stored. Unlike a rejection, this answers a change.
    UploadFailed(Rejection),
    /// The part is stored under this name.
    Part { hash: Hash },
    /// The asset is live and shown by `video`.
    Listed { video: VideoId, asset: AssetId },
    /// The video as it is now.
    Video { video: VideoId, revision: u64, changed: bool },
    /// A setting as it is now.
    Setting { value: u64 },
    /// This version of the asset is pending, to be written under `ballot` by this scheme and this
    /// epoch.
    Pending { asset: AssetId, version: Version, ballot: Ballot, scheme: Scheme, epoch: Epoch },
    /// The job as it is now.
    Job { id: JobId, state: JobState },
    /// The number of the last message that was posted beside the video.
    Chat { last_number: u64 },
    /// The response to each command of a batch.
    Batch(Vec<Response>),
    /// The entry at this index is the mark.
    Marked { index: u64 },
    /// Housekeeping handled this many records; more may be due.
    Housekept { records: u32, more: bool },
    /// The edit was decided on records that have changed since. Nothing is changed, and the client's
    /// session does not remember this answer.
    Outdated,
}

impl Response {
    /// The response of an accepted command.
    ///
    /// # Errors
    /// When the command was rejected, or its upload has failed.
    pub fn into_result(self) -> Result<Self, Rejection> {
        match self {
            Self::Rejected(rejection) | Self::UploadFailed(rejection) => Err(rejection),
            Self::SessionExpired => Err(Reason::SessionExpired.into()),
            accepted => Ok(accepted),
        }
    }
}
