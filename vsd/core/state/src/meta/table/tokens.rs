//! Tokens, sessions and links, by the SHA-256 of their secret.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    embed::FrameSite,
    hash::Hash,
    id::{AccountId, ChannelId, PlaylistId, VideoId},
};
use vs_library::folder::FolderPath;

use super::accounts::{AccountRecord, AccountRole, Scope};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

pub const TOKENS_MAX: usize = 20_000;
/// The most tokens of one account. A further one replaces a token that has ended, or else the
/// oldest session.
pub const ACCOUNT_TOKENS_MAX: usize = 500;
/// How long a token is remembered after it has ended, so that its holder can be told why.
pub const ENDED_KEEP_MS: u64 = 30 * 86_400_000;
/// The wrong PINs that one log-in on a TV may have at once, and in each hour. The state machine uses
/// it, so another value needs a command version.
pub const WRONG_PINS_PER_HOUR: u64 = 5;

/// What a token allows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Grant {
    /// Calls to the API, within these scopes.
    Api { scopes: BTreeSet<Scope> },
    /// A login, which ends when the password changes. It has all scopes.
    Session,
    /// Lets a node join. `used_by` is the key of the join request that has used it.
    Join { is_reusable: bool, used_by: Option<Uuid> },
    /// Lets its holder play one video.
    Link { video: VideoId, may_download: bool },
    /// Lets its holder list and play the videos in a folder and below it.
    FolderLink { folder: FolderPath, may_download: bool },
    /// Lets its holder play the open streams of a channel, and its last recording.
    ChannelLink { channel: ChannelId, may_download: bool },
    /// Lets its holder list and play the videos of a playlist of its account.
    PlaylistLink { playlist: PlaylistId, may_download: bool },
    /// Lets its holder choose the password of its account, once.
    Invitation,
    /// The log-in of an app, which works only at `gateway.jellyfin_listen`. It has the scope `read`.
    App,
    /// Lets a phone add videos to a folder over WebDAV. It has no scope. The label is the name of the phone.
    Phone {
        folder: FolderPath,
        /// Set for the phones that were added from command version 25 on.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        refuses_audio: bool,
    },
    /// The log-in of one person in the browser of a shared TV. It has the scope `read`, and only watches. `pin` is a keyed hash
    /// of what the TV has to send in order to switch to this person.
    Screen { pin: Option<Hash> },
    /// A password with which Jellyfin's apps log in, and which opens nothing else. It needs command version 26.
    AppPassword,
}

impl Grant {
    /// Whether somebody has got it by logging in, so that it ends when the password changes.
    #[must_use]
    pub fn is_login(&self) -> bool {
        matches!(self, Self::Session | Self::App | Self::Screen { .. } | Self::AppPassword)
    }

    #[must_use]
    pub fn is_link(&self) -> bool {
        matches!(
            self,
            Self::Link { .. }
                | Self::FolderLink { .. }
                | Self::ChannelLink { .. }
                | Self::PlaylistLink { .. }
        )
    }

    /// A link to a folder may not, since the page around one video would publish all of them.
    #[must_use]
    pub fn may_be_embedded(&self) -> bool {
        matches!(self, Self::Link { .. } | Self::ChannelLink { .. } | Self::PlaylistLink { .. })
    }

    #[must_use]
    pub fn is_link_with_downloads(&self) -> bool {
        matches!(
            self,
            Self::Link { may_download: true, .. }
                | Self::FolderLink { may_download: true, .. }
                | Self::ChannelLink { may_download: true, .. }
                | Self::PlaylistLink { may_download: true, .. }
        )
    }
}

