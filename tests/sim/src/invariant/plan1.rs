//! PLAN-1: an executor changes nothing after its successor started, so the terms of accepted
//! commands never decrease. PLAN-2: an asset does not move while a version is pending.

use vs_core::id::AssetId;
use vsd_core_state::meta::{Command, table::LeaderTerm};

use super::replicas::with_view;
use crate::{replica::Replica, world::World};

/// The term of the leader that proposes this.
fn term_of(command: &Command) -> Option<LeaderTerm> {
    match command {
        Command::Tick { term, .. }
        | Command::AssetPlaced { term, .. }
        | Command::AssetDamaged { term, .. }
        | Command::VersionBegin { term, .. }
        | Command::VersionCommit { term, .. }
        | Command::VersionAbort { term, .. }
        | Command::JobPut { term, .. } => Some(*term),
        _ => None,
    }
}

pub(crate) fn accepted(world: &World, command: &Command) {
    let Some(term) = term_of(command) else { return };
    let highest = world.oracle.worked_in(term);
    // a late tick is answered, but changes nothing
    if highest > term && !matches!(command, Command::Tick { .. }) {
        world.violated("PLAN-1", format!("{command:?} was accepted after {highest} started"));
    }
}

pub(crate) fn placed(world: &World, after: &Replica, asset: AssetId) {
    let pending =
        with_view(after, |view| view.asset(asset).ok().flatten().and_then(|asset| asset.pending));
    if let Some(pending) = pending {
        world.violated(
            "PLAN-2",
            format!("{asset} was placed while {} of it is pending", pending.version),
        );
    }
}
