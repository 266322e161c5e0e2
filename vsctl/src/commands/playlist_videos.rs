//! The calls that put videos into playlists, for `vsctl playlist`, `vsctl share` and `vsctl import`.

use vs_client::rpc;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_wire::v1::{self, change_playlist_request::Change};
use vsctl_terminal::app::App;

use super::{names::find_video, widening::asking_if_wider};

/// As many videos as one call names.
pub(super) const VIDEOS_PER_CALL: usize = PAGE_ITEMS_MAX as usize;

/// Adds any number of videos. Where a link would then play a private one, it asks first.
pub(super) async fn add_videos(
    playlist: &str,
    place: v1::PlaceVideos,
    app: &App,
) -> Result<v1::ChangePlaylistResponse, Failure> {
    let mut all = v1::ChangePlaylistResponse::default();
    for videos in place.videos.chunks(VIDEOS_PER_CALL) {
        let position =
            if place.position > 0 { place.position.saturating_add(all.changed) } else { 0 };
        let added = asking_if_wider(app, async |may_widen| {
            let part = v1::PlaceVideos {
                videos: videos.to_vec(),
                before: place.before.clone(),
                position,
                may_widen,
            };
            change(playlist, Change::Add(part), app).await
        })
        .await?;
        all = v1::ChangePlaylistResponse { changed: all.changed + added.changed, ..added };
    }
    Ok(all)
}

pub(super) async fn change(
    playlist: &str,
    change: Change,
    app: &App,
) -> Result<v1::ChangePlaylistResponse, Failure> {
    let request = v1::ChangePlaylistRequest {
        dry_run: app.dry_run,
        ..v1::ChangePlaylistRequest::of(playlist, change)
    };
    app.mutate(request, rpc!(playlists.change_playlist)).await
}

pub(super) async fn resolve_all(typed: &[String], app: &App) -> Result<Vec<String>, Failure> {
    let mut names = Vec::new();
    for name in typed {
        names.push(app.resolve_video(name).await?);
    }
    Ok(names)
}

/// Fails unless each of these names is a video's.
pub(super) async fn find_videos(typed: &[String], app: &App) -> Result<Vec<v1::Video>, Failure> {
    let mut videos = Vec::new();
    for name in typed {
        videos.push(find_video(name, app).await?);
    }
    Ok(videos)
}
