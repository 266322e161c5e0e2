//! The dashboard on a pseudo-terminal: keys, signals, and restoring the terminal.

use std::sync::atomic::Ordering;

use nix::sys::signal::Signal;
use vs_core::manifest::TrackKind;
use vs_wire::v1;

use crate::{
    clips,
    fake::{FakeCluster, Fault, TrackData, VIDEO_ID},
    machine::{has_tools, is_reaped, wait_until},
    terminal::{Line, Terminal},
};

/// Leaves the alternate screen.
const LEAVE: &str = "\u{1b}[?1049l";
const SHOW_CURSOR: &str = "\u{1b}[?25h";
const HIDE_CURSOR: &str = "\u{1b}[?25l";

fn video() -> Vec<TrackData> {
    vec![
        TrackData::noise("v0", TrackKind::Video, 30, 2_000, 60_000),
        TrackData::noise("a0-eng", TrackKind::Audio, 30, 2_000, 10_000),
    ]
}

fn assert_restored(text: &str) {
    assert!(text.contains(LEAVE), "the alternate screen was left");
    assert!(text.rfind(SHOW_CURSOR) > text.rfind(HIDE_CURSOR), "the cursor is back");
}

#[test]
fn quitting_restores_the_terminal() {
    let fake = FakeCluster::start(video(), 3);
    for key in ["q", "\u{1b}"] {
        let mut terminal = Terminal::open(&fake, &[VIDEO_ID]);
        terminal.wait_for("PLAYING");
        terminal.wait_for("no audio");
        terminal.press(key);
        let (code, text) = terminal.end();
        assert_eq!(code, Some(0));
        assert_restored(&text);
        assert!(
            text.contains("Big \\u{1b}[31mBuck\\u{202e}"),
            "control characters in titles are escaped"
        );
    }
}

#[test]
fn signals_restore_the_terminal() {
    let fake = FakeCluster::start(video(), 1);
    let mut terminal = Terminal::open(&fake, &[VIDEO_ID]);
    terminal.wait_for("PLAYING");
    terminal.press("\u{3}");
    let (code, text) = terminal.end();
    assert_eq!(code, Some(130));
    assert_restored(&text);
    let terminal = Terminal::open(&fake, &[VIDEO_ID]);
    terminal.wait_for("PLAYING");
    terminal.process.signal(Signal::SIGTERM);
    let (code, text) = terminal.end();
    assert_eq!(code, Some(143));
    assert_restored(&text);
}

#[test]
fn keys_pause_seek_and_write_the_report() {
    let fake = FakeCluster::start(video(), 1);
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("report.json");
    let mut terminal = Terminal::open(&fake, &["--report", path.to_str().expect("text"), VIDEO_ID]);
    terminal.wait_for("PLAYING");
    terminal.press(" ");
    terminal.wait_for("PAUSED");
    terminal.press("5");
    terminal.wait_for("00:00:30");
    terminal.press("w");
    terminal.wait_for("report written");
    assert!(path.exists());
    terminal.press("?");
    terminal.wait_for("seek 10 s");
    terminal.press("?l");
    terminal.wait_for("seek to 00:00:30");
    terminal.press("q");
    assert_eq!(terminal.end().0, Some(0));
}

#[test]
fn errors_are_printed_after_restoring_the_terminal() {
    let fake = FakeCluster::start(video(), 2);
    (0..2).for_each(|node| fake.set_fault(node, Fault::Corrupt));
    let terminal = Terminal::open(&fake, &[VIDEO_ID]);
    let (code, text) = terminal.end();
    assert_eq!(code, Some(8), "{text}");
    assert!(text.rfind(LEAVE) < text.rfind("[VS-E0801]"), "{text}");
}

