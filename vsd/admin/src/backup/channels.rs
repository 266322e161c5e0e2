//! Channels in a backup. Their keys are there only as hashes.
//!
//! Invariant: a restore changes no channel that the library has, and adds none that it has removed.

use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    ChannelCommand, Command,
    table::{ChannelRecord, Principals, VideoAccess},
};
use vsd_live::chat::{mode_from_wire, mode_to_wire};
use vsd_meta::Meta;

use super::people::IdsByName;

/// The key of a channel whose owner was removed sends nothing, so such a channel is left out.
#[boxed]
pub(crate) async fn save(meta: &Meta) -> Result<v1::SavedChannels, Failure> {
    let state = meta.read().await?;
    let view = state.view();

    let mut items = Vec::new();
    for channel in view.channels()? {
        let owner = view.owner(&channel.access)?;
        if owner.is_none() && channel.access.owner.is_some() {
            continue;
        }
        items.push(v1::SavedChannel {
            id: channel.id.to_string(),
            name: channel.name,
            description: channel.description,
            folder: channel.folder.to_string(),
            owner: owner.map(|account| account.name).unwrap_or_default(),
            private: channel.access.viewers.is_some(),
            key_sha256: channel.key.0.to_vec(),
            grace_ms: channel.grace_ms,
            chat: mode_to_wire(channel.chat).name().to_owned(),
            created_at_ms: channel.created_ms,
            last_recording: channel.last_recording.map(|id| id.to_string()).unwrap_or_default(),
            more_json: String::new(),
        });
    }
    Ok(v1::SavedChannels { items })
}

#[boxed]
pub(crate) async fn restore(
    meta: &Meta,
    call: &Call,
    request: v1::RestoreChannelsRequest,
) -> Result<v1::RestoreChannelsResponse, Failure> {
    if request.items.len() > PAGE_ITEMS_MAX as usize {
        return Err(invalid(format!(
            "cannot restore more than {PAGE_ITEMS_MAX} channels per request"
        )));
    }
    let state = meta.read().await?;
    let ids = IdsByName::of(&state.view())?;

    let mut answer = v1::RestoreChannelsResponse::default();
    for saved in request.items {
        let id = saved.id.parse().map_err(|_| invalid("invalid channel id"))?;
        if state.view().has_had_channel(id)? {
            let present = state.view().channel(id)?;
            let rekeyed = present.filter(|channel| channel.key.0[..] != saved.key_sha256);
            answer.warnings.extend(rekeyed.map(|channel| other_key_warning(&channel.name)));
            continue;
        }

        let name = saved.name.clone();
        let added = async {
            let add = Command::channel(id, ChannelCommand::Add(record_of(saved, &ids)?));
            if !request.dry_run {
                call.audit("channels");
            }
            meta.change(&call.repeatable(), add, request.dry_run).await
        };
        match added.await {
            Ok(_) => answer.added.push(name),
            Err(failure) if failure.code.is_retryable() => return Err(failure),
            Err(why) => answer.warnings.push(format!("cannot restore channel {name}: {why}")),
        }
    }
    Ok(answer)
}

/// After a recovery, the key that the library has may be one that was replaced since.
fn other_key_warning(name: &str) -> String {
    let remedy = "if it is outdated, run `vsctl live channel rotate-key NAME`";
    format!("channel {name} keeps its current key, which differs from the backup; {remedy}")
}

fn record_of(saved: v1::SavedChannel, ids: &IdsByName) -> Result<ChannelRecord, Failure> {
    let owner = ids.account(&saved.owner);
    if owner.is_none() && !saved.owner.is_empty() {
        return Err(invalid(format!("account {} not found", saved.owner)));
    }

    Ok(ChannelRecord {
        id: saved.id.parse().map_err(|_| invalid("invalid channel id"))?,
        name: saved.name,
        description: saved.description,
        folder: FolderPath::parse(&saved.folder)?,
        access: VideoAccess {
            owner,
            viewers: saved.private.then(Principals::new),
            is_confined: true,
        },
        key: vs_wire::hash_from_wire(&saved.key_sha256)
            .map_err(|error| invalid(error.to_string()))?,
        grace_ms: saved.grace_ms,
        chat: mode_from_wire(v1::ChatMode::from_name(&saved.chat).map_err(invalid)?.into())?,
        created_ms: saved.created_at_ms,
        open_streams: Vec::new(),
        last_recording: saved.last_recording.parse().ok(),
    })
}

fn invalid(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}
