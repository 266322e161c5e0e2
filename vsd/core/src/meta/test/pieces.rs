//! Drafts of renditions: rules by example, and their commands for random histories.

use proptest::prelude::*;
use vs_core::manifest::{ChunkRef, Segment};

use super::{
    tracks::{ASSET, JOB, accept, control, job_state, needed, refuse, remove, request, with_video},
    *,
};
use crate::{
    gc::needed::NeededChunks,
    meta::{
        PieceChunks, PieceCommand, RunRequest, StoredPiece,
        draft_end::DraftEnd,
        table::{
            JobState, LeaderTerm, Reason, SettingName,
            renditions::{ACTIVE_MS, EncoderId, EncoderKind, LeaseId, QUICK_KEEP_MS, RenditionKey},
        },
    },
};

const PIECES: u32 = 3;
const X264: EncoderId = EncoderId { kind: EncoderKind::X264, fingerprint: 1 };
const VAAPI: EncoderId = EncoderId { kind: EncoderKind::Vaapi, fingerprint: 2 };

#[derive(Clone, Copy, Debug)]
pub(crate) enum PieceAct {
    Want(u32),
    Take(u32),
    Put(u32),
    TakeAndPut(u32),
    ChangeEncoder,
    Fail,
    Lose,
}

pub(crate) fn piece_act() -> impl Strategy<Value = PieceAct> {
    prop_oneof![
        1 => (0..PIECES).prop_map(PieceAct::Want),
        3 => (0..PIECES).prop_map(PieceAct::Take),
        3 => (0..PIECES).prop_map(PieceAct::Put),
        12 => (0..PIECES).prop_map(PieceAct::TakeAndPut),
        1 => prop::sample::select(vec![PieceAct::ChangeEncoder, PieceAct::Fail, PieceAct::Lose]),
    ]
}

pub(crate) fn commands(
    view: View<'_>,
    asset: &AssetRecord,
    name: &str,
    act: PieceAct,
) -> Vec<Command> {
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
    let is_known = view.upgrade().expect("readable").has_pieces();
    all.into_iter().filter(|_| is_known).map(|command| Command::piece(&key, command)).collect()
}

fn lease(piece: u32) -> LeaseId {
    LeaseId { node: NodeId(1), serial: piece.into() }
}

fn run_request(asset: &AssetRecord, name: &str, piece: u32) -> RunRequest {
    RunRequest {
        lease: lease(piece),
        pieces: piece..piece + 1,
        source: asset.source_of(name).map_or(Hash::of(&[]), |source| source.sha256),
        total: PIECES,
        encoder: asset.rendition(name).encoder.or(Some(VAAPI)),
        job: None,
        replaces: Vec::new(),
    }
}

fn chunk_of(piece: u32) -> ChunkRef {
    ChunkRef { hash: Hash::of(&piece.to_be_bytes()), bytes: 4 }
}

fn stored_piece(view: View<'_>, asset: &AssetRecord, name: &str, piece: u32) -> Box<StoredPiece> {
    let DraftEnd { mut hash, place, .. } = DraftEnd::of(&view, asset, name).expect("readable");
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

fn of_360p(command: PieceCommand) -> Command {
    Command::piece(&RenditionKey { asset: ASSET, name: "360p".to_owned() }, command)
}

fn put(meta: &TestMeta, piece: u32) -> Command {
    of_360p(PieceCommand::Put(stored_piece(meta.view(), &meta.asset(ASSET), "360p", piece)))
}

#[track_caller]
fn act(meta: &mut TestMeta, name: &str, act: PieceAct) {
    let all = commands(meta.view(), &meta.asset(ASSET), name, act);
    accept(meta, all);
}

fn is_kept(meta: &TestMeta, piece: u32) -> bool {
    match needed(meta, 1) {
        NeededChunks::Only(chunks) => chunks.contains(&chunk_of(piece).hash),
        other => other == NeededChunks::All,
    }
}

/// A library whose worker n1 has shown this speed.
pub(crate) fn with_speed(pixels_per_s: u64) -> TestMeta {
    let mut meta = with_video();
    act(&mut meta, "360p", PieceAct::Take(0));

    let mut piece = stored_piece(meta.view(), &meta.asset(ASSET), "360p", 0);
    piece.pixels_per_s = Some(pixels_per_s);
    accept(&mut meta, [of_360p(PieceCommand::Put(piece)), remove("360p")]);
    meta
}

/// One of each command of version 14.
pub(super) fn entries() -> Vec<CommandEntry> {
    let meta = with_video();
    let acts = [
        PieceAct::Want(1),
        PieceAct::TakeAndPut(1),
        PieceAct::ChangeEncoder,
        PieceAct::Fail,
        PieceAct::Lose,
    ];

    let mut all = acts.map(|act| commands(meta.view(), &meta.asset(ASSET), "360p", act)).concat();
    all.extend([
        of_360p(PieceCommand::Withdraw { piece: 1 }),
        of_360p(PieceCommand::Renew { lease: lease(1) }),
        Command::WorkerSet { node: NodeId(1), encoders: vec![VAAPI, X264] },
        Command::SettingReset { name: SettingName::RenditionsBackground },
        Command::SettingSet { name: SettingName::RedundancyCopies, value: 2 },
        placed(1),
    ]);
    all.extend(organisation::commands());
    all.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

fn placed(pieces_added: u64) -> Command {
    let term = LeaderTerm::new(0, NodeId(0));
    Command::AssetPlaced { asset: ASSET, version: Version(1), epoch: Epoch(3), term, pieces_added }
}

#[test]
fn a_piece_is_committed_only_while_garbage_collection_has_to_keep_it() {
    let mut meta = with_video();
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));
    act(&mut meta, "360p", PieceAct::Take(1));
    assert!(is_kept(&meta, 1));

    let late = put(&meta, 1);
    meta.advance_ms(SettingName::UploadLease.default_value() + 1);
    meta.housekeep(1);
    assert!(is_kept(&meta, 0) && !is_kept(&meta, 1));
    refuse(&mut meta, late, Reason::LeaseEnded);
}

