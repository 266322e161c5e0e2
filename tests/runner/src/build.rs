//! Has cargo build the programs and their tests, and learns from it where they are.

use std::{
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use crate::{
    selection::{Needs, SIMULATOR},
    workspace::{Workspace, cargo},
};

/// Cargo gives each library the features that the selected packages ask for, so another selection
/// would build the libraries again. Every command here selects the workspace, or these packages.
const WHOLE_WORKSPACE: [&str; 3] = ["--workspace", "--exclude", SIMULATOR];
/// They ask for the same features as the workspace, and have no library that `--lib` would add.
const WITH_ALL_FEATURES: [&str; 2] = ["--package=vs-drift", "--package=vs-bench"];

/// A program with Rust's usual test harness.
#[derive(Debug)]
pub(crate) struct TestProgram {
    pub(crate) package: String,
    /// The folder of the package, in which cargo too runs its tests.
    pub(crate) folder: PathBuf,
    pub(crate) executable: PathBuf,
}

/// A line of `cargo build --message-format=json`.
#[derive(Debug, Deserialize)]
#[serde(tag = "reason")]
enum Message {
    #[serde(rename = "compiler-artifact")]
    Artifact { package_id: String, profile: Profile, executable: Option<PathBuf> },
    #[serde(other)]
    Other,
}

#[derive(Debug, Deserialize)]
struct Profile {
    test: bool,
}

pub(crate) fn build(root: &Path, workspace: &Workspace, needs: &Needs) -> Result<Vec<TestProgram>> {
    let mut programs = if needs.whole_workspace {
        build_with_programs(root, workspace, &["--tests"])?
    } else {
        build_selected(root, workspace, needs)?
    };

    if needs.simulator {
        programs.extend(build_simulator(root, &workspace.target_directory)?);
    }
    Ok(programs)
}

fn build_selected(root: &Path, workspace: &Workspace, needs: &Needs) -> Result<Vec<TestProgram>> {
    let mut programs = Vec::new();

    if !needs.libraries.is_empty() {
        let mut args = vec!["test", "--no-run", "--lib"];
        args.extend(WITH_ALL_FEATURES);
        args.extend(needs.libraries.iter().flat_map(|package| ["--package", package]));
        programs.extend(build_tests(root, workspace, &args)?);
    }

    if !needs.test_targets.is_empty() {
        let targets = needs.test_targets.iter().flat_map(|target| ["--test", target]);
        programs.extend(build_with_programs(root, workspace, &Vec::from_iter(targets))?);
    }
    Ok(programs)
}

/// Builds tests, and the three programs that they start.
fn build_with_programs(
    root: &Path,
    workspace: &Workspace,
    targets: &[&str],
) -> Result<Vec<TestProgram>> {
    let command = ["build", "--profile=test", "--bins"];
    build_tests(root, workspace, &[&command, &WHOLE_WORKSPACE, targets].concat())
}

/// The simulator is built from a copy of the sources that has the injected bugs. They are all off
/// unless a test turns one on, so this one build serves all of its tests.
fn build_simulator(root: &Path, target_dir: &Path) -> Result<Vec<TestProgram>> {
    let mut script = Command::new(root.join(".dev/mutants.sh"));
    script.arg("copy").env("CARGO_TARGET_DIR", target_dir).stderr(Stdio::inherit());
    let copied = script.output().context("cannot start .dev/mutants.sh")?;
    ensure!(copied.status.success(), "a patch no longer applies: see tests/mutants/README.md");

    let manifest = format!("--manifest-path={}", String::from_utf8(copied.stdout)?.trim_end());
    let target = format!("--target-dir={}", target_dir.display());
    let copy = Workspace::describe(root, &[&manifest])?;
    let command = ["build", "--tests", "--profile=sim", "--features=mutants"];
    let selection = [&*manifest, &target, "--package", SIMULATOR];
    build_tests(root, &copy, &[command, selection].concat())
}

/// Runs a command of cargo that builds, and returns the test programs among its results.
fn build_tests(root: &Path, workspace: &Workspace, args: &[&str]) -> Result<Vec<TestProgram>> {
    let messages = cargo(root, &[args, &["--message-format=json-render-diagnostics"]].concat())?;

    let mut programs = Vec::new();
    for line in messages.lines() {
        let message = serde_json::from_str(line)
            .with_context(|| format!("cannot read this line of cargo: {line}"))?;
        let Message::Artifact {
            package_id,
            profile: Profile { test: true },
            executable: Some(executable),
        } = message
        else {
            continue;
        };

        let package = workspace.packages.iter().find(|package| package.id == package_id);
        let package = package.with_context(|| format!("{package_id} is not in the workspace"))?;
        let folder = package.manifest_path.parent().context("a Cargo.toml is in no folder")?;
        programs.push(TestProgram {
            package: package.name.clone(),
            folder: folder.to_owned(),
            executable,
        });
    }
    Ok(programs)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Each library of others that these packages need, with its features.
    fn libraries_for(selection: &[&str]) -> BTreeSet<String> {
        let command = ["tree", "--offline", "--prefix=none", "--format={p} {f}"];
        let root = crate::repository_root().expect("cargo runs the tests");
        let tree = cargo(&root, &[&command, selection].concat()).expect("cargo lists them");

        let lines = tree.lines().map(|line| line.trim_end_matches(" (*)").trim_end());
        lines.filter(|line| !line.starts_with("vs-test-runner ")).map(str::to_owned).collect()
    }

    #[test]
    fn unit_tests_use_the_libraries_that_the_workspace_has_built() {
        let wanted = libraries_for(&WHOLE_WORKSPACE);
        let found = libraries_for(&WITH_ALL_FEATURES);

        let others: Vec<_> = found.difference(&wanted).collect();
        assert!(others.is_empty(), "add their missing features to tests/drift: {others:#?}");
    }
}
