//! Command version 21: playlists, marks to skip, and the sources of purged videos.

use std::collections::BTreeMap;

use proptest::prelude::*;
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{PlaylistId, VideoId},
    limit::PLAYLIST_VIDEOS_MAX,
};
use vs_library::{
    SOURCE_ID_TAG, SOURCE_TAG,
    folder::FolderPath,
    marks::{Mark, MarkKind},
    naming::VideoFacts,
};

use super::access::{account, secured};
use crate::{
    meta::{
        AccessCommand, Command, CommandEntry, LibraryCommand, PlaylistCommand, UploadBegin,
        table::{
            Grant, PlaylistKind, PlaylistRecord, PurgedSource, TokenRecord, VideoAccess, ViewerId,
        },
    },
    testing::{TestMeta, begin, code, tracks::accept, video_id},
};

const COURSE: PlaylistId = PlaylistId(Uuid::from_u128(21));
const VIDEOS: u8 = 6;

fn course() -> PlaylistRecord {
    PlaylistRecord {
        id: COURSE,
        kind: PlaylistKind::Named,
        name: "Course".to_owned(),
        owner: ViewerId::FIRST,
        viewers: Some([account(3).into()].into()),
        source: Some("web 1".to_owned()),
        created_ms: 1,
        changed_ms: 2,
        album: Default::default(),
    }
}

fn of_course(command: PlaylistCommand) -> Command {
    Command::playlist(COURSE, command)
}

fn link() -> TokenRecord {
    TokenRecord::new(
        Hash([7; 32]),
        Grant::PlaylistLink { playlist: COURSE, may_download: false },
        Some(account(2)),
        "",
    )
}

fn with_course() -> TestMeta {
    let mut meta = secured();
    for n in 1..=VIDEOS {
        meta.upload(n, n);
    }
    accept(&mut meta, [of_course(PlaylistCommand::Create(course()))]);
    meta
}

fn order(meta: &TestMeta) -> Vec<VideoId> {
    meta.view().playlist_videos(COURSE).expect("it is readable")
}

/// What `golden/commands-v21.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let videos = vec![video_id(1)];
    let of_playlist = [
        PlaylistCommand::Create(course()),
        PlaylistCommand::Create(PlaylistRecord::personal(
            ViewerId::FIRST,
            PlaylistKind::Favourites,
        )),
        PlaylistCommand::Create(PlaylistRecord::personal(
            ViewerId::FIRST,
            PlaylistKind::WatchLater,
        )),
        PlaylistCommand::Edit { name: "Algebra".to_owned(), viewers: None },
        PlaylistCommand::Add { videos: videos.clone(), before: Some(video_id(2)) },
        PlaylistCommand::Move { videos: videos.clone(), before: None },
        PlaylistCommand::Remove { videos: videos.clone() },
        PlaylistCommand::Restore { playlist: course(), videos },
        PlaylistCommand::Delete,
    ];
    let purged = PurgedSource {
        source: "site 1".to_owned(),
        folder: FolderPath::of_tag("Web"),
        access: VideoAccess::default(),
    };
    let marks = MarkKind::ALL.map(|kind| Mark { kind, start_ms: 1, end_ms: 2 });
    let facts = VideoFacts { marks: Some(marks.into()), ..VideoFacts::default() };

    let mut commands = Vec::from(of_playlist.map(of_course));
    commands.extend([
        AccessCommand::TokenAdd(link()).into(),
        LibraryCommand::SkipsSet { viewer: ViewerId::FIRST, skips: MarkKind::ALL.into() }.into(),
        LibraryCommand::PurgedSourcesAdd { sources: vec![purged] }.into(),
        Command::UploadBegin(Box::new(UploadBegin { facts, ..begin(1) })),
    ]);
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn the_order_is_that_of_a_plain_list(steps in prop::collection::vec((0..3, 1..=VIDEOS, 0..=VIDEOS), 0..40)) {
        let mut meta = with_course();
        let mut model: Vec<VideoId> = Vec::new();

        for (action, video, before) in steps {
            let video = video_id(video);
            let before = Some(video_id(before)).filter(|before| model.contains(before) && *before != video);
            let videos = vec![video];
            let is_in = model.contains(&video);
            let command = match action {
                0 => PlaylistCommand::Remove { videos },
                _ if is_in => PlaylistCommand::Move { videos, before },
                _ => PlaylistCommand::Add { videos, before },
            };
            accept(&mut meta, [of_course(command)]);

            model.retain(|other| *other != video);
            if action > 0 {
                model.insert(model.iter().position(|other| Some(*other) == before).unwrap_or(model.len()), video);
            }
            prop_assert_eq!(order(&meta), model.clone());
        }
    }
}

