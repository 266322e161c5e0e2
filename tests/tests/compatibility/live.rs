//! Streams and messages as `tests/fixtures/make-live.sh` has saved them.

use vs_tests::saved_node;

use crate::live::stream::{AS_IT_IS, CLIP_FRAMES, Stream, decoded, send};

const STORED_FRAMES: u64 = 30;

#[test]
fn a_stored_recording_plays_and_a_stored_stream_goes_on() {
    let cluster = saved_node::start("live-v13.tar.gz");
    let tools = cluster.tools(0);
    assert_eq!(decoded(&tools.download_track("Ended", "v0"), "video"), STORED_FRAMES);
    assert_eq!(tools.items(&["chat", "ls", "Ended"])[0]["text"], "Hello");

    let paused = Stream::printed_by(tools, "live rotate-key Paused");
    send(&paused.rtmp_url, AS_IT_IS).ok();
    paused.await_recorded_ms(17_000);
    assert_eq!(paused.end(), STORED_FRAMES + CLIP_FRAMES);
}
