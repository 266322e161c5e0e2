//! What a cluster has to reach, and whether a figure does.

use serde::{Deserialize, Serialize};

use Limit::{Above, AtLeast, AtMost, Below};

/// How many clients fetch chunks, upload and play at once.
pub(crate) const REQUESTS: u16 = 100;
pub(crate) const UPLOADS: u16 = 10;
pub(crate) const PLAYERS: u16 = 100;
/// The bitrate of one viewer.
pub(crate) const VIEWER_MBIT_S: f64 = 5.0;

#[derive(Clone, Copy, Debug)]
enum Limit {
    Below,
    AtMost,
    AtLeast,
    Above,
}

/// One figure that is measured, and the limit that it has to keep.
#[derive(Debug)]
pub(crate) struct Target {
    pub name: &'static str,
    limit: (Limit, f64),
    unit: &'static str,
    pub(crate) method: &'static str,
}

const fn target(
    name: &'static str,
    limit: (Limit, f64),
    unit: &'static str,
    method: &'static str,
) -> Target {
    Target { name, limit, unit, method }
}

pub(crate) static TARGETS: [Target; 14] = [
    target(
        "startup",
        (Below, 2_000.0),
        "ms",
        "the slowest player, from its start to its first chunk",
    ),
    target("rebuffers", (AtMost, 1.0), "", "maximum per player"),
    target("buffer", (Above, 20.0), "s", "the lowest average of any player"),
    target(
        "chunk_get",
        (Below, 10.0),
        "ms",
        "median of verified chunks of up to 2 MiB, one at a time",
    ),
    target(
        "requests",
        (AtLeast, REQUESTS as f64),
        "",
        "concurrent clients fetching from one node without errors",
    ),
    target("node_response", (Below, 50.0), "ms", "95th percentile ping of the slowest node"),
    target("uploads", (AtLeast, UPLOADS as f64), "", "concurrent uploads without errors"),
    target(
        "playbacks",
        (AtLeast, PLAYERS as f64),
        "",
        "concurrent players that finish in real time",
    ),
    target("throughput", (Above, 40.0), "Mbit/s", "verified chunks from one node, one at a time"),
    target("load_spread", (Below, 15.0), "%", "variation between nodes in chunks sent to players"),
    target(
        "failover",
        (Below, 5_000.0),
        "ms",
        "from killing the leader until writes and reads resume",
    ),
    target(
        "api",
        (Below, 100.0),
        "ms",
        "95th percentile of the slowest of list, search, edit, status",
    ),
    target("upload_rate", (AtLeast, 1_000.0), "/h", "1 MB videos, uploaded and processed"),
    target(
        "node_viewers",
        (AtLeast, 100.0),
        "",
        "what one node sends to 100 clients, divided by 5 Mbit/s",
    ),
];

/// A figure, or why this cluster has none.
pub(crate) type Figure = Result<f64, String>;

/// Whether a figure has met its target.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Outcome {
    Met,
    Missed,
    #[default]
    Skipped,
}

/// One target in a report.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct ResultRow {
    pub name: String,
    pub(crate) value: Option<f64>,
    pub(crate) target: String,
    pub(crate) outcome: Outcome,
    /// Why there is no value.
    pub(crate) note: Option<String>,
}

impl Target {
    pub(crate) fn named(name: &str) -> Option<&'static Self> {
        TARGETS.iter().find(|target| target.name == name)
    }

    pub(crate) fn is_lower_better(&self) -> bool {
        matches!(self.limit.0, Below | AtMost)
    }

    /// As in `< 10 ms`.
    pub(crate) fn limit_text(&self) -> String {
        let sign = match self.limit.0 {
            Below => "<",
            AtMost => "<=",
            AtLeast => ">=",
            Above => ">",
        };
        format!("{sign} {} {}", self.limit.1, self.unit).trim_end().to_owned()
    }

    /// Compares a figure, rounded to two decimals, with the limit.
    pub(crate) fn judge(&self, figure: Figure) -> ResultRow {
        let value = figure.as_ref().ok().map(|value| (value * 100.0).round() / 100.0);
        let is_met = |value: f64| match self.limit {
            (Below, limit) => value < limit,
            (AtMost, limit) => value <= limit,
            (AtLeast, limit) => value >= limit,
            (Above, limit) => value > limit,
        };
        let outcome = match value {
            Some(value) if is_met(value) => Outcome::Met,
            Some(_) => Outcome::Missed,
            None => Outcome::Skipped,
        };

        ResultRow {
            name: self.name.to_owned(),
            value,
            target: self.limit_text(),
            outcome,
            note: figure.err(),
        }
    }
}

/// The results as a test suite in JUnit's XML.
pub(crate) fn junit(rows: &[ResultRow]) -> String {
    let escaped = |text: &str| {
        vs_core::text::sanitize(text)
            .replace('&', "&amp;")
            .replace('<', "&lt;")
            .replace('"', "&quot;")
    };
    let count = |outcome: Outcome| rows.iter().filter(|row| row.outcome == outcome).count();
    let failures = count(Outcome::Missed);
    let skipped = count(Outcome::Skipped);

    let mut xml = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned();
    xml += &format!(
        "<testsuite name=\"vsctl bench\" tests=\"{}\" failures=\"{failures}\" \
         skipped=\"{skipped}\">\n",
        rows.len()
    );
    for row in rows {
        let text = match row.value {
            Some(value) => escaped(&format!("{value}, target {}", row.target)),
            None => escaped(row.note.as_deref().unwrap_or_default()),
        };
        let body = match row.outcome {
            Outcome::Met => format!("<system-out>{text}</system-out>"),
            Outcome::Missed => format!("<failure message=\"{text}\"/>"),
            Outcome::Skipped => format!("<skipped message=\"{text}\"/>"),
        };
        xml +=
            &format!("  <testcase classname=\"bench\" name=\"{}\">{body}</testcase>\n", row.name);
    }
    xml + "</testsuite>\n"
}