#[test]
fn playback_survives_a_metadata_outage_and_status_shows_its_age() {
    let fake = FakeCluster::start(video(), 1);
    let mut terminal = Terminal::open(&fake, &[VIDEO_ID]);
    terminal.wait_for("PLAYING");
    assert!(!terminal.screen().text().contains("FOLLOWER"), "with one node the picture is alone");
    terminal.press("\t");
    terminal.wait_for("FOLLOWER");
    fake.metadata_up.store(false, Ordering::Relaxed);
    terminal.wait_for("as of");
    assert!(!terminal.text().contains("REBUFFERING"));
    terminal.press("q");
    assert_eq!(terminal.end().0, Some(0));
}

#[test]
fn video_is_drawn_and_every_decoder_is_reaped() {
    if !has_tools(&["ffmpeg"]) {
        return;
    }
    let fake = FakeCluster::start(vec![clips::pattern()], 1);
    fake.nodes[0].rate.store(150_000, Ordering::Relaxed);
    let mut terminal = Terminal::open(&fake, &[VIDEO_ID]);
    terminal.wait_for("▀");
    let first = decoder_of(&terminal, &[]);
    // A larger pane and a seek each start a new decoder.
    terminal.press("\t");
    let second = decoder_of(&terminal, &[&first]);
    terminal.press("f8");
    let third = decoder_of(&terminal, &[&first, &second]);
    terminal.press("q");
    assert_eq!(terminal.end().0, Some(0));
    assert!([first, second, third].iter().all(|id| is_reaped(id)), "every decoder is reaped");
}

/// Waits for a single running decoder that is not one of `previous`.
fn decoder_of(terminal: &Terminal, previous: &[&String]) -> String {
    wait_until(|| match terminal.process.children().as_slice() {
        [one] if !previous.contains(&one) => Ok(one.clone()),
        all => Err(format!("the decoders are {all:?}")),
    })
}

#[test]
fn decoding_error_is_shown_and_playback_continues() {
    if !has_tools(&["ffmpeg"]) {
        return;
    }
    // Short enough to be fed at once: ffmpeg reports the error only at the end of its input.
    let fake =
        FakeCluster::start(vec![TrackData::noise("v0", TrackKind::Video, 8, 2_000, 60_000)], 1);
    let mut terminal = Terminal::open(&fake, &[VIDEO_ID]);
    terminal.wait_for("ffmpeg cannot decode");
    terminal.wait_for_second(3);
    terminal.press("q");
    assert_eq!(terminal.end().0, Some(0));
}

#[test]
fn terminal_that_never_answers_is_drawn_on() {
    let fake = FakeCluster::start(video(), 1);
    let mut terminal =
        Terminal::run(&fake.command(&[VIDEO_ID]), Line { is_mute: true, ..Line::default() });
    terminal.wait_for_second(1);
    terminal.press(" ");
    terminal.wait_for("PAUSED");
    assert_restored(&terminal.quit());
}

#[test]
fn lost_terminal_ends_the_player_and_the_position_is_resumed() {
    if !has_tools(&["ffmpeg"]) {
        return;
    }

    let fake = FakeCluster::start(vec![clips::pattern()], 1);
    let saved = fake.machine.path("state/v-stack/positions").join(VIDEO_ID);
    let open_at = |args: &[&str], position: &str| {
        let mut terminal = Terminal::open(&fake, args);
        terminal.wait_for("PLAYING");
        terminal.press(" ");
        terminal.wait_for("PAUSED");
        terminal.wait_for(position);
        terminal
    };

    for (from, key, to, is_closed) in [("00:00:0", "3", 12, true), ("00:00:1", "5", 20, false)] {
        let mut terminal = open_at(&[VIDEO_ID], from);
        let first = decoder_of(&terminal, &[]);
        terminal.press(key);
        let decoder = decoder_of(&terminal, &[&first]);

        if is_closed {
            terminal.hang_up()
        } else {
            terminal.process.signal(Signal::SIGHUP)
        }
        let (code, text) = terminal.end();
        assert_eq!(code, Some(0));
        assert!(is_reaped(&decoder));
        assert_eq!(std::fs::read_to_string(&saved).expect("a position"), format!("{to}000\n"));
        if !is_closed {
            assert_restored(&text);
        }
    }

    let output = fake.play(&["--headless", "--no-clock", "-O", "-", VIDEO_ID]);
    assert!(output.stdout == fake.track("v0"), "an output is whole");

    open_at(&[VIDEO_ID], "00:00:2").quit();
    open_at(&["--no-resume", VIDEO_ID], "00:00:0").quit();
    assert!(saved.exists(), "a look at the start loses no position");

    let mut terminal = open_at(&[VIDEO_ID], "00:00:2");
    terminal.press("\x1b[H");
    terminal.wait_for("00:00:00.000 / ");
    terminal.quit();
    assert!(!saved.exists(), "a return to the start forgets the position");
}

