//! Speed, audio, prefetch, seeks, and long videos.

use vs_core::manifest::TrackKind;
use vsplay_core::{event::Event, settings::PlayerSettings, snapshot::PlaybackState};

use crate::{
    fast, s,
    simulation::{AUDIO, PlayerSim, SimScheme, TICK, TrackShape, VIDEO, ladder},
    with_audio,
};

#[test]
fn speed_scales_the_time_within_its_limits() {
    for (speed, takes_s) in [(2.0, 60), (100.0, 30), (0.0, 960)] {
        let mut sim = with_audio(PlayerSettings::default(), fast(3));
        sim.send(Event::Speed(speed));
        let report = sim.complete();
        assert_eq!(
            (sim.now.as_secs(), report.played_ms, report.rebuffer_count),
            (takes_s, 120_000, 0)
        );
    }
}

#[test]
fn the_position_is_what_was_heard_while_it_plays() {
    let mut sim = with_audio(PlayerSettings::default(), fast(1));
    sim.run(s(5));
    for heard in [s(4), s(6)] {
        sim.send(Event::Heard(heard));
        assert_eq!(
            (sim.player.position(), u128::from(sim.report().played_ms)),
            (heard, heard.as_millis())
        );
    }
    sim.send(Event::Heard(s(100)));
    assert!(sim.player.position() <= s(40), "not beyond the buffer");
    sim.send(Event::Seek(s(90)));
    sim.send(Event::Heard(s(7)));
    assert_eq!(sim.player.position(), s(90), "old audio does not undo a seek");
}

#[test]
fn another_language_is_all_that_is_fetched_for_it() {
    let mut sim = PlayerSim::new(PlayerSettings::default(), &ladder(120, [10; 3]), fast(1));
    sim.run(s(15));
    let before = sim.asked.len();
    sim.send(Event::Select(TrackKind::Audio, Some(4)));
    sim.run(TICK * 10);
    assert!(sim.asked[before..].iter().all(|(_, at)| at.track == 4));
    assert_eq!(sim.player.state(), PlaybackState::Playing);
    assert_eq!((sim.complete().switches, sim.fed[1].len(), sim.fed[4].len()), (0, 0, 11));
}

#[test]
fn prefetch_holds_only_the_start_and_then_plays_at_once() {
    let mut sim = with_audio(PlayerSettings::default(), fast(1));
    sim.send(Event::Prefetch);
    sim.run(s(100));
    assert_eq!((sim.report().bytes_fetched, sim.views, sim.fed.concat()), (5_160_000, 0, vec![]));
    sim.send(Event::Resume);
    assert_eq!(
        (sim.player.state(), sim.player.position(), sim.views),
        (PlaybackState::Playing, s(0), 1)
    );
    assert_eq!((sim.complete().bytes_fetched, sim.fed_all()), (12 * 5_160_000, true));
}

#[test]
fn a_seek_back_makes_room_when_memory_is_full() {
    for scheme in [SimScheme::Everywhere, SimScheme::Striped] {
        let settings = PlayerSettings { memory_bytes_max: 32 << 20, ..PlayerSettings::default() };
        let mut sim = PlayerSim::with(
            settings,
            &[TrackShape { segment_bytes: 30_000_000, ..VIDEO }, AUDIO],
            fast(5),
            scheme,
        );
        sim.run(s(25));
        sim.send(Event::Seek(s(19)));
        assert_eq!(sim.complete().rebuffer_count, 0);
    }
}

#[test]
fn a_track_whose_manifest_comes_late_finds_room() {
    let settings = PlayerSettings { memory_bytes_max: 32 << 20, ..PlayerSettings::default() };
    // 16 of these chunks fill the memory exactly
    let video = TrackShape { segment_bytes: 16 << 20, ..VIDEO };
    let mut sim =
        PlayerSim::new(settings, &[video, AUDIO, TrackShape { name: "a1", ..AUDIO }], fast(1));
    sim.run(s(1));
    sim.metadata = false;
    sim.send(Event::Select(TrackKind::Audio, Some(2)));
    sim.run(s(10));
    sim.metadata = true;
    sim.complete();
}

#[test]
fn what_is_played_after_a_seek_is_not_fetched_again() {
    let mut sim =
        with_audio(PlayerSettings { concurrency: 1, ..PlayerSettings::default() }, fast(1));
    sim.run(s(3));
    // the only fetch is busy while the first segment is played and released
    sim.node(1).rate_bps = 1_000_000;
    sim.run(s(2));
    sim.send(Event::Seek(s(9)));
    sim.run(s(5));
    sim.node(1).rate_bps = 100_000_000;
    assert_eq!(sim.complete().bytes_fetched, 12 * 5_160_000);
}

fn long_video(length_s: u32) -> PlayerSim {
    // about 512 chunks to a part, as in real manifests
    let shapes = ladder(length_s, [10; 3]).map(|shape| TrackShape { per_part: 170, ..shape });
    PlayerSim::new(
        PlayerSettings { adapts_quality: true, ..PlayerSettings::default() },
        &shapes,
        fast(3),
    )
}

#[test]
fn held_bytes_are_level_over_two_hours_of_switches() {
    let mut sim = long_video(7_200);
    sim.ticks_per_s = 5;
    for minute in 0..120 {
        sim.send(Event::ScreenLines([1080, 360, 720][minute % 3]));
        sim.run(s(60));
        assert!(
            sim.player.reserved_bytes() <= 4 * 5_160_000,
            "the buffer and one segment, in minute {minute}"
        );
    }
    let report = sim.complete();
    assert_eq!((report.switches, report.rebuffer_count, report.played_ms), (119, 0, 7_200_000));
}

#[test]
fn ten_hours_seek_as_fast_as_ten_minutes() {
    let [short, long] = [600, 36_000].map(|length_s| {
        let mut sim = long_video(length_s);
        sim.run(s(5));
        let began = sim.now;
        let requests = sim.asked.len() + sim.parts_asked;
        sim.send(Event::Seek(s(u64::from(length_s) - 95)));
        while sim.player.state() == PlaybackState::Starting {
            sim.run(TICK);
        }
        assert_eq!(sim.player.state(), PlaybackState::Playing);
        (sim.now - began, sim.asked.len() + sim.parts_asked - requests)
    });
    assert!(long.0 <= short.0 && long.1 <= short.1, "{long:?} {short:?}");
}
