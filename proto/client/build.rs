//! Tells the programs of a release build which commit they are built from. Other builds, and those
//! without git, say that they do not know.

use std::{env, path::Path, process::Command};

const HEAD_LOG: &str = "../../.git/logs/HEAD";

fn main() {
    println!("cargo::rerun-if-changed=build.rs");

    // All programs depend on this crate, so each commit would cost minutes of compiling.
    if env::var("PROFILE").as_deref() != Ok("release") {
        return;
    }

    // Only what moves when a commit is made: watching all of .git would build everything anew at
    // every `git status`. Cargo takes a file that is missing, as in an archive, for a changed one.
    if Path::new(HEAD_LOG).exists() {
        println!("cargo::rerun-if-changed={HEAD_LOG}");
    }

    let shown = Command::new("git").args(["log", "-1", "--format=%h %cs"]).output();
    let shown = shown
        .ok()
        .filter(|output| output.status.success())
        .map(|output| output.stdout)
        .unwrap_or_default();
    let shown = String::from_utf8_lossy(&shown);
    let (commit, date) = shown.trim().split_once(' ').unwrap_or_default();
    println!("cargo::rustc-env=VS_COMMIT={commit}");
    println!("cargo::rustc-env=VS_COMMIT_DATE={date}");
}
