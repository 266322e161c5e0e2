//! The reports of the labs.

use std::time::Duration;

use serde::Serialize;
use serde_json::Value;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::{human_duration, millis, parse_duration},
};
use vsctl_terminal::output::{
    self,
    human::{self, display_value, number, text},
    schema::{Column, Schema, keys, row},
    style::Style,
};

use crate::{
    oracle::{Operation, Oracle},
    schedule::PlannedFault,
    verdict::{FaultOutcome, MinorityProbe, Verdict, all_held},
};

row! {
    /// A fault that a dry run shows.
    pub(crate) struct PlannedFaultRow(fault: &PlannedFault, nodes: Vec<String>) {
        fault: String = fault.kind.to_string(),
        nodes: Vec<String> = nodes,
        or_leader: bool = fault.targets_leader,
        what: String = fault.describe(),
        lasts_ms: u64 = millis(fault.duration),
    }
}

pub(crate) static PLANNED_FAULTS: Schema = Schema {
    id: "fault",
    keys: keys::<PlannedFaultRow>,
    columns: &[
        Column::text("fault", "FAULT"),
        Column::custom("nodes", "NODES", show_planned_nodes),
        Column::text("what", "DETAILS").elastic(),
        Column::custom("lasts_ms", "LASTS", |fault, _| span(fault, "lasts_ms")).right(),
    ],
};

/// A fault that was injected, and its course.
#[derive(Clone, Debug)]
pub(crate) struct FaultRecord {
    pub(crate) nodes: Vec<String>,
    /// The leader, if it was among the nodes.
    pub(crate) leader: Option<String>,
    pub(crate) details: String,
    pub(crate) notes: Vec<String>,
    pub(crate) outcome: FaultOutcome,
}

row! {
    pub(crate) struct FaultRow(record: &FaultRecord, oracle: &Oracle) {
        at_ms: u64 = millis(record.outcome.began),
        fault: String = record.outcome.kind.to_string(),
        nodes: Vec<String> = record.nodes.clone(),
        leader: Option<String> = record.leader.clone(),
        what: String = record.details.clone(),
        notes: Vec<String> = record.notes.clone(),
        lasted_ms: u64 = millis(record.outcome.cleared_at.saturating_sub(record.outcome.began)),
        mended_ms: Option<u64> = record.outcome.recovered_after.map(millis),
        write_pause_ms: u64 = pause_ms(Operation::Write, record, oracle),
        read_pause_ms: u64 = pause_ms(Operation::Read, record, oracle),
        chunk_pause_ms: u64 = pause_ms(Operation::Chunk, record, oracle),
        minority: Vec<MinorityRow> = record.outcome.minority.iter().map(MinorityRow::new).collect(),
    }
}

row! {
    struct MinorityRow(probe: &MinorityProbe) {
        node: String = probe.node.clone(),
        gives_chunks: Option<bool> = probe.serves_chunks,
        reads_stale: bool = probe.reads_stale,
        refuses_writes: bool = probe.refuses_writes,
        said: Vec<String> = probe.errors.clone(),
    }
}

fn pause_ms(op: Operation, record: &FaultRecord, oracle: &Oracle) -> u64 {
    let (from, to) = record.outcome.span();
    millis(oracle.longest_pause(op, from, to))
}

static FAULTS: Schema = Schema {
    id: "fault",
    keys: keys::<FaultRow>,
    columns: &[
        Column::custom("at_ms", "AT", |fault, _| span(fault, "at_ms")).right(),
        Column::text("fault", "FAULT"),
        Column::custom("nodes", "NODES", show_nodes),
        Column::text("what", "DETAILS").minor().elastic(),
        Column::custom("lasted_ms", "FOR", |fault, _| span(fault, "lasted_ms")).right(),
        Column::custom("mended_ms", "HEALED", show_recovery).right(),
        Column::custom("write_pause_ms", "NO WRITE", |fault, _| pause(fault, "write_pause_ms"))
            .right(),
        Column::custom("read_pause_ms", "NO READ", |fault, _| pause(fault, "read_pause_ms"))
            .right(),
        Column::custom("chunk_pause_ms", "NO CHUNK", |fault, _| pause(fault, "chunk_pause_ms"))
            .right(),
    ],
};

