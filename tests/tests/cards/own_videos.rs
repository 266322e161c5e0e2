//! An account below operator gets a video of its own, so that no other account can purge its only copy.

use std::fs;

use vs_tests::{
    Tools, http,
    line::{must, text, vsctl},
    program,
    secured::{Library, token_of},
    wait::poll_slowly,
};

use super::layouts::{assert_same_tree, write_file};

fn write_card(tools: &Tools) {
    for path in ["Birth.mp4", "Birth.xml", "notes.txt"] {
        write_file(&tools.home().join("card").join(path), path);
    }
}

fn videos_of(library: &Library, owner: &str) -> usize {
    library.admin().ls(&[]).iter().filter(|video| video["owner"] == owner).count()
}

#[test]
fn a_card_outlasts_the_purge_of_another_accounts_video() {
    let library = Library::start(&[]);
    let ben = library.add_user("ben", "uploader");
    let ana = library.add_user("ana", "editor");
    write_card(&ben);
    write_card(&ana);
    must(&ben, "upload -r card --all-files");
    let bens = text(&ben.show("Birth")["id"]).to_owned();

    let planned = ana.items(&["upload", "-r", "card", "--all-files", "--dry-run"]);
    assert!(planned.iter().all(|file| file["action"] != "skip"), "{planned:?}");

    let line =
        format!("{} upload -r card --all-files --folder Baby", program::path("vsctl").display());
    program::run(&mut ana.terminal(&line)).ok().says(&["added as a new video"]);

    must(&ben, &format!("purge {bens} --yes"));
    must(&ana, "verify card --copies 1");
    must(&ana, "download --folder Baby --to out --as-uploaded");
    assert_same_tree(&ana, "card", "out");
}

#[test]
fn a_companion_that_an_operator_has_added_is_stored_for_the_owner_too() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    write_file(&ana.home().join("first/Birth.mp4"), "Birth.mp4");
    must(&ana, "upload first/Birth.mp4");

    write_card(library.admin());
    must(library.admin(), "upload -r card");
    assert_eq!(
        library.admin().ls(&[]).len(),
        1,
        "an operator is answered with any account's video"
    );

    write_card(&ana);
    vsctl(&ana, "upload -r card").ok().says(&["1 other file kept"]);
    vsctl(&ana, "upload -r card").ok().says(&["1 other file already kept"]);
}

#[test]
fn a_form_webdav_and_a_watched_folder_give_a_video_of_ones_own() {
    let library = Library::start(&[]);
    write_card(library.admin());
    must(library.admin(), "upload card/Birth.mp4");
    let clip = fs::read(library.admin().home().join("card/Birth.mp4")).expect("it is read");

    let send = |name: &str, method: &str, path: &str, content_type: &str, body: &[u8]| {
        let bearer = format!("Bearer {}", token_of(&library.add_user(name, "uploader")));
        let headers = [("authorization", bearer.as_str()), ("content-type", content_type)];
        let answer =
            http::ask(library.tunnel.addr(), method, path, &headers, body).expect("it answers");
        assert!(answer.status < 400, "{}", answer.text());
    };

    let fields = "--part\r\nContent-Disposition: form-data; name=\"on_duplicate\"\r\n\r\nshow\r\n\
                  --part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"Birth.mp4\"\r\n\r\n";
    let form = [fields.as_bytes(), &clip, b"\r\n--part--\r\n"].concat();
    send("ana", "POST", "/upload", "multipart/form-data; boundary=part", &form);
    send("ben", "PUT", "/dav/Copy.mp4", "video/mp4", &clip);

    let eve = library.add_user("eve", "uploader");
    write_card(&eve);
    let watcher =
        program::start(eve.command("vsctl").args(["upload", "-r", "card", "--watch"]), None);

    for owner in ["eve", "ben", "ana"] {
        poll_slowly(&format!("the video of {owner}"), || {
            (videos_of(&library, owner) == 1).then_some(())
        });
    }
    watcher.kill();
}
