//! Channels in a backup. Their keys are there only as hashes.
//!
//! Invariant: a restore changes no key, and makes that of no removed channel work again.

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::ChannelId,
};
use vs_library::folder::FolderPath;
use vsd_core_state::meta::{
    ChannelCommand, Command, View,
    table::{
        ChannelRecord, Principals, VideoAccess,
        chats::ChatMode,
        stamps::{RowId, RowKind},
    },
};

use super::{
    merged::{Arrival, Details, Listed, ListedOf, MergedTable},
    plan::Planner,
};
use crate::backup::names::parse_id;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct SavedChannel {
    id: String,
    name: String,
    description: String,
    folder: String,
    /// Empty if it was added while the library had no accounts.
    owner: String,
    private: bool,
    chat: ChatMode,
    key_sha256: String,
    grace_ms: Option<u64>,
    created_at_ms: u64,
    last_recording: String,
}

pub(super) struct Channels;

impl MergedTable for Channels {
    type Record = ChannelRecord;
    type Saved = SavedChannel;

    const NAME: &str = "channel";
    const KIND: RowKind = RowKind::Channel;
    const NEEDS_ACCOUNTS: bool = false;

    /// The key of a channel whose owner was removed sends nothing, so such a channel is left out.
    fn list(view: &View<'_>, _: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let mut all = Vec::new();
        for channel in view.channels()? {
            let owner = view.owner(&channel.access)?;
            if owner.is_none() && channel.access.owner.is_some() {
                continue;
            }

            let saved = SavedChannel {
                id: channel.id.to_string(),
                name: channel.name.clone(),
                description: channel.description.clone(),
                folder: channel.folder.to_string(),
                owner: owner.map(|account| account.name).unwrap_or_default(),
                private: channel.access.viewers.is_some(),
                chat: channel.chat,
                key_sha256: channel.key.to_string(),
                grace_ms: channel.grace_ms,
                created_at_ms: channel.created_ms,
                last_recording: channel.last_recording.map(|id| id.to_string()).unwrap_or_default(),
            };
            let id = RowId::channel(channel.id);
            all.push(Listed {
                key: saved.id.clone(),
                id,
                saved,
                created_ms: channel.created_ms,
                record: channel,
            });
        }
        Ok(all)
    }

    fn id_of(_: &Planner<'_>, saved: &SavedChannel) -> Result<Option<RowId>, Failure> {
        Ok(Some(RowId::channel(parse_id(&saved.id, "channel")?)))
    }

    fn in_words(saved: &SavedChannel) -> String {
        format!("the channel {}", saved.name)
    }

    fn name_of(saved: &SavedChannel) -> Option<&str> {
        Some(&saved.name)
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl live channel rm {}", local.key)
    }

