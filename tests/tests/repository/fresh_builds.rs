//! Neither a warm run of CI nor plain `cargo test` tests old code.

use std::{
    env,
    fs::{self, File},
    path::Path,
    time::SystemTime,
};

use vs_tests::{
    program::{bare, run},
    repo,
};

use super::scratch::Checkout;

/// Copies a new clone as `.ci/run` does. Its files are dated long ago, which must not matter.
fn copy_clone(files: &[(&str, &str)], copy: &Path) {
    let clone = Checkout::with(files);
    for (name, _) in files {
        let file = File::open(clone.path(name)).expect("it exists");
        file.set_modified(SystemTime::UNIX_EPOCH).expect("its date is set");
    }
    run(clone.script(".ci/copy-sources.sh").arg(copy)).ok();
}

fn date_of(file: &Path) -> SystemTime {
    file.metadata().and_then(|metadata| metadata.modified()).expect("it has a date")
}

#[test]
fn ci_renews_the_dates_of_changed_files_only() {
    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let copy = folder.path();
    copy_clone(&[("same.rs", "1"), ("changed.rs", "1")], copy);
    let same_before = date_of(&copy.join("same.rs"));
    let changed_before = date_of(&copy.join("changed.rs"));

    copy_clone(&[("same.rs", "1"), ("changed.rs", "2")], copy);
    assert_eq!(date_of(&copy.join("same.rs")), same_before);
    assert!(date_of(&copy.join("changed.rs")) > changed_before);
    assert_eq!(fs::read(copy.join("changed.rs")).expect("it exists"), b"2");
}

#[test]
fn ci_sees_nothing_that_an_earlier_run_has_left() {
    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let copy = folder.path();
    copy_clone(&[("kept.rs", "1"), ("removed.rs", "1")], copy);
    for name in ["kept.rs", "stray.rs"] {
        fs::write(copy.join(name), "written by a test").expect("it is written");
    }

    copy_clone(&[("kept.rs", "1")], copy);
    assert_eq!(fs::read(copy.join("kept.rs")).expect("it exists"), b"1");
    assert!(!copy.join("removed.rs").exists());
    assert!(!copy.join("stray.rs").exists());
}

#[test]
fn a_story_under_plain_cargo_fails_if_the_programs_do_not_build() {
    let tools = Checkout::with(&[("cargo", "#!/bin/sh\necho \"cargo $*\"\nexit 1\n")]);

    let mut story = bare(env::current_exe().expect("a test has a path"));
    story.arg("library::video::a_video_is_uploaded_listed_downloaded_and_played");
    story.env("CARGO", tools.path("cargo")).env("CARGO_MANIFEST_DIR", repo::root());
    run(&mut story).exits(101).says(&["cargo build-programs", "the programs cannot be built"]);
}
