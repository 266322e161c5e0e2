//! Records what the writers of uploads propose, and stalls them if a lab has asked for that.

use vs_core::{error::ErrorCode, id::Ballot};
use vs_wire::{StepKind, v1::Step};
use vsd_base::{steps, writer_stall};
use vsd_core_state::meta::{Command, table::Response};

/// A command of ChunkPaxos that a lab shows.
#[derive(Clone, Copy, Debug)]
pub(super) enum WriterCommand {
    TakeBallot,
    RenewLease(Ballot),
    CommitOriginal(Ballot),
    CommitTracks(Ballot),
}

impl WriterCommand {
    pub(super) fn of(command: &Command) -> Option<Self> {
        match command {
            Command::UploadTakeOver { .. } => Some(Self::TakeBallot),
            Command::LeaseRenew { ballot, .. } => Some(Self::RenewLease(*ballot)),
            Command::OriginalStored { ballot, .. } => Some(Self::CommitOriginal(*ballot)),
            Command::Commit { ballot, .. } => Some(Self::CommitTracks(*ballot)),
            Command::Batch { entries } => Self::of(&entries.last()?.command),
            _ => None,
        }
    }

    /// Holds a last commit or a renewal back for as long as writers are stalled.
    pub(super) async fn wait_while_stalled(self) {
        if !writer_stall::is_active() {
            return;
        }
        match self {
            Self::TakeBallot | Self::CommitOriginal(_) => return,
            Self::CommitTracks(ballot) => record(StepKind::Stalled, ballot, ""),
            Self::RenewLease(_) => {}
        }
        writer_stall::ended().await;
    }

    /// Records how the log has answered the command.
    pub(super) fn record_response(self, response: &Response) {
        if let Response::Batch(responses) = response
            && let Some(last) = responses.last()
        {
            return self.record_response(last);
        }

        let (ballot, subject) = match (self, response) {
            (Self::TakeBallot, Response::Opened { ballot, .. }) => {
                return record_granted(*ballot);
            }
            (Self::TakeBallot, _) => return,
            (Self::RenewLease(ballot), _) => (ballot, "lease"),
            (Self::CommitOriginal(ballot), _) => (ballot, "original"),
            (Self::CommitTracks(ballot), _) => (ballot, "tracks"),
        };

        match response {
            Response::Rejected(rejection) if rejection.code == ErrorCode::Fenced => {
                record(StepKind::Fenced, ballot, &format!("{subject}: {rejection}"));
            }
            Response::Rejected(_) => {}
            _ if matches!(self, Self::RenewLease(_)) => {}
            _ => record(StepKind::Committed, ballot, subject),
        }
    }
}

/// Records that this node begins to write under a ballot.
pub fn record_granted(ballot: Ballot) {
    record(StepKind::Granted, ballot, "");
}

fn record(kind: StepKind, ballot: Ballot, detail: &str) {
    steps::record(kind.as_str(), || Step {
        ballot: ballot.0,
        detail: detail.to_owned(),
        ..Step::default()
    });
}
