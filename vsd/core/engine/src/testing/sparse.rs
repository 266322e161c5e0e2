//! Sealed superblocks whose records are holes. A store of any size takes little disk space, which
//! measures how long opening takes. Its chunks are unreadable.

use vs_core::{hash::Hash, id::AssetId};

use crate::storage::{
    chunk::ChunkKey,
    disk::EngineConfig,
    format::{
        FILE_HEADER_COPIES, FileHeader, FooterEntry, RECORDS_START, RecoveredDamage, StoredKind,
        encode_footer, file_name, footer_bytes, record_bytes,
    },
};

#[derive(Debug)]
pub struct SparseSuperblock {
    pub name: String,
    /// At the start of the file.
    pub header: Vec<u8>,
    /// The footer, which ends the file, and its offset.
    pub footer_offset: u64,
    pub footer: Vec<u8>,
    pub chunks: u64,
}

/// A full superblock of chunks with this length, numbered from `first`.
///
/// # Panics
/// When no such chunk fits.
#[must_use]
pub fn superblock(
    config: &EngineConfig,
    number: u32,
    chunk_bytes: u32,
    first: u64,
) -> SparseSuperblock {
    let key = |nth: u64| ChunkKey { hash: Hash::of(&nth.to_le_bytes()), asset: AssetId(1) };
    superblock_of(config, number, chunk_bytes, (first..).map(key))
}

/// A superblock of as many of these chunks as fit.
///
/// # Panics
/// When no such chunk fits.
#[must_use]
pub fn superblock_of(
    config: &EngineConfig,
    number: u32,
    chunk_bytes: u32,
    keys: impl Iterator<Item = ChunkKey>,
) -> SparseSuperblock {
    let record = record_bytes(chunk_bytes);
    let most = (config.superblock_bytes_max - RECORDS_START) / record;
    let room = |chunks: &u64| {
        let listed = usize::try_from(*chunks).expect("at most 2^18");
        RECORDS_START + chunks * record + footer_bytes(listed) <= config.superblock_bytes_max
    };
    let chunks_max = (1..=most).rev().find(room).expect("a chunk fits");

    let entry = |(nth, key): (u64, ChunkKey)| FooterEntry {
        key,
        sequence: u64::from(number) << 32 | nth,
        offset: RECORDS_START + nth * record,
        payload_bytes: chunk_bytes,
        kind: StoredKind::Chunk,
    };

    let mut entries: Vec<_> = (0..chunks_max).zip(keys).map(entry).collect();
    let chunks = entries.len() as u64;

    let salt = config.salt(number);
    let footer_offset = RECORDS_START + chunks * record;
    let footer = encode_footer(&mut entries, footer_offset, RecoveredDamage::default(), salt);
    let header =
        FileHeader { number, dir: config.dir, salt, key: None }.encode().repeat(FILE_HEADER_COPIES);
    SparseSuperblock { name: file_name(number), header, footer_offset, footer, chunks }
}
