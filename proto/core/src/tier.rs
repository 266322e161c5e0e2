//! How the chunks of a track lie in the objects of a tier (`internals/formats.md#tiers`).
//!
//! Invariant: a key belongs to one pending version of one owner, and is never used again. So a
//! delete that arrives late cannot hit an object that is needed.

use std::{fmt, ops::Range};

use bytes::Bytes;

use crate::{
    bucket::StoreError,
    cipher::{StorageKey, TAG_BYTES},
    hash::Hash,
    id::{AssetId, Version},
    manifest::{ChunkRef, ObjectId, Part},
};

/// An object is written by one request from memory, so a tier has no multipart uploads.
pub const OBJECT_BYTES_MAX: u64 = 32 << 20;
/// The object that says whose the prefix is.
pub const MARKER_KEY: &str = "v-stack-tier.json";
pub const OBJECTS_FOLDER: &str = "objects/";

/// The name of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectKey {
    pub asset: AssetId,
    pub id: ObjectId,
}

/// What all keys of an asset begin with.
#[must_use]
pub fn folder_of(asset: AssetId) -> String {
    format!("{OBJECTS_FOLDER}{}/", asset.0)
}

impl fmt::Display for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ObjectId { claim, version, no } = self.id;
        write!(f, "{}{claim:016x}-{}-{no}", folder_of(self.asset), version.0)
    }
}

impl ObjectKey {
    /// `None` for anything that V-Stack has not written.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.strip_prefix(OBJECTS_FOLDER)?.split(['/', '-']);
        let asset = AssetId(numbers.next()?.parse().ok()?);
        let id = ObjectId {
            claim: u64::from_str_radix(numbers.next()?, 16).ok()?,
            version: Version(numbers.next()?.parse().ok()?),
            no: numbers.next()?.parse().ok()?,
        };
        Some(Self { asset, id }).filter(|key| key.to_string() == text)
    }
}

/// Consecutive chunks of a part. Each is encrypted by itself, so it can be read by its range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Object {
    pub key: ObjectKey,
    pub chunks: Vec<ChunkRef>,
}

impl Object {
    /// Where each chunk is.
    pub fn ranges(&self, is_encrypted: bool) -> impl Iterator<Item = (ChunkRef, Range<u64>)> {
        let tag_bytes = if is_encrypted { TAG_BYTES as u64 } else { 0 };
        let mut end = 0;
        self.chunks.iter().map(move |chunk| {
            let start = end;
            end += u64::from(chunk.bytes) + tag_bytes;
            (*chunk, start..end)
        })
    }

    #[must_use]
    pub fn bytes(&self, is_encrypted: bool) -> u64 {
        self.ranges(is_encrypted).last().map_or(0, |(_, range)| range.end)
    }

    /// A chunk as it is stored.
    #[must_use]
    pub fn pack(&self, chunk: ChunkRef, plain: Bytes, key: Option<&StorageKey>) -> Bytes {
        match key {
            Some(key) => key.seal(&self.message_name(chunk), &plain).into(),
            None => plain,
        }
    }

    /// # Errors
    /// Unless the stored bytes give a chunk with this SHA-256 (INT-1).
    pub fn unpack(
        &self,
        chunk: ChunkRef,
        stored: Bytes,
        key: Option<&StorageKey>,
    ) -> Result<Bytes, StoreError> {
        let plain = match key {
            Some(key) => key.open(&self.message_name(chunk), &stored).map(Bytes::from),
            None => Some(stored),
        };
        plain.filter(|plain| Hash::of(plain) == chunk.hash).ok_or(StoreError::Changed)
    }

    /// # Errors
    /// Unless the stored bytes are exactly its chunks.
    pub fn unpack_all(
        &self,
        mut stored: Bytes,
        key: Option<&StorageKey>,
    ) -> Result<Vec<Bytes>, StoreError> {
        if stored.len() as u64 != self.bytes(key.is_some()) {
            return Err(StoreError::Changed);
        }

        let unpack = |(chunk, range): (ChunkRef, Range<u64>)| {
            let length = usize::try_from(range.end - range.start).expect("a chunk is short");
            self.unpack(chunk, stored.split_to(length), key)
        };
        self.ranges(key.is_some()).map(unpack).collect()
    }

    fn message_name(&self, chunk: ChunkRef) -> Vec<u8> {
        [self.key.to_string().as_bytes(), &chunk.hash.0].concat()
    }
}

impl Part {
    /// Returns the part's bucket objects in play order, or none if the part is not in a tier.
    #[must_use]
    pub fn objects(&self, asset: AssetId) -> Vec<Object> {
        let Some(tiered) = &self.tiered else { return Vec::new() };
        let mut chunks = self.chunks().copied();
        let object = |(count, nth): (&usize, u32)| {
            let id = ObjectId { no: tiered.first.no.saturating_add(nth), ..tiered.first };
            Object { key: ObjectKey { asset, id }, chunks: chunks.by_ref().take(*count).collect() }
        };
        tiered.chunk_counts.iter().zip(0..).map(object).collect()
    }

    /// How many chunks each object gets. A part that is in a tier keeps its division.
    #[must_use]
    pub fn chunks_per_object(&self) -> Vec<usize> {
        if let Some(tiered) = &self.tiered {
            return tiered.chunk_counts.clone();
        }

        let mut counts = Vec::new();
        let mut room = 0;
        for bytes in self.chunks().map(|chunk| u64::from(chunk.bytes)) {
            match counts.last_mut() {
                Some(count) if bytes <= room => *count += 1,
                _ => {
                    counts.push(1);
                    room = OBJECT_BYTES_MAX;
                }
            }
            room -= bytes;
        }
        counts
    }
}

/// About how many objects so many tracks of so many bytes in all become.
#[must_use]
pub fn estimated_objects(bytes: u64, tracks: u64) -> u64 {
    // Whole chunks leave some room in each object, and more in the last of a part.
    bytes / (OBJECT_BYTES_MAX / 16 * 15) + tracks
}
