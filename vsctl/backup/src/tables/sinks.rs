//! Sinks in a backup, without their secrets. Only an admin saves or restores them.

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::error::Failure;
use vs_wire::v1;
use vsctl_base::{calls::fetch_sinks, context::Context, text::how_to_start};

use super::{access::is_admin, table::read_table};
use crate::{
    format::contents::{Backup, write_checked},
    medium::folder::FileMode,
};

const FILE: &str = "sinks.json";
/// The JSON key of the content in its file.
const KEY: &str = "sinks";

#[derive(Debug, Serialize, Deserialize)]
pub struct SavedSink {
    name: String,
    url: String,
    types: Vec<String>,
    authorities_pem: String,
}

pub fn read(backup: &Backup) -> Result<Vec<SavedSink>, Failure> {
    read_table(backup, KEY)
}

pub async fn save(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let sinks = fetch_sinks(context).await?;

    let path = backup.own_path(FILE);
    if sinks.is_empty() && !backup.has_own(FILE) {
        return Ok(());
    }
    let saved: Vec<_> = sinks
        .into_iter()
        .map(|v1::Sink { name, url, types, authorities_pem, .. }| SavedSink {
            name,
            url,
            types,
            authorities_pem,
        })
        .collect();
    write_checked(backup, &path, KEY, &saved, FileMode::OwnerOnly).await
}

/// Adds the sinks that the library does not have. They are paused, so that a trial of a backup feeds
/// nobody's pipeline. To be called after the videos are restored, which then are no news to them.
pub async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    let known = fetch_sinks(context).await?;
    for SavedSink { name, url, types, authorities_pem } in read(backup)? {
        if known.iter().any(|sink| sink.name == name) {
            continue;
        }

        let settings = v1::SinkSettings {
            name,
            url: Some(url),
            types,
            secret: None,
            authorities_pem: Some(authorities_pem),
            is_restored: true,
            dry_run: context.dry_run,
        };
        let added = context.mutate(settings, rpc!(events.add_sink)).await?;
        if context.dry_run {
            context.ui.plan(&format!("plan: add sink {}, paused", added.name));
        } else {
            context.ui.message(&how_to_start(&added));
        }
    }
    Ok(())
}
