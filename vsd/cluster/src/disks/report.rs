//! What a node tells the cluster of its disks.

use std::{
    collections::BTreeMap,
    sync::{Arc, atomic::Ordering::Relaxed},
};

use vs_core::id::{AssetId, DirId};
use vs_wire::v1::{self, DiskState};
use vsd_core_catalog::videos::{Catalog, VideoTally};
use vsd_core_engine::{
    copies::{
        census::AssetCopies,
        dirs::{Copies, DirView, LocalDirs},
    },
    storage::directories::WritePreference,
};
use vsd_core_state::meta::{View, table::AssetIdState};
use vsd_store::storage::{dir_set::DirSet, store::ChunkStore};

use super::dir_notes::{DirNotes, Drain};

/// How many scattered assets a heartbeat names.
const NAMED_ASSETS_MAX: usize = 5;

/// How far the chunks of the draining directories are copied to the others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DrainProgress {
    /// This is also assumed while the count is outdated.
    #[default]
    Copying,
    /// What is left cannot be read.
    Stranded,
    Copied,
}

impl DrainProgress {
    /// Open uploads and given-up histories count too, and only the chunks of deleted assets do not.
    pub(super) fn of(assets: &BTreeMap<AssetId, Arc<AssetCopies>>, view: &View<'_>) -> Self {
        let is_any = |is_left: fn(&AssetCopies) -> bool| {
            let mut left = assets.iter().filter(|(_, copies)| is_left(copies));
            left.any(|(id, _)| {
                !view.asset_id_state(*id).is_ok_and(|state| state == AssetIdState::Dead)
            })
        };

        if is_any(|copies| copies.needs_drain_copy) {
            Self::Copying
        } else if is_any(|copies| copies.is_stranded) {
            Self::Stranded
        } else {
            Self::Copied
        }
    }
}

/// The census in terms of the videos that are not in the trash.
#[derive(Clone, Debug, Default)]
pub(super) struct VideoCounts {
    /// For each directory, the videos that no other disk and no other node can make whole.
    sole: BTreeMap<usize, VideoTally>,
    degraded: VideoTally,
    scattered: VideoTally,
    scattered_assets: Vec<u64>,
    /// The copies beyond the first of each chunk.
    extra_copies: u64,
    /// The counts hold only while these are the reliable directories.
    reliable_dirs: Vec<DirId>,
}

impl VideoCounts {
    pub(super) fn of(
        assets: &BTreeMap<AssetId, Arc<AssetCopies>>,
        catalog: &Catalog,
        reliable_dirs: Vec<DirId>,
    ) -> Self {
        let extra_copies = assets.values().map(|copies| copies.extra_copies).sum();
        let mut counts = Self { extra_copies, reliable_dirs, ..Self::default() };

        for (id, asset, usage) in catalog.assets() {
            let Some(copies) = assets.get(&id) else { continue };
            let videos = u64::from(usage.listed);
            if copies.is_degraded && !asset.is_damaged {
                counts.degraded.add(videos, asset.is_pack);
            }

            if asset.spare_members == Some(0) {
                if copies.is_scattered && videos > 0 {
                    counts.scattered.add(videos, asset.is_pack);
                    counts.scattered_assets.push(id.0);
                    counts.scattered_assets.truncate(NAMED_ASSETS_MAX);
                }
                for dir in &copies.sole_dirs {
                    counts.sole.entry(*dir).or_default().add(videos, asset.is_pack);
                }
            }
        }
        counts
    }
}

pub(super) fn reliable_dirs(dirs: &DirSet) -> Vec<DirId> {
    dirs.views().into_iter().filter(DirView::is_reliable).map(|view| view.id).collect()
}

pub(super) fn describe(
    store: &ChunkStore,
    open: &DirSet,
    notes: &[DirNotes],
    counts: Option<&VideoCounts>,
) -> v1::DisksReport {
    let counts = counts.filter(|counts| counts.reliable_dirs == reliable_dirs(open));

    let mut dirs = Vec::new();
    let mut chunks = 0;
    let views = open.views();
    for (at, (dir, view)) in open.iter().zip(&views).enumerate() {
        let stats = dir.stats();
        let drain = Drain::of(at, &views, open.copies());
        chunks += stats.chunks;
        dirs.push(v1::DirReport {
            id: dir.id().0,
            path: dir.path().display().to_string(),
            disk: open.topology().places[at].devices.name(),
            is_disk_unknown: !open.topology().places[at].devices.is_identified,
            failure_domain: view.disk.0 as u64,
            state: state_of(view, notes[at], drain).into(),
            total_bytes: view.capacity_bytes,
            room_bytes: view.room_bytes,
            chunk_bytes: stats.chunk_bytes,
            damaged_chunks: store.unrepaired_chunks(dir),
            healed_chunks: dir.counters.healed.load(Relaxed),
            sole_videos: match &counts {
                Some(counts) if !view.is_lost => {
                    Some(counts.sole.get(&at).map_or(0, |sole| sole.count()))
                }
                _ => None,
            },
        });
    }
    for absent in open.unusable() {
        let path = absent.path.display().to_string();
        dirs.push(v1::DirReport {
            id: absent.id.map_or(0, |id| id.0),
            path,
            state: DiskState::Absent.into(),
            ..Default::default()
        });
    }

    let chunk_bytes: u64 = dirs.iter().map(|dir| dir.chunk_bytes).sum();
    let counted = counts.cloned().unwrap_or_default();
    let mirror_bytes = u128::from(chunk_bytes) * u128::from(counted.extra_copies.min(chunks))
        / u128::from(chunks.max(1));
    v1::DisksReport {
        dirs,
        copies: Some(open.copies())
            .filter(|copies| *copies != Copies::Unset)
            .map(|copies| copies.count() as u64),
        is_counted: counts.is_some(),
        degraded_videos: counted.degraded.count(),
        scattered_videos: counted.scattered.count(),
        scattered_assets: counted.scattered_assets,
        mirror_bytes: mirror_bytes.try_into().unwrap_or(chunk_bytes),
        gathers: open.storage().gather,
    }
}

fn state_of(view: &DirView, notes: DirNotes, drain: Drain) -> DiskState {
    match view.preference {
        _ if view.is_lost => DiskState::Failed,
        _ if view.is_read_only => DiskState::ReadOnly,
        _ if notes.is_retired() && drain == Drain::Running => DiskState::Drained,
        _ if view.is_draining => DiskState::Draining,
        WritePreference::Slow => DiskState::Slow,
        WritePreference::Full => DiskState::Full,
        _ => DiskState::Ok,
    }
}