    fn add(
        planner: &mut Planner<'_>,
        saved: SavedChannel,
        arrival: Arrival,
    ) -> Result<(), Failure> {
        let what = Self::in_words(&saved);
        let owner = saved.owner.clone();
        let Some(channel) = record_of(planner, saved)? else {
            if arrival == Arrival::Named {
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("account {owner} not found"),
                ));
            }
            planner.skip_without_owner(what, "channels", &owner);
            return Ok(());
        };
        if arrival == Arrival::Named {
            return add_as_new(planner, what, channel);
        }

        // The library remembers every channel that it has removed, however long ago.
        if planner.view.has_had_channel(channel.id)? {
            return Ok(());
        }
        if planner.source.is_outdated {
            planner.warn("channels are not restored: the last run did not save them, so their keys may be outdated".to_owned());
            return Ok(());
        }
        planner.restore(what, Command::channel(channel.id, ChannelCommand::Add(channel)));
        planner.warn("channel keys rotated since this backup are valid again: `vsctl live channel rotate-key NAME`".to_owned());
        Ok(())
    }

    fn update(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: SavedChannel,
        details: Details,
    ) -> Result<(), Failure> {
        let own = &local.saved;
        let what = Self::in_words(own);
        let set = |name, description, grace_ms, chat| {
            let set = ChannelCommand::Set {
                name,
                description,
                grace_ms,
                chat,
                folder: None,
                owner: None,
            };
            Command::channel(local.record.id, set)
        };

        if saved.key_sha256 != own.key_sha256 {
            planner.warn(format!(
                "{what} keeps its current key, which differs from the backup; if it is outdated, run \
                 `vsctl live channel rotate-key {}`",
                own.id
            ));
        }
        // Either would give other people its recordings.
        if (&saved.folder, &saved.owner) != (&own.folder, &own.owner) {
            planner.warn(format!(
                "{what} has another folder or owner in the backup: `vsctl live channel ls`"
            ));
        }
        if openness(saved.chat) < openness(own.chat) {
            planner.close(format!("the chat of {what}"), set(None, None, None, Some(saved.chat)));
        }

        let has_other_details = (&saved.name, &saved.description, saved.grace_ms)
            != (&own.name, &own.description, own.grace_ms);
        if has_other_details && details == Details::Saved {
            let grace_ms = saved.grace_ms.unwrap_or(0);
            planner.restore(
                what,
                set(Some(saved.name), Some(saved.description), Some(grace_ms), None),
            );
        } else if has_other_details {
            planner.warn(format!(
                "{what} was changed here, and keeps details that differ from the backup"
            ));
        }
        Ok(())
    }

    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure> {
        if !local.record.open_streams.is_empty() {
            return Ok(Some("it has a stream"));
        }
        planner.close(
            Self::in_words(&local.saved),
            Command::channel(local.record.id, ChannelCommand::Remove),
        );
        Ok(None)
    }

    fn set_back(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        _: SavedChannel,
    ) -> Result<(), Failure> {
        planner
            .warn(format!("{} already exists and was not changed", Self::in_words(&local.saved)));
        Ok(())
    }
}

/// Brings a removed channel back as a new one. Its old key and its links stay closed.
fn add_as_new(
    planner: &mut Planner<'_>,
    what: String,
    saved: ChannelRecord,
) -> Result<(), Failure> {
    let is_namesake =
        |it: &ChannelRecord| it.name == saved.name && it.access.owner == saved.access.owner;
    if planner.view.channels()?.iter().any(is_namesake) {
        planner.warn(format!("{what} already exists and was not changed"));
        return Ok(());
    }

    let id = ChannelId::from_random(rand::random());
    let channel =
        ChannelRecord { id, key: Hash(rand::random()), created_ms: planner.now_ms, ..saved };
    planner.warn(format!("{what} needs a new key: `vsctl live channel rotate-key {id}`"));
    planner.restore(what, Command::channel(id, ChannelCommand::Add(channel)));
    Ok(())
}

fn openness(mode: ChatMode) -> u8 {
    match mode {
        ChatMode::Off => 0,
        ChatMode::Accounts => 1,
        ChatMode::Everyone => 2,
    }
}

/// Returns `None` if the library has no account for its owner.
fn record_of(planner: &Planner<'_>, saved: SavedChannel) -> Result<Option<ChannelRecord>, Failure> {
    let owner = planner.ids.account(&saved.owner);
    if owner.is_none() && !saved.owner.is_empty() {
        return Ok(None);
    }

    Ok(Some(ChannelRecord {
        id: parse_id(&saved.id, "channel")?,
        name: saved.name,
        description: saved.description,
        folder: FolderPath::parse(&saved.folder)?,
        access: VideoAccess {
            owner,
            viewers: saved.private.then(Principals::new),
            is_confined: true,
        },
        key: parse_id(&saved.key_sha256, "key")?,
        grace_ms: saved.grace_ms,
        chat: saved.chat,
        created_ms: saved.created_at_ms,
        open_streams: Vec::new(),
        last_recording: saved.last_recording.parse().ok(),
    }))
}
