//! Background jobs, repair and rebalancing: how far they are, how fast, and how long they still take.

use std::time::Duration;

use serde::Serialize;
use serde_json::Value;
use vs_core::{id::JobId, unit::human_duration};
use vs_wire::v1;

use super::{maintenance::show_rate, values::node_name};
use crate::output::{
    human::{self, number, text, timestamp},
    schema::{Column, Schema, keys, keys_and, row},
    style::Style,
};

row! {
    pub(crate) struct JobRow(job: &v1::Job) {
        id: String = job_name(job.id),
        kind: String = job.kind.clone(),
        state: String = job.state.clone(),
        what: String = job.what.clone(),
        began_at: Option<String> = timestamp(job.began_at_ms),
        updated_at: Option<String> = timestamp(job.updated_at_ms),
        ended_at: Option<String> = timestamp(job.ended_at_ms),
        chunks_total: u64 = job.chunks_total,
        chunks_done: u64 = job.chunks_done,
        bytes_total: u64 = job.bytes_total,
        bytes_done: u64 = job.bytes_done,
        rate_bytes_per_s: Option<u64> = job.bytes_per_s,
        eta_ms: Option<u64> = job.eta_ms,
        node: Option<String> = job.node.map(node_name),
        after: Option<String> = job.after.map(job_name),
        /// Only if the cluster counted them.
        #[serde(skip_serializing_if = "Option::is_none")]
        reads_failed: Option<u64> = job.reads_failed,
    }
}

fn job_name(id: u64) -> String {
    JobId(id).to_string()
}

pub(crate) static JOBS: Schema = Schema {
    id: "id",
    keys: || keys_and::<JobRow>("reads_failed"),
    columns: &[
        Column::text("id", "JOB"),
        Column::text("kind", "KIND"),
        Column::text("state", "STATE"),
        Column::custom("bytes_done", "PROGRESS", show_progress).right(),
        Column::custom("chunks_done", "CHUNKS", show_chunks).right().wide(),
        Column::text("after", "WAITS FOR").wide(),
        Column::custom("rate_bytes_per_s", "RATE", show_rate).right(),
        Column::duration("eta_ms", "ETA"),
        Column::time("began_at", "BEGAN"),
        Column::time("ended_at", "ENDED").wide(),
        Column::text("what", "DESCRIPTION"),
    ],
};

/// `45% of 2.0 GiB`.
pub(crate) fn show_progress(row: &Value, style: &Style) -> String {
    let (done, total) = (number(row, "bytes_done"), number(row, "bytes_total"));
    match (done * 100).checked_div(total) {
        None => human::NOTHING.to_owned(),
        Some(percent) => format!("{percent}% of {}", human::bytes(style, total)),
    }
}

fn show_chunks(row: &Value, _: &Style) -> String {
    format!("{}/{}", number(row, "chunks_done"), number(row, "chunks_total"))
}

row! {
    pub(crate) struct JobEventRow(line: &v1::JobLine) {
        at: Option<String> = timestamp(line.at_ms),
        text: String = line.text.clone(),
    }
}

pub(crate) static JOB_EVENTS: Schema = Schema {
    id: "at",
    keys: keys::<JobEventRow>,
    columns: &[Column::time("at", "WHEN"), Column::text("text", "DESCRIPTION").alias("WHAT")],
};

/// The job that repair or rebalancing runs now, and what waits.
#[derive(Clone, Debug, Default, Serialize)]
struct CurrentWork {
    job: Option<String>,
    chunks_total: u64,
    chunks_done: u64,
    bytes_total: u64,
    bytes_done: u64,
    rate_bytes_per_s: Option<u64>,
    rate_max_bytes_per_s: u64,
    eta_ms: Option<u64>,
    waiting: Vec<String>,
}

/// The messages of repair and rebalancing are two types with these fields in common.
macro_rules! current_work {
    ($status:expr) => {
        CurrentWork {
            job: $status.job.map(job_name),
            chunks_total: $status.chunks_total,
            chunks_done: $status.chunks_done,
            bytes_total: $status.bytes_total,
            bytes_done: $status.bytes_done,
            rate_bytes_per_s: $status.bytes_per_s,
            rate_max_bytes_per_s: $status.bytes_per_s_max,
            eta_ms: $status.eta_ms,
            waiting: $status.waiting.clone(),
        }
    };
}

