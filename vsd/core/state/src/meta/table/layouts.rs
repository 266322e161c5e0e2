//! Layouts of all epochs that are still needed, and how many assets each epoch places.

use std::{collections::VecDeque, sync::Mutex};

use vs_core::{
    codec,
    id::{Epoch, NodeId},
    layout::{DesiredState, Layout},
    sync::lock,
};

use super::counters::{self, Counter};
use crate::meta::{
    kv::{KvStore, TableError, Txn},
    table_def::{TableDef, key, page, range},
    view::{Read, View},
};

/// Most epochs removed in one step.
const PRUNED_MAX: usize = 64;
/// How many layouts [`load_layout`] remembers.
const DECODED_MAX: usize = 4;

pub(crate) struct Layouts;

impl TableDef for Layouts {
    const TAG: u8 = 0x40;
    type Id = Epoch;
    type Value = Layout;
}

/// How many open and live assets and pending versions an epoch places. Its layout is removed when
/// neither it nor an older epoch places any.
pub(crate) struct EpochRefCounts;

impl TableDef for EpochRefCounts {
    const TAG: u8 = 0x41;
    type Id = Epoch;
    type Value = u64;
}

/// Counts one more asset or pending version that the epoch places.
pub(crate) fn add_epoch_ref(txn: &mut Txn<'_>, epoch: Epoch) -> Result<(), TableError> {
    let uses = txn.load::<EpochRefCounts>(&epoch)?.unwrap_or(0);
    txn.put::<EpochRefCounts>(&epoch, &uses.saturating_add(1));
    Ok(())
}

/// Counts one fewer. The layout stays until [`prune_unused`] removes it.
pub(crate) fn drop_epoch_ref(txn: &mut Txn<'_>, epoch: Epoch) -> Result<(), TableError> {
    let uses = txn.load::<EpochRefCounts>(&epoch)?.unwrap_or(0);
    txn.put::<EpochRefCounts>(&epoch, &uses.saturating_sub(1));
    Ok(())
}

/// The epoch after the current one.
pub(crate) fn next_epoch(tables: &dyn KvStore) -> Result<Epoch, TableError> {
    counters::peek_next(tables, Counter::Epoch).map(Epoch)
}

/// Makes a layout the current one: its epoch is the next one.
pub(crate) fn set_current(txn: &mut Txn<'_>, layout: &Layout) -> Result<(), TableError> {
    counters::allocate(txn, Counter::Epoch)?;
    txn.put::<Layouts>(&layout.epoch, layout);
    Ok(())
}

/// The epochs that place assets or pending versions, oldest first, and how many. Chunks may also
/// lie where a later epoch than the oldest places them.
pub(crate) fn epochs_in_use(tables: &dyn KvStore) -> Result<Vec<(Epoch, u64)>, TableError> {
    let uses = page::<EpochRefCounts>(tables, &[EpochRefCounts::TAG], None, usize::MAX)?;
    Ok(uses.into_iter().filter(|(_, uses)| *uses > 0).collect())
}

/// The layouts by which nodes may hold needed chunks: all since the oldest epoch in use, because
/// nodes of a newer one can be handoff nodes.
pub fn layouts_in_use(tables: &dyn KvStore) -> Result<Vec<Layout>, TableError> {
    let oldest = epochs_in_use(tables)?.first().map(|(epoch, _)| *epoch);
    oldest.map_or(Ok(Vec::new()), |oldest| layouts_from(tables, oldest))
}

/// The layouts of an epoch and of all newer ones.
pub(crate) fn layouts_from(tables: &dyn KvStore, epoch: Epoch) -> Result<Vec<Layout>, TableError> {
    let before = Epoch(epoch.0.saturating_sub(1));
    let kept = page::<Layouts>(tables, &[Layouts::TAG], Some(&before), usize::MAX)?;
    Ok(kept.into_iter().map(|(_, layout)| layout).collect())
}

/// Whether a node may get chunks by this layout: it has slots, or can be a handoff node.
pub fn may_hold_chunks(layout: &Layout, node: NodeId) -> bool {
    let Some(at) = layout.nodes.iter().position(|listed| listed.id == node) else { return false };
    let has_node = |slot: &Vec<u16>| slot.iter().any(|&node| usize::from(node) == at);
    layout.nodes[at].desired_state == DesiredState::In || layout.slots().iter().any(has_node)
}

/// The epoch of the first layout by which a node with these ids may get chunks.
pub(crate) fn first_placing_on(layouts: &[Layout], ids: &[NodeId]) -> Option<Epoch> {
    layouts
        .iter()
        .find(|layout| ids.iter().any(|id| may_hold_chunks(layout, *id)))
        .map(|layout| layout.epoch)
}

