//! A week in a family whose folder `Films` is for the adults, and whose child is limited to `Kids`.

use serde_json::{Value, json};
use vs_tests::{
    Output, Tools,
    line::{must, text, vsctl},
    program,
    secured::{Library, PASSWORD, log_in_as, token_of, typing},
};

use super::household::{id_of, titles, tree, upload, write_video};

const NOT_CONFIRMED: i32 = 12;
const BY_TITLE: [&str; 2] = ["--sort", "title"];
const FORM: (&str, &str) = ("content-type", "application/x-www-form-urlencoded");

struct Family {
    library: Library,
    /// An editor.
    partner: Tools,
    child: Tools,
}

impl Family {
    fn start() -> Self {
        let library = Library::start(&[]);
        let admin = library.admin();
        let partner = library.add_user("ben", "editor");
        typing(
            admin,
            &["user", "add", "Jörg", "--only", "Songs, Kids", "--password-stdin"],
            PASSWORD,
        )
        .ok();
        let child = admin.other_user("child");
        log_in_as(&child, "Jörg", PASSWORD).ok();

        must(admin, "group add adults --members ben");
        must(admin, "folder viewers Films group:adults");
        upload(admin, &["Films/Heat.mp4", "Films/Old/Metropolis.mp4", "Kids/Songs.mp4"]);
        Self { library, partner, child }
    }

    fn post(&self, tools: &Tools, path: &str, form: &str) -> String {
        let bearer = format!("Bearer {}", token_of(tools));
        self.library.ask("POST", path, &[("authorization", &bearer), FORM], form).text()
    }
}

/// Runs `vsctl` in a terminal, and types the answers.
fn answering(tools: &Tools, line: &str, answers: &str) -> Output {
    let command = format!("{} {line}", program::path("vsctl").display());
    program::run_with(&mut tools.terminal(&command), answers.as_bytes())
}

#[test]
fn a_new_film_is_not_put_beside_its_folder_unnoticed() {
    let Family { library, child, .. } = Family::start();
    let admin = library.admin();
    let guest = library.add_user("guest", "viewer");
    write_video(admin, "Films/Alien.mp4");

    let refused = vsctl(admin, "upload -r videos/Films");
    refused.exits(NOT_CONFIRMED).says(&["2 files", "upload in Films", "--folder=Films"]);
    assert_eq!(admin.ls(&[]).len(), 3);

    let offered = answering(admin, "upload -r videos/Films", "y\n").ok();
    offered.says(&["3 videos in Films, seen by admin and ben"]);
    assert_eq!(tree(admin), ["Films 3", "Films/Old 1", "Kids 1"]);

    write_video(admin, "Films/Slip.mp4");
    let slipped = vsctl(admin, "upload -r videos/Films --yes").ok();
    slipped.says(&["1 video in /, seen by every account but jorg"]);
    assert_eq!(titles(&guest, &BY_TITLE), ["Slip", "Songs"]);
    assert_eq!(titles(&child, &[]), ["Songs"]);
    assert_eq!(titles(admin, &["--as", "Jörg"]), ["Songs"]);
}

#[test]
fn a_closed_folder_is_noticed_beside_an_open_one() {
    let Family { library, .. } = Family::start();
    let admin = library.admin();
    let _ = library.add_user("guest", "viewer");
    must(admin, "folder viewers Shows/Late group:adults");
    upload(admin, &["Shows/Late/Crime.mp4", "Shows/Early/News.mp4"]);

    write_video(admin, "Shows/Early/Weather.mp4");
    vsctl(admin, "upload -r videos/Shows").ok().says(&["! the library has 2 files"]);

    write_video(admin, "Shows/Late/Horror.mp4");
    assert_eq!(vsctl(admin, "upload -r videos/Shows").code, NOT_CONFIRMED);
}

#[test]
fn a_film_that_is_uploaded_again_keeps_its_viewers_if_the_uploader_sees_it() {
    let Family { library, partner, .. } = Family::start();
    let guest = library.add_user("guest", "uploader");
    let file = library.admin().home().join("videos/Films/Heat.mp4");
    let line = format!("upload {}", file.display());

    answering(&partner, &line, "").ok().says(&["added as a new video", "seen by admin and ben"]);
    assert_eq!(library.admin().ls(&[]).len(), 4);

    answering(&guest, &line, "")
        .ok()
        .says(&["added as a new video", "seen by every account but jorg"]);
    assert_eq!(library.admin().ls(&[]).len(), 5);

    must(&partner, &line);
    assert_eq!(library.admin().ls(&[]).len(), 5, "a script is answered with the same video");
}

