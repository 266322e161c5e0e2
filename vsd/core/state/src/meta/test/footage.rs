//! What the tables keep of cameras and of the words on the screen.

use vs_core::{
    id::{AssetId, Ballot},
    manifest::ORIGINAL_TRACK,
    media::screen_text::SCREEN_TEXT,
};

use crate::{
    meta::{
        Command, CommandEntry, LibraryCommand,
        table::{
            CameraTags, Mismatch, Response, SettingName, SourceInfo, SourceStream, TrackMismatch,
        },
    },
    testing::{
        ORIGINAL_BYTES, TestMeta, begin, code, content_hash, original_stored, part, put,
        tracks::request, upload_id,
    },
};

/// What `golden/commands-v26-footage.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let mismatches = [Mismatch::MissingParameterSets, Mismatch::NotDefault]
        .map(|mismatch| TrackMismatch { track: content_hash(1), mismatch });
    let commands = [
        camera_found(AssetId(1)),
        LibraryCommand::TracksChecked { asset: AssetId(1), mismatches: mismatches.into() }.into(),
        request(AssetId(1), &[SCREEN_TEXT], true),
        turn_on(SettingName::ScreenTextAuto),
        turn_on(SettingName::DuplicatesAuto),
        stored_with_details(),
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

fn camera() -> CameraTags {
    CameraTags { name: Some("Sony ILCE-7M4".to_owned()), timecode: Some("01:00:00:00".to_owned()) }
}

fn camera_found(asset: AssetId) -> Command {
    LibraryCommand::CameraFound { asset, camera: camera() }.into()
}

fn turn_on(name: SettingName) -> Command {
    Command::SettingSet { name, value: 1 }
}

fn detailed_source() -> SourceInfo {
    let stream = SourceStream { corrected: Some(Mismatch::AudioDrift), ..SourceStream::default() };
    SourceInfo { camera: Some(camera()), streams: vec![stream], ..SourceInfo::default() }
}

fn stored_with_details() -> Command {
    let mut command = original_stored(1, Ballot(1), 1);
    if let Command::OriginalStored { source, .. } = &mut command {
        *source = detailed_source();
    }
    command
}

#[test]
fn a_stored_video_is_asked_for_its_camera_once() {
    let mut meta = TestMeta::new();
    let asset = meta.upload(1, 1);
    assert!(meta.asset(asset).needs_camera());

    assert_eq!(meta.run(camera_found(asset)), Response::Done);

    assert!(!meta.asset(asset).needs_camera());
    assert_eq!(meta.asset(asset).footage().camera, Some("Sony ILCE-7M4"));
}

#[test]
fn an_upload_during_an_upgrade_stores_nothing_that_an_old_node_would_drop() {
    let stored_by = |mut meta: TestMeta| {
        let asset = meta.open(begin(1));
        let sha256 = content_hash(1);
        let (upload, ballot) = (upload_id(1), Ballot(1));
        meta.run(Command::UploadReceived { upload, ballot, sha256, bytes: ORIGINAL_BYTES });
        for no in 0..2 {
            meta.run(put(asset, ballot, &part(ORIGINAL_TRACK, no, 1)));
        }

        assert_eq!(code(&meta.run(stored_with_details())), None);
        meta.asset(asset).source
    };

    let plain = SourceInfo { streams: vec![SourceStream::default()], ..SourceInfo::default() };
    assert_eq!(stored_by(TestMeta::at_version(25)), Some(plain));
    assert_eq!(stored_by(TestMeta::new()), Some(detailed_source()));
}

#[test]
fn only_videos_that_come_while_the_setting_is_on_want_their_screen_read() {
    let mut meta = TestMeta::new();
    let before = meta.upload(1, 1);
    meta.run(turn_on(SettingName::ScreenTextAuto));
    let after = meta.upload(2, 2);

    assert!(!meta.asset(before).wants_screen_text);
    assert!(meta.asset(after).wants_screen_text);
}
