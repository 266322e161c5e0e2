//! Positions and preferences in a backup. Accounts are named, since they get new ids in a new library.

use vs_core::error::{ErrorCode, Failure};
use vs_library::{marks::Skips, watching::Languages};
use vs_wire::v1;
use vsd_base::{
    boxed,
    call::Call,
    rpc::{find_account, page_start},
};
use vsd_core_state::meta::{
    LibraryCommand, View,
    table::{Progress, ViewerId, accounts::FIRST_ACCOUNT},
};
use vsd_meta::Meta;

#[boxed]
pub(crate) async fn save(
    meta: &Meta,
    call: &Call,
    request: v1::SaveWatchingRequest,
) -> Result<v1::SavedWatching, Failure> {
    let state = meta.read().await?;
    let viewer = viewer_named(&state.view(), &request.account)?;
    let after = page_start(&request.page_token)?;
    let page = state.view().progress_of(viewer, after)?;
    if after.is_none() && !page.is_empty() {
        call.audit(&request.account);
    }

    let positions = page.into_iter().map(|(video, progress)| v1::SavedPosition {
        video: video.to_string(),
        position_ms: progress.position_ms,
        watched: progress.is_watched,
        at_ms: progress.at_ms,
    });
    Ok(v1::SavedWatching {
        account: request.account,
        languages: Some(state.view().languages(viewer)?.into()),
        positions: positions.collect(),
        skips: Some(state.view().skips(viewer)?.into()),
    })
}

#[boxed]
pub(crate) async fn restore(
    meta: &Meta,
    call: &Call,
    saved: v1::SavedWatching,
) -> Result<v1::RestoreWatchingResponse, Failure> {
    let state = meta.read().await?;
    let viewer = viewer_named(&state.view(), &saved.account)?;

    let mut reports = Vec::new();
    for v1::SavedPosition { video, position_ms, watched, at_ms } in saved.positions {
        let video = video
            .parse()
            .map_err(|_| Failure::new(ErrorCode::Invalid, format!("invalid video id `{video}`")))?;
        reports.push((viewer, video, Progress { position_ms, is_watched: watched, at_ms }));
    }
    call.audit(&saved.account);
    meta.change_as_node(LibraryCommand::ProgressPut { reports }).await?;

    if let Some(languages) = saved.languages.map(Languages::from)
        && state.view().languages(viewer)? == Languages::default()
    {
        meta.change_as_node(LibraryCommand::LanguagesSet { viewer, languages }).await?;
    }

    let skips = Skips::from(saved.skips.unwrap_or_default());
    if !skips.is_empty() && state.view().skips(viewer)?.is_empty() {
        meta.change_as_node(LibraryCommand::SkipsSet { viewer, skips }).await?;
    }
    Ok(v1::RestoreWatchingResponse {})
}

/// The viewer that belongs to the account with this name. The first viewer exists even in a library
/// without accounts.
pub(super) fn viewer_named(view: &View<'_>, account: &str) -> Result<ViewerId, Failure> {
    if account == FIRST_ACCOUNT {
        return Ok(ViewerId::FIRST);
    }
    Ok(ViewerId::of(&find_account(view, account)?))
}
