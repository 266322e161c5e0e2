//! The cluster's certificate authority, and its progress from plain connections to TLS. The
//! authority's key is not in the state.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{hash::Hash, id::NodeId};

use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// A step from plain connections to TLS. A stage begins when all nodes have reached the one before,
/// so no node is ever shut out. The stage never goes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TlsStage {
    /// Nodes also accept TLS.
    Accepting,
    /// Nodes connect to each other over TLS.
    Dialing,
    /// Nodes refuse plain connections, and callers without a token.
    Required,
}

/// The certificate authority, and how far the cluster has switched to TLS.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecurityRecord {
    /// SHA-256 of the authority's certificate.
    pub authority: Hash,
    pub stage: TlsStage,
    pub goal: TlsStage,
    /// The highest stage that each node has reported.
    pub reached: BTreeMap<NodeId, TlsStage>,
}

pub(crate) struct Security;

impl TableDef for Security {
    const TAG: u8 = 0x60;
    type Id = ();
    type Value = SecurityRecord;
}

impl View<'_> {
    /// The state of TLS. `None` while the cluster has no certificate authority.
    pub fn security(&self) -> Read<Option<SecurityRecord>> {
        load::<Security>(self.tables, &())
    }

    /// The members that have not reached the cluster's current stage of TLS.
    pub fn nodes_behind(&self, security: &SecurityRecord) -> Read<Vec<NodeId>> {
        let members =
            self.all_nodes()?.into_iter().filter(|node| !node.removed).map(|node| node.id);
        Ok(members.filter(|node| security.reached.get(node) < Some(&security.stage)).collect())
    }
}
