//! Command version 24: related videos, the rules of uploads, age limits and shared screens.

use vs_core::{hash::Hash, id::AccountId};
use vs_library::folder::FolderPath;

use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, LibraryCommand, NewAgeLimit,
        UploadBegin,
        command::library::VideoChange,
        table::{
            AccountRole, Grant, TokenRecord,
            uploads::{Confinement, ListingRules},
        },
    },
    testing::{begin, video_id},
};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let video = video_id(1);
    let account = AccountId::from_random([2; 16]);
    let changes = [
        VideoChange::Trash,
        VideoChange::Restore,
        VideoChange::Move(FolderPath::of_tag("a")),
        VideoChange::Viewers(None),
    ];
    let listing = ListingRules {
        leaves_trashed: true,
        role: Some(AccountRole::Editor),
        is_restore: true,
        confinement: Some(Confinement::AsFilm([account.into()].into())),
        same_as: None,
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
