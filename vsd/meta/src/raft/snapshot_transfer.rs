//! Splits a snapshot into pieces for a follower, and joins them there.
//!
//! Invariants:
//! - A file holds the pieces of one transfer, since two snapshots of one state can differ in bytes.
//! - No piece is written while a snapshot is being installed from that file.
//! - Raft gets only a snapshot that was checked, because it stops when an install fails.
//! - The messages have the names and shapes that openraft 0.9 gave them, for rolling upgrades.

use std::{io::SeekFrom, sync::Arc};

use openraft::rt::WatchReceiver;
use serde::{Deserialize, Serialize};
use tokio::{
    fs::File,
    io::{self, AsyncReadExt, AsyncSeekExt, AsyncWriteExt},
    sync::Mutex,
};
use vs_core::error::{ErrorCode, Failure};

use super::{
    snapshot_check::is_damage,
    state::{Raft, StateStore},
    types::{LogId, Membership, MetaError, Snapshot, SnapshotMeta, Vote},
};

/// How much of a snapshot is sent at once.
const PIECE_BYTES: u64 = 256 << 10;

/// One part of a snapshot, as it is sent to a follower.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct SnapshotPiece {
    pub(crate) vote: Vote,
    meta: TransferMeta,
    pub(crate) offset: u64,
    #[serde(with = "serde_bytes")]
    pub(crate) data: Vec<u8>,
    pub(crate) done: bool,
}

impl SnapshotPiece {
    /// The last entry of the snapshot.
    pub(crate) fn last_log_id(&self) -> Option<LogId> {
        self.meta.last_log_id
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct TransferMeta {
    last_log_id: Option<LogId>,
    last_membership: Membership,
    #[serde(rename = "snapshot_id")]
    transfer_id: String,
}

/// A follower's response to a piece. A vote above the leader's ends the transfer.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct PieceReply {
    pub(crate) vote: Vote,
}

/// The follower does not have the earlier pieces, so the transfer has to begin again.
///
/// This type and the next two mirror the nested error of openraft 0.9, which older leaders decode.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum PieceRefusal {
    #[serde(rename = "APIError")]
    Refused(RefusalReason),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum RefusalReason {
    SnapshotMismatch { expect: PiecePosition, got: PiecePosition },
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct PiecePosition {
    id: String,
    offset: u64,
}

/// A snapshot that the leader is sending.
pub(crate) struct OutgoingSnapshot {
    vote: Vote,
    meta: TransferMeta,
    file: File,
}

impl OutgoingSnapshot {
    pub(crate) fn new(vote: Vote, snapshot: Snapshot) -> Self {
        let SnapshotMeta { last_log_id, last_membership } = snapshot.meta;
        let transfer_id = format!("{:016x}", rand::random::<u64>());
        let meta = TransferMeta { last_log_id, last_membership, transfer_id };
        Self { vote, meta, file: snapshot.snapshot }
    }

    pub(crate) async fn piece_at(&mut self, offset: u64) -> io::Result<SnapshotPiece> {
        let mut data = Vec::new();
        self.file.seek(SeekFrom::Start(offset)).await?;
        (&mut self.file).take(PIECE_BYTES).read_to_end(&mut data).await?;

        let done = offset + data.len() as u64 >= self.file.metadata().await?.len();
        Ok(SnapshotPiece { vote: self.vote, meta: self.meta.clone(), offset, data, done })
    }
}

/// Receives snapshots from the leader. Clones share the transfer that is under way.
#[derive(Clone)]
pub(crate) struct SnapshotReceiver {
    raft: Raft,
    state: StateStore,
    incoming: Arc<Mutex<Option<IncomingSnapshot>>>,
}

struct IncomingSnapshot {
    transfer_id: String,
    file: File,
}

impl SnapshotReceiver {
    pub(crate) fn new(raft: Raft, state: StateStore) -> Self {
        Self { raft, state, incoming: Arc::default() }
    }

    /// Stores a piece, and installs the snapshot after the last one.
    pub(crate) async fn receive(
        &self,
        piece: SnapshotPiece,
    ) -> Result<Result<PieceReply, PieceRefusal>, Failure> {
        // A task of its own holds the lock until an install ends, even if the leader stops waiting.
        let received = tokio::spawn(self.clone().receive_locked(piece));
        received.await.map_err(MetaError::stopped)?
    }

    async fn receive_locked(
        self,
        piece: SnapshotPiece,
    ) -> Result<Result<PieceReply, PieceRefusal>, Failure> {
        let SnapshotPiece { vote, meta, offset, data, done } = piece;
        let TransferMeta { last_log_id, last_membership, transfer_id } = meta;
        let mut incoming = self.incoming.lock().await;

        // A deposed leader must not interrupt the transfer of its successor.
        let own_vote = self.raft.metrics().borrow_watched().vote;
        if own_vote > vote {
            return Ok(Ok(PieceReply { vote: own_vote }));
        }

        let current = match incoming.as_mut() {
            Some(current) if current.transfer_id == transfer_id => current,
            _ if offset > 0 => return Ok(Err(PieceRefusal::begin_again(transfer_id, offset))),
            _ => {
                *incoming = None;
                let file = self.state.begin_receiving_snapshot().map_err(MetaError::stopped)?;
                incoming.insert(IncomingSnapshot { transfer_id, file })
            }
        };

        // The transfer stays open if the write fails, so the leader can retry this piece.
        write_at(&mut current.file, offset, &data).await.map_err(MetaError::stopped)?;
        let complete = if done { incoming.take() } else { None };
        let Some(complete) = complete else { return Ok(Ok(PieceReply { vote: own_vote })) };

        let meta = SnapshotMeta { last_log_id, last_membership };

        // Raft ignores a snapshot that is installed already. A leader that gave up waiting for a slow install sends one.
        let mut file = complete.file;
        if self.state.applied().map_err(MetaError::stopped)? < last_log_id {
            file = self.state.check_received(file, &meta).await.map_err(refusal_of_snapshot)?;
        }

        let snapshot = Snapshot { meta, snapshot: file };
        let installed = self.raft.install_full_snapshot(vote, snapshot).await;
        let response = installed.map_err(MetaError::stopped)?;
        Ok(Ok(PieceReply { vote: response.vote }))
    }
}

/// The code `Integrity` makes the leader check its own file.
fn refusal_of_snapshot(error: io::Error) -> Failure {
    tracing::warn!(%error, "refusing the leader's snapshot; the leader will send another");
    let code = if is_damage(&error) { ErrorCode::Integrity } else { ErrorCode::DataDir };
    Failure::new(code, "the snapshot was refused").because(error)
}

impl PieceRefusal {
    fn begin_again(id: String, offset: u64) -> Self {
        let expect = PiecePosition { id: id.clone(), offset: 0 };
        Self::Refused(RefusalReason::SnapshotMismatch { expect, got: PiecePosition { id, offset } })
    }
}

async fn write_at(file: &mut File, offset: u64, data: &[u8]) -> io::Result<()> {
    file.seek(SeekFrom::Start(offset)).await?;
    file.write_all(data).await?;
    file.flush().await
}
