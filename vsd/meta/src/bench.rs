//! A client that forwards commands to the leader, for the benchmark `cluster`.

use tokio::runtime::Handle;
use vs_client::connect::Connector;
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    id::{ClusterId, NodeId},
};
use vs_wire::v1::ProposeRequest;
use vsd_core_state::meta::{Command, table::Response};

use crate::raft::{
    peers::{PeerIdentity, Peers},
    propose::{ForwardedCommand, PROPOSE_TIMEOUT, ProposeReply},
};

/// Calls the members of a cluster as another member does.
#[derive(Debug)]
pub struct LogClient(Peers);

impl LogClient {
    /// For a cluster that was never recovered. The connections live on `threads`.
    pub fn new<'a>(
        cluster: ClusterId,
        members: impl IntoIterator<Item = (NodeId, &'a str)>,
        threads: Handle,
    ) -> Self {
        let peers = Peers::new(
            PeerIdentity { cluster, incarnation: 0, node: NodeId(0) },
            Connector::default(),
            None,
            None,
            threads,
        );
        members.into_iter().for_each(|(node, addr)| peers.set_addr(node, addr));
        Self(peers)
    }

    /// Proposes a command to the leader; returns once it is durable on a quorum and applied.
    ///
    /// # Errors
    /// When there is no response, or the command is refused.
    pub async fn propose(&self, leader: NodeId, command: Command) -> Result<Response, Failure> {
        let request =
            ProposeRequest { kept: codec::encode(&ForwardedCommand { client: None, command }) };
        let asked = self.0.call(leader, PROPOSE_TIMEOUT, request, |mut to, request| async move {
            to.propose(request).await
        });
        let answer =
            asked.await.map_err(|error| Failure::new(ErrorCode::Unreachable, error.to_string()))?;
        let answer: ProposeReply = codec::decode(&answer.kept)
            .map_err(|why| Failure::new(ErrorCode::Internal, why.to_string()))?;
        Ok(answer.into_result()?.into_result()?)
    }
}
