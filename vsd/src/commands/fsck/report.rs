//! The result of `vsd fsck`: findings, figures, and what to do next.

use std::{fmt, path::Path};

use serde::Serialize;
use vs_core::{error::Failure, id::DirId, text::sanitize, unit::human_bytes};
use vsd_cluster::join::recovery_method::RecoveryMethod;
use vsd_core_engine::storage::{self, CheckReport, ChunkKey, SuperblockIssue};

use crate::commands::stopped_node::{ChunkDir, format_table, to_json};

/// Findings shown to a person; JSON has all of them.
const SHOWN_MAX: usize = 200;

/// Whether a finding needs the operator's attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Severity {
    Attention,
    /// A normal leftover of a crash.
    Note,
    Fixed,
}

impl Severity {
    /// The value in JSON, which scripts depend on.
    fn as_str(self) -> &'static str {
        match self {
            Self::Attention => "attention",
            Self::Note => "note",
            Self::Fixed => "mended",
        }
    }

    /// The word in the report for a person.
    fn label(self) -> &'static str {
        match self {
            Self::Attention | Self::Note => self.as_str(),
            Self::Fixed => "fixed",
        }
    }
}

/// One thing that `vsd fsck` found wrong.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    /// A stable name for scripts.
    pub(crate) kind: &'static str,
    pub(crate) place: String,
    pub(crate) severity: Severity,
    pub(crate) text: String,
    pub(crate) issue: Option<SuperblockIssue>,
    /// The chunk that is damaged or missing.
    pub(crate) chunk: Option<ChunkKey>,
    /// Videos that need it.
    pub(crate) needed_by: Vec<String>,
    /// How the problem was fixed.
    remedy: Option<String>,
}

impl Finding {
    pub(crate) fn new(
        kind: &'static str,
        place: impl fmt::Display,
        severity: Severity,
        text: impl fmt::Display,
    ) -> Self {
        Self {
            kind,
            place: place.to_string(),
            severity,
            text: text.to_string(),
            issue: None,
            chunk: None,
            needed_by: Vec::new(),
            remedy: None,
        }
    }

    /// The finding for an issue with a superblock of the directory `dir`.
    pub(crate) fn from_issue(dir: DirId, issue: &SuperblockIssue) -> Self {
        let severity = if issue.is_crash_leftover() { Severity::Note } else { Severity::Attention };
        let chunk = match issue {
            SuperblockIssue::Recovery(storage::RecoveryFinding::Quarantined { chunk, .. }) => {
                *chunk
            }
            _ => None,
        };
        Self { issue: Some(issue.clone()), chunk, ..Self::new(issue.kind(), dir, severity, issue) }
    }

    pub(crate) fn with_chunk(self, chunk: ChunkKey) -> Self {
        Self { chunk: Some(chunk), ..self }
    }

    /// Marks the finding as fixed, in the way that `remedy` describes.
    pub(crate) fn fixed(self, remedy: &str) -> Self {
        Self { severity: Severity::Fixed, remedy: Some(remedy.to_owned()), ..self }
    }

    /// Marks damage without a known chunk as harmless. Call it only when no chunk is missing.
    pub(crate) fn mark_harmless(&mut self) {
        if let Some(SuperblockIssue::Recovery(storage::RecoveryFinding::Quarantined {
            chunk: None,
            ..
        })) = self.issue
        {
            self.severity = Severity::Note;
            self.text.push_str("; no chunk is missing");
        }
    }

    fn line(&self) -> String {
        let mut line = format!(
            "{:<9}  {}: {}",
            self.severity.label(),
            sanitize(&self.place),
            sanitize(&self.text)
        );
        if !self.needed_by.is_empty() {
            line.push_str(&format!("; needed by {}", self.needed_by.join(", ")));
        }
        if let Some(remedy) = &self.remedy {
            line.push_str(&format!(": {remedy}"));
        }
        line
    }

