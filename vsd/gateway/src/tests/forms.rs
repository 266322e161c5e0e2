//! A form changes only what was changed in it.

use vs_tests::{
    http::Answer,
    line::{must, text, vsctl},
    secured::{Library, token_of},
};

use super::access::{FORM, PAGE};
use crate::browsing::household::write_video;

fn send(library: &Library, method: &str, path: &str, body: &str) -> Answer {
    let bearer = format!("Bearer {}", token_of(library.admin()));
    library.ask(method, path, &[FORM, PAGE, ("authorization", &bearer)], body)
}

/// The hidden field that tells what the last form of a page has shown.
fn shown_in(page: &Answer) -> String {
    let text = page.text();
    let (_, rest) = text.rsplit_once("name=\"shown\" value=\"").expect("the page has the field");
    format!("shown={}", rest.split('"').next().expect("it has a value"))
}

#[test]
fn an_old_people_page_lifts_no_limit_and_keeps_what_was_typed() {
    let library = Library::start(&[]);
    let admin = library.admin();
    must(admin, "user add tom --role viewer");
    let old_page = shown_in(&send(&library, "GET", "/people", ""));
    must(admin, "user set tom --only Kids --age 8");

    let form = "action=save&name=tom&display_name=Tommy&role=viewer&only=&unrated_in=&quota=";
    let conflict =
        send(&library, "POST", "/people", &format!("{form}&reach=everything&age=&{old_page}"));
    assert_eq!(conflict.status, 409);
    for kept in [
        "changed the visible folders and the age limit",
        "value=\"Tommy\"",
        "value=\"8\"",
        "value=\"Kids\" checked",
    ] {
        assert!(conflict.text().contains(kept), "{kept}: {}", conflict.text());
    }

    // The link for a new password saves the form too.
    let form = form.replace("action=save", "action=invite");
    let saved = send(
        &library,
        "POST",
        "/people",
        &format!("{form}&reach=limited&folder=Kids&age=8&{}", shown_in(&conflict)),
    );
    assert!(saved.text().contains("The changes to tom were saved"), "{}", saved.text());
    let tom = admin.items(&["user", "ls"]).pop().expect("he is the last");
    assert_eq!((tom["display_name"].as_str(), tom["age_limit"].as_u64()), (Some("Tommy"), Some(8)));
}

#[test]
fn an_old_page_of_a_folder_does_not_open_it() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let _ = admin.upload(&write_video(admin, "Bath.mp4"), &["--folder", "Home"]);
    let old_page = shown_in(&send(&library, "GET", "/edit?folder=Home", ""));
    must(admin, "folder viewers Home --nobody");

    let conflict = send(
        &library,
        "POST",
        "/edit",
        &format!("folder=Home&to=House&audience=everyone&{old_page}"),
    );

    assert_eq!(conflict.status, 409);
    assert!(
        conflict.text().contains("value=\"chosen\" checked")
            && conflict.text().contains("value=\"House\"")
    );
    assert_eq!(vsctl(admin, "show Bath -o json").ok().json()["private"], true);
}

#[test]
fn old_pages_of_a_group_a_playlist_and_a_channel_undo_nothing() {
    let library = Library::start(&[]);
    let admin = library.admin();
    for line in [
        "user add ben",
        "group add adults --members ben",
        "playlist create Trips --everyone",
        "live channel add Club",
    ] {
        must(admin, line);
    }
    let id_of = |list: &[&str], name: &str| {
        let listed =
            admin.items(list).into_iter().find(|item| item["name"] == name).expect("it is listed");
        text(&listed["id"]).to_owned()
    };
    let playlist = format!("/playlist/{}", id_of(&["playlist", "ls"], "Trips"));
    let channel = format!("/channel/{}/settings", id_of(&["live", "channel", "ls"], "Club"));

    for (page, action, closing, form) in [
        (
            "/people/groups?name=adults",
            "/people/groups",
            "group set adults --remove ben",
            "name=adults&member=ben&member=admin",
        ),
        (
            &format!("{playlist}/edit"),
            &playlist,
            "playlist set Trips --private",
            "name=Tours&audience=everyone",
        ),
        (&channel, &channel, "live channel set Club --chat off", "name=Chess&chat=everyone"),
    ] {
        let old_page = shown_in(&send(&library, "GET", page, ""));
        must(admin, closing);
        assert_eq!(
            send(&library, "POST", action, &format!("action=save&{form}&{old_page}")).status,
            409,
            "{page}"
        );
    }
}

#[test]
fn restricting_a_folder_that_was_renamed_meanwhile_is_a_conflict() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let _ = admin.upload(&write_video(admin, "Bath.mp4"), &["--folder", "Home"]);
    let old_page = shown_in(&send(&library, "GET", "/edit?folder=Home", ""));
    must(admin, "folder rename Home House");

    let conflict =
        send(&library, "POST", "/edit", &format!("folder=Home&to=Home&audience=chosen&{old_page}"));
    assert_eq!(conflict.status, 409);
    assert!(conflict.text().contains("was renamed"), "{}", conflict.text());
}

#[test]
fn the_page_asks_before_it_merges_two_folders() {
    let library = Library::start(&[]);
    let admin = library.admin();
    for folder in ["Home", "House"] {
        let _ = admin.upload(&write_video(admin, &format!("{folder}.mp4")), &["--folder", folder]);
    }
    let form = format!(
        "folder=Home&to=House&audience=everyone&{}",
        shown_in(&send(&library, "GET", "/edit?folder=Home", ""))
    );

    let question = send(&library, "POST", "/edit", &form).text();
    assert!(question.contains("would be merged"), "{question}");
    assert_eq!(admin.show("Home")["folder"], "Home");

    assert_eq!(send(&library, "POST", "/edit", &format!("{form}&confirmed=true")).status, 303);
    assert_eq!(admin.show("Home")["folder"], "House");
}
