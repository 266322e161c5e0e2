//! Counts the independent copies of a range of an original, by what the nodes have just read.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    sync::Arc,
};

use futures::future::join_all;
use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::ChunkHash,
    id::NodeId,
    manifest::{ORIGINAL_TRACK, TrackKind},
    site::{Independence, Site, SiteKind},
    state::ReplicaState,
    survival::survivable_losses,
};
use vsd_cluster::host::chunks::{CheckedCopy, CheckedDir, ChunkQueryClient};
use vsd_core_cluster::repair::MisplacedReplicas;
use vsd_core_state::meta::{View, table::AssetRecord};
use vsd_meta::service::StateRead;

use crate::videos::{
    replicas::{PlacedGroup, may_answer},
    service::Library,
};

/// How a range of an original has been found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Reading {
    /// It can lose one disk fewer than this. Without a copy that outlasts a restart, that is 0.
    Intact {
        copies: usize,
    },
    Damaged,
    /// A node or a disk has not answered, and may have what is missing. The text says which.
    Unknown(String),
}

/// The chunks that some ranges of one original need, and their copies.
#[derive(Debug, Default)]
pub(super) struct Survey {
    /// Each group, with the bytes of the original that depend on it.
    groups: Vec<(Range<u64>, ChunkGroup)>,
    intact: BTreeMap<ChunkHash, BTreeSet<Arc<CheckedDir>>>,
    /// The chunks of which a copy was found damaged.
    damaged: BTreeSet<ChunkHash>,
    /// The chunks that may have more copies, each with the reason why that is not known.
    in_doubt: BTreeMap<ChunkHash, String>,
}

impl Survey {
    /// Has the nodes read every copy of the chunks that these ranges need.
    pub(super) async fn take(
        library: &Library,
        state: &StateRead,
        asset: &AssetRecord,
        ranges: &[Range<u64>],
    ) -> Result<Self, Failure> {
        let mut survey = Self::default();
        let mut wanted = BTreeMap::<NodeId, BTreeSet<ChunkHash>>::new();
        let nodes = {
            let view = state.view();
            let layout = library.meta.layouts().get(&view, asset.placement_epoch)?;
            let layout =
                layout.ok_or_else(|| Failure::new(ErrorCode::Internal, "a layout is missing"))?;

            for (bytes, placed) in groups_of_original(&view, asset)? {
                if ranges.iter().any(|range| overlap(range, &bytes)) {
                    for (node, chunk) in placed.placing(&layout).replicas_to_query() {
                        wanted.entry(node).or_default().insert(chunk);
                    }
                    survey.groups.push((bytes, placed.group));
                }
            }
            library.meta.node_infos(&view)?
        };

        let client = ChunkQueryClient::new(library.meta.connector());
        let mut questions = Vec::new();
        for (node, chunks) in wanted {
            let addr = nodes
                .iter()
                .find(|info| info.id == node.0 && may_answer(info))
                .map(|info| &info.addr);
            let client = &client;
            questions.push(async move {
                let chunks = Vec::from_iter(chunks);
                let copies = match addr {
                    Some(addr) => client.check_copies(node, addr, asset.id, &chunks).await,
                    None => Err("it is down".to_owned()),
                };
                (node, chunks, copies)
            });
        }

        for (node, chunks, copies) in join_all(questions).await {
            match copies {
                Ok(copies) => copies.into_iter().for_each(|copy| survey.add(node, copy)),
                Err(why) => {
                    let note = format!("no response from {node}: {why}");
                    survey.in_doubt.extend(chunks.into_iter().map(|chunk| (chunk, note.clone())));
                }
            }
        }
        Ok(survey)
    }

    fn add(&mut self, node: NodeId, copy: CheckedCopy) {
        match copy.state {
            ReplicaState::Stored => _ = self.intact.entry(copy.chunk).or_default().insert(copy.dir),
            ReplicaState::Unknown => {
                _ = self.in_doubt.insert(copy.chunk, format!("a disk of {node} cannot be read"))
            }
            ReplicaState::Damaged => _ = self.damaged.insert(copy.chunk),
            ReplicaState::Missing => {}
        }
    }

