//! A SHA-256 that another process can continue, for a track that several nodes write in turn.
//!
//! It is stored, so it has the state as FIPS 180-4 defines it, and not as a library keeps it.

use serde::{Deserialize, Serialize};
use sha2::block_api::compress256;

use crate::hash::Hash;

const BLOCK_BYTES: usize = 64;
const INITIAL_STATE: [u32; 8] = [
    0x6a09_e667,
    0xbb67_ae85,
    0x3c6e_f372,
    0xa54f_f53a,
    0x510e_527f,
    0x9b05_688c,
    0x1f83_d9ab,
    0x5be0_cd19,
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunningHash {
    state: [u32; 8],
    /// The bytes after the last whole block.
    #[serde(with = "serde_bytes")]
    tail: Vec<u8>,
    bytes: u64,
}

impl Default for RunningHash {
    fn default() -> Self {
        Self::of(&[])
    }
}

impl RunningHash {
    pub fn of(beginning: &[u8]) -> Self {
        let mut hash = Self { state: INITIAL_STATE, tail: Vec::new(), bytes: 0 };
        hash.update(beginning);
        hash
    }

    pub fn update(&mut self, bytes: &[u8]) {
        let unhashed = [&self.tail, bytes].concat();
        let (blocks, tail) = unhashed.as_chunks();
        compress256(&mut self.state, blocks);

        self.tail = tail.to_vec();
        self.bytes = self.bytes.wrapping_add(bytes.len() as u64);
    }

    /// How many bytes it covers.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// The hash of the bytes so far.
    pub fn hash(&self) -> Hash {
        let bits = self.bytes.wrapping_mul(8).to_be_bytes();
        let used = self.tail.len() + 1 + bits.len();
        let zeros = vec![0; used.next_multiple_of(BLOCK_BYTES) - used];
        let mut padded = self.clone();
        padded.update(&[&[0x80], &zeros[..], &bits].concat());

        let mut hash = [0; 32];
        hash.copy_from_slice(padded.state.map(u32::to_be_bytes).as_flattened());
        Hash(hash)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn it_gives_the_sha256_after_it_was_stored_at_any_length() {
        let bytes: Vec<u8> = (0..200).collect();
        for length in 0..bytes.len() {
            let (first, second) = bytes.split_at(length);
            let stored = codec::encode(&RunningHash::of(first));
            let mut resumed: RunningHash = codec::decode(&stored).expect("it is valid");
            assert_eq!(resumed.hash(), Hash::of(first));

            resumed.update(second);
            assert_eq!(resumed.hash(), Hash::of(&bytes));
        }
    }
}
