//! The check for videos that have no tracks because ffmpeg was killed. Nothing retries them.

use vs_core::{
    error::Failure,
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize},
};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::meta::table::UnplayableCause;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{View, table::IngestStatus},
};

use super::check::Check;

/// The check names at most so many videos.
const NAMED_MAX: usize = 5;

/// The ids and the titles of such videos.
#[derive(Debug)]
pub(crate) struct KilledVideos(Vec<(VideoId, String)>);

impl KilledVideos {
    /// Finds those that the caller sees, and that are not in the trash.
    pub(crate) fn find(
        view: &View<'_>,
        catalog: &Catalog,
        caller: &Caller,
    ) -> Result<Self, Failure> {
        let visibility = Visibility::new(view, caller)?;
        let mut found = Vec::new();
        for (id, asset, _) in catalog.assets() {
            let IngestStatus::Failed { reason, cause } = &asset.status else { continue };
            if UnplayableCause::of_record(*cause, reason) != UnplayableCause::Killed {
                continue;
            }

            for video in view.videos_of(id, PAGE_ITEMS_MAX)? {
                if video.trashed.is_none() && visibility.sees(&video) {
                    found.push((video.id, video.naming().title));
                }
            }
        }
        Ok(Self(found))
    }

    pub(crate) fn check(&self) -> Check {
        let Some((first, _)) = self.0.first() else {
            return Check::new("processing", "no out-of-memory failures");
        };

        let named = self.0.iter().take(NAMED_MAX);
        let named = named.map(|(id, title)| format!("{} {}", id.short(), sanitize(title)));
        let detail = format!(
            "ffmpeg was killed for {}, probably out of memory: {}",
            counted(self.0.len(), "video"),
            Vec::from_iter(named).join(", ")
        );
        let remedy = format!("free memory, then run `vsctl video reprocess {}`", first.short());
        Check::new("processing", detail).warn_if(true, remedy)
    }
}
