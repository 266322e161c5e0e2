//! Opens a chunk directory after a crash or a shutdown.
//!
//! Unsealed files are synced before they are served, because what is only in the page cache may be
//! lost in the next power cut. They are then sealed at their end, and writes continue in a new
//! superblock, so nothing is overwritten. Opening twice gives the same chunks.

use std::{fmt, io, sync::Arc};

use vs_core::id::DirId;

use super::{
    active_superblock::ActiveSuperblock,
    chunk::ChunkKey,
    cipher::MissingKey,
    disk::{Disk, EngineConfig},
    files::{Superblock, SuperblockStats},
    format::{
        FORMAT_VERSION, FileHeaderCheck, FooterEntry, RECORDS_START, RecoveredDamage,
        SUPERBLOCK_BYTES_MAX, file_name, round_up_to_block,
    },
    header_list,
    index::{FoundEntries, Index, IndexEntry},
    inspect::superblock_numbers,
    op::{ReadOnlyReason, is_full},
    reader::EngineShared,
    scan::{BadRange, Footer, are_header_copies_intact, file_header, footer, scan as scan_file},
};

/// Why a chunk directory cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// Start the release that wrote it, or a later one.
    #[error(
        "{file} was written by a newer release (format {version}, this one reads {FORMAT_VERSION})"
    )]
    Newer { file: String, version: u32 },
    /// The configuration points to the wrong disk.
    #[error("{file} belongs to chunk directory {found}, not to {expected}")]
    OtherDirectory { file: String, found: DirId, expected: DirId },
    #[error("{file}: {source}")]
    Key { file: String, source: MissingKey },
    #[error("{file}: {source}")]
    Io { file: String, source: io::Error },
}

/// What recovery found wrong while it opened a chunk directory.
#[derive(Debug, Default)]
pub struct RecoveryReport {
    pub findings: Vec<RecoveryFinding>,
}

/// A problem with a superblock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RecoveryFinding {
    /// Durable bytes are damaged. `chunk` is known if the record's header is valid. It must be
    /// repaired from other replicas.
    Quarantined { superblock: u32, offset: u64, bytes: u64, chunk: Option<ChunkKey> },
    /// The file cannot be opened, so its chunks are not served.
    Unreadable { superblock: u32, why: String },
    /// The file ends after its header although it probably held records. It is removed.
    Truncated { superblock: u32 },
    /// All copies of the file header are damaged, so no record in the file can be verified.
    HeaderLost { superblock: u32 },
    /// The footer was damaged. The records were found by a scan.
    FooterDamaged { superblock: u32 },
    /// A crash interrupted the last batch, which was never acknowledged.
    TornTail { superblock: u32, bytes: u64 },
    /// An earlier fsync failed. These records may only be in the page cache, and are not served.
    Withheld { superblock: u32, records: usize },
    /// The file could not be sealed, and will be scanned again at the next open.
    NotSealed { superblock: u32, why: String },
}

impl RecoveryFinding {
    /// Whether chunks that were stored here are lost.
    #[must_use]
    pub fn is_loss(&self) -> bool {
        matches!(
            self,
            Self::Quarantined { .. }
                | Self::Unreadable { .. }
                | Self::HeaderLost { .. }
                | Self::Withheld { .. }
        )
    }
}

impl fmt::Display for RecoveryFinding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Quarantined { superblock, offset, bytes, chunk: Some(key) } => {
                write!(
                    f,
                    "superblock {superblock}: chunk {} of {} at {offset}, {bytes} bytes, is \
                     damaged",
                    key.hash, key.asset
                )
            }
            Self::Quarantined { superblock, offset, bytes, chunk: None } => {
                write!(f, "superblock {superblock}: {bytes} bytes at {offset} are damaged")
            }
            Self::Unreadable { superblock, why } => {
                write!(f, "superblock {superblock}: cannot be read: {why}")
            }
            Self::Truncated { superblock } => {
                write!(f, "superblock {superblock}: truncated after the file header")
            }
            Self::HeaderLost { superblock } => {
                write!(f, "superblock {superblock}: the file header is lost")
            }
            Self::FooterDamaged { superblock } => {
                write!(f, "superblock {superblock}: the footer was damaged, rebuilt by scan")
            }
            Self::TornTail { superblock, bytes } => {
                write!(f, "superblock {superblock}: a torn tail of {bytes} bytes")
            }
            Self::Withheld { superblock, records } => {
                write!(
                    f,
                    "superblock {superblock}: {records} records withheld after a failed fsync"
                )
            }
            Self::NotSealed { superblock, why } => {
                write!(f, "superblock {superblock}: not sealed: {why}")
            }
        }
    }
}

