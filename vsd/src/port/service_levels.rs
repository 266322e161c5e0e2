//! Counts how requests end and how long their responses take to begin.

use std::{collections::BTreeMap, sync::Mutex, time::Duration};

use axum::response::Response;
use vs_core::{error::ErrorCode, sync::lock};
use vsd_base::metrics::{Histogram, Metrics, Value};
use vsd_core_state::access::caller::Caller;

use super::permissions::{INTERNAL, LONG, PROBES, UPLOADS};

/// The bounds of the histogram of durations. The alert for slow answers needs a bound at 1 s.
const BOUNDS_S: [f64; 9] = [0.005, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0];

/// How a request has ended, for the metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    /// This node could not serve it.
    Failed,
    /// The request succeeded, or failed with a client error.
    Ok,
    /// The caller was not allowed to make it, or was above a limit.
    Refused,
}

impl Outcome {
    const ALL: [Self; 3] = [Self::Failed, Self::Ok, Self::Refused];

    pub(super) fn of(error: Option<ErrorCode>, response: &Response) -> Self {
        match error {
            Some(
                ErrorCode::Denied
                | ErrorCode::Unauthenticated
                | ErrorCode::Untrusted
                | ErrorCode::Limited,
            ) => Self::Refused,
            Some(code) if code == ErrorCode::Internal || code.is_retryable() => Self::Failed,
            _ if response.status().is_server_error() => Self::Failed,
            _ => Self::Ok,
        }
    }

    fn label(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::Ok => "ok",
            Self::Refused => "refused",
        }
    }
}

/// Which service levels a request counts for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A client expects its answer at once.
    Prompt,
    /// A client request that takes as long as its upload or its work does.
    Long,
    /// A request from a node or from monitoring. Heartbeats and probes are so frequent that they
    /// would mask what clients experience.
    Internal,
}

impl Kind {
    const ALL: [Self; 3] = [Self::Prompt, Self::Long, Self::Internal];

    /// The kind of a request. Without TLS, a node can be told from a client only by what it asks
    /// for.
    pub(super) fn of(caller: &Caller, route: &str, path: &str) -> Self {
        let is_of_node = matches!(caller, Caller::Node(_)) || path.starts_with("/vs.v1.Peer/");
        if is_of_node || PROBES.contains(&route) || INTERNAL.contains(&route) {
            Self::Internal
        } else if UPLOADS.contains(&route) || LONG.contains(&route) {
            Self::Long
        } else {
            Self::Prompt
        }
    }

    fn label(self) -> &'static str {
        match self {
            Self::Prompt => "prompt",
            Self::Long => "long",
            Self::Internal => "internal",
        }
    }
}

#[derive(Debug)]
pub(super) struct ServiceLevels(Mutex<BTreeMap<(Kind, Outcome), Histogram>>);

/// Every series begins at 0, or Prometheus would miss the first failures.
impl Default for ServiceLevels {
    fn default() -> Self {
        let keys =
            Kind::ALL.into_iter().flat_map(|kind| Outcome::ALL.map(|outcome| (kind, outcome)));
        Self(Mutex::new(keys.map(|key| (key, Histogram::new(&BOUNDS_S))).collect()))
    }
}

impl ServiceLevels {
    pub(super) fn record(&self, kind: Kind, outcome: Outcome, took: Duration) {
        lock(&self.0).entry((kind, outcome)).and_modify(|durations| durations.add(took));
    }

    /// Counts the requests that came neither from a node nor from monitoring.
    pub(super) fn client_requests(&self) -> u64 {
        let all = lock(&self.0);
        let of_clients = all.iter().filter(|((kind, _), _)| *kind != Kind::Internal);
        of_clients.flat_map(|(_, durations)| &durations.buckets).map(|(_, count)| count).sum()
    }

    pub(super) fn metrics(&self, to: &mut Metrics) {
        let all = lock(&self.0).clone();

        let mut totals = BTreeMap::<_, u64>::new();
        for ((kind, outcome), durations) in all {
            let count: u64 = durations.buckets.iter().map(|(_, count)| count).sum();
            *totals.entry(outcome.label()).or_default() += count;

            let labels =
                vec![("kind", kind.label().to_owned()), ("outcome", outcome.label().to_owned())];
            let help = "Time from a call or HTTP request to the start of its response.";
            to.push("request_duration_seconds", help, labels, Value::Histogram(durations));
        }

        let help = "Calls and HTTP requests; those this node could not serve count as failed.";
        to.by("outcome", "requests_total", help, totals);
    }
}
