//! `vsctl lab` on clusters of `vsd dev`, and its refusal on all others.

use std::time::Duration;

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::Value;
use vs_tests::{Dev, Node, Output, Timing, process, program, wait::wait_for};

/// The longest pause that counts as none: tests share the machine.
const PAUSE_MAX: &str = "60s";

fn promises(report: &Value) -> Vec<(&str, &Value)> {
    let promises = report["promises"].as_array().expect("promises are a list").iter();
    promises
        .map(|promise| (promise["id"].as_str().expect("the id is text"), &promise["held"]))
        .collect()
}

fn kinds(report: &Value) -> Vec<&str> {
    report["faults"]
        .as_array()
        .expect("faults are a list")
        .iter()
        .filter_map(|fault| fault["fault"].as_str())
        .collect()
}

/// Requires that a lab reports no broken promise and that every fault has ended. Returns the kinds
/// of faults.
fn assert_held<'a>(output: &Output, report: &'a Value, nodes_max: usize) -> Vec<&'a str> {
    assert_eq!(report["outcome"], "held", "{output}");
    assert_eq!(report["nodes_ended"], Value::Array(Vec::new()));
    assert!(report["films_acknowledged"].as_u64() >= Some(3), "{output}");
    assert_eq!(report["films_acknowledged"], report["films_intact"]);
    let injected = kinds(report);
    let has_any = |of: &[&str]| injected.iter().any(|kind| of.contains(kind));
    let is_tested = |id| promises(report).contains(&(id, &Value::Bool(true)));
    assert!(is_tested("DUR-1") && is_tested("INT-1") && is_tested("CON-1"), "{output}");
    assert_eq!(is_tested("AVL-1"), has_any(&["partition"]), "{output}");
    assert_eq!(is_tested("AVL-2"), has_any(&["crash", "freeze"]), "{output}");
    assert_eq!(
        is_tested("DSK-1"),
        has_any(&["slow-disk", "full-disk", "read-error", "corrupt"]),
        "{output}"
    );
    for fault in report["faults"].as_array().expect("faults are a list") {
        let nodes = fault["nodes"].as_array().map_or(0, Vec::len);
        assert!((1..=nodes_max).contains(&nodes), "a majority of nodes is left: {fault}");
        assert!(fault["mended_ms"].is_u64(), "{fault}");
    }
    injected
}