row! {
    pub(crate) struct OperationRow(op: Operation, oracle: &Oracle, until: Duration) {
        operation: String = op.to_string(),
        tried: u64 = oracle.count(op).total(),
        acknowledged: u64 = oracle.count(op).acknowledged,
        failed: u64 = oracle.count(op).failed,
        unknown: u64 = oracle.count(op).unknown,
        longest_pause_ms: u64 = millis(oracle.longest_pause(op, Duration::ZERO, until)),
    }
}

static OPERATIONS: Schema = Schema {
    id: "operation",
    keys: keys::<OperationRow>,
    columns: &[
        Column::text("operation", "OPERATION"),
        Column::custom("tried", "TRIED", |operation, _| count(operation, "tried")).right(),
        Column::custom("acknowledged", "ACKNOWLEDGED", |operation, _| {
            count(operation, "acknowledged")
        })
        .right(),
        Column::custom("failed", "FAILED", |operation, _| count(operation, "failed")).right(),
        Column::custom("unknown", "UNKNOWN", |operation, _| count(operation, "unknown")).right(),
        Column::custom("longest_pause_ms", "LONGEST PAUSE", |operation, _| {
            pause(operation, "longest_pause_ms")
        })
        .right(),
    ],
};

row! {
    /// Whether a guarantee held, and how it was violated.
    pub(crate) struct GuaranteeRow(verdict: &Verdict) {
        id: &'static str = verdict.id,
        promise: &'static str = verdict.promise,
        held: Option<bool> = verdict.held,
        why: Vec<String> = verdict.why.clone(),
    }
}

/// `held` or `broken`.
pub(crate) fn outcome(verdicts: &[Verdict]) -> &'static str {
    if all_held(verdicts) { "held" } else { "broken" }
}

/// The report of `lab chaos`.
#[derive(Debug, Default, Serialize)]
pub(crate) struct ChaosReport {
    pub(crate) outcome: &'static str,
    pub(crate) seed: u64,
    pub(crate) nodes: usize,
    pub(crate) lasted_ms: u64,
    pub(crate) faults: Vec<FaultRow>,
    pub(crate) operations: Vec<OperationRow>,
    pub(crate) films_acknowledged: usize,
    pub(crate) films_intact: usize,
    pub(crate) nodes_ended: Vec<String>,
    pub(crate) promises: Vec<GuaranteeRow>,
    pub(crate) repeat: String,
}

pub(crate) static CHAOS: Schema = Schema { id: "outcome", keys: keys::<ChaosReport>, columns: &[] };

/// What a dry run of `lab failover` shows.
#[derive(Debug, Default, Serialize)]
pub(crate) struct FailoverPlanRow {
    pub(crate) blow: &'static str,
    pub(crate) times: u16,
    pub(crate) away_ms: u64,
}

pub(crate) static PLANNED_FAILOVERS: Schema =
    Schema { id: "blow", keys: keys::<FailoverPlanRow>, columns: &[] };

/// The report of `lab failover`.
#[derive(Debug, Default, Serialize)]
pub(crate) struct FailoverReport {
    pub(crate) outcome: &'static str,
    pub(crate) blow: &'static str,
    pub(crate) failovers: Vec<FailoverRow>,
    pub(crate) write_ms_median: u64,
    pub(crate) write_ms_max: u64,
    pub(crate) read_ms_median: u64,
    pub(crate) read_ms_max: u64,
    pub(crate) promises: Vec<GuaranteeRow>,
}

pub(crate) static FAILOVERS: Schema =
    Schema { id: "outcome", keys: keys::<FailoverReport>, columns: &[] };

/// One failover in that report.
#[derive(Debug, Default, Serialize)]
pub(crate) struct FailoverRow {
    pub(crate) nth: usize,
    pub(crate) leader: String,
    pub(crate) write_ms: u64,
    pub(crate) read_ms: u64,
}

static FAILOVER_ROWS: Schema = Schema {
    id: "leader",
    keys: keys::<FailoverRow>,
    columns: &[
        Column::number("nth", "#"),
        Column::text("leader", "LEADER"),
        Column::custom("write_ms", "FIRST WRITE", |row, _| {
            format!("{} ms", number(row, "write_ms"))
        })
        .right(),
        Column::custom("read_ms", "FIRST READ", |row, _| format!("{} ms", number(row, "read_ms")))
            .right(),
    ],
};

fn span(row: &Value, key: &str) -> String {
    human_duration(Duration::from_millis(number(row, key)))
}

