//! CRC-32C checksums. They find accidental damage dozens of times as fast as SHA-256, but
//! not a deliberate change.

use crc_fast::{CrcAlgorithm, Digest};
use serde::{Deserialize, Serialize};

/// A CRC-32C. The default is that of no bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Crc(pub u32);

impl Crc {
    #[must_use]
    pub fn of(bytes: &[u8]) -> Self {
        Self(crc_fast::crc32_iscsi(bytes))
    }

    /// Makes it the checksum of the bytes so far and then these.
    #[allow(clippy::cast_possible_truncation, reason = "this algorithm has 32 bits")]
    pub fn append(&mut self, bytes: &[u8]) {
        // A finished checksum is the inverse of the algorithm's state.
        let mut digest = Digest::new_with_init_state(CrcAlgorithm::Crc32Iscsi, (!self.0).into());
        digest.update(bytes);
        self.0 = digest.finalize() as u32;
    }

    /// The checksum as stored formats hold it.
    #[must_use]
    pub fn to_le_bytes(self) -> [u8; 4] {
        self.0.to_le_bytes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The definition, with the reversed polynomial of Castagnoli.
    fn bit_by_bit(bytes: &[u8]) -> u32 {
        let mut state = u32::MAX;
        for byte in bytes {
            state ^= u32::from(*byte);
            for _ in 0..8 {
                state = (state >> 1) ^ if state & 1 == 1 { 0x82f6_3b78 } else { 0 };
            }
        }
        !state
    }

    #[test]
    fn the_check_value_is_that_of_the_standard() {
        assert_eq!(Crc::of(b"123456789"), Crc(0xe306_9283));
    }

    /// The library has different code for short, long and unaligned inputs.
    #[test]
    fn any_length_and_any_split_give_the_defined_checksum() {
        let pattern: Vec<u8> = (0..251).cycle().take(70_000).collect();
        for length in (0..1_100).chain([4_092, 65_536, 69_001]) {
            let bytes = &pattern[length % 67..][..length];
            let expected = Crc(bit_by_bit(bytes));
            assert_eq!(Crc::of(bytes), expected, "{length} bytes at once");

            let mut appended = Crc::default();
            let (head, tail) = bytes.split_at(length / 3);
            appended.append(head);
            appended.append(tail);
            assert_eq!(appended, expected, "{length} bytes in two parts");
        }
    }
}
