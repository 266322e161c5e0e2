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
/// Packages that ask for the same features as the workspace, and have no library for `--lib` to add.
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

/// Which build of the programs and their tests is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Build {
    /// The build of `make demo`, which is the quickest to compile.
    Demo,
    /// Optimised where nodes spend their time, which pays when all tests run.
    Optimised,
}

impl Build {
    fn profile_flag(self) -> &'static str {
        match self {
            Self::Demo => "--profile=dev",
            Self::Optimised => "--profile=test",
        }
    }

    /// Returns the command that runs tests on this build.
    pub(crate) fn make_command(self) -> &'static str {
        match self {
            Self::Demo => "make test",
            Self::Optimised => "make test ALL=1",
        }
    }
}

pub(crate) fn build(
    root: &Path,
    workspace: &Workspace,
    needs: &Needs,
    build: Build,
) -> Result<Vec<TestProgram>> {
    let mut programs = Vec::new();
    for command in commands(needs) {
        programs.extend(build_tests(root, workspace, build, &command)?);
    }

    if needs.simulator {
        programs.extend(build_simulator(root, &workspace.target_directory)?);
    }
    Ok(programs)
}

/// Returns the commands of cargo that build what is needed, apart from the simulator.
fn commands(needs: &Needs) -> Vec<Vec<&str>> {
    // `--bins` gives the three programs that tests start.
    let mut with_programs = [&["build", "--bins"][..], &WHOLE_WORKSPACE].concat();
    if needs.whole_workspace {
        with_programs.push("--tests");
        return vec![with_programs];
    }

    let mut commands = Vec::new();
    if !needs.libraries.is_empty() {
        commands.push(unit_tests_command(needs.libraries.iter().map(String::as_str)));
    }
    if !needs.test_targets.is_empty() {
        with_programs.extend(needs.test_targets.iter().flat_map(|target| ["--test", target]));
        commands.push(with_programs);
    }
    commands
}

fn unit_tests_command<'a>(packages: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
    let mut command = vec!["test", "--no-run", "--lib"];
    command.extend(WITH_ALL_FEATURES);
    command.extend(packages.into_iter().flat_map(|package| ["--package", package]));
    command
}

/// The simulator is built from a copy of the sources that has the injected bugs. They are all off
/// unless a test turns one on, so this one build serves all of its tests. It is always optimised,
/// and shares the libraries of other projects with the other optimised tests.
fn build_simulator(root: &Path, target_dir: &Path) -> Result<Vec<TestProgram>> {
    let mut script = Command::new(root.join(".dev/mutants.sh"));
    script.arg("copy").env("CARGO_TARGET_DIR", target_dir).stderr(Stdio::inherit());
    let copied = script.output().context("cannot start .dev/mutants.sh")?;
    ensure!(copied.status.success(), "a patch no longer applies: see tests/mutants/README.md");

    let manifest = format!("--manifest-path={}", String::from_utf8(copied.stdout)?.trim_end());
    let target = format!("--target-dir={}", target_dir.display());
    let copy = Workspace::describe(root, &[&manifest])?;

    // The feature changes `vs-core`, so cargo keeps every patched crate apart from its original.
    let mut command = unit_tests_command([SIMULATOR]);
    command.extend(["--features=vs-sim/mutants", &manifest, &target]);
    build_tests(root, &copy, Build::Optimised, &command)
}

/// Runs a command of cargo that builds, and returns the test programs among its results.
fn build_tests(
    root: &Path,
    workspace: &Workspace,
    build: Build,
    args: &[&str],
) -> Result<Vec<TestProgram>> {
    let flags = [build.profile_flag(), "--message-format=json-render-diagnostics"];
    let messages = cargo(root, &[args, &flags].concat())?;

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
    use crate::workspace::{read_toml, repository_root};

    /// Each library of others that these packages need, with its features.
    fn libraries_for(selection: &[&str]) -> BTreeSet<String> {
        let command = ["tree", "--offline", "--prefix=none", "--format={p} {f}"];
        let root = repository_root().expect("tests run in the repository");
        let tree = cargo(&root, &[&command, selection].concat()).expect("cargo lists them");

        let lines = tree.lines().map(|line| line.trim_end_matches(" (*)").trim_end());
        lines.filter(|line| !line.starts_with("vs-test-runner ")).map(str::to_owned).collect()
    }

    #[track_caller]
    fn assert_shares_libraries_with_workspace(selection: &[&str]) {
        let wanted = libraries_for(&WHOLE_WORKSPACE);
        let found = libraries_for(selection);

        let others: Vec<_> = found.difference(&wanted).collect();
        assert!(others.is_empty(), "add their missing features to tests/drift: {others:#?}");
    }

    #[test]
    fn unit_tests_use_the_libraries_that_the_workspace_has_built() {
        assert_shares_libraries_with_workspace(&WITH_ALL_FEATURES);
    }

    #[test]
    fn the_aliases_of_the_makefile_build_the_libraries_that_the_tests_use() {
        let root = repository_root().expect("tests run in the repository");
        let config: toml::Table = read_toml(&root, ".cargo/config.toml").expect("it is readable");

        for alias in ["build-programs", "build-runner"] {
            let command = config["alias"][alias].as_str().expect("the alias is a string");
            let words: Vec<_> = command.split(' ').collect();
            let ["build", selection @ .., "--bins", "--examples"] = &words[..] else {
                panic!("without `--examples`, cargo ignores the features of tests: {command}");
            };
            assert_shares_libraries_with_workspace(selection);
        }
    }
}
