//! The format of `access.json`, which has the accounts, groups, links and folder rules of a backup.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    text::counted,
};
use vs_export::{node_keys::NodeKeys, tables::FolderViewers};
use vs_wire::v1;

use crate::format::{
    contents::{Backup, read_checked},
    last_run::AccessOutcome,
};

pub(super) const FILE: &str = "access.json";

/// The JSON key of the content in its file.
pub(super) const KEY: &str = "access";

/// The content of `access.json`: the accounts and links of a library.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct SavedAccess {
    pub(super) cluster: String,
    /// By the clock of the server.
    pub(super) saved_at_ms: u64,
    pub(super) accounts: Vec<Account>,
    /// The links that were open when it was saved.
    pub(super) links: Vec<Link>,
    /// The open links to channels. An earlier release would treat them as damaged if they were in `links`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) channel_links: Vec<Link>,
    /// The open links to playlists. An earlier release would treat them as damaged if they were in `links`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) playlist_links: Vec<Link>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) folders: Vec<FolderViewers>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) groups: Vec<Group>,
    /// The ids of all tokens, log-ins and links that had not ended. `None` if an earlier release took part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) open_tokens: Option<Vec<String>>,
    /// What the recoveries of the library may have lost. `None` if an earlier release took part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) lost_periods: Option<Vec<LostPeriod>>,
}

