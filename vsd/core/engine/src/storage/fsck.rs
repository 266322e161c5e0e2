//! Checks all superblocks of a chunk directory, and repairs what is unambiguous.
//!
//! Invariants:
//! - [`check`] writes nothing.
//! - It reports the same damage as recovery, and ignores records that a later one of the same chunk
//!   replaces.
//! - [`fix`] runs recovery. It overwrites only damaged copies of file headers, and loses no record.

#[cfg(test)]
mod tests;

use std::{collections::HashMap, fmt, io};

use vs_core::id::DirId;

use super::{
    chunk::ChunkKey,
    cipher::KeyRing,
    disk::{Disk, EngineConfig},
    format::{
        FILE_HEADER_BYTES, FORMAT_VERSION, FileHeader, FooterEntry, RECORDS_START,
        SUPERBLOCK_BYTES_MAX, file_name, record_bytes,
    },
    index::IndexEntry,
    inspect::{InspectError, OpenSuperblock, open_by_number, superblock_numbers},
    reader::EngineShared,
    recovery::{
        self, OpenError, RecoveryFinding, RecoveryReport, is_superseded, may_be_empty,
        newest_of_each,
    },
    scan::{Footer, Scan, ScannedBlock, walk_records},
};

/// What [`check`] expects of a chunk directory, and how much of it is read.
#[derive(Clone, Debug)]
pub struct CheckOptions {
    pub dir: DirId,
    /// An earlier fsync failed, so only what is known to be durable counts as stored.
    pub failed_fsync: bool,
    /// Whether every payload is read from the device, or only the headers of sealed records.
    pub reads_payloads: bool,
    pub keys: KeyRing,
}

/// Something that [`check`] found wrong with a superblock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SuperblockIssue {
    /// Recovery reports the same.
    Recovery(RecoveryFinding),
    /// The footer is damaged. Every record can be found without it.
    FooterDamaged { superblock: u32 },
    /// Valid records that are missing in the valid footer. They are not served.
    UnlistedRecords { superblock: u32, records: usize },
    /// The writer stopped without sealing it.
    Unsealed { superblock: u32, records: usize },
    /// The file has no header, because of a crash during its creation. It never held records.
    EmptyFile { superblock: u32 },
    /// One of the two copies of the file header is damaged.
    DamagedHeaderCopy { superblock: u32 },
    /// A newer release wrote it.
    Newer { superblock: u32, version: u32 },
    /// The superblock's header names another chunk directory.
    WrongDirectory { superblock: u32, found: DirId, expected: DirId },
    /// The number in the superblock's header differs from the one in its file name.
    WrongNumber { superblock: u32, found: u32 },
    /// The file is longer than a superblock can be.
    TooLong { superblock: u32, bytes: u64 },
    /// The disk failed to read it, or its key is missing.
    Unreadable { superblock: u32, why: String },
}

impl SuperblockIssue {
    /// The number of the superblock that has the issue.
    #[must_use]
    pub fn superblock(&self) -> u32 {
        match self {
            Self::Recovery(
                RecoveryFinding::Quarantined { superblock, .. }
                | RecoveryFinding::Unreadable { superblock, .. }
                | RecoveryFinding::Truncated { superblock }
                | RecoveryFinding::HeaderLost { superblock }
                | RecoveryFinding::FooterDamaged { superblock }
                | RecoveryFinding::TornTail { superblock, .. }
                | RecoveryFinding::Withheld { superblock, .. }
                | RecoveryFinding::NotSealed { superblock, .. },
            )
            | Self::FooterDamaged { superblock }
            | Self::UnlistedRecords { superblock, .. }
            | Self::Unsealed { superblock, .. }
            | Self::EmptyFile { superblock }
            | Self::DamagedHeaderCopy { superblock }
            | Self::Newer { superblock, .. }
            | Self::WrongDirectory { superblock, .. }
            | Self::WrongNumber { superblock, .. }
            | Self::TooLong { superblock, .. }
            | Self::Unreadable { superblock, .. } => *superblock,
        }
    }

