//! Several `vsd serve` that form one cluster, to be killed, frozen, partitioned and extended.
//!
//! Node `i` has the address 127.0.0.(10 + i), and advertises the address of a [`Link`] in front of
//! it. Clients have another address and connect directly, so a node that is cut off from the others
//! still answers them.

use std::{net::Ipv4Addr, path::PathBuf, thread};

use nix::sys::signal::Signal;
use serde_json::Value;
use tempfile::TempDir;

use super::{
    node::{FirstStart, Node},
    observe,
    timing::Timing,
};
use crate::{
    proxy::{Cut, Link},
    raft_trace::{self, Event, Trace},
    tools::Tools,
    wait::wait_for,
};

/// Possible numbers of voters.
const VOTERS: [usize; 3] = [1, 3, 5];
/// Settings that make a node log what [`raft_trace`] reads.
const TRACED: [&str; 2] = ["log.format=json", "log.level=warn,vsd::raft_trace=trace"];

/// A cluster; its nodes are killed when it is dropped.
#[derive(Debug)]
pub struct Cluster {
    nodes: Vec<Node>,
    links: Vec<Link>,
    settings: Vec<String>,
    timing: Timing,
    root: TempDir,
}

fn ip(at: usize) -> Ipv4Addr {
    Ipv4Addr::new(127, 0, 0, 10 + u8::try_from(at).expect("there are few nodes"))
}

impl Cluster {
    /// Creates a cluster with these `key=value` settings, and waits until all nodes are ready, vote
    /// and store data.
    #[must_use]
    pub fn start(nodes: usize, settings: &[&str]) -> Self {
        Self::start_with(nodes, settings, |_, _| ())
    }

    /// [`start`](Self::start) with a function that prepares each node before its first start.
    #[must_use]
    pub fn start_with(nodes: usize, settings: &[&str], prepare: impl Fn(usize, &mut Node)) -> Self {
        Self::start_timed_with(nodes, Timing::Short, settings, prepare)
    }

    /// [`start`](Self::start) with other waits, which nodes that are added later have too.
    #[must_use]
    pub fn start_timed(nodes: usize, timing: Timing, settings: &[&str]) -> Self {
        Self::start_timed_with(nodes, timing, settings, |_, _| ())
    }

    /// [`start_timed`](Self::start_timed) with a function that prepares each node.
    #[must_use]
    pub fn start_timed_with(
        nodes: usize,
        timing: Timing,
        settings: &[&str],
        prepare: impl Fn(usize, &mut Node),
    ) -> Self {
        let root = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        let settings =
            settings.iter().chain(&TRACED).map(|setting| (*setting).to_owned()).collect();
        let mut cluster = Self { nodes: Vec::new(), links: Vec::new(), settings, timing, root };
        (0..nodes).for_each(|_| cluster.start_node(&prepare));
        cluster.await_voters();
        cluster.await_in_layout(&cluster.all());
        cluster
    }

    /// Starts another node, and waits until it has joined and is in the layout.
    pub fn add(&mut self) -> usize {
        self.add_with(|_, _| ())
    }

    /// [`add`](Self::add) with a function that prepares the node before its first start.
    pub fn add_with(&mut self, prepare: impl Fn(usize, &mut Node)) -> usize {
        self.start_node(&prepare);
        let at = self.size() - 1;
        self.await_in_layout(&[at]);
        at
    }

    /// Starts one more node, and does not wait until it stores chunks.
    pub fn start_node(&mut self, prepare: &impl Fn(usize, &mut Node)) {
        let at = self.size();
        let link = Link::new();
        let first_start = if at == 0 {
            FirstStart::Bootstrap
        } else {
            FirstStart::Join(self.links[0].addr().to_owned())
        };
        let advertise = format!("node.advertise={}", link.addr());
        let settings: Vec<_> =
            self.settings.iter().chain([&advertise]).map(String::as_str).collect();
        let mut node =
            Node::new(self.root.path().join(format!("n{}", at + 1)), first_start, &settings);
        node.set_timing(self.timing);
        prepare(at, &mut node);
        node.start_at(ip(at), |addr| link.set_target(addr));
        self.nodes.push(node);
        self.links.push(link);
    }

    /// Waits until these nodes have a weight in the layout.
    fn await_in_layout(&self, nodes: &[usize]) {
        wait_for("the nodes to be in the layout", || {
            let asked = self.nodes.iter().position(Node::is_started).expect("a node runs");
            let list = self.list_nodes(asked)?;
            let has_weight = |at: &usize| {
                let mut rows = list.iter().filter(|row| row["addr"] == self.advertised_addr(*at));
                rows.any(|row| row["weight"].as_f64().is_some_and(|weight| weight > 0.0))
            };
            nodes.iter().all(has_weight).then_some(())
        });
    }

