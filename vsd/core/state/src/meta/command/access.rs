//! The commands about TLS, accounts, tokens and the audit log. None holds a secret.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AccountId, GroupId, NodeId, VideoId},
};
use vs_library::folder::FolderPath;

use crate::meta::table::{
    accounts::{AccountRole, ExternalId, Principals},
    audit::AuditEntry,
    security::TlsStage,
    tokens::{ShownAgain, TokenRecord},
};

/// A change of who may access the cluster, or an addition to the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessCommand {
    /// Sets the certificate authority, and the stage of TLS to reach. Another authority is replaced
    /// only if `replaces` names it.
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
    /// Removes an account and revokes its tokens and links. Its videos stay.
    AccountRemove {
        account: AccountId,
    },
    /// Gives a role to this person's account. If there is none, it is added with the id `account`, and
    /// with a number behind `name` if that is taken.
    ExternalLogin {
        account: AccountId,
        name: String,
        external_id: ExternalId,
        role: AccountRole,
        /// The role of a newer token stays.
        issued_s: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        profile: Option<ExternalProfile>,
    },
    /// Adds a group with these members.
    GroupAdd {
        group: GroupId,
        name: String,
        members: BTreeSet<AccountId>,
    },
    /// Changes the members of a group. Accounts that no longer exist are ignored.
    GroupSet {
        group: GroupId,
        members: MemberChanges,
    },
    /// Removes a group. The videos and folders that name it stay closed.
    GroupRemove {
        group: GroupId,
    },
    /// Prolongs a session that was refreshed so many times. With any other number it revokes the session.
    SessionRefresh {
        hash: Hash,
        refreshes: u64,
        expires_ms: u64,
    },
    TokenAdd(TokenRecord),
    /// Revokes a token. The links that it has made stay valid, as after a log-out.
    TokenRevoke {
        hash: Hash,
    },
    /// Revokes a token and the links that it has made, even if the token has ended before.
    TokenRevokeWithLinks {
        hash: Hash,
    },
    /// Sets the password of the account that an open invitation is for, which ends the invitation.
    InvitationAccept {
        hash: Hash,
        password_hash: String,
    },
    /// The join request with this key uses a token.
    TokenUse {
        hash: Hash,
        key: Uuid,
    },
    /// Sets who can see a video besides its owner and operators. `None` means every account.
    ViewersSet {
        video: VideoId,
        viewers: Option<Principals>,
    },
    /// Gives a video to another account. It counts against that account's quota, even if it exceeds
    /// it.
    OwnerSet {
        video: VideoId,
        owner: AccountId,
    },
    /// Adds entries to the audit log, and drops some of those that are too old.
    Audit {
        entries: Vec<AuditEntry>,
    },
    /// Counts an attempt at the PIN of a log-in on a TV. After too many wrong ones it is rejected, even if it is right.
    PinAttempt {
        hash: Hash,
        is_right: bool,
    },
    /// Lets suspended links play again. Unknown ones are ignored. It needs command version 26.
    LinksResume {
        hashes: Vec<Hash>,
        shown: ShownAgain,
    },
    /// Uses an open invitation up for a session of its account, and sets no password. It needs command version 26.
    InvitationLogin {
        hash: Hash,
        session: TokenRecord,
    },
}

/// Changes to an account. A field that is `None` stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountChanges {
    pub role: Option<AccountRole>,
    pub password_hash: Option<String>,
    /// 0 removes the quota.
    pub quota_bytes: Option<u64>,
    /// An empty one removes the display name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<NewLimit>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub age_limit: Option<NewAgeLimit>,
    /// The folders in which the age limit allows unrated videos. Ignored without an age limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unrated_in: Option<BTreeSet<FolderPath>>,
}

/// What an account is to reach from now on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NewLimit {
    Everything,
    /// Only these folders, and the videos that name the account as a viewer.
    Only(BTreeSet<FolderPath>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NewAgeLimit {
    Lifted,
    UpTo(u8),
}

/// A change of the members of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberChanges {
    Replace(BTreeSet<AccountId>),
    Adjust { added: BTreeSet<AccountId>, removed: BTreeSet<AccountId> },
}

/// What the provider says of a person besides their role. What is `None` stays as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExternalProfile {
    pub display_name: Option<String>,
    /// All their groups at the provider, by the names that these have here.
    pub groups: Option<BTreeSet<String>>,
}
