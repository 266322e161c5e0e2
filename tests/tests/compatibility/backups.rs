//! The tables of backups, as `tests/fixtures/make-backup.sh` has saved them.

use serde_json::json;
use vs_tests::{
    Tools,
    line::{must, vsctl},
    repo,
    secured::{Library, log_in_as},
};

use crate::browsing::household::{column, titles};

/// Unpacks a backup into the folder `backup`, and restores it into a new library.
fn restore(archive: &str, place: &str) -> Library {
    let library = Library::start(&[]);
    let archive = repo::root().join("tests/fixtures").join(archive);
    library.admin().shell(&format!("tar -xzf {}", archive.display())).ok();

    must(library.admin(), &format!("backup verify {place}"));
    must(library.admin(), &format!("backup restore {place}"));
    library
}

fn assert_has_everything(admin: &Tools) {
    log_in_as(&admin.other_user("ana"), "ana", "a long enough password").ok();
    assert_eq!(titles(admin, &["--as", "ana"]), ["Songs", "Diary"]);
    assert_eq!(titles(admin, &["--as", "tom"]), ["Songs"]);
    assert_eq!(admin.items(&["group", "ls"])[0]["members"], json!(["ana"]));
    vsctl(admin, "folder ls").ok().says(&["adults"]);

    assert_eq!(column(&admin.items(&["playlist", "show", "Best"]), "title"), ["Songs"]);
    assert_eq!(column(&admin.items(&["live", "channel", "ls"]), "name"), ["Club"]);
    assert_eq!(column(&admin.items(&["sink", "ls"]), "name"), ["hook"]);
    assert_eq!(column(&admin.items(&["share", "ls"]), "label"), ["grandma"]);
    assert_eq!(titles(admin, &["--filter", "watched=true"]), ["Songs"]);
}

#[test]
fn a_backup_without_stamps_is_restored_and_continued() {
    let library = restore("backup-c1244bb.tar.gz", "backup");
    let admin = library.admin();
    assert_has_everything(admin);

    must(admin, "backup create backup");
    let next = Library::start(&[]);
    must(next.admin(), &format!("backup restore {}/backup", admin.home().display()));
    assert_has_everything(next.admin());
}

#[test]
fn an_encrypted_folder_with_stamps_is_restored() {
    let library = restore("backup-v2.tar.gz", "backup --key-file backup.key");
    assert_has_everything(library.admin());
}
