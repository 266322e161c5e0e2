//! One plain answer to "are my videos safe?". It speaks of the video that is worst off, because
//! somebody may wipe a phone after reading it.

use std::{cmp::Reverse, collections::HashMap, fmt, time::Duration};

use vs_client::cli::flags::is_loopback;
use vs_core::{text::counted, unit::ago_in_words};
use vs_json::cluster::videos_and_files;
use vs_wire::{WorkStatus, v1};
use vsd_base::http::request::name_of;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::meta::table::Role;

use super::health::Health;
use crate::status::disk_copies::DiskSurvival;

#[derive(Debug)]
pub struct Safety {
    copies: Copies,
    backup: Option<Backup>,
    /// Videos whose only copy is in a tier.
    tiered: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Copies {
    NoVideos,
    Damaged {
        videos: u64,
    },
    /// Some videos survive fewer losses than their redundancy schemes promise.
    AtRisk {
        videos: u64,
        files: u64,
    },
    /// No leader answers.
    Unknown,
    /// A machine is away, or copies are still being made.
    Incomplete,
    OnOneMachine {
        nodes: usize,
    },
    /// The only node has every video on two disks.
    Mirrored(DiskSurvival),
    /// Every video outlasts the loss of any so many machines.
    Survive {
        machines: usize,
    },
}

#[derive(Debug)]
struct Backup {
    age: Duration,
    newer_videos: usize,
}

impl Safety {
    /// Judges how safe the videos are. `listed_ms` is when the backup began, if that is known.
    pub fn of(health: &Health, catalog: &Catalog, listed_ms: Option<u64>, now_ms: u64) -> Self {
        let backup = health.backup_ms.map(|at_ms| Backup {
            age: Duration::from_millis(now_ms.saturating_sub(at_ms)),
            newer_videos: catalog.added_after(listed_ms.unwrap_or(at_ms)),
        });
        let tiered = health
            .status
            .tiers
            .iter()
            .flat_map(|tier| tier.stored)
            .map(|stored| stored.videos)
            .sum();
        Self { copies: copies_of(health, catalog), backup, tiered }
    }

    /// Whether no video would be lost with any one machine. A backup does not count, since it may
    /// be on that machine.
    pub fn is_safe(&self) -> bool {
        matches!(self.copies, Copies::Survive { machines: 1.. })
    }
}

fn copies_of(health: &Health, catalog: &Catalog) -> Copies {
    let listed = || catalog.assets().filter(|(.., usage)| usage.listed > 0);
    if listed().next().is_none() {
        return Copies::NoVideos;
    }
    if let Some(&videos) = health.status.videos_by_status.get(v1::Video::DAMAGED) {
        return Copies::Damaged { videos };
    }

    let nodes = &health.status.nodes;
    let machines = nodes_by_machine(nodes);
    let (videos, files) = (health.status.videos_at_risk, health.status.files_at_risk);
    if videos + files > 0 {
        return Copies::AtRisk { videos, files };
    }
    if let Some(
        survival @ (DiskSurvival::AnyDisk
        | DiskSurvival::AnyDiskWithKey
        | DiskSurvival::WithoutJournal),
    ) = DiskSurvival::of(nodes)
    {
        return Copies::Mirrored(survival);
    }
    if let [nodes] = machines[..] {
        return Copies::OnOneMachine { nodes };
    }

    let Some((repair, rebalance)) = &health.moves else { return Copies::Unknown };
    let is_unsettled = repair.last_pass_at_ms.is_none()
        || repair.chunks_degraded + repair.chunks_missing > 0
        || rebalance.status() != WorkStatus::Idle
        || nodes.iter().any(|node| stores(node) && !node.status().is_up())
        || listed().any(|(_, asset, _)| asset.is_misplaced);
    if is_unsettled {
        return Copies::Incomplete;
    }

    // Videos in a tier need no storage node, but no chunk is of use without the metadata.
    let spare = health.status.survivable_losses.map_or(usize::MAX, |losses| losses as usize);
    let voters = count_by_machine(nodes.iter().filter(|node| node.voter));
    Copies::Survive {
        machines: spare_machines(spare, &machines).min(voters.len().saturating_sub(1)),
    }
}

fn stores(node: &v1::NodeInfo) -> bool {
    node.has_role(Role::Storage) && !node.is_removed() && node.weight_milli > 0
}

/// How many storage nodes each machine has, the most first. Machines are told apart by address.
pub fn nodes_by_machine(nodes: &[v1::NodeInfo]) -> Vec<usize> {
    count_by_machine(nodes.iter().filter(|node| stores(node)))
}

fn count_by_machine<'a>(nodes: impl Iterator<Item = &'a v1::NodeInfo>) -> Vec<usize> {
    let mut counts: HashMap<Option<String>, usize> = HashMap::new();
    for node in nodes {
        let host = Some(name_of(&node.addr)).filter(|host| !is_loopback(host));
        *counts.entry(host).or_default() += 1;
    }

    let mut counts: Vec<_> = counts.into_values().collect();
    counts.sort_by_key(|count| Reverse(*count));
    counts
}

