//! Where the history of a library stood when a backup was made, and how that relates to the library now.

use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, id::ClusterId};
use vs_wire::v1;
use vsd_core_state::meta::{
    View,
    merge::{Baseline, Relation},
    table::stamps::{Lineage, Position},
};

use super::names::parse_id;

/// What a client stores of a run, and hands back unread.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Checkpoint {
    pub(super) cluster: ClusterId,
    pub(super) lineage: Lineage,
    /// Another release may show the same videos under other titles.
    pub(super) release: String,
    /// The incarnation, index and wall time of the last log entry, which reveal a disk that was rolled back.
    pub(super) log: (u64, u64, u64),
}

impl Checkpoint {
    /// Returns `None` for an empty text, and for one of another release that this one cannot read.
    pub(super) fn parse(json: &str) -> Option<Self> {
        serde_json::from_str(json).ok()
    }
}

/// Compares the history of a backup with the library's.
pub(super) fn baseline_of(view: &View<'_>, source: &v1::BackupSource) -> Result<Baseline, Failure> {
    let local = view.lineage()?;
    let saved = Checkpoint::parse(&source.checkpoint).map(|checkpoint| checkpoint.lineage);
    let cluster = view.cluster()?;

    // An export, and a backup that has lost its header, name no library.
    let source_id: Option<ClusterId> = match source.cluster_id.as_str() {
        "" => None,
        id => Some(parse_id(id, "cluster")?),
    };
    let notes = view.notes()?;
    let restored_ms = source_id.and_then(|id| notes.access_restored_ms.get(&id).copied());

    let fork = local.as_ref().zip(saved.as_ref()).and_then(|(local, saved)| local.fork_with(saved));
    let relation = match (cluster.filter(|cluster| Some(cluster.id) == source_id), fork) {
        (None, _) => Relation::Unrelated { was_restored: restored_ms.is_some() },
        (Some(_), Some(fork)) => Relation::Forked(fork),
        (Some(cluster), None) if source.is_ahead => {
            let next = u16::try_from(source.incarnation.saturating_add(1)).unwrap_or(u16::MAX);
            Relation::Ahead {
                recovered: Position::new(next.min(cluster.incarnation), 0),
                has_recovered_state: source.incarnation == 0 && !source.is_outdated,
            }
        }
        (Some(_), None) => Relation::Contained,
    };

    let is_merged = restored_ms == Some(source.saved_at_ms);
    Ok(Baseline { relation, local, saved, is_merged })
}
