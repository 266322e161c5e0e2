//! SHA-256 hashes (FIPS 180-4), which also name chunks.

use std::{cmp::Reverse, fmt, str::FromStr, sync::LazyLock};

use ring::digest;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// Lanes take about as long as hashing their longest message this many times without them.
const LANES_COST: usize = 3;

/// Whether this build was made to measure a processor without SHA instructions.
const IGNORES_SHA_INSTRUCTIONS: bool = cfg!(sha2_backend = "soft");

/// Whether `tape-sha256` is optimised, without which lanes are very slow. Optimising it takes over
/// two minutes, so only a release does. Other builds form the same batches, but hash one message at
/// a time.
const ARE_LANES_OPTIMISED: bool = !cfg!(debug_assertions);

/// A SHA-256, shown as 64 lower-case hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hash(pub [u8; 32]);

/// The hash of a chunk, and its name within the asset.
pub type ChunkHash = Hash;

impl Hash {
    /// The hash of `bytes`.
    #[must_use]
    pub fn of(bytes: &[u8]) -> Self {
        let mut hasher = Hasher::default();
        hasher.update(bytes);
        hasher.finish()
    }

    /// The first eight bytes, big-endian: the position on the hash ring and the order of lists.
    #[must_use]
    pub fn leading_u64(&self) -> u64 {
        let mut head = [0; 8];
        head.copy_from_slice(&self.0[..8]);
        u64::from_be_bytes(head)
    }

    /// The first twelve digits, for people.
    #[must_use]
    pub fn short(&self) -> String {
        self.to_string()[..12].to_owned()
    }
}

/// Whether hashing uses the processor's instructions for SHA-256.
#[must_use]
pub fn uses_sha_instructions() -> bool {
    has_sha_instructions() && !IGNORES_SHA_INSTRUCTIONS
}

fn has_sha_instructions() -> bool {
    cfg_select! {
        target_arch = "x86_64" => { is_x86_feature_detected!("sha") }
        target_arch = "aarch64" => { std::arch::is_aarch64_feature_detected!("sha2") }
        _ => { false }
    }
}

/// How many messages [`hash_each`] hashes at once. It is 1 where more would be no faster.
#[must_use]
pub fn lanes() -> usize {
    if !ARE_LANES_OPTIMISED {
        return processor_lanes();
    }

    // Each processor has its own code for lanes, and all replicas would share a wrong name.
    static LANES: LazyLock<usize> =
        LazyLock::new(|| Some(processor_lanes()).filter(|it| are_lanes_right(*it)).unwrap_or(1));
    *LANES
}

fn processor_lanes() -> usize {
    #[cfg(target_arch = "x86_64")]
    if !uses_sha_instructions() && is_x86_feature_detected!("avx2") {
        return tape_sha256::lane_width();
    }
    1
}

/// Whether these lanes give the same hashes as [`Hash::of`], for a sample of each way to pad.
fn are_lanes_right(lanes: usize) -> bool {
    let bytes = Vec::from_iter(0..=u8::MAX);
    let unequally_long = Vec::from_iter((0..64).map(|skipped| &bytes[skipped..]));
    // Whole chunks are equally long, and the library has separate code for such a batch.
    let equally_long = Vec::from_iter(bytes.windows(192).take(lanes));

    [unequally_long, equally_long].into_iter().all(|messages| {
        hash_in_lanes(&messages, lanes).into_iter().eq(messages.into_iter().map(Hash::of))
    })
}

/// The hash of each message. Without SHA instructions, that is several times as fast as
/// [`Hash::of`] for [`lanes`] messages of similar length.
#[must_use]
pub fn hash_each(messages: &[&[u8]]) -> Vec<Hash> {
    hash_in_lanes(messages, if ARE_LANES_OPTIMISED { lanes() } else { 1 })
}

fn hash_in_lanes(messages: &[&[u8]], lanes: usize) -> Vec<Hash> {
    let mut longest_first: Vec<usize> = (0..messages.len()).collect();
    longest_first.sort_by_key(|at| Reverse(messages[*at].len()));

    let mut hashes = vec![Hash([0; 32]); messages.len()];
    for positions in longest_first.chunks(lanes) {
        let batch: Vec<&[u8]> = positions.iter().map(|at| messages[*at]).collect();
        for (at, hash) in positions.iter().zip(hash_batch(&batch)) {
            hashes[*at] = hash;
        }
    }
    hashes
}

/// Hashes at most one message for each lane. The first is the longest.
fn hash_batch(batch: &[&[u8]]) -> Vec<Hash> {
    let bytes: usize = batch.iter().map(|message| message.len()).sum();
    if bytes <= batch[0].len() * LANES_COST {
        return batch.iter().copied().map(Hash::of).collect();
    }

    let mut digests = vec![[0; 32]; batch.len()];
    tape_sha256::hash_many(batch, &mut digests);
    digests.into_iter().map(Hash).collect()
}

