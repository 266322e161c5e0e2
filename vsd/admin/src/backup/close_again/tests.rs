use vs_core::{
    hash::Hash,
    id::{AccountId, GroupId, NodeId},
};
use vs_library::folder::FolderPath;
use vsd_core_state::{
    access::caller::TokenHolder,
    meta::begin_incarnation,
    meta::table::{AuditEntry, AuditFacts, TlsStage, TokenRecord},
    testing::{TestMeta, code, video_id},
};

use super::*;
use crate::backup::people::saved_account;

const LATE_MS: u64 = 1 << 40;

fn id(number: u8) -> AccountId {
    AccountId::from_random([number; 16])
}

/// A library with `admin` and the operator `ben`, and a backup that has all of it.
struct Recovered {
    meta: TestMeta,
    saved: v1::CloseAgainRequest,
    caller: Caller,
}

impl Recovered {
    fn new() -> Self {
        let open_tokens = Some(v1::IdList { ids: vec![Hash([1; 32]).short()] });
        let saved =
            v1::CloseAgainRequest { saved_at_ms: LATE_MS, open_tokens, ..Default::default() };
        let mut library = Self { meta: TestMeta::new(), saved, caller: Caller::AuthDisabled };

        let changes =
            AccountChanges { role: Some(AccountRole::Operator), ..AccountChanges::default() };
        library.run(AccessCommand::AdminToken { account: id(1), hash: Hash([1; 32]) });
        library.run(AccessCommand::Secure {
            authority: Hash([9; 32]),
            replaces: None,
            goal: TlsStage::Accepting,
        });
        library.run(AccessCommand::AccountAdd { account: id(2), name: "ben".to_owned(), changes });
        library.saved.accounts =
            library.meta.view().accounts().expect("readable").iter().map(saved_account).collect();
        library
    }

    fn run(&mut self, command: impl Into<Command>) {
        assert_eq!(code(&self.meta.run(command.into())), None);
    }

    fn add_link(&mut self, number: u8, grant: Grant) {
        self.run(AccessCommand::TokenAdd(TokenRecord::new(
            Hash([number; 32]),
            grant,
            Some(id(1)),
            "x",
        )));
    }

    /// Adds an entry as releases before command version 25 wrote it.
    fn audit(&mut self, wall_ms: u64, who: &str, subject: &str) {
        self.audit_with_targets(wall_ms, who, subject, None);
    }

    fn audit_with_targets(
        &mut self,
        wall_ms: u64,
        who: &str,
        subject: &str,
        targets: Option<&[AuditTarget]>,
    ) {
        let facts = AuditFacts {
            who: who.to_owned(),
            subject: subject.to_owned(),
            outcome: "ok".to_owned(),
            targets: targets.map(|targets| targets.iter().copied().collect()),
            ..AuditFacts::default()
        };
        self.run(AccessCommand::Audit {
            entries: vec![AuditEntry {
                id: Default::default(),
                wall_ms,
                node: NodeId(1),
                facts,
                count: 1,
            }],
        });
    }

    /// Gives `Family` these viewers in the library, and only `ben` in the backup.
    fn set_folder(&mut self, viewers: &[u8], saved_ms: u64) {
        let viewers = Some(viewers.iter().map(|number| id(*number).into()).collect());
        self.run(LibraryCommand::FolderViewersSet {
            folder: FolderPath::of_tag("Family"),
            owner: None,
            viewers,
        });
        self.saved.folders = vec![v1::SavedFolderViewers {
            folder: "Family".to_owned(),
            owner: String::new(),
            viewers: vec!["ben".to_owned()],
            set_at_ms: saved_ms,
            more_json: String::new(),
        }];
    }

    /// Carries out the plan, and checks that it reports these words.
    #[track_caller]
    fn assert_plan(&mut self, closed: &[&str], conflicts: &[&str]) {
        let comparison = Comparison {
            view: &self.meta.view(),
            saved: &self.saved,
            caller: &self.caller,
            recovered_ms: LATE_MS + 1,
            unknown_to_backup: periods_unknown_to_backup(&self.meta.view(), &self.saved)
                .expect("readable"),
            now_ms: LATE_MS + 2,
        };
        let ClosePlan { commands, report } = comparison.plan().expect("readable");
        commands.into_iter().for_each(|command| self.run(command));

        for (found, expected) in [(&report.closed, closed), (&report.conflicts, conflicts)] {
            assert!(
                found.len() == expected.len()
                    && found.iter().zip(expected).all(|(text, word)| text.contains(word)),
                "{report:?}"
            );
        }
    }
}

fn video_link() -> Grant {
    Grant::Link { video: video_id(1), may_download: false }
}

#[test]
fn a_revoked_link_is_revoked_again() {
    let mut library = Recovered::new();
    library.add_link(5, video_link());
    library.assert_plan(&["link 0505"], &[]);
    library.assert_plan(&[], &[]);
}

#[test]
fn what_is_younger_than_the_backup_stays() {
    let mut library = Recovered::new();
    library.add_link(5, video_link());
    library.saved.accounts.clear();
    library.saved.saved_at_ms = 1;
    library.assert_plan(&[], &[]);
}

#[test]
fn an_older_backup_proves_only_links_to_videos() {
    let mut library = Recovered::new();
    library.add_link(5, video_link());
    library.add_link(6, Grant::FolderLink { folder: FolderPath::of_tag("A"), may_download: false });
    library.saved.open_tokens = None;
    library.assert_plan(&["link 0505"], &["share revoke 0606", "token ls"]);
}