    /// A stable name for scripts.
    #[must_use]
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Recovery(RecoveryFinding::Quarantined { .. }) => "quarantined",
            Self::Recovery(RecoveryFinding::Truncated { .. }) => "cut_off",
            Self::Recovery(RecoveryFinding::HeaderLost { .. }) => "header_lost",
            Self::Recovery(RecoveryFinding::TornTail { .. }) => "torn_tail",
            Self::Recovery(RecoveryFinding::Withheld { .. }) => "withheld",
            Self::Recovery(RecoveryFinding::NotSealed { .. }) => "not_sealed",
            Self::Recovery(RecoveryFinding::FooterDamaged { .. }) | Self::FooterDamaged { .. } => {
                "footer_damaged"
            }
            Self::UnlistedRecords { .. } => "not_listed",
            Self::Unsealed { .. } => "unsealed",
            Self::EmptyFile { .. } => "never_begun",
            Self::DamagedHeaderCopy { .. } => "header_copy",
            Self::Newer { .. } => "newer",
            Self::WrongDirectory { .. } => "other_directory",
            Self::WrongNumber { .. } => "other_number",
            Self::TooLong { .. } => "too_long",
            Self::Recovery(RecoveryFinding::Unreadable { .. }) | Self::Unreadable { .. } => {
                "unreadable"
            }
        }
    }

    /// Whether any crash may leave this behind.
    #[must_use]
    pub fn is_crash_leftover(&self) -> bool {
        matches!(
            self,
            Self::Recovery(RecoveryFinding::TornTail { .. })
                | Self::Unsealed { .. }
                | Self::EmptyFile { .. }
        )
    }

    /// What [`fix`] does about it, if anything.
    #[must_use]
    pub fn remedy(&self) -> Option<&'static str> {
        match self {
            Self::FooterDamaged { .. } => Some("footer rebuilt"),
            Self::Unsealed { .. } => Some("sealed"),
            Self::EmptyFile { .. } => Some("empty file removed"),
            Self::DamagedHeaderCopy { .. } => Some("file header restored from its second copy"),
            Self::Recovery(RecoveryFinding::Withheld { .. }) => {
                Some("records read from the disk, synced and sealed")
            }
            _ => None,
        }
    }
}

impl fmt::Display for SuperblockIssue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Self::Recovery(finding) = self {
            return finding.fmt(f);
        }

        write!(f, "superblock {}: ", self.superblock())?;
        match self {
            Self::Recovery(_) => Ok(()),
            Self::FooterDamaged { .. } => f.write_str("the footer is damaged"),
            Self::UnlistedRecords { records, .. } => {
                write!(f, "{records} valid records are missing from the footer")
            }
            Self::Unsealed { records, .. } => write!(f, "not sealed, {records} records"),
            Self::EmptyFile { .. } => f.write_str("no file header and no records"),
            Self::DamagedHeaderCopy { .. } => {
                f.write_str("one of two copies of the file header is damaged")
            }
            Self::Newer { version, .. } => {
                write!(
                    f,
                    "written by a newer release (format {version}, this one reads \
                     {FORMAT_VERSION})"
                )
            }
            Self::WrongDirectory { found, expected, .. } => {
                write!(f, "belongs to chunk directory {found}, not to {expected}")
            }
            Self::WrongNumber { found, .. } => {
                write!(f, "the file header identifies it as superblock {found}")
            }
            Self::TooLong { bytes, .. } => {
                write!(f, "its size of {bytes} bytes exceeds the maximum of {SUPERBLOCK_BYTES_MAX}")
            }
            Self::Unreadable { why, .. } => write!(f, "cannot be read: {why}"),
        }
    }
}

/// What [`check`] found in a chunk directory.
#[derive(Debug, Default)]
pub struct CheckReport {
    pub superblocks: u64,
    pub sealed: u64,
    /// Length of all superblock files.
    pub file_bytes: u64,
    pub chunks: u64,
    /// Payload bytes of those chunks.
    pub chunk_bytes: u64,
    pub tombstones: u64,
    /// Ordered by superblock.
    pub flaws: Vec<SuperblockIssue>,
    /// The newest valid record of each chunk, including tombstones, by key.
    newest: Vec<IndexEntry>,
}

impl CheckReport {
    /// The length of a chunk that is stored and, as far as it was checked, valid.
    #[must_use]
    pub fn chunk_bytes(&self, key: &ChunkKey) -> Option<u32> {
        let at = self.newest.binary_search_by_key(key, |entry| entry.key).ok()?;
        Some(self.newest[at].location.payload_bytes()).filter(|bytes| *bytes > 0)
    }
}

