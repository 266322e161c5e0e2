//! How many slots each node gets at each index.

/// A node that can hold slots.
#[derive(Clone, Debug)]
pub(crate) struct EligibleNode {
    /// The node's index among the nodes of the layout.
    pub(crate) node_index: u16,
    pub(crate) weight_milli: u32,
    /// The number of the node's zone.
    pub(crate) zone: usize,
}

/// For each prefix length, how many slots each node gets within the prefix: its share by weight,
/// rounded up or down, but never more than there are slots. `held` has the numbers before: a node
/// that holds one slot more than its rounded-down share keeps it.
pub(crate) fn quotas(nodes: &[EligibleNode], slots: u64, held: &[Vec<u64>]) -> Vec<Vec<u64>> {
    let mut before = vec![0; nodes.len()];
    let mut all = Vec::new();
    for (length, held) in (1..).zip(held) {
        before = prefix_quotas(nodes, slots, length, held, &before);
        all.push(before.clone());
    }
    all
}

/// The quotas within the prefix of this length. `before` has those of the next shorter prefix.
fn prefix_quotas(
    nodes: &[EligibleNode],
    slots: u64,
    length: u64,
    held: &[u64],
    before: &[u64],
) -> Vec<u64> {
    let shares = shares(nodes, slots, length);
    // A longer prefix has at least the slots of a shorter one, also after rounding.
    let mut quotas: Vec<u64> =
        shares.iter().zip(before).map(|(share, &before)| share.whole.max(before)).collect();

    // Nodes that hold a slot more already are rounded up first, then the largest remainders.
    let mut order: Vec<usize> = (0..nodes.len()).collect();
    let keeps = |at: usize| held[at] > shares[at].whole;
    order.sort_by_key(|&at| (!keeps(at), std::cmp::Reverse(shares[at].remainder), at));

    let total = slots * length;
    let mut sum: u64 = quotas.iter().sum();
    // Rounding changes each quota by at most one, unless the quotas of shorter prefixes need more.
    let mut slack = 0;
    while sum < total {
        for &at in &order {
            if sum < total && quotas[at] < slots && quotas[at] <= shares[at].whole + slack {
                quotas[at] += 1;
                sum += 1;
            }
        }
        slack += 1;
    }
    while sum > total {
        for &at in order.iter().rev() {
            if sum > total && quotas[at] > before[at] && quotas[at] + slack > shares[at].whole {
                quotas[at] -= 1;
                sum -= 1;
            }
        }
        slack += 1;
    }
    quotas
}

/// A share of the slots: whole slots, and the remainder of the division. All remainders have the
/// same divisor.
struct Share {
    whole: u64,
    remainder: u64,
}

/// Shares by weight. A node that would get more than all slots gets all, and the others share the
/// rest.
fn shares(nodes: &[EligibleNode], slots: u64, length: u64) -> Vec<Share> {
    let mut capped = vec![false; nodes.len()];
    loop {
        let capped_count = capped.iter().filter(|capped| **capped).count() as u64;
        let left = slots * (length - capped_count.min(length));
        let free = || nodes.iter().zip(&capped).filter(|(_, capped)| !**capped);
        let weights: u64 = free().map(|(node, _)| u64::from(node.weight_milli)).sum::<u64>().max(1);
        let is_over = |node: &EligibleNode| left * u64::from(node.weight_milli) > slots * weights;
        let over: Vec<bool> =
            nodes.iter().zip(&capped).map(|(node, capped)| !capped && is_over(node)).collect();

        if !over.contains(&true) {
            let share = |(node, capped): (&EligibleNode, &bool)| match capped {
                true => Share { whole: slots, remainder: 0 },
                false => {
                    let product = left * u64::from(node.weight_milli);
                    Share { whole: product / weights, remainder: product % weights }
                }
            };
            return nodes.iter().zip(&capped).map(share).collect();
        }

        for (capped, over) in capped.iter_mut().zip(over) {
            *capped |= over;
        }
    }
}
