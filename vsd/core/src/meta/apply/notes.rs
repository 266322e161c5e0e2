//! Notes from operators: nodes that are hidden from lists, the last backup, and snapshots.

use vs_core::id::NodeId;

use super::context::{ApplyContext, ApplyResult, reject};
use crate::meta::table::{
    notes::{Notes, OperatorNotes},
    rejection::Reason,
    response::Response,
};

impl ApplyContext<'_, '_> {
    pub(crate) fn node_hide(&mut self, node: NodeId) -> ApplyResult {
        let Some(record) = self.view().node(node)? else { return reject(Reason::NoNode { node }) };
        if !record.removed {
            return reject(Reason::NodeNotRemoved { node });
        }

        let mut notes = self.view().notes()?;
        notes.hidden_nodes.insert(node);
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(crate) fn backup_done(&mut self) -> ApplyResult {
        let notes = OperatorNotes { backup_ms: Some(self.wall_ms), ..self.view().notes()? };
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(super) fn backup_listed(&mut self, listed_ms: u64) -> ApplyResult {
        let notes = OperatorNotes { backup_listed_ms: Some(listed_ms), ..self.view().notes()? };
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(crate) fn snapshot_saved(&mut self, shrunk_ms: u64) -> ApplyResult {
        let mut notes = self.view().notes()?;
        // If another original has shrunk meanwhile, the snapshot is out of date already.
        notes.shrunk_ms.take_if(|last| *last == shrunk_ms);
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }
}
