//! Bytes of a superblock, format version 1, or 2 if its payloads are encrypted. Integers are
//! little-endian; reserved bytes are written as zero and ignored when read.
//!
//! A superblock is the file `NNNNNNNN.vsb` (its number in decimal) of at most 1 GiB:
//!
//! | offset | content |
//! |---|---|
//! | 0 | file header |
//! | 4096 | copy of the file header: no record can be verified without the salt |
//! | 8192 | records, each starting on a multiple of 4096, padded with zeros to the next |
//! | … | footer, once sealed; nothing is appended after it |
//!
//! Blocks may be allocated past the end of an unsealed file, as a reserve for tombstones on a full
//! disk. They are not part of the file. All blocks of a deleted or moved chunk except the first may
//! be a hole.
//!
//! File header, 4096 bytes. Magic, version and CRC stay where they are in every later version, so
//! that an older release can tell a newer file from a damaged one.
//!
//! | offset | bytes | field |
//! |---|---|---|
//! | 0 | 8 | magic `VSSUPERB` |
//! | 8 | 4 | format version |
//! | 12 | 4 | number of the superblock |
//! | 16 | 8 | id of the chunk directory |
//! | 24 | 16 | salt, random |
//! | 40 | 8 | version 2: id of the key |
//! | 48 | 4044 | reserved |
//! | 4092 | 4 | CRC-32C of the bytes before |
//!
//! Record: header of 128 bytes, then the payload. The CRC starts from the file's salt and the
//! record's offset: a header is valid in the one place it was written to, and a payload that
//! contains superblocks (ours or forged) is never taken for records.
//!
//! | offset | bytes | field |
//! |---|---|---|
//! | 0 | 4 | magic `VSRC` |
//! | 4 | 1 | kind: 1 chunk, 2 tombstone (no payload) |
//! | 5 | 3 | reserved |
//! | 8 | 4 | payload length |
//! | 12 | 4 | CRC-32C of the payload as it is stored |
//! | 16 | 8 | asset |
//! | 24 | 32 | SHA-256 of the plain payload: the chunk's name |
//! | 56 | 8 | sequence |
//! | 64 | 8 | `durable_to` |
//! | 72 | 16 | version 2: tag of AES-256-GCM |
//! | 88 | 32 | [block CRCs](super::block_crcs), or zeros |
//! | 120 | 4 | reserved |
//! | 124 | 4 | CRC-32C of salt, offset and the bytes before |
//!
//! The high half of the sequence is the number of the superblock that the record was first written
//! to, and the low half is a count. Compaction keeps the sequence. `durable_to` is the offset up to
//! which this file was known to be synced when the record was written.
//!
//! Footer: entries of 64 bytes sorted by (hash, asset, sequence), zeros up to the last 64 bytes of
//! a block, trailer.
//!
//! | offset | bytes | field of an entry |
//! |---|---|---|
//! | 0 | 32 | SHA-256 |
//! | 32 | 8 | asset |
//! | 40 | 8 | sequence |
//! | 48 | 4 | offset of the record, in blocks of 4096 |
//! | 52 | 4 | payload length |
//! | 56 | 1 | kind |
//! | 57 | 7 | reserved |
//!
//! | offset | bytes | field of the trailer, the last 64 bytes of the file |
//! |---|---|---|
//! | 0 | 4 | magic `VSFT` |
//! | 4 | 4 | number of entries |
//! | 8 | 8 | offset of the first entry: where the records end |
//! | 16 | 8 | bytes quarantined among the records |
//! | 24 | 4 | CRC-32C of the entries |
//! | 28 | 8 | everything below was durable when the file was sealed; 0: all records |
//! | 36 | 24 | reserved |
//! | 60 | 4 | CRC-32C of salt, offset of the trailer and the bytes before |

use vs_core::{
    crc::Crc,
    hash::Hash,
    id::{AssetId, DirId},
    limit::CHUNK_BYTES_MAX,
};

use super::{
    block_crcs::{BLOCK_CRCS_BYTES, BlockCrcs},
    chunk::ChunkKey,
    cipher::{KeyId, TAG_BYTES, Tag},
};

