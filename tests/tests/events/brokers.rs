//! RabbitMQ, the Kafka broker Tansu and the mock of Kafka, read back by other clients: `make brokers`.

use std::fs;

use nix::sys::signal::Signal;
use serde_json::{Value, json};
use vs_tests::{
    Checked, Cluster, Node,
    line::{must, text, vsctl},
    media::Clip,
    program, repo,
    secured::{Issued, Library},
    servers::{OutsideServer, script},
    wait::wait_for,
};

use super::{
    load::{await_sink, edit_under_faults, events, first_deliveries, kill_the_leader},
    receiver::{Receiver, loopback_certificate},
    webhooks::add_webhook,
};

const CLIENT: [&str; 2] = ["python", "tests/outside/brokers.py"];

#[track_caller]
fn client(line: &str) -> Checked {
    program::run(script(&CLIENT).args(line.split(' '))).ok()
}

fn by_subject(mut events: Vec<Value>) -> Vec<Value> {
    events.sort_by(|a, b| text(&a["subject"]).cmp(text(&b["subject"])));
    events
}

#[test]
#[ignore = "needs outside servers: make brokers"]
fn ten_thousand_events_arrive_while_leaders_die_and_the_brokers_go_away() {
    let mut rabbit = OutsideServer::new("rabbitmq");
    let mut kafka = OutsideServer::new("kafka");
    rabbit.start();
    kafka.start();
    let _ = client(&format!("bind {} all vstack.#", rabbit.port));

    let mut cluster = Cluster::start(3, &[]);
    let tools = &cluster.any_node();
    must(tools, &format!("sink add rabbit amqp://127.0.0.1:{} --type video.edited", rabbit.port));
    must(tools, &format!("sink add kafka kafka://127.0.0.1:{} --type video.edited", kafka.port));

    let made = edit_under_faults(&mut cluster, 10_000, 4, |cluster, round| {
        if round != 1 {
            return kill_the_leader(cluster);
        }
        rabbit.kill();
        kafka.signal(Signal::SIGSTOP);
        for name in ["rabbit", "kafka"] {
            await_sink(tools, name, |sink| sink["state"] == "failing");
        }
        kafka.signal(Signal::SIGCONT);
        rabbit.start();
        await_sink(tools, "rabbit", |sink| sink["state"] == "ok");
    });
    for name in ["rabbit", "kafka"] {
        await_sink(tools, name, |sink| sink["lag"] == 0 && sink["skipped"] == 0);
    }

    let queued = client(&format!("read-queue {} all", rabbit.port)).json_lines();
    let produced = client(&format!("read-kafka {}", kafka.port)).json_lines();
    eprintln!("{} events, {} in RabbitMQ, {} in Kafka", made.len(), queued.len(), produced.len());
    assert!(first_deliveries(queued) == made, "RabbitMQ has other events, or another order");
    assert!(by_subject(first_deliveries(produced)) == by_subject(made), "so has Kafka");
}

#[test]
#[ignore = "needs outside servers: make brokers"]
fn an_event_waits_for_a_queue_over_tls_and_the_example_of_the_guide_works() {
    let certificate = loopback_certificate();
    let mut rabbit = OutsideServer::new("rabbitmq");
    let pem = rabbit.data_dir().join("server.pem");
    fs::write(&pem, certificate.cert.pem()).expect("it is written");
    fs::write(pem.with_extension("key"), certificate.signing_key.serialize_pem()).expect("written");
    rabbit.start();
    let port = rabbit.port;

    let library = Library::start(&[]);
    let tools = library.admin();
    tools.shell("echo wrong > wrong; echo guest > right").ok();
    let url = format!("amqps://guest@127.0.0.1:{}", port + 3);
    must(
        tools,
        &format!("sink add tls {url} --secret-file wrong --ca-file {} --type video", pem.display()),
    );
    vsctl(tools, "sink test tls").fails(7, "VS-E0706").says(&["cannot log in"]);
    must(tools, "sink set tls --secret-file right");

    // `video.ready` has a queue, but must not overtake `video.added`, which has none.
    let _ = client(&format!("bind {port} all vstack.video.ready"));
    let _ = client(&format!("bind {port} posters vstack.video.ready"));
    let video = tools.upload(&Clip::Standard.path(), &[]).id;
    await_sink(tools, "tls", |sink| {
        sink["error"].to_string().contains("no queue is bound to vstack.video.added")
    });
    let _ = client(&format!("bind {port} all vstack.#"));
    await_sink(tools, "tls", |sink| sink["lag"] == 0);
    assert_eq!(client(&format!("read-queue {port} all")).json_lines(), events(tools, "video"));

    let page = repo::text("man/guide/reference/events.md").expect("the page exists");
    let example = page.split("```python\n").nth(1).and_then(|rest| rest.split("```").next());
    let token_file =
        Issued::by(tools, &["token", "create", "--scope", "upload,operate"]).save(tools);
    let mut consumer = script(&["python", "-c", example.expect("it has the example")]);
    consumer.env("AMQP_URL", format!("amqp://127.0.0.1:{port}"));
    consumer.env("LIBRARY", format!("http://{}", library.tunnel.addr()));
    consumer.env("TOKEN", fs::read_to_string(token_file).expect("it is saved").trim());
    let mut consumer = program::start(&mut consumer, None);

    let has_poster = || events(tools, "track.added").iter().any(|event| event["subject"] == *video);
    wait_for("the poster", || (has_poster() || !consumer.is_alive()).then_some(()));
    assert!(has_poster(), "{:?}", consumer.wait());
    assert!(
        fs::read(tools.download_track(&video, "poster"))
            .expect("it is there")
            .starts_with(&[0xff, 0xd8])
    );
}

