//! Channels in a backup. Their keys are there only as hashes. Only an admin saves or restores them.
//!
//! Invariant: a channel is restored only if the last run has saved it. One in an older file may have got
//! another key since.

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    feature::Feature,
    hash::Hash,
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::access::is_admin;
use crate::{
    format::{
        contents::{Backup, read_checked, write_checked},
        last_run::AccessOutcome,
    },
    medium::folder::FileMode,
};

const FILE: &str = "channels.json";
/// The JSON key of the content in its file.
const KEY: &str = "channels";

#[derive(Debug, Serialize, Deserialize)]
pub struct SavedChannel {
    id: String,
    name: String,
    description: String,
    folder: String,
    /// Empty if it was added while the library had no accounts.
    owner: String,
    private: bool,
    chat: String,
    key_sha256: String,
    grace_ms: Option<u64>,
    created_at_ms: u64,
    last_recording: String,
}

pub fn read(backup: &Backup) -> Result<Vec<SavedChannel>, Failure> {
    let path = backup.own_path(FILE);
    if backup.has_own(FILE) { read_checked(backup, &path, KEY) } else { Ok(Vec::new()) }
}

pub async fn save(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let channels = match context.query(v1::SaveChannelsRequest {}, rpc!(backup.save_channels)).await
    {
        // An earlier release does not know the call, and has no channels.
        Err(failure) if matches!(failure.code, ErrorCode::NotSupported | ErrorCode::NotFound) => {
            return Ok(());
        }
        fetched => fetched?.items,
    };
    if channels.is_empty() && !backup.has_own(FILE) {
        return Ok(());
    }

    let saved: Vec<_> =
        channels.into_iter().map(SavedChannel::from_wire).collect::<Result<_, _>>()?;
    write_checked(backup, &backup.own_path(FILE), KEY, &saved, FileMode::OwnerOnly).await
}

/// Adds the channels that the library has never had. To be called after their owners are restored.
pub async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }
    let items: Vec<_> =
        read(backup)?.into_iter().map(SavedChannel::into_wire).collect::<Result<_, _>>()?;
    if items.is_empty() {
        return Ok(());
    }
    if backup.access_outcome() == Some(AccessOutcome::LeftOut) {
        context.ui.message("! channels are not restored: the last run has not saved them, so their keys may be outdated");
        return Ok(());
    }

    context.require(Feature::Channels, "channels").await?;
    let request = v1::RestoreChannelsRequest { items, dry_run: context.dry_run };
    let restored = context.query_long_running(request, rpc!(backup.restore_channels)).await?;
    for warning in &restored.warnings {
        context.ui.message(&format!("! {}", sanitize(warning)));
    }
    if !restored.added.is_empty() {
        let what = counted(restored.added.len(), "channel");
        let keys = "a key that you replaced after this backup works again: `vsctl live channel rotate-key NAME`";
        context.report_change(&format!("restore {what}"), &format!("restored {what}; {keys}"));
    }
    Ok(())
}

impl SavedChannel {
    fn from_wire(channel: v1::SavedChannel) -> Result<Self, Failure> {
        let key = vs_wire::hash_from_wire(&channel.key_sha256).map_err(|error| {
            Failure::new(ErrorCode::Internal, "the server sent an invalid channel").because(error)
        })?;
        Ok(Self {
            id: channel.id,
            name: channel.name,
            description: channel.description,
            folder: channel.folder,
            owner: channel.owner,
            private: channel.private,
            chat: channel.chat,
            key_sha256: key.to_string(),
            grace_ms: channel.grace_ms,
            created_at_ms: channel.created_at_ms,
            last_recording: channel.last_recording,
        })
    }

    fn into_wire(self) -> Result<v1::SavedChannel, Failure> {
        let key: Hash = self.key_sha256.parse().map_err(|_| {
            Failure::new(ErrorCode::Integrity, format!("a channel in {FILE} is damaged"))
        })?;
        Ok(v1::SavedChannel {
            id: self.id,
            name: self.name,
            description: self.description,
            folder: self.folder,
            owner: self.owner,
            private: self.private,
            chat: self.chat,
            key_sha256: key.0.to_vec(),
            grace_ms: self.grace_ms,
            created_at_ms: self.created_at_ms,
            last_recording: self.last_recording,
        })
    }
}
