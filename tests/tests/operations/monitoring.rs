//! What an operator watches: `vsctl doctor`, `top`, `logs` and `events`, `/healthz` and `/metrics`.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File, Permissions},
    io::Write,
    os::unix::fs::PermissionsExt,
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Instant,
};

use nix::sys::signal::Signal;
use serde_json::Value;
use tempfile::TempDir;
use vs_tests::{
    Cluster, Node, Tools, http,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    process::signal,
    program::{self, bare, code_of, run},
    repo,
    storage::{Video, await_healthy, await_repair_idle, flip_bit, list_chunks},
    wait::{poll_slowly, wait_for},
};

fn store(node: &Node, number: u64, title: &str) -> Video {
    Video::store(
        node.tools(),
        &numbered(Clip::Short, number, &node.work_dir()),
        &["--title", title],
    )
}

/// A program that goes on, and whose output is read meanwhile. Killed when dropped.
struct Watched {
    child: Child,
    output: PathBuf,
}

impl Watched {
    fn start(command: &mut Command, output: PathBuf) -> Self {
        let file = File::create(&output).expect("the file is created");
        Self {
            child: command
                .stdin(Stdio::piped())
                .stdout(file)
                .stderr(Stdio::null())
                .spawn()
                .expect("it starts"),
            output,
        }
    }

    fn shown(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.output).expect("the file is readable")).into_owned()
    }

    /// Waits until it has shown a text so many times.
    #[track_caller]
    fn await_text(&mut self, text: &str, times: usize) {
        wait_for(text, || {
            assert!(matches!(self.child.try_wait(), Ok(None)), "it has ended: {}", self.shown());
            (self.shown().matches(text).count() >= times).then_some(())
        });
    }

    fn press(&mut self, keys: &str) {
        self.child
            .stdin
            .as_mut()
            .expect("it has an input")
            .write_all(keys.as_bytes())
            .expect("the keys are typed");
    }

    fn await_exit(&mut self) -> i32 {
        code_of(wait_for("its end", || self.child.try_wait().expect("a child can be waited for")))
    }
}

