//! The notifiers of a backup, which has their names and kinds but not their addresses.

use std::collections::BTreeMap;

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{RestoreCommand, table::sinks::NotifierKind};
use vsd_meta::Meta;

/// Lists them as missing, so that a warning names them until they are added again.
#[boxed]
pub(crate) async fn restore(
    meta: &Meta,
    call: &Call,
    request: v1::RestoreNotifiersRequest,
) -> Result<v1::RestoreNotifiersResponse, Failure> {
    // A kind of a later release could not be added here anyway.
    let mut kinds = BTreeMap::new();
    for (name, kind) in request.kinds {
        kinds.extend(NotifierKind::from_name(&kind).map(|kind| (name, kind)));
    }

    call.audit("notifiers");
    meta.change(&call.repeatable(), RestoreCommand::MissingNotifiers(kinds), false).await?;
    Ok(v1::RestoreNotifiersResponse {})
}
