//! What a transfer remembers between two events.

use std::time::Duration;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::UploadId,
};
use vs_wire::v1;

use super::{
    retry::RetryBudget,
    step::{Checkpoint, Situation, Step},
};
use crate::upload::options::WaitUntil;

/// How far the sending time in the resume record may lag behind.
pub(super) const RECORD_INTERVAL: Duration = Duration::from_secs(5);

/// What a transfer is given.
#[derive(Clone, Debug)]
pub(crate) struct Setup {
    pub(crate) origin: Origin,
    /// `None` for standard input, which has no known length and cannot be read twice.
    pub(crate) file_size: Option<u64>,
    /// The hash of the file, if it is known before sending.
    pub(crate) known_hash: Option<Hash>,
    pub(crate) wait: WaitUntil,
    /// Whether it is the only file of its command.
    pub(crate) is_alone: bool,
}

/// Where the first session of a transfer comes from.
#[derive(Clone, Debug)]
pub(crate) enum Origin {
    New(UploadId),
    /// The resume record of an earlier run names it. It may have ended since.
    Record {
        upload: UploadId,
        sending_time: Duration,
    },
    /// The user has named it. Its options are unknown, so no other session can replace it.
    Named(UploadId),
}

impl Origin {
    pub(crate) fn upload(&self) -> UploadId {
        let (Self::New(upload) | Self::Record { upload, .. } | Self::Named(upload)) = self;
        *upload
    }
}

/// One upload in progress.
#[derive(Debug)]
pub(crate) struct Transfer {
    pub(super) setup: Setup,
    pub(super) state: State,
    pub(super) situation: Situation,
    /// The response to the current event.
    pub(super) steps: Vec<Step>,
    pub(super) session: SessionFacts,
    pub(super) retry_budget: RetryBudget,
    /// Whether a node has answered `Begin`. Until then only `Busy` is retried.
    pub(super) has_begun: bool,
    /// Whether the previous file was running when the current attempt started.
    pub(super) attempt_overlaps: bool,
    /// Whether the whole file was hashed because the cluster had no room for it.
    pub(super) has_hashed: bool,
    pub(super) was_stored_earlier: bool,
}

/// What the transfer knows of its current session. Starting over replaces all of it.
#[derive(Debug)]
pub(super) struct SessionFacts {
    pub(super) upload: UploadId,
    /// Whether it is from an earlier run.
    pub(super) is_resumed: bool,
    /// False only as long as it is certain that the cluster has no such session.
    pub(super) may_exist: bool,
    /// What the resume record says of it.
    pub(super) checkpoint: Option<Checkpoint>,
    pub(super) has_acknowledged_bytes: bool,
    /// How long it took to send the bytes that it has.
    pub(super) sending_time: Duration,
    /// Since when its host has not answered.
    pub(super) host_lost_at: Option<Duration>,
}

/// What a transfer waits for.
#[derive(Debug)]
pub(super) enum State {
    Beginning {
        in_advance: bool,
    },
    Hashing,
    /// Whether the video of a resumed session is still intact.
    CheckingVideo(v1::Session),
    /// Whether `Begin` was refused because the session has ended.
    CheckingRefusal(Failure),
    Connecting(v1::Session),
    Appending {
        sending: Sending,
        acknowledged_at: Duration,
    },
    CheckingInput(Sending),
    Finishing(Sending),
    Watching(v1::Session),
    AwaitingPrevious(AfterPrevious),
    Reconnecting(AfterReconnect),
    CheckingHost(Suspicion),
    /// The `Abort` of a session whose host is lost.
    LeavingHost(Suspicion),
    /// The `Abort` of a session whose transfer has failed.
    Aborting(Failure),
    Ended,
}

#[derive(Debug)]
pub(super) enum AfterPrevious {
    Attempt,
    Begin,
    Finish(Box<Sending>),
}

#[derive(Debug)]
pub(super) enum AfterReconnect {
    Attempt,
    Watch(Box<v1::Session>),
}

impl SessionFacts {
    pub(super) fn new(upload: UploadId) -> Self {
        Self {
            upload,
            is_resumed: false,
            may_exist: false,
            checkpoint: None,
            has_acknowledged_bytes: false,
            sending_time: Duration::ZERO,
            host_lost_at: None,
        }
    }
}

/// The part of an attempt from `Append` to `Finish`.
#[derive(Debug)]
pub(super) struct Sending {
    /// The session as `Begin` has returned it.
    pub(super) session: v1::Session,
    pub(super) route: Route,
}

/// Which node the bytes go to.
#[derive(Debug)]
pub(super) enum Route {
    /// The one that has answered `Begin`, which is the host.
    Direct,
    /// The host, on a connection of its own.
    Redirected,
    /// The one that has answered `Begin`, since the host's address does not answer. That may be the
    /// host under another address, so this failure counts only if the node refuses the bytes.
    Fallback(Failure),
}

/// A session whose host may be lost.
#[derive(Debug)]
pub(super) struct Suspicion {
    pub(super) session: v1::Session,
    pub(super) symptom: Symptom,
}

#[derive(Debug)]
pub(super) enum Symptom {
    /// The host cannot be reached, and the node that answers refuses the bytes.
    NoConnection(Failure),
    /// A call to the host broke. A frozen node, or a proxy in front of a dead one, still accepts
    /// connections.
    BrokenCall(Failure),
    /// The node at the host's address refuses the bytes. The address may belong to another node now.
    Refusal(Failure),
    /// A session that has all its bytes makes no progress.
    Silence,
}

pub(super) fn batch_stopped() -> Failure {
    Failure::new(ErrorCode::Partial, "the previous file failed")
}
