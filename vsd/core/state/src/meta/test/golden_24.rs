//! The entries of the golden files of command version 24.

use vs_core::{
    hash::Hash,
    id::{AccountId, PlaylistId},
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
        AccessCommand, AccountChanges, Command, CommandEntry, LibraryCommand, NewAgeLimit,
        UploadBegin,
        command::{
            library::{DateChange, FinalName, NewDate, SentChange, VideoChange},
            playlist::PlaylistCommand,
        },
        table::{
            AccountRole, Grant, PlaylistKind, PlaylistRecord, TokenRecord, ViewerId,
            playlists::Album,
            receipts::{Receipt, Received},
            sent::{Sender, SentFile, SentName},
            uploads::{Confinement, ListingRules},
        },
    },
    testing::{begin, video_id},
};

/// The entries of `golden/commands-v24-family.bin`.
pub(super) fn family_entries() -> Vec<CommandEntry> {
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

/// The entries of `golden/commands-v24-living-room.bin`.
pub(super) fn living_room_entries() -> Vec<CommandEntry> {
    let video = video_id(1);
    let account = AccountId::from_random([2; 16]);
    let changes = [
        VideoChange::Trash,
        VideoChange::Restore,
        VideoChange::Move(FolderPath::of_tag("a")),
        VideoChange::Viewers(None),
    ];
    let listing = ListingRules {
        path: None,
        leaves_trashed: true,
        role: Some(AccountRole::Editor),
        is_restore: true,
        confinement: Some(Confinement::AsFilm([account.into()].into())),
        same_as: None,
        restores_trashed: false,
        inherited_age: None,
    };
    let uncut = ListingRules { confinement: Some(Confinement::Uncut), ..ListingRules::default() };
    let app = TokenRecord::new(Hash([3; 32]), Grant::App, Some(account), "");

    let mut commands = vec![
        LibraryCommand::VideosChange { changes: changes.map(|change| (video, change)).into() }
            .into(),
        LibraryCommand::FilmAgesSet { ages: vec![(video, Some(12))] }.into(),
        LibraryCommand::ListingRulesSet { upload: begin(1).upload, rules: uncut }.into(),
        Command::UploadBegin(Box::new(UploadBegin { listing, ..begin(1) })),
        AccessCommand::TokenAdd(TokenRecord {
            grant: Grant::Screen { pin: Some(Hash([4; 32])) },
            ..app.clone()
        })
        .into(),
        AccessCommand::TokenAdd(TokenRecord { hides_private: true, ..app }).into(),
    ];
    for limit in [NewAgeLimit::UpTo(12), NewAgeLimit::Lifted] {
        let changes = AccountChanges { age_limit: Some(limit), ..AccountChanges::default() };
        commands.push(AccessCommand::AccountSet { account, changes, by_token: None }.into());
    }
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}
