//! `/dav/` with `gio`, which is what GNOME's file manager uses: `make apps`.

use std::fs;

use vs_tests::{Node, wait::wait_for};

use super::household::{titles, tree, upload, write_video};

/// The steps of a person, in a session of D-Bus that ends with them. `$1` is the library.
const STEPS: &str = r#"set -e
gio mount "$1" < /dev/null
gio list "$1/Films"
gio copy "$1/Films/Tide.mp4" fetched.mp4
gio copy videos/New.mp4 "$1/Films/New.mp4"
gio move "$1/Films/New.mp4" "$1/Family/Moved.mp4"
gio rename "$1/Family/Moved.mp4" Renamed.mp4 > /dev/null
gio list "$1/Family"
"#;

#[test]
#[ignore = "needs gvfs; run by `make apps`"]
fn gnome_lists_copies_renames_and_moves() {
    let node = Node::start(&[]);
    let tools = node.tools();
    upload(tools, &["Films/Tide.mp4", "Family/Old.mp4"]);
    write_video(tools, "New.mp4");
    fs::write(tools.home().join("steps.sh"), STEPS).expect("the file is written");

    let session = format!(
        "GVFS_DISABLE_FUSE=1 GIO_USE_VOLUME_MONITOR=unix dbus-run-session sh steps.sh dav://{}/dav",
        node.addr()
    );
    tools.shell(&session).ok().says(&["Tide.mp4", "Renamed.mp4"]);

    let read = |name: &str| fs::read(tools.home().join(name)).expect("the file is there");
    assert!(read("fetched.mp4") == read("videos/Films/Tide.mp4"));
    wait_for("the move", || (tree(tools) == ["Family 2", "Films 1"]).then_some(()));
    assert!(titles(tools, &["--folder", "Family"]).contains(&"Moved".to_owned()));
}
