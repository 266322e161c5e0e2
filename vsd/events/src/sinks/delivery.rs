//! Runs one sink: sends its events in order, retries, and records how far it has come.

use std::time::Duration;

use tokio::{
    sync::watch,
    time::{Instant, sleep, sleep_until},
};
use tokio_util::sync::CancellationToken;
use vs_core::{backoff::Backoff, error::Failure, unit::duration_in_words};
use vsd_base::system::wall_ms;
use vsd_core_state::meta::{
    EventsCommand,
    table::{
        journal::StreamPosition,
        sinks::{SinkProgress, SinkRecord},
    },
};
use vsd_meta::Meta;

use super::{link::Link, refusal::Refusal};
use crate::cloud_event::Message;

const BATCH_EVENTS_MAX: u32 = 1_000;
/// A new leader repeats what was delivered in about this time.
const RECORD_INTERVAL: Duration = Duration::from_millis(500);
const FIRST_RETRY: Duration = Duration::from_millis(250);
/// As Standard Webhooks advises. Many receivers do their work before they answer.
const WEBHOOK_TIMEOUT: Duration = Duration::from_secs(30);
/// The longest time from one attempt to the next, which is also how long a broker may take.
const EARLY_INTERVAL_MAX: Duration = Duration::from_secs(9);
const LATE_INTERVAL_MAX: Duration = Duration::from_secs(30);
/// For how long of an outage the early limit holds.
const EARLY_TIME: Duration = Duration::from_secs(600);

/// Delivers until `stop` is cancelled, or an admin changes the sink.
pub(super) async fn run(meta: Meta, sink: SinkRecord, stop: CancellationToken) {
    let progress = watch::Sender::new(sink.progress.clone());
    let delivery = Delivery { meta, sink, progress };
    tokio::select! {
        () = delivery.keep_sending() => {}
        () = delivery.keep_recording() => {}
        () = stop.cancelled() => {}
    }

    // Whoever runs the sink next then repeats nothing.
    if *delivery.progress.borrow() != delivery.sink.progress {
        delivery.record().await;
    }
}

struct Delivery {
    meta: Meta,
    /// As it was at the start.
    sink: SinkRecord,
    progress: watch::Sender<SinkProgress>,
}

/// The next events of a sink.
#[derive(Default)]
struct Batch {
    messages: Vec<Message>,
    /// The stream position of each message.
    positions: Vec<StreamPosition>,
    /// The position of the last event read, of any type, or the sink's position if none was read.
    end: StreamPosition,
    has_more: bool,
}

/// How an attempt that did not fail has ended.
enum Outcome {
    CaughtUp,
    MoreToSend,
    SinkChanged,
}

impl Delivery {
    async fn keep_sending(&self) {
        let mut link = Link::new(self.meta.clone(), self.sink.spec.clone());
        let mut applied = self.meta.watch_applied();
        let mut failures_in_a_row = 0;
        loop {
            let began = Instant::now();
            applied.mark_unchanged();
            match self.send_batch(&mut link).await {
                Ok(Outcome::SinkChanged) => return,
                Ok(Outcome::MoreToSend) => tokio::task::yield_now().await,
                Ok(Outcome::CaughtUp) => {
                    sleep_until(began + link.gather_time()).await;
                    if applied.changed().await.is_err() {
                        return;
                    }
                }
                Err(Refusal { failure, pause }) => {
                    let has_failed_before = self.progress.borrow().outage.is_some();
                    failures_in_a_row = if has_failed_before { failures_in_a_row + 1 } else { 0 };
                    if let Some(pause) = pause {
                        let wait = format!("retrying in {}", duration_in_words(pause));
                        self.note_failure(&failure.because(wait));
                        sleep(pause).await;
                    } else {
                        self.note_failure(&failure);
                    }

                    let backoff = Backoff { first: FIRST_RETRY, max: self.interval_max() };
                    sleep_until(began + backoff.nth(failures_in_a_row)).await;
                }
            }
        }
    }