/// Lines for the current job and what waits. The first word of each is padded to `first_width`.
pub(crate) fn current_work_lines(row: &Value, first_width: usize, style: &Style) -> impl Iterator<Item = String> {
    let line = move |first: &str, rest: &str| format!("{first:<first_width$} {rest}");
    let job = row["job"].is_string().then(|| line(&text(row, "job"), &show_current_job(row, style)));
    let waiting = row["waiting"].as_array().into_iter().flatten();
    job.into_iter().chain(waiting.map(move |why| line("waiting", &human::display_value(why))))
}

fn show_current_job(row: &Value, style: &Style) -> String {
    let left = row["eta_ms"].as_u64().map(|ms| human_duration(Duration::from_millis(ms)));
    let left = left.map_or_else(String::new, |left| format!(" · {left} left"));
    format!(
        "{} · {} chunks · {} of at most {}/s{left}",
        show_progress(row, style),
        show_chunks(row, style),
        show_rate(row, style),
        human::bytes(style, number(row, "rate_max_bytes_per_s")),
    )
}

row! {
    pub(crate) struct RepairRow(status: &v1::RepairStatusResponse) {
        state: String = status.state.clone(),
        leader: String = node_name(status.leader),
        chunks_healthy: u64 = status.chunks_healthy,
        chunks_degraded: u64 = status.chunks_degraded,
        chunks_missing: u64 = status.chunks_missing,
        last_pass_at: Option<String> = timestamp(status.last_pass_at_ms),
        #[serde(flatten)]
        work: CurrentWork = current_work!(status),
    }
}

pub(crate) static REPAIR: Schema = Schema { id: "job", keys: keys::<RepairRow>, columns: &[] };

row! {
    pub(crate) struct RebalanceRow(status: &v1::RebalanceStatusResponse) {
        state: String = status.state.clone(),
        leader: String = node_name(status.leader),
        epoch: u64 = status.epoch,
        oldest_epoch: u64 = status.oldest_epoch,
        assets_behind: u64 = status.assets_behind,
        #[serde(flatten)]
        work: CurrentWork = current_work!(status),
    }
}

pub(crate) static REBALANCE: Schema = Schema { id: "state", keys: keys::<RebalanceRow>, columns: &[] };

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use crate::output::{
        style::test_style,
        tests::{assert_keys, rendered},
    };

    #[test]
    fn jobs_show_progress() {
        let running = v1::Job {
            id: 7,
            kind: "repair".to_owned(),
            state: "running".to_owned(),
            began_at_ms: 1_700_000_000_000,
            bytes_total: 1 << 31,
            bytes_done: 1 << 29,
            bytes_per_s: Some(10 << 20),
            eta_ms: Some(154_000),
            what: "n3 is down".to_owned(),
            ..v1::Job::default()
        };
        let running = v1::Job { reads_failed: Some(0), ..running };
        let done = v1::Job { id: 8, state: "done".to_owned(), bytes_per_s: None, bytes_total: 0, ..running.clone() };
        let rows = [JobRow::new(&running), JobRow::new(&v1::Job { eta_ms: None, reads_failed: None, ..done })];
        let keys = "id kind state what began_at updated_at ended_at chunks_total chunks_done bytes_total bytes_done \
                    rate_bytes_per_s eta_ms node after reads_failed";
        assert_keys(&JOBS, &rows[0], keys);
        assert_eq!(serde_json::to_value(&rows[1]).unwrap().get("reads_failed"), None, "nobody counted them");
        let expected = "\
JOB  KIND    STATE          PROGRESS        RATE    ETA  BEGAN   DESCRIPTION
j7   repair  running  25% of 2.0 GiB  10.0 MiB/s  2m34s  3m ago  n3 is down
j8   repair  done                  –           –      –  3m ago  n3 is down
";
        assert_eq!(rendered(&test_style(OutputFormat::Table), &JOBS, &rows), expected);
        let work = "job chunks_total chunks_done bytes_total bytes_done rate_bytes_per_s rate_max_bytes_per_s eta_ms \
                    waiting";
        let repair = format!("state leader chunks_healthy chunks_degraded chunks_missing last_pass_at {work}");
        assert_keys(&REPAIR, &RepairRow::new(&v1::RepairStatusResponse::default()), &repair);
        let rebalance = format!("state leader epoch oldest_epoch assets_behind {work}");
        assert_keys(&REBALANCE, &RebalanceRow::new(&v1::RebalanceStatusResponse::default()), &rebalance);
    }
}
