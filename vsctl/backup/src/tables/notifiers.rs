//! The names and kinds of notifiers in a backup. Their addresses are secrets, and are never saved.

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{error::Failure, text::sanitize};
use vs_wire::v1::{self, SinkState};
use vsctl_base::context::Context;

use super::{access::is_admin, table::read_table};
use crate::{
    format::contents::{Backup, write_checked},
    medium::folder::FileMode,
};

const FILE: &str = "notifiers.json";
/// The JSON key of the content in its file.
const KEY: &str = "notifiers";

#[derive(Debug, Serialize, Deserialize)]
pub struct SavedNotifier {
    name: String,
    kind: String,
}

pub fn read(backup: &Backup) -> Result<Vec<SavedNotifier>, Failure> {
    read_table(backup, KEY)
}

pub async fn save(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let notifiers = fetch(context).await?;
    if notifiers.is_empty() && !backup.has_own(FILE) {
        return Ok(());
    }

    let saved: Vec<_> = notifiers
        .into_iter()
        .map(|sink| SavedNotifier { name: sink.name, kind: sink.notifier.unwrap_or_default().kind })
        .collect();
    write_checked(backup, &backup.own_path(FILE), KEY, &saved, FileMode::OwnerOnly).await
}

/// Warns of the notifiers that the library does not have, and has it repeat that until they are added.
pub async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    let mut working = fetch(context).await?;
    working.retain(|sink| sink.state() != SinkState::NeedsSecret);
    let mut missing = read(backup)?;
    missing.retain(|saved| working.iter().all(|sink| sink.name != saved.name));

    for SavedNotifier { name, kind } in &missing {
        context.ui.message(&sanitize(&format!(
            "! notifier {name} ({kind}) is not restored, because its address is a secret; \
             add it again: `vsctl notify add URL --name {name}`"
        )));
    }
    if missing.is_empty() || context.dry_run {
        return Ok(());
    }

    let kinds = missing.into_iter().map(|saved| (saved.name, saved.kind)).collect();
    context.query(v1::RestoreNotifiersRequest { kinds }, rpc!(backup.restore_notifiers)).await?;
    Ok(())
}

async fn fetch(context: &Context) -> Result<Vec<v1::Sink>, Failure> {
    Ok(context.query(v1::ListSinksRequest {}, rpc!(events.list_sinks)).await?.notifiers)
}
