//! Webhooks, and with them all that sinks have in common.

use std::{fs, net::TcpListener};

use serde_json::Value;
use vs_tests::{
    Cluster, Node, Tools,
    line::{must, text, vsctl},
    media::Clip,
    program,
    wait::wait_for,
};

use super::{
    load::{await_sink, edit_under_faults, events, first_deliveries},
    receiver::{Receiver, Request, loopback_certificate},
};

/// Returns the secret that was made.
#[track_caller]
pub(super) fn add_webhook(tools: &Tools, arguments: &str) -> String {
    vsctl(tools, &format!("sink add {arguments}")).ok().out().trim().to_owned()
}

fn titles(requests: &[Request]) -> Vec<Value> {
    requests.iter().map(|request| request.event()["data"]["title"].clone()).collect()
}

#[test]
fn a_webhook_is_signed_retried_paused_replayed_and_overtaken() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let rename = |title: &str| must(tools, &format!("rename @last {title}"));

    // This sink never gets a response, and must hold up nothing.
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    add_webhook(tools, &format!("a-silent http://{}", silent.local_addr().expect("it is bound")));

    let certificate = loopback_certificate();
    let receiver = Receiver::start(Some(&certificate));
    let secret =
        add_webhook(tools, &format!("hook {} --type video.ready,video.edited", receiver.url));
    vsctl(tools, "sink test hook").fails(7, "VS-E0706").says(&["certificate"]);
    fs::write(tools.home().join("ca.pem"), certificate.cert.pem()).expect("it is written");
    must(tools, "sink set hook --ca-file ca.pem");
    must(tools, "sink test hook");

    let _ = tools.upload(&Clip::Tiny.path(), &["--title", "first"]);
    let requests = receiver.take(2);
    assert!(requests.iter().all(|request| request.is_signed_with(&secret)));
    assert_eq!(requests[0].event()["type"], "vstack.sink.test");
    assert_eq!(events(tools, "video.ready"), [requests[1].event()]);

    receiver.answer_with(307);
    rename("second");
    rename("third");
    let failing = await_sink(tools, "hook", |sink| sink["state"] == "failing" && sink["lag"] == 2);
    assert!(text(&failing["error"]).contains("redirects") && receiver.accepted().is_empty());
    vsctl(tools, "doctor").ok().says(&["hook is failing, 2 events behind"]);
    assert_eq!(node.metrics()[r#"vsd_sink_lag_events{sink="hook"}"#], 2.0);

    // A receiver that is gone is left alone for an hour, or until the sink is resumed.
    receiver.answer_with(410);
    await_sink(tools, "hook", |sink| sink["error"].to_string().contains("retrying in 1"));
    receiver.answer_with(200);
    must(tools, "sink resume hook");
    assert_eq!(titles(&receiver.take(2)), ["second", "third"]);

    await_sink(tools, "hook", |sink| sink["state"] == "ok" && sink["lag"] == 0);
    must(tools, "sink replay hook");
    assert_eq!(titles(&receiver.take(3)), ["first", "second", "third"]);

    await_sink(tools, "hook", |sink| sink["lag"] == 0);
    must(tools, "sink pause hook");
    let numbered: Vec<_> = (1..=13).map(|nth| format!("take-{nth}")).collect();
    numbered.iter().for_each(|title| rename(title));
    tools.configure(&[("events.max", "10")]);
    await_sink(tools, "hook", |sink| sink["skipped"] == 3);
    vsctl(tools, "sink rm hook").fails(12, "VS-E1201");
    must(tools, "sink resume hook");
    assert_eq!(titles(&receiver.take(10)), numbered[3..]);
    await_sink(tools, "hook", |sink| sink["skipped"] == 3 && sink["lag"] == 0);
}

#[test]
fn a_new_leader_goes_on_in_order_and_reports_the_old_one_down_and_up() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.any_node();
    let receiver = Receiver::start(None);
    let leader = cluster.await_leader();
    let secret =
        add_webhook(cluster.tools(leader), &format!("hook {} --type video.edited", receiver.url));

    let made = edit_under_faults(&mut cluster, 500, 1, |cluster, _| cluster.kill(leader));
    await_sink(&tools, "hook", |sink| sink["lag"] == 0);
    let requests = receiver.accepted();
    assert!(requests.iter().all(|request| request.is_signed_with(&secret)));
    assert!(first_deliveries(requests.iter().map(Request::event).collect()).starts_with(&made));

    let await_event = |kind: &str| wait_for(kind, || events(&tools, kind).pop());
    let down = await_event("node.down");
    assert_eq!(down["data"]["addr"], cluster.advertised_addr(leader));
    await_event("chunks.degraded");

    // The node comes back without the key, and fetches it again.
    let key_file = cluster.node(leader).data_dir().join("sealing.keys");
    let keys = fs::read(&key_file).expect("it has the key");
    fs::write(&key_file, "damaged").expect("it is written");
    cluster.restart(leader);
    assert_eq!(await_event("node.up")["subject"], down["subject"]);
    await_event("chunks.repaired");
    wait_for("the key", || fs::read(&key_file).ok().filter(|now| *now == keys));
    cluster.assert_replicas_agree();
}

