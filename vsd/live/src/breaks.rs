//! Whether the break of a stream still runs.

use vs_core::unit::millis;
use vsd_core_state::{
    meta::table::{ClusterTime, streams::Break},
    raft::timekeeper::TICK_INTERVAL,
};

/// Whether the break is not over yet. The stream's record cannot tell, since it keeps a break until the next slice.
///
/// Cluster time advances in ticks, so it may reach the end shortly before the moment that the owner was told. The break then
/// lasts until that moment on the wall clock, but at most two ticks longer, so that a wrong clock cannot keep it going.
pub(crate) fn is_running(called: &Break, now: ClusterTime, wall_ms: u64) -> bool {
    let is_before_announced_end = called.ends_ms.is_some_and(|ends_ms| wall_ms < ends_ms);
    let slack_ms = if is_before_announced_end { millis(2 * TICK_INTERVAL) } else { 0 };
    now < called.until.plus_ms(slack_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_break_lasts_until_its_announced_end_unless_the_wall_clock_is_wrong() {
        let at = |ms| ClusterTime::default().plus_ms(ms);
        let called = Break { until: at(5_000), ends_ms: Some(900_000), outlasts: None };

        assert!(is_running(&called, at(4_999), 900_000));
        assert!(is_running(&called, at(5_000), 899_999));
        assert!(!is_running(&called, at(5_000), 900_000));
        assert!(!is_running(&called, at(7_000), 0));
    }
}
