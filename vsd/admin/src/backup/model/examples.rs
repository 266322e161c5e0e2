//! What a restore says in the cases that it only names.

use vs_core::hash::Hash;
use vsd_core_state::meta::table::tokens::ShownAgain;
use vsd_core_state::{
    access::caller::Caller,
    meta::{AccessCommand, table::AccountRole},
    testing::video_id,
};

use super::{
    client::{Backup, Report},
    library::{ADMIN_TOKEN, Edit, Library, Sight},
};

/// Makes the `lost` edits, a backup, and a recovery from before those edits. Returns the recovered library.
fn recover_after(kept: &[Edit], lost: &[Edit]) -> (Library, Backup) {
    let mut library = Library::new(1);
    (1..).zip(kept).for_each(|(serial, edit)| library.edit(serial, edit));
    let recovered = library.recovered(100);

    (50..).zip(lost).for_each(|(serial, edit)| library.edit(serial, edit));
    (recovered, Backup::make(&library, None, 99))
}

#[track_caller]
fn assert_says(report: &Report, closed: &[&str], warnings: &[&str]) {
    for (found, expected) in [(&report.closed, closed), (&report.warnings, warnings)] {
        let has_words = found.iter().zip(expected).all(|(text, words)| text.contains(words));
        assert!(found.len() == expected.len() && has_words, "{report:?}");
    }
}

#[test]
fn the_last_admin_keeps_the_role() {
    let ben = [Edit::AddAccount("ben")];
    let lost = [Edit::Role("ben", AccountRole::Admin), Edit::Role("admin", AccountRole::Viewer)];
    let (mut library, backup) = recover_after(&ben, &lost);

    let report = backup.restore(&mut library, &Caller::AuthDisabled, false);
    assert_says(&report, &[], &["because it is the last admin", "ben has a higher role"]);
    assert!(library.is_operator("admin") && !library.is_operator("ben"));
}

#[test]
fn the_caller_keeps_the_account_and_the_token() {
    let ben = [Edit::AddAccount("ben"), Edit::Role("ben", AccountRole::Admin)];
    let (mut library, backup) = recover_after(&ben, &[Edit::RemoveAccount("admin")]);
    let token = library.view().token(ADMIN_TOKEN).expect("readable").expect("it exists");
    let caller = library.caller_with(token);

    let report = backup.restore(&mut library, &caller, false);
    assert_says(&report, &[], &["`vsctl user rm admin`", "`vsctl token revoke ffff"]);
}

#[test]
fn another_password_is_only_named() {
    let (mut library, backup) = recover_after(&[Edit::AddAccount("ben")], &[Edit::Password("ben")]);
    let report = backup.restore(&mut library, &Caller::AuthDisabled, false);
    assert_says(&report, &[], &["ben keeps their current password"]);
}

#[test]
fn an_account_that_both_sides_have_changed_stays_and_is_named() {
    let (mut library, backup) =
        recover_after(&[Edit::AddAccount("ben")], &[Edit::RemoveAccount("ben")]);
    library.edit(101, &Edit::Password("ben"));

    let report = backup.restore(&mut library, &Caller::AuthDisabled, false);
    assert_says(&report, &[], &["it was changed after the recovery"]);
}

#[test]
fn a_revoked_link_is_revoked_again_once() {
    let link = Hash::of(&2_u64.to_be_bytes());
    let (mut library, backup) =
        recover_after(&[Edit::Upload("Home"), Edit::Share(video_id(1))], &[Edit::Revoke(link)]);

    assert_says(&backup.restore(&mut library, &Caller::AuthDisabled, false), &["the link"], &[]);
    assert_says(&backup.restore(&mut library, &Caller::AuthDisabled, false), &[], &[]);
}

#[test]
fn the_link_of_a_video_that_came_back_private_is_suspended_again() {
    let (mut library, earlier) =
        recover_after(&[Edit::Upload("Home"), Edit::Share(video_id(1))], &[]);
    let mut recovered = library.recovered(110);
    library.edit(101, &Edit::Purge(video_id(1)));
    earlier.restore(&mut library, &Caller::AuthDisabled, true);

    let report =
        Backup::make(&library, None, 102).restore(&mut recovered, &Caller::AuthDisabled, false);
    assert_says(&report, &["which was suspended"], &[]);
}

#[test]
fn a_restored_link_plays_once_it_is_resumed() {
    let link = Hash::of(&51_u64.to_be_bytes());
    let (_, backup) = recover_after(&[], &[Edit::Upload("Home"), Edit::Share(video_id(50))]);
    let mut library = Library::new(2);

    let report = backup.restore(&mut library, &Caller::AuthDisabled, false);
    assert_says(&report, &[], &["`vsctl share resume --all`"]);
    assert!(!library.sights().contains(&Sight::Link(link, video_id(50))));

    assert!(library.run(AccessCommand::LinksResume { hashes: vec![link], shown: ShownAgain::All }));
    assert!(library.sights().contains(&Sight::Link(link, video_id(50))));
}
