//! `vsctl` with its arguments in one line, for tests that read like a session.

use serde_json::Value;

use crate::{Output, Tools};

/// Splits the line at spaces.
pub fn vsctl(tools: &Tools, line: &str) -> Output {
    tools.vsctl(&line.split(' ').collect::<Vec<_>>())
}

/// Runs `vsctl` with `line` split at spaces, and asserts that it succeeds.
#[track_caller]
pub fn must(tools: &Tools, line: &str) {
    vsctl(tools, line).ok();
}

#[track_caller]
pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("not text: {value}"))
}