    /// Judges a range by its weakest group. `None` if none of its chunks is on the nodes.
    pub(super) fn reading_of(&self, range: &Range<u64>) -> Option<Reading> {
        let mut fewest = None;
        let mut doubt = None;
        for group in self.groups_in(range) {
            let intact =
                group.members.iter().filter(|member| self.intact.contains_key(&member.hash));
            if intact.count() < group.data_count {
                let why = group.members.iter().find_map(|member| self.in_doubt.get(&member.hash));
                let Some(why) = why else { return Some(Reading::Damaged) };
                doubt = Some(Reading::Unknown(why.clone()));
                continue;
            }

            let losses = survivable_losses(&self.disks_of(group), group.data_count);
            let copies = losses.map_or(0, |losses| losses + 1);
            fewest = Some(fewest.map_or(copies, |fewest: usize| fewest.min(copies)));
        }
        doubt.or(fewest.map(|copies| Reading::Intact { copies }))
    }

    /// Whether any copy of a chunk that the range needs was found damaged.
    pub(super) fn has_damage_in(&self, range: &Range<u64>) -> bool {
        let mut members = self.groups_in(range).flat_map(|group| &group.members);
        members.any(|member| self.damaged.contains(&member.hash))
    }

    /// Returns where the intact copies are.
    pub(super) fn sites(&self) -> BTreeSet<&Site> {
        self.intact.values().flatten().map(|dir| &dir.site).collect()
    }

    fn groups_in(&self, range: &Range<u64>) -> impl Iterator<Item = &ChunkGroup> {
        self.groups.iter().filter(|(bytes, _)| overlap(range, bytes)).map(|(_, group)| group)
    }

    /// Returns the disks with an intact copy of each member, each by the number of its failure domain. Memory is left out.
    fn disks_of(&self, group: &ChunkGroup) -> Vec<BTreeSet<usize>> {
        let disks = |chunk| {
            let sites = self.intact.get(chunk).into_iter().flatten().map(|dir| &dir.named_site);
            sites.filter(|site| site.kind != SiteKind::Volatile)
        };
        let domains = failure_domains(group.members.iter().flat_map(|member| disks(&member.hash)));

        let of_member = |chunk| {
            disks(chunk)
                .filter_map(|disk| domains.iter().position(|it| it.contains(disk)))
                .collect()
        };
        group.members.iter().map(|member| of_member(&member.hash)).collect()
    }
}

/// Groups the disks that may share a device, also by way of a third one.
fn failure_domains<'a>(disks: impl Iterator<Item = &'a Site>) -> Vec<BTreeSet<&'a Site>> {
    let mut domains = Vec::<BTreeSet<&Site>>::new();

    for disk in disks {
        let joined = domains.extract_if(.., |domain| {
            disk.independence_from(domain.iter().copied()) != Independence::Independent
        });
        let domain = joined.flatten().chain([disk]).collect();
        domains.push(domain);
    }
    domains
}

/// Whether the original is read from this track, or is rebuilt from it.
pub(super) fn is_needed_for_original(asset: &AssetRecord, track: &str) -> bool {
    match asset.derived_original() {
        None => track == ORIGINAL_TRACK,
        Some(_) => {
            asset.is_source(track)
                || asset
                    .track(track)
                    .is_some_and(|it| it.kind == TrackKind::Hidden && !it.is_draft())
        }
    }
}

/// Lists the groups on nodes that the original needs. Any byte of a derived one may need any of them.
fn groups_of_original(
    view: &View<'_>,
    asset: &AssetRecord,
) -> Result<Vec<(Range<u64>, PlacedGroup)>, Failure> {
    let misplaced = MisplacedReplicas::load(view, asset.id)?;
    let is_derived = asset.derived_original().is_some();

    let mut groups = Vec::new();
    let mut offset = 0;
    for part in view.parts_of(asset) {
        let part = part?;
        if !is_needed_for_original(asset, &part.track) {
            continue;
        }

        for group in part.groups(asset.id, asset.scheme) {
            let start = offset;
            offset += group.members[..group.data_count]
                .iter()
                .map(|chunk| u64::from(chunk.bytes))
                .sum::<u64>();
            let bytes = if is_derived { 0..u64::MAX } else { start..offset };
            groups.push((
                bytes,
                PlacedGroup { misplaced: misplaced.of_group(&group), group, is_draft: false },
            ));
        }
    }
    Ok(groups)
}

