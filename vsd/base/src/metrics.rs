//! The figures of one scrape. Each part of the node adds what it has counted, and
//! `prometheus-client` writes them.

use std::{collections::BTreeMap, fmt, time::Duration};

use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, MetricEncoder, NoLabelSet, text},
    metrics::MetricType,
    registry::Registry,
};
use vs_core::id::DirId;

pub type Labels = Vec<(&'static str, String)>;

/// One value of a metric.
#[derive(Debug)]
pub enum Value {
    /// An integer: a counter if the metric's name ends in `_total`, otherwise a gauge.
    Whole(u64),
    Fraction(f64),
    Histogram(Histogram),
}

/// A histogram of durations in seconds.
#[derive(Clone, Debug)]
pub struct Histogram {
    pub sum: f64,
    /// Each has its upper bound, and counts only what is above the one before.
    pub buckets: Vec<(f64, u64)>,
}

impl Histogram {
    pub fn new(bounds_s: &[impl Copy + Into<f64>]) -> Self {
        Self {
            sum: 0.0,
            buckets: bounds_s
                .iter()
                .copied()
                .map(Into::into)
                .chain([f64::INFINITY])
                .map(|bound| (bound, 0))
                .collect(),
        }
    }

    /// Counts a duration in its bucket.
    pub fn add(&mut self, took: Duration) {
        let seconds = took.as_secs_f64();
        self.sum += seconds;
        if let Some((_, count)) = self.buckets.iter_mut().find(|(bound, _)| seconds <= *bound) {
            *count += 1;
        }
    }
}

/// The metrics of one scrape, by name.
#[derive(Debug, Default)]
pub struct Metrics(BTreeMap<String, Family>);

#[derive(Debug)]
struct Family {
    help: &'static str,
    values: Vec<(Labels, Value)>,
}

impl Metrics {
    /// Adds one value. `name` is without the prefix `vsd_`, and the first `help` for a name is
    /// kept.
    pub fn push(&mut self, name: &str, help: &'static str, labels: Labels, value: Value) {
        self.0
            .entry(name.to_owned())
            .or_insert(Family { help, values: Vec::new() })
            .values
            .push((labels, value));
    }

    /// Adds a value without labels.
    pub fn total(&mut self, name: &str, help: &'static str, value: u64) {
        self.push(name, help, Labels::new(), Value::Whole(value));
    }

    /// Adds one value for each value of `label`.
    pub fn by(
        &mut self,
        label: &'static str,
        name: &str,
        help: &'static str,
        values: impl IntoIterator<Item = (impl ToString, u64)>,
    ) {
        for (key, value) in values {
            self.push(name, help, vec![(label, key.to_string())], Value::Whole(value));
        }
    }

    /// Adds one value for each chunk directory, as `dir_{name}`.
    pub fn per_dir(
        &mut self,
        name: &str,
        help: &'static str,
        values: impl Iterator<Item = (DirId, u64)>,
    ) {
        self.by("dir", &format!("dir_{name}"), help, values.map(|(dir, value)| (dir.0, value)));
    }

    /// The metrics that `part` adds.
    pub fn of(part: impl FnOnce(&mut Self)) -> Self {
        let mut metrics = Self::default();
        part(&mut metrics);
        metrics
    }

    /// Encodes the metrics as OpenMetrics text.
    pub fn encode(self) -> String {
        let mut registry = Registry::with_prefix("vsd");
        registry.register_collector(Box::new(self));

        let mut encoded = String::new();
        text::encode(&mut encoded, &registry).expect("writing to memory does not fail");
        encoded
    }
}

impl Collector for Metrics {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        for (name, Family { help, values }) in &self.0 {
            let counter = name.strip_suffix("_total");
            let kind = match values.first() {
                Some((_, Value::Histogram(_))) => MetricType::Histogram,
                _ if counter.is_some() => MetricType::Counter,
                _ => MetricType::Gauge,
            };
            let mut family =
                encoder.encode_descriptor(counter.unwrap_or(name), help, None, kind)?;

            for (labels, value) in values {
                let write = |to: &mut MetricEncoder| match value {
                    Value::Whole(count) if counter.is_some() => {
                        to.encode_counter::<NoLabelSet, _, u64>(count, None)
                    }
                    Value::Whole(number) => {
                        to.encode_gauge(&i64::try_from(*number).unwrap_or(i64::MAX))
                    }
                    Value::Fraction(number) => to.encode_gauge(number),
                    Value::Histogram(Histogram { sum, buckets }) => to
                        .encode_histogram::<NoLabelSet>(
                            *sum,
                            buckets.iter().map(|bucket| bucket.1).sum(),
                            buckets,
                            None,
                        ),
                };
                if labels.is_empty() {
                    write(&mut family)?;
                } else {
                    write(&mut family.encode_family(labels)?)?;
                }
            }
        }
        Ok(())
    }
}
