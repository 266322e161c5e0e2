//! Opens the two RocksDB databases, and checks them against each other.

use std::{
    collections::BTreeSet,
    fs::File,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use rocksdb::{
    BlockBasedOptions, BottommostLevelCompaction, Cache, CompactOptions, DB, DBCompressionType,
    DBRecoveryMode, LogLevel, Options, ReadOptions,
};
use vs_core::error::{ErrorCode, Failure};
use vsd_base::files::{NO_INODES, NO_INODES_HINT, is_out_of_inodes};

use super::{torn_wal::has_only_torn_tail, types::LogId};

/// Memory for writes that are not in a file yet, for each of up to two buffers of a database.
const WRITE_BUFFER_BYTES: usize = 8 << 20;
/// Blocks that a database keeps. They are not compressed, so the page cache is nearly as good.
const BLOCK_CACHE_BYTES: usize = 8 << 20;
const MEMTABLE_BLOOM_RATIO: f64 = 0.02;
/// A file of the state is compacted if it has so many tombstones within so many entries.
const TOMBSTONES_MAX: usize = 1_000;
const TOMBSTONE_WINDOW: usize = 2_000;
/// A memtable is flushed when one step of an iterator has skipped so many of its entries.
const SKIPPED_MAX: usize = 4_000;
const BLOOM_BITS_PER_KEY: f64 = 10.0;
/// Files a database keeps open.
const OPEN_FILES_MAX: i32 = 256;
/// The format of RocksDB's table files. Snapshots carry such files to nodes of earlier releases, so
/// it must not follow the default of a newer RocksDB.
const TABLE_FORMAT_VERSION: i32 = 7;

/// Why the metadata of a node cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error("the metadata in {path} is damaged: {why}")]
    Damaged { path: PathBuf, why: String },
    /// Acknowledged entries are missing: the node may only come back as a new one.
    #[error("the metadata in {path} is missing acknowledged writes: {why}")]
    Lost { path: PathBuf, why: String },
    /// The node was rolled back, or could not find out whether it was.
    #[error("{0}")]
    Guard(Box<Failure>),
    #[error("this vsd has command version {has}, and the cluster needs {needed}")]
    BuildTooOld { has: u32, needed: u32 },
    #[error("there is no cluster in {path} yet")]
    NotBootstrapped { path: PathBuf },
    #[error("{path}: {source}")]
    Io { path: PathBuf, source: io::Error },
    #[error("the first command of the cluster failed: {0}")]
    Bootstrap(String),
}

impl OpenError {
    pub fn damaged(path: &Path, why: impl ToString) -> Self {
        Self::Damaged { path: path.to_owned(), why: why.to_string() }
    }

    /// Whether the metadata has to be replaced, by a recovery or by that of other voters.
    pub fn needs_recovery(&self) -> bool {
        matches!(self, Self::NotBootstrapped { .. } | Self::Lost { .. } | Self::Damaged { .. })
    }

    /// Returns a function for `map_err` that adds `path` to an I/O error.
    pub fn io(path: &Path) -> impl FnOnce(io::Error) -> Self {
        |source| Self::Io { path: path.to_owned(), source }
    }
}

impl From<OpenError> for Failure {
    fn from(error: OpenError) -> Self {
        let code = match &error {
            OpenError::Guard(failure) => return (**failure).clone(),
            OpenError::Io { source, .. } if source.kind() == ErrorKind::StorageFull => {
                ErrorCode::NoSpace
            }
            OpenError::BuildTooOld { .. } => ErrorCode::NotSupported,
            _ => ErrorCode::DataDir,
        };
        let failure = Self::new(code, error.to_string());

        match error {
            _ if error.needs_recovery() => failure.hint(
                "on the only voter, run `vsd recover --from-disks`; on any other node, `vsd rejoin`",
            ),
            OpenError::Io { path, .. } if code == ErrorCode::NoSpace && is_out_of_inodes(&path) => {
                failure.because(NO_INODES).hint(NO_INODES_HINT)
            }
            _ if code == ErrorCode::NoSpace => failure.hint(
                "free a few megabytes on that disk, but do not delete any vsd files; nothing is lost",
            ),
            OpenError::BuildTooOld { .. } => failure.hint("reinstall the newer release"),
            _ => failure,
        }
    }
}

