//! Names the videos that depend on one disk of this node.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::DirId,
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::access::{caller::Caller, visibility::Visibility};

use crate::service::AdminService;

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
}
