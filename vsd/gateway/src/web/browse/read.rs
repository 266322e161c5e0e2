//! Reads lists for pages.

use std::sync::Arc;

use tokio_util::task::AbortOnDropHandle;
use vs_client::span::Span;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, Consistency};
use vsd_base::call::Call;

use crate::state::Gateway;

/// A part of a list, by this node's state, so that pages also work without a quorum.
pub(super) async fn read_list(
    gateway: &Gateway,
    call: &Call,
    mut request: v1::BrowseRequest,
) -> Result<v1::BrowseResponse, Failure> {
    request.set_consistency(Consistency::Stale);
    request.group_batches = true;
    gateway.library().browse(&call.caller, request).await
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