impl Drop for Watched {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The status of each check, for several nodes the first that is not `ok`. Requires remedies, and
/// the matching exit code.
#[track_caller]
fn doctor(tools: &Tools, flags: &[&str]) -> BTreeMap<String, String> {
    let output = tools.vsctl(&[&["doctor", "-o", "jsonl"], flags].concat());
    let mut checks = BTreeMap::new();
    let rows = output.json_lines();
    assert_eq!(
        output.code,
        i32::from(rows.iter().any(|row| row["status"] == "failed")),
        "{output}"
    );
    for row in rows {
        assert!(
            ["ok", "unknown", "warning", "failed"].contains(&text(&row["status"]))
                && row["detail"] != "",
            "{row}"
        );
        let is_problem = row["status"] == "warning" || row["status"] == "failed";
        assert_eq!(row["remedy"].is_string(), is_problem, "{row}");
        let status = checks.entry(text(&row["check"]).to_owned()).or_insert("ok".to_owned());
        if status == "ok" || (status == "unknown" && is_problem) {
            text(&row["status"]).clone_into(status);
        }
    }
    checks
}

#[track_caller]
fn assert_checks(checks: &BTreeMap<String, String>, status: &str, names: &[&str]) {
    names.iter().for_each(|name| assert_eq!(checks[*name], status, "{name} in {checks:?}"));
}

/// The names of the problems in `/healthz`.
#[track_caller]
fn problems(node: &Node) -> Vec<String> {
    let answer = http::get(node.addr(), "/healthz").expect("the node answers");
    let body: Value = serde_json::from_slice(&answer.body).expect("it is JSON");
    let problems = body["problems"].as_array().expect("problems are a list");
    assert_eq!(answer.status, if problems.is_empty() { 200 } else { 503 }, "{body}");
    assert!(problems.iter().all(|problem| !text(&problem["remedy"]).is_empty()), "{body}");
    problems.iter().map(|problem| text(&problem["check"]).to_owned()).collect()
}

#[track_caller]
fn await_problems(node: &Node, names: &[&str]) {
    poll_slowly(&format!("the problems {names:?}"), || (problems(node) == names).then_some(()));
}

#[test]
fn doctor_finds_what_is_wrong_and_fixes_what_it_may() {
    let folder = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let [key, ffmpeg, first, second] =
        ["key", "ffmpeg", "a", "b"].map(|name| folder.path().join(name));
    run(bare(program::path("vsd")).arg("new-key").arg(&key)).ok();
    run(bare("sh")
        .args(["-c", "mkdir a b && ln -s \"$(command -v ffmpeg)\""])
        .current_dir(folder.path()))
    .ok();
    let mut node = Node::start(&[
        &format!("storage.key_file={}", key.display()),
        &format!("media.ffmpeg={}", ffmpeg.display()),
        &format!("storage.dirs={},{}", first.display(), second.display()),
    ]);
    let tools = node.tools().clone();
    let fixable = ["repair", "secret-files"];
    let others = ["ffmpeg", "ffmpeg-codecs", "storage-dirs"];
    let checks = doctor(&tools, &[]);
    assert!(checks.len() >= 25, "{checks:?}");
    assert_checks(
        &checks,
        "ok",
        &[
            "quorum",
            "clock",
            "repair",
            "rebalance",
            "scrub",
            "secret-files",
            "ffmpeg",
            "storage-dirs",
        ],
    );
    assert_checks(&checks, "warning", &["backup"]);
    assert_checks(&checks, "ok", &["voters", "copies"]);
    must(&tools, "backup create b --no-encrypt");
    assert_checks(&doctor(&tools, &[]), "ok", &["backup"]);

    node.stop(Signal::SIGTERM);
    fs::rename(&second, folder.path().join("unmounted")).expect("the folder is renamed");
    node.run_by(&["prlimit", "--nofile=1000:1000"]);
    node.restart();
    tools.await_available();
    fs::remove_file(&ffmpeg).expect("the link is removed");
    fs::set_permissions(&key, Permissions::from_mode(0o644)).expect("the mode is set");
    ["repair pause", "rebalance pause", "scrub pause"].iter().for_each(|line| must(&tools, line));
    node.await_metric("vsd_cluster_paused{work=\"rebalance\"}", |paused| paused == 1.0);
    vsctl(&tools, "status").ok().says(&["repair is paused", "rebalance is paused"]);
    vsctl(&tools, "doctor").exits(1).says(&[
        "repair is paused",
        "→ vsctl repair resume",
        "→ chmod o= ",
    ]);
    for flags in [&["--fix", "--dry-run"][..], &[]] {
        let checks = doctor(&tools, flags);
        assert_checks(&checks, "failed", &[&fixable[..], &others].concat());
        assert_checks(&checks, "warning", &["rebalance", "scrub", "open-files"]);
    }

    for flags in [&["--fix"][..], &[]] {
        let checks = doctor(&tools, flags);
        assert_checks(&checks, "ok", &[&fixable[..], &["rebalance", "scrub"]].concat());
        assert_checks(&checks, "failed", &others);
    }
    assert_eq!(fs::metadata(&key).expect("the key exists").permissions().mode() & 0o007, 0);
    assert!(!vsctl(&tools, "status").ok().out().contains("paused"));
    poll_slowly("the failed check to be a problem", || {
        let said = vsctl(&tools, "status").ok().out();
        (said.contains("n1 has failed the check ffmpeg") && !said.contains("secret-files"))
            .then_some(())
    });
}

#[test]
fn health_and_metrics_tell_of_paused_repair_dead_nodes_and_a_lost_quorum() {
    let mut cluster = Cluster::start(3, &[]);
    let video = store(cluster.node(0), 1, "Evening");
    await_healthy(cluster.tools(0), &[&video]);
    await_repair_idle(cluster.tools(0));
    // a follower must know what only the leader does
    let leader = cluster.await_leader();
    let asked = (leader + 1) % 3;
    let dead = (leader + 2) % 3;
    let tools = cluster.tools(asked).clone();
    await_problems(cluster.node(asked), &[]);
    cluster.node(asked).await_metric("vsd_cluster_nodes{state=\"up\"}", |nodes| nodes == 3.0);
    cluster
        .node(asked)
        .await_metric("vsd_cluster_disk_left_seconds", |left| left.is_finite() && left > 0.0);

    cluster.kill(dead);
    await_problems(cluster.node(asked), &["nodes", "redundancy", "survival"]);
    cluster.node(asked).await_metric("vsd_cluster_nodes{state=\"down\"}", |nodes| nodes == 1.0);
    cluster
        .node(asked)
        .await_metric("vsd_cluster_chunks{state=\"degraded\"}", |chunks| chunks > 0.0);
    cluster
        .node(asked)
        .await_metric("vsd_cluster_chunks{state=\"missing\"}", |chunks| chunks == 0.0);
    assert_checks(&doctor(&tools, &[]), "failed", &["nodes", "redundancy", "reachable"]);
    let logs = vsctl(&tools, "logs");
    assert!(logs.code == 9 && logs.err.contains(&format!("! n{}", dead + 1)), "{logs}");

    must(&tools, "repair pause");
    await_problems(cluster.node(asked), &["nodes", "redundancy", "survival", "repair"]);
    cluster.node(asked).await_metric("vsd_cluster_paused{work=\"repair\"}", |paused| paused == 1.0);
    poll_slowly("status to tell", || {
        vsctl(&tools, "status").out().find("repair is paused: `vsctl repair resume`")
    });
    must(&tools, "repair resume");

    cluster.kill(leader);
    poll_slowly("the quorum to be missed", || {
        problems(cluster.node(asked)).iter().position(|name| name == "quorum")
    });
    cluster.node(asked).await_metric("vsd_raft_has_leader", |has| has == 0.0);
    assert_checks(&doctor(&tools, &[]), "failed", &["quorum"]);
    vsctl(&tools, "top --once").ok().says(&["Evening"]);

    cluster.restart_all(&[dead, leader]);
    await_problems(cluster.node(asked), &[]);
    cluster
        .node(asked)
        .await_metric("vsd_cluster_chunks{state=\"degraded\"}", |chunks| chunks == 0.0);
}

#[test]
fn logs_and_events_are_followed_across_a_restart() {
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    let follow = |what: &str| {
        Watched::start(
            tools.command("vsctl").args([what, "--follow", "-o", "jsonl"]),
            tools.home().join(what),
        )
    };
    let mut logs = follow("logs");
    let mut events = follow("events");
    let is_ready = r#""message":"ready""#;
    let video_is_ready = r#""kind":"video_ready""#;
    store(&node, 1, "Before");
    logs.await_text(is_ready, 1);
    events.await_text(video_is_ready, 1);
    node.kill();
    node.restart();
    store(&node, 2, "After");
    logs.await_text(is_ready, 2);
    events.await_text(r#""kind":"upload_ended""#, 2);

    let [logs, events] = [logs, events].map(|mut watched| {
        signal(watched.child.id(), Signal::SIGINT);
        assert_eq!(watched.await_exit(), 130);
        Vec::from_iter(
            watched
                .shown()
                .lines()
                .map(|line| serde_json::from_str::<Value>(line).expect("it is JSON")),
        )
    });
    assert!(
        logs.is_sorted_by(|line, next| line["seq"].as_u64() < next["seq"].as_u64()),
        "none twice: {logs:?}"
    );
    assert!(logs.iter().all(|line| line["node"] == "n1"), "{logs:?}");
    assert!(
        events.iter().zip(1..).all(|(event, seq)| event["seq"] == seq),
        "none lost, none twice: {events:?}"
    );
    let ready = events.iter().filter(|event| event["kind"] == "video_ready");
    assert_eq!(
        Vec::from_iter(ready.map(|event| text(&event["fields"]["title"]))),
        ["Before", "After"]
    );

    assert_eq!(vsctl(&tools, "events -n 2").ok().out().lines().count(), 2);
    vsctl(&tools, "logs n1").ok().says(&["n1 info  ready", &format!("listen={}", node.addr())]);
    vsctl(&tools, "logs n7").fails(5, "VS-E0501");
    vsctl(&tools, "events --follow -o json").fails(2, "VS-E0201");
}

#[test]
fn logs_follow_a_node_that_joins_later() {
    let mut cluster = Cluster::start(1, &[]);
    let tools = cluster.tools(0).clone();
    let mut logs = Watched::start(
        tools.command("vsctl").args(["logs", "-f", "-o", "jsonl"]),
        tools.home().join("logs"),
    );
    logs.await_text(r#""node":"n1","kind""#, 1);
    let _ = cluster.add();
    logs.await_text(r#""node":"n2","kind""#, 1);
    let shown = logs.shown();
    assert_eq!(
        shown.lines().collect::<BTreeSet<_>>().len(),
        shown.lines().count(),
        "none twice: {shown}"
    );
}

#[test]
fn top_prints_a_frame_or_follows_the_cluster_on_a_terminal() {
    let mut node = Node::start(&[]);
    let tools = node.tools().clone();
    store(&node, 1, "Evening");
    let panes = ["Nodes", "Consensus", "Jobs", "Videos", "Events", "Watching"];
    let position = br#"{"position_ms": 0}"#;
    http::ask(node.addr(), "PUT", "/videos/Evening/position", &[], position).expect("it answers");
    let frame = vsctl(&tools, "top --once").ok();
    frame.says(&["somebody is watching “Evening” at 0:00"]);
    assert!(program::is_safe_text(
        &frame.says(&panes).says(&[node.addr(), "LEADER", "“Evening” is ready"]).out()
    ));
    vsctl(&tools, "top").fails(2, "VS-E0201").says(&["--once"]);

    // The endpoint of the tools overrides that of a context, whose name must then not head the screen.
    must(&tools, "context add elsewhere 127.0.0.1:1 --use");
    assert!(!vsctl(&tools, "top --once").ok().out().contains("elsewhere"));

    let line =
        format!("stty rows 40 cols 120 && '{}' top && stty -a", program::path("vsctl").display());
    let mut top = Watched::start(&mut tools.terminal(&line), tools.home().join("screen"));
    top.await_text("Evening", 1);
    // only cells that change are drawn, and no other cell has these letters
    store(&node, 2, "ЖЩЮЯ");
    top.await_text("ЖЩЮЯ", 1);
    node.kill();
    top.await_text("UNKNOWN", 1);
    top.press("4\t0q");
    assert_eq!(top.await_exit(), 0);
    let shown = top.shown();
    let (_, afterwards) = shown.rsplit_once("\x1b[?1049l").expect("it leaves the alternate screen");
    assert!(afterwards.contains(" icanon") && afterwards.contains(" echo "), "{afterwards}");
}

#[test]
fn only_a_removed_node_can_be_hidden() {
    let mut cluster = Cluster::start(2, &[]);
    let tools = cluster.tools(0).clone();
    vsctl(&tools, "node hide n2").fails(6, "VS-E0601").says(&["only a removed node"]);
    vsctl(&tools, "node hide n7").fails(5, "VS-E0501");
    must(&tools, "node rm n2 --yes");
    cluster.kill(1);
    must(&tools, "node hide n2 --dry-run");
    assert_eq!(vsctl(&tools, "node ls -q").ok().out(), "n1\nn2\n");

    must(&tools, "node hide n2");
    assert_eq!(vsctl(&tools, "node ls -q").ok().out(), "n1\n");
    assert_eq!(vsctl(&tools, "node ls -q --all").ok().out(), "n1\nn2\n");
    assert!(!vsctl(&tools, "status").ok().out().contains(cluster.advertised_addr(1)));
    await_problems(cluster.node(0), &[]);
    assert_checks(&doctor(&tools, &[]), "ok", &["nodes", "reachable"]);
}

#[test]
fn healthcheck_fails_while_the_node_is_frozen_or_dead() {
    let mut node = Node::start(&[]);
    node.vsd(&["healthcheck"]).ok().says(&["ready"]);
    // a container must not be restarted for what a restart does not fix
    must(node.tools(), "repair pause");
    node.vsd(&["healthcheck"]).ok();
    node.signal(Signal::SIGSTOP);
    node.vsd(&["healthcheck"]).fails(1, "VS-E0104");
    node.kill();
    node.vsd(&["healthcheck"]).fails(1, "VS-E0104").says(&[node.addr()]);
}

#[test]
fn healthcheck_waits_for_a_node_that_starts_later() {
    let mut node = Node::start(&[]);
    node.kill();

    let waiting = program::start(&mut node.vsd_command(&["healthcheck", "--wait", "5min"]), None);
    node.vsd(&["healthcheck", "--wait", "1s"]).fails(1, "VS-E0104");
    node.restart();
    waiting.wait().ok().says(&["ready"]);
}

#[test]
fn json_logs_have_fields_and_a_repeated_warning_once_a_minute() {
    let node = Node::start(&["log.format=json"]);
    store(&node, 1, "Evening");
    let chunks = list_chunks(&node);
    let path = |chunk: &Value| format!("/chunk/{}/{}", chunk["asset"], text(&chunk["hash"]));
    let began = Instant::now();
    for chunk in &chunks[..2] {
        flip_bit(&node, chunk).expect("the bit is flipped");
        (0..20).for_each(|_| {
            assert_eq!(http::get(node.addr(), &path(chunk)).expect("the node answers").status, 500)
        });
    }
    assert!(node.metrics()["vsd_log_repeats_total"] >= 30.0);

    // the first line with text is the test's own
    let log = node.log();
    let parse =
        |line| serde_json::from_str::<Value>(line).unwrap_or_else(|_| panic!("not JSON: {line}"));
    let lines: Vec<_> = log.trim().lines().skip(1).map(parse).collect();
    assert!(
        lines
            .iter()
            .all(|line| ["timestamp", "level", "message"].iter().all(|key| line[key].is_string())),
        "{log}"
    );
    assert!(
        lines.iter().any(|line| line["message"] == "ready" && line["listen"] == node.addr()),
        "{log}"
    );
    for chunk in &chunks[..2] {
        let warnings = lines
            .iter()
            .filter(|line| line["level"] == "WARN" && line["hash"] == chunk["hash"])
            .count();
        assert!((1..=1 + began.elapsed().as_secs() / 60).contains(&(warnings as u64)), "{log}");
    }
}

#[test]
fn the_metrics_of_earlier_releases_keep_their_names_and_labels() {
    let node = Node::start(&[]);
    store(&node, 1, "Evening");
    must(node.tools(), "scrub start --wait");
    let served = node.metrics();
    let earlier = fs::read_to_string(repo::root().join("tests/fixtures/1c6f023/metrics.txt"))
        .expect("the file is readable");
    assert!(earlier.lines().count() > 80);
    let labels =
        |series: &str| BTreeSet::from_iter(series.split(['{', ',', '}']).map(str::to_owned));
    let known: BTreeSet<_> = served.keys().map(|series| labels(series)).collect();
    assert_eq!(
        Vec::from_iter(earlier.lines().filter(|series| !known.contains(&labels(series)))),
        [""; 0]
    );
    assert!(served.keys().all(|series| series.starts_with("vsd_")), "{served:?}");
}

#[test]
fn only_the_requests_of_clients_count_for_the_service_levels() {
    let node = Node::start(&[]);
    let counts = || {
        let metrics = node.metrics();
        ["prompt", "long"].map(|kind| {
            metrics
                [&format!("vsd_request_duration_seconds_count{{kind=\"{kind}\",outcome=\"ok\"}}")]
        })
    };

    let [prompt, long] = counts();
    for (method, path) in
        [("GET", "/livez"), ("GET", "/videos"), ("GET", "/nodes"), ("POST", "/upload")]
    {
        http::ask(node.addr(), method, path, &[], &[]).expect("it answers");
    }
    assert_eq!(counts(), [prompt + 2.0, long + 1.0]);
}

#[test]
fn other_users_cannot_enter_the_metadata_or_the_spool_even_of_an_old_library() {
    let mut node = Node::start(&[]);
    let folders = ["meta", "spool"].map(|name| node.data_dir().join(name));
    let modes = || {
        folders.each_ref().map(|it| it.metadata().expect("it exists").permissions().mode() & 0o777)
    };
    let open_all = || {
        for folder in &folders {
            fs::set_permissions(folder, Permissions::from_mode(0o755)).expect("the mode is set");
        }
    };
    assert_eq!(modes(), [0o700; 2]);

    open_all();
    fs::set_permissions(node.data_dir(), Permissions::from_mode(0o755)).expect("the mode is set");
    assert_checks(&doctor(node.tools(), &[]), "failed", &["secret-files"]);

    node.stop(Signal::SIGTERM);
    node.restart();
    assert_eq!(modes(), [0o700; 2]);
    assert_checks(&doctor(node.tools(), &[]), "ok", &["secret-files"]);
}

#[test]
fn a_healthy_start_raises_no_alarm() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let _ = Video::store(tools, &numbered(Clip::Tiny, 1, tools.home()), &[]);

    for _ in 0..3 {
        node.stop(Signal::SIGTERM);
        node.restart();
        let repair = wait_for("the first pass of repair", || {
            let repair = vsctl(tools, "repair status -o json").json();
            repair["last_pass_at"].is_string().then_some(repair)
        });
        assert_eq!([&repair["chunks_missing"], &repair["chunks_degraded"]], [0, 0], "{repair}");
    }
}
