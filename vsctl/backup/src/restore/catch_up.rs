//! What a restore does first for a library that was recovered from a state older than its backup.

use std::collections::BTreeSet;

use vs_client::rpc;
use vs_core::{error::Failure, text::sanitize};
use vs_wire::v1;
use vsctl_base::{calls::is_of_earlier_release, context::Context};

use crate::{
    format::{contents::Backup, last_run::AccessOutcome},
    tables::{
        access::{SavedAccess, is_admin},
        channels, playlists,
    },
};

const CHECK_BY_HAND: &str =
    "what was revoked or removed may be back; check `vsctl share ls`, `token ls` and `user ls`";

/// Has the library repeat the removals and revocations that it has lost.
pub(crate) async fn close_again(
    backup: &Backup,
    kept_accounts: &[String],
    context: &Context,
) -> Result<(), Failure> {
    if backup.access_outcome() == Some(AccessOutcome::NotNeeded) {
        return Ok(());
    }
    let saved = if is_admin(context).await? { SavedAccess::read(backup)? } else { None };
    let Some(saved) = saved else {
        context.ui.message(&format!("! {CHECK_BY_HAND}"));
        return Ok(());
    };

    let mut request = v1::CloseAgainRequest {
        kept_accounts: kept_accounts.to_vec(),
        dry_run: context.dry_run,
        ..saved.into_proof()
    };

    // A file that is missing, damaged or older than that of the accounts proves nothing.
    if backup.access_outcome() == Some(AccessOutcome::Saved) && request.open_tokens.is_some() {
        request.channels = channels::saved_ids(backup);
        request.playlists = playlists::saved_ids(backup);
    }

    let response = match context.query_long_running(request, rpc!(backup.close_again)).await {
        Err(failure) if is_of_earlier_release(&failure) => {
            v1::CloseAgainResponse { closed: Vec::new(), conflicts: vec![CHECK_BY_HAND.to_owned()] }
        }
        response => response?,
    };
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
