//! The spellings that real apps use, and input that none would send.

use axum::http::{HeaderMap, HeaderName, HeaderValue};
use proptest::prelude::*;

use super::{
    client::{Client, token_in},
    ids::{ItemId, Named},
    params::Params,
    path::Path,
};

const ID: &str = "0f8fad5b-d9cb-469f-a165-70867728950e";

fn header(name: &'static str, value: &str) -> HeaderMap {
    let value = HeaderValue::from_bytes(value.as_bytes()).expect("it has no control characters");
    HeaderMap::from_iter([(HeaderName::from_static(name), value)])
}

#[test]
fn a_token_is_found_in_each_of_its_places() {
    for (name, value) in [
        ("authorization", r#"MediaBrowser Client="A", Device="x, Token=wrong", Token="t""#),
        ("authorization", "MediaBrowser Device=Zoë's 13\", new, Token=t, Client=Swiftfin iOS"),
        ("x-emby-authorization", r#"Emby token="t""#),
        ("x-emby-token", "t"),
        ("x-mediabrowser-token", "t"),
    ] {
        assert_eq!(
            token_in(&header(name, value), &Params::default()).as_deref(),
            Some("t"),
            "{value}"
        );
    }

    let without = header("authorization", r#"MediaBrowser Client="A", Token="""#);
    for query in ["ApiKey=t", "apikey=t", "api_key=t"] {
        assert_eq!(token_in(&without, &Params::of_query(Some(query))).as_deref(), Some("t"));
    }
    assert_eq!(token_in(&header("authorization", "Bearer Token=t"), &Params::default()), None);
}

#[test]
fn a_device_is_named_as_its_app_has_encoded_it() {
    let headers = header(
        "authorization",
        r#"MediaBrowser Client="Jellyfin+Android+TV", Device="K%C3%BCche""#,
    );
    assert_eq!(Client::of(&headers, &Params::default()).label(), "Jellyfin Android TV on Küche");
}

#[test]
fn paths_match_in_any_case_and_in_their_old_spellings() {
    for (path, pattern) in [
        (format!("/emby//videos/{ID}/STREAM.mkv/"), "/Videos/{item}/stream.{format}"),
        (format!("/Users/{ID}/Views"), "/UserViews"),
        (format!("/users/{ID}/items/resume"), "/UserItems/Resume"),
        (format!("/Users/{ID}/Items/{ID}"), "/Items/{item}"),
        (format!("/Users/{ID}/PlayedItems/{ID}"), "/UserPlayedItems/{item}"),
    ] {
        assert!(Path::parse(&path).matches(pattern).is_some(), "{path}");
    }
    for path in ["/Items/Latest", "/Items", &format!("/Items/{ID}/File"), &format!("/Itemss/{ID}")]
    {
        assert!(Path::parse(path).matches("/Items/{item}").is_none(), "{path}");
    }
}

#[test]
fn a_logged_path_has_no_id_and_no_secret() {
    let path = format!("/Videos/{ID}/{}/7/Master.m3u8", "a".repeat(43));
    assert_eq!(Path::parse(&path).redacted(), "/videos/*/*/*/master.m3u8");
}

#[test]
fn parameters_come_from_the_query_and_the_body() {
    let mut params = Params::of_query(Some("FIELDS=A,B&fields=C&Recursive=True&limit=many"));
    params
        .add_body(br#"{"positionTicks": 25000000.5, "StartTicks": -3, "Played": null}"#)
        .expect("it is JSON");

    assert_eq!(Vec::from_iter(params.list("fields")), ["A", "B", "C"]);
    assert_eq!([params.flag("recursive"), params.flag("Played")], [Some(true), None]);
    assert_eq!(params.time_ms("PositionTicks").ok(), Some(Some(2_500)));
    assert_eq!(params.time_ms("StartTicks").ok(), Some(Some(0)));
    assert!(params.parsed::<usize>("limit").is_err());
    assert!(params.add_body("[".repeat(100_000).as_bytes()).is_err());
}

/// Apps keep these ids with their downloads.
#[test]
fn the_ids_of_names_never_change() {
    let series = ItemId::named(Named::Series, "Coast");
    assert_eq!(series.to_string(), "000000000003800023c075a035f38897");
    assert_eq!(series, ItemId::named(Named::Series, "coast"));
    assert_ne!(ItemId::named(Named::Folder, "Coast"), ItemId::named(Named::Folder, "coast"));

    assert_eq!(series.season(2024).kind(), Some(Named::Season));
    assert_eq!(series.season(2024).series_and_number(), (series, 2024));
    assert_eq!(ID.parse::<ItemId>().expect("it is an id").kind(), None);
}

proptest! {
    #[test]
    fn any_path_is_logged_as_a_few_plain_words(path in "(/(Users|emby|Videos|str€am|0{32}|\\PC{0,40})){0,12}") {
        let path = Path::parse(&path);
        path.matches("/Videos/{item}/stream.{format}");
        let logged = path.redacted();
        prop_assert!(logged.len() < 256 && logged.bytes().all(|byte| byte.is_ascii_graphic()));
    }

    #[test]
    fn any_header_gives_names_of_a_limited_length(fields in "(Device|Token|[=\",% +]|\\PC{1,300}){0,20}") {
        let headers = header("authorization", &format!("MediaBrowser {fields}"));
        let client = Client::of(&headers, &Params::of_query(Some(&fields)));
        prop_assert!(client.device.chars().count() <= 256);
    }
}
