//! Folders that stand for the data disks of a node.

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde_json::Value;

use super::node::Node;
use crate::{storage::flip_bit_in, tools::Tools, wait::poll_slowly};

/// Returns the folder of one disk. It lies beside the node's data directory.
#[must_use]
pub fn disk_path(node: &Node, number: usize) -> PathBuf {
    node.data_dir().with_file_name(format!("disk-{number}"))
}

/// Gives the node these disks from its next start on, and creates the new ones.
pub fn use_disks(node: &mut Node, numbers: impl IntoIterator<Item = usize>) {
    let mut dirs = Vec::new();
    let mut names = Vec::new();
    for number in numbers {
        let path = disk_path(node, number);
        fs::create_dir_all(&path).expect("the folder is created");
        dirs.push(path.display().to_string());
        names.push(format!("{}=disk{number}", path.display()));
    }
    node.add_setting(&format!("storage.dirs={}", dirs.join(",")));
    node.add_setting(&format!("storage.disk_names={}", names.join(",")));
}

/// Puts an empty disk in the place of one of a stopped node, as the guide says.
pub fn replace_disk(node: &Node, number: usize) {
    let path = disk_path(node, number);
    let replaced = fs::remove_dir_all(&path).and_then(|()| fs::create_dir(&path));
    replaced.and_then(|()| fs::write(path.join("dir.new"), "")).expect("the folder is replaced");
}

/// Takes a disk of a stopped node away, and leaves its empty mount point.
pub fn unmount(node: &Node, number: usize) {
    let path = disk_path(node, number);
    let unmounted =
        fs::rename(&path, path.with_extension("away")).and_then(|()| fs::create_dir(&path));
    unmounted.expect("the folder is moved");
}

/// Brings back a disk that was [unmounted](unmount).
pub fn mount(node: &Node, number: usize) {
    let path = disk_path(node, number);
    let mounted =
        fs::remove_dir_all(&path).and_then(|()| fs::rename(path.with_extension("away"), &path));
    mounted.expect("the folder is moved");
}

/// Flips a bit of the copy that a row of `vsctl chunk ls` describes, on whichever disk it is.
pub fn flip_bit_on_disk(tools: &Tools, chunk: &Value) {
    let disk = poll_slowly("the report of the disks", || {
        let listed = tools.vsctl(&["disk", "ls", "-o", "jsonl"]).json_lines();
        listed.into_iter().find(|disk| disk["id"] == chunk["dir"])
    });
    flip_bit_in(Path::new(disk["path"].as_str().expect("it has a path")), chunk)
        .expect("the bit is flipped");
}
