//! A drain or a removal that leaves videos on a single node needs the caller's consent, whichever
//! client asks for it.

use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    layout::DesiredState,
    state::NodeState,
};
use vsd_core_state::meta::{Command, View, table::Role};

use crate::service::AdminService;

impl AdminService {
    /// Whether videos that are on several nodes would be on one, once `leaving` is empty.
    pub(crate) async fn leaves_single_copy(&self, leaving: NodeId) -> Result<bool, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();

        let stores = view.node(leaving)?.is_some_and(|record| record.has_role(Role::Storage));

        // A node that is down may never return.
        let mut remaining = self.nodes_remaining_without(&view, leaving)?;
        remaining.retain(|node| node.status() != NodeState::Down);
        Ok(stores && remaining.len() <= 1 && self.has_redundant_videos(&view)?)
    }

    /// Takes a drain or a removal back if it leaves a single copy after all. Another request may have
    /// passed the same check at the same time, for another node.
    pub(super) async fn undo_if_single_copy(
        &self,
        node: NodeId,
        before: DesiredState,
    ) -> Result<(), Failure> {
        if !self.leaves_single_copy(node).await? {
            return Ok(());
        }
        let undo = Command::NodeSetDesiredState { node, desired_state: before };
        self.meta.change_as_node(undo).await?;
        Err(single_copy_not_accepted(node))
    }

    fn has_redundant_videos(&self, view: &View<'_>) -> Result<bool, Failure> {
        for asset in view.assets_in_use() {
            let asset = asset?;
            let nodes = self.meta.layouts().width(view, asset.placement_epoch)?;
            if asset.tier().is_none() && asset.scheme.width().min(nodes) > 1 {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// The refusal of a drain or a removal without that consent.
pub(crate) fn single_copy_not_accepted(node: NodeId) -> Failure {
    Failure::new(
        ErrorCode::NotConfirmed,
        format!("without {node}, videos would be on a single node"),
    )
    .because("the loss of that node would then lose them; nothing was changed")
    .because("over HTTP or gRPC, `accept_single_copy` confirms this")
    .hint(format!(
        "add a node first with `vsctl node add`, or confirm it in `vsctl node drain {node}` or \
             `vsctl node rm {node}`"
    ))
}
