//! How many failures a group of chunks survives, by where its members are.

use std::collections::BTreeSet;

/// The most nodes or disks that may fail, whichever they are, with `needed` members of a group left.
/// `holders` has those with an intact copy of each member. `None` if the group cannot be read now.
#[must_use]
pub fn survivable_losses<D: Ord>(holders: &[BTreeSet<D>], needed: usize) -> Option<usize> {
    let spare = holders.len().checked_sub(needed)?;

    // The group is lost with all holders of `spare + 1` members. A group has at most five, so all
    // choices of them are tried. The bits of a number say which are chosen.
    let holders_of = |bits: u32| {
        let chosen = holders.iter().enumerate().filter(|(at, _)| bits & (1 << at) != 0);
        BTreeSet::from_iter(chosen.flat_map(|(_, holders)| holders)).len()
    };
    let choices =
        (0_u32..1 << holders.len()).filter(|bits| bits.count_ones() as usize == spare + 1);
    choices.map(holders_of).min()?.checked_sub(1)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const NODES: u32 = 6;

    proptest! {
        #[test]
        fn any_so_many_nodes_may_fail_and_not_one_more(
            holders in prop::collection::vec(prop::collection::btree_set(0..NODES, 0..4), 1..=5),
            needed in 1..=3_usize,
        ) {
            let is_readable_without = |failed: u32| {
                let is_up = |node: &u32| failed & (1 << node) == 0;
                holders.iter().filter(|nodes| nodes.iter().any(is_up)).count() >= needed
            };
            let survives = |count: &usize| {
                let mut sets = (0_u32..1 << NODES).filter(|set| set.count_ones() as usize == *count);
                sets.all(is_readable_without)
            };

            prop_assert_eq!(survivable_losses(&holders, needed), (0..).take_while(survives).last());
        }
    }
}
