//! The cluster under test: its nodes, and the calls that inject and clear faults.

use std::{
    collections::BTreeSet,
    io,
    os::{linux::net::SocketAddrExt, unix::net},
    time::Duration,
};

use futures::future::{join_all, try_join_all};
use vs_client::{
    connect::{Client, Connector, FailoverClient, channel::call, chunk::ChunkClient},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    state::NodeState,
    unit::{duration_in_words, millis},
};
use vs_wire::{
    MemberStatus, ProcessStatus,
    v1::{self, Blow},
};
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::app::App;

use crate::schedule::{FaultKind, PlannedFault, Severity};

pub(crate) const CALL_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a node may take to occupy the memory of a fault. It writes every page before it answers.
const MEMORY_FAULT_TIMEOUT: Duration = Duration::from_secs(60);
/// How much longer than planned a fault lasts if the lab does not clear it.
const FAULT_EXPIRY_MARGIN: Duration = Duration::from_secs(3);
/// How long a node may take to check all its chunks.
const SCRUB_TIMEOUT: Duration = Duration::from_secs(900);
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How many polls there are between two requests to start repair.
const POLLS_PER_REPAIR: u32 = 15;

/// A node under test.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub id: NodeId,
    pub(crate) addr: String,
    /// The address of its `vsd dev`; none when the node does not allow faults.
    supervisor: Option<String>,
}

/// A chunk with a flipped bit on one node.
#[derive(Clone, Debug)]
pub(crate) struct CorruptedReplica {
    pub(crate) at: usize,
    pub chunk: v1::ChunkName,
}

/// The nodes of the cluster under test. A node is named by its index in `members`.
#[derive(Clone, Debug)]
pub struct Cluster {
    pub(crate) members: Vec<Member>,
    pub(crate) client: FailoverClient,
}

impl Cluster {
    /// Finds all nodes of the cluster.
    ///
    /// # Errors
    /// `Denied` when some do not allow faults, unless `allow_any` is set.
    pub(crate) async fn find(app: &App, allow_any: bool) -> Result<Self, Failure> {
        let nodes = fetch_nodes(app).await?;
        let present = nodes.iter().filter(|node| !node.is_removed());
        let members = try_join_all(present.map(|node| member(app.connector(), node))).await?;

        let refusing: Vec<_> =
            members.iter().filter(|member| member.supervisor.is_none()).collect();
        if !refusing.is_empty() && !allow_any {
            let mut failure = Failure::new(
                ErrorCode::Denied,
                "not every node of this cluster allows fault injection",
            );
            failure.why.extend(
                refusing.iter().map(|node| format!("{}  {} does not allow it", node.id, node.addr)),
            );
            return Err(failure.hint("start a cluster for labs with `vsd dev --nodes 3`"));
        }

        let client = FailoverClient::new(
            app.connector(),
            members.iter().map(|member| member.addr.clone()).collect(),
        );
        Ok(Self { members, client })
    }

    pub(crate) fn connector(&self) -> &Connector {
        self.client.connector()
    }

    pub(crate) fn endpoints(&self) -> Vec<String> {
        self.members.iter().map(|member| member.addr.clone()).collect()
    }

    /// Indexes of the nodes that allow faults.
    pub(crate) fn fault_targets(&self) -> Vec<usize> {
        (0..self.members.len()).filter(|at| self.members[*at].supervisor.is_some()).collect()
    }

    /// Locks the cluster for one lab while the returned value exists, because two could cause more
    /// failures than it tolerates. The lock is an abstract socket: `vsd dev` and its labs run on
    /// the same machine, and the system frees the name.
    ///
    /// # Errors
    /// `Conflict` when another lab has the lock.
    pub(crate) fn lock(&self) -> Result<Vec<net::UnixListener>, Failure> {
        let supervisors: BTreeSet<_> =
            self.members.iter().filter_map(|member| member.supervisor.as_ref()).collect();
        let lock = |supervisor: &String| {
            let name = net::SocketAddr::from_abstract_name(format!("vsctl-lab-{supervisor}"))?;
            net::UnixListener::bind_addr(&name)
        };

        let locked: io::Result<_> = supervisors.into_iter().map(lock).collect();
        locked.map_err(|error| match error.kind() {
            io::ErrorKind::AddrInUse => Failure::new(
                ErrorCode::Conflict,
                "another `vsctl lab` command is using this cluster",
            )
            .because("two labs at once could cause more failures than it tolerates")
            .hint("wait for it, or start another cluster: `vsd dev --nodes 3 --port 7410`"),
            _ => Failure::new(ErrorCode::Internal, "cannot lock the cluster for this lab")
                .because(error),
        })
    }