#[test]
fn promises_hold_under_faults_of_nodes_and_disks() {
    assert_promises_hold(&["crash,partition,read-error,corrupt"]);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn promises_hold_under_faults_of_nodes_and_then_of_disks() {
    assert_promises_hold(&["crash,partition", "read-error,corrupt"]);
}

/// Runs a lab for each of these lists of faults.
fn assert_promises_hold(runs: &[&str]) {
    let dev = Dev::start(3);
    let lab = |more: &[&str]| {
        let common = [
            "lab",
            "chaos",
            "--seconds",
            "12",
            "--seed",
            "4",
            "-o",
            "json",
            "--recovery-max",
            PAUSE_MAX,
        ];
        dev.tools().vsctl(&[&common, &["--pause-max", PAUSE_MAX][..], more].concat())
    };
    let plan = lab(&["--dry-run"]).ok().json();
    assert_eq!(plan["items"].as_array().map(Vec::len), Some(12), "{plan:#}");
    assert!(dev.tools().ls(&[]).is_empty(), "a dry run uploads nothing");

    for faults in runs {
        let output = lab(&["--faults", faults]).ok();
        let report = output.json();
        let injected = assert_held(&output, &report, 1);
        assert!(
            !injected.is_empty() && injected.iter().all(|kind| faults.contains(kind)),
            "{injected:?}"
        );
    }
    let left = dev.tools().ls(&[]);
    assert!(left.is_empty(), "a lab removes its videos: {left:?}");
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn promises_hold_for_minutes_with_faults_of_two_nodes_at_a_time() {
    let dev = Dev::start_with_timing(5, Timing::Standard);
    let minutes = 4;
    let args =
        ["lab", "chaos", "--minutes", &minutes.to_string(), "-o", "json", "--pause-max", PAUSE_MAX];
    let lab = program::start(dev.tools().command("vsctl").args(args), None);
    let output = lab.wait_beyond(Duration::from_secs(minutes * 60)).ok();
    let report = output.json();
    let injected = assert_held(&output, &report, 2);
    eprintln!("{} faults, seed {}", injected.len(), report["seed"]);
    assert!(dev.tools().ls(&[]).is_empty());
    let failovers =
        dev.tools().vsctl(&["lab", "failover", "--times", "20", "--pause-max", PAUSE_MAX]).ok();
    eprintln!("{failovers}");
}

#[test]
#[ignore = "waits for calls that time out; run by `make long`"]
fn a_fault_that_cannot_be_injected_breaks_no_promise() {
    let dev = Dev::start(3);
    let args = ["lab", "chaos", "--faults", "crash", "--seconds", "60", "-o", "json"];
    let limits = ["--pause-max", PAUSE_MAX, "--recovery-max", PAUSE_MAX];
    let lab = program::start(dev.tools().command("vsctl").args(args).args(limits), None);
    wait_for("its first video", || dev.tools().ls(&[]).pop());

    // The process that crashes nodes for the lab no longer answers, and the nodes go on.
    process::signal(dev.pid(), Signal::SIGSTOP);
    let output = lab.wait();
    process::signal(dev.pid(), Signal::SIGCONT);

    output.exits_nonzero().says(&["could not inject"]);
    assert!(promises(&output.json()).contains(&("DUR-1", &Value::Bool(true))), "{output}");
}

#[test]
fn the_consensus_lab_shows_what_the_nodes_did() {
    let dev = Dev::start(3);
    for (scenario, done, refused, nodes) in [
        ("normal", 1, 0, 3),
        ("concurrent", 3, 0, 3),
        ("conflict", 1, 1, 3),
        ("node-failure", 1, 0, 2),
    ] {
        let output =
            dev.tools().vsctl(&["lab", "consensus", "--scenario", scenario, "-o", "jsonl"]).ok();
        let steps = output.json_lines();
        let count = |kind: &str| steps.iter().filter(|step| step["kind"] == kind).count();
        assert_eq!(
            [count("done"), count("refused"), count("durable")],
            [done, refused, nodes],
            "{output}"
        );
        assert!(nodes == 3 || count("vote") > 0, "{output}");
        let order = ["put", "durable", "request", "append", "send", "ack", "apply", "done"]
            .map(|kind| steps.iter().position(|step| step["kind"] == kind));
        assert!(order[0].is_some() && order.is_sorted(), "{output}");
    }
    assert!(dev.tools().ls(&[]).is_empty());

    for (flags, expected) in [(&[][..], [3, 2, 1, 0]), (&["--nodes", "4"], [4, 3, 1, 1])] {
        let row =
            dev.tools().vsctl(&[&["cluster", "explain", "--json"], flags].concat()).ok().json();
        let keys = ["voters", "quorum", "survives_failed", "byzantine_protocol_survives_lying"];
        assert_eq!(keys.map(|key| row[key].clone()), expected);
    }

    let schemes = dev
        .tools()
        .vsctl(&["lab", "redundancy", "--downtime", "50", "-o", "jsonl"])
        .ok()
        .json_lines();
    assert_eq!(
        schemes.iter().map(|row| row["unreadable"].clone()).collect::<Vec<_>>(),
        [0.5, 0.25, 0.125, 11.0 / 32.0]
    );
}

#[test]
fn the_consensus_lab_shows_a_second_writer_that_shuts_the_first_out() {
    let dev = Dev::start(3);
    let output = dev.tools().vsctl(&["lab", "consensus", "-o", "jsonl"]).ok();
    let steps = output.json_lines();
    let of_kind = |kind: &str| Vec::from_iter(steps.iter().filter(|step| step["kind"] == kind));

    let [first, second] = of_kind("granted")[..] else { panic!("expected two ballots: {output}") };
    assert_ne!(first["node"], second["node"], "{output}");
    assert_eq!(
        of_kind("fenced").first().map(|step| &step["node"]),
        Some(&first["node"]),
        "{output}"
    );
    assert_eq!(
        of_kind("committed").last().map(|step| &step["node"]),
        Some(&second["node"]),
        "{output}"
    );
    assert_eq!([of_kind("put").len(), of_kind("durable").len()], [9, 9], "{output}");
    assert!(
        of_kind("count")[0]["text"].as_str().is_some_and(|text| text.contains("6 messages")),
        "{output}"
    );

    assert!(dev.tools().ls(&[]).is_empty());
    let settings = dev.tools().vsctl(&["settings", "get", "upload.lease", "--json"]).ok().json();
    assert_eq!(settings["is_set"], false, "{settings}");
}

#[test]
fn the_redundancy_lab_shows_the_life_of_a_video() {
    let dev = Dev::start(3);
    let output = dev.tools().vsctl(&["lab", "redundancy"]).ok().to_string();

    let story = [
        "3 replicas",
        "erasure 2+1",
        "plays from parity",
        "played it to the end",
        "popular",
        "Measured",
    ];
    let positions = story.map(|words| output.find(words));
    assert!(positions[0].is_some() && positions.is_sorted(), "{output}");
    assert!(
        output.contains("video, 1.5") && output.matches("video, 3.00x").count() == 2,
        "{output}"
    );
    assert!(dev.tools().ls(&[]).is_empty());
}

#[test]
fn the_smart_scheduler_beats_round_robin() {
    let dev = Dev::start(3);
    let lab = |more: &[&str]| {
        dev.tools().vsctl(&[&["lab", "smart-vs-naive", "--seeds", "3", "--json"], more].concat())
    };
    let report = lab(&["--real", "4"]).ok().json();
    for (key, aim) in
        [("startup_gain", 0.5..1.0), ("stall_gain", 0.9..1.01), ("extra_bytes", 0.0..0.05)]
    {
        let interval = &report[format!("{key}_interval")];
        assert!(
            report[key].as_f64().is_some_and(|value| aim.contains(&value)),
            "{key}: {report:#}"
        );
        assert!(
            [&interval[0], &report[key], &interval[1]].map(Value::as_f64).is_sorted(),
            "{report:#}"
        );
    }
    let real = report["real"].as_array().expect("real runs are a list");
    let profiles = dev.tools().vsctl(&["lab", "netem", "-o", "jsonl"]).ok().json_lines();
    assert_eq!((profiles.len(), real.len()), (7, 14));
    let slow =
        real.iter().find(|run| run["network"] == "degraded" && run["scheduler"] == "round-robin");
    assert!(slow.expect("it was run")["throughput_mbps"].as_f64() < Some(20.0), "{real:?}");
    assert!(dev.tools().ls(&[]).is_empty());

    let trace = dev.tools().home().join("trace");
    std::fs::write(&trace, "\u{feff}0\t3\r\n9 3\r\n").expect("the file is written");
    let steady = lab(&["--traces", "trace"]).ok().json();
    assert_eq!(steady["profiles"], report["profiles"], "the same seeds give the same runs");
    assert!(
        steady["predictors"][0]["mean_error"].as_f64().is_some_and(|error| error < 0.01),
        "{steady:#}"
    );
    for text in ["", "5 1\n0 1", "0 0\n1 0", "0 inf\n1 1", "[{}]"] {
        std::fs::write(&trace, text).expect("the file is written");
        assert_eq!(lab(&["--traces", "trace"]).code, 2, "{text}");
    }
}

#[test]
fn a_second_lab_on_the_same_cluster_is_refused() {
    let dev = Dev::start(3);
    let mut lab = dev.tools().command("vsctl");
    let first =
        program::start(lab.args(["lab", "chaos", "--faults", "latency", "--seconds", "600"]), None);
    wait_for("the first lab to upload", || (!dev.tools().ls(&[]).is_empty()).then_some(()));

    for second in [&["lab", "failover"][..], &["lab", "chaos", "--seconds", "1"]] {
        let refused = dev.tools().vsctl(second);
        refused.fails(6, "VS-E0601");
        assert!(refused.err.contains("another `vsctl lab`"), "{refused}");
    }

    let pid = Pid::from_raw(i32::try_from(first.pid()).expect("a process id fits"));
    kill(pid, Signal::SIGINT).expect("the process runs");
    let ended = first.wait();
    assert_eq!(ended.code, 130, "{ended}");
    assert!(
        ended.err.contains("vsctl ls --filter tag=lab="),
        "it names the videos that it leaves: {ended}"
    );

    let after = dev
        .tools()
        .vsctl(&["lab", "failover", "--times", "1", "--pause-max", PAUSE_MAX, "-o", "json"])
        .ok();
    assert_eq!(after.json()["outcome"], "held", "{after}");
}

#[test]
fn a_failover_lab_kills_leaders_and_measures_the_time_until_the_next_write() {
    let dev = Dev::start_with_timing(3, Timing::Standard);
    let args = ["lab", "failover", "--times", "3", "--pause-max", PAUSE_MAX, "-o", "json"];
    let report = dev.tools().vsctl(&args).ok().json();
    let failovers = report["failovers"].as_array().expect("failovers are a list");
    assert_eq!((failovers.len(), &report["outcome"]), (3, &Value::from("held")));
    assert!(
        failovers.iter().all(|one| one["leader"].is_string() && one["write_ms"].is_u64()),
        "{report:#}"
    );
    let longest = failovers.iter().filter_map(|one| one["write_ms"].as_u64()).max();
    assert_eq!(report["write_ms_max"].as_u64(), longest);
    assert_eq!(dev.log().matches("was killed on request").count(), 3, "{}", dev.log());
}

#[test]
fn a_broken_promise_is_reported() {
    let dev = Dev::start(3);
    let lab = |more: &[&str]| dev.tools().vsctl(&[&["lab", "chaos", "-o", "json"], more].concat());

    // no cluster recovers within 1 ms
    let output = lab(&[
        "--seconds",
        "4",
        "--faults",
        "crash",
        "--seed",
        "1",
        "--pause-max",
        "1ms",
        "--keep",
    ]);
    output.fails(8, "VS-E0801");

    let report = output.json();
    assert_eq!(report["outcome"], "broken");
    assert!(promises(&report).contains(&("AVL-2", &Value::Bool(false))), "{report:#}");
    assert!(promises(&report).contains(&("DUR-1", &Value::Bool(true))), "{report:#}");
    assert!(
        output.err.contains("to reproduce: `vsctl lab chaos --seed 1 "),
        "it names the command that repeats it: {output}"
    );

    let left = dev.tools().ls(&[]);
    assert!(left.len() >= 3, "--keep leaves the videos: {left:?}");
}

#[test]
fn a_lab_is_refused_outside_of_vsd_dev() {
    let node = Node::start(&[]);
    for lab in [&["lab", "failover"][..], &["lab", "chaos", "--seconds", "1"]] {
        let refused = node.tools().vsctl(lab);
        refused.fails(4, "VS-E0401");
        assert!(refused.err.contains("vsd dev --nodes 3"), "{refused}");
    }
    let report = node
        .tools()
        .vsctl(&["lab", "chaos", "--seconds", "2", "--i-know", "-o", "json"])
        .ok()
        .json();
    assert_eq!(
        (&report["outcome"], &report["faults"]),
        (&Value::from("held"), &Value::Array(Vec::new()))
    );
    assert!(node.tools().ls(&[]).is_empty());

    // a node that others can reach accepts no faults
    let dir = node.work_dir().join("other");
    let mut command = program::bare(program::path("vsd"));
    command.args([
        "serve",
        "--bootstrap",
        "--insecure",
        "--listen",
        "0.0.0.0:0",
        "--dev-faults",
        "127.0.0.1:1",
    ]);
    program::run(command.arg("--data-dir").arg(&dir)).fails(3, "VS-E0301");
    assert!(!dir.exists(), "no data directory is created");

    let one = Dev::start(1);
    one.tools().vsctl(&["lab", "chaos"]).fails(6, "VS-E0601");
    wait_for("the node to answer", || one.tools().vsctl(&["status"]).code.eq(&0).then_some(()));
}
