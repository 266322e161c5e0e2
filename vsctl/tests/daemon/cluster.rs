//! Cluster commands against a fake three-node cluster: output, effects, and behaviour without a
//! quorum.

use std::process::Stdio;

use crate::fake::{FakeDaemon, run_command, vsctl};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader};

fn keys(object: &Value) -> String {
    object.as_object().unwrap().keys().cloned().collect::<Vec<_>>().join(" ")
}

#[tokio::test]
async fn cluster_status_matches_the_spec() {
    let fake = FakeDaemon::start().await;
    let output = fake.run(&["cluster", "status"]).await;
    let expected = "\
NODE  STATE     TERM  LAST  COMMIT  APPLIED  MATCH  LAG  HEARTBEAT
n1    LEADER    2     40    40      40       –      0    –
n2    FOLLOWER  2     40    40      40       40     0    12 ms
n3    FOLLOWER  2     40    40      40       40     0    12 ms
voters 3 · quorum 2 · can lose 1 voter · last election 02:14:09 ago
";
    assert_eq!((output.exit, output.stdout.as_str()), (Some(0), expected), "{output:?}");

    let object = fake.run(&["cluster", "status", "--json"]).await.json();
    assert_eq!(keys(&object), "leader term quorum voters members");
    assert_eq!(
        keys(&object["members"][0]),
        "id addr state term last commit applied match lag heartbeat_ms"
    );
    assert_eq!((&object["leader"], &object["members"][0]["match"]), (&json!("n1"), &Value::Null));

    fake.state().cluster.leader = None;
    assert_eq!(fake.run(&["cluster", "show", "--json"]).await.json()["leader"], Value::Null);

    let members = fake.run(&["cluster", "members"]).await;
    let expected = "\
NODE  ADDR         RAFT ROLE  STATE     ROLES             ZONE
n1    127.0.0.1:1  voter      leader    metadata,storage  eu-1
n2    127.0.0.1:2  voter      follower  metadata,storage  eu-2
n3    127.0.0.1:3  voter      follower  metadata,storage  eu-3
";
    assert_eq!(members.stdout, expected);
}

#[tokio::test]
async fn without_quorum_only_stale_reads_work() {
    let fake = FakeDaemon::start().await;
    fake.add_video("8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35", "Big Buck Bunny", 12);
    fake.state().no_quorum = true;

    for args in [
        &["cluster", "status"][..],
        &["ls"],
        &["rm", "8f3c"],
        &["node", "set", "n2", "--weight", "2"],
    ] {
        let refused = fake.run(args).await;
        assert_eq!((refused.exit, refused.stdout.as_str()), (Some(7), ""), "{args:?}: {refused:?}");
        let expected = "error: no quorum: 1 of 3 voters reachable (need 2)                     \
                        [VS-E0701]\n  n2 10.0.0.12:7400  connection refused\nhint: reads still \
                        work with --stale; see `vsctl help consistency`\n";
        assert_eq!(refused.stderr, expected, "{args:?}");
    }

    for args in [
        &["--stale", "cluster", "status"][..],
        &["ls", "--stale"],
        &["node", "show", "n2", "--stale"],
    ] {
        let output = fake.run(args).await;
        assert_eq!(output.exit, Some(0), "{args:?}: {output:?}");
        assert!(
            output.stderr.contains("stale: ") && output.stderr.contains("120 ms ago"),
            "{args:?}: {output:?}"
        );
    }
    assert!(fake.state().change_seqs.is_empty());

    // An endpoint in the majority makes it succeed.
    let majority = FakeDaemon::start().await;
    let both = format!("{},{}", fake.addr, majority.addr);
    assert_eq!(fake.run(&["cluster", "status", "-e", &both]).await.exit, Some(0));
}

#[tokio::test]
async fn help_finds_topics() {
    let home = tempfile::tempdir().unwrap();
    for args in [&["help", "consistency"][..], &["consistency"]] {
        let output = run_command(vsctl(home.path(), args)).await;
        assert_eq!(output.exit, Some(0), "{output:?}");
        assert!(
            output.stdout.contains("--stale") && output.stdout.contains("VS-E0701"),
            "{output:?}"
        );
        assert!(output.stdout.lines().all(|line| line.chars().count() <= 80), "{output:?}");
    }
    assert!(
        run_command(vsctl(home.path(), &["--help"]))
            .await
            .stdout
            .contains("vsctl help consistency")
    );
}