/// The newest version that this release reads. It writes it only for encrypted superblocks.
pub const FORMAT_VERSION: u32 = 2;
const PLAIN_VERSION: u32 = 1;
pub const SUPERBLOCK_BYTES_MAX: u64 = 1 << 30;
/// Records and footers start at multiples of this.
pub(crate) const BLOCK_BYTES: u64 = 4096;
pub(crate) const FILE_HEADER_BYTES: usize = 4096;
/// The part of the file header that is not reserved.
pub(crate) const FILE_HEADER_FIELD_BYTES: usize = 48;
pub(crate) const FILE_HEADER_COPIES: usize = 2;
pub const RECORDS_START: u64 = (FILE_HEADER_BYTES * FILE_HEADER_COPIES) as u64;
pub(crate) const RECORD_HEADER_BYTES: usize = 128;
pub(crate) const ENTRY_BYTES: usize = 64;
pub(crate) const TRAILER_BYTES: usize = 64;
/// The index stores superblock numbers in 24 bits. That is enough for 16 PiB of writes to a
/// directory.
pub(crate) const NUMBER_MAX: u32 = (1 << 24) - 1;

const FILE_MAGIC: [u8; 8] = *b"VSSUPERB";
const RECORD_MAGIC: [u8; 4] = *b"VSRC";
const TRAILER_MAGIC: [u8; 4] = *b"VSFT";
const CRC_BYTES: usize = 4;

const _: () = assert!(RECORDS_START.is_multiple_of(BLOCK_BYTES));
const _: () = assert!(
    BLOCK_BYTES.is_multiple_of(RECORD_HEADER_BYTES as u64),
    "a header never crosses a 512-byte sector"
);
const _: () =
    assert!(BLOCK_BYTES.is_multiple_of(ENTRY_BYTES as u64) && TRAILER_BYTES == ENTRY_BYTES);
const _: () = assert!(48 + 4044 + CRC_BYTES == FILE_HEADER_BYTES);
const _: () = assert!(72 + TAG_BYTES + BLOCK_CRCS_BYTES + 4 + CRC_BYTES == RECORD_HEADER_BYTES);
const _: () = assert!(57 + 7 == ENTRY_BYTES);
const _: () = assert!(36 + 24 + CRC_BYTES == TRAILER_BYTES);
const _: () =
    assert!(SUPERBLOCK_BYTES_MAX / BLOCK_BYTES <= 1 << 18, "the index keeps 18 bits of a block");
const _: () = assert!(CHUNK_BYTES_MAX < 1 << 22, "the index keeps 22 bits of a length");

/// Part of every CRC in a superblock, so that records of other files are never accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Salt(pub(crate) [u8; 16]);

impl Salt {
    /// The message name from which a chunk's key is derived in the file with this salt.
    pub fn name_of(self, key: &ChunkKey) -> Vec<u8> {
        [&b"chunk"[..], &self.0, &key.hash.0].concat()
    }

    /// The CRC of a record header or trailer. It matches only at this offset of this file.
    pub(crate) fn crc(self, offset: u64, bytes: &[u8]) -> Crc {
        let mut crc = Crc::of(&self.0);
        crc.append(&offset.to_le_bytes());
        crc.append(bytes);
        crc
    }
}

pub(crate) fn file_name(number: u32) -> String {
    format!("{number:08}.vsb")
}

/// The number in a file name; `None` for other files.
pub(crate) fn file_number(name: &str) -> Option<u32> {
    let number = name.strip_suffix(".vsb")?.parse().ok()?;
    (number <= NUMBER_MAX && file_name(number) == name).then_some(number)
}

/// `bytes` rounded up to whole blocks.
pub(crate) fn round_up_to_block(bytes: u64) -> u64 {
    bytes.next_multiple_of(BLOCK_BYTES)
}

/// Bytes of a record in the file.
pub(crate) fn record_bytes(payload: u32) -> u64 {
    round_up_to_block(RECORD_HEADER_BYTES as u64 + u64::from(payload))
}

pub(crate) fn footer_bytes(entries: usize) -> u64 {
    round_up_to_block((entries * ENTRY_BYTES + TRAILER_BYTES) as u64)
}

/// The start of a superblock. The module's documentation has the layout of all structures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FileHeader {
    pub number: u32,
    pub dir: DirId,
    pub salt: Salt,
    /// None if payloads are plain.
    pub key: Option<KeyId>,
}

/// The result of reading a file header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileHeaderCheck {
    Valid(FileHeader),
    /// Valid, but of a newer release.
    Newer(u32),
    Damaged,
}

