//! SHA-256 hashes (FIPS 180-4), which also name chunks.

use std::{fmt, str::FromStr};

use ring::digest;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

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

/// Hashes data incrementally.
#[derive(Clone)]
pub struct Hasher(Backend);

#[derive(Clone)]
#[cfg_attr(not(target_arch = "x86_64"), allow(dead_code))]
enum Backend {
    Sha2(Sha256),
    /// Its vector code is twice as fast on an x86-64 without SHA instructions.
    Ring(digest::Context),
}

impl Default for Hasher {
    fn default() -> Self {
        #[cfg(target_arch = "x86_64")]
        if !is_x86_feature_detected!("sha") {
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
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// A text is not a hash.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not a SHA-256 of 64 hexadecimal digits")]
pub struct InvalidHash;

impl FromStr for Hash {
    type Err = InvalidHash;

    fn from_str(s: &str) -> Result<Self, InvalidHash> {
        if s.len() != 64 || !s.is_ascii() {
            return Err(InvalidHash);
        }

        let mut out = [0; 32];
        for (byte, digits) in out.iter_mut().zip(s.as_bytes().chunks_exact(2)) {
            let digits = str::from_utf8(digits).map_err(|_| InvalidHash)?;
            // `from_str_radix` would accept a sign.
            if digits.starts_with('+') {
                return Err(InvalidHash);
            }
            *byte = u8::from_str_radix(digits, 16).map_err(|_| InvalidHash)?;
        }
        Ok(Self(out))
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
    use super::*;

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
