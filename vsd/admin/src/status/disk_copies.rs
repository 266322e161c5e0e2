//! What the copies that a node has counted on its disks mean for the videos.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use vs_core::{
    id::{AssetId, DirId, NodeId},
    limit::PAGE_ITEMS_MAX,
    text::{counted, shell_quote},
    unit::human_bytes,
};
use vs_wire::{
    lone_storage_node,
    v1::{self, DiskState},
};
use vsd_core_engine::copies::room::mirrored_bytes;
use vsd_core_state::{
    access::visibility::Visibility,
    meta::{TableError, View},
};

use super::problems::{Problem, Subject, failed_paths};

/// The title and the id of a video, by the number of its asset.
type VideoNames = BTreeMap<u64, String>;

/// The loss of which disks a library with one storage node survives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DiskSurvival {
    AnyDisk,
    /// The data survives the loss of any one disk, but the key for encryption at rest may be on a single disk.
    AnyDiskWithKey,
    /// The chunks are mirrored, but the metadata journal is not.
    WithoutJournal,
    /// The disk with the most videos that only it has would damage so many.
    Unmirrored {
        videos: u64,
    },
}

impl DiskSurvival {
    /// Returns `None` for a cluster, and for a node that has counted no video.
    pub(crate) fn of(nodes: &[v1::NodeInfo]) -> Option<Self> {
        let report = lone_storage_node(nodes)?.report.as_ref()?;
        let disks = report.disks.as_ref().filter(|disks| disks.is_counted)?;

        let videos = costliest_disk_videos(disks).unwrap_or(disks.degraded_videos);
        if videos > 0 {
            return Some(Self::Unmirrored { videos });
        }
        if !disks.is_mirrored() {
            return None;
        }

        let has_other_voters = nodes.iter().filter(|node| node.voter).count() > 1;
        Some(
            if report.journal.as_ref().is_none_or(|journal| journal_disks(journal, disks) < 2)
                && !has_other_voters
            {
                Self::WithoutJournal
            } else if report.encrypts {
                Self::AnyDiskWithKey
            } else {
                Self::AnyDisk
            },
        )
    }
}

impl fmt::Display for DiskSurvival {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AnyDisk => write!(f, "survive the loss of any one disk, but not of the machine"),
            Self::AnyDiskWithKey => {
                write!(f, "{}, if you keep a copy of the key file", Self::AnyDisk)
            }
            Self::WithoutJournal => {
                write!(f, "are on two disks, but the metadata journal is not")
            }
            Self::Unmirrored { videos } => {
                write!(
                    f,
                    "are not fully mirrored: a disk failure can lose {}",
                    counted(*videos, "video")
                )
            }
        }
    }
}

/// Returns the most videos that depend on one disk alone, unless none does.
fn costliest_disk_videos(disks: &v1::DisksReport) -> Option<u64> {
    let mut by_disk = BTreeMap::<u64, u64>::new();
    let mut on_unknown_disks = 0;
    for dir in &disks.dirs {
        if dir.is_disk_unknown {
            on_unknown_disks += dir.sole_videos();
        } else {
            *by_disk.entry(dir.failure_domain).or_default() += dir.sole_videos();
        }
    }

    // A disk that is not identified may be any of the others.
    let videos = by_disk.into_values().max().unwrap_or(0) + on_unknown_disks;
    (videos > 0).then_some(videos)
}

/// Counts the working disks that hold the metadata journal.
pub(crate) fn journal_disks(journal: &v1::JournalReport, disks: &v1::DisksReport) -> usize {
    let holders = disks
        .dirs
        .iter()
        .filter(|dir| journal.dirs.contains(&dir.path) && dir.state() != DiskState::Failed);
    holders.map(|dir| dir.failure_domain).collect::<BTreeSet<_>>().len()
}

/// Returns how many bytes of chunks each disk that keeps copies can hold.
fn working_disks(disks: &v1::DisksReport) -> Vec<u64> {
    let mut by_disk = BTreeMap::<u64, (u64, u64)>::new();
    for dir in &disks.dirs {
        if dir.keeps_copies() {
            let (stored, room) = by_disk.entry(dir.failure_domain).or_default();
            *stored += dir.chunk_bytes;
            *room = dir.room_bytes.max(*room);
        }
    }
    by_disk.into_values().map(|(stored, room)| stored + room).collect()
}