/// The format version of a superblock that has this key, or none.
pub(crate) fn format_version(key: Option<KeyId>) -> u32 {
    if key.is_some() { FORMAT_VERSION } else { PLAIN_VERSION }
}

impl FileHeader {
    pub(crate) fn encode(&self) -> [u8; FILE_HEADER_BYTES] {
        let mut out = [0; FILE_HEADER_BYTES];
        out[..8].copy_from_slice(&FILE_MAGIC);
        out[8..12].copy_from_slice(&format_version(self.key).to_le_bytes());
        out[12..16].copy_from_slice(&self.number.to_le_bytes());
        out[16..24].copy_from_slice(&self.dir.0.to_le_bytes());
        out[24..40].copy_from_slice(&self.salt.0);
        out[40..48].copy_from_slice(&self.key.map_or([0; 8], |key| key.0));

        let crc = Crc::of(&out[..FILE_HEADER_BYTES - CRC_BYTES]);
        out[FILE_HEADER_BYTES - CRC_BYTES..].copy_from_slice(&crc.to_le_bytes());
        out
    }

    pub(crate) fn decode(bytes: &[u8; FILE_HEADER_BYTES]) -> FileHeaderCheck {
        let crc = Crc::of(&bytes[..FILE_HEADER_BYTES - CRC_BYTES]);
        if crc != crc_at(bytes, FILE_HEADER_BYTES - CRC_BYTES) {
            return FileHeaderCheck::Damaged;
        }
        Self::decode_fields(&array_at(bytes, 0))
    }

    /// Decodes the beginning of a header. The caller verifies a checksum.
    pub(crate) fn decode_fields(bytes: &[u8; FILE_HEADER_FIELD_BYTES]) -> FileHeaderCheck {
        if bytes[..8] != FILE_MAGIC {
            return FileHeaderCheck::Damaged;
        }

        match u32_at(bytes, 8) {
            version @ (PLAIN_VERSION | FORMAT_VERSION) => FileHeaderCheck::Valid(Self {
                number: u32_at(bytes, 12),
                dir: DirId(u64_at(bytes, 16)),
                salt: Salt(array_at(bytes, 24)),
                key: (version == FORMAT_VERSION).then(|| KeyId(array_at(bytes, 40))),
            }),
            version => FileHeaderCheck::Newer(version),
        }
    }
}

/// The kind of a record, as it is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoredKind {
    Chunk = 1,
    /// The chunk was deleted. Hides all its records with a lower sequence.
    Tombstone = 2,
}

impl StoredKind {
    /// The kind, if it may have a payload of this length.
    fn decode(byte: u8, payload: u32) -> Option<Self> {
        match (byte, payload as usize) {
            (1, 1..=CHUNK_BYTES_MAX) => Some(Self::Chunk),
            (2, 0) => Some(Self::Tombstone),
            _ => None,
        }
    }
}

/// What precedes the payload of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RecordHeader {
    pub(crate) kind: StoredKind,
    pub(crate) key: ChunkKey,
    pub(crate) payload_bytes: u32,
    pub(crate) payload_crc: Crc,
    pub(crate) sequence: u64,
    pub(crate) durable_to: u64,
    /// Zeros in a plain file.
    pub(crate) tag: Tag,
    pub(crate) block_crcs: BlockCrcs,
}

impl RecordHeader {
    pub(crate) fn encode(&self, salt: Salt, offset: u64) -> [u8; RECORD_HEADER_BYTES] {
        let mut out = [0; RECORD_HEADER_BYTES];
        out[..4].copy_from_slice(&RECORD_MAGIC);
        out[4] = self.kind as u8;
        out[8..12].copy_from_slice(&self.payload_bytes.to_le_bytes());
        out[12..16].copy_from_slice(&self.payload_crc.to_le_bytes());
        out[16..24].copy_from_slice(&self.key.asset.0.to_le_bytes());
        out[24..56].copy_from_slice(&self.key.hash.0);
        out[56..64].copy_from_slice(&self.sequence.to_le_bytes());
        out[64..72].copy_from_slice(&self.durable_to.to_le_bytes());
        out[72..88].copy_from_slice(&self.tag);
        out[88..120].copy_from_slice(&self.block_crcs.encode());

        let crc = salt.crc(offset, &out[..RECORD_HEADER_BYTES - CRC_BYTES]);
        out[RECORD_HEADER_BYTES - CRC_BYTES..].copy_from_slice(&crc.to_le_bytes());
        out
    }

