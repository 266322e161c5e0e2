//! Channels in a backup. Their keys are there only as hashes. Only an admin saves or restores them.
//!
//! Invariant: the key of a channel is restored only if the last run has saved it. One in an older file may have got
//! another key since.

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::ChannelId,
    text::{counted, sanitize},
};
use vs_export::node_keys::NodeKeys;
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{
    access::is_admin,
    table::{NewRun, Row, RowHistory, read_table},
};
use crate::{
    format::{
        contents::{Backup, write_checked},
        last_run::AccessOutcome,
    },
    medium::folder::FileMode,
};

const FILE: &str = "channels.json";
/// The JSON key of the content in its file.
const KEY: &str = "channels";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedChannel {
    pub(crate) id: String,
    pub(crate) name: String,
    description: String,
    folder: String,
    /// Empty if it was added while the library had no accounts.
    pub(crate) owner: String,
    private: bool,
    chat: String,
    key_sha256: String,
    grace_ms: Option<u64>,
    created_at_ms: u64,
    last_recording: String,
    #[serde(flatten)]
    more: NodeKeys,
}

impl Row for SavedChannel {
    const TABLE: &str = KEY;

    fn key(&self) -> String {
        self.id.clone()
    }
}

pub fn read(backup: &Backup) -> Result<Vec<SavedChannel>, Failure> {
    read_table(backup, KEY)
}

/// Returns `None` if the file is missing or damaged.
pub(crate) fn saved_ids(backup: &Backup) -> Option<v1::IdList> {
    if !backup.has_own(FILE) {
        return None;
    }
    let rows = read(backup).ok()?;
    Some(v1::IdList { ids: rows.into_iter().map(|row| row.id).collect() })
}

pub async fn save(backup: &Backup, run: NewRun<'_>, context: &Context) -> Result<(), Failure> {
    let channels =
        context.query(v1::SaveChannelsRequest {}, rpc!(backup.save_channels)).await?.items;

    let saved: Vec<_> =
        channels.into_iter().map(SavedChannel::from_wire).collect::<Result<_, _>>()?;
    RowHistory::save(backup, read(backup).ok().as_deref(), &saved, run).await?;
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
        context.ui.message("! channels are not restored: the last run did not save them, so their keys may be outdated");
        return Ok(());
    }

    let request = v1::RestoreChannelsRequest { items, dry_run: context.dry_run };
    let restored = context.query_long_running(request, rpc!(backup.restore_channels)).await?;
    for warning in &restored.warnings {
        context.ui.message(&format!("! {}", sanitize(warning)));
    }
    if !restored.added.is_empty() {
        let what = counted(restored.added.len(), "channel");
        let keys =
            "keys rotated since this backup are valid again: `vsctl live channel rotate-key NAME`";
        context.report_change(&format!("restore {what}"), &format!("restored {what}; {keys}"));
    }
    Ok(())
}

/// Brings a removed channel back as a new one. Its old key and its links stay closed.
pub(crate) async fn restore_named(saved: SavedChannel, context: &Context) -> Result<(), Failure> {
    let what = sanitize(&format!("the channel {}", saved.name));
    let present =
        context.query(v1::SaveChannelsRequest {}, rpc!(backup.save_channels)).await?.items;
    if present.iter().any(|channel| {
        channel.id == saved.id || (channel.name == saved.name && channel.owner == saved.owner)
    }) {
        context.ui.message(&format!("{what} already exists and was not changed"));
        return Ok(());
    }

    let id = ChannelId::from_random(rand::random());
    let channel = SavedChannel {
        id: id.to_string(),
        key_sha256: Hash(rand::random()).to_string(),
        created_at_ms: context.began_at_ms,
        ..saved
    };
    let request =
        v1::RestoreChannelsRequest { items: vec![channel.into_wire()?], dry_run: context.dry_run };
    if let Some(why) = context.query(request, rpc!(backup.restore_channels)).await?.warnings.pop() {
        return Err(Failure::new(ErrorCode::Conflict, why));
    }

    context.report_change(
        &format!("restore {what}"),
        &format!("restored {what}\n  it needs a new key: vsctl live channel rotate-key {id}"),
    );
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
            more: NodeKeys::from_wire(&channel.more_json),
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
            more_json: self.more.to_wire(),
        })
    }
}