#[tokio::test]
async fn changes_are_numbered_and_the_session_is_closed() {
    let fake = FakeDaemon::start().await;
    for n in 0..3 {
        fake.add_video(&format!("0000000{n}-0000-4000-8000-000000000000"), &format!("film {n}"), n);
    }
    assert_eq!(fake.run(&["rm", "film 0", "film 1", "film 2"]).await.exit, Some(0));
    assert_eq!(fake.state().change_seqs, [1, 2, 3]);
    assert!(fake.state().open_clients.is_empty());
}

#[tokio::test]
async fn cluster_transfer_moves_leadership() {
    let fake = FakeDaemon::start().await;
    let planned = fake.run(&["cluster", "transfer", "n3", "--dry-run"]).await;
    assert_eq!(planned.stdout, "plan: transfer leadership from n1 to n3\n", "{planned:?}");
    assert_eq!(fake.state().cluster.leader, Some(1));
    let done = fake.run(&["cluster", "transfer"]).await;
    assert_eq!(done.stdout, "✓ n2 is the leader, term 3, 210 ms without a leader\n", "{done:?}");
    let object = fake.run(&["cluster", "transfer", "3", "--json"]).await.json();
    assert_eq!(object, json!({ "from": "n2", "to": "n3", "term": 3, "took_ms": 210 }));
    let again = fake.run(&["cluster", "transfer", "n3"]).await;
    assert_eq!(again.stdout, "n3 is already the leader, term 2\n", "{again:?}");
}

#[tokio::test]
async fn snapshot_and_verify_print_a_row_per_node() {
    let fake = FakeDaemon::start().await;
    let taken = fake.run(&["cluster", "snapshot", "n2"]).await;
    let expected = "NODE  INDEX     SIZE  ERROR\nn2       40  4.0 KiB  –\n";
    assert_eq!((taken.exit, taken.stdout.as_str()), (Some(0), expected), "{taken:?}");
    let planned = fake.run(&["cluster", "snapshot", "--dry-run"]).await;
    assert_eq!(planned.stdout, "plan: take a snapshot on n1 n2 n3\n");
    fake.state().snapshots[2].why = "no answer within 2s".to_owned();
    let partial = fake.run(&["cluster", "snapshot"]).await;
    assert_eq!(partial.exit, Some(9), "{partial:?}");
    assert!(partial.stdout.contains("n3        –        –  no answer within 2s"), "{partial:?}");
    assert!(
        partial.stderr.contains("1 of 3 nodes failed to take a snapshot")
            && partial.stderr.contains("  n3\n"),
        "{partial:?}"
    );

    let same = fake.run(&["cluster", "verify"]).await;
    let expected = "\
NODE  SAME  RECORDS  CHAIN         STATE         ERROR
n1    yes         9  cdcdcdcdcdcd  abababababab  –
n2    yes         9  cdcdcdcdcdcd  abababababab  –
n3    yes         9  cdcdcdcdcdcd  abababababab  –
";
    assert_eq!((same.exit, same.stdout.as_str()), (Some(0), expected), "{same:?}");
    assert_eq!(same.stderr, "✓ metadata is identical on n1 n2 n3 at index 41\n");
    fake.state().replicas[1].same = None;
    let unknown = fake.run(&["cluster", "verify"]).await;
    assert_eq!(unknown.exit, Some(9), "{unknown:?}");
    assert!(
        unknown.stderr.contains("n2 did not respond") && unknown.stderr.contains("index 41"),
        "{unknown:?}"
    );
    fake.state().replicas[2].same = Some(false);
    let other = fake.run(&["cluster", "verify", "--json"]).await;
    assert_eq!(other.exit, Some(8), "{other:?}");
    assert!(
        other.stderr.contains("n3 differs") && other.stderr.contains("[VS-E0801]"),
        "{other:?}"
    );
    assert_eq!(other.json()["items"][2]["same"], false);
    assert_eq!(other.json()["items"][0]["chain"], "cd".repeat(32));
}

#[tokio::test]
async fn cluster_watch_fails_over_to_another_node() {
    let first = FakeDaemon::start().await;
    let second = first.start_peer().await;
    let both = format!("{},{}", first.addr, second.addr);
    let mut command = first.vsctl(&["cluster", "watch", "-o", "jsonl", "-e", &both]);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    let mut addrs = Vec::new();
    while addrs.len() < 4 {
        let line = lines.next_line().await.unwrap().expect("the watch continues");
        let object: Value = serde_json::from_str(&line).unwrap();
        assert!(keys(&object).starts_with("leader term quorum voters members at "), "{line}");
        addrs.push(object["members"][0]["addr"].as_str().unwrap().to_owned());
    }
    assert_eq!(addrs, [&first.addr, &first.addr, &second.addr, &second.addr].map(String::as_str));
    let pid = child.id().unwrap().to_string();
    tokio::process::Command::new("kill").args(["-INT", &pid]).status().await.unwrap();
    assert_eq!(child.wait().await.unwrap().code(), Some(130));
    let unreachable = first.run(&["cluster", "watch", "-e", "127.0.0.1:1"]).await;
    assert_eq!(unreachable.exit, Some(7), "{unreachable:?}");
}

