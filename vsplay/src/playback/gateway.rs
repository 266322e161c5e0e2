//! Finds a gateway, which makes the pictures that are not part of a playback.

use std::time::Duration;

use vs_client::{connect::FailoverClient, rpc};
use vs_wire::v1;

/// How long a gateway may take for a picture. It has to run ffmpeg.
pub(crate) const PICTURE_TIMEOUT: Duration = Duration::from_secs(20);

/// The address of a gateway that is up.
pub(crate) async fn find_gateway(cluster: &FailoverClient) -> Option<String> {
    let request = v1::ListNodesRequest { consistency: v1::Consistency::Stale.into() };
    let listed = cluster.query(PICTURE_TIMEOUT, request, rpc!(admin.list_nodes)).await.ok()?;

    let mut nodes = listed.value.items.into_iter();
    Some(nodes.find(|node| node.status().is_up() && node.has_role("gateway"))?.addr)
}
