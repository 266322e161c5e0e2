//! Command version 24: an edit that removes facts.

use vs_library::field::Field;

use crate::{
    meta::{CommandEntry, LibraryCommand},
    testing::video_id,
};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let edit = LibraryCommand::VideoEdit {
        video: video_id(1),
        expected_revision: None,
        title: None,
        description: None,
        tags_set: [].into(),
        tags_unset: [].into(),
        facts: Box::default(),
        basis: None,
        cleared: Field::ALL.into_iter().filter(|field| *field <= Field::Set).collect(),
    };
    vec![CommandEntry { wall_ms: 1, client: None, command: edit.into() }]
}

#[test]
fn clearing_waits_for_version_24() {
    assert_eq!(entries()[0].command.version(), 24);
}