    fn row(&self) -> FindingRow<'_> {
        let range = match &self.issue {
            Some(SuperblockIssue::Recovery(storage::RecoveryFinding::Quarantined {
                offset,
                bytes,
                ..
            })) => Some((*offset, *bytes)),
            _ => None,
        };
        FindingRow {
            severity: self.severity.as_str(),
            kind: self.kind,
            place: &self.place,
            superblock: self.issue.as_ref().map(SuperblockIssue::superblock),
            offset: range.map(|(offset, _)| offset),
            length_bytes: range.map(|(_, bytes)| bytes),
            asset: self.chunk.map(|chunk| chunk.asset.0),
            hash: self.chunk.map(|chunk| chunk.hash.to_string()),
            needed_by: &self.needed_by,
            text: &self.text,
            remedy: self.remedy.as_deref(),
        }
    }
}

#[derive(Serialize)]
struct FindingRow<'a> {
    severity: &'static str,
    kind: &'static str,
    place: &'a str,
    superblock: Option<u32>,
    offset: Option<u64>,
    length_bytes: Option<u64>,
    asset: Option<u64>,
    hash: Option<String>,
    needed_by: &'a [String],
    text: &'a str,
    remedy: Option<&'a str>,
}

/// A directory in figures.
#[derive(Debug, Serialize)]
pub(crate) struct DirReport {
    #[serde(rename = "dir")]
    id: DirId,
    path: String,
    superblocks: u64,
    sealed: u64,
    file_bytes: u64,
    chunks: u64,
    chunk_bytes: u64,
    tombstones: u64,
    findings: usize,
}

impl DirReport {
    pub(crate) fn new(dir: &ChunkDir, checked: &CheckReport, findings: &[Finding]) -> Self {
        Self {
            id: dir.id,
            path: dir.path.to_string_lossy().into_owned(),
            superblocks: checked.superblocks,
            sealed: checked.sealed,
            file_bytes: checked.file_bytes,
            chunks: checked.chunks,
            chunk_bytes: checked.chunk_bytes,
            tombstones: checked.tombstones,
            findings: findings
                .iter()
                .filter(|finding| finding.severity == Severity::Attention)
                .count(),
        }
    }
}

/// The metadata in figures.
#[derive(Debug, Serialize)]
pub(crate) struct MetaReport {
    pub(crate) log_entries: u64,
    /// Index of the last entry of the log.
    pub(crate) last: u64,
    /// Index of the last entry that the state has.
    pub(crate) applied: u64,
    pub(crate) records: u64,
    /// Chunks that live manifests name; known only in a cluster of one.
    pub(crate) chunks_named: Option<u64>,
    pub(crate) chunks_missing: Option<u64>,
}

impl MetaReport {
    fn text(&self) -> String {
        let mut text = format!(
            "metadata: {} log entries up to {}, state up to {}, {} records; ",
            self.log_entries, self.last, self.applied, self.records
        );
        text.push_str(&match (self.chunks_named, self.chunks_missing) {
            (Some(named), Some(0)) => format!("all {named} chunks of live manifests are present"),
            (Some(named), Some(missing)) => {
                format!("{missing} of {named} chunks of live manifests are missing")
            }
            _ => "missing chunks can only be detected in a single-node cluster".to_owned(),
        });
        text
    }
}

/// Everything that one run of `vsd fsck` found.
#[derive(Debug)]
pub(crate) struct Report {
    data_dir: String,
    deep: bool,
    fix: bool,
    pub(crate) dirs: Vec<DirReport>,
    pub(crate) metadata: Option<MetaReport>,
    pub(crate) findings: Vec<Finding>,
    pub(crate) recovery_method: RecoveryMethod,
}

#[derive(Serialize)]
struct ReportDocument<'a> {
    data_dir: &'a str,
    deep: bool,
    fix: bool,
    clean: bool,
    dirs: &'a [DirReport],
    metadata: Option<&'a MetaReport>,
    findings: Vec<FindingRow<'a>>,
}

impl Report {
    pub(crate) fn new(data_dir: &Path, deep: bool, fix: bool) -> Self {
        let data_dir = data_dir.to_string_lossy().into_owned();
        Self {
            data_dir,
            deep,
            fix,
            dirs: Vec::new(),
            metadata: None,
            findings: Vec::new(),
            recovery_method: RecoveryMethod::Unknown,
        }
    }

