//! A backup counts for `vsctl verify` only if it was just read, and is independent now. The other screens agree.

use std::fs;

use vs_tests::{
    Cluster, Dev, Mount, Node, Tools, http,
    line::{must, vsctl},
    s3::S3,
    secured::Library,
    wait::poll_slowly,
};

use super::layouts::write_file;
use crate::recovery::support::doctor_check;

fn upload_card(tools: &Tools) {
    for path in ["a.mp4", "a.xml"] {
        write_file(&tools.home().join("card").join(path), path);
    }
    must(tools, "upload -r card");
}

fn await_runs(tools: &Tools) {
    poll_slowly("the runs", || {
        tools
            .items(&["backup", "schedule"])
            .iter()
            .all(|target| target["state"] == "ok")
            .then_some(())
    });
}

fn is_backed_up(tools: &Tools) -> bool {
    tools.ls(&["--filter", "backed_up=false"]).is_empty()
}

#[test]
fn a_backup_in_a_drawer_is_not_lost_but_a_deleted_one_is() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(usb) = Mount::disk(&tools.home().join("usb")) else { return };
    upload_card(tools);
    must(tools, "backup create usb/films");
    vsctl(tools, "verify card")
        .ok()
        .says(&["Safe to erase: 2 of 2 files are intact, on 1 disk and in the backup"]);

    usb.unplug();
    vsctl(tools, "verify card")
        .exits(9)
        .says(&["is not mounted here; plug in its disk", "Do not erase"]);
    vsctl(tools, "status").ok().says(&["every video is in it; not mounted, last seen"]);
    assert!(is_backed_up(tools));

    usb.plug_in();
    tools.shell("mv usb/films usb/aside").ok();
    vsctl(tools, "verify card").exits(9).says(&["is missing", "vsctl backup forget"]);
    for screen in ["status", "top --once", "doctor"] {
        let shown = vsctl(tools, screen).out();
        assert!(shown.contains("is missing") && !shown.contains("every video is in it"), "{shown}");
    }
    let page = http::get(node.addr(), "/status").expect("the node answers").text();
    assert!(page.contains("there is no backup"), "{page}");
    assert!(!is_backed_up(tools));
    vsctl(tools, "purge a --dry-run").ok().says(&["a copy may remain"]);

    tools.shell("mv usb/aside usb/films").ok();
    must(tools, "verify card");
    assert!(is_backed_up(tools));
}

#[test]
fn a_file_that_a_backup_only_links_to_is_no_copy() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(_usb) = Mount::disk(&tools.home().join("usb")) else { return };
    upload_card(tools);
    must(tools, "backup create usb/films");
    must(tools, "verify card");

    tools
        .shell("mv usb/films/v-stack/files moved && ln -s $PWD/moved usb/films/v-stack/files")
        .ok();
    vsctl(tools, "verify card").exits(9);
}

#[test]
fn the_purge_of_an_uncut_video_says_that_an_earlier_backup_may_have_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    upload_card(tools);
    must(tools, "backup create films");
    must(tools, "clip a --to 4 --replace --yes");

    tools.vsctl(&["purge", "a (uncut)", "--dry-run"]).ok().says(&["a copy may remain"]);
}

#[test]
fn a_volume_whose_disk_is_absent_is_away() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(usb) = Mount::disk(&tools.home().join("usb")) else { return };
    upload_card(tools);
    let in_container = |line: &str| {
        tools.shell(&format!(
            "mkdir -p volume && unshare --mount sh -c 'mount --bind usb volume && vsctl --endpoint {} {line}'",
            node.addr()
        ))
    };
    in_container("backup create volume/films").ok();

    usb.unplug();
    in_container("verify card").exits(9).says(&["is not mounted"]);
    assert!(is_backed_up(tools));
}

#[test]
fn the_backup_commands_report_a_missing_backup_too() {
    let node = Node::start(&[]);
    let tools = node.tools();
    upload_card(tools);

    for (command, exit) in [("verify", 5), ("create", 6)] {
        must(tools, "backup create films --new");
        assert!(is_backed_up(tools));

        tools.shell("rm -r films").ok();
        vsctl(tools, &format!("backup {command} films")).exits(exit);
        assert!(!is_backed_up(tools), "after `backup {command}`");
    }
}

#[test]
fn forgetting_asks_first_ends_the_schedule_and_deletes_nothing() {
    let node = Node::start(&[]);
    let tools = node.tools();
    upload_card(tools);
    must(tools, &format!("backup schedule {}/films --name usb", tools.home().display()));
    await_runs(tools);

    vsctl(tools, "backup forget nas --yes").fails(5, "VS-E0501").says(&["name one of these: usb"]);
    vsctl(tools, "backup forget usb").fails(12, "VS-E1201");
    must(tools, "backup forget usb --dry-run");
    assert!(is_backed_up(tools));

    vsctl(tools, "backup forget usb --yes").ok().says(&["and its schedule `usb`"]);
    assert!(!is_backed_up(tools) && tools.items(&["backup", "schedule"]).is_empty());
    assert_eq!(vsctl(tools, "status -o json").ok().json()["backups"], serde_json::json!([]));
    assert_eq!(doctor_check(tools, "backup")["status"], "warning");
    must(tools, "backup verify films");
}

