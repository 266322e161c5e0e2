//! What is found, in which order, and at which moments.

use vs_wire::v1;
use vsd_core_state::access::caller::Caller;

use super::{
    corpus::RankingCase,
    support::{TempSearch, titles, typed, videos},
};

const BEN: &str = "Ben turns five";
const COAST: &str = "Coast S02E01";
const AMELIE: &str = "Amélie";

/// Three videos in which somebody says `happy`. The last is the newest.
async fn happy_videos() -> TempSearch {
    let node = TempSearch::new().await;
    node.add("Coast/Season 2/S02E01", &["Is the birthday child happy?"]).await;
    node.add("Family/Ben turns five", &["Happy birthday to you!"]).await;
    node.add("Films/Amélie", &["She is happy.", "Birthday plans"]).await;
    node.catch_up().await;
    node
}

/// The titles that `vsctl ls WORD` has.
async fn listed(node: &TempSearch, word: &str) -> Vec<String> {
    let request = v1::ListVideosRequest {
        words: vec![word.to_owned()],
        newest_first: true,
        ..Default::default()
    };
    let page = node.library.scan(&Caller::AuthDisabled, request).await.expect("it answers");
    page.items.into_iter().map(|video| video.title).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn first_matches_are_those_of_the_table() {
    let node = TempSearch::filled().await;

    let mut wrong = Vec::new();
    for case in RankingCase::all() {
        let page = node.page(typed(case.typed())).await;
        assert_eq!(page.notice, "", "{}", case.typed());

        let first = videos(&page).first().copied();
        let moment = first.and_then(|video| video.best_moment.as_ref());
        let title = first.map(|video| video.title.as_str());
        wrong.extend(case.mismatch(title, moment.map(|moment| moment.start_ms)));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_match_in_subtitles_has_its_best_moment_apart_from_the_others() {
    let node = TempSearch::with_wedding().await;
    let moment = |start_ms, excerpt: &str| v1::Moment {
        start_ms,
        excerpt: excerpt.to_owned(),
        track: "s0".to_owned(),
    };

    let page = node.page(typed("cake")).await;
    let video = videos(&page)[0];
    assert_eq!(video.best_moment.as_deref(), Some(&moment(3_000, "Cake for all")));
    assert_eq!(video.further_moments, [moment(7_000, "More cake")]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_narrows_the_matches() {
    let node = happy_videos().await;
    let request = v1::FindRequest { folder: "Coast".to_owned(), ..typed("happy") };
    assert_eq!(titles(&node.page(request).await), [COAST]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filter_narrows_the_matches() {
    let node = happy_videos().await;
    let request = v1::FindRequest { filter: "title~turns".to_owned(), ..typed("happy") };
    assert_eq!(titles(&node.page(request).await), [BEN]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_replaces_the_ranking() {
    let node = happy_videos().await;
    assert_eq!(node.found("happy birthday").await[0], BEN);

    node.add("Family/Zoo", &["Happy birthday, tiger"]).await;
    node.catch_up().await;

    for (sort, order) in
        [("title", [AMELIE, BEN, COAST, "Zoo"]), ("-created_at", ["Zoo", AMELIE, BEN, COAST])]
    {
        let request = v1::FindRequest { sort: sort.to_owned(), ..typed("happy birthday") };
        assert_eq!(titles(&node.page(request).await), order, "{sort}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_second_page_goes_on_where_the_first_has_ended() {
    let node = happy_videos().await;

    let first = node.page(v1::FindRequest { limit: 2, ..typed("happy") }).await;
    let second = node.page(v1::FindRequest { limit: 2, offset: 2, ..typed("happy") }).await;
    assert_eq!((first.entries.len(), first.total), (2, 3));
    assert_eq!([titles(&first), titles(&second)].concat(), node.found("happy").await);
}

/// Scripts pipe such a list into `vsctl rm`.
#[tokio::test(flavor = "multi_thread")]
async fn a_plain_list_has_neither_near_matches_nor_those_in_subtitles() {
    let node = TempSearch::filled().await;
    for word in ["puffins", "nosferato", "amelie"] {
        assert!(!node.found(word).await.is_empty(), "{word}");
        assert!(listed(&node, word).await.is_empty(), "{word}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn search_finds_all_that_a_plain_list_does() {
    let node = TempSearch::filled().await;
    for part in ["e", "ightho", "'", "_47", ".mkv"] {
        let ranked = node.found(part).await;
        let plain = listed(&node, part).await;
        assert!(!plain.is_empty() && plain.iter().all(|title| ranked.contains(title)), "{part}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn some_letters_find_a_title_if_that_is_asked_for_and_nothing_else_matches() {
    let node = happy_videos().await;
    node.add("Big Buck Bunny", &[]).await;
    node.add("Bring the good book back in May", &["Bnt"]).await;
    node.catch_up().await;
    let fuzzy =
        async |text| titles(&node.page(v1::FindRequest { fuzzy: true, ..typed(text) }).await);

    assert_eq!(fuzzy("bgbkbny").await, ["Big Buck Bunny", "Bring the good book back in May"]);
    assert_eq!(fuzzy("bnt").await, ["Bring the good book back in May"]);
    assert!(node.found("bgbkbny").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_series_can_stand_for_its_episodes() {
    let node = happy_videos().await;
    node.add("Family/A day at the coast", &[]).await;
    node.catch_up().await;
    let request =
        |text| v1::FindRequest { with_series: true, without_their_episodes: true, ..typed(text) };

    let page = node.page(request("coast")).await;
    assert_eq!(page.all_series().count(), 1);
    assert_eq!(Vec::from_iter(page.videos().map(|video| &video.title)), ["A day at the coast"]);
    assert_eq!(titles(&node.page(request("coast s02e01")).await), [COAST]);
}
