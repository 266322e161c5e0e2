//! `--serve`: routes, controls and refusals.

use serde_json::json;
use vs_core::manifest::TrackKind::{Audio, Video};

use crate::{
    clips,
    fake::{FakeCluster, TrackData, VIDEO_ID},
    machine::wait_until,
    served::{Served, number},
};

fn playing() -> (FakeCluster, Served) {
    let tracks = [("v0", Video), ("360p", Video), ("a0-eng", Audio), ("a1-deu", Audio)];
    let tracks = tracks.map(|(name, kind)| TrackData::noise(name, kind, 30, 2_000, 5_000));
    let fake = FakeCluster::start([&tracks[..], &[clips::subtitles()]].concat(), 1);
    let player = Served::start(&mut fake.command(&[VIDEO_ID]));
    player.wait_for(|status| status["state"] == "playing" && status["consensus"]["term"] == 7);
    (fake, player)
}

#[test]
fn routes_answer_and_controls_take_effect() {
    let (_fake, player) = playing();
    for (request, code, text) in [
        ("GET /", 200, "page.js"),
        ("GET /page.js", 200, "api/"),
        ("GET /page.css", 200, "{"),
        ("GET /other", 404, ""),
        ("GET /api/control", 405, ""),
    ] {
        let answer = player.send(request, "Host: localhost", "");
        assert!(answer.0 == code && answer.1.contains(text), "{request}: {answer:?}");
    }

    assert!(number(&player.json("GET /api/stats", "", 200), "chunks_verified") > 0);
    wait_until(|| {
        player.json("GET /api/history", "", 200)["items"][0]["position_ms"]
            .as_u64()
            .ok_or("no history")
    });

    assert_eq!(player.act("pause")["state"], "paused");
    assert_eq!(player.seek(31_500)["position_ms"], 31_500);
    assert_eq!(player.control(json!({ "action": "speed", "speed": 4 }))["speed"], 4.0);

    for (action, track, chosen) in [
        ("quality", "360p", "360p"),
        ("quality", "auto", "auto"),
        ("audio", "off", "off"),
        ("audio", "deu", "a1-deu"),
        ("subs", "eng", "s0-eng"),
    ] {
        assert_eq!(
            player.control(json!({ "action": action, "track": track }))[action]["chosen"],
            chosen
        );
    }

    for action in ["exclude", "include"] {
        let status = player.control(json!({ "action": action, "node": "n1" }));
        assert_eq!(status["nodes"][0]["excluded_by_user"], action == "exclude");
    }

    player.act("resume");
    player.wait_for(|status| number(status, "position_ms") > 32_000);
    player.seek(u64::MAX);
    player.end();
}

#[test]
fn bad_input_other_sites_and_a_taken_port_are_refused() {
    let (fake, player) = playing();
    for body in [
        "",
        "[",
        r#"{"action":"dance"}"#,
        r#"{"action":"seek"}"#,
        r#"{"action":"seek","position_ms":-1}"#,
        r#"{"action":"speed","speed":0}"#,
        r#"{"action":"speed","speed":1e300}"#,
        r#"{"action":"audio","track":"v0"}"#,
        r#"{"action":"exclude","node":"n9"}"#,
    ] {
        assert!(player.json("POST /api/control", body, 400)["error"].is_string(), "{body}");
    }

    let from = |origin: &str| format!("Host: {}\r\nOrigin: {origin}", player.addr);
    for headers in [
        &from("http://other.invalid"),
        &from("null"),
        &from("http://127.0.0.1"),
        "Host: other.invalid",
        "Host: localhost.invalid\r\nOrigin: http://localhost.invalid",
    ] {
        assert_eq!(
            player.send("POST /api/control", headers, r#"{"action":"quit"}"#).0,
            403,
            "{headers}"
        );
        assert_eq!(player.send("GET /api/status", headers, "").0, 403, "{headers}");
    }
    assert_eq!(
        player.send("GET /api/status", &from(&format!("http://{}", player.addr)), "").0,
        200
    );

    let second = fake.play(&["--headless", "--serve", &player.addr, VIDEO_ID]);
    assert!(
        !second.status.success()
            && String::from_utf8_lossy(&second.stderr).contains("cannot listen"),
        "{second:?}"
    );

    player.wait_for(|status| status["state"] == "playing" && status["speed"] == 1.0);
    player.quit();
}