/// A token. Its times are wall time, so it also expires while the cluster is off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenRecord {
    pub hash: Hash,
    pub grant: Grant,
    /// The account whose removal also ends the token. `None` for a join token that a node has made.
    pub account: Option<AccountId>,
    pub label: String,
    pub created_ms: u64,
    pub expires_ms: Option<u64>,
    pub revoked_ms: Option<u64>,
    /// For a link, the token that made it, and for an app its app password. `None` before command version 9, and after a restore.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub made_by: Option<Hash>,
    /// For the session of an application: how often it was refreshed. Only the refresh token with this
    /// number is valid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refreshes: Option<u64>,
    /// For a link: the only sites that may frame its player. Without any, all may.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub frame_sites: Vec<FrameSite>,
    /// For a TV: it gets nothing that has viewers, is in a folder with viewers, or is in the trash.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hides_private: bool,
    /// For a TV with a PIN: the time at which its wrong PINs no longer count. Only `PinAttempt` sets it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wrong_pins_until_ms: Option<u64>,
    /// For a link: it plays nothing until somebody resumes it. Set from command version 26 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suspension: Option<Suspension>,
    /// For a link to a playlist or a channel: the videos that it leaves out, because they were restricted after it was made.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub withheld: BTreeSet<VideoId>,
    /// For a link: its downloads are the stored files, even if they tell where they were recorded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_location: bool,
    /// For a session: its secret has crossed the network in clear, so it has at most an editor's rights, also over TLS.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_plain: bool,
}

/// Why a link is suspended. The later reason is the stricter one, and only the first is resumed without the link's id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Suspension {
    /// The link came from a backup, and may have been revoked after that.
    Restored,
    /// What it shares was restricted after it was made.
    Restricted,
    /// Its video had been removed.
    VideoRemoved,
}

/// Which of its withheld videos a link shows again when it is resumed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ShownAgain {
    All,
    Only(BTreeSet<VideoId>),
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
            made_by: None,
            refreshes: None,
            frame_sites: Vec::new(),
            hides_private: false,
            wrong_pins_until_ms: None,
            suspension: None,
            withheld: BTreeSet::new(),
            keeps_location: false,
            is_plain: false,
        }
    }

    /// Ends the link's suspension, and shows these of its withheld videos again.
    pub fn resume(&mut self, shown: &ShownAgain) {
        self.suspension = None;
        match shown {
            ShownAgain::All => self.withheld.clear(),
            ShownAgain::Only(videos) => self.withheld.retain(|video| !videos.contains(video)),
        }
    }

    /// The role that counts for this token of an account. Whoever could have read a token on the network gets no power over
    /// accounts, machines, or the private videos of others.
    #[must_use]
    pub fn role_of(&self, account: &AccountRecord) -> AccountRole {
        if self.is_plain { account.role.min(AccountRole::Editor) } else { account.role }
    }

    /// Whether the token is a link that is neither revoked nor expired.
    #[must_use]
    pub fn is_open_link(&self, now_ms: u64) -> bool {
        self.grant.is_link() && self.ended_ms(now_ms).is_none()
    }

    /// Returns when the token was revoked or expired, or `None` if it is still valid.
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

impl View<'_> {
    /// Lists the links that would play a removed video if it came back as a private one.
    pub fn links_to_removed(&self, id: VideoId, now_ms: u64) -> Read<Vec<TokenRecord>> {
        let mut links = Vec::new();
        for link in self.tokens()?.into_iter().filter(|link| link.is_open_link(now_ms)) {
            let plays_it = match link.grant {
                Grant::Link { video, .. } => video == id,
                // The link of any other channel plays no private video.
                Grant::ChannelLink { channel, .. } => self
                    .channel(channel)?
                    .is_some_and(|it| it.last_recording == Some(id) && it.access.viewers.is_some()),
                Grant::PlaylistLink { playlist, .. } => self.playlist_has(playlist, id)?,
                _ => false,
            };
            links.extend(plays_it.then_some(link));
        }
        Ok(links)
    }

    /// The token whose secret has this SHA-256, even if it has ended.
    pub fn token(&self, hash: Hash) -> Read<Option<TokenRecord>> {
        load::<Tokens>(self.tables, &hash)
    }

    pub fn tokens(&self) -> Read<Vec<TokenRecord>> {
        self.all::<Tokens>(TOKENS_MAX)
    }
}
