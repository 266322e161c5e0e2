//! Whole videos played in simulated time.

mod simulation;
mod subjects;

use std::time::Duration;

use vs_core::{
    id::{NodeId, Version},
    layout::Scheme,
    manifest::TrackKind,
};
use vsplay_core::{
    event::{EndReason, Event, LogMessage},
    placement::Placement,
    settings::{PlayerSettings, STALL_TIMEOUT_LAST_NODE},
    snapshot::PlaybackState,
};

use crate::simulation::{AUDIO, NodeMode, PlayerSim, SimNode, SimScheme, TrackShape, VIDEO};

fn s(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

fn fast(count: usize) -> Vec<SimNode> {
    vec![SimNode::new(100_000_000, 2); count]
}

fn with_audio(settings: PlayerSettings, nodes: Vec<SimNode>) -> PlayerSim {
    PlayerSim::new(settings, &[VIDEO, AUDIO], nodes)
}

#[test]
fn plays_to_the_end_in_real_time() {
    let mut sim = with_audio(PlayerSettings::default(), fast(1));
    sim.run(s(200));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    assert!(sim.fed_all());
    let report = sim.report();
    assert_eq!((report.rebuffer_count, report.played_ms), (0, 120_000));
    assert!(report.startup_ms.is_some_and(|ms| ms < 300), "{report:?}");
    assert!((120..122).contains(&sim.now.as_secs()), "{:?}", sim.now);
    assert!(report.avg_buffer_ms > 20_000, "{report:?}");
    assert_eq!(report.bytes_wasted, 0);
}

#[test]
fn without_real_time_it_plays_as_fast_as_data_arrives() {
    let mut sim =
        with_audio(PlayerSettings { real_time: false, ..PlayerSettings::default() }, fast(1));
    sim.run(s(60));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    assert!(sim.fed_all());
    // 12 × 5.16 MB at 100 Mbit/s take 5 s.
    assert!(sim.now < s(7), "{:?}", sim.now);
    let report = sim.report();
    assert_eq!((report.rebuffer_count, report.rebuffer_ms, report.played_ms), (0, 0, 120_000));
}

#[test]
fn slow_outputs_throttle_fetching() {
    let high_bitrate = TrackShape { segment_bytes: 60_000_000, segments: 6, ..VIDEO };
    for (real_time, shape) in [(false, VIDEO), (true, high_bitrate)] {
        let settings =
            PlayerSettings { real_time, memory_bytes_max: 32 << 20, ..PlayerSettings::default() };
        let mut sim = PlayerSim::new(settings, &[shape, AUDIO], vec![SimNode::new(400_000_000, 1)]);
        sim.outputs = false;
        sim.run(s(100));
        assert_eq!(sim.ended, None, "{real_time}");
        sim.outputs = true;
        sim.run(s(200));
        assert_eq!(sim.ended, Some(EndReason::Completed), "{real_time}");
        assert!(sim.fed_all());
    }
}

/// The video needs 4.13 Mbit/s.
#[test]
fn bandwidth_a_fifth_above_the_bitrate_is_enough() {
    let mut sim = with_audio(PlayerSettings::default(), vec![SimNode::new(4_954_000, 20)]);
    sim.run(s(200));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    let report = sim.report();
    assert_eq!(report.rebuffer_count, 0, "{report:?}");
    let started = sim.notes.iter().find_map(|note| {
        if let LogMessage::Started { after } = note { Some(*after) } else { None }
    });
    assert!(started.is_some_and(|after| after < s(12)), "{started:?}");
}

#[test]
fn bandwidth_below_the_bitrate_stalls_and_plays_everything() {
    let mut sim = with_audio(PlayerSettings::default(), vec![SimNode::new(3_000_000, 20)]);
    sim.run(s(400));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    let report = sim.report();
    assert!(report.rebuffer_count >= 1 && report.rebuffer_ms > 10_000, "{report:?}");
    assert_eq!(report.played_ms, 120_000);
    let total = sim.now.as_millis() - u128::from(report.played_ms) - u128::from(report.rebuffer_ms);
    assert!(total < 30_000, "playing, stalling and starting are all there is: {total}");
}

#[test]
fn a_node_that_dies_costs_no_stall() {
    for mode in [NodeMode::Dead, NodeMode::Frozen, NodeMode::Corrupting, NodeMode::Empty] {
        let mut sim = with_audio(PlayerSettings::default(), vec![SimNode::new(20_000_000, 5); 3]);
        sim.run(s(15));
        sim.nodes.get_mut(&NodeId(1)).expect("there").mode = mode;
        sim.run(s(200));
        assert_eq!(sim.ended, Some(EndReason::Completed), "{mode:?}");
        let report = sim.report();
        assert_eq!(report.rebuffer_count, 0, "{mode:?} {report:?}");
        // A node that does not even answer pings may be left out before it is asked.
        let answers = matches!(mode, NodeMode::Corrupting | NodeMode::Empty);
        assert!(report.failovers >= u64::from(answers), "{mode:?} {report:?}");
        assert!(sim.fed_all());
    }
}

#[test]
fn a_frozen_node_delays_the_start_by_less_than_a_second() {
    let mut nodes = vec![SimNode::new(100_000_000, 5); 3];
    nodes[0].mode = NodeMode::Frozen;
    let mut sim = with_audio(PlayerSettings::default(), nodes);
    sim.run(s(3));
    assert_eq!(sim.player.state(), PlaybackState::Playing);
    assert!(sim.report().startup_ms.is_some_and(|ms| ms < 1_000));
}

#[test]
fn failing_node_is_excluded() {
    let mut nodes = fast(3);
    nodes[1].mode = NodeMode::Corrupting;
    let mut sim = with_audio(PlayerSettings::default(), nodes);
    sim.run(s(200));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    let asked = sim.asked.iter().filter(|(node, _)| *node == NodeId(2)).count();
    assert!(asked < 12, "asked {asked} times");
    let blamed = sim
        .player
        .snapshot(sim.now)
        .nodes
        .into_iter()
        .find(|node| node.id == NodeId(2))
        .expect("listed");
    assert!(blamed.bad_copies >= 1 && blamed.chunks == 0, "{blamed:?}");
}

#[test]
fn equal_nodes_share_the_load() {
    let mut sim = with_audio(PlayerSettings::default(), vec![SimNode::new(10_000_000, 5); 3]);
    sim.run(s(200));
    for node in sim.report().nodes {
        assert!(node.share > 0.15, "{node:?}");
    }
}

#[test]
fn playback_resumes_after_a_full_outage() {
    let mut sim = with_audio(PlayerSettings::default(), fast(2));
    sim.run(s(10));
    sim.nodes.values_mut().for_each(|node| node.mode = NodeMode::Dead);
    sim.metadata = false;
    sim.run(s(45));
    assert_eq!(sim.player.state(), PlaybackState::Rebuffering);
    sim.nodes.values_mut().for_each(|node| node.mode = NodeMode::Up);
    sim.run(s(200));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    assert_eq!(sim.report().rebuffer_count, 1);
}

#[test]
fn lasting_outage_ends_playback() {
    let mut sim = with_audio(PlayerSettings::default(), fast(2));
    sim.run(s(10));
    sim.nodes.values_mut().for_each(|node| node.mode = NodeMode::Dead);
    sim.run(s(300));
    assert!(matches!(sim.ended, Some(EndReason::ChunkLost { .. })), "{:?}", sim.ended);
    assert!((60..90).contains(&sim.now.as_secs()), "buffer and timeout: {:?}", sim.now);
}

#[test]
fn lost_chunk_ends_playback_only_when_reached() {
    for (mode, real_time) in
        [(NodeMode::Corrupting, true), (NodeMode::Empty, true), (NodeMode::Corrupting, false)]
    {
        let mut sim = with_audio(
            PlayerSettings { real_time, ..PlayerSettings::default() },
            vec![SimNode::new(40_000_000, 5); 2],
        );
        sim.run(s(2));
        let fed = sim.fed[0].len();
        assert!(fed >= 2);
        sim.nodes.values_mut().for_each(|node| node.mode = mode);
        sim.run(s(200));
        let Some(EndReason::ChunkLost { at, .. }) = sim.ended else { panic!("{:?}", sim.ended) };
        assert_eq!(sim.fed[at.track].iter().filter(|fed| **fed == at).count(), 0);
        if real_time {
            assert!(sim.report().played_ms > 5_000, "the buffer is played");
        }
    }
}

/// Returns a player that skips gaps, and whose nodes have lost all that is not in its buffer.
fn before_a_gap() -> PlayerSim {
    let settings = PlayerSettings { skips_gaps: true, ..PlayerSettings::default() };
    let mut sim = with_audio(settings, vec![SimNode::new(40_000_000, 5); 2]);
    sim.run(s(2));
    sim.nodes.values_mut().for_each(|node| node.mode = NodeMode::Empty);
    sim
}

#[test]
fn lost_segments_are_skipped_for_a_viewer() {
    let mut sim = before_a_gap();
    while sim.ended.is_none() && sim.player.position() < s(60) {
        sim.run(Duration::from_millis(10));
    }

    sim.nodes.values_mut().for_each(|node| node.mode = NodeMode::Up);
    sim.run(s(400));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    assert!((30_000..120_000).contains(&sim.report().played_ms));
}

#[test]
fn a_gap_that_reaches_the_end_fails() {
    let mut sim = before_a_gap();
    sim.run(s(400));
    assert!(matches!(sim.ended, Some(EndReason::ChunkLost { .. })), "{:?}", sim.ended);
    assert!(sim.report().played_ms > 5_000, "the buffer is played");
}

#[test]
fn lost_first_chunk_fails_at_once() {
    let mut nodes = fast(2);
    nodes.iter_mut().for_each(|node| node.mode = NodeMode::Corrupting);
    let mut sim = with_audio(PlayerSettings::default(), nodes);
    sim.run(s(100));
    assert!(matches!(sim.ended, Some(EndReason::ChunkLost { .. })));
    assert!(sim.now < s(2), "{:?}", sim.now);
    assert_eq!((sim.fed.concat(), sim.views), (vec![], 0));
}

#[test]
fn moved_chunks_are_found_after_reloading_placement() {
    for real_time in [true, false] {
        let mut sim =
            with_audio(PlayerSettings { real_time, ..PlayerSettings::default() }, fast(4));
        let moved = sim.placement.clone();
        let nodes = [1, 2].map(NodeId).to_vec();
        sim.send(Event::Placement(Placement {
            nodes: nodes.clone(),
            layouts: vec![],
            ..moved.clone()
        }));
        sim.run(s(1));
        nodes.iter().for_each(|id| sim.nodes.get_mut(id).expect("there").mode = NodeMode::Empty);
        sim.newer = Some(moved);
        sim.run(s(200));
        assert_eq!(
            (&sim.ended, sim.fed_all()),
            (&Some(EndReason::Completed), true),
            "real_time: {real_time}"
        );
        assert!(sim.newer.is_none());
    }
}

#[test]
fn change_to_erasure_coding_during_playback() {
    let mut sim =
        PlayerSim::with(PlayerSettings::default(), &[VIDEO, AUDIO], fast(5), SimScheme::Striped);
    let coded = sim.forget_parity();
    let placement = Placement { version: Version(2), ..sim.placement.clone() };
    sim.send(Event::Placement(Placement { scheme: Scheme::Replicate(3), ..sim.placement.clone() }));
    sim.run(s(5));
    sim.parts = coded;
    sim.send(Event::Placement(placement));
    sim.run(s(1));
    [1, 2]
        .map(NodeId)
        .iter()
        .for_each(|id| sim.nodes.get_mut(id).expect("there").mode = NodeMode::Dead);
    sim.run(s(200));
    assert_eq!((&sim.ended, sim.fed_all()), (&Some(EndReason::Completed), true));
    assert!(sim.rebuilt > 0, "two of five nodes had chunks that are needed");
}

#[test]
fn start_without_data_times_out() {
    for real_time in [true, false] {
        let mut nodes = fast(1);
        nodes[0].mode = NodeMode::Frozen;
        let mut sim = with_audio(PlayerSettings { real_time, ..PlayerSettings::default() }, nodes);
        sim.run(s(100));
        assert_eq!(sim.ended, Some(EndReason::StartTimedOut));
        assert!(sim.now <= s(31) && sim.now >= STALL_TIMEOUT_LAST_NODE);
    }
}

#[test]
fn metadata_is_needed_only_to_start() {
    let mut sim = with_audio(PlayerSettings::default(), fast(1));
    sim.run(s(1));
    sim.metadata = false;
    sim.run(s(200));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    assert_eq!(sim.report().rebuffer_count, 0);
}

#[test]
fn pause_stops_the_clock_but_not_fetching() {
    let mut sim = with_audio(PlayerSettings::default(), vec![SimNode::new(8_000_000, 5)]);
    sim.run(s(5));
    let position = sim.player.position();
    let buffered = sim.fed[0].len();
    sim.send(Event::Pause);
    sim.run(s(300));
    assert_eq!((sim.player.state(), sim.player.position()), (PlaybackState::Paused, position));
    assert!(sim.fed[0].len() > buffered);
    sim.send(Event::Resume);
    sim.run(s(200));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    assert_eq!(sim.report().rebuffer_count, 0);
}

#[test]
fn seek_cancels_fetches_and_is_not_a_stall() {
    let mut sim = with_audio(PlayerSettings::default(), vec![SimNode::new(8_000_000, 5)]);
    sim.run(s(4));
    sim.send(Event::Seek(s(95)));
    assert!(sim.cancelled > 0, "fetches from the old position are still running");
    sim.run(s(10));
    assert_eq!(sim.fed[0].first().map(|at| at.segment), Some(9));
    assert_eq!(sim.player.state(), PlaybackState::Playing);
    sim.send(Event::Seek(s(3)));
    sim.run(s(20));
    assert_eq!(sim.fed[0].first().map(|at| at.segment), Some(0));
    assert_eq!(sim.restarts, [s(0), s(95), s(3)]);
    assert_eq!(sim.views, 1, "one view for any number of seeks");
    sim.send(Event::Seek(s(1_000)));
    sim.run(s(5));
    assert_eq!(sim.ended, Some(EndReason::Completed), "a seek past the end goes to the end");
    assert_eq!(sim.report().rebuffer_count, 0);
}

#[test]
fn short_seek_uses_the_buffer() {
    let mut sim = with_audio(PlayerSettings::default(), fast(1));
    sim.run(s(8));
    let before = sim.report().bytes_fetched;
    sim.send(Event::Seek(s(25)));
    assert_eq!(sim.fed[0].first().map(|at| at.segment), Some(2), "buffered, so fed at once");
    sim.run(Duration::from_millis(50));
    assert_eq!(sim.player.state(), PlaybackState::Playing);
    assert!(sim.report().bytes_fetched - before < 6_000_000);
}

#[test]
fn start_and_end_bound_what_is_fetched() {
    let settings = PlayerSettings {
        real_time: false,
        start: s(35),
        end: Some(s(60)),
        ..PlayerSettings::default()
    };
    let mut sim = with_audio(settings, fast(1));
    sim.run(s(60));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    let segments: Vec<_> = sim.fed[1].iter().map(|at| at.segment).collect();
    assert_eq!(segments, [3, 4, 5]);
    assert_eq!(sim.report().played_ms, 25_000);
}

#[test]
fn video_larger_than_the_memory_limit_plays() {
    let high_bitrate = TrackShape { segment_bytes: 60_000_000, segments: 6, ..VIDEO };
    let settings = PlayerSettings { memory_bytes_max: 32 << 20, ..PlayerSettings::default() };
    let mut sim =
        PlayerSim::new(settings, &[high_bitrate, AUDIO], vec![SimNode::new(400_000_000, 1)]);
    sim.run(s(200));
    assert_eq!(sim.ended, Some(EndReason::Completed));
    assert_eq!(sim.report().rebuffer_count, 0);
}

#[test]
fn tracks_of_different_lengths_end_with_the_longest() {
    let short = TrackShape { segments: 3, ..AUDIO };
    let mut sim = PlayerSim::new(PlayerSettings::default(), &[VIDEO, short], fast(1));
    sim.run(s(200));
    assert_eq!((sim.ended.clone(), sim.report().played_ms), (Some(EndReason::Completed), 120_000));
    let empty = TrackShape { segments: 0, ..AUDIO };
    let mut sim = PlayerSim::new(PlayerSettings::default(), &[empty], fast(1));
    sim.run(s(1));
    assert_eq!(sim.ended, Some(EndReason::Completed));
}

#[test]
fn subtitles_without_duration_are_fed_from_any_position() {
    let text = TrackShape {
        kind: TrackKind::Subtitle,
        segments: 1,
        segment_s: 0,
        segment_bytes: 100,
        per_part: 1,
        ..AUDIO
    };
    for real_time in [true, false] {
        let settings = PlayerSettings { real_time, start: s(15), ..PlayerSettings::default() };
        let mut sim = PlayerSim::new(settings, &[VIDEO, text], fast(1));
        sim.run(s(200));
        assert_eq!(sim.ended, Some(EndReason::Completed));
        assert_eq!((sim.fed[1].len(), sim.report().played_ms), (1, 105_000));
    }
    let picture = TrackShape { kind: TrackKind::Video, ..text };
    let mut sim = PlayerSim::new(PlayerSettings::default(), &[picture], fast(1));
    sim.run(s(1));
    assert_eq!((sim.ended.clone(), sim.fed_all()), (Some(EndReason::Completed), true));
}

/// The video needs 4.13 Mbit/s; each node delivers five times that.
fn striped(settings: PlayerSettings, nodes: u64) -> PlayerSim {
    let nodes = (0..nodes).map(|_| SimNode::new(20_000_000, 5)).collect();
    PlayerSim::with(settings, &[VIDEO, AUDIO], nodes, SimScheme::Striped)
}

#[test]
fn any_two_nodes_of_five_may_be_down_from_the_start() {
    for (a, b) in (1..=5).flat_map(|a| (a + 1..=5).map(move |b| (a, b))) {
        for (mode, startup_ms) in [
            (NodeMode::Dead, 500),
            (NodeMode::Frozen, 1_500),
            (NodeMode::Corrupting, 2_000),
            (NodeMode::Empty, 500),
        ] {
            let mut sim = striped(PlayerSettings::default(), 5);
            [a, b]
                .iter()
                .for_each(|id| sim.nodes.get_mut(&NodeId(*id)).expect("there").mode = mode);
            sim.run(s(200));

            assert_eq!(
                (sim.ended.clone(), sim.fed_all()),
                (Some(EndReason::Completed), true),
                "{a} {b} {mode:?}"
            );
            let report = sim.report();
            assert_eq!(report.rebuffer_count, 0, "{a} {b} {mode:?} {report:?}");
            assert!(
                report.startup_ms.is_some_and(|ms| ms < startup_ms),
                "{a} {b} {mode:?} {report:?}"
            );
            assert!(sim.rebuilt > 0, "{a} {b} {mode:?}");
        }
    }
}

#[test]
fn any_two_nodes_of_five_may_die_while_it_plays() {
    for (a, b) in (1..=5).flat_map(|a| (a + 1..=5).map(move |b| (a, b))) {
        for mode in [NodeMode::Dead, NodeMode::Frozen, NodeMode::Corrupting] {
            let mut sim = striped(PlayerSettings::default(), 5);
            sim.run(s(15));
            sim.nodes.get_mut(&NodeId(a)).expect("there").mode = mode;
            sim.run(s(20));
            sim.nodes.get_mut(&NodeId(b)).expect("there").mode = mode;
            sim.run(s(200));
            assert_eq!(
                (sim.ended.clone(), sim.fed_all()),
                (Some(EndReason::Completed), true),
                "{a} {b} {mode:?}"
            );
            assert_eq!(sim.report().rebuffer_count, 0, "{a} {b} {mode:?}");
        }
    }
}

#[test]
fn rebuild_uses_buffered_neighbours() {
    let mut sim = striped(PlayerSettings::default(), 5);
    sim.run(s(200));
    assert_eq!((sim.ended.clone(), sim.rebuilt), (Some(EndReason::Completed), 0));
    let intact = sim.report().bytes_fetched;
    let chunks = sim.asked.len();
    assert_eq!(sim.report().bytes_wasted, 0);
    let mut sim = striped(PlayerSettings::default(), 5);
    sim.nodes.get_mut(&NodeId(3)).expect("there").mode = NodeMode::Dead;
    sim.run(s(200));
    let report = sim.report();
    // Each stripe that lost a chunk costs one parity chunk instead, as long as the longest chunk.
    assert!(report.bytes_fetched < intact + intact / 5, "{} for {intact}", report.bytes_fetched);
    assert!(sim.asked.len() < chunks + chunks / 5, "{} for {chunks}", sim.asked.len());
}

#[test]
fn unrecoverable_stripe_ends_playback_when_reached() {
    let mut sim = striped(PlayerSettings::default(), 5);
    sim.run(s(2));
    [1, 3, 4]
        .iter()
        .for_each(|id| sim.nodes.get_mut(&NodeId(*id)).expect("there").mode = NodeMode::Empty);
    sim.run(s(300));
    let Some(EndReason::ChunkLost { at, .. }) = sim.ended else { panic!("{:?}", sim.ended) };
    assert!(!sim.fed[at.track].contains(&at));
    let mut sim = striped(PlayerSettings::default(), 5);
    sim.nodes.values_mut().take(3).for_each(|node| node.mode = NodeMode::Frozen);
    sim.run(s(100));
    assert_eq!(
        sim.ended,
        Some(EndReason::StartTimedOut),
        "members of an unrecoverable stripe are no progress"
    );
    assert!(sim.now <= s(45), "{:?}", sim.now);
}

#[test]
fn repeated_chunks_are_copied_from_the_buffer() {
    let video = TrackShape { repeats: true, ..VIDEO };
    let mut sim = PlayerSim::with(
        PlayerSettings::default(),
        &[video],
        vec![SimNode::new(20_000_000, 5); 5],
        SimScheme::Striped,
    );
    sim.run(s(2));
    sim.nodes.values_mut().for_each(|node| node.mode = NodeMode::Dead);
    sim.run(s(10));
    assert!(sim.rebuilt > 0);
    sim.nodes.values_mut().for_each(|node| node.mode = NodeMode::Up);
    sim.run(s(300));
    assert_eq!((&sim.ended, sim.fed_all()), (&Some(EndReason::Completed), true));
}

#[test]
fn quitting_leaves_nothing_in_flight() {
    let mut sim = with_audio(PlayerSettings::default(), vec![SimNode::new(8_000_000, 5)]);
    sim.run(s(2));
    sim.send(Event::Quit);
    assert_eq!(sim.ended, Some(EndReason::Quit));
    assert_eq!(sim.cancelled, 4);
    sim.send(Event::Tick);
}