#[test]
fn the_order_holds_when_a_gap_between_ranks_is_used_up() {
    let mut meta = with_course();
    let mut model = [1, 2, 3].map(video_id).to_vec();
    accept(&mut meta, [of_course(PlaylistCommand::Add { videos: model.clone(), before: None })]);

    for _ in 0..100 {
        accept(
            &mut meta,
            [of_course(PlaylistCommand::Move { videos: vec![model[2]], before: Some(model[1]) })],
        );
        model.swap(1, 2);
        assert_eq!(order(&meta), model);
    }
}

#[test]
fn a_playlist_holds_ten_thousand_videos_and_purged_ones_make_room() {
    let mut meta = with_course();
    let gone =
        |count: usize| Vec::from_iter((1..=count as u128).map(|n| VideoId(Uuid::from_u128(n))));
    let restore = |videos| of_course(PlaylistCommand::Restore { playlist: course(), videos });

    assert!(code(&meta.run(restore(gone(PLAYLIST_VIDEOS_MAX + 1)))).is_some());
    accept(&mut meta, [restore(gone(PLAYLIST_VIDEOS_MAX))]);
    assert_eq!(order(&meta).len(), PLAYLIST_VIDEOS_MAX);

    accept(
        &mut meta,
        [of_course(PlaylistCommand::Add { videos: vec![video_id(1)], before: None })],
    );
    assert_eq!(order(&meta), [video_id(1)]);
}

#[test]
fn deleting_a_playlist_ends_its_links_and_keeps_its_videos() {
    let mut meta = with_course();
    let add = PlaylistCommand::Add { videos: vec![video_id(1)], before: None };
    accept(
        &mut meta,
        [
            of_course(add),
            AccessCommand::TokenAdd(link()).into(),
            of_course(PlaylistCommand::Delete),
        ],
    );

    let link = meta.view().token(link().hash).expect("it is readable").expect("it exists");
    assert!(link.revoked_ms.is_some());
    assert_eq!(order(&meta), []);
    assert!(meta.view().video(video_id(1)).is_ok_and(|video| video.is_some()));
}

/// CON-2: a node of the release before applies the same log.
#[test]
fn the_source_of_a_purged_video_is_kept_from_the_upgrade_on() {
    let purged_sources = |mut meta: TestMeta| {
        meta.upload(1, 1);
        let tags_set = BTreeMap::from(
            [(SOURCE_TAG, "site"), (SOURCE_ID_TAG, "7")]
                .map(|(key, value)| (key.to_owned(), value.to_owned())),
        );
        let video = video_id(1);
        let tag = Command::VideoEdit {
            video,
            expected_revision: None,
            title: None,
            description: None,
            tags_set,
            tags_unset: [].into(),
        };
        accept(&mut meta, [tag, Command::VideoPurge { video }]);

        let sources = meta.view().purged_sources(None, 9).expect("they are readable");
        Vec::from_iter(sources.into_iter().map(|purged| purged.source))
    };

    assert_eq!(purged_sources(TestMeta::at_version(3)), [""; 0]);
    assert_eq!(purged_sources(TestMeta::new()), ["site 7"]);
}
