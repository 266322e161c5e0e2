//! A node that lost its log, or was removed, comes back with its chunks.
//!
//! It gets a new id, because it has forgotten its votes. The new id takes the directories and the
//! slots of the old one, so no chunk has to move.

use uuid::Uuid;
use vs_core::{id::NodeId, layout::DesiredState};

use super::{
    context::{ApplyContext, ApplyResult, reject},
    nodes::check_node,
};
use crate::meta::table::{
    dirs::{DirRecord, Dirs},
    layouts,
    nodes::{self, NodeRecord, NodeSpec},
    rejection::Reason,
    response::Response,
};

impl ApplyContext<'_, '_> {
    pub(crate) fn node_rejoin(
        &mut self,
        key: Uuid,
        spec: &NodeSpec,
        previous: NodeId,
    ) -> ApplyResult {
        check_node(spec)?;
        let Some(old) = self.view().node(previous)? else {
            return reject(Reason::NoNode { node: previous });
        };

        // An id is replaced only once. The same key means that this command is a retry.
        match nodes::all(self.txn)?.into_iter().find(|node| node.previous_ids.contains(&previous)) {
            Some(node) if node.key == Some(key) => {
                return Ok(Response::Node { node: node.id, dirs: vec![] });
            }
            Some(node) => return reject(Reason::NodeReplaced { node: previous, by: node.id }),
            None => {}
        }

        let node = NodeRecord {
            zone_override: old.zone_override,
            weight_milli_override: old.weight_milli_override,
            previous_ids: old.previous_ids.into_iter().chain([previous]).collect(),
            ..self.register(spec, Some(key))?
        };
        self.put_node(&node)?;
        for dir in self.view().dirs_of(previous)? {
            self.txn.put::<Dirs>(&dir.id, &DirRecord { node: node.id, ..dir.clone() });
        }

        // One layout gives the slots to the new id and drops the old one.
        let epoch = layouts::next_epoch(self.txn)?;
        let layout = self
            .view()
            .current_layout()?
            .and_then(|layout| layout.with_successor(epoch, previous, node.id));
        self.node_remove(previous, layout.as_ref(), true, None)?;

        // A drain or removal that was under way continues under the new id.
        if !old.removed && old.desired_state != DesiredState::In {
            self.node_set_desired_state(node.id, old.desired_state)?;
        }
        Ok(Response::Node { node: node.id, dirs: vec![] })
    }
}
