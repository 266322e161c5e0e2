//! What garbage collection keeps of the pieces of a rendition.

use proptest::prelude::*;
use vs_core::id::NodeId;
use vsd_core_state::{
    meta::{
        Command, JobAction, PieceCommand, RunRequest,
        table::{
            JobState, Reason, SettingName,
            renditions::{ACTIVE_MS, QUICK_KEEP_MS},
        },
    },
    testing::{
        TestMeta,
        pieces::{PIECES, PieceAct, X264, act, chunk_of, of_360p, put, run_request},
        tracks::{ASSET, JOB, accept, add, control, job_state, refuse, request, with_video},
    },
};

use super::tracks::needed;
use crate::gc::needed::NeededChunks;

pub(crate) fn piece_act() -> impl Strategy<Value = PieceAct> {
    prop_oneof![
        1 => (0..PIECES).prop_map(PieceAct::Want),
        3 => (0..PIECES).prop_map(PieceAct::Take),
        3 => (0..PIECES).prop_map(PieceAct::Put),
        12 => (0..PIECES).prop_map(PieceAct::TakeAndPut),
        1 => prop::sample::select(vec![PieceAct::ChangeEncoder, PieceAct::Fail, PieceAct::Lose]),
    ]
}

fn is_kept(meta: &TestMeta, piece: u32) -> bool {
    match needed(meta, 1) {
        NeededChunks::Only(chunks) => chunks.contains(&chunk_of(piece).hash),
        other => other == NeededChunks::All,
    }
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
fn a_job_ends_when_another_writer_commits_its_whole_rendition() {
    let mut meta = with_video();
    accept(&mut meta, [request(ASSET, &["360p"], true)]);
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));
    assert_eq!(job_state(&meta), JobState::Running);

    accept(&mut meta, [Command::TrackBegin { asset: ASSET, node: NodeId(1), job: None }]);
    add(&mut meta, "360p", 9);
    assert_eq!(job_state(&meta), JobState::Done);
}
