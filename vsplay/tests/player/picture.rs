//! The picture in a terminal: modes, a slow line, and changes of quality.

use std::time::{Duration, Instant};

use crate::{
    clips,
    fake::{FakeCluster, VIDEO_ID},
    machine::{has_tools, wait_until},
    terminal::{Line, Terminal},
};

/// The mode, by what is drawn.
fn drawn_mode(terminal: &Terminal) -> Option<&'static str> {
    let output = terminal.text();
    let cells: String = terminal.screen().cells[3..14].iter().flat_map(|row| &row[8..46]).collect();
    let signs = [
        ("kitty", output.contains("\x1b_Ga=T")),
        ("sixel", output.contains("\x1bP0;1q")),
        ("octant", cells.contains(|c| ('\u{1cd00}'..='\u{1cde5}').contains(&c))),
        ("quadrant", cells.contains(['▘', '▛', '▜', '▙'])),
        ("half", cells.matches('▀').count() > 30),
        ("ascii", cells.matches(|c: char| c.is_ascii_punctuation()).count() > 100),
    ];
    signs.into_iter().find(|(_, is_seen)| *is_seen).map(|(mode, _)| mode)
}

#[test]
fn mode_follows_the_flag_or_the_terminal() {
    if !has_tools(&["ffmpeg"]) {
        return;
    }

    let mut fake = FakeCluster::start(vec![clips::pattern()], 1);
    let _alone = fake.machine.alone();

    let asked = ["kitty", "sixel", "octant", "quadrant", "half", "ascii"]
        .map(|mode| (mode, ("TMUX=1", false, mode)));
    let detected = [
        ("TERM=xterm-kitty", false, "kitty"),
        ("", true, "sixel"),
        ("VTE_VERSION=7800", false, "octant"),
        ("VTE_VERSION=7600", false, "quadrant"),
        ("COLORTERM=", false, "half"),
        ("NO_COLOR=1", true, "ascii"),
        ("TERM=xterm-kitty TMUX=1", false, "octant"),
        ("TERM=tmux-256color VTE_VERSION=7800", true, "quadrant"),
    ];

    for (flag, (variables, has_sixel, mode)) in
        asked.into_iter().chain(detected.map(|case| ("auto", case)))
    {
        let mut command = fake.command(&["--video", flag, VIDEO_ID]);
        command.envs(variables.split(' ').filter_map(|pair| pair.split_once('=')));
        let terminal = Terminal::run(&command, Line { has_sixel, ..Line::default() });
        wait_until(|| match drawn_mode(&terminal) {
            Some(drawn) if drawn == mode => Ok(()),
            drawn => Err(format!(
                "{flag} {variables}: {drawn:?} for {mode}\n{}",
                terminal.screen().text()
            )),
        });

        let text = terminal.quit();
        assert!(text.rfind("_Ga=d") >= text.rfind("_Ga=T"), "no image stays");
        assert!(
            !(variables.contains("COLOR") && text.contains("48;2;")),
            "{variables} has no 24-bit colour"
        );
    }
}

#[test]
fn keys_are_answered_within_100_ms_of_a_slow_line() {
    const BYTES_PER_MS: usize = 20;
    if !has_tools(&["ffmpeg"]) {
        return;
    }

    let mut fake = FakeCluster::start(vec![clips::pattern()], 1);
    let _alone = fake.machine.alone();
    let line = Line { bytes_per_ms: Some(BYTES_PER_MS), ..Line::default() };
    let mut terminal = Terminal::run(fake.command(&[VIDEO_ID]).env("TERM", "xterm-kitty"), line);
    terminal.wait_for("octant");

    let mut waits = Vec::new();
    for (key, answer) in [("]", "1.25x"), ("[", "1.00x")].repeat(4) {
        let filled = terminal.screen().output.len() + if waits.is_empty() { 15_000 } else { 2_500 };
        wait_until(|| {
            (terminal.screen().output.len() > filled).then_some(()).ok_or("the line is idle")
        });

        // The wait is counted in bytes on the line, not by the clock.
        terminal.press(key);
        let mut replay = terminal.screen().clone();
        terminal.wait_for(answer);
        let after = terminal.screen().output[replay.output.len()..].to_vec();
        let before_answer = after.into_iter().take_while(|byte| {
            replay.feed(*byte);
            !String::from_iter(&replay.cells[0]).contains(answer)
        });
        waits.push(before_answer.count());
    }

    eprintln!("bytes between a key and its answer: {waits:?}");
    assert!(waits.iter().all(|bytes| *bytes <= 100 * BYTES_PER_MS), "{waits:?}");
    assert!(drawn_mode(&terminal).is_some());
}

#[test]
fn quality_changes_without_a_gap() {
    if !has_tools(&["ffmpeg"]) {
        return;
    }
    let mut fake =
        FakeCluster::start(vec![clips::counter("v0", 90), clips::counter("360p", 36)], 2);
    let _alone = fake.machine.alone();
    // a gap of the player comes every time, one of the machine does not
    assert!((0..3).any(|_| changes_quality_smoothly(&fake)));
}

fn changes_quality_smoothly(fake: &FakeCluster) -> bool {
    let args = [
        "--no-resume",
        "--target-buffer=2.5",
        "--low-water=1",
        "--start-buffer=1",
        "--report=report",
        VIDEO_ID,
    ];
    let mut terminal = Terminal::open(fake, &args);
    terminal.wait_for("PLAYING");
    // The whole screen has more lines than the low rendition.
    terminal.press("\t");
    let frames: Vec<(Instant, _)> = wait_until(|| {
        let screen = terminal.screen();
        let first_high = screen.colors.iter().position(|(_, [.., blue])| *blue > 128);
        first_high
            .and_then(|at| Some(screen.colors.get(at.checked_sub(4)?..at + 4)?.to_vec()))
            .ok_or_else(|| screen.text())
    });
    let numbers: Vec<_> = frames.iter().map(|(_, [red, ..])| (red + 5) / 10).collect();
    let gap = frames[4].0 - frames[3].0;
    eprintln!("frames around the change: {numbers:?}, with {gap:?} between the renditions");

    terminal.quit();
    let report: serde_json::Value =
        serde_json::from_str(&fake.machine.read("report")).expect("JSON");
    assert!(report["switches"] == 1 && report["rebuffer_count"] == 0, "{report}");
    numbers.windows(2).all(|pair| (1..=2).contains(&((pair[1] + 25 - pair[0]) % 25)))
        && gap < Duration::from_millis(120)
}
