//! Streams and messages as `tests/fixtures/make-live.sh` has saved them.

use std::fs;

use vs_tests::{Cluster, program, repo};

use crate::live::stream::{AS_IT_IS, CLIP_FRAMES, Stream, decoded, send};

const STORED_FRAMES: u64 = 30;

#[test]
fn a_stored_recording_plays_and_a_stored_stream_goes_on() {
    let cluster = Cluster::start_with(1, &[], |_, node| {
        fs::create_dir_all(node.data_dir()).expect("the folder is made");
        let mut tar = program::bare("tar");
        tar.arg("-xzf").arg(repo::root().join("tests/fixtures/live-v13.tar.gz"));
        let _ = program::run(tar.args(["--strip-components=1", "-C"]).arg(node.data_dir())).ok();
    });
    let tools = cluster.tools(0);
    assert_eq!(decoded(&tools.download_track("Ended", "v0"), "video"), STORED_FRAMES);
    assert_eq!(tools.items(&["chat", "ls", "Ended"])[0]["text"], "Hello");

    let paused = Stream::printed_by(tools, "live rotate-key Paused");
    let _ = send(&paused.rtmp_url, AS_IT_IS).ok();
    paused.await_recorded_ms(17_000);
    assert_eq!(paused.end(), STORED_FRAMES + CLIP_FRAMES);
}
