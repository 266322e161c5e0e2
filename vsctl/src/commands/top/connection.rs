//! The console's connection to the cluster, which follows the nodes that have a leader.

use std::{sync::Mutex, time::Duration};

use futures::{FutureExt, future::join_all};
use vs_client::{
    connect::{
        FailoverClient,
        rpc::{Message, Rpc},
    },
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    sync::lock,
};
use vs_wire::v1;

/// Long enough to give up a frozen node, and to ask another.
pub(super) const CALL_TIMEOUT: Duration = Duration::from_secs(8);
/// When the answering node is so slow that the others are asked too.
const STATUS_PATIENCE: Duration = Duration::from_millis(1_200);
/// How many other nodes are asked in one refresh whether they know a leader, and how long they may take.
const LEADER_PROBES_MAX: usize = 4;
const LEADER_PROBE_TIMEOUT: Duration = Duration::from_millis(700);

#[derive(Debug)]
pub(super) struct Connection {
    pub(super) cluster_id: String,
    cluster: Mutex<FailoverClient>,
    /// The members, as of the last status.
    nodes: Mutex<Vec<v1::NodeInfo>>,
}

impl Connection {
    pub(super) fn new(cluster: FailoverClient, status: &v1::StatusResponse) -> Self {
        // The address of a node that is gone may come to belong to another cluster.
        if let Ok(id) = status.cluster_id.parse() {
            cluster.connector().expect_cluster(id);
        }

        let connection = Self {
            cluster_id: status.cluster_id.clone(),
            cluster: Mutex::new(cluster),
            nodes: Mutex::default(),
        };
        connection.learn_nodes(status);
        connection
    }

    pub(super) fn cluster(&self) -> FailoverClient {
        lock(&self.cluster).clone()
    }

    pub(super) fn nodes(&self) -> Vec<v1::NodeInfo> {
        lock(&self.nodes).clone()
    }

    /// Lists each member with the address at which this client reaches it.
    pub(super) fn addrs(&self) -> Vec<(NodeId, String)> {
        let answering = self.cluster().addr();
        let nodes = lock(&self.nodes);
        match nodes.as_slice() {
            // A single node may advertise an address that means something else here, such as loopback.
            [only] => vec![(NodeId(only.id), answering)],
            all => all.iter().map(|node| (NodeId(node.id), node.addr.clone())).collect(),
        }
    }

    pub(super) fn addr_of(&self, node: NodeId) -> Result<String, Failure> {
        let found = self.addrs().into_iter().find(|(member, _)| *member == node);
        found
            .map(|(_, addr)| addr)
            .ok_or_else(|| Failure::new(ErrorCode::NotFound, format!("node {node} not found")))
    }

    /// Returns a client that asks only the node at this address.
    pub(super) fn client_at(&self, addr: &str) -> FailoverClient {
        FailoverClient::new(self.cluster().connector(), vec![addr.to_owned()])
    }

    /// Lists all known addresses, that of the answering node first.
    pub(super) fn endpoints(&self) -> Vec<String> {
        let cluster = self.cluster();
        let first = cluster.addr();
        let mut endpoints = cluster.endpoints();
        endpoints.sort_by_key(|addr| *addr != first);
        endpoints
    }

    pub(super) async fn query<Q: Message, T: Message>(
        &self,
        request: Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        Ok(self.cluster().query(CALL_TIMEOUT, request, rpc).await?.value)
    }

    /// Fetches the status. A node that has no leader may only be cut off, and a slow one may be frozen. Then a few others
    /// are asked too.
    pub(super) async fn status(&self) -> Result<v1::StatusResponse, Failure> {
        let asked = self.query(stale_status(), rpc!(admin.status)).shared();
        let early = tokio::time::timeout(STATUS_PATIENCE, asked.clone()).await;

        let status = match early {
            Ok(Ok(status)) if has_leader(&status) => status,
            _ => match self.switch_to_node_with_leader().await {
                Some(status) => status,
                None => asked.await?,
            },
        };
        self.learn_nodes(&status);
        Ok(status)
    }

    /// Asks a few other nodes for their status. The first that has a leader answers all further calls.
    async fn switch_to_node_with_leader(&self) -> Option<v1::StatusResponse> {
        let mut others = self.addrs();
        others.retain(|(_, addr)| *addr != self.cluster().addr());
        others.sort_by_cached_key(|_| rand::random::<u32>());
        let clients: Vec<_> =
            others.iter().take(LEADER_PROBES_MAX).map(|(_, addr)| self.client_at(addr)).collect();

        let asked = clients
            .iter()
            .map(|client| client.query(LEADER_PROBE_TIMEOUT, stale_status(), rpc!(admin.status)));
        let answer =
            join_all(asked).await.into_iter().flatten().find(|answer| has_leader(&answer.value))?;

        let cluster = FailoverClient::single_node(answer.client);
        cluster.add_endpoints(self.endpoints());
        *lock(&self.cluster) = cluster;
        Some(answer.value)
    }

    fn learn_nodes(&self, status: &v1::StatusResponse) {
        *lock(&self.nodes) =
            status.nodes.iter().filter(|node| !node.is_removed()).cloned().collect();
        self.cluster().add_endpoints(self.addrs().into_iter().map(|(_, addr)| addr));
    }
}

fn stale_status() -> v1::StatusRequest {
    v1::StatusRequest { consistency: v1::Consistency::Stale.into(), only_versions: false }
}

fn has_leader(status: &v1::StatusResponse) -> bool {
    status.cluster.as_ref().is_some_and(|cluster| cluster.leader.is_some())
}
