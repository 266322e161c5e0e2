//! Command version 10: folders, the facts of videos, positions, and invitations.

use vs_core::hash::Hash;
use vs_library::{folder::FolderPath, naming::VideoFacts, watching::Languages};

use super::access::{account, secured};
use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, LibraryCommand, UploadBegin,
        table::{AccountRole, FolderRename, Grant, OnDuplicate, Progress, TokenRecord, ViewerId},
    },
    testing::{TestMeta, begin, code, upload_id, video_id},
};

fn report(viewer: u8, video: u8, position_ms: u64, at_ms: u64) -> Command {
    let progress = Progress { position_ms, is_watched: false, at_ms };
    let reports = vec![(ViewerId(account(viewer)), video_id(video), progress)];
    LibraryCommand::ProgressPut { reports }.into()
}

/// Two videos in the folder `Family`, which only one account sees.
fn limited_folder() -> [Command; 2] {
    let folder = || FolderPath::of_tag("Family");
    let viewers = Some([account(2).into()].into());
    [
        LibraryCommand::VideosMove { videos: vec![video_id(1), video_id(2)], folder: folder() },
        LibraryCommand::FolderViewersSet { folder: folder(), owner: None, viewers },
    ]
    .map(Command::from)
}

fn rename_step(video: u8, is_last: bool) -> Command {
    let [from, to] = ["Family", "Home"].map(FolderPath::of_tag);
    LibraryCommand::FolderRename {
        rename: FolderRename { from, to, owner: None, moves_limits: false },
        videos: vec![video_id(video)],
        uploads: vec![upload_id(9)],
        is_last,
    }
    .into()
}

fn token(n: u8, grant: Grant) -> Command {
    AccessCommand::TokenAdd(TokenRecord::new(Hash([n; 32]), grant, Some(account(2)), "")).into()
}

fn accept(n: u8) -> Command {
    AccessCommand::InvitationAccept { hash: Hash([n; 32]), password_hash: n.to_string() }.into()
}

/// What `golden/commands-v10.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let facts = VideoFacts {
        source_folder: Some(FolderPath::of_tag("Coast/Season 1")),
        is_title_set: true,
        series: Some("Coast".to_owned()),
        season: Some(1),
        episode: Some(2),
        year: Some(2019),
        recorded_ms: Some(3),
        ..VideoFacts::default()
    };
    let upload = UploadBegin { facts: facts.clone(), on_duplicate: OnDuplicate::Leave, ..begin(3) };
    let edit = LibraryCommand::VideoEdit {
        video: video_id(1),
        expected_revision: Some(1),
        title: Some("Ebb".to_owned()),
        description: None,
        tags_set: [("a".to_owned(), "b".to_owned())].into(),
        tags_unset: ["c".to_owned()].into(),
        facts: Box::new(facts),
        basis: None,
        cleared: [].into(),
    };
    let languages = Languages { audio: Some("de".to_owned()), subtitles: Some("off".to_owned()) };

    let commands = limited_folder().into_iter().chain([
        rename_step(1, true),
        report(2, 1, 6_000, 7),
        Command::UploadBegin(Box::new(upload)),
        edit.into(),
        LibraryCommand::LanguagesSet { viewer: ViewerId::FIRST, languages }.into(),
        token(5, Grant::FolderLink { folder: FolderPath::of_tag("Home"), may_download: true }),
        token(6, Grant::Invitation),
        accept(6),
        LibraryCommand::BackupListed { listed_ms: 8 }.into(),
    ]);
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

fn with_two_videos() -> TestMeta {
    let mut meta = secured();
    meta.upload(1, 1);
    meta.upload(2, 2);
    meta
}

#[test]
fn a_rename_that_is_half_done_opens_no_video() {
    let mut meta = with_two_videos();
    for command in limited_folder() {
        assert_eq!(code(&meta.run(command)), None);
    }
    let is_limited = |meta: &TestMeta, folder: &FolderPath| {
        meta.view().folder_rules().expect("readable").covering(folder, None).next().is_some()
    };

    for (step, expected) in
        [(rename_step(1, false), ["Home", "Family"]), (rename_step(2, true), ["Home", "Home"])]
    {
        assert_eq!(code(&meta.run(step)), None);
        let folders = [1, 2].map(|n| {
            meta.view().video(video_id(n)).expect("readable").expect("it exists").folder()
        });
        assert_eq!(folders, expected.map(FolderPath::of_tag));
        assert!(folders.iter().all(|folder| is_limited(&meta, folder)));
    }
    assert!(is_limited(&meta, &FolderPath::of_tag("Family")), "late uploads stay covered");
}

#[test]
fn the_newest_position_wins_and_goes_with_its_video_or_account() {
    let mut meta = with_two_videos();
    let position = |meta: &TestMeta, viewer, video| {
        let progress =
            meta.view().progress(ViewerId(account(viewer)), video_id(video)).expect("readable");
        progress.map(|progress| progress.position_ms)
    };

    // The second report has waited in a node that was cut off.
    for command in [report(2, 1, 500, 20), report(2, 1, 900, 10), report(3, 2, 700, 10)] {
        meta.run(command);
    }
    assert_eq!([position(&meta, 2, 1), position(&meta, 3, 2)], [Some(500), Some(700)]);

    meta.run(Command::VideoPurge { video: video_id(1) });
    meta.run(AccessCommand::AccountRemove { account: account(3) }.into());
    meta.run(report(2, 1, 600, 30));
    meta.run(report(3, 2, 800, 30));
    assert_eq!([position(&meta, 2, 1), position(&meta, 3, 2)], [None, None]);
}

#[test]
fn only_the_newest_invitation_sets_a_password_and_only_once() {
    let mut meta = secured();
    for (n, grant) in [(5, Grant::Session), (6, Grant::Invitation), (7, Grant::Invitation)] {
        meta.run(token(n, grant));
    }

    let accepted = [5, 6, 7, 7].map(|n| code(&meta.run(accept(n))).is_none());
    assert_eq!(accepted, [false, false, true, false]);
    assert_eq!(
        meta.view()
            .account(account(2))
            .expect("readable")
            .expect("it exists")
            .password_hash
            .expect("it is set"),
        "7"
    );
}

#[test]
fn an_invitation_ends_when_its_maker_is_no_admin_any_more() {
    let with_role = |role| {
        let changes = AccountChanges { role: Some(role), ..AccountChanges::default() };
        AccessCommand::AccountSet { account: account(2), changes, by_token: None }
    };

    for end in
        [with_role(AccountRole::Viewer), AccessCommand::AccountRemove { account: account(2) }]
    {
        let mut meta = secured();
        meta.run(with_role(AccountRole::Admin).into());
        meta.run(token(5, Grant::Session));
        let invitation = TokenRecord::new(Hash([6; 32]), Grant::Invitation, Some(account(1)), "");
        let add =
            AccessCommand::TokenAdd(TokenRecord { made_by: Some(Hash([5; 32])), ..invitation });
        assert_eq!([add, end].map(|command| code(&meta.run(command.into()))), [None, None]);

        assert!(code(&meta.run(accept(6))).is_some());
    }
}