/// A range that should hold a valid record.
struct SuspectRange {
    superblock: u32,
    offset: u64,
    bytes: u64,
    /// The record in it and its sequence, if known.
    record: Option<FooterEntry>,
}

struct Checker<'a, D: Disk> {
    disk: &'a D,
    check: CheckOptions,
    progress: &'a mut dyn FnMut(u64),
    entries: Vec<IndexEntry>,
    suspects: Vec<SuspectRange>,
    checked: CheckReport,
}

/// Reads a directory and reports what is wrong with it. `progress` receives the bytes of checked
/// files.
///
/// # Errors
/// When the directory cannot be read at all.
pub fn check<D: Disk>(
    disk: &D,
    check: CheckOptions,
    progress: &mut dyn FnMut(u64),
) -> io::Result<CheckReport> {
    let mut checking = Checker {
        disk,
        check,
        progress,
        entries: Vec::new(),
        suspects: Vec::new(),
        checked: CheckReport::default(),
    };

    let numbers = superblock_numbers(disk)?;
    for &number in &numbers {
        checking.file(number, may_be_empty(&numbers, number));
    }
    Ok(checking.finish())
}

impl<D: Disk> Checker<'_, D> {
    fn add_issue(&mut self, flaw: SuperblockIssue) {
        self.checked.flaws.push(flaw);
    }

    /// Checks one superblock: first its header, then its records.
    fn file(&mut self, superblock: u32, may_be_empty: bool) {
        self.checked.superblocks += 1;
        let mut file = match open_by_number(self.disk, superblock) {
            Ok(file) => file,
            Err(why) => return self.not_opened(superblock, &why, may_be_empty),
        };
        self.checked.file_bytes += file.file_bytes;

        if file.dir != self.check.dir {
            let found = file.dir;
            let expected = self.check.dir;
            return self.add_issue(SuperblockIssue::WrongDirectory { superblock, found, expected });
        }
        if file.number != superblock {
            return self.add_issue(SuperblockIssue::WrongNumber { superblock, found: file.number });
        }

        // These issues do not end the check: the records can still be checked by their CRCs.
        match file.key_id.map(|id| self.check.keys.get(id)).transpose() {
            Ok(key) => file.key = key,
            Err(missing) => {
                self.add_issue(SuperblockIssue::Unreadable { superblock, why: missing.to_string() })
            }
        }
        if file.damaged_copy.is_some() {
            self.add_issue(SuperblockIssue::DamagedHeaderCopy { superblock });
        }
        if file.file_bytes > SUPERBLOCK_BYTES_MAX {
            self.add_issue(SuperblockIssue::TooLong { superblock, bytes: file.file_bytes });
        }

        // Payloads must come from the device, because the page cache may hide damage.
        if self.check.reads_payloads
            && let Err(error) = self.disk.drop_cache(&file.file, 0, file.file_bytes)
        {
            self.add_issue(SuperblockIssue::Unreadable {
                superblock,
                why: format!("its cached pages cannot be dropped: {error}"),
            });
        }

        if file.file_bytes <= RECORDS_START {
            if !may_be_empty {
                self.add_issue(SuperblockIssue::Recovery(RecoveryFinding::Truncated {
                    superblock,
                }));
            }
            return;
        }

        match file.footer(self.disk) {
            (Footer::Intact { entries, quarantined_bytes }, end) => {
                self.checked.sealed += 1;
                if self.check.reads_payloads || quarantined_bytes > 0 {
                    self.check_sealed(&file, entries, end, quarantined_bytes > 0);
                } else {
                    self.check_headers(&file, entries);
                }
            }
            (footer, _) => self.check_unsealed(&file, &footer),
        }
        (self.progress)(file.file_bytes);
    }

    /// Reports a file whose header could not be read.
    fn not_opened(&mut self, superblock: u32, why: &InspectError, may_be_empty: bool) {
        let file_size =
            |disk: &D| disk.open(&file_name(superblock)).and_then(|file| disk.size(&file));
        let holds_nothing = if may_be_empty {
            SuperblockIssue::EmptyFile { superblock }
        } else {
            SuperblockIssue::Recovery(RecoveryFinding::Truncated { superblock })
        };

        let flaw = match why {
            InspectError::Newer(version) => {
                SuperblockIssue::Newer { superblock, version: *version }
            }
            InspectError::Io(error) => {
                SuperblockIssue::Unreadable { superblock, why: error.to_string() }
            }
            InspectError::Empty => holds_nothing,
            InspectError::Damaged
                if file_size(self.disk).is_ok_and(|bytes| bytes <= RECORDS_START) =>
            {
                holds_nothing
            }
            InspectError::Damaged => {
                SuperblockIssue::Recovery(RecoveryFinding::HeaderLost { superblock })
            }
        };
        self.add_issue(flaw);
    }

    /// Compares the entries of a valid footer with the headers of their records.
    fn check_headers(&mut self, file: &OpenSuperblock<D::File>, entries: Vec<FooterEntry>) {
        for entry in entries {
            let is_present = file
                .header_at(self.disk, entry.offset)
                .is_some_and(|header| header.entry(entry.offset) == entry);
            self.entry(file.number, &entry, is_present);
        }
    }

    /// Compares the entries of a valid footer with everything in the file.
    fn check_sealed(
        &mut self,
        file: &OpenSuperblock<D::File>,
        entries: Vec<FooterEntry>,
        end: u64,
        quarantined: bool,
    ) {
        let (scan, mut intact) = self.scan(file, end);
        for entry in entries {
            let is_present = intact.remove(&entry.offset).is_some_and(|found| found == entry);
            self.entry(file.number, &entry, is_present);
        }

        if !intact.is_empty() {
            self.add_issue(SuperblockIssue::UnlistedRecords {
                superblock: file.number,
                records: intact.len(),
            });
        }
        if quarantined {
            self.add_corrupt_ranges(file.number, &scan, scan.durable_to);
        }
        if scan.incomplete {
            self.add_read_error(file.number);
        }
    }

    /// Adds an entry to the index, or to the suspects.
    fn entry(&mut self, superblock: u32, entry: &FooterEntry, is_valid: bool) {
        if is_valid {
            self.entries.push(IndexEntry::new(superblock, entry));
        } else {
            let bytes = record_bytes(entry.payload_bytes);
            let record = Some(*entry);
            self.suspects.push(SuspectRange { superblock, offset: entry.offset, bytes, record });
        }
    }

    /// Predicts what recovery will find in a file without a valid footer.
    fn check_unsealed(&mut self, file: &OpenSuperblock<D::File>, footer: &Footer) {
        let superblock = file.number;
        let damaged_trailer = *footer == Footer::Missing && file.has_damaged_trailer(self.disk);
        let (mut scan, _) = self.scan(file, file.readable_bytes());
        let durable_to = match footer {
            Footer::Damaged { durable_to, .. } => *durable_to,
            _ => scan.durable_to,
        };
        let torn = scan.torn_above(durable_to);

        if matches!(footer, Footer::Damaged { .. }) || damaged_trailer {
            self.add_issue(SuperblockIssue::FooterDamaged { superblock });
        } else {
            self.add_issue(SuperblockIssue::Unsealed { superblock, records: scan.entries.len() });
            if torn > 0 {
                self.add_issue(SuperblockIssue::Recovery(RecoveryFinding::TornTail {
                    superblock,
                    bytes: torn,
                }));
            }
        }

        // After a failed fsync, recovery serves only the records that are known to be durable.
        if self.check.failed_fsync {
            let all = scan.entries.len();
            scan.keep_below(durable_to);
            if scan.entries.len() < all {
                let records = all - scan.entries.len();
                self.add_issue(SuperblockIssue::Recovery(RecoveryFinding::Withheld {
                    superblock,
                    records,
                }));
            }
        }

        if scan.incomplete || *footer == Footer::Unreadable {
            self.add_read_error(superblock);
        }
        self.entries.extend(scan.entries.iter().map(|entry| IndexEntry::new(superblock, entry)));
        self.add_corrupt_ranges(superblock, &scan, durable_to);
    }

    /// Reads everything up to `end`. Also returns the intact records by offset. Payloads are hashed
    /// if that was requested.
    fn scan(&self, file: &OpenSuperblock<D::File>, end: u64) -> (Scan, HashMap<u64, FooterEntry>) {
        let mut scan = Scan::default();
        let mut intact = HashMap::new();
        let hashed = self.check.reads_payloads;
        let complete =
            walk_records(self.disk, &file.file, file.salt, RECORDS_START, end, |offset, seen| {
                match seen {
                    ScannedBlock::Record(header, payload)
                        if hashed && file.has_wrong_hash(header, payload) =>
                    {
                        scan.add(offset, &ScannedBlock::BadPayload(header, Some(payload)));
                    }
                    seen => {
                        if let ScannedBlock::Record(header, _) = &seen {
                            intact.insert(offset, header.entry(offset));
                        }
                        scan.add(offset, &seen);
                    }
                }
            });

        scan.incomplete = !complete;
        scan.durable_to = scan.durable_to.min(end);
        (scan, intact)
    }

    fn add_read_error(&mut self, superblock: u32) {
        self.add_issue(SuperblockIssue::Unreadable {
            superblock,
            why: "disk read error in part of the file".to_owned(),
        });
    }

    fn add_corrupt_ranges(&mut self, superblock: u32, scan: &Scan, durable_to: u64) {
        self.suspects.extend(scan.corrupt_below(durable_to).map(|bad| SuspectRange {
            superblock,
            offset: bad.range.start,
            bytes: bad.range.end - bad.range.start,
            record: bad.record,
        }));
    }

    /// Counts the newest record of each chunk, and reports the damage that still matters.
    fn finish(self) -> CheckReport {
        let Self { mut entries, mut suspects, mut checked, .. } = self;

        newest_of_each(&mut entries);
        for entry in &entries {
            match entry.location.payload_bytes() {
                0 => checked.tombstones += 1,
                bytes => {
                    checked.chunks += 1;
                    checked.chunk_bytes += u64::from(bytes);
                }
            }
        }
        checked.newest = entries;

        // A damaged record may be here twice: once from its footer and once from the scan.
        suspects.sort_by_key(|suspect| (suspect.superblock, suspect.offset));
        suspects.dedup_by_key(|suspect| (suspect.superblock, suspect.offset));
        for SuspectRange { superblock, offset, bytes, record } in suspects {
            if record.is_some_and(|record| {
                is_superseded(&checked.newest, &IndexEntry::new(superblock, &record))
            }) {
                continue;
            }
            let chunk = record.map(|record| record.key);
            checked.flaws.push(SuperblockIssue::Recovery(RecoveryFinding::Quarantined {
                superblock,
                offset,
                bytes,
                chunk,
            }));
        }

        checked.flaws.sort_by_key(SuperblockIssue::superblock);
        checked
    }
}