    /// Fails for a cluster that tolerates no failure.
    pub(crate) fn check_size(&self) -> Result<(), Failure> {
        let nodes = self.members.len();
        if nodes < 3 {
            let what = format!("a {nodes}-node cluster cannot tolerate a failure");
            return Err(Failure::new(ErrorCode::Conflict, what)
                .hint("start a larger one with `vsd dev --nodes 3`"));
        }
        Ok(())
    }

    /// The index of the current leader; none if there is no leader or no node answers.
    pub(crate) async fn leader(&self) -> Option<usize> {
        let request = v1::ListNodesRequest { consistency: v1::Consistency::Linearizable.into() };
        let list = rpc!(admin.list_nodes);
        let nodes = self.client.query(CALL_TIMEOUT, request, list).await.ok()?.value.items;
        let leader = nodes.iter().find(|node| node.leader)?.id;
        self.members.iter().position(|member| member.id.0 == leader)
    }

    /// Kills or freezes a node for a while.
    pub(crate) async fn inject_process_fault(
        &self,
        at: usize,
        fault: Blow,
        duration: Duration,
    ) -> Result<(), Failure> {
        let member = &self.members[at];
        let Some(supervisor) = &member.supervisor else { return Ok(()) };
        let client =
            Client::connect(self.connector(), std::slice::from_ref(supervisor), CALL_TIMEOUT)
                .await?;
        let request = v1::StrikeRequest {
            addr: member.addr.clone(),
            blow: fault.into(),
            for_ms: millis(duration),
        };
        call(CALL_TIMEOUT, client.supervisor().strike(request)).await.map(drop)
    }

    /// Injects a planned fault into these nodes. Returns the chunks that it corrupts.
    pub(crate) async fn inject(
        &self,
        fault: &PlannedFault,
        targets: &[usize],
    ) -> Result<Vec<CorruptedReplica>, Failure> {
        match fault.kind {
            FaultKind::Crash => {
                self.inject_process_faults(targets, Blow::Kill, fault.duration).await
            }
            FaultKind::Freeze => {
                self.inject_process_faults(targets, Blow::Freeze, fault.duration).await
            }
            FaultKind::Corrupt => self.corrupt(fault, targets).await,
            _ => {
                let addrs = self.endpoints();
                let set = |at: usize| {
                    self.set_faults(
                        at,
                        faults(fault, targets, &addrs, at),
                        fault.duration + FAULT_EXPIRY_MARGIN,
                    )
                };
                try_join_all(self.fault_targets().into_iter().map(set)).await.map(|_| Vec::new())
            }
        }
    }

    async fn inject_process_faults(
        &self,
        targets: &[usize],
        fault: Blow,
        duration: Duration,
    ) -> Result<Vec<CorruptedReplica>, Failure> {
        try_join_all(targets.iter().map(|at| self.inject_process_fault(*at, fault, duration)))
            .await
            .map(|_| Vec::new())
    }

    /// Clears faults that do not end by themselves. On a node that does not answer they expire
    /// soon.
    pub(crate) async fn clear_faults(&self, fault: &PlannedFault) {
        if !matches!(fault.kind, FaultKind::Crash | FaultKind::Freeze | FaultKind::Corrupt) {
            let cleared = self
                .fault_targets()
                .into_iter()
                .map(|at| self.set_faults(at, v1::Faults::default(), Duration::ZERO));
            join_all(cleared).await;
        }
    }

    pub(crate) async fn set_faults(
        &self,
        at: usize,
        faults: v1::Faults,
        duration: Duration,
    ) -> Result<(), Failure> {
        let client = self.client(at).await?;
        let limit = if faults.memory_bytes > 0 { MEMORY_FAULT_TIMEOUT } else { CALL_TIMEOUT };
        let request = v1::SetFaultsRequest { faults: Some(faults), for_ms: millis(duration) };
        call(limit, client.fault().set_faults(request)).await.map(drop)
    }

