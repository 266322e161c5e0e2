//! Finds nodes, and connects to one of them.

use std::time::Duration;

use clap::Args;
use clap_complete::ArgValueCompleter;
use futures::future::join_all;
use vs_client::connect::{Client, chunk::ChunkClient};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    state::NodeState,
    unit::millis,
};
use vs_json::cluster::NodeRow;
use vs_wire::v1;
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::app::App;

use crate::completion;

/// How long a node may take to answer a ping.
pub(crate) const PING_TIMEOUT: Duration = Duration::from_secs(2);

/// Nodes with their latencies, which are measured now.
pub(crate) async fn rows_with_latency(nodes: &[v1::NodeInfo], app: &App) -> Vec<NodeRow> {
    let chunks = ChunkClient::new(app.connector());
    let limit = PING_TIMEOUT.min(app.call_timeout() / 2);
    let ping = async |node: &v1::NodeInfo| match node.status() {
        // The address of a removed node may belong to something else by now.
        NodeState::Out => None,
        _ => chunks.ping(&node.addr, limit).await.ok().map(millis),
    };

    let latencies = join_all(nodes.iter().map(ping)).await;
    nodes.iter().zip(latencies).map(|(node, latency_ms)| NodeRow::new(node, latency_ms)).collect()
}

/// The node to ask, for commands that ask one only.
#[derive(Args, Clone, Debug)]
pub(crate) struct NodeArgs {
    /// Query this node [default: the connected node]
    #[arg(long, value_name = "N", add = ArgValueCompleter::new(completion::nodes))]
    pub(crate) node: Option<NodeId>,
}

/// A client that talks to one particular node.
#[derive(Clone, Debug)]
pub(crate) struct NodeConnection {
    pub(crate) node: NodeId,
    pub(crate) client: Client,
}

impl NodeConnection {
    /// Connects to the node that was named, or to the one that answers.
    pub(crate) async fn open(args: &NodeArgs, app: &App) -> Result<Self, Failure> {
        let client = app.node_client().await?;
        let Some(node) = args.node else {
            // The response has the id of the node that gave it.
            let answer = app
                .call_node("GetChunks", client.admin().get_chunks(v1::GetChunksRequest::default()))
                .await?;
            return Ok(Self { node: NodeId(answer.node), client });
        };
        Self::open_at(find_member(&fetch_nodes(app).await?, node)?, app).await
    }

    async fn open_at(info: &v1::NodeInfo, app: &App) -> Result<Self, Failure> {
        let client = app.connect_to(std::slice::from_ref(&info.addr)).await?;
        Ok(Self { node: NodeId(info.id), client })
    }

    /// Connects to every member, or tells why it cannot be reached.
    pub(crate) async fn open_all(app: &App) -> Result<Vec<Result<Self, Failure>>, Failure> {
        let nodes = fetch_nodes(app).await?;
        let members = nodes.iter().filter(|info| !info.is_removed());
        Ok(join_all(members.map(|info| Self::open_at(info, app))).await)
    }

    /// How many chunks the node holds.
    pub(crate) async fn chunk_count(&self, app: &App) -> Result<u64, Failure> {
        let request = v1::ListNodesRequest { consistency: v1::Consistency::Stale.into() };
        let answer = app.call_node("ListNodes", self.client.admin().list_nodes(request)).await?;
        Ok(answer.items.iter().find(|info| info.id == self.node.0).map_or(0, |info| info.chunks))
    }
}

/// The node with this id, or a failure that lists all nodes.
pub(crate) fn find_node(nodes: &[v1::NodeInfo], node: NodeId) -> Result<&v1::NodeInfo, Failure> {
    nodes.iter().find(|info| info.id == node.0).ok_or_else(|| {
        let mut failure = Failure::new(ErrorCode::NotFound, format!("node {node} not found"));
        failure.why.extend(nodes.iter().map(|info| format!("{}  {}", NodeId(info.id), info.addr)));
        failure.hint("list them: `vsctl node ls`")
    })
}

/// Finds a node to send requests to. Fails for a removed node, whose address may now belong to another.
pub(crate) fn find_member(nodes: &[v1::NodeInfo], node: NodeId) -> Result<&v1::NodeInfo, Failure> {
    let info = find_node(nodes, node)?;
    if info.is_removed() {
        return Err(Failure::new(
            ErrorCode::Unreachable,
            format!("{node} was removed from the cluster"),
        )
        .hint("list the members: `vsctl node ls`"));
    }
    Ok(info)
}
