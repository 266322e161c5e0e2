//! The clients of `04c78d0` and `9707cab` with a node of this build, and the other way round: `make mixed`.

use std::path::Path;

use serde_json::Value;
use vs_tests::{
    Cluster, Output, Tools,
    media::{Clip, numbered},
    program, sha256,
    storage::Video,
};

use super::mixed_builds::programs_named_by;

/// Each changes the library, and finds what the ones before it have made.
const CHANGES: [&str; 9] = [
    "upload -r videos --folder Family",
    "rename @last Lake",
    "video edit Lake --tag place=Rome --recorded 2019-07-14",
    "mv Lake Holiday",
    "playlist create Best Lake",
    "rm Lake",
    "restore Lake",
    "backup create saved",
    "backup verify saved",
];

/// Each prints JSON.
const QUERIES: [&str; 9] = [
    "ls",
    "show Lake",
    "search Lake",
    "playlist show Best",
    "status",
    "node ls",
    "cluster status",
    "df",
    "settings ls",
];

fn run_client(programs: &Path, name: &str, cluster: &Cluster, line: &str) -> Output {
    let program = programs.join(name);
    cluster.tools(0).shell(&format!("{} -e {} {line}", program.display(), cluster.node(0).addr()))
}

/// Writes two files for `upload -r videos`, and returns the SHA-256 of the later one.
fn write_videos(tools: &Tools) -> String {
    let folder = tools.home().join("videos");
    std::fs::create_dir_all(&folder).expect("the folder is made");
    let [_, last] = [1, 2].map(|number| numbered(Clip::Short, number, &folder));
    sha256(&last)
}

/// Uses the library as a household would.
fn use_library(clients: &Path, cluster: &Cluster) {
    let uploaded = write_videos(cluster.tools(0));
    for line in CHANGES {
        run_client(clients, "vsctl", cluster, line).ok();
    }

    run_client(clients, "vsctl", cluster, "download Lake back.mp4").ok();
    assert_eq!(sha256(&cluster.tools(0).home().join("back.mp4")), uploaded);
    run_client(clients, "vsplay", cluster, "Lake --headless --no-clock").ok();
}

/// Asserts that each key of the earlier JSON is in the later one, with a value of the same type.
#[track_caller]
fn assert_keeps_keys(earlier: &Value, later: &Value, path: &str) {
    match (earlier, later) {
        (Value::Object(earlier), Value::Object(later)) => {
            for (key, value) in earlier {
                let kept = later.get(key).unwrap_or_else(|| panic!("{path}.{key} is missing"));
                assert_keeps_keys(value, kept, &format!("{path}.{key}"));
            }
        }
        (Value::Array(earlier), Value::Array(later)) => {
            earlier.iter().zip(later).for_each(|(old, new)| assert_keeps_keys(old, new, path));
        }
        (Value::Null, _) | (_, Value::Null) => {}
        _ => assert_eq!(std::mem::discriminant(earlier), std::mem::discriminant(later), "{path}"),
    }
}

fn use_this_node_with_clients_of(old: &Path) {
    let cluster = Cluster::start_with(1, &[], |_, _| {});
    use_library(old, &cluster);

    for query in QUERIES {
        let line = format!("{query} -o json");
        let [earlier, later] = [old, &program::build_dir()]
            .map(|clients| run_client(clients, "vsctl", &cluster, &line).ok().json());
        assert_keeps_keys(&earlier, &later, query);
    }
}

fn use_these_clients_with_node_of(old: &Path) {
    let cluster = Cluster::start_with(1, &[], |_, node| node.set_program(old.join("vsd")));
    use_library(&program::build_dir(), &cluster);

    for query in QUERIES {
        run_client(&program::build_dir(), "vsctl", &cluster, query).ok();
    }
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_clients_of_version_23_work_with_this_node() {
    use_this_node_with_clients_of(&programs_named_by("VS_VERSION_23_PROGRAMS"));
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn these_clients_work_with_a_node_of_version_23() {
    use_these_clients_with_node_of(&programs_named_by("VS_VERSION_23_PROGRAMS"));
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_clients_of_version_24_work_with_this_node() {
    use_this_node_with_clients_of(&programs_named_by("VS_VERSION_24_PROGRAMS"));
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn these_clients_work_with_a_node_of_version_24() {
    use_these_clients_with_node_of(&programs_named_by("VS_VERSION_24_PROGRAMS"));
}

#[test]
#[ignore = "needs earlier builds; run by `make mixed`"]
fn the_clients_of_version_24_read_narrow_stripes_with_a_node_down() {
    let old = programs_named_by("VS_VERSION_24_PROGRAMS");
    let mut cluster = Cluster::start(4, &[]);
    let videos =
        [(1, "erasure:2+1"), (2, "erasure:2+2"), (3, "erasure:3+1")].map(|(number, scheme)| {
            let file = numbered(Clip::Heavy, number, &cluster.work_dir());
            Video::store(cluster.tools(0), &file, &["--redundancy", scheme])
        });

    cluster.kill(3);
    cluster.tools(0).await_available();
    for video in videos {
        let copy = cluster.work_dir().join(format!("{}.mp4", video.id));
        run_client(&old, "vsctl", &cluster, &format!("download {} {}", video.id, copy.display()))
            .ok();
        assert_eq!(sha256(&copy), sha256(&video.path));

        let report = copy.with_extension("json");
        let play = format!("{} --headless --no-clock --report {}", video.id, report.display());
        run_client(&old, "vsplay", &cluster, &play).ok();
        video.assert_played(&report);
    }
}
