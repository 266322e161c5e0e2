//! Folders and series, and how videos move between folders.

use vs_core::error::ErrorCode;
use vs_library::naming::VideoFacts;
use vs_wire::v1::{self, Shelf, entry::Item};
use vsd_core_state::{access::caller::Caller, meta::table::AccountRole};

use super::support::{anybody, edit, move_of, refused, rename_of};
use crate::{testing::TempLibrary, videos::change::Edit};

const TREE: [&str; 4] = ["Films 1", "Shows 2", "Shows/Coast 2", "Shows/Coast/Staffel 1 2"];

/// A library with the folders of [`TREE`].
async fn household() -> TempLibrary {
    let library = TempLibrary::new().await;
    for path in ["Shows/Coast/Staffel 1/10 - Ebb", "Shows/Coast/Staffel 1/S01E02", "Films/Tide"] {
        library.add_at(&anybody(), path).await;
    }
    library
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_counts_the_videos_of_its_subfolders() {
    assert_eq!(household().await.tree(&anybody()).await, TREE);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_ends_with_its_last_video() {
    let library = household().await;

    library.trash(&anybody(), "Tide").await;

    assert_eq!(library.tree(&anybody()).await, TREE[1..]);
}

#[tokio::test(flavor = "multi_thread")]
async fn episodes_are_named_by_their_paths_and_listed_by_their_numbers() {
    let library = household().await;

    let episodes = library.titles_on(&anybody(), Shelf::Series, "coast").await;

    assert_eq!(episodes, ["Coast S01E02", "Coast S01E10 Ebb"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_episode_is_found_by_its_stored_title_and_by_the_one_that_is_shown() {
    let library = household().await;

    let stored = library.show(&anybody(), "S01E02").await;

    assert_eq!(stored, library.show(&anybody(), "Coast S01E02").await);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_episode_knows_the_one_after_it() {
    let library = household().await;

    let around = library
        .neighbours(
            &Caller::AuthDisabled,
            &library.local().find_playable(&Caller::AuthDisabled, "S01E02").expect("it is found"),
        )
        .await
        .expect("they are listed");

    assert_eq!((around.number, around.count, around.previous), (1, 2, None));
    assert_eq!(around.next.expect("there is one").title, "Coast S01E10 Ebb");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_episode_that_is_moved_keeps_its_place_in_the_series() {
    let library = household().await;

    library.move_videos(&anybody(), move_of(&["S01E02"], "Evening")).await.expect("it moves");
    library.rename_folder(&anybody(), rename_of("Shows/Coast", "Sea")).await.expect("it moves");

    for (name, episode) in [("S01E02", 2), ("10 - Ebb", 10)] {
        let video = library.show(&anybody(), name).await;
        assert_eq!(
            (&*video.series, video.season, video.episode),
            ("Coast", Some(1), Some(episode))
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_adds_a_video_to_a_series() {
    let library = household().await;
    let series = Some("Coast".to_owned());
    let facts = VideoFacts { series, season: Some(2), episode: Some(1), ..VideoFacts::default() };

    let change = edit(Edit { facts, ..Edit::default() });
    library.change(&anybody(), "Tide", change, false).await.expect("it is edited");

    let all = library.shelf(&anybody(), Shelf::AllSeries, "").await;
    assert!(
        matches!(all[..], [Item::Series(v1::Series { seasons: 2, episodes: 3, .. })]),
        "{all:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rename_takes_the_subfolders_along() {
    let library = household().await;

    let renamed = library.rename_folder(&anybody(), rename_of("Shows/Coast", "Sea")).await;

    assert_eq!(renamed.expect("it is renamed").moved, 2);
    assert_eq!(library.tree(&anybody()).await, ["Films 1", "Sea 2", "Sea/Staffel 1 2"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_with_one_unknown_video_moves_none() {
    let library = household().await;

    let moved = library.move_videos(&anybody(), move_of(&["Tide", "nothing"], "Sea")).await;

    refused(moved, ErrorCode::NotFound);
    assert_eq!(library.tree(&anybody()).await, TREE);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_moves_above_the_top() {
    let library = household().await;

    refused(library.move_videos(&anybody(), move_of(&["Tide"], "../up")).await, ErrorCode::Invalid);

    assert_eq!(library.tree(&anybody()).await, TREE);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_is_not_renamed_to_itself_or_to_a_path_inside_or_around_it() {
    let library = household().await;

    for to in ["Shows/Coast", "Shows/Coast/Deep", "Shows"] {
        let renamed = library.rename_folder(&anybody(), rename_of("Shows/Coast", to)).await;
        refused(renamed, ErrorCode::Invalid);
    }

    assert_eq!(library.tree(&anybody()).await, TREE);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_finds_its_folder_in_another_case() {
    let library = household().await;

    library.move_videos(&anybody(), move_of(&["Tide"], "SHOWS/New")).await.expect("it moves");

    assert_eq!(library.titles_on(&anybody(), Shelf::Folder, "Shows/New").await, ["Tide"]);
    assert_eq!(library.tree(&anybody()).await[0], "Shows 3");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rename_may_change_only_the_case() {
    let library = household().await;

    library.rename_folder(&anybody(), rename_of("Films", "FILMS")).await.expect("it is renamed");

    assert_eq!(library.tree(&anybody()).await[0], "FILMS 1");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_uploader_renames_a_folder_only_for_her_own_videos() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let cleo = library.add_account("cleo", AccountRole::Uploader).await;
    library.add_at(&ana, "Family/own").await;
    library.add_at(&cleo, "Family/foreign").await;

    let counts = library.rename_folder(&ana, rename_of("Family", "Home")).await.expect("allowed");

    assert_eq!((counts.moved, counts.left), (1, 1));
    assert_eq!(library.tree(&ana).await, ["Family 1", "Home 1"]);
    refused(library.rename_folder(&ana, rename_of("Family", "Home")).await, ErrorCode::Denied);
}
