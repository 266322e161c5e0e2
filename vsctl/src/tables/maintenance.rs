//! Scrubbing and compaction, with a row for each chunk directory.

use serde_json::Value;
use vs_core::id::{DirId, NodeId};
use vs_json::values::Timestamp;
use vs_wire::v1::{self, CareState};
use vsctl_terminal::output::{
    human::{self, number, timestamp},
    schema::{Column, Schema, keys, row},
    style::Style,
};

row! {
    /// What scrubbing and compaction have in common.
    struct MaintenanceRow(status: &v1::CareStatus, node: NodeId) {
        node: String = node.to_string(),
        dir: String = DirId(status.dir).to_string(),
        path: String = status.path.clone(),
        state: &'static str = state_name(status.state()),
        began_at: Option<Timestamp> = timestamp(status.run.as_ref().map(|run| run.began_at_ms)),
        done_bytes: Option<u64> = status.run.as_ref().map(|_| status.bytes_done),
        total_bytes: u64 = status.bytes_total,
        rate_bytes_per_s: Option<u64> = status.bytes_per_s,
        rate_max_bytes_per_s: u64 = status.bytes_per_s_max,
        eta_ms: Option<u64> = status.eta_ms,
        next_at: Option<Timestamp> = timestamp(status.next_at_ms),
        notes: Vec<String> = status.notes.clone(),
    }
}

fn state_name(state: CareState) -> &'static str {
    match state {
        CareState::Unspecified => "unknown",
        CareState::Idle => "idle",
        CareState::Running => "running",
        CareState::Paused => "paused",
        CareState::Stopped => "stopped",
    }
}

row! {
    /// The scrub of one chunk directory.
    pub(crate) struct ScrubRow(status: &v1::CareStatus, node: NodeId) {
        #[serde(flatten)]
        common: MaintenanceRow = MaintenanceRow::new(status, node),
        done_chunks: Option<u64> = status.run.as_ref().map(|_| status.chunks_done),
        total_chunks: u64 = status.chunks_total,
        damaged_found: Option<u64> = status.run.as_ref().map(|run| run.damaged),
        damaged: u64 = status.damaged,
        last: Option<ScrubRunRow> = status.last.as_ref().map(ScrubRunRow::new),
    }
}

row! {
    struct ScrubRunRow(run: &v1::CareRun) {
        began_at: Option<Timestamp> = timestamp(run.began_at_ms),
        ended_at: Option<Timestamp> = timestamp(run.ended_at_ms),
        chunks: u64 = run.chunks,
        bytes: u64 = run.bytes,
        damaged: u64 = run.damaged,
        whole: bool = run.whole,
    }
}

row! {
    /// The compaction of one chunk directory.
    pub(crate) struct CompactionRow(status: &v1::CareStatus, node: NodeId) {
        #[serde(flatten)]
        common: MaintenanceRow = MaintenanceRow::new(status, node),
        superblock: Option<u32> = status.superblock,
        run: Option<CompactionRunRow> = status.run.as_ref().map(CompactionRunRow::new),
        last: Option<CompactionRunRow> = status.last.as_ref().map(CompactionRunRow::new),
    }
}

row! {
    struct CompactionRunRow(run: &v1::CareRun) {
        began_at: Option<Timestamp> = timestamp(run.began_at_ms),
        ended_at: Option<Timestamp> = timestamp(run.ended_at_ms),
        superblocks: u64 = run.superblocks,
        moved_bytes: u64 = run.bytes,
        reclaimed_bytes: u64 = run.freed_bytes,
        whole: bool = run.whole,
    }
}

pub(crate) static SCRUBS: Schema = Schema {
    id: "dir",
    keys: keys::<ScrubRow>,
    columns: &[
        Column::text("node", "NODE"),
        Column::text("dir", "DIR"),
        Column::text("path", "PATH").wide(),
        Column::text("state", "STATE").essential(),
        Column::custom("done_bytes", "PROGRESS", show_progress).right(),
        Column::custom("rate_bytes_per_s", "RATE", show_rate).minor().right(),
        Column::duration("eta_ms", "ETA"),
        Column::number("damaged", "DAMAGED").essential(),
        Column::custom("last", "LAST", show_last),
        Column::time("next_at", "NEXT"),
    ],
};

