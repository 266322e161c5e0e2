//! Command version 8: the way to TLS, accounts, tokens, quotas, and the version that is held back.

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AccountId, Ballot, NodeId},
};

use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, UploadBegin,
        table::{
            AccountRole, AuditEntry, AuditFacts, Grant, Response, Scope, SettingName, TlsStage,
            TokenRecord, VideoAccess,
        },
    },
    testing::{ORIGINAL_BYTES, TestMeta, begin, code, content_hash, spec, upload_id, video_id},
};

const AUTHORITY: Hash = Hash([9; 32]);

pub(super) fn account(n: u8) -> AccountId {
    AccountId::from_random([n; 16])
}

fn changes(role: AccountRole, quota_bytes: u64) -> AccountChanges {
    AccountChanges { role: Some(role), quota_bytes: Some(quota_bytes), ..AccountChanges::default() }
}

fn token(n: u8, grant: Grant) -> AccessCommand {
    AccessCommand::TokenAdd(TokenRecord::new(Hash([n; 32]), grant, Some(account(2)), ""))
}

fn begin_as(owner: u8, n: u8) -> UploadBegin {
    UploadBegin {
        access: VideoAccess { owner: Some(account(owner)), viewers: None, is_confined: true },
        size: Some(ORIGINAL_BYTES),
        ..begin(n)
    }
}

/// An admin, and the uploaders 2 and 3 with room for two videos each.
fn set_up() -> [AccessCommand; 4] {
    let add = |n, name: &str| AccessCommand::AccountAdd {
        account: account(n),
        name: name.to_owned(),
        changes: changes(AccountRole::Uploader, 2 * ORIGINAL_BYTES),
    };
    [
        AccessCommand::AdminToken { account: account(1), hash: Hash([1; 32]) },
        AccessCommand::Secure { authority: AUTHORITY, replaces: None, goal: TlsStage::Required },
        add(2, "ana"),
        add(3, "ben"),
    ]
}

pub(super) fn secured() -> TestMeta {
    let mut meta = TestMeta::new();
    set_up().into_iter().for_each(|command| assert_eq!(meta.run(command.into()), Response::Done));
    meta
}

/// What `golden/commands-v8.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let facts = AuditFacts { who: "ana".to_owned(), ..AuditFacts::default() };
    let access = set_up().into_iter().chain([
        AccessCommand::StageReached {
            node: NodeId(1),
            authority: AUTHORITY,
            stage: TlsStage::Dialing,
        },
        AccessCommand::AccountSet {
            account: account(2),
            changes: changes(AccountRole::Operator, 0),
            by_token: Some(AUTHORITY),
        },
        token(2, Grant::Api { scopes: [Scope::Read, Scope::Metrics].into() }),
        token(3, Grant::Session),
        token(4, Grant::Join { is_reusable: false, used_by: None }),
        token(5, Grant::Link { video: video_id(1), may_download: true }),
        AccessCommand::TokenUse { hash: Hash([4; 32]), key: Uuid::nil() },
        AccessCommand::TokenRevoke { hash: Hash([2; 32]) },
        AccessCommand::ViewersSet { video: video_id(1), viewers: Some([account(3).into()].into()) },
        AccessCommand::Audit {
            entries: vec![AuditEntry {
                id: Uuid::nil(),
                wall_ms: 1,
                node: NodeId(1),
                facts,
                count: 1,
            }],
        },
        AccessCommand::AccountRemove { account: account(2) },
    ]);

    let others = [
        Command::Upgrade { version: 8 },
        Command::UploadBegin(Box::new(begin_as(2, 1))),
        Command::NodeHide { node: NodeId(2) },
        Command::BackupDone,
        Command::SettingSet { name: SettingName::AuditKeep, value: 1_000 },
    ];

    let commands = others.into_iter().chain(access.map(Command::from));
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

#[test]
fn a_stage_of_tls_begins_only_when_every_node_has_reached_the_one_before() {
    let mut meta = secured();
    meta.run(Command::NodeJoin { key: Uuid::max(), spec: spec() });
    let mut reach = |node, stage| {
        meta.run(
            AccessCommand::StageReached { node: NodeId(node), authority: AUTHORITY, stage }.into(),
        );
        meta.view().security().expect("readable").expect("secured").stage
    };
    use TlsStage::{Accepting, Dialing, Required};
    let stages = [
        reach(1, Accepting),
        reach(2, Accepting),
        reach(2, Dialing),
        reach(2, Accepting),
        reach(1, Dialing),
    ];
    assert_eq!(stages, [Accepting, Dialing, Dialing, Dialing, Required]);
}

#[test]
fn an_admin_stays_and_ended_tokens_do_not_come_back() {
    let mut meta = secured();
    let demote = AccessCommand::AccountSet {
        account: account(1),
        changes: changes(AccountRole::Operator, 0),
        by_token: None,
    };
    for command in [demote, AccessCommand::AccountRemove { account: account(1) }] {
        assert_eq!(code(&meta.run(command.into())), Some(ErrorCode::Conflict));
    }

    let tokens = [
        token(2, Grant::Session),
        token(3, Grant::Session),
        token(4, Grant::Api { scopes: [].into() }),
    ];
    let password = AccountChanges { password_hash: Some("new".to_owned()), ..Default::default() };
    let set = AccessCommand::AccountSet {
        account: account(2),
        changes: password,
        by_token: Some(Hash([3; 32])),
    };
    for command in tokens.clone().into_iter().chain([set]).chain(tokens) {
        meta.run(command.into());
    }

    let revoked = |meta: &TestMeta| {
        [2, 3, 4].map(|n| {
            meta.view().token(Hash([n; 32])).expect("readable").expect("known").revoked_ms.is_some()
        })
    };
    assert_eq!(revoked(&meta), [true, false, false]);

    meta.run(AccessCommand::AccountRemove { account: account(2) }.into());
    assert_eq!(revoked(&meta), [true; 3]);
}

#[test]
fn a_quota_counts_uploads_and_videos_and_a_hash_gives_nobody_the_video_of_another() {
    let mut meta = secured();
    let used = |meta: &TestMeta| {
        [2, 3].map(|n| {
            meta.view().account(account(n)).expect("readable").expect("known").used_bytes()
                / ORIGINAL_BYTES
        })
    };
    let asset = meta.open(begin_as(2, 1));
    meta.store_original(1, asset, Ballot(1), 1);
    meta.commit(1, asset, Ballot(1), 1);
    meta.open(begin_as(2, 2));
    assert_eq!(
        code(&meta.run(Command::UploadBegin(Box::new(begin_as(2, 3))))),
        Some(ErrorCode::NoSpace)
    );
    meta.run(Command::UploadAbort { upload: upload_id(2) });
    assert_eq!(used(&meta), [1, 0]);

    let own = meta.open(UploadBegin { offered_sha256: Some(content_hash(1)), ..begin_as(3, 4) });
    assert_eq!(meta.view().video(video_id(4)), Ok(None), "it has to send the bytes");
    meta.store_original(4, own, Ballot(1), 1);
    assert_eq!(
        meta.view().video(video_id(4)).expect("readable").map(|video| video.asset),
        Some(asset)
    );
    meta.run(Command::VideoPurge { video: video_id(1) });
    assert_eq!(used(&meta), [0, 1]);
}
