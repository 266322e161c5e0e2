//! Command version 24: an edit that removes facts, and the restored offset of a recording.

use vs_library::field::Field;

use crate::{
    meta::{
        CommandEntry, LibraryCommand,
        command::restore::{RestoreCommand, RestoredMedia, RestoredVideo},
    },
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
    let media = RestoredMedia {
        chapters: Vec::new(),
        recorded_ms: Some(2),
        audio: Vec::new(),
        recorded_offset_minutes: Some(540),
    };
    let restore = RestoreCommand::Video(RestoredVideo {
        video: video_id(1),
        created_ms: 3,
        file_modified_ms: None,
        views: 0,
        viewed_ms: None,
        owner: None,
        viewers: None,
        media: Some(Box::new(media)),
        days: Vec::new(),
    });
    [edit.into(), restore.into()]
        .map(|command| CommandEntry { wall_ms: 1, client: None, command })
        .into()
}
