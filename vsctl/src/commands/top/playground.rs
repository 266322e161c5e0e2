//! The faults that the console can inject into a cluster of `vsd dev`. Any other cluster refuses these calls.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::Mutex,
    time::{Duration, Instant},
};

use futures::future::join_all;
use rand::seq::SliceRandom;
use vs_client::{
    connect::{Client, channel::call},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    sync::lock,
    unit::millis,
};
use vs_wire::v1;
use vsctl_console::actions::Fault;

use super::connection::Connection;
use crate::commands::node::find::find_node;

/// The longest that `vsd dev` allows.
const FAULT_DURATION: Duration = Duration::from_secs(600);
const LINK_DELAY_MS: u32 = 100;
const DISK_DELAY_MS: u32 = 300;
const TIMEOUT: Duration = Duration::from_secs(3);

/// What is wrong with a node that runs. Being cut off outweighs being slow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Impairment {
    Slow,
    CutOff,
}

#[derive(Debug)]
pub(super) struct Playground<'a> {
    connection: &'a Connection,
    /// The address of `vsd dev`.
    supervisor: String,
    /// The nodes that this console has impaired, and since when. Each link depends on both of its ends.
    impaired: Mutex<BTreeMap<NodeId, (Impairment, Instant)>>,
}

/// Says what a fault will do.
pub(super) fn plan(fault: Fault) -> String {
    let until = format!("for {} minutes, or until U revives it", FAULT_DURATION.as_secs() / 60);
    match fault {
        Fault::Kill(node) => format!("Kills {node}. It stays down {until}."),
        Fault::Revive(node) => format!("Starts {node} if it is not running, and clears its other faults."),
        Fault::SlowDown(node) => {
            format!("Each disk access of {node} takes {DISK_DELAY_MS} ms longer, and each message {LINK_DELAY_MS} ms, {until}.")
        }
        Fault::CutOff(node) => format!("{node} cannot talk to the other nodes {until}. Clients still reach it."),
        Fault::AddNode => "Another node starts on the next port, joins, and gets its share of the chunks.".to_owned(),
        Fault::DamageChunk { .. } => {
            "One bit of a random chunk is flipped on the disk, and the node then verifies that chunk. \
             Without another copy, that part of the video is permanently lost."
                .to_owned()
        }
    }
}

impl<'a> Playground<'a> {
    /// Returns `None` unless the answering node takes faults.
    pub(super) async fn find(connection: &'a Connection) -> Option<Self> {
        let request = v1::DescribeFaultsRequest {};
        let supervisor = connection
            .cluster()
            .query(TIMEOUT, request, rpc!(fault.describe_faults))
            .await
            .ok()?
            .value
            .supervisor;

        let is_local = supervisor.parse::<SocketAddr>().is_ok_and(|addr| addr.ip().is_loopback());
        is_local.then_some(Self { connection, supervisor, impaired: Mutex::default() })
    }

    /// Injects a fault, and says what has happened.
    pub(super) async fn inject(&self, fault: Fault) -> Result<String, Failure> {
        match fault {
            Fault::Kill(node) => {
                let addr = self.advertised_addr(node)?;
                let request = v1::StrikeRequest {
                    addr,
                    blow: v1::Blow::Kill.into(),
                    for_ms: millis(FAULT_DURATION),
                };
                call(TIMEOUT, self.connect().await?.supervisor().strike(request)).await?;
                Ok(format!("✓ killed {node}"))
            }
            Fault::Revive(node) => {
                let request = v1::ReviveRequest { addr: self.advertised_addr(node)? };
                call(TIMEOUT, self.connect().await?.supervisor().revive(request)).await?;
                // A node that is only starting does not answer, and has no faults.
                drop(self.impair(node, None).await);
                Ok(format!("✓ revived {node}"))
            }
            Fault::SlowDown(node) => {
                self.impair(node, Some(Impairment::Slow)).await?;
                Ok(format!("✓ {node} is slowed down"))
            }
            Fault::CutOff(node) => {
                self.impair(node, Some(Impairment::CutOff)).await?;
                Ok(format!("✓ {node} is cut off"))
            }
            Fault::AddNode => {
                let process = call(
                    TIMEOUT,
                    self.connect().await?.supervisor().add_node(v1::AddNodeRequest {}),
                )
                .await?;
                Ok(format!("✓ a node at {} is joining", process.addr))
            }
            Fault::DamageChunk { node, asset } => self.damage_chunk(node, asset).await,
        }
    }

    async fn connect(&self) -> Result<Client, Failure> {
        self.connect_to(&self.supervisor).await
    }

