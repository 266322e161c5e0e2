//! The lists and the selections of packages with which `make test` runs the tests.

use std::{collections::BTreeSet, process::Command};

use vs_tests::{program::run, repo};

const LISTS: [&str; 3] = [".config/nextest.toml", ".dev/test.sh", "Makefile"];

/// Whether a filter such as `moves::scaling::a_node` names a module, and the beginning of a function in it.
fn selects_a_test(filter: &str, sources: &[String]) -> bool {
    let (path, function) = filter.rsplit_once("::").unwrap_or_default();
    // A module named `tests` is often part of its parent's file.
    let modules = path.split("::").filter(|module| *module != "tests");
    let path: String = modules.map(|module| format!("/{module}")).collect();

    let is_in_module = |name: &&String| {
        name.contains(&format!("{path}/")) || name.ends_with(&format!("{path}.rs"))
    };
    let mut texts = sources.iter().filter(is_in_module).filter_map(|name| repo::text(name));
    texts.any(|text| text.contains(&format!("fn {function}")))
}

/// A renamed test would lose its place in a list unnoticed, since a filter may match nothing.
#[test]
fn every_listed_test_exists() {
    let mut sources = repo::files();
    sources.retain(|name| name.ends_with(".rs"));

    let mut missing = Vec::new();
    for list in LISTS {
        let text = repo::text(list).expect("the list exists");
        let code = text.lines().filter(|line| !line.trim_start().starts_with('#'));
        let words = code.flat_map(|line| line.split([' ', '\t', '(', ')']));

        // Crates, and the patterns of the script, are no filters.
        let is_filter = |word: &&str| {
            word.contains("::")
                && word.chars().all(|c| c.is_ascii_alphanumeric() || "_:".contains(c))
        };
        for filter in words.filter(is_filter) {
            if !selects_a_test(filter, &sources) {
                missing.push(format!("{list}: {filter}"));
            }
        }
    }
    assert!(missing.is_empty(), "no test is named like these: {missing:#?}");
}

/// Lists each library that these packages need, with its features.
fn libraries_for(selection: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.current_dir(repo::root()).args([
        "tree",
        "--offline",
        "--prefix=none",
        "--format={p} {f}",
    ]);

    let tree = run(cargo.args(selection)).ok().out();
    tree.lines().map(|line| line.trim_end_matches(" (*)").trim_end().to_owned()).collect()
}

/// Cargo gives each library the features that the selected packages ask for, so another selection
/// would compile the libraries again.
#[test]
fn the_programs_share_their_libraries_with_the_tests() {
    let of_workspace = libraries_for(&["--workspace", "--exclude=vs-sim"]);
    let of_one_crate = ["-pvs-drift", "-pvs-bench"];
    let of_programs = ["-pvsd", "-pvsctl", "-pvsplay", "-pvs-drift", "-pvs-bench"];

    for selection in [&of_one_crate[..], &of_programs] {
        let found = libraries_for(selection);
        let others: Vec<_> = found.difference(&of_workspace).collect();
        assert!(others.is_empty(), "add their missing features to tests/drift: {others:#?}");
    }
}
