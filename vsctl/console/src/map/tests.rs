//! Censuses of a video of twelve chunks.

use vs_core::{
    hash::Hash,
    id::{AssetId, Epoch, NodeId, TierId, Version},
    layout::{DesiredState, LayoutNode, Scheme},
    manifest::{ChunkRef, ObjectId, Part, Segment, StripeParity, TieredPart, TrackKind},
    placement::compute_layout,
};
use vs_screen::{chunk_map::Mark, theme::Theme};
use vs_wire::{ChunkCheckResult, v1};

use super::{
    census::{ChunkMap, NodeAnswer},
    chunks::{Placement, VideoChunks},
    survival::Verdict,
};

const CHUNKS: u64 = 12;
const SEGMENT_US: u64 = 10_000_000;

fn chunk(name: &str) -> ChunkRef {
    ChunkRef { hash: Hash::of(name.as_bytes()), bytes: 1_000 }
}

fn part(scheme: Scheme) -> Part {
    let segment = |no| Segment {
        start_us: no * SEGMENT_US,
        duration_us: SEGMENT_US,
        chunks: vec![chunk(&format!("d{no}"))],
    };
    let parity = |stripe| StripeParity {
        stripe,
        chunks: vec![chunk(&format!("p{stripe}")), chunk(&format!("q{stripe}"))],
    };
    let stripes = if scheme.is_erasure_coded() { CHUNKS / 3 } else { 0 };
    Part {
        track: "v0".to_owned(),
        index: 0,
        first_segment: 0,
        segments: (0..CHUNKS).map(segment).collect(),
        parity: (0..stripes).map(parity).collect(),
        misplaced: Vec::new(),
        recipes: None,
        tiered: None,
    }
}

/// A video, and the responses of nodes that have all its chunks where they belong.
pub(crate) struct Census {
    video: v1::Video,
    chunks: VideoChunks,
    answers: Vec<NodeAnswer>,
}

impl Census {
    pub(crate) fn new(scheme: Scheme, nodes: u64) -> Self {
        Self::of_part(part(scheme), scheme, nodes)
    }

    fn of_part(part: Part, scheme: Scheme, nodes: u64) -> Self {
        let member = |id| LayoutNode {
            id: NodeId(id),
            zone: String::new(),
            weight_milli: 1_000,
            desired_state: DesiredState::In,
        };
        let layouts = [compute_layout(Epoch(1), None, (1..=nodes).map(member).collect())];
        let mut chunks = VideoChunks::new(CHUNKS * SEGMENT_US / 1_000);
        chunks.add_track(
            TrackKind::Video,
            &[part],
            Placement { asset: AssetId(1), scheme, layouts: &layouts },
        );

        let mut answers = Vec::new();
        for id in 1..=nodes {
            let mut states = vec![u8::from(ChunkCheckResult::Missing); chunks.hashes().len()];
            let members = chunks.groups.iter().flat_map(|group| &group.members);
            for member in members.filter(|member| member.assigned.contains(&NodeId(id))) {
                states[member.index] = ChunkCheckResult::Stored.into();
            }
            let chunks = Some(v1::CheckChunksResponse { states, node: id, ..Default::default() });
            answers.push(NodeAnswer { node: v1::NodeInfo { id, ..Default::default() }, chunks });
        }
        let scheme = Some(v1::Scheme { kind: None, tier: "cold".to_owned() });
        Self { video: v1::Video { scheme, ..Default::default() }, chunks, answers }
    }

    pub(crate) fn without(mut self, nodes: &[u64]) -> Self {
        for answer in self.answers.iter_mut().filter(|answer| nodes.contains(&answer.node.id)) {
            answer.chunks = None;
        }
        self
    }

    fn with_first_chunk(mut self, nodes: &[u64], state: ChunkCheckResult) -> Self {
        for answer in self.answers.iter_mut().filter(|answer| nodes.contains(&answer.node.id)) {
            answer.chunks.as_mut().unwrap().states[0] = state.into();
        }
        self
    }

    /// One node whose directories all have the whole video, on disks with these numbers.
    fn mirrored(disks: &[u64]) -> Self {
        let mut census = Self::new(Scheme::REPLICATED, 1);
        let NodeAnswer { node, chunks } = &mut census.answers[0];
        let chunks = chunks.as_mut().unwrap();

        let mut dirs = Vec::new();
        for (id, disk) in (1..).zip(disks) {
            let state = v1::DiskState::Ok.into();
            dirs.push(v1::DirReport {
                id,
                path: format!("/mnt/{id}"),
                failure_domain: *disk,
                state,
                ..Default::default()
            });
            chunks.dirs.push(v1::DirChunkStates {
                dir: id,
                states: chunks.states.clone(),
                ..Default::default()
            });
        }
        node.report = Some(v1::NodeReport {
            disks: Some(v1::DisksReport { dirs, ..Default::default() }),
            ..Default::default()
        });
        census
    }

    pub(crate) fn map(&self) -> ChunkMap {
        ChunkMap::new(&self.video, &self.chunks, &self.answers)
    }

    fn sentence(&self) -> String {
        self.map().survival.sentence()
    }

    fn text(&self) -> String {
        let lines = self.map().lines(60, Theme::new(false));
        lines.iter().map(|line| line.to_string().trim_end().to_owned() + "\n").collect()
    }
}

