//! The buffer beyond `--mem`, and beyond the end of a video.

use std::sync::atomic::Ordering;

use vs_core::{hash::Hash, manifest::TrackKind};

use crate::{
    fake::{FakeCluster, Fault, OTHER_ID, TrackData, VIDEO_ID},
    machine::wait_until,
    served::{Served, number},
};

#[test]
fn buffer_above_mem_goes_to_disk_if_that_is_writable() {
    const MEMORY: u64 = 32 << 20;
    let mut track = TrackData::noise("v0", TrackKind::Video, 24, 250, 1000);
    track.segments.iter_mut().for_each(|segment| *segment = segment.repeat(2000));
    let hash = Hash::of(&track.bytes()).to_string();
    let fake = FakeCluster::start(vec![track], 1);
    for (folder, is_writable) in [(".", true), ("missing", false)] {
        let mut command =
            fake.command(&["--mem", "32MiB", "--speed", "0.25", "--report", "report", VIDEO_ID]);
        let player = Served::start(command.env("TMPDIR", fake.machine.path(folder)));
        player.act("pause");
        player.wait_for(|status| {
            assert!(number(status, "held_bytes") <= MEMORY, "{status}");
            let is_full = status["in_flight"] == 0 && number(status, "bytes_fetched") > MEMORY / 2;
            is_full && (number(status, "spilled_bytes") > 10_000_000) == is_writable
        });
        player.control(serde_json::json!({ "action": "speed", "speed": 4 }));
        player.act("resume");
        assert_eq!(player.end().matches("is limited to --mem").count(), usize::from(!is_writable));
        assert!(fake.machine.read("report").contains(&hash));
    }
}

#[test]
fn next_video_is_prefetched_and_counted_only_when_played() {
    let fake =
        FakeCluster::start(vec![TrackData::noise("v0", TrackKind::Video, 10, 2_000, 10_000)], 1);
    let served = &fake.nodes[0].served;
    let views = || fake.views.load(Ordering::Relaxed);
    let player = Served::start(&mut fake.command(&[VIDEO_ID, OTHER_ID, VIDEO_ID, OTHER_ID]));
    wait_until(|| (served.load(Ordering::Relaxed) > 12).then_some(()).ok_or("no prefetch"));
    let prefetched_ms =
        number(&player.wait_for(|status| status["video"] == VIDEO_ID), "position_ms");
    player.wait_for(|status| number(status, "position_ms") > prefetched_ms + 500);
    player.wait_for(|_| views() > 0);
    assert_eq!(views(), 1);
    // From now on no chunk arrives.
    fake.set_fault(0, Fault::Silent);
    player.seek(20_000);
    player.wait_for(|status| {
        status["video"] == OTHER_ID && (100..2_000).contains(&number(status, "position_ms"))
    });
    fake.set_fault(0, Fault::None);
    player.act("next");
    player.wait_for(|status| status["video"] == VIDEO_ID && views() == 3);
    assert_eq!(player.quit().matches("played ").count(), 3, "quitting ends the list");
    assert_eq!(views(), 3);
}
