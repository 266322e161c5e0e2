//! Command version 25: absent facts, and uploads that name their exported video.

use vs_library::{field::Field, naming::VideoFacts};

use crate::{
    meta::{Command, CommandEntry, LibraryCommand, UploadBegin, table::uploads::ListingRules},
    testing::{begin, video_id},
};

/// The entries of `golden/commands-v25.bin`.
pub(super) fn entries() -> Vec<CommandEntry> {
    let facts = VideoFacts { absent: Field::OPTIONAL.into(), ..VideoFacts::default() };
    let listing = ListingRules { same_as: Some(video_id(1)), ..ListingRules::default() };

    let commands = [
        Command::UploadBegin(Box::new(UploadBegin { facts: facts.clone(), ..begin(1) })),
        Command::UploadBegin(Box::new(UploadBegin { listing: listing.clone(), ..begin(2) })),
        LibraryCommand::ListingRulesSet { upload: begin(2).upload, rules: listing }.into(),
        LibraryCommand::VideoEdit {
            video: video_id(1),
            expected_revision: None,
            title: None,
            description: None,
            tags_set: Default::default(),
            tags_unset: Default::default(),
            facts: Box::new(facts),
            basis: None,
            cleared: Default::default(),
        }
        .into(),
    ];
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

#[test]
fn the_new_commands_wait_for_version_25() {
    assert!(entries().iter().all(|entry| entry.command.version() == 25));
}
