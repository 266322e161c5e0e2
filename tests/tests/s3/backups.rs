//! Backups in a bucket.

use std::fs;

use vs_tests::{
    Node,
    line::{must, vsctl},
    media::{Clip, numbered},
    program::{self},
    s3::{Mode, S3, S3Proxy, await_scheme},
    secured::Library,
    storage::Video,
    wait::poll_slowly,
};

use super::support::store;

#[test]
fn a_plain_backup_is_incremental_is_repaired_and_is_one_in_a_folder_when_rclone_copies_it() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let node = Node::start(&[]);
    let tools = node.tools();
    let place = format!("s3://films/backup {}", s3.flags_through(proxy.port));
    let [kept, purged] = [1, 2].map(|number| store(&node, number));
    must(tools, &format!("rename {} Été+1&%41", kept.id));

    proxy.set(Mode::Faulty);
    must(tools, &format!("backup create {place} --as-files"));
    must(tools, &format!("backup verify {place}"));
    let key = "backup/Été+1&%41.mp4";
    assert!(Some(s3.get(key)) == fs::read(&kept.path).ok());

    let transfers = proxy.count(&["PUT", ".mp4"]);
    must(tools, &format!("backup create {place}"));
    assert_eq!(proxy.count(&["PUT", ".mp4"]), transfers);

    s3.flip_bit(key);
    vsctl(tools, &format!("backup verify {place}")).fails(8, "VS-E0801").says(&[key, &place]);
    must(tools, &format!("purge {} --yes", purged.id));
    must(tools, &format!("backup create {place} --verify --prune --yes"));
    assert_eq!(s3.keys("").iter().filter(|key| key.contains(".mp4")).count(), 1);

    s3.rclone(&format!("copy s3:films/backup {}/copy", tools.home().display())).ok();
    must(tools, "backup verify copy");
}

#[test]
fn a_new_library_is_restored_from_the_nightly_backup_and_its_key_alone() {
    let Some(s3) = S3::start() else { return };
    let library = Library::start(&[]);
    let admin = library.admin();
    let ana = library.add_user("ana", "uploader");
    s3.add_tier(admin);
    let video = Video::store(
        &ana,
        &numbered(Clip::Short, 1, ana.home()),
        &["--private", "--redundancy", "tier:cold"],
    );
    await_scheme(admin, &video, "tier:cold");

    let place = format!("s3://films/backup {}", s3.flags());
    assert_eq!(vsctl(&ana, &format!("backup schedule {place}")).code, 4);
    must(admin, &format!("backup schedule {place} --encrypt"));
    let ended = await_nightly_run(admin);
    assert_eq!(ended["state"], "ok", "{ended}");
    vsctl(admin, "doctor -o wide").ok().says(&["the last backup to s3://films/backup finished"]);
    assert!(!s3.reveals("backup/", &video.path));
    assert!(!s3.keys("").concat().contains(&vs_tests::sha256(&video.path)));
    assert!(
        !String::from_utf8_lossy(&s3.get("backup/v-stack/tables/account.json")).contains("argon2")
    );

    let new = Library::start(&[]);
    let key = format!("--key-file {}/backup.key", admin.home().display());
    vsctl(new.admin(), &format!("backup restore {place}"))
        .fails(3, "VS-E0301")
        .says(&["--key-file"]);
    vsctl(new.admin(), &format!("backup restore {place} {key}"))
        .ok()
        .says(&["vsctl tier add cold"]);
    video.assert_downloads(new.admin(), &[]);
    assert_eq!(new.admin().show(&video.id)["owner"], "ana");

    // A run that fails is not hidden by the good one before it.
    s3.flip_bit("backup/v-stack/backup.json");
    must(admin, &format!("backup schedule {place} {key}"));
    assert_eq!(await_nightly_run(admin)["state"], "failed");
    vsctl(admin, "doctor")
        .ok()
        .says(&["nightly backup to s3://films/backup failed", "backup.json is damaged"]);
    assert_eq!(admin.items(&["events", "--type", "backup.failed"]).len(), 1);
}

fn await_nightly_run(tools: &vs_tests::Tools) -> serde_json::Value {
    poll_slowly("the backup", || {
        tools.items(&["backup", "schedule"]).pop().filter(|it| it["state"] != "running")
    })
}

#[test]
#[ignore = "sends 100 MB: make s3"]
fn a_killed_backup_goes_on_within_its_file_and_leaves_no_unfinished_upload() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let node = Node::start(&[]);
    let tools = node.tools();
    let place = |port| format!("s3://films/backup --key-file key {}", s3.flags_through(port));
    let create = format!("backup create {}", place(proxy.port));
    let upload_and_interrupt = |number| {
        let video = Video::store(tools, &numbered(Clip::Heavy, number, &node.work_dir()), &[]);
        proxy.set(Mode::AwayAfterPuts(1));
        let running = program::start(tools.command("vsctl").args(create.split(' ')), None);
        poll_slowly("the first part", || (proxy.mode() == Mode::Away).then_some(()));
        vsctl(tools, &format!("backup create {}", place(s3.port())))
            .fails(6, "VS-E0601")
            .says(&["another backup"]);
        running.kill();
        video
    };

    let purged = upload_and_interrupt(1);
    must(tools, &format!("purge {} --yes", purged.id));
    let video = upload_and_interrupt(2);
    vsctl(tools, &format!("backup verify {}", place(s3.port())))
        .fails(8, "VS-E0801")
        .says(&["not complete"]);

    proxy.set(Mode::Faithful);
    must(tools, &create);
    assert_eq!(proxy.count(&["partNumber=1&"]), 2);
    // MinIO does not list uploads by a prefix, and deletes old ones by itself.
    if s3.name != "minio" {
        assert_eq!(proxy.count(&["DELETE", "uploadId"]), 1);
        assert!(
            !s3.rclone("backend list-multipart-uploads s3:films").ok().out().contains("UploadId")
        );
    }

    s3.rclone("deletefile s3:films/backup/v-stack-backup.json").ok();
    must(tools, &create);

    proxy.set(Mode::Faulty);
    let third = Video::store(tools, &numbered(Clip::Heavy, 3, &node.work_dir()), &[]);
    must(tools, &create);
    let new = Node::start(&[]);
    must(&tools.at(new.addr()), &format!("backup restore {}", place(proxy.port)));
    [video, third].iter().for_each(|video| video.assert_downloads(new.tools(), &[]));
}
