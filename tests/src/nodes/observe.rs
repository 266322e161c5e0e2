//! Asks a node how it sees the cluster. Tests do that many times a second while they wait, so the
//! calls are made in the test's own process: starting `vsctl` for each would take more processor
//! time than the nodes do.

use std::time::Duration;

use serde_json::{Value, json};
use vs_client::connect::{Client, Connector};
use vs_json::cluster::{ClusterRow, NodeRow};
use vs_wire::v1;

use crate::{tools::Tools, wait::TIMEOUT};

/// How long a node has to answer a request for its status. Frozen nodes do not answer.
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// What `vsctl cluster status --stale` prints; `None` without a response.
pub(super) fn cluster_status(tools: &Tools) -> Option<Value> {
    if tools.is_logged_in() {
        return ask_vsctl(
            tools,
            &["cluster", "status", "--timeout", &format!("{}s", STATUS_TIMEOUT.as_secs())],
        );
    }

    let request =
        v1::StatusRequest { consistency: v1::Consistency::Stale.into(), only_versions: false };
    let status = ask(tools, STATUS_TIMEOUT, async |client| client.admin().status(request).await)?;
    Some(json!(ClusterRow::new(&status.cluster.unwrap_or_default())))
}

/// The rows of `vsctl node ls --stale`, without their latency; `None` without a response.
pub(super) fn nodes(tools: &Tools) -> Option<Vec<Value>> {
    if tools.is_logged_in() {
        return ask_vsctl(tools, &["node", "ls"])?["items"].as_array().cloned();
    }

    let request = v1::ListNodesRequest { consistency: v1::Consistency::Stale.into() };
    let list = ask(tools, TIMEOUT, async |client| client.admin().list_nodes(request).await)?;
    let shown = list.items.iter().filter(|node| !node.hidden);
    Some(shown.map(|node| json!(NodeRow::new(node, None))).collect())
}

/// Makes one call to the node of `tools`; `None` if it fails, or takes longer than `limit`.
pub fn ask<T>(
    tools: &Tools,
    limit: Duration,
    call: impl AsyncFnOnce(Client) -> Result<tonic::Response<T>, tonic::Status>,
) -> Option<T> {
    let answer = async {
        let client = Client::connect(&Connector::default(), &[tools.endpoint().to_owned()], limit)
            .await
            .ok()?;
        call(client).await.ok().map(tonic::Response::into_inner)
    };

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("the runtime starts");
    runtime.block_on(async { tokio::time::timeout(limit, answer).await.ok().flatten() })
}

/// A client keeps one log-in for its whole process, and a test may have several, so these calls
/// stay with `vsctl`.
fn ask_vsctl(tools: &Tools, command: &[&str]) -> Option<Value> {
    let output = tools.vsctl(&[command, &["--stale", "-o", "json"]].concat());
    (output.code == 0).then(|| output.json())
}