/// Options under which damage is an error, and never skipped.
pub(crate) fn options() -> Options {
    let mut options = Options::default();
    options.create_if_missing(true);
    options.set_write_buffer_size(WRITE_BUFFER_BYTES);
    options.set_max_write_buffer_number(2);
    options.set_max_open_files(OPEN_FILES_MAX);
    options.set_block_based_table_factory(&table_options());

    // RocksDB's default is the best codec that it was compiled with. Our own build has none, so it
    // could not open what a `vsd` that was linked with another build had written.
    options.set_compression_type(DBCompressionType::None);

    options.set_keep_log_file_num(2);
    options.set_log_level(LogLevel::Warn);

    // A crash may cut the last record short. Damage before it, or a missing file, is an error.
    options.set_wal_recovery_mode(DBRecoveryMode::TolerateCorruptedTailRecords);
    options.set_track_and_verify_wals_in_manifest(true);
    options.set_paranoid_checks(true);
    options
}

fn table_options() -> BlockBasedOptions {
    let mut tables = BlockBasedOptions::default();
    tables.set_format_version(TABLE_FORMAT_VERSION);
    tables.set_block_cache(&Cache::new_lru_cache(BLOCK_CACHE_BYTES));
    tables
}

/// Options of the state, whose writes a sole voter does not sync: a power cut may leave a hole anywhere in its
/// write-ahead log. It opens as it was before the hole, and the Raft log has the rest.
pub(crate) fn state_options() -> Options {
    let mut options = options();
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);

    // most lookups of settings and sessions find nothing
    let mut tables = table_options();
    tables.set_bloom_filter(BLOOM_BITS_PER_KEY, false);
    options.set_block_based_table_factory(&tables);
    options.set_memtable_whole_key_filtering(true);
    options.set_memtable_prefix_bloom_ratio(MEMTABLE_BLOOM_RATIO);

    // Housekeeping takes entries off the front of queues, and each look at a queue steps over all
    // their tombstones while commits wait. So a long run of them is flushed, and compacted away.
    options.add_compact_on_deletion_collector_factory(TOMBSTONE_WINDOW, TOMBSTONES_MAX, 0.0);
    options
        .get_options_from_string(format!("memtable_op_scan_flush_trigger={SKIPPED_MAX}"))
        .expect("the version of RocksDB is fixed, and has this option")
}

/// Opens the database of the log with `open`. A last record with unwritten sectors is dropped.
pub(crate) fn open_log(
    path: &Path,
    open: impl Fn(Options) -> Result<DB, OpenError>,
) -> Result<DB, OpenError> {
    match open(options()) {
        Err(OpenError::Damaged { .. }) if has_only_torn_tail(path) => {
            tracing::warn!("the last write to the Raft log was torn by a crash, and is dropped");
            let mut options = options();
            options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
            open(options)
        }
        opened => opened,
    }
}

/// Opens a database. Unsynced writes of an earlier process are durable afterwards.
pub(crate) fn open(path: &Path, options: &Options) -> Result<DB, OpenError> {
    DB::open(options, path).map_err(|error| not_opened(path, error))
}

/// Rewrites all files of a database, so that none has a deleted or replaced value. Those that a reader may still see stay.
pub(crate) fn rewrite(db: &DB) -> io::Result<()> {
    let table_files = || {
        let files = db.live_files().map_err(io::Error::other)?;
        Ok::<_, io::Error>(BTreeSet::from_iter(files.into_iter().map(|file| file.name)))
    };
    db.flush().map_err(io::Error::other)?;
    let before = table_files()?;

    let mut options = CompactOptions::default();
    options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
    db.compact_range_opt(None::<&[u8]>, None::<&[u8]>, &options);

    // RocksDB's C interface drops the status of a compaction, so only its effect shows whether it has worked.
    match table_files()?.intersection(&before).next() {
        Some(file) => {
            Err(io::Error::other(format!("the compaction has left the table file {file}")))
        }
        None => Ok(()),
    }
}