#[test]
fn keys_go_from_chapter_to_chapter_and_forced_subtitles_follow_the_audio() {
    let german = TrackData::noise("a1-deu", TrackKind::Audio, 30, 2_000, 5_000);
    let signs = TrackData { name: "s0-deu", ..clips::subtitles() };
    let fake = FakeCluster::described([video(), vec![german, signs]].concat(), |manifest| {
        manifest.chapters = [("Arrival", 0), ("Storm", 26_000), ("Departure", 50_000)]
            .map(|(title, start_ms)| v1::Chapter { title: title.to_owned(), start_ms })
            .into();
        let signs = manifest.tracks[3].info.as_mut().and_then(|info| info.details.as_mut());
        signs.expect("it has details").flags.push("forced".to_owned());
    });
    let mut terminal = Terminal::open(&fake, &[VIDEO_ID]);
    terminal.wait_for("PLAYING");

    for (keys, text) in [(" 0", "Arrival"), ("\x1b[6~\x1b[6~", "00:00:50"), ("\x1b[5~", "00:00:26")]
    {
        terminal.press(keys);
        terminal.wait_for(text);
    }
    assert!(terminal.screen().text().contains('┃') && !terminal.text().contains("Later words"));

    terminal.press("#");
    terminal.wait_for("audio: German");
    terminal.wait_for("Later words");

    terminal.press(" .");
    terminal.wait_for("chapter: Departure");
    terminal.quit();
}

#[test]
fn keys_change_speed_tracks_and_nodes() {
    let noise = |name, kind| TrackData::noise(name, kind, 30, 2_000, 5_000);
    let more = vec![
        noise("360p", TrackKind::Video),
        noise("a1-deu", TrackKind::Audio),
        clips::subtitles(),
    ];
    let fake = FakeCluster::start([video(), more].concat(), 2);
    let mut terminal =
        Terminal::open(&fake, &["--status-json", "status", "--audio", "off", "-Q", "v0", VIDEO_ID]);
    terminal.wait_for("PLAYING");

    for (keys, text) in [
        ("]]", "1.50x"),
        ("[[[", "0.75x"),
        (" \x1b[Hs", "Tom & Jerry"),
        ("f5f", "Later words"),
        ("a", "video: 360p"),
    ] {
        terminal.press(keys);
        terminal.wait_for(text);
    }
    assert!(!terminal.screen().text().contains("Jerry"));

    terminal.press("s##n\u{1b}[Bx");
    terminal.wait_for("excluded");
    let served = |node: usize| fake.nodes[node].served.load(Ordering::Relaxed);
    let before = [0, 1].map(served);
    terminal.press("\x1b[H");
    wait_until(|| {
        (served(0) >= before[0] + 28).then_some(()).ok_or("n1 does not serve the new buffer")
    });
    assert!(served(1) <= before[1] + 4, "n2 only finishes what was in flight");

    terminal.quit();
    let status = fake.machine.read("status");
    assert!(
        status
            .lines()
            .last()
            .is_some_and(|last| last.contains(r#""speed":0.75,"tracks":["360p","a1-deu"]"#)),
        "{status}"
    );
}
