//! Reads lists for pages.

use std::{collections::HashSet, sync::Arc};

use tokio_util::task::AbortOnDropHandle;
use vs_client::span::Span;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, Consistency};
use vsd_base::call::Call;
use vsd_library::videos::equal_files::Coverage;

use crate::state::Gateway;

/// A part of a list, by this node's state, so that pages also work without a quorum.
pub(super) async fn read_list(
    gateway: &Gateway,
    call: &Call,
    mut request: v1::BrowseRequest,
) -> Result<v1::BrowseResponse, Failure> {
    request.set_consistency(Consistency::Stale);
    request.group_batches = true;
    gateway.library().browse_for_page(&call.caller, request).await
}

/// Reads several lists like [`read_list`], each in a task of its own. A list may go through all videos, so in a large
/// library a page would otherwise wait for the sum of their times.
pub(super) async fn read_lists(
    gateway: &Arc<Gateway>,
    call: &Call,
    requests: impl IntoIterator<Item = v1::BrowseRequest>,
) -> Result<Vec<v1::BrowseResponse>, Failure> {
    let mut tasks = Vec::new();
    for request in requests {
        let gateway = gateway.clone();
        let call = call.clone();
        let read = async move { read_list(&gateway, &call, request).await };
        tasks.push(AbortOnDropHandle::new(tokio::spawn(Span::current().around(read))));
    }

    let mut lists = Vec::new();
    for task in tasks {
        let ended = task.await;
        lists.push(ended.map_err(|panic| Failure::new(ErrorCode::Internal, panic.to_string()))??);
    }
    Ok(lists)
}

/// Returns the ids of those of these videos that get no tile, because an equal file has one.
pub(super) async fn without_own_tile<'a>(
    gateway: &Gateway,
    call: &Call,
    videos: impl IntoIterator<Item = &'a v1::Video>,
    coverage: Coverage,
) -> Result<HashSet<String>, Failure> {
    let ids = videos.into_iter().filter_map(|video| video.id.parse().ok()).collect();
    let left_out = gateway.library().without_own_tile(&call.caller, ids, coverage).await?;
    Ok(left_out.iter().map(ToString::to_string).collect())
}
