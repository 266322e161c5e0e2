//! Reads the contents of a superblock file: from its footer if that is valid, otherwise by scanning
//! every block.
//!
//! A scan relies on checksums only. A record with valid header and payload counts wherever it is.
//! After anything else the scan continues at the next block. `durable_to` decides whether a bad
//! block was acknowledged: every record stores how far the file was synced before it. So what is
//! bad below the highest `durable_to` is damage, and what is bad above it is a batch that a crash
//! interrupted.

use std::{io, ops::Range};

use vs_core::crc::Crc;

use super::{
    disk::Disk,
    format::{
        BLOCK_BYTES, ENTRY_BYTES, FILE_HEADER_BYTES, FILE_HEADER_COPIES, FileHeader,
        FileHeaderCheck, FooterEntry, RECORD_HEADER_BYTES, RECORDS_START, RecordHeader, Salt,
        TRAILER_BYTES, Trailer, decode_entries, record_bytes, round_up_to_block,
    },
};

/// The file header from its first valid copy. An unreadable copy counts as damaged.
pub(crate) fn file_header<D: Disk>(disk: &D, file: &D::File) -> FileHeaderCheck {
    for copy in 0..FILE_HEADER_COPIES {
        let mut bytes = [0; FILE_HEADER_BYTES];
        if disk.read_at(file, &mut bytes, (copy * FILE_HEADER_BYTES) as u64).is_ok() {
            match FileHeader::decode(&bytes) {
                FileHeaderCheck::Damaged => {}
                read => return read,
            }
        }
    }
    FileHeaderCheck::Damaged
}

/// Whether both copies of the file header are valid on the device.
pub(crate) fn are_header_copies_intact<D: Disk>(disk: &D, file: &D::File) -> bool {
    // The kernel does not report a failed sync again after a crash, so the page cache may hold
    // headers that the device does not. If it cannot be dropped, they are read from the cache.
    let _ = disk.drop_cache(file, 0, RECORDS_START);
    let is_valid = |copy: usize| {
        let mut bytes = [0; FILE_HEADER_BYTES];
        let read = disk.read_at(file, &mut bytes, (copy * FILE_HEADER_BYTES) as u64);
        read.is_ok() && matches!(FileHeader::decode(&bytes), FileHeaderCheck::Valid(_))
    };
    (0..FILE_HEADER_COPIES).all(is_valid)
}

/// The result of reading a superblock's footer.
#[derive(Debug, PartialEq, Eq)]
pub enum Footer {
    Intact {
        entries: Vec<FooterEntry>,
        quarantined_bytes: u64,
    },
    /// Sealed, but with damaged entries. All records below `durable_to` were durable.
    Damaged {
        records_end: u64,
        durable_to: u64,
    },
    /// The file does not end in a valid trailer.
    Missing,
    /// A read error, which may be temporary.
    Unreadable,
}

/// Reads the footer of a file that is `file_bytes` long.
pub(crate) fn footer<D: Disk>(disk: &D, file: &D::File, salt: Salt, file_bytes: u64) -> Footer {
    let mut bytes = [0; TRAILER_BYTES];
    let Some(offset) = file_bytes.checked_sub(TRAILER_BYTES as u64) else { return Footer::Missing };
    if disk.read_at(file, &mut bytes, offset).is_err() {
        return Footer::Unreadable;
    }
    let Some(trailer) = Trailer::decode(&bytes, salt, file_bytes) else { return Footer::Missing };

    let mut entries = vec![0; trailer.entries as usize * ENTRY_BYTES];
    if disk.read_at(file, &mut entries, trailer.records_end).is_err() {
        return Footer::Unreadable;
    }

    match decode_entries(&entries, &trailer) {
        Some(entries) => Footer::Intact { entries, quarantined_bytes: trailer.quarantined_bytes },
        None => {
            let Trailer { records_end, durable_to, .. } = trailer;
            let durable_to =
                if durable_to == 0 { records_end } else { durable_to.min(records_end) };
            Footer::Damaged { records_end, durable_to }
        }
    }
}

/// A range without valid records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BadRange {
    pub(crate) range: Range<u64>,
    /// The record in it, if its header is valid.
    pub(crate) record: Option<FooterEntry>,
}

/// The valid records and the bad ranges of a file.
#[derive(Debug, Default)]
pub(crate) struct Scan {
    pub(crate) entries: Vec<FooterEntry>,
    /// In order. Adjacent ranges without a record are merged.
    pub(crate) bad: Vec<BadRange>,
    /// The highest `durable_to` of all records.
    pub(crate) durable_to: u64,
    /// There were read errors, so there may be more records.
    pub(crate) incomplete: bool,
}

/// What is stored at an offset.
#[derive(Debug)]
pub(crate) enum ScannedBlock<'a> {
    /// A record whose payload matches its CRC.
    Record(&'a RecordHeader, &'a [u8]),
    /// A valid header with a damaged payload; `None` after a read error.
    BadPayload(&'a RecordHeader, Option<&'a [u8]>),
    /// A block in which no record starts.
    NoRecord,
}

