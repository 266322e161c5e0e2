//! `vsd fsck`: checks everything that a stopped node has on its disks, and fixes what can be fixed
//! safely.
//!
//! Invariants:
//! - Without `--fix` nothing on the disks changes.
//! - With it no record is removed: damaged chunks are repaired from other replicas, not here.
//! - The node's directories are locked meanwhile.

pub(crate) mod report;
#[cfg(test)]
mod tests;

use std::{
    collections::{HashMap, HashSet},
    path::Path,
    time::{Duration, Instant},
};

use clap::Args;
use nix::fcntl::Flock;
use vs_client::cli::complete_hint;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::{AssetId, NodeId},
    manifest::ChunkRef,
    text::sanitize,
    unit::human_bytes,
};
use vsd_base::{
    config::{Config, StorageConfig},
    system::print,
};
use vsd_cluster::{
    join::{data_dir, recovery_method::RecoveryMethod},
    journal::survey::DiskSurvey,
};
use vsd_core_cluster::journal::reader::ScanDepth;
use vsd_core_engine::storage::{
    self, CheckOptions, CheckReport, ChunkKey, Disk, SuperblockIssue, check, cipher::KeyRing, fix,
    open_by_number, superblock_numbers,
};
use vsd_core_state::meta::{
    TableError,
    table::{DirState, VideoRecord},
};
use vsd_meta::raft::{offline::OfflineMeta, staged::SalvagedMetadata};
use vsd_store::storage::{
    disk::{ReadOnlyDisk, RealDisk},
    key_file::{keys_of_dir, load_keys},
};

use super::{
    file_owner::FileOwner,
    stopped_node::{ChunkDir, NodeArgs, chunk_dirs, lock_dir, write_fsck_marker},
};
use report::{DirReport, Finding, MetaReport, Report, Severity};

/// How often progress is printed.
const PROGRESS_EVERY: Duration = Duration::from_secs(5);
/// Most videos named for a damaged chunk.
const VIDEOS_NAMED: u32 = 2;

