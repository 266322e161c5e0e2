//! Three voters under a simulated clock.

use std::time::{Duration, Instant};

use rand::{RngExt, SeedableRng, rngs::StdRng};
use vs_core::id::NodeId;
use vs_wire::v1;

use super::{
    file,
    list::INCIDENTS_MAX,
    log::{IncidentLog, KnownIncidents},
};

const HEALTHY: &str = "leader follower follower";

struct Cluster {
    logs: Vec<IncidentLog>,
    began: Instant,
    elapsed_s: u64,
}

impl Cluster {
    /// Starts a cluster that n1 has founded alone.
    fn new() -> Self {
        let logs = (1..=3).map(|id| IncidentLog::new(NodeId(id), KnownIncidents::default()));
        let mut cluster = Self { logs: logs.collect(), began: Instant::now(), elapsed_s: 0 };
        cluster.run(1, 1, "leader");
        cluster
    }

    /// Lets some seconds pass in which the nodes that are not down see these roles, and send their heartbeats.
    fn run(&mut self, seconds: u64, term: u64, roles: &str) {
        let roles: Vec<_> = roles.split(' ').collect();
        let leader = roles.iter().position(|role| *role == "leader");

        for _ in 0..seconds {
            self.elapsed_s += 1;
            let state = self.state(term, &roles);
            let now = self.now();
            for at in (0..roles.len()).filter(|at| roles[*at] != "down") {
                self.logs[at].observe(&state, now);
                if let Some(leader) = leader.filter(|leader| *leader != at) {
                    let offer = self.logs[at].offer();
                    let answer = self.logs[leader].answer(&offer, now);
                    self.logs[at].accept(&answer, now);
                }
            }
        }
    }

    fn now(&self) -> Instant {
        self.began + Duration::from_secs(self.elapsed_s)
    }

    /// Lets some seconds pass in which n1 hears nobody, while n2 leads.
    fn cut_off_first_node(&mut self) {
        for _ in 0..4 {
            self.run(1, 2, "down leader follower");
            let alone = self.state(1, &["candidate", "down", "down"]);
            let now = self.now();
            self.logs[0].observe(&alone, now);
        }
        assert!(messages(&self.logs[0]).contains(&"n3 is down".to_owned()));
    }

    fn state(&self, term: u64, roles: &[&str]) -> v1::ClusterState {
        let mut state =
            v1::ClusterState { term, at_ms: self.elapsed_s * 1_000, ..Default::default() };
        for (id, role) in (1..).zip(roles) {
            state.voters += 1;
            if *role == "leader" {
                state.leader = Some(id);
            }
            let heard_ms = Some(if *role == "down" { 2_500 } else { 0 });
            state.nodes.push(v1::NodeInfo { id, heard_ms, ..Default::default() });
            state.members.push(v1::Member {
                id,
                state: (*role).to_owned(),
                voter: true,
                ..Default::default()
            });
        }
        state
    }

    /// Restarts a node from its file.
    fn restart(&mut self, node: u64) {
        let dir = tempfile::tempdir().expect("a folder is made");
        let log = &mut self.logs[usize::try_from(node).expect("it is small") - 1];
        file::save(dir.path(), log.known().clone()).expect("the file is written");
        *log = IncidentLog::new(NodeId(node), file::load(dir.path()));
    }

    /// Returns the messages of the nodes, which must all have the same.
    #[track_caller]
    fn agreed_messages(&self) -> Vec<String> {
        for log in &self.logs {
            assert_eq!(log.lines(), self.logs[0].lines());
        }
        messages(&self.logs[0])
    }
}

fn messages(log: &IncidentLog) -> Vec<String> {
    log.lines().into_iter().map(|line| line.message).collect()
}

fn healthy_cluster() -> Cluster {
    let mut cluster = Cluster::new();
    cluster.run(2, 1, HEALTHY);
    cluster
}

#[test]
fn a_death_is_recorded_without_a_quorum() {
    let mut cluster = healthy_cluster();
    cluster.run(4, 1, "down down candidate");
    assert_eq!(
        messages(&cluster.logs[2]),
        ["n1 is down", "n2 is down", "no leader: the quorum is lost"]
    );
}

#[test]
fn a_member_that_a_new_leader_has_not_heard_yet_is_no_incident() {
    let mut cluster = healthy_cluster();
    cluster.run(1, 2, "down leader follower");
    cluster.run(2, 2, "follower leader follower");
    assert_eq!(cluster.agreed_messages(), ["n2 was elected leader in term 2"]);
}

#[test]
fn a_node_that_is_still_joining_is_no_incident() {
    let mut cluster = Cluster::new();
    cluster.run(5, 1, "leader follower down");
    assert!(cluster.agreed_messages().is_empty());
}

#[test]
fn the_restart_of_a_single_node_is_no_incident() {
    let mut cluster = Cluster::new();
    cluster.restart(1);
    cluster.run(3, 2, "leader");
    assert!(cluster.agreed_messages().is_empty());
}

