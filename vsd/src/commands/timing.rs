//! Lets tests shorten the long waits of a node.

use std::{env, time::Duration};

use vs_core::error::{ErrorCode, Failure};
use vsd_core_state::timing::Timing;
use vsd_meta::raft::elections::RAFT_HEARTBEAT_INTERVAL;

/// The environment variable that selects the short waits of tests. It is no key of the
/// configuration, so that the nodes of `vsd dev` inherit it and earlier builds in a mixed cluster
/// ignore it.
const VARIABLE: &str = "VS_TEST_TIMING";

pub(crate) fn timing_from_environment() -> Result<Timing, Failure> {
    let Some(value) = env::var_os(VARIABLE) else { return Ok(Timing::STANDARD) };

    match value.to_str() {
        Some("standard") => Ok(Timing::STANDARD),
        Some("short") => {
            tracing::info!("{VARIABLE} shortens this node's timeouts; use it only for tests");
            Ok(Timing::SHORT)
        }
        Some("erasing") => Ok(Timing { erasure_delay: Duration::from_secs(1), ..Timing::SHORT }),
        _ => Err(Failure::new(ErrorCode::Config, format!("{VARIABLE} is {value:?}"))
            .because("expected `standard`, `short` or `erasing`; it is only needed for tests")
            .hint(format!("unset {VARIABLE}"))),
    }
}

/// The time between two heartbeats of Raft. Heartbeats are most of what an idle cluster costs. All
/// nodes of a test have the same election timeout, so a longer one can do with fewer of them.
pub(crate) fn heartbeat_interval(timing: Timing, election_timeout: Duration) -> Duration {
    if timing == Timing::SHORT { election_timeout / 4 } else { RAFT_HEARTBEAT_INTERVAL }
}
