//! Command version 20: channels, and the times and breaks of streams.

use uuid::Uuid;
use vs_core::{
    embed::FrameSite,
    error::ErrorCode,
    hash::Hash,
    id::{ChannelId, NodeId, VideoId},
};
use vs_library::folder::{FOLDER_TAG, FolderPath};

use super::{
    access::{account, secured},
    live::{append, create, publish},
};
use crate::{
    access::{caller::TokenHolder, visibility::Visibility},
    meta::{
        AccessCommand, ChannelCommand, Command, CommandEntry, LibraryCommand, NewStream,
        StreamCommand,
        table::{
            ChannelRecord, Grant, Response, SettingName, TokenRecord, VideoAccess,
            chats::ChatMode,
            streams::{PUBLISHER_SILENCE_MS, Schedule, Take},
            videos,
        },
    },
    testing::{TestMeta, code, live::take, tracks::accept, video_id},
};

const ROOM: ChannelId = ChannelId(Uuid::from_u128(12));
const KEY: Hash = Hash([12; 32]);
const MINUTE_MS: u64 = 60_000;

fn room() -> ChannelRecord {
    ChannelRecord {
        id: ROOM,
        name: "Room 12".to_owned(),
        description: "Maths".to_owned(),
        folder: FolderPath::of_tag("Lessons"),
        access: VideoAccess { owner: Some(account(2)), viewers: None, is_confined: true },
        chat: ChatMode::Accounts,
        key: KEY,
        grace_ms: Some(2 * MINUTE_MS),
        created_ms: 1,
        open_streams: Vec::new(),
        last_recording: None,
    }
}

fn of_room(command: ChannelCommand) -> Command {
    Command::channel(ROOM, command)
}

fn begin(key: Hash, n: u8) -> Command {
    of_room(ChannelCommand::Begin { key, video: video_id(n), title: format!("Lesson {n}") })
}

fn schedule(n: u8, starts_ms: u64) -> Command {
    let StreamCommand::Create(plain) = create() else { unreachable!("it is that command") };
    let schedule = Schedule { starts_ms: Some(starts_ms), grace_ms: None, channel: Some(ROOM) };
    Command::stream(
        video_id(n),
        StreamCommand::Create(NewStream { schedule, access: room().access, ..plain }),
    )
}

fn link() -> TokenRecord {
    TokenRecord::new(
        Hash([7; 32]),
        Grant::ChannelLink { channel: ROOM, may_download: false },
        Some(account(2)),
        "",
    )
}

fn with_room() -> TestMeta {
    let mut meta = secured();
    accept(
        &mut meta,
        [of_room(ChannelCommand::Add(room())), AccessCommand::TokenAdd(link()).into()],
    );
    meta
}

impl TestMeta {
    fn room(&self) -> ChannelRecord {
        self.view().channel(ROOM).expect("it is readable").expect("it exists")
    }

    /// The video that a publisher is given at this wall time. If it needs a new one, that is number `n`.
    fn video_for_publisher(&mut self, n: u8, wall_ms: u64) -> VideoId {
        match self.apply_entry(CommandEntry { wall_ms, client: None, command: begin(KEY, n) }) {
            Response::Listed { video, .. } => video,
            other => panic!("it is refused: {other:?}"),
        }
    }

    /// Begins stream `n` of the channel, and records two seconds of it.
    fn record_lesson(&mut self, n: u8) {
        let video = self.video_for_publisher(n, 1);
        let key = self.room().key_of_stream(video);
        let publish = StreamCommand::Publish {
            key,
            node: NodeId(1),
            connection: Uuid::nil(),
            replaces: None,
        };
        accept(self, [Command::stream(video, publish)]);

        let ballot = self.view().stream(video).expect("it is readable").and_then(|it| it.ballot());
        accept(self, [Command::stream(video, append(ballot.expect("it has a publisher"), 0))]);
    }

    fn is_open_after(&mut self, ms: u64) -> bool {
        self.advance_ms(ms);
        self.housekeep(10);
        self.stream().is_open()
    }

    fn link_sees(&self, n: u8) -> bool {
        let view = self.view();
        let owner = view.account(account(2)).expect("it is readable").expect("it exists");
        let rules = view.folder_rules().expect("they are readable");
        let reach =
            Visibility::of_link(&view, &TokenHolder { token: link(), account: owner }, &rules)
                .expect("it is readable");
        reach.sees(&view.video(video_id(n)).expect("it is readable").expect("it exists"))
    }
}

