//! Decides where one stored chunk belongs.

use super::dirs::{Copies, DirView, Holders};

/// What holds for all chunks of the asset that is being reconciled.
#[derive(Clone, Debug)]
pub(super) struct AssetGoal {
    pub(super) copies: Copies,
    /// The directories that may get or keep its copies, the preferred one first. A draining one is
    /// listed only as a fallback.
    pub(super) order: Vec<usize>,
    /// The directories that have refused a copy. They get no more, but keep their intact ones.
    pub(super) refusing: Vec<usize>,
    /// A directory that is to get all of it, at the expense of the others.
    pub(super) destination: Option<usize>,
    /// Whether a mirror gets its missing copies now.
    pub(super) rebuilds: bool,
    /// Whether draining directories keep their copies for now.
    pub(super) spares_draining: bool,
}

/// The changes for one chunk, in the order in which they are made.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ChunkPlan {
    pub(super) write: Vec<usize>,
    /// The directories whose copies have to be read before any is deleted.
    pub(super) keep: Vec<usize>,
    pub(super) delete: Vec<usize>,
}

impl ChunkPlan {
    pub(super) fn new(holders: &Holders, views: &[DirView], goal: &AssetGoal) -> Self {
        // A damaged copy may be the last one, and may become readable again.
        if holders.intact.is_empty() {
            return Self::default();
        }

        let keep = choose_keepers(holders, views, goal);
        let is_complete = keep.len() == goal.copies.count();
        let drops_surplus = goal.copies != Copies::Unset || goal.destination.is_some();

        let mut delete: Vec<_> =
            holders.all().filter(|dir| is_complete && !keep.contains(dir)).collect();
        delete
            .retain(|dir| views[*dir].is_reliable() && (drops_surplus || views[*dir].is_draining));

        delete.retain(|dir| !(goal.spares_draining && views[*dir].is_draining));

        let mut write = goal.order.clone();
        write.retain(|dir| {
            keep.contains(dir) || (holders.damaged.contains(dir) && !delete.contains(dir))
        });
        write.retain(|dir| !holders.intact.contains(dir) && !goal.refusing.contains(dir));
        Self { write, keep, delete }
    }
}

/// Chooses directories on different disks. Copies stay where they are, unless the asset moves.
fn choose_keepers(holders: &Holders, views: &[DirView], goal: &AssetGoal) -> Vec<usize> {
    let holds = |dir: usize| holders.all().any(|holder| holder == dir);
    let may_add = goal.rebuilds || holders.all().any(|dir| views[dir].is_draining);

    let mut candidates = goal.order.clone();
    candidates.retain(|dir| {
        holds(*dir) || (views[*dir].is_healthy() && (may_add || goal.destination == Some(*dir)))
    });
    candidates.retain(|dir| holders.intact.contains(dir) || !goal.refusing.contains(dir));
    candidates.sort_by_key(|dir| {
        let is_destination = goal.destination == Some(*dir);
        (views[*dir].is_draining, !is_destination, !holders.intact.contains(dir), !holds(*dir))
    });

    let mut keepers: Vec<usize> = Vec::new();
    for dir in candidates {
        let is_on_other_disk = keepers.iter().all(|kept| views[*kept].disk != views[dir].disk);
        if is_on_other_disk && keepers.len() < goal.copies.count() {
            keepers.push(dir);
        }
    }
    keepers
}
