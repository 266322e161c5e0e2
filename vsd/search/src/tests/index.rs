//! The index follows the library, and is built again when it cannot be used.

use std::{fs, path::Path};

use vs_wire::v1::{self, IndexState};
use vsd_library::library::change::Change;

use super::shelf::{Shelf, anybody, titles, typed, wait_until};

const DATABASE: &str = "live/index.db";

/// Whether any file below this folder has these bytes.
fn is_stored(folder: &Path, needle: &[u8]) -> bool {
    fs::read_dir(folder).expect("it is a folder").any(|entry| {
        let path = entry.expect("it is listed").path();
        if path.is_dir() {
            return is_stored(&path, needle);
        }
        let bytes = fs::read(path).expect("it is readable");
        bytes.windows(needle.len()).any(|window| window.eq_ignore_ascii_case(needle))
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn titles_are_found_with_a_notice_before_the_index_is_built() {
    let shelf = Shelf::new().await;
    shelf.add("Wedding", &["Cake for all"]).await;

    let page = shelf.page(typed("weding")).await;
    assert_eq!(titles(&page), ["Wedding"]);
    assert!(page.notice.contains("not built yet"), "{}", page.notice);
    assert_eq!(shelf.search.index().await.state(), IndexState::Building);
}

#[tokio::test(flavor = "multi_thread")]
async fn subtitles_that_are_added_later_are_found() {
    let shelf = Shelf::with_wedding().await;

    shelf.add_subtitles("Wedding", &["Guten Abend"]).await;
    shelf.catch_up().await;
    assert_eq!(shelf.found("guten abend").await, ["Wedding"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn subtitles_that_are_removed_are_no_longer_found() {
    let shelf = Shelf::with_wedding().await;
    assert_eq!(shelf.found("cake").await, ["Wedding"]);

    let request = v1::RemoveTrackRequest {
        video: "Wedding".to_owned(),
        track: "s0".to_owned(),
        dry_run: false,
    };
    shelf.library.remove_track(&anybody(), request).await.expect("it is removed");
    shelf.catch_up().await;
    assert!(shelf.found("cake").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_description_is_indexed() {
    let shelf = Shelf::with_wedding().await;

    // Only the index knows the word without its accent.
    shelf.set_description("Wedding", "Fête").await;
    shelf.catch_up().await;
    assert_eq!(shelf.found("fete").await, ["Wedding"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purged_video_leaves_the_index() {
    let shelf = Shelf::with_wedding().await;
    let id = shelf.add("Nosferatu", &[]).await.to_string();
    shelf.catch_up().await;
    assert_eq!(shelf.search.index().await.videos, 2);

    shelf.change(&id, Change::Trash).await;
    shelf.change(&id, Change::Purge).await;
    shelf.catch_up().await;
    assert_eq!(shelf.search.index().await.videos, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rebuild_makes_a_new_index_of_the_same_videos() {
    let shelf = Shelf::with_wedding().await;
    let mark = shelf.index_folder().join("live/mark");
    fs::write(&mark, "").expect("it is written");

    let asked = shelf.search.rebuild(&anybody(), false).await.expect("it is accepted");
    shelf.catch_up().await;

    assert!(!mark.exists(), "the old folder is replaced");
    assert_eq!(shelf.found("cake").await, ["Wedding"]);
    let index = shelf.search.index().await;
    assert_eq!((index.state(), index.videos), (IndexState::Ready, 1));
    assert_eq!(index.position, asked.position);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_index_is_built_again_although_nothing_changes() {
    let shelf = Shelf::with_wedding().await;
    let indexer = tokio::spawn(shelf.search.clone().run());
    shelf.set_description("Wedding", "Fête").await;
    wait_until("the indexer to run", async || shelf.found("fete").await == ["Wedding"]).await;

    // It goes in one step, since the indexer may write into a folder that is half deleted.
    let folder = shelf.index_folder();
    fs::rename(&folder, folder.with_extension("gone")).expect("it is there");
    assert_eq!(shelf.found("weding").await, ["Wedding"]);
    wait_until("the new index", async || shelf.found("cake").await == ["Wedding"]).await;

    indexer.abort();
    assert!(indexer.await.expect_err("it runs for ever").is_cancelled());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_index_that_is_cut_off_while_it_is_open_recovers() {
    let shelf = Shelf::with_wedding().await;
    assert_eq!(shelf.found("cake").await, ["Wedding"]);
    for file in fs::read_dir(shelf.index_folder().join("live")).expect("it is there") {
        fs::write(file.expect("it is listed").path(), "").expect("it is emptied");
    }

    // The round that meets the damage fails.
    shelf.set_description("Wedding", "Fête").await;
    let is_found =
        async || shelf.try_catch_up().await.is_ok() && shelf.found("fete").await == ["Wedding"];
    wait_until("the description", is_found).await;

    shelf.search.rebuild(&anybody(), false).await.expect("it is accepted");
    shelf.catch_up().await;
    assert_eq!(shelf.found("cake").await, ["Wedding"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn damage_that_only_a_search_meets_has_the_index_built_again() {
    const DAMAGE: u8 = 0x55;

    let shelf = Shelf::with_wedding().await;
    let folder = shelf.index_folder();
    let library = shelf.stop();

    // The checkpoint is in the first half.
    let mut bytes = fs::read(folder.join(DATABASE)).expect("it is there");
    let half = bytes.len() / 2;
    bytes[half..].fill(DAMAGE);
    fs::write(folder.join(DATABASE), bytes).expect("it is written");

    let shelf = Shelf::of(library);
    assert_eq!(shelf.found("weding").await, ["Wedding"]);
    shelf.catch_up().await;
    assert_eq!(shelf.found("cake").await, ["Wedding"]);
    assert!(!is_stored(&folder, &[DAMAGE; 64]));
}

#[tokio::test(flavor = "multi_thread")]
async fn turning_subtitles_off_takes_their_words_off_the_disk() {
    let shelf = Shelf::with_wedding().await;
    let folder = shelf.index_folder();
    let mut library = shelf.stop();
    assert!(is_stored(&folder, b"usic"));

    library.node.config.search.subtitles = false;
    let shelf = Shelf::of(library);
    shelf.catch_up().await;

    assert_eq!(shelf.search.index().await.state(), IndexState::Ready);
    assert!(shelf.found("cake").await.is_empty());
    assert!(!is_stored(&folder, b"usic"));
}
