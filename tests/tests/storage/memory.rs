//! A node's memory does not grow with the size of an upload.

use vs_tests::{Node, media::Clip, memory::assert_memory_stays_low};

const FILE_BYTES: u64 = 200 << 20;

#[test]
fn memory_stays_flat_over_an_upload_of_200_mib() {
    assert_memory_stays_low(&mut Node::start(&[]), Clip::Heavy, FILE_BYTES);
}
