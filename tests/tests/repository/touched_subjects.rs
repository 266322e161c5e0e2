//! `make check` runs the subjects that the changes of a checkout touch.

use std::{collections::BTreeSet, fs};

use vs_tests::{
    program::{bare, run},
    repo,
};

use super::scratch::Checkout;

const SCRIPT: &str = ".dev/touched-subjects.sh";

fn git(checkout: &Checkout, line: &str) {
    let author = ["-c", "user.name=Test", "-c", "user.email=test@example.org"];
    run(bare("git").current_dir(checkout.path("")).args(author).args(line.split(' '))).ok();
}

/// Returns a checkout whose `main` has one file of the search, and no change.
fn unchanged_checkout() -> Checkout {
    let checkout = Checkout::with(&[("vsd/search/a.rs", "")]);
    for line in ["checkout -b main", "add .", "commit -m first"] {
        git(&checkout, line);
    }
    checkout
}

fn write(checkout: &Checkout, name: &str) {
    let path = checkout.path(name);
    fs::create_dir_all(path.parent().expect("it is in a folder")).expect("the folder is created");
    fs::write(path, "changed").expect("the file is written");
}

fn subjects(checkout: &Checkout) -> Vec<String> {
    run(&mut checkout.script(SCRIPT)).ok().out().lines().map(str::to_owned).collect()
}

#[test]
fn committed_edited_and_new_files_select_their_subjects() {
    let checkout = unchanged_checkout();
    assert_eq!(subjects(&checkout), [""; 0]);

    git(&checkout, "checkout -b work");
    write(&checkout, "vsd/live/a.rs");
    git(&checkout, "add .");
    git(&checkout, "commit -m second");
    write(&checkout, "vsd/search/a.rs");
    write(&checkout, "tests/tests/cards/new file.rs");
    write(&checkout, "proto/core/shared.rs");

    assert_eq!(subjects(&checkout), ["cards::", "live::", "search::"]);
}

#[test]
fn commits_on_main_count_until_the_upstream_has_them() {
    let checkout = unchanged_checkout();
    git(&checkout, "branch pushed");
    git(&checkout, "branch --set-upstream-to pushed");
    write(&checkout, "vsd/search/a.rs");
    git(&checkout, "commit --all -m second");
    assert_eq!(subjects(&checkout), ["search::"]);

    git(&checkout, "branch --force pushed");
    assert_eq!(subjects(&checkout), [""; 0]);
}

/// A new subject would otherwise run only when its own tests change.
#[test]
fn some_code_selects_each_subject() {
    // `make check` always runs the first two, and the lives of a library belong to no one crate.
    let without_code = ["formats", "repository", "life"];
    let script = repo::text(SCRIPT).expect("the script exists");

    let files = repo::files();
    let folders =
        files.iter().filter_map(|name| name.strip_prefix("tests/tests/")?.split_once('/'));
    let mut missing = BTreeSet::from_iter(folders.map(|(subject, _)| subject));
    missing.retain(|subject| {
        !without_code.contains(subject) && !script.contains(&format!(" {subject}::"))
    });
    assert!(missing.is_empty(), "add them to {SCRIPT}: {missing:?}");
}