#[test]
fn a_restarted_node_learns_of_its_own_death() {
    let mut cluster = healthy_cluster();
    cluster.run(4, 2, "down leader follower");
    cluster.restart(1);
    cluster.run(3, 2, "follower leader follower");
    assert_eq!(
        cluster.agreed_messages(),
        ["n1 is down", "n2 was elected leader in term 2", "n1 is up again"]
    );
}

#[test]
fn the_survivor_tells_a_restarted_leader_of_the_lost_quorum() {
    let mut cluster = healthy_cluster();
    cluster.run(4, 1, "down down candidate");
    for node in 1..=3 {
        cluster.restart(node);
    }

    cluster.run(5, 2, HEALTHY);
    let messages = cluster.agreed_messages();
    assert_eq!(messages[..3], ["n1 is down", "n2 is down", "no leader: the quorum is lost"]);
    assert!(messages.contains(&"n2 is up again".to_owned()), "{messages:?}");
}

#[test]
fn a_node_that_was_cut_off_does_not_blame_the_others() {
    let mut cluster = healthy_cluster();
    cluster.cut_off_first_node();
    cluster.run(4, 2, "follower leader follower");
    assert_eq!(
        cluster.agreed_messages(),
        ["n1 is down", "n2 was elected leader in term 2", "n1 is up again"]
    );
}

#[test]
fn a_node_that_was_cut_off_does_not_blame_the_others_when_it_leads() {
    let mut cluster = healthy_cluster();
    cluster.cut_off_first_node();
    cluster.run(6, 3, HEALTHY);

    let messages = cluster.agreed_messages();
    assert!(!messages.iter().any(|message| message.starts_with("n3")), "{messages:?}");
}

#[test]
fn a_leader_that_restarts_in_its_old_term_learns_of_the_outage() {
    let mut cluster = healthy_cluster();
    cluster.run(4, 1, "down down candidate");
    cluster.restart(1);
    cluster.restart(2);
    cluster.run(6, 1, HEALTHY);

    let messages = cluster.agreed_messages();
    assert_eq!(messages[..3], ["n1 is down", "n2 is down", "no leader: the quorum is lost"]);
    assert!(messages.contains(&"n1 is the leader again".to_owned()), "{messages:?}");
}

#[test]
fn a_node_that_flaps_takes_six_lines() {
    let mut cluster = healthy_cluster();
    for _ in 0..200 {
        cluster.run(3, 1, "leader follower down");
        cluster.run(3, 1, HEALTHY);
    }

    let messages = cluster.agreed_messages();
    assert_eq!(messages.len(), 6, "{messages:?}");
    assert!(messages[5].starts_with("n3 is up again (flapping: 400 changes in "), "{messages:?}");
}

#[test]
fn a_folded_streak_shows_no_outage_without_its_end() {
    let mut cluster = healthy_cluster();
    for term in 2..10 {
        cluster.run(6, term, "candidate down down");
        cluster.run(6, term, HEALTHY);
    }

    let mut messages = cluster.agreed_messages();
    messages.retain(|message| message.contains("lead"));
    let last_of_head = messages
        .iter()
        .rfind(|message| !message.contains("flapping"))
        .expect("the streak has a head");
    assert!(!last_of_head.contains("lost"), "{messages:?}");
}

#[test]
fn all_nodes_agree_after_any_series_of_failures() {
    const PHASES: [&str; 6] = [
        HEALTHY,
        "down leader follower",
        "follower down leader",
        "leader follower down",
        "down down candidate",
        "candidate down down",
    ];

    for seed in 0..30 {
        let mut random = StdRng::seed_from_u64(seed);
        let mut cluster = healthy_cluster();
        for term in 2..100 {
            cluster.run(
                random.random_range(1..5),
                term,
                PHASES[random.random_range(0..PHASES.len())],
            );
            cluster.elapsed_s += random.random_range(0..2) * 700;
        }

        cluster.run(6, 100, HEALTHY);
        assert!(cluster.agreed_messages().len() <= INCIDENTS_MAX, "seed {seed}");
        let offer = cluster.logs[1].offer();
        let now = cluster.now();
        assert!(
            cluster.logs[0].answer(&offer, now).encoded.is_empty(),
            "seed {seed} still sends lists"
        );
    }
}

fn messages_of_file(text: &str) -> Vec<String> {
    let dir = tempfile::tempdir().expect("a folder is made");
    std::fs::write(dir.path().join(file::FILE), text).expect("the file is written");
    messages(&IncidentLog::new(NodeId(1), file::load(dir.path())))
}

#[test]
fn a_file_of_format_1_opens() {
    let messages = messages_of_file(include_str!("golden/incidents-v1.toml"));
    assert_eq!(messages.len(), 5);
    assert_eq!(messages[1], "n2 was elected leader in term 2");
}

#[test]
fn a_damaged_file_is_ignored() {
    assert!(messages_of_file("format = 1\n[incid").is_empty());
}
