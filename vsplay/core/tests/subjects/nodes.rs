//! Which node is asked: schedulers, hedges and late binding.

use vs_core::id::NodeId;
use vsplay_core::{event::Event, picker::Scheduler, report::Report, settings::PlayerSettings};

use crate::{
    fast, s,
    simulation::{NodeMode, PlayerSim, SimNode, SimScheme, ladder},
    striped, with_audio,
};

/// The nodes that are asked, in order. Each is given as Mbit/s and ms.
fn asked(settings: PlayerSettings, nodes: [(u64, u64); 3]) -> Vec<u64> {
    let mut sim =
        with_audio(settings, nodes.map(|(mbps, ms)| SimNode::new(mbps * 1_000_000, ms)).into());
    assert_eq!(sim.complete().rebuffer_count, 0, "{nodes:?} {:?}", sim.notes);
    sim.asked.iter().map(|(node, _)| node.0).collect()
}

/// The share of a node once the buffer is full.
fn percent(asked: &[u64], node: u64) -> usize {
    asked[16..].iter().filter(|id| **id == node).count() * 100 / asked[16..].len()
}

#[test]
fn each_scheduler_follows_its_rule() {
    // 1 has the best score, 2 delivers a chunk soonest
    let by = |scheduler, seed| {
        asked(
            PlayerSettings { scheduler, seed, ..PlayerSettings::default() },
            [(20, 1), (100, 200), (5, 200)],
        )
    };
    let turns = by(Scheduler::RoundRobin, 0);
    assert!(turns.windows(2).all(|pair| pair[1] == pair[0] % 3 + 1), "{turns:?}");
    let [random, again, other] = [1, 1, 2].map(|seed| by(Scheduler::Random, seed));
    assert!(
        random == again && random != other && (1..=3).all(|node| percent(&random, node) > 15),
        "{random:?}"
    );
    let score = by(Scheduler::Score, 0);
    let smart = by(Scheduler::Smart, 0);
    assert!(percent(&score, 1) > 90, "{score:?}");
    assert!(percent(&smart, 1) > 90, "with time to spare, the score decides: {smart:?}");
}

#[test]
fn cost_counts_before_zone_and_the_deadline_before_both() {
    let near = PlayerSettings { zone: Some("z3".into()), ..PlayerSettings::default() };
    let cheap = PlayerSettings {
        costs_per_gib: vec![("z3".into(), 0.1), (NodeId(1).to_string(), 0.1)],
        ..near.clone()
    };
    for (settings, node) in [(near, 3), (cheap, 2)] {
        assert_eq!(percent(&asked(settings.clone(), [(100, 5), (30, 5), (30, 5)]), node), 100);
        let too_slow = asked(settings, [(100, 5), (1, 5), (1, 5)]);
        assert!(percent(&too_slow, 1) > 50, "{too_slow:?}");
    }
}

#[test]
fn a_node_left_out_by_hand_is_asked_only_when_no_other_is_left() {
    for scheduler in Scheduler::ALL {
        let mut sim =
            with_audio(PlayerSettings { scheduler, ..PlayerSettings::default() }, fast(2));
        sim.send(Event::Exclude(NodeId(1), true));
        sim.run(s(40));
        assert!(sim.asked.iter().all(|(node, _)| *node == NodeId(2)), "{scheduler:?}");
        sim.send(Event::Exclude(NodeId(2), true));
        assert_eq!(sim.complete().rebuffer_count, 0);
    }
}

#[test]
fn a_node_is_not_blamed_for_lacking_what_it_should_not_hold() {
    let mut sim = striped(PlayerSettings::default(), 5);
    (1..=3).for_each(|node| sim.node(node).mode = NodeMode::Dead);
    sim.run(s(10));
    let nodes = sim.player.snapshot(sim.now).nodes;
    assert!(nodes.iter().all(|node| node.excluded == (node.id <= NodeId(3))), "{nodes:?}");
}

