//! What the pass over an arriving file finds: its SHA-256, and a CRC-32C for each chunk.
//!
//! The checksums show later whether the spool still has the bytes that were hashed. They are kept
//! in memory only. After a restart the proof hashes the file instead.

use vs_core::{
    crc::Crc,
    hash::{Hash, Hasher},
};

/// The hash and the checksums of the same bytes. Only an [`ArrivalHasher`] makes one.
#[derive(Clone, Debug)]
pub struct ReceivedFile {
    sha256: Hash,
    crcs: Vec<Crc>,
}

impl ReceivedFile {
    pub fn sha256(&self) -> Hash {
        self.sha256
    }

    pub(super) fn crcs(&self) -> &[Crc] {
        &self.crcs
    }
}

/// Hashes a file that arrives in slices of any length.
#[derive(Debug)]
pub struct ArrivalHasher {
    hasher: Hasher,
    chunk_bytes: usize,
    crcs: Vec<Crc>,
    /// The bytes that the last chunk can still take.
    room: usize,
}

impl ArrivalHasher {
    /// For a file that is cut into chunks of this length.
    #[must_use]
    pub fn new(chunk_bytes: usize) -> Self {
        Self { hasher: Hasher::default(), chunk_bytes, crcs: Vec::new(), room: 0 }
    }

    pub fn update(&mut self, mut bytes: &[u8]) {
        while !bytes.is_empty() {
            if self.room == 0 {
                self.crcs.push(Crc::default());
                self.room = self.chunk_bytes;
            }
            let (slice, rest) = bytes.split_at(bytes.len().min(self.room));

            self.crcs.last_mut().expect("one was pushed").append(slice);
            self.hasher.update(slice);
            self.room -= slice.len();
            bytes = rest;
        }
    }

    /// What has arrived so far.
    #[must_use]
    pub fn received(&self) -> ReceivedFile {
        ReceivedFile { sha256: self.hasher.clone().finish(), crcs: self.crcs.clone() }
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    proptest! {
        #[test]
        fn the_result_does_not_depend_on_the_slices(
            slices in vec(vec(any::<u8>(), 0..30), 0..8),
            chunk_bytes in 1_usize..20,
        ) {
            let mut hasher = ArrivalHasher::new(chunk_bytes);
            slices.iter().for_each(|slice| hasher.update(slice));

            let file = slices.concat();
            let received = hasher.received();
            prop_assert_eq!(received.sha256, Hash::of(&file));
            prop_assert_eq!(received.crcs, Vec::from_iter(file.chunks(chunk_bytes).map(Crc::of)));
        }
    }
}
