//! Reads lists for pages.

use vs_core::error::Failure;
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
