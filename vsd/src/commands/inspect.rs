//! `vsd inspect`: superblocks and chunks as they are on the disk. Only reads, takes no lock, and
//! trusts only checksums.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    ffi::OsStr,
    path::{Path, PathBuf},
    str::FromStr,
};

use clap::{Args, Subcommand};
use serde::Serialize;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::AssetId,
    unit::human_bytes,
};
use vsd_base::system::print;
use vsd_core_engine::storage::{
    ChunkKey, FooterState, InspectError, OpenSuperblock, PayloadStatus, RecordInfo, RecordKind,
    SuperblockContents, find_records, newest_versions, open_superblock,
};
use vsd_store::storage::disk::ReadOnlyDisk;

use super::stopped_node::{
    ChunkDir, ChunkDirs, NodeArgs, chunk_dirs, format_sequence, format_table, superblock_error,
    to_json,
};

/// Fewest hexadecimal digits that name a chunk.
const PREFIX_DIGITS_MIN: usize = 8;
/// Most candidates named when a prefix is ambiguous.
const CANDIDATES_MAX: usize = 10;
/// How often a scan is tried. A running node may move the chunks of a superblock and remove it
/// meanwhile, and then the scan is repeated.
const ATTEMPTS: usize = 3;

#[derive(Debug, Subcommand)]
pub(crate) enum InspectCommand {
    /// Show what is in a superblock file.
    #[command(after_help = "Examples:\n  vsd inspect superblock 7 --data-dir /srv/v\n  vsd \
                            inspect superblock ./00000007.vsb --json | jq .records[0]")]
    Superblock(SuperblockArgs),
    /// Show every record of a chunk, and which one is live.
    #[command(after_help = "Examples:\n  vsd inspect chunk 3f2a9c01 --data-dir /srv/v\n  vsd \
                            inspect chunk 3f2a9c01 --asset 12 --json")]
    Chunk(ChunkArgs),
}

