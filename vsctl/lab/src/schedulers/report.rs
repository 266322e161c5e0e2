//! The results of `vsctl lab smart-vs-naive`.

use std::time::Duration;

use serde::Serialize;
use serde_json::Value;
use vs_client::cli::OutputFormat;
use vs_core::unit::millis;
use vsctl_terminal::output::{
    self,
    human::{number, text},
    schema::{Column, Schema, keys, row},
    style::Style,
};
use vsplay_core::{
    lab::{
        network::{STEP_MBPS, STEP_S, Scenario},
        predictors::{self, PREDICTORS},
        run::{Outcome, play},
        statistics::ratio,
        trace::Trace,
    },
    picker::Scheduler,
    report::rounded,
};

/// For each seed of a network, the outcomes in the order of [`Scheduler::ALL`].
#[derive(Debug)]
pub(crate) struct Runs {
    name: String,
    seeds: Vec<[Outcome; 4]>,
}

impl Runs {
    /// Plays the scenario with every scheduler and every seed.
    pub(crate) fn simulate(name: String, scenario: &Scenario, seeds: usize) -> Self {
        Self {
            name,
            seeds: (0..seeds)
                .map(|seed| Scheduler::ALL.map(|scheduler| play(scenario, scheduler, seed)))
                .collect(),
        }
    }

    fn mean(&self, scheduler: Scheduler, of: fn(&Outcome) -> f64) -> f64 {
        let sum: f64 = self.seeds.iter().map(|all| of(&all[scheduler as usize])).sum();
        rounded(sum / self.seeds.len() as f64)
    }

    fn mean_ms(&self, scheduler: Scheduler, seconds: fn(&Outcome) -> f64) -> u64 {
        millis(Duration::from_secs_f64(self.mean(scheduler, seconds)))
    }
}

/// Smart vs. round-robin, as fractions. A gain is null where round-robin has nothing to gain
/// on.
#[derive(Debug, Default, Serialize)]
struct Gains {
    startup_gain: Option<f64>,
    startup_gain_interval: Option<[f64; 2]>,
    stall_gain: Option<f64>,
    stall_gain_interval: Option<[f64; 2]>,
    extra_bytes: Option<f64>,
    extra_bytes_interval: Option<[f64; 2]>,
    runs: usize,
    throughput_gain: Option<f64>,
    throughput_gain_interval: Option<[f64; 2]>,
}

impl Gains {
    fn of(seeds: &[[Outcome; 4]]) -> Self {
        let change = |sign: f64, of: fn(&Outcome) -> f64| {
            let pairs: Vec<_> = seeds
                .iter()
                .map(|[smart, _, naive, _]| (sign * (of(smart) - of(naive)), of(naive)))
                .collect();
            ratio(&pairs)
                .map(|estimate| (rounded(estimate.value), estimate.interval.map(rounded)))
                .unzip()
        };

        let (startup_gain, startup_gain_interval) = change(-1.0, |run| run.startup_s);
        let (stall_gain, stall_gain_interval) = change(-1.0, |run| run.stall_s);
        let (extra_bytes, extra_bytes_interval) = change(1.0, |run| run.bytes as f64);
        let (throughput_gain, throughput_gain_interval) = change(1.0, |run| run.throughput_mbps);
        Self {
            startup_gain,
            startup_gain_interval,
            stall_gain,
            stall_gain_interval,
            extra_bytes,
            extra_bytes_interval,
            runs: seeds.len(),
            throughput_gain,
            throughput_gain_interval,
        }
    }
}

#[derive(Debug, Default, Serialize)]
struct NetworkRow {
    name: String,
    #[serde(flatten)]
    gains: Gains,
    schedulers: Vec<MeanRow>,
}

impl NetworkRow {
    fn new(runs: &Runs) -> Self {
        Self {
            name: runs.name.clone(),
            gains: Gains::of(&runs.seeds),
            schedulers: Scheduler::ALL.map(|by| MeanRow::new(runs, by)).into(),
        }
    }
}

row! {
    struct MeanRow(runs: &Runs, by: Scheduler) {
        network: String = runs.name.clone(),
        scheduler: &'static str = by.as_str(),
        start_ms: u64 = runs.mean_ms(by, |run| run.startup_s),
        stalls: f64 = runs.mean(by, |run| run.stalls as f64),
        stall_ms: u64 = runs.mean_ms(by, |run| run.stall_s),
        throughput_mbps: f64 = runs.mean(by, |run| run.throughput_mbps),
        hedges: f64 = runs.mean(by, |run| run.hedges as f64),
        buffer_min_ms: u64 = runs.mean_ms(by, |run| run.buffer_min_s),
    }
}

row! {
    pub(crate) struct RealRow(profile: &'static str, report: &Value, took: Duration) {
        network: &'static str = profile,
        scheduler: String = text(report, "scheduler"),
        start_ms: u64 = millis(took)
            .saturating_sub(number(report, "played_ms") + number(report, "rebuffer_ms")),
        stalls: u64 = number(report, "rebuffer_count"),
        stall_ms: u64 = number(report, "rebuffer_ms"),
        throughput_mbps: Value = report["throughput_mbps"].clone(),
        hedges: u64 = number(report, "hedges"),
        fetched_bytes: u64 = number(report, "bytes_fetched"),
    }
}