#[test]
fn three_replicas_survive_two_failures() {
    let sentence = Census::new(Scheme::REPLICATED, 5).sentence();
    assert_eq!(sentence, "All of it can be read, and it survives the failure of 2 nodes.");
}

#[test]
fn leftover_copies_count_only_while_they_are_needed() {
    let mut census = Census::new(Scheme::REPLICATED, 5);
    let without_leftovers = census.map();
    for answer in &mut census.answers {
        answer.chunks.as_mut().unwrap().states.fill(ChunkCheckResult::Stored.into());
    }

    assert_eq!(census.map(), without_leftovers);
    assert_eq!(census.without(&[1, 2, 3]).map().survival.verdict(), Verdict::Readable);
}

#[test]
fn stripes_without_two_nodes_are_read_from_parity() {
    insta::assert_snapshot!(Census::new(Scheme::ERASURE_CODED, 5).without(&[1, 4]).text());
}

#[test]
fn what_needs_a_node_that_is_down_is_not_called_lost() {
    let sentence = Census::new(Scheme::REPLICATED, 3).without(&[1, 2, 3]).sentence();
    assert_eq!(sentence, "100 % of it cannot be read while n1, n2 and n3 are down.");
}

#[test]
fn a_chunk_that_is_damaged_everywhere_is_lost() {
    insta::assert_snapshot!(
        Census::new(Scheme::REPLICATED, 3)
            .with_first_chunk(&[1, 2, 3], ChunkCheckResult::Damaged)
            .text()
    );
}

#[test]
fn a_missing_replica_is_pending_and_does_not_count() {
    let map =
        Census::new(Scheme::REPLICATED, 3).with_first_chunk(&[2], ChunkCheckResult::Missing).map();
    assert_eq!(map.rows[1].extents[0].mark, Mark::Pending);
    assert_eq!(map.survival.losses, Some(1));
}

#[test]
fn a_lost_chunk_is_not_promised_a_repair() {
    let map = Census::new(Scheme::REPLICATED, 3)
        .with_first_chunk(&[1, 2, 3], ChunkCheckResult::Missing)
        .map();
    assert!(map.rows.iter().flat_map(|row| &row.extents).all(|extent| extent.mark == Mark::Data));
    assert_eq!(map.survival.unreadable_bytes, 1_000);
}

#[test]
fn a_stray_replica_is_shown_while_its_node_lacks_the_chunk() {
    let census = Census::new(Scheme::Replicate(1), 3);
    let home = census.chunks.groups[0].members[0].assigned[0].0;
    let map = census
        .with_first_chunk(&[1, 2, 3], ChunkCheckResult::Stored)
        .with_first_chunk(&[home], ChunkCheckResult::Missing)
        .map();

    assert!(map.rows.iter().all(|row| row.extents[0].time_ms.start == 0));
    assert_eq!(map.survival.verdict(), Verdict::Readable);
}

#[test]
fn the_rows_of_one_machine_are_its_disks() {
    insta::assert_snapshot!(Census::mirrored(&[0, 1]).text());
}

#[test]
fn two_directories_on_one_disk_are_no_redundancy() {
    assert_eq!(Census::mirrored(&[0, 0]).map().survival.losses, Some(0));
}

#[test]
fn a_node_that_should_not_have_a_lost_chunk_is_not_awaited() {
    let census = Census::new(Scheme::REPLICATED, 4);
    let holders = &census.chunks.groups[0].members[0].assigned;
    let (with_chunk, other): (Vec<_>, Vec<_>) =
        (1..=4).partition(|id| holders.contains(&NodeId(*id)));

    let sentence =
        census.with_first_chunk(&with_chunk, ChunkCheckResult::Damaged).without(&other).sentence();
    assert!(sentence.starts_with("9 % of it is lost, unless"), "{sentence}");
}

#[test]
fn what_may_be_on_an_unmounted_disk_of_a_node_is_not_called_lost() {
    let mut census =
        Census::new(Scheme::REPLICATED, 2).with_first_chunk(&[1, 2], ChunkCheckResult::Missing);
    let absent = v1::DirReport {
        path: "/mnt/b".to_owned(),
        state: v1::DiskState::Absent.into(),
        ..Default::default()
    };
    let disks = Some(v1::DisksReport { dirs: vec![absent], ..Default::default() });
    census.answers[1].node.report = Some(v1::NodeReport { disks, ..Default::default() });

    assert_eq!(census.sentence(), "9 % of it cannot be read while /mnt/b of n2 is down.");
}

fn in_tier() -> Census {
    let first = ObjectId { claim: 1, version: Version(1), no: 0 };
    let tiered = Some(TieredPart { tier: TierId(1), first, chunk_counts: vec![12] });
    Census::of_part(Part { tiered, ..part(Scheme::REPLICATED) }, Scheme::REPLICATED, 3)
}

#[test]
fn a_tier_is_not_said_to_be_checked() {
    assert_eq!(
        in_tier().sentence(),
        "It is in the tier cold, which was not checked; its durability depends on that tier."
    );
}

#[test]
fn known_damage_in_a_tier_is_a_loss() {
    let mut census = in_tier();
    census.video.damaged = true;
    assert_eq!(census.map().survival.verdict(), Verdict::Lost);
}
