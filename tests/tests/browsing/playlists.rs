//! Playlists and marks to skip. Who sees what in a playlist is tested in `vsd-library`.

use serde_json::json;
use vs_tests::{
    Node, Tools,
    line::{must, vsctl},
    program::{bare, run},
    screen::Screen,
    secured::{Issued, Library},
    wait::wait_for,
};

use super::household::{column, id_of, titles, upload, write};

#[track_caller]
fn titles_in(tools: &Tools, playlist: &str) -> Vec<String> {
    column(&tools.items(&["playlist", "show", playlist]), "title")
}

#[test]
fn a_playlist_keeps_its_order_through_the_trash_and_plays_in_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    upload(tools, &["a.mp4", "b.mp4", "c.mp4"]);

    assert_eq!(vsctl(tools, "playlist create Course a typo").code, 5);
    must(tools, "playlist create Course c a");
    must(tools, "playlist add Course b a --position 1");
    must(tools, "playlist mv Course a --before c");
    must(tools, "playlist rm Course b --dry-run");
    must(tools, "rm a");
    assert_eq!(titles_in(tools, "Course"), ["b", "c"]);
    must(tools, "restore a");
    assert_eq!(titles_in(tools, "course"), ["b", "a", "c"]);

    let played = tools.vsplay(&["--playlist", "Course", "--headless", "--no-clock", "-v"]).ok();
    let order = played
        .err
        .lines()
        .filter_map(|line| line.split_once("playing title="))
        .map(|(_, title)| title);
    assert_eq!(String::from_iter(order).replace('"', ""), "bac");

    tools.vsctl(&["playlist", "set", "Course", "--name", "Algebra"]).ok();
    let m3u = vs_tests::http::get(node.addr(), "/playlists/Algebra/playlist.m3u")
        .expect("it answers")
        .text();
    let urls: Vec<_> = m3u.lines().filter(|line| !line.starts_with('#')).collect();
    assert!(urls.len() == 3 && urls[0].contains(&id_of(tools, "b")), "{m3u}");
    run(bare("ffprobe").args(["-v", "error", urls[0]])).ok();

    vsctl(tools, "playlist delete Algebra").fails(12, "VS-E1201");
    must(tools, "playlist delete Algebra --yes");
    assert_eq!(column(&tools.items(&["playlist", "ls"]), "name"), ["Favourites", "Watch later"]);
    assert_eq!(titles(tools, &[]).len(), 3);
    vsctl(tools, "events --since 0").ok().says(&[
        "playlist.added",
        "playlist.changed",
        "playlist.removed",
    ]);
}

#[test]
fn clips_are_shared_by_one_link_and_all_comes_back_from_a_backup() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let ben = library.add_user("ben", "viewer");
    upload(&ana, &["a.mp4", "b.mp4", "c.mp4"]);
    upload(library.admin(), &["other.mp4"]);
    let [a, b, c] = ["a", "b", "c"].map(|name| id_of(&ana, name));
    assert_eq!(titles(&ben, &["--filter", "owner=admin"]), ["other"]);

    let link = Issued::by(&ana, &["share", "b", "a"]);
    let plays = |library: &Library, id: &str| {
        library.ask("GET", &format!("{}/videos/{id}/master.m3u8", link.path()), &[], "").status
    };
    assert_eq!([&a, &b, &c].map(|id| plays(&library, id)), [200, 200, 404]);
    let m3u = library.ask("GET", &format!("{}/playlist.m3u", link.path()), &[], "").text();
    assert!(m3u.contains(&format!("{}/videos/{b}/", link.path())), "{m3u}");

    must(&ben, "playlist add favourites c a");
    must(&ben, "video skip intro");
    must(&ana, "video mark a intro --to 2");
    assert_eq!(vsctl(&ben, "video mark a intro --rm").code, 4);
    assert_eq!(column(&ben.items(&["playlist", "ls"]), "name"), ["Favourites", "Watch later"]);

    let backup = library.node.work_dir().join("backup").display().to_string();
    must(library.admin(), &format!("backup create {backup}"));
    must(library.admin(), &format!("backup verify {backup}"));
    let new = Library::start(&[]);
    let ben = new.add_user("ben", "viewer");
    vsctl(new.admin(), &format!("backup restore {backup}")).ok().says(&["restored 2 playlists"]);
    must(new.admin(), "share resume --all");

    assert_eq!([&a, &b, &c].map(|id| plays(&new, id)), [200, 200, 404]);
    assert_eq!(vsctl(&ben, "video skip").ok().out(), "intro\n");
    let shown = ben.show("a");
    assert_eq!(
        json!([shown["favourites"], shown["marks"]]),
        json!([1, [{"kind": "intro", "start_ms": 0, "end_ms": 2_000}]])
    );

    // A second restore undoes nothing that was done since.
    must(&ben, "playlist rm favourites c");
    must(new.admin(), &format!("backup restore {backup}"));
    assert_eq!(titles_in(&ben, "favourites"), ["a"]);
}

#[test]
fn vsplay_skips_the_marks_of_a_download_and_offers_the_next_video_at_the_credits() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let details = json!({
        "duration": 12,
        "chapters": [{"start_time": 0, "title": "Opening"}, {"start_time": 4, "title": "Sets"}],
        "sponsorblock_chapters": [
            {"start_time": 4, "end_time": 9, "category": "sponsor", "type": "skip"},
            {"start_time": 9, "end_time": 12, "category": "outro", "type": "skip"},
        ],
    });
    write(tools, "first.info.json", details.to_string());
    upload(tools, &["first.mp4", "second.mp4"]);
    assert_eq!(
        column(&tools.items(&["video", "mark", "first"]), "kind"),
        ["intro", "sponsor", "credits"]
    );
    for wrong in ["recap --from 5 --to 3", "recap --from 13", "outro --to 3", "intro"] {
        assert_eq!(vsctl(tools, &format!("video mark first {wrong}")).code, 2, "{wrong}");
    }
    must(tools, "playlist create Course first second");
    must(tools, "video skip sponsor");

    let player = Screen::open(tools, 100, 30, "vsplay --playlist Course --speed 0.25 --video off");
    player.shows(&["1 of 2", "enter skips the intro"]);
    player.press(&["Enter"]);
    player.shows(&["skipped the sponsor"]);
    player.press(&["Space", "F"]);
    player.shows(&["enter plays the next video"]);
    player.press(&["Enter"]);
    player.shows(&["second", "2 of 2"]);

    assert_eq!(titles_in(tools, "favourites"), ["first"]);
    wait_for("the credits to count as its end", || {
        (tools.show("first")["watched"] == true).then_some(())
    });
}
