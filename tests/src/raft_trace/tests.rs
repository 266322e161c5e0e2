//! Each property finds its violations, and none in the traces of a correct cluster.

use super::{
    properties::violations,
    trace::{Event, Trace, leader_changes, leader_term, read},
};

fn lead(term: u64) -> Event {
    Event::Lead { term }
}

fn append(term: u64, index: u64) -> Event {
    Event::Append { term, index, crc: term * 1_000 + index }
}

fn apply(term: u64, index: u64) -> Event {
    Event::Apply { term, index, chain: format!("{term:x}{index:x}") }
}

fn truncate(from: u64) -> Event {
    Event::Truncate { from }
}

fn purge(term: u64, index: u64) -> Event {
    Event::Purge { term, index }
}

fn install(term: u64, index: u64) -> Event {
    Event::Install { term, index, chain: format!("{term:x}{index:x}") }
}

fn trace(node: &str, events: &[&[Event]]) -> Trace {
    Trace { node: node.to_owned(), events: [&[Event::Start], &events.concat()[..]].concat() }
}

/// Three nodes over three terms: the first leader is killed with an entry that no other node has
/// and loses it after its restart, the second one hands over, and the third node gets a snapshot.
fn valid_traces() -> Vec<Trace> {
    let first = [append(1, 0), append(1, 1), append(1, 2)];
    let one =
        [&[lead(1)], &first[..], &[apply(1, 0), apply(1, 1), append(1, 3), append(1, 4)]].concat();
    let one_later = [
        truncate(3),
        append(2, 3),
        append(2, 4),
        apply(1, 0),
        apply(1, 1),
        apply(1, 2),
        apply(2, 3),
    ];

    let two =
        [&first[..], &[lead(2), append(2, 3), apply(1, 0), apply(1, 1), append(2, 4), apply(1, 2)]]
            .concat();
    let two_later =
        [apply(2, 3), append(2, 5), append(3, 6), purge(2, 3), apply(2, 4), apply(2, 5)];

    let three = [
        append(1, 0),
        install(2, 4),
        append(2, 5),
        lead(3),
        append(3, 6),
        apply(2, 5),
        apply(3, 6),
    ];

    let one_at_last = [append(2, 5), append(3, 6), apply(2, 4), apply(2, 5), apply(3, 6)];
    vec![
        trace("n1", &[&one, &[Event::Start], &one_later, &one_at_last]),
        trace("n2", &[&two, &two_later]),
        trace("n3", &[&three]),
    ]
}

/// The violations after these events are inserted into the valid trace of one node.
#[track_caller]
fn found(node: usize, at: usize, events: &[Event]) -> Vec<String> {
    let mut traces = valid_traces();
    traces[node].events.splice(at..at, events.iter().cloned());
    violations(&traces)
}

fn position(node: usize, event: &Event) -> usize {
    valid_traces()[node]
        .events
        .iter()
        .position(|there| there == event)
        .expect("the trace has the event")
}

#[track_caller]
fn assert_only(property: &str, found: &[String]) {
    assert!(!found.is_empty() && found.iter().all(|what| what.starts_with(property)), "{found:#?}");
}

#[test]
fn a_correct_cluster_has_no_violations() {
    assert_eq!(violations(&valid_traces()), Vec::<String>::new());
    assert_eq!(leader_changes(&valid_traces()), 2);
    // an entry that a kill kept from being traced is no violation
    let mut traces = valid_traces();
    let untraced = position(1, &append(1, 2));
    traces[1].events.splice(untraced..=untraced, [Event::Start]);
    assert_eq!(violations(&traces), Vec::<String>::new());
    // nor are entries that a snapshot replaced
    let installed = [append(1, 1), append(1, 2), append(1, 3), Event::Start, purge(2, 4)];
    assert_eq!(found(2, position(2, &install(2, 4)), &installed), Vec::<String>::new());
}

#[test]
fn two_leaders_of_a_term_are_found() {
    assert_only("election safety", &found(2, 3, &[lead(2)]));
    assert!(
        found(1, position(1, &append(2, 5)), &[lead(2)]).is_empty(),
        "the same leader again is no violation"
    );
}

#[test]
fn a_leader_that_overwrites_or_deletes_is_found() {
    let at = position(1, &append(2, 4)) + 1;
    let overwritten = Event::Append { term: 2, index: 4, crc: 2_004 };
    assert_only("leader append-only", &found(1, at, &[overwritten]));
    assert_only("leader append-only", &found(1, at, &[truncate(4), append(2, 4)]));
    let last = valid_traces()[2].events.len();
    assert_only("leader append-only", &found(2, last, &[truncate(6)]));
}

