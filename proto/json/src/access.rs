//! Accounts.

use schemars::JsonSchema;
use vs_wire::v1;

use super::values::{Timestamp, non_empty, row, timestamp};

row! {
    /// An account, with its quota and how much of it is used.
    #[derive(JsonSchema)]
    #[schemars(rename = "Account")]
    pub struct AccountRow(account: &v1::Account) {
        name: String = account.name.clone(),
        role: Option<String> = non_empty(&account.role),
        has_password: bool = account.has_password,
        quota_bytes: Option<u64> = account.quota_bytes,
        used_bytes: u64 = account.used_bytes,
        created_at: Option<Timestamp> = timestamp(account.created_at_ms),
        issuer: Option<String> = non_empty(&account.issuer),
    }
}
