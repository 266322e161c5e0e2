//! What cargo knows of the workspace, and how it is called.

use std::{
    env,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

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

/// Runs cargo and returns its standard output. Progress and compiler errors go to the terminal.
pub(crate) fn cargo(root: &Path, args: &[&str]) -> Result<String> {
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
