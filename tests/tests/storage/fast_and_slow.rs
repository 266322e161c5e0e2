//! Chunks move between the fast and the slow disks of a node.

use std::fs;

use tempfile::TempDir;
use vs_tests::{Mount, Node, http, sha256_of, storage::list_chunks, wait::poll_slowly};

/// Chunks of an asset that was never allocated stay for a day.
const ASSET: u64 = 900_000;

#[test]
fn chunks_that_are_read_often_take_the_place_of_others_on_the_fast_disk() {
    let folder = TempDir::with_prefix("vs-test-").expect("a folder is made");
    let [fast, slow] = ["fast", "slow"].map(|name| folder.path().join(name));
    let mounts =
        [&fast, &slow].map(|dir| fs::create_dir(dir).ok().and_then(|()| Mount::new(dir, "16m")));
    let [Some(fast_disk), Some(slow_disk)] = &mounts else { return };
    let mut node = Node::start(&[
        &format!("storage.dirs={},{}", fast.display(), slow.display()),
        &format!("storage.ssd_dirs={}", fast.display()),
    ]);

    let chunks: Vec<_> = (0..48).map(|number| vec![number; 300_000]).collect();
    let path = |hash: &str| format!("/chunk/{ASSET}/{hash}");
    for bytes in &chunks {
        let put = http::ask(node.addr(), "PUT", &path(&sha256_of(bytes)), &[], bytes);
        assert_eq!(put.expect("it answers").status, 201);
    }
    let hashes_in = |node: &Node, dir: &str| -> Vec<String> {
        let listed = list_chunks(node).into_iter().filter(|chunk| chunk["dir"] == dir);
        listed.filter_map(|chunk| chunk["hash"].as_str().map(str::to_owned)).collect()
    };
    let hot = hashes_in(&node, "d2")[..4].to_vec();
    let on_fast_disk = hashes_in(&node, "d1").len();

    // The fast disk has no room for them, so others have to leave it first.
    fast_disk.remount(&format!("size={}", fast_disk.space().0 * 100 / 80));
    slow_disk.remount("size=64m");
    node.kill();
    node.restart();
    poll_slowly("the moves", || {
        for hash in &hot {
            assert_eq!(
                http::get(node.addr(), &path(hash)).map(|got| sha256_of(&got.body)).as_ref(),
                Some(hash)
            );
        }
        let now_fast = hashes_in(&node, "d1");
        (hot.iter().all(|hash| now_fast.contains(hash)) && node.metrics()["vsd_chunks"] == 48.0)
            .then_some(())
    });
    assert!(hashes_in(&node, "d1").len() <= on_fast_disk);

    node.kill();
    node.restart();
    for bytes in &chunks {
        assert!(
            http::get(node.addr(), &path(&sha256_of(bytes))).is_some_and(|got| got.body == *bytes)
        );
    }
}