/// Reads every block of the file from `from` on, calls `visit` with each offset and its contents,
/// and skips the rest of valid records. Returns whether everything was readable.
pub(crate) fn walk_records<D: Disk>(
    disk: &D,
    file: &D::File,
    salt: Salt,
    from: u64,
    file_bytes: u64,
    mut visit: impl FnMut(u64, ScannedBlock<'_>),
) -> bool {
    let mut complete = true;
    // Reading past the end of the file fails too, but no record can be hidden there.
    let mut was_read = |read: io::Result<()>| {
        if read.as_ref().is_err_and(|error| error.kind() != io::ErrorKind::UnexpectedEof) {
            complete = false;
        }
        read.is_ok()
    };

    let mut payload = Vec::new();
    let mut offset = from;
    while offset < file_bytes {
        let mut bytes = [0; RECORD_HEADER_BYTES];
        let read = was_read(disk.read_at(file, &mut bytes, offset));
        let header = if read { RecordHeader::decode(&bytes, salt, offset) } else { None };
        let Some(header) = header else {
            visit(offset, ScannedBlock::NoRecord);
            offset += BLOCK_BYTES;
            continue;
        };

        payload.resize(header.payload_bytes as usize, 0);
        let read = was_read(disk.read_at(file, &mut payload, offset + RECORD_HEADER_BYTES as u64));
        if read && Crc::of(&payload) == header.payload_crc {
            visit(offset, ScannedBlock::Record(&header, &payload));
            offset += record_bytes(header.payload_bytes);
        } else {
            visit(offset, ScannedBlock::BadPayload(&header, read.then_some(&payload)));
            offset += BLOCK_BYTES;
        }
    }
    complete
}

/// Scans the file from `from` on.
pub(crate) fn scan<D: Disk>(
    disk: &D,
    file: &D::File,
    salt: Salt,
    from: u64,
    file_bytes: u64,
) -> Scan {
    let mut scan = Scan::default();
    scan.incomplete =
        !walk_records(disk, file, salt, from, file_bytes, |offset, seen| scan.add(offset, &seen));
    scan.durable_to = scan.durable_to.min(round_up_to_block(file_bytes));
    scan
}

impl Scan {
    /// Adds what was found at `offset`. Offsets must come in ascending order.
    pub(crate) fn add(&mut self, offset: u64, seen: &ScannedBlock<'_>) {
        match seen {
            ScannedBlock::Record(header, _) => {
                self.durable_to = self.durable_to.max(header.durable_to);
                self.entries.push(header.entry(offset));
            }
            ScannedBlock::BadPayload(header, _) => {
                self.durable_to = self.durable_to.max(header.durable_to);
                let end = offset + record_bytes(header.payload_bytes);
                self.add_bad(offset..end, Some(header.entry(offset)));
            }
            ScannedBlock::NoRecord => self.add_bad(offset..offset + BLOCK_BYTES, None),
        }
    }

    /// Adds a bad range. The blocks of a bad record count once.
    fn add_bad(&mut self, range: Range<u64>, record: Option<FooterEntry>) {
        match self.bad.last_mut() {
            Some(last)
                if record.is_none() && range.start <= last.range.end && last.record.is_none() =>
            {
                last.range.end = last.range.end.max(range.end);
            }
            Some(last) if record.is_none() && range.end <= last.range.end => {}
            _ => self.bad.push(BadRange { range, record }),
        }
    }

    /// Replaces the results after `offset`, a record's end, by those of `rescan`.
    pub(crate) fn replace_from(&mut self, offset: u64, rescan: Self) {
        self.entries.retain(|entry| entry.offset < offset);
        self.bad = self.corrupt_below(offset).collect();
        self.entries.extend(rescan.entries);
        self.bad.extend(rescan.bad);
        self.incomplete |= rescan.incomplete;
    }

    /// Keeps the records that end at or below `limit`, which are known to be durable.
    pub(crate) fn keep_below(&mut self, limit: u64) {
        self.entries.retain(|entry| entry.end() <= limit);
    }

    /// Bad ranges below `limit`, which were durable once. Tombstones have no payload, so they are
    /// never in them.
    pub(crate) fn corrupt_below(&self, limit: u64) -> impl Iterator<Item = BadRange> {
        let cut = move |bad: &BadRange| BadRange {
            range: bad.range.start..bad.range.end.min(limit),
            record: bad.record,
        };
        self.bad.iter().filter(move |bad| bad.range.start < limit).map(cut)
    }

    /// Bad bytes above `limit`, which belong to an interrupted batch.
    pub(crate) fn torn_above(&self, limit: u64) -> u64 {
        self.bad.iter().map(|bad| bad.range.end.saturating_sub(bad.range.start.max(limit))).sum()
    }
}
