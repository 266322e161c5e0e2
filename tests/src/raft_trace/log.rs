//! A node's log, as far as its trace shows it.

use std::collections::BTreeMap;

use super::trace::Event;

/// The last entry of a snapshot has no checksum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) term: u64,
    pub(super) crc: Option<u64>,
}

/// The state of a log at an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LogEntry {
    Entry(Entry),
    Missing,
    /// The entry is in a snapshot, or may have been written without being traced.
    Unknown,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    entries: BTreeMap<u64, Entry>,
    /// The last index that is in a snapshot.
    purged: Option<u64>,
    /// After a start there may be more entries than were traced.
    has_unknown_end: bool,
}

impl Log {
    pub(super) fn at(&self, index: u64) -> LogEntry {
        match self.entries.get(&index) {
            Some(entry) => LogEntry::Entry(*entry),
            None if self.has_unknown_end || Some(index) <= self.last() => LogEntry::Unknown,
            None => LogEntry::Missing,
        }
    }

    pub(super) fn last(&self) -> Option<u64> {
        self.entries.last_key_value().map(|(index, _)| *index).max(self.purged)
    }

    /// Whether an entry at this index would replace a known one.
    pub(super) fn overwrites(&self, index: u64) -> bool {
        !self.has_unknown_end && Some(index) <= self.last()
    }

    pub(super) fn apply(&mut self, event: &Event) {
        match *event {
            Event::Start => self.has_unknown_end = true,
            Event::Append { term, index, crc } => {
                self.entries.split_off(&index);
                self.entries.insert(index, Entry { term, crc: Some(crc) });
                self.has_unknown_end = false;
            }
            Event::Truncate { from } => {
                self.has_unknown_end &= Some(from) > self.last().map(|last| last + 1);
                self.entries.split_off(&from);
            }
            Event::Purge { term, index } | Event::Install { term, index, .. } => {
                self.purge(term, index)
            }
            Event::Lead { .. } | Event::Apply { .. } => {}
        }
    }

    /// Everything up to this entry is in a snapshot. Known entries stay, unless the snapshot ends
    /// with another entry than this log has: then the log is discarded.
    fn purge(&mut self, term: u64, index: u64) {
        if !matches!(self.at(index), LogEntry::Entry(entry) if entry.term == term) {
            self.entries.clear();
        }
        self.purged = self.purged.max(Some(index));
        self.entries.entry(index).or_insert(Entry { term, crc: None });
    }
}
