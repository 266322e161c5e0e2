//! Encryption at rest with AES-256-GCM (`internals/formats.md#encryption`).
//!
//! Every message has a key of its own, derived from the operator's key and from what names the
//! message. A chunk is named by the salt of its superblock and by its SHA-256, so two different
//! chunks never share a key, however often a write is repeated.

use std::fmt;

use ring::{
    aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey},
    hmac,
};

use crate::hash::Hash;

pub const TAG_BYTES: usize = 16;
/// The authentication tag of an encrypted message.
pub type Tag = [u8; TAG_BYTES];

/// Names a key in files and messages, and reveals nothing of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyId(pub [u8; 8]);

impl fmt::Display for KeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", u64::from_be_bytes(self.0))
    }
}

/// One of the operator's keys for encryption at rest.
#[derive(Clone, Debug)]
pub struct StorageKey {
    id: KeyId,
    secret: hmac::Key,
}

impl StorageKey {
    #[must_use]
    pub fn new(secret: &[u8; 32]) -> Self {
        let secret = hmac::Key::new(hmac::HMAC_SHA256, secret);
        let id = *hmac::sign(&secret, b"id").as_ref().first_chunk().expect("a digest has 32 bytes");
        Self { id: KeyId(id), secret }
    }

    #[must_use]
    pub fn id(&self) -> KeyId {
        self.id
    }

    /// Encrypts in place. Other bytes must never be encrypted under the same name.
    #[must_use]
    pub fn encrypt(&self, name: &[u8], bytes: &mut [u8]) -> Tag {
        let (key, nonce) = self.derive(name);
        let tag = key
            .seal_in_place_separate_tag(nonce, Aad::empty(), bytes)
            .expect("a message is far below 64 GiB");
        tag.as_ref().try_into().expect("a tag of GCM has 16 bytes")
    }

    /// Decrypts in place. Returns `false` if the bytes were changed, or were encrypted with another
    /// key or name.
    #[must_use]
    pub fn decrypt(&self, name: &[u8], tag: Tag, bytes: &mut [u8]) -> bool {
        let (key, nonce) = self.derive(name);
        key.open_in_place_separate_tag(nonce, Aad::empty(), tag.into(), bytes, 0..).is_ok()
    }

    /// The encrypted bytes, followed by their tag.
    #[must_use]
    pub fn seal(&self, name: &[u8], plain: &[u8]) -> Vec<u8> {
        let mut sealed = Vec::with_capacity(plain.len() + TAG_BYTES);
        sealed.extend_from_slice(plain);
        let tag = self.encrypt(name, &mut sealed);
        sealed.extend(tag);
        sealed
    }

    /// What [`seal`](Self::seal) was given, unless it cannot be decrypted.
    #[must_use]
    pub fn open(&self, name: &[u8], sealed: &[u8]) -> Option<Vec<u8>> {
        let (encrypted, tag) = sealed.split_last_chunk()?;
        let mut plain = encrypted.to_vec();
        self.decrypt(name, *tag, &mut plain).then_some(plain)
    }

    /// Stands for a hash where that would tell strangers which known file this is.
    #[must_use]
    pub fn pseudonym(&self, hash: Hash) -> Hash {
        Hash::of(hmac::sign(&self.secret, &[b"pseudonym", &hash.0[..]].concat()).as_ref())
    }

    /// The key for the message `name`. It encrypts only that message, so the nonce can be constant.
    fn derive(&self, name: &[u8]) -> (LessSafeKey, Nonce) {
        let key = UnboundKey::new(&AES_256_GCM, hmac::sign(&self.secret, name).as_ref())
            .expect("a digest has 32 bytes");
        (LessSafeKey::new(key), Nonce::assume_unique_for_key([0; 12]))
    }
}
