//! Tells the programs of a release build which commit they are built from. Other builds, and those
//! without git, say that they do not know.

use std::{env, path::Path, process::Command};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");

    // All programs depend on this crate, so each commit would cost minutes of compiling.
    if env::var("PROFILE").as_deref() != Ok("release") {
        return;
    }

    // Only what moves when a commit is made: watching all of .git would build everything anew at
    // every `git status`. Cargo treats a missing file as changed, and an archive has no .git.
    let head_log = git(&["rev-parse", "--git-path", "logs/HEAD"]);
    if Path::new(&head_log).exists() {
        println!("cargo::rerun-if-changed={head_log}");
    }

    let shown = git(&["log", "-1", "--format=%h %cs"]);
    let (commit, date) = shown.split_once(' ').unwrap_or_default();
    println!("cargo::rustc-env=VS_COMMIT={commit}");
    println!("cargo::rustc-env=VS_COMMIT_DATE={date}");
}

/// What git prints, or nothing if it fails.
fn git(args: &[&str]) -> String {
    match Command::new("git").args(args).output() {
        Ok(output) if output.status.success() => {
            String::from_utf8_lossy(&output.stdout).trim().to_owned()
        }
        _ => String::new(),
    }
}