pub(crate) static COMPACTIONS: Schema = Schema {
    id: "dir",
    keys: keys::<CompactionRow>,
    columns: &[
        Column::text("node", "NODE"),
        Column::text("dir", "DIR"),
        Column::text("path", "PATH").wide(),
        Column::text("state", "STATE").essential(),
        Column::number("superblock", "SUPERBLOCK").minor(),
        Column::custom("done_bytes", "PROGRESS", show_progress).right(),
        Column::custom("rate_bytes_per_s", "RATE", show_rate).minor().right(),
        Column::duration("eta_ms", "ETA"),
        Column::custom("run", "RECLAIMED", show_reclaimed).right(),
        Column::custom("last", "LAST", show_last),
        Column::time("next_at", "NEXT"),
    ],
};

fn show_progress(row: &Value, style: &Style) -> String {
    let done = number(row, "done_bytes");
    let total = number(row, "total_bytes");
    if row["done_bytes"].is_null() || (total == 0 && row["state"] != "running") {
        return human::NOTHING.to_owned();
    }
    let percent = (done * 100).checked_div(total).unwrap_or(0);
    format!("{percent}% of {}", human::bytes(style, total))
}

/// `48 MiB/s`, from the key `rate_bytes_per_s`.
pub(crate) fn show_rate(row: &Value, style: &Style) -> String {
    let rate = row["rate_bytes_per_s"].as_u64();
    rate.map_or_else(
        || human::NOTHING.to_owned(),
        |rate| format!("{}/s", human::bytes(style, rate)),
    )
}

fn show_last(row: &Value, style: &Style) -> String {
    let last = &row["last"];
    let stopped = if last["whole"] == false { " (stopped)" } else { "" };
    human::when_of(last, "ended_at", style) + stopped
}

/// The space that the current run has reclaimed, or else the last run.
fn show_reclaimed(row: &Value, style: &Style) -> String {
    let run = ["run", "last"].map(|key| &row[key]).into_iter().find(|run| run.is_object());
    run.map_or_else(
        || human::NOTHING.to_owned(),
        |run| human::bytes(style, number(run, "reclaimed_bytes")),
    )
}

row! {
    /// A superblock that a compaction would remove.
    pub(crate) struct CompactionCandidateRow(plan: &v1::CompactPlan, node: NodeId) {
        node: String = node.to_string(),
        dir: String = DirId(plan.dir).to_string(),
        superblock: u32 = plan.superblock,
        move_bytes: u64 = plan.move_bytes,
        free_bytes: u64 = plan.free_bytes,
    }
}

pub(crate) static COMPACTION_CANDIDATES: Schema =
    Schema { id: "superblock", keys: keys::<CompactionCandidateRow>, columns: &[] };

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, rendered, test_style};

    fn running() -> v1::CareStatus {
        let run = |ended_at_ms| v1::CareRun {
            began_at_ms: 1_700_000_000_000,
            ended_at_ms,
            chunks: 428,
            freed_bytes: 3 << 20,
            whole: true,
            ..v1::CareRun::default()
        };
        let mut status = v1::CareStatus {
            dir: 1,
            path: "/srv/v".to_owned(),
            run: Some(run(None)),
            last: Some(run(Some(1_700_000_010_000))),
            bytes_done: 1 << 29,
            bytes_total: 1 << 31,
            bytes_per_s: Some(10 << 20),
            eta_ms: Some(154_000),
            damaged: 2,
            superblock: Some(7),
            ..v1::CareStatus::default()
        };
        status.set_state(CareState::Running);
        status
    }

    #[test]
    fn rows_match_their_schema_and_show_progress() {
        let common = "node dir path state began_at done_bytes total_bytes rate_bytes_per_s \
                      rate_max_bytes_per_s eta_ms next_at notes";
        let scrub = ScrubRow::new(&running(), NodeId(1));
        assert_keys(
            &SCRUBS,
            &scrub,
            &format!("{common} done_chunks total_chunks damaged_found damaged last"),
        );
        let compaction = CompactionRow::new(&running(), NodeId(1));
        assert_keys(&COMPACTIONS, &compaction, &format!("{common} superblock run last"));
        let expected = "\
NODE  DIR  STATE          PROGRESS        RATE    ETA  DAMAGED  LAST    NEXT
n1    d1   running  25% of 2.0 GiB  10.0 MiB/s  2m34s        2  3m ago  –
";
        assert_eq!(rendered(&test_style(OutputFormat::Table), &SCRUBS, &[scrub]), expected);
        let idle = v1::CareStatus { run: None, bytes_per_s: None, eta_ms: None, ..running() };
        let row = CompactionRow::new(&idle, NodeId(1));
        let shown = rendered(&test_style(OutputFormat::Table), &COMPACTIONS, &[row]);
        assert!(shown.contains("3.0 MiB  3m ago"), "{shown}");
    }
}
