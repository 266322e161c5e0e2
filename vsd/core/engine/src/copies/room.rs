//! How much a mirror of unequal disks still takes.

use std::collections::BTreeMap;

use super::dirs::{Copies, DirView, DiskId, fallback_dirs};

/// Returns the bytes that fit twice, given the room of each disk. A single disk takes one copy.
#[must_use]
pub fn mirrored_bytes(rooms: &[u64]) -> u64 {
    let total: u64 = rooms.iter().sum();
    let largest = rooms.iter().copied().max().unwrap_or(0);
    if rooms.len() == 1 { total } else { (total / 2).min(total - largest) }
}

/// Returns the directory with the most room of each disk that keeps copies or is a fallback.
/// Directories of one disk mostly share their room.
fn roomiest_dirs(views: &[DirView], fallbacks: &[usize]) -> Vec<usize> {
    let mut by_disk = BTreeMap::<DiskId, usize>::new();
    for (dir, view) in views.iter().enumerate() {
        if !view.keeps_copies() && !fallbacks.contains(&dir) {
            continue;
        }
        let best = by_disk.entry(view.disk).or_insert(dir);
        if view.room_bytes > views[*best].room_bytes {
            *best = dir;
        }
    }
    by_disk.into_values().collect()
}

/// Returns the room of each disk that a mirror writes to.
#[must_use]
pub fn rooms_of_disks(views: &[DirView]) -> Vec<u64> {
    let fallbacks = fallback_dirs(views, Copies::Two);
    roomiest_dirs(views, &fallbacks).into_iter().map(|dir| views[dir].room_bytes).collect()
}

/// Finds a directory with more room than all other disks together, which a mirror could not fill.
/// Returns it with the bytes that have to move there.
pub(super) fn find_imbalance(views: &[DirView]) -> Option<(usize, u64)> {
    let mut dirs = roomiest_dirs(views, &[]);
    dirs.sort_by_key(|dir| views[*dir].room_bytes);
    let emptiest = dirs.pop().filter(|dir| views[*dir].takes_copies())?;

    let others: u64 = dirs.iter().map(|dir| views[*dir].room_bytes).sum();
    let excess = views[emptiest].room_bytes.checked_sub(others)?;
    (dirs.len() >= 2).then_some((emptiest, excess / 2))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_largest_disk_counts_only_as_far_as_the_others_match_it() {
        let rooms = [&[4, 4, 8][..], &[2, 4, 8, 12], &[4, 4, 4], &[1, 9], &[0, 9], &[9], &[]];
        assert_eq!(rooms.map(mirrored_bytes), [8, 13, 6, 1, 0, 9, 0]);
    }
}