pub(super) fn overlap(a: &Range<u64>, b: &Range<u64>) -> bool {
    a.start < b.end && b.start < a.end
}

#[cfg(test)]
mod tests {
    use vs_core::{hash::Hash, id::AssetId, manifest::ChunkRef};

    use super::*;

    fn chunk(number: u8) -> ChunkRef {
        ChunkRef { hash: Hash([number; 32]), bytes: 10 }
    }

    /// Returns a disk by its devices, which are joined by `+`. They are empty if they are not known.
    fn disk(machine: &str, devices: &str) -> Site {
        let kind = match devices {
            "" => SiteKind::Unidentified,
            "tmpfs" => SiteKind::Volatile,
            _ => SiteKind::Identified,
        };
        let devices = devices.split_terminator('+').map(str::to_owned).collect();
        Site { machine: [machine.to_owned()].into(), devices, kind, ..Site::default() }
    }

    /// Judges one group, given the chunk, the machine and the disk of each intact copy.
    fn reading(group: ChunkGroup, copies: &[(u8, &str, &str)]) -> Reading {
        let mut survey = Survey { groups: vec![(0..10, group)], ..Survey::default() };
        for (number, machine, devices) in copies {
            let site = disk(machine, devices);
            let dir = Arc::new(CheckedDir { named_site: site.clone(), site });
            survey.add(
                NodeId(1),
                CheckedCopy { chunk: chunk(*number).hash, dir, state: ReplicaState::Stored },
            );
        }
        survey.reading_of(&(0..10)).expect("the range has a group")
    }

    #[test]
    fn a_copy_in_memory_is_intact_but_does_not_count() {
        let replicas = |copies: &[_]| reading(ChunkGroup::replicated(chunk(0), 3), copies);
        assert_eq!(replicas(&[(0, "a", "tmpfs")]), Reading::Intact { copies: 0 });
        assert_eq!(replicas(&[(0, "a", "tmpfs"), (0, "b", "sda")]), Reading::Intact { copies: 1 });
    }

    #[test]
    fn copies_on_one_device_count_once() {
        let replicas = |copies: &[_]| reading(ChunkGroup::replicated(chunk(0), 3), copies);
        assert_eq!(replicas(&[(0, "a", "sda"), (0, "a", "sda")]), Reading::Intact { copies: 1 });
        assert_eq!(
            replicas(&[(0, "a", "sda"), (0, "a", "sdb"), (0, "b", "sda")]),
            Reading::Intact { copies: 3 }
        );
        assert_eq!(replicas(&[(0, "a", "sda"), (0, "a", "")]), Reading::Intact { copies: 1 });
        assert_eq!(replicas(&[]), Reading::Damaged);
    }

    #[test]
    fn a_stripe_counts_as_one_more_than_it_may_lose() {
        let members = Vec::from_iter((0..5).map(chunk));
        let stripe = |copies: &[_]| {
            reading(ChunkGroup::stripe(AssetId(1), "v0", 0, members.clone(), 3), copies)
        };
        let spread = [(0, "a", "x"), (1, "b", "x"), (2, "c", "x"), (3, "d", "x"), (4, "e", "x")];

        assert_eq!(stripe(&spread), Reading::Intact { copies: 3 });
        assert_eq!(stripe(&spread[..3]), Reading::Intact { copies: 1 });
        assert_eq!(stripe(&spread[..2]), Reading::Damaged);
        assert_eq!(
            stripe(&spread.map(|(number, ..)| (number, "a", "x"))),
            Reading::Intact { copies: 1 }
        );
    }

    #[test]
    fn disks_that_may_share_a_device_count_once() {
        let count = |disks: &[(&str, &str)]| {
            let disks = disks.iter().map(|(machine, devices)| disk(machine, devices));
            failure_domains(Vec::from_iter(disks).iter()).len()
        };

        assert_eq!(count(&[("m", "sda"), ("m", "sdb"), ("n", "sda")]), 3);
        assert_eq!(count(&[("m", "sda"), ("m", "sdb"), ("m", "sda+sdb")]), 1);
        assert_eq!(count(&[("m", "sda"), ("m", "sdb"), ("m", ""), ("n", "")]), 2);
    }
}
