//! The lists of films, of series and of clips, with their orders and filters.

use std::time::Duration;

use vs_core::unit::DAY_MS;
use vs_library::about::About;
use vs_wire::v1::{self, Order, Shelf, entry::Item};
use vsd_base::call::Call;
use vsd_core_state::meta::{UploadBegin, table::AccountRole};

use super::support::{anybody, place};
use crate::testing::TempLibrary;

async fn add_all(library: &TempLibrary, paths: &[&str]) {
    for path in paths {
        library.add_at(&anybody(), path).await;
    }
}

/// Adds a film, or an episode whose series has these details.
async fn add_described(library: &TempLibrary, path: &str, genre: &str, rating_tenths: u32) {
    let about = About {
        genres: vec![genre.to_owned()],
        rating_tenths: Some(rating_tenths),
        ..About::default()
    };
    let describe = |upload: &mut UploadBegin| {
        place(upload, &anybody(), path);
        let facts = &mut upload.facts;
        *(if path.contains("S01") { &mut facts.about_series } else { &mut facts.about }) =
            Some(Box::new(about));
    };
    library.add_video_lasting(Duration::from_secs(rating_tenths.into()), describe).await;
}

async fn add_recorded(library: &TempLibrary, path: &str, day: u64) {
    let describe = |upload: &mut UploadBegin| {
        place(upload, &anybody(), path);
        upload.facts.recorded_ms = Some((19_000 + day) * DAY_MS);
    };
    library.add_video_with(describe).await;
}

/// A folder ends with a slash, unless it stands for a film or a series.
async fn names(library: &TempLibrary, call: &Call, request: v1::BrowseRequest) -> Vec<String> {
    let name = |item: &Item| match item {
        Item::Group(group) => group.title.clone(),
        Item::Playlist(playlist) => playlist.name.clone(),
        Item::Video(video) => video.title.clone(),
        Item::Folder(v1::Folder { film: Some(film), .. }) => film.title.clone(),
        Item::Folder(v1::Folder { series: Some(series), .. }) | Item::Series(series) => {
            series.name.clone()
        }
        Item::Folder(folder) => format!("{}/", folder.path),
    };
    let listed = library.browse(&call.caller, request).await.expect("it is listed");
    assert_eq!(listed.total, listed.entries.len() as u64);
    listed.items().map(name).collect()
}

fn list(shelf: Shelf, name: &str) -> v1::BrowseRequest {
    v1::BrowseRequest::of(shelf, name, 100)
}

