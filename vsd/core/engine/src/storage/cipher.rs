//! A node's keys for encryption at rest (`internals/formats.md#encryption`).

use std::sync::Arc;

pub use vs_core::cipher::{KeyId, StorageKey, TAG_BYTES, Tag};

/// The keys for reading, and the one for writing. The default has no keys.
#[derive(Clone, Debug, Default)]
pub struct KeyRing {
    keys: Arc<[StorageKey]>,
    writes_plain: bool,
}

/// A file needs a key that is not in the key ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("it is encrypted with key {0}, which is not in storage.key_file")]
pub struct MissingKey(pub KeyId);

impl KeyRing {
    /// New data is encrypted with the last of `keys`.
    #[must_use]
    pub fn new(keys: Vec<StorageKey>) -> Self {
        Self { keys: keys.into(), writes_plain: false }
    }

    /// Returns a key ring that only decrypts, for a directory whose new data is written without encryption at rest.
    #[must_use]
    pub fn for_reading_only(&self) -> Self {
        Self { writes_plain: true, ..self.clone() }
    }

    /// The key that new data is encrypted with, if any.
    #[must_use]
    pub fn current(&self) -> Option<&StorageKey> {
        if self.writes_plain { None } else { self.keys.last() }
    }

    /// The key with this id.
    ///
    /// # Errors
    /// When the key ring does not have it.
    pub fn get(&self, id: KeyId) -> Result<StorageKey, MissingKey> {
        self.keys.iter().find(|key| key.id() == id).cloned().ok_or(MissingKey(id))
    }

    /// Whether `key` is the key that new data is written with. `None` stands for plain data.
    #[must_use]
    pub fn is_current(&self, key: Option<&StorageKey>) -> bool {
        key.map(StorageKey::id) == self.current().map(StorageKey::id)
    }
}
