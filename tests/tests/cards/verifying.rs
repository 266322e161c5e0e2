//! `vsctl verify` exits with 0 only for files that may be deleted.

use std::fs;

use vs_tests::{
    Cluster, Mount, Node,
    data_disks::flip_bit_on_disk,
    line::{must, text, vsctl},
    wait::poll_slowly,
};

use super::layouts::{SONY, assert_same_tree, write_file};

#[test]
fn one_disk_is_one_copy_until_a_backup_on_another_has_the_files() {
    let node = Node::start(&[]);
    let tools = node.tools();
    SONY.write(tools, "card", 0);
    must(tools, "upload -r card");

    must(tools, "backup create beside");
    must(tools, "backup verify beside");
    vsctl(tools, "verify card")
        .exits(9)
        .says(&["Do not erase: 12 files have fewer than 2 independent copies; 12 of 12 files are intact, on 1 disk"]);

    let Some(usb) = Mount::disk(&node.work_dir().join("usb")) else { return };
    let backup = usb.path().join("backup").display().to_string();
    must(tools, &format!("backup create {backup}"));
    must(tools, &format!("backup verify {backup}"));
    vsctl(tools, "verify card")
        .ok()
        .says(&["12 of 12 files are intact, on 1 disk and in the backup"]);
    vsctl(tools, "verify card --copies 3").exits(9);

    tools
        .shell(&format!(
            "find {backup} -type f -size +8k ! -name '*.json*' -exec truncate -s 1 {{}} +"
        ))
        .ok();
    vsctl(tools, &format!("backup verify {backup}")).exits_nonzero();
    vsctl(tools, "verify card").exits(9);
}

#[test]
fn nodes_on_one_disk_count_once() {
    let cluster = Cluster::start(3, &[]);
    let tools = cluster.tools(0);
    write_file(&tools.home().join("a.mp4"), "a");
    must(tools, "upload a.mp4");

    vsctl(tools, "verify a.mp4").exits(9).says(&["1 of 1 file is intact, on 1 disk"]);
}

#[test]
fn a_damaged_pack_is_named_and_the_hint_repairs_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for path in ["a.mp4", "a.xml"] {
        write_file(&tools.home().join("trip").join(path), path);
    }
    must(tools, "upload -r trip");

    let shown = tools.show("a");
    flip_bit_on_disk(
        tools,
        &tools.items(&["chunk", "ls", text(&shown["files"][1]["stored_in"])])[0],
    );
    vsctl(tools, "verify trip --copies 1")
        .exits(8)
        .says(&["damaged     trip/a.xml", "repeat their upload with `--verify`"]);

    must(tools, "upload -r --verify trip");
    poll_slowly("the repair", || (vsctl(tools, "verify trip --copies 1").code == 0).then_some(()));
    must(tools, "download --as-uploaded --to out");
    assert_same_tree(tools, "trip", "out");
}

#[test]
fn nothing_to_read_is_no_success() {
    let node = Node::start(&[]);
    let tools = &node.tools().bound_by_permissions();
    write_file(&tools.home().join("card/a.mp4"), "a");
    must(tools, "upload -r card");
    fs::create_dir(tools.home().join("unmounted")).expect("it is created");
    fs::write(tools.home().join("unmounted/.DS_Store"), "x").expect("it is written");

    vsctl(tools, "verify card unmounted --copies 1")
        .fails(5, "VS-E0501")
        .says(&["no files in unmounted", "Do not erase: nothing was verified"]);
    vsctl(tools, "verify nowhere --copies 1").fails(5, "VS-E0501");

    tools.shell("mkdir card/locked && chmod 0 card/locked && ln -s gone card/link").ok();
    vsctl(tools, "verify card --copies 1")
        .exits(9)
        .says(&["unreadable  card/locked", "unreadable  card/link"]);

    let rows = vsctl(tools, "verify card/a.mp4 --copies 1 -o json").ok().json();
    assert_eq!(
        (&rows["items"][0]["state"], &rows["items"][0]["safe"]),
        (&"intact".into(), &true.into())
    );
}
