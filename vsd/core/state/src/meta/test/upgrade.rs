//! How the command version rises, the index by age, and rejoining.

use std::collections::BTreeSet;

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AssetId, Ballot, Epoch, NodeId, VideoId},
    version::{COMMAND_VERSION, PREVIOUS_VERSION},
};

use crate::{
    meta::{
        Command, CommandEntry, Txn, UpgradeStep, UploadBegin, VideoMatch,
        table::{
            IngestStatus, JobKind, JobState, NodeSpec, Response, UnplayableCause, VideoRecord,
            rejection::Reason, videos,
        },
    },
    testing::{
        TestMeta, begin, code, content_hash, index_put, join, removal, rotated_layout, spec,
        upload_id, video_id,
    },
};

/// What `golden/commands-v26.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let raise = Command::VersionRaise { version: 26, skipped: [NodeId(2)].into() };
    [raise, killed_commit()]
        .map(|command| CommandEntry { wall_ms: 1, client: None, command })
        .into()
}

fn killed_commit() -> Command {
    Command::Commit {
        upload: upload_id(1),
        ballot: Ballot(1),
        tracks: Vec::new(),
        source: None,
        failure: Some("any words".to_owned()),
        cause: Some(UnplayableCause::Killed),
        sidecars: Vec::new(),
    }
}

#[test]
fn the_cause_of_a_failure_is_stored_only_once_all_nodes_know_it() {
    for (version, cause) in [(25, None), (26, Some(UnplayableCause::Killed))] {
        let mut meta = TestMeta::at_version(version);
        let asset = meta.open(begin(1));
        meta.store_original(1, asset, Ballot(1), 1);

        assert_eq!(code(&meta.run(killed_commit())), None);

        let failed = IngestStatus::Failed { reason: "any words".to_owned(), cause };
        assert_eq!(meta.asset(asset).status, failed);
    }
}

fn join_with_version(key: u128, version: u32) -> Command {
    let spec = NodeSpec { version: format!("0.1.0+commands.{version}"), ..spec() };
    Command::NodeJoin { key: Uuid::from_u128(key), spec }
}

fn step(meta: &TestMeta, skippable: &[u64]) -> UpgradeStep {
    let skippable: BTreeSet<_> = skippable.iter().copied().map(NodeId).collect();
    meta.view().upgrade_step(&skippable).expect("readable")
}

/// Takes the next step, and returns the version that the cluster then has.
#[track_caller]
fn take_step(meta: &mut TestMeta, skippable: &[u64]) -> u32 {
    let UpgradeStep::Propose(command) = step(meta, skippable) else { panic!("no step is due") };
    assert_eq!(meta.run(*command), Response::Done);
    meta.view().upgrade().expect("readable").version
}

#[test]
fn the_version_waits_for_an_older_node_until_that_is_removed() {
    let mut meta = TestMeta::at_version(PREVIOUS_VERSION);
    meta.run(join_with_version(2, PREVIOUS_VERSION));
    assert_eq!(step(&meta, &[]), UpgradeStep::WaitFor([NodeId(2)].into()));

    meta.run(removal(2));
    assert_eq!(take_step(&mut meta, &[]), COMMAND_VERSION);
    assert_eq!(step(&meta, &[]), UpgradeStep::Done);
}

#[test]
fn an_older_node_that_joins_after_the_proposal_holds_the_version_back() {
    let mut meta = TestMeta::at_version(PREVIOUS_VERSION);
    let UpgradeStep::Propose(raise) = step(&meta, &[]) else { panic!("all nodes are ready") };

    meta.run(join_with_version(2, PREVIOUS_VERSION));

    assert_eq!(code(&meta.run(*raise)), Some(ErrorCode::NotSupported));
}

