//! Filters, orders and pages.

use vs_core::{error::ErrorCode, limit::PAGE_ITEMS_MAX};
use vs_json::{
    filter::{Filter, Sort},
    query::{PageToken, Query},
};
use vs_wire::v1::{self, Consistency};
use vsd_core_state::{access::caller::Caller, meta::table::AccountRole};

use super::support::{anybody, refused, titles_of};
use crate::testing::TempLibrary;

async fn library_of(titles: &[&str]) -> TempLibrary {
    let library = TempLibrary::new().await;
    for title in titles {
        library.add_video(title).await;
    }
    library
}

fn query(filter: Option<&str>, sort: Option<&str>) -> Query {
    Query {
        filter: filter.map(|text| Filter::parse(text).expect("it is valid")).unwrap_or_default(),
        sort: sort.map(|text| Sort::parse(text).expect("it is valid")),
        limit: 2,
        from: PageToken::default(),
    }
}

/// The titles of all pages.
async fn read_all(library: &TempLibrary, mut query: Query) -> Vec<String> {
    let mut titles = Vec::new();
    loop {
        let page = library.list(&Caller::AuthDisabled, &query, Consistency::Linearizable).await;
        let page = page.expect("it is listed");
        assert!(page.items.len() <= query.limit);
        titles.extend(titles_of(page.items));

        let Some(next) = page.next else { return titles };
        query.from = PageToken::parse(&next.to_text()).expect("it is valid");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_pages_of_a_list_have_every_video_once() {
    let library = library_of(&["b", "e", "a", "d", "c"]).await;

    let mut titles = read_all(&library, query(None, None)).await;

    titles.sort();
    assert_eq!(titles, ["a", "b", "c", "d", "e"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sorted_list_keeps_its_order_across_pages() {
    let library = library_of(&["b", "a", "c"]).await;

    assert_eq!(read_all(&library, query(None, Some("title"))).await, ["a", "b", "c"]);
    assert_eq!(read_all(&library, query(None, Some("-title"))).await, ["c", "b", "a"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_has_to_meet_every_condition_of_a_filter() {
    let library = library_of(&["b", "a", "c"]).await;

    assert_eq!(read_all(&library, query(Some("title=c,status=ready"), None)).await, ["c"]);
    for filter in ["views>1000", "title=c,views>1000"] {
        assert!(read_all(&library, query(Some(filter), None)).await.is_empty(), "{filter}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filter_matches_a_title_in_another_case_or_unicode_form() {
    let decomposed = "Cafe\u{301} Straße";
    let library = library_of(&[decomposed, "b"]).await;

    for typed in ["Café Straße", "CAFÉ STRASSE"] {
        for filter in [format!("title={typed}"), format!("title~{typed}")] {
            assert_eq!(read_all(&library, query(Some(&filter), None)).await, [decomposed]);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_trash_is_listed_only_when_it_is_asked_for() {
    let library = library_of(&["kept", "removed"]).await;
    library.trash(&anybody(), "removed").await;

    assert_eq!(read_all(&library, query(None, None)).await, ["kept"]);
    assert_eq!(read_all(&library, query(Some("status=trashed"), None)).await, ["removed"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_is_filled_from_behind_the_videos_that_the_caller_may_not_see() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    for title in ["a", "b", "c"] {
        library.add_private_at(&ana, title).await;
    }
    library.add_at(&ana, "open").await;

    let request = v1::ListVideosRequest { limit: 1, ..Default::default() };
    let page = library.scan(&ben.caller, request).await.expect("it is listed");

    assert_eq!(page.next_page_token, "");
    assert_eq!(titles_of(page.items), ["open"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_page_token_a_long_page_and_too_many_words_are_invalid() {
    let library = TempLibrary::new().await;

    for request in [
        v1::ListVideosRequest { page_token: "x".to_owned(), ..Default::default() },
        v1::ListVideosRequest { limit: PAGE_ITEMS_MAX + 1, ..Default::default() },
        v1::ListVideosRequest { words: vec!["a".to_owned(); 101], ..Default::default() },
    ] {
        refused(library.scan(&Caller::AuthDisabled, request).await, ErrorCode::Invalid);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_title_prefix_finds_an_old_video_behind_newer_ones() {
    let library = library_of(&["Algebra", "Linear Algebra", "Other"]).await;

    let request = v1::ListVideosRequest {
        limit: 1,
        newest_first: true,
        title_prefix: "ALG".to_owned(),
        ..Default::default()
    };
    let page = library.scan(&Caller::AuthDisabled, request).await.expect("it is listed");
    assert_eq!(titles_of(page.items), ["Algebra"]);
}
