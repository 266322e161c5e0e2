//! The index knows nothing of permissions, so none of these tests lets it catch up with a change.

use std::collections::BTreeSet;

use vs_core::{
    hash::Hash,
    id::{AccountId, PrincipalId, VideoId},
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::{
    access::caller::{Caller, TokenHolder},
    meta::{
        AccessCommand, AccountChanges, Command, LibraryCommand,
        table::{Grant, TlsStage, TokenRecord},
    },
};

use super::support::{TempSearch, titles, typed};

/// Two videos that speak of a present, and a viewer who sees both so far.
struct Household {
    node: TempSearch,
    surprise: VideoId,
    ana: Caller,
}

impl Household {
    #[boxed]
    async fn new() -> Self {
        let node = TempSearch::new().await;
        let ana = add_viewer(&node).await;
        node.add("Open/Walk", &["A present for the dog"]).await;
        let surprise = node.add("Plans/Surprise", &["The present is a bicycle"]).await;
        node.catch_up().await;
        Self { node, surprise, ana }
    }

    fn only_ana(&self) -> Option<BTreeSet<PrincipalId>> {
        Some(self.ana.account().into_iter().map(Into::into).collect())
    }

    async fn page(&self, request: v1::FindRequest) -> v1::BrowseResponse {
        self.node.search.find(&self.ana, request).await.expect("it answers")
    }

    /// Requires that Ana finds nothing of the surprise between these two commands.
    #[boxed]
    async fn assert_hidden_between(&self, hide: Command, show: Command) {
        assert_eq!(self.page(typed("present")).await.total, 2);

        self.node.propose(hide).await;
        for text in ["bicycle", "surprise", "surprize", "rpris"] {
            let page = self.page(typed(text)).await;
            assert_eq!((page.entries.len(), page.total), (0, 0), "{text}");
        }
        let page = self.page(v1::FindRequest { limit: 1, ..typed("present") }).await;
        assert_eq!(titles(&page), ["Walk"]);
        assert_eq!((page.total, page.is_total_open), (1, false));

        self.node.propose(show).await;
        assert_eq!(titles(&self.page(typed("bicycle")).await), ["Surprise"]);
    }
}

async fn add_viewer(node: &TempSearch) -> Caller {
    let hash = Hash::of(b"secret");
    let secure =
        AccessCommand::Secure { authority: hash, replaces: None, goal: TlsStage::Accepting };
    node.propose(secure.into()).await;
    let admin = AccessCommand::AdminToken { account: AccountId::from_random([0; 16]), hash };
    node.propose(admin.into()).await;

    let id = AccountId::from_random([1; 16]);
    let changes = AccountChanges::default();
    let add = AccessCommand::AccountAdd { account: id, name: "ana".to_owned(), changes };
    node.propose(add.into()).await;

    let state = node.library.node.meta.local();
    let account = state.view().account(id).expect("readable").expect("added");
    let token = TokenRecord::new(Hash::of(b"ana"), Grant::Session, Some(id), "");
    Caller::Token(Box::new(TokenHolder { token, account }))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_in_the_trash_leaves_no_trace() {
    let household = Household::new().await;
    let video = household.surprise;
    household
        .assert_hidden_between(Command::VideoTrash { video }, Command::VideoRestore { video })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_in_a_private_folder_leaves_no_trace() {
    let household = Household::new().await;
    let limit_to = |viewers| {
        let folder = FolderPath::of_tag("Plans");
        Command::from(LibraryCommand::FolderViewersSet { folder, owner: None, viewers })
    };
    let nobody = Some(BTreeSet::new());
    household.assert_hidden_between(limit_to(nobody), limit_to(household.only_ana())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_video_leaves_no_trace() {
    let household = Household::new().await;
    let video = household.surprise;
    let limit_to = |viewers| Command::from(AccessCommand::ViewersSet { video, viewers });
    let nobody = Some(BTreeSet::new());
    household.assert_hidden_between(limit_to(nobody), limit_to(household.only_ana())).await;
}
