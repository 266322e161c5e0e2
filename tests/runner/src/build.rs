//! Has cargo build the programs and their tests, and learns from it where they are.

use std::{
    env,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

/// The package that is built with a profile and a feature of its own.
pub(crate) const SIMULATOR: &str = "vs-sim";

/// What was built.
#[derive(Debug)]
pub(crate) struct Built {
    pub(crate) programs: Vec<TestProgram>,
    pub(crate) target_dir: PathBuf,
}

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

/// The output of `cargo metadata`.
#[derive(Debug, Deserialize)]
struct Workspace {
    packages: Vec<Package>,
    target_directory: PathBuf,
}

#[derive(Debug, Deserialize)]
struct Package {
    id: String,
    name: String,
    manifest_path: PathBuf,
}

pub(crate) fn build(root: &Path, with_simulator: bool) -> Result<Built> {
    let workspace = describe_workspace(root, &[])?;
    let selection = ["--workspace", "--exclude", SIMULATOR, "--profile=test", "--bins"];
    let mut programs = build_tests(root, &workspace, &selection)?;

    if with_simulator {
        programs.extend(build_simulator(root, &workspace.target_directory)?);
    }
    Ok(Built { programs, target_dir: workspace.target_directory })
}

fn describe_workspace(root: &Path, flags: &[&str]) -> Result<Workspace> {
    let metadata =
        cargo(root, &[&["metadata", "--no-deps", "--format-version=1"], flags].concat())?;
    serde_json::from_str(&metadata).context("cannot read the output of cargo metadata")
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
    let copy = describe_workspace(root, &[&manifest])?;
    let selection =
        [&*manifest, &target, "--package", SIMULATOR, "--profile=sim", "--features=mutants"];
    build_tests(root, &copy, &selection)
}

fn build_tests(root: &Path, workspace: &Workspace, selection: &[&str]) -> Result<Vec<TestProgram>> {
    let messages = cargo(
        root,
        &[&["build", "--tests", "--message-format=json-render-diagnostics"], selection].concat(),
    )?;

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

/// Runs cargo and returns its standard output. Progress and compiler errors go to the terminal.
fn cargo(root: &Path, args: &[&str]) -> Result<String> {
    let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.args(args).current_dir(root).stderr(Stdio::inherit());

    // `cargo run` has described this crate in variables. Some build scripts watch them, and would
    // run again.
    for (name, _) in env::vars_os() {
        if name.to_str().is_some_and(|name| {
            name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_")
        }) {
            command.env_remove(name);
        }
    }

    let output = command.output().context("cannot start cargo")?;
    ensure!(output.status.success(), "`cargo {}` failed", args.join(" "));
    Ok(String::from_utf8(output.stdout)?)
}
