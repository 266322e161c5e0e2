//! The log: to standard error, and its last lines in memory for `vsctl logs`. A warning that
//! repeats is logged once a minute.

use std::{
    collections::{HashMap, VecDeque},
    fmt,
    io::IsTerminal,
    sync::{LazyLock, Mutex, MutexGuard},
    time::{Duration, Instant},
};

use tracing::{Event, Level, Subscriber, field::Field};
use tracing_subscriber::{
    EnvFilter, Layer,
    layer::{Context, SubscriberExt},
    util::SubscriberInitExt,
};
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vs_wire::v1;

use crate::{
    config::{LogConfig, LogFormat},
    log_filter::directives,
    metrics::Metrics,
    system::wall_ms,
};

const LINES_MAX: usize = 2_000;
const REPEAT_INTERVAL: Duration = Duration::from_secs(60);
/// Fields that differ between repeats of one warning, by a time or a count in their text.
const CAUSE_FIELDS: [&str; 3] = ["error", "failure", "why"];

#[derive(Default)]
struct Recent {
    lines: VecDeque<v1::Line>,
    warned_at: HashMap<String, Instant>,
    repeats: u64,
}

fn recent() -> MutexGuard<'static, Recent> {
    static RECENT: LazyLock<Mutex<Recent>> = LazyLock::new(Mutex::default);
    lock(&RECENT)
}

/// Installs the logger of the process. It may be called only once.
pub fn init_logging(config: &LogConfig) -> Result<(), Failure> {
    let filter = EnvFilter::try_new(directives(&config.level)).map_err(|error| {
        Failure::new(ErrorCode::Config, "log.level is not valid").because(error)
    })?;

    let stderr = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    let stderr = match config.format {
        LogFormat::Json => stderr.json().flatten_event(true).boxed(),
        LogFormat::Text => stderr.with_ansi(std::io::stderr().is_terminal()).boxed(),
    };
    tracing_subscriber::registry().with(stderr).with(Recorder).with(filter).init();
    Ok(())
}

/// Up to `limit` log lines: the first ones after the sequence number `after`, or else the last
/// ones.
pub fn recent_lines(after: Option<u64>, limit: usize) -> Vec<v1::Line> {
    let lines = &recent().lines;
    let first = after.map_or(lines.len().saturating_sub(limit), |after| {
        lines.partition_point(|line| line.seq <= after)
    });
    lines.range(first..).take(limit).cloned().collect()
}

/// Adds the number of suppressed warnings to `to`.
pub fn metrics(to: &mut Metrics) {
    to.total(
        "log_repeats_total",
        "Warnings suppressed because they repeated within a minute.",
        recent().repeats,
    );
}

/// Keeps the last lines in memory, and suppresses repeated warnings.
struct Recorder;

impl<S: Subscriber> Layer<S> for Recorder {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        let level = *event.metadata().level();
        let mut line = v1::Line {
            at_ms: wall_ms(),
            kind: level.as_str().to_lowercase(),
            ..Default::default()
        };

        // Repeats are recognized by the text of all fields, without the digits in a cause.
        let mut key = String::new();
        event.record(&mut |field: &Field, value: &dyn fmt::Debug| {
            let text = format!("{value:?}").trim_matches('"').to_owned();
            key.extend(
                text.chars()
                    .filter(|c| !c.is_ascii_digit() || !CAUSE_FIELDS.contains(&field.name())),
            );
            line.fields.insert(field.name().to_owned(), text);
        });
        line.message = line.fields.remove("message").unwrap_or_default();

        // a change of state is no repeat: without it, the last line would tell the opposite
        let may_repeat = level <= Level::WARN && !line.fields.contains_key("was");
        recent().add(line, may_repeat.then_some(key), Instant::now())
    }
}

impl Recent {
    /// Returns whether the line is to be logged.
    fn add(&mut self, line: v1::Line, warning: Option<String>, now: Instant) -> bool {
        if let Some(key) = warning {
            self.warned_at.retain(|_, at| now - *at < REPEAT_INTERVAL);
            if self.warned_at.contains_key(&key) {
                self.repeats += 1;
                return false;
            }
            if self.warned_at.len() < LINES_MAX {
                self.warned_at.insert(key, now);
            }
        }

        // numbers go on rising after a restart, so that a follower misses no line
        let seq = self.lines.back().map_or(line.at_ms * 1_000, |last| last.seq + 1);
        if self.lines.len() == LINES_MAX {
            self.lines.pop_front();
        }
        self.lines.push_back(v1::Line { seq, ..line });
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_is_logged_once_a_minute_for_each_subject() {
        tracing::subscriber::with_default(tracing_subscriber::registry().with(Recorder), || {
            (0..100).for_each(|nth| {
                tracing::warn!(node = nth % 2, error = format!("after {nth} ms"), "no answer")
            });
        });
        assert_eq!(
            recent_lines(None, 100).iter().map(|line| &line.fields["node"]).collect::<Vec<_>>(),
            ["0", "1"]
        );
        let (mut log, began) = (Recent::default(), Instant::now());
        let logged = (0..150).filter(|s| {
            log.add(v1::Line::default(), Some(String::new()), began + Duration::from_secs(*s))
        });
        assert_eq!(logged.collect::<Vec<_>>(), [0, 60, 120]);
    }
}
