//! Finds a *twin*: another process that runs as this node, from a copy of its data directory.
//!
//! Twins would each cast the node's vote, and each hold a part of its chunks. The one at the address that
//! the cluster has recorded may run. So a node asks that address before it starts, and again whenever it
//! finds itself recorded at another one. If nothing answers there, the node has merely moved.

use std::{collections::BTreeSet, net::IpAddr, path::Path, time::Duration};

use futures::future::join_all;
use tokio::runtime::Handle;
use vs_client::connect::Connector;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1;
use vsd_base::boxed;

use super::{
    offline::read_addresses,
    peers::{PeerIdentity, Peers},
};

/// How long a running node may take to answer at a start, which waits this long for each machine that is off.
const START_TIMEOUT: Duration = Duration::from_secs(1);
/// The same before a node's address is changed. It is longer, since a node that only stalls would be replaced.
const MOVE_TIMEOUT: Duration = Duration::from_secs(3);

/// Asks addresses for the node that runs there.
#[derive(Clone, Debug)]
pub struct TwinProbe {
    pub me: PeerIdentity,
    pub connector: Connector,
    /// The local address of the connections, if it is a certain one.
    pub source_ip: Option<IpAddr>,
}

impl TwinProbe {
    /// Fails if this node runs already. It must not listen yet, so that any answer is that of a twin.
    #[boxed]
    pub async fn check_before_start(&self, meta_dir: &Path) -> Result<(), Failure> {
        let node = self.me.node;
        let mut others = read_addresses(meta_dir);
        let own_record = others.remove(&node);

        // The twin may have moved since the copy was made, which only the other nodes know.
        let answers =
            join_all(others.iter().map(|(other, addr)| self.poll(*other, addr, START_TIMEOUT)))
                .await;
        let their_records = answers.into_iter().flatten().map(|answer| answer.caller_addr);
        let recorded: BTreeSet<_> = their_records.chain(own_record).collect();

        for addr in recorded {
            if self.poll(node, &addr, START_TIMEOUT).await.is_some() {
                return Err(running_elsewhere(node, &addr));
            }
        }
        Ok(())
    }

    /// Fails if `node` runs at its `recorded` address, in a process that has another address than `claimed`.
    /// Two addresses may lead to the same process.
    pub(crate) async fn check_move(
        &self,
        node: NodeId,
        recorded: &str,
        claimed: &str,
    ) -> Result<(), Failure> {
        if recorded == claimed {
            return Ok(());
        }

        match self.poll(node, recorded, MOVE_TIMEOUT).await {
            Some(answer) if answer.addr != claimed => Err(running_elsewhere(node, recorded)),
            _ => Ok(()),
        }
    }

    /// Returns `None` unless that very node of this cluster answers. Calls over a node's usual connections
    /// carry its address, and would lead the others to a copy.
    async fn poll(&self, node: NodeId, addr: &str, timeout: Duration) -> Option<v1::PollResponse> {
        let peers =
            Peers::new(self.me, self.connector.clone(), self.source_ip, None, Handle::current());
        peers.set_addr(node, addr);

        // An empty log gets no vote.
        let request = v1::PollRequest::default();
        let poll =
            |mut to: v1::peer_client::PeerClient<_>, request| async move { to.poll(request).await };
        peers.call(node, timeout, request, poll).await.ok()
    }
}

/// The refusal of a node whose twin runs at `addr`.
pub(crate) fn running_elsewhere(node: NodeId, addr: &str) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("{node} is running elsewhere, at {addr}"))
        .because("one data directory is a copy of the other, and two cannot run as one node")
        .because(format!("to run {node} here, stop it there first, and never start it there again"))
        .hint(format!(
            "to join as a new node, run `vsctl --endpoint {addr} node add`, and paste its line here \
             with an empty `--data-dir DIR` and empty chunk directories"
        ))
}
