//! A video whose renditions are made piece by piece, and the commands that store the pieces.

use vs_core::{
    hash::Hash,
    id::NodeId,
    manifest::{ChunkRef, Segment},
};

use super::{
    machine::TestMeta,
    tracks::{ASSET, accept, remove, with_video},
};
use crate::meta::{
    Command, PieceChunks, PieceCommand, RunRequest, StoredPiece, View,
    draft_end::DraftEnd,
    table::{
        AssetRecord,
        renditions::{EncoderId, EncoderKind, LeaseId, RenditionKey},
    },
};

pub const PIECES: u32 = 3;

pub const X264: EncoderId = EncoderId { kind: EncoderKind::X264, fingerprint: 1 };

pub const VAAPI: EncoderId = EncoderId { kind: EncoderKind::Vaapi, fingerprint: 2 };

#[derive(Clone, Copy, Debug)]
pub enum PieceAct {
    Want(u32),
    Take(u32),
    Put(u32),
    TakeAndPut(u32),
    ChangeEncoder,
    Fail,
    Lose,
}

pub fn commands(view: View<'_>, asset: &AssetRecord, name: &str, act: PieceAct) -> Vec<Command> {
    let take = |piece| PieceCommand::Take(run_request(asset, name, piece));
    let put = |piece| PieceCommand::Put(stored_piece(view, asset, name, piece));
    let all = match act {
        PieceAct::Want(piece) => vec![PieceCommand::Want { piece }],
        PieceAct::Take(piece) => vec![take(piece)],
        PieceAct::Put(piece) => vec![put(piece)],
        PieceAct::TakeAndPut(piece) => {
            vec![take(piece), put(piece), PieceCommand::Release { lease: lease(piece) }]
        }
        PieceAct::ChangeEncoder => vec![PieceCommand::ChangeEncoder { from: VAAPI, to: X264 }],
        PieceAct::Fail => vec![PieceCommand::Fail { why: "no".to_owned() }],
        PieceAct::Lose => vec![PieceCommand::Lost { generation: 0 }],
    };

    let key = RenditionKey { asset: asset.id, name: name.to_owned() };
    all.into_iter().map(|command| Command::piece(&key, command)).collect()
}

pub fn lease(piece: u32) -> LeaseId {
    LeaseId { node: NodeId(1), serial: piece.into() }
}

pub fn run_request(asset: &AssetRecord, name: &str, piece: u32) -> RunRequest {
    RunRequest {
        rules: asset.rendition(name).rules,
        lease: lease(piece),
        pieces: piece..piece + 1,
        source: asset.source_of(name).map_or(Hash::of(&[]), |source| source.sha256),
        total: PIECES,
        encoder: asset.rendition(name).encoder.or(Some(VAAPI)),
        job: None,
        replaces: Vec::new(),
    }
}

pub fn chunk_of(piece: u32) -> ChunkRef {
    ChunkRef { hash: Hash::of(&piece.to_be_bytes()), bytes: 4 }
}

fn stored_piece(view: View<'_>, asset: &AssetRecord, name: &str, piece: u32) -> Box<StoredPiece> {
    let DraftEnd { mut hash, place, .. } =
        DraftEnd::of(&view, asset, name, asset.scheme).expect("readable");
    let hash_before = hash.hash();
    hash.update(&piece.to_be_bytes());

    let segment = Segment { start_us: piece.into(), duration_us: 1, chunks: vec![chunk_of(piece)] };
    let chunks = PieceChunks { place, segment, parity: Vec::new(), misplaced: Vec::new() };
    Box::new(StoredPiece {
        lease: lease(piece),
        piece,
        init: "init".into(),
        chunks,
        hash_before,
        hash,
        pixels_per_s: None,
    })
}

pub fn of_360p(command: PieceCommand) -> Command {
    Command::piece(&RenditionKey { asset: ASSET, name: "360p".to_owned() }, command)
}

pub fn put(meta: &TestMeta, piece: u32) -> Command {
    of_360p(PieceCommand::Put(stored_piece(meta.view(), &meta.asset(ASSET), "360p", piece)))
}

#[track_caller]
pub fn act(meta: &mut TestMeta, name: &str, act: PieceAct) {
    let all = commands(meta.view(), &meta.asset(ASSET), name, act);
    accept(meta, all);
}

/// A library whose worker n1 has shown this speed.
pub fn with_speed(pixels_per_s: u64) -> TestMeta {
    let mut meta = with_video();
    act(&mut meta, "360p", PieceAct::Take(0));

    let mut piece = stored_piece(meta.view(), &meta.asset(ASSET), "360p", 0);
    piece.pixels_per_s = Some(pixels_per_s);
    accept(&mut meta, [of_360p(PieceCommand::Put(piece)), remove("360p")]);
    meta
}
