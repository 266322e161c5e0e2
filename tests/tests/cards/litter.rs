//! A folder with the name of a system's is ignored only where that system keeps it.

use std::fs;

use vs_tests::{
    Mount, Node,
    line::{must, vsctl},
};

use super::layouts::write_file;

#[test]
fn a_video_in_a_misplaced_trash_can_is_missed_until_it_is_stored() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for path in [
        "DCIM/a.mp4",
        "DCIM/Recycler/b.mp4",
        "DCIM/.Trashes/c.mp4",
        "DCIM/@eaDir/a.mp4/preview.mp4",
        "RECYCLER/S-1-5/deleted.mp4",
        ".Trashes/501/deleted.mp4",
    ] {
        write_file(&tools.home().join("card").join(path), path);
    }

    must(tools, "upload card/DCIM/a.mp4");
    vsctl(tools, "verify card --copies 1")
        .exits(9)
        .says(&["card/DCIM/Recycler/b.mp4", "card/DCIM/.Trashes/c.mp4"]);
    vsctl(tools, "upload -r card")
        .exits(9)
        .says(&["skipped 1 file with video", "card/DCIM/.Trashes/c.mp4"]);

    must(tools, "upload -r card --all-files");
    must(tools, "verify card --copies 1");
    assert_eq!(tools.ls(&[]).len(), 3);
}

#[test]
fn the_trash_can_of_a_volume_is_ignored_from_a_folder_above_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let mount_point = tools.home().join("media/card");
    fs::create_dir_all(&mount_point).expect("it is created");
    let Some(card) = Mount::new(&mount_point, "4M") else { return };
    for path in ["a.mp4", ".Trashes/501/deleted.mp4"] {
        write_file(&card.path().join(path), path);
    }

    must(tools, "upload -r media --all-files");
    must(tools, "verify media --copies 1");
    assert_eq!(tools.ls(&[]).len(), 1);
}
