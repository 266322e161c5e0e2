//! Single sign-on, the sessions of applications, and ephemeral nodes.

use uuid::Uuid;
use vs_core::{hash::Hash, id::NodeId};

use super::access::{account, secured};
use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, RestoreCommand,
        table::{
            AccountRole, Grant, NodeSpec, Response, Role, SettingName, TokenRecord,
            accounts::ExternalId,
            nodes::GONE_NODES_KEPT,
            tokens::{TOKENS_MAX, Tokens},
        },
    },
    testing::{TestMeta, code, spec},
};

const SESSION: Hash = Hash([7; 32]);

fn person(issuer: &str, subject: &str) -> ExternalId {
    ExternalId { issuer: issuer.to_owned(), subject: subject.to_owned() }
}

fn login(new: u8, name: &str, external_id: ExternalId, role: AccountRole) -> Command {
    AccessCommand::ExternalLogin {
        account: account(new),
        name: name.to_owned(),
        profile: None,
        external_id,
        role,
        issued_s: 5,
    }
    .into()
}

fn open_session(expires_ms: u64) -> Command {
    let session = TokenRecord::new(SESSION, Grant::Session, Some(account(2)), "");
    AccessCommand::TokenAdd(TokenRecord {
        refreshes: Some(0),
        expires_ms: Some(expires_ms),
        ..session
    })
    .into()
}

fn refresh() -> Command {
    AccessCommand::SessionRefresh { hash: SESSION, refreshes: 0, expires_ms: u64::MAX }.into()
}

/// The end of `golden/commands-v14.bin`.
pub(super) fn commands() -> [Command; 6] {
    let restore = RestoreCommand::Account {
        account: account(5),
        name: "eva".to_owned(),
        changes: AccountChanges::default(),
        created_ms: 5,
        external_id: Some(person("a", "2")),
    };
    let spec = NodeSpec { version: "0.1.0".to_owned(), ..spec() };
    [
        login(4, "ana", person("a", "1"), AccountRole::Viewer),
        restore.into(),
        open_session(9),
        refresh(),
        Command::SettingSet { name: SettingName::AccountsRegistration, value: 2 },
        Command::NodeJoinEphemeral { key: Uuid::nil(), spec },
    ]
}

#[test]
fn a_person_is_known_by_issuer_and_subject_and_never_by_name() {
    let mut meta = secured();
    meta.run(login(4, "ana", person("a", "1"), AccountRole::Operator));
    meta.run(login(5, "ana", person("b", "1"), AccountRole::Viewer));
    meta.run(login(6, "admin", person("a", "2"), AccountRole::Viewer));
    meta.run(login(7, "ben", person("a", "1"), AccountRole::Viewer));

    let accounts = meta.view().accounts().expect("readable");
    assert_eq!(
        accounts.iter().map(|it| format!("{} {}", it.name, it.role)).collect::<Vec<_>>(),
        [
            "admin admin",
            "ana uploader",
            "ben uploader",
            "ana-2 viewer",
            "ana-3 viewer",
            "admin-2 viewer"
        ]
    );
}

#[test]
fn a_refresh_prolongs_a_session_unless_it_has_expired() {
    for (before_ms, after_ms) in [(0, 0), (u64::MAX - 1, u64::MAX)] {
        let mut meta = secured();
        meta.run(open_session(before_ms));
        meta.run(refresh());
        assert_eq!(
            meta.view().token(SESSION).expect("readable").and_then(|it| it.expires_ms),
            Some(after_ms)
        );
    }
}

#[test]
fn a_full_table_of_tokens_gives_up_an_ended_one_but_none_that_works() {
    let mut meta = secured();
    let hash_of = |no: usize| Hash::of(&no.to_le_bytes());
    let session =
        |no, owner| TokenRecord::new(hash_of(no), Grant::Session, Some(account(owner)), "");
    let log_in = |no| AccessCommand::TokenAdd(session(no, 2)).into();

    // Commands would take minutes to fill it.
    let room = TOKENS_MAX - meta.view().tokens().expect("readable").len();
    meta.change(|txn| {
        for no in 0..room {
            let expires_ms = (no == 0).then_some(0);
            txn.put::<Tokens>(&hash_of(no), &TokenRecord { expires_ms, ..session(no, 3) });
        }
    });

    assert_eq!(meta.run(log_in(TOKENS_MAX)), Response::Done);
    assert_eq!(meta.view().token(hash_of(0)).expect("readable"), None);
    assert!(code(&meta.run(log_in(TOKENS_MAX + 1))).is_some());
}

#[test]
fn ephemeral_nodes_do_not_pile_up_and_one_that_gets_data_stays() {
    let mut meta = secured();
    let join = |meta: &mut TestMeta, key| {
        let spec = NodeSpec { roles: [].into(), ..spec() };
        match meta.run(Command::NodeJoinEphemeral { key: Uuid::from_u128(key), spec }) {
            Response::Node { node, .. } => node,
            other => panic!("{other:?}"),
        }
    };

    for key in 1..=GONE_NODES_KEPT as u128 + 20 {
        let node = join(&mut meta, key);
        meta.run(Command::NodeRemove { node, layout: None, lost: false, job: None });
    }
    let node = join(&mut meta, 0);
    assert_eq!(meta.view().all_nodes().expect("readable").len(), GONE_NODES_KEPT + 2);
    assert_eq!(
        [1, 2, node.0 + 1].map(|id| meta.view().is_node_removed(NodeId(id)).ok()),
        [false, true, false].map(Some)
    );

    let spec = NodeSpec { roles: [Role::Storage].into(), ..spec() };
    meta.run(Command::NodeUpdate { node, spec, dirs: Vec::new() });
    assert!(meta.view().node(node).expect("readable").is_some_and(|it| !it.is_ephemeral));
}
