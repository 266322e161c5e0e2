//! What the tests of this folder share.

use vs_tests::{
    Node, Tools,
    line::vsctl,
    media::{Clip, numbered},
    s3::S3,
    storage::Video,
    wait::poll_slowly,
};

pub(super) const ON_DISKS: &str = "replicate(3)";

pub(super) fn store(node: &Node, number: u64) -> Video {
    Video::store(node.tools(), &numbered(Clip::Short, number, &node.work_dir()), &[])
}

pub(super) fn await_no_chunks(node: &Node) {
    poll_slowly("empty disks", || (node.metrics()["vsd_chunks"] == 0.0).then_some(()));
}

pub(super) fn await_object_count(s3: &S3, count: usize) {
    poll_slowly("garbage collection", || (s3.keys("tier/objects/").len() == count).then_some(()));
}

pub(super) fn await_status(tools: &Tools, text: &str) {
    poll_slowly(text, || vsctl(tools, "status -o json").out().contains(text).then_some(()));
}

pub(super) fn await_damaged(tools: &Tools, video: &Video, is_damaged: bool) {
    poll_slowly("the mark of damage", || {
        ((tools.show(&video.id)["status"] == "damaged") == is_damaged).then_some(())
    });
}