fn pause(row: &Value, key: &str) -> String {
    if number(row, key) == 0 { human::NOTHING.to_owned() } else { span(row, key) }
}

fn count(row: &Value, key: &str) -> String {
    human::group_digits(number(row, key))
}

fn show_nodes(fault: &Value, _: &Style) -> String {
    let nodes = fault["nodes"].as_array().into_iter().flatten();
    let marked = |node: &Value| {
        if fault.get("leader") == Some(node) {
            display_value(node) + "*"
        } else {
            display_value(node)
        }
    };
    nodes.map(marked).collect::<Vec<_>>().join(" ")
}

fn show_planned_nodes(fault: &Value, style: &Style) -> String {
    let nodes = show_nodes(fault, style);
    if fault["or_leader"] == true { format!("{nodes} or the leader") } else { nodes }
}

fn show_recovery(fault: &Value, _: &Style) -> String {
    if fault["mended_ms"].is_null() { "no".to_owned() } else { span(fault, "mended_ms") }
}

fn rows(report: &Value, key: &str) -> Vec<Value> {
    report[key].as_array().cloned().unwrap_or_default()
}

/// A line for each guarantee, followed by its violations.
fn guarantees(report: &Value) -> String {
    let line = |guarantee: &Value| {
        let mark = match guarantee["held"].as_bool() {
            Some(true) => "✓ held    ",
            Some(false) => "✗ broken  ",
            None => "– untested",
        };
        let why = guarantee["why"].as_array().into_iter().flatten();
        let why: String = why.map(|why| format!("\n    {}", display_value(why))).collect();
        format!("{mark} {}  {}{why}\n", text(guarantee, "id"), text(guarantee, "promise"))
    };
    rows(report, "promises").iter().map(line).collect()
}

/// A [`ChaosReport`] as text for people.
pub(crate) fn render_chaos(report: &Value, style: &Style) -> String {
    let faults = rows(report, "faults");
    let mut shown = if faults.is_empty() {
        "no faults were injected\n".to_owned()
    } else {
        output::table(style, &FAULTS, &faults)
    };
    if faults.iter().any(|fault| !fault["leader"].is_null()) {
        shown.push_str("* leader\n");
    }

    let operations = output::table(style, &OPERATIONS, &rows(report, "operations"));
    shown.push_str(&format!("\n{operations}\n{}", guarantees(report)));

    let videos = |key| human::group_digits(number(report, key));
    shown.push_str(&format!(
        "\n{} of {} videos read back intact",
        videos("films_intact"),
        videos("films_acknowledged")
    ));
    shown + &format!(" · seed {}\nagain: {}\n", number(report, "seed"), text(report, "repeat"))
}

/// A [`FailoverReport`] as text for people.
pub(crate) fn render_failover(report: &Value, style: &Style) -> String {
    let times = |of: &str| {
        let median = number(report, &format!("{of}_ms_median"));
        let max = number(report, &format!("{of}_ms_max"));
        format!("first {of}: median {median} ms, at most {max} ms\n")
    };
    let table = output::table(style, &FAILOVER_ROWS, &rows(report, "failovers"));
    format!("{table}\n{}{}\n{}", times("write"), times("read"), guarantees(report))
}

/// Parses a duration on the command line.
pub(crate) fn duration(text: &str) -> Result<Duration, String> {
    parse_duration(text).map_err(|error| error.to_string())
}

