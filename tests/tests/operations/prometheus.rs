//! The dashboards against the real Prometheus, which scrapes a cluster under load: `make deployment`.

use std::{collections::BTreeSet, fs, thread::sleep, time::Duration};

use serde_json::Value;
use vs_tests::{
    Cluster, Node,
    claim::free_port,
    http,
    line::{must, text},
    program, repo,
    s3::S3,
    servers::OutsideServer,
};

use crate::media::encoding::{HEVC, generate, served};

const ROUNDS_MAX: u32 = 20;
const SCRAPE_INTERVAL: Duration = Duration::from_secs(1);

fn expressions_of_dashboards() -> BTreeSet<String> {
    let mut expressions = BTreeSet::new();
    for name in repo::files().iter().filter(|name| name.contains("monitoring/dashboards/")) {
        let dashboard: Value =
            serde_json::from_str(&repo::text(name).expect("it is text")).expect("it is JSON");
        for panel in dashboard["panels"].as_array().expect("it has panels") {
            let targets = panel["targets"].as_array().expect("it has queries");
            expressions.extend(
                targets
                    .iter()
                    .map(|target| text(&target["expr"]).replace("$__rate_interval", "1m")),
            );
        }
    }
    expressions
}

fn start_prometheus(cluster: &Cluster) -> OutsideServer {
    let targets = Vec::from_iter(cluster.all().into_iter().map(|at| cluster.node(at).addr()));
    let config = serde_json::json!({
        "global": {"scrape_interval": format!("{}s", SCRAPE_INTERVAL.as_secs())},
        "rule_files": [repo::root().join("config/monitoring/alerts.yml")],
        "scrape_configs": [{"job_name": "vsd", "static_configs": [{"targets": targets}]}],
    });

    let mut server = OutsideServer::new("prometheus");
    fs::write(server.data_dir().join("prometheus.yml"), config.to_string()).expect("it is written");
    server.start();
    server
}

/// A quantile or a ratio of nothing is not a number, and Grafana draws nothing for that either.
fn has_value(prometheus: &OutsideServer, expression: &str) -> bool {
    let mut curl = program::bare("curl");
    curl.args(["-s", "--data-urlencode", &format!("query={expression}")]);
    curl.arg(format!("http://127.0.0.1:{}/api/v1/query", prometheus.port));

    let answer: Value = serde_json::from_str(&program::run(&mut curl).out()).unwrap_or_default();
    let mut series = answer["data"]["result"].as_array().into_iter().flatten();
    series.any(|series| text(&series["value"][1]).parse().is_ok_and(f64::is_finite))
}

/// Uploads a video, plays a rendition of it, and searches.
fn use_library(node: &Node, round: u32) {
    let file = generate(node, &format!("{round}.mp4"), "128x72:r=2", &format!("-t {round} {HEVC}"));
    served(node, &node.tools().upload(&file, &[]).id, "72p");
    http::get(node.addr(), "/search?q=film").expect("it answers");
}

#[test]
#[ignore = "needs Prometheus; run by `make deployment`"]
fn no_panel_of_any_dashboard_is_empty() {
    let s3 = S3::start().expect("`make deployment` installs a store");
    let cluster = Cluster::start(3, &[]);
    let tools = cluster.tools(0);
    s3.add_tier(tools);
    tools.configure(&[("renditions.background", "off")]);
    must(tools, &format!("sink add hook http://127.0.0.1:{}", free_port()));
    must(tools, "scrub start --wait");
    must(tools, &format!("backup create {}", cluster.work_dir().join("backup").display()));
    let prometheus = start_prometheus(&cluster);

    let mut empty = expressions_of_dashboards();
    assert!(empty.len() > 50, "{empty:?}");
    for round in 1..=ROUNDS_MAX {
        use_library(cluster.node(0), round);
        empty.retain(|expression| !has_value(&prometheus, expression));
        if empty.is_empty() {
            break;
        }
        sleep(SCRAPE_INTERVAL);
    }
    assert!(empty.is_empty(), "{empty:#?}");
    assert!(!has_value(&prometheus, "vsd_no_such_metric"));
}