#[derive(Debug, Args)]
pub(crate) struct FsckArgs {
    #[command(flatten)]
    node: NodeArgs,
    /// Read every chunk from the disk and check its CRC-32C and SHA-256
    #[arg(long)]
    deep: bool,
    /// Fix what can be fixed safely
    #[arg(long)]
    fix: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

/// Runs `vsd fsck`. It fails if a finding needs attention.
#[allow(clippy::print_stderr, reason = "what to do next")]
pub(crate) fn main(args: &FsckArgs) -> Result<Exit, Failure> {
    let report = run_fsck(args)?;
    print(&if args.json { report.json()? } else { report.text() })?;
    if !args.json {
        report.hints().iter().for_each(|hint| eprintln!("hint: {}", complete_hint(hint)));
    }
    Ok(if report.needs_attention() { Exit::Failed } else { Exit::Ok })
}

fn run_fsck(args: &FsckArgs) -> Result<Report, Failure> {
    let config = args.node.config()?;
    let _owner = args.fix.then(|| FileOwner::of_data_dir(&config));
    let root = &config.node.data_dir;
    let identity =
        data_dir::load_identity(root).map_err(|failure| match RecoveryMethod::of(&config) {
            recovery_method @ RecoveryMethod::FromDisks if !root.join("node.toml").exists() => {
                failure.hint(format!("if the data directory is lost, {}", recovery_method.hint()))
            }
            _ => failure,
        })?;
    let _lock = lock(root, args.fix)?;
    let found = chunk_dirs(&config)?;
    let _locks = found.dirs.iter().map(lock_dir).collect::<Result<Vec<_>, _>>()?;

    let mut report = Report::new(root, args.deep, args.fix);
    for (path, why) in &found.unusable {
        report.findings.push(Finding::new("unusable", path.display(), Severity::Attention, why));
    }

    // The chunk directories are checked even if the metadata cannot be read.
    let meta = OfflineMeta::open(&root.join("meta"))
        .map_err(|error| report.add_metadata_finding(error))
        .ok();
    let faults = meta
        .as_ref()
        .map(|meta| suspect_dirs(meta, identity.node, &found.dirs, &mut report))
        .transpose();
    let faults = faults.unwrap_or_else(|error| {
        report.add_metadata_finding(error);
        None
    });
    let knows_faults = faults.is_some();
    let faults = faults.unwrap_or_default();

    let mut fsck = Fsck {
        args,
        keys: load_keys(&config.storage)?,
        storage: config.storage.clone(),
        report,
        checked: Vec::new(),
        knows_faults,
    };
    for dir in &found.dirs {
        fsck.check_dir(dir, faults.get(&dir.key).map(String::as_str));
    }
    if let Some(meta) = &meta {
        fsck.check_metadata(meta);
    }
    fsck.check_journal(&config);
    fsck.report.recovery_method = RecoveryMethod::of(&config);
    Ok(fsck.report)
}

/// Locks the node's data directory.
fn lock(root: &Path, fix: bool) -> Result<Option<Flock<std::fs::File>>, Failure> {
    let lock = if fix {
        data_dir::lock(root, &format!("vsd fsck, process {}", std::process::id())).map(Some)
    } else {
        data_dir::lock_read_only(root)
    };

    lock.map_err(|failure| match failure.code {
        ErrorCode::Conflict => {
            // the file LOCK names the process
            let process =
                failure.why.iter().find_map(|why| why.split("process ").nth(1)?.split(',').next());
            let stop = process
                .map_or("systemctl stop vsd".to_owned(), |process| format!("kill {process}"));
            failure
                .hint(format!("stop it first with `{stop}`; `vsd inspect` works on a running node"))
        }
        _ => failure,
    })
}

/// Why directories are read-only, by their key. Reports directories that are registered and missing
/// here.
fn suspect_dirs(
    meta: &OfflineMeta,
    node: NodeId,
    dirs: &[ChunkDir],
    report: &mut Report,
) -> Result<HashMap<uuid::Uuid, String>, TableError> {
    let mut faults = HashMap::new();
    for known in meta.with_view(|view| view.dirs_of(node))? {
        if !dirs.iter().any(|dir| dir.key == known.key) {
            let severity =
                if known.state == DirState::Missing { Severity::Note } else { Severity::Attention };
            let why = format!("not among the configured directories (last seen at {})", known.path);
            report.findings.push(Finding::new("directory_missing", known.id, severity, why));
        }
        if let Some(reason) = known.uncleared_fault() {
            faults.insert(known.key, reason.to_owned());
        }
    }
    Ok(faults)
}

struct Fsck<'a> {
    keys: KeyRing,
    storage: StorageConfig,
    args: &'a FsckArgs,
    report: Report,
    checked: Vec<CheckReport>,
    /// Whether the metadata could be read, which has the failed syncs. Without it nothing is fixed:
    /// after a failed sync cached data may differ from the disk.
    knows_faults: bool,
}

