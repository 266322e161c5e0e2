//! Names the videos that depend on one disk of this node.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::DirId,
    limit::PAGE_ITEMS_MAX,
    state::ReplicaState,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_cluster::gc::needed::{NeededChunks, NodeRetention, named_chunks};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::access::{caller::Caller, visibility::Visibility};
use vsd_store::storage::store::ChunkStore;

use crate::service::AdminService;

const NAMED_LOSSES_MAX: usize = 1_000;

impl AdminService {
    #[boxed]
    pub(crate) async fn list_disk_videos(
        &self,
        caller: &Caller,
        request: v1::ListDiskVideosRequest,
    ) -> Result<v1::DiskVideos, Failure> {
        let dir = DirId(request.dir);
        let assets = block_in_place(|| self.disks.assets_only_on(dir)).ok_or_else(|| {
            Failure::new(ErrorCode::NotFound, format!("{} has no open directory {dir}", self.node))
                .hint("vsctl disk ls")
        })?;

        let (state, catalog) = self.meta.catalog().await?;
        let view = state.view();
        let visibility = Visibility::new(&view, caller)?;
        let mut page = v1::DiskVideos::default();
        for id in assets.into_iter().filter(|id| id.0 > request.after) {
            let Some(asset) = catalog.asset(id).filter(|asset| asset.spare_members == Some(0))
            else {
                continue;
            };
            for video in view.videos_of(id, PAGE_ITEMS_MAX)? {
                if video.trashed.is_none() && visibility.may_be_told_of(&video) {
                    page.items.push(v1::DiskVideo {
                        id: video.id.to_string(),
                        title: video.naming().title,
                        logical_bytes: asset.logical_bytes,
                    });
                }
            }

            if page.items.len() >= PAGE_ITEMS_MAX as usize {
                page.next = Some(id.0);
                break;
            }
        }
        Ok(page)
    }

    /// Adds to a plan the videos that are damaged without a directory, also those in the trash. It goes by their
    /// manifests, because an absent directory cannot tell what it holds.
    pub(super) async fn add_losses(
        &self,
        plan: &mut v1::DiskPlan,
        caller: &Caller,
    ) -> Result<(), Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        let nodes = self.meta.node_infos(&state.view())?;
        let storing = nodes.iter().filter(|node| node.has_role("storage") && !node.is_removed());
        let absent_nodes =
            storing.filter(|node| node.id != self.node.0 && !node.status().is_up()).count();

        // Other nodes protect an asset only while they are up, and have their replicas.
        let mut unprotected = Vec::new();
        for (id, asset, _) in catalog.assets() {
            let Some(spare) = asset.spare_members.map(usize::from) else { continue };
            let is_owed = || {
                state
                    .view()
                    .asset(id)
                    .map(|record| record.is_some_and(|it| it.missing_replicas > 0))
            };
            if asset.is_damaged
                || spare <= absent_nodes
                || (spare == absent_nodes + 1 && is_owed()?)
            {
                unprotected.push((id, asset.logical_bytes));
            }
        }
        drop(catalog);

        let dirs = self.store.dirs();
        let others: Vec<_> = dirs.iter().filter(|dir| dir.id().0 != plan.old_dir).collect();
        let is_elsewhere = |key: ChunkKey| {
            others.iter().any(|dir| ChunkStore::known_status_in(dir, &key) == ReplicaState::Stored)
        };

        block_in_place(|| {
            let view = state.view();
            let visibility = Visibility::new(&view, caller)?;
            let retention = NodeRetention::new(view, self.node)?;
            for (asset, logical_bytes) in unprotected {
                let needed = match retention.needed_chunks(asset)? {
                    NeededChunks::All => named_chunks(asset, view)?,
                    NeededChunks::Only(hashes) => Vec::from_iter(hashes),
                    NeededChunks::Nothing | NeededChunks::Unallocated => continue,
                };
                if needed.into_iter().all(|hash| is_elsewhere(ChunkKey { hash, asset })) {
                    continue;
                }

                for video in view.videos_of(asset, PAGE_ITEMS_MAX)? {
                    plan.lost_count += 1;
                    if visibility.may_be_told_of(&video)
                        && plan.lost_videos.len() < NAMED_LOSSES_MAX
                    {
                        let title = video.naming().title;
                        plan.lost_videos.push(v1::DiskVideo {
                            id: video.id.to_string(),
                            title,
                            logical_bytes,
                        });
                    }
                }
            }
            Ok(())
        })
    }
}
