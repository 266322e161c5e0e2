//! A history from the journal, as a state that can be read and compared.

use std::{fs::Permissions, io, os::unix::fs::PermissionsExt, path::Path};

use tempfile::TempDir;
use vs_core::error::{ErrorCode, Failure};
use vsd_core_cluster::journal::{position::LogPosition, replay::Replay};
use vsd_core_state::meta::KvStore;
use vsd_meta::raft::staged::StagedMetadata;
use vsd_store::storage::disk::ReadOnlyDisk;

/// A state in a temporary folder, which is deleted with it.
#[derive(Debug)]
pub struct ReplayedHistory {
    pub last: LogPosition,
    state: StagedMetadata,
    /// This field is last, so that the state is closed before its folder is deleted.
    _folder: TempDir,
}

impl ReplayedHistory {
    /// Builds the state in a new folder in `scratch`.
    pub fn of(replay: &Replay<'_, ReadOnlyDisk>, scratch: &Path) -> Result<Self, Failure> {
        Self::build(replay.last, scratch, |mut state| replay.run(&mut state).map(|()| state))
    }

    /// Builds a state that also has the videos which the replay has purged.
    pub fn without_purges(
        replay: &Replay<'_, ReadOnlyDisk>,
        scratch: &Path,
    ) -> Result<Self, Failure> {
        Self::build(replay.last, scratch, |state| {
            let mut state = state.without_purges();
            replay.run(&mut state).map(|()| state)
        })
    }

    /// Lets `fill` write the state at `last` into an empty one.
    pub fn build(
        last: LogPosition,
        scratch: &Path,
        fill: impl FnOnce(StagedMetadata) -> io::Result<StagedMetadata>,
    ) -> Result<Self, Failure> {
        let failed = |error: io::Error| {
            let what = format!("cannot replay the metadata journal in {}", scratch.display());

            // RocksDB reports a full disk only as text.
            if error.to_string().contains("No space left") {
                return Failure::new(ErrorCode::NoSpace, what)
                    .because(error)
                    .hint("free some space there");
            }
            Failure::new(ErrorCode::LocalFile, what)
                .because(error)
                .hint("check the disks, and that this vsd is not older than the one that wrote the journal")
        };

        let mut folder = tempfile::Builder::new();
        folder.prefix("vsd-history-").permissions(Permissions::from_mode(0o700));
        let folder = folder.tempdir_in(scratch).map_err(failed)?;
        let state = fill(StagedMetadata::create(folder.path())?).map_err(failed)?;
        Ok(Self { last, state, _folder: folder })
    }

    pub fn tables(&self) -> impl KvStore + '_ {
        self.state.tables()
    }
}
