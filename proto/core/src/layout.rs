//! The layout: a versioned table from which every client computes where chunks are.
//!
//! Invariants:
//! - The slot table is data: every release computes the same locations from it.
//! - Every slot lists distinct nodes of this layout, in a fixed order; member `i` of a stripe is on
//!   the slot's `i`-th node.
//! - A layout with nodes has a node in every slot.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    id::{AssetId, Epoch, NodeId},
    limit::{SLOT_NODES_MAX, SLOTS},
};

/// The state of a node that the operator wants. Liveness never changes a layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DesiredState {
    In,
    Draining,
    Out,
}

/// A node of a layout.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LayoutNode {
    pub id: NodeId,
    /// Failure domain: replicas are spread over zones where possible.
    pub zone: String,
    /// Share of the data in thousandths of the default.
    pub weight_milli: u32,
    #[serde(rename = "wish")]
    pub desired_state: DesiredState,
}

/// One epoch of the layout.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Layout {
    pub epoch: Epoch,
    pub nodes: Vec<LayoutNode>,
    /// For each slot its nodes in order, as positions in `nodes`. All slots list equally many.
    pub(crate) slots: SharedSlots,
}

/// The slot table of a layout. Clones share it, since it has thousands of allocations.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "Vec<Vec<u16>>")]
pub(crate) struct SharedSlots(Arc<[Vec<u16>]>);

impl From<Vec<Vec<u16>>> for SharedSlots {
    fn from(slots: Vec<Vec<u16>>) -> Self {
        Self(slots.into())
    }
}

impl Serialize for SharedSlots {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0[..].serialize(serializer)
    }
}

/// A slot table that breaks the invariants above.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("slot {slot}: {why}")]
pub struct InvalidLayout {
    slot: usize,
    why: &'static str,
}

/// How the chunks of an asset are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Scheme {
    Replicate(u8),
    Erasure { data: u8, parity: u8 },
}

impl Scheme {
    /// For videos that are watched, and until they can be erasure-coded.
    pub const REPLICATED: Self = Self::Replicate(3);
    /// What `erasure` alone means, and the default for videos that are rarely watched.
    pub const ERASURE_CODED: Self = Self::Erasure { data: 3, parity: 2 };
    /// Every erasure scheme, beginning with the default. The setting `redundancy.cold` stores a position in this list.
    pub const ERASURE_SCHEMES: [Self; 4] = [
        Self::ERASURE_CODED,
        Self::Erasure { data: 2, parity: 1 },
        Self::Erasure { data: 2, parity: 2 },
        Self::Erasure { data: 3, parity: 1 },
    ];
    /// The erasure schemes as they are typed, in the same order.
    pub const ERASURE_OPTIONS: [&'static str; 4] =
        ["erasure:3+2", "erasure:2+1", "erasure:2+2", "erasure:3+1"];

    /// Parses `erasure`, or one of [`Self::ERASURE_OPTIONS`].
    #[must_use]
    pub fn parse_erasure(option: &str) -> Option<Self> {
        if option == "erasure" {
            return Some(Self::ERASURE_CODED);
        }
        let position = Self::ERASURE_OPTIONS.iter().position(|known| *known == option)?;
        Some(Self::ERASURE_SCHEMES[position])
    }

    /// The scheme as it is typed: `replicate:3` or `erasure:2+1`.
    #[must_use]
    pub fn to_option(self) -> String {
        match self {
            Self::Replicate(copies) => format!("replicate:{copies}"),
            Self::Erasure { data, parity } => format!("erasure:{data}+{parity}"),
        }
    }

    #[must_use]
    pub fn is_erasure_coded(self) -> bool {
        matches!(self, Self::Erasure { .. })
    }

    /// How many parity chunks a group has.
    #[must_use]
    pub fn parity_count(self) -> usize {
        match self {
            Self::Replicate(_) => 0,
            Self::Erasure { parity, .. } => parity.into(),
        }
    }

    /// How many nodes may be lost, if there is a node for each member of a group.
    #[must_use]
    pub fn losses_tolerated(self) -> usize {
        self.width().saturating_sub(self.data_count())
    }

    /// The warning for a scheme with one parity chunk, and `None` for any other.
    #[must_use]
    pub fn single_parity_warning(self) -> Option<String> {
        let risk = "survives the loss of only 1 node: a second fault during an outage loses videos";
        (self.parity_count() == 1).then(|| format!("{} {risk}", self.to_option()))
    }

    /// On how many nodes a full group must be durable (DUR-1), in a layout with this number of nodes.
    #[must_use]
    pub fn write_quorum(self, layout_nodes: usize) -> usize {
        match self {
            Self::Replicate(_) => self.width().min(layout_nodes) / 2 + 1,
            Self::Erasure { .. } => self.data_count() + 1,
        }
    }

    /// How many members of a group are enough to read or rebuild all.
    #[must_use]
    pub fn data_count(self) -> usize {
        match self {
            Self::Replicate(_) => 1,
            Self::Erasure { data, .. } => data.into(),
        }
    }

    /// On how many distinct nodes a chunk or a stripe is stored.
    #[must_use]
    pub fn width(self) -> usize {
        match self {
            Self::Replicate(copies) => copies.into(),
            Self::Erasure { data, parity } => usize::from(data) + usize::from(parity),
        }
    }
}

impl std::fmt::Display for Scheme {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Replicate(n) => write!(f, "replicate({n})"),
            Self::Erasure { data, parity } => write!(f, "erasure({data}+{parity})"),
        }
    }
}

