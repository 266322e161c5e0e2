//! Accounts, their roles and quotas, and who may see a video.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    str::FromStr,
};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, UploadId},
};

use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

pub const ACCOUNTS_MAX: usize = 1_000;
pub const NAME_CHARS_MAX: usize = 64;
/// The longest issuer, and the longest subject.
pub const EXTERNAL_ID_CHARS_MAX: usize = 255;
/// The most unfinished uploads of one account.
pub const OPEN_UPLOADS_MAX: usize = 1_000;
/// The name of the account that a cluster gets together with its certificate authority.
pub const FIRST_ACCOUNT: &str = "admin";

/// Defines an enum whose variants are stored, printed and parsed as the given words.
macro_rules! words {
    ($(#[$doc:meta])* $type:ident, $noun:literal: $($name:ident = $text:literal),*) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum $type { $(#[serde(rename = $text)] $name,)* }

        impl fmt::Display for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(match self { $(Self::$name => $text,)* })
            }
        }

        impl FromStr for $type {
            type Err = Failure;

            fn from_str(text: &str) -> Result<Self, Failure> {
                match text {
                    $($text => Ok(Self::$name),)*
                    _ => Err(Failure::new(ErrorCode::Invalid, format!("`{text}` is no {}", $noun))
                        .hint([$($text),*].join(", "))),
                }
            }
        }
    };
}

words!(
    /// A permission. A token has those of its scopes that the role of its account has too.
    Scope, "scope":
        Read = "read",
        Upload = "upload",
        Metrics = "metrics",
        Operate = "operate",
        Admin = "admin"
);
words!(
    /// What an account may do. Each role has the scopes of those before it.
    AccountRole, "role":
        Viewer = "viewer",
        Uploader = "uploader",
        Operator = "operator",
        Admin = "admin"
);

impl AccountRole {
    #[must_use]
    pub fn scopes(self) -> BTreeSet<Scope> {
        let all = [Scope::Read, Scope::Upload, Scope::Metrics, Scope::Operate, Scope::Admin];
        all.into_iter().filter(|scope| scope.lowest_role() <= self).collect()
    }
}

impl Scope {
    #[must_use]
    pub fn lowest_role(self) -> AccountRole {
        match self {
            Self::Read => AccountRole::Viewer,
            Self::Upload => AccountRole::Uploader,
            Self::Metrics | Self::Operate => AccountRole::Operator,
            Self::Admin => AccountRole::Admin,
        }
    }
}

/// A person at an OpenID provider. Unlike a name or an e-mail address, it never passes to somebody else.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExternalId {
    pub issuer: String,
    pub subject: String,
}

/// Whether the name of an account may have this character.
#[must_use]
pub fn is_name_char(c: char) -> bool {
    c.is_ascii_lowercase() || c.is_ascii_digit() || "._-@".contains(c)
}

/// An account, and how much of its quota it uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountRecord {
    pub id: AccountId,
    pub name: String,
    pub role: AccountRole,
    /// Argon2id, in the PHC string format.
    pub password_hash: Option<String>,
    pub quota_bytes: Option<u64>,
    pub created_ms: u64,
    /// The total size of the uploaded files of its videos.
    pub video_bytes: u64,
    /// The bytes reserved for each of its uploads that is not a video yet.
    pub upload_bytes: BTreeMap<UploadId, u64>,
    /// Who it belongs to, if it was made by single sign-on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external_id: Option<ExternalId>,
    /// When the provider has issued the token that its role is from, by the provider's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role_issued_s: Option<u64>,
}

impl AccountRecord {
    /// The bytes that count against its quota.
    #[must_use]
    pub fn used_bytes(&self) -> u64 {
        self.upload_bytes.values().fold(self.video_bytes, |sum, bytes| sum.saturating_add(*bytes))
    }
}

/// Who owns a video or an upload, and who may see it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VideoAccess {
    pub owner: Option<AccountId>,
    /// Who sees it besides its owner and operators. `None` means every account.
    pub viewers: Option<BTreeSet<AccountId>>,
    /// For an upload: only a video of the same owner can be its duplicate, so that the upload
    /// neither reveals nor restores another account's video.
    pub is_confined: bool,
}

impl VideoAccess {
    /// Whether it has the default value. That is not stored, so such records look as they did
    /// before command version 8.
    #[must_use]
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

#[derive(Debug)]
pub struct Accounts;

impl TableDef for Accounts {
    const TAG: u8 = 0x61;
    type Id = AccountId;
    type Value = AccountRecord;
}

impl View<'_> {
    pub fn account(&self, id: AccountId) -> Read<Option<AccountRecord>> {
        load::<Accounts>(self.tables, &id)
    }

    /// The account with this name, ignoring ASCII case.
    pub fn account_named(&self, name: &str) -> Read<Option<AccountRecord>> {
        Ok(self.accounts()?.into_iter().find(|account| account.name.eq_ignore_ascii_case(name)))
    }

    /// The account of a person who uses single sign-on.
    pub fn account_of(&self, person: &ExternalId) -> Read<Option<AccountRecord>> {
        Ok(self
            .accounts()?
            .into_iter()
            .find(|account| account.external_id.as_ref() == Some(person)))
    }

    /// The account that owns a video or an upload, if it still exists.
    pub fn owner(&self, of: &VideoAccess) -> Read<Option<AccountRecord>> {
        of.owner.map_or(Ok(None), |id| self.account(id))
    }

    pub fn accounts(&self) -> Read<Vec<AccountRecord>> {
        self.all::<Accounts>(ACCOUNTS_MAX)
    }
}
