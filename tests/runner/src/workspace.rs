//! What cargo knows of the workspace, and how it is called.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, de::DeserializeOwned};

/// The output of `cargo metadata`.
#[derive(Debug, Deserialize)]
pub(crate) struct Workspace {
    pub(crate) packages: Vec<Package>,
    pub(crate) target_directory: PathBuf,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Package {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) manifest_path: PathBuf,
    pub(crate) targets: Vec<Target>,
}

/// A library, a program, or a program of tests.
#[derive(Debug, Deserialize)]
pub(crate) struct Target {
    pub(crate) name: String,
    pub(crate) kind: Vec<TargetKind>,
    /// Whether cargo builds tests from it.
    #[serde(rename = "test")]
    pub(crate) has_tests: bool,
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub(crate) enum TargetKind {
    Lib,
    Test,
    #[serde(other)]
    Other,
}

impl Workspace {
    pub(crate) fn describe(root: &Path, flags: &[&str]) -> Result<Self> {
        let metadata =
            cargo(root, &[&["metadata", "--no-deps", "--format-version=1"], flags].concat())?;
        serde_json::from_str(&metadata).context("cannot read the output of cargo metadata")
    }
}

/// Finds the root from the current folder, because several checkouts may share a target folder, and
/// this program in it.
pub(crate) fn repository_root() -> Result<PathBuf> {
    let current = env::current_dir()?;
    let root = current.ancestors().find(|folder| folder.join("Cargo.lock").exists());
    Ok(root.context("this is no checkout of V-Stack; run `make test` in one")?.to_owned())
}

pub(crate) fn read_toml<T: DeserializeOwned>(root: &Path, file: &str) -> Result<T> {
    let text =
        fs::read_to_string(root.join(file)).with_context(|| format!("cannot read {file}"))?;
    toml::from_str(&text).with_context(|| format!("cannot read {file}"))
}

/// Runs cargo and returns its standard output. Progress and compiler errors go to the terminal.
pub(crate) fn cargo(root: &Path, args: &[&str]) -> Result<String> {
    let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.args(args).current_dir(root).stderr(Stdio::inherit());

    let output = command.output().context("cannot start cargo")?;
    ensure!(output.status.success(), "`cargo {}` failed", args.join(" "));
    Ok(String::from_utf8(output.stdout)?)
}
