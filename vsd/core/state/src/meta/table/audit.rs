//! The audit log, newest first. Entries are kept for `audit.keep`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    id::{AccountId, ChannelId, GroupId, NodeId},
    limit::PAGE_ITEMS_MAX,
};

use super::settings::SettingName;
use crate::meta::{
    table_def::TableDef,
    view::{Read, View},
};

/// The most entries in one command.
pub const AUDIT_BATCH_MAX: usize = 500;

/// Who did what, and how it ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AuditFacts {
    /// The name that the account had then.
    pub who: String,
    /// The id of its token.
    pub token: String,
    pub from: String,
    pub action: String,
    pub subject: String,
    /// `ok`, `unknown` or an error code.
    pub outcome: String,
    pub is_refusal: bool,
    /// Only the previous release writes and reads these. They are kept so that its replicas agree with ours.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub targets: Option<BTreeSet<AuditTarget>>,
}

/// What a request has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AuditTarget {
    Account(AccountId),
    Group(GroupId),
    Channel(ChannelId),
}

/// One entry of the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEntry {
    /// Drawn by the node, so that a retry is the same entry.
    pub id: Uuid,
    pub wall_ms: u64,
    pub node: NodeId,
    pub facts: AuditFacts,
    pub count: u64,
}

#[derive(Debug)]
pub struct Audit;

impl TableDef for Audit {
    const TAG: u8 = 0x63;
    /// The inverted time, and the id.
    type Id = (u64, Uuid);
    type Value = AuditEntry;
}

impl View<'_> {
    /// A page of the audit log, newest first, after the entry with this time and id.
    pub fn audit(&self, after: Option<(u64, Uuid)>) -> Read<Vec<AuditEntry>> {
        self.list::<Audit>(after.map(|(wall_ms, id)| (!wall_ms, id)), PAGE_ITEMS_MAX)
    }

    /// A page of the entries that are older than `audit.keep`.
    pub fn expired_audit(&self, now_ms: u64) -> Read<Vec<AuditEntry>> {
        self.audit(Some((
            now_ms.saturating_sub(self.setting(SettingName::AuditKeep)?),
            Uuid::max(),
        )))
    }
}