/// Four minutes on five nodes. After ten seconds one only trickles, so it never times out.
/// Returns the report and the extra bytes in percent.
fn with_slow_node(hedge: bool, scheme: SimScheme, slow: u64) -> (Report, f64) {
    let settings = PlayerSettings { hedge, ..PlayerSettings::default() };
    let mut sim = PlayerSim::with(settings, &ladder(240, [10; 3])[..2], fast(5), scheme);
    sim.ticks_per_s = 10;
    sim.run(s(10));
    sim.node(slow).rate_bps = 200_000;
    let report = sim.complete();
    assert!(sim.fed_all());
    assert_eq!(sim.rebuilt > 0, hedge && scheme == SimScheme::Striped);
    let video_bytes = sim.player.track(0).bytes + sim.player.track(1).bytes;
    let extra = (report.bytes_fetched as f64 / video_bytes as f64 - 1.0) * 100.0;
    (report, extra)
}

#[test]
fn hedges_and_late_binding_avoid_the_stalls_of_a_slow_node() {
    for scheme in [SimScheme::Everywhere, SimScheme::Striped] {
        for node in [1, 3] {
            let (plain, _) = with_slow_node(false, scheme, node);
            assert!(plain.rebuffer_count > 0 && plain.hedges == 0, "{scheme:?} {node} {plain:?}");
            let (hedged, extra) = with_slow_node(true, scheme, node);
            assert!(
                hedged.rebuffer_count == 0 && hedged.hedges > 0 && extra <= 1.0,
                "{scheme:?} {node} {extra} {hedged:?}"
            );
            assert_eq!(hedged.failovers, 0, "a hedge is no failover");
        }
    }
}

#[test]
fn a_slow_fetch_is_replaced_where_no_race_is_affordable() {
    for slow in 1..=3 {
        let mut sim = PlayerSim::new(PlayerSettings::default(), &ladder(30, [10; 3])[..2], fast(3));
        sim.node(slow).rate_bps = 400_000;
        let report = sim.complete();
        assert!(
            sim.now < s(32) && report.rebuffer_count == 0 && report.hedges > 0,
            "{:?} {report:?}",
            sim.now
        );
    }
}

#[test]
fn hedges_cost_at_most_five_percent_however_often_they_would_help() {
    for scheme in [SimScheme::Everywhere, SimScheme::Striped] {
        let mut sim = PlayerSim::with(
            PlayerSettings { target_buffer: s(4), start_buffer: s(2), ..PlayerSettings::default() },
            &ladder(240, [10; 3])[..2],
            fast(5),
            scheme,
        );

        // every node slows down when it has sent half a chunk, so that each hedge wastes much
        for _ in 0..4_000 {
            sim.nodes.values_mut().for_each(|node| node.rate_bps = 40_000_000);
            let downloads = sim.player.snapshot(sim.now).downloads;
            if let Some(oldest) =
                downloads.first().filter(|fetch| !fetch.done && fetch.received_bytes > 500_000)
            {
                sim.node(oldest.node.0).rate_bps = 1_000_000;
            }
            sim.run(s(1) / 10);
        }

        let report = sim.complete();
        let video_bytes = sim.player.track(0).bytes + sim.player.track(1).bytes;
        assert!(
            (video_bytes * 102..=video_bytes * 105).contains(&(report.bytes_fetched * 100)),
            "{scheme:?} {video_bytes} {report:?}"
        );
    }
}

#[test]
fn nodes_that_are_all_slow_to_answer_are_waited_for() {
    // As with disks that have to spin up: no node sends a byte before a stalled fetch is given up.
    let mut sim = striped(PlayerSettings::default(), 6);
    sim.nodes.values_mut().for_each(|node| node.latency = s(2));

    sim.complete();
    assert!(sim.fed_all());
}

#[test]
fn a_player_that_did_not_run_blames_no_node() {
    let mut sim = striped(PlayerSettings::default(), 5);
    sim.nodes.values_mut().for_each(|node| node.latency = s(1) / 5);
    sim.run(s(1) / 10);
    assert!(!sim.asked.is_empty(), "fetches are in flight");

    // Its process is suspended, or gets no processor time, for longer than any of its timeouts.
    sim.now += s(60);
    sim.send(Event::Tick);

    assert_eq!((&sim.ended, sim.cancelled), (&None, 0));
    assert_eq!(sim.complete().failovers, 0);
}
