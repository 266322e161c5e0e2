//! What the check of copied tracks leaves in the tables.

use vs_core::id::{AssetId, Ballot};

use crate::{
    meta::{
        Command, CommandEntry, LibraryCommand,
        table::{Mismatch, Response, TrackMismatch},
    },
    testing::{TestMeta, begin, code, content_hash, upload_id},
};

/// What `golden/commands-v26-checks.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let found = [
        Mismatch::ConfigChanges,
        Mismatch::HiddenPackets,
        Mismatch::RepeatedTimes,
        Mismatch::MissingOffsets,
        Mismatch::AudioDrift,
        Mismatch::Unchecked,
    ];
    let found = found.map(|mismatch| TrackMismatch { track: content_hash(1), mismatch });
    let commands = [require_original(), checked(AssetId(1), &found)];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

fn require_original() -> Command {
    LibraryCommand::OriginalRequired { upload: upload_id(1), ballot: Ballot(1) }.into()
}

fn checked(asset: AssetId, mismatches: &[TrackMismatch]) -> Command {
    LibraryCommand::TracksChecked { asset, mismatches: mismatches.to_vec() }.into()
}

#[test]
fn an_upload_that_was_to_drop_its_original_stores_it_once_that_is_required() {
    let mut meta = TestMeta::new();
    let mut upload = begin(1);
    upload.options.keep_original = false;
    let asset = meta.open(upload);
    assert!(code(&meta.store_original(1, asset, Ballot(1), 1)).is_some());

    assert_eq!(meta.run(require_original()), Response::Done);

    assert_eq!(code(&meta.store_original(1, asset, Ballot(1), 1)), None);
    assert!(meta.asset(asset).original().is_some());
    assert!(!meta.asset(asset).options.keep_original, "the same upload has to find it");
}

#[test]
fn an_asset_is_checked_once() {
    let mut meta = TestMeta::new();
    let asset = meta.upload(1, 1);
    assert!(meta.asset(asset).needs_check());

    assert_eq!(meta.run(checked(asset, &[])), Response::Done);

    assert!(!meta.asset(asset).needs_check());
    assert!(!meta.asset(asset).has_mismatch());
}

#[test]
fn a_mismatch_counts_only_while_the_asset_has_that_track() {
    let mut meta = TestMeta::new();
    let asset = meta.upload(1, 1);
    let stored = meta.asset(asset).track("v0").expect("it was committed").sha256;

    for (track, counts) in [(stored, true), (content_hash(77), false)] {
        meta.run(checked(asset, &[TrackMismatch { track, mismatch: Mismatch::RepeatedTimes }]));
        assert_eq!(meta.asset(asset).has_mismatch(), counts);
    }
}