#[test]
fn a_move_and_a_piece_never_miss_each_other() {
    let mut meta = with_video();
    meta.set_layout(&[5, 4, 3, 2, 1]);
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));
    refuse(&mut meta, placed(0), Reason::DraftChanged);

    act(&mut meta, "360p", PieceAct::Take(1));
    let by_old_layout = put(&meta, 1);
    accept(&mut meta, [placed(1)]);
    refuse(&mut meta, by_old_layout, Reason::DraftChanged);
    act(&mut meta, "360p", PieceAct::Put(1));
}

#[test]
fn a_generation_has_each_piece_once_and_from_one_encoder() {
    let mut meta = with_video();
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));

    let again = run_request(&meta.asset(ASSET), "360p", 0);
    let by_x264 = RunRequest { encoder: Some(X264), pieces: 1..2, ..again.clone() };
    refuse(&mut meta, of_360p(PieceCommand::Take(again)), Reason::PiecesTaken);
    refuse(&mut meta, of_360p(PieceCommand::Take(by_x264)), Reason::PieceMismatch);

    act(&mut meta, "360p", PieceAct::ChangeEncoder);
    assert_eq!(meta.asset(ASSET).rendition("360p").generation, 1);
    assert!(!is_kept(&meta, 0));
}

#[test]
fn pieces_stay_through_a_pause_and_go_with_their_job_or_their_viewer() {
    let mut meta = with_video();
    accept(&mut meta, [request(ASSET, &["360p"], true)]);
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));
    act(&mut meta, "360p-quick", PieceAct::TakeAndPut(1));
    assert_eq!(job_state(&meta), JobState::Running);

    meta.advance_ms(ACTIVE_MS + 1);
    meta.housekeep(1);
    assert_eq!(job_state(&meta), JobState::Waiting);

    accept(&mut meta, [control(JobAction::Pause)]);
    let for_job = RunRequest { job: Some(JOB), ..run_request(&meta.asset(ASSET), "360p", 2) };
    refuse(&mut meta, of_360p(PieceCommand::Take(for_job)), Reason::JobNotWaiting { job: JOB });
    assert!(is_kept(&meta, 0) && is_kept(&meta, 1));

    accept(&mut meta, [control(JobAction::Cancel)]);
    meta.advance_ms(QUICK_KEEP_MS);
    meta.housekeep(1);
    assert!(!is_kept(&meta, 0) && !is_kept(&meta, 1));
}

#[test]
fn a_draft_outlives_damage_of_its_video_and_goes_only_with_a_loss_of_its_own() {
    let mut meta = with_video();
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));
    let term = LeaderTerm::new(0, NodeId(0));
    accept(
        &mut meta,
        [Command::AssetDamaged { asset: ASSET, version: Version(1), damaged: true, term }],
    );
    assert!(meta.asset(ASSET).rendition("360p").has_draft());

    act(&mut meta, "360p", PieceAct::Lose);
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));
    act(&mut meta, "360p", PieceAct::Lose);
    assert!(
        meta.asset(ASSET).rendition("360p").has_draft(),
        "that loss was of the generation before"
    );
}
