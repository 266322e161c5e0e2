//! What the videos of a folder take.

use std::cmp::Reverse;

use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, folder_space::Kind};
use vsd_base::boxed;
use vsd_core_catalog::videos::{
    disk_usage::{FolderPart, SpaceUsed},
    listings::{History, Listings},
};
use vsd_core_state::access::caller::Caller;

use super::service::Library;

const SUBFOLDERS_MAX: usize = 10_000;

impl Library {
    #[boxed]
    pub async fn disk_usage(
        &self,
        caller: &Caller,
        request: v1::GetDiskUsageRequest,
    ) -> Result<v1::DiskUsage, Failure> {
        let typed = FolderPath::parse(&request.folder)?;
        let (_, age_ms) = self.meta.read_with(request.consistency()).await?;

        let sum_up = |listings: Listings<'_>| {
            // A folder whose videos are all in the trash is found only as it is spelled.
            let folder = listings.find_folder(&typed).unwrap_or_else(|| typed.clone());
            let parts = listings.disk_usage(&folder, caller.account());
            Ok(Vec::from_iter(parts.into_iter().map(|(part, space)| to_wire(&folder, part, space))))
        };
        let (_, parts) = self.with_listings(caller, &History::new(), sum_up).await?;

        let has_only_total = parts.len() == 1;
        if has_only_total && !typed.is_top() {
            let failure = Failure::new(ErrorCode::NotFound, format!("folder `{typed}` not found"));
            return Err(failure.hint("list the folders: `vsctl folder ls`"));
        }

        let (mut subfolders, others): (Vec<_>, Vec<_>) =
            parts.into_iter().partition(|part| part.kind() == Kind::Subfolder);
        subfolders.sort_by_key(|part| Reverse(part.physical_bytes + part.tier_bytes));
        let omitted = subfolders.len().saturating_sub(SUBFOLDERS_MAX) as u64;
        subfolders.truncate(SUBFOLDERS_MAX);
        Ok(v1::DiskUsage { parts: [subfolders, others].concat(), omitted, age_ms })
    }
}

fn to_wire(folder: &FolderPath, part: FolderPart<'_>, space: SpaceUsed) -> v1::FolderSpace {
    let (kind, folder) = match part {
        FolderPart::Subfolder(name) => (Kind::Subfolder, &folder.join(name)),
        FolderPart::Own => (Kind::Own, folder),
        FolderPart::Trash => (Kind::Trash, folder),
        FolderPart::Total => (Kind::Total, folder),
    };
    v1::FolderSpace {
        kind: kind.into(),
        folder: folder.as_str().to_owned(),
        videos: space.videos,
        logical_bytes: space.logical_bytes,
        physical_bytes: space.physical_bytes,
        tier_bytes: space.tier_bytes,
        freed_bytes: space.freed_bytes,
    }
}