#[test]
fn the_node_reads_an_encrypted_backup_for_an_uploader_and_repairs_it() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let Some(usb) = Mount::disk(&admin.home().join("usb")) else { return };
    let ana = library.add_user("ana", "uploader");
    upload_card(&ana);
    must(
        admin,
        &format!("backup schedule {}/films --name usb --key-file usb.key", usb.path().display()),
    );
    await_runs(admin);

    vsctl(&ana, "verify card").ok().says(&["Safe to erase", "in the backup usb"]);
    vsctl(admin, &format!("verify {}/card", ana.home().display()))
        .ok()
        .says(&["2 files belong to ana"]);

    fs::remove_dir_all(usb.path().join("films/v-stack/files")).expect("they are removed");
    vsctl(&ana, "verify card").exits(9).says(&["in the backup usb; its node will repair it"]);
    poll_slowly("the repair", || (vsctl(&ana, "verify card").code == 0).then_some(()));
}

#[test]
fn a_request_reaches_the_node_that_has_the_folder() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = &cluster.tools(0).clone();
    let Some(usb) = Mount::disk(&tools.home().join("usb")) else { return };
    upload_card(tools);
    must(tools, &format!("backup schedule {}/films --node n3", usb.path().display()));
    await_runs(tools);

    vsctl(tools, "verify card").ok().says(&["on 1 disk and in the backup films"]);

    cluster.kill(2);
    tools.await_available();
    vsctl(tools, "verify card").exits(9).says(&["the backup films cannot be read"]);
}

#[test]
fn a_mirror_needs_no_backup_disk() {
    let node = Node::start_with_disks(2, &["storage.copies=2"]);
    let tools = node.tools();
    let Some(usb) = Mount::disk(&tools.home().join("usb")) else { return };
    upload_card(tools);
    must(tools, "backup create usb/films");
    usb.unplug();

    let verified = vsctl(tools, "verify card").ok().into_inner();
    assert!(!verified.err.contains("backup"), "{}", verified.err);
    vsctl(tools, "verify card --copies 3").exits(9).says(&["plug in its disk"]);
}

#[test]
fn a_backup_no_longer_counts_once_the_library_has_moved_to_its_disk() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(usb) = Mount::disk(&tools.home().join("usb")) else { return };
    upload_card(tools);
    must(tools, "backup create usb/films");
    must(tools, "verify card");

    vsctl(tools, &format!("disk replace d1 {} --yes", usb.path().display()))
        .ok()
        .says(&["will no longer count as a copy"]);

    vsctl(tools, "verify card").exits(9).says(&["it is on the same disk as the library"]);
    poll_slowly("the warning", || {
        (doctor_check(tools, "backup-disk")["status"] == "warning").then_some(())
    });
}

#[test]
fn a_backup_does_not_count_in_memory_or_for_its_own_files() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(_usb) = Mount::disk(&tools.home().join("usb")) else { return };
    tools.shell("mkdir memory").ok();
    let Some(_memory) = Mount::new(&tools.home().join("memory"), "16M") else { return };
    upload_card(tools);

    vsctl(tools, "backup create memory/films --remote").ok().says(&["is in memory"]);
    vsctl(tools, "verify card").exits(9).says(&["does not count: it is in memory"]);

    must(tools, "backup create usb/films --as-files");
    must(tools, "verify card");
    vsctl(tools, "verify usb/films/a.mp4").exits(9).says(&["the files lie inside a backup"]);

    // The node reads a scheduled backup even for a user who may not enter its records.
    must(tools, &format!("backup schedule {}/usb/films", tools.home().display()));
    await_runs(tools);
    tools.shell("chown nobody usb/films/v-stack").ok();
    vsctl(&tools.bound_by_permissions(), "verify usb/films/a.mp4")
        .exits(9)
        .says(&["the files lie inside a backup"]);
}

#[test]
fn a_bucket_on_this_machine_counts_only_if_it_is_declared_remote() {
    let Some(s3) = S3::start() else { return };
    let node = Node::start(&[]);
    let tools = node.tools();
    upload_card(tools);
    let verify = format!("verify card --credentials-file {}", s3.credentials_file().display());

    vsctl(tools, &format!("backup create s3://films/backup {}", s3.flags()))
        .ok()
        .says(&["add `--remote`"]);
    vsctl(tools, &verify).exits(9).says(&["it may be on a disk of the library"]);

    must(tools, &format!("backup create s3://films/backup {} --remote", s3.flags()));
    must(tools, &format!("backup create s3://films/backup {}", s3.flags()));
    vsctl(tools, &verify).ok().says(&["in the backup s3://films/backup"]);
    vsctl(tools, "verify card").exits(9).says(&["cannot be read", "credentials"]);

    must(
        tools,
        &format!(
            "backup schedule s3://films/nightly {} --remote --encrypt --name offsite",
            s3.flags()
        ),
    );
    await_runs(tools);
    vsctl(tools, "verify card").ok().says(&["in the backup offsite"]);
    vsctl(tools, &format!("{verify} --copies 3"))
        .exits(9)
        .says(&["may share a disk with another backup"]);

    s3.keys("nightly/v-stack/files/").iter().for_each(|key| s3.flip_bit(key));
    vsctl(tools, "verify card").exits(9).says(&["found a damaged copy of"]);
}

#[test]
fn the_library_of_vsd_dev_is_no_copy() {
    let dev = Dev::start(1);
    upload_card(dev.tools());

    vsctl(dev.tools(), "verify card --copies 1")
        .exits(9)
        .says(&["Do not erase: 2 files have no lasting copy", "vsd init"]);
}
