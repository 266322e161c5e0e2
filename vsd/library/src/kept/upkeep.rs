//! The background work for uploaded files: the migration into the table of files, and emptying their trash.

use std::time::Duration;

use vs_core::error::Failure;
use vsd_base::{boxed, call::Call};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{ClusterTime, Role, SettingName},
    },
};
use vsd_meta::service::cluster_view::ids_with_role;

use crate::{
    clip::service::Clipper, upload::migration::record_stored_files, videos::service::Library,
};

/// How often a node asks whether the migration can begin.
const MIGRATION_POLL: Duration = Duration::from_secs(1);

/// Runs for ever.
#[boxed]
pub async fn keep_files_in_order(library: Library, clipper: &Clipper) {
    let meta = &library.meta;
    let mut is_migrated = false;
    loop {
        meta.poller()
            .sleep(if is_migrated { meta.timing().file_upkeep } else { MIGRATION_POLL })
            .await;
        if !meta.local().view().records_files().unwrap_or(false) {
            continue;
        }

        // Uploads that began before the version rose are listed later, so this is repeated.
        let recorded =
            if meta.leader_term().is_some() { record_stored_files(meta).await } else { Ok(()) };
        is_migrated = meta.catalog().await.is_ok_and(|(_, catalog)| !catalog.kept.has_unrecorded());
        if let Err(failure) = recorded {
            tracing::debug!(%failure, "cannot record the paths of stored files yet; will retry");
        } else if let Err(failure) = library.purge_expired_files(clipper).await {
            tracing::warn!(%failure, "cannot purge files that have expired in the trash; will retry");
        }
    }
}

impl Library {
    /// Purges the files that have been in the trash for as long as videos stay there. That takes an uploader, so the first
    /// one that is up does it.
    async fn purge_expired_files(&self, clipper: &Clipper) -> Result<(), Failure> {
        let expired = {
            let state = self.meta.local();
            let Some(until) = expiry_time(&state.view())? else { return Ok(()) };
            state.view().holders_of_files_removed_until(until)?
        };
        let uploaders = || ids_with_role(&self.meta.cluster_state(), Role::Uploader);
        if expired.is_empty() || uploaders().into_iter().min() != Some(self.meta.node()) {
            return Ok(());
        }

        let mut call = Call::default();
        call.caller = Caller::Node(self.meta.node());
        let mut outcome = Ok(());
        for holder in expired {
            // A file may have been removed, and the time of its holder restarted, while an earlier holder was written.
            let is_expired = {
                let state = self.meta.read().await?;
                state.view().last_removal_from(holder)? <= expiry_time(&state.view())?
            };
            if is_expired {
                outcome =
                    outcome.and(self.purge_removed_files(&call, holder, &|_| true, clipper).await);
            }
        }
        outcome
    }
}

/// Files that were removed until this time have expired. `None` while the cluster is younger than the trash lasts.
fn expiry_time(view: &View<'_>) -> Result<Option<ClusterTime>, Failure> {
    Ok(view.cluster_time()?.0.checked_sub(view.setting(SettingName::TrashKeep)?).map(ClusterTime))
}
