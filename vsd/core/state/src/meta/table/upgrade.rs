//! The command version of the cluster (`internals/formats.md#command-versions`).

use serde::{Deserialize, Serialize};
use vs_core::{
    id::VideoId,
    version::{COMMAND_VERSION, PREVIOUS_VERSION},
};

use super::clock::ClusterTime;
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// The version of a state that no command has raised, and of builds that announce none.
pub(crate) const FIRST_VERSION: u32 = 3;

/// The command version of the cluster, which decides which rules apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpgradeRecord {
    /// All nodes apply this version, and older builds cannot join.
    pub version: u32,
    /// The last video that was added to the indexes by age and file name, while that is in
    /// progress.
    pub indexed_until: Option<VideoId>,
    /// Since when views are counted for each day. `None` before version 18.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub daily_views_since: Option<ClusterTime>,
}

impl Default for UpgradeRecord {
    fn default() -> Self {
        Self { version: FIRST_VERSION, indexed_until: None, daily_views_since: None }
    }
}

impl UpgradeRecord {
    /// Whether the library is too old for this build's services, which wait until it has been migrated.
    #[must_use]
    pub fn needs_migration(&self) -> bool {
        self.version < PREVIOUS_VERSION || self.indexed_until.is_some()
    }

    /// Whether the cluster has reached this build's command version.
    #[must_use]
    pub fn is_current(&self) -> bool {
        self.version >= COMMAND_VERSION
    }
}

#[derive(Debug)]
pub struct Upgrade;

impl TableDef for Upgrade {
    const TAG: u8 = 0x05;
    type Id = ();
    type Value = UpgradeRecord;
}

impl View<'_> {
    /// The command version of the cluster.
    pub fn upgrade(&self) -> Read<UpgradeRecord> {
        Ok(load::<Upgrade>(self.tables, &())?.unwrap_or_default())
    }
}
