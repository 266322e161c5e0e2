//! Command version 23: the setting `renditions.ladder`.

use crate::meta::{Command, CommandEntry, table::SettingName};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let command = Command::SettingSet { name: SettingName::RenditionsLadder, value: 1 };
    vec![CommandEntry { wall_ms: 1, client: None, command }]
}

#[test]
fn no_node_of_an_earlier_release_gets_it() {
    for entry in entries() {
        assert_eq!(entry.command.version(), 23, "{entry:?}");
    }
}