/// Hashes data incrementally.
#[derive(Clone)]
pub struct Hasher(Backend);

#[derive(Clone)]
enum Backend {
    Sha2(Sha256),
    /// The implementation of `ring`, whose vector code is twice as fast on an x86-64 without SHA instructions.
    Ring(digest::Context),
}

impl Default for Hasher {
    fn default() -> Self {
        // ring cannot be told to do without instructions that the processor has.
        if cfg!(target_arch = "x86_64") && !has_sha_instructions() {
            return Self(Backend::Ring(digest::Context::new(&digest::SHA256)));
        }
        Self(Backend::Sha2(Sha256::new()))
    }
}

impl Hasher {
    /// Appends bytes to the data.
    pub fn update(&mut self, bytes: &[u8]) {
        match &mut self.0 {
            Backend::Sha2(state) => state.update(bytes),
            Backend::Ring(state) => state.update(bytes),
        }
    }

    /// The hash of all data.
    #[must_use]
    pub fn finish(self) -> Hash {
        let mut hash = [0; 32];
        match self.0 {
            Backend::Sha2(state) => hash = state.finalize().into(),
            Backend::Ring(state) => hash.copy_from_slice(state.finish().as_ref()),
        }
        Hash(hash)
    }
}

impl fmt::Debug for Hasher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Hasher").finish_non_exhaustive()
    }
}

impl fmt::Display for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&base16ct::lower::encode_string(&self.0))
    }
}

impl fmt::Debug for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// A text is not a hash.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("invalid SHA-256: expected 64 hexadecimal digits")]
pub struct InvalidHash;

impl FromStr for Hash {
    type Err = InvalidHash;

    fn from_str(s: &str) -> Result<Self, InvalidHash> {
        let mut buffer = [0; 32];
        let bytes = base16ct::mixed::decode(s, &mut buffer).map_err(|_| InvalidHash)?;
        bytes.try_into().map(Self).map_err(|_| InvalidHash)
    }
}

impl Serialize for Hash {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serde_bytes::Bytes::new(&self.0).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Hash {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        serde_bytes::ByteArray::<32>::deserialize(deserializer)
            .map(|bytes| Self(bytes.into_array()))
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;
    use crate::limit::CHUNK_BYTES_MAX;

    fn assert_lanes_agree_with_sha2(messages: &[Vec<u8>], lanes: usize) {
        let slices: Vec<&[u8]> = messages.iter().map(Vec::as_slice).collect();
        let expected: Vec<_> =
            slices.iter().map(|message| Hash(Sha256::digest(message).into())).collect();
        assert_eq!(hash_in_lanes(&slices, lanes), expected);
    }

    proptest! {
        /// The lengths cover every place of the padding in a block.
        #[test]
        fn lanes_give_the_hashes_of_sha2(
            messages in vec(vec(any::<u8>(), 0..200), 0..40),
            lanes in 1_usize..=32,
        ) {
            assert_lanes_agree_with_sha2(&messages, lanes);
        }
    }

    #[test]
    fn lanes_give_the_hashes_of_sha2_for_whole_chunks() {
        let equally_long: Vec<_> = (0..4).map(|nth| vec![nth; CHUNK_BYTES_MAX]).collect();
        assert_lanes_agree_with_sha2(&equally_long, 16);

        let shorter = (0..4).map(|nth| vec![nth; CHUNK_BYTES_MAX - 61 * usize::from(nth)]);
        assert_lanes_agree_with_sha2(&Vec::from_iter(shorter), 16);
    }

    #[test]
    fn the_lanes_of_this_processor_are_used() {
        assert!(are_lanes_right(processor_lanes()));
        assert_eq!(lanes(), processor_lanes());
    }

    #[test]
    fn both_backends_give_the_known_answer_in_pieces() {
        for backend in
            [Backend::Sha2(Sha256::new()), Backend::Ring(digest::Context::new(&digest::SHA256))]
        {
            let mut hasher = Hasher(backend);
            vec![b'a'; 1_000_000].chunks(4_099).for_each(|piece| hasher.update(piece));
            assert_eq!(
                hasher.finish().to_string(),
                "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0"
            );
        }
    }

    #[test]
    fn known_answer_and_text_form() {
        let hash = Hash::of(b"abc");
        let text = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        assert_eq!(hash.to_string(), text);
        assert_eq!(text.parse(), Ok(hash));
        assert_eq!(hash.leading_u64(), 0xba78_16bf_8f01_cfea);
        for bad in ["", &text[1..], &text.replace('b', "g"), &"+a".repeat(32), &"é".repeat(32)] {
            assert_eq!(bad.parse::<Hash>(), Err(InvalidHash), "{bad}");
        }
    }
}