/// Lists mirrors that are missing or degraded, and videos that are scattered.
pub(super) fn problems(nodes: &[v1::NodeInfo], names: &VideoNames) -> Vec<Problem> {
    let is_alone = lone_storage_node(nodes).is_some();

    let mut problems = Vec::new();
    for node in nodes.iter().filter(|node| !node.is_removed()) {
        let Some(disks) = node.report.as_ref().and_then(|report| report.disks.as_ref()) else {
            continue;
        };
        let id = NodeId(node.id);
        let has_failed_dir = node.report.iter().flat_map(failed_paths).next().is_some();
        let found = match disks.copies {
            Some(2) => [of_mirror(id, disks, has_failed_dir), None],
            Some(_) => [of_scattered(id, disks, names), None],
            None => {
                let mirror = if is_alone { suggest_mirror(node, disks) } else { None };
                [of_scattered(id, disks, names), mirror]
            }
        };
        problems.extend(found.into_iter().flatten().map(|problem| problem.about(id)));
    }
    problems
}

/// Returns what a mirror is missing. If a directory has failed, its own problem has the remedy.
fn of_mirror(node: NodeId, disks: &v1::DisksReport, has_failed_dir: bool) -> Option<Problem> {
    let fallback = fallback_dir(disks);
    if working_disks(disks).len() + usize::from(fallback.is_some()) < 2 {
        let what = format!("{node} is a mirror, but has fewer than two writable disks");
        let remedy =
            "add one with `vsctl disk add DIR`; `vsctl disk ls` shows failed and draining disks";
        return Some(
            Problem::failure(Subject::Mirror, what, remedy).consequence_if(has_failed_dir),
        );
    }

    if disks.degraded_videos > 0 {
        let what = format!("{} on {node} not mirrored", counted(disks.degraded_videos, "video"));
        if disks.dirs.iter().any(|dir| dir.state() == DiskState::Full) {
            let remedy = "a disk is full, so add one or free some space; see `vsctl disk ls`";
            return Some(Problem::warning(Subject::Mirror, what, remedy));
        }
        let remedy = "they are copied automatically; `vsctl disk ls` shows what is left";
        return Some(
            Problem::warning(Subject::Mirror, what, remedy).consequence_if(has_failed_dir),
        );
    }

    let fallback = fallback?;
    let id = DirId(fallback.id);
    let what = format!("{id} on {node} cannot be emptied, because the mirror needs it");
    let remedy = format!(
        "add a disk with `vsctl disk add DIR`, or keep {id} with `vsctl disk add {}`",
        shell_quote(&fallback.path)
    );
    Some(Problem::warning(Subject::Mirror, what, remedy).consequence_if(has_failed_dir))
}

/// Returns a draining directory that a mirror needs, because fewer than two other disks work.
pub(crate) fn fallback_dir(disks: &v1::DisksReport) -> Option<&v1::DirReport> {
    let staying = disks.dirs.iter().filter(|dir| dir.keeps_copies());
    let staying: BTreeSet<_> = staying.map(|dir| dir.failure_domain).collect();
    if disks.copies != Some(2) || staying.len() >= 2 {
        return None;
    }

    let mut draining = disks.dirs.iter().filter(|dir| dir.state() == DiskState::Draining);
    draining.find(|dir| !staying.contains(&dir.failure_domain))
}

fn suggest_mirror(node: &v1::NodeInfo, disks: &v1::DisksReport) -> Option<Problem> {
    let capacities = working_disks(disks);
    // Directories whose disks are not identified may all be on one.
    if capacities.len() < 2 || disks.dirs.iter().any(|dir| dir.is_disk_unknown) {
        return None;
    }

    let what = format!(
        "{} has {} disks and no mirror, so a disk failure loses the videos on that disk",
        NodeId(node.id),
        capacities.len()
    );
    let remedy = format!(
        "{}. The videos currently use {}",
        mirror_advice(&capacities),
        human_bytes(node.chunk_bytes)
    );
    Some(Problem::warning(Subject::Mirror, what, remedy))
}

/// Says how to get a mirror of disks that hold so many bytes, and what that costs.
pub fn mirror_advice(capacities: &[u64]) -> String {
    format!(
        "run `vsctl disk mirror on` for a mirror that holds {}, or `vsctl disk mirror off` to use all {}",
        human_bytes(mirrored_bytes(capacities)),
        human_bytes(capacities.iter().sum())
    )
}

