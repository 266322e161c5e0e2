//! Writes events to the journal, and deletes those that are past retention.

use vs_core::event_type::EventType;

use super::{
    changes::reports_of,
    context::{ApplyContext, ApplyResult},
};
use crate::meta::{
    command::events::EventsCommand,
    kv::TableError,
    replay_rules::Rule,
    table::{
        alarms::{Alarm, Alarms},
        journal::{self, About, Bounds, Journal, JournalEntry, Report, StreamPosition},
        response::Response,
        settings::SettingName,
        sinks::DETAIL_CHARS_MAX,
    },
    view::View,
};

impl ApplyContext<'_, '_> {
    /// Adds an event for each change that this command has made (EVT-1).
    pub(super) fn record_changes(&mut self) -> Result<(), TableError> {
        let reports = reports_of(self.txn)?;
        if reports.is_empty() || !self.view().follows(Rule::Events)? {
            return Ok(());
        }
        journal::append(self.txn, self.now, self.wall_ms, reports)
    }

    /// Adds an event about the whole cluster.
    pub(super) fn announce(&mut self, kind: EventType, detail: String) -> Result<(), TableError> {
        let report = Report { detail: Some(detail), ..Report::new(kind, About::Cluster) };
        journal::append(self.txn, self.now, self.wall_ms, vec![report])
    }

    pub(super) fn events_command(&mut self, command: &EventsCommand) -> ApplyResult {
        use EventsCommand::*;

        self.require_rule(Rule::Events)?;
        match command {
            SinkAdd { spec, is_paused } => self.sink_add(spec, *is_paused)?,
            SinkSet { spec } => self.sink_set(spec)?,
            SinkPause { name, is_paused } => self.sink_pause(name, *is_paused)?,
            SinkReplay { name, after } => self.sink_replay(name, *after)?,
            SinkRemove { name } => self.sink_remove(name)?,
            SinkProgressed { name, revision, progress } => {
                self.sink_progressed(name, *revision, progress)?
            }
            AlarmSet { alarm, cause, term } => {
                self.check_term(*term)?;
                self.alarm_set(*alarm, cause.as_deref())?;
            }
            SearchRebuild => {
                let report = Report::new(EventType::SearchRebuilding, About::Cluster);
                journal::append(self.txn, self.now, self.wall_ms, [report])?;
            }
        }
        Ok(Response::Done)
    }

    fn alarm_set(&mut self, alarm: Alarm, cause: Option<&str>) -> Result<(), TableError> {
        let mut raised = self.view().alarms()?;
        let has_changed =
            if cause.is_some() { raised.insert(alarm) } else { raised.remove(&alarm) };
        if !has_changed {
            return Ok(());
        }
        self.txn.put::<Alarms>(&(), &raised);

        let about = match alarm.node() {
            None => About::Cluster,
            Some(id) => match self.view().node(id)?.filter(|node| !node.removed) {
                Some(node) => About::Node { id, addr: node.spec.addr },
                // The alarms of a removed node end without it being up again.
                None => return Ok(()),
            },
        };
        let report = Report {
            detail: cause.map(|cause| cause.chars().take(DETAIL_CHARS_MAX).collect()),
            ..Report::new(alarm.event_type(cause.is_some()), about)
        };
        journal::append(self.txn, self.now, self.wall_ms, [report])
    }

    /// Returns how many events were deleted.
    pub(super) fn drop_expired_events(&mut self, limit: u32) -> Result<u32, TableError> {
        // Most steps of housekeeping are for something else, and should not read a page of events.
        if expired_events(self.view(), 1)?.is_empty() {
            return Ok(0);
        }

        let mut bounds = self.view().journal_bounds()?;
        let mut count = 0;
        for position in expired_events(self.view(), limit)? {
            self.txn.delete::<Journal>(&position.id);
            bounds.dropped = position;
            count += 1;
        }
        self.txn.put::<Bounds>(&(), &bounds);
        Ok(count)
    }
}

/// The oldest events, as far as they are too old or too many. No sink holds them back.
pub(super) fn expired_events(
    view: View<'_>,
    limit: u32,
) -> Result<Vec<StreamPosition>, TableError> {
    let last = view.journal_bounds()?.last;
    let now = view.cluster_time()?;
    let keep_ms = view.setting(SettingName::EventsKeep)?;
    let count_max = view.setting(SettingName::EventsMax)?;

    let is_expired = |event: &JournalEntry| {
        event.position.events_until(last) >= count_max || event.at.plus_ms(keep_ms) <= now
    };
    let oldest = view.journal(0, limit)?.into_iter();
    Ok(oldest.take_while(is_expired).map(|event| event.position).collect())
}
