//! Checksums with which a part of a payload is verified without reading the rest.
//!
//! Each is the CRC-32C of the payload from its start to the end of one block. A reader continues the
//! checksum of the block before its range, and must arrive at that of its last block. Separate
//! checksums would do as well, but the last of these is the payload's own, which ties them to it.

use std::ops::Range;

use vs_core::{crc::Crc, limit::CHUNK_BYTES_MAX};

const BLOCKS_MAX: usize = 8;
const BLOCK_BYTES: usize = CHUNK_BYTES_MAX / BLOCKS_MAX;
pub(crate) const BLOCK_CRCS_BYTES: usize = BLOCKS_MAX * size_of::<u32>();

/// The checksums of a payload's blocks. They are zero in records of earlier releases, in encrypted
/// ones, and for a payload of one block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct BlockCrcs([Crc; BLOCKS_MAX]);

impl BlockCrcs {
    pub(crate) fn of(payload: &[u8]) -> Self {
        let mut crcs = Self::default();
        if payload.len() <= BLOCK_BYTES {
            return crcs;
        }

        let mut so_far = Crc::default();
        for (crc, block) in crcs.0.iter_mut().zip(payload.chunks(BLOCK_BYTES)) {
            so_far.append(block);
            *crc = so_far;
        }
        crcs
    }

    pub(crate) fn encode(&self) -> [u8; BLOCK_CRCS_BYTES] {
        std::array::from_fn(|at| self.0[at / 4].to_le_bytes()[at % 4])
    }

    pub(crate) fn decode(bytes: &[u8; BLOCK_CRCS_BYTES]) -> Self {
        let (words, _) = bytes.as_chunks();
        Self(std::array::from_fn(|block| Crc(u32::from_le_bytes(words[block]))))
    }

    /// Whether they are those of the payload with this length and checksum.
    pub(crate) fn belong_to(&self, payload_bytes: usize, payload_crc: Crc) -> bool {
        payload_bytes > BLOCK_BYTES && self.until(payload_bytes) == payload_crc
    }

    /// The whole blocks that hold a range of a payload with this length.
    pub(crate) fn blocks_around(range: &Range<usize>, payload_bytes: usize) -> Range<usize> {
        range.start - range.start % BLOCK_BYTES
            ..range.end.next_multiple_of(BLOCK_BYTES).min(payload_bytes)
    }

    /// Whether these are the whole blocks that begin at `start`.
    pub(crate) fn verify(&self, start: usize, blocks: &[u8]) -> bool {
        let mut crc = self.until(start);
        crc.append(blocks);
        crc == self.until(start + blocks.len())
    }

    /// The checksum of the payload up to `end`, which is the end of a block.
    fn until(&self, end: usize) -> Crc {
        match end.div_ceil(BLOCK_BYTES) {
            0 => Crc::default(),
            blocks => self.0[blocks - 1],
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn payload() -> Vec<u8> {
        (0..251).cycle().take(3 * BLOCK_BYTES + 100).collect()
    }

    #[test]
    fn a_flipped_bit_fails_only_the_ranges_that_touch_its_block() {
        let mut payload = payload();
        let crcs = BlockCrcs::decode(&BlockCrcs::of(&payload).encode());
        payload[BLOCK_BYTES + 7] ^= 1;

        for (range, is_intact) in [
            (0..BLOCK_BYTES, true),
            (5..BLOCK_BYTES + 1, false),
            (2 * BLOCK_BYTES - 1..2 * BLOCK_BYTES, false),
            (2 * BLOCK_BYTES..payload.len(), true),
            (payload.len() - 1..payload.len(), true),
        ] {
            let blocks = BlockCrcs::blocks_around(&range, payload.len());
            assert_eq!(crcs.verify(blocks.start, &payload[blocks]), is_intact, "{range:?}");
        }
    }

    #[test]
    fn the_zeros_of_an_earlier_release_belong_to_no_payload() {
        let payload = payload();
        assert!(BlockCrcs::of(&payload).belong_to(payload.len(), Crc::of(&payload)));
        assert!(!BlockCrcs::default().belong_to(payload.len(), Crc::of(&payload)));
    }
}