/// Names the scattered videos that the nodes have reported, as far as the caller sees them.
pub(super) fn name_scattered(
    nodes: &[v1::NodeInfo],
    view: &View<'_>,
    visibility: &Visibility,
) -> Result<VideoNames, TableError> {
    let reports = nodes.iter().filter_map(|node| node.report.as_ref()?.disks.as_ref());

    let mut names = VideoNames::new();
    for asset in reports.flat_map(|disks| &disks.scattered_assets) {
        let videos = view.videos_of(AssetId(*asset), PAGE_ITEMS_MAX)?;
        if let Some(video) =
            videos.iter().find(|video| video.trashed.is_none() && visibility.may_be_told_of(video))
        {
            names.insert(*asset, format!("{} ({})", video.naming().title, video.id.short()));
        }
    }
    Ok(names)
}

fn of_scattered(node: NodeId, disks: &v1::DisksReport, names: &VideoNames) -> Option<Problem> {
    if disks.scattered_videos == 0 {
        return None;
    }

    let what = format!(
        "{} on {node} scattered over several disks, and lost if any of them fails",
        counted(disks.scattered_videos, "video")
    );
    let remedy = if disks.gathers {
        "each is moved to one disk during storage.scrub_hours, if there is room; see `vsctl disk ls`"
    } else {
        "set storage.gather = true, and restart vsd; `vsctl disk videos DIR` lists the videos on a disk"
    };
    let problem = Problem::warning(Subject::Scattered, what, remedy);

    let named: Vec<_> =
        disks.scattered_assets.iter().filter_map(|asset| names.get(asset).cloned()).collect();
    Some(match disks.scattered_videos.saturating_sub(named.len() as u64) {
        _ if named.is_empty() => problem,
        0 => problem.with_detail(&named.join(", ")),
        others => problem.with_detail(&format!("{} and {others} more", named.join(", "))),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::status::problems::Severity;

    /// A lone node with a directory in each of these failure domains, and the journal in the first two.
    fn node(copies: Option<u64>, domains: &[u64], sole_videos: u64) -> [v1::NodeInfo; 1] {
        let dir = |(at, domain): (usize, &u64)| v1::DirReport {
            path: at.to_string(),
            failure_domain: *domain,
            state: DiskState::Ok.into(),
            sole_videos: Some(sole_videos),
            ..Default::default()
        };
        let dirs = domains.iter().enumerate().map(dir).collect();
        let report = v1::NodeReport {
            disks: Some(v1::DisksReport { dirs, copies, is_counted: true, ..Default::default() }),
            journal: Some(v1::JournalReport {
                dirs: vec!["0".into(), "1".into()],
                ..Default::default()
            }),
            ..Default::default()
        };
        [v1::NodeInfo { roles: vec!["storage".into()], report: Some(report), ..Default::default() }]
    }

    fn severities(nodes: &[v1::NodeInfo]) -> Vec<Severity> {
        problems(nodes, &VideoNames::new()).iter().map(|problem| problem.severity).collect()
    }

    #[test]
    fn survival_follows_the_counted_copies_rather_than_the_configuration() {
        assert_eq!(DiskSurvival::of(&node(Some(2), &[0, 1], 0)), Some(DiskSurvival::AnyDisk));
        assert_eq!(
            DiskSurvival::of(&node(Some(2), &[0, 1], 3)),
            Some(DiskSurvival::Unmirrored { videos: 3 })
        );
    }

    #[test]
    fn a_journal_on_one_disk_does_not_protect_the_system() {
        assert_eq!(
            DiskSurvival::of(&node(Some(2), &[0, 0, 1], 0)),
            Some(DiskSurvival::WithoutJournal)
        );
    }

    #[test]
    fn a_mirror_is_suggested_until_the_owner_has_chosen() {
        assert_eq!(severities(&node(None, &[0, 1], 1)), [Severity::Warning]);
        assert_eq!(severities(&node(Some(1), &[0, 1], 1)), []);
        assert_eq!(severities(&node(None, &[0, 0], 1)), []);
    }

    #[test]
    fn scattered_videos_are_named_outside_the_summary() {
        let disks = v1::DisksReport {
            scattered_videos: 3,
            scattered_assets: vec![7, 8],
            ..Default::default()
        };
        let names = VideoNames::from([(7, "Wedding (8f3c2a1e)".to_owned())]);

        let problem = of_scattered(NodeId(1), &disks, &names).expect("three are scattered");
        assert!(problem.what.ends_with(": Wedding (8f3c2a1e) and 2 more"), "{}", problem.what);
        assert!(!problem.summary.contains("Wedding"));
    }

    #[test]
    fn a_mirror_on_one_disk_is_a_failure() {
        assert_eq!(severities(&node(Some(2), &[0, 0], 0)), [Severity::Failure]);
    }
}
