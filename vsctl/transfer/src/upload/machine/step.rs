//! What goes into a transfer, and what comes out.

use std::time::Duration;

use vs_core::{error::Failure, hash::Hash, id::UploadId};
use vs_wire::v1;

use crate::upload::batch_slot::PreviousFile;

/// What the caller of a transfer has to do. The steps of one answer are carried out in order. Only
/// the last of them has a result, which goes back in as the next [`Event`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Step {
    /// Write the resume record durably.
    SaveRecord(Checkpoint),
    DeleteRecord,
    /// Let the next file of the batch be sent, if it is short.
    MarkSent,
    /// Let the next file of the batch be sent, whatever its length.
    MarkAccepted,
    Show(Display),

    /// Call `Begin` on any node, and stay with the one that answers. Results in [`Event::Begun`].
    Begin {
        upload: UploadId,
        sha256: Option<Hash>,
        in_advance: bool,
    },
    /// Hash the whole file. Results in [`Event::Hashed`].
    HashFile,
    /// Results in [`Event::VideoFetched`].
    FetchVideo {
        video: String,
    },
    /// Read the state of a session once. Results in [`Event::SessionFetched`].
    FetchSession {
        upload: UploadId,
    },
    /// Results in [`Event::NodesFetched`].
    FetchNodes,
    /// Move the connection to this node. Results in [`Event::Connected`].
    ConnectToHost {
        addr: String,
    },
    /// Go back to the connection that was in use before [`Step::ConnectToHost`]. It has no result.
    DisconnectFromHost,
    /// Pause, and connect again. The current node is tried last if `prefers_others`. Results in
    /// [`Event::Reconnected`].
    Reconnect {
        pause: Duration,
        prefers_others: bool,
    },
    /// Start to send the bytes from this offset on. Results in [`Event::Appended`].
    Append {
        upload: UploadId,
        from: u64,
        in_advance: bool,
    },
    /// Wait for news of the running `Append` call. Results in [`Event::Appended`].
    AwaitAcknowledgement,
    /// Results in [`Event::PreviousEnded`].
    AwaitPreviousFile,
    /// Check that the input still has the bytes that were sent. Results in [`Event::InputChecked`].
    CheckInput,
    /// Results in [`Event::Finished`].
    Finish {
        upload: UploadId,
        content: Content,
    },
    /// Open the stream of a session's states. Results in [`Event::Watched`].
    Watch {
        upload: UploadId,
    },
    /// Wait for the next state in that stream. Results in [`Event::Watched`].
    AwaitState,
    /// Results in [`Event::Aborted`].
    Abort {
        upload: UploadId,
    },
    /// The transfer is over.
    End(Box<Result<v1::Session, Failure>>),
}

/// The result of a [`Step`].
#[derive(Debug)]
pub(crate) enum Event {
    Begun(Result<v1::BeginResponse, Failure>),
    Hashed(Result<Option<Hash>, Failure>),
    VideoFetched(Result<Option<Box<v1::Video>>, Failure>),
    SessionFetched(Result<v1::Session, Failure>),
    NodesFetched(Result<Vec<v1::NodeInfo>, Failure>),
    Connected(Result<(), Failure>),
    Reconnected,
    Appended(Result<AppendProgress, Failure>),
    PreviousEnded,
    InputChecked(Result<Content, Failure>),
    Finished(Result<v1::Session, Failure>),
    /// `None` if the stream has been silent for a while.
    Watched(Result<Option<v1::Session>, Failure>),
    Aborted(Result<(), Failure>),
}

/// The world at the moment of an [`Event`].
#[derive(Clone, Debug)]
pub(crate) struct Situation {
    /// The time since any fixed moment.
    pub(crate) now: Duration,
    pub(crate) previous: PreviousFile,
    /// The address of the node that the connection leads to.
    pub(crate) node_addr: String,
    /// A random id, in case another session is needed.
    pub(crate) unused_id: UploadId,
}

/// The part of a resume record that changes during a transfer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Checkpoint {
    pub(crate) upload: UploadId,
    /// The node that has the bytes; empty until it is known.
    pub(crate) node_addr: String,
    pub(crate) sending_time: Duration,
    /// Known once the file is uploaded.
    pub(crate) sha256: Option<Hash>,
}

/// News of an `Append` call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AppendProgress {
    Opened,
    /// More bytes are durable on the node.
    Acknowledged,
    /// All bytes are durable there.
    Complete,
}

/// What was sent, for the node to compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Content {
    pub(crate) size: u64,
    pub(crate) sha256: Option<Hash>,
}

/// Something that the user should see.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Display {
    /// Replaces the note beside the progress bar.
    Note(String),
    Progress(Box<v1::Session>),
    /// From now on, an interruption does not stop the upload.
    AllSent,
    /// Takes [`Display::AllSent`] back.
    SendingAgain,
}
