//! The camera of a clip, and the space that folders take.

use serde_json::{Value, json};
use vs_tests::{Node, Tools, line::must, screen::Screen, secured::Library};

use super::clips::draw;
use crate::{
    browsing::household::{titles, upload, video_bytes, write},
    search::shelf::await_titles,
};

#[test]
fn clips_with_one_name_are_told_apart_by_their_cameras() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let tagged = "-metadata make=Sony -metadata model=ILCE-7M4 -timecode 01:02:03:04";
    draw(tools, "A/C0001.mov", "testsrc=s=64x36:r=50:d=1", &Vec::from_iter(tagged.split(' ')));
    draw(tools, "B/Other.mp4", "testsrc=s=64x36:r=25:d=1", &[]);
    upload(tools, &[]);

    let clip = tools.show("C0001");
    assert_eq!(
        json!([clip["camera"], clip["codec"], clip["fps"], clip["timecode"]]),
        json!(["Sony ILCE-7M4", "h264", 50.0, "01:02:03:04"])
    );
    assert_eq!(tools.show("Other")["camera"], Value::Null);

    assert_eq!(titles(tools, &["--filter", "fps>30"]), ["C0001"]);
    assert_eq!(titles(tools, &["--filter", "camera~sony"]), ["C0001"]);
    await_titles(tools, "sony", &["C0001"]);

    let listed = Screen::open(tools, 80, 24, "vsctl ls").shows(&["RECORDED", "FOLDER", "exit 0"]);
    assert!(!listed.contains("VIEWS") && !listed.contains("TAGS"), "{listed}");
}

#[test]
fn du_counts_shared_bytes_once_and_only_what_the_caller_sees() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let shared = video_bytes(admin, "shared");
    for folder in ["A", "B"] {
        let path = write(admin, &format!("{folder}.mp4"), &shared);
        let _ = admin.upload(&path, &["--folder", folder, "--on-duplicate", "new"]);
    }
    let own = write(admin, "Own.mp4", video_bytes(admin, "own"));
    let _ = admin.upload(&own, &["--folder", "B", "--private"]);

    let bytes_of = |name| admin.show(name)["physical_bytes"].as_u64().expect("it is a number");
    let [shared, own] = ["A", "Own"].map(bytes_of);
    let rows = |tools: &Tools| {
        let row = |it: &Value| json!([it["folder"], it["physical_bytes"], it["freed_bytes"]]);
        Value::from_iter(tools.items(&["du"]).iter().map(row))
    };
    let all = shared + own;
    assert_eq!(rows(admin), json!([["B", all, own], ["A", shared, 0], [null, all, all]]));

    let guest = library.add_user("ben", "viewer");
    assert_eq!(rows(&guest), json!([["A", shared, 0], ["B", shared, 0], [null, shared, shared]]));
    must(admin, "du B");
}
