//! A form changes only what was changed in it.

use serde_json::json;

use super::temp_gateway::{Answer, TempGateway};

const OF_BROWSER: [(&str, &str); 2] =
    [("content-type", "application/x-www-form-urlencoded"), ("accept", "text/html")];

async fn submit(gateway: &TempGateway, path: &str, form: &str) -> Answer {
    gateway.send(&format!("POST {path}"), &OF_BROWSER, form).await
}

/// The hidden field that tells what the last form of a page has shown.
fn shown_in(page: &Answer) -> String {
    let (_, rest) =
        page.text.rsplit_once("name=\"shown\" value=\"").expect("the page has the field");
    format!("shown={}", rest.split('"').next().expect("it has a value"))
}

/// Opens a page, and returns [its hidden field](shown_in).
async fn open_form(gateway: &TempGateway, path: &str) -> String {
    shown_in(&gateway.send(&format!("GET {path}"), &OF_BROWSER, "").await)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_old_people_page_lifts_no_limit_and_keeps_what_was_typed() {
    let gateway = TempGateway::with_accounts().await;
    gateway.api("POST /accounts", json!({"name": "tom", "role": "viewer"})).await;
    let old_page = open_form(&gateway, "/people").await;
    gateway.api("PATCH /accounts/tom", json!({"only": ["Kids"], "age_limit": 8})).await;

    let form = "action=save&name=tom&display_name=Tommy&role=viewer&only=&unrated_in=&quota=";
    let unlimited = format!("{form}&reach=everything&age=&{old_page}");
    let conflict = submit(&gateway, "/people", &unlimited).await;
    assert_eq!(conflict.status, 409);
    for kept in [
        "changed the visible folders and the age limit",
        "value=\"Tommy\"",
        "value=\"8\"",
        "value=\"Kids\" checked",
    ] {
        assert!(conflict.text.contains(kept), "{kept}: {}", conflict.text);
    }

    // The link for a new password saves the form too.
    let form = form.replace("action=save", "action=invite");
    let limited = format!("{form}&reach=limited&folder=Kids&age=8&{}", shown_in(&conflict));
    let saved = submit(&gateway, "/people", &limited).await;
    assert!(saved.text.contains("The changes to tom were saved"), "{}", saved.text);
    let tom = &gateway.get_json("/accounts").await["items"][1];
    assert_eq!((tom["display_name"].as_str(), tom["age_limit"].as_u64()), (Some("Tommy"), Some(8)));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_old_page_of_a_folder_does_not_open_it() {
    let gateway = TempGateway::with_accounts().await;
    let video = gateway.add_video("Bath", "Home").await;
    let old_page = open_form(&gateway, "/edit?folder=Home").await;
    gateway.api("PUT /folders/viewers", json!({"folder": "Home", "viewers": []})).await;

    let form = format!("folder=Home&to=House&audience=everyone&{old_page}");
    let conflict = submit(&gateway, "/edit", &form).await;

    assert_eq!(conflict.status, 409);
    assert!(conflict.text.contains("value=\"chosen\" checked"));
    assert!(conflict.text.contains("value=\"House\""));
    assert_eq!(gateway.get_json(&format!("/videos/{video}")).await["private"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn old_pages_of_a_group_a_playlist_and_a_channel_undo_nothing() {
    let gateway = TempGateway::with_accounts().await;
    gateway.api("POST /accounts", json!({"name": "ben", "role": "viewer"})).await;
    gateway.api("POST /groups", json!({"name": "adults", "members": ["ben"]})).await;
    let playlist = gateway.api("POST /playlists", json!({"name": "Trips", "viewers": null})).await;
    let playlist = playlist["id"].as_str().expect("it has an id");
    let channel = gateway.api("POST /channels", json!({"name": "Club"})).await;
    let channel = channel["id"].as_str().expect("it has an id");

    for (page, action, (route, change), form) in [
        (
            "/people/groups?name=adults",
            "/people/groups",
            ("PATCH /groups/adults", json!({"remove": ["ben"]})),
            "name=adults&member=ben&member=admin",
        ),
        (
            &format!("/playlist/{playlist}/edit"),
            &format!("/playlist/{playlist}"),
            (&format!("PATCH /playlists/{playlist}"), json!({"viewers": []})),
            "name=Tours&audience=everyone",
        ),
        (
            &format!("/channel/{channel}/settings"),
            &format!("/channel/{channel}/settings"),
            (&format!("PATCH /channels/{channel}"), json!({"chat": "off"})),
            "name=Chess&chat=everyone",
        ),
    ] {
        let old_page = open_form(&gateway, page).await;
        gateway.api(route, change).await;
        let answer = submit(&gateway, action, &format!("action=save&{form}&{old_page}")).await;
        assert_eq!(answer.status, 409, "{page}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn restricting_a_folder_that_was_renamed_meanwhile_is_a_conflict() {
    let gateway = TempGateway::with_accounts().await;
    gateway.add_video("Bath", "Home").await;
    let old_page = open_form(&gateway, "/edit?folder=Home").await;
    gateway.api("POST /folders/rename", json!({"from": "Home", "to": "House"})).await;

    let form = format!("folder=Home&to=Home&audience=chosen&{old_page}");
    let conflict = submit(&gateway, "/edit", &form).await;
    assert_eq!(conflict.status, 409);
    assert!(conflict.text.contains("was renamed"), "{}", conflict.text);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_page_asks_before_it_merges_two_folders() {
    let gateway = TempGateway::with_accounts().await;
    let video = format!("/videos/{}", gateway.add_video("Bath", "Home").await);
    gateway.add_video("Roof", "House").await;
    let page = open_form(&gateway, "/edit?folder=Home").await;
    let form = format!("folder=Home&to=House&audience=everyone&{page}");

    let question = submit(&gateway, "/edit", &form).await.text;
    assert!(question.contains("would be merged"), "{question}");
    assert_eq!(gateway.get_json(&video).await["folder"], "Home");

    assert_eq!(submit(&gateway, "/edit", &format!("{form}&confirmed=true")).await.status, 303);
    assert_eq!(gateway.get_json(&video).await["folder"], "House");
}
