//! Events of the stream, and sinks.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use vs_core::{
    error::{ErrorCode, Failure},
    text::{sanitize, shell_quote},
};
use vs_json::values::{Timestamp, non_empty, timestamp};
use vs_wire::v1::{self, SinkState};
use vsctl_terminal::output::{
    human::comma_separated,
    schema::{Column, Schema, keys, keys_and, row},
};

/// A CloudEvent. Its data is passed on as it is, since later releases add types.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct EventRow {
    specversion: String,
    pub(crate) id: String,
    source: String,
    #[serde(rename = "type")]
    kind: String,
    subject: String,
    time: String,
    datacontenttype: String,
    data: Map<String, Value>,
}

impl EventRow {
    pub(crate) fn parse(json: &str) -> Result<Self, Failure> {
        serde_json::from_str(json)
            .map_err(|error| Failure::new(ErrorCode::Internal, "invalid event").because(error))
    }

    /// The line for people, with its time in whole seconds.
    pub(crate) fn line(&self) -> String {
        let Self { id, kind, subject, .. } = self;
        let time = self.time.split(['.', 'Z']).next().unwrap_or_default();
        let mut line = format!("{time}Z {id} {kind} {subject}");

        for (key, value) in &self.data {
            let text = match value {
                Value::String(text) => text.clone(),
                Value::Array(names) => {
                    Vec::from_iter(names.iter().filter_map(Value::as_str)).join(",")
                }
                _ => continue,
            };
            if !text.is_empty() && text != *subject {
                line += &format!("  {key}={}", shell_quote(&text));
            }
        }
        sanitize(&line) + "\n"
    }
}

pub(crate) static EVENTS: Schema = Schema {
    id: "id",
    keys: keys::<EventRow>,
    columns: &[
        Column::text("id", "ID"),
        Column::time("time", "WHEN"),
        Column::text("type", "TYPE"),
        Column::text("subject", "SUBJECT").elastic(),
    ],
};

row! {
    pub(crate) struct SinkRow(sink: &v1::Sink, new_secret: Option<String>) {
        name: String = sink.name.clone(),
        url: String = sink.url.clone(),
        types: Vec<String> = if sink.types.is_empty() { vec!["*".to_owned()] } else { sink.types.clone() },
        state: &'static str = state_name(sink.state()),
        position: String = sink.position.to_string(),
        lag: u64 = sink.lag,
        lag_ms: u64 = sink.lag_ms,
        delivered: u64 = sink.delivered,
        failures: u64 = sink.failures,
        skipped: u64 = sink.skipped,
        failing_since: Option<Timestamp> = timestamp(sink.failing_since_ms),
        error: Option<String> = non_empty(&sink.error),
        #[serde(skip_serializing_if = "Option::is_none")]
        secret: Option<String> = new_secret,
    }
}

fn state_name(state: SinkState) -> &'static str {
    match state {
        SinkState::Ok => "ok",
        SinkState::Failing => "failing",
        SinkState::Paused => "paused",
        SinkState::NeedsSecret => "needs_secret",
    }
}

row! {
    pub(crate) struct NotifierRow(sink: &v1::Sink, notifier: v1::NotifierInfo) {
        name: String = sink.name.clone(),
        kind: String = notifier.kind.clone(),
        state: &'static str = state_name(sink.state()),
        titles: bool = notifier.with_titles,
        open_problems: u64 = notifier.open_problems,
        delivered: u64 = sink.delivered,
        failures: u64 = sink.failures,
        failing_since: Option<Timestamp> = timestamp(sink.failing_since_ms),
        error: Option<String> = non_empty(&sink.error),
    }
}

pub(crate) static NOTIFIERS: Schema = Schema {
    id: "name",
    keys: keys::<NotifierRow>,
    columns: &[
        Column::text("name", "NAME").elastic(),
        Column::text("kind", "KIND"),
        Column::text("state", "STATE").essential(),
        Column::text("titles", "TITLES").wide(),
        Column::number("open_problems", "OPEN"),
        Column::number("delivered", "SENT"),
        Column::number("failures", "FAILURES"),
        Column::text("error", "ERROR").essential().elastic(),
    ],
};

pub(crate) static SINKS: Schema = Schema {
    id: "name",
    keys: keys::<SinkRow>,
    columns: &[
        Column::text("name", "SINK"),
        Column::text("state", "STATE").essential(),
        Column::number("lag", "LAG"),
        Column::number("delivered", "DELIVERED").minor(),
        Column::number("failures", "FAILURES"),
        Column::number("skipped", "SKIPPED"),
        Column::text("position", "POSITION").wide(),
        Column::custom("types", "TYPES", |sink, _| comma_separated(sink, "types"))
            .minor()
            .elastic(),
        Column::text("url", "URL").elastic(),
    ],
};

pub(crate) static NEW_SINKS: Schema =
    Schema { id: "name", keys: || keys_and::<SinkRow>("secret"), columns: &[] };
