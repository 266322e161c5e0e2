//! Reads chunks from the page cache without waiting for the device, so that the caller needs no
//! other thread.
//!
//! These reads judge nothing. If one fails for any reason, the caller uses [`EngineReader::get`],
//! which tells a moved record from a damaged one.

use std::ops::Range;

use bytes::Bytes;

use super::{
    block_crcs::BlockCrcs,
    chunk::ChunkKey,
    disk::Disk,
    format::{RECORD_HEADER_BYTES, RecordHeader},
    reader::{EngineReader, checked_header},
};

impl<D: Disk> EngineReader<D> {
    /// The bytes of a plain chunk, if the page cache has them and they match their CRC-32C.
    #[must_use]
    pub fn get_cached(&self, key: &ChunkKey) -> Option<Bytes> {
        let (place, superblock) = self.0.state().place(key)?;
        if superblock.key.is_some() {
            return None;
        }

        let mut record = self.0.pool.take(RECORD_HEADER_BYTES + place.payload_bytes() as usize);
        if !self.0.disk.read_cached_at(&superblock.file, record.as_mut(), place.offset()) {
            return None;
        }
        checked_header(record.as_ref(), key, place, superblock.salt)?;
        Some(record.freeze().slice(RECORD_HEADER_BYTES..))
    }

    /// A range of a plain chunk, if the page cache has its blocks and they match their CRCs.
    #[must_use]
    pub fn get_cached_range(&self, key: &ChunkKey, range: Range<usize>) -> Option<Bytes> {
        let (place, superblock) = self.0.state().place(key)?;
        let payload_bytes = place.payload_bytes() as usize;
        if superblock.key.is_some() || range.is_empty() || range.end > payload_bytes {
            return None;
        }
        let blocks = BlockCrcs::blocks_around(&range, payload_bytes);
        if blocks.len() == payload_bytes {
            return Some(self.get_cached(key)?.slice(range));
        }

        let mut header = [0; RECORD_HEADER_BYTES];
        if !self.0.disk.read_cached_at(&superblock.file, &mut header, place.offset()) {
            return None;
        }
        let header = RecordHeader::decode(&header, superblock.salt, place.offset())?;
        if header.key != *key || !header.block_crcs.belong_to(payload_bytes, header.payload_crc) {
            return None;
        }

        // The bytes that are checked are the very bytes that are returned (INT-1).
        let mut read = self.0.pool.take(blocks.len());
        let offset = place.offset() + (RECORD_HEADER_BYTES + blocks.start) as u64;
        if !self.0.disk.read_cached_at(&superblock.file, read.as_mut(), offset)
            || !header.block_crcs.verify(blocks.start, read.as_ref())
        {
            return None;
        }
        Some(read.freeze().slice(range.start - blocks.start..range.end - blocks.start))
    }
}
