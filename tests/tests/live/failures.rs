//! LIVE-1 with real nodes: they die, lose their quorum, and run out of space.

use nix::sys::signal::Signal;
use tempfile::TempDir;
use vs_tests::{
    Cluster, Mount, Node, Timing, http, media::Clip, process, program, skip,
    storage::await_ids_healthy,
};

use super::stream::{
    AS_IT_IS, CLIP_FRAMES, SEGMENT_FRAMES, Stream, decoded, keep_sending, publisher, send,
};

#[test]
fn viewers_miss_nothing_when_the_leader_dies_and_one_slice_when_the_receiver_does() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let leader = cluster.await_leader();
    let [receiver, gateway] = cluster.others(leader)[..] else { panic!("there are three nodes") };
    let stream = Stream::create(cluster.tools(gateway), "Wedding");
    assert_eq!(stream.servers_at_first, 3);
    let hls = stream.hls(cluster.node(gateway).addr(), "source");
    let first = keep_sending(&stream.rtmp_url_at(cluster.tools(receiver)));

    let before = hls.current_segment();
    cluster.kill(leader);
    assert_eq!(decoded(&hls.download(before..before + 3), "video"), 3 * SEGMENT_FRAMES);
    cluster.restart(leader);

    // The publisher pauses, so that the time of a write does not count.
    process::signal(first.pid(), Signal::SIGSTOP);
    let whole_segments = hls.current_segment();
    stream.await_recorded_ms(whole_segments * 2_000);
    cluster.kill(receiver);
    stream.until("the notice", |row| row["reconnecting"] == true);

    cluster.tools(leader).await_available();
    send(&stream.rtmp_url_at(cluster.tools(leader)), AS_IT_IS).ok();
    hls.get(&format!("{}.m4s", whole_segments + 5));
    assert!(hls.playlist().contains("#EXT-X-DISCONTINUITY\n"));
    stream.until("all of the second take", |row| row["takes"] == 2 && row["reconnecting"] == true);
    assert!(stream.end() >= whole_segments * SEGMENT_FRAMES + CLIP_FRAMES);

    cluster.restart(receiver);
    await_ids_healthy(cluster.tools(gateway), &[stream.id], |_| true);
    cluster.assert_replicas_agree();
}

#[test]
fn without_a_quorum_viewers_go_on_for_a_while_and_all_that_they_saw_is_recorded_later() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let stream = Stream::create(cluster.tools(0), "Wedding");
    let hls = stream.hls(cluster.node(0).addr(), "source");
    let hurried = &mut publisher(
        "ffmpeg",
        "-readrate 6 -stream_loop -1",
        Clip::Standard,
        AS_IT_IS,
        &stream.rtmp_url,
    );
    let sending = program::start(hurried, None);
    stream.await_recorded_ms(1);

    let before = hls.current_segment();
    cluster.kill_all(&[1, 2]);
    assert_ne!(sending.wait().code, 0, "the publisher is disconnected");
    let seen = hls.current_segment();
    assert!(seen >= before + 5, "{before} {seen}");

    // This node cannot know of a newer stream, and a page would take 404 as final.
    let unknown = http::get(cluster.node(0).addr(), "/videos/Newer/messages?viewer=1");
    assert_eq!(unknown.expect("the node answers").status, 503);

    cluster.restart_all(&[1, 2]);
    stream.await_trouble("too few nodes");
    assert!(stream.end() >= seen * SEGMENT_FRAMES);
}

#[test]
fn a_full_disk_disconnects_the_publisher_and_keeps_the_recording() {
    let folder = TempDir::with_prefix("vs-test-disk-").expect("a temporary folder is created");
    let Some(disk) = Mount::new(folder.path(), "48m") else {
        return skip("mounting is not allowed");
    };
    let node = Node::start(&[&format!("storage.dirs={}", disk.path().display())]);
    let stream = Stream::create(node.tools(), "Wedding");

    let endless = &mut publisher(
        "ffmpeg",
        "-readrate 4 -stream_loop -1",
        Clip::Heavy,
        AS_IT_IS,
        &stream.rtmp_url,
    );
    assert_ne!(program::run(endless).code, 0);
    stream.await_trouble("space");
    assert!(stream.end() >= SEGMENT_FRAMES);
}
