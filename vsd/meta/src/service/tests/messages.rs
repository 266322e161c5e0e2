//! Raft's messages keep their encoding, so that nodes of two releases understand each other.
//!
//! `messages.hex` has them as builds with openraft 0.9 send them.

use openraft::{
    RaftSnapshotBuilder,
    raft::{AppendEntriesRequest, VoteRequest, VoteResponse},
};
use serde::{Serialize, de::DeserializeOwned};
use vs_core::codec;

use super::*;
use crate::raft::{
    network::AppendReply,
    snapshot_transfer::{OutgoingSnapshot, PieceRefusal, PieceReply, SnapshotPiece},
    types::{TypeConfig, Vote},
};

fn recorded(name: &str) -> Vec<u8> {
    let mut lines = include_str!("messages.hex").lines().filter_map(|line| line.split_once(' '));
    let (_, bytes) = lines.find(|(found, _)| *found == name).expect("it is recorded");
    base16ct::mixed::decode_vec(bytes).expect("it is hexadecimal")
}

fn assert_keeps_encoding<T: Serialize + DeserializeOwned>(name: &str) {
    let message: T = codec::decode(&recorded(name)).expect("it is understood");
    assert_eq!(codec::encode(&message), recorded(name), "{name}");
}

#[test]
fn messages_keep_their_encoding() {
    assert_keeps_encoding::<AppendEntriesRequest<TypeConfig>>("append");
    for name in ["append-success", "append-conflict", "append-higher-vote"] {
        assert_keeps_encoding::<Result<AppendReply, ()>>(name);
    }

    assert_keeps_encoding::<Result<VoteResponse<TypeConfig>, ()>>("vote-reply");
    assert_keeps_encoding::<SnapshotPiece>("piece");
    for name in ["piece-reply", "piece-refusal"] {
        assert_keeps_encoding::<Result<PieceReply, PieceRefusal>>(name);
    }
}

#[test]
fn a_request_for_a_vote_needs_no_field_for_a_transfer() {
    let request: VoteRequest<TypeConfig> =
        codec::decode(&recorded("vote")).expect("it is understood");

    assert_eq!(request.vote, Vote::new(4, 2));
    assert_eq!(request.last_log_id.map(|id| id.index), Some(5));
}

#[tokio::test]
async fn a_piece_is_taken_only_behind_those_of_its_own_transfer() {
    let dir = tempfile::tempdir().expect("a folder");
    let meta = open(dir.path()).await;
    let mut state = meta.inner.state.clone();
    let vote = Vote::new_committed(99, 2);
    let mut begun = OutgoingSnapshot::new(vote, state.build_snapshot().await.expect("built"));
    let mut other = OutgoingSnapshot::new(vote, state.build_snapshot().await.expect("built"));
    let is_taken = async |transfer: &mut OutgoingSnapshot, offset| {
        let mut piece = transfer.piece_at(offset).await.expect("readable");
        piece.done = false;
        meta.inner.snapshot_receiver.receive(piece).await.expect("running").is_ok()
    };

    assert!(!is_taken(&mut begun, 10).await, "its first piece is missing");
    assert!(is_taken(&mut begun, 0).await);
    assert!(!is_taken(&mut other, 10).await, "it belongs to another transfer");
    assert!(is_taken(&mut begun, 10).await);
}
