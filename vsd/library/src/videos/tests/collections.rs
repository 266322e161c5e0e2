//! Kinds, extras, editions, copies and specials.

use std::time::Duration;

use vs_core::id::VideoId;
use vs_library::{
    LIVE_PHOTO_TAG,
    field::Field,
    naming::{VideoFacts, VideoKind},
    patch::VideoPatch,
};
use vs_wire::v1::{self, Shelf, entry::Item};
use vsd_base::call::Call;
use vsd_core_state::meta::table::AccountRole;

use super::support::{anybody, edit, place};
use crate::{
    testing::TempLibrary,
    videos::change::{Change, Edit},
};

async fn add_lasting(library: &TempLibrary, path: &str, seconds: u64) -> String {
    let describe = |upload: &mut _| place(upload, &anybody(), path);
    library.add_video_lasting(Duration::from_secs(seconds), describe).await.to_string()
}

async fn add(library: &TempLibrary, path: &str) -> String {
    add_lasting(library, path, 100).await
}

async fn mark(library: &TempLibrary, call: &Call, video: &str, is_watched: bool) {
    let request = v1::SetPositionRequest {
        video: video.to_owned(),
        watched: Some(is_watched),
        ..Default::default()
    };
    library.set_position(&call.caller, request).await.expect("it is noted");
}

async fn videos_on(library: &TempLibrary, call: &Call, shelf: Shelf, name: &str) -> Vec<v1::Video> {
    let video = |item| if let Item::Video(video) = item { Some(video) } else { None };
    library.shelf(call, shelf, name).await.into_iter().filter_map(video).collect()
}

async fn ids_on(library: &TempLibrary, call: &Call, shelf: Shelf, name: &str) -> Vec<String> {
    videos_on(library, call, shelf, name).await.into_iter().map(|video| video.id).collect()
}

