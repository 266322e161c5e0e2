//! Reads superblock files without writing, for `vsd inspect` and fsck.
//!
//! All data is checked by checksums, so any file can be inspected, also while a daemon writes to
//! it. Then the end of the newest file may look damaged, and files may disappear.

use std::{io, ops::Range};

use vs_core::{crc::Crc, hash::Hash, id::DirId};

use super::{
    chunk::ChunkKey,
    cipher::{KeyId, StorageKey},
    disk::Disk,
    format::{
        BLOCK_BYTES, FILE_HEADER_BYTES, FILE_HEADER_COPIES, FORMAT_VERSION, FileHeader,
        FileHeaderCheck, FooterEntry, RECORD_HEADER_BYTES, RECORDS_START, RecordHeader,
        SUPERBLOCK_BYTES_MAX, Salt, StoredKind, TRAILER_BYTES, Trailer, file_name, file_number,
        footer_bytes, format_version, record_bytes,
    },
    header_list,
    scan::{Footer, Scan, ScannedBlock, footer, walk_records},
};

/// Why a file cannot be opened as a superblock.
#[derive(Debug, thiserror::Error)]
pub enum InspectError {
    #[error("it is empty")]
    Empty,
    #[error("both copies of its file header are damaged")]
    Damaged,
    #[error("it was written by a newer release (format {0}, this one reads {FORMAT_VERSION})")]
    Newer(u32),
    #[error("{0}")]
    Io(#[from] io::Error),
}

/// A file with a valid header.
#[derive(Debug)]
pub struct OpenSuperblock<F> {
    /// From the header. The file may have another name.
    pub number: u32,
    pub dir: DirId,
    pub file_bytes: u64,
    /// The last damaged copy of the header, if one is.
    pub damaged_copy: Option<usize>,
    pub file: F,
    pub salt: Salt,
    /// None if payloads are plain.
    pub key_id: Option<KeyId>,
    /// A caller that wants to check the hashes of encrypted payloads sets this.
    pub key: Option<StorageKey>,
}

/// The state of a superblock's footer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FooterState {
    /// The footer is intact.
    Intact {
        records: usize,
        /// Bytes that were already damaged when the file was sealed.
        quarantined_bytes: u64,
    },
    /// The footer was damaged after the file was sealed.
    Damaged,
    /// The file was not sealed: it is being written, or its writer crashed.
    Missing,
    Unreadable,
}

/// Whether a record stores a chunk or deletes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordKind {
    Chunk,
    /// The chunk was deleted.
    Tombstone,
}

/// The result of checking a record's payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PayloadStatus {
    /// CRC-32C and SHA-256 match the header. Also for a tombstone.
    Good,
    /// The CRC-32C matches. It was not decrypted, which `vsd fsck --deep` does.
    Encrypted,
    /// The CRC-32C differs.
    BadCrc,
    /// The CRC-32C matches, but the SHA-256 differs.
    BadHash,
    /// The payload's blocks were freed: everything after the header's block is zero.
    Punched,
    Unreadable,
}

/// A record with a valid header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordInfo {
    pub superblock: u32,
    pub offset: u64,
    pub kind: RecordKind,
    pub key: ChunkKey,
    pub sequence: u64,
    pub payload_bytes: u32,
    pub payload: PayloadStatus,
}

impl RecordInfo {
    /// Returns the key that orders a chunk's records: the highest wins. A moved record keeps its sequence number.
    #[must_use]
    pub fn version(&self) -> (u64, u32, u64) {
        (self.sequence, self.superblock, self.offset)
    }
}

/// Everything that was found by reading a whole superblock.
#[derive(Debug)]
pub struct SuperblockContents {
    pub footer: FooterState,
    /// Ordered by offset.
    pub records: Vec<RecordInfo>,
    /// Ranges before the footer in which no record starts.
    pub bad: Vec<Range<u64>>,
    /// Whether all of it could be read.
    pub complete: bool,
}

