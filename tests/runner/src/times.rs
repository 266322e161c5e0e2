//! The saved time of each test. It only decides the order in which tests start.

use std::{collections::BTreeMap, fs, path::Path};

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};

use crate::workspace::read_toml;

const TIMES_FILE: &str = "tests/runner/times.toml";
const TIMES_HEADER: &str = "\
# The seconds that the stories and the slower quick tests take in the optimised build. The longest tests start first.
# `make test ALL=1 ARGS=--save-times` writes this file.
";

/// The contents of `times.toml`: seconds by test name.
#[derive(Debug, Default, Deserialize, Serialize)]
pub(crate) struct SavedTimes(pub(crate) BTreeMap<String, u64>);

impl SavedTimes {
    pub(crate) fn load(root: &Path) -> Result<Self> {
        read_toml(root, TIMES_FILE)
    }

    pub(crate) fn save(&self, root: &Path) -> Result<()> {
        let text = TIMES_HEADER.to_owned() + &toml::to_string(self)?;
        fs::write(root.join(TIMES_FILE), text).with_context(|| format!("cannot write {TIMES_FILE}"))
    }
}
