//! Drafts of renditions: rules by example, and their commands for random histories.

use vs_core::id::{Epoch, NodeId, Version};

use super::organisation;
use crate::{
    meta::{
        Command, CommandEntry, PieceCommand, RunRequest,
        table::{LeaderTerm, Reason, SettingName, renditions::RenditionRules},
    },
    testing::{
        pieces::{PieceAct, VAAPI, X264, act, commands, lease, of_360p, put, run_request},
        tracks::{ASSET, accept, refuse, with_video},
    },
};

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
fn a_draft_is_completed_by_the_rules_that_it_began_with() {
    let mut meta = with_video();
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));

    let next = run_request(&meta.asset(ASSET), "360p", 1);
    let by_new_rules = RunRequest { rules: RenditionRules::V2, ..next.clone() };
    refuse(&mut meta, of_360p(PieceCommand::Take(by_new_rules)), Reason::PieceMismatch);
    accept(&mut meta, [of_360p(PieceCommand::Take(next))]);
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