#[test]
fn logs_that_differ_before_an_equal_entry_are_found() {
    let mut traces = valid_traces();
    let at = position(0, &append(2, 4));
    traces[0].events[at] = Event::Append { term: 2, index: 4, crc: 7 };
    assert_only("log matching", &violations(&traces));
    let mut traces = valid_traces();
    let at = position(0, &append(2, 3));
    // a different entry before an equal one
    traces[0].events[at] = append(1, 3);
    let found = violations(&traces);
    assert!(
        found.iter().any(|what| what.starts_with("log matching: the entry before 4")),
        "{found:#?}"
    );
}

#[test]
fn a_leader_without_a_committed_entry_is_found() {
    let mut traces = valid_traces();
    // the leader of term 1 applied entries 0 and 1 and appended more, so the leader of term 2 must
    // have them
    let at = position(1, &lead(2));
    traces[1].events.splice(at - 2..at, []);
    let found = violations(&traces);
    assert!(
        found
            .iter()
            .any(|what| what == "leader completeness: n2 leads term 2 without entry 1 of term 1"),
        "{found:#?}"
    );
    let mut traces = valid_traces();
    // the leader of term 2 applied entry 2 and appended more, so the leader of term 3 must have it
    traces[2].events.retain(|event| !matches!(event, Event::Install { .. }));
    traces[2].events.retain(|event| *event != append(2, 5));
    assert_only("leader completeness: n3", &violations(&traces));
}

#[test]
fn state_machines_that_differ_are_found() {
    let at = position(2, &apply(3, 6));
    let mut traces = valid_traces();
    traces[2].events[at] = Event::Apply { term: 3, index: 6, chain: "another".to_owned() };
    assert_only("state machine safety", &violations(&traces));
    assert_only("state machine safety", &found(2, at, &[apply(2, 5)]));
    let mut traces = valid_traces();
    traces[2].events[at] = apply(2, 6);
    assert_only("state machine safety", &violations(&traces));
    let mut traces = valid_traces();
    let at = position(2, &install(2, 4));
    traces[2].events[at] = Event::Install { term: 2, index: 4, chain: "another".to_owned() };
    assert_only("state machine safety", &violations(&traces));
}

#[test]
fn a_log_is_read_over_kills_and_new_data_directories() {
    let line =
        |fields: &str| format!("{{\"level\":\"TRACE\",\"target\":\"vsd::raft_trace\",{fields}}}\n");
    let log = [
        "\n--- vsd starts as a new \
         node\n{\"level\":\"WARN\",\"target\":\"vsd\",\"message\":\"slow\"}\n",
        &line("\"message\":\"append\",\"term\":1,\"leader\":2,\"index\":2,\"crc\":3"),
        &line("\"message\":\"apply\",\"term\":1,\"leader\":2,\"index\":2,\"chain\":\"12\""),
        "{\"level\":\"TRACE\",\"target\":\"vsd::raft_trace\",\"messa\n--- vsd starts\n",
        &line("\"message\":\"lead\",\"term\":4,\"leader\":3"),
        &line("\"message\":\"truncate\",\"from\":5"),
        "\n--- vsd starts as a new node\n",
        &line("\"message\":\"install\",\"term\":1,\"leader\":2,\"index\":2,\"chain\":\"12\""),
        &line("\"message\":\"purge\",\"term\":1,\"leader\":2,\"index\":2"),
    ];
    let traces = read("n1", &log.concat()).expect("the log is valid");

    let first = leader_term(1, 2);
    let chain = "12".to_owned();
    let append = Event::Append { term: first, index: 2, crc: 3 };
    let applied = Event::Apply { term: first, index: 2, chain: chain.clone() };
    let events =
        [Event::Start, append, applied, Event::Start, lead(leader_term(4, 3)), truncate(5)];
    assert_eq!(traces[0].events, events);

    let installed = Event::Install { term: first, index: 2, chain };
    assert_eq!(traces[1].events, [Event::Start, installed, purge(first, 2)]);
    assert_eq!((traces[0].node.as_str(), traces[1].node.as_str()), ("n1", "n1, data directory 2"));

    for wrong in [
        "\"message\":\"lead\"",
        "\"message\":\"append\",\"term\":1,\"leader\":2,\"index\":2",
        "\"message\":\"vote\"",
    ] {
        let log = format!(
            "--- vsd starts\n{}{}",
            line(wrong),
            line("\"message\":\"lead\",\"term\":4,\"leader\":3")
        );
        assert!(read("n1", &log).is_err(), "{wrong}");
    }
}
