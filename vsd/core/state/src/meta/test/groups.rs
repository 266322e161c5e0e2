//! Command version 16: groups, limits, editors and display names.

use std::collections::BTreeSet;

use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{GroupId, PrincipalId},
    random::SplitMix64,
};
use vs_library::folder::FolderPath;

use super::{
    access::{account, secured},
    restore::amendment,
};
use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, ExternalProfile, LibraryCommand,
        MemberChanges, NewLimit, RestoreCommand, UploadAmendment, UploadBegin,
        table::{
            AccountRecord, AccountRole, Directory, FolderRename, FolderRules, Grant, OnDuplicate,
            Placed, Principals, Response, Scope, TokenRecord, VideoAccess, accounts::ExternalId,
        },
    },
    testing::{TestMeta, begin, code, upload_id, video_id},
};

const ANA: u8 = 2;
const BEN: u8 = 3;
const SIGNED_ON: u8 = 4;

fn group(n: u8) -> GroupId {
    GroupId::from_random([0x80 | n; 16])
}

fn add_group(n: u8, name: &str, members: &[u8]) -> AccessCommand {
    let members = members.iter().copied().map(account).collect();
    AccessCommand::GroupAdd { group: group(n), name: name.to_owned(), members }
}

fn folders(paths: &[&str]) -> BTreeSet<FolderPath> {
    paths.iter().copied().map(FolderPath::of_tag).collect()
}

fn only(paths: &[&str]) -> AccountChanges {
    AccountChanges { limit: Some(NewLimit::Only(folders(paths))), ..AccountChanges::default() }
}

fn set(n: u8, changes: AccountChanges) -> AccessCommand {
    AccessCommand::AccountSet { account: account(n), changes, by_token: None }
}

fn role(role: AccountRole) -> AccountChanges {
    AccountChanges { role: Some(role), ..AccountChanges::default() }
}

fn log_in(role: AccountRole, groups: &[&str], issued_s: u64) -> AccessCommand {
    let groups = Some(groups.iter().map(|name| (*name).to_owned()).collect());
    AccessCommand::ExternalLogin {
        account: account(SIGNED_ON),
        name: "jorg".to_owned(),
        external_id: ExternalId {
            issuer: "https://id.example".to_owned(),
            subject: "7".to_owned(),
        },
        role,
        issued_s,
        profile: Some(ExternalProfile { display_name: Some("Jörg".to_owned()), groups }),
    }
}

fn rename(from: &str, to: &str, is_last: bool) -> LibraryCommand {
    let [from, to] = [from, to].map(FolderPath::of_tag);
    let rename = FolderRename { from, to, owner: None, moves_limits: true };
    LibraryCommand::FolderRename { rename, videos: vec![], uploads: vec![], is_last }
}

/// What `golden/commands-v16.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let adjust =
        MemberChanges::Adjust { added: [account(BEN)].into(), removed: [account(ANA)].into() };
    let everything = AccountChanges {
        display_name: Some("Ána".to_owned()),
        limit: Some(NewLimit::Everything),
        ..role(AccountRole::Editor)
    };
    let grant = Grant::Api { scopes: [Scope::Edit].into() };
    let restored = RestoreCommand::Account {
        account: account(5),
        name: "tom".to_owned(),
        changes: only(&[]),
        created_ms: 1,
        external_id: None,
    };

    let of_access = [
        add_group(1, "adults", &[ANA]),
        AccessCommand::GroupSet { group: group(1), members: adjust },
        AccessCommand::GroupSet { group: group(1), members: MemberChanges::Replace([].into()) },
        AccessCommand::GroupRemove { group: group(1) },
        set(BEN, only(&["Kids", "Family/2024"])),
        set(ANA, everything),
        log_in(AccountRole::Editor, &["sso:7b"], 1),
        AccessCommand::TokenAdd(TokenRecord::new(Hash([7; 32]), grant, Some(account(ANA)), "")),
    ];
    let others = [
        rename("Kids", "Children", true).into(),
        restored.into(),
        Command::UploadBegin(Box::new(UploadBegin { on_duplicate: OnDuplicate::Show, ..begin(1) })),
        Command::UploadAmend(Box::new(UploadAmendment {
            upload: upload_id(1),
            on_duplicate: Some(OnDuplicate::New),
            ..amendment()
        })),
    ];

    let all = of_access.map(Command::from).into_iter().chain(others);
    all.map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