#[test]
fn a_lost_link_is_named_but_not_opened() {
    let mut library = Recovered::new();
    library.saved.links.push("07070707".to_owned());
    library.assert_plan(&[], &["1 link did not survive"]);
}

#[test]
fn the_last_admin_is_only_named() {
    let mut library = Recovered::new();
    library.saved.accounts.clear();
    library.assert_plan(&["account ben"], &["last admin"]);
}

#[test]
fn the_caller_is_only_named() {
    let mut library = Recovered::new();
    let view = library.meta.view();
    let account = view.account(id(1)).expect("readable").expect("it exists");
    let token = view.token(Hash([1; 32])).expect("readable").expect("it exists");
    library.caller = Caller::Token(TokenHolder { account, token }.into());

    library.saved.accounts.remove(0);
    library.saved.open_tokens = Some(v1::IdList::default());
    library.assert_plan(&[], &["token revoke", "is running this restore"]);
}

#[test]
fn an_account_that_the_admin_names_stays() {
    let mut library = Recovered::new();
    library.saved.accounts.pop();
    library.saved.kept_accounts.push("ben".to_owned());
    library.assert_plan(&[], &[]);
}

#[test]
fn a_later_namesake_does_not_keep_an_account() {
    let mut library = Recovered::new();
    library.saved.accounts[1].created_at_ms += 1;
    library.assert_plan(&["account ben"], &[]);
}

#[test]
fn a_role_only_goes_down() {
    let mut library = Recovered::new();
    library.saved.accounts[1].role = "admin".to_owned();
    library.assert_plan(&[], &[]);
    library.saved.accounts[1].role = "viewer (limited)".to_owned();
    library.assert_plan(&["role operator of ben"], &[]);
}

#[test]
fn another_password_is_only_named() {
    let mut library = Recovered::new();
    library.saved.accounts[1].password_hash = Some("other".to_owned());
    library.assert_plan(&[], &["ben keeps their current password"]);
}

#[test]
fn a_later_rule_narrows_a_folder() {
    let mut library = Recovered::new();
    library.set_folder(&[1, 2], LATE_MS);
    library.assert_plan(&["folder Family"], &[]);
}

#[test]
fn a_later_rule_lets_nobody_in() {
    let mut library = Recovered::new();
    library.set_folder(&[], LATE_MS);
    library.assert_plan(&[], &["different viewers"]);
}

#[test]
fn a_rule_from_after_the_recovery_stays() {
    let mut library = Recovered::new();
    library.set_folder(&[1, 2], 1);
    library.assert_plan(&[], &["different viewers"]);
}

#[test]
fn a_backup_from_before_the_recovered_state_proves_nothing() {
    let mut library = Recovered::new();
    library.audit(500, "admin", "ben, operator");
    let is_proof = |at_ms| is_from_lost_time(&library.meta.view(), at_ms, 900).expect("readable");
    assert_eq!([400, 600, 1_000].map(is_proof), [false, true, false]);
}

#[test]
fn an_account_that_an_admin_has_changed_since_stays() {
    let mut library = Recovered::new();
    library.saved.accounts.pop();
    library.audit(LATE_MS + 1, "admin", "ben, password");
    library.assert_plan(&[], &["changed after the recovery"]);
}

#[test]
fn a_removed_account_cannot_keep_itself() {
    let mut library = Recovered::new();
    library.saved.accounts.pop();
    library.audit(LATE_MS + 1, "ben", "ben, password");
    library.assert_plan(&["account ben"], &[]);
}

#[test]
fn a_group_that_an_admin_has_changed_since_stays() {
    let mut library = Recovered::new();
    let group = GroupId::from_random([3; 16]);
    library.run(AccessCommand::GroupAdd {
        group,
        name: "kids".to_owned(),
        members: BTreeSet::new(),
    });
    library.saved.groups = Some(v1::IdList::default());

    library.audit(LATE_MS + 1, "admin", "group:kids +ben");
    library.assert_plan(&[], &["has been modified since"]);
}

#[test]
fn a_folder_with_the_name_of_an_account_does_not_keep_it() {
    let mut library = Recovered::new();
    library.saved.accounts.pop();
    library.audit_with_targets(LATE_MS + 1, "admin", "ben for nobody", Some(&[]));
    library.assert_plan(&["account ben"], &[]);
}

#[test]
fn the_target_of_an_entry_keeps_an_account() {
    let mut library = Recovered::new();
    library.saved.accounts.pop();
    library.audit_with_targets(LATE_MS + 1, "admin", "", Some(&[AuditTarget::Account(id(2))]));
    library.assert_plan(&[], &["changed after the recovery"]);
}

#[test]
fn an_account_that_an_earlier_recovery_may_have_lost_stays() {
    let mut library = Recovered::new();
    library.saved.accounts.pop();
    library.saved.lost_periods.push(v1::LostPeriod { after_ms: 0, recovered_ms: LATE_MS - 1 });
    library.assert_plan(&[], &["an earlier recovery may have lost it"]);
}

#[test]
fn a_backup_is_compared_with_the_recovery_that_has_lost_its_time() {
    let mut library = Recovered::new();
    for (changed_ms, recovered_ms) in [(500, 900), (1_000, 2_000)] {
        library.audit(changed_ms, "admin", "ben");
        library.meta.change(|txn| begin_incarnation(txn, recovered_ms)).expect("it has a cluster");
    }

    let recovery_after = |saved_ms| library.meta.view().recovery_after(saved_ms).expect("readable");
    assert_eq!([600, 1_500].map(recovery_after), [Some(900), Some(2_000)]);
}