impl Fsck<'_> {
    /// Checks one directory. `fault` is its failed sync, if there was one.
    fn check_dir(&mut self, dir: &ChunkDir, fault: Option<&str>) {
        let may_fix = self.args.fix && self.knows_faults && (fault.is_none() || self.args.deep);
        let result = if may_fix {
            self.scan_and_fix(dir, fault)
        } else {
            self.scan(dir, self.args.deep, fault.is_some()).map(|checked| (Vec::new(), checked))
        };

        match result {
            Ok((mut findings, checked)) => {
                if let Some(reason) = fault
                    && !may_fix
                {
                    let why = format!("read-only after a failed sync: {reason}");
                    findings.push(Finding::new("failed_fsync", dir.id, Severity::Attention, why));
                }

                let issues = checked.flaws.iter().filter(|issue| {
                    !findings.iter().any(|known| known.issue.as_ref() == Some(issue))
                });
                let rest: Vec<_> = issues.map(|issue| Finding::from_issue(dir.id, issue)).collect();
                findings.extend(rest);

                self.report.dirs.push(DirReport::new(dir, &checked, &findings));
                self.report.findings.extend(findings);
                self.checked.push(checked);
            }
            Err(error) => {
                let why = format!("{} cannot be read: {error}", dir.path.display());
                self.report.findings.push(Finding::new(
                    "unreadable",
                    dir.id,
                    Severity::Attention,
                    why,
                ));
            }
        }
    }

    fn scan(
        &self,
        dir: &ChunkDir,
        payloads: bool,
        failed_fsync: bool,
    ) -> std::io::Result<CheckReport> {
        let disk = ReadOnlyDisk::new(&dir.path);
        let mut progress = FsckProgress::new(dir, total_bytes(&disk)?, self.args.json);
        let asked = CheckOptions {
            dir: dir.id,
            failed_fsync,
            reads_payloads: payloads,
            keys: self.keys.clone(),
        };
        check(&disk, asked, &mut |bytes| progress.advance(bytes))
    }

    /// Scans, fixes what can be fixed, and scans again. Returns the findings of the first scan, and
    /// the second scan.
    fn scan_and_fix(
        &self,
        dir: &ChunkDir,
        fault: Option<&str>,
    ) -> std::io::Result<(Vec<Finding>, CheckReport)> {
        let before = self.scan(dir, false, fault.is_some())?;
        let mut findings = Vec::new();
        let mut is_fixed = true;
        if fault.is_some() || before.flaws.iter().any(|issue| issue.remedy().is_some()) {
            let config = storage::EngineConfig {
                failed_fsync: fault.is_some(),
                keys: keys_of_dir(&self.storage, &self.keys, &dir.path),
                ..storage::EngineConfig::new(dir.id, rand::random())
            };
            if let Err(why) = fix(RealDisk::new(&dir.path, None), &config) {
                findings.push(Finding::new(
                    "not_mended",
                    dir.id,
                    Severity::Attention,
                    format!("cannot be fixed: {why}"),
                ));
                is_fixed = false;
            }
        }

        let after = self.scan(dir, self.args.deep, fault.is_some() && !is_fixed)?;
        for issue in before.flaws.iter().filter(|issue| !after.flaws.contains(issue)) {
            findings.push(match issue.remedy() {
                Some(remedy) if is_fixed => Finding::from_issue(dir.id, issue).fixed(remedy),
                _ => Finding::from_issue(dir.id, issue),
            });
        }
        if let Some(reason) = fault {
            findings.push(failed_fsync_finding(dir, reason, is_fixed, &after));
        }
        Ok((findings, after))
    }

    /// Checks the metadata, and in a cluster of one whether all chunks that it names are here.
    fn check_metadata(&mut self, meta: &OfflineMeta) {
        let is_alone =
            meta.with_view(|view| view.nodes(None, 2)).is_ok_and(|nodes| nodes.len() == 1);
        let damaged: HashSet<ChunkKey> =
            self.report.findings.iter().filter_map(|finding| finding.chunk).collect();

        let mut issues = Vec::new();
        let mut needed = 0u64;
        let mut missing = Vec::new();
        let mut seen = HashSet::new();
        let checked = &self.checked;
        let mut on_chunk = |asset: AssetId, chunk: &ChunkRef| {
            let key = ChunkKey { hash: chunk.hash, asset };
            if !is_alone || !seen.insert(key) {
                return;
            }
            needed += 1;
            let stored = checked.iter().find_map(|checked| checked.chunk_bytes(&key));
            match stored {
                Some(bytes) if bytes == chunk.bytes => {}
                None if damaged.contains(&key) => {}
                stored => missing.push((key, stored, chunk.bytes)),
            }
        };

        let records = meta.check(&mut |issue| issues.push(issue.to_string()), &mut on_chunk);
        let is_complete = records.is_ok() && issues.is_empty();
        for why in issues {
            self.report.add_metadata_finding(why);
        }
        if let Err(error) = &records {
            self.report.add_metadata_finding(error);
        }
        if is_alone && is_complete && missing.is_empty() {
            self.report.findings.iter_mut().for_each(Finding::mark_harmless);
        }

        let chunks_missing = is_alone.then_some(missing.len() as u64);
        for (key, stored, bytes) in missing {
            let what = match stored {
                None => "is missing".to_owned(),
                Some(stored) => format!("is {stored} bytes long and should be {bytes}"),
            };
            let why = format!("chunk {} of {} {what}", key.hash, key.asset);
            self.report.findings.push(
                Finding::new("chunk_missing", "metadata", Severity::Attention, why).with_chunk(key),
            );
        }

        self.name_affected_videos(meta);

        let (last, applied) = meta.indexes();
        self.report.metadata = Some(MetaReport {
            log_entries: meta.entries(),
            last,
            applied,
            records: records.unwrap_or(0),
            chunks_named: is_alone.then_some(needed),
            chunks_missing,
        });
    }

    /// Reports a damaged journal, and a directory that is ahead of a sole voter's metadata.
    fn check_journal(&mut self, config: &Config) {
        let survey = DiskSurvey::read(&config.chunk_dirs(), &self.keys, ScanDepth::Full);
        for dir in survey.dirs.iter().filter(|dir| dir.is_journal_damaged()) {
            let why = "its metadata journal is damaged; the node replaces it when it starts";
            self.report.findings.push(Finding::new(
                "journal",
                dir.path.display(),
                Severity::Note,
                why,
            ));
        }

        let own = SalvagedMetadata::open(&config.node.data_dir.join("meta"));
        let Some((own, disks)) = own.zip(survey.own_disks()) else { return };
        for (path, seen) in survey.positions() {
            if own.is_sole_voter(disks.owner.node) && own.divergence_of(seen).is_some() {
                let path = path.display();
                self.report.add_metadata_finding(format!(
                    "{path} has recorded changes that are missing from the metadata"
                ));
            }
        }
    }

    /// Adds to each finding about a chunk the videos that need it.
    fn name_affected_videos(&mut self, meta: &OfflineMeta) {
        let mut titles = HashMap::new();
        let mut unreadable = Vec::new();
        for finding in &mut self.report.findings {
            let Some(ChunkKey { asset, .. }) = finding.chunk else { continue };
            let videos = titles.entry(asset).or_insert_with(|| {
                videos_using(meta, asset).unwrap_or_else(|error| {
                    unreadable.push(format!("cannot look up the videos of {asset}: {error}"));
                    Vec::new()
                })
            });
            finding.needed_by = videos.clone();
        }

        for why in unreadable {
            self.report.add_metadata_finding(why);
        }
    }
}