/// A file without a valid footer.
struct UnsealedFile<F> {
    superblock: Arc<Superblock<F>>,
    entries: Vec<FooterEntry>,
    corrupt: Vec<BadRange>,
    durable_to: u64,
    /// Where the footer goes.
    end: u64,
    /// Why the file is not sealed.
    obstacle: Option<&'static str>,
}

/// What has been collected from the files that were read so far.
struct ScannedFiles<F> {
    entries: FoundEntries,
    unsealed: Vec<UnsealedFile<F>>,
    findings: Vec<RecoveryFinding>,
}

/// The state from which the writer continues.
pub(crate) struct RecoveredState<F> {
    pub(crate) next_number: u32,
    /// The last superblock, if it holds no records.
    pub(crate) empty: Option<Arc<Superblock<F>>>,
    /// Files that could not be sealed because the disk is full.
    pub(crate) unsealed: Vec<ActiveSuperblock<F>>,
    /// Whether earlier removals of files are durable.
    pub(crate) is_dir_synced: bool,
    pub(crate) recovery: RecoveryReport,
}

/// Fills `shared` with the contents of the directory.
pub(crate) fn recover<D: Disk>(
    shared: &EngineShared<D>,
    config: &EngineConfig,
) -> Result<RecoveredState<D::File>, OpenError> {
    if config.failed_fsync {
        let why =
            "an fsync failed before the restart, and the directory has not been checked since";
        shared.set_read_only(ReadOnlyReason::FailedFsync(why.to_owned()));
    }

    let numbers = superblock_numbers(&shared.disk)
        .map_err(|source| OpenError::Io { file: ".".to_owned(), source })?;
    let mut found = ScannedFiles {
        entries: FoundEntries::default(),
        unsealed: Vec::new(),
        findings: Vec::new(),
    };
    let mut empty = None;
    for &number in &numbers {
        let Some((superblock, file_bytes)) =
            open_file(shared, config, number, may_be_empty(&numbers, number), &mut found.findings)?
        else {
            continue;
        };
        if file_bytes > RECORDS_START {
            found.read(shared, superblock, file_bytes);
        } else if Some(&number) == numbers.last()
            && config.keys.is_current(superblock.key.as_ref())
            && are_header_copies_intact(&shared.disk, &superblock.file)
        {
            // The last file holds no records, so it can be the spare superblock again.
            empty = Some(superblock);
        } else {
            if !may_be_empty(&numbers, number) {
                found.findings.push(RecoveryFinding::Truncated { superblock: number });
            }
            remove_empty(shared, number);
        }
    }

    // Without this sync, a file that was removed just before a crash may reappear later.
    let is_dir_synced =
        numbers.is_empty() || (shared.read_only_reason().is_none() && shared.sync_dir().is_ok());

    // Files are sealed only after all have been read, because a bad record is no damage if a newer
    // one in any file replaces it.
    let ScannedFiles { mut entries, unsealed, mut findings } = found;
    entries.0.iter_mut().for_each(newest_of_each);
    let unsealed = unsealed
        .into_iter()
        .filter_map(|file| seal_recovered(shared, file, &entries, &mut findings))
        .collect();

    // `newest_of_each` has dropped every record that a tombstone hides, so the index needs no
    // tombstones.
    entries.0.iter_mut().for_each(|shard| shard.retain(|entry| !entry.is_tombstone()));
    let mut state = shared.state_mut();
    for entry in entries.0.iter().flatten() {
        state.files.stats_at(entry.location).add_live(entry.location);
    }
    state.index = Index::new(entries);
    drop(state);

    let empty = if shared.read_only_reason().is_none() { empty } else { None };
    let next_number = numbers.last().map_or(1, |last| last + 1);
    Ok(RecoveredState {
        next_number,
        empty,
        unsealed,
        is_dir_synced,
        recovery: RecoveryReport { findings },
    })
}

/// Whether a crash may have left this superblock without records. That can be the last one and the
/// one before.
pub(crate) fn may_be_empty(numbers: &[u32], number: u32) -> bool {
    numbers.iter().rev().take(2).any(|newest| *newest == number)
}

/// Removes an unused file, if the directory is writable.
fn remove_empty<D: Disk>(shared: &EngineShared<D>, number: u32) {
    if shared.read_only_reason().is_none() {
        // The file holds no records. If it stays, the next open tries again.
        let _ = shared.disk.remove(&file_name(number));
    }
}

/// A superblock, and the length of its file.
type OpenedFile<F> = (Arc<Superblock<F>>, u64);

