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
    let record = record_bytes(chunk_bytes);
    let most = (config.superblock_bytes_max - RECORDS_START) / record;
    let room = |chunks: &u64| {
        let listed = usize::try_from(*chunks).expect("at most 2^18");
        RECORDS_START + chunks * record + footer_bytes(listed) <= config.superblock_bytes_max
    };
    let chunks = (1..=most).rev().find(room).expect("a chunk fits");

    let entry = |nth: u64| FooterEntry {
        key: ChunkKey { hash: Hash::of(&(first + nth).to_le_bytes()), asset: AssetId(1) },
        sequence: u64::from(number) << 32 | nth,
        offset: RECORDS_START + nth * record,
        payload_bytes: chunk_bytes,
        kind: StoredKind::Chunk,
    };

    let salt = config.salt(number);
    let footer_offset = RECORDS_START + chunks * record;
    let footer = encode_footer(
        &mut (0..chunks).map(entry).collect::<Vec<_>>(),
        footer_offset,
        RecoveredDamage::default(),
        salt,
    );
    let header =
        FileHeader { number, dir: config.dir, salt, key: None }.encode().repeat(FILE_HEADER_COPIES);
    SparseSuperblock { name: file_name(number), header, footer_offset, footer, chunks }
}
