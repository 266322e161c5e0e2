//! The check of `vsctl doctor` for sinks. It only warns, since no video depends on a sink.

use std::time::Duration;

use vs_core::{text::counted, unit::duration_in_words};
use vs_wire::v1::{self, SinkState};

use super::check::{Check, list_or};

const LAG_MAX: Duration = Duration::from_secs(300);
/// For how long skipped events are mentioned.
const SKIP_MEMORY: Duration = Duration::from_secs(86_400);

pub(crate) fn run(sinks: &[v1::Sink], now_ms: u64) -> Check {
    let problems: Vec<_> =
        sinks.iter().flat_map(|sink| problems_of(sink, now_ms)).flatten().collect();
    let all_well = if sinks.is_empty() { "none configured" } else { "all up to date" };
    Check::new("sinks", list_or(&problems, all_well)).warn_if(!problems.is_empty(), "vsctl sink ls")
}

fn problems_of(sink: &v1::Sink, now_ms: u64) -> [Option<String>; 2] {
    let name = &sink.name;
    let lag = Duration::from_millis(sink.lag_ms);
    let behind = format!("{} behind", counted(sink.lag, "event"));
    let of_state = match sink.state() {
        SinkState::Failing => Some(format!("{name} is failing, {behind}: {}", sink.error)),
        SinkState::Paused => Some(format!("{name} is paused, {behind}")),
        SinkState::NeedsSecret => Some(format!("{name} needs its secret re-entered")),
        SinkState::Ok if lag > LAG_MAX => {
            Some(format!("{name} is {} and {behind}", duration_in_words(lag)))
        }
        SinkState::Ok => None,
    };

    let has_skipped_lately =
        Duration::from_millis(now_ms.saturating_sub(sink.skipped_at_ms)) < SKIP_MEMORY;
    let is_worth_saying = sink.skipped > 0 && (has_skipped_lately || of_state.is_some());
    let skipped = format!("{name} has skipped {} in total", counted(sink.skipped, "event"));
    [of_state, is_worth_saying.then_some(skipped)]
}
