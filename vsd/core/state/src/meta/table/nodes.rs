//! Registered nodes. Whether a node is up is not part of the replicated state.

use std::{collections::BTreeSet, fmt, str::FromStr};

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{id::NodeId, layout::DesiredState, limit::DEFAULT_WEIGHT_MILLI};

use super::upgrade::FIRST_VERSION;
use crate::meta::{
    kv::{KvStore, TableError},
    table_def::{TableDef, load, page},
    view::{Read, View},
};
use vs_core::version::COMMAND_VERSION;

/// Most nodes registered at a time.
pub const NODES_MAX: usize = 1_000;
/// How many removed ephemeral nodes keep their records. An autoscaler would otherwise grow the table without bound.
pub const GONE_NODES_KEPT: usize = 100;

/// Longest address, zone or version of a node, in characters.
pub const NODE_TEXT_CHARS_MAX: usize = 255;

/// What a node does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    Metadata,
    Storage,
    Uploader,
    Gateway,
    Worker,
    Live,
}

impl Role {
    pub const ALL: [Self; 6] =
        [Self::Metadata, Self::Storage, Self::Uploader, Self::Gateway, Self::Worker, Self::Live];
    /// The roles that are stored in the log. The others are announced in heartbeats, because no
    /// rule depends on them and earlier builds cannot decode them.
    pub const REGISTERED: [Self; 3] = [Self::Metadata, Self::Storage, Self::Uploader];
    /// The roles that an ephemeral node cannot have.
    pub const WITH_DATA: [Self; 3] = [Self::Metadata, Self::Storage, Self::Uploader];

    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Metadata => "metadata",
            Self::Storage => "storage",
            Self::Uploader => "uploader",
            Self::Gateway => "gateway",
            Self::Worker => "worker",
            Self::Live => "live",
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl FromStr for Role {
    type Err = ();

    fn from_str(s: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|role| role.as_str() == s).ok_or(())
    }
}

/// What a node reports about itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeSpec {
    /// The address at which other nodes reach it.
    pub addr: String,
    /// Failure domain.
    pub zone: String,
    pub roles: BTreeSet<Role>,
    /// The node's release and command version, as in `0.1.0+commands.4`. They share a field because
    /// older builds store it unchanged, and would drop a new one.
    pub version: String,
}

const COMMANDS_SEPARATOR: &str = "+commands.";

impl NodeSpec {
    /// The `version` of this build.
    #[must_use]
    pub fn own_version() -> String {
        format!("{}{COMMANDS_SEPARATOR}{COMMAND_VERSION}", env!("CARGO_PKG_VERSION"))
    }

    pub(crate) fn keeps_data(&self) -> bool {
        Role::WITH_DATA.iter().any(|role| self.roles.contains(role))
    }

    /// The release that the node runs.
    #[must_use]
    pub fn release(&self) -> &str {
        self.version.split_once(COMMANDS_SEPARATOR).map_or(&self.version, |(release, _)| release)
    }

    /// The newest commands that the node applies.
    #[must_use]
    pub fn command_version(&self) -> u32 {
        let announced =
            self.version.split_once(COMMANDS_SEPARATOR).and_then(|(_, number)| number.parse().ok());
        announced.unwrap_or(FIRST_VERSION)
    }
}

/// A node that is registered, or was.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRecord {
    pub id: NodeId,
    pub spec: NodeSpec,
    /// Wall time of the registration, for display.
    pub joined_ms: u64,
    /// Drawn by the node before it joined; none for the first node of a cluster.
    #[serde(default)]
    pub key: Option<Uuid>,
    /// Set by an operator.
    #[serde(default)]
    #[serde(rename = "zone_chosen")]
    pub zone_override: Option<String>,
    #[serde(default)]
    #[serde(rename = "weight_milli_chosen")]
    pub weight_milli_override: Option<u32>,
    /// The incarnation of the cluster that it joined, or was readmitted to.
    #[serde(default)]
    pub incarnation: u64,
    /// Drawn by the node when it was readmitted.
    #[serde(default)]
    #[serde(rename = "returned")]
    pub readmit_key: Option<Uuid>,
    /// Set by an operator: `Draining` moves its chunks away, `Out` then removes it.
    #[serde(default = "default_desired_state")]
    #[serde(rename = "wish")]
    pub desired_state: DesiredState,
    /// The record of a removed node stays, so that it differs from a node that never existed.
    #[serde(default)]
    pub removed: bool,
    /// Removed while it may have held needed chunks.
    #[serde(default)]
    pub lost: bool,
    /// The ids that the node had before it rejoined. It still has their chunks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub previous_ids: Vec<NodeId>,
    /// Whether the node keeps no data, and is removed as soon as it is gone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_ephemeral: bool,
}