/// Removes the layouts of up to [`PRUNED_MAX`] epochs, oldest first, that are neither current nor
/// needed by an asset.
pub(crate) fn prune_unused(txn: &mut Txn<'_>) -> Result<(), TableError> {
    let oldest = epochs_in_use(txn)?.first().map(|(epoch, _)| *epoch);
    let needed = oldest.or(current_epoch(txn)?).unwrap_or_default();
    for (epoch, _) in range::<Layouts>(txn, &[Layouts::TAG], &key::<Layouts>(&needed), PRUNED_MAX)?
    {
        txn.delete::<Layouts>(&epoch);
        txn.delete::<EpochRefCounts>(&epoch);
    }
    Ok(())
}

/// The newest epoch; none before the bootstrap.
pub(crate) fn current_epoch(tables: &dyn KvStore) -> Result<Option<Epoch>, TableError> {
    let newest = Epoch(next_epoch(tables)?.0.saturating_sub(1));
    Ok((newest > Epoch(0)).then_some(newest))
}

/// Loads a layout, and decodes it only if these very bytes were not decoded lately.
///
/// Decoding takes a millisecond, and the command that places one asset needs two layouts. The state machine cannot cache
/// them by epoch, since it also reads transactions that are never committed.
fn load_layout(tables: &dyn KvStore, epoch: Epoch) -> Result<Option<Layout>, TableError> {
    static DECODED: Mutex<VecDeque<(Vec<u8>, Layout)>> = Mutex::new(VecDeque::new());

    let Some(bytes) = tables.get(&key::<Layouts>(&epoch))? else { return Ok(None) };
    if let Some((_, layout)) = lock(&DECODED).iter().find(|(known, _)| *known == bytes) {
        return Ok(Some(layout.clone()));
    }

    let layout: Layout = codec::decode(&bytes)
        .map_err(|why| TableError::Damaged { key: format!("layout {}", epoch.0), why })?;
    let mut decoded = lock(&DECODED);
    decoded.push_front((bytes, layout.clone()));
    decoded.truncate(DECODED_MAX);
    Ok(Some(layout))
}

impl View<'_> {
    /// The current epoch; none before the bootstrap.
    pub fn current_epoch(&self) -> Read<Option<Epoch>> {
        current_epoch(self.tables)
    }

    pub fn layout(&self, epoch: Epoch) -> Read<Option<Layout>> {
        load_layout(self.tables, epoch)
    }

    /// The epochs that assets are placed by or pending versions are written by, oldest first, and
    /// how many each.
    pub fn epochs_in_use(&self) -> Read<Vec<(Epoch, u64)>> {
        epochs_in_use(self.tables)
    }

    /// The oldest epoch by which the node may hold or receive chunks, among those in use and the
    /// current one.
    pub fn first_epoch_placing_on(&self, node: NodeId) -> Read<Option<Epoch>> {
        let mut layouts = layouts_in_use(self.tables)?;
        layouts.extend(self.current_layout()?);
        Ok(first_placing_on(&layouts, &self.ids_of(node)?))
    }

    /// The layout of the current epoch. `None` before the bootstrap.
    pub fn current_layout(&self) -> Read<Option<Layout>> {
        self.current_epoch()?.map_or(Ok(None), |epoch| self.layout(epoch))
    }

    /// The layouts from `since` to the current one, oldest first.
    pub fn layouts_since(&self, since: Epoch, limit: u32) -> Read<Vec<Layout>> {
        self.list::<Layouts>(Some(Epoch(since.0.saturating_sub(1))), limit)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use vs_core::layout::LayoutNode;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    fn layout(epoch: u64, zone: String, weight_milli: u32) -> (Epoch, Layout) {
        let node =
            LayoutNode { id: NodeId(1), zone, weight_milli, desired_state: DesiredState::In };
        (Epoch(epoch), Layout::new(Epoch(epoch), vec![node], vec![vec![0]; 4]).expect("valid"))
    }

    proptest! {
        #[test]
        fn layouts_round_trip(a: (u64, String, u32), b: (u64, String, u32)) {
            round_trip::<Layouts>(layout(a.0, a.1, a.2), layout(b.0, b.1, b.2));
        }

        #[test]
        fn uses_round_trip(a: (u64, u64), b: (u64, u64)) {
            round_trip::<EpochRefCounts>((Epoch(a.0), a.1), (Epoch(b.0), b.1));
        }
    }
}
