//! The command version of the cluster (`formats.md#command-versions`).

use serde::{Deserialize, Serialize};
use vs_core::id::VideoId;

use crate::meta::table_def::TableDef;

/// The newest commands and rules that this build applies.
pub const COMMAND_VERSION: u32 = 4;
/// The version of builds that announce none.
pub const BASE_COMMAND_VERSION: u32 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpgradeRecord {
    /// All nodes apply this version, and older builds cannot join.
    pub version: u32,
    /// While existing videos are added to the indexes by age and file name: the last one that was.
    pub indexed_until: Option<VideoId>,
}

impl Default for UpgradeRecord {
    fn default() -> Self {
        Self { version: BASE_COMMAND_VERSION, indexed_until: None }
    }
}

impl UpgradeRecord {
    /// Whether changes of videos update the indexes by age and file name.
    #[must_use]
    pub fn updates_age_index(&self) -> bool {
        self.version >= 4
    }

    /// Whether those indexes have all videos.
    #[must_use]
    pub fn has_age_index(&self) -> bool {
        self.updates_age_index() && self.indexed_until.is_none()
    }
}

pub(crate) struct Upgrade;

impl TableDef for Upgrade {
    const TAG: u8 = 0x05;
    type Id = ();
    type Value = UpgradeRecord;
}