fn default_desired_state() -> DesiredState {
    DesiredState::In
}

impl NodeRecord {
    #[must_use]
    pub fn new(id: NodeId, spec: NodeSpec, joined_ms: u64, key: Option<Uuid>) -> Self {
        Self {
            id,
            spec,
            joined_ms,
            key,
            zone_override: None,
            weight_milli_override: None,
            incarnation: 0,
            readmit_key: None,
            desired_state: DesiredState::In,
            removed: false,
            lost: false,
            previous_ids: Vec::new(),
            is_ephemeral: false,
        }
    }

    /// Returns the node's failure domain: the operator's override, or else the zone that the node reports.
    #[must_use]
    pub fn zone(&self) -> &str {
        self.zone_override.as_deref().unwrap_or(&self.spec.zone)
    }

    /// Returns the node's placement weight, in thousandths.
    #[must_use]
    pub fn weight_milli(&self) -> u32 {
        self.weight_milli_override.unwrap_or(DEFAULT_WEIGHT_MILLI)
    }

    /// Whether the node has this role and was not removed.
    #[must_use]
    pub fn has_role(&self, role: Role) -> bool {
        !self.removed && self.spec.roles.contains(&role)
    }
}

#[derive(Debug)]
pub struct Nodes;

impl TableDef for Nodes {
    const TAG: u8 = 0x42;
    type Id = NodeId;
    type Value = NodeRecord;
}

/// All nodes, including removed ones.
pub(crate) fn all(tables: &dyn KvStore) -> Result<Vec<NodeRecord>, TableError> {
    let all = page::<Nodes>(tables, &[Nodes::TAG], None, usize::MAX)?;
    Ok(all.into_iter().map(|(_, node)| node).collect())
}

impl View<'_> {
    pub fn node(&self, id: NodeId) -> Read<Option<NodeRecord>> {
        load::<Nodes>(self.tables, &id)
    }

    /// The ids under which layouts may name a node: those from before it rejoined, and its own.
    pub fn ids_of(&self, node: NodeId) -> Read<Vec<NodeId>> {
        Ok(self.node(node)?.into_iter().flat_map(|node| node.previous_ids).chain([node]).collect())
    }

    /// Nodes in the order of their ids, including removed ones.
    pub fn nodes(&self, after: Option<NodeId>, limit: u32) -> Read<Vec<NodeRecord>> {
        self.list::<Nodes>(after, limit)
    }

    /// All nodes, including removed ones. This is not paged, and may be longer than a page.
    pub fn all_nodes(&self) -> Read<Vec<NodeRecord>> {
        all(self.tables)
    }

    /// Whether a node was removed, even if its record has been deleted since.
    pub fn is_node_removed(&self, id: NodeId) -> Read<bool> {
        Ok(match self.node(id)? {
            Some(record) => record.removed,
            None => Some(id) <= self.notes()?.forgotten_node,
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    fn node(id: u64, text: &str) -> (NodeId, NodeRecord) {
        let text = || text.to_owned();
        let spec = NodeSpec {
            addr: text(),
            zone: text(),
            roles: Role::REGISTERED.into(),
            version: text(),
        };
        let record = NodeRecord {
            zone_override: Some(text()),
            weight_milli_override: u32::try_from(id).ok(),
            desired_state: if id.is_multiple_of(3) {
                DesiredState::Draining
            } else {
                DesiredState::Out
            },
            removed: id.is_multiple_of(2),
            lost: id.is_multiple_of(4),
            ..NodeRecord::new(NodeId(id), spec, id, Some(Uuid::from_u128(id.into())))
        };
        (NodeId(id), record)
    }

    proptest! {
        #[test]
        fn nodes_round_trip(a: (u64, String), b: (u64, String)) {
            round_trip::<Nodes>(node(a.0, &a.1), node(b.0, &b.1));
        }
    }

    #[test]
    fn roles_read_back() {
        assert!(Role::ALL.into_iter().all(|role| role.as_str().parse() == Ok(role)));
    }
}
