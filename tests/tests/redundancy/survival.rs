//! How many more nodes the videos survive, and the alarm when that is fewer than promised.

use serde_json::json;
use vs_tests::{
    Cluster, Node, http,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    s3::await_scheme,
    storage::{Video, await_repair_idle},
    wait::poll_slowly,
};

use crate::recovery::support::doctor_check;

fn await_survival(node: &Node, losses: u32, at_risk: u32) {
    poll_slowly(&format!("{losses} losses, and {at_risk} videos at risk"), || {
        let space = vsctl(node.tools(), "df -o json");
        let space = (space.code == 0).then(|| space.json())?;
        let found = json!([space["survivable_losses"], space["videos_at_risk"]]);
        (found == json!([losses, at_risk])).then_some(())
    });
}

#[test]
fn stripes_on_too_few_nodes_become_replicas_or_raise_an_alarm_that_names_the_command() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = &cluster.tools(0).clone();
    tools.configure(&[("policy.min_age", "0s")]);
    let [cold, chosen] = [(1, "auto"), (2, "erasure")].map(|(number, scheme)| {
        let file = numbered(Clip::Standard, number, &cluster.work_dir());
        Video::store(tools, &file, &["--redundancy", scheme])
    });
    [&cold, &chosen].iter().for_each(|video| await_scheme(tools, video, "erasure(3+2)"));
    await_survival(cluster.node(0), 2, 0);

    cluster.kill_all(&[3, 4]);
    for id in ["n4", "n5"] {
        let remove = format!("node rm {id} --lost --yes --no-wait");
        poll_slowly("its removal", || (vsctl(tools, &remove).code == 0).then_some(()));
    }
    await_scheme(tools, &cold, "replicate(3)");
    await_survival(cluster.node(0), 0, 1);

    let alarm = "one more failure can lose a video";
    let node = cluster.node(0);
    vsctl(tools, "status").ok().says(&[alarm, "no redundancy", "can lose 1 voter"]);
    for path in ["/healthz", "/status"] {
        poll_slowly(path, || http::get(node.addr(), path).filter(|it| it.text().contains(alarm)));
    }
    node.await_metric("vsd_cluster_videos_at_risk", |videos| videos == 1.0);
    assert_eq!(node.metrics()["vsd_cluster_survivable_losses"], 0.0);

    let command = format!("vsctl redundancy set {} replicate:3", &chosen.id[..8]);
    let check = poll_slowly("the command", || {
        Some(doctor_check(tools, "survival")).filter(|it| text(&it["remedy"]).contains(&command))
    });
    assert_eq!(check["status"], "failed");
    must(tools, command.trim_start_matches("vsctl "));
    await_survival(node, 2, 0);

    cluster.kill_all(&[1, 2]);
    [cold, chosen].iter().for_each(|video| video.assert_downloads(tools, &["--stale"]));
}

#[test]
fn a_single_node_says_that_it_survives_nothing_and_raises_no_alarm() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let _ = tools.upload(&Clip::Tiny.path(), &[]);
    await_repair_idle(tools);

    let check = doctor_check(tools, "survival");
    assert_eq!(
        json!([check["status"], check["detail"]]),
        json!(["ok", "no redundancy: a node failure can lose videos"])
    );
}
