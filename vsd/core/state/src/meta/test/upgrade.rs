//! Command versions after 3: when they are reached, the index by age, and rejoining.

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AssetId, Epoch, NodeId, VideoId},
};

use crate::{
    meta::{
        Command, Txn, UploadBegin, VideoMatch,
        apply::{blocked_by_old_node, next_upgrade_step},
        table::{Response, VideoRecord, videos},
    },
    testing::{
        TestMeta, begin, code, content_hash, join, removal, rotated_layout, spec,
        upgrade::{index_put, new_spec, upgrade_node},
        video_id,
    },
};

#[test]
fn new_commands_wait_for_all_nodes_and_then_old_ones_cannot_join() {
    let mut meta = TestMeta::new();
    upgrade_node(&mut meta, 1);
    let step =
        next_upgrade_step(&meta.tables).expect("readable").expect("the only node is upgraded");
    meta.run(join(2));
    let rejoin = Command::NodeRejoin { key: Uuid::nil(), spec: new_spec(), previous: NodeId(1) };
    assert!(blocked_by_old_node(&meta.tables, &rejoin).expect("readable").is_some());
    assert_eq!(next_upgrade_step(&meta.tables), Ok(None));
    let of_old_node =
        Command::NodeRejoin { key: Uuid::nil(), spec: new_spec(), previous: NodeId(2) };
    assert_eq!(blocked_by_old_node(&meta.tables, &of_old_node), Ok(None));
    assert_eq!(code(&meta.run(step.clone())), Some(ErrorCode::NotSupported));
    meta.run(removal(2));
    assert_eq!(meta.run(step), Response::Done);
    assert_eq!(code(&meta.run(join(3))), Some(ErrorCode::NotSupported));
    let downgrade = Command::NodeUpdate { node: NodeId(1), spec: spec(), dirs: vec![] };
    assert_eq!(code(&meta.run(downgrade)), Some(ErrorCode::NotSupported));
    assert_eq!(
        (next_upgrade_step(&meta.tables), blocked_by_old_node(&meta.tables, &rejoin)),
        (Ok(None), Ok(None))
    );
}

#[test]
fn existing_videos_are_indexed_in_steps_while_they_change() {
    let mut meta = TestMeta::new();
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

    upgrade_node(&mut meta, 1);
    let mut steps = 0;
    while let Some(step) = next_upgrade_step(&meta.tables).expect("readable") {
        assert!(!meta.view().upgrade().expect("readable").has_age_index());
        meta.run(step);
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
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    upgrade_node(&mut meta, 1);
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
    use crate::meta::table::rejection::Reason;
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

    let rejoin = |key| Command::NodeRejoin {
        key: Uuid::from_u128(key),
        spec: new_spec(),
        previous: NodeId(1),
    };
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
