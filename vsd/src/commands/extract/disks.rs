//! Reads what the chunk directories hold: the places of their chunks, and their journals.

use std::{
    collections::BTreeSet,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Failure},
    id::ClusterId,
    text::{counted, shell_quote_path},
};
use vsd_cluster::journal::{
    given_up::archive::{self, OwnVideos},
    survey::{DiskSurvey, SurveyedDir},
};
use vsd_core_cluster::journal::{
    reader::{ScanDepth, list_generations},
    replay::Replay,
};
use vsd_core_engine::storage::{cipher::KeyRing, salvage::SalvageIndex, superblock_numbers};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetIdState, VideoRecord},
};
use vsd_store::storage::disk::ReadOnlyDisk;

use super::report::Report;
use crate::commands::{
    absent_dirs::absent_dirs_of,
    journal_access::{ReadHints, check_readable, no_complete_journal},
};

const READ_HINTS: ReadHints = ReadHints {
    key: "specify your copy of the key with `--key-file FILE`",
    permission: "run the command as the user that runs vsd, or as root",
};

/// The chunk directories of one library.
pub(super) struct Disks {
    pub(super) cluster: ClusterId,
    pub(super) chunks: SalvageIndex<ReadOnlyDisk>,
    /// The journals of the directories, and after them those of their archives.
    pub(super) journals: DiskSurvey,
    dir_count: usize,
    /// The videos that a node has found only in a given-up history.
    given_up: OwnVideos,
}

impl Disks {
    pub(super) fn read(
        named: &[PathBuf],
        keys: &KeyRing,
        report: &Report,
    ) -> Result<Self, Failure> {
        let dirs = distinct_dirs(named)?;

        // A running node journals an upload before it stores its chunks, so the chunks are read first.
        let mut chunks = SalvageIndex::default();
        for dir in &dirs {
            report.show_activity(&format!("reading {}", dir.display()));
            let skipped = chunks
                .add_dir(ReadOnlyDisk::new(dir), keys)
                .map_err(|error| unreadable_dir(dir, &error))?;
            if let Some((name, why)) = skipped.first() {
                let files = counted(skipped.len(), "file");
                let what = format!("skipped {files} in {}, such as {name}", dir.display());
                report.add_unread(Failure::new(ErrorCode::Integrity, what).because(why));
            }
        }

        report.show_activity("reading the journals");
        let archives: Vec<_> = dirs.iter().flat_map(|dir| archive::list(dir)).collect();
        let journals = DiskSurvey::read(&[&dirs[..], &archives].concat(), keys, ScanDepth::Full);
        if Replay::longest(&journals.files()).is_none() {
            return Err(no_journal(&journals));
        }
        if let Err(mut failure) = check_readable(&journals, READ_HINTS) {
            failure.why.truncate(1);
            report.add_unread(failure);
        }

        Ok(Self {
            cluster: only_cluster(&journals)?,
            chunks,
            journals,
            dir_count: dirs.len(),
            given_up: archives.iter().filter_map(|it| archive::read_note(it)).flatten().collect(),
        })
    }

    /// Whether a node has found this video only in a given-up history.
    pub(super) fn is_given_up(&self, video: &VideoRecord) -> bool {
        self.given_up.get(&video.id) == Some(&video.asset)
    }

    /// Says why the library may have changed after the end of its newest history, if it may. `library` is
    /// the state at that end.
    pub(super) fn why_outdated(
        &self,
        newest: &Replay<'_, ReadOnlyDisk>,
        library: View<'_>,
    ) -> Result<Option<String>, TableError> {
        if self.has_later_chunks(library)? {
            return Ok(Some("some chunks are newer than the journal".to_owned()));
        }
        if let Some(dir) = self.absent_dirs(library)?.first() {
            let why =
                format!("the directory that was at {dir} is absent, and may have a newer journal");
            return Ok(Some(why));
        }

        let dirs = &self.journals.dirs[..self.dir_count];
        let positions = self.journals.positions();
        let why = if dirs.iter().any(|dir| dir.unreadable.is_some()) {
            "a journal cannot be read"
        } else if positions.iter().any(|(_, seen)| newest.divergence_of(*seen).is_some()) {
            "a directory has changes that the longest journal does not"
        } else if self.journals.newest_file().is_some_and(|file| file.is_ended) {
            "the library has continued without its journal"
        } else if !dirs.iter().any(|dir| dir.intact_end() == Some(newest.last)) {
            "the end of the journal is damaged or missing"
        } else {
            return Ok(None);
        };
        Ok(Some(why.to_owned()))
    }