/// Opens a database for reading; no byte on the disk changes.
pub(crate) fn open_read_only(path: &Path, mut options: Options) -> Result<DB, OpenError> {
    // The bindings would create the folder.
    if path.try_exists().is_ok_and(|exists| !exists) {
        return Err(OpenError::damaged(path, "it does not exist"));
    }

    options.create_if_missing(false);
    DB::open_for_read_only(&options, path, false).map_err(|error| not_opened(path, error))
}

/// Finds damage now. RocksDB verifies a block only when it is read.
pub(crate) fn read_every_block(db: &DB) -> Result<(), rocksdb::Error> {
    let mut options = ReadOptions::default();
    options.fill_cache(false);
    let mut rows = db.raw_iterator_opt(options);
    rows.seek_to_first();
    while rows.valid() {
        rows.next();
    }
    rows.status()
}

fn not_opened(path: &Path, error: rocksdb::Error) -> OpenError {
    match error.kind() {
        // RocksDB reports the cause only as text.
        rocksdb::ErrorKind::IOError if error.as_ref().contains("No space left") => {
            OpenError::io(path)(io::Error::new(ErrorKind::StorageFull, error))
        }
        rocksdb::ErrorKind::IOError if !is_missing_or_unreadable(error.as_ref()) => {
            OpenError::io(path)(io::Error::other(error))
        }
        _ => OpenError::damaged(path, error),
    }
}

fn is_missing_or_unreadable(message: &str) -> bool {
    ["No such file", "Input/output error"].iter().any(|cause| message.contains(cause))
}

/// Makes the names in a folder durable.
pub(crate) fn sync_dir(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}

/// Refuses a log (last purged, last entry) and a state (last applied, last of the installed
/// snapshot) if one of them has lost acknowledged entries.
pub(crate) fn check_log_matches_state(
    dir: &Path,
    (purged, last): (Option<LogId>, Option<LogId>),
    (applied, installed): (Option<LogId>, Option<LogId>),
) -> Result<(), OpenError> {
    let shown = |id: Option<LogId>| id.map_or("nothing".to_owned(), |id| id.to_string());
    let lost = |why| Err(OpenError::Lost { path: dir.to_owned(), why });

    if applied < purged {
        return lost(format!(
            "the state ends at {}, the log begins after {}",
            shown(applied),
            shown(purged)
        ));
    }

    // after an interrupted install Raft purges a log that ends below the state
    let just_installed = applied == installed && applied.is_some();
    if last < applied && !just_installed {
        return lost(format!("the log ends at {}, the state at {}", shown(last), shown(applied)));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    /// Returns the table file of a new database that holds only this value.
    fn table_file(options: &Options, value: &[u8]) -> Vec<u8> {
        let folder = tempfile::tempdir().expect("a folder");
        let database = open(folder.path(), options).expect("it opens");
        database.put(b"key", value).expect("it is written");
        database.flush().expect("it is flushed");

        let tables = database.live_files().expect("it lists its tables");
        let [table] = &tables[..] else { panic!("one flush writes one table: {tables:?}") };
        fs::read(folder.path().join(table.name.trim_start_matches('/'))).expect("it exists")
    }

    #[test]
    fn tables_have_the_format_that_earlier_releases_read() {
        for options in [options(), state_options()] {
            let bytes = table_file(&options, b"value");

            // A table ends with its format version and a magic number of 8 bytes.
            let footer: &[u8; 12] = bytes.last_chunk().expect("the table has a footer");
            assert_eq!(footer[..4], 7_u32.to_le_bytes());
        }
    }

    #[test]
    fn tables_are_not_compressed_whichever_rocksdb_is_linked() {
        let value = vec![b'v'; 64 << 10];

        for options in [options(), state_options()] {
            let bytes = table_file(&options, &value);
            assert!(bytes.len() > value.len(), "{} bytes became {}", value.len(), bytes.len());
        }
    }
}
