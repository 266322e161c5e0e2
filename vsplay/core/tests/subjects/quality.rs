//! The choice of renditions. That no switch leaves a gap is checked by every step of the
//! simulation.

use vs_core::manifest::TrackKind;
use vsplay_core::{event::Event, settings::PlayerSettings, snapshot::PlaybackState};

use crate::{
    s,
    simulation::{PlayerSim, SimNode, TICK, ladder},
};

const ALIGNED: [u32; 3] = [10; 3];
const UNALIGNED: [u32; 3] = [10, 6, 4];

fn adaptive(segments_s: [u32; 3], kbps: u64) -> PlayerSim {
    let settings = PlayerSettings { adapts_quality: true, ..PlayerSettings::default() };
    let mut sim =
        PlayerSim::new(settings, &ladder(360, segments_s), vec![SimNode::new(kbps * 1_000, 10)]);
    sim.ticks_per_s = 20;
    sim
}

/// The heights of what is shown, in order.
fn lines(sim: &PlayerSim) -> Vec<u32> {
    sim.shown.iter().map(|shown| sim.player.track(shown.track).height).collect()
}

#[test]
fn quality_follows_a_step_down_and_up_without_a_stall() {
    for segments_s in [ALIGNED, UNALIGNED] {
        for (kbps, low) in [(3_000, 720), (1_200, 360)] {
            let mut sim = adaptive(segments_s, 20_000);
            sim.run(s(40));

            sim.node(1).rate_bps = kbps * 1_000;
            sim.run(s(150));
            assert_eq!(lines(&sim), [1080, low], "{segments_s:?} {:?}", sim.notes);

            sim.node(1).rate_bps = 20_000_000;
            sim.run(s(60));
            assert!(
                lines(&sim)[1..].is_sorted() && lines(&sim).ends_with(&[1080]),
                "{:?}",
                sim.notes
            );

            let report = sim.complete();
            assert_eq!(
                (report.rebuffer_count, sim.restarts.len()),
                (0, 1),
                "{kbps} {:?}",
                sim.notes
            );
            // one choice may be overtaken by a lower one before it is shown
            assert!(
                (report.switches..=report.switches + 1).contains(&(sim.shown.len() as u64)),
                "{:?}",
                sim.notes
            );
        }
    }
}

#[test]
fn a_rate_that_wavers_around_a_rung_does_not_flap() {
    for (segments_s, kbps) in
        [(ALIGNED, 2_660), (UNALIGNED, 2_660), (ALIGNED, 5_160), (UNALIGNED, 5_160)]
    {
        let mut sim = adaptive(segments_s, kbps);
        for permille in [750, 1_250].repeat(25) {
            sim.node(1).rate_bps = kbps * permille;
            sim.run(s(7));
        }
        let report = sim.complete();
        assert!(report.switches <= 2 && report.rebuffer_count == 0, "{kbps} {:?}", sim.notes);
    }
}

#[test]
fn a_first_segment_that_takes_too_long_is_given_up() {
    let mut sim = adaptive(ALIGNED, 1_500);
    // it would take 27 s
    sim.run(s(15));
    assert_eq!(
        (sim.player.state(), lines(&sim)),
        (PlaybackState::Playing, vec![360]),
        "{:?}",
        sim.notes
    );
    let report = sim.complete();
    assert!(
        report.rebuffer_count == 0 && (1..500_000).contains(&report.bytes_wasted),
        "{report:?}"
    );
}

#[test]
fn no_more_lines_are_fetched_than_fill_the_screen() {
    let mut sim = adaptive(UNALIGNED, 50_000);
    for screen in [360, 361, 2_000, 100] {
        sim.send(Event::ScreenLines(screen));
        sim.run(s(40));
    }
    assert_eq!(lines(&sim), [360, 720, 1080, 360]);
    let report = sim.complete();
    assert_eq!((report.switches, report.bytes_wasted, report.rebuffer_count), (3, 0, 0));
}

#[test]
fn a_selected_rendition_stays_until_the_choice_is_given_back() {
    let mut sim = adaptive(UNALIGNED, 50_000);
    sim.run(s(15));
    let position = sim.player.position();
    let before = sim.asked.len();
    sim.send(Event::Select(TrackKind::Video, Some(3)));
    sim.run(s(60));
    assert_eq!((lines(&sim), sim.shown[0].from), (vec![360], position));
    assert!(sim.asked[before..].iter().all(|(_, at)| [1, 3].contains(&at.track)));
    sim.send(Event::Select(TrackKind::Video, None));
    assert_eq!((sim.complete().switches, lines(&sim)), (2, vec![360, 1080]));
}

#[test]
fn a_short_seek_keeps_the_rendition_that_is_buffered() {
    let mut sim = adaptive(ALIGNED, 20_000);
    sim.run(s(20));
    // enough to go on with 1080 lines, but not to choose them
    sim.node(1).rate_bps = 4_800_000;
    sim.run(s(30));
    sim.send(Event::Seek(sim.player.position() + s(5)));
    sim.run(TICK);
    assert_eq!((sim.player.state(), lines(&sim)), (PlaybackState::Playing, vec![1080]));
    sim.send(Event::Seek(s(200)));
    assert_eq!(lines(&sim), [720]);
}

#[test]
fn without_metadata_no_rendition_is_chosen_whose_manifest_is_incomplete() {
    for ticks in 4..12 {
        let mut sim = adaptive(ALIGNED, 50_000);
        sim.run(s(ticks) / sim.ticks_per_s);
        sim.metadata = false;
        sim.send(Event::ScreenLines(360));
        assert_eq!(sim.complete().rebuffer_count, 0, "{ticks}");
    }
}