impl Layout {
    /// Returns the layout for `epoch` in which `successor` takes over all slots of `node`, or `None` if `node` is not listed.
    #[must_use]
    pub fn with_successor(mut self, epoch: Epoch, node: NodeId, successor: NodeId) -> Option<Self> {
        let at = u16::try_from(self.nodes.iter().position(|listed| listed.id == node)?).ok()?;

        // The successor has the highest id and nodes are listed by id, so it goes to the end.
        let listed = self.nodes.remove(at.into());
        let last = u16::try_from(self.nodes.len()).ok()?;
        self.nodes.push(LayoutNode { id: successor, ..listed });

        for position in Arc::make_mut(&mut self.slots.0)
            .iter_mut()
            .flatten()
            .filter(|position| **position >= at)
        {
            *position = if *position == at { last } else { *position - 1 };
        }
        Some(Self { epoch, ..self })
    }

    /// The layout of a cluster of one: every slot on that node.
    #[must_use]
    pub fn single(node: LayoutNode) -> Self {
        Self { epoch: Epoch(1), nodes: vec![node], slots: vec![vec![0]; SLOTS].into() }
    }

    /// Creates a layout from a slot table.
    ///
    /// # Errors
    /// When the table breaks an invariant of this module.
    pub fn new(
        epoch: Epoch,
        nodes: Vec<LayoutNode>,
        slots: Vec<Vec<u16>>,
    ) -> Result<Self, InvalidLayout> {
        let layout = Self { epoch, nodes, slots: slots.into() };
        layout.check()?;
        Ok(layout)
    }

    /// For each slot its nodes in order, as positions in `nodes`.
    #[must_use]
    pub fn slots(&self) -> &[Vec<u16>] {
        &self.slots.0
    }

    /// How many nodes each slot has.
    #[must_use]
    pub fn width(&self) -> usize {
        self.slots().first().map_or(0, Vec::len)
    }

    /// Whether the layout has this node, with or without slots.
    #[must_use]
    pub fn contains(&self, node: NodeId) -> bool {
        self.nodes.iter().any(|listed| listed.id == node)
    }

    /// Checks a layout from an untrusted source.
    ///
    /// # Errors
    /// When it breaks an invariant of this module.
    pub fn check(&self) -> Result<(), InvalidLayout> {
        if self.slots().is_empty() || !self.slots().len().is_power_of_two() {
            return Err(InvalidLayout {
                slot: 0,
                why: "the number of slots is not a power of two",
            });
        }

        for (slot, list) in self.slots().iter().enumerate() {
            if let Some(why) = self.slot_fault(list) {
                return Err(InvalidLayout { slot, why });
            }
        }
        Ok(())
    }

