//! How a node with `node.ephemeral` leaves. The leader removes one that has died.

use std::time::Duration;

use vs_core::{error::Failure, id::NodeId};
use vsd_base::{boxed, config::Config};
use vsd_core_state::meta::Command;
use vsd_meta::{Meta, service::admission::ephemeral_removed};

const LEAVE_TIMEOUT: Duration = Duration::from_secs(3);

fn is_ephemeral(meta: &Meta, node: NodeId) -> bool {
    meta.local().view().node(node).ok().flatten().is_some_and(|record| record.is_ephemeral)
}

/// Removes this node from the cluster, if it is ephemeral.
#[boxed]
pub async fn leave(meta: &Meta) {
    if !is_ephemeral(meta, meta.node()) {
        return;
    }

    let remove = Command::NodeRemove { node: meta.node(), layout: None, lost: false, job: None };
    let answer = tokio::time::timeout(LEAVE_TIMEOUT, meta.propose(remove)).await;
    if !matches!(answer, Ok(Ok(_))) {
        tracing::warn!("cannot leave the cluster now; its leader will remove this node");
    }
}

/// An ephemeral node that was removed has to end, so that its supervisor starts a new one.
pub fn check_not_removed(meta: &Meta) -> Result<(), Failure> {
    if meta.removal().is_some() && is_ephemeral(meta, meta.node()) {
        return Err(ephemeral_removed());
    }
    Ok(())
}

/// A join without the key registers a node for good.
pub fn warn_if_permanent(config: &Config, meta: &Meta) {
    if config.node.ephemeral && !is_ephemeral(meta, meta.node()) {
        tracing::warn!(
            "node.ephemeral has no effect, since this node joined as a permanent member"
        );
    }
}