#[test]
fn no_secret_is_in_a_list_a_log_a_snapshot_or_a_backup() {
    let mut node = Node::start(&["log.level=debug"]);
    let tools = &node.tools().clone();
    let receiver = Receiver::start(None);
    let url = format!("{}?token=hunter2", receiver.url);
    fs::write(tools.home().join("secret"), "\u{feff}whsec_hunter2hunter2hunter2abc\r\n")
        .expect("written");
    let enter_again = format!("sink set hook --url {url} --secret-file secret");
    let assert_delivers = |tools: &Tools| {
        must(tools, "sink test hook");
        let request = &receiver.take(1)[0];
        assert!(
            request.is_signed_with("whsec_hunter2hunter2hunter2abc")
                && url.ends_with(&request.path)
        );
    };

    assert_eq!(add_webhook(tools, &format!("hook {url} --secret-file secret --type track")), "");
    assert_delivers(tools);
    vsctl(tools, &format!("sink set hook --url http://{}/?...", node.addr())).fails(2, "VS-E0201");
    tools.vsctl(&["sink", "set", "hook", "--type", ""]).fails(2, "VS-E0201");
    must(tools, "backup create backup");
    must(tools, "cluster snapshot --save snapshot");
    let listed = vsctl(tools, "sink ls -o json").ok().out();
    assert!(!listed.contains("hunter2") && !node.log().contains("hunter2"));
    let search =
        tools.shell(&format!("grep -rl hunter2 backup snapshot {}", node.data_dir().display()));
    assert_eq!((search.code, search.out().as_str()), (1, ""));

    let other = Node::start(&[]);
    let restored = &tools.at(other.addr());
    vsctl(restored, "backup restore backup")
        .ok()
        .says(&["sink hook needs its secret again", "--url URL"]);
    vsctl(restored, "sink resume hook").fails(6, "VS-E0601");
    must(restored, &enter_again);
    assert_delivers(restored);

    // The events of this upload are lost with the node, and their ids must not come again.
    let _ = tools.upload(&Clip::Tiny.path(), &[]);
    let lost = events(tools, "*").pop().expect("there are events");
    node.wipe();
    let snapshot = tools.home().join("snapshot").display().to_string();
    program::vsd(&["snapshot", "load", &snapshot], &node.data_dir()).ok();
    node.restart();
    tools.await_available();
    assert_eq!(
        tools.items(&["events", "--since", text(&lost["id"])])[0]["type"],
        "vstack.cluster.recovered"
    );

    vsctl(tools, "sink test hook").fails(3, "VS-E0301").says(&["entered again"]);
    must(tools, &enter_again);
    assert_delivers(tools);
}
