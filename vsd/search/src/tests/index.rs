//! The index follows the library, and is built again when it cannot be used.

use std::{fs, path::Path};

use vs_wire::v1::{self, IndexState};
use vsd_library::videos::change::Change;

use super::support::{TempSearch, anybody, titles, typed, wait_until};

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
    let node = TempSearch::new().await;
    node.add("Wedding", &["Cake for all"]).await;

    let page = node.page(typed("weding")).await;
    assert_eq!(titles(&page), ["Wedding"]);
    assert!(page.notice.contains("not built yet"), "{}", page.notice);
    assert_eq!(node.search.index().await.state(), IndexState::Building);
}

#[tokio::test(flavor = "multi_thread")]
async fn subtitles_that_are_added_later_are_found() {
    let node = TempSearch::with_wedding().await;

    node.add_subtitles("Wedding", &["Guten Abend"]).await;
    node.catch_up().await;
    assert_eq!(node.found("guten abend").await, ["Wedding"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn subtitles_that_are_removed_are_no_longer_found() {
    let node = TempSearch::with_wedding().await;
    assert_eq!(node.found("cake").await, ["Wedding"]);

    let request = v1::RemoveTrackRequest {
        video: "Wedding".to_owned(),
        track: "s0".to_owned(),
        dry_run: false,
    };
    node.library.remove_track(&anybody(), request).await.expect("it is removed");
    node.catch_up().await;
    assert!(node.found("cake").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_description_is_indexed() {
    let node = TempSearch::with_wedding().await;

    // Only the index knows the word without its accent.
    node.set_description("Wedding", "Fête").await;
    node.catch_up().await;
    assert_eq!(node.found("fete").await, ["Wedding"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purged_video_leaves_the_index() {
    let node = TempSearch::with_wedding().await;
    let id = node.add("Nosferatu", &[]).await.to_string();
    node.catch_up().await;
    assert_eq!(node.search.index().await.videos, 2);

    node.change(&id, Change::Trash).await;
    node.change(&id, Change::Purge).await;
    node.catch_up().await;
    assert_eq!(node.search.index().await.videos, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rebuild_makes_a_new_index_of_the_same_videos() {
    let node = TempSearch::with_wedding().await;
    let mark = node.index_folder().join("live/mark");
    fs::write(&mark, "").expect("it is written");

    let asked = node.search.rebuild(&anybody(), false).await.expect("it is accepted");
    node.catch_up().await;

    assert!(!mark.exists(), "the old folder is replaced");
    assert_eq!(node.found("cake").await, ["Wedding"]);
    let index = node.search.index().await;
    assert_eq!((index.state(), index.videos), (IndexState::Ready, 1));
    assert!(index.position >= asked.position, "{index:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_index_is_built_again_although_nothing_changes() {
    let node = TempSearch::with_wedding().await;
    let indexer = tokio::spawn(node.search.clone().keep_indexing());
    node.set_description("Wedding", "Fête").await;
    wait_until("the indexer to run", async || node.found("fete").await == ["Wedding"]).await;

    // It goes in one step, since the indexer may write into a folder that is half deleted.
    let folder = node.index_folder();
    fs::rename(&folder, folder.with_extension("gone")).expect("it is there");
    assert_eq!(node.found("weding").await, ["Wedding"]);
    wait_until("the new index", async || node.found("cake").await == ["Wedding"]).await;

    indexer.abort();
    assert!(indexer.await.expect_err("it runs for ever").is_cancelled());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_index_that_is_cut_off_while_it_is_open_recovers() {
    let node = TempSearch::with_wedding().await;
    assert_eq!(node.found("cake").await, ["Wedding"]);
    for file in fs::read_dir(node.index_folder().join("live")).expect("it is there") {
        fs::write(file.expect("it is listed").path(), "").expect("it is emptied");
    }

    // The round that meets the damage fails.
    node.set_description("Wedding", "Fête").await;
    let is_found =
        async || node.try_catch_up().await.is_ok() && node.found("fete").await == ["Wedding"];
    wait_until("the description", is_found).await;

    node.search.rebuild(&anybody(), false).await.expect("it is accepted");
    node.catch_up().await;
    assert_eq!(node.found("cake").await, ["Wedding"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn damage_that_only_a_search_meets_has_the_index_built_again() {
    const DAMAGE: u8 = 0x55;

    let node = TempSearch::with_wedding().await;
    let folder = node.index_folder();
    let library = node.stop();

    // The checkpoint is in the first half.
    let mut bytes = fs::read(folder.join(DATABASE)).expect("it is there");
    let half = bytes.len() / 2;
    bytes[half..].fill(DAMAGE);
    fs::write(folder.join(DATABASE), bytes).expect("it is written");

    let node = TempSearch::of(library);
    assert_eq!(node.found("weding").await, ["Wedding"]);
    node.catch_up().await;
    assert_eq!(node.found("cake").await, ["Wedding"]);
    assert!(!is_stored(&folder, &[DAMAGE; 64]));
}

#[tokio::test(flavor = "multi_thread")]
async fn turning_subtitles_off_takes_their_words_off_the_disk() {
    let node = TempSearch::with_wedding().await;
    let folder = node.index_folder();
    let mut library = node.stop();
    assert!(is_stored(&folder, b"usic"));

    library.node.config.search.subtitles = false;
    let node = TempSearch::of(library);
    node.catch_up().await;

    assert_eq!(node.search.index().await.state(), IndexState::Ready);
    assert!(node.found("cake").await.is_empty());
    assert!(!is_stored(&folder, b"usic"));
}