/// The finding for a directory whose sync had failed. If all of it could be read and sealed, a
/// marker lets it take writes again at the next start.
fn failed_fsync_finding(
    dir: &ChunkDir,
    reason: &str,
    is_fixed: bool,
    after: &CheckReport,
) -> Finding {
    let still_faulty = |why: &str| {
        let why = format!("read-only after a failed sync ({reason}): {why}");
        Finding::new("failed_fsync", dir.id, Severity::Attention, why)
    };
    if !is_fixed {
        return still_faulty("it could not be fixed");
    }
    if after.flaws.iter().any(|issue| matches!(issue, SuperblockIssue::Unreadable { .. })) {
        return still_faulty("its disk has read errors");
    }

    match write_fsck_marker(dir) {
        Err(error) => still_faulty(&format!("cannot write fsck.toml: {error}")),
        Ok(()) => Finding::new(
            "failed_fsync",
            dir.id,
            Severity::Attention,
            format!("an earlier sync failed: {reason}"),
        )
        .fixed("read, synced and sealed; writable again once vsd starts"),
    }
}

/// Titles and ids of videos with an asset.
fn videos_using(meta: &OfflineMeta, asset: AssetId) -> Result<Vec<String>, TableError> {
    let name =
        |video: VideoRecord| format!("{} ({})", sanitize(&video.title), &video.id.to_string()[..8]);
    let videos = meta.with_view(|view| view.videos_of(asset, VIDEOS_NAMED))?;
    Ok(videos.into_iter().map(name).collect())
}

/// The length of all superblocks.
fn total_bytes<D: Disk>(disk: &D) -> std::io::Result<u64> {
    let bytes = |number: u32| open_by_number(disk, number).map_or(0, |file| file.file_bytes);
    Ok(superblock_numbers(disk)?.into_iter().map(bytes).sum())
}

/// Prints how far the check is.
struct FsckProgress {
    what: String,
    done_bytes: u64,
    total_bytes: u64,
    printed_at: Instant,
    quiet: bool,
}

impl FsckProgress {
    fn new(dir: &ChunkDir, total_bytes: u64, quiet: bool) -> Self {
        Self {
            what: dir.path.display().to_string(),
            done_bytes: 0,
            total_bytes,
            printed_at: Instant::now(),
            quiet,
        }
    }

    #[allow(clippy::print_stderr, reason = "progress")]
    fn advance(&mut self, bytes: u64) {
        self.done_bytes += bytes;
        if !self.quiet && self.printed_at.elapsed() >= PROGRESS_EVERY {
            self.printed_at = Instant::now();
            eprintln!(
                "checking {}: {} of {}",
                self.what,
                human_bytes(self.done_bytes),
                human_bytes(self.total_bytes)
            );
        }
    }
}