async fn mark_watched(library: &TempLibrary, video: &str) {
    let request = v1::SetPositionRequest {
        video: video.to_owned(),
        watched: Some(true),
        ..Default::default()
    };
    library.set_position(&anybody().caller, request).await.expect("it is noted");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_film_is_listed_once_and_leads_to_its_editions_parts_and_extras() {
    let library = TempLibrary::new().await;
    add_all(
        &library,
        &[
            "Iron (1998)/Iron (1998) - Extended",
            "Iron (1998)/Iron (1998)",
            "Iron (1998)/trailer",
            "Summit (2002)/CD2/cd2",
            "Summit (2002)/CD1/cd1",
            "Ana/Holiday (2019)",
            "Ben/Holiday (2019)",
        ],
    )
    .await;

    let films = names(&library, &anybody(), list(Shelf::Films, "")).await;
    assert_eq!(films, ["Holiday (2019)", "Holiday (2019)", "Iron (1998)", "Summit (2002) CD1"]);

    for (film, related) in [
        ("Iron (1998)", &["Iron (1998) - Extended", "Iron (1998) - Trailer"][..]),
        ("Summit (2002) CD1", &["Summit (2002) CD2"]),
    ] {
        let id = library.show(&anybody(), film).await.id;
        assert_eq!(names(&library, &anybody(), list(Shelf::Related, &id)).await, related);
    }

    for video in ["Iron (1998) - Extended", "Summit (2002) CD1"] {
        mark_watched(&library, video).await;
    }
    let filter = Some(v1::TitleFilter { unwatched: true, ..Default::default() });
    let unwatched =
        names(&library, &anybody(), v1::BrowseRequest { filter, ..list(Shelf::Films, "") }).await;
    assert_eq!(unwatched[2..], ["Summit (2002) CD1"]);

    library.trash(&anybody(), "Iron (1998)").await;
    assert_eq!(
        names(&library, &anybody(), list(Shelf::Films, "")).await[2],
        "Iron (1998) - Extended"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn what_somebody_may_not_see_is_in_no_wall_no_folder_and_no_filter() {
    let library = TempLibrary::new().await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    add_described(&library, "Adults/Iron (1998)", "Horror", 50).await;
    add_described(&library, "Adults/Pier S01E01", "Horror", 50).await;
    add_described(&library, "Open/Iron (1998) - Extended", "Family", 50).await;
    add_all(&library, &["Adults/Iron (1998)-trailer"]).await;
    library.limit_folder(&anybody(), "Adults", Some(&[])).await;

    let open = library.show(&ben, "Iron (1998) - Extended").await;
    for shelf in [Shelf::Films, Shelf::NewTitles, Shelf::Subfolders] {
        assert_eq!(names(&library, &ben, list(shelf, "")).await, [&*open.title], "{shelf:?}");
    }
    assert!(names(&library, &ben, list(Shelf::Related, &open.id)).await.is_empty());

    for (shelf, genres) in [(Shelf::Films, &["Family"][..]), (Shelf::AllSeries, &[])] {
        let request = v1::BrowseRequest { filter: Some(Default::default()), ..list(shelf, "") };
        let listed = library.browse(&ben.caller, request).await.expect("it is listed");
        assert_eq!(listed.choices.expect("they were asked for").genres, genres);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn films_and_series_are_sorted_and_filtered() {
    let library = TempLibrary::new().await;
    let titles = [
        ("Cedar (1994)", "Drama", 60),
        ("Alder (2011)", "drama", 70),
        ("Birch (1999)", "Comedy", 80),
    ];
    for (name, genre, rating) in titles {
        add_described(&library, name, genre, rating).await;
        add_described(&library, &format!("{name} S01E01"), genre, rating).await;
    }
    for watched in ["Alder (2011)", "Alder (2011) S01E01"] {
        mark_watched(&library, watched).await;
    }

    let all = v1::TitleFilter::default;
    for (order, filter, initials) in [
        (Order::Usual, all(), "ABC"),
        (Order::Newest, all(), "ABC"),
        (Order::Oldest, all(), "CBA"),
        (Order::Rating, all(), "BAC"),
        (Order::Usual, v1::TitleFilter { genre: "DRAMA".to_owned(), ..all() }, "AC"),
        (
            Order::Usual,
            v1::TitleFilter { year_min: Some(1995), year_max: Some(1999), ..all() },
            "B",
        ),
        (Order::Oldest, v1::TitleFilter { unwatched: true, ..all() }, "CB"),
    ] {
        for shelf in [Shelf::Films, Shelf::AllSeries] {
            let request = v1::BrowseRequest {
                order: order.into(),
                filter: Some(filter.clone()),
                ..list(shelf, "")
            };
            let listed = names(&library, &anybody(), request).await;
            assert_eq!(
                String::from_iter(listed.iter().map(|it| &it[..1])),
                initials,
                "{shelf:?} {order:?} {filter:?}"
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_imported_series_is_one_new_title_and_its_specials_are_no_season() {
    let library = TempLibrary::new().await;
    add_all(
        &library,
        &[
            "Pier S01E01",
            "wave",
            "Pier S00E01",
            "Iron (1998)",
            "Pier S01E02",
            "Iron (1998)-trailer",
        ],
    )
    .await;

    assert_eq!(
        names(&library, &anybody(), list(Shelf::NewTitles, "")).await,
        ["Pier", "Iron (1998)", "wave"]
    );
    let listed = library.browse(&anybody().caller, list(Shelf::Series, "Pier")).await;
    assert_eq!(
        listed.expect("it is listed").series.map(|it| (it.seasons, it.episodes)),
        Some((1, 3))
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_is_the_film_or_the_series_that_it_has_alone() {
    let library = TempLibrary::new().await;
    add_all(
        &library,
        &[
            "All/Iron (1998)/Iron (1998) - Extended",
            "All/Iron (1998)/Iron (1998)",
            "All/Iron (1998)/trailers/Teaser",
            "All/Moth (1999)/Moth (1999)",
            "All/Moth (1999)/our evening at the cinema",
            "All/Pier/Season 1/Pier S01E01",
        ],
    )
    .await;

    let inside = async |path| names(&library, &anybody(), list(Shelf::Folder, path)).await;
    assert_eq!(inside("All").await, ["Iron (1998)", "All/Moth (1999)/", "Pier"]);
    assert_eq!(inside("All/Pier").await, ["All/Pier/Season 1/"]);

    let suggested = library.suggested_folders(&anybody().caller, 10).await.expect("it answers");
    assert_eq!(suggested[0].as_str(), "All");
    assert!(suggested.iter().all(|folder| folder.name() != "trailers"), "{suggested:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn clips_have_their_neighbours_among_clips() {
    let library = TempLibrary::new().await;
    for (path, day) in
        [("Trip/a", 3), ("Trip/b", 1), ("Trip/c", 5), ("Home/d", 4), ("Trip/Ball (2001)", 2)]
    {
        add_recorded(&library, path, day).await;
    }
    assert_eq!(names(&library, &anybody(), list(Shelf::Clips, "")).await, ["c", "d", "a", "b"]);

    let clip = library.show(&anybody(), "a").await.video_id().expect("an id");
    for (in_folder, around) in
        [(None, "d b"), (Some(Order::Name), " b"), (Some(Order::Oldest), "b c")]
    {
        let found = library
            .neighbours_of_clip(
                &anybody().caller,
                &library.local().find_playable(&anybody().caller, clip).expect("it is found"),
                in_folder,
            )
            .await
            .expect("it is found");
        let titles = [found.previous, found.next].map(|video| video.unwrap_or_default().title);
        assert_eq!(titles.join(" "), around, "{in_folder:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_lists_the_subfolders_of_its_folder_by_date_and_nothing_beside_it() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Operator).await;
    for (path, day) in
        [("Trip/Alps/a", 9), ("Trip/Coast/b", 2), ("Trip/c", 7), ("Trip/d", 1), ("Home/e", 1)]
    {
        add_recorded(&library, path, day).await;
    }
    let guest = library.share_folder(&ana, "Trip").await;

    let by_date = v1::BrowseRequest { order: Order::Oldest.into(), ..list(Shelf::Folder, "Trip") };
    assert_eq!(names(&library, &guest, by_date).await, ["Trip/Coast/", "Trip/Alps/", "d", "c"]);
    assert_eq!(names(&library, &guest, list(Shelf::Clips, "")).await, ["a", "c", "b", "d"]);
}
