//! A backup that has rotted, or whose disk is not there.

use std::fs;

use vs_tests::{
    Node,
    line::{must, text, vsctl},
    sha256,
};

use super::support::{doctor_check, store};

#[test]
fn doctor_knows_of_a_damaged_backup_and_an_ordinary_run_repairs_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let hash = sha256(&store(tools, 1).path);
    let file = tools.home().join("b/v-stack/files").join(&hash[..2]).join(&hash);
    let flip_bit = || {
        let mut bytes = fs::read(&file).expect("the file is readable");
        bytes[1_000] ^= 1;
        fs::write(&file, bytes).expect("the file is written");
    };
    must(tools, "backup create b");

    flip_bit();
    must(tools, "backup create b");
    assert_eq!(sha256(&file), hash, "the run has read its share");

    flip_bit();
    vsctl(tools, "backup verify b").fails(8, "VS-E0801");
    let check = doctor_check(tools, "backup-files");
    assert!(check["status"] == "warning" && text(&check["detail"]).contains("1 video"), "{check}");
    assert_eq!(node.metrics()["vsd_cluster_backup_damaged_videos"], 1.0);

    must(tools, "backup create b");
    let check = doctor_check(tools, "backup-files");
    assert!(
        check["status"] == "ok" && text(&check["detail"]).contains("were last verified"),
        "{check}"
    );
    must(tools, "backup verify b");
}

#[test]
fn a_backup_whose_disk_is_not_mounted_is_not_begun_anew() {
    let node = Node::start(&[]);
    let tools = node.tools();
    store(tools, 1);
    tools.shell("mkdir usb").ok();
    vsctl(tools, "backup create usb/films").ok().says(&["same disk as the library"]);

    // The mount point is an empty folder.
    tools.shell("mv usb unplugged && mkdir usb").ok();
    for place in ["usb/films", "./usb/films/"] {
        vsctl(tools, &format!("backup create {place}"))
            .fails(6, "VS-E0601")
            .says(&["mount", "--new"]);
    }
    assert!(!tools.home().join("usb/films").exists());

    must(tools, "backup create usb/films --new");
    must(tools, "backup verify usb/films");
}
