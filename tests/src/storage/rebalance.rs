//! Layouts and the moves that they cause: how far a rebalance is, and how much two layouts make
//! move, computed a second time from the layouts and the manifests.

use std::{cmp::Reverse, collections::HashSet, time::Duration};

use serde_json::Value;
use vs_client::{
    connect::{Client, Connector},
    read::video::VideoManifest,
};
use vs_core::{group::ChunkGroup, id::NodeId, layout::Layout};
use vs_wire::v1;

use crate::{
    nodes::Cluster,
    tools::Tools,
    wait::{poll_slowly, wait_for},
};

const DEADLINE: Duration = Duration::from_secs(30);
/// Labels of the metric for bytes that are written because of a layout.
const MOVES: [&str; 2] = ["\"move\"", "\"drain\""];

/// `vsctl rebalance status`; `None` while it is unavailable.
#[must_use]
pub fn rebalance_status(tools: &Tools) -> Option<Value> {
    let output = tools.vsctl(&["rebalance", "status", "-o", "json"]);
    (output.code == 0).then(|| output.json())
}

/// The jobs of a kind, the latest first; `None` while they are unavailable.
#[must_use]
pub fn jobs(tools: &Tools, kind: &str) -> Option<Vec<Value>> {
    let output = tools.vsctl(&["job", "ls", "--all", "-o", "json"]);
    let mut jobs = (output.code == 0).then(|| output.json())?["items"].as_array()?.clone();
    jobs.retain(|job| job["kind"] == kind);
    jobs.sort_by_key(|job| Reverse(job["id"].as_str().and_then(|id| id[1..].parse::<u64>().ok())));
    Some(jobs)
}

/// The output of `vsctl layout plan` with these flags; the plan must fit.
#[must_use]
#[track_caller]
pub fn plan_layout(tools: &Tools, flags: &[&str]) -> Value {
    let plan = tools.vsctl(&[&["layout", "plan", "-o", "json"], flags].concat()).ok().json();
    assert_eq!(plan["fits"], true, "{plan}");
    plan
}

/// Bytes that the running nodes have written elsewhere because of a layout.
#[must_use]
#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a count")]
pub fn moved_bytes(cluster: &Cluster) -> u64 {
    let running = cluster.all().into_iter().filter(|at| cluster.node(*at).is_started());
    let metrics = running.flat_map(|at| cluster.node(at).metrics());
    let is_move = |name: &str| {
        name.starts_with("vsd_moved_bytes_total{") && MOVES.iter().any(|label| name.contains(label))
    };
    metrics.filter(|(name, _)| is_move(name)).map(|(_, bytes)| bytes as u64).sum()
}

/// Waits until every chunk is placed by the layout of this epoch or a later one.
pub fn await_rebalanced(tools: &Tools, epoch: u64) {
    poll_slowly("every chunk to be where the layout places it", || {
        let status = rebalance_status(tools)?;
        let is_current =
            status["epoch"].as_u64() >= Some(epoch) && status["oldest_epoch"] == status["epoch"];
        (is_current && status["assets_behind"] == 0).then_some(())
    });
}

/// The current layout.
#[must_use]
pub fn layout(tools: &Tools) -> Layout {
    call(tools, async |client| {
        let consistency = v1::Consistency::Linearizable.into();
        let request = v1::GetLayoutRequest { consistency, epoch: None };
        let answer = client.admin().get_layout(request).await.ok()?.into_inner();
        Layout::try_from(answer.layout?).ok()
    })
}

/// Waits for a layout of a later epoch.
#[must_use]
pub fn await_layout_after(tools: &Tools, epoch: u64) -> Layout {
    wait_for("a new layout", || Some(layout(tools)).filter(|layout| layout.epoch.0 > epoch))
}

/// The chunk groups of a video.
#[must_use]
pub fn chunk_groups(tools: &Tools, video: &str) -> Vec<ChunkGroup> {
    call(tools, async |client| {
        let manifest = VideoManifest::load(&client, video, false, DEADLINE).await.ok()?;
        let mut groups = Vec::new();
        for track in manifest.stored_tracks() {
            for no in 0..u32::try_from(track.parts.len()).ok()? {
                groups.extend(
                    manifest.part(track, no).await.ok()?.groups(manifest.asset, manifest.scheme),
                );
            }
        }
        Some(groups)
    })
}

/// Bytes that have to be written when these groups are placed by one layout and move to the other.
#[must_use]
pub fn bytes_to_move(groups: &[ChunkGroup], from: &Layout, to: &Layout) -> u64 {
    let of_group = |group: &ChunkGroup| {
        let old: HashSet<(NodeId, _)> =
            group.replica_locations(from).map(|(node, chunk)| (node, chunk.hash)).collect();
        let new =
            group.replica_locations(to).filter(|(node, chunk)| !old.contains(&(*node, chunk.hash)));
        new.map(|(_, chunk)| u64::from(chunk.bytes)).sum::<u64>()
    };
    groups.iter().map(of_group).sum()
}

/// Repeats a call until it succeeds.
fn call<T>(tools: &Tools, mut request: impl AsyncFnMut(Client) -> Option<T>) -> T {
    let endpoints: Vec<_> = tools.endpoint().split(',').map(str::to_owned).collect();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("the runtime starts");
    wait_for("an answer", || {
        runtime.block_on(async {
            request(Client::connect(&Connector::default(), &endpoints, DEADLINE).await.ok()?).await
        })
    })
}
