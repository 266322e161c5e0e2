//! Command version 9: restores, owners, links that end with their token, and uploads that change
//! while they are open.

use std::collections::BTreeMap;

use vs_core::{error::ErrorCode, hash::Hash, id::ClusterId, layout::Scheme};

use super::access::{account, secured};
use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, RestoreCommand, RestoredVideo,
        UploadAmendment, UploadBegin,
        table::{Grant, Redundancy, Response, TokenRecord},
    },
    testing::{begin, code, content_hash, upload_id, video_id},
};

const MAKER: Hash = Hash([2; 32]);

fn link(n: u8, made_by: Option<Hash>) -> TokenRecord {
    let grant = Grant::Link { video: video_id(1), may_download: true };
    TokenRecord { made_by, ..TokenRecord::new(Hash([n; 32]), grant, Some(account(2)), "") }
}

pub(super) fn amendment() -> UploadAmendment {
    UploadAmendment {
        on_duplicate: None,
        upload: upload_id(1),
        title: "Late".to_owned(),
        description: "Behind the file".to_owned(),
        tags: BTreeMap::from([("year".to_owned(), "2024".to_owned())]),
        renditions: vec!["360p".to_owned()],
        redundancy: Redundancy::Replicate(2),
        is_private: true,
    }
}

pub(super) fn restored_video() -> RestoredVideo {
    RestoredVideo {
        video: video_id(1),
        created_ms: 2,
        file_modified_ms: Some(1),
        views: 3,
        viewed_ms: Some(4),
        days: Vec::new(),
        owner: Some(account(2)),
        viewers: Some([account(3).into()].into()),
        media: None,
    }
}

/// What `golden/commands-v9.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let video = restored_video();
    let changes =
        AccountChanges { password_hash: Some("hash".to_owned()), ..AccountChanges::default() };

    let commands = [
        Command::Upgrade { version: 9 },
        Command::UploadBegin(Box::new(UploadBegin {
            tus_metadata: "filename YQ==".to_owned(),
            ..begin(1)
        })),
        Command::UploadAmend(Box::new(amendment())),
        Command::UploadRepin { upload: upload_id(1) },
        AccessCommand::TokenAdd(link(3, Some(MAKER))).into(),
        AccessCommand::TokenRevokeWithLinks { hash: MAKER }.into(),
        AccessCommand::OwnerSet { video: video_id(1), owner: account(3) }.into(),
        RestoreCommand::Account {
            account: account(4),
            name: "eva".to_owned(),
            changes,
            created_ms: 5,
            external_id: None,
        }
        .into(),
        RestoreCommand::Link(link(4, None)).into(),
        RestoreCommand::AccessDone { source: ClusterId::from_random([7; 16]), saved_ms: 6 }.into(),
        RestoreCommand::Video(video).into(),
    ];

    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

#[test]
fn a_revoked_token_makes_no_link_and_no_restore_revives_one() {
    let mut meta = secured();
    meta.run(
        AccessCommand::TokenAdd(TokenRecord::new(MAKER, Grant::Session, Some(account(2)), ""))
            .into(),
    );
    meta.run(AccessCommand::TokenAdd(link(3, Some(MAKER))).into());
    meta.run(AccessCommand::TokenRevokeWithLinks { hash: MAKER }.into());

    let late = meta.run(AccessCommand::TokenAdd(link(4, Some(MAKER))).into());
    assert_eq!(code(&late), Some(ErrorCode::Unauthenticated));

    assert_eq!(meta.run(RestoreCommand::Link(link(3, None)).into()), Response::Done);
    assert!(meta.view().tokens().expect("readable").iter().all(|token| !token.is_open_link(0)));
}

#[test]
fn an_upload_is_amended_and_repinned_only_until_its_last_byte() {
    let mut meta = secured();
    meta.run(Command::UploadBegin(Box::new(begin(1))));
    let changes = [
        Command::UploadAmend(Box::new(amendment())),
        Command::UploadRepin { upload: upload_id(1) },
    ];
    changes.iter().for_each(|change| assert_eq!(meta.run(change.clone()), Response::Done));

    let upload = meta.view().upload(upload_id(1)).expect("readable").expect("it is open");
    let asset = meta.view().asset(upload.asset).expect("readable").expect("it is open");
    assert_eq!((upload.title.as_str(), upload.access.viewers), ("Late", Some([].into())));
    assert_eq!((asset.scheme, asset.options), (Scheme::Replicate(2), upload.options));

    meta.run(Command::UploadReceived {
        upload: upload.id,
        ballot: upload.ballot,
        sha256: content_hash(1),
        bytes: 1,
    });
    changes
        .iter()
        .for_each(|change| assert_eq!(code(&meta.run(change.clone())), Some(ErrorCode::Conflict)));
}
