//! Command version 24: dates of recording, albums, and what phones send.

use vs_core::{
    hash::Hash,
    id::{AccountId, NodeId, PlaylistId, Version},
};
use vs_library::{
    dates::{
        clues::DateClues,
        date::{Clock, DateSource, RecordedDate},
    },
    folder::FolderPath,
};

use crate::{
    meta::{
        AccessCommand, Command, CommandEntry, LibraryCommand,
        command::{
            library::{DateChange, FinalName, NewDate, SentChange},
            playlist::PlaylistCommand,
        },
        table::{
            Grant, LeaderTerm, PlaylistKind, PlaylistRecord, TokenRecord, ViewerId,
            playlists::Album,
            receipts::{Receipt, Received},
            sent::{Sender, SentFile, SentName},
        },
    },
    testing::{
        tracks::{ASSET, accept, with_video},
        video_id,
    },
};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let video = video_id(1);
    let owner = ViewerId::FIRST;
    let account = AccountId::from_random([2; 16]);
    let playlist = PlaylistId::from_random([3; 16]);
    let path = FolderPath::of_tag("a");
    let sha256 = Hash([4; 32]);

    let [utc, local, abroad] = [Clock::Utc, Clock::Local, Clock::Offset(540)]
        .map(|clock| RecordedDate::time(-5, clock, DateSource::Frames));
    let clues = DateClues { in_path: Some(local), in_file: Some(utc) };
    let changes = [NewDate::Set(abroad), NewDate::Clues(clues)].map(|new| DateChange {
        video,
        expected_revision: 1,
        new,
    });
    let received = [
        Received::File { sha256, video },
        Received::Album { folder: path.clone(), playlist },
        Received::AlbumVideo { playlist, video },
    ];
    let album = Album {
        folder: Some(path.clone()),
        contributors: [account.into()].into(),
        added_by: [(video, account)].into(),
    };
    let mut commands = vec![
        LibraryCommand::DatesSet { changes: changes.into() }.into(),
        LibraryCommand::ReceiptsAdd {
            receipts: received.map(|item| Receipt { owner, item }).into(),
        }
        .into(),
        Command::playlist(
            playlist,
            PlaylistCommand::ContributorsSet { contributors: album.contributors.clone() },
        ),
        Command::playlist(
            playlist,
            PlaylistCommand::Create(PlaylistRecord {
                album,
                ..PlaylistRecord::personal(owner, PlaylistKind::Named)
            }),
        ),
        Command::playlist(
            playlist,
            PlaylistCommand::Contribute { account, videos: vec![video], before: None },
        ),
        AccessCommand::TokenAdd(TokenRecord::new(
            sha256,
            Grant::Phone { folder: path.clone(), refuses_audio: false },
            Some(account),
            "p",
        ))
        .into(),
    ];

    let file = Some(SentFile {
        sha256,
        bytes: 6,
        modified_ms: 7,
        sent_ms: 8,
        video,
        has_made_video: true,
    });
    let name = FinalName {
        file_name: "b.mp4".to_owned(),
        title: "b".to_owned(),
        folder: path.clone(),
        clues,
    };
    for change in [
        SentChange::Put { path: path.clone(), file },
        SentChange::Move { from: path.clone(), to: path.join("b"), video: Some(name) },
        SentChange::Forget { path: path.clone() },
        SentChange::Restore { names: vec![SentName { path, file: None }] },
    ] {
        commands.push(
            LibraryCommand::Sent {
                sender: Sender { owner, phone: "p".to_owned() },
                change: Box::new(change),
            }
            .into(),
        );
    }
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

#[test]
fn only_a_file_that_was_purged_as_damaged_is_wanted_again() {
    for damaged in [false, true] {
        let mut meta = with_video();
        let video = video_id(1);
        let sha256 = meta.asset(ASSET).sha256.expect("it has an original");
        let file =
            SentFile { sha256, bytes: 6, modified_ms: 7, sent_ms: 8, video, has_made_video: true };
        let sent = LibraryCommand::Sent {
            sender: Sender { owner: ViewerId::FIRST, phone: "p".to_owned() },
            change: Box::new(SentChange::Put { path: FolderPath::of_tag("a"), file: Some(file) }),
        };

        let term = LeaderTerm::new(0, NodeId(0));
        let damage = Command::AssetDamaged { asset: ASSET, version: Version(1), damaged, term };
        accept(&mut meta, [sent.into(), damage, Command::VideoPurge { video }]);

        let records = meta.view().sent_records(None, 1).expect("they are readable");
        assert_eq!(meta.view().is_wanted_again(&records[0]).ok(), Some(damaged));
    }
}
