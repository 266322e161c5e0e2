//! Filters, orders and ids, and what an app shares with the other players.

use serde_json::{Value, json};
use vs_tests::{line::must, secured::token_of, wait::wait_for};

use super::{app::pick, household::Household};

const TITLES: &str = "/Items?recursive=true&includeItemTypes=Movie,Series";

#[test]
fn lists_are_filtered_and_sorted_and_their_ids_outlast_a_restart() {
    let mut household = Household::start();
    check_watching(&household);
    check_filters(&household);

    let app = &household.app;
    let folders = app.id_in("/UserViews", "Folders");
    let shows = app.id_in(&format!("/Items?parentId={folders}"), "Shows");
    let season = app.id_in(&format!("/Items?parentId={}", app.id_of("Coast")), "Season 2");
    let ids = [season, app.id_of("Birthday"), shows, app.id_in("/Genres", "Nature")].join(",");
    household.library.restart_with(&["gateway.jellyfin_version=13.0.1"]);
    assert_eq!(app.get("/System/Info")["Version"], "13.0.1");
    assert_eq!(app.names(&format!("/Items?ids={ids}")), "Season 2, Birthday, Shows, Nature");

    // The gateway still remembers the names of what the account no longer sees.
    must(household.library.admin(), "user set eva --only Family");
    assert!(!app.names(&format!("/Items?ids={ids}")).contains('S'));
    assert_eq!(app.names("/UserViews"), "Folders, Playlists");
    must(household.library.admin(), "rm Birthday");
    assert_eq!(app.names("/Items?recursive=true"), "");
}

/// Afterwards `Alps` is watched, and `Harbour` is begun and a favourite.
fn check_watching(Household { library, eva, app, .. }: &Household) {
    let film = app.id_of("Harbour");
    let report = |ticks: u64| {
        app.post("/Sessions/Playing/Progress", &json!({ "ItemId": film, "PositionTicks": ticks }))
    };
    eva.vsctl(&["video", "watched", "Alps (2021)"]).ok();
    report(30_000_000);

    // Neither a player that is loading nor an old report erases the position.
    report(0);
    report(5_000_000);
    let old =
        json!({ "PlaybackPositionTicks": 10_000_000, "LastPlayedDate": "2020-01-01T00:00:00Z" });
    app.post(&format!("/UserItems/{film}/UserData"), &old);
    assert_eq!(eva.show("Harbour (2019)")["position_ms"], 3_000);

    let heart = |method, id: &str| {
        app.ask(method, &format!("/UserFavoriteItems/{id}"), &Value::Null).json()
    };
    let hearts =
        ["POST", "DELETE", "POST"].map(|method| heart(method, &film)["IsFavorite"] == true);
    assert_eq!(hearts, [true, false, true]);

    // This is what Findroid knows of a download that it has not played.
    let stale = json!({ "PlaybackPositionTicks": 0, "Played": false, "IsFavorite": false });
    for id in [&film, &app.id_of("Alps")] {
        let path = format!("/UserItems/{id}/UserData");
        assert_eq!(app.get(&path), app.post(&path, &stale));
    }

    assert_eq!(heart("POST", &app.id_of("Coast"))["IsFavorite"], false);
    assert!(
        library.ask_with(&token_of(eva), "GET", "/playlist/favourites").text().contains("Harbour")
    );
}

fn check_filters(Household { app, .. }: &Household) {
    for (query, names) in [
        ("", "Alps, Coast, Harbour"),
        ("sortBy=IsFolder,SortName&sortOrder=Descending", "Harbour, Coast, Alps"),
        ("sortBy=ProductionYear", "Harbour, Alps, Coast"),
        ("sortBy=DatePlayed&sortOrder=Descending", "Harbour, Alps, Coast"),
        ("startIndex=1&limit=1", "Coast"),
        ("genres=nature%7CWestern", "Coast"),
        (&format!("genreIds={}", app.id_in("/Genres", "Drama")), "Harbour"),
        ("years=2020,2021", "Alps"),
        ("nameStartsWith=c", "Coast"),
        ("nameLessThan=C", "Alps"),
        ("filters=IsUnplayed", "Coast, Harbour"),
        ("isPlayed=true", "Alps"),
        ("filters=IsResumable", "Harbour"),
        ("isFavorite=true", "Harbour"),
        ("searchTerm=%25", ""),
        ("studios=Any", ""),
    ] {
        assert_eq!(app.names(&format!("{TITLES}&{query}")), names, "{query}");
    }
    assert_eq!(app.get(&format!("{TITLES}&limit=0"))["TotalRecordCount"], 3);
    assert_eq!(app.status(&format!("{TITLES}&limit=many")), 400);

    let actor = pick(&app.get(&format!("/Items/{}", app.id_of("Harbour"))), "/People/0/Id");
    assert_eq!(app.get(&format!("/Items/{actor}"))["Name"], "First Actor");
    wait_for("the search index", || {
        (app.names(&format!("{TITLES}&personIds={actor}")) == "Harbour").then_some(())
    });
}

#[test]
fn parts_editions_and_episodes_with_one_number_are_each_in_their_place() {
    let videos = [
        "Films/Long (2001) CD1.mp4",
        "Films/Long (2001) CD2.mp4",
        "Films/Long (2001) {edition-Extended}.mp4",
        "Shows/Coast/Coast S01E01 Dunes.mp4",
        "Shows/Coast/Coast S01E01 Sand.mp4",
        "Shows/Coast/Coast S01E02 Cliffs.mp4",
    ];
    let Household { app, .. } = &Household::with_film_and(&videos, &[]);

    let film = pick(&app.get(&format!("{TITLES}&searchTerm=long")), "/Items/*/Id");
    assert_eq!(app.get(&format!("/Items/{film}"))["PartCount"], 2);
    app.post(&format!("/UserPlayedItems/{film}"), &Value::Null);
    assert_eq!(
        pick(&app.get(&format!("/Videos/{film}/AdditionalParts")), "/Items/*/UserData/Played"),
        "true"
    );

    let edition = pick(&app.get(&format!("/Items/{film}/SpecialFeatures")), "/*/Id");
    app.post(&format!("/UserFavoriteItems/{edition}"), &Value::Null);
    assert_eq!(pick(&app.get(&format!("{TITLES}&isFavorite=true")), "/Items/*/Id"), edition);

    let episodes = format!("/Shows/{}/Episodes", app.id_of("Coast"));
    assert_eq!(app.names(&episodes), "Dunes, Sand, Cliffs");
    assert_eq!(
        app.names(&format!("{episodes}?startItemId={}", app.id_of("Dunes"))),
        "Dunes, Cliffs"
    );
}
