//! What a restore does first for a library that was recovered from a state older than its backup.

use std::collections::BTreeSet;

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::context::Context;

use crate::{
    format::{contents::Backup, last_run::AccessOutcome},
    known::BackupRegistration,
    tables::{access::is_admin, access_file::SavedAccess, channels, playlists},
};

const CHECK_BY_HAND: &str = "! removed links, tokens, accounts, playlists and live channels may have been restored, as may \
                             old roles and passwords; the restore cannot determine which, so review them";

/// Has the library repeat the removals and revocations that it has lost.
pub(crate) async fn close_again(
    backup: &Backup,
    library: &BackupRegistration,
    kept_accounts: &[String],
    context: &Context,
) -> Result<(), Failure> {
    let has_access = backup.access_outcome() == Some(AccessOutcome::Saved);
    let mut saved =
        if has_access && is_admin(context).await? { SavedAccess::read(backup)? } else { None };

    // An account that an earlier recovery has lost is missing from later backups too, although nobody has removed it.
    // So a backup is proof only if it says what was lost, or if this recovery is the first after it.
    let is_of_last_incarnation =
        backup.header.owner.is_some_and(|owner| owner.number + 1 == library.incarnation.number);
    if !is_of_last_incarnation {
        saved = saved.filter(|saved| saved.lost_periods.is_some());
    }
    let Some(saved) = saved else {
        context.ui.message(CHECK_BY_HAND);
        return Ok(());
    };

    // A mistyped name must not cost the account that it was to keep.
    saved.check_has_accounts(kept_accounts)?;
    let mut request = v1::CloseAgainRequest {
        kept_accounts: kept_accounts.to_vec(),
        dry_run: context.dry_run,
        ..saved.into_proof()
    };

    // An earlier release may have left these files as an older run wrote them.
    if request.open_tokens.is_some() {
        request.channels = channels::saved_ids(backup);
        request.playlists = playlists::saved_ids(backup);
    }

    let response = match context.query_long_running(request, rpc!(backup.close_again)).await {
        // An operator may restore videos, but not close what an admin has closed.
        Err(failure) if failure.code == ErrorCode::Denied => {
            v1::CloseAgainResponse { is_unproved: true, ..Default::default() }
        }
        response => response?,
    };

    if response.is_unproved {
        context.ui.message(CHECK_BY_HAND);
    }
    for what in response.closed.iter().map(|what| sanitize(what)) {
        context.report_change(&format!("close again: {what}"), &format!("closed again: {what}"));
    }
    for conflict in &response.conflicts {
        context.ui.message(&format!("! {}", sanitize(conflict)));
    }
    Ok(())
}

/// Returns the ids of the videos that were edited since the recovery, if the library knows them all.
pub(crate) async fn edited_videos(context: &Context) -> Result<Option<BTreeSet<String>>, Failure> {
    let list = context
        .query(v1::ListBackupsRequest { with_edited_videos: true }, rpc!(backup.list_backups))
        .await?;
    Ok(list.edited_videos.map(|edited| edited.ids.into_iter().collect()))
}
