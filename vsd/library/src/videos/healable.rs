//! Lists the damaged videos that a backup or a watched folder should upload again.
//!
//! Nothing is listed while a node, a disk or its tier is only away. An unmounted disk would otherwise have all
//! its videos uploaded again, onto disks that may have no room for them.

use vs_core::{error::Failure, id::NodeId, limit::PAGE_ITEMS_MAX, state::NodeState};
use vs_wire::v1::{self, DiskState};
use vsd_base::boxed;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::table::Role,
};

use super::service::Library;

impl Library {
    /// Lists the videos whose assets come after the id `after`.
    #[boxed]
    pub async fn list_healable_videos(
        &self,
        caller: &Caller,
        after: u64,
    ) -> Result<v1::HealableVideos, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        let view = state.view();
        let visibility = Visibility::new(&view, caller)?;
        let damaged = catalog.assets().filter(|(id, asset, _)| asset.is_damaged && id.0 > after);
        let mut damaged: Vec<_> = damaged.map(|(id, ..)| id).collect();
        drop(catalog);
        damaged.sort_unstable();

        let mut page = v1::HealableVideos::default();
        for id in damaged {
            let Some(asset) = view.asset(id)? else { continue };

            // Like a disk, a tier that is away may return with all its objects.
            let tier = asset.tier().map(|tier| view.tier(tier)).transpose()?.flatten();
            if tier.is_some_and(|tier| !tier.is_readable()) {
                continue;
            }

            let sha256 = asset.sha256.map(|hash| hash.to_string()).unwrap_or_default();
            for video in view.videos_of(id, PAGE_ITEMS_MAX)? {
                if visibility.may_be_told_of(&video) {
                    page.items.push(v1::HealableVideo {
                        id: video.id.to_string(),
                        asset: id.0,
                        sha256: sha256.clone(),
                    });
                }
            }

            if page.items.len() >= PAGE_ITEMS_MAX as usize {
                page.next = Some(id.0);
                break;
            }
        }

        let absent = self.meta.node_infos(&view)?.iter().find_map(absent_part_of);
        match absent {
            Some(waits_for) if !page.items.is_empty() => {
                Ok(v1::HealableVideos { waits_for, ..Default::default() })
            }
            _ => Ok(page),
        }
    }
}

/// Names the node or a directory of it, if that may still return with chunks.
fn absent_part_of(node: &v1::NodeInfo) -> Option<String> {
    if node.is_removed() || !node.has_role(Role::Storage) {
        return None;
    }

    let id = NodeId(node.id);
    let is_away = node.status().is_silent() || node.status() == NodeState::Unknown;
    let report = match &node.report {
        Some(report) if !is_away => report,
        _ => return Some(id.to_string()),
    };

    let dirs = report.disks.iter().flat_map(|disks| &disks.dirs);
    let failed = dirs.filter(|dir| dir.state() == DiskState::Failed).map(|dir| &dir.path);
    report.unusable_dirs.iter().chain(failed).next().map(|path| format!("{path} of {id}"))
}
