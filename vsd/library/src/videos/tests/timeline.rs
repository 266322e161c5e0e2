//! Clips by year, month and batch.

use vs_json::dates::parse_date;
use vs_wire::v1::{self, Shelf};

use super::support::{anybody, place};
use crate::testing::TempLibrary;

/// Each clip has its date as its title. The latest comes first.
const DATES: [&str; 5] = ["2019-07-14", "2019-01-01", "2019", "1987-06", "1966-07-14"];

async fn dated_library() -> TempLibrary {
    let library = TempLibrary::new().await;
    for date in DATES {
        library
            .add_video_with(|upload| {
                place(upload, &anybody(), date);
                upload.facts.date = parse_date(date).ok();
            })
            .await;
    }
    library
}

async fn groups(library: &TempLibrary, shelf: Shelf, name: &str) -> Vec<String> {
    let request =
        v1::BrowseRequest { group_batches: true, ..v1::BrowseRequest::of(shelf, name, 0) };
    let listed = library.browse(&anybody().caller, request).await.expect("it is listed");
    listed.groups().map(|group| format!("{}: {}", group.title, group.videos)).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_index_has_the_order_of_the_timeline() {
    let library = dated_library().await;

    assert_eq!(library.titles_on(&anybody(), Shelf::Clips, "").await, DATES);
    assert_eq!(groups(&library, Shelf::Years, "").await, ["2019: 3", "1987: 1", "1966: 1"]);
    assert_eq!(
        groups(&library, Shelf::Months, "2019").await,
        ["July 2019: 1", "January 2019: 1", "2019: 1"]
    );
    assert_eq!(library.titles_on(&anybody(), Shelf::Period, "--07-14").await, [DATES[0], DATES[4]]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_batch_is_one_entry_for_clients_that_ask() {
    let library = dated_library().await;

    assert_eq!(groups(&library, Shelf::NewTitles, "").await, ["New clips: 5"]);
    assert_eq!(library.titles_on(&anybody(), Shelf::NewTitles, "").await.len(), 5);
    let latest = library.show(&anybody(), DATES[4]).await.id;
    assert_eq!(library.titles_on(&anybody(), Shelf::Batch, &latest).await, DATES);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_of_an_earlier_release_keeps_its_date() {
    let library = TempLibrary::new().await;
    for (title, date) in
        [("1966-08-13 Wedding", None), ("VID_20240714_101502", Some("2024-07-14T10:15:02+00:00"))]
    {
        library.add_at(&anybody(), title).await;
        assert_eq!(
            library
                .show(&anybody(), title)
                .await
                .local_date()
                .map(|date| date.to_string())
                .as_deref(),
            date
        );
    }
}
