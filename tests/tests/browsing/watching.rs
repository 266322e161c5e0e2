//! Positions, marks and languages: for each account, without a quorum, and in a backup.

use serde_json::json;
use vs_tests::{
    Cluster, Node, Tools, http,
    line::must,
    secured::{Library, token_of},
    wait::wait_for,
};

use super::household::{id_of, titles, upload};

const JSON: (&str, &str) = ("content-type", "application/json");

fn send(library: &Library, user: &Tools, method: &str, path: &str, body: &str) -> u16 {
    let bearer = format!("Bearer {}", token_of(user));
    library.ask(method, path, &[JSON, ("authorization", &bearer)], body).status
}

fn await_stored(node: &Node) {
    wait_for("the positions to be stored", || {
        (node.metrics()["vsd_positions_waiting"] < 1.0).then_some(())
    });
}

#[test]
fn each_account_has_its_own_lists_and_a_backup_brings_them_back() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let ben = library.add_user("ben", "viewer");
    upload(admin, &["Shows/Coast 1x02.mp4", "Shows/Coast 1x10.mp4", "Shows/film.mp4"]);
    must(admin, "folder viewers Shows ben");
    must(admin, "video edit film --year 1999 --kind film");

    let report = |name, body| {
        send(&library, &ben, "PUT", &format!("/videos/{}/position", id_of(admin, name)), body)
    };
    assert_eq!(report("film", r#"{"position_ms": 6000}"#), 200);
    assert_eq!(report("Coast S01E02", r#"{"position_ms": 11900}"#), 200);
    for invalid in ["{}", r#"{"position_ms": -1}"#, r#"{"position": 5}"#] {
        assert_eq!(report("film", invalid), 400, "{invalid}");
    }
    assert_eq!(send(&library, &ben, "PATCH", "/languages", r#"{"audio": "deu"}"#), 200);
    assert_eq!(send(&library, &ben, "PATCH", "/languages", r#"{"audio": "und-x-2"}"#), 200);

    let check = |library: &Library, ben: &Tools| {
        let begun = ben.ls(&["--list", "continue"]).remove(0);
        assert_eq!(json!([begun["position_ms"], begun["year"]]), json!([6000, 1999]));
        assert_eq!(ben.show("Coast S01E02")["watched"], true);
        assert_eq!(titles(ben, &["--list", "next"]), ["Coast S01E10"]);
        assert_eq!(library.ask_with(&token_of(ben), "GET", "/languages").json()["audio"], "de");

        for list in ["continue", "next"] {
            assert!(library.admin().ls(&["--list", list]).is_empty(), "{list}");
        }
    };
    check(&library, &ben);

    wait_for("the positions to be stored", || {
        let metrics = library.ask_with(&token_of(admin), "GET", "/metrics").text();
        metrics.contains("\nvsd_positions_waiting 0").then_some(())
    });
    let backup = admin.home().join("backup").display().to_string();
    admin.vsctl(&["backup", "create", &backup]).ok();
    let restored = Library::start(&[]);
    let ben = restored.add_user("ben", "viewer");
    restored.admin().vsctl(&["backup", "restore", "--yes", &backup]).ok();
    check(&restored, &ben);

    let cleo = restored.add_user("cleo", "viewer");
    assert!(cleo.ls(&[]).is_empty(), "the folder is limited");
    must(restored.admin(), "folder viewers Shows --everyone");
    assert_eq!(cleo.ls(&[]).len(), 3, "the limit was the folder's, and not each video's");
}

#[test]
fn positions_reach_other_nodes_and_wait_for_a_quorum() {
    let mut cluster = Cluster::start(3, &[]);
    upload(cluster.tools(0), &["film.mp4"]);
    let addr = cluster.node(0).addr().to_owned();
    let report = |position_ms: u64| {
        let body = json!({ "position_ms": position_ms }).to_string();
        let answer = http::ask(&addr, "PUT", "/videos/film/position", &[JSON], body.as_bytes());
        assert_eq!(answer.expect("it answers").json()["position_ms"], position_ms);
    };

    report(3_000);
    await_stored(cluster.node(0));
    assert_eq!(cluster.tools(1).show("film")["position_ms"], 3_000);
    assert!(cluster.node(0).metrics()["vsd_position_commits_total"] >= 1.0);

    cluster.kill_all(&[1, 2]);
    report(7_000);
    cluster.restart_all(&[1, 2]);
    await_stored(cluster.node(0));

    cluster.kill(0);
    cluster.tools(2).await_available();
    assert_eq!(cluster.tools(2).show("film")["position_ms"], 7_000);
}
