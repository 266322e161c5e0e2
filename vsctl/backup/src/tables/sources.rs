//! Where trashed and purged videos were downloaded from, so that an import into a restored library does
//! not fetch them again. Only an admin saves or restores this.

use vs_client::rpc;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_export::tables::RemovedSource;
use vs_wire::v1;
use vsctl_base::{calls::sources, context::Context};

use super::{access::is_admin, table::read_table};
use crate::{
    format::contents::{Backup, write_checked},
    medium::folder::FileMode,
};

const FILE: &str = "sources.json";
/// The JSON key of the content in its file.
const KEY: &str = "sources";

pub fn read(backup: &Backup) -> Result<Vec<RemovedSource>, Failure> {
    read_table(backup, KEY)
}

pub async fn save(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let removed = fetch(context).await?;
    if removed.is_empty() && !backup.has_own(FILE) {
        return Ok(());
    }
    write_checked(backup, &backup.own_path(FILE), KEY, &removed, FileMode::OwnerOnly).await
}

pub(crate) async fn fetch(context: &Context) -> Result<Vec<RemovedSource>, Failure> {
    let mut removed = sources(false, context).await?;
    removed.retain(|source| source.video.is_empty());
    removed.extend(sources(true, context).await?);

    let saved =
        removed.into_iter().map(|v1::VideoSource { source, folder, owner, private, .. }| {
            RemovedSource { source, folder, owner, private }
        });
    Ok(saved.collect())
}

pub async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if context.dry_run || !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    send(&read(backup)?, context).await
}

pub(crate) async fn send(removed: &[RemovedSource], context: &Context) -> Result<(), Failure> {
    for page in removed.chunks(PAGE_ITEMS_MAX as usize) {
        let to_wire = |RemovedSource { source, folder, owner, private }| v1::VideoSource {
            source,
            folder,
            owner,
            private,
            ..Default::default()
        };
        let request =
            v1::RestoreSourcesRequest { items: page.iter().cloned().map(to_wire).collect() };
        context.query(request, rpc!(backup.restore_sources)).await?;
    }
    Ok(())
}
