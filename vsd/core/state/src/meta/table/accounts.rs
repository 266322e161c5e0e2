//! Accounts, their roles and quotas, and who may see a video.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    str::FromStr,
};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, GroupId, PrincipalId, UploadId},
    text::fold,
};
use vs_library::folder::FolderPath;

use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

pub const ACCOUNTS_MAX: usize = 1_000;
pub const NAME_CHARS_MAX: usize = 64;
/// The most folders that an account can be limited to.
pub const LIMIT_FOLDERS_MAX: usize = 100;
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
                    _ => Err(Failure::new(ErrorCode::Invalid, format!("`{text}` is not a valid {}", $noun))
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
        Edit = "edit",
        Metrics = "metrics",
        Operate = "operate",
        Admin = "admin"
);
words!(
    /// What an account may do. Each role has the scopes of those before it.
    AccountRole, "role":
        Viewer = "viewer",
        Uploader = "uploader",
        Editor = "editor",
        Operator = "operator",
        Admin = "admin"
);

/// Accounts and groups. Those that were removed stay in such a set, and stand for nobody.
pub type Principals = BTreeSet<PrincipalId>;

impl AccountRole {
    pub const ALL: [Self; 5] =
        [Self::Viewer, Self::Uploader, Self::Editor, Self::Operator, Self::Admin];

    /// The scopes of a token that may do all that the role may.
    #[must_use]
    pub fn scopes(self) -> BTreeSet<Scope> {
        let all = [Scope::Read, Scope::Upload, Scope::Metrics, Scope::Operate, Scope::Admin];
        let of_role = all.into_iter().filter(|scope| scope.lowest_role() <= self);

        // `Operate` includes `Edit`, so the tokens of operators stay as earlier releases know them.
        of_role.chain((self == Self::Editor).then_some(Scope::Edit)).collect()
    }
}

impl Scope {
    #[must_use]
    pub fn lowest_role(self) -> AccountRole {
        match self {
            Self::Read => AccountRole::Viewer,
            Self::Upload => AccountRole::Uploader,
            Self::Edit => AccountRole::Editor,
            Self::Metrics | Self::Operate => AccountRole::Operator,
            Self::Admin => AccountRole::Admin,
        }
    }

    /// Whether a token with this scope has the `other` one too.
    #[must_use]
    pub fn includes(self, other: Self) -> bool {
        match (self, other) {
            (Self::Admin, _) | (Self::Operate, Self::Edit) | (Self::Edit, Self::Upload) => true,
            // To change a thing, one has to look it up.
            (_, Self::Read) => self != Self::Metrics,
            _ => self == other,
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

/// Returns the first of `NAME`, `NAME-2`, `NAME-3` and so on that is free.
pub fn first_free_name(wished: &str, is_free: impl Fn(&String) -> bool) -> String {
    let numbered = (2..).map(|number| format!("{wished}-{number}"));
    std::iter::once(wished.to_owned()).chain(numbered).find(is_free).unwrap_or_default()
}

/// Whether an account may be shown under this name. The characters that are refused are listed
/// here, since all nodes have to agree on them whichever version of Unicode they know.
#[must_use]
pub fn is_display_name(name: &str) -> bool {
    let steers_text =
        |c: char| c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    name.chars().count() <= NAME_CHARS_MAX && !name.contains(steers_text)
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
    /// What people call it, in any script.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    /// The folders that it is limited to. Outside them it sees only its own videos, and those that
    /// name it. Operators and admins have no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub only: Option<BTreeSet<FolderPath>>,
    /// The groups that it is a member of. They are kept here, so that one read tells what it sees.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub groups: BTreeSet<GroupId>,
    /// The highest age rating of the videos of others that it sees.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub age_limit: Option<u8>,
    /// The folders in which the age limit allows unrated videos. `None` for a limit that was saved
    /// before command version 25, which allows the unrated clips of all folders.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unrated_in: Option<BTreeSet<FolderPath>>,
}

impl AccountRecord {
    /// The name for pages and messages.
    #[must_use]
    pub fn shown_name(&self) -> &str {
        self.display_name.as_deref().unwrap_or(&self.name)
    }

    /// Whether this name of an account, if it is typed, may mean this one.
    #[must_use]
    pub fn answers_to(&self, name: &str) -> bool {
        let chosen = if self.external_id.is_none() { self.display_name.as_ref() } else { None };
        self.name == name || chosen.is_some_and(|shown| shown.eq_ignore_ascii_case(name))
    }

    /// The entry of these viewers that stands for this account: itself, or else one of its groups.
    #[must_use]
    pub fn named_in(&self, viewers: &Principals) -> Option<PrincipalId> {
        self.principals().find(|own| viewers.contains(own))
    }

    /// Lists the account itself, and then its groups.
    pub fn principals(&self) -> impl Iterator<Item = PrincipalId> {
        std::iter::once(self.id.into())
            .chain(self.groups.iter().map(|group| PrincipalId::from(*group)))
    }

    /// Whether the account has no limit, or one that includes this folder.
    #[must_use]
    pub fn reaches(&self, folder: &FolderPath) -> bool {
        self.only.as_ref().is_none_or(|only| only.iter().any(|own| own.contains(folder)))
    }

    /// Lists the folders that its limits name.
    pub fn limit_folders(&self) -> impl Iterator<Item = &FolderPath> {
        self.only.iter().chain(&self.unrated_in).flatten()
    }

    /// Whether the account is limited to folders or by age.
    #[must_use]
    pub fn is_limited(&self) -> bool {
        self.only.is_some() || self.age_limit.is_some()
    }

    /// The role that it gets if the provider reports this one. Only an admin lifts a limit, so an
    /// account that has one does not become an operator.
    #[must_use]
    pub fn role_within_limit(&self, reported: AccountRole) -> AccountRole {
        if self.is_limited() { reported.min(AccountRole::Editor) } else { reported }
    }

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
    pub viewers: Option<Principals>,
    /// For an upload: only a video of the same owner can be its duplicate, so that the upload
    /// neither reveals nor restores another account's video.
    pub is_confined: bool,
}

impl VideoAccess {
    /// Whether the access settings are the default. The default is not stored, so such records look
    /// as they did before command version 8.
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

    /// The accounts that somebody may mean who types this: the one with this name, or else those with
    /// this display name. People choose the names that a provider reports, so those do not count.
    pub fn accounts_called(&self, typed: &str) -> Read<Vec<AccountRecord>> {
        let mut accounts = self.accounts()?;
        if let Some(at) = accounts.iter().position(|it| it.name.eq_ignore_ascii_case(typed)) {
            return Ok(vec![accounts.swap_remove(at)]);
        }

        let typed = Some(fold(typed));
        accounts
            .retain(|it| it.external_id.is_none() && it.display_name.as_deref().map(fold) == typed);
        Ok(accounts)
    }

    /// Returns the account that [`Self::accounts_called`] finds, if there is exactly one.
    pub fn account_called(&self, typed: &str) -> Read<Option<AccountRecord>> {
        let mut accounts = self.accounts_called(typed)?;
        Ok(if accounts.len() == 1 { accounts.pop() } else { None })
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
