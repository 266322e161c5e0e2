//! Command version 23: the setting `renditions.ladder`.

use crate::meta::{Command, CommandEntry, table::SettingName};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let command = Command::SettingSet { name: SettingName::RenditionsLadder, value: 1 };
    vec![CommandEntry { wall_ms: 1, client: None, command }]
}
