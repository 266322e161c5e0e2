//! Runs `vsplay` without a terminal.

use std::{process::Stdio, time::Duration};

use serde_json::Value;
use vs_core::error::{ErrorCode, Failure};
use vsctl_terminal::{app::App, vsplay};

/// Runs `vsplay` to the end of a video, for at most `limit`, and returns its report.
pub(crate) async fn play(
    args: &[&str],
    endpoints: &[String],
    limit: Duration,
    app: &App,
) -> Result<Value, Failure> {
    let failed = |why: &dyn std::fmt::Display| {
        Failure::new(ErrorCode::TargetMissed, "vsplay failed")
            .because(why)
            .hint("check that it runs: `vsplay @last --headless`")
    };

    let mut command = vsplay::command(endpoints, app);
    command.args(args).args(["--headless", "--report", "-"]);
    let ended =
        tokio::time::timeout(limit, command.stdin(Stdio::null()).kill_on_drop(true).output()).await;
    let output = ended.map_err(|late| failed(&late))?.map_err(|error| failed(&error))?;
    let report =
        if output.status.success() { serde_json::from_slice(&output.stdout).ok() } else { None };
    report.ok_or_else(|| failed(&String::from_utf8_lossy(&output.stderr).trim()))
}
