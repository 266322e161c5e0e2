//! Counts the replicas of one video by asking the nodes.
//!
//! A node that is down is not asked, and one that does not answer in time counts as having none.

use std::{
    collections::{BTreeSet, HashSet},
    sync::Arc,
    time::Duration,
};

use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::ChunkHash,
    id::NodeId,
    layout::Layout,
    manifest::{MisplacedReplica, Track},
    state::{NodeState, ReplicaState},
    text::copies_on_nodes,
    text::counted,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_cluster::host::chunks::ChunkQueryClient;
use vsd_core_cluster::{
    cluster::ChunkQuery,
    repair::{
        ChunkReport, MisplacedReplicas,
        plan::{GroupHealth, GroupPlacement},
    },
};
use vsd_core_state::meta::{
    View,
    table::{AssetRecord, Role},
};
use vsd_meta::service::StateRead;

use super::service::Library;

/// How long a node may take to answer, while a person waits.
pub const NODE_TIMEOUT: Duration = Duration::from_secs(2);

/// A group with its misplaced replicas.
pub(crate) struct PlacedGroup {
    pub(crate) group: ChunkGroup,
    pub(crate) misplaced: Vec<MisplacedReplica>,
    /// Whether the group belongs to an unfinished rendition, which the video can do without.
    pub(crate) is_draft: bool,
}

impl PlacedGroup {
    pub(crate) fn placing<'a>(&'a self, layout: &'a Layout) -> GroupPlacement<'a> {
        GroupPlacement {
            group: &self.group,
            placed_layout: layout,
            target: layout,
            fallback_layout: None,
            misplaced: &self.misplaced,
        }
    }

    /// Whether these chunks are enough to read it.
    fn reads(&self, chunks: &HashSet<ChunkHash>) -> bool {
        self.group.members.iter().filter(|member| chunks.contains(&member.hash)).count()
            >= self.group.data_count
    }
}

/// What the nodes have said of the chunks of an asset.
#[derive(Debug)]
pub struct ReplicaCount {
    pub redundancy: v1::Redundancy,
    /// Nodes that are not down, and have not said whether they have a chunk that counts as missing.
    pub undecided_nodes: BTreeSet<NodeId>,
}

impl Library {
    /// Counts the healthy, degraded and missing chunks of an asset.
    pub(crate) async fn measure_redundancy(
        &self,
        state: StateRead,
        asset: AssetRecord,
    ) -> Result<v1::Redundancy, Failure> {
        Ok(self.count_replicas(Arc::new(state), asset, NODE_TIMEOUT).await?.redundancy)
    }

