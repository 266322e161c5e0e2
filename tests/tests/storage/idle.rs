//! A library in which nothing happens leaves its disks alone.

use std::{
    thread,
    time::{Duration, Instant},
};

use nix::sys::inotify::{AddWatchFlags, InitFlags, Inotify};
use vs_tests::{
    Node, http,
    line::{must, vsctl},
    media::Clip,
    wait::wait_for,
};

/// With short waits, an idle leader ticks this often.
const IDLE_TICK: Duration = Duration::from_secs(10);

#[test]
fn an_idle_node_is_browsed_without_touching_its_chunks_and_hardly_writes() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let get = |path: &str| {
        assert_eq!(http::get(node.addr(), path).expect("it answers").status, 200, "{path}")
    };
    let last_index = || node.metrics()["vsd_raft_last_index"];

    let id = tools.upload(&Clip::Short.path(), &["--title", "Tide", "--wait", "ready"]).id;
    let thumbnail = format!("/videos/{id}/thumbnail.jpg");
    get(&thumbnail);
    must(tools, "scrub pause");

    let chunks = node.data_dir().join("chunks");
    let is_saved = || {
        std::fs::read_to_string(chunks.join("scrub.toml"))
            .is_ok_and(|it| it.contains("paused = true"))
    };
    wait_for("the checkpoint of the scrub", || is_saved().then_some(()));
    wait_for("the ticks to pause", || {
        let before = last_index();
        thread::sleep(Duration::from_secs(4));
        (last_index() <= before).then_some(())
    });

    // The directory is listed once more, a few seconds after its last change.
    let inotify = Inotify::init(InitFlags::IN_NONBLOCK).expect("inotify is there");
    inotify.add_watch(&chunks, AddWatchFlags::IN_ALL_EVENTS).expect("it is watched");
    wait_for("the last listing", || {
        thread::sleep(Duration::from_secs(3));
        inotify.read_events().is_err().then_some(())
    });

    let began = Instant::now();
    let first_index = last_index();
    for line in ["ls", "find tide", "status", "df", "show Tide", "video stats Tide"] {
        must(tools, line);
    }
    for path in ["/", "/?q=tide", &thumbnail, "/healthz", "/readyz"] {
        get(path);
    }
    wait_for("a tick", || (last_index() > first_index).then_some(()));

    assert!(last_index() - first_index <= 1.0 + began.elapsed().div_duration_f64(IDLE_TICK));
    let touched: Vec<_> = inotify.read_events().unwrap_or_default();
    assert!(touched.is_empty(), "{touched:?}");

    // A view wakes it, and is counted for its day.
    http::ask(node.addr(), "POST", &format!("/videos/{id}/views"), &[], &[]).expect("it answers");
    vsctl(tools, "video stats Tide --days 2")
        .ok()
        .says(&["█", "1 view and 0:00 watched in 2 days"]);
    assert_eq!(tools.ls(&["--sort", "trending"])[0]["week_views"], 1);
}
