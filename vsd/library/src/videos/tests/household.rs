//! A family whose folder `Films` is for the adults, and whose child is limited to `Kids`.

use vs_core::id::GroupId;
use vs_library::folder::FolderPath;
use vsd_base::call::Call;
use vsd_core_state::meta::{
    AccessCommand, AccountChanges, NewLimit,
    table::{AccountRole, Principals},
};
use vsd_meta::testing::propose_accepted;

use crate::testing::TempLibrary;

/// Ana runs the library and owns its videos: `Films/Heat`, `Kids/Songs` and `Holiday`.
pub(super) struct Household {
    pub(super) library: TempLibrary,
    pub(super) ana: Call,
    /// An editor, who is in the group `adults`.
    pub(super) ben: Call,
    /// A viewer, who is limited to `Kids`.
    pub(super) tom: Call,
    /// An uploader, who is neither.
    pub(super) guest: Call,
}

impl Household {
    pub(super) async fn new() -> Self {
        let library = TempLibrary::new().await;
        let household = Self {
            ana: library.add_account("ana", AccountRole::Operator).await,
            ben: library.add_account("ben", AccountRole::Editor).await,
            tom: library.add_account("tom", AccountRole::Viewer).await,
            guest: library.add_account("guest", AccountRole::Uploader).await,
            library,
        };
        let Self { library, ana, ben, tom, .. } = &household;

        let group = GroupId::from_random(rand::random());
        let members = ben.caller.account().into_iter().collect();
        household
            .propose(AccessCommand::GroupAdd { group, name: "adults".to_owned(), members })
            .await;
        household.limit(tom, "Kids").await;

        library.limit_folder(ana, "Films", Some(&["group:adults"])).await;
        for path in ["Films/Heat", "Kids/Songs", "Holiday"] {
            library.add_at(ana, path).await;
        }
        household
    }

    pub(super) async fn propose(&self, command: AccessCommand) {
        propose_accepted(&self.library.meta, command.into()).await;
    }

    pub(super) async fn limit(&self, person: &Call, folder: &str) {
        let account = person.caller.account().expect("it has an account");
        let limit = Some(NewLimit::Only([FolderPath::of_tag(folder)].into()));
        let changes = AccountChanges { limit, ..AccountChanges::default() };
        self.propose(AccessCommand::AccountSet { account, changes, by_token: None }).await;
    }

    pub(super) fn viewers(people: &[&Call]) -> Principals {
        people.iter().filter_map(|person| person.caller.account()).map(Into::into).collect()
    }

    pub(super) async fn show_only_to(&self, title: &str, people: &[&Call]) {
        let video = self.library.find(&self.ana.caller, title).await.expect("it is there").id;
        self.propose(AccessCommand::ViewersSet { video, viewers: Some(Self::viewers(people)) })
            .await;
    }
}
