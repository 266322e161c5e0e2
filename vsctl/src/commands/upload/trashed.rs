//! The files of a batch whose videos are in the trash, because somebody has trashed or trimmed them.

use std::collections::BTreeSet;

use clap::ValueEnum;
use vs_client::rpc;
use vs_core::{
    error::Failure,
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_terminal::app::App;

use crate::commands::widening::agrees;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum OnTrashed {
    Restore,
    Skip,
    #[value(skip)]
    Ask,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TrashedVideos {
    Restored,
    Left,
}

/// Restores the videos that an upload has left in the trash if that is wanted, and otherwise says so.
pub(super) async fn settle(
    videos: &BTreeSet<String>,
    choice: Option<OnTrashed>,
    app: &App,
) -> Result<TrashedVideos, Failure> {
    if videos.is_empty() {
        return Ok(TrashedVideos::Left);
    }

    let what = counted(videos.len(), "video");
    let restores = match choice {
        Some(OnTrashed::Ask) => {
            agrees(&format!("restore {what} in this upload (previously trashed or trimmed)?"), app)
                .await?
        }
        Some(OnTrashed::Restore) => true,
        Some(OnTrashed::Skip) | None => false,
    };
    if !restores {
        app.ui.message(&format!("! {what} in this upload will be purged from the trash; to keep all, use `--on-trashed restore`"));
        return Ok(TrashedVideos::Left);
    }

    for video in videos {
        let request = v1::VideoRef { video: video.clone(), ..Default::default() };
        let restored = app.mutate(request, rpc!(meta.restore_video)).await?;
        app.ui.message(&format!("✓ restored {}", sanitize(&restored.title)));
    }
    Ok(TrashedVideos::Restored)
}
