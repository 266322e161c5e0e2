//! Any settings, faults and keys in any order.

use std::time::Duration;

use proptest::{prelude::*, sample::select};
use vs_core::{id::NodeId, manifest::TrackKind};
use vsplay_core::{
    event::{EndReason, Event},
    picker::Scheduler,
    settings::PlayerSettings,
};

use crate::{
    s,
    simulation::{NodeMode, PlayerSim, SimNode, SimScheme, TrackShape, ladder},
};

#[derive(Clone, Debug)]
enum Action {
    Run(u64),
    Mode(u64, NodeMode),
    /// Sets the bandwidth of one node, or of all for `None`, in kbit/s.
    Rate(Option<u64>, u64),
    Metadata(bool),
    Outputs(bool),
    Send(Event),
}

fn event() -> impl Strategy<Value = Event> {
    prop_oneof![
        2 => (0u64..130).prop_map(|to_s| Event::Seek(s(to_s))),
        2 => select(vec![Event::Pause, Event::Resume]),
        1 => select(vec![None, None, Some(0), Some(2), Some(3)]).prop_map(|track| Event::Select(TrackKind::Video, track)),
        1 => select(vec![None, Some(1), Some(4)]).prop_map(|track| Event::Select(TrackKind::Audio, track)),
        2 => (0u32..1_200).prop_map(Event::ScreenLines),
        1 => (0.5..4.0).prop_map(Event::Speed),
        1 => (1u64..=5, any::<bool>()).prop_map(|(node, is_out)| Event::Exclude(NodeId(node), is_out)),
    ]
}

fn action() -> impl Strategy<Value = Action> {
    use NodeMode::{Corrupting, Dead, Empty, Frozen, Up};
    let mode = select(vec![Up, Up, Up, Dead, Frozen, Corrupting, Empty]);
    let kbps = select(vec![100, 400, 1_000, 50_000]);
    prop_oneof![
        8 => prop_oneof![1u64..500, 1u64..4_000, 1u64..20_000].prop_map(Action::Run),
        3 => (1u64..=5, mode).prop_map(|(node, mode)| Action::Mode(node, mode)),
        3 => (prop::option::of(1u64..=5), kbps).prop_map(|(node, kbps)| Action::Rate(node, kbps)),
        1 => any::<bool>().prop_map(Action::Metadata),
        1 => any::<bool>().prop_map(Action::Outputs),
        5 => event().prop_map(Action::Send),
    ]
}

prop_compose! {
    fn settings()(
        scheduler in prop_oneof![Just(Scheduler::Smart), select(Scheduler::ALL.to_vec())],
        adapts_quality in prop::bool::weighted(0.7),
        concurrency in select(vec![1, 4, 4, 8]),
        // the longer one does not fit into memory
        target_buffer in select(vec![s(30), s(90)]),
    ) -> PlayerSettings {
        let limits = PlayerSettings { progress_timeout: s(1_000), memory_bytes_max: 32 << 20, ..PlayerSettings::default() };
        PlayerSettings { scheduler, adapts_quality, concurrency, target_buffer, ..limits }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, failure_persistence: None, ..ProptestConfig::default() })]

    /// The invariants that every step checks hold under random faults, and once all nodes are up
    /// playback completes.
    #[test]
    fn plays_to_the_end_after_random_faults(
        actions in prop::collection::vec(action(), 1..40),
        settings in settings(),
        rates in prop::collection::vec(2u64..60, 5),
        scheme in select(vec![SimScheme::Everywhere, SimScheme::Striped]),
        segments_s in select(vec![[10, 10, 10], [10, 6, 4], [4, 15, 12]]),
        per_part in 1usize..6,
        repeats in any::<bool>(),
    ) {
        let shapes = ladder(120, segments_s).map(|shape| TrackShape { per_part, repeats, ..shape });
        let nodes = rates.iter().map(|mbps| SimNode::new(mbps * 1_000_000, *mbps)).collect();
        let mut sim = PlayerSim::with(settings, &shapes, nodes, scheme);
        sim.ticks_per_s = 25;
        let healthy = sim.nodes.clone();

        for action in actions {
            match action {
                Action::Run(ms) => sim.run(Duration::from_millis(ms)),
                Action::Mode(node, mode) => sim.node(node).mode = mode,
                Action::Rate(Some(node), kbps) => sim.node(node).rate_bps = kbps * 1_000,
                Action::Rate(None, kbps) => sim.nodes.values_mut().for_each(|node| node.rate_bps = kbps * 1_000),
                Action::Metadata(is_up) => sim.metadata = is_up,
                Action::Outputs(is_up) => sim.outputs = is_up,
                Action::Send(event) => sim.send(event),
            }
        }

        // Once the faults are gone, playback must reach the end.
        if !matches!(sim.ended, Some(EndReason::ChunkLost { .. } | EndReason::Completed)) {
            (sim.nodes, sim.metadata, sim.outputs) = (healthy, true, true);
            sim.send(Event::Resume);
            sim.complete();
        }
    }
}
