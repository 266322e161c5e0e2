//! What was watched belongs to an episode or a film, whichever of its copies was played.
//!
//! Positions are stored for each video. Whoever reads one gets the latest of all copies. A new copy
//! takes over those of all viewers, and one that goes to the trash hands them over first.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::{access::caller::Caller, meta::table::VideoRecord};

use super::service::Library;
use crate::copies::{copies_of, may_have_copies, store_progress};

impl Library {
    /// Gives these videos the caller's position and mark in another copy, if that was played later.
    #[boxed]
    pub(super) async fn take_progress_of_copies(
        &self,
        caller: &Caller,
        mut videos: Vec<&mut v1::Video>,
    ) -> Result<(), Failure> {
        videos.retain(|it| may_have_copies(it.video_kind(), it.tags.iter().map(|tag| &tag.key)));
        if videos.is_empty() {
            return Ok(());
        }
        let Some(viewer) = caller.viewer() else { return Ok(()) };

        let (_, catalog) = self.meta.catalog().await?;
        let ids = videos.into_iter().filter_map(|video| Some((video.id.parse().ok()?, video)));
        let found: Vec<_> = ids.map(|(id, video)| (id, video, catalog.copies_of(id))).collect();
        drop(catalog);

        for (id, video, copies) in found.into_iter().filter(|(.., copies)| !copies.is_empty()) {
            let mut latest = self.positions.get(viewer, id)?;
            for copy in copies {
                let progress = self.positions.get(viewer, copy)?;
                if progress.at_ms > latest.at_ms {
                    latest = progress;
                    // The next report builds on it. If too many wait, a later read stores it.
                    _ = self.positions.report(viewer, id, progress);
                }
            }
            video.position_ms = latest.position_ms;
            video.watched = latest.is_watched;
        }
        Ok(())
    }

    /// Stores everybody's positions and marks in a video for its copies too.
    #[boxed]
    pub(super) async fn hand_progress_to_copies(&self, video: &VideoRecord) -> Result<(), Failure> {
        let copies = copies_of(&self.meta, video).await?;
        if copies.is_empty() {
            return Ok(());
        }

        let mut played = self.meta.local().view().progress_in(video.id)?;
        played.extend(self.positions.waiting_in(video.id));
        store_progress(&self.meta, &played, &copies).await
    }
}