#[test]
#[ignore = "needs outside servers: make brokers"]
fn a_kafka_broker_takes_events_over_tls_with_scram_and_after_its_restart() {
    let mut tansu = OutsideServer::new("tansu");
    tansu.start();
    let _ = client(&format!("set-up-kafka {}", tansu.port));
    tansu.kill();

    let certificate = loopback_certificate();
    let pem = tansu.data_dir().join("server.pem");
    fs::write(&pem, certificate.cert.pem()).expect("it is written");
    fs::write(pem.with_extension("key"), certificate.signing_key.serialize_pem()).expect("written");
    tansu.start();

    let library = Library::start(&[]);
    let tools = library.admin();
    tools.shell("echo wrong > wrong; echo right > right").ok();
    let sinks = [("sha-256", "video.added"), ("sha-512", "video.edited")];
    for (name, event_type) in sinks {
        let url = format!("kafka://vstack@127.0.0.1:{}?tls=true&sasl=scram-{name}", tansu.port + 1);
        let options =
            format!("--type {event_type} --secret-file wrong --ca-file {}", pem.display());
        must(tools, &format!("sink add {name} {url} {options}"));
        vsctl(tools, &format!("sink test {name}")).fails(7, "VS-E0706").says(&["cannot connect"]);
        must(tools, &format!("sink set {name} --secret-file right"));
    }

    let video = tools.upload(&Clip::Short.path(), &[]).id;
    await_sink(tools, "sha-256", |sink| sink["lag"] == 0 && sink["state"] == "ok");
    tansu.kill();
    for title in ["First", "Second", "Third"] {
        must(tools, &format!("rename {video} {title}"));
    }
    await_sink(tools, "sha-512", |sink| sink["state"] == "failing");
    tansu.start();
    await_sink(tools, "sha-512", |sink| sink["lag"] == 0 && sink["skipped"] == 0);

    // The reader has no account.
    tansu.kill();
    fs::remove_file(pem).expect("it is there");
    tansu.start();
    let produced = client(&format!("read-kafka {}", tansu.port)).json_lines();
    let made = sinks.map(|(_, event_type)| events(tools, event_type)).concat();
    assert_eq!(made.len(), 4);
    assert_eq!(first_deliveries(produced), made);
}

#[test]
#[ignore = "needs outside programs: make brokers"]
fn the_library_of_standard_webhooks_accepts_the_signature() {
    let node = Node::start(&[]);
    let receiver = Receiver::start(None);
    let secret = add_webhook(node.tools(), &format!("hook {} --type track", receiver.url));
    must(node.tools(), "sink test hook");

    let request = &receiver.take(1)[0];
    let exit_code_for = |body: &str| {
        let input = json!({ "headers": request.headers, "body": body }).to_string();
        program::run_with(script(&CLIENT).args(["verify", &secret]), input.as_bytes()).code
    };
    assert_eq!([exit_code_for(&request.body), exit_code_for("{}")], [0, 1]);
}
