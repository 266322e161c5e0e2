//! Names the videos that still show what was just trashed or trimmed, and offers to trash them too.

use std::collections::BTreeMap;

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_wire::v1::{self, VideoStatus};
use vsctl_base::text::short_id;
use vsctl_terminal::app::App;

use super::widening::agrees;

/// Names the open copies of these videos, which are in the trash, below a heading. A terminal asks about each.
pub(super) async fn offer_to_trash(
    trashed: &[String],
    heading: &str,
    app: &App,
) -> Result<(), Failure> {
    let copies = copies_of(trashed, app).await?;
    if !copies.is_empty() {
        app.ui.message(&format!("! {heading}:"));
    }
    for (id, copy) in copies {
        app.ui.message(&format!("  {}", sanitize(&copy.what)));
        if copy.remedy.is_empty() {
            app.ui.message("  only its owner or an admin can change that");
        } else if app.ui.asks() && agrees("move it to the trash too?", app).await? {
            let request = v1::VideoRef { video: id.clone(), dry_run: false, with_related: false };
            app.mutate(request, rpc!(meta.trash_video)).await?;
            app.ui.message(&format!(
                "✓ moved to the trash\n  undo: vsctl video restore {}",
                short_id(&id)
            ));
        } else {
            app.ui.message(&format!("  to move it to the trash too: vsctl rm {}", short_id(&id)));
        }
    }
    Ok(())
}

/// Names the open copies of these videos without advising their removal. When the ids were piped from `vsctl duplicates -q`,
/// these are the last copies.
pub(super) async fn name_remaining(trashed: &[String], app: &App) -> Result<(), Failure> {
    for copy in copies_of(trashed, app).await?.values() {
        app.ui.message(&format!("still in the library: {}", sanitize(&copy.what)));
    }
    Ok(())
}

/// Returns the open copies of trashed videos by their ids, since two of the videos may have the same copy.
async fn copies_of(
    trashed: &[String],
    app: &App,
) -> Result<BTreeMap<String, v1::Exposure>, Failure> {
    let mut copies = BTreeMap::new();
    if !app.dry_run {
        for video in trashed {
            copies.extend(list(video, app).await?.into_iter().map(|copy| (copy.id.clone(), copy)));
        }
    }
    Ok(copies)
}

/// Names the more open copies of a private video, with the command that makes each private.
pub(super) async fn print_for_private(video: &v1::Video, app: &App) {
    if !video.private || video.status() == VideoStatus::Trashed {
        return;
    }

    // Only those who may change the video get a response.
    for copy in list(&video.id, app).await.unwrap_or_default() {
        app.ui.message(&format!("! {}", sanitize(&copy.what)));
        if !copy.remedy.is_empty() {
            let id = short_id(&copy.id);
            app.ui.message(&format!("  to make it private: vsctl video viewers {id} --nobody"));
        }
    }
}

/// Returns the exposures of a video that are other videos, and not links.
async fn list(video: &str, app: &App) -> Result<Vec<v1::Exposure>, Failure> {
    let request = v1::ExposuresRequest { video: video.to_owned(), ids: Vec::new() };
    let mut exposures = match app.query(request, rpc!(access.list_exposures)).await {
        // Somebody may have purged it since, and not every token may ask.
        Err(failure) if matches!(failure.code, ErrorCode::NotFound | ErrorCode::Denied) => {
            Vec::new()
        }
        listed => listed?.items,
    };
    exposures.retain(|exposure| exposure.is_video);
    Ok(exposures)
}
