//! `--player mpv|ffplay`, with the real programs and without window or audio.

use std::time::Duration;

use serde_json::json;
use vs_core::manifest::TrackKind;
use vs_wire::v1;

use crate::{
    clips,
    fake::{FakeCluster, OTHER_ID, TrackData, VIDEO_ID},
    machine::{has_tools, wait_until},
    served::{Served, number},
};

/// Writes down what mpv has decoded: the times of picture and audio, and the subtitle.
const WITNESS: &str = r#"
mp.add_periodic_timer(0.05, function()
    local file = io.open("witness", "w")
    file:write(mp.command_native({"expand-text", "${=time-pos} ${=audio-pts} ${=estimated-vf-fps} ${sub-text}"}))
    file:close()
end)"#;

fn cluster_with(program: &str) -> Option<FakeCluster> {
    has_tools(&["ffmpeg", program]).then(|| {
        let fake =
            FakeCluster::start([clips::flash_and_beep(), vec![clips::subtitles()]].concat(), 1);
        fake.machine.install(program);
        fake
    })
}

#[track_caller]
fn assert_plays_from(player: &Served, from_ms: u64) {
    let near = player.wait_for(|status| {
        (from_ms + 100..from_ms + 1_500).contains(&number(status, "position_ms"))
    });
    let later_ms = number(&near, "position_ms") + 500;
    player.wait_for(|status| {
        status["state"] == "playing"
            && (later_ms..later_ms + 1_500).contains(&number(status, "position_ms"))
    });
}

#[test]
fn mpv_is_followed_and_steered() {
    let Some(fake) = cluster_with("mpv") else { return };
    std::fs::write(fake.machine.path("witness.lua"), WITNESS).expect("writable");
    std::fs::write(
        fake.machine.path("mpv.conf"),
        fake.machine.read("mpv.conf") + "script=witness.lua\n",
    )
    .expect("writable");

    let player = Served::start(&mut fake.command(&[
        "--player", "mpv", "--start", "13", "--subs", "eng", VIDEO_ID, OTHER_ID, VIDEO_ID,
    ]));
    for (seconds, subtitle) in [(13_u32, "Jerry"), (31, "Later"), (3, "Jerry")] {
        if seconds != 13 {
            player.seek((seconds * 1000).into());
        }
        assert_plays_from(&player, (seconds * 1000).into());
        wait_until(|| {
            let seen = fake.machine.read("witness");
            let is_near = |time: f64| (0.3..4.0).contains(&(time - f64::from(seconds)));
            match seen.split(' ').flat_map(str::parse).collect::<Vec<f64>>()[..] {
                [picture, audio, _fps]
                    if is_near(picture) && is_near(audio) && seen.contains(subtitle) =>
                {
                    Ok(())
                }
                _ => Err(format!("after {seconds} s mpv has {seen}")),
            }
        });
    }

    player.act("pause");
    let paused_ms = number(&player.wait_for(|status| status["state"] == "paused"), "position_ms");
    std::thread::sleep(Duration::from_millis(400));
    player.wait_for(|status| number(status, "position_ms").abs_diff(paused_ms) < 200);

    player.json("POST /api/control", r#"{"action":"quality","track":"v0"}"#, 400);
    player.control(json!({ "action": "speed", "speed": 2 }));
    player.act("resume");
    player.wait_for(|status| status["speed"] == 2.0 && status["state"] == "playing");

    player.seek(39_000);
    player.wait_for(|status| {
        status["video"] == OTHER_ID && number(status, "position_ms") % 1000 > 200
    });

    // A seek past the end is not taken for quitting.
    player.seek(60_000);
    player.wait_for(|status| status["video"] == VIDEO_ID);
    player.quit();
}

/// Writes down mpv's tracks, with a star for those that play, and its chapters. Once the subtitles are
/// on, it chooses the second audio track as a viewer would.
const MENU_WITNESS: &str = r#"
mp.add_periodic_timer(0.05, function()
    local file = io.open("witness", "w")
    for _, track in ipairs(mp.get_property_native("track-list")) do
        file:write(track.selected and "*" or "", track.lang or "", " ", track.title or track.type, "|")
    end
    for _, chapter in ipairs(mp.get_property_native("chapter-list")) do
        file:write(string.format("%d %s|", chapter.time, chapter.title))
    end
    file:close()
    if mp.get_property("sid") == "1" then mp.set_property("aid", "2") end
end)"#;

#[test]
fn mpv_has_all_tracks_and_chapters_and_a_choice_goes_both_ways() {
    if !has_tools(&["ffmpeg", "mpv"]) {
        return;
    }
    let mut tracks = clips::flash_and_beep();
    tracks.extend([TrackData { name: "a1-deu", ..tracks[1].clone() }, clips::subtitles()]);
    let fake = FakeCluster::described(tracks, |manifest| {
        let chapter =
            |(start_ms, title): (u64, &str)| v1::Chapter { start_ms, title: title.to_owned() };
        manifest.chapters = [(0, "A=B; #1"), (26_000, "Storm")].map(chapter).into();
    });
    fake.machine.install("mpv");
    std::fs::write(fake.machine.path("witness.lua"), MENU_WITNESS).expect("writable");
    let settings = fake.machine.read("mpv.conf") + "script=witness.lua\n";
    std::fs::write(fake.machine.path("mpv.conf"), settings).expect("writable");

    let player =
        Served::start(&mut fake.command(&["--player", "mpv", "--speed", "0.25", VIDEO_ID]));
    let await_menu = |tracks: &str| {
        wait_until(|| {
            let seen = fake.machine.read("witness");
            let is_meant = seen == format!("* video|{tracks}|0 A=B; #1|26 Storm|");
            if is_meant { Ok(()) } else { Err(format!("mpv has {seen}")) }
        });
    };
    await_menu("*en English|de German|en English");

    player.control(json!({ "action": "subs", "track": "eng" }));
    await_menu("en English|*de German|*en English");
    player.wait_for(|status| status["audio"]["chosen"] == "a1-deu");
    player.quit();
}

#[test]
fn ffplay_is_followed_to_the_end() {
    let Some(fake) = cluster_with("ffplay") else { return };
    let player = Served::start(
        &mut fake.command(&["--player", "ffplay", "--start", "37", VIDEO_ID, OTHER_ID]),
    );
    assert_plays_from(&player, 37_000);
    assert!(
        player
            .json("POST /api/control", r#"{"action":"pause"}"#, 400)
            .to_string()
            .contains("own window")
    );
    player.wait_for(|status| status["video"] == OTHER_ID);
    player.quit();
}

#[test]
fn missing_or_failing_program_is_an_error() {
    let fake =
        FakeCluster::start(vec![TrackData::noise("v0", TrackKind::Video, 5, 2_000, 1000)], 1);
    fake.machine.install_script("ffplay", "echo no display >&2");
    for (program, code, text) in [("mpv", 13, "apt install mpv"), ("ffplay", 1, "no display")] {
        let output = fake.play(&["--headless", "--player", program, VIDEO_ID]);
        assert!(
            output.status.code() == Some(code)
                && String::from_utf8_lossy(&output.stderr).contains(text),
            "{output:?}"
        );
    }
}
