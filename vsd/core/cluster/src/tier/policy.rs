//! Which videos go to a tier by themselves, and which come back.
//!
//! Invariant: a plan that was carried out is followed by an empty one, until time passes, somebody
//! watches, or the disks change. Each move costs money, so nothing may go back and forth.

use vs_core::id::AssetId;

/// A video comes back only if the disks stay so many points below the mark.
const RETURN_MARGIN_PERCENT: u64 = 5;
/// Nodes with fewer bytes of chunks count as having equal shares.
const SHARE_BYTES_MIN: u64 = 1 << 30;

#[derive(Clone, Copy, Debug)]
pub struct TierPolicy {
    pub after_ms: u64,
    pub full_percent: u64,
}

/// The disks of all nodes, as they will be when all that is decided has moved.
#[derive(Clone, Copy, Debug)]
pub struct Disks {
    pub total_bytes: u64,
    pub used_bytes: u64,
}

/// The disks of one node, as they are now.
#[derive(Clone, Copy, Debug)]
pub struct NodeDisks {
    pub total_bytes: u64,
    pub used_bytes: u64,
    pub chunk_bytes: u64,
}

impl Disks {
    /// A small node is full long before the sum of all is. So this is a cluster of nodes like the
    /// one that will be the fullest, when all have `settled_bytes` of chunks in today's shares.
    #[must_use]
    pub fn like_the_fullest(nodes: &[NodeDisks], settled_bytes: u64) -> Option<Self> {
        let share_of = |node: &NodeDisks| u128::from(node.chunk_bytes.max(SHARE_BYTES_MIN));
        let all_shares: u128 = nodes.iter().map(share_of).sum();

        let like = |node: &NodeDisks| {
            let scaled = |bytes: u64| {
                (u128::from(bytes) * all_shares / share_of(node)).try_into().unwrap_or(u64::MAX)
            };
            let other_bytes = scaled(node.used_bytes.saturating_sub(node.chunk_bytes));
            Self {
                total_bytes: scaled(node.total_bytes),
                used_bytes: other_bytes.saturating_add(settled_bytes),
            }
        };
        let per_mille = |disks: &Self| disks.used_bytes / (disks.total_bytes / 1_000).max(1);
        nodes.iter().map(like).max_by_key(per_mille)
    }
}

/// An asset for which nobody has chosen a scheme. All times are wall times.
#[derive(Clone, Copy, Debug)]
pub struct Candidate {
    pub asset: AssetId,
    /// When the asset was last viewed, or uploaded if it has no views.
    pub used_ms: u64,
    /// When the policy sent it to a tier, if it has.
    pub sent_ms: Option<u64>,
    /// The bytes that the asset takes on nodes, or would take there.
    pub disk_bytes: u64,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Plan {
    pub send: Vec<AssetId>,
    pub bring_back: Vec<AssetId>,
}

impl TierPolicy {
    #[must_use]
    pub fn plan(&self, mut candidates: Vec<Candidate>, disks: Disks, now_ms: u64) -> Plan {
        let is_idle =
            |candidate: &Candidate| now_ms.saturating_sub(candidate.used_ms) >= self.after_ms;
        let bytes_at = |percent: u64| disks.total_bytes / 100 * percent;
        let mut used_bytes = disks.used_bytes;
        let mut plan = Plan::default();

        candidates.sort_by_key(|candidate| (candidate.used_ms, candidate.asset));
        for candidate in candidates.iter().filter(|candidate| candidate.sent_ms.is_none()) {
            let is_too_full = self.full_percent < 100 && used_bytes > bytes_at(self.full_percent);
            if is_idle(candidate) || is_too_full {
                plan.send.push(candidate.asset);
                used_bytes = used_bytes.saturating_sub(candidate.disk_bytes);
            }
        }

        let limit = bytes_at(self.full_percent.saturating_sub(RETURN_MARGIN_PERCENT));
        for candidate in candidates.iter().rev() {
            let is_watched_again =
                candidate.sent_ms.is_some_and(|sent_ms| candidate.used_ms > sent_ms);
            if is_watched_again && !is_idle(candidate) && used_bytes + candidate.disk_bytes <= limit
            {
                plan.bring_back.push(candidate.asset);
                used_bytes += candidate.disk_bytes;
            }
        }
        plan
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const NOW_MS: u64 = 100;

    fn disks_with(candidates: &[Candidate]) -> Disks {
        let on_nodes = candidates.iter().filter(|candidate| candidate.sent_ms.is_none());
        Disks { total_bytes: 100, used_bytes: on_nodes.map(|candidate| candidate.disk_bytes).sum() }
    }

    proptest! {
        #[test]
        fn the_longest_unwatched_go_until_the_disks_are_below_the_mark_and_then_nothing_moves(
            drawn in prop::collection::vec((0..NOW_MS, prop::option::of(0..NOW_MS), 1..30_u64), 0..9),
            after_ms in 0..150_u64,
            full_percent in 1..100_u64,
        ) {
            let candidate = |(id, (used_ms, sent_ms, disk_bytes))| Candidate { asset: AssetId(id), used_ms, sent_ms, disk_bytes };
            let mut all: Vec<_> = (0..).zip(drawn).map(candidate).collect();
            let policy = TierPolicy { after_ms, full_percent };
            let plan = policy.plan(all.clone(), disks_with(&all), NOW_MS);

            let sent = all.iter().filter(|it| plan.send.contains(&it.asset));
            let latest_sent_ms = sent.map(|it| it.used_ms).max();
            for it in &mut all {
                if plan.send.contains(&it.asset) {
                    it.sent_ms = Some(NOW_MS);
                } else if plan.bring_back.contains(&it.asset) {
                    prop_assert!(it.sent_ms.take() < Some(it.used_ms));
                } else if it.sent_ms.is_none() {
                    prop_assert!(Some(it.used_ms) >= latest_sent_ms && NOW_MS - it.used_ms < after_ms);
                }
            }

            prop_assert!(disks_with(&all).used_bytes <= full_percent);
            prop_assert_eq!(policy.plan(all.clone(), disks_with(&all), NOW_MS), Plan::default());
        }
    }

    #[test]
    fn a_small_node_decides_how_full_the_disks_are() {
        const GB: u64 = 1_000_000_000;
        let node = |total_gb: u64| NodeDisks {
            total_bytes: total_gb * GB,
            used_bytes: 900 * GB,
            chunk_bytes: 800 * GB,
        };
        let disks = Disks::like_the_fullest(&[4_000, 1_000, 4_000].map(node), 2_400 * GB);
        assert_eq!(disks.map(|disks| disks.used_bytes * 100 / disks.total_bytes), Some(90));
    }
}
