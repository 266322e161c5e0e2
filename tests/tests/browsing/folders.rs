//! Folders and series, from the paths of files to lists.

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools, http,
    line::{must, vsctl},
};

use super::household::{column, id_of, titles, tree, upload, write, write_video};

fn place_in_series(tools: &Tools, name: &str) -> Value {
    let video = tools.show(name);
    json!([video["series"], video["season"], video["episode"]])
}

#[test]
fn paths_give_series_and_folders_and_a_move_keeps_the_series() {
    let node = Node::start(&[]);
    let tools = node.tools();
    upload(
        tools,
        &[
            "Shows/Coast/Staffel 1/10 - Ebb.mp4",
            "Shows/Coast/Staffel 1/S01E02.mp4",
            "Films/Summit.2002.1080p.BluRay/CD1/cd1.mp4",
        ],
    );

    let episodes = ["Coast S01E02", "Coast S01E10 Ebb"];
    assert_eq!(column(&tools.items(&["series", "ls", "coast"]), "title"), episodes);
    assert_eq!(titles(tools, &["--folder", "Films"]), ["Summit (2002) CD1"]);

    let listed = http::get(node.addr(), "/folders?path=Shows").expect("it answers").json();
    let coast = &listed["items"][0];
    assert_eq!(json!([coast["name"], coast["videos"]]), json!(["Coast", 2]));
    assert!(episodes.iter().any(|title| coast["cover_id"] == id_of(tools, title)), "{coast}");

    must(tools, "mv S01E02 cd1 Evening");
    must(tools, "folder rename Shows/Coast Sea");
    assert_eq!(tree(tools), ["Evening 2", "Sea 1", "Sea/Staffel 1 1"]);
    assert_eq!(place_in_series(tools, "S01E02"), json!(["Coast", 1, 2]));

    must(tools, "video edit cd1 --series Coast --season 2 --episode 1");
    let series = tools.items(&["series", "ls"]).remove(0);
    assert_eq!(json!([series["seasons"], series["episodes"]]), json!([2, 3]));

    assert_ne!(vsctl(tools, "mv cd1 nothing Sea").code, 0);
    assert_eq!(tree(tools), ["Evening 2", "Sea 1", "Sea/Staffel 1 1"]);
}

#[test]
fn uploading_again_fills_in_what_is_missing_and_keeps_what_was_set() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let plain = tools.upload(&write_video(tools, "Films/a.mp4"), &[]).id;
    let named = tools
        .upload(&write_video(tools, "Films/b.mp4"), &["--title", "Mine", "--folder", "Own"])
        .id;

    let nfo = "<movie><title>Tide</title><year>2008</year><plot>Sea & sand.</plot></movie>";
    write(tools, "Films/a.nfo", nfo);
    write(tools, "Films/b.nfo", nfo);
    upload(tools, &[]);

    let details = |id| {
        let video = tools.show(id);
        json!([video["title"], video["folder"], video["year"], video["description"]])
    };
    assert_eq!(details(&plain), json!(["Tide (2008)", "Films", 2008, "Sea & sand."]));
    assert_eq!(details(&named), json!(["Mine", "Own", 2008, "Sea & sand."]));
}