    /// A connection to one node.
    pub(crate) async fn client(&self, at: usize) -> Result<Client, Failure> {
        Client::connect(
            self.connector(),
            std::slice::from_ref(&self.members[at].addr),
            CALL_TIMEOUT,
        )
        .await
    }

    /// Flips bits of stored chunks, and starts a scrub of the node.
    async fn corrupt(
        &self,
        fault: &PlannedFault,
        targets: &[usize],
    ) -> Result<Vec<CorruptedReplica>, Failure> {
        let Severity::Chunks { count, seed } = fault.severity else { return Ok(Vec::new()) };
        let mut corrupted = Vec::new();
        for at in targets {
            let client = self.client(*at).await?;
            let request = v1::CorruptChunksRequest { chunks: count, seed, asset: None };
            let items = call(CALL_TIMEOUT, client.fault().corrupt_chunks(request)).await?.items;

            let order = v1::OrderCareRequest {
                job: v1::CareJob::Scrub.into(),
                action: v1::CareAction::Start.into(),
                ..v1::OrderCareRequest::default()
            };
            call(CALL_TIMEOUT, client.admin().order_care(order)).await?;
            corrupted.extend(items.into_iter().map(|chunk| CorruptedReplica {
                at: *at,
                chunk: v1::ChunkName { asset: chunk.asset, hash: chunk.hash },
            }));
        }
        Ok(corrupted)
    }

    /// The state of all node processes.
    pub(crate) async fn processes(&self) -> Result<Vec<v1::NodeProcess>, Failure> {
        let supervisors: BTreeSet<_> =
            self.members.iter().filter_map(|member| member.supervisor.clone()).collect();
        let list = async |addr: String| {
            let client = Client::connect(self.connector(), &[addr], CALL_TIMEOUT).await?;
            call(CALL_TIMEOUT, client.supervisor().list_processes(v1::ListProcessesRequest {}))
                .await
        };
        let listed = try_join_all(supervisors.into_iter().map(list)).await?;
        Ok(listed.into_iter().flat_map(|list| list.items).collect())
    }

