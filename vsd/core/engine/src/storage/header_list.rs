//! `headers.vsh`, a third copy of the file header of each superblock in a directory.
//!
//! The two copies in a superblock are neighbours, so one lost block of 64 KiB takes both. Without its
//! salt no record of the file can be verified or decrypted, and that would cost up to 1 GiB of chunks.
//!
//! The list is rewritten in place and never synced. Whatever a crash does to it, the next start
//! writes it again, and an entry is used only if its salt fits the superblock's own checksums.

use std::io::{self, ErrorKind};

use vs_core::crc::Crc;

use super::{
    disk::Disk,
    format::{
        BLOCK_BYTES, FILE_HEADER_FIELD_BYTES, FileHeader, FileHeaderCheck, NUMBER_MAX,
        RECORD_HEADER_BYTES, RECORDS_START, RecordHeader, SUPERBLOCK_BYTES_MAX,
    },
};

const FILE: &str = "headers.vsh";
/// The fields of a header, and their CRC-32C.
const ENTRY_BYTES: usize = FILE_HEADER_FIELD_BYTES + 4;

/// Makes the list hold these headers. It writes nothing if it does so already.
pub(crate) fn save<D: Disk>(disk: &D, headers: &[FileHeader]) -> io::Result<()> {
    let mut bytes = Vec::new();
    for header in headers {
        let fields = &header.encode()[..FILE_HEADER_FIELD_BYTES];
        bytes.extend_from_slice(fields);
        bytes.extend(Crc::of(fields).to_le_bytes());
    }
    if read(disk).is_ok_and(|old| old == bytes) {
        return Ok(());
    }

    let file = match disk.open(FILE) {
        Err(error) if error.kind() == ErrorKind::NotFound => disk.create(FILE)?,
        opened => opened?,
    };
    disk.write_at(&file, &[&bytes], 0)?;
    disk.truncate(&file, bytes.len() as u64)
}

/// Returns the listed header of a superblock, if a record of `file` proves that it is the right one.
/// The number of an empty superblock may have been used again, with another salt.
pub(crate) fn find<D: Disk>(disk: &D, number: u32, file: &D::File) -> Option<FileHeader> {
    let bytes = read(disk).ok()?;
    let (entries, _) = bytes.as_chunks::<ENTRY_BYTES>();
    let header = entries.iter().filter_map(decode).find(|header| header.number == number)?;

    let end = disk.size(file).ok()?.min(SUPERBLOCK_BYTES_MAX);
    let has_valid_record = (RECORDS_START / BLOCK_BYTES..end / BLOCK_BYTES).any(|block| {
        let offset = block * BLOCK_BYTES;
        let mut record = [0; RECORD_HEADER_BYTES];
        disk.read_at(file, &mut record, offset).is_ok()
            && RecordHeader::decode(&record, header.salt, offset).is_some()
    });
    has_valid_record.then_some(header)
}

fn decode(entry: &[u8; ENTRY_BYTES]) -> Option<FileHeader> {
    let (fields, crc) = entry.split_first_chunk::<FILE_HEADER_FIELD_BYTES>()?;
    match FileHeader::decode_fields(fields) {
        FileHeaderCheck::Valid(header) if *crc == Crc::of(fields).to_le_bytes() => Some(header),
        _ => None,
    }
}

fn read<D: Disk>(disk: &D) -> io::Result<Vec<u8>> {
    let file = disk.open(FILE)?;
    let length = usize::try_from(disk.size(&file)?).map_err(io::Error::other)?;
    let mut bytes = vec![0; length.min(ENTRY_BYTES * NUMBER_MAX as usize)];
    disk.read_at(&file, &mut bytes, 0)?;
    Ok(bytes)
}