async fn next_after(library: &TempLibrary, video: &str) -> Option<String> {
    let neighbours = library
        .neighbours(
            &anybody().caller,
            &library.local().find_playable(&anybody().caller, video).expect("it is found"),
        )
        .await
        .expect("they are listed");
    neighbours.next.map(|video| video.title)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_extra_is_no_episode_never_comes_next_and_gives_no_cover() {
    let library = TempLibrary::new().await;
    add(&library, "Birch/Extras/Bloopers").await;
    add(&library, "Birch/Season 1/Birch S01E02-sample").await;
    let first = add(&library, "Birch/Season 1/Birch S01E01").await;
    add(&library, "Birch/Season 1/Birch S01E03").await;

    let episodes = library.titles_on(&anybody(), Shelf::Series, "Birch").await;
    assert_eq!(episodes, ["Birch S01E01", "Birch S01E03"]);
    assert_eq!(next_after(&library, &first).await.as_deref(), Some("Birch S01E03"));

    let cover = |item| if let Item::Folder(folder) = item { folder.cover } else { unreachable!() };
    let folders = library.shelf(&anybody(), Shelf::Subfolders, "Birch").await;
    assert_eq!(Vec::from_iter(folders.into_iter().map(cover)), ["", &first]);
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_special_the_regular_episodes_go_on() {
    let library = TempLibrary::new().await;
    for number in ["S01E01", "S01E02", "S00E01", "S00E02"] {
        let id = add(&library, &format!("Orchard {number}")).await;
        if number != "S01E02" {
            mark(&library, &anybody(), &id, true).await;
            // Marks in two videos are ordered by the clock.
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    }

    assert_eq!(library.titles_on(&anybody(), Shelf::NextEpisodes, "").await, ["Orchard S01E02"]);
    assert_eq!(next_after(&library, "Orchard S00E02").await.as_deref(), Some("Orchard S01E02"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_better_copy_is_listed_and_everybody_keeps_what_was_watched() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Operator).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    let old = add(&library, "Pier/Pier S01E01 HDTV-720p").await;
    let second = add(&library, "Pier/Pier S01E02 HDTV-720p").await;
    for viewer in [&ana, &ben] {
        mark(&library, viewer, &old, true).await;
    }
    let better = add(&library, "Pier/Pier S01E01 Bluray-1080p").await;

    for (shelf, name) in
        [(Shelf::Series, "Pier"), (Shelf::Folder, "Pier"), (Shelf::RecentlyAdded, "")]
    {
        assert_eq!(ids_on(&library, &ana, shelf, name).await, [&*better, &*second]);
    }
    assert!(library.show(&ana, &better).await.watched);

    // Ben has not looked at the library since the better copy came.
    library.change(&ana, &old, Change::Purge, false).await.expect("it is purged");
    assert!(library.show(&ben, &better).await.watched);
    assert_eq!(ids_on(&library, &ben, Shelf::NextEpisodes, "").await, [second]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_that_somebody_may_not_see_hides_nothing_from_them() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    let open: VideoId = library.add_at(&ana, "Pier S01E01 720p").await;
    library.add_private_at(&ana, "Pier S01E01 1080p").await;

    assert_eq!(ids_on(&library, &ben, Shelf::Series, "Pier").await, [open.to_string()]);
}

#[tokio::test(flavor = "multi_thread")]
async fn other_cuts_names_lengths_and_folders_are_no_copies() {
    let library = TempLibrary::new().await;
    for path in [
        "Iron/Iron (1998) - 1080p",
        "Iron/Iron (1998) - 2160p",
        "Iron/Iron (1998) - Extended",
        "Elsewhere/Iron (1998)",
        "News S01E01 Morning",
        "News S01E01 Evening",
        "Pier S01E03",
        "Pier S01E03-E04",
        "Heat.1995.BluRay-GRP/grp-heat-a",
        "Heat.1995.BluRay-GRP/grp-heat-b",
    ] {
        add(&library, path).await;
    }
    add_lasting(&library, "Iron/Iron (1998) - 720p", 50).await;

    let listed = videos_on(&library, &anybody(), Shelf::RecentlyAdded, "").await;
    assert_eq!(listed.len(), 10);
    assert!(listed.iter().all(|video| !video.file_name.contains("1080p")), "{listed:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_video_of_another_account_is_no_copy() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Uploader).await;
    library.add_at(&ana, "Pier S01E01 720p").await;
    library.add_at(&ben, "Pier S01E01 1080p").await;

    assert_eq!(ids_on(&library, &ana, Shelf::RecentlyAdded, "").await.len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_title_names_the_video_that_is_shown_under_it_or_once_was() {
    let library = TempLibrary::new().await;
    let trailer = add(&library, "Slate (2012)/trailer").await;
    library
        .add_video_with(|upload| {
            place(upload, &anybody(), "Slate (2012)/Slate.2012.1080p.BluRay-sample");
            upload.title = "Slate (2012)".to_owned();
        })
        .await;
    let film = add(&library, "Slate (2012)/Slate").await;
    let sample = add(&library, "Birch S01E02-sample").await;

    for (name, id) in [
        ("Slate (2012)", film),
        ("Slate (2012) - Trailer", trailer),
        ("Birch S01E02 sample", sample),
    ] {
        assert_eq!(library.show(&anybody(), name).await.id, id, "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_kind_follows_what_was_said_last() {
    let library = TempLibrary::new().await;
    let id = add(&library, "Heat (1995)").await;
    let text = |text: &str| Some(text.to_owned());
    let none = VideoFacts::default;

    for (facts, kind) in [
        (VideoFacts { kind: Some(VideoKind::Clip), ..none() }, VideoKind::Clip),
        (VideoFacts { series: text("Coast"), ..none() }, VideoKind::Episode),
        (VideoFacts { series: text(""), ..none() }, VideoKind::Clip),
        (VideoFacts { extra_of: text("Coast"), ..none() }, VideoKind::Extra),
    ] {
        let change = edit(Edit { facts, ..Edit::default() });
        let video = library.change(&anybody(), &id, change, false).await.expect("it is changed");
        assert_eq!(video.video_kind(), kind);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_half_of_a_live_photo_is_in_its_folder_but_not_among_the_new_videos() {
    let library = TempLibrary::new().await;
    let clip = add(&library, "Phone/IMG_7104").await;
    library
        .add_video_with(|upload| {
            place(upload, &anybody(), "Phone/IMG_7101");
            upload.tags.insert(LIVE_PHOTO_TAG.to_owned(), String::new());
        })
        .await;

    assert_eq!(ids_on(&library, &anybody(), Shelf::RecentlyAdded, "").await, [clip]);
    assert_eq!(ids_on(&library, &anybody(), Shelf::Folder, "Phone").await.len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_former_extra_is_what_its_path_says() {
    let library = TempLibrary::new().await;
    let id = add(&library, "Heat (1995)").await;

    for (patch, kind) in [
        (
            VideoPatch { extra_of: Some("Coast".to_owned()), ..VideoPatch::default() },
            VideoKind::Extra,
        ),
        (VideoPatch { clear: [Field::ExtraOf].into(), ..VideoPatch::default() }, VideoKind::Film),
    ] {
        let change = edit(Edit { patch, ..Edit::default() });
        let video = library.change(&anybody(), &id, change, false).await.expect("it is changed");
        assert_eq!(video.video_kind(), kind);
    }
}