    /// The header, if it is valid at `offset` of the file with this salt.
    pub(crate) fn decode(
        bytes: &[u8; RECORD_HEADER_BYTES],
        salt: Salt,
        offset: u64,
    ) -> Option<Self> {
        let crc = crc_at(bytes, RECORD_HEADER_BYTES - CRC_BYTES);
        if crc != salt.crc(offset, &bytes[..RECORD_HEADER_BYTES - CRC_BYTES]) {
            return None;
        }
        Self::decode_unverified(bytes)
    }

    /// The header that these bytes look like. Only the SHA-256 of its payload can prove it.
    pub(crate) fn decode_unverified(bytes: &[u8; RECORD_HEADER_BYTES]) -> Option<Self> {
        if bytes[..4] != RECORD_MAGIC {
            return None;
        }

        let payload_bytes = u32_at(bytes, 8);
        Some(Self {
            kind: StoredKind::decode(bytes[4], payload_bytes)?,
            key: ChunkKey { hash: Hash(array_at(bytes, 24)), asset: AssetId(u64_at(bytes, 16)) },
            payload_bytes,
            payload_crc: crc_at(bytes, 12),
            sequence: u64_at(bytes, 56),
            durable_to: u64_at(bytes, 64),
            tag: array_at(bytes, 72),
            block_crcs: BlockCrcs::decode(&array_at(bytes, 88)),
        })
    }

    /// The footer entry of the record at `offset`.
    pub(crate) fn entry(&self, offset: u64) -> FooterEntry {
        let Self { key, sequence, payload_bytes, kind, .. } = *self;
        FooterEntry { key, sequence, offset, payload_bytes, kind }
    }
}

/// A record as the footer lists it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FooterEntry {
    pub key: ChunkKey,
    pub sequence: u64,
    pub offset: u64,
    pub payload_bytes: u32,
    pub kind: StoredKind,
}

impl FooterEntry {
    /// Where the next record may start.
    pub fn end(&self) -> u64 {
        self.offset + record_bytes(self.payload_bytes)
    }

    fn encode(&self) -> [u8; ENTRY_BYTES] {
        let block =
            u32::try_from(self.offset / BLOCK_BYTES).expect("a superblock has at most 2^18 blocks");
        let mut out = [0; ENTRY_BYTES];
        out[..32].copy_from_slice(&self.key.hash.0);
        out[32..40].copy_from_slice(&self.key.asset.0.to_le_bytes());
        out[40..48].copy_from_slice(&self.sequence.to_le_bytes());
        out[48..52].copy_from_slice(&block.to_le_bytes());
        out[52..56].copy_from_slice(&self.payload_bytes.to_le_bytes());
        out[56] = self.kind as u8;
        out
    }

    /// The entry, if it is possible in a file whose records end at `records_end`.
    fn decode(bytes: &[u8; ENTRY_BYTES], records_end: u64) -> Option<Self> {
        let payload_bytes = u32_at(bytes, 52);
        let offset = u64::from(u32_at(bytes, 48)) * BLOCK_BYTES;
        let inside = offset >= RECORDS_START && offset + record_bytes(payload_bytes) <= records_end;
        let kind = StoredKind::decode(bytes[56], payload_bytes)?;
        let key = ChunkKey { hash: Hash(array_at(bytes, 0)), asset: AssetId(u64_at(bytes, 32)) };
        inside.then_some(Self { key, sequence: u64_at(bytes, 40), offset, payload_bytes, kind })
    }
}

/// The last bytes of a sealed superblock, which locate and protect the footer's entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Trailer {
    pub(crate) entries: u32,
    pub(crate) entries_crc: Crc,
    pub(crate) records_end: u64,
    pub(crate) quarantined_bytes: u64,
    pub(crate) durable_to: u64,
}

impl Trailer {
    fn encode(&self, salt: Salt, offset: u64) -> [u8; TRAILER_BYTES] {
        let mut out = [0; TRAILER_BYTES];
        out[..4].copy_from_slice(&TRAILER_MAGIC);
        out[4..8].copy_from_slice(&self.entries.to_le_bytes());
        out[8..16].copy_from_slice(&self.records_end.to_le_bytes());
        out[16..24].copy_from_slice(&self.quarantined_bytes.to_le_bytes());
        out[24..28].copy_from_slice(&self.entries_crc.to_le_bytes());
        out[28..36].copy_from_slice(&self.durable_to.to_le_bytes());

        let crc = salt.crc(offset, &out[..TRAILER_BYTES - CRC_BYTES]);
        out[TRAILER_BYTES - CRC_BYTES..].copy_from_slice(&crc.to_le_bytes());
        out
    }

