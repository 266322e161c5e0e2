//! Command version 19: kinds of videos, the details of media centres, and artwork.

use vs_core::{
    id::{AssetId, Ballot, Version},
    manifest::{Track, TrackKind},
    media::details::Chapter,
};
use vs_library::{
    about::{About, Actor},
    naming::{VideoFacts, VideoKind},
};

use crate::{
    meta::{Command, CommandEntry, LibraryCommand, UploadBegin, table::SourceInfo},
    testing::{begin, upload_id, video_id},
};

fn facts() -> VideoFacts {
    let about = About {
        plot: Some("Waves.".to_owned()),
        year: Some(2019),
        genres: vec!["Drama".to_owned()],
        directors: vec!["A".to_owned()],
        cast: vec![Actor { name: "B".to_owned(), role: "C".to_owned() }],
        rating_tenths: Some(74),
        age_rating: Some("PG".to_owned()),
        set: Some("Tides".to_owned()),
    };
    VideoFacts {
        kind: Some(VideoKind::Extra),
        edition: Some("Extended".to_owned()),
        extra_of: Some("Coast".to_owned()),
        renamed_to: Some("Ebb.mkv".to_owned()),
        about: about.clone().unless_empty(),
        about_series: about.unless_empty(),
        chapters: vec![Chapter { title: "Arrival".to_owned(), start_us: 1 }],
        ..VideoFacts::default()
    }
}

/// What `golden/commands-v19.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let edit = LibraryCommand::VideoEdit {
        video: video_id(1),
        expected_revision: None,
        title: None,
        description: None,
        tags_set: [].into(),
        tags_unset: [].into(),
        facts: Box::new(facts()),
        basis: None,
        cleared: [].into(),
    };
    let source = SourceInfo { recorded_offset_minutes: Some(-210), ..SourceInfo::default() };
    let commands = [
        edit.into(),
        Command::UploadBegin(Box::new(UploadBegin { facts: facts(), ..begin(1) })),
        Command::Commit {
            upload: upload_id(1),
            ballot: Ballot(1),
            tracks: Vec::new(),
            source: Some(source),
            failure: None,
            cause: None,
            sidecars: Vec::new(),
        },
        Command::TrackCommit {
            asset: AssetId(1),
            version: Version(2),
            track: Box::new(Track::new("backdrop", TrackKind::Poster, "png")),
            video: None,
        },
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}
