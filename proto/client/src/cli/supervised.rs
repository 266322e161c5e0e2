//! What `vsd` and the `vsctl` that it starts to make or read a scheduled backup agree on.
//!
//! The daemon sets [`SUPERVISOR_VARIABLE`], and keeps the child's standard input open. The child
//! ends when that is closed, as it is when the daemon dies. If it fails, the last line of its
//! standard output is the failure as JSON.

use base64::{Engine, engine::general_purpose::STANDARD};
use prost::Message;
use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;

/// The environment variable in which a supervisor passes the cluster id. An earlier `vsctl` would reject a flag for this.
pub const SUPERVISOR_VARIABLE: &str = "VSCTL_SUPERVISOR";

#[derive(Serialize, Deserialize)]
struct Report {
    code: String,
    what: String,
    why: Vec<String>,
    hint: Option<String>,
}

/// The line with which the child reports a failure.
#[must_use]
pub fn encode_failure(failure: &Failure) -> String {
    let Failure { code, what, why, hint, .. } = failure.clone();
    format!("{}\n", serde_json::json!(Report { code: code.name().to_owned(), what, why, hint }))
}

/// The failure at the end of the child's output, if it has reported one.
#[must_use]
pub fn decode_failure(output: &[u8]) -> Option<Failure> {
    let last = output.trim_ascii_end().rsplit(|byte| *byte == b'\n').next()?;
    let Report { code, what, why, hint } = serde_json::from_slice(last).ok()?;
    Some(Failure {
        code: code.parse().unwrap_or(ErrorCode::Internal),
        what,
        why,
        hint,
        may_have_applied: false,
    })
}

/// Returns the output of `vsctl backup read`: the message in base64, on one line.
#[must_use]
pub fn encode_reading(reading: &v1::BackupReading) -> String {
    STANDARD.encode(reading.encode_to_vec()) + "\n"
}

/// Reads what [`encode_reading`] has written.
#[must_use]
pub fn decode_reading(output: &[u8]) -> Option<v1::BackupReading> {
    let bytes = STANDARD.decode(output.trim_ascii()).ok()?;
    v1::BackupReading::decode(&bytes[..]).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_arrives_whole_behind_other_output() {
        let failure = Failure::new(ErrorCode::Conflict, "error: a\nb").because("c").hint("d");
        let output = format!("8f3c2a1e\n{}", encode_failure(&failure));

        assert_eq!(decode_failure(output.as_bytes()), Some(failure));
        assert_eq!(decode_failure(b"8f3c2a1e\n"), None);
        assert_eq!(decode_failure(b""), None);
    }
}