#[test]
fn a_skipped_node_comes_back_only_with_the_new_build() {
    let mut meta = TestMeta::at_version(PREVIOUS_VERSION);
    meta.run(join_with_version(2, PREVIOUS_VERSION));
    let old = meta.view().node(NodeId(2)).expect("readable").expect("joined").spec;
    assert_eq!(take_step(&mut meta, &[2]), COMMAND_VERSION);

    let start = |spec| Command::NodeUpdate { node: NodeId(2), spec, dirs: vec![] };
    assert_eq!(code(&meta.run(start(old))), Some(ErrorCode::NotSupported));
    assert_eq!(code(&meta.run(start(spec()))), None);
}

#[test]
fn an_old_library_is_migrated_to_the_previous_version_first() {
    let mut meta = TestMeta::at_version(14);
    meta.run(join_with_version(2, 14));
    assert!(meta.view().upgrade().expect("readable").needs_migration());

    assert_eq!(take_step(&mut meta, &[2]), PREVIOUS_VERSION);

    assert!(!meta.view().upgrade().expect("readable").needs_migration());
    assert_eq!(step(&meta, &[]), UpgradeStep::WaitFor([NodeId(2)].into()));
}

#[test]
fn a_migration_pauses_shrinking_only_if_it_would_start_it() {
    for (version, has_video, expected) in
        [(8, true, Some(JobState::Paused)), (8, false, None), (9, true, None)]
    {
        let mut meta = TestMeta::at_version(version);
        if has_video {
            meta.upload(1, 1);
        }

        take_step(&mut meta, &[]);

        let jobs = meta.view().jobs(None, 10).expect("readable");
        let shrink = jobs.iter().find(|job| job.kind == JobKind::Shrink);
        assert_eq!(shrink.map(|job| job.state), expected, "from version {version}");
    }
}

#[test]
fn only_a_library_from_before_erasure_is_erased_when_its_version_rises() {
    for (version, is_erased) in [(25, true), (26, false)] {
        let mut meta = TestMeta::at_version(version);
        meta.upload(1, 1);

        take_step(&mut meta, &[]);

        let waiting = meta.view().erasure().expect("readable").waiting;
        assert_eq!(waiting.is_some(), is_erased, "from version {version}");
    }
}

#[test]
fn only_commands_of_the_new_version_wait_for_it() {
    let refusal = |has, needed| {
        let refusal = TestMeta::at_version(has).view().refusal_of_version(needed);
        refusal.expect("readable").map(vs_core::error::Failure::from)
    };

    let too_early = refusal(PREVIOUS_VERSION, COMMAND_VERSION).expect("it is refused");
    assert_eq!(too_early.hint.as_deref(), Some("vsctl cluster upgrade finish"));
    assert!(refusal(COMMAND_VERSION, COMMAND_VERSION).is_none());
    // The nodes of an old library announce their build before it is migrated.
    assert!(refusal(14, PREVIOUS_VERSION).is_none());
}

#[test]
fn existing_videos_are_indexed_in_steps_while_they_change() {
    let mut meta = TestMeta::at_version(3);
    let id = |n: u64| VideoId(Uuid::from_u128(Hash::of(&n.to_le_bytes()).leading_u64().into()));

    let mut txn = Txn::new(&meta.tables);
    for n in 0..2_100 {
        let (title, description, tags) = Default::default();
        let video = VideoRecord {
            film_age: None,
            inherited_age: None,
            facts: Default::default(),
            access: Default::default(),
            viewed_ms: None,
            id: id(n),
            asset: AssetId(9_000 + n),
            title,
            description,
            tags,
            file_name: format!("take{n}.mp4"),
            created_ms: n,
            revision: 1,
            trashed: None,
            views: 0,
            listed_index: None,
            file_modified_ms: None,
        };
        videos::put(&mut txn, &video).expect("readable");
    }
    let writes = txn.into_writes();
    meta.tables.write(writes);

    let mut steps = 0;
    while meta.view().upgrade().expect("readable").needs_migration() {
        take_step(&mut meta, &[]);
        (steps * 10..steps * 10 + 10).for_each(|n| {
            assert_eq!(meta.run(Command::VideoPurge { video: id(n) }), Response::Done)
        });
        steps += 1;
    }
    assert_eq!(steps, 3);

    let is_found = |name| matches!(meta.view().resolve(name), Ok(VideoMatch::One(_)));
    assert_eq!(["take30", "take2099.mp4", "take29"].map(is_found), [true, true, false]);

    let mut listed: Vec<VideoRecord> = Vec::new();
    for _ in 0..3 {
        let after =
            listed.last().map(|video| video.position().to_string().parse().expect("a position"));
        listed.extend(meta.view().newest_videos(after, 1_000).expect("readable"));
    }
    assert!(listed.iter().map(|video| video.created_ms).eq((30..2_100).rev()));
}