/// The first part of `golden/commands-v20.bin`.
pub(super) fn entries() -> Vec<CommandEntry> {
    let of_channel = [
        ChannelCommand::Add(ChannelRecord { last_recording: Some(video_id(1)), ..room() }),
        ChannelCommand::Set {
            name: Some("Hall".to_owned()),
            description: Some(String::new()),
            folder: Some(FolderPath::of_tag("Plays")),
            grace_ms: Some(0),
            chat: Some(ChatMode::Off),
            owner: Some(account(3)),
        },
        ChannelCommand::SetKey { key: KEY },
        ChannelCommand::Remove,
    ];
    let of_stream = [
        StreamCommand::SetTimes { starts_ms: Some(1), grace_ms: Some(2) },
        StreamCommand::Break { length_ms: Some(3) },
        StreamCommand::Resume,
        StreamCommand::NotePeak { viewers: 4 },
    ];
    let framed = TokenRecord {
        grant: Grant::Link { video: video_id(1), may_download: false },
        frame_sites: vec![FrameSite::parse("school.example").expect("it is a site")],
        ..link()
    };

    let mut commands = vec![begin(KEY, 1), schedule(2, 5)];
    commands.extend(of_channel.map(of_room));
    commands.extend(of_stream.map(|command| Command::stream(video_id(1), command)));
    commands.extend([link(), framed].map(|token| AccessCommand::TokenAdd(token).into()));
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

/// CON-2: a node of the release before applies the same log.
#[test]
fn the_wait_for_a_publisher_grows_only_with_the_upgrade() {
    let grace_ms = |meta: TestMeta| meta.view().setting(SettingName::LiveGrace);
    assert_eq!(
        [grace_ms(TestMeta::at_version(3)), grace_ms(secured())],
        [Ok(MINUTE_MS), Ok(5 * MINUTE_MS)]
    );
}

#[test]
fn a_publisher_who_comes_back_goes_on_and_a_later_one_begins_a_new_video() {
    let mut meta = with_room();
    meta.record_lesson(1);
    assert!(meta.is_open_after(2 * MINUTE_MS));
    assert_eq!(meta.video_for_publisher(2, 1), video_id(1));

    assert!(!meta.is_open_after(PUBLISHER_SILENCE_MS));
    assert_eq!(meta.video_for_publisher(2, 1), video_id(2));
    let video = meta.view().video(video_id(2)).expect("it is readable").expect("it exists");
    assert_eq!(meta.view().chat(video.id).map(|chat| chat.mode), Ok(room().chat));
    assert_eq!((video.folder(), video.access), (room().folder, room().access));
    assert_eq!(
        (meta.room().open_streams, meta.room().last_recording),
        (vec![video_id(2)], Some(video_id(1)))
    );
}

#[test]
fn a_publisher_gets_the_scheduled_stream_that_is_nearest_unless_none_is_due() {
    let nine_ms = 540 * MINUTE_MS;
    for (minutes_after_nine, expected) in [(-16, 9), (-15, 1), (20, 1), (40, 2), (105, 2), (106, 9)]
    {
        let mut meta = with_room();
        accept(&mut meta, [schedule(1, nine_ms), schedule(2, nine_ms + 45 * MINUTE_MS)]);

        let wall_ms = nine_ms.saturating_add_signed(minutes_after_nine * 60_000);
        assert_eq!(
            meta.video_for_publisher(9, wall_ms),
            video_id(expected),
            "{minutes_after_nine}"
        );
    }
}

#[test]
fn a_publisher_who_records_nothing_leaves_no_video_behind() {
    let mut meta = with_room();
    accept(&mut meta, [schedule(2, u64::MAX / 2)]);
    meta.video_for_publisher(1, 1);

    meta.advance_ms(60 * MINUTE_MS);
    meta.housekeep(10);
    assert_eq!(meta.view().video(video_id(1)), Ok(None));
    assert_eq!((meta.room().open_streams, meta.room().last_recording), (vec![video_id(2)], None));
}

#[test]
fn a_new_key_shuts_the_old_one_and_its_publisher_out() {
    let mut meta = with_room();
    meta.record_lesson(1);
    let ballot = meta.stream().ballot().expect("it has a publisher");
    assert_eq!(
        meta.refusal_of(StreamCommand::SetKey { key: Hash([3; 32]) }),
        Some(ErrorCode::Conflict)
    );

    accept(&mut meta, [of_room(ChannelCommand::SetKey { key: Hash([3; 32]) })]);
    assert_eq!(meta.refusal_of(append(ballot, 1)), Some(ErrorCode::Fenced));
    assert!(code(&meta.run(begin(KEY, 2))).is_some());
    assert_eq!(meta.stream().key, meta.room().key_of_stream(video_id(1)));
}

#[test]
fn a_link_reaches_the_open_streams_and_only_the_last_recording() {
    let mut meta = with_room();
    for n in [1, 2] {
        meta.record_lesson(n);
        accept(&mut meta, [Command::stream(video_id(n), StreamCommand::End)]);
    }
    meta.record_lesson(3);
    accept(&mut meta, [Command::stream(video_id(4), create())]);

    assert_eq!([1, 2, 3, 4].map(|n| meta.link_sees(n)), [false, true, true, false]);

    // A stream that was given up does not take the place of the last recording.
    let end = Command::stream(video_id(3), StreamCommand::End);
    accept(&mut meta, [Command::VideoTrash { video: video_id(3) }, end]);
    assert!(meta.link_sees(2));
}

#[test]
fn a_link_overrides_the_viewers_of_the_folder_of_its_channel_and_of_no_other() {
    let limit = |path| {
        let viewers = Some([account(3).into()].into());
        LibraryCommand::FolderViewersSet { folder: FolderPath::of_tag(path), owner: None, viewers }
            .into()
    };
    let mut meta = with_room();
    meta.record_lesson(1);
    accept(&mut meta, [limit("Lessons"), limit("Staff")]);
    assert!(meta.link_sees(1));

    let mut moved = meta.view().video(video_id(1)).expect("it is readable").expect("it exists");
    moved.tags.insert(FOLDER_TAG.to_owned(), "Staff".to_owned());
    meta.change(|txn| videos::put(txn, &moved)).expect("it is stored");
    assert!(!meta.link_sees(1));
}

#[test]
fn a_removed_channel_keeps_its_videos_and_does_not_come_back() {
    let mut meta = with_room();
    meta.record_lesson(1);
    accept(&mut meta, [of_room(ChannelCommand::Remove), of_room(ChannelCommand::Add(room()))]);

    assert_eq!(meta.view().channel(ROOM), Ok(None));
    assert!(!meta.stream().is_open());
    assert_eq!(meta.asset(meta.stream().asset).duration_ms(), 2_000);
    assert!(
        meta.view()
            .token(link().hash)
            .expect("it is readable")
            .is_some_and(|link| link.revoked_ms.is_some())
    );
}

#[test]
fn a_stream_waits_through_its_break_and_then_for_as_long_as_it_says() {
    let (mut meta, ballot) = TestMeta::with_publisher();
    let call_break = StreamCommand::Break { length_ms: Some(20 * MINUTE_MS) };
    assert_eq!(meta.refusal_of(call_break.clone()), Some(ErrorCode::Conflict));

    let set_grace = StreamCommand::SetTimes { starts_ms: None, grace_ms: Some(MINUTE_MS) };
    assert_eq!([append(ballot, 0), set_grace, call_break].map(|it| meta.refusal_of(it)), [None; 3]);
    assert!(meta.is_open_after(21 * MINUTE_MS - 1));
    assert!(!meta.is_open_after(1));
}

#[test]
fn a_break_outlasts_the_last_slices_of_its_publisher_and_ends_with_a_new_take() {
    let (mut meta, first) = TestMeta::with_publisher();
    let commands = [
        append(first, 0),
        StreamCommand::Break { length_ms: None },
        append(first, 1),
        publish(2, Some(first)),
    ];
    assert_eq!(commands.map(|it| meta.refusal_of(it)), [None; 4]);
    assert!(meta.stream().called_break.is_some());

    let second = meta.stream().ballot().expect("it has a publisher");
    let StreamCommand::Append(mut slice) = append(second, 2) else {
        unreachable!("it is that command")
    };
    slice.take = Some(Take { first_segment: 2, first_sequence: 2, ..take(second) });
    assert_eq!(meta.refusal_of(StreamCommand::Append(slice)), None);
    assert_eq!(meta.stream().called_break, None);
}

#[test]
fn a_break_outlasts_the_first_slice_of_a_connected_publisher() {
    let (mut meta, first) = TestMeta::with_publisher();
    let commands = [
        append(first, 0),
        append(first, 1),
        publish(2, Some(first)),
        StreamCommand::Break { length_ms: None },
    ];
    assert_eq!(commands.map(|it| meta.refusal_of(it)), [None; 4]);

    let second = meta.stream().ballot().expect("it has a publisher");
    let StreamCommand::Append(mut slice) = append(second, 2) else {
        unreachable!("it is that command")
    };
    slice.take = Some(Take { first_segment: 2, first_sequence: 2, ..take(second) });
    assert_eq!(meta.refusal_of(StreamCommand::Append(slice)), None);
    assert!(meta.stream().called_break.is_some());
}

#[test]
fn the_peak_never_falls_and_stays_with_the_video() {
    let (mut meta, _) = TestMeta::with_publisher();
    assert_eq!(
        [14, 3].map(|viewers| meta.refusal_of(StreamCommand::NotePeak { viewers })),
        [None; 2]
    );
    assert_eq!(meta.stream().peak_viewers, 14);

    assert_eq!(meta.refusal_of(StreamCommand::End), None);
    let video = meta.view().video(video_id(1)).expect("it is readable").expect("it exists");
    assert_eq!(video.facts.peak_viewers, Some(14));
}