    async fn connect_to(&self, addr: &str) -> Result<Client, Failure> {
        Client::connect(self.connection.cluster().connector(), &[addr.to_owned()], TIMEOUT).await
    }

    /// Returns the address by which `vsd dev` knows a node.
    fn advertised_addr(&self, node: NodeId) -> Result<String, Failure> {
        Ok(find_node(&self.connection.nodes(), node)?.addr.clone())
    }

    /// Sets or ends the impairment of a node, and tells all nodes their faults. Only a failure of that node counts, since
    /// others may be down.
    async fn impair(&self, node: NodeId, impairment: Option<Impairment>) -> Result<(), Failure> {
        let impaired: BTreeMap<_, _> = {
            let mut impaired = lock(&self.impaired);
            impaired.retain(|other, (_, since)| *other != node && since.elapsed() < FAULT_DURATION);
            impaired.extend(impairment.map(|impairment| (node, (impairment, Instant::now()))));
            impaired.iter().map(|(node, (impairment, _))| (*node, *impairment)).collect()
        };

        let members = self.connection.addrs();
        let calls = members
            .iter()
            .map(|(member, addr)| self.set_faults(addr, faults_of(*member, &members, &impaired)));
        for ((member, _), result) in members.iter().zip(join_all(calls).await) {
            if *member == node {
                result?;
            }
        }
        Ok(())
    }

    async fn set_faults(&self, addr: &str, faults: v1::Faults) -> Result<(), Failure> {
        let request = v1::SetFaultsRequest { faults: Some(faults), for_ms: millis(FAULT_DURATION) };
        call(TIMEOUT, self.connect_to(addr).await?.fault().set_faults(request)).await.map(drop)
    }

    /// Damages one chunk on the first node that has any, and has that node notice it.
    async fn damage_chunk(
        &self,
        node: Option<NodeId>,
        asset: Option<u64>,
    ) -> Result<String, Failure> {
        let mut candidates = self.connection.addrs();
        candidates.retain(|(candidate, _)| node.is_none_or(|node| node == *candidate));
        candidates.shuffle(&mut rand::rng());

        for (node, addr) in candidates {
            let Ok(client) = self.connect_to(&addr).await else { continue };
            let request = v1::CorruptChunksRequest { chunks: 1, seed: rand::random(), asset };
            let Some(damaged) =
                call(TIMEOUT, client.fault().corrupt_chunks(request)).await?.items.pop()
            else {
                continue;
            };

            let chunks = vec![v1::ChunkName { asset: damaged.asset, hash: damaged.hash }];
            let mut results =
                call(TIMEOUT, client.admin().verify_chunks(v1::VerifyChunksRequest { chunks }))
                    .await?;
            // The node reads the chunk only while its result is awaited.
            drop(tokio::time::timeout(TIMEOUT, results.message()).await);
            return Ok(format!("✓ damaged a chunk on {node}"));
        }
        Err(Failure::new(ErrorCode::NotFound, "no reachable node has a chunk to damage"))
    }
}

/// Returns the faults of one node's disk and of its links to the other members.
fn faults_of(
    node: NodeId,
    members: &[(NodeId, String)],
    impaired: &BTreeMap<NodeId, Impairment>,
) -> v1::Faults {
    let mut faults = v1::Faults::default();
    if impaired.get(&node) == Some(&Impairment::Slow) {
        faults.disk = Some(v1::BadDisk { delay_ms: DISK_DELAY_MS, ..Default::default() });
    }

    for (peer, addr) in members.iter().filter(|(peer, _)| *peer != node) {
        let link = v1::BadLine { addr: addr.clone(), ..Default::default() };
        match impaired.get(&node).max(impaired.get(peer)) {
            Some(Impairment::CutOff) => {
                faults.lines.push(v1::BadLine { cut_in: true, cut_out: true, ..link })
            }
            Some(Impairment::Slow) => {
                faults.lines.push(v1::BadLine { delay_ms: LINK_DELAY_MS, ..link })
            }
            None => {}
        }
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slowing_one_node_down_leaves_another_cut_off() {
        let members = [1, 2, 3].map(|id| (NodeId(id), format!("127.0.0.1:740{id}")));
        let impaired =
            BTreeMap::from([(NodeId(1), Impairment::Slow), (NodeId(3), Impairment::CutOff)]);

        let lines = faults_of(NodeId(1), &members, &impaired).lines;
        let effects: Vec<_> = lines.iter().map(|line| (line.delay_ms, line.cut_out)).collect();
        assert_eq!(effects, [(LINK_DELAY_MS, false), (0, true)]);
    }
}