#[test]
fn allowing_the_child_one_film_asks_first_and_then_takes_it_from_nobody() {
    let Family { library, partner, child } = Family::start();
    let admin = library.admin();

    let refused = vsctl(admin, "video viewers Heat jorg");
    refused.fails(12, "VS-E1201").says(&[
        "jorg would not see it",
        "ben would no longer",
        "group:adults,jorg --move-to=/",
    ]);
    assert_eq!(refused.code, NOT_CONFIRMED);
    assert_eq!(vsctl(admin, "video viewers Heat --everyone").code, 0, "no other account is there");

    answering(admin, "video viewers Heat jorg", "y\n")
        .ok()
        .says(&["in /, seen by admin, ben and jorg"]);
    assert_eq!(titles(&child, &BY_TITLE), ["Heat", "Songs"]);
    vsctl(&partner, "show Heat").ok().says(&["ben: is a viewer of the video, in group:adults"]);
    assert_eq!(child.show("Heat")["audience"], Value::Null);

    let trashed = vsctl(&partner, "rm Heat").ok();
    assert!(!trashed.err.contains("vsctl purge"), "an editor may not: {}", trashed.err);
}

#[test]
fn pages_ask_before_they_do_half_and_make_one_link_for_one_form() {
    let family = Family::start();
    let guest = family.library.add_user("guest", "uploader");
    upload(&guest, &["Kids/Drawing.mp4"]);
    let [own, foreign] = ["Drawing", "Songs"].map(|title| id_of(&guest, title));

    let split = family.post(&guest, "/edit", "folder=Kids&to=Children");
    assert!(split.contains("split in two, because 1 video owned by others"), "{split}");
    let mixed =
        family.post(&guest, "/selection", &format!("action=trash&video={own}&video={foreign}"));
    assert!(mixed.contains("Continue with 1 video?") && !mixed.contains(&foreign), "{mixed}");
    assert_eq!(tree(&guest), ["Kids 2"]);

    let share = |nonce: &str| family.post(&guest, "/share", &format!("video={own}&nonce={nonce}"));
    assert_eq!(share("a"), share("a"));
    assert_ne!(share("a"), share("b"));
    assert_eq!(guest.items(&["share", "ls"]).len(), 2);
}

#[test]
fn a_program_makes_groups_and_links_and_sets_viewers() {
    let Family { library, child, .. } = Family::start();
    let admin = library.admin();
    let bearer = format!("Bearer {}", token_of(admin));
    let send = |method, path: &str, body: Value| {
        let headers = [("authorization", &*bearer), ("content-type", "application/json")];
        library.ask(method, path, &headers, &body.to_string())
    };

    assert_eq!(send("POST", "/groups", json!({"name": "7b"})).status, 201);
    assert_eq!(
        send("PATCH", "/groups/7b", json!({"add": ["jorg"]})).json()["members"],
        json!(["jorg"])
    );
    let metrics = library.ask_with(&token_of(admin), "GET", "/metrics").text();
    for line in ["accounts{role=\"editor\"} 1", "limited_accounts 1", "groups 2"] {
        assert!(metrics.contains(&format!("\nvsd_cluster_{line}\n")), "{line}");
    }

    let viewers = json!({"viewers": ["group:7b"]});
    assert!(
        send("PUT", "/videos/Heat/viewers", viewers.clone()).text().contains("would not see it")
    );
    assert_eq!(send("PUT", "/videos/Songs/viewers", viewers).json()["summary"], "admin and jorg");
    assert_eq!(library.ask_with(&token_of(admin), "DELETE", "/groups/7b").status, 204);
    assert_eq!(titles(&child, &[]), [""; 0]);

    let link = send("POST", "/shares", json!({"video": "Heat"})).json();
    let url = text(&link["url"]);
    let playlist = format!("{}/source.m3u8", &url[url.find("/s/").expect("it is a link")..]);
    assert_eq!(library.ask("GET", &playlist, &[], "").status, 200);
    let end = format!("/shares/{}", text(&link["id"]));
    assert_eq!(library.ask_with(&token_of(admin), "DELETE", &end).status, 204);
    assert_eq!(library.ask("GET", &playlist, &[], "").status, 401);
}

#[test]
fn limits_and_groups_come_back_from_a_backup_and_a_limit_that_was_dropped_comes_back_closed() {
    let Family { library, .. } = Family::start();
    let admin = library.admin();
    must(admin, "folder rename Kids Children");
    let backup = admin.home().join("backup");
    must(admin, "backup create backup");

    let restored = Library::start(&[]);
    must(restored.admin(), &format!("backup restore {}", backup.display()));
    assert_eq!(titles(restored.admin(), &["--as", "Jörg"]), ["Songs"]);
    assert_eq!(titles(restored.admin(), &["--as", "ben"]).len(), 3);
    assert_eq!(restored.admin().items(&["group", "ls"])[0]["members"], json!(["ben"]));
}