#[tokio::test]
async fn node_show_set_and_rm() {
    let fake = FakeDaemon::start().await;
    let listed = fake.run(&["node", "ls"]).await;
    let expected = "\
NODE         ADDR         ROLES             ZONE  STATE       DISK  CHUNKS  LATENCY  VERSION
n1 (leader)  127.0.0.1:1  metadata,storage  eu-1  up     0 B / 0 B       0        –  –
n2 (voter)   127.0.0.1:2  metadata,storage  eu-2  up     0 B / 0 B       0        –  –
n3 (voter)   127.0.0.1:3  metadata,storage  eu-3  up     0 B / 0 B       0        –  –
";
    assert_eq!(listed.stdout, expected);
    let shown = fake.run(&["node", "show", "n2"]).await;
    for line in [
        "n2  127.0.0.1:2  up\n",
        "  weight    1.0\n",
        "  last seen 12 ms ago\n",
        "voter, follower, term 2",
    ] {
        assert!(shown.stdout.contains(line), "{line}: {shown:?}");
    }
    assert_eq!(fake.run(&["node", "get", "n2", "--json"]).await.json()["member"]["id"], "n2");
    assert_eq!(fake.run(&["node", "show", "n9"]).await.exit, Some(5));

    let done = fake.run(&["node", "set", "n2", "--zone", "us-1", "--weight", "0.5"]).await;
    assert_eq!(done.stdout, "✓ n2: zone us-1, weight 0.5\n", "{done:?}");
    assert_eq!(fake.run(&["node", "set", "n2"]).await.exit, Some(2));

    let unconfirmed = fake.run(&["node", "rm", "n3"]).await;
    assert_eq!(unconfirmed.exit, Some(12), "{unconfirmed:?}");
    assert_eq!(
        fake.run(&["node", "rm", "n3", "--dry-run"]).await.stdout,
        "plan: -n3 → nothing moves\n"
    );
    assert_eq!(fake.state().nodes[2].state, "up");
    let removed = fake.run(&["node", "delete", "n3", "-y"]).await;
    assert_eq!(
        (removed.exit, removed.stdout.as_str()),
        (Some(0), "✓ removed n3 (127.0.0.1:3)\n"),
        "{removed:?}"
    );
    assert_eq!(fake.state().nodes[2].state, "out");
    let status = fake.run(&["status"]).await;
    assert!(status.stdout.contains("nodes     2 up · 1 out (n3)\n"), "{status:?}");
}

#[tokio::test]
async fn pings_are_counted() {
    let fake = FakeDaemon::start().await;
    let none = fake.run(&["node", "ping", "--json"]).await;
    assert_eq!(none.exit, Some(7), "{none:?}");
    assert_eq!(keys(&none.json()["items"][0]), "id addr sent answered min_us avg_us max_us why");

    // A ping responder that serves one connection at a time.
    let chunks = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    fake.state().nodes[1].addr = chunks.local_addr().unwrap().to_string();
    tokio::spawn(async move {
        while let Ok((mut wire, _)) = chunks.accept().await {
            tokio::spawn(async move {
                let (read, mut write) = wire.split();
                let mut lines = BufReader::new(read).lines();
                while let Ok(Some(line)) = lines.next_line().await {
                    if line.is_empty() {
                        let answer = b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n";
                        tokio::io::AsyncWriteExt::write_all(&mut write, answer).await.unwrap();
                    }
                }
            });
        }
    });

    let some = fake.run(&["node", "ping", "--json"]).await;
    assert_eq!(some.exit, Some(9), "{some:?}");
    let items = some.json()["items"].clone();
    assert_eq!((&items[1]["answered"], &items[0]["answered"]), (&json!(5), &json!(0)));
    assert!(items[1]["min_us"].as_u64() <= items[1]["max_us"].as_u64());
    assert_eq!(fake.run(&["node", "ping", "n2"]).await.exit, Some(0));
}
