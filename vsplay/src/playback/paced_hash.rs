//! Hashes a track a little at a time.
//!
//! Each chunk is verified before it is used, and the hash of its track is needed only at the end. Taking it at once would
//! double the work of filling the buffer, just when a start or a seek needs the processor. A thread with a low priority
//! could starve on a busy machine, and would then hold up the playback or its memory.

use std::collections::VecDeque;

use bytes::Bytes;
use vs_core::hash::{Hash, Hasher};

/// With 50 steps a second, this keeps up with 13 Mbit/s.
const STEP_BYTES: usize = 32 << 10;

#[derive(Debug)]
pub(super) struct PacedHasher {
    hasher: Hasher,
    waiting: VecDeque<Bytes>,
    waiting_bytes: usize,
    /// Bytes beyond this are hashed at once.
    waiting_bytes_max: usize,
}

impl PacedHasher {
    pub(super) fn new(waiting_bytes_max: usize) -> Self {
        Self {
            hasher: Hasher::default(),
            waiting: VecDeque::new(),
            waiting_bytes: 0,
            waiting_bytes_max,
        }
    }

    pub(super) fn push(&mut self, bytes: Bytes) {
        self.waiting_bytes += bytes.len();
        self.waiting.push_back(bytes);
        while self.waiting_bytes > self.waiting_bytes_max {
            self.step();
        }
    }

    /// Hashes a little of what is waiting.
    pub(super) fn step(&mut self) {
        let Some(oldest) = self.waiting.front_mut() else { return };
        let next = oldest.split_to(oldest.len().min(STEP_BYTES));
        if oldest.is_empty() {
            self.waiting.pop_front();
        }

        self.hasher.update(&next);
        self.waiting_bytes -= next.len();
    }

    /// The hash of all bytes so far.
    pub(super) fn hash(&self) -> Hash {
        let mut hasher = self.hasher.clone();
        self.waiting.iter().for_each(|bytes| hasher.update(bytes));
        hasher.finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hash_is_the_same_however_much_is_waiting() {
        let track = Bytes::from_iter((0..251).cycle().take(300_000));
        for limit in [0, 70_000, usize::MAX] {
            let mut hasher = PacedHasher::new(limit);
            for chunk in track.chunks(100_000) {
                hasher.push(track.slice_ref(chunk));
                assert!(hasher.waiting_bytes <= limit);
                hasher.step();
            }
            assert_eq!(hasher.hash(), Hash::of(&track));
        }
    }
}