/// Fails unless all guarantees held.
pub(crate) fn exit_for_verdicts(verdicts: &[Verdict], repeat: &str) -> anyhow::Result<Exit> {
    if all_held(verdicts) {
        return Ok(Exit::Ok);
    }

    let broken: Vec<_> = verdicts.iter().filter(|verdict| verdict.held == Some(false)).collect();
    let names: Vec<_> = broken.iter().map(|verdict| verdict.id).collect();
    let what = if names.is_empty() {
        "no guarantee was tested".to_owned()
    } else {
        format!("{} did not hold", names.join(", "))
    };
    let mut failure = Failure::new(ErrorCode::Integrity, what);
    failure.why.extend(broken.iter().flat_map(|verdict| verdict.why.clone()));
    Err(failure.hint(repeat).into())
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum;
    use vs_client::cli::OutputFormat;

    use super::*;
    use crate::{
        schedule::{FaultKind, Schedule},
        verdict::{Evidence, check_guarantees},
    };
    use vsctl_terminal::testing::{assert_keys, test_style};

    fn render(report: &ChaosReport) -> String {
        render_chaos(&serde_json::to_value(report).unwrap(), &test_style(OutputFormat::Table))
    }

    #[test]
    fn report_shows_faults_results_and_repro_command() {
        let minority =
            MinorityProbe { node: "n2".to_owned(), reads_stale: true, ..MinorityProbe::default() };
        let outcome = FaultOutcome {
            kind: FaultKind::Partition,
            began: Duration::from_secs(4),
            cleared_at: Duration::from_secs(9),
            recovered_after: None,
            minority: vec![minority],
        };
        let record = FaultRecord {
            nodes: vec!["n2".to_owned(), "n3".to_owned()],
            leader: Some("n3".to_owned()),
            details: String::new(),
            notes: Vec::new(),
            outcome,
        };
        let why = vec!["n2, cut off, did not refuse a write with `no quorum`".to_owned()];
        let verdicts = [
            Verdict { id: "AVL-1", promise: "a minority refuses writes", held: Some(false), why },
            Verdict {
                id: "DSK-1",
                promise: "a bad disk takes no node down",
                held: None,
                why: Vec::new(),
            },
        ];
        let oracle = Oracle::default();
        let report = ChaosReport {
            outcome: super::outcome(&verdicts),
            seed: 7,
            nodes: 5,
            lasted_ms: 30_000,
            faults: vec![FaultRow::new(&record, &oracle)],
            operations: vec![OperationRow::new(Operation::Write, &oracle, Duration::from_secs(30))],
            films_acknowledged: 3,
            films_intact: 3,
            nodes_ended: Vec::new(),
            promises: verdicts.iter().map(GuaranteeRow::new).collect(),
            repeat: "vsctl lab chaos --seed 7".to_owned(),
        };
        let keys = "outcome seed nodes lasted_ms faults operations films_acknowledged \
                    films_intact nodes_ended promises repeat";
        assert_keys(&CHAOS, &report, keys);
        let keys = "at_ms fault nodes leader what notes lasted_ms mended_ms write_pause_ms \
                    read_pause_ms chunk_pause_ms minority";
        assert_keys(&FAULTS, &report.faults[0], keys);
        let expected = "  AT  FAULT      NODES   DETAILS   FOR  HEALED  NO WRITE  NO READ  NO \
                        CHUNK
4.0s  partition  n2 n3*  –        5.0s      no      9.0s     9.0s      9.0s
* leader

OPERATION  TRIED  ACKNOWLEDGED  FAILED  UNKNOWN  LONGEST PAUSE
write          0             0       0        0            30s

✗ broken   AVL-1  a minority refuses writes
    n2, cut off, did not refuse a write with `no quorum`
– untested DSK-1  a bad disk takes no node down

3 of 3 videos read back intact · seed 7
again: vsctl lab chaos --seed 7
";
        assert_eq!(render(&report), expected);
    }

    #[test]
    fn report_fits_80_columns() {
        let record = |fault: PlannedFault| FaultRecord {
            nodes: vec!["n12".to_owned(), "n3".to_owned()],
            leader: Some("n12".to_owned()),
            details: fault.describe(),
            notes: Vec::new(),
            outcome: FaultOutcome {
                kind: fault.kind,
                began: Duration::from_secs(3_599),
                cleared_at: Duration::from_secs(3_605),
                recovered_after: Some(Duration::from_secs(119)),
                minority: Vec::new(),
            },
        };
        let oracle = Oracle::default();
        let faults = Schedule::new(1, FaultKind::value_variants(), 5).take(200);
        let evidence = Evidence {
            oracle: &oracle,
            faults: &[],
            lost_videos: &[],
            exited_nodes: &[],
            pause_max: Duration::ZERO,
        };
        let report = ChaosReport {
            faults: faults.map(|fault| FaultRow::new(&record(fault), &oracle)).collect(),
            operations: Operation::ALL
                .map(|op| OperationRow::new(op, &oracle, Duration::from_secs(3_600)))
                .into(),
            promises: check_guarantees(&evidence).iter().map(GuaranteeRow::new).collect(),
            ..ChaosReport::default()
        };
        let shown = render(&report);
        let wide: Vec<_> = shown.lines().filter(|line| line.chars().count() > 80).collect();
        assert!(wide.is_empty(), "{}", wide.join("\n"));
    }
}
