//! Unfinished renditions as `tests/fixtures/make-draft.sh` has saved them.

use std::fs;

use vs_core::hash::Hash;
use vs_tests::{line::must, repo, saved_node};

use crate::media::encoding::{assert_follows_source, get};

#[test]
fn a_stored_draft_keeps_its_urls_and_its_cuts_and_is_finished() {
    let cluster = saved_node::start("draft-v14.tar.gz");
    let node = cluster.node(0);
    let shown = node.tools().show("Watched");
    let id = shown["id"].as_str().expect("it has an id");

    let answers = fs::read_to_string(repo::root().join("tests/fixtures/draft-v14.txt"));
    let answers = answers.expect("the file is there");
    let answers = Vec::from_iter(answers.lines().filter_map(|line| line.split_once(' ')));
    assert_eq!(answers.len(), 6);
    for (hash, file) in answers {
        assert_eq!(Hash::of(&get(node, id, file)).to_string(), hash, "{file}");
    }

    must(node.tools(), "track add Watched none --wait");
    assert_follows_source(node, id, "72p");
}
