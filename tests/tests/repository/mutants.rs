//! The injected bugs are patches that still apply, and no file of the product has one.

use std::process::Command;

use vs_core::mutant::Mutant;
use vs_tests::{program, repo};

/// How a patch asks whether a mutant is on.
const SWITCH: &str = "injected!(";

fn patches() -> Vec<String> {
    let is_patch = |name: &String| name.starts_with("tests/mutants/") && name.ends_with(".patch");
    repo::files().into_iter().filter(is_patch).collect()
}

#[test]
fn every_mutant_is_in_a_patch_that_applies() {
    let mut check = Command::new("git");
    check.args(["apply", "--check", "--recount"]).args(patches()).current_dir(repo::root());
    program::run(&mut check).ok();

    let text: String = patches().iter().filter_map(|name| repo::text(name)).collect();
    for mutant in Mutant::IN_CLUSTER.iter().chain(Mutant::IN_ENGINE) {
        assert!(text.contains(&format!("{SWITCH}{mutant:?})")), "no patch has {mutant:?}");
    }
}

#[test]
fn no_file_of_the_product_has_a_mutant() {
    let mut sources = repo::files();
    sources.retain(|name| name.ends_with(".rs") && !name.starts_with("tests/"));
    sources.retain(|name| repo::text(name).is_some_and(|text| text.contains(SWITCH)));
    assert!(sources.is_empty(), "move their mutants into tests/mutants: {sources:?}");
}
