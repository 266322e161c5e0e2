//! What the chunk directories of a stopped node say about its metadata. Nothing here writes.

use std::path::{Path, PathBuf};

use uuid::Uuid;
use vsd_core_cluster::journal::{
    format::{JournalOwner, NodeContext},
    position::LogPosition,
    reader::{JournalFile, ScanDepth, ScanError, list_generations},
    replay::LocatedFile,
};
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_core_state::meta::table::{DirRecord, DirState};
use vsd_meta::raft::{offline::OwnDisks, rollback::DiskEvidence};
use vsd_store::storage::{disk::ReadOnlyDisk, identity::DirIdentity};

use super::{key_files::KeyFiles, stamp};

/// One chunk directory.
#[derive(Debug)]
pub struct SurveyedDir {
    pub path: PathBuf,
    disk: ReadOnlyDisk,
    /// `None` if its `dir.toml` is missing or damaged.
    identity: Option<DirIdentity>,
    stamp: Option<LogPosition>,
    /// The directory's journal files, newest first.
    files: Vec<JournalFile>,
    /// Why a file that is newer than all of [`Self::files`] cannot be read.
    pub unreadable: Option<ScanError>,
}

impl SurveyedDir {
    fn read(path: &Path, keys: &KeyRing, depth: ScanDepth) -> Self {
        let disk = ReadOnlyDisk::new(path);
        let mut files = Vec::new();
        let (generations, mut unreadable) = match list_generations(&disk) {
            Ok(generations) => (generations, None),
            Err(error) => (Vec::new(), path.is_dir().then_some(ScanError::Io(error))),
        };
        for generation in generations.into_iter().rev() {
            match JournalFile::scan(&disk, generation, keys, depth) {
                Ok(file) if file.last.is_some() => files.push(file),
                // A crash has interrupted its base, so it has replaced nothing.
                Ok(_) | Err(ScanError::Unfinished) => {}
                Err(error) if files.is_empty() => unreadable = unreadable.or(Some(error)),
                Err(_) => {}
            }

            // Older generations matter only to a recovery.
            if depth == ScanDepth::SkipRows && files.iter().any(|file| file.context.is_some()) {
                break;
            }
        }

        Self {
            path: std::path::absolute(path).unwrap_or_else(|_| path.to_owned()),
            disk,
            identity: DirIdentity::read(path).ok().flatten(),
            stamp: stamp::read(path),
            files,
            unreadable,
        }
    }

    /// Returns the node that the directory belongs to, or `None` if it is no chunk directory.
    pub fn owner(&self) -> Option<JournalOwner> {
        match &self.identity {
            Some(DirIdentity { cluster, node, .. }) => {
                Some(JournalOwner { cluster: *cluster, node: *node })
            }
            None => self.files.first().map(|file| file.header.owner),
        }
    }

    /// Whether this is the directory of a record. The path decides if `dir.toml` is damaged.
    pub fn is(&self, record: &DirRecord) -> bool {
        let is_at_path = self.owner().is_some() && self.path == Path::new(&record.path);
        self.identity.as_ref().map_or(is_at_path, |identity| identity.key == record.key)
    }

    /// Returns the position at which its journal ends, unless damage may hide later entries.
    pub fn intact_end(&self) -> Option<LogPosition> {
        self.files.first().filter(|file| !file.is_tail_damaged && self.unreadable.is_none())?.last
    }

    pub fn is_journal_damaged(&self) -> bool {
        self.unreadable.is_some() || self.files.first().is_some_and(|file| file.is_damaged)
    }

    pub(super) fn key(&self) -> Option<Uuid> {
        self.identity.as_ref().map(|identity| identity.key)
    }

    pub(super) fn last_seen(&self) -> Option<LogPosition> {
        self.files.iter().filter_map(|file| file.last).max().max(self.stamp)
    }

    fn record(&self) -> Option<DirRecord> {
        let identity = self.identity.as_ref()?;
        Some(DirRecord {
            id: identity.dir?,
            node: identity.node,
            key: identity.key,
            path: self.path.to_string_lossy().into_owned(),
            state: DirState::Ok,
            fault: None,
        })
    }
}

/// Several chunk directories.
#[derive(Debug)]
pub struct DiskSurvey {
    pub dirs: Vec<SurveyedDir>,
}

impl DiskSurvey {
    pub fn read(paths: &[PathBuf], keys: &KeyRing, depth: ScanDepth) -> Self {
        Self { dirs: paths.iter().map(|path| SurveyedDir::read(path, keys, depth)).collect() }
    }

    /// Leaves out the directories of other nodes, which prove nothing about this one.
    #[must_use]
    pub fn owned_by(mut self, owner: JournalOwner) -> Self {
        self.dirs.retain(|dir| dir.owner() == Some(owner));
        self
    }

    /// Returns the node that the directories belong to, if there is exactly one.
    pub fn own_disks(&self) -> Option<OwnDisks> {
        let mut owners = self.dirs.iter().filter_map(SurveyedDir::owner);
        let owner = owners.next().filter(|first| owners.all(|other| other == *first))?;

        Some(OwnDisks {
            owner,
            incarnation: self.newest_position().map_or(0, |position| position.incarnation),
            dirs: self.dirs.iter().filter_map(SurveyedDir::record).collect(),
        })
    }

    /// Returns how far the log was, according to each directory that knows.
    pub fn positions(&self) -> Vec<(PathBuf, LogPosition)> {
        self.dirs.iter().filter_map(|dir| Some((dir.path.clone(), dir.last_seen()?))).collect()
    }

    pub(super) fn newest_position(&self) -> Option<LogPosition> {
        self.dirs.iter().filter_map(SurveyedDir::last_seen).max()
    }

    pub fn evidence(&self) -> DiskEvidence {
        let is_open = self.newest_file().is_some_and(|file| !file.is_ended);
        let was_sole_voter = is_open && self.context().is_some_and(|it| it.is_sole_voter);
        DiskEvidence { positions: self.positions(), was_sole_voter }
    }

    pub fn files(&self) -> Vec<LocatedFile<'_, ReadOnlyDisk>> {
        self.dirs.iter().flat_map(|dir| dir.files.iter().map(|file| (&dir.disk, file))).collect()
    }

    /// Returns the journal file that has got furthest.
    pub fn newest_file(&self) -> Option<&JournalFile> {
        let files = self.dirs.iter().flat_map(|dir| &dir.files);
        files.max_by_key(|file| (file.last, file.is_ended))
    }

    /// Returns the newest context that is intact.
    pub fn context(&self) -> Option<&NodeContext> {
        let files =
            self.dirs.iter().flat_map(|dir| &dir.files).filter(|file| file.context.is_some());
        files.max_by_key(|file| (file.last, !file.is_damaged))?.context.as_ref()
    }

    /// Returns the saved key files, unless the journal was ended and they may be outdated.
    pub fn current_key_files(&self) -> KeyFiles {
        let is_current = self.newest_file().is_some_and(|file| !file.is_ended);
        let context = if is_current { self.context() } else { None };
        context.map(|context| context.key_files.clone()).unwrap_or_default()
    }
}
