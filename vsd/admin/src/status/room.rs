//! How long the disks last at the recent rate of uploads.

use std::time::Duration;

use vs_core::{state::NodeState, text::counted};
use vs_wire::v1;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::meta::table::ClusterTime;

use super::problems::{Problem, REPLICAS, Subject};

pub(crate) const MORE_ROOM: &str = "add a disk or a node, or empty the trash: `vsctl df`";

const DAY: Duration = Duration::from_secs(86_400);
/// Disks that last fewer days than this are a problem.
const DAYS_MIN: u32 = 7;
/// The period whose uploads tell how fast the disks fill.
const GROWTH_WINDOW: Duration = Duration::from_secs(30 * 86_400);
/// The shortest such period. A younger library counts its own age, but no less than this, because
/// its first import is not a daily rate.
const GROWTH_WINDOW_MIN: Duration = Duration::from_secs(7 * 86_400);

/// The time until the disks are full, or `None` if nothing was uploaded lately.
pub(crate) fn time_left(
    catalog: &Catalog,
    now: ClusterTime,
    nodes: &[v1::NodeInfo],
) -> Option<Duration> {
    // The rate of growth is the size of the recent assets, divided by the window.
    let mut window = GROWTH_WINDOW_MIN;
    let mut grown_bytes = 0_u64;
    for (_, asset, _) in catalog.assets() {
        let age = Duration::from_millis(now.0.saturating_sub(asset.facts.created_at.0));
        window = window.max(age.min(GROWTH_WINDOW));
        grown_bytes += if age < GROWTH_WINDOW { asset.physical_bytes } else { 0 };
    }

    // The time left is the room on the nodes that take chunks, divided by that rate.
    let room_bytes = usable_room_bytes(rooms_of(nodes), REPLICAS)?;
    let left_s =
        (u128::from(room_bytes) * u128::from(window.as_secs())).checked_div(grown_bytes.into())?;
    Some(Duration::from_secs(left_s.try_into().unwrap_or(u64::MAX)))
}

/// How much more video fits, if each gets so many replicas as there are nodes for.
pub(crate) fn video_bytes(nodes: &[v1::NodeInfo], replicas: usize) -> Option<u64> {
    let rooms = rooms_of(nodes);
    let copies = rooms.len().min(replicas);
    usable_room_bytes(rooms, replicas)?.checked_div(copies as u64)
}

/// Lists the room of each node that takes chunks.
fn rooms_of(nodes: &[v1::NodeInfo]) -> Vec<u64> {
    let is_away =
        |node: &v1::NodeInfo| matches!(node.status(), NodeState::Down | NodeState::Draining);
    let storing =
        nodes.iter().filter(|node| !node.is_removed() && node.weight_milli > 0 && !is_away(node));
    storing.filter_map(|node| node.disk_room_bytes).collect()
}

pub(crate) fn describe(left: Duration) -> String {
    format!(
        "enough space for {} at the recent upload rate",
        counted(left.as_secs() / DAY.as_secs(), "day")
    )
}

pub(crate) fn problem(left: Duration) -> Option<Problem> {
    let what = format!("the disks will be full within {DAYS_MIN} days at the recent upload rate");
    (left < DAY * DAYS_MIN).then(|| Problem::failure(Subject::DiskDays, what, MORE_ROOM))
}

/// The room that replicas can fill, given that of each node. No node takes two replicas of a chunk.
fn usable_room_bytes(mut rooms: Vec<u64>, replicas: usize) -> Option<u64> {
    rooms.sort_unstable();
    let copies = rooms.len().min(replicas);

    // Whatever the largest nodes take, the others have to hold the remaining replicas.
    let without = |largest: usize| {
        let others = rooms[..rooms.len() - largest].iter().copied().fold(0, u64::saturating_add);
        (others / (copies - largest) as u64).saturating_mul(copies as u64)
    };
    (0..copies).map(without).min()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::status::problems::Severity;

    #[test]
    fn disks_that_last_less_than_a_week_are_a_failure() {
        assert_eq!(problem(DAY * 6).map(|problem| problem.severity), Some(Severity::Failure));
        assert!(problem(DAY * 7).is_none());
    }

    #[test]
    fn a_large_node_adds_only_the_room_that_the_others_can_match() {
        let usable =
            [&[][..], &[7], &[8_000, 100, 8_000], &[300, 300, 300, 300], &[9_000, 100, 100, 100]];
        assert_eq!(
            usable.map(|rooms| usable_room_bytes(rooms.to_vec(), REPLICAS)),
            [None, Some(7), Some(300), Some(1_200), Some(450)]
        );
    }
}