/// The numbers of all superblock files, in order.
///
/// # Errors
/// When the directory cannot be read.
pub fn superblock_numbers<D: Disk>(disk: &D) -> io::Result<Vec<u32>> {
    let mut numbers: Vec<u32> = disk.list()?.iter().filter_map(|name| file_number(name)).collect();
    numbers.sort_unstable();
    Ok(numbers)
}

/// Opens the superblock with this number.
///
/// # Errors
/// When it has no valid header.
pub fn open_by_number<D: Disk>(
    disk: &D,
    number: u32,
) -> Result<OpenSuperblock<D::File>, InspectError> {
    open_superblock(disk, &file_name(number))
}

/// Opens a file with any name.
///
/// # Errors
/// When it has no valid header.
pub fn open_superblock<D: Disk>(
    disk: &D,
    name: &str,
) -> Result<OpenSuperblock<D::File>, InspectError> {
    let file = disk.open(name)?;
    let file_bytes = disk.size(&file)?;

    let mut intact = None;
    let mut damaged_copy = None;
    let mut read_error = None;
    for copy in 0..FILE_HEADER_COPIES {
        let mut bytes = [0; FILE_HEADER_BYTES];
        let read = match disk.read_at(&file, &mut bytes, (copy * FILE_HEADER_BYTES) as u64) {
            Ok(()) => FileHeader::decode(&bytes),
            Err(error) => {
                // A file that is too short is damaged, not unreadable.
                if error.kind() != io::ErrorKind::UnexpectedEof {
                    read_error = Some(error);
                }
                FileHeaderCheck::Damaged
            }
        };
        match read {
            FileHeaderCheck::Newer(version) => return Err(InspectError::Newer(version)),
            FileHeaderCheck::Valid(header) if intact.is_none_or(|first| first == header) => {
                intact = Some(header)
            }
            FileHeaderCheck::Valid(_) | FileHeaderCheck::Damaged => damaged_copy = Some(copy),
        }
    }

    let intact = intact.or_else(|| header_list::find(disk, file_number(name)?, &file));
    match (intact, read_error) {
        (Some(FileHeader { number, dir, salt, key }), _) => Ok(OpenSuperblock {
            number,
            dir,
            file_bytes,
            damaged_copy,
            file,
            salt,
            key_id: key,
            key: None,
        }),
        (None, Some(error)) => Err(error.into()),
        (None, None) if file_bytes == 0 => Err(InspectError::Empty),
        (None, None) => Err(InspectError::Damaged),
    }
}

impl<F: Send + Sync> OpenSuperblock<F> {
    /// The length of the file, at most that of a superblock.
    pub(crate) fn readable_bytes(&self) -> u64 {
        self.file_bytes.min(SUPERBLOCK_BYTES_MAX)
    }

    /// The footer with its entries, and where the records end.
    pub fn footer<D: Disk<File = F>>(&self, disk: &D) -> (Footer, u64) {
        let footer = footer(disk, &self.file, self.salt, self.readable_bytes());
        let records_end = match &footer {
            Footer::Intact { entries, .. } => self.readable_bytes() - footer_bytes(entries.len()),
            Footer::Damaged { records_end, .. } => *records_end,
            Footer::Missing | Footer::Unreadable => self.readable_bytes(),
        };
        (footer, records_end)
    }

    /// Whether the file has a damaged trailer, which [`footer`](Self::footer) treats as missing.
    pub(crate) fn has_damaged_trailer<D: Disk<File = F>>(&self, disk: &D) -> bool {
        let mut bytes = [0; TRAILER_BYTES];
        let end = self.readable_bytes();
        end.checked_sub(TRAILER_BYTES as u64).is_some_and(|offset| {
            disk.read_at(&self.file, &mut bytes, offset).is_ok()
                && Trailer::is_damaged(&bytes, self.salt, end)
        })
    }