    pub(crate) fn needs_attention(&self) -> bool {
        self.attention().next().is_some()
    }

    pub(crate) fn add_metadata_finding(&mut self, why: impl fmt::Display) {
        self.findings.push(Finding::new("metadata", "metadata", Severity::Attention, why));
    }

    fn attention(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.severity == Severity::Attention)
    }

    /// The report as one JSON document.
    pub(crate) fn json(&self) -> Result<String, Failure> {
        to_json(&ReportDocument {
            data_dir: &self.data_dir,
            deep: self.deep,
            fix: self.fix,
            clean: !self.needs_attention(),
            dirs: &self.dirs,
            metadata: self.metadata.as_ref(),
            findings: self.findings.iter().map(Finding::row).collect(),
        })
    }

    /// The report for a person: a table of the directories, the findings, and a verdict.
    pub(crate) fn text(&self) -> String {
        let headings = [
            ("DIR", false),
            ("PATH", false),
            ("SUPERBLOCKS", true),
            ("CHUNKS", true),
            ("BYTES", true),
            ("FINDINGS", true),
        ];
        let row = |dir: &DirReport| {
            vec![
                dir.id.to_string(),
                sanitize(&dir.path),
                dir.superblocks.to_string(),
                dir.chunks.to_string(),
                human_bytes(dir.chunk_bytes),
                dir.findings.to_string(),
            ]
        };
        let mut text = format_table(&headings, &self.dirs.iter().map(row).collect::<Vec<_>>());
        if let Some(metadata) = &self.metadata {
            text.push_str(&format!("{}\n", metadata.text()));
        }

        if !self.findings.is_empty() {
            text.push('\n');
        }
        let (first, rest) = self.findings.split_at(self.findings.len().min(SHOWN_MAX));
        for finding in first {
            text.push_str(&format!("{}\n", finding.line()));
        }
        if !rest.is_empty() {
            text.push_str(&format!("… and {} more: --json shows all\n", rest.len()));
        }

        text.push_str(&match self.attention().count() {
            0 if self.deep => "\nclean: every chunk was read\n".to_owned(),
            0 => "\nclean (use --deep to read every chunk)\n".to_owned(),
            1 => "\n1 finding needs attention\n".to_owned(),
            several => format!("\n{several} findings need attention\n"),
        });
        text
    }

    /// Commands to run next.
    pub(crate) fn hints(&self) -> Vec<String> {
        let has = |kinds: &[&str]| self.attention().any(|finding| kinds.contains(&finding.kind));
        let again = |flags: &str| format!("`vsd fsck {flags} --data-dir {}`", self.data_dir);

        let mut hints = Vec::new();
        if has(&["withheld", "failed_fsync"]) && !(self.fix && self.deep) {
            hints.push(format!(
                "{} reads every chunk and makes the directory writable again",
                again("--deep --fix")
            ));
        } else if has(&["footer_damaged", "header_copy"]) && !self.fix {
            hints.push(format!("{} fixes what can be fixed safely", again("--fix")));
        }
        let has_unread_dir = has(&["unusable"]);
        if has_unread_dir {
            let hint = "the chunks of an unusable directory count as missing: mount its disk, or \
                        start the node once, which repairs a damaged dir.toml";
            hints.push(hint.to_owned());
        }
        if has(&["quarantined", "header_lost"]) || (has(&["chunk_missing"]) && !has_unread_dir) {
            let alone =
                self.metadata.as_ref().is_some_and(|metadata| metadata.chunks_named.is_some());
            let hint = if alone {
                "this node has the only replica: start it, and repair the video with `vsctl upload \
                 --verify FILE` or `vsctl backup restore DIR`"
            } else {
                "start the node: damaged chunks are repaired from other replicas; `vsctl repair \
                 status` shows the progress"
            };
            hints.push(hint.to_owned());
        }
        if has(&["metadata"]) {
            hints.push(format!(
                "start the node to rebuild the damaged state; if it does not start, {}",
                self.recovery_method.hint()
            ));
        }
        if has(&["newer"]) {
            hints.push("run the newer release; `vsd --version` shows the current one".to_owned());
        }
        hints
    }
}
