//! What somebody has closed stays closed: stopped links, repeated uploads, and logins by an invitation.

use vs_core::{error::ErrorCode, hash::Hash};
use vs_library::folder::FolderPath;

use super::access::{account, secured};
use crate::{
    meta::{
        AccessCommand, Command, CommandEntry, LibraryCommand,
        remnants::Remnant,
        table::{
            Grant, Principals, TokenRecord, ViewerId,
            receipts::{Receipt, Received},
            tokens::{ShownAgain, Suspension},
        },
    },
    testing::{TestMeta, code, content_hash, video_id},
};

const LINK: Hash = Hash([5; 32]);
const INVITATION: Hash = Hash([6; 32]);
const SESSION: Hash = Hash([7; 32]);

/// What `golden/commands-v26-closing.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let purged =
        Receipt { owner: ViewerId::FIRST, item: Received::Purged { sha256: content_hash(1) } };
    let commands: [Command; 8] = [
        AccessCommand::TokenAdd(TokenRecord {
            keeps_location: true,
            withheld: [video_id(2)].into(),
            ..link()
        })
        .into(),
        AccessCommand::TokenAdd(token(SESSION, Grant::AppPassword)).into(),
        AccessCommand::LinksResume {
            hashes: vec![LINK],
            shown: ShownAgain::Only([video_id(2)].into()),
        }
        .into(),
        login(SESSION).into(),
        LibraryCommand::ReceiptsAdd { receipts: vec![purged] }.into(),
        LibraryCommand::TrackOwnerSet {
            video: video_id(1),
            track: "poster".to_owned(),
            is_owner: true,
        }
        .into(),
        LibraryCommand::RemnantsErase { remnants: vec![Remnant::Event(1), Remnant::Link(LINK)] }
            .into(),
        LibraryCommand::ErasureEnd { index: 9 }.into(),
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

fn token(hash: Hash, grant: Grant) -> TokenRecord {
    TokenRecord::new(hash, grant, Some(account(1)), "")
}

fn link() -> TokenRecord {
    token(LINK, Grant::Link { video: video_id(1), may_download: true })
}

fn login(session: Hash) -> AccessCommand {
    AccessCommand::InvitationLogin {
        hash: INVITATION,
        session: TokenRecord { is_plain: true, ..token(session, Grant::Session) },
    }
}

fn viewers(accounts: &[u8]) -> AccessCommand {
    let viewers = Principals::from_iter(accounts.iter().map(|n| account(*n).into()));
    AccessCommand::ViewersSet { video: video_id(1), viewers: Some(viewers) }
}

#[track_caller]
fn run(meta: &mut TestMeta, command: impl Into<Command>) {
    assert_eq!(code(&meta.run(command.into())), None);
}

fn with_link() -> TestMeta {
    let mut meta = secured();
    meta.upload(1, 1);
    run(&mut meta, AccessCommand::TokenAdd(link()));
    meta
}

fn suspension(meta: &TestMeta) -> Option<Suspension> {
    meta.view().token(LINK).expect("readable").expect("it exists").suspension
}

#[test]
fn a_link_stops_when_viewers_are_taken_away_but_not_when_some_are_added() {
    let mut meta = with_link();
    run(&mut meta, viewers(&[1]));
    assert_eq!(suspension(&meta), Some(Suspension::Restricted));

    run(&mut meta, AccessCommand::LinksResume { hashes: vec![LINK], shown: ShownAgain::All });
    run(&mut meta, viewers(&[1, 2]));
    assert_eq!(suspension(&meta), None);

    run(&mut meta, viewers(&[2]));
    assert_eq!(suspension(&meta), Some(Suspension::Restricted));
}

#[test]
fn a_link_stops_when_its_video_moves_into_a_private_folder_but_not_into_an_open_one() {
    let mut meta = with_link();
    let move_to = |folder| LibraryCommand::VideosMove {
        videos: vec![video_id(1)],
        folder: FolderPath::of_tag(folder),
    };
    let folder = FolderPath::of_tag("Safe");
    run(
        &mut meta,
        LibraryCommand::FolderViewersSet { folder, owner: None, viewers: Some(Principals::new()) },
    );

    run(&mut meta, move_to("Open"));
    assert_eq!(suspension(&meta), None);

    run(&mut meta, move_to("Safe/Below"));
    assert_eq!(suspension(&meta), Some(Suspension::Restricted));
}

#[test]
fn an_invitation_opens_one_session_and_sets_no_password() {
    let mut meta = secured();
    run(&mut meta, AccessCommand::TokenAdd(token(INVITATION, Grant::Invitation)));
    let before = meta.view().account(account(1)).expect("readable");

    run(&mut meta, login(SESSION));
    assert_eq!(code(&meta.run(login(LINK).into())), Some(ErrorCode::Unauthenticated));

    assert_eq!(meta.view().account(account(1)).expect("readable"), before);
    assert!(meta.view().token(SESSION).expect("readable").is_some_and(|session| session.is_plain));
    assert_eq!(meta.view().token(LINK).expect("readable"), None);
}
