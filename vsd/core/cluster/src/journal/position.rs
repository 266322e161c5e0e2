//! Points in the history of a library, and how a node tells that its own history was rolled back.

use serde::{Deserialize, Serialize};

/// The state after one log entry. Positions are ordered by incarnation, and then by index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LogPosition {
    pub incarnation: u64,
    pub index: u64,
    /// The wall time of the last command up to this entry. A sole voter that was rolled back reuses
    /// its term and its indexes, so only the time tells the two histories apart.
    pub wall_ms: u64,
}

/// How a position that was seen elsewhere contradicts a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Divergence {
    /// The position is beyond the end of the history.
    Ahead,
    /// The history has another entry there.
    Forked,
}

impl LogPosition {
    /// Compares this position with a history that ends at `last`. `time_at` returns the history's
    /// [`Self::wall_ms`] at an index, if that is still known.
    pub fn divergence_from(
        self,
        last: Self,
        time_at: impl FnOnce(u64) -> Option<u64>,
    ) -> Option<Divergence> {
        // The owner has accepted the loss of whatever an earlier incarnation had beyond this one.
        if self.incarnation < last.incarnation {
            return None;
        }
        if self.incarnation > last.incarnation || self.index > last.index {
            return Some(Divergence::Ahead);
        }

        let own_ms = if self.index == last.index { last.wall_ms } else { time_at(self.index)? };
        (own_ms != self.wall_ms).then_some(Divergence::Forked)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares with a history of incarnation 1, which still has its entries 5 to 9.
    fn divergence(incarnation: u64, index: u64, wall_ms: u64) -> Option<Divergence> {
        let last = LogPosition { incarnation: 1, index: 9, wall_ms: 900 };
        let time_at = |index| (index >= 5).then_some(index * 100);
        LogPosition { incarnation, index, wall_ms }.divergence_from(last, time_at)
    }

    #[test]
    fn a_position_of_the_same_history_does_not_diverge() {
        assert_eq!([divergence(1, 9, 900), divergence(1, 5, 500)], [None, None]);
    }

    #[test]
    fn a_later_position_is_ahead_whatever_its_time_is() {
        assert_eq!([divergence(1, 10, 1), divergence(2, 3, 1)], [Some(Divergence::Ahead); 2]);
    }

    #[test]
    fn another_time_at_a_known_index_is_a_fork() {
        assert_eq!([divergence(1, 9, 901), divergence(1, 6, 599)], [Some(Divergence::Forked); 2]);
    }

    #[test]
    fn a_position_that_cannot_be_compared_raises_no_alarm() {
        assert_eq!([divergence(0, 99, 1), divergence(1, 4, 1)], [None, None]);
    }
}
