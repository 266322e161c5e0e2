//! Several nodes in one process, over real connections.

use std::collections::BTreeMap;

use openraft::{EntryPayload, Membership};
use tokio::{net::TcpListener, task::JoinHandle};
use vs_client::connect::Connector;
use vs_core::state::NodeState;
use vs_wire::v1::JoinRequest;
use vsd_base::call::Call;

use super::*;
use crate::raft::{
    peers::{PeerError, call_addr},
    types::MetaError,
};

/// A node that can be stopped and started again.
pub(crate) struct Member {
    pub(crate) dir: tempfile::TempDir,
    pub(crate) node: NodeId,
    pub(crate) addr: String,
    /// From the join response.
    pub(crate) incarnation: u64,
    seeds: Vec<(NodeId, String)>,
    running: Option<(Meta, JoinHandle<()>)>,
}

impl Member {
    pub(crate) fn meta(&self) -> &Meta {
        &self.running.as_ref().expect("the node is running").0
    }

    /// Bootstraps a cluster.
    pub(crate) async fn first() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let addr = listener.local_addr().expect("bound").to_string();
        let dir = tempfile::tempdir().expect("a folder");
        let mut options = options(dir.path());
        let OpenMode::Bootstrap(first) = &mut options.mode else { unreachable!() };
        let Command::Bootstrap { node: spec, .. } = &mut **first else { unreachable!() };
        spec.addr.clone_from(&addr);
        options.addr.clone_from(&addr);
        let meta = Meta::open(options).await.expect("intact");
        let served = serve(listener, &meta);
        Self {
            dir,
            node: NodeId(1),
            addr,
            incarnation: 0,
            seeds: Vec::new(),
            running: Some((meta, served)),
        }
    }

    /// Joins a new node.
    pub(crate) async fn join(first: &Self) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let addr = listener.local_addr().expect("bound").to_string();
        let request = JoinRequest {
            key: Uuid::from_bytes(rand::random()).to_string(),
            addr: addr.clone(),
            zone: "default".to_owned(),
            roles: vec!["metadata".to_owned(), "storage".to_owned()],
            version: NodeSpec::own_version(),
            ..JoinRequest::default()
        };

        let connector = Connector::default();
        let join_call = call_addr(
            &first.addr,
            None,
            &connector,
            Duration::from_secs(10),
            request,
            |mut to, request| async move { to.join(request).await },
        );
        let answer = join_call.await.expect("admitted");

        let seeds =
            answer.members.iter().map(|member| (NodeId(member.id), member.addr.clone())).collect();
        let dir = tempfile::tempdir().expect("a folder");
        let mut member =
            Self { dir, node: NodeId(answer.node), addr, incarnation: 0, seeds, running: None };
        member.run(listener).await;
        member
    }

    pub(crate) async fn run(&mut self, listener: TcpListener) {
        let options = MetaOptions {
            node: self.node,
            addr: self.addr.clone(),
            incarnation: self.incarnation,
            mode: OpenMode::Join,
            seeds: self.seeds.clone(),
            ..options(self.dir.path())
        };
        let meta = reopen(options).await.expect("intact");
        let served = serve(listener, &meta);
        self.running = Some((meta, served));
    }

    pub(crate) async fn stop(&mut self) {
        let (meta, served) = self.running.take().expect("the node is running");
        served.abort();
        close(meta).await;
    }

    pub(crate) async fn start(&mut self) {
        let listener = TcpListener::bind(&self.addr).await.expect("the same port");
        self.run(listener).await;
    }
}

fn serve(listener: TcpListener, meta: &Meta) -> JoinHandle<()> {
    let acceptor = meta.acceptor();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            acceptor.serve(stream, ());
        }
    })
}

/// Starts a cluster of three voters.
pub(crate) async fn start_three() -> Vec<Member> {
    let first = Member::first().await;
    let mut members = vec![first];
    for _ in 0..2 {
        members.push(Member::join(&members[0]).await);
    }
    wait_until("three nodes vote", || {
        members.iter().all(|member| {
            metrics(member.meta()).membership_config.membership().voter_ids().count() == 3
        })
    })
    .await;
    members
}

pub(crate) async fn wait_until(what: &str, mut so: impl FnMut() -> bool) {
    let waited = tokio::time::timeout(Duration::from_secs(30), async {
        while !so() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    });
    waited.await.unwrap_or_else(|_| panic!("not within 30 s: {what}"));
}

