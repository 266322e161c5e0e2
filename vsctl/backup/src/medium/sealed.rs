//! How an encrypted backup stores documents and tracks. It is the same in a folder and in a bucket, so one can be copied
//! to the other. `name` is always the path below the backup's root.

use vs_core::cipher::{StorageKey, TAG_BYTES};

/// What is encrypted as one message, and read by one request. It is part of the format.
pub(super) const BLOCK_BYTES: usize = 8 << 20;
const SALT_BYTES: usize = 16;

/// A document keeps its name when its text changes, so it gets a salt.
pub(super) fn seal_document(key: &StorageKey, name: &str, text: &str) -> Vec<u8> {
    let salt: [u8; SALT_BYTES] = rand::random();
    [&salt[..], &key.seal(&[name.as_bytes(), &salt].concat(), text.as_bytes())].concat()
}

pub(super) fn open_document(key: &StorageKey, name: &str, stored: &[u8]) -> Option<Vec<u8>> {
    let (salt, sealed) = stored.split_at_checked(SALT_BYTES)?;
    key.open(&[name.as_bytes(), salt].concat(), sealed)
}

pub(super) fn seal_block(key: &StorageKey, name: &str, block: u64, plain: &[u8]) -> Vec<u8> {
    key.seal(&message_name(name, block), plain)
}

pub(super) fn open_block(
    key: &StorageKey,
    name: &str,
    block: u64,
    stored: &[u8],
) -> Option<Vec<u8>> {
    key.open(&message_name(name, block), stored)
}

/// An encrypted track is named by its content, so no other bytes are ever encrypted under this name.
fn message_name(name: &str, block: u64) -> Vec<u8> {
    [name.as_bytes(), &block.to_be_bytes()].concat()
}

pub(super) fn blocks_of(plain_bytes: u64) -> u64 {
    plain_bytes.div_ceil(BLOCK_BYTES as u64)
}

/// Returns the length of an encrypted track.
pub(super) fn sealed_bytes(plain_bytes: u64) -> u64 {
    plain_bytes.saturating_add(blocks_of(plain_bytes) * TAG_BYTES as u64)
}