#[derive(Debug, Args)]
pub(crate) struct SuperblockArgs {
    /// File path, or superblock number in the node's directories
    #[arg(value_name = "PATH|NUMBER")]
    superblock: String,
    #[command(flatten)]
    place: NodeArgs,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ChunkArgs {
    /// SHA-256 of the chunk, or its first 8 digits or more
    #[arg(value_name = "HASH")]
    hash: HashPrefix,
    /// Only the chunk of this asset
    #[arg(long, value_name = "N")]
    asset: Option<AssetId>,
    #[command(flatten)]
    place: NodeArgs,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

/// The first digits of a hash.
#[derive(Clone, Debug)]
struct HashPrefix(String);

impl FromStr for HashPrefix {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let is_hash = text.len() <= 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        if is_hash && text.len() >= PREFIX_DIGITS_MIN {
            Ok(Self(text.to_ascii_lowercase()))
        } else {
            Err(format!("expected {PREFIX_DIGITS_MIN} to 64 hexadecimal digits"))
        }
    }
}

impl HashPrefix {
    fn matches(&self, hash: &Hash) -> bool {
        let digits = hash.0.iter().flat_map(|byte| [byte >> 4, byte & 0xf]);
        let wanted = self.0.chars().filter_map(|digit| digit.to_digit(16));
        wanted.zip(digits).all(|(wanted, digit)| wanted == u32::from(digit))
    }
}

/// Runs `vsd inspect`.
pub(crate) fn main(command: &InspectCommand) -> Result<(), Failure> {
    match command {
        InspectCommand::Superblock(args) => superblock(args),
        InspectCommand::Chunk(args) => chunk(args),
    }
}

fn superblock(args: &SuperblockArgs) -> Result<(), Failure> {
    let path = match args.superblock.parse() {
        Ok(number) => find_superblock(&chunk_dirs(&args.place.config()?)?.dirs, number)?,
        Err(_) => PathBuf::from(&args.superblock),
    };
    let unnamed = || Failure::new(ErrorCode::Invalid, format!("{} is not a file", path.display()));
    let name = path.file_name().and_then(OsStr::to_str).ok_or_else(unnamed)?;
    let folder =
        path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let disk = ReadOnlyDisk::new(folder);
    let file = open_superblock(&disk, name).map_err(|why| superblock_error(&path, &why))?;

    let contents = file.contents(&disk);
    let keys: HashSet<ChunkKey> = contents.records.iter().map(|record| record.key).collect();
    let unread = |error| {
        Failure::new(ErrorCode::LocalFile, format!("cannot read {}", folder.display()))
            .because(error)
    };
    let newest = newest_versions(&disk, file.dir, |key| keys.contains(key)).map_err(unread)?;
    let newest: HashMap<_, _> = newest.into_iter().collect();

    let states: Vec<_> = contents
        .records
        .iter()
        .map(|record| {
            superblock_record_state(
                record,
                newest.get(&record.key).is_some_and(|newest| *newest > record.version()),
            )
        })
        .collect();

    print(&if args.json {
        superblock_json(&path, &file, &contents, &states)?
    } else {
        superblock_text(&path, &file, &contents, &states)
    })
}

/// The superblock with this number, if only one directory has one.
fn find_superblock(dirs: &[ChunkDir], number: u32) -> Result<PathBuf, Failure> {
    let paths = dirs.iter().map(|dir| dir.path.join(format!("{number:08}.vsb")));
    let mut found: Vec<_> = paths.filter(|path| path.symlink_metadata().is_ok()).collect();
    match (found.pop(), &found[..]) {
        (Some(path), []) => Ok(path),
        (None, _) => {
            Err(Failure::new(ErrorCode::NotFound, format!("superblock {number} not found"))
                .because(
                    dirs.iter()
                        .map(|dir| format!("not in {}", dir.path.display()))
                        .collect::<Vec<_>>()
                        .join("\n"),
                ))
        }
        (Some(path), _) => {
            let failure = Failure::new(
                ErrorCode::Ambiguous,
                format!("several directories have a superblock {number}"),
            );
            let failure =
                found.iter().fold(failure, |failure, other| failure.because(other.display()));
            Err(failure
                .because(path.display())
                .hint(format!("vsd inspect superblock {}", path.display())))
        }
    }
}

fn superblock_record_state(record: &RecordInfo, is_superseded: bool) -> &'static str {
    match record.payload {
        PayloadStatus::Punched if is_superseded => "punched",
        _ if is_superseded => "dead",
        PayloadStatus::Good | PayloadStatus::Encrypted => "ok",
        PayloadStatus::Unreadable => "unreadable",
        PayloadStatus::BadCrc | PayloadStatus::BadHash | PayloadStatus::Punched => "bad payload",
    }
}

fn kind(record: &RecordInfo) -> &'static str {
    match record.kind {
        RecordKind::Chunk => "chunk",
        RecordKind::Tombstone => "tombstone",
    }
}

fn payload(record: &RecordInfo) -> &'static str {
    match record.payload {
        PayloadStatus::Good => "good",
        PayloadStatus::Encrypted => "encrypted",
        PayloadStatus::BadCrc => "bad_crc",
        PayloadStatus::BadHash => "bad_hash",
        PayloadStatus::Punched => "punched",
        PayloadStatus::Unreadable => "unreadable",
    }
}

