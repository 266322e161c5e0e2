//! Which chunks the scrub has not hashed since they were written.
//!
//! A node checks only the CRC-32C of an upload's chunks when it stores them. If a name is wrong, the
//! user should hear of it soon, and not with the next pass in two weeks. New chunks are hashed in the
//! hours and at the rate of the scrub, so a large import takes days.
//!
//! Records have rising sequence numbers, so one number says how far the scrub has come, and that is
//! all that a restart has to keep. A list of keys would grow with every chunk of a large import.

use std::{ops::RangeInclusive, time::Duration};

/// New chunks wait this long, so that hashing them does not slow their own upload down.
pub(crate) const NEW_CHUNK_DELAY: Duration = Duration::from_secs(600);

/// The progress of the scrub through new chunks, in sequence numbers.
#[derive(Clone, Debug)]
pub(crate) struct NewChunks {
    /// `None` until the directory is first seen. What it holds by then is not new.
    hashed_until: Option<u64>,
    due_until: u64,
    /// When the chunks up to this number become due.
    waiting: Option<(Duration, u64)>,
}

impl NewChunks {
    pub(crate) fn new(hashed_until: Option<u64>) -> Self {
        Self { hashed_until, due_until: 0, waiting: None }
    }

    pub(crate) fn hashed_until(&self) -> Option<u64> {
        self.hashed_until
    }

    /// Takes note of the last record that the directory has written.
    pub(crate) fn observe(&mut self, now: Duration, newest: u64) {
        let hashed_until = *self.hashed_until.get_or_insert(newest);
        if let Some((_, until)) = self.waiting.take_if(|(due_at, _)| *due_at <= now) {
            self.due_until = until;
        }
        if self.waiting.is_none() && newest > hashed_until.max(self.due_until) {
            self.waiting = Some((now + NEW_CHUNK_DELAY, newest));
        }
    }

    /// The chunks that are to be hashed now, if there are any.
    pub(crate) fn due(&self) -> Option<RangeInclusive<u64>> {
        Some(self.hashed_until? + 1..=self.due_until).filter(|due| !due.is_empty())
    }

    pub(crate) fn record_hashed_until(&mut self, sequence: u64) {
        self.hashed_until = Some(sequence);
    }
}
