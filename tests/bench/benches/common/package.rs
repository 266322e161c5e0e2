//! Finds the packages that are used as baselines, and installs them if permitted.

use std::{
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use super::{BenchResult, tools::output_of};

/// Finds a program, installing its package if needed.
pub(crate) fn program(name: &str, package: &str) -> BenchResult<PathBuf> {
    find_or_install(package, || find(name))
}

/// Finds a program that Debian does not have, installing its package from conda-forge if needed.
pub(crate) fn conda_program(name: &str, package: &str) -> BenchResult<PathBuf> {
    let prefix = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("conda-{name}"));
    let installed = prefix.join("bin").join(name);
    if let Some(program) = find(name).or_else(|| installed.is_file().then(|| installed.clone())) {
        return Ok(program);
    }

    let micromamba = find("micromamba")
        .ok_or_else(|| format!("{name} is not installed; put it or micromamba into PATH"))?;
    let mut command = Command::new(micromamba);
    command.args(["create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge"]);
    output_of("micromamba", command.arg("--prefix").arg(&prefix).arg(package).output()?)?;
    Ok(installed)
}

/// Returns the result of `find`, installing the package if needed.
pub(crate) fn find_or_install<T>(package: &str, find: impl Fn() -> Option<T>) -> BenchResult<T> {
    let missing = || format!("it is not installed; type: sudo apt-get install {package}").into();
    find().or_else(|| install(package).and_then(|()| find())).ok_or_else(missing)
}

fn find(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    let sbin = [PathBuf::from("/usr/sbin"), PathBuf::from("/usr/local/sbin")];
    std::env::split_paths(&path)
        .chain(sbin)
        .map(|folder| folder.join(name))
        .find(|program| program.is_file())
}

fn install(package: &str) -> Option<()> {
    if !nix::unistd::geteuid().is_root() {
        return None;
    }
    let mut command = Command::new("apt-get");
    command.args(["install", "-y", "-qq", "--no-install-recommends", package]);
    // do not start the service on install
    command.env("DEBIAN_FRONTEND", "noninteractive").env("RUNLEVEL", "1");
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    command.status().ok().filter(std::process::ExitStatus::success).map(drop)
}
