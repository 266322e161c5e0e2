//! The state of repair.

use serde_json::{Value, json};

use crate::{tools::Tools, wait::poll_slowly};

/// `vsctl repair status`; `None` while it is unavailable.
#[must_use]
pub fn repair_status(tools: &Tools) -> Option<Value> {
    let output = tools.vsctl(&["repair", "status", "-o", "json"]);
    matches!(output.code, 0 | 8).then(|| output.json())
}

/// Waits until a repair is partly done.
pub fn await_repair_running(tools: &Tools) {
    poll_slowly("a repair to be partly done", || {
        let status = repair_status(tools)?;
        let [done, total] = ["bytes_done", "bytes_total"].map(|key| status[key].as_u64());
        (status["state"] == "running" && done > Some(0) && done < total).then_some(())
    });
}

/// Waits until repair has checked everything and has nothing left to do.
pub fn await_repair_idle(tools: &Tools) {
    poll_slowly("repair to have nothing left to do", || {
        let status = repair_status(tools)?;
        let is_healthy = ["chunks_degraded", "chunks_missing"].iter().all(|key| status[key] == 0);
        let has_checked = status["chunks_healthy"].as_u64() > Some(0);
        (status["state"] == "idle" && is_healthy && has_checked && status["waiting"] == json!([]))
            .then_some(())
    });
}
