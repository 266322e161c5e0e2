//! Waits for a node to tell the cluster about its disks.

use vs_wire::v1;

use crate::{
    nodes::{Node, ask},
    wait::{TIMEOUT, wait_for},
};

/// The first report of a node's disks counts as a change of them, which voids any head start from before it.
pub fn await_disk_report(node: &Node) {
    wait_for("the node to report its disks", || {
        let state = ask(node.tools(), TIMEOUT, async |client| {
            let mut states = client.cluster().watch(v1::ClusterWatchRequest {}).await?.into_inner();
            states.message().await.map(tonic::Response::new)
        })??;
        (state.nodes.first()?.dirs_changed != 0).then_some(())
    });
}