/// How many records are in each state.
fn counts(states: &[&'static str]) -> BTreeMap<&'static str, usize> {
    let mut counts = BTreeMap::new();
    for state in states {
        *counts.entry(*state).or_default() += 1;
    }
    counts
}

#[derive(Serialize)]
struct SuperblockDocument {
    path: String,
    superblock: u32,
    dir: u64,
    format: u32,
    file_bytes: u64,
    header: &'static str,
    footer: FooterRow,
    complete: bool,
    records: Vec<SuperblockRow>,
    bad_ranges: Vec<BadRange>,
    totals: BTreeMap<String, usize>,
}

#[derive(Serialize)]
#[serde(tag = "state", rename_all = "snake_case")]
enum FooterRow {
    #[serde(rename = "sound")]
    Intact {
        records: usize,
        quarantined_bytes: u64,
    },
    Damaged,
    Missing,
    Unreadable,
}

#[derive(Serialize)]
struct SuperblockRow {
    offset: u64,
    kind: &'static str,
    asset: u64,
    hash: String,
    sequence: u64,
    length_bytes: u32,
    state: String,
    payload: &'static str,
}

#[derive(Serialize)]
struct BadRange {
    offset: u64,
    length_bytes: u64,
}

fn superblock_json(
    path: &Path,
    file: &OpenSuperblock<std::fs::File>,
    contents: &SuperblockContents,
    states: &[&'static str],
) -> Result<String, Failure> {
    let footer = match contents.footer {
        FooterState::Intact { records, quarantined_bytes } => {
            FooterRow::Intact { records, quarantined_bytes }
        }
        FooterState::Damaged => FooterRow::Damaged,
        FooterState::Missing => FooterRow::Missing,
        FooterState::Unreadable => FooterRow::Unreadable,
    };

    let key = |state: &str| state.replace(' ', "_");
    let record = |(record, state): (&RecordInfo, &&str)| SuperblockRow {
        offset: record.offset,
        kind: kind(record),
        asset: record.key.asset.0,
        hash: record.key.hash.to_string(),
        sequence: record.sequence,
        length_bytes: record.payload_bytes,
        state: key(state),
        payload: payload(record),
    };

    to_json(&SuperblockDocument {
        path: path.to_string_lossy().into_owned(),
        superblock: file.number,
        dir: file.dir.0,
        format: file.format(),
        file_bytes: file.file_bytes,
        header: if file.damaged_copy.is_some() { "one copy damaged" } else { "sound" },
        footer,
        complete: contents.complete,
        records: contents.records.iter().zip(states).map(record).collect(),
        bad_ranges: contents
            .bad
            .iter()
            .map(|bad| BadRange { offset: bad.start, length_bytes: bad.end - bad.start })
            .collect(),
        totals: counts(states).into_iter().map(|(state, count)| (key(state), count)).collect(),
    })
}

fn superblock_text(
    path: &Path,
    file: &OpenSuperblock<std::fs::File>,
    contents: &SuperblockContents,
    states: &[&'static str],
) -> String {
    let header = file
        .damaged_copy
        .map_or("intact".to_owned(), |copy| format!("copy {} of 2 is damaged", copy + 1));
    let footer = match contents.footer {
        FooterState::Intact { records, quarantined_bytes: 0 } => {
            format!("intact, {records} records")
        }
        FooterState::Intact { records, quarantined_bytes } => {
            format!(
                "intact, {records} records, {quarantined_bytes} bytes were damaged before it was \
                 sealed"
            )
        }
        FooterState::Damaged => "damaged".to_owned(),
        FooterState::Missing => {
            "none: still being written, or the writer was interrupted".to_owned()
        }
        FooterState::Unreadable => "unreadable: disk read error".to_owned(),
    };
    let key = file.key_id.map(|key| format!(", encrypted with key {key}")).unwrap_or_default();
    let bytes = file.file_bytes;
    let mut text = format!(
        "superblock  {} of chunk directory {}, format {}{key}\nfile        {}\nlength      {} \
         ({bytes} bytes)\nheader      {header}\nfooter      {footer}\n",
        file.number,
        file.dir,
        file.format(),
        vs_core::text::sanitize(&path.to_string_lossy()),
        human_bytes(bytes),
    );

    let headings = [
        ("OFFSET", true),
        ("KIND", false),
        ("ASSET", false),
        ("HASH", false),
        ("SEQUENCE", true),
        ("LENGTH", true),
        ("STATE", false),
    ];
    let row = |(record, state): (&RecordInfo, &&str)| {
        vec![
            record.offset.to_string(),
            kind(record).to_owned(),
            record.key.asset.to_string(),
            record.key.hash.to_string()[..16].to_owned(),
            format_sequence(record.sequence),
            record.payload_bytes.to_string(),
            (*state).to_owned(),
        ]
    };
    let rows: Vec<_> = contents.records.iter().zip(states).map(row).collect();
    if !rows.is_empty() {
        text.push('\n');
        text.push_str(&format_table(&headings, &rows));
    }

    let each: Vec<_> =
        counts(states).into_iter().map(|(state, count)| format!("{count} {state}")).collect();
    let each = if each.is_empty() { String::new() } else { format!(": {}", each.join(", ")) };
    text.push_str(&format!("\n{} records{each}\n", states.len()));
    for bad in &contents.bad {
        text.push_str(&format!("no record in {} bytes at {}\n", bad.end - bad.start, bad.start));
    }
    if !contents.complete {
        text.push_str("part of the file is unreadable: there may be more records\n");
    }
    text
}

/// A record and where it was found.
struct FoundRecord<'a> {
    dir: &'a ChunkDir,
    record: RecordInfo,
    /// Whether a read of the chunk returns it.
    is_live: bool,
}

#[allow(clippy::print_stderr, reason = "a warning beside the data")]
fn chunk(args: &ChunkArgs) -> Result<(), Failure> {
    let ChunkDirs { dirs, unusable } = chunk_dirs(&args.place.config()?)?;
    for (path, why) in &unusable {
        eprintln!("warning: {}: {why}", path.display());
    }

    let wanted = |key: &ChunkKey| {
        args.hash.matches(&key.hash) && args.asset.is_none_or(|asset| asset == key.asset)
    };
    let mut found = Vec::new();
    for dir in &dirs {
        let (records, skipped) = scan_dir(dir, wanted)?;
        for (number, why) in skipped {
            eprintln!("warning: {}: {why}", dir.path.join(format!("{number:08}.vsb")).display());
        }
        for records in records.chunk_by(|a, b| a.key == b.key) {
            let (last, rest) = records.split_last().expect("a chunk has at least one record");
            let older = rest.iter().map(|record| FoundRecord {
                dir,
                record: record.clone(),
                is_live: false,
            });
            let is_live = last.kind == RecordKind::Chunk;
            found.extend(older.chain([FoundRecord { dir, record: last.clone(), is_live }]));
        }
    }

    let mut hashes: Vec<_> = found.iter().map(|found| found.record.key.hash).collect();
    hashes.sort_unstable();
    hashes.dedup();
    match &hashes[..] {
        [] => Err(Failure::new(
            ErrorCode::NotFound,
            format!("chunk {} not found in {} directories", args.hash.0, dirs.len()),
        )
        .because("it is neither stored nor recently deleted")),
        [_] => print(&if args.json { chunk_json(&found)? } else { chunk_text(&found) }),
        several => {
            let failure = Failure::new(
                ErrorCode::Ambiguous,
                format!("{} matches {} chunks", args.hash.0, several.len()),
            );
            let failure = several
                .iter()
                .take(CANDIDATES_MAX)
                .fold(failure, |failure, hash| failure.because(hash));
            Err(failure.hint(format!("vsd inspect chunk {}", several[0])))
        }
    }
}

type Skipped = Vec<(u32, InspectError)>;

/// The records of a directory by chunk, oldest version first. Repeated if a superblock is removed
/// meanwhile.
fn scan_dir(
    dir: &ChunkDir,
    wanted: impl Fn(&ChunkKey) -> bool,
) -> Result<(Vec<RecordInfo>, Skipped), Failure> {
    let has_gone = |why: &InspectError| match why {
        InspectError::Io(error) => error.kind() == std::io::ErrorKind::NotFound,
        _ => false,
    };

    let mut left = ATTEMPTS;
    loop {
        left -= 1;
        let mut skipped = Vec::new();
        let records = find_records(&ReadOnlyDisk::new(&dir.path), &wanted, |number, why| {
            skipped.push((number, why))
        });
        let records = records.map_err(|error| {
            Failure::new(ErrorCode::LocalFile, format!("cannot read {}", dir.path.display()))
                .because(error)
        })?;
        if left == 0 || !skipped.iter().any(|(_, why)| has_gone(why)) {
            return Ok((records, skipped));
        }
    }
}

/// The results of CRC-32C and SHA-256 for a record's payload.
fn checksum_results(record: &RecordInfo) -> [&'static str; 2] {
    match (record.kind, record.payload) {
        (RecordKind::Tombstone, _) => ["–", "–"],
        (_, PayloadStatus::Good) => ["ok", "ok"],
        (_, PayloadStatus::Encrypted) => ["ok", "encrypted"],
        (_, PayloadStatus::BadCrc) => ["bad", "bad"],
        (_, PayloadStatus::BadHash) => ["ok", "bad"],
        (_, PayloadStatus::Punched) => ["punched", "punched"],
        (_, PayloadStatus::Unreadable) => ["unread", "unread"],
    }
}

fn chunk_record_state(found: &FoundRecord<'_>, all: &[FoundRecord<'_>]) -> &'static str {
    let same = |other: &&FoundRecord<'_>| {
        other.dir.id == found.dir.id && other.record.key == found.record.key
    };
    let is_last =
        all.iter().filter(same).all(|other| other.record.version() <= found.record.version());
    match (found.is_live, is_last) {
        (true, _) => "live",
        (false, true) => "deleted",
        (false, false) => "dead",
    }
}

