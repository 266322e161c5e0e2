//! Guesses whose meaning depends on the videos of a library.

use serde_json::json;
use vs_tests::{
    Node,
    line::{must, vsctl},
    media::Clip,
    program,
    screen::Screen,
};

#[test]
fn a_wrong_guess_changes_no_video() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = tools.upload(&Clip::Tiny.path(), &["--title", "Algebra"]);

    must(tools, "trash ls Algebra");
    vsctl(tools, "share create Algebra").exits_nonzero().says(&["share ID"]);
    let screen = Screen::open(tools, 80, 24, "vsctl rm Linear Algebra");
    screen.shows(&["Linear", "continue with “Algebra”?"]);
    screen.press(&["Enter"]);
    screen.shows(&["exit 12"]);
    assert_eq!(tools.show(&video.id)["status"], "ready");

    // A script is not asked.
    vsctl(tools, "rm Linear Algebra").exits(9);
    for line in ["trash empty --yes", "trash rm Algebra --yes"] {
        vsctl(tools, line).exits(2).says(&["purge ID"]);
    }
    must(tools, "trash restore Algebra");

    must(tools, "tag set Algebra a=1 b");
    must(tools, "tag rm Algebra b");
    assert_eq!(tools.show(&video.id)["tags"], json!({ "a": "1" }));

    must(tools, "play Algebra --headless --no-clock");
    let opened =
        program::run(tools.command("vsctl").env("BROWSER", "echo").args(["open", "Algebra"])).ok();
    assert_eq!(opened.out().matches(&format!("/watch/{}\n", video.id)).count(), 2, "{opened}");

    // A title wins over the verb.
    must(tools, "video rename Algebra ls");
    must(tools, "trash ls");
    assert_eq!(tools.show(&video.id)["status"], "trashed");
}
