//! The backup of a library that encrypts at rest.

use std::fs;

use vs_tests::{
    Node,
    line::{must, vsctl},
};

use super::support::{doctor_check, store};
use crate::security::encryption::with_key;

#[test]
fn a_new_backup_needs_a_choice_and_an_encrypted_folder_reveals_nothing() {
    let (_folder, _, setting) = with_key();
    let node = Node::start(&[&setting]);
    let tools = node.tools();
    let video = store(tools, 1);
    must(tools, "rename @last Marzipan");

    vsctl(tools, "backup create b").fails(2, "VS-E0201").says(&["--key-file", "--no-encrypt"]);
    assert!(!tools.home().join("b").exists());
    vsctl(tools, "backup create b --key-file backup.key").ok().says(&["backup.key"]);
    tools.shell("grep -rqaE 'Marzipan|ftypisom' b").exits(1);
    assert_eq!(doctor_check(tools, "backup-encryption")["status"], "ok");

    for verb in ["create", "verify", "restore"] {
        vsctl(tools, &format!("backup {verb} b")).fails(3, "VS-E0301").says(&["--key-file"]);
    }
    let schedule = format!("backup schedule {}/b --key-file other.key", tools.home().display());
    must(tools, "backup create other --key-file other.key");
    vsctl(tools, &schedule).fails(3, "VS-E0301").says(&["is encrypted with key"]);

    let new = Node::start(&[]);
    must(&tools.at(new.addr()), "backup restore b --key-file backup.key");
    video.assert_downloads(new.tools(), &[]);

    let file = tools.home().join(tools.shell("find b/v-stack/files -type f").ok().out().trim());
    let mut bytes = fs::read(&file).expect("the file is readable");
    bytes[1_000] ^= 1;
    fs::write(&file, bytes).expect("the file is written");
    vsctl(tools, "backup verify b --key-file backup.key").fails(8, "VS-E0801");
    must(tools, "backup create b --key-file backup.key");
    must(tools, "backup verify b --key-file backup.key");
}

#[test]
fn a_clear_backup_goes_on_and_doctor_fails_until_the_owner_chooses() {
    let (_folder, _, setting) = with_key();
    let [clear, encrypted] = [Node::start(&[]), Node::start(&[&setting])];
    store(clear.tools(), 1);
    must(clear.tools(), "backup create b");
    let tools = &clear.tools().at(encrypted.addr());
    must(tools, "backup restore b");

    must(tools, "backup create b");
    assert_eq!(doctor_check(tools, "backup-encryption")["status"], "failed");

    for line in ["backup create b --no-encrypt", "backup create b"] {
        must(tools, line);
        assert_eq!(doctor_check(tools, "backup-encryption")["status"], "ok");
    }
}
