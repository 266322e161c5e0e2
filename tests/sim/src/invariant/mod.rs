//! Invariants, one file each. Those of a single log entry are checked when it is committed, the
//! others at intervals and at the end.

use std::{sync::Arc, time::Duration};

use vsd_core_state::meta::{Command, CommandEntry, StreamCommand, table::Response};

use crate::{replica::Replica, world::World};

pub mod avl1;
pub mod avl2;
pub mod con1;
pub mod con2;
pub mod con3;
pub mod dsk1;
pub mod dsk2;
pub mod dur1;
pub mod dur2;
pub mod end;
pub mod evt1;
pub mod id1;
pub mod int1;
pub mod jrn;
pub mod live1;
pub mod mig1;
pub mod mig2;
pub mod place1;
pub mod plan1;
pub mod play1;
pub mod read1;
mod replicas;
pub mod show1;
pub mod sweep1;
pub mod sweep2;
pub mod tier1;
pub mod time1;

pub use self::replicas::Replicas;
pub(crate) use self::replicas::{groups, misplaced_rows};

/// How often invariants without an event are checked.
const INTERVAL: Duration = Duration::from_secs(5);

/// A violated invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub id: &'static str,
    pub what: String,
    pub at: Duration,
}

/// Whether a check of this entry needs the state before it.
pub(crate) fn matters(command: &Command) -> bool {
    !matches!(
        command,
        Command::ClientOpen { .. } | Command::ClientClose { .. } | Command::Housekeep { .. }
    )
}

/// An entry was committed.
pub(crate) fn committed(
    world: &Arc<World>,
    after: &Replica,
    entry: &CommandEntry,
    response: &Response,
) {
    if response.clone().into_result().is_err() {
        return;
    }

    plan1::accepted(world, &entry.command);
    match &entry.command {
        Command::PartPut { asset, version, ballot: _, part } => {
            dur1::part_named(world, after, *asset, *version, part);
            place1::part_named(world, after, *asset, *version, part);
        }
        Command::AssetPlaced { asset, .. } => {
            dur2::placed(world, after, *asset);
            plan1::placed(world, after, *asset);
        }
        Command::Stream { video, command } if let StreamCommand::Append(slice) = &**command => {
            live1::slice_committed(world, after, *video, slice);
        }
        Command::VideoPurge { .. } => show1::check(world, after),
        Command::NodeJoin { key, .. } => {
            if let Response::Node { node, .. } = response {
                id1::joined(world, *key, *node);
            }
        }
        Command::VersionCommit { asset, .. } => {
            mig1::version_committed(world, after, *asset);
            tier1::version_committed(world, after, *asset);
        }
        _ => {}
    }
}

/// Checks at intervals.
pub(crate) fn keep_checking(world: &Arc<World>) {
    let again = Arc::clone(world);
    world.kernel.after(INTERVAL, move || {
        check_now(&again);
        again.retire_removed();
        keep_checking(&again);
    });
}

pub(crate) fn check_now(world: &Arc<World>) {
    let truth = world.log.truth();
    let copies = Replicas::of(world);
    dur1::check(world, &truth, &copies);
    show1::check(world, &truth);
    place1::check(world, &truth, &copies);
    con1::check(world, &truth);
    con3::check(world, &truth);
}