/// How many machines may fail. The machines with the most nodes fail first, and one has to be left.
fn spare_machines(spare_nodes: usize, machines: &[usize]) -> usize {
    let lost_nodes = |failed: &usize| machines[..*failed].iter().sum::<usize>();
    (1..machines.len()).take_while(|failed| lost_nodes(failed) <= spare_nodes).count()
}

impl fmt::Display for Safety {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.copies {
            Copies::NoVideos => return write!(to, "There are no videos yet."),
            Copies::Damaged { videos } => {
                write!(to, "Parts of {} are lost", counted(videos, "video"))
            }
            Copies::AtRisk { videos, files } => {
                write!(
                    to,
                    "Copies of {} are missing",
                    videos_and_files(videos, files).unwrap_or_default()
                )
            }
            Copies::Unknown => {
                write!(to, "Too few machines are reachable to tell if your videos are safe")
            }
            Copies::Incomplete => write!(to, "Some videos may not have all their copies right now"),
            Copies::Mirrored(survival) => write!(to, "Your videos {survival}"),
            Copies::OnOneMachine { nodes: 1 } => {
                write!(to, "Your videos have only one copy, on one machine")
            }
            Copies::OnOneMachine { .. } => {
                write!(to, "All copies of your videos are on one machine")
            }
            Copies::Survive { machines: 0 } => write!(to, "Some videos depend on a single machine"),
            Copies::Survive { machines } => {
                write!(to, "Your videos survive the loss of any {}", counted(machines, "machine"))
            }
        }?;

        if self.tiered > 0 {
            write!(
                to,
                " ({} in a bucket, which must also be kept safe)",
                counted(self.tiered, "video")
            )?;
        }
        let Some(backup) = &self.backup else { return write!(to, ", and there is no backup.") };
        write!(to, ". The last backup was made {}", ago_in_words(backup.age))?;
        match backup.newer_videos {
            0 => write!(to, "."),
            newer => write!(to, " and does not include {}.", counted(newer, "newer video")),
        }
    }
}

#[cfg(test)]
mod tests {
    use vs_core::layout::Scheme;
    use vsd_core_cluster::repair::margin::spare_members;

    use super::*;

    #[test]
    fn copies_count_only_on_different_machines() {
        for (scheme, machines, expected) in [
            (Scheme::REPLICATED, &[1, 1][..], 1),
            (Scheme::REPLICATED, &[1, 1, 1, 1], 2),
            (Scheme::REPLICATED, &[2, 1, 1], 1),
            (Scheme::REPLICATED, &[3, 1], 0),
            (Scheme::Replicate(1), &[1, 1, 1], 0),
            (Scheme::ERASURE_CODED, &[1; 5], 2),
        ] {
            assert_eq!(
                spare_machines(spare_members(scheme, 5), machines),
                expected,
                "{machines:?}"
            );
        }
    }
}
