//! Accounts, owners, links, views and dates in a backup.

use std::{fs, os::unix::fs::PermissionsExt, path::Path};

use serde_json::{Value, json};
use vs_tests::{
    Output, Tools,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    secured::{Issued, Library, PASSWORD, log_in_as, token_of},
    wait::wait_for,
};

fn backup(tools: &Tools, verb: &str, folder: &Path, flags: &[&str]) -> Output {
    tools.vsctl(&[&["backup", verb, folder.to_str().expect("the path is UTF-8")], flags].concat())
}

/// What people would miss of each video, each account and each link.
fn details(admin: &Tools) -> Value {
    let pick = |row: &Value, keys: &[&str]| -> Value {
        assert!(keys.iter().all(|key| row.get(key).is_some()), "{keys:?} in {row}");
        keys.iter().map(|key| row[key].clone()).collect()
    };
    let video_keys =
        ["id", "owner", "viewers", "views", "created_at", "last_viewed_at", "file_modified_at"];
    let videos: Vec<_> = admin
        .ls(&[])
        .iter()
        .map(|video| pick(&admin.show(text(&video["id"])), &video_keys))
        .collect();

    let mut accounts = admin.items(&["user", "ls"]);
    accounts.retain(|account| account["name"] != "admin");
    json!({ "videos": videos, "accounts": accounts, "links": admin.items(&["share", "ls"]) })
}

fn status(library: &Library, link: &Issued) -> u16 {
    library.ask("GET", &format!("{}/stream", link.path()), &[], "").status
}

#[test]
fn an_admin_gets_accounts_owners_links_views_and_dates_back_and_nothing_that_was_ended() {
    let old = Library::start(&[]);
    let folder = old.node.work_dir().join("backup");
    let ana = old.add_user("ana", "uploader");
    must(old.admin(), "user add ben");

    let [diary, _] = [1, 2]
        .map(|number| ana.upload(&numbered(Clip::Short, number, &old.node.work_dir()), &[]).id);
    must(&ana, &format!("video viewers {diary} ben"));
    must(old.admin(), "user set ana --quota 1KiB");
    assert_eq!(
        old.ask_with(&token_of(&ana), "POST", &format!("/videos/{diary}/views")).status,
        200
    );
    wait_for("the view to be counted", || (ana.show(&diary)["views"] == 1).then_some(()));
    let [open, revoked] = [(); 2].map(|()| Issued::by(&ana, &["share", &diary, "--download"]));
    must(&ana, &format!("share revoke {}", revoked.id));

    backup(old.admin(), "create", &folder, &[]).ok().says(&["3 accounts and 1 link"]);
    let file = folder.join("v-stack/tables/account.json");
    let saved = fs::read_to_string(&file).expect("the file is readable");
    assert!(saved.contains("$argon2id$") && !saved.contains(PASSWORD));
    old.admin().shell(&format!("grep -rqF -e {} {}", &open.path()[3..], folder.display())).exits(1);
    assert_eq!(fs::metadata(&file).expect("it exists").permissions().mode() & 0o777, 0o600);

    let new = Library::start(&[]);
    backup(new.admin(), "restore", &folder, &[]).ok().says(&[
        "restored 2 accounts",
        "restored 1 link",
        "vsctl share resume --all",
        "2 restored",
    ]);
    assert_eq!(status(&new, &open), 401);
    must(new.admin(), "share resume --all");
    assert_eq!(details(new.admin()), details(old.admin()));
    log_in_as(&new.admin().other_user("ana"), "ana", PASSWORD).ok();
    assert_eq!([status(&new, &open), status(&new, &revoked)], [200, 401]);

    // In the new library and in the old one, what an admin has done since stays done.
    for library in [&new, &old] {
        let admin = library.admin();
        must(admin, &format!("share revoke {}", open.id));
        must(admin, "user set ana --role viewer");
        must(admin, "user rm ben --yes");
        let before = details(admin);

        backup(admin, "restore", &folder, &[]).ok().says(&["skipped the account ben", "2 present"]);
        assert_eq!(details(admin), before);
    }

    // A removed account stays in the backup until that is pruned.
    backup(old.admin(), "create", &folder, &[]).ok();
    must(old.admin(), &format!("purge --yes {diary}"));
    backup(old.admin(), "restore", &folder, &["--account", "ben"])
        .ok()
        .says(&["restored 1 account", "--removed"]);
    must(old.admin(), "user rm ben --yes");
    backup(old.admin(), "create", &folder, &["--prune", "--yes"])
        .ok()
        .says(&["deleted the accounts ben"]);
    backup(old.admin(), "restore", &folder, &["--account", "ben"]).fails(5, "VS-E0501");

    fs::write(&file, saved.replace("uploader", "admin")).expect("the file is written");
    backup(old.admin(), "verify", &folder, &[])
        .fails(8, "VS-E0801")
        .says(&["account.json is damaged"]);
}

#[test]
fn the_backup_of_an_operator_says_that_it_has_no_accounts_and_owners_come_back_with_them() {
    let old = Library::start(&[]);
    let folder = old.node.work_dir().join("backup");
    let ana = old.add_user("ana", "uploader");
    let operator = old.add_user("otto", "operator");
    let diary = ana.upload(&Clip::Short.path(), &["--private"]).id;

    backup(&operator, "create", &folder, &[]).ok().says(&["accounts and links are not saved"]);
    backup(&operator, "verify", &folder, &[]).ok().says(&["has no accounts or links"]);
    assert!(!folder.join("v-stack/tables/account.json").exists());

    let new = Library::start(&[]);
    let admin = new.admin();
    let access = || {
        let shown = admin.show(&diary);
        json!([shown["owner"], shown["viewers"]])
    };
    backup(admin, "restore", &folder, &[]).ok().says(&["no account ana"]);
    assert_eq!(access(), json!([null, []]));

    backup(admin, "create", &folder, &[])
        .fails(6, "VS-E0601")
        .says(&["1 video has an owner in the backup"]);

    must(admin, "user add ana");
    backup(admin, "restore", &folder, &[]).ok().says(&["1 completed"]);
    assert_eq!(access(), json!(["ana", []]));

    // Another person gets her name, and none of her videos.
    must(admin, "user rm ana --yes");
    let ana = new.add_user("ana", "uploader");
    for _ in 0..2 {
        backup(admin, "restore", &folder, &[]).ok().says(&["1 present"]);
        assert_eq!(access(), json!([null, []]));
    }
    must(admin, &format!("video owner {diary} ana"));

    must(admin, "user add ben --role uploader");
    vsctl(&ana, &format!("video owner {diary} ben")).fails(4, "VS-E0401");
    vsctl(admin, &format!("video owner {diary} nobody")).fails(5, "VS-E0501");
    must(admin, &format!("video owner {diary} ben"));
    backup(admin, "restore", &folder, &[]).ok();
    assert_eq!(access(), json!(["ben", []]));
    assert!(ana.ls(&[]).is_empty());

    let used: Vec<_> =
        admin.items(&["user", "ls"]).iter().map(|account| account["used_bytes"].clone()).collect();
    assert_eq!(used, [0, 0, Clip::Short.bytes()]);
}