    /// What is wrong with the list of one slot, if anything.
    fn slot_fault(&self, list: &[u16]) -> Option<&'static str> {
        if list.len() > SLOT_NODES_MAX {
            Some("too many nodes")
        } else if list.len() != self.slots()[0].len() {
            Some("node count differs from slot 0")
        } else if list.is_empty() && !self.nodes.is_empty() {
            Some("no node")
        } else if list.iter().any(|&at| usize::from(at) >= self.nodes.len()) {
            Some("unknown node")
        } else if (1..list.len()).any(|i| list[..i].contains(&list[i])) {
            Some("duplicate node")
        } else {
            None
        }
    }

    /// The slot of a key: its leading bits.
    #[must_use]
    pub fn slot(&self, key: &Hash) -> usize {
        let bits = self.slots().len().trailing_zeros();
        // With one slot the shift would be 64, which overflows. The remainder then gives 0.
        usize::try_from(key.leading_u64() >> (64 - bits).min(63)).unwrap_or(0) % self.slots().len()
    }

    /// The first `n` nodes of the key's slot; fewer when the layout has fewer.
    #[must_use]
    pub fn nodes_for(&self, key: &Hash, n: usize) -> Vec<NodeId> {
        self.slot_nodes(key).take(n).collect()
    }

    /// All nodes of the key's slot, in order.
    pub fn slot_nodes(&self, key: &Hash) -> impl Iterator<Item = NodeId> + use<'_> {
        self.slots()[self.slot(key)].iter().map(|&at| self.nodes[usize::from(at)].id)
    }
}

/// The placement key of a stripe: its members share a slot, so they are on distinct nodes.
#[must_use]
pub fn stripe_key(asset: AssetId, track: &str, stripe: u64) -> Hash {
    let mut key = Vec::with_capacity(16 + track.len());
    key.extend_from_slice(&asset.0.to_be_bytes());
    key.extend_from_slice(&stripe.to_be_bytes());
    key.extend_from_slice(track.as_bytes());
    Hash::of(&key)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(id: u64) -> LayoutNode {
        LayoutNode {
            id: NodeId(id),
            zone: "default".to_owned(),
            weight_milli: 1000,
            desired_state: DesiredState::In,
        }
    }

    #[test]
    fn erasure_schemes_are_parsed_as_they_are_written() {
        for scheme in Scheme::ERASURE_SCHEMES {
            assert_eq!(Scheme::parse_erasure(&scheme.to_option()), Some(scheme));
        }
        assert_eq!(Scheme::parse_erasure("erasure"), Some(Scheme::Erasure { data: 3, parity: 2 }));
        assert_eq!(Scheme::parse_erasure("erasure:4+2"), None);
    }

    #[test]
    fn single_node_gets_everything() {
        let layout = Layout::single(node(1));
        assert_eq!(layout.check(), Ok(()));
        for i in 0..100u32 {
            assert_eq!(layout.nodes_for(&Hash::of(&i.to_le_bytes()), 3), [NodeId(1)]);
        }
    }

    #[test]
    fn slots_are_the_leading_bits() {
        let layout = Layout::single(node(1));
        assert_eq!(layout.slot(&Hash([0xff; 32])), SLOTS - 1);
        assert_eq!(layout.slot(&Hash([0; 32])), 0);
        let mut key = [0; 32];
        key[1] = 0x10;
        assert_eq!(layout.slot(&Hash(key)), 1);
    }

    #[test]
    fn invalid_tables_are_rejected() {
        let nodes = || vec![node(1), node(2)];
        for slots in [
            vec![],
            vec![vec![0]; 3],
            vec![vec![0, 0]],
            vec![vec![2]],
            vec![vec![]],
            vec![vec![0; 6]],
        ] {
            assert!(Layout::new(Epoch(2), nodes(), slots.clone()).is_err(), "{slots:?}");
        }
        assert!(Layout::new(Epoch(2), nodes(), vec![vec![1, 0]]).is_ok());
    }
}
