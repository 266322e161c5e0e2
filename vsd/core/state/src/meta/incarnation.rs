//! Starts a new incarnation of the cluster after log entries may have been lost: `vsd recover` or a
//! restored snapshot.
//!
//! The lost entries allocated ids that other nodes, disks and clients may still know. So later ids
//! have the number of the incarnation in their high bits, and an asset id that lost entries may
//! have allocated is [`AssetIdState::Unknown`](super::table::AssetIdState), never dead. This is not
//! a command: it runs while the node is stopped. Indexes of the log continue; sent to other nodes,
//! they also carry the incarnation ([`global_log_index`]).

use vs_core::id::INCARNATION_BIT;

use super::{
    kv::{TableError, Txn},
    replay_rules::Rule,
    table::{
        cluster::{Cluster, EndedIncarnations},
        counters::{self, Counter},
        dirs::{DirRecord, Dirs},
        events::{self, EventKind},
        journal, layouts,
        stamps::{Lineages, Position, Span},
        tiers::{TierRecord, Tiers},
    },
    view::View,
};

/// The counters of ids. That of events is not among them: each new event removes an old one by its
/// number, so a gap would leave old events behind.
const ID_COUNTERS: [Counter; 5] =
    [Counter::Asset, Counter::Node, Counter::Dir, Counter::Epoch, Counter::Job];

/// Begins the next incarnation and returns its number. The current layout becomes its first epoch.
///
/// # Errors
/// When the tables cannot be read, or hold no cluster; the transaction is then not to be used.
pub fn begin_incarnation(txn: &mut Txn<'_>, wall_ms: u64) -> Result<u64, TableError> {
    let cluster = View::new(txn).cluster()?;
    let layout = View::new(txn).current_layout()?;
    let (Some(mut cluster), Some(mut layout)) = (cluster, layout) else {
        return Err(TableError::Read("the state has no cluster".to_owned()));
    };

    // The next asset id is recorded before the counters jump: lost entries may have allocated it
    // and any later one.
    txn.put::<EndedIncarnations>(&cluster.incarnation, &counters::peek_next(txn, Counter::Asset)?);
    cluster.incarnation = cluster.incarnation.saturating_add(1);
    cluster.recovered_ms = View::new(txn).follows(Rule::Recovery)?.then_some(wall_ms);
    txn.put::<Cluster>(&(), &cluster);
    for counter in ID_COUNTERS {
        counters::start_incarnation(txn, counter, cluster.incarnation)?;
    }

    if let Some(mut lineage) = View::new(txn).lineage()? {
        let last = Position::new(cluster.incarnation, 0);
        lineage.ended.push(lineage.current);
        lineage.current = Span { recovered_ms: cluster.recovered_ms, last };
        txn.put::<Lineages>(&(), &lineage);
    }

    // Lost entries may have written objects, and the library that they belong to may still run.
    for tier in View::new(txn).tiers()? {
        let id = tier.id;
        txn.put::<Tiers>(
            &id.0,
            &TierRecord { claim: None, was_recovered: true, trouble: None, ..tier },
        );
    }

    layout.epoch = layouts::next_epoch(txn)?;
    layouts::set_current(txn, &layout)?;

    let now = View::new(txn).cluster_time()?;
    events::push(
        txn,
        0,
        now,
        wall_ms,
        EventKind::IncarnationBegun { incarnation: cluster.incarnation },
    )?;
    if View::new(txn).follows(Rule::Events)? {
        journal::append_recovery(txn, cluster.incarnation, now, wall_ms)?;
    }
    Ok(cluster.incarnation.into())
}

/// Registers a chunk directory that lost entries have added, under the id that its superblocks
/// carry. A directory whose id or key is known is left as it is.
///
/// # Errors
/// When the tables cannot be read.
pub fn adopt_dir(txn: &mut Txn<'_>, dir: &DirRecord) -> Result<(), TableError> {
    let known = View::new(txn).all_dirs()?;
    if known.iter().all(|known| known.id != dir.id && known.key != dir.key) {
        txn.put::<Dirs>(&dir.id, dir);
    }
    Ok(())
}

/// A log index that can be compared across incarnations: every index of a later incarnation is
/// higher.
#[must_use]
pub fn global_log_index(incarnation: u64, index: u64) -> u64 {
    index | (incarnation << INCARNATION_BIT)
}
