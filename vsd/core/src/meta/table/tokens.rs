//! Tokens, sessions and links, by the SHA-256 of their secret.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AccountId, VideoId},
};

use super::accounts::Scope;
use crate::meta::table_def::TableDef;

pub const TOKENS_MAX: usize = 20_000;
/// Further ones replace its ended tokens, and then its oldest sessions.
pub const ACCOUNT_TOKENS_MAX: usize = 500;
/// For so long a token that has ended is known, so that its holder is told why.
pub const ENDED_KEEP_MS: u64 = 30 * 86_400_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Grant {
    Api {
        scopes: BTreeSet<Scope>,
    },
    /// Given for a password, and ended with it. It has all scopes.
    Session,
    /// `used_by` is the key of a join request.
    Join {
        is_reusable: bool,
        used_by: Option<Uuid>,
    },
    Link {
        video: VideoId,
        may_download: bool,
    },
}

/// Its times are wall time: a token also expires while the cluster is off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenRecord {
    pub hash: Hash,
    pub grant: Grant,
    /// It ends with this account. None for a join token that a node has made.
    pub account: Option<AccountId>,
    pub label: String,
    pub created_ms: u64,
    pub expires_ms: Option<u64>,
    pub revoked_ms: Option<u64>,
}

impl TokenRecord {
    #[must_use]
    pub fn new(hash: Hash, grant: Grant, account: Option<AccountId>, label: &str) -> Self {
        Self {
            hash,
            grant,
            account,
            label: label.to_owned(),
            created_ms: 0,
            expires_ms: None,
            revoked_ms: None,
        }
    }

    /// When it was revoked or has expired.
    #[must_use]
    pub fn ended_ms(&self, now_ms: u64) -> Option<u64> {
        self.revoked_ms.or(self.expires_ms.filter(|at| *at <= now_ms))
    }
}

pub(crate) struct Tokens;

impl TableDef for Tokens {
    const TAG: u8 = 0x62;
    type Id = Hash;
    type Value = TokenRecord;
}