#[derive(Serialize)]
struct ChunkList {
    items: Vec<ChunkRow>,
    next: Option<()>,
}

#[derive(Serialize)]
struct ChunkRow {
    dir: u64,
    path: String,
    superblock: u32,
    offset: u64,
    kind: &'static str,
    asset: u64,
    hash: String,
    sequence: u64,
    length_bytes: u32,
    payload: &'static str,
    crc32c: String,
    sha256: String,
    state: &'static str,
    live: bool,
}

fn chunk_json(all: &[FoundRecord<'_>]) -> Result<String, Failure> {
    let row = |found: &FoundRecord<'_>| {
        let record = &found.record;
        let [crc32c, sha256] = checksum_results(record).map(|result| result.replace('–', "none"));
        ChunkRow {
            dir: found.dir.id.0,
            path: found
                .dir
                .path
                .join(format!("{:08}.vsb", record.superblock))
                .to_string_lossy()
                .into_owned(),
            superblock: record.superblock,
            offset: record.offset,
            kind: kind(record),
            asset: record.key.asset.0,
            hash: record.key.hash.to_string(),
            sequence: record.sequence,
            length_bytes: record.payload_bytes,
            payload: payload(record),
            crc32c,
            sha256,
            state: chunk_record_state(found, all),
            live: found.is_live,
        }
    };
    to_json(&ChunkList { items: all.iter().map(row).collect(), next: None })
}

fn chunk_text(all: &[FoundRecord<'_>]) -> String {
    let headings = [
        ("DIR", false),
        ("SUPERBLOCK", true),
        ("OFFSET", true),
        ("KIND", false),
        ("ASSET", false),
        ("SEQUENCE", true),
        ("LENGTH", true),
        ("CRC-32C", false),
        ("SHA-256", false),
        ("STATE", false),
    ];

    let row = |found: &FoundRecord<'_>| {
        let [crc, sha] = checksum_results(&found.record);
        vec![
            found.dir.id.to_string(),
            found.record.superblock.to_string(),
            found.record.offset.to_string(),
            kind(&found.record).to_owned(),
            found.record.key.asset.to_string(),
            format_sequence(found.record.sequence),
            found.record.payload_bytes.to_string(),
            crc.to_owned(),
            sha.to_owned(),
            chunk_record_state(found, all).to_owned(),
        ]
    };
    let hash = all.first().map(|found| found.record.key.hash.to_string()).unwrap_or_default();
    format!("chunk {hash}\n\n{}", format_table(&headings, &all.iter().map(row).collect::<Vec<_>>()))
}