    /// Reads the whole file: all records, and the ranges between them.
    #[must_use]
    pub fn contents<D: Disk<File = F>>(&self, disk: &D) -> SuperblockContents {
        let (footer, end) = self.footer(disk);
        let footer = match footer {
            Footer::Intact { entries, quarantined_bytes } => {
                FooterState::Intact { records: entries.len(), quarantined_bytes }
            }
            Footer::Damaged { .. } => FooterState::Damaged,
            Footer::Missing if self.has_damaged_trailer(disk) => FooterState::Damaged,
            Footer::Missing => FooterState::Missing,
            Footer::Unreadable => FooterState::Unreadable,
        };

        let mut records = Vec::new();
        let mut scan = Scan::default();
        let complete =
            walk_records(disk, &self.file, self.salt, RECORDS_START, end, |offset, seen| {
                scan.add(offset, &seen);
                records.extend(self.record(offset, &seen));
            });

        let bad =
            scan.bad.into_iter().filter(|bad| bad.record.is_none()).map(|bad| bad.range).collect();
        SuperblockContents { footer, records, bad, complete }
    }

    /// The records of the `wanted` keys. Reads headers, and payloads only if the footer may not
    /// list all records.
    pub(crate) fn find_entries<D: Disk<File = F>>(
        &self,
        disk: &D,
        wanted: impl Fn(&ChunkKey) -> bool,
    ) -> Vec<FooterEntry> {
        if let (Footer::Intact { mut entries, quarantined_bytes: 0 }, _) = self.footer(disk) {
            entries.retain(|entry| wanted(&entry.key));
            return entries;
        }

        let mut entries = Vec::new();
        let mut offset = RECORDS_START;
        while offset < self.readable_bytes() {
            match self.header_at(disk, offset) {
                Some(header) => {
                    entries.extend(wanted(&header.key).then(|| header.entry(offset)));
                    offset += record_bytes(header.payload_bytes);
                }
                None => offset += BLOCK_BYTES,
            }
        }
        entries
    }

    /// The valid record header at `offset`, if any.
    pub(crate) fn header_at<D: Disk<File = F>>(
        &self,
        disk: &D,
        offset: u64,
    ) -> Option<RecordHeader> {
        let mut bytes = [0; RECORD_HEADER_BYTES];
        disk.read_at(&self.file, &mut bytes, offset).ok()?;
        RecordHeader::decode(&bytes, self.salt, offset)
    }

    /// The record at `offset` with its checked payload.
    fn read<D: Disk<File = F>>(&self, disk: &D, offset: u64) -> Option<RecordInfo> {
        let header = self.header_at(disk, offset)?;
        let mut payload = vec![0; header.payload_bytes as usize];
        let seen = match disk.read_at(&self.file, &mut payload, offset + RECORD_HEADER_BYTES as u64)
        {
            Ok(()) if Crc::of(&payload) == header.payload_crc => {
                ScannedBlock::Record(&header, &payload)
            }
            Ok(()) => ScannedBlock::BadPayload(&header, Some(&payload)),
            Err(_) => ScannedBlock::BadPayload(&header, None),
        };
        self.record(offset, &seen)
    }

    /// Describes the record that starts at `offset`, if one does.
    fn record(&self, offset: u64, seen: &ScannedBlock<'_>) -> Option<RecordInfo> {
        let (header, payload) = match seen {
            ScannedBlock::Record(header, _)
                if self.key_id.is_some() && header.kind == StoredKind::Chunk =>
            {
                (header, PayloadStatus::Encrypted)
            }
            ScannedBlock::Record(header, payload) if !self.has_wrong_hash(header, payload) => {
                (header, PayloadStatus::Good)
            }
            ScannedBlock::Record(header, _) => (header, PayloadStatus::BadHash),
            ScannedBlock::BadPayload(header, Some(payload)) if is_punched(payload) => {
                (header, PayloadStatus::Punched)
            }
            ScannedBlock::BadPayload(header, Some(_)) => (header, PayloadStatus::BadCrc),
            ScannedBlock::BadPayload(header, None) => (header, PayloadStatus::Unreadable),
            ScannedBlock::NoRecord => return None,
        };

        let kind = match header.kind {
            StoredKind::Chunk => RecordKind::Chunk,
            StoredKind::Tombstone => RecordKind::Tombstone,
        };
        Some(RecordInfo {
            superblock: self.number,
            offset,
            kind,
            key: header.key,
            sequence: header.sequence,
            payload_bytes: header.payload_bytes,
            payload,
        })
    }

