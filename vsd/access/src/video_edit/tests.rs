use std::sync::Arc;

use vs_core::{error::ErrorCode, hash::Hash, id::AccountId};
use vsd_cluster::testing::call_of;
use vsd_core_state::{
    access::caller::{Caller, TokenHolder},
    meta::{
        AccessCommand, AccountChanges,
        table::{AccountRole, Grant, TlsStage, TokenRecord},
    },
};
use vsd_library::{testing::TempLibrary, videos::describe::viewer_names};
use vsd_meta::testing::propose_accepted;

use super::*;
use crate::logins::Logins;

/// A library with three editors, and the video "Party", which `ana` and `ben` see.
struct Household {
    service: AccessService,
    call: Call,
    library: TempLibrary,
}

impl Household {
    async fn new() -> Self {
        let library = TempLibrary::new().await;
        let meta = library.node.meta.clone();
        let party = library.add_video("Party").await;

        let account = |number| AccountId::from_random([number; 16]);
        let add = |number, name: &str| AccessCommand::AccountAdd {
            account: account(number),
            name: name.to_owned(),
            changes: AccountChanges {
                role: Some(AccountRole::Editor),
                ..AccountChanges::default()
            },
        };
        let authority = Hash([9; 32]);
        for command in [
            AccessCommand::AdminToken { account: account(1), hash: Hash([1; 32]) },
            AccessCommand::Secure { authority, replaces: None, goal: TlsStage::Accepting },
            add(2, "ana"),
            add(3, "ben"),
            add(4, "cem"),
        ] {
            propose_accepted(&meta, command.into()).await;
        }

        let config = &library.node.config;
        let logins = Arc::new(Logins::new(config).expect("the defaults are valid"));
        let service =
            AccessService::new(config, meta, (*library).clone(), library.reader.clone(), logins);
        let call = call_of(Caller::AuthDisabled);
        service
            .store_viewers(&call, party, chosen(&["ana", "ben"]), false)
            .await
            .expect("accepted");
        Self { service, call: call_of(Caller::AuthDisabled), library }
    }

    async fn edit(&self, edit: Edit, viewers: NewViewers) -> Result<(), Failure> {
        self.service.edit_video_and_viewers(&self.call, "Party", edit, viewers).await
    }

    /// Who sees the video with this title.
    async fn viewers(&self, title: &str) -> Vec<String> {
        let video = self.library.find(&Caller::AuthDisabled, title).await.expect("it is there");
        let Some(ids) = &video.access.viewers else { return vec!["everyone".to_owned()] };
        viewer_names(&self.service.meta.local().view(), ids).expect("readable").names
    }
}

fn chosen(names: &[&str]) -> NewViewers {
    NewViewers::Chosen(names.iter().map(|name| (*name).to_owned()).collect())
}

fn retitle(title: &str) -> Edit {
    Edit { title: Some(title.to_owned()), ..Edit::default() }
}

/// The title is longer than any that is allowed.
fn invalid_edit() -> Edit {
    retitle(&"x".repeat(100_000))
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_changes_the_video_and_its_viewers() {
    let household = Household::new().await;

    household.edit(retitle("Feast"), chosen(&["ana", "cem"])).await.expect("accepted");

    assert_eq!(household.viewers("Feast").await, ["ana", "cem"]);
    let audited = household.call.audit_subject().expect("it is in the audit log");
    assert!(audited.ends_with("private ana,cem"), "{audited}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_opens_a_video_and_closes_it_again() {
    let household = Household::new().await;

    household.edit(Edit::default(), NewViewers::Everyone).await.expect("accepted");
    assert_eq!(household.viewers("Party").await, ["everyone"]);

    household.edit(Edit::default(), chosen(&["cem"])).await.expect("accepted");
    assert_eq!(household.viewers("Party").await, ["cem"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_edit_has_taken_access_and_given_none() {
    let household = Household::new().await;

    let refused =
        household.edit(invalid_edit(), chosen(&["ana", "cem"])).await.expect_err("too long");

    assert_eq!(refused.code, ErrorCode::Invalid);
    assert_eq!(household.viewers("Party").await, ["ana"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_edit_does_not_open_a_video_to_everyone() {
    let household = Household::new().await;

    let refused = household.edit(invalid_edit(), NewViewers::Everyone).await.expect_err("too long");

    assert_eq!(refused.code, ErrorCode::Invalid);
    assert_eq!(household.viewers("Party").await, ["ana", "ben"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_of_another_revision_changes_nothing() {
    let household = Household::new().await;
    let edit = Edit { if_revision: 99, ..retitle("Feast") };

    let refused = household.edit(edit, chosen(&["cem"])).await.expect_err("it has changed");

    assert_eq!(refused.code, ErrorCode::Conflict);
    assert_eq!(household.viewers("Party").await, ["ana", "ben"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_who_shuts_itself_out_still_makes_its_whole_edit() {
    let mut household = Household::new().await;
    let ben = household.service.meta.local().view().account_named("ben").expect("readable");
    let account = ben.expect("it exists");
    let token = TokenRecord::new(Hash([2; 32]), Grant::Session, Some(account.id), "");
    household.call = call_of(Caller::Token(Box::new(TokenHolder { token, account })));

    household.edit(retitle("Feast"), chosen(&["cem"])).await.expect("accepted");

    assert_eq!(household.viewers("Feast").await, ["cem"]);
}