    async fn send_batch(&self, link: &mut Link) -> Result<Outcome, Refusal> {
        let Some(batch) = self.read_batch()? else { return Ok(Outcome::SinkChanged) };

        let timeout = if link.is_webhook() { WEBHOOK_TIMEOUT } else { self.interval_max() };
        let mut sent = 0;
        while sent < batch.messages.len() {
            let rest = &batch.messages[sent..];
            // An admin needs the id to pass over an event that is always refused.
            let count = link.send(rest, timeout).await.map_err(|Refusal { failure, pause }| {
                let at_event = Failure::new(failure.code, format!("at event {}", rest[0].id));
                Refusal { failure: at_event.because(failure), pause }
            })?;
            sent += count;
            self.advance(batch.positions[sent - 1], count);
        }

        // This also ends an outage if a replay has passed over the failed event.
        self.advance(batch.end, 0);
        Ok(if batch.has_more { Outcome::MoreToSend } else { Outcome::CaughtUp })
    }

    /// `None` if the sink has changed. That is read together with the events, so that none that
    /// comes after a pause or a removal is sent.
    fn read_batch(&self) -> Result<Option<Batch>, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let spec = &self.sink.spec;
        if view.sink(&spec.name)?.is_none_or(|now| now.revision != self.sink.revision) {
            return Ok(None);
        }

        let bounds = view.journal_bounds()?;
        self.skip_until(bounds.dropped);

        let after = self.progress.borrow().position;
        let mut batch = Batch { end: after, ..Batch::default() };
        for entry in view.journal(after.id, BATCH_EVENTS_MAX)? {
            if spec.types.includes(entry.report.kind) {
                batch.messages.push(Message::of(&entry, self.meta.cluster_id()));
                batch.positions.push(entry.position);
            }
            batch.end = entry.position;
            batch.has_more = entry.position < bounds.last;
        }
        Ok(Some(batch))
    }

    fn skip_until(&self, dropped: StreamPosition) {
        let skipped = self.progress.borrow().position.events_until(dropped);
        if skipped == 0 {
            return;
        }

        let why = format!("{skipped} were deleted before they were delivered");
        tracing::warn!(sink = self.sink.spec.name, why, "a sink has skipped events");
        self.progress.send_modify(|progress| {
            progress.position = dropped;
            progress.skipped += skipped;
            progress.skipped_at_ms = Some(wall_ms());
        });
    }

    fn advance(&self, position: StreamPosition, delivered: usize) {
        self.progress.send_modify(|progress| {
            progress.position = position;
            progress.delivered += delivered as u64;
            if progress.outage.take().is_some() {
                tracing::info!(sink = self.sink.spec.name, "a sink has recovered");
            }
        });
    }

    fn note_failure(&self, failure: &Failure) {
        tracing::warn!(sink = self.sink.spec.name, %failure, "cannot deliver events; will retry");
        self.progress
            .send_modify(|progress| progress.note_failure(&failure.to_string(), wall_ms()));
    }

    fn interval_max(&self) -> Duration {
        let since_ms = self.progress.borrow().outage.as_ref().map(|outage| outage.since_ms);
        let lasted =
            Duration::from_millis(since_ms.map_or(0, |since| wall_ms().saturating_sub(since)));
        if lasted < EARLY_TIME { EARLY_INTERVAL_MAX } else { LATE_INTERVAL_MAX }
    }

    /// This runs beside the sending, which so never waits for a commit.
    async fn keep_recording(&self) {
        let mut recorded = self.sink.progress.clone();
        let mut changes = self.progress.subscribe();
        while changes.wait_for(|progress| *progress != recorded).await.is_ok() {
            recorded = self.record().await.unwrap_or(recorded);
            sleep(RECORD_INTERVAL).await;
        }
    }

    /// Returns what was committed, if anything was.
    async fn record(&self) -> Option<SinkProgress> {
        let progress = self.progress.borrow().clone();
        let command = EventsCommand::SinkProgressed {
            name: self.sink.spec.name.clone(),
            revision: self.sink.revision,
            progress: progress.clone(),
        };
        let proposed = self.meta.propose(command.into()).await;
        proposed
            .inspect_err(|error| tracing::debug!(%error, "cannot record the position of a sink"))
            .ok()?;
        Some(progress)
    }
}