    #[must_use]
    pub fn node(&self, at: usize) -> &Node {
        &self.nodes[at]
    }

    pub fn node_mut(&mut self, at: usize) -> &mut Node {
        &mut self.nodes[at]
    }

    /// How many nodes were ever started.
    #[must_use]
    pub fn size(&self) -> usize {
        self.nodes.len()
    }

    #[must_use]
    pub fn all(&self) -> Vec<usize> {
        (0..self.size()).collect()
    }

    /// All nodes but this one.
    #[must_use]
    pub fn others(&self, but: usize) -> Vec<usize> {
        (0..self.size()).filter(|at| *at != but).collect()
    }

    /// The client programs with this node as only endpoint.
    #[must_use]
    pub fn tools(&self, at: usize) -> &Tools {
        self.nodes[at].tools()
    }

    /// The client programs with every node as endpoint.
    #[must_use]
    pub fn any_node(&self) -> Tools {
        self.tools(0).at(&self.endpoints().join(","))
    }

    /// The addresses that nodes listen at.
    #[must_use]
    pub fn endpoints(&self) -> Vec<String> {
        self.nodes.iter().map(|node| node.addr().to_owned()).collect()
    }

    /// The address by which a node is known in the cluster.
    #[must_use]
    pub fn advertised_addr(&self, at: usize) -> &str {
        self.links[at].addr()
    }

    /// A node's id, as the node `asked` knows it.
    #[must_use]
    pub fn id(&self, at: usize, asked: usize) -> Option<String> {
        let list = self.list_nodes(asked)?;
        let is_current =
            |row: &&Value| row["addr"] == self.advertised_addr(at) && row["state"] != "out";
        Some(list.iter().rfind(is_current)?["id"].as_str()?.to_owned())
    }

    /// The state of the node with this id, as the node `asked` knows it.
    #[must_use]
    pub fn state(&self, id: &str, asked: usize) -> Option<String> {
        let row = self.list_nodes(asked)?.into_iter().find(|row| row["id"] == id)?;
        Some(row["state"].as_str()?.to_owned())
    }

    /// A folder for files of the test.
    #[must_use]
    pub fn work_dir(&self) -> PathBuf {
        self.nodes[0].work_dir()
    }

    /// The output of `vsctl cluster status` by this node, which may be stale.
    #[must_use]
    pub fn status(&self, at: usize) -> Option<Value> {
        observe::cluster_status(self.tools(at))
    }

    /// The rows of `vsctl node ls` by this node, which may be stale.
    #[must_use]
    pub fn list_nodes(&self, at: usize) -> Option<Vec<Value>> {
        observe::nodes(self.tools(at))
    }

    /// The leader of the highest term that any node knows, if it runs.
    #[must_use]
    pub fn leader(&self) -> Option<usize> {
        let started: Vec<_> = (0..self.size()).filter(|at| self.nodes[*at].is_started()).collect();
        let statuses: Vec<_> = thread::scope(|scope| {
            let requests: Vec<_> =
                started.iter().map(|at| scope.spawn(|| self.status(*at))).collect();
            requests
                .into_iter()
                .filter_map(|status| status.join().expect("no request panics"))
                .collect()
        });
        let leader = |status: &Value| Some((status["term"].as_u64()?, self.leader_of(status)?));
        let (_, leader) = statuses.iter().filter_map(leader).max()?;
        self.nodes[leader].is_started().then_some(leader)
    }

    fn leader_of(&self, status: &Value) -> Option<usize> {
        let leader = status["leader"].as_str()?;
        let member = status["members"].as_array()?.iter().find(|member| member["id"] == leader)?;
        self.links.iter().position(|link| member["addr"] == link.addr())
    }

    #[must_use]
    pub fn await_leader(&self) -> usize {
        wait_for("a leader", || self.leader())
    }

    #[must_use]
    pub fn await_leader_among(&self, nodes: &[usize]) -> usize {
        wait_for(&format!("a leader among the nodes {nodes:?}"), || {
            self.leader().filter(|leader| nodes.contains(leader))
        })
    }

    /// Waits until each node knows a leader and as many voters as the cluster can have, all of
    /// which lead or follow.
    pub fn await_voters(&self) {
        let candidates = self.nodes.iter().filter(|node| node.keeps_metadata()).count();
        let voters = VOTERS.into_iter().rfind(|voters| *voters <= candidates).unwrap_or(0);
        for at in 0..self.size() {
            wait_for(&format!("node {at} to know {voters} active voters"), || {
                let status = self.status(at)?;
                let is_active = |member: &&Value| {
                    matches!(member["state"].as_str(), Some("leader" | "follower"))
                };
                let active = status["members"].as_array()?.iter().filter(is_active).count();
                (status["voters"] == voters && active == voters && !status["leader"].is_null())
                    .then_some(())
            });
        }
    }

