//! The environment variables that every test gets.

use std::{collections::BTreeMap, env, ffi::OsString, path::Path, process::Command};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use crate::workspace::read_toml;

pub(crate) type Environment = BTreeMap<String, OsString>;

/// What the runner reads of `.cargo/config.toml`.
#[derive(Debug, Deserialize)]
struct CargoConfig {
    env: BTreeMap<String, CargoVariable>,
}

#[derive(Debug, Deserialize)]
#[serde(untagged)]
enum CargoVariable {
    Text(String),
    Table { value: String, relative: bool },
}

/// Returns the variables that cargo would give to a test, and a `PATH` in which ffmpeg starts more
/// quickly. That `PATH` begins with `scripts`, which this fills.
pub(crate) fn for_tests(root: &Path, scripts: &Path) -> Result<Environment> {
    let mut variables = of_cargo(root)?;
    variables.retain(|name, _| env::var_os(name).is_none());
    variables.insert("PATH".to_owned(), path_with_quick_ffmpeg(root, scripts)?);
    Ok(variables)
}

fn of_cargo(root: &Path) -> Result<Environment> {
    let config: CargoConfig = read_toml(root, ".cargo/config.toml")?;
    let variables = config.env.into_iter().map(|(name, variable)| match variable {
        CargoVariable::Table { value, relative: true } => (name, root.join(value).into()),
        CargoVariable::Table { value, .. } | CargoVariable::Text(value) => (name, value.into()),
    });
    Ok(variables.collect())
}

/// `.dev/quick-ffmpeg.sh` explains the scripts that this puts in front of `PATH`.
fn path_with_quick_ffmpeg(root: &Path, folder: &Path) -> Result<OsString> {
    let status = Command::new(root.join(".dev/quick-ffmpeg.sh")).arg(folder).status();
    let status = status.context("cannot start .dev/quick-ffmpeg.sh")?;
    ensure!(status.success(), "ffmpeg or ffprobe does not run; `make need` installs them");

    let own_path = env::var_os("PATH").unwrap_or_default();
    Ok(env::join_paths([folder.to_owned()].into_iter().chain(env::split_paths(&own_path)))?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::repository_root;

    #[test]
    fn tests_get_the_variables_that_cargo_would_set() {
        let root = repository_root().expect("tests run in the repository");
        let variables = of_cargo(&root).expect("the configuration is readable");

        assert_eq!(variables["PROPTEST_RNG_SEED"], "1");
        assert_eq!(Path::new(&variables["INSTA_WORKSPACE_ROOT"]), root);
    }
}