/// Retries a proposal until it is answered, as a client would.
pub(crate) async fn propose_with_retry(meta: &Meta, command: Command) -> Response {
    let started = tokio::time::Instant::now();
    loop {
        match meta.propose(command.clone()).await {
            Ok(response) => return response.into_result().expect("accepted"),
            Err(error) => assert!(
                started.elapsed() < Duration::from_secs(30),
                "{error:?} {:?}",
                metrics(meta)
            ),
        }
    }
}

/// Asserts that all replicas have the same state digest.
pub(crate) async fn assert_replicas_equal(members: &[Member]) {
    let index = members[0].meta().append_mark().await.expect("marked");
    let mut digests = Vec::new();
    for member in members {
        digests.push(members[0].meta().digest_of(member.node, index).await.expect("a digest"));
    }
    assert!(digests.windows(2).all(|pair| pair[0] == pair[1]), "{digests:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_node_serves_reads_and_writes() {
    let mut members = start_three().await;
    for (n, member) in (0..).zip(&members) {
        propose_accepted(member.meta(), upload_begin(n)).await;
        for reader in &members {
            let state = reader.meta().read().await.expect("readable");
            assert!(
                state.view().upload(upload_id(n)).expect("readable").is_some(),
                "{} at {}",
                n,
                reader.node
            );
        }
    }

    // the leader dies, twice
    for round in 0..2 {
        let leader = metrics(members[2].meta()).current_leader.expect("known");
        let at = members.iter().position(|member| member.node.0 == leader).expect("a member");
        members[at].stop().await;
        let other = (at + 1) % 3;
        for n in 0..20 {
            propose_with_retry(members[other].meta(), upload_begin(100 * (round + 1) + n)).await;
        }
        members[at].start().await;
    }

    for member in &members {
        let state = member.meta().read().await.expect("readable");
        let has = |n| state.view().upload(upload_id(n)).expect("readable").is_some();
        assert!((100..120).chain(200..220).all(has), "{}", member.node);
    }
    assert_replicas_equal(&members).await;
}

/// Transfers leadership, and returns the new leader. A leader refuses a voter that it has not heard
/// from lately, as happens right after its election, so this asks until it has.
async fn transfer_to(meta: &Meta, to: NodeId) -> NodeId {
    for _ in 0..600 {
        match meta.transfer_leadership(Some(to)).await {
            Err(MetaError::NoTransferTarget { .. }) => {
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            answer => return answer.expect("leadership is transferred").1,
        }
    }
    panic!("the leader does not hear from {to}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leadership_is_transferred_to_the_named_voter() {
    let members = start_three().await;
    let first = members[0].meta();
    for to in [2, 3, 1] {
        // On a stalled machine, another node may hold an election of its own right afterwards.
        let mut leaders = Vec::new();
        while leaders.last() != Some(&Some(to)) {
            assert!(leaders.len() < 5, "transfers to {to} were followed by {leaders:?}");
            assert_eq!(transfer_to(first, NodeId(to)).await, NodeId(to));
            propose_with_retry(first, upload_begin(to)).await;
            leaders.push(metrics(first).current_leader);
        }
    }

    let no_target = members[1].meta().transfer_leadership(Some(NodeId(9))).await;
    assert!(matches!(no_target, Err(MetaError::NoTransferTarget { .. })), "{no_target:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_transfer_to_the_leader_itself_succeeds() {
    let member = Member::first().await;
    wait_until("it leads", || member.meta().leader_term().is_some()).await;

    let transferred = member.meta().transfer_leadership(Some(member.node)).await;
    assert_eq!(transferred.expect("the node leads already"), (member.node, member.node));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_leader_judges_nobody_by_what_it_saw_as_a_follower() {
    let mut members = start_three().await;
    members[2].stop().await;
    let silent = members[2].node;

    // So long has the second node run without a heartbeat from the third, as any follower does.
    tokio::time::sleep(Timing::STANDARD.down_after).await;

    for member in [&members[1], &members[0]] {
        let meta = member.meta();
        transfer_to(meta, member.node).await;
        wait_until("it leads", || meta.leader_term().is_some()).await;

        assert_eq!(
            meta.inner.monitor.liveness(silent),
            (NodeState::Up, 0),
            "as {} sees it",
            member.node
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_fail_without_a_quorum_and_recover_with_it() {
    let mut members = start_three().await;
    propose_accepted(members[0].meta(), upload_begin(1)).await;
    members[1].stop().await;
    members[2].stop().await;
    for _ in 0..2 {
        let refused = members[0].meta().propose(upload_begin(2)).await;
        let Err(MetaError::NoQuorum(call)) = refused else { panic!("{refused:?}") };
        assert_eq!((call.reachable, call.voters, call.lines.len()), (1, 3, 3), "{call:?}");
        assert_eq!(call.to_string(), "no quorum: 1 of 3 voters reachable (need 2)");
        assert!(matches!(members[0].meta().read().await, Err(MetaError::NoQuorum(_))));
    }
    let stale = members[0].meta().stale();
    assert!(
        stale.state.view().upload(upload_id(1)).expect("readable").is_some()
            && stale.age_ms > 1_000
    );
    members[1].start().await;
    propose_with_retry(members[0].meta(), upload_begin(3)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_without_a_session_is_told_of_a_quorum_that_was_just_lost() {
    let mut members = start_three().await;
    let [leader, second, third] = &mut members[..] else { unreachable!("there are three") };
    tokio::join!(second.stop(), third.stop());

    let refused = leader.meta().propose_for(&Call::default(), upload_begin(1)).await;
    assert!(matches!(refused, Err(MetaError::NoQuorum(_))), "{refused:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_node_at_an_old_address_refuses_calls_for_the_old_one() {
    let mut members = start_three().await;
    let addr = members[2].addr.clone();
    let old = members[2].node;
    members[2].stop().await;

    // wiped, it joins again at the same address
    let gone = members.remove(2);
    let listener = TcpListener::bind(&addr).await.expect("the same port");
    let dir = tempfile::tempdir().expect("a folder");
    let mut new = Member {
        dir,
        node: NodeId(9),
        addr,
        seeds: gone.seeds.clone(),
        incarnation: 0,
        running: None,
    };
    new.run(listener).await;

    let refused = members[0].meta().digest_of(old, 1).await;
    assert!(
        matches!(&refused, Err(PeerError::Refused(why)) if why.what.contains("n9 is not")),
        "{refused:?}"
    );
    propose_accepted(members[0].meta(), upload_begin(1)).await;
    assert_eq!(applied(new.meta()), 0, "nothing was sent to it");
}

/// With both sets of voters in force, the cluster would not survive the loss of node 1.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_of_voters_that_stopped_halfway_is_finished() {
    let members = start_three().await;
    let first = members[0].meta();
    let stored = || metrics(first).membership_config;
    let voter_sets = || stored().membership().get_joint_config().clone();
    wait_until("the voters are settled", || voter_sets().len() == 1).await;

    let all = voter_sets().remove(0);
    let nodes: BTreeMap<_, _> = stored().nodes().map(|(id, node)| (*id, node.clone())).collect();
    let halfway = Membership::new(vec![[1].into(), all.clone()], nodes).expect("it is valid");
    let started = tokio::time::Instant::now();
    let halfway_at = loop {
        assert!(started.elapsed() < Duration::from_secs(30), "no leader took the change");
        let leader = metrics(first).current_leader.map(NodeId).unwrap_or(NodeId(1));
        let leader = members.iter().find(|member| member.node == leader).expect("it is a member");
        let raft = &leader.meta().inner.raft;
        match raft.append_membership(halfway.clone(), EntryPayload::Blank, []).await {
            Ok(written) => break written.log_id,
            Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
        }
    };

    wait_until("the change is finished", || {
        *stored().log_id() > Some(halfway_at) && voter_sets() == [all.clone()]
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_candidate_waits_for_its_own_vote_before_it_campaigns_again() {
    let mut members = start_three().await;
    wait_until("the voters are settled", || {
        let voters = |member: &Member| {
            metrics(member.meta()).membership_config.membership().get_joint_config().clone()
        };
        members.iter().all(|member| voters(member) == [[1, 2, 3].into()])
    })
    .await;
    let term = metrics(members[0].meta()).current_term;
    for member in &members[1..] {
        member.meta().inner.log.set_sync_hook(Box::new(|sync| {
            std::thread::sleep(Duration::from_millis(100));
            sync()
        }));
    }

    members[0].stop().await;
    propose_with_retry(members[1].meta(), upload_begin(1)).await;

    let elections = metrics(members[1].meta()).current_term - term;
    assert!(elections <= 8, "{elections} elections");
}
