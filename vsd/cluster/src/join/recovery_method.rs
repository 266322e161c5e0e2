//! Tells a node whose metadata is lost or damaged which command brings it back.

use vsd_base::config::Config;
use vsd_core_cluster::journal::reader::ScanDepth;
use vsd_meta::raft::staged::SalvagedMetadata;
use vsd_store::storage::key_file::load_keys;

use super::{data_dir, marker::MarkerFile};
use crate::journal::survey::DiskSurvey;

/// Where a node can get its metadata from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecoveryMethod {
    /// The node was the only voter, so no other node can take it back.
    FromDisks,
    /// Others vote, and may have counted its votes. It must not rebuild its own log.
    Rejoin,
    /// Nothing on this machine says whether others vote.
    Unknown,
}

impl RecoveryMethod {
    /// Looks at what is left of a stopped node, the most recent evidence first.
    pub fn of(config: &Config) -> Self {
        let keys = load_keys(&config.storage).unwrap_or_default();
        let survey = DiskSurvey::read(&config.chunk_dirs(), &keys, ScanDepth::SkipRows);
        let journal = survey.newest_file().zip(survey.context());

        let root = &config.node.data_dir;
        let state = SalvagedMetadata::open(&root.join("meta"))
            .filter(|state| journal.is_none_or(|(file, _)| file.last <= Some(state.last)));
        let by_state = state
            .zip(data_dir::load_identity(root).ok())
            .map(|(state, identity)| state.is_sole_voter(identity.node));
        let by_journal = journal.map(|(_, context)| context.is_sole_voter);
        let by_marker = MarkerFile::of(config).and_then(|marker| marker.was_alone());

        match by_state.or(by_journal).or(by_marker) {
            Some(true) => Self::FromDisks,
            Some(false) => Self::Rejoin,
            None => Self::Unknown,
        }
    }

    /// Returns the advice, as the end of a sentence.
    pub fn hint(self) -> &'static str {
        match self {
            Self::FromDisks => "recover the library with `vsd recover --from-disks`",
            Self::Rejoin => {
                "fetch the metadata from the other nodes with `vsd rejoin`, which keeps the chunks"
            }
            Self::Unknown => {
                "rejoin a cluster with `vsd rejoin HOST:PORT`, which keeps the chunks, or on the only \
                 node run `vsd recover --from-disks`"
            }
        }
    }
}