    /// The trailer, if these are the last bytes of a sealed file with this length.
    pub(crate) fn decode(bytes: &[u8; TRAILER_BYTES], salt: Salt, file_bytes: u64) -> Option<Self> {
        let offset = file_bytes.checked_sub(TRAILER_BYTES as u64)?;
        let crc = crc_at(bytes, TRAILER_BYTES - CRC_BYTES);
        if bytes[..4] != TRAILER_MAGIC
            || crc != salt.crc(offset, &bytes[..TRAILER_BYTES - CRC_BYTES])
        {
            return None;
        }

        let trailer = Self::read(bytes);
        trailer.ends_at(file_bytes).then_some(trailer)
    }

    /// Whether these bytes are a damaged trailer. A trailer is within one sector, so a crash never
    /// writes only half of it.
    pub(crate) fn is_damaged(bytes: &[u8; TRAILER_BYTES], salt: Salt, file_bytes: u64) -> bool {
        let looks_like_one = bytes[..4] == TRAILER_MAGIC || Self::read(bytes).ends_at(file_bytes);
        looks_like_one && Self::decode(bytes, salt, file_bytes).is_none()
    }

    fn read(bytes: &[u8; TRAILER_BYTES]) -> Self {
        Self {
            entries: u32_at(bytes, 4),
            records_end: u64_at(bytes, 8),
            quarantined_bytes: u64_at(bytes, 16),
            entries_crc: crc_at(bytes, 24),
            durable_to: u64_at(bytes, 28),
        }
    }

    /// Whether the footer that this trailer describes ends exactly at `file_bytes`.
    fn ends_at(&self, file_bytes: u64) -> bool {
        let end = self.records_end.checked_add(footer_bytes(self.entries as usize));
        self.records_end >= RECORDS_START && end == Some(file_bytes)
    }
}

/// Sorts `entries` and encodes the footer that starts at `records_end`.
pub(crate) fn encode_footer(
    entries: &mut [FooterEntry],
    records_end: u64,
    damage: RecoveredDamage,
    salt: Salt,
) -> Vec<u8> {
    entries.sort_unstable_by_key(|entry| (entry.key, entry.sequence));
    let mut out: Vec<u8> = entries.iter().flat_map(FooterEntry::encode).collect();

    let trailer = Trailer {
        entries: u32::try_from(entries.len()).expect("a superblock has at most 2^18 records"),
        entries_crc: Crc::of(&out),
        records_end,
        quarantined_bytes: damage.quarantined_bytes,
        durable_to: damage.durable_to,
    };

    let length = footer_bytes(entries.len());
    let offset = records_end + length - TRAILER_BYTES as u64;
    out.resize(usize::try_from(length).expect("a footer fits in memory") - TRAILER_BYTES, 0);
    out.extend(trailer.encode(salt, offset));
    out
}

/// The entries of a footer, if they match the trailer.
pub(crate) fn decode_entries(bytes: &[u8], trailer: &Trailer) -> Option<Vec<FooterEntry>> {
    if Crc::of(bytes) != trailer.entries_crc {
        return None;
    }

    let (encoded, _) = bytes.as_chunks();
    let decode = |entry| FooterEntry::decode(entry, trailer.records_end);
    let entries: Vec<_> = encoded.iter().map(decode).collect::<Option<_>>()?;
    // Compaction finds entries by binary search, so a footer that is not sorted is damaged.
    entries.is_sorted_by_key(|entry| (entry.key, entry.sequence)).then_some(entries)
}

fn array_at<const N: usize>(bytes: &[u8], at: usize) -> [u8; N] {
    let mut out = [0; N];
    out.copy_from_slice(&bytes[at..at + N]);
    out
}

fn u32_at(bytes: &[u8], at: usize) -> u32 {
    u32::from_le_bytes(array_at(bytes, at))
}

fn crc_at(bytes: &[u8], at: usize) -> Crc {
    Crc(u32_at(bytes, at))
}

fn u64_at(bytes: &[u8], at: usize) -> u64 {
    u64::from_le_bytes(array_at(bytes, at))
}

