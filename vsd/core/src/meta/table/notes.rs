//! What operators have told the cluster. Nothing but reports depends on it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::id::NodeId;

use crate::meta::table_def::TableDef;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperatorNotes {
    /// Removed nodes that lists leave out.
    pub hidden_nodes: BTreeSet<NodeId>,
    /// Wall time of the last complete backup.
    pub backup_ms: Option<u64>,
}

pub(crate) struct Notes;

impl TableDef for Notes {
    const TAG: u8 = 0x54;
    type Id = ();
    type Value = OperatorNotes;
}
