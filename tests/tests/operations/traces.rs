//! Traces, as a collector gets them.

use std::net::TcpStream;

use opentelemetry_proto::tonic::{
    collector::trace::v1::ExportTraceServiceRequest,
    common::v1::any_value::Value,
    trace::v1::{ResourceSpans, Span},
};
use prost::Message;
use vs_tests::{
    Cluster, Node, Tools,
    claim::free_ports,
    http,
    line::{text, vsctl},
    media::{Clip, numbered},
    program,
    screen::Screen,
    secured::{Issued, Library},
    servers::script,
    wait::{poll_none_slowly, poll_slowly, wait_for},
};

use crate::events::receiver::Receiver;

const TRACE_ID: &str = "4bf92f3577b34da6a3ce929d0e0e4736";

/// The address of the node that has sent these spans, or else the name of the program.
fn sender_of(spans: &ResourceSpans) -> String {
    let attribute = |key: &str| {
        let found = spans.resource.iter().flat_map(|it| &it.attributes).find(|it| it.key == key);
        match found.and_then(|it| it.value.clone()?.value) {
            Some(Value::StringValue(text)) => text,
            other => panic!("{key} is {other:?}"),
        }
    };
    let program = attribute("service.name");
    if program == "vsd" { attribute("service.instance.id") } else { program }
}

/// Each span of a trace with its ancestors, as in `vsctl ls > 127.0.0.1:7400 /vs.v1.Meta/ListVideos`.
fn chains(collector: &Receiver, trace: &str) -> Vec<String> {
    let trace = u128::from_str_radix(trace, 16).expect("it is hexadecimal").to_be_bytes();
    let mut spans = Vec::new();
    for request in collector.accepted() {
        assert!(request.path.ends_with("/v1/traces"));
        for sent in
            ExportTraceServiceRequest::decode(&*request.bytes).expect("it is OTLP").resource_spans
        {
            let sender = sender_of(&sent);
            let own = sent
                .scope_spans
                .into_iter()
                .flat_map(|scope| scope.spans)
                .filter(|span| span.trace_id == trace);
            spans.extend(own.map(|span| Span { name: format!("{sender} {}", span.name), ..span }));
        }
    }

    let parent = |child: &&Span| spans.iter().find(|span| span.span_id == child.parent_span_id);
    let chain = |span| {
        let mut names: Vec<_> =
            std::iter::successors(Some(span), parent).map(|span| span.name.as_str()).collect();
        names.reverse();
        names.join(" > ")
    };
    spans.iter().map(chain).collect()
}

#[track_caller]
fn await_chain(collector: &Receiver, trace: &str, expected: &str) {
    poll_none_slowly(|| {
        let found = chains(collector, trace);
        if found.iter().any(|chain| chain == expected) { vec![] } else { vec![(expected, found)] }
    });
}

/// Runs a command, and returns the id of its trace.
fn traced(tools: &Tools, collector: &Receiver, line: &str) -> String {
    let output = tools
        .shell(&format!("VS_TRACES_URL={} {line} --endpoint {}", collector.url, tools.endpoint()))
        .ok();
    output.after("trace ")[..TRACE_ID.len()].to_owned()
}

