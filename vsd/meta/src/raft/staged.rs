//! Builds the metadata folder for `vsd recover --from-disks`, beside the one that it replaces.
//! Other histories are built the same way, in order to be read.
//!
//! The state comes from the journal, or from what is left in the old folder. That one is only read.

use std::{
    collections::BTreeMap,
    fs::DirBuilder,
    io,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use openraft::EntryPayload;
use rocksdb::WriteBatch;
use vs_core::{codec, id::NodeId};
use vsd_base::opaque_debug;
use vsd_core_cluster::journal::{
    format::{JournalEntry, Row},
    position::{Divergence, LogPosition},
    replay::ReplayTarget,
    writer::for_each_row_page,
};
use vsd_core_state::meta::{Command, KvStore, TableError, View, table::DirRecord};

use super::{
    database::{OpenError, check_log_matches_state},
    generation::{BATCH_ENTRIES, Generation, OfflineState, open_generation},
    history::History,
    log::OfflineLog,
    offline::{FirstMember, LoadedSnapshot, OwnDisks, complete_folder, counts},
    types::LogEntry,
};

/// What can still be read in the metadata folder of a stopped node.
#[derive(Debug)]
pub struct SalvagedMetadata {
    state: OfflineState,
    /// `None` if it is damaged. The state may then be behind what was acknowledged.
    log: Option<OfflineLog>,
    pub last: LogPosition,
}

impl SalvagedMetadata {
    /// Returns `None` if the folder has no intact state.
    pub fn open(dir: &Path) -> Option<Self> {
        let state = OfflineState::open_verified(&dir.join("state")).ok()??;
        View::new(&state.tables()).cluster().ok()??;
        let log = OfflineLog::read(&dir.join("raft")).ok().filter(|log| {
            let ends = (state.applied, state.installed);
            check_log_matches_state(dir, (log.purged, log.last), ends).is_ok()
        });

        let last = History::read(&state.tables(), log.as_ref().map(OfflineLog::reader)).ok()?.last;
        Some(Self { state, log, last })
    }

    pub fn has_log(&self) -> bool {
        self.log.is_some()
    }

    pub fn is_sole_voter(&self, node: NodeId) -> bool {
        self.history().is_some_and(|history| history.is_sole_voter(node))
    }

    /// Tells whether a position that was seen elsewhere has entries that are missing here.
    pub fn divergence_of(&self, seen: LogPosition) -> Option<Divergence> {
        seen.divergence_from(self.last, |index| self.history()?.time_at(index))
    }

    fn history(&self) -> Option<History<'_>> {
        History::read(&self.state.tables(), self.log.as_ref().map(OfflineLog::reader)).ok()
    }

    /// Builds the state at [`Self::last`] in an empty target.
    pub fn copy_into(&self, target: &mut StagedMetadata) -> io::Result<()> {
        for_each_row_page(&self.state.tables(), |rows| target.put_rows(rows))?;
        for entry in self.log.iter().flat_map(|log| log.after(self.state.applied)) {
            target.apply_decoded(&[entry.map_err(io::Error::other)?])?;
        }
        Ok(())
    }
}

/// What a staged state knows.
#[derive(Clone, Debug)]
pub struct StagedSummary {
    pub last: LogPosition,
    /// The command version of the cluster.
    pub version: u32,
    /// The number of videos, including those in the trash.
    pub videos: u64,
    pub is_sole_voter: bool,
    /// The addresses of all nodes that were not removed.
    pub addrs: BTreeMap<NodeId, String>,
    /// The chunk directories of the node.
    pub dirs: Vec<DirRecord>,
    /// The names of the tiers, and the places of the backups. A recovered library has to claim them.
    pub tiers: Vec<String>,
    pub backups: Vec<String>,
}

/// A metadata folder that is being built.
pub struct StagedMetadata {
    dir: PathBuf,
    generation: Generation,
    skips_purges: bool,
}

opaque_debug!(StagedMetadata);

impl StagedMetadata {
    /// Creates an empty state in a new folder.
    pub fn create(dir: &Path) -> Result<Self, OpenError> {
        let root = dir.join("state");
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(&root)
            .map_err(OpenError::io(&root))?;
        Ok(Self {
            dir: dir.to_owned(),
            generation: open_generation(&root, 1)?,
            skips_purges: false,
        })
    }

    /// Makes a replay keep every video that it has seen. Such a state is only good for reading them.
    #[must_use]
    pub fn without_purges(self) -> Self {
        Self { skips_purges: true, ..self }
    }

    pub fn tables(&self) -> impl KvStore + '_ {
        self.generation.tables()
    }

    /// Describes the state as `node` sees it.
    pub fn summarize(&self, node: NodeId) -> Result<StagedSummary, TableError> {
        let tables = self.generation.tables();
        let view = View::new(&tables);
        let history = History::read(&tables, None)?;
        let members = view.all_nodes()?.into_iter().filter(|member| !member.removed);

        Ok(StagedSummary {
            last: history.last,
            version: view.upgrade()?.version,
            videos: counts(&view)?.videos,
            is_sole_voter: history.is_sole_voter(node),
            addrs: members.map(|member| (member.id, member.spec.addr)).collect(),
            dirs: view.dirs_of(node)?,
            tiers: view.tiers()?.into_iter().map(|tier| tier.name).collect(),
            backups: view.notes()?.backups.into_iter().map(|backup| backup.place).collect(),
        })
    }

    /// Begins a new incarnation with the owner of the disks, and makes the folder durable.
    pub fn complete(self, disks: &OwnDisks, wall_ms: u64) -> Result<LoadedSnapshot, OpenError> {
        complete_folder(&self.dir, self.generation, &FirstMember::OwnerOf(disks), wall_ms)
    }

    fn apply_decoded(&self, entries: &[LogEntry]) -> io::Result<()> {
        self.generation.apply(entries).map(drop).map_err(io::Error::other)
    }
}

impl ReplayTarget for StagedMetadata {
    fn put_rows(&mut self, rows: Vec<Row>) -> io::Result<()> {
        let mut batch = WriteBatch::default();
        for (key, value) in rows {
            batch.put(key, value);
        }

        // The state counts only once `complete` has flushed it.
        self.generation.db.write_without_wal(batch).map_err(io::Error::other)
    }

    fn apply(&mut self, entries: &[JournalEntry]) -> io::Result<()> {
        for batch in entries.chunks(BATCH_ENTRIES) {
            let decoded: Result<Vec<LogEntry>, _> =
                batch.iter().map(|entry| codec::decode(&entry.bytes)).collect();
            let mut decoded = decoded.map_err(io::Error::other)?;

            for entry in &mut decoded {
                if self.skips_purges
                    && let EntryPayload::Normal(normal) = &mut entry.payload
                {
                    remove_purges(&mut normal.command);
                }
            }
            self.apply_decoded(&decoded)?;
        }
        Ok(())
    }
}

/// Replaces the commands that delete videos. Housekeeping empties the trash.
fn remove_purges(command: &mut Command) {
    match command {
        Command::Batch { entries } => {
            entries.iter_mut().for_each(|entry| remove_purges(&mut entry.command));
        }
        Command::VideoPurge { .. } | Command::Housekeep { .. } => *command = Command::Mark,
        _ => {}
    }
}
