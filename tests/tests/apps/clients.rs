//! Real clients of Jellyfin from PyPI and npm. `make apps` installs and runs them.

use std::fs;

use serde_json::{Value, json};
use vs_tests::{
    media::{Clip, numbered},
    program::{self, Running},
    secured::PASSWORD,
    servers::script,
    wait::wait_for,
};

use super::{app::pick, household::Household};

/// What both scripts in `outside/` print.
fn assert_browses(household: &Household, runner: &str, file: &str) {
    let url = format!("http://{}", household.app.addr);
    let seen = program::run(&mut script(&[runner, file, &url, "eva", PASSWORD])).ok().json();
    let expected = json!({
        "views": ["Films", "Series", "Folders", "Playlists"],
        "films": ["Alps", "Harbour"],
        "found": ["Coast"],
        "episodes": ["Dunes", "Cliffs"],
        "downloaded": fs::metadata(&household.film).expect("it exists").len(),
    });
    assert_eq!(seen, expected);
}

fn assert_no_unknown_route(household: &Household) {
    let log = household.library.node.log();
    assert_eq!(Vec::from_iter(log.lines().filter(|line| line.contains("unknown route"))), [""; 0]);
}

#[test]
#[ignore = "needs packages from PyPI and npm; run by `make apps`"]
fn the_libraries_for_python_and_typescript_browse_search_and_download() {
    let household = Household::start();
    assert_browses(&household, "jellyfin-python", "tests/outside/jellyfin_client.py");
    assert_browses(&household, "jellyfin-node", "tests/outside/jellyfin-sdk.mjs");
    assert_no_unknown_route(&household);
}

/// Starts the shim without a window, a sound card or its check for updates.
fn start_shim(household: &Household, name: &str, wants_hls: bool) -> Running {
    let folder = household.eva.home().join(name);
    let settings = json!({
        "player_name": name, "always_transcode": wants_hls, "mpv_ext": true, "enable_gui": false,
        "check_updates": false, "shader_pack_enable": false, "mpris": false,
    });
    fs::create_dir(&folder).expect("the folder is made");
    fs::write(folder.join("conf.json"), settings.to_string()).expect("it is written");
    fs::write(folder.join("mpv.conf"), "vo=null\nao=null\n").expect("it is written");

    let url = format!("http://{}", household.app.addr);
    let mut command = script(&[
        "jellyfin-mpv-shim",
        "--server",
        &url,
        "--username",
        "eva",
        "--password",
        PASSWORD,
    ]);
    program::start(command.arg("--config").arg(folder), None)
}

#[test]
#[ignore = "needs a package from PyPI; run by `make apps`"]
fn the_mpv_shim_logs_in_plays_and_reports_its_position() {
    let household = Household::with_film_and(&[], &[]);
    let Household { library, eva, app, .. } = &household;

    for (name, wants_hls) in [("original", false), ("hls", true)] {
        let file = numbered(Clip::Standard, wants_hls.into(), eva.home());
        let video = library.admin().upload(&file, &[]).id;
        let shim = start_shim(&household, name, wants_hls);
        let session = wait_for("the shim's socket", || {
            let sessions = app.get("/Sessions");
            Some(pick(sessions.as_array()?.iter().find(|it| it["DeviceName"] == name)?, "/Id"))
        });

        app.post(
            &format!("/Sessions/{session}/Playing?playCommand=PlayNow&itemIds={video}"),
            &Value::Null,
        );
        wait_for("a position", || {
            eva.show(&video)["position_ms"].as_u64().filter(|ms| *ms > 1_000)
        });
        wait_for("the end", || (eva.show(&video)["watched"] == true).then_some(()));

        let output = shim.interrupt();
        let said = output.out() + &output.err;
        // Before it logs in, it complains that this mpv has no Lua.
        let (_, since_login) = said.split_once("Trying to login").expect("it logs its steps");
        assert!(!since_login.contains("Traceback"), "{said}");
    }
    assert_no_unknown_route(&household);
}