#[test]
fn an_upload_and_a_playback_are_followed_from_the_client_to_the_leader_and_the_disks() {
    let collector = Receiver::start(None);
    let cluster = Cluster::start_with(
        2,
        &[&format!("traces.url={}", collector.url), "traces.sample_percent=0"],
        |at, node| {
            node.add_setting(
                ["node.roles=metadata,storage,gateway", "node.roles=storage,uploader,gateway"][at],
            );
        },
    );
    let [leader, uploader] = [0, 1].map(|at| cluster.advertised_addr(at));
    let tools = cluster.tools(1);

    let upload = traced(
        tools,
        &collector,
        &format!("vsctl upload {} --title Clip", Clip::Short.path().display()),
    );
    let play = traced(tools, &collector, "vsplay --headless Clip");

    let processing =
        format!("vsctl upload > {uploader} /vs.v1.Upload/Finish > {uploader} process upload");
    await_chain(&collector, &upload, &format!("{processing} > {leader} PUT /chunk/*/*"));
    await_chain(
        &collector,
        &upload,
        &format!("{processing} > {leader} /vs.v1.Peer/Propose > {leader} commit"),
    );
    await_chain(&collector, &play, &format!("vsplay play > {uploader} /vs.v1.Meta/GetManifest"));

    // With one copy of each chunk, at least one of the gateways has to fetch from the other.
    let file = numbered(Clip::Short, 1, &cluster.work_dir());
    let path =
        format!("/videos/{}/stream", tools.upload(&file, &["--redundancy", "replicate:1"]).id);
    let parent = format!("00-{TRACE_ID}-00f067aa0ba902b7-01");
    for gateway in [leader, uploader] {
        let answer =
            http::ask(gateway, "GET", &path, &[("traceparent", &parent)], b"").expect("it answers");
        assert_eq!(answer.header("vs-request-id"), Some(TRACE_ID));
    }
    let reads_chunk = |chain: &String| chain.contains(" > ") && chain.ends_with("GET /chunk/*/*");
    for trace in [TRACE_ID, &play] {
        poll_slowly("the read of a chunk", || {
            chains(&collector, trace).into_iter().find(reads_chunk)
        });
    }

    assert_eq!(http::get(leader, &path).expect("it answers").header("vs-request-id"), None);
}

#[test]
fn an_error_names_its_trace_and_no_trace_has_a_secret() {
    let collector = Receiver::start(None);
    let mut library = Library::start(&[]);
    assert!(library.ask("GET", "/videos", &[], "").json().get("request_id").is_none());
    library.restart_with(&[&format!("traces.url={}", collector.url)]);
    let node = library.node.addr();

    let id = library.admin().upload(&Clip::Short.path(), &[]).id;
    let link = Issued::by(library.admin(), &["share", &id]);
    assert_eq!(library.ask("GET", &format!("{}/master.m3u8", link.path()), &[], "").status, 200);
    let problem = library
        .ask("GET", &format!("{}/stream", link.path()), &[("traceparent", "00-zz")], "")
        .json();
    let failed = vsctl(library.admin(), "show none");

    await_chain(&collector, text(&problem["request_id"]), &format!("{node} GET /videos/*/stream"));
    await_chain(
        &collector,
        &failed.after("request id ")[..TRACE_ID.len()],
        &format!("{node} /vs.v1.Meta/GetVideo"),
    );

    let sent: String = collector.accepted().into_iter().map(|request| request.body).collect();
    assert!(sent.contains(&format!("/videos/{id}/master.m3u8")));
    assert!(!sent.contains(link.path().trim_start_matches("/s/")));
}

/// otel-tui has the receiver of the OpenTelemetry Collector built in, and shows what that has accepted.
#[test]
#[ignore = "needs otel-tui; run by `make deployment`"]
fn the_receiver_of_the_collector_accepts_our_spans() {
    let port = free_ports(2);
    let node =
        Node::start(&[&format!("traces.url=http://127.0.0.1:{port}"), "traces.sample_percent=100"]);
    let installed = program::run(&mut script(&["install", "otel-tui"])).ok().out();
    let viewer = format!(
        "{}/bin/otel-tui --disable-internal-metrics --host 127.0.0.1 --http {port} --grpc {}",
        installed.trim(),
        port + 1
    );

    let screen = Screen::open(node.tools(), 200, 60, &viewer);
    wait_for("the receiver", || TcpStream::connect(("127.0.0.1", port)).ok());
    vsctl(node.tools(), "ls").ok();
    screen.shows(&["vsd", "/vs.v1.Meta/ListVideos"]);
}
