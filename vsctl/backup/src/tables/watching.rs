//! Positions, preferred languages and the marks to skip in a backup. Only an admin saves or restores them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::{marks::Skips, watching::Languages};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{
    access::{is_admin, list_accounts},
    table::read_table,
};
use crate::{
    format::contents::{Backup, write_checked},
    medium::folder::FileMode,
};

const FILE: &str = "watching.json";
/// The JSON key of the content in its file.
const KEY: &str = "watching";
/// The one viewer of a library without accounts goes by this name.
const FIRST_VIEWER: &str = "admin";

/// What one account has watched.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Watching {
    languages: Languages,
    #[serde(default, skip_serializing_if = "Skips::is_empty")]
    skips: Skips,
    /// By the id of the video.
    positions: BTreeMap<String, Position>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct Position {
    position_ms: u64,
    watched: bool,
    at_ms: u64,
}

/// By the name of the account. It is empty if nothing was watched.
pub fn read(backup: &Backup) -> Result<BTreeMap<String, Watching>, Failure> {
    read_table(backup, KEY)
}

/// Positions in videos that have left the library stay for as long as the backup has those videos.
pub async fn save(backup: &Backup, context: &Context) -> Result<(), Failure> {
    // A file that cannot be read is written again.
    let mut earlier = read(backup).unwrap_or_default();
    let mut saved = BTreeMap::new();
    for account in viewers(context).await? {
        let mut watching = earlier.remove(&account).unwrap_or_default();
        watching
            .positions
            .retain(|id, _| id.parse().is_ok_and(|id| backup.records.contains_key(&id)));
        match fetch_into(&mut watching, &account, context).await {
            // The account may have been removed since it was listed.
            Err(failure) if failure.code == ErrorCode::NotFound => {}
            fetched => fetched?,
        }
        saved.insert(account, watching);
    }

    saved.retain(|_, watching| *watching != Watching::default());
    let path = backup.own_path(FILE);
    if saved.is_empty() && !backup.has_own(FILE) {
        return Ok(());
    }
    write_checked(backup, &path, KEY, &saved, FileMode::OwnerOnly).await
}

async fn fetch_into(
    watching: &mut Watching,
    account: &str,
    context: &Context,
) -> Result<(), Failure> {
    let mut page_token = String::new();
    loop {
        let request = v1::SaveWatchingRequest { account: account.to_owned(), page_token };
        let page = context.query(request, rpc!(backup.save_watching)).await?;
        watching.languages = page.languages.unwrap_or_default().into();
        watching.skips = page.skips.unwrap_or_default().into();

        let Some(last) = page.positions.last() else { return Ok(()) };
        page_token = last.video.clone();
        for v1::SavedPosition { video, position_ms, watched, at_ms } in page.positions {
            watching.positions.insert(video, Position { position_ms, watched, at_ms });
        }
    }
}

/// To be called after the videos are restored, since positions in missing ones are ignored.
pub async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if context.dry_run || !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    let mut saved = read(backup)?;
    for account in viewers(context).await? {
        let Some(Watching { languages, skips, positions }) = saved.remove(&account) else {
            continue;
        };
        let mut languages = Some(languages.into());
        let mut skips = Some(skips.into());
        let mut positions =
            positions.into_iter().map(|(video, Position { position_ms, watched, at_ms })| {
                v1::SavedPosition { video, position_ms, watched, at_ms }
            });

        while languages.is_some() || positions.len() > 0 {
            let request = v1::SavedWatching {
                account: account.clone(),
                languages: languages.take(),
                skips: skips.take(),
                positions: positions.by_ref().take(PAGE_ITEMS_MAX as usize).collect(),
            };
            context.query(request, rpc!(backup.restore_watching)).await?;
        }
    }
    Ok(())
}

async fn viewers(context: &Context) -> Result<Vec<String>, Failure> {
    let names: Vec<_> =
        list_accounts(context).await?.into_iter().map(|account| account.name).collect();
    Ok(if names.is_empty() { vec![FIRST_VIEWER.to_owned()] } else { names })
}
