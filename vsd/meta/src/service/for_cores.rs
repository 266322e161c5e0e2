//! The state and the errors of this node, as the pure code of the cores takes them.

use std::collections::BTreeSet;

use vs_core::{error::Failure, id::AssetId};
use vsd_core_cluster::cluster::{MetaState, Unavailable};
use vsd_core_state::meta::{TableError, View};

use crate::raft::{generation::StateRead, types::MetaError};

impl MetaState for StateRead {
    fn view(&self) -> View<'_> {
        Self::view(self)
    }

    fn applied_index(&self) -> Result<u64, TableError> {
        Self::applied(self)
    }

    fn changed_assets(&self, after: u64) -> Result<Option<BTreeSet<AssetId>>, TableError> {
        self.assets_changed_after(after)
    }
}

impl From<MetaError> for Unavailable {
    fn from(error: MetaError) -> Self {
        Self(Failure::from(error))
    }
}