    /// Waits until every node is up, every voter in sync, and every chunk repaired after `since_ms`
    /// (since 1970). Returns false when that takes longer than `limit`, or when a node has exited.
    ///
    /// # Errors
    /// `Unreachable` when the `vsd dev` of the cluster has ended.
    pub(crate) async fn wait_until_recovered(
        &self,
        since_ms: u64,
        limit: Duration,
    ) -> Result<bool, Failure> {
        let recovered = async {
            let mut polls = 0;
            loop {
                if polls % POLLS_PER_REPAIR == 0 {
                    self.trigger_repair().await;
                }
                polls += 1;
                if self.is_healthy().await && self.is_repaired(since_ms).await {
                    return Ok(true);
                }
                match self.check_processes().await {
                    Err(failure) if failure.code == ErrorCode::Conflict => return Ok(false),
                    checked => checked?,
                }
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        };
        tokio::time::timeout(limit, recovered).await.unwrap_or(Ok(false))
    }

    /// Fails with `Conflict` when a node has exited by itself, and with `Unreachable` when `vsd
    /// dev` has ended.
    async fn check_processes(&self) -> Result<(), Failure> {
        let hint = "start another cluster: `vsd dev --nodes 3`";
        let processes = match self.processes().await {
            Ok(processes) => processes,
            Err(failure) if failure.code == ErrorCode::Unreachable => {
                let what = "this cluster's `vsd dev` process and its nodes have exited";
                return Err(Failure::new(ErrorCode::Unreachable, what).hint(hint));
            }
            // A supervisor that is busy is asked again later.
            Err(_) => return Ok(()),
        };

        if let Some(process) =
            processes.into_iter().find(|process| process.status() == ProcessStatus::Ended)
        {
            let what = format!("the node at {} exited unexpectedly", process.addr);
            return Err(Failure::new(ErrorCode::Conflict, what).because(process.ended).hint(hint));
        }
        Ok(())
    }

    /// Waits until every node is up and every voter in sync.
    ///
    /// # Errors
    /// `Timeout` after `limit`, and those of [`check_processes`](Self::check_processes).
    pub(crate) async fn wait_until_healthy(&self, limit: Duration) -> Result<(), Failure> {
        let healthy = async {
            while !self.is_healthy().await {
                self.check_processes().await?;
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            Ok(())
        };
        tokio::time::timeout(limit, healthy).await.unwrap_or_else(|_| {
            let waited = duration_in_words(limit);
            Err(Failure::new(
                ErrorCode::Timeout,
                format!("the cluster did not become healthy within {waited}"),
            )
            .hint("see which nodes are down: `vsctl cluster status`"))
        })
    }

    /// Asks the leader to check all chunks for repair now.
    async fn trigger_repair(&self) {
        let request =
            v1::OrderRepairRequest { action: v1::RepairAction::Start.into(), ..Default::default() };
        let order = rpc!(admin.order_repair);
        // A failure is expected while the cluster recovers, and the caller asks again.
        let _ = self.client.query(CALL_TIMEOUT, request, order).await;
    }

    /// Whether every process runs, every node is up and answers, and every member is in sync.
    async fn is_healthy(&self) -> bool {
        let is_running = |process: &v1::NodeProcess| process.status() == ProcessStatus::Running;
        let request = v1::StatusRequest {
            consistency: v1::Consistency::Linearizable.into(),
            only_versions: false,
        };
        let ask = rpc!(admin.status);
        let (processes, status) =
            tokio::join!(self.processes(), self.client.query(CALL_TIMEOUT, request, ask));
        let (Ok(processes), Ok(status)) = (processes, status) else { return false };
        let cluster = status.value.cluster.unwrap_or_default();
        let nodes = status.value.nodes;

        let is_up = |node: &v1::NodeInfo| {
            matches!(node.status(), NodeState::Up | NodeState::Draining | NodeState::Out)
        };
        let is_in_sync = |member: &v1::Member| {
            matches!(
                member.status(),
                MemberStatus::Leader | MemberStatus::Follower | MemberStatus::Learner
            )
        };

        processes.iter().all(is_running)
            && nodes.iter().all(is_up)
            && cluster.leader.is_some()
            && cluster.members.iter().all(is_in_sync)
            && join_all(self.endpoints().iter().map(|addr| answers(self.connector(), addr)))
                .await
                .into_iter()
                .all(|answers| answers)
    }

    /// Whether a survey that ended after `since_ms` has found every chunk healthy.
    async fn is_repaired(&self, since_ms: u64) -> bool {
        let ask = rpc!(admin.repair_status);
        let response = self
            .client
            .query(CALL_TIMEOUT, v1::RepairStatusRequest { forwarded: false }, ask)
            .await;
        response.is_ok_and(|status| {
            let status = status.value;
            let has_checked = status.last_pass_at_ms.is_some_and(|at_ms| at_ms > since_ms);
            has_checked && status.chunks_degraded == 0 && status.chunks_missing == 0
        })
    }

    /// Waits until these nodes have checked all their chunks.
    pub(crate) async fn wait_until_scrubbed(&self, targets: &[usize], since_ms: u64) -> bool {
        let scrubbed = async {
            for at in targets {
                while !self.scrub_is_over(*at, since_ms).await {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            }
        };
        tokio::time::timeout(SCRUB_TIMEOUT, scrubbed).await.is_ok()
    }

    async fn scrub_is_over(&self, at: usize, since_ms: u64) -> bool {
        let Ok(client) = self.client(at).await else { return false };
        let request = v1::GetCareRequest { job: v1::CareJob::Scrub.into() };
        let is_over = |dir: &v1::CareStatus| {
            let ended_at_ms = dir.last.as_ref().and_then(|last| last.ended_at_ms);
            dir.run.is_none() && ended_at_ms.is_some_and(|at_ms| at_ms >= since_ms)
        };
        let response = call(CALL_TIMEOUT, client.admin().get_care(request)).await;
        response.is_ok_and(|maintenance| maintenance.items.iter().all(is_over))
    }
}

async fn answers(connector: &Connector, addr: &str) -> bool {
    ChunkClient::new(connector).ping(addr, CALL_TIMEOUT).await.is_ok()
}

/// Asks a node whether it allows faults, and which `vsd dev` runs it.
async fn member(connector: &Connector, node: &v1::NodeInfo) -> Result<Member, Failure> {
    let client = Client::connect(connector, std::slice::from_ref(&node.addr), CALL_TIMEOUT).await?;
    let described =
        call(CALL_TIMEOUT, client.fault().describe_faults(v1::DescribeFaultsRequest {})).await;
    let supervisor = match described {
        Ok(described) => Some(described.supervisor),
        Err(failure) if matches!(failure.code, ErrorCode::Denied | ErrorCode::NotSupported) => None,
        Err(failure) => return Err(failure),
    };
    Ok(Member { id: NodeId(node.id), addr: node.addr.clone(), supervisor })
}

/// The faults of the node with index `at` while `targets` have the planned fault.
fn faults(fault: &PlannedFault, targets: &[usize], addrs: &[String], at: usize) -> v1::Faults {
    let is_target = |at: &usize| targets.contains(at);
    let disk = |disk: v1::BadDisk| v1::Faults { disk: Some(disk), ..v1::Faults::default() };
    let others = || addrs.iter().enumerate().filter(move |(other, _)| *other != at);

    match (fault.kind, &fault.severity) {
        (FaultKind::Partition, severity) => {
            let one_way = *severity == Severity::OneWay;
            let across = others().filter(|(other, _)| is_target(other) != is_target(&at));
            let cut = |(_, addr): (usize, &String)| v1::BadLine {
                addr: addr.clone(),
                cut_out: !one_way || is_target(&at),
                cut_in: !one_way || !is_target(&at),
                ..v1::BadLine::default()
            };
            v1::Faults { lines: across.map(cut).collect(), ..v1::Faults::default() }
        }
        (FaultKind::Latency | FaultKind::Loss, severity) => {
            let bad = others().filter(|(other, _)| is_target(other) || is_target(&at));
            let line = |(_, addr): (usize, &String)| {
                let line = v1::BadLine { addr: addr.clone(), ..v1::BadLine::default() };
                match severity {
                    Severity::DelayMs(delay_ms) => v1::BadLine { delay_ms: *delay_ms, ..line },
                    Severity::LossPermille(loss_permille) => {
                        v1::BadLine { loss_permille: *loss_permille, ..line }
                    }
                    _ => line,
                }
            };
            v1::Faults { lines: bad.map(line).collect(), ..v1::Faults::default() }
        }
        _ if !is_target(&at) => v1::Faults::default(),
        (FaultKind::SlowDisk, Severity::DelayMs(ms)) => {
            disk(v1::BadDisk { delay_ms: *ms, ..v1::BadDisk::default() })
        }
        (FaultKind::FullDisk, _) => disk(v1::BadDisk { full: true, ..v1::BadDisk::default() }),
        (FaultKind::ReadError, _) => {
            disk(v1::BadDisk { unreadable: true, ..v1::BadDisk::default() })
        }
        (FaultKind::Memory, Severity::MemoryBytes(bytes)) => {
            v1::Faults { memory_bytes: *bytes, ..v1::Faults::default() }
        }
        _ => v1::Faults::default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cuts(severity: Severity) -> Vec<Vec<(String, bool, bool)>> {
        let targets = vec![0, 3];
        let fault = PlannedFault {
            kind: FaultKind::Partition,
            targets: targets.clone(),
            targets_leader: false,
            duration: Duration::from_secs(5),
            severity,
        };
        let addrs: Vec<_> = (0..5).map(|at| at.to_string()).collect();
        let lines = |at| faults(&fault, &targets, &addrs, at).lines.into_iter();
        (0..5)
            .map(|at| lines(at).map(|line| (line.addr, line.cut_out, line.cut_in)).collect())
            .collect()
    }

    #[test]
    fn partition_cuts_only_links_between_the_two_sides() {
        let line = |addr: usize, out, into| (addr.to_string(), out, into);
        let minority: Vec<_> = [1, 2, 4].map(|addr| line(addr, true, true)).into();
        let majority: Vec<_> = [0, 3].map(|addr| line(addr, true, true)).into();
        let expected = [&minority, &majority, &majority, &minority, &majority].map(Clone::clone);
        assert_eq!(cuts(Severity::Plain), expected);
        let minority: Vec<_> = [1, 2, 4].map(|addr| line(addr, true, false)).into();
        let majority: Vec<_> = [0, 3].map(|addr| line(addr, false, true)).into();
        let expected = [&minority, &majority, &majority, &minority, &majority].map(Clone::clone);
        assert_eq!(
            cuts(Severity::OneWay),
            expected,
            "what faulty nodes send is lost, whichever side made the connection"
        );
    }
}
