//! Adds, changes and removes sinks, and records their progress.

use std::collections::BTreeMap;

use super::context::{ApplyContext, ApplyError, check_count, check_text, reject};
use crate::meta::table::{
    accounts::NAME_CHARS_MAX,
    counters::{self, Counter},
    journal::StreamPosition,
    notes::Notes,
    rejection::{Reason, Subject},
    sinks::{
        AUTHORITIES_CHARS_MAX, NotifierKind, SINK_URL_CHARS_MAX, SINKS_MAX, SinkProgress,
        SinkRecord, SinkSpec, Sinks,
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn sink_add(&mut self, spec: &SinkSpec, is_paused: bool) -> Result<(), ApplyError> {
        check_spec(spec)?;
        if self.view().sink(&spec.name)?.is_some() {
            return reject(Reason::SinkExists { name: spec.name.clone() });
        }
        check_count(Subject::Sinks, self.view().sinks()?.len() + 1, SINKS_MAX)?;

        let revision = counters::allocate(self.txn, Counter::SinkRevision)?;
        let position = self.view().journal_bounds()?.last;
        let sink = SinkRecord {
            spec: spec.clone(),
            is_paused,
            revision,
            positioned_at_revision: revision,
            progress: SinkProgress { position, ..SinkProgress::default() },
        };
        self.txn.put::<Sinks>(&spec.name, &sink);
        self.forget_missing_notifier(&spec.name).map(drop)
    }

    pub(super) fn note_missing_notifiers(
        &mut self,
        kinds: &BTreeMap<String, NotifierKind>,
    ) -> Result<(), ApplyError> {
        let mut notes = self.view().notes()?;
        for (name, kind) in kinds {
            check_name(name)?;
            if self.view().sink(name)?.is_none() {
                notes.missing_notifiers.insert(name.clone(), *kind);
            }
        }

        check_count(Subject::Sinks, notes.missing_notifiers.len(), SINKS_MAX)?;
        self.txn.put::<Notes>(&(), &notes);
        Ok(())
    }

    /// Returns whether a notifier of this name was listed as missing.
    fn forget_missing_notifier(&mut self, name: &str) -> Result<bool, ApplyError> {
        let mut notes = self.view().notes()?;
        let was_missing = notes.missing_notifiers.remove(name).is_some();
        if was_missing {
            self.txn.put::<Notes>(&(), &notes);
        }
        Ok(was_missing)
    }

    pub(super) fn sink_set(&mut self, spec: &SinkSpec) -> Result<(), ApplyError> {
        check_spec(spec)?;
        self.revise_sink(&spec.name, |sink| sink.spec = spec.clone())
    }

    pub(super) fn sink_pause(&mut self, name: &str, is_paused: bool) -> Result<(), ApplyError> {
        self.revise_sink(name, |sink| sink.is_paused = is_paused)
    }

    pub(super) fn sink_replay(&mut self, name: &str, after: u64) -> Result<(), ApplyError> {
        let bounds = self.view().journal_bounds()?;
        if after > bounds.last.id {
            return reject(Reason::EventInFuture { id: after, last: bounds.last.id });
        }

        let next = self.view().journal(after, 1)?.pop();
        let position = next.map_or(bounds.last, |next| StreamPosition {
            id: after.max(bounds.dropped.id),
            number: next.position.number - 1,
        });
        self.revise_sink(name, |sink| {
            sink.progress.skipped += sink.progress.position.events_until(bounds.dropped);
            sink.progress.position = position;
            sink.positioned_at_revision = sink.revision;
        })
    }

    pub(super) fn sink_remove(&mut self, name: &str) -> Result<(), ApplyError> {
        if self.forget_missing_notifier(name)? {
            return Ok(());
        }

        let sink = self.require_sink(name)?;
        self.txn.delete::<Sinks>(&sink.spec.name);
        Ok(())
    }

    pub(super) fn sink_progressed(
        &mut self,
        name: &str,
        revision: u64,
        progress: &SinkProgress,
    ) -> Result<(), ApplyError> {
        let mut sink = self.require_sink(name)?;

        // A late report must neither undo a replay, nor set the sink back behind another leader's.
        if revision >= sink.positioned_at_revision && progress.position >= sink.progress.position {
            sink.progress = progress.clone();
            self.txn.put::<Sinks>(&sink.spec.name, &sink);
        }
        Ok(())
    }

    /// Gives a sink its next revision, and then changes it.
    fn revise_sink(
        &mut self,
        name: &str,
        change: impl FnOnce(&mut SinkRecord),
    ) -> Result<(), ApplyError> {
        let mut sink = self.require_sink(name)?;
        sink.revision = counters::allocate(self.txn, Counter::SinkRevision)?;
        change(&mut sink);
        self.txn.put::<Sinks>(&sink.spec.name, &sink);
        Ok(())
    }

    fn require_sink(&self, name: &str) -> Result<SinkRecord, ApplyError> {
        check_name(name)?;
        match self.view().sink(name)? {
            Some(sink) => Ok(sink),
            None => reject(Reason::NoSink { name: name.to_owned() }),
        }
    }
}

fn check_spec(spec: &SinkSpec) -> Result<(), ApplyError> {
    check_name(&spec.name)?;
    check_text(Subject::Address, &spec.url, SINK_URL_CHARS_MAX)?;
    check_text(Subject::Authorities, &spec.authorities_pem, AUTHORITIES_CHARS_MAX)
}

fn check_name(name: &str) -> Result<(), ApplyError> {
    if is_plain_name(name) {
        Ok(())
    } else {
        reject(Reason::InvalidSinkName { limit: NAME_CHARS_MAX })
    }
}

/// Names stand in labels of metrics and in commands, so they need no quoting in either.
pub(super) fn is_plain_name(name: &str) -> bool {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    is_plain && !name.starts_with('-') && (1..=NAME_CHARS_MAX).contains(&name.len())
}
