//! Encryption at rest with AES-256-GCM (`formats.md#encryption`).
//!
//! Every message has a key of its own, derived from the operator's key and from what names the
//! message. A chunk is named by the salt of its superblock and by its SHA-256, so two different
//! chunks never share a key, however often a write is repeated.

use std::{fmt, sync::Arc};

use ring::{
    aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey},
    hmac,
};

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

    /// The key for the message `name`. It encrypts only that message, so the nonce can be constant.
    fn derive(&self, name: &[u8]) -> (LessSafeKey, Nonce) {
        let key = UnboundKey::new(&AES_256_GCM, hmac::sign(&self.secret, name).as_ref())
            .expect("a digest has 32 bytes");
        (LessSafeKey::new(key), Nonce::assume_unique_for_key([0; 12]))
    }
}

/// The keys for reading, and the one for writing. The default has no keys.
#[derive(Clone, Debug, Default)]
pub struct KeyRing {
    keys: Arc<[StorageKey]>,
    writes_plain: bool,
}

/// A file needs a key that is not in the key ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("it is encrypted with key {0}, which storage.key_file does not have")]
pub struct MissingKey(pub KeyId);

impl KeyRing {
    /// New data is encrypted with the last of `keys`.
    #[must_use]
    pub fn new(keys: Vec<StorageKey>) -> Self {
        Self { keys: keys.into(), writes_plain: false }
    }

    /// The same keys, for a directory whose new data is written without encryption at rest.
    #[must_use]
    pub fn for_reading_only(&self) -> Self {
        Self { writes_plain: true, ..self.clone() }
    }

    /// The key that new data is encrypted with, if any.
    #[must_use]
    pub fn current(&self) -> Option<&StorageKey> {
        self.keys.last().filter(|_| !self.writes_plain)
    }

    /// The key with this id.
    ///
    /// # Errors
    /// When the key ring does not have it.
    pub fn get(&self, id: KeyId) -> Result<StorageKey, MissingKey> {
        self.keys.iter().find(|key| key.id == id).cloned().ok_or(MissingKey(id))
    }

    /// Whether `key` is the key that new data is written with. `None` stands for plain data.
    #[must_use]
    pub fn is_current(&self, key: Option<&StorageKey>) -> bool {
        key.map(StorageKey::id) == self.current().map(StorageKey::id)
    }
}
