//! Command version 17: edits that a node has decided on its own state.

use vs_core::hash::Hash;
use vs_library::folder::FolderPath;

use super::access::{account, secured};
use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, LibraryCommand,
        table::{AccountRole, ClientId, Response, edit_basis::EditBasis},
    },
    testing::{TestMeta, code, video_id},
};

fn retitle(title: &str, basis: Option<EditBasis>) -> Command {
    LibraryCommand::VideoEdit {
        video: video_id(1),
        expected_revision: None,
        title: Some(title.to_owned()),
        description: None,
        tags_set: [].into(),
        tags_unset: [].into(),
        facts: Box::default(),
        basis,
        cleared: [].into(),
    }
    .into()
}

/// What `golden/commands-v17.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let entry = |account| {
        let basis = EditBasis { account, records: Hash([7; 32]) };
        CommandEntry { wall_ms: 1, client: None, command: retitle("Ebb", Some(basis)) }
    };
    vec![entry(None), entry(Some(account(2)))]
}

fn with_video() -> TestMeta {
    let mut meta = secured();
    meta.upload(1, 1);
    meta
}

fn basis(meta: &TestMeta) -> Option<EditBasis> {
    Some(meta.view().edit_basis(video_id(1), Some(account(2))).expect("readable"))
}

fn title(meta: &TestMeta) -> String {
    meta.view().video(video_id(1)).expect("readable").expect("it exists").title
}

#[test]
fn an_edit_is_outdated_once_its_video_its_account_or_a_folder_has_changed() {
    let folder = || FolderPath::of_tag("Family");
    let demotion = AccountChanges { role: Some(AccountRole::Viewer), ..AccountChanges::default() };
    let changes: [Command; 4] = [
        AccessCommand::ViewersSet { video: video_id(1), viewers: Some([].into()) }.into(),
        LibraryCommand::VideosMove { videos: vec![video_id(1)], folder: folder() }.into(),
        AccessCommand::AccountSet { account: account(2), changes: demotion, by_token: None }.into(),
        LibraryCommand::FolderViewersSet {
            folder: folder(),
            owner: None,
            viewers: Some([].into()),
        }
        .into(),
    ];

    let mut meta = with_video();
    for (nth, change) in changes.into_iter().enumerate() {
        let before = basis(&meta);
        assert_eq!(code(&meta.run(change)), None);
        assert_eq!(meta.run(retitle("Stale", before)), Response::Outdated, "after change {nth}");

        let fresh = format!("Fresh {nth}");
        meta.run(retitle(&fresh, basis(&meta)));
        assert_eq!(title(&meta), fresh);
    }
}

#[test]
fn an_outdated_edit_is_decided_again_under_its_number_and_applied_once() {
    let mut meta = with_video();
    let client = ClientId(uuid::Uuid::from_u128(1));
    meta.run(Command::ClientOpen { client });
    let stale = basis(&meta);
    meta.run(retitle("By another", None));

    let mut send =
        |command| meta.apply_entry(CommandEntry { wall_ms: 0, client: Some((client, 1)), command });
    assert_eq!(send(retitle("Ebb", stale)), Response::Outdated);
    let applied = send(retitle("Ebb", None));
    assert_eq!(send(retitle("Ebb", stale)), applied, "a late copy of the first gets that answer");
    assert_eq!(title(&meta), "Ebb");
}