#[test]
fn an_index_ends_with_its_asset() {
    let mut meta = TestMeta::new();
    let asset = meta.upload(1, 1);
    let track = meta.asset(asset).tracks.pop().expect("it has tracks");
    for (command, missing) in [
        (Command::Mark, &[0][..]),
        (index_put(asset, track.sha256), &[]),
        (Command::VideoPurge { video: video_id(1) }, &[0]),
        (index_put(asset, track.sha256), &[0]),
    ] {
        meta.run(command);
        meta.run(Command::Housekeep { limit: 99 });
        assert_eq!(meta.view().missing_index_pages(asset, &track).as_deref(), Ok(missing));
    }
}

#[test]
fn an_upload_changes_a_restored_video_only_after_the_upgrade() {
    let mut meta = TestMeta::at_version(3);
    meta.upload(1, 1);
    for (version, expected) in [(4, (begin(1).title, None)), (5, ("new".to_owned(), Some(7)))] {
        meta.run(Command::Upgrade { version: version.into() });
        meta.run(Command::VideoTrash { video: video_id(1) });
        let again = UploadBegin {
            title: "new".to_owned(),
            file_modified_ms: Some(7),
            offered_sha256: Some(content_hash(1)),
            ..begin(version)
        };
        meta.run(Command::UploadBegin(Box::new(again)));
        let video = meta.view().video(video_id(1)).expect("readable").expect("listed");
        assert_eq!((video.trashed, (video.title, video.file_modified_ms)), (None, expected));
    }
}

#[test]
fn a_code_is_also_read_from_a_map() {
    let stored = vs_core::codec::encode(&serde_json::json!({"no_node": {"node": 2}}));
    assert_eq!(vs_core::codec::decode(&stored).ok(), Some(Reason::NoNode { node: NodeId(2) }));
}

#[test]
fn a_node_rejoins_once_with_its_directories_and_slots() {
    let mut meta = TestMeta::new();
    meta.run(join(2));
    meta.run(join(3));
    let before = rotated_layout(Epoch(2), &[1, 2, 3].map(NodeId));
    meta.run(Command::LayoutSet { layout: before.clone() });

    let rejoin =
        |key| Command::NodeRejoin { key: Uuid::from_u128(key), spec: spec(), previous: NodeId(1) };
    for _ in 0..2 {
        assert_eq!(meta.run(rejoin(8)), Response::Node { node: NodeId(4), dirs: vec![] });
    }
    assert_eq!(code(&meta.run(rejoin(9))), Some(ErrorCode::Conflict), "a copy of its directory");

    let view = meta.view();
    assert!(view.node(NodeId(1)).expect("readable").is_some_and(|old| old.removed));
    assert_eq!([1, 4].map(|node| view.dirs_of(NodeId(node)).expect("readable").len()), [0, 1]);

    // The new id takes the slots of the old one.
    let after = view.current_layout().expect("readable").expect("bootstrapped");
    for key in (0..50).map(content_hash) {
        let renamed = before
            .nodes_for(&key, 3)
            .into_iter()
            .map(|node| if node.0 == 1 { NodeId(4) } else { node });
        assert!(renamed.eq(after.nodes_for(&key, 3)));
    }
}