    /// Whether a chunk belongs to an asset that the library has not allocated yet.
    fn has_later_chunks(&self, library: View<'_>) -> Result<bool, TableError> {
        for asset in self.chunks.bytes_by_asset().into_keys() {
            if library.asset_id_state(asset)? == AssetIdState::Unallocated {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Lists the directories that the members of a library have, and that were not given.
    fn absent_dirs(&self, library: View<'_>) -> Result<Vec<String>, TableError> {
        let mut records = Vec::new();
        for node in library.all_nodes()?.iter().filter(|node| !node.removed) {
            records.extend(library.dirs_of(node.id)?);
        }
        Ok(absent_dirs_of(&self.journals, &records, &[]))
    }
}

/// Checks that each path is a chunk directory, and leaves out those that are named twice.
fn distinct_dirs(named: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let mut seen = BTreeSet::new();
    let mut dirs = Vec::new();
    for dir in named {
        let real = dir.canonicalize().map_err(|error| unreadable_dir(dir, &error))?;
        if !has_library_files(dir).map_err(|error| unreadable_dir(dir, &error))? {
            let inner = dir.join("chunks");
            let hint = if has_library_files(&inner).unwrap_or(false) {
                format!("specify {} instead", shell_quote_path(&inner))
            } else {
                "mount the disk, and specify the directory that contains the .vsb files".to_owned()
            };
            let what = format!("{} is not a chunk directory", dir.display());
            return Err(Failure::new(ErrorCode::NotFound, what).hint(hint));
        }
        if seen.insert(real) {
            dirs.push(dir.clone());
        }
    }
    Ok(dirs)
}

fn has_library_files(dir: &Path) -> io::Result<bool> {
    let disk = ReadOnlyDisk::new(dir);
    Ok(!superblock_numbers(&disk)?.is_empty() || !list_generations(&disk)?.is_empty())
}

fn unreadable_dir(dir: &Path, error: &io::Error) -> Failure {
    let code = match error.kind() {
        ErrorKind::NotFound | ErrorKind::NotADirectory => ErrorCode::NotFound,
        ErrorKind::PermissionDenied => ErrorCode::Denied,
        _ => ErrorCode::LocalFile,
    };
    Failure::new(code, format!("cannot read {}", dir.display())).because(error)
}

/// Says what a journal needs to be read, or else that there is none.
fn no_journal(journals: &DiskSurvey) -> Failure {
    check_readable(journals, READ_HINTS).err().unwrap_or_else(|| {
        no_complete_journal(journals)
            .because("without one, nothing says which chunks belong to which video")
            .hint("add the other chunk directories of a voter; two of them have its journal")
    })
}

fn only_cluster(journals: &DiskSurvey) -> Result<ClusterId, Failure> {
    let clusters: BTreeSet<_> =
        journals.dirs.iter().filter_map(SurveyedDir::owner).map(|owner| owner.cluster).collect();
    if let [cluster] = Vec::from_iter(clusters)[..] {
        return Ok(cluster);
    }

    let mut failure =
        Failure::new(ErrorCode::Invalid, "these directories belong to different libraries");
    for dir in &journals.dirs {
        if let Some(owner) = dir.owner() {
            failure = failure.because(format!(
                "{} belongs to cluster {}",
                dir.path.display(),
                owner.cluster.short()
            ));
        }
    }
    Err(failure.hint("extract each library into a folder of its own"))
}