    /// `asset` has to be of this state: a later one may have replaced its version.
    #[boxed]
    pub async fn count_replicas(
        &self,
        state: Arc<StateRead>,
        asset: AssetRecord,
        node_timeout: Duration,
    ) -> Result<ReplicaCount, Failure> {
        let epoch = asset.placement_epoch;
        let layout = self.meta.layouts().get(&state.view(), epoch)?.ok_or_else(|| {
            Failure::new(ErrorCode::Internal, format!("the layout of {epoch} is missing"))
        })?;
        let infos = self.meta.node_infos(&state.view())?;
        let id = asset.id;
        let room = layout.width();
        let width = asset.scheme.width();
        let unwritten = asset.missing_replicas;

        // A small cluster with a copy on every storage node cannot do better, so it is not degraded.
        let is_on_all_nodes = !asset.scheme.is_erasure_coded()
            && infos
                .iter()
                .filter(|info| info.has_role(Role::Storage) && !info.is_removed())
                .count()
                <= room;

        // A tier is not asked. Its scrub stops at the first lost object, which is at least one chunk.
        let is_in_tier = asset.tier().is_some();
        let lost = u64::from(asset.lost_object.is_some());
        let mut answer = v1::Redundancy {
            healthy: asset
                .tiered_tracks()
                .map(|track| track.chunks)
                .sum::<u64>()
                .saturating_sub(lost),
            missing: lost,
            stand_ins: asset.handoffs,
            owed: unwritten,
            ..v1::Redundancy::default()
        };

        // A long video has a hundred parts to decode.
        let listed = tokio::task::spawn_blocking(move || groups(&state.view(), &asset)).await;
        let groups =
            listed.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))??;

        let nodes = ChunkQueryClient::with_timeout(self.meta.connector(), node_timeout);
        let addr_of =
            |id: NodeId| infos.iter().find(|info| info.id == id.0).filter(|info| may_answer(info));
        let held = |node, chunks: Vec<ChunkHash>| {
            let question = ChunkQuery { node, asset: id, log_index: 0, verify_data: false };
            let addr = addr_of(node);
            let nodes = &nodes;
            async move {
                match addr {
                    Some(info) => nodes.query_chunks(question, &info.addr, &chunks).await,
                    None => vec![ReplicaState::Unknown; chunks.len()],
                }
            }
        };
        let ask =
            async |desired: Vec<(NodeId, ChunkHash)>| ChunkReport::collect(desired, held).await;
        let report = ask(groups
            .iter()
            .flat_map(|placed| placed.placing(&layout).replicas_to_query())
            .collect())
        .await;

        let presence = |id| if addr_of(id).is_some() { NodeState::Up } else { NodeState::Down };
        let health = |placed: &PlacedGroup| {
            let found = placed
                .placing(&layout)
                .plan_repair(presence, |node, chunk| report.status(node, chunk))
                .health;
            // A group is degraded if the layout has fewer nodes than its scheme needs.
            if found == GroupHealth::Healthy && room < placed.group.width && !is_on_all_nodes {
                GroupHealth::Degraded
            } else {
                found
            }
        };
        let found: Vec<_> = groups.iter().map(|placed| (placed, health(placed))).collect();

        // Like a reader, look on all nodes for chunks that are not where they belong.
        let not_found = found.iter().filter(|(_, health)| *health == GroupHealth::Missing);
        let not_found: HashSet<_> = not_found
            .flat_map(|(placed, _)| &placed.group.members)
            .map(|member| member.hash)
            .collect();
        let everywhere = infos
            .iter()
            .flat_map(|info| not_found.iter().map(|chunk| (NodeId(info.id), *chunk)))
            .collect();
        let search = ask(everywhere).await;
        let elsewhere: HashSet<_> = search.stored().collect();
        let undecided = search
            .unknown()
            .filter(|(node, chunk)| addr_of(*node).is_some() && !elsewhere.contains(chunk));
        let undecided_nodes = undecided.map(|(node, _)| node).collect();

        answer.survivable_losses = survivable_losses(&groups, &layout, &report);

        for (placed, health) in found {
            let data = u64::try_from(placed.group.data_count).unwrap_or(0);
            match health {
                GroupHealth::Healthy => answer.healthy += data,
                GroupHealth::Degraded => answer.degraded += data,
                GroupHealth::Missing if placed.reads(&elsewhere) => answer.degraded += data,
                GroupHealth::Missing => answer.missing += data,
            }
        }
        answer.note = if is_in_tier {
            "in a tier, as of its last check".to_owned()
        } else if room == 1 && is_on_all_nodes && vs_wire::disk_copies(&infos) == Some(2) {
            "2 copies, on 2 disks of 1 node".to_owned()
        } else {
            note(room, width, is_on_all_nodes, unwritten, &report.unresponsive_nodes())
        };
        Ok(ReplicaCount { redundancy: answer, undecided_nodes })
    }
}

/// How many more nodes the group survives that is worst off.
fn survivable_losses(groups: &[PlacedGroup], layout: &Layout, report: &ChunkReport) -> Option<u32> {
    let losses = groups.iter().filter(|placed| !placed.is_draft).map(|placed| {
        placed.placing(layout).survivable_losses(|node, chunk| report.status(node, chunk))
    });
    losses.min()?.try_into().ok()
}

pub(crate) fn may_answer(info: &v1::NodeInfo) -> bool {
    !matches!(info.status(), NodeState::Down | NodeState::Out)
}

/// Every group of an asset.
fn groups(view: &View<'_>, asset: &AssetRecord) -> Result<Vec<PlacedGroup>, Failure> {
    let misplaced = MisplacedReplicas::load(view, asset.id)?;
    let mut all = Vec::new();
    for part in view.parts_of(asset) {
        let part = part?;
        let is_draft = asset.track(&part.track).is_some_and(Track::is_draft);
        for group in part.groups(asset.id, asset.scheme) {
            all.push(PlacedGroup { misplaced: misplaced.of_group(&group), group, is_draft });
        }
    }
    Ok(all)
}

fn note(
    room: usize,
    width: usize,
    is_on_all_nodes: bool,
    unwritten: u64,
    unresponsive: &[NodeId],
) -> String {
    let mut notes = Vec::new();
    if room < width {
        notes.push(if is_on_all_nodes {
            copies_on_nodes(room)
        } else {
            format!("{room} of {width} replicas: the layout has no more nodes")
        });
    }
    if unwritten > 0 {
        notes.push(format!("{} still to be written", counted(unwritten, "replica")));
    }
    if !unresponsive.is_empty() {
        let names: Vec<_> = unresponsive.iter().map(NodeId::to_string).collect();
        notes.push(format!("no response from {}", names.join(" ")));
    }
    notes.join("; ")
}
