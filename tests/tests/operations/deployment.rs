//! `config/deploy` and `config/monitoring` with real nodes. `make check-config` has their linters.

use std::{collections::BTreeSet, fs, path::Path};

use tempfile::TempDir;
use vs_tests::{
    Node, Tools,
    claim::free_port,
    media::Clip,
    program::{self, Running},
    repo,
    s3::S3,
    wait::poll_slowly,
};

/// What PromQL says about our metrics: each name, with the labels that select from it.
fn series(expression: &str) -> Vec<Vec<String>> {
    let one = |rest: &str| {
        let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
        let labels = rest[end..]
            .strip_prefix('{')
            .and_then(|labels| labels.split('}').next())
            .unwrap_or_default();
        let exact = labels
            .split(',')
            .map(str::trim)
            .filter(|label| label.contains("=\"") && !label.contains("!="));
        [format!("vsd_{}", &rest[..end])].into_iter().chain(exact.map(str::to_owned)).collect()
    };
    expression.split("vsd_").skip(1).map(one).collect()
}

#[test]
fn a_node_has_every_metric_that_alerts_and_dashboards_ask_for() {
    let folder = TempDir::new();
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]);
    let folder = folder.expect("a folder is made");
    let made = made.expect("a certificate is made");
    let settings = [("certificate", made.cert.pem()), ("key", made.signing_key.serialize_pem())]
        .map(|(name, pem)| {
            fs::write(folder.path().join(name), pem).expect("the file is written");
            format!("gateway.{name}={}", folder.path().join(name).display())
        });
    let node = Node::start(&[&settings[0], &settings[1]]);
    let _ = node.tools().upload(&Clip::Short.path(), &[]);
    node.tools().vsctl(&["scrub", "start", "--wait"]).ok();
    node.tools().vsctl(&["sink", "add", "hook", &format!("http://127.0.0.1:{}", free_port())]).ok();

    let files = repo::files()
        .into_iter()
        .filter(|name| name.contains("monitoring/dashboards/") || name.ends_with("/alerts.yml"));
    let texts: Vec<_> =
        files.filter_map(|name| repo::text(&name)).map(|text| text.replace("\\\"", "\"")).collect();
    let expressions =
        texts.iter().flat_map(|text| text.lines()).filter(|line| line.contains("expr"));
    let mut asked: BTreeSet<_> = expressions.flat_map(series).collect();
    assert!(texts.len() == 9 && asked.len() > 40, "{asked:?}");

    // Without a store the test counts as skipped, but still checks the other metrics.
    let s3 = S3::start();
    match &s3 {
        Some(s3) => s3.add_tier(node.tools()),
        None => asked.retain(|parts| !parts[0].starts_with("vsd_tier_")),
    }
    vs_tests::wait::poll_none_slowly(|| {
        let served: Vec<_> = node.metrics().into_keys().flat_map(|line| series(&line)).collect();
        asked
            .iter()
            .filter(|parts| !served.iter().any(|has| parts.iter().all(|part| has.contains(part))))
            .collect()
    });
}

/// What each container runs, with its volume in `root`.
fn container(root: &Path, addrs: &[String], at: usize) -> Running {
    let mut shell = Tools::new(root, String::new()).shell_command("exec \"$0\"");
    shell.arg(repo::root().join("config/deploy/start-node"));
    shell
        .env("FIRST_NODE", &addrs[0])
        .env("PEERS", addrs.join(","))
        .env("JOIN_TOKEN", root.join("join-token"));
    shell
        .env("VSD_NODE_ADVERTISE", &addrs[at])
        .env("VSD_NODE_LISTEN", addrs[at].replace("127.0.0.1", "0.0.0.0"));
    shell
        .env("VSD_NODE_DATA_DIR", root.join(format!("{at}/data")))
        .env("VSD_NODE_MARKER_DIR", root.join(format!("{at}/marker")));
    if at == 0 {
        shell.env("ISSUE_JOIN_TOKEN", root.join("join-token"));
    }
    program::start(&mut shell, None)
}

#[test]
fn containers_form_one_cluster_and_survive_a_lost_first_volume_and_a_lost_token() {
    let folder = TempDir::with_prefix("vs-test-").expect("a folder is made");
    let root = folder.path();
    let addrs = [(); 3].map(|()| format!("127.0.0.1:{}", free_port()));
    let tools = Tools::new(root, String::new());
    let succeeds = |line: &str| {
        poll_slowly(line, || Some(tools.shell(line)).filter(|output| output.code == 0))
    };
    let await_storing = |ids: &[&str]| {
        poll_slowly("three nodes that store", || {
            let listed = succeeds("vsctl node ls -o json").json();
            let up = listed["items"]
                .as_array()?
                .iter()
                .filter(|node| node["weight"].as_f64() > Some(0.0) && node["state"] == "up");
            up.map(|node| node["id"].clone()).eq(ids.iter().copied()).then_some(())
        });
    };
    let mut containers: Vec<_> = (0..3).map(|at| container(root, &addrs, at)).collect();
    succeeds(&format!("vsctl login {} < 0/data/admin.token", addrs[0]));
    await_storing(&["n1", "n2", "n3"]);
    assert_eq!(tools.shell("stat -c %a join-token").ok().out(), "600\n");
    succeeds("(vsctl doctor -o wide || true) | grep 'voters  *3 voters'");
    succeeds(&format!(
        "vsctl login {} < 0/data/admin.token && vsctl upload {}",
        addrs.join(","),
        Clip::Short.path().display()
    ));

    containers.remove(0).kill();
    fs::remove_dir_all(root.join("0")).expect("the volume is removed");
    containers.push(container(root, &addrs, 0));
    await_storing(&["n2", "n3", "n4"]);

    containers.clear();
    fs::remove_file(root.join("join-token")).expect("the token is removed");
    containers.extend((0..3).map(|at| container(root, &addrs, at)));
    await_storing(&["n2", "n3", "n4"]);
    succeeds("vsctl download @last back.mp4");
    assert_eq!(vs_tests::sha256(&root.join("back.mp4")), vs_tests::sha256(&Clip::Short.path()));
}
