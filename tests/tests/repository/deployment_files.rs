//! Rules for the dashboards, the container samples and `.dev/image.sh` that no linter checks.

use std::{collections::BTreeSet, fs, os::unix::fs::PermissionsExt};

use serde_json::Value;
use vs_tests::{Output, line::text, program, repo};

const WORKING_DOCKER: &str = "echo ' Docker Root Dir: /var/lib/docker'";

/// Returns the path and the content of each file whose path starts with `prefix`.
fn read_files(prefix: &str) -> Vec<(String, String)> {
    let mut files = Vec::new();
    for path in repo::files().into_iter().filter(|path| path.starts_with(prefix)) {
        let content = repo::text(&path).expect("it is text");
        files.push((path, content));
    }
    assert!(!files.is_empty(), "no path starts with {prefix}");
    files
}

/// Returns the queries of the stat panels in the dashboards whose paths start with `prefix`.
fn stat_queries(prefix: &str) -> Vec<Value> {
    let mut queries = Vec::new();
    for (_, content) in read_files(prefix) {
        let dashboard: Value = serde_json::from_str(&content).expect("it is JSON");
        for panel in dashboard["panels"].as_array().expect("it has panels") {
            if panel["type"] == "stat" {
                queries.extend_from_slice(panel["targets"].as_array().expect("it has queries"));
            }
        }
    }
    assert!(!queries.is_empty(), "{prefix} has no stat panel");
    queries
}

/// With a range query, Grafana keeps showing the last value of a dead node.
#[test]
fn stat_panels_use_instant_queries() {
    for query in stat_queries("config/monitoring/dashboards/") {
        assert!(query["instant"] == true && query["range"] == false, "{query}");
    }
}

#[test]
fn the_overview_shows_whether_nodes_are_reachable() {
    let queries = stat_queries("config/monitoring/dashboards/overview.json");
    assert!(queries.iter().any(|query| text(&query["expr"]).contains("(up{")), "{queries:?}");
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// Returns each YAML line that `is_start` accepts, joined with the lines that are nested in it.
/// Comment lines are left out.
fn blocks(yaml: &str, is_start: impl Fn(&str) -> bool) -> Vec<String> {
    let mut lines: Vec<_> = yaml.lines().collect();
    lines.retain(|line| !line.is_empty() && !line.trim_start().starts_with('#'));

    let mut found = Vec::new();
    for (at, start) in lines.iter().enumerate().filter(|(_, line)| is_start(line)) {
        let nested =
            lines[at + 1..].iter().take_while(|line| indentation(line) > indentation(start));
        found.push(lines[at..=at + nested.count()].join("\n"));
    }
    found
}

/// Requires `setting` in every compose service, or in an anchor that the service merges.
fn assert_every_service_has(setting: &str) {
    for (path, yaml) in read_files("config/deploy/compose") {
        let section = blocks(&yaml, |line| line == "services:").concat();
        let mut checked = 0;
        for service in blocks(&section, |line| indentation(line) == 2) {
            let mut merged = service.clone();
            for alias in service.lines().filter_map(|line| line.trim().strip_prefix("<<: *")) {
                merged.extend(blocks(&yaml, |line| line.ends_with(&format!(" &{alias}"))));
            }

            // A service without an image only extends a service of another file.
            if merged.contains(" image: ") {
                assert!(merged.contains(setting), "{path} has no `{setting}` in:\n{service}");
                checked += 1;
            }
        }
        assert!(checked > 0, "{path} has no service");
    }
}

#[test]
fn every_compose_service_limits_its_logs() {
    assert_every_service_has("max-size: ");
}

#[test]
fn every_compose_service_gets_the_time_zone() {
    assert_every_service_has(" TZ: ${TZ");
}

/// kubectl merges ports by number, so a patch for a UDP port would change its TCP twin.
#[test]
fn no_kubernetes_list_has_a_port_number_twice() {
    let mut checked = 0;
    for (path, yaml) in read_files("config/deploy/kubernetes") {
        for list in blocks(&yaml, |line| line.trim_start().starts_with("ports:")) {
            let mut numbers = BTreeSet::new();
            for rest in list.replace("containerPort: ", "port: ").split("port: ").skip(1) {
                let number: String = rest.chars().take_while(char::is_ascii_digit).collect();
                assert!(numbers.insert(number), "{path} repeats a port in:\n{list}");
                checked += 1;
            }
        }
    }
    assert!(checked > 0, "no port was found");
}

/// Runs `image.sh --check` as on a machine with this `glibc`, where `docker info` runs the shell
/// code `info`. Cargo and all other Docker commands fail, so success means that nothing was built.
fn check_image(info: &str, glibc: &str, variables: &[(&str, &str)]) -> Output {
    let fakes = tempfile::tempdir().expect("a temporary folder is created");
    for (name, code) in [
        ("docker", format!("[ \"$*\" = info ] || exit 99\n{info}")),
        ("getconf", format!("echo glibc {glibc}")),
        ("cargo", "exit 99".to_owned()),
    ] {
        let path = fakes.path().join(name);
        fs::write(&path, format!("#!/bin/sh\n{code}\n")).expect("the script is written");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("the mode is set");
    }

    let mut command = program::bare(repo::root().join(".dev/image.sh"));
    command.env("PATH", format!("{}:/usr/bin:/bin", fakes.path().display()));
    program::run(command.arg("--check").envs(variables.iter().copied()))
}

#[test]
fn the_image_check_is_silent_on_a_supported_system() {
    for glibc in ["2.36", "2.39", "2.41"] {
        let output = check_image(WORKING_DOCKER, glibc, &[]).ok();
        assert!(output.stdout.is_empty() && output.err.is_empty(), "{output}");
    }
}

#[test]
fn the_image_check_refuses_a_missing_engine() {
    let output = check_image(WORKING_DOCKER, "2.36", &[("ENGINE", "no-such-engine")]);
    assert_eq!(output.code, 1, "{output}");
    assert!(output.err.contains("no-such-engine, which is not installed"), "{output}");
}

#[test]
fn the_image_check_says_why_the_engine_is_unusable() {
    let output = check_image("echo permission denied >&2; exit 1", "2.36", &[]);
    assert_eq!(output.code, 1, "{output}");
    assert!(output.err.contains("permission denied"), "{output}");
    assert!(output.err.contains("group docker"), "{output}");
}

#[test]
fn the_image_check_refuses_the_docker_snap() {
    let info = "echo ' Docker Root Dir: /var/snap/docker/common/var-lib-docker'";
    let output = check_image(info, "2.39", &[]);
    assert_eq!(output.code, 1, "{output}");
    assert!(output.err.contains("snap") && output.err.contains("docker.io"), "{output}");
}

#[test]
fn the_image_check_warns_of_a_base_with_an_older_glibc() {
    let default = check_image(WORKING_DOCKER, "2.42", &[]).ok();
    assert!(default.err.contains("debian:trixie-slim has 2.41"), "{default}");

    let chosen = check_image(WORKING_DOCKER, "2.39", &[("BASE", "debian:bookworm")]).ok();
    assert!(chosen.err.contains("debian:bookworm has 2.36"), "{chosen}");
}