#[track_caller]
fn accept(meta: &mut TestMeta, command: impl Into<Command>) {
    assert_eq!(meta.run(command.into()), Response::Done);
}

#[track_caller]
fn refuse(meta: &mut TestMeta, command: AccessCommand, expected: ErrorCode) {
    assert_eq!(code(&meta.run(command.into())), Some(expected));
}

fn record(meta: &TestMeta, n: u8) -> AccountRecord {
    meta.view().account(account(n)).expect("readable").expect("it exists")
}

fn groups_of(meta: &TestMeta, n: u8) -> BTreeSet<String> {
    let name_of = |id| meta.view().group(id).expect("readable").expect("it exists").name;
    record(meta, n).groups.into_iter().map(name_of).collect()
}

#[test]
fn each_of_these_commands_is_accepted() {
    let mut meta = secured();
    for entry in entries() {
        assert_eq!(code(&meta.run(entry.command.clone())), None, "{entry:?}");
    }
}

#[test]
fn a_removed_group_has_no_members_and_its_name_does_not_bring_them_back() {
    let mut meta = secured();
    accept(&mut meta, add_group(1, "adults", &[ANA, BEN]));

    accept(&mut meta, AccessCommand::GroupRemove { group: group(1) });
    accept(&mut meta, add_group(2, "adults", &[BEN]));

    assert_eq!(record(&meta, ANA).groups, [].into());
    assert_eq!(record(&meta, BEN).named_in(&[group(1).into()].into()), None);
}

#[test]
fn the_name_of_a_group_is_unique_and_has_no_colon() {
    let mut meta = secured();
    accept(&mut meta, add_group(1, "adults", &[]));

    refuse(&mut meta, add_group(2, "adults", &[]), ErrorCode::Conflict);
    for name in ["", "group:x", "sso:", "Adults", "a b"] {
        refuse(&mut meta, add_group(2, name, &[]), ErrorCode::Invalid);
    }
}

#[test]
fn a_log_in_replaces_the_groups_of_the_provider_and_no_others() {
    let mut meta = secured();
    accept(&mut meta, log_in(AccountRole::Viewer, &["sso:7a", "sso:choir"], 1));
    accept(&mut meta, add_group(1, "choir", &[SIGNED_ON]));
    accept(&mut meta, add_group(2, "adults", &[]));

    accept(&mut meta, log_in(AccountRole::Viewer, &["sso:8a", "adults"], 3));
    accept(&mut meta, log_in(AccountRole::Viewer, &["sso:older"], 2));

    assert_eq!(groups_of(&meta, SIGNED_ON), ["choir", "sso:8a"].map(str::to_owned).into());
}

#[test]
fn no_operator_is_limited_whichever_comes_first() {
    let mut meta = secured();
    accept(&mut meta, set(ANA, role(AccountRole::Operator)));
    accept(&mut meta, set(BEN, only(&["Kids"])));

    refuse(&mut meta, set(ANA, only(&["Kids"])), ErrorCode::Conflict);
    refuse(&mut meta, set(BEN, role(AccountRole::Admin)), ErrorCode::Conflict);

    let lifted = AccountChanges { limit: Some(NewLimit::Everything), ..role(AccountRole::Admin) };
    accept(&mut meta, set(BEN, lifted));
}

#[test]
fn the_provider_does_not_lift_a_limit_by_giving_a_role() {
    let mut meta = secured();
    accept(&mut meta, log_in(AccountRole::Viewer, &[], 1));
    accept(&mut meta, set(SIGNED_ON, only(&["Kids"])));

    accept(&mut meta, log_in(AccountRole::Admin, &[], 2));

    let after = record(&meta, SIGNED_ON);
    assert_eq!((after.role, after.only), (AccountRole::Editor, Some(folders(&["Kids"]))));
}