/// Runs recovery, which seals files and rebuilds footers, and rewrites damaged copies of file
/// headers.
///
/// With `config.failed_fsync` everything is synced first and then read from the device, because the
/// page cache may differ from it. If that succeeds, the directory can be used normally again.
///
/// # Errors
/// When the directory is not writable by this release, or a sync fails. Nothing or only a part is
/// repaired then.
pub fn fix<D: Disk>(disk: D, config: &EngineConfig) -> Result<RecoveryReport, OpenError> {
    let io = |file: &str| {
        let file = file.to_owned();
        move |source| OpenError::Io { file, source }
    };

    for number in superblock_numbers(&disk).map_err(io("."))? {
        let name = file_name(number);
        // Recovery, below, deals with a file that cannot be opened or does not belong here.
        let Ok(file) = open_by_number(&disk, number) else { continue };
        if file.dir != config.dir || file.number != number {
            continue;
        }

        if config.failed_fsync {
            disk.sync(&file.file)
                .and_then(|()| disk.drop_cache(&file.file, 0, file.file_bytes))
                .map_err(io(&name))?;
        }

        if let Some(copy) = file.damaged_copy {
            let header =
                FileHeader { number, dir: file.dir, salt: file.salt, key: file.key_id }.encode();
            let written = disk.write_at(&file.file, &[&header], (copy * FILE_HEADER_BYTES) as u64);
            written.and_then(|()| disk.sync(&file.file)).map_err(io(&name))?;
        }
    }

    let shared = EngineShared::new(disk, config.keys.clone());
    let recovered =
        recovery::recover(&shared, &EngineConfig { failed_fsync: false, ..config.clone() })?;
    shared.sync_dir().map_err(io("."))?;
    match shared.read_only_reason() {
        Some(why) => Err(io(".")(io::Error::other(why.to_string()))),
        None => Ok(recovered.recovery),
    }
}
