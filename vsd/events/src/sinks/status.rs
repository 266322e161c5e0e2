//! How the sinks are doing. It is all in the state, so every node says the same.

use vs_core::error::Failure;
use vs_wire::v1::{self, SinkState};
use vsd_base::{metrics::Metrics, system::wall_ms};
use vsd_core_state::meta::{
    View,
    table::sinks::{NotifierKind, SinkRecord},
};

use super::{address::Address, link::check_has_secrets};

pub fn describe_all(view: &View<'_>) -> Result<v1::Sinks, Failure> {
    let all: Vec<_> =
        view.sinks()?.into_iter().map(|sink| describe(view, sink)).collect::<Result<_, _>>()?;
    let (mut notifiers, items): (Vec<_>, _) =
        all.into_iter().partition(|sink| sink.notifier.is_some());

    let missing = view.notes()?.missing_notifiers.into_iter();
    notifiers.extend(missing.map(|(name, kind)| describe_missing(name, kind)));
    Ok(v1::Sinks { items, notifiers })
}

/// Describes a notifier of which a restore has brought back only the name and the kind.
pub(super) fn describe_missing(name: String, kind: NotifierKind) -> v1::Sink {
    v1::Sink {
        name,
        state: SinkState::NeedsSecret.into(),
        notifier: Some(v1::NotifierInfo { kind: kind.as_str().to_owned(), ..Default::default() }),
        ..Default::default()
    }
}

pub(super) fn describe(view: &View<'_>, sink: SinkRecord) -> Result<v1::Sink, Failure> {
    let SinkRecord { spec, is_paused, mut progress, .. } = sink;
    let state = if check_has_secrets(&spec).is_err() {
        SinkState::NeedsSecret
    } else if is_paused {
        SinkState::Paused
    } else if progress.outage.is_some() {
        SinkState::Failing
    } else {
        SinkState::Ok
    };

    // A notifier reads no events, so it is never behind.
    let bounds = view.journal_bounds()?;
    if spec.notifier.is_some() {
        progress.position = bounds.last;
    }

    // A sink that runs counts what it skips itself. Its recorded position is a little behind.
    let overtaken = if is_paused { progress.position.events_until(bounds.dropped) } else { 0 };
    let oldest_waiting = view.journal(progress.position.id, 1)?.pop();
    let now = view.clock()?.estimate_at(wall_ms());

    Ok(v1::Sink {
        state: state.into(),
        types: spec.types.patterns().to_vec(),
        uses_secret: Address::parse(&spec.url).is_ok_and(|address| address.uses_secret()),
        position: progress.position.id,
        lag: progress.position.max(bounds.dropped).events_until(bounds.last),
        lag_ms: oldest_waiting.map_or(0, |event| now.0.saturating_sub(event.at.0)),
        delivered: progress.delivered,
        skipped: progress.skipped + overtaken,
        skipped_at_ms: progress.skipped_at_ms.unwrap_or(0),
        failures: progress.failures,
        failing_since_ms: progress.outage.as_ref().map_or(0, |outage| outage.since_ms),
        error: progress.outage.map(|outage| outage.last_error).unwrap_or_default(),
        name: spec.name,
        url: spec.url,
        authorities_pem: spec.authorities_pem,
        notifier: spec.notifier.map(|notifier| v1::NotifierInfo {
            kind: notifier.kind.as_str().to_owned(),
            with_titles: notifier.with_titles,
            open_problems: progress.announced.len() as u64,
        }),
    })
}

/// Adds the metrics whose names begin with `sink_`.
pub fn metrics(sinks: &[v1::Sink], to: &mut Metrics) {
    for sink in sinks {
        let is_stopped = matches!(sink.state(), SinkState::Paused | SinkState::NeedsSecret);
        for (name, help, value) in [
            ("sink_lag_events", "Events that the sink has not processed yet.", sink.lag),
            ("sink_lag_seconds", "Age of the oldest unprocessed event.", sink.lag_ms / 1_000),
            ("sink_delivered_total", "Events acknowledged by the receiver.", sink.delivered),
            ("sink_failures_total", "Failed delivery attempts.", sink.failures),
            ("sink_skipped_total", "Events deleted by retention before delivery.", sink.skipped),
            (
                "sink_failing",
                "1 while deliveries are failing.",
                (sink.state() == SinkState::Failing).into(),
            ),
            ("sink_paused", "1 while the sink is paused.", is_stopped.into()),
        ] {
            to.by("sink", name, help, [(&sink.name, value)]);
        }
    }
}
