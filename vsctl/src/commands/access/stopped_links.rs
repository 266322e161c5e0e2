//! Names the links that a restriction has stopped, and offers to keep them.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::app::App;

use crate::commands::widening::agrees;

/// Names the stopped links of these videos, of which it needs the whole ids.
pub(crate) async fn offer_for_videos(ids: &[String], app: &App) -> Result<(), Failure> {
    offer(v1::StoppedLinksRequest { videos: ids.to_vec(), folder: None }, app).await
}

/// Names the stopped links of all that is in a folder.
pub(crate) async fn offer_for_folder(folder: &str, app: &App) -> Result<(), Failure> {
    offer(v1::StoppedLinksRequest { videos: Vec::new(), folder: Some(folder.to_owned()) }, app)
        .await
}

async fn offer(request: v1::StoppedLinksRequest, app: &App) -> Result<(), Failure> {
    if app.dry_run {
        return Ok(());
    }
    let links = match app.query(request, rpc!(access.list_stopped_links)).await {
        // A node of the previous release stops no links.
        Err(failure) if failure.code == ErrorCode::NotSupported => return Ok(()),
        listed => listed?.items,
    };

    for v1::StoppedLink { id, what, may_keep, videos } in links {
        app.ui.message(&format!("! {}", sanitize(&what)));
        if !may_keep {
            continue;
        }

        if app.ui.asks() && agrees("keep that link playing?", app).await? {
            let request = v1::ResumeLinksRequest { ids: vec![id], videos, dry_run: false };
            app.mutate(request, rpc!(access.resume_links)).await?;
            app.ui.message("✓ resumed the link");
        } else {
            let only =
                Vec::from_iter(videos.iter().map(|video| format!(" --video {}", short_id(video))));
            app.ui.message(&format!("  to keep it: vsctl share resume {id}{}", only.concat()));
        }
    }
    Ok(())
}