#[test]
fn whoever_signs_on_does_not_get_the_name_under_which_another_is_shown() {
    let mut meta = secured();
    let shown = AccountChanges { display_name: Some("Jorg".to_owned()), ..Default::default() };
    accept(&mut meta, set(BEN, shown));

    accept(&mut meta, log_in(AccountRole::Viewer, &[], 1));

    assert_eq!(record(&meta, SIGNED_ON).name, "jorg-2");
}

#[test]
fn a_limit_to_the_top_and_a_name_that_steers_text_are_refused() {
    let mut meta = secured();
    refuse(&mut meta, set(BEN, only(&["Kids", "/"])), ErrorCode::Invalid);

    for name in ["a\nb".to_owned(), "a\u{202e}b".to_owned(), "美".repeat(65)] {
        let changes = AccountChanges { display_name: Some(name), ..AccountChanges::default() };
        refuse(&mut meta, set(BEN, changes), ErrorCode::Invalid);
    }
}

#[test]
fn a_limit_has_both_paths_until_a_rename_ends() {
    let mut meta = secured();
    accept(&mut meta, set(BEN, only(&["Kids/Songs", "Family"])));

    accept(&mut meta, rename("Kids", "Children", false));
    assert_eq!(record(&meta, BEN).only, Some(folders(&["Children/Songs", "Family", "Kids/Songs"])));

    accept(&mut meta, rename("Kids", "Children", true));
    assert_eq!(record(&meta, BEN).only, Some(folders(&["Children/Songs", "Family"])));
}

#[test]
fn two_groups_have_their_common_members_in_common() {
    let mut meta = secured();
    accept(&mut meta, add_group(1, "adults", &[ANA, BEN]));
    accept(&mut meta, add_group(2, "choir", &[BEN]));
    let common = |a: PrincipalId, b: PrincipalId| {
        Directory::default().common(&meta.view(), &[a].into(), &[b].into()).expect("readable")
    };

    assert_eq!(common(group(1).into(), group(1).into()), [group(1).into()].into());
    assert_eq!(common(group(1).into(), group(2).into()), [account(BEN).into()].into());
    assert_eq!(common(account(ANA).into(), group(2).into()), [].into());
}

/// Returns a random subset of `all`, with each element at a probability of one half.
fn some_of<T: Clone>(all: &[T], random: &mut SplitMix64) -> Vec<T> {
    let mut chosen = Vec::new();
    for item in all {
        if random.next_u64().is_multiple_of(2) {
            chosen.push(item.clone());
        }
    }
    chosen
}

/// A restore that cannot set the viewers of folders relies on this.
#[test]
fn the_viewers_that_a_backup_gives_a_video_let_in_the_same_accounts() {
    const PATHS: [&str; 3] = ["Films", "Films/Old", "Kids"];
    let principals: [PrincipalId; 4] =
        [account(ANA).into(), account(BEN).into(), group(1).into(), group(2).into()];

    for seed in 0..200 {
        let random = &mut SplitMix64::new(seed);
        let mut meta = secured();
        accept(&mut meta, add_group(1, "adults", &some_of(&[ANA, BEN], random)));
        accept(&mut meta, add_group(2, "choir", &some_of(&[ANA, BEN], random)));
        accept(&mut meta, set(BEN, only(&some_of(&PATHS, random))));

        let mut rules = FolderRules::default();
        for folder in folders(&some_of(&PATHS, random)) {
            rules.set(&folder, None, Some(Principals::from_iter(some_of(&principals, random))), 0);
        }
        let own = Principals::from_iter(some_of(&principals, random));
        let viewers = some_of(&[own], random).pop();
        let access = &VideoAccess { viewers, ..VideoAccess::default() };

        for folder in &folders(&PATHS) {
            let viewers = rules.viewers(&meta.view(), &Directory::default(), folder, access);
            let saved = &VideoAccess { viewers: viewers.expect("readable"), ..access.clone() };
            let video = Placed::unrated(video_id(1), folder, access);

            for person in [ANA, BEN].map(|n| record(&meta, n)) {
                assert_eq!(
                    person.verdict(Placed { access: saved, ..video }, []).is_ok(),
                    person.verdict(video, &rules.rules).is_ok(),
                    "seed {seed}: {} in {folder}",
                    person.name
                );
            }
        }
    }
}