    /// The format version of the file.
    #[must_use]
    pub fn format(&self) -> u32 {
        format_version(self.key_id)
    }

    /// Whether the payload is known to differ from the chunk that its header names. For an
    /// encrypted payload, that can be known only with its key.
    pub(crate) fn has_wrong_hash(&self, header: &RecordHeader, payload: &[u8]) -> bool {
        match &self.key {
            _ if header.kind == StoredKind::Tombstone => false,
            None => self.key_id.is_none() && Hash::of(payload) != header.key.hash,
            Some(key) => {
                let mut plain = payload.to_vec();
                !key.decrypt(&self.salt.name_of(&header.key), header.tag, &mut plain)
                    || Hash::of(&plain) != header.key.hash
            }
        }
    }
}

/// Whether all of the payload is zero. Earlier releases have left what is in the header's block.
fn is_punched(payload: &[u8]) -> bool {
    let first =
        usize::try_from(BLOCK_BYTES).map_or(usize::MAX, |block| block - RECORD_HEADER_BYTES);
    let rest = payload.get(first..).filter(|rest| !rest.is_empty()).unwrap_or(payload);
    rest.iter().all(|byte| *byte == 0)
}

/// Every record of the `wanted` chunks in a directory with its checked payload, by version.
/// `skipped` receives files that cannot be opened.
///
/// # Errors
/// When the directory cannot be read.
pub fn find_records<D: Disk>(
    disk: &D,
    wanted: impl Fn(&ChunkKey) -> bool,
    mut skipped: impl FnMut(u32, InspectError),
) -> io::Result<Vec<RecordInfo>> {
    let mut found = Vec::new();
    for number in superblock_numbers(disk)? {
        match open_by_number(disk, number) {
            Ok(file) => {
                let listed = file.find_entries(disk, &wanted);
                found.extend(listed.iter().filter_map(|entry| file.read(disk, entry.offset)));
            }
            Err(why) => skipped(number, why),
        }
    }

    found.sort_by(|a, b| a.key.cmp(&b.key).then(a.version().cmp(&b.version())));
    Ok(found)
}

/// Sequence, superblock and offset. The highest is the newest record.
pub type RecordVersion = (u64, u32, u64);

/// The versions of the newest records of the `wanted` chunks in the chunk directory `dir`, by key.
/// Ignores what is unreadable.
///
/// # Errors
/// When the directory cannot be read.
pub fn newest_versions<D: Disk>(
    disk: &D,
    dir: DirId,
    wanted: impl Fn(&ChunkKey) -> bool,
) -> io::Result<Vec<(ChunkKey, RecordVersion)>> {
    let mut newest = Vec::new();
    for number in superblock_numbers(disk)? {
        if let Ok(file) = open_by_number(disk, number)
            && file.dir == dir
        {
            let listed = file.find_entries(disk, &wanted);
            newest.extend(
                listed.iter().map(|entry| (entry.key, (entry.sequence, file.number, entry.offset))),
            );
        }
    }

    // In descending order, the entry that `dedup_by_key` keeps of each chunk is its newest.
    newest.sort_unstable_by(|a, b| b.cmp(a));
    newest.dedup_by_key(|(key, _)| *key);
    newest.reverse();
    Ok(newest)
}