/// Opens a superblock and checks its header. Returns `None` if the file cannot be opened or has no
/// valid header.
fn open_file<D: Disk>(
    shared: &EngineShared<D>,
    config: &EngineConfig,
    number: u32,
    may_be_empty: bool,
    findings: &mut Vec<RecoveryFinding>,
) -> Result<Option<OpenedFile<D::File>>, OpenError> {
    let name = file_name(number);
    let opened = shared.disk.open(&name).and_then(|file| Ok((shared.disk.size(&file)?, file)));
    let (file_bytes, file) = match opened {
        Ok(opened) => opened,
        // This is a problem of the process, so the file must not be reported as lost.
        Err(source) if is_too_many_open_files(&source) => {
            return Err(OpenError::Io { file: name, source });
        }
        Err(error) => {
            findings
                .push(RecoveryFinding::Unreadable { superblock: number, why: error.to_string() });
            shared.state_mut().files.unreadable.insert(number);
            return Ok(None);
        }
    };

    let header = match file_header(&shared.disk, &file) {
        FileHeaderCheck::Damaged => header_list::find(&shared.disk, number, &file)
            .map_or(FileHeaderCheck::Damaged, FileHeaderCheck::Valid),
        header => header,
    };
    match header {
        FileHeaderCheck::Newer(version) => Err(OpenError::Newer { file: name, version }),
        FileHeaderCheck::Valid(header) if header.dir != config.dir => {
            Err(OpenError::OtherDirectory { file: name, found: header.dir, expected: config.dir })
        }
        FileHeaderCheck::Valid(header) if header.number == number => {
            let key = header
                .key
                .map(|id| config.keys.get(id))
                .transpose()
                .map_err(|source| OpenError::Key { file: name, source })?;
            Ok(Some((Arc::new(Superblock { number, file, salt: header.salt, key }), file_bytes)))
        }
        // A crash interrupted its creation. Nothing is lost, because the header is synced before
        // the first record is written.
        FileHeaderCheck::Damaged if file_bytes <= RECORDS_START => {
            if !may_be_empty {
                findings.push(RecoveryFinding::Truncated { superblock: number });
            }
            remove_empty(shared, number);
            Ok(None)
        }
        FileHeaderCheck::Damaged | FileHeaderCheck::Valid(_) => {
            findings.push(RecoveryFinding::HeaderLost { superblock: number });
            shared.state_mut().files.unreadable.insert(number);
            Ok(None)
        }
    }
}

/// EMFILE and ENFILE, which have no `ErrorKind`.
fn is_too_many_open_files(error: &io::Error) -> bool {
    matches!(error.raw_os_error(), Some(23 | 24))
}

impl<F: Send + Sync> ScannedFiles<F> {
    /// Adds the records of one file: from its footer if that is intact, and otherwise from a scan.
    fn read<D: Disk<File = F>>(
        &mut self,
        shared: &EngineShared<D>,
        superblock: Arc<Superblock<F>>,
        file_bytes: u64,
    ) {
        let number = superblock.number;
        let mut stats =
            SuperblockStats { file_bytes, is_abandoned: true, ..SuperblockStats::default() };
        let readable = file_bytes.min(SUPERBLOCK_BYTES_MAX);

        let footer = footer(&shared.disk, &superblock.file, superblock.salt, readable);
        if let Footer::Intact { entries, quarantined_bytes } = footer {
            stats.sealed = true;
            stats.quarantined_bytes = quarantined_bytes;
            self.add(&entries, number, &mut stats);
            shared.state_mut().files.add(superblock, stats);
            return;
        }

        // The file is synced before its records are served. After a crash of the process they may
        // be only in the page cache, where a power cut would take them back (DUR-1).
        let synced = shared.read_only_reason().is_none() && shared.sync(&superblock.file).is_ok();

        let Superblock { file, salt, .. } = &*superblock;
        let mut scan = scan_file(&shared.disk, file, *salt, RECORDS_START, readable);
        let durable_to = match footer {
            Footer::Damaged { durable_to, .. } => {
                self.findings.push(RecoveryFinding::FooterDamaged { superblock: number });
                durable_to
            }
            _ => scan.durable_to,
        };

        // An fsync may have failed before the crash. The kernel does not report that again, and the
        // data is then only in the page cache. So whatever is not known to be durable is read again
        // from the device.
        let suspect_from = durable_to.max(RECORDS_START);
        if synced
            && shared
                .disk
                .drop_cache(file, suspect_from, readable.saturating_sub(suspect_from))
                .is_ok()
        {
            scan.replace_from(
                suspect_from,
                scan_file(&shared.disk, file, *salt, suspect_from, readable),
            );
        }

        let torn = scan.torn_above(durable_to);
        if torn > 0 && footer == Footer::Missing {
            self.findings.push(RecoveryFinding::TornTail { superblock: number, bytes: torn });
        }

        // Without a sync, only the records that are known to be durable are served.
        if !synced {
            let all = scan.entries.len();
            scan.keep_below(durable_to);
            if scan.entries.len() < all {
                self.findings.push(RecoveryFinding::Withheld {
                    superblock: number,
                    records: all - scan.entries.len(),
                });
            }
        }

        self.add(&scan.entries, number, &mut stats);
        shared.state_mut().files.add(Arc::clone(&superblock), stats);

        let corrupt = scan.corrupt_below(durable_to).collect();
        let obstacle = if !synced {
            Some("an fsync failed")
        } else if scan.incomplete || footer == Footer::Unreadable {
            Some("disk read error in part of the file")
        } else {
            None
        };

        // The footer goes after all that is in the file, even a torn tail, so that nothing is
        // overwritten.
        let end = round_up_to_block(file_bytes).max(RECORDS_START);
        self.unsealed.push(UnsealedFile {
            superblock,
            entries: scan.entries,
            corrupt,
            durable_to,
            end,
            obstacle,
        });
    }

