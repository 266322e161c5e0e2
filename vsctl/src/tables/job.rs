//! Background jobs, repair and rebalancing: how far they are, how fast, and how long they still
//! take.

use std::time::Duration;

use serde_json::Value;
use vs_core::unit::human_duration;
use vs_json::{
    cluster::{JobRow, RebalanceRow, RepairRow},
    values::Timestamp,
};
use vs_wire::v1;
use vsctl_terminal::output::{
    human::{self, number, text, timestamp},
    schema::{Column, Schema, keys, keys_and, row},
    style::Style,
};

use super::maintenance::show_rate;

pub(crate) static JOBS: Schema = Schema {
    id: "id",
    keys: || keys_and::<JobRow>("reads_failed"),
    columns: &[
        Column::text("id", "JOB"),
        Column::text("kind", "KIND").minor(),
        Column::text("state", "STATE").essential(),
        Column::custom("bytes_done", "PROGRESS", show_progress).right(),
        Column::custom("chunks_done", "CHUNKS", show_chunks).right().wide(),
        Column::text("after", "WAITS FOR").wide(),
        Column::custom("rate_bytes_per_s", "RATE", show_rate).minor().right(),
        Column::duration("eta_ms", "ETA"),
        Column::time("began_at", "BEGAN"),
        Column::time("ended_at", "ENDED").wide(),
        Column::text("what", "DESCRIPTION").essential().elastic(),
    ],
};

/// `45% of 2.0 GiB`.
pub(crate) fn show_progress(row: &Value, style: &Style) -> String {
    let done = number(row, "bytes_done");
    let total = number(row, "bytes_total");
    match (done * 100).checked_div(total) {
        None => human::NOTHING.to_owned(),
        Some(percent) => format!("{percent}% of {}", human::bytes(style, total)),
    }
}

fn show_chunks(row: &Value, _: &Style) -> String {
    format!("{}/{}", number(row, "chunks_done"), number(row, "chunks_total"))
}

row! {
    /// A line in the history of a job.
    pub(crate) struct JobEventRow(line: &v1::JobLine) {
        at: Option<Timestamp> = timestamp(line.at_ms),
        text: String = line.text.clone(),
    }
}

pub(crate) static JOB_EVENTS: Schema = Schema {
    id: "at",
    keys: keys::<JobEventRow>,
    columns: &[
        Column::time("at", "WHEN"),
        Column::text("text", "DESCRIPTION").essential().elastic(),
    ],
};

/// Lines for the current job and what waits. The first word of each is padded to `first_width`.
pub(crate) fn current_work_lines(
    row: &Value,
    first_width: usize,
    style: &Style,
) -> impl Iterator<Item = String> {
    let line = move |first: &str, rest: &str| format!("{first:<first_width$} {rest}");
    let job =
        row["job"].is_string().then(|| line(&text(row, "job"), &show_current_job(row, style)));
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

pub(crate) static REPAIR: Schema = Schema { id: "job", keys: keys::<RepairRow>, columns: &[] };

pub(crate) static REBALANCE: Schema =
    Schema { id: "state", keys: keys::<RebalanceRow>, columns: &[] };

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, rendered, test_style};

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
        let done = v1::Job {
            id: 8,
            state: "done".to_owned(),
            bytes_per_s: None,
            bytes_total: 0,
            ..running.clone()
        };
        let rows = [
            JobRow::new(&running),
            JobRow::new(&v1::Job { eta_ms: None, reads_failed: None, ..done }),
        ];
        let keys = "id kind state what began_at updated_at ended_at chunks_total chunks_done \
                    bytes_total bytes_done rate_bytes_per_s eta_ms node after reads_failed";
        assert_keys(&JOBS, &rows[0], keys);
        assert_eq!(
            serde_json::to_value(&rows[1]).unwrap().get("reads_failed"),
            None,
            "nobody counted them"
        );
        let expected = "\
JOB  KIND    STATE          PROGRESS        RATE    ETA  BEGAN   DESCRIPTION
j7   repair  running  25% of 2.0 GiB  10.0 MiB/s  2m34s  3m ago  n3 is down
j8   repair  done                  –           –      –  3m ago  n3 is down
";
        assert_eq!(rendered(&test_style(OutputFormat::Table), &JOBS, &rows), expected);
        let work = "job chunks_total chunks_done bytes_total bytes_done rate_bytes_per_s \
                    rate_max_bytes_per_s eta_ms waiting";
        let repair = format!(
            "state leader chunks_healthy chunks_degraded chunks_missing survivable_losses videos_at_risk \
             files_at_risk last_pass_at {work}"
        );
        assert_keys(&REPAIR, &RepairRow::new(&v1::RepairStatusResponse::default()), &repair);
        let rebalance = format!("state leader epoch oldest_epoch assets_behind {work}");
        assert_keys(
            &REBALANCE,
            &RebalanceRow::new(&v1::RebalanceStatusResponse::default()),
            &rebalance,
        );
    }
}
