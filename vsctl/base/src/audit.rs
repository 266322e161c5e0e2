//! The audit log as `vsctl audit` prints it and a backup saves it.

use vs_json::values::{Timestamp, node_name, non_empty, row, timestamp};
use vs_wire::v1;

row! {
    /// An entry of the audit log.
    pub struct AuditRow(entry: &v1::AuditEntry) {
        at: Option<Timestamp> = timestamp(entry.at_ms),
        user: Option<String> = non_empty(&entry.who),
        token: Option<String> = non_empty(&entry.token),
        from: String = entry.from.clone(),
        node: String = node_name(entry.node),
        action: String = entry.action.clone(),
        subject: Option<String> = non_empty(&entry.subject),
        outcome: String = entry.outcome.clone(),
        count: u64 = entry.count,
    }
}
