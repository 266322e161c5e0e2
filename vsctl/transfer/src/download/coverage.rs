//! Shows that the verified chunks of a download make up the whole file.
//!
//! A hash of the whole file finds a hole or a chunk at a wrong offset by itself. The hashes of
//! single chunks do not, so this check takes its place (INT-1).

use std::collections::BTreeMap;

use vs_core::{
    error::{ErrorCode, Failure},
    manifest::ChunkRef,
};

/// A chunk whose bytes have matched its hash, and the offset at which they were written or read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct VerifiedExtent {
    pub(super) offset: u64,
    pub(super) chunk: ChunkRef,
}

/// The verified chunks of a file, by their offsets.
#[derive(Debug, Default)]
pub(super) struct Coverage {
    chunks: BTreeMap<u64, ChunkRef>,
    bytes: u64,
}

impl Coverage {
    pub(super) fn extend(&mut self, extents: &[VerifiedExtent]) {
        for extent in extents {
            self.chunks.insert(extent.offset, extent.chunk);
            self.bytes += u64::from(extent.chunk.bytes);
        }
    }

    /// The length of all verified chunks together.
    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    pub(super) fn has_chunk_at(&self, offset: u64) -> bool {
        self.chunks.contains_key(&offset)
    }

    /// Checks that a file of this length consists of the `expected` chunks, end to end, and that
    /// nothing else was written to it.
    pub(super) fn check(
        &self,
        expected: impl IntoIterator<Item = ChunkRef>,
        file_bytes: u64,
    ) -> Result<(), Failure> {
        let mut end = 0;
        for chunk in expected {
            if self.chunks.get(&end) != Some(&chunk) {
                return Err(incomplete(format!("the chunk at offset {end} was not verified")));
            }
            end += u64::from(chunk.bytes);
        }

        if self.bytes != end {
            return Err(incomplete(format!("{} bytes were written instead of {end}", self.bytes)));
        }
        if file_bytes != end {
            return Err(incomplete(format!("the file has {file_bytes} bytes instead of {end}")));
        }
        Ok(())
    }
}

fn incomplete(why: String) -> Failure {
    Failure::new(ErrorCode::Integrity, "the downloaded file does not match its manifest")
        .because(why)
}

#[cfg(test)]
mod tests {
    use vs_core::hash::Hash;

    use super::*;

    fn chunk(number: u8) -> ChunkRef {
        ChunkRef { hash: Hash::of(&[number]), bytes: 10 }
    }

    /// Whether writing these chunks at these offsets gives a file of the chunks 0, 1 and 2.
    fn is_covered(writes: &[(u8, u64)], file_bytes: u64) -> bool {
        let mut coverage = Coverage::default();
        for &(number, offset) in writes {
            coverage.extend(&[VerifiedExtent { offset, chunk: chunk(number) }]);
        }
        coverage.check((0..3).map(chunk), file_bytes).is_ok()
    }

    #[test]
    fn chunks_may_be_written_in_any_order() {
        assert!(is_covered(&[(2, 20), (0, 0), (1, 10)], 30));
    }

    #[test]
    fn a_hole_is_found() {
        assert!(!is_covered(&[(0, 0), (2, 20)], 30));
    }

    #[test]
    fn a_wrong_offset_is_found() {
        assert!(!is_covered(&[(0, 0), (1, 11), (2, 20)], 30), "a chunk is shifted");
        assert!(!is_covered(&[(0, 0), (2, 10), (1, 20)], 30), "two chunks are swapped");
    }

    #[test]
    fn a_write_over_verified_chunks_is_found() {
        assert!(!is_covered(&[(0, 0), (1, 10), (2, 20), (1, 5)], 30));
    }

    #[test]
    fn a_file_of_another_length_is_found() {
        assert!(!is_covered(&[(0, 0), (1, 10), (2, 20)], 29));
        assert!(!is_covered(&[(0, 0), (1, 10), (2, 20)], 31));
    }
}
