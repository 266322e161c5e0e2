//! Recorded bandwidth over time.

/// When each step ends in seconds, and its Mbit/s. It repeats after the last.
#[derive(Clone, Debug, PartialEq)]
pub struct Trace(Vec<(f64, f64)>);

impl Trace {
    /// From steps of (seconds, Mbit/s). None if a number is negative or not finite, or nothing is
    /// carried.
    pub fn new(steps: impl IntoIterator<Item = (f64, f64)>) -> Option<Self> {
        let mut end_s = 0.0;
        let step = |(seconds, mbps): (f64, f64)| {
            end_s += seconds;
            (seconds >= 0.0 && mbps >= 0.0).then_some((end_s, mbps))
        };
        steps
            .into_iter()
            .map(step)
            .collect::<Option<_>>()
            .map(Self)
            .filter(|trace| trace.mean_mbps().is_normal())
    }

    /// Reads lines of a time in seconds and Mbit/s, which hold until the next line. `#` begins a
    /// comment.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let point = |line: &str| {
            let (time, mbps) = line.split_once(char::is_whitespace)?;
            Some((time.parse().ok()?, mbps.trim().parse().ok()?))
        };

        let lines = text
            .lines()
            .filter_map(|line| line.split('#').next())
            .map(str::trim)
            .filter(|line| !line.is_empty());
        let points: Vec<(f64, f64)> = lines.map(point).collect::<Option<_>>()?;
        Self::new(points.windows(2).map(|pair| (pair[1].0 - pair[0].0, pair[0].1)))
    }

    pub(super) fn length_s(&self) -> f64 {
        self.0.last().map_or(0.0, |(end_s, _)| *end_s)
    }

    /// The mean bandwidth, weighted by time.
    pub(super) fn mean_mbps(&self) -> f64 {
        let mut from_s = 0.0;
        let mut megabits = 0.0;
        for &(end_s, mbps) in &self.0 {
            megabits += (end_s - from_s) * mbps;
            from_s = end_s;
        }
        megabits / self.length_s()
    }

    pub(super) fn mbps_at(&self, time_s: f64) -> f64 {
        let time_s = time_s % self.length_s();
        self.0
            .get(self.0.partition_point(|(end_s, _)| *end_s <= time_s))
            .map_or(0.0, |(_, mbps)| *mbps)
    }

    /// Returns a copy of the trace with every bandwidth multiplied by `factor`.
    pub(super) fn scaled(&self, factor: f64) -> Self {
        Self(self.0.iter().map(|(end_s, mbps)| (*end_s, mbps * factor)).collect())
    }
}