/// Results of the recovery of a file, for its footer. Empty for a file of this process.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RecoveredDamage {
    pub(crate) quarantined_bytes: u64,
    /// Everything below was durable before the crash; 0 if that is everything.
    pub(crate) durable_to: u64,
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const SALT: Salt = Salt([7; 16]);

    fn record(kind: StoredKind, payload_bytes: u32) -> RecordHeader {
        let key = ChunkKey { hash: Hash::of(b"x"), asset: AssetId(3) };
        RecordHeader {
            kind,
            key,
            payload_bytes,
            payload_crc: Crc(5),
            sequence: 9,
            durable_to: 8192,
            tag: Default::default(),
            block_crcs: Default::default(),
        }
    }

    #[test]
    fn a_record_header_is_valid_only_where_it_was_written() {
        let header = record(StoredKind::Chunk, 100);
        let bytes = header.encode(SALT, 8192);
        assert_eq!(RecordHeader::decode(&bytes, SALT, 8192), Some(header));
        assert_eq!(RecordHeader::decode(&bytes, SALT, 12288), None);
        assert_eq!(RecordHeader::decode(&bytes, Salt([8; 16]), 8192), None);
    }

    #[test]
    fn impossible_lengths_are_refused_even_with_a_good_crc() {
        for (kind, bytes) in
            [(StoredKind::Chunk, 0), (StoredKind::Chunk, (2 << 20) + 1), (StoredKind::Tombstone, 1)]
        {
            assert_eq!(RecordHeader::decode(&record(kind, bytes).encode(SALT, 0), SALT, 0), None);
        }
        let tombstone = record(StoredKind::Tombstone, 0);
        assert_eq!(RecordHeader::decode(&tombstone.encode(SALT, 0), SALT, 0), Some(tombstone));
    }

    #[test]
    fn newer_format_is_not_reported_as_damage() {
        let header = FileHeader { number: 1, dir: DirId(2), salt: SALT, key: None };
        let mut bytes = header.encode();
        assert_eq!(FileHeader::decode(&bytes), FileHeaderCheck::Valid(header));
        bytes[8] = 3;
        assert_eq!(FileHeader::decode(&bytes), FileHeaderCheck::Damaged);
        let crc = Crc::of(&bytes[..4092]);
        bytes[4092..].copy_from_slice(&crc.to_le_bytes());
        assert_eq!(FileHeader::decode(&bytes), FileHeaderCheck::Newer(3));
    }

    #[test]
    fn foreign_file_names_are_ignored() {
        assert_eq!(file_number(&file_name(7)), Some(7));
        for other in ["7.vsb", "00000007.vsb~", "+0000007.vsb", "99999999.vsb", "LOCK"] {
            assert_eq!(file_number(other), None, "{other}");
        }
    }

    proptest! {
        #[test]
        fn any_flipped_bit_of_a_footer_is_noticed(count in 0usize..70, bit: prop::sample::Index) {
            let header = record(StoredKind::Chunk, 100);
            let entry = |i| FooterEntry {
                key: header.key,
                sequence: i as u64,
                offset: RECORDS_START + i as u64 * BLOCK_BYTES,
                payload_bytes: 100,
                kind: StoredKind::Chunk,
            };
            let mut entries: Vec<_> = (0..count).map(entry).collect();
            let end = RECORDS_START + count as u64 * BLOCK_BYTES;
            let mut bytes = encode_footer(&mut entries, end, RecoveredDamage::default(), SALT);
            let file_bytes = end + bytes.len() as u64;
            let read = |bytes: &[u8]| {
                let trailer = Trailer::decode(&array_at(bytes, bytes.len() - TRAILER_BYTES), SALT, file_bytes)?;
                decode_entries(&bytes[..trailer.entries as usize * ENTRY_BYTES], &trailer)
            };
            prop_assert_eq!(read(&bytes), Some(entries.clone()));
            let at = bit.index(bytes.len() * 8);
            bytes[at / 8] ^= 1 << (at % 8);
            let padding = count * ENTRY_BYTES..bytes.len() - TRAILER_BYTES;
            prop_assert_eq!(read(&bytes), padding.contains(&(at / 8)).then_some(entries));
        }

        #[test]
        fn foreign_bytes_never_panic(bytes: [u8; 128], offset: u64) {
            prop_assert_eq!(RecordHeader::decode(&bytes, SALT, offset), None);
            prop_assert_eq!(Trailer::decode(&array_at(&bytes, 0), SALT, offset), None);
        }
    }
}