row! {
    struct PredictorRow(name: &'static str, sorted: &[f64]) {
        name: &'static str = name,
        median_error: Option<f64> = sorted.get(sorted.len() / 2).copied().map(rounded),
        mean_error: f64 = rounded(sorted.iter().sum::<f64>() / sorted.len() as f64),
    }
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct Report {
    /// Over all profiles and traces.
    #[serde(flatten)]
    gains: Gains,
    /// How many of the three nodes have a profile.
    affected: u8,
    profiles: Vec<NetworkRow>,
    traces: Vec<NetworkRow>,
    step: NetworkRow,
    predictors: Vec<PredictorRow>,
    real: Vec<RealRow>,
}

pub(crate) static REPORTS: Schema = Schema { id: "stall_gain", keys: keys::<Report>, columns: &[] };
static GAINS: Schema = Schema {
    id: "name",
    keys: keys::<NetworkRow>,
    columns: &[
        Column::custom("name", "NETWORK", |row, _| {
            if row["name"].is_null() { "all".to_owned() } else { text(row, "name") }
        }),
        Column::custom("startup_gain", "FASTER_START", |row, _| percent(row, "startup_gain")),
        Column::custom("stall_gain", "LESS_STALLING", |row, _| percent(row, "stall_gain")),
        Column::custom("throughput_gain", "MORE_THROUGHPUT", |row, _| {
            percent(row, "throughput_gain")
        }),
        Column::custom("extra_bytes", "EXTRA_BYTES", |row, _| percent(row, "extra_bytes")),
    ],
};
static MEANS: Schema = Schema {
    id: "network",
    keys: keys::<MeanRow>,
    columns: &[
        Column::text("network", "NETWORK"),
        Column::text("scheduler", "SCHEDULER"),
        Column::number("start_ms", "START_MS"),
        Column::custom("stalls", "STALLS", |row, _| tenths(&row["stalls"])).right(),
        Column::number("stall_ms", "STALL_MS"),
        Column::custom("throughput_mbps", "MBIT/S", |row, _| tenths(&row["throughput_mbps"]))
            .right(),
        Column::custom("hedges", "HEDGES", |row, _| tenths(&row["hedges"])).right(),
    ],
};
static ERRORS: Schema = Schema {
    id: "name",
    keys: keys::<PredictorRow>,
    columns: &[
        Column::text("name", "PREDICTOR"),
        Column::custom("median_error", "MEDIAN_ERROR", |row, _| percent(row, "median_error"))
            .right(),
        Column::custom("mean_error", "MEAN_ERROR", |row, _| percent(row, "mean_error")).right(),
    ],
};

fn tenths(value: &Value) -> String {
    format!("{:.1}", value.as_f64().unwrap_or(0.0))
}

/// A fraction in percent, with its interval if the row has one.
fn percent(row: &Value, key: &str) -> String {
    let interval = &row[format!("{key}_interval")];
    // Adding 0.0 turns -0.0 into 0.0, which prints without a sign.
    let as_percent = |value: &Value| value.as_f64().map(|part| (part * 100.0).round() + 0.0);
    match [&row[key], &interval[0], &interval[1]].map(as_percent) {
        [Some(value), Some(low), Some(high)] => format!("{value:>3}% ({low} to {high})"),
        [Some(value), ..] => format!("{value}%"),
        _ => "   -".to_owned(),
    }
}

impl Report {
    pub(super) fn new<'a>(
        affected: u8,
        profiles: &[Runs],
        traces: &[Runs],
        step: &Runs,
        recorded: impl Iterator<Item = &'a Trace>,
        real: Vec<RealRow>,
    ) -> Self {
        let errors = predictors::errors(recorded);
        let predictor = |(no, name)| {
            let mut own: Vec<f64> = errors.iter().map(|all| all[no]).collect();
            own.sort_by(f64::total_cmp);
            PredictorRow::new(name, &own)
        };
        let all_runs: Vec<_> =
            profiles.iter().chain(traces).flat_map(|runs| runs.seeds.clone()).collect();

        Self {
            gains: Gains::of(&all_runs),
            affected,
            profiles: profiles.iter().map(NetworkRow::new).collect(),
            traces: traces.iter().map(NetworkRow::new).collect(),
            step: NetworkRow::new(step),
            predictors: PREDICTORS.into_iter().enumerate().map(predictor).collect(),
            real,
        }
    }

    /// The report as text for people.
    pub(crate) fn render(&self, style: &Style) -> String {
        let networks = self.profiles.iter().chain(&self.traces);
        // The narrow table shows only smart and round-robin, which are the first and the third.
        let stride =
            if style.format == OutputFormat::Wide { 1 } else { Scheduler::RoundRobin as usize };
        let means: Vec<_> = networks
            .clone()
            .chain([&self.step])
            .flat_map(|row| row.schedulers.iter().step_by(stride))
            .collect();
        let gains: Vec<_> = networks
            .map(serde_json::to_value)
            .chain([serde_json::to_value(&self.gains)])
            .flatten()
            .collect();
        let least =
            |row: &MeanRow| format!("{} {:.1} s", row.scheduler, row.buffer_min_ms as f64 / 1e3);
        let least: Vec<_> = self.step.schedulers.iter().map(least).collect();

        let mut parts = vec![
            format!(
                "Averages of the simulated runs; the profile applies to {} of 3 nodes\n{}",
                self.affected,
                output::table(style, &MEANS, &means)
            ),
            format!(
                "Minimum buffer after one node steps down to {STEP_MBPS} Mbit/s at {STEP_S} s\n{}\n",
                least.join(", ")
            ),
            format!(
                "Bandwidth of the next chunk, on the traces\n{}",
                output::table(style, &ERRORS, &self.predictors)
            ),
            format!(
                "Smart vs. round-robin, with 95 % intervals\n{}",
                output::table(style, &GAINS, &gains)
            ),
        ];
        if !self.real.is_empty() {
            parts.push(format!(
                "Real runs; START_MS includes the start and exit of the process\n{}",
                output::table(style, &MEANS, &self.real)
            ));
        }
        parts.join("\n")
    }
}