    /// Kills a node with SIGKILL.
    pub fn kill(&mut self, at: usize) {
        self.nodes[at].kill();
    }

    /// Kills a node for good. Connections to it are then refused, whereas its link would accept and close them.
    pub fn kill_with_link(&mut self, at: usize) {
        self.kill(at);
        self.links[at] = Link::new();
    }

    pub fn kill_all(&mut self, nodes: &[usize]) {
        nodes.iter().for_each(|at| self.kill(*at));
    }

    /// Stops a node with SIGTERM, and returns its exit status.
    pub fn terminate(&mut self, at: usize) -> i32 {
        self.nodes[at].stop(Signal::SIGTERM)
    }

    /// Starts a node that was killed or stopped, and waits until it is ready.
    pub fn restart(&mut self, at: usize) {
        self.nodes[at].restart();
    }

    /// Starts nodes that may need one another to become ready.
    pub fn restart_all(&mut self, nodes: &[usize]) {
        nodes.iter().for_each(|at| self.nodes[*at].launch());
        nodes.iter().for_each(|at| self.nodes[*at].await_ready());
    }

    /// Removes a node's data directory and starts it as a new node, which joins by another one.
    pub fn replace(&mut self, at: usize) {
        let join = FirstStart::Join(self.advertised_addr(self.others(at)[0]).to_owned());
        self.nodes[at].wipe();
        self.nodes[at].set_first_start(join);
        self.nodes[at].restart();
    }

    /// Suspends a node's process: its connections stay open, and it does not answer.
    pub fn freeze(&self, at: usize) {
        self.nodes[at].signal(Signal::SIGSTOP);
    }

    pub fn thaw(&self, at: usize) {
        self.nodes[at].signal(Signal::SIGCONT);
    }

    /// Cuts a node off from all others.
    pub fn isolate(&self, at: usize, how: Cut) {
        self.partition(&[at], &self.others(at), how);
    }

    /// Cuts these nodes off from those, in both directions.
    fn partition(&self, these: &[usize], those: &[usize], how: Cut) {
        for (this, that) in
            these.iter().flat_map(|this| those.iter().map(move |that| (*this, *that)))
        {
            self.links[this].cut(ip(that).into(), how);
            self.links[that].cut(ip(this).into(), how);
        }
    }

    /// Refuses connections to a node from 127.0.0.1, as the questions of commands come. Raft goes
    /// on, so it stays up.
    pub fn cut_off_from_commands(&self, at: usize) {
        self.links[at].cut(Ipv4Addr::LOCALHOST.into(), Cut::Refused);
    }

    /// Ends all partitions.
    pub fn heal(&self) {
        self.links.iter().for_each(Link::restore);
    }

    /// The Raft events that nodes have logged so far.
    ///
    /// # Panics
    /// When a line cannot be parsed.
    fn traces(&self) -> Vec<Trace> {
        let read = |(at, node): (usize, &Node)| {
            raft_trace::read(&format!("node {at}"), &node.log())
                .unwrap_or_else(|error| panic!("{error}"))
        };
        self.nodes.iter().enumerate().flat_map(read).collect()
    }

    /// How often leadership went to a different node.
    #[must_use]
    pub fn leader_changes(&self) -> usize {
        raft_trace::leader_changes(&self.traces())
    }

    /// Requires that no node has ended by itself, and that Raft's five safety properties held all
    /// the time.
    #[track_caller]
    pub fn assert_raft_safety(&mut self) {
        self.nodes.iter_mut().filter(|node| node.is_started()).for_each(Node::assert_alive);
        let traces = self.traces();
        let count = |is: fn(&Event) -> bool| {
            traces.iter().flat_map(|trace| &trace.events).filter(|event| is(event)).count()
        };
        let counts = [
            count(|event| matches!(event, Event::Lead { .. })),
            count(|event| matches!(event, Event::Append { .. })),
            count(|event| matches!(event, Event::Apply { .. })),
        ];
        assert!(
            counts.iter().all(|count| *count > 0),
            "{counts:?} elections, appended and applied entries: nodes do not log all events"
        );
        let violations = raft_trace::violations(&traces);
        assert!(violations.is_empty(), "{violations:#?}");
    }

    /// Requires that `vsctl cluster verify` finds the same state on all members.
    #[track_caller]
    pub fn assert_replicas_agree(&self) {
        self.any_node().vsctl(&["cluster", "verify"]).ok();
    }
}
