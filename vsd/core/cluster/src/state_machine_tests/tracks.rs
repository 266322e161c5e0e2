//! What garbage collection keeps, and what repair moves, while tracks are added and removed.

use proptest::prelude::*;
use vs_core::{
    hash::Hash,
    id::{Epoch, NodeId, Version},
    manifest::ORIGINAL_TRACK,
    state::NodeState,
};
use vsd_core_state::{
    meta::{
        Command,
        table::{
            JobState, Reason, Response, SettingName,
            parts::{IndexPages, Parts},
        },
    },
    testing::{
        TestMeta, desired_layout,
        invariant::all,
        track_acts::TrackAct,
        tracks::{
            ASSET, accept, add, encoding, job_state, placed, refuse, remove, renew, request, take,
            with_video, write,
        },
        video_id,
    },
};

use super::pieces;
use crate::{
    gc::needed::{NeededChunks, NodeRetention},
    repair::plan::target_layout,
};

pub(crate) fn track_act() -> impl Strategy<Value = TrackAct> {
    let name = || prop::sample::select(vec!["360p", "360p", "720p", "720p", "v0", ORIGINAL_TRACK]);
    let behind = || prop_oneof![6 => Just(0u64), 1 => Just(1)];
    prop_oneof![
        3 => (prop::sample::subsequence(vec!["360p", "720p"], 1..=2), any::<bool>())
            .prop_map(|(names, is_automatic)| TrackAct::Request { names, is_automatic }),
        5 => (1u64..=2, prop::bool::weighted(0.8)).prop_map(|(node, has_job)| TrackAct::Begin { node, has_job }),
        1 => behind().prop_map(|behind| TrackAct::Renew { behind }),
        6 => (name(), 1u8..=3, behind(), prop::bool::weighted(0.85))
            .prop_map(|(name, content, behind, commits)| TrackAct::Write { name, content, behind, commits }),
        1 => (behind(), any::<bool>()).prop_map(|(behind, fails)| TrackAct::Abort { behind, fails }),
        3 => name().prop_map(|name| TrackAct::Remove { name }),
        9 => (name(), pieces::piece_act()).prop_map(|(name, act)| TrackAct::Piece { name, act }),
        1 => pieces::piece_act().prop_map(|act| TrackAct::Piece { name: "360p-quick", act }),
    ]
}

pub(crate) fn needed(meta: &TestMeta, node: u64) -> NeededChunks {
    NodeRetention::new(meta.view(), NodeId(node))
        .and_then(|node| node.needed_chunks(ASSET))
        .expect("readable")
}

fn only(contents: &[u8]) -> NeededChunks {
    NeededChunks::Only(contents.iter().map(|&content| Hash::of(&[content; 10])).collect())
}

#[test]
fn chunks_are_kept_from_the_begin_of_a_track_until_its_removal() {
    let mut meta = encoding();
    let old = meta.asset(ASSET).tracks;
    assert_eq!(needed(&meta, 5), NeededChunks::All);
    let first = write(&meta, "360p", 2);
    accept(&mut meta, first.clone());
    assert_eq!([1, 4, 5].map(|node| needed(&meta, node)), [only(&[1, 2]), only(&[2]), only(&[])]);
    refuse(
        &mut meta,
        placed(1, 2),
        Reason::OtherVersion { asset: ASSET, current: Version(2), version: Version(1) },
    );

    accept(&mut meta, [take(2)]);
    let before = meta.tables.clone();
    accept(&mut meta, first);
    assert_eq!(meta.tables, before, "a retry leaves the next writer alone");
    refuse(&mut meta, remove("360p"), Reason::VersionPending { asset: ASSET, version: Version(3) });
    add(&mut meta, "720p", 2);
    assert_eq!(job_state(&meta), JobState::Done);

    accept(&mut meta, [remove("360p")]);
    meta.housekeep(1);
    assert_eq!(
        (needed(&meta, 1), all::<IndexPages>(&meta.tables).len()),
        (only(&[1, 2]), 1),
        "720p shares both"
    );
    accept(&mut meta, [remove("720p"), placed(5, 2)]);
    meta.housekeep(1);
    assert_eq!([1, 4].map(|node| needed(&meta, node)), [only(&[1]), only(&[])]);
    assert_eq!((all::<Parts>(&meta.tables).len(), all::<IndexPages>(&meta.tables).len()), (3, 0));
    assert_eq!(meta.asset(ASSET).tracks, old);
    assert_eq!(
        meta.run(request(ASSET, &["360p"], true)),
        Response::Done,
        "a removed rendition stays removed"
    );
    for name in [ORIGINAL_TRACK, "v0"] {
        refuse(&mut meta, remove(name), Reason::TrackNeeded { track: name.to_owned() });
    }
}

#[test]
fn another_worker_takes_over_once_the_lease_has_ended() {
    let mut meta = encoding();
    for _ in 0..2 {
        accept(&mut meta, [renew(2)]);
        meta.advance_ms(SettingName::UploadLease.default_value());
        refuse(&mut meta, take(2), Reason::VersionPending { asset: ASSET, version: Version(2) });
    }
    meta.advance_ms(1);
    accept(&mut meta, [take(2), renew(3), Command::VideoPurge { video: video_id(1) }]);
    assert_eq!((job_state(&meta), needed(&meta, 1)), (JobState::Cancelled, NeededChunks::Nothing));
}

#[test]
fn an_encoding_does_not_wait_for_a_move_that_repair_will_not_make() {
    let mut meta = with_video();
    accept(&mut meta, [request(ASSET, &["360p"], true)]);
    let layout = desired_layout(meta.view(), Epoch(3), &[1, 2].map(NodeId));
    accept(&mut meta, [Command::LayoutSet { layout }]);
    let layouts = meta.view().layouts_since(Epoch(2), 9).expect("readable");
    let target = target_layout(meta.asset(ASSET).scheme, &layouts, |_| NodeState::Up);
    assert_eq!(
        target.map(|layout| layout.epoch),
        Some(Epoch(2)),
        "three copies do not fit on two nodes"
    );
    accept(&mut meta, [take(1)]);
}