    fn add(&mut self, entries: &[FooterEntry], number: u32, stats: &mut SuperblockStats) {
        for entry in entries {
            let entry = IndexEntry::new(number, entry);
            stats.add(&entry);
            self.entries.push(entry);
        }
    }
}

/// Keeps the record with the highest rank of every key, sorted by key.
pub(crate) fn newest_of_each(entries: &mut Vec<IndexEntry>) {
    entries.sort_unstable_by(|a, b| a.key.cmp(&b.key).then_with(|| b.rank().cmp(&a.rank())));
    entries.dedup_by_key(|entry| entry.key);
}

/// Reports damage in a file and seals it. Returns it if the disk is too full for that.
fn seal_recovered<D: Disk>(
    shared: &EngineShared<D>,
    file: UnsealedFile<D::File>,
    newest: &FoundEntries,
    findings: &mut Vec<RecoveryFinding>,
) -> Option<ActiveSuperblock<D::File>> {
    let UnsealedFile { superblock, mut entries, corrupt, durable_to, end, obstacle } = file;
    let number = superblock.number;

    let mut quarantined_bytes = 0;
    let mut sequence_min = u64::MAX;
    for BadRange { range, record } in corrupt {
        // The blocks of a replaced record are freed on purpose, so that is not damage.
        let is_replaced = |record: &FooterEntry| {
            is_superseded(newest.shard_with(&record.key), &IndexEntry::new(number, record))
        };
        if let Some(record) = record.filter(is_replaced) {
            // The record still counts, so that compaction keeps the tombstone that hides it.
            sequence_min = sequence_min.min(record.sequence);
            // A footer cannot list a record that the end of the file cuts off. Such a record cannot
            // come back either.
            if record.end() <= end {
                entries.push(record);
            }
            continue;
        }

        let bytes = range.end - range.start;
        quarantined_bytes += bytes;
        let chunk = record.map(|record| record.key);
        if let Some(key) = chunk {
            shared.mark_damaged(key);
        }
        findings.push(RecoveryFinding::Quarantined {
            superblock: number,
            offset: range.start,
            bytes,
            chunk,
        });
    }

    let mut tail = ActiveSuperblock::recovered(
        superblock,
        entries,
        end,
        RecoveredDamage { quarantined_bytes, durable_to },
    );
    let sealed = match obstacle.or_else(|| shared.read_only_reason().map(|_| "an fsync failed")) {
        Some(why) => Err((why.to_owned(), false)),
        None => tail.seal(shared).map_err(|error| (error.to_string(), is_full(&error))),
    };

    let mut state = shared.state_mut();
    let stats = state.files.stats_of(number);
    stats.quarantined_bytes = quarantined_bytes;
    stats.sequence_min = stats.sequence_min.min(sequence_min);
    stats.has_unread_records = obstacle.is_some();
    match sealed {
        Ok(footer_bytes) => {
            stats.sealed = true;
            stats.file_bytes = end + footer_bytes;
            None
        }
        Err((why, is_disk_full)) => {
            findings.push(RecoveryFinding::NotSealed { superblock: number, why });
            is_disk_full.then_some(tail)
        }
    }
}

/// Whether a newer record of the chunk exists, because it was rewritten, moved or deleted.
pub(crate) fn is_superseded(newest: &[IndexEntry], record: &IndexEntry) -> bool {
    let at = newest.binary_search_by_key(&record.key, |entry| entry.key);
    at.is_ok_and(|at| newest[at].rank() > record.rank())
}
