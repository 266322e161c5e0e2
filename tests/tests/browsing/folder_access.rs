//! Who sees the videos of a folder: viewers, links, and moves that would widen access.

use vs_tests::{
    line::{must, vsctl},
    secured::{Issued, Library, token_of},
};

use super::household::{id_of, titles, tree, upload, write_video};

const NOT_CONFIRMED: i32 = 12;

#[test]
fn a_private_video_changes_nothing_that_others_can_read() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let ben = library.add_user("ben", "viewer");
    upload(&ana, &["Shows/Coast S01E02.mp4"]);
    must(&ben, "video watched @last");
    let link = Issued::by(&ana, &["share", "--folder", "Shows"]);

    let watch_page = format!("/watch/{}", id_of(&ana, "@last"));
    let paths = [
        "/",
        &watch_page,
        "/videos",
        "/folders",
        "/folders?path=Shows",
        "/folders?path=Diary",
        "/series",
        "/series/Coast",
        "/series/Secret",
        "/lists/next",
        "/lists/recent",
        "/lists/recorded",
        "/dav/",
        "/dav/Shows/",
        "/dav/Diary/",
        link.path(),
    ];
    let read_all = || {
        let read = |path| library.ask_with(&token_of(&ben), "GET", path);
        let mut seen = paths.map(|path| read(path).text()).to_vec();
        seen.push(read("/health").json()["totals"]["videos"].to_string());
        seen.push(vsctl(&ben, "status -o json").ok().json()["videos"].to_string());
        seen.push(vsctl(&ben, "tag").ok().out());
        seen
    };
    let before = read_all();
    assert!(!before.contains(&"null".to_owned()), "{before:#?}");

    // Each would be a cover, a next episode, a series or a folder.
    for name in ["Coast S01E01.mp4", "Coast S01E03.mp4"] {
        let _ = ana.upload(&write_video(&ana, name), &["--private", "--folder", "Shows"]);
    }
    for folder in ["Diary", "Shows/Hidden"] {
        must(&ana, &format!("folder viewers {folder} --nobody"));
        let file = write_video(&ana, &format!("{folder}/Secret S01E01.mp4"));
        let _ = ana.upload(&file, &["--folder", folder]);
    }

    assert_eq!(tree(&ana), ["Diary 1", "Shows 4", "Shows/Hidden 1"]);
    assert_eq!(vsctl(&ana, "ls").ok().out().matches("private").count(), 4);
    for (before, after) in before.iter().zip(&read_all()) {
        assert_eq!(before, after);
    }
}

#[test]
fn viewers_and_links_follow_a_folder_and_a_wider_move_asks_first() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let ben = library.add_user("ben", "viewer");
    let cleo = library.add_user("cleo", "uploader");
    upload(&ana, &["Family/first.mp4", "Familiar/beside.mp4"]);
    must(&ana, "folder viewers Family ben");
    let link = Issued::by(&ana, &["share", "--folder", "Family"]);

    upload(&ana, &["Family/2024/later.mp4"]);
    let _ = ana.upload(&write_video(&ana, "own.mp4"), &["--private", "--folder", "Family"]);
    must(&ana, "folder rename Family Home");
    upload(&cleo, &["Home/foreign.mp4"]);

    let by_title = ["--sort", "title"];
    assert_eq!(titles(&ben, &by_title), ["beside", "first", "foreign", "later"]);
    assert_eq!(titles(&cleo, &by_title), ["beside", "foreign"]);

    let link_gets = |name: &str, file: &str| {
        let path = format!("{}/videos/{}/{file}", link.path(), id_of(&ana, name));
        library.ask("GET", &path, &[], "").status == 200
    };
    let names = ["first", "later", "own", "foreign", "beside"];
    let played: Vec<_> = names.into_iter().filter(|name| link_gets(name, "master.m3u8")).collect();
    assert_eq!(played, ["first", "later"]);
    assert!(!link_gets("first", "stream"), "the link allows no downloads");

    for wider in ["mv first /", "tag first folder=Open", "folder rename Home/2024 Open"] {
        vsctl(&ana, wider).exits(NOT_CONFIRMED).says(&["every account"]);
    }
    assert_eq!(titles(&cleo, &by_title), ["beside", "foreign"]);

    // Neither the old path, nor another spelling, nor the trash is a way out.
    must(&ana, "mv beside Home --yes");
    must(&ana, "rm beside");
    upload(&ana, &["Family/synced.mp4", "HOME/shouted.mp4"]);
    assert_eq!(titles(&cleo, &by_title), ["foreign"]);

    must(&ana, "mv first / --yes");
    assert_eq!(titles(&cleo, &by_title), ["first", "foreign"]);
    assert!(!link_gets("first", "master.m3u8"));
}