/// The wall times between the last change that a recovery has kept and the recovery itself.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct LostPeriod {
    pub(super) after_ms: u64,
    pub(super) recovered_ms: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Group {
    pub(super) name: String,
    pub(super) members: Vec<String>,
    pub(super) created_at_ms: u64,
    #[serde(flatten)]
    pub(super) more: NodeKeys,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Account {
    pub(super) name: String,
    pub(super) role: String,
    pub(super) password_hash: Option<String>,
    pub(super) quota_bytes: Option<u64>,
    pub(super) created_at_ms: u64,
    /// The OpenID provider. Like `subject`, it is empty unless the account was created by single sign-on.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) issuer: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) subject: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) display_name: String,
    /// The folders of a limited account. Its role says whether it is one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) only: Vec<String>,
    /// Whether the account was no longer in the library at the last backup run.
    pub(super) is_removed: bool,
    #[serde(flatten)]
    pub(super) more: NodeKeys,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Link {
    pub(super) secret_sha256: String,
    pub(super) account: String,
    pub(super) video: String,
    /// One of these three can be in place of `video`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) folder: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) channel: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(super) playlist: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) frame_sites: Vec<String>,
    pub(super) may_download: bool,
    pub(super) label: String,
    pub(super) created_at_ms: u64,
    pub(super) expires_at_ms: Option<u64>,
    #[serde(flatten)]
    pub(super) more: NodeKeys,
}

impl SavedAccess {
    pub(crate) fn path(backup: &Backup) -> PathBuf {
        backup.own_path(FILE)
    }

    /// None if the backup has no accounts.
    pub(crate) fn read(backup: &Backup) -> Result<Option<Self>, Failure> {
        let path = Self::path(backup);
        let should_exist = backup.access_outcome() == Some(AccessOutcome::Saved);
        if should_exist || backup.has_own(FILE) {
            read_checked(backup, &path, KEY).map(Some)
        } else {
            Ok(None)
        }
    }

    /// Forgets the links unless the last run has saved them. Older ones may have been revoked
    /// since.
    pub(super) fn drop_outdated_links(&mut self, backup: &Backup) {
        if backup.access_outcome() != Some(AccessOutcome::Saved) {
            self.links.clear();
            self.channel_links.clear();
            self.playlist_links.clear();
        }
    }

    pub(super) fn all_links(&self) -> impl Iterator<Item = &Link> {
        self.links.iter().chain(&self.channel_links).chain(&self.playlist_links)
    }

    pub(crate) fn check_has_accounts(&self, wanted: &[String]) -> Result<(), Failure> {
        for name in wanted {
            if self.accounts.iter().all(|account| account.name != *name) {
                let what = format!("the backup has no account `{name}`");
                return Err(Failure::new(ErrorCode::NotFound, what));
            }
        }
        Ok(())
    }

    /// Returns what the file proves that its library had, apart from channels and playlists.
    pub(crate) fn into_proof(self) -> v1::CloseAgainRequest {
        let links = self
            .all_links()
            .flat_map(|link| link.secret_sha256.parse())
            .map(|hash: Hash| hash.short())
            .collect();

        // An earlier release may not have known groups.
        let has_groups = self.open_tokens.is_some() || !self.groups.is_empty();
        let lost_periods = self.lost_periods.unwrap_or_default().into_iter();
        v1::CloseAgainRequest {
            lost_periods: lost_periods
                .map(|it| v1::LostPeriod { after_ms: it.after_ms, recovered_ms: it.recovered_ms })
                .collect(),
            cluster_id: self.cluster,
            saved_at_ms: self.saved_at_ms,
            accounts: self
                .accounts
                .into_iter()
                .filter(|account| !account.is_removed)
                .map(Into::into)
                .collect(),
            links,
            open_tokens: self.open_tokens.map(|ids| v1::IdList { ids }),
            groups: has_groups.then(|| v1::IdList {
                ids: self.groups.into_iter().map(|group| group.name).collect(),
            }),
            folders: self.folders.into_iter().map(Into::into).collect(),
            ..Default::default()
        }
    }

    /// A text such as `3 accounts and 1 link`.
    pub(crate) fn summary(&self) -> String {
        let accounts = self.accounts.iter().filter(|account| !account.is_removed).count();
        format!(
            "{} and {}",
            counted(accounts, "account"),
            counted(self.all_links().count(), "link")
        )
    }
}

impl From<v1::SavedAccount> for Account {
    fn from(account: v1::SavedAccount) -> Self {
        Self {
            name: account.name,
            role: account.role,
            password_hash: account.password_hash,
            quota_bytes: account.quota_bytes,
            created_at_ms: account.created_at_ms,
            issuer: account.issuer,
            subject: account.subject,
            display_name: account.display_name,
            only: account.only,
            is_removed: false,
            more: NodeKeys::from_wire(&account.more_json),
        }
    }
}

impl From<Account> for v1::SavedAccount {
    fn from(account: Account) -> Self {
        Self {
            name: account.name,
            role: account.role,
            password_hash: account.password_hash,
            quota_bytes: account.quota_bytes,
            created_at_ms: account.created_at_ms,
            issuer: account.issuer,
            subject: account.subject,
            display_name: account.display_name,
            only: account.only,
            more_json: account.more.to_wire(),
        }
    }
}

impl Link {
    pub(super) fn from_wire(link: v1::SavedLink) -> Result<Self, Failure> {
        let hash = vs_wire::hash_from_wire(&link.secret_sha256).map_err(|error| {
            Failure::new(ErrorCode::Internal, "the server sent an invalid link").because(error)
        })?;
        Ok(Self {
            secret_sha256: hash.to_string(),
            account: link.account,
            video: link.video,
            folder: link.folder,
            channel: link.channel,
            playlist: link.playlist,
            frame_sites: link.frame_sites,
            may_download: link.download,
            label: link.label,
            created_at_ms: link.created_at_ms,
            expires_at_ms: link.expires_at_ms,
            more: NodeKeys::from_wire(&link.more_json),
        })
    }

    pub(super) fn to_wire(&self) -> Result<v1::SavedLink, Failure> {
        let hash: Hash = self.secret_sha256.parse().map_err(|_| {
            Failure::new(ErrorCode::Integrity, format!("a link in {FILE} is damaged"))
        })?;
        Ok(v1::SavedLink {
            secret_sha256: hash.0.to_vec(),
            account: self.account.clone(),
            video: self.video.clone(),
            folder: self.folder.clone(),
            channel: self.channel.clone(),
            playlist: self.playlist.clone(),
            frame_sites: self.frame_sites.clone(),
            download: self.may_download,
            label: self.label.clone(),
            created_at_ms: self.created_at_ms,
            expires_at_ms: self.expires_at_ms,
            more_json: self.more.to_wire(),
        })
    }
}

impl From<v1::SavedGroup> for Group {
    fn from(v1::SavedGroup { name, members, created_at_ms, more_json }: v1::SavedGroup) -> Self {
        Self { name, members, created_at_ms, more: NodeKeys::from_wire(&more_json) }
    }
}

impl From<Group> for v1::SavedGroup {
    fn from(Group { name, members, created_at_ms, more }: Group) -> Self {
        Self { name, members, created_at_ms, more_json: more.to_wire() }
    }
}
