//! The commands about TLS, accounts, tokens and the audit log. None holds a secret.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AccountId, NodeId, VideoId},
};

use super::table::{
    accounts::AccountRole, audit::AuditEntry, security::TlsStage, tokens::TokenRecord,
};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessCommand {
    /// Sets the authority, and the stage to go to. Another authority is replaced only if `replaces` names it.
    Secure {
        authority: Hash,
        replaces: Option<Hash>,
        goal: TlsStage,
    },
    /// A node has the authority's key, and has made this stage durable.
    StageReached {
        node: NodeId,
        authority: Hash,
        stage: TlsStage,
    },
    /// Gives a token to the oldest admin. Without one, `admin` is added under this id.
    AdminToken {
        account: AccountId,
        hash: Hash,
    },
    AccountAdd {
        account: AccountId,
        name: String,
        changes: AccountChanges,
    },
    /// A new password ends the account's sessions, except for the one that sets it.
    AccountSet {
        account: AccountId,
        changes: AccountChanges,
        by_token: Option<Hash>,
    },
    /// Its tokens and links end. Its videos stay.
    AccountRemove {
        account: AccountId,
    },
    TokenAdd(TokenRecord),
    TokenRevoke {
        hash: Hash,
    },
    /// The join request with this key uses a token.
    TokenUse {
        hash: Hash,
        key: Uuid,
    },
    ViewersSet {
        video: VideoId,
        viewers: Option<BTreeSet<AccountId>>,
    },
    /// Also drops some of the entries that are too old.
    Audit {
        entries: Vec<AuditEntry>,
    },
}

/// What is absent stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountChanges {
    pub role: Option<AccountRole>,
    pub password_hash: Option<String>,
    /// 0: no quota.
    pub quota_bytes: Option<u64>,
}
