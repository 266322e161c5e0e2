//! Compares where the chunks of a video should be with what the nodes say that they have.

use std::collections::{BTreeSet, HashMap};

use vs_core::survival::survivable_losses;
use vs_core::{
    id::{DirId, NodeId},
    text::sanitize,
};
use vs_screen::chunk_map::{Extent, Mark};
use vs_wire::{ChunkCheckResult, v1};

use super::{
    chunks::{Member, TimedGroup, VideoChunks},
    survival::{FailureUnit, Survival, TierShare},
};

/// What one storage node has answered about [`VideoChunks::hashes`].
#[derive(Clone, Debug)]
pub struct NodeAnswer {
    pub node: v1::NodeInfo,
    /// `None` if the node did not answer.
    pub chunks: Option<v1::CheckChunksResponse>,
}

/// What a row of the map stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    Node(NodeId),
    /// A chunk directory of the only node. One that could not be opened has no id.
    Disk {
        node: NodeId,
        dir: Option<DirId>,
        path: String,
    },
    Tier(String),
}

impl Place {
    #[must_use]
    pub fn name(&self) -> String {
        match self {
            Self::Node(node) => node.to_string(),
            Self::Disk { dir: Some(dir), .. } => dir.to_string(),
            Self::Disk { path, .. } => path.clone(),
            Self::Tier(name) => format!("tier:{name}"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MapRow {
    pub place: Place,
    pub is_down: bool,
    /// One for each chunk that is here, or should be.
    pub extents: Vec<Extent>,
}

/// Where the chunks of a video are, and what it survives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChunkMap {
    /// 0 for a file that cannot be played.
    pub duration_ms: u64,
    /// Where the extents end: the duration, or else 1,000.
    pub length: u64,
    pub rows: Vec<MapRow>,
    /// The times that can be neither read nor rebuilt.
    pub unreadable: Vec<Extent>,
    pub survival: Survival,
}

/// A node or a disk, with its response.
struct Holder {
    row: MapRow,
    failure_domain: u64,
    /// A [`ChunkCheckResult`] for each hash. Empty if there is no response.
    states: Vec<u8>,
    /// For a node: its chunk directories that have failed or are absent, in words.
    lost_dirs: Vec<String>,
}

impl Holder {
    fn new(place: Place, failure_domain: u64, states: Option<&[u8]>) -> Self {
        let row = MapRow { place, is_down: states.is_none(), extents: Vec::new() };
        Self {
            row,
            failure_domain,
            states: states.unwrap_or_default().to_vec(),
            lost_dirs: Vec::new(),
        }
    }

    fn state_of(&self, member: &Member) -> Option<ChunkCheckResult> {
        self.states.get(member.index).copied().map(Into::into)
    }

    fn is_among(&self, nodes: &[NodeId]) -> bool {
        matches!(&self.row.place, Place::Node(node) if nodes.contains(node))
    }

    /// Names what of this holder cannot be checked: all of it, or some of its disks.
    fn unreachable_parts(&self) -> Vec<String> {
        let has_unreadable = self.states.contains(&ChunkCheckResult::Unreadable.into());
        if self.row.is_down || (has_unreadable && self.lost_dirs.is_empty()) {
            vec![self.row.place.name()]
        } else {
            self.lost_dirs.clone()
        }
    }

    /// Whether the member may be here. Any disk of a single node may have it.
    fn should_have(&self, member: &Member) -> bool {
        matches!(self.row.place, Place::Disk { .. })
            || self.is_among(&member.assigned)
            || self.is_among(&member.target)
    }

    fn add_extents(&mut self, group: &TimedGroup, is_readable: bool) {
        let data = &group.members[..group.data_count];
        let mut marked = Vec::new();
        for member in &group.members {
            // The parity of a stripe with one data chunk is a copy of that chunk, which a holder has only once.
            let is_data = data.iter().any(|data| data.index == member.index);
            if let Some(mark) = self.mark_of(member, is_data, is_readable)
                && !marked.contains(&(member.index, mark))
            {
                marked.push((member.index, mark));
                self.row.extents.push(Extent {
                    time_ms: group.time_ms.clone(),
                    mark,
                    bytes: member.bytes,
                });
            }
        }
    }

    fn mark_of(&self, member: &Member, is_data: bool, is_readable: bool) -> Option<Mark> {
        match self.state_of(member) {
            Some(ChunkCheckResult::Stored) if is_data => Some(Mark::Data),
            Some(ChunkCheckResult::Stored) => Some(Mark::Parity),
            Some(ChunkCheckResult::Damaged) => Some(Mark::Damaged),
            Some(ChunkCheckResult::Unreadable) => Some(Mark::Down),
            Some(ChunkCheckResult::Missing) if is_readable && self.is_among(&member.target) => {
                Some(Mark::Pending)
            }
            None if self.is_among(&member.assigned) => Some(Mark::Down),
            Some(ChunkCheckResult::Missing) | None => None,
        }
    }
}

/// Lists the nodes, or the disks of a single node that reports on them.
fn holders_of(answers: &[NodeAnswer]) -> (FailureUnit, Vec<Holder>) {
    if let [NodeAnswer { node, chunks: Some(chunks) }] = answers
        && let Some(disks) = node.report.as_ref().and_then(|report| report.disks.as_ref())
        && !chunks.dirs.is_empty()
    {
        let holders = disks.dirs.iter().map(|dir| disk_holder(NodeId(node.id), dir, chunks));
        return (FailureUnit::Disk, holders.collect());
    }

    let mut holders = Vec::new();
    for NodeAnswer { node, chunks } in answers {
        let states = chunks.as_ref().map(|chunks| chunks.states.as_slice());
        let mut holder = Holder::new(Place::Node(NodeId(node.id)), node.id, states);

        let disks = node.report.iter().flat_map(|report| &report.disks);
        for dir in disks.flat_map(|disks| &disks.dirs) {
            if matches!(dir.state(), v1::DiskState::Absent | v1::DiskState::Failed) {
                holder.lost_dirs.push(format!("{} of {}", sanitize(&dir.path), NodeId(node.id)));
            }
        }
        holders.push(holder);
    }
    (FailureUnit::Node, holders)
}

fn disk_holder(node: NodeId, dir: &v1::DirReport, chunks: &v1::CheckChunksResponse) -> Holder {
    let id = if dir.state() == v1::DiskState::Absent { None } else { Some(DirId(dir.id)) };
    let answer = chunks.dirs.iter().find(|answer| Some(DirId(answer.dir)) == id);

    let place = Place::Disk { node, dir: id, path: sanitize(&dir.path) };
    let mut holder =
        Holder::new(place, dir.failure_domain, answer.map(|answer| answer.states.as_slice()));
    holder.row.is_down |= dir.state() == v1::DiskState::Failed;
    holder
}

/// Forgets the copies that a move or a conversion has left behind, because garbage collection is about to delete them. Such a
/// copy still counts while its chunk is not intact on all nodes that should have it.
fn ignore_leftovers(holders: &mut [Holder], chunks: &VideoChunks) {
    // Equal chunks have one index, but may belong on different nodes.
    let mut homes: HashMap<usize, Vec<NodeId>> = HashMap::new();
    for member in chunks.groups.iter().flat_map(|group| &group.members) {
        homes.entry(member.index).or_default().extend(member.assigned.iter().chain(&member.target));
    }

    let stored = u8::from(ChunkCheckResult::Stored);
    for (index, homes) in homes {
        let is_at_home = |home: &NodeId| {
            holders.iter().any(|holder| {
                holder.is_among(&[*home]) && holder.states.get(index) == Some(&stored)
            })
        };
        if homes.is_empty() || !homes.iter().all(is_at_home) {
            continue;
        }

        let others = holders.iter_mut().filter(|holder| !holder.is_among(&homes));
        for state in others.filter_map(|holder| holder.states.get_mut(index)) {
            *state = ChunkCheckResult::Missing.into();
        }
    }
}

impl ChunkMap {
    /// The bytes of data and parity that the nodes have confirmed.
    #[must_use]
    pub fn stored_bytes(&self) -> u64 {
        let extents = self.rows.iter().flat_map(|row| &row.extents);
        extents
            .filter(|extent| matches!(extent.mark, Mark::Data | Mark::Parity))
            .map(|extent| extent.bytes)
            .sum()
    }

    /// `answers` has one entry for each storage node.
    #[must_use]
    pub fn new(video: &v1::Video, chunks: &VideoChunks, answers: &[NodeAnswer]) -> Self {
        let (unit, mut holders) = holders_of(answers);
        if unit == FailureUnit::Node {
            ignore_leftovers(&mut holders, chunks);
        }

        let unreachable: Vec<_> = holders.iter().map(Holder::unreachable_parts).collect();
        let mut map = Self {
            duration_ms: chunks.duration_ms,
            length: chunks.length(),
            rows: Vec::new(),
            unreadable: Vec::new(),
            survival: Survival {
                unit,
                losses: None,
                data_bytes: 0,
                rebuilt_bytes: 0,
                unreadable_bytes: 0,
                unreachable: unreachable.concat(),
                needed: BTreeSet::new(),
                tier: None,
            },
        };

        for group in &chunks.groups {
            let is_readable = map.count_group(group, &intact_domains(group, &holders));
            for (holder, parts) in holders.iter_mut().zip(&unreachable) {
                holder.add_extents(group, is_readable);
                if !is_readable && group.members.iter().any(|member| holder.should_have(member)) {
                    map.survival.needed.extend(parts.iter().cloned());
                }
            }
        }
        if !map.unreadable.is_empty() {
            map.survival.losses = None;
        }

        map.rows = holders.into_iter().map(|holder| holder.row).collect();
        if !chunks.tiered.is_empty() {
            map.add_tier(video, chunks);
        }
        map
    }

    /// Adds a group to what the video survives, and returns whether it can be read.
    fn count_group(&mut self, group: &TimedGroup, domains: &[BTreeSet<u64>]) -> bool {
        let survival = &mut self.survival;
        let mut absent_bytes = 0;
        for (member, intact) in group.members.iter().zip(domains).take(group.data_count) {
            survival.data_bytes += member.bytes;
            if intact.is_empty() {
                absent_bytes += member.bytes;
            }
        }

        let Some(losses) = survivable_losses(domains, group.data_count) else {
            survival.unreadable_bytes += absent_bytes;
            self.unreadable.push(Extent {
                time_ms: group.time_ms.clone(),
                mark: Mark::Unreadable,
                bytes: absent_bytes,
            });
            return false;
        };
        survival.rebuilt_bytes += absent_bytes;
        survival.losses = Some(survival.losses.map_or(losses, |fewest| fewest.min(losses)));
        true
    }

    fn add_tier(&mut self, video: &v1::Video, chunks: &VideoChunks) {
        let name = sanitize(video.scheme.as_ref().map_or("", |scheme| &scheme.tier));
        let tiered = chunks.tiered.iter().cloned();
        let extents: Vec<_> =
            tiered.map(|(time_ms, bytes)| Extent { time_ms, mark: Mark::InTier, bytes }).collect();

        let bytes = extents.iter().map(|extent| extent.bytes).sum();
        self.survival.tier =
            Some(TierShare { name: name.clone(), bytes, is_damaged: video.damaged });
        self.rows.push(MapRow { place: Place::Tier(name), is_down: false, extents });
    }
}

/// Returns, for each member of a group, the failure domains that have an intact copy.
fn intact_domains(group: &TimedGroup, holders: &[Holder]) -> Vec<BTreeSet<u64>> {
    let mut domains = Vec::new();
    for member in &group.members {
        let intact = holders
            .iter()
            .filter(|holder| holder.state_of(member) == Some(ChunkCheckResult::Stored));
        domains.push(intact.map(|holder| holder.failure_domain).collect());
    }
    domains
}
