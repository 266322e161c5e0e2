//! Command version 13: streams and messages.

use std::collections::BTreeMap;

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{Ballot, NodeId},
    limit::PART_CHUNKS_MAX,
    manifest::{ChunkRef, Segment, Track, TrackKind},
    media::index::{FragmentRef, FragmentStart},
    running_hash::RunningHash,
};

use crate::{
    meta::{
        ChatCommand, Command, CommandEntry, NewStream, StoredSlice, StreamCommand, TrackSlice,
        table::{
            IngestStatus, SettingName,
            chats::{ChatMode, MessageRecord},
            streams::{PUBLISHER_SILENCE_MS, StreamRecord},
        },
    },
    testing::{TestMeta, code, live::take, video_id},
};

const KEY: Hash = Hash([1; 32]);

const INIT: &[u8] = b"init";

pub(super) fn create() -> StreamCommand {
    StreamCommand::Create(NewStream {
        key: KEY,
        title: "Wedding".to_owned(),
        description: "In the garden".to_owned(),
        tags: BTreeMap::new(),
        access: Default::default(),
        schedule: Default::default(),
    })
}

pub(super) fn publish(connection: u128, replaces: Option<Ballot>) -> StreamCommand {
    StreamCommand::Publish {
        key: KEY,
        node: NodeId(1),
        connection: Uuid::from_u128(connection),
        replaces,
    }
}

/// The track after so many slices, each of which is its own number.
fn content(slices: u64) -> Vec<u8> {
    INIT.iter().copied().chain((0..slices).flat_map(u64::to_be_bytes)).collect()
}

pub(super) fn append(ballot: Ballot, no: u64) -> StreamCommand {
    let empty =
        Track { init: INIT.into(), bytes: 4, ballot, ..Track::new("v0", TrackKind::Video, "h264") };
    let chunks = vec![ChunkRef { hash: Hash::of(&no.to_be_bytes()), bytes: 8 }];
    let slice = TrackSlice {
        segment: Segment { start_us: no * 2_000_000, duration_us: 2_000_000, chunks },
        misplaced: Vec::new(),
        first_fragment: FragmentRef {
            offset: 0,
            time_us: no * 2_000_000,
            start: FragmentStart::Key,
        },
        hash: RunningHash::of(&content(no + 1)),
    };

    StreamCommand::Append(Box::new(StoredSlice {
        ballot,
        take: (no == 0).then(|| take(ballot)),
        new_tracks: Vec::from_iter((no == 0).then_some(empty)),
        tracks: vec![slice],
        ends_segment: true,
    }))
}

impl TestMeta {
    pub(super) fn with_publisher() -> (Self, Ballot) {
        let mut meta = TestMeta::new();
        assert_eq!([create(), publish(1, None)].map(|command| meta.refusal_of(command)), [None; 2]);
        let ballot = meta.stream().ballot().expect("it has a publisher");
        (meta, ballot)
    }

    pub(super) fn refusal_of(&mut self, command: StreamCommand) -> Option<ErrorCode> {
        code(&self.run(Command::stream(video_id(1), command)))
    }

    pub(super) fn stream(&self) -> StreamRecord {
        self.view().stream(video_id(1)).expect("it is readable").expect("it exists")
    }
}

/// LIVE-1.
#[test]
fn a_recording_whose_node_has_died_becomes_a_whole_video_by_itself() {
    let (mut meta, ballot) = TestMeta::with_publisher();
    let slices = PART_CHUNKS_MAX as u64 + 2;
    for no in (0..slices).chain([slices - 1]) {
        assert_eq!(meta.refusal_of(append(ballot, no)), None);
    }

    meta.advance_ms(299_000);
    meta.housekeep(10);
    assert!(meta.stream().is_open());
    meta.advance_ms(1_000 + PUBLISHER_SILENCE_MS);
    meta.housekeep(10);

    let asset = meta.asset(meta.stream().asset);
    assert_eq!((&asset.status, asset.duration_ms()), (&IngestStatus::Ready, slices * 2_000));
    assert_eq!(
        (asset.tracks[0].sha256, asset.tracks[0].parts.len()),
        (Hash::of(&content(slices)), 2)
    );
}

#[test]
fn only_the_newest_publisher_adds_to_a_recording_and_only_at_its_end() {
    let (mut meta, first) = TestMeta::with_publisher();
    assert_eq!(meta.refusal_of(append(first, 0)), None);
    assert!(meta.refusal_of(append(first, 2)).is_some());

    assert_eq!(meta.refusal_of(publish(2, None)), Some(ErrorCode::Conflict));
    assert_eq!(meta.refusal_of(publish(2, Some(first))), None);
    assert_eq!(meta.refusal_of(publish(3, Some(first))), Some(ErrorCode::Conflict));
    assert_eq!(meta.refusal_of(append(first, 1)), Some(ErrorCode::Fenced));
}

#[test]
fn attempts_that_record_nothing_do_not_keep_a_stream_open() {
    let (mut meta, ballot) = TestMeta::with_publisher();
    assert_eq!(meta.refusal_of(append(ballot, 0)), None);

    for connection in 2..12 {
        meta.refusal_of(publish(connection, meta.stream().ballot()));
        meta.advance_ms(40_000);
        meta.housekeep(10);
    }
    assert!(!meta.stream().is_open());
}

/// What `golden/commands-v13.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let video = video_id(1);
    let of_stream = [
        create(),
        StreamCommand::SetKey { key: KEY },
        publish(1, Some(Ballot(1))),
        append(Ballot(2), 0),
        StreamCommand::Disconnect {
            ballot: Ballot(2),
            is_recorded: true,
            trouble: Some("full".to_owned()),
        },
        StreamCommand::End,
        StreamCommand::Remove,
    ];

    let message = MessageRecord {
        author: "ana".to_owned(),
        text: "Hi".to_owned(),
        position_ms: 1,
        posted_ms: 2,
    };
    let of_chat = [
        ChatCommand::Post(message.clone()),
        ChatCommand::Delete { number: 1 },
        ChatCommand::SetMode { mode: ChatMode::Off },
        ChatCommand::Mute { author: "ben".to_owned(), is_muted: true },
        ChatCommand::Restore { after: 1, messages: vec![message] },
    ];

    let mut commands = vec![Command::SettingReset { name: SettingName::LiveGrace }];
    commands.extend(of_stream.map(|command| Command::stream(video, command)));
    commands.extend(of_chat.map(|command| Command::Chat { video, command }));
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}
