//! Command version 20: videos that are trimmed, or get another file.

use vs_core::{error::ErrorCode, media::kept_range::KeptRange};
use vs_library::naming::VideoFacts;

use crate::{
    meta::{
        ChatCommand, Command, CommandEntry, ContentReplacement, LibraryCommand, UploadBegin,
        table::{VideoRecord, chats::MessageRecord},
    },
    testing::{TestMeta, begin, code, tracks::accept, video_id},
};

const LESSON: u8 = 1;
const CLIP: u8 = 2;
const UNCUT: u8 = 3;
const KEPT: KeptRange = KeptRange { start_us: 4_000_000, end_us: 9_000_000 };

fn replacement(expected_revision: u64) -> ContentReplacement {
    ContentReplacement {
        video: video_id(LESSON),
        expected_revision,
        source: video_id(CLIP),
        former: video_id(UNCUT),
        former_title: "Lesson (uncut)".to_owned(),
        former_file_name: "lesson (uncut).mkv".to_owned(),
        file_name: "lesson.mp4".to_owned(),
        facts: VideoFacts::default(),
        kept: Some(KEPT),
    }
}

fn command_of(new: ContentReplacement) -> Command {
    LibraryCommand::ContentReplace(Box::new(new)).into()
}

/// A lesson with messages at 1 s and at 5 s, and a clip of it.
fn with_lesson() -> TestMeta {
    let mut meta = TestMeta::new();
    meta.upload(LESSON, 1);
    meta.upload(CLIP, 2);

    let post = |position_ms| {
        let message = MessageRecord {
            author: "ana".to_owned(),
            text: "Hi".to_owned(),
            position_ms,
            posted_ms: 1,
        };
        Command::Chat { video: video_id(LESSON), command: ChatCommand::Post(message) }
    };
    accept(&mut meta, [1_000, 5_000].map(post));
    meta
}

fn video(meta: &TestMeta, n: u8) -> Option<VideoRecord> {
    meta.view().video(video_id(n)).expect("it is readable")
}

fn message_times(meta: &TestMeta, n: u8) -> Vec<u64> {
    let messages = meta.view().messages(video_id(n), 0, 9).expect("they are readable");
    messages.into_iter().map(|(_, message)| message.position_ms).collect()
}

/// The second part of `golden/commands-v20.bin`.
pub(super) fn entries() -> Vec<CommandEntry> {
    let facts = VideoFacts { replaced_ms: Some(5), peak_viewers: Some(6), ..VideoFacts::default() };
    let commands = [
        command_of(replacement(1)),
        Command::Chat {
            video: video_id(CLIP),
            command: ChatCommand::CopyFrom { uncut: video_id(LESSON), kept: KEPT },
        },
        Command::UploadBegin(Box::new(UploadBegin { facts, ..begin(1) })),
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

#[test]
fn the_uncut_video_goes_to_the_trash_whole_and_only_once() {
    let mut meta = with_lesson();
    let [before, clip] = [LESSON, CLIP].map(|n| video(&meta, n).expect("it exists"));
    let trim = command_of(replacement(before.revision));
    accept(&mut meta, [trim.clone(), trim]);

    let [after, uncut] = [LESSON, UNCUT].map(|n| video(&meta, n).expect("it exists"));
    assert_eq!(
        (after.asset, after.trashed, after.revision),
        (clip.asset, None, before.revision + 1)
    );
    assert_eq!((uncut.asset, uncut.trashed.is_some()), (before.asset, true));
    assert_eq!(video(&meta, CLIP), None);
    assert_eq!([LESSON, UNCUT].map(|n| message_times(&meta, n)), [vec![1_000], vec![1_000, 5_000]]);

    accept(&mut meta, [Command::VideoPurge { video: video_id(UNCUT) }]);
    assert!(
        meta.view()
            .asset(after.asset)
            .expect("it is readable")
            .is_some_and(|asset| asset.is_finished())
    );
    assert_eq!(message_times(&meta, LESSON), [1_000]);
}

#[test]
fn a_video_that_has_changed_or_is_in_the_trash_keeps_its_content() {
    let mut meta = with_lesson();
    let before = video(&meta, LESSON).expect("it exists");
    let with_itself =
        ContentReplacement { source: video_id(LESSON), ..replacement(before.revision) };
    for refused in [replacement(before.revision + 1), with_itself] {
        assert_eq!(code(&meta.run(command_of(refused))), Some(ErrorCode::Conflict));
    }

    accept(&mut meta, [Command::VideoTrash { video: video_id(LESSON) }]);
    let trashed = video(&meta, LESSON).expect("it exists");
    assert_eq!(
        code(&meta.run(command_of(replacement(trashed.revision)))),
        Some(ErrorCode::Conflict)
    );
    assert_eq!((trashed.asset, video(&meta, UNCUT)), (before.asset, None));
}
