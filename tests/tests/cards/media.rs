//! The commands that check files read the card or the disk, and not the page cache.

use vs_tests::{
    Mount, Node, files_below,
    line::{must, vsctl},
};

use super::layouts::write_file;

#[test]
fn a_clip_that_the_reader_has_misread_is_different() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(card) = Mount::disk(&tools.home().join("card")) else { return };
    let clip = card.path().join("DCIM/C0001.MP4");
    write_file(&clip, "clip");
    must(tools, "upload -r card/DCIM");

    card.flip_bit_below_cache(&clip);

    vsctl(tools, "verify card/DCIM --copies 1")
        .exits(9)
        .says(&["different   card/DCIM/C0001.MP4", "Do not erase"]);
}

#[test]
fn rot_in_a_backup_is_found_although_its_files_are_cached() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(usb) = Mount::disk(&tools.home().join("usb")) else { return };
    write_file(&tools.home().join("a.mp4"), "a");
    must(tools, "upload a.mp4");

    for (folder, key) in [("clear", ""), ("sealed", " --key-file backup.key")] {
        must(tools, &format!("backup create usb/{folder}{key}"));
        let [saved] = &files_below(&usb.path().join(folder).join("v-stack/files"))[..] else {
            panic!("the backup has one file")
        };

        usb.flip_bit_below_cache(saved);
        vsctl(tools, &format!("backup verify usb/{folder}{key}")).fails(8, "VS-E0801");

        must(tools, &format!("backup create usb/{folder}{key}"));
        must(tools, &format!("verify a.mp4{key}"));
        usb.flip_bit_below_cache(saved);
        vsctl(tools, &format!("verify a.mp4{key}"))
            .exits(9)
            .says(&["found a damaged copy of 1 file in the backup"]);
    }
}

#[test]
fn the_cache_beneath_a_pool_is_bypassed_too() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let Some(disk) = Mount::disk(&tools.home().join("disk")) else { return };
    let Some(_pool) = Mount::mergerfs(&tools.home().join("pool"), disk.path()) else { return };
    write_file(&disk.path().join("a.mp4"), "a");
    must(tools, "upload pool/a.mp4");

    disk.flip_bit_below_cache(&disk.path().join("a.mp4"));

    vsctl(tools, "verify pool/a.mp4 --copies 1").exits(9).says(&["different"]);
}
