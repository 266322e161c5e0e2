//! Positions, watched marks and favourites. They are the ones that `vsplay` and the pages use.

use axum::http::Method;
use jiff::Timestamp;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vs_library::watching::lookup_ms_max;
use vs_wire::v1::{self, change_playlist_request::Change};
use vsd_base::{
    http::problem::{Reply, invalid},
    system::wall_ms,
};

use crate::{
    items::{query::all_videos_in, target::Target},
    protocol::{
        ids::ItemId,
        path::user_in,
        values::{no_content, reply},
    },
    request::AppRequest,
};

/// The most videos of a series or a folder that are marked at once.
const MARKED_MAX: usize = 5_000;

/// Counts a view. The position is left alone, since a player may not have gone there yet.
pub(crate) async fn started(request: AppRequest) -> Reply {
    let ItemId(video) = reported_item(&request)?;
    let found = request.library().find_playable_soon(request.caller(), &video.to_string()).await?;
    request.library().count_view_later(found.video.id)?;
    no_content()
}

/// A report while a video plays, or when it has stopped.
///
/// As in our own players, the first moments of a video do not erase a later position. A player reports
/// them while it is loading, and when somebody has chosen to start over by mistake.
pub(crate) async fn position(request: AppRequest) -> Reply {
    let shown = request.video(reported_item(&request)?).await?;
    let position_ms = request.params.time_ms("PositionTicks")?.unwrap_or(0);

    let first_moments_ms = lookup_ms_max(shown.asset.duration_ms());
    let would_erase =
        position_ms < first_moments_ms && shown.progress.position_ms >= first_moments_ms;
    if position_ms > 0 && !would_erase {
        let video = shown.video.id.to_string();
        let report = v1::SetPositionRequest { video, position_ms, ..Default::default() };
        request.library().set_position(request.caller(), report).await?;
    }
    no_content()
}

/// `POST` sets the mark of a video or of all in an item, and `DELETE` takes it away.
pub(crate) async fn mark_watched(request: AppRequest) -> Reply {
    check_own_user(&request)?;
    let target = request.target_of(request.item()?).await?;
    set_watched(&request, &target, request.head.method == Method::POST).await?;
    user_data(request).await
}

/// Marks a video as a favourite on `POST`, and unmarks it on `DELETE`. Other items stay unmarked,
/// as the response shows.
pub(crate) async fn mark_favourite(request: AppRequest) -> Reply {
    check_own_user(&request)?;
    if let Target::Video(video) = request.target_of(request.item()?).await? {
        set_favourite(&request, video, request.head.method == Method::POST).await?;
    }
    user_data(request).await
}

pub(crate) async fn user_data(request: AppRequest) -> Reply {
    reply(&request.describe(&request.target_of(request.item()?).await?).await?.user_data)
}

/// What an app has noted while it played a download without a connection.
///
/// Findroid sends all that it knows of the video, however old that is, and no date. So this only ever
/// sets marks and positions, and never clears what was set elsewhere meanwhile.
pub(crate) async fn set_user_data(request: AppRequest) -> Reply {
    check_own_user(&request)?;
    let params = &request.params;
    let video = request.video(request.item()?).await?.video.id;
    let position_ms = params.time_ms("PlaybackPositionTicks")?.unwrap_or(0);
    let watched = params.flag("Played").filter(|is_watched| *is_watched);

    if position_ms > 0 || watched.is_some() {
        // JellyPlex-Watched sends its present time, without a zone, where it knows no date.
        let played_at = match params.parsed::<Timestamp>("LastPlayedDate") {
            Err(_) if params.parsed::<jiff::civil::DateTime>("LastPlayedDate").is_ok() => None,
            parsed => parsed?,
        };
        let played_ms = played_at.map(|at| at.as_millisecond().try_into().unwrap_or(0));
        let age_ms = played_ms.map(|at_ms| wall_ms().saturating_sub(at_ms));
        let report =
            v1::SetPositionRequest { video: video.to_string(), position_ms, watched, age_ms };
        request.library().set_position(request.caller(), report).await?;
    }

    if params.flag("IsFavorite") == Some(true) {
        set_favourite(&request, video, true).await?;
    }
    user_data(request).await
}

async fn set_watched(
    request: &AppRequest,
    target: &Target,
    is_watched: bool,
) -> Result<(), Failure> {
    let mut videos = request.ids_in(&all_videos_in(target), MARKED_MAX + 1).await?;
    let later_parts = request.related_to(target).await?.later_parts;
    videos.extend(later_parts.into_iter().map(|part| part.video.id));
    if videos.len() > MARKED_MAX {
        return Err(invalid(format!("cannot mark more than {MARKED_MAX} videos at once"))
            .hint("mark its seasons or subfolders instead"));
    }

    for video in videos {
        let mark = v1::SetPositionRequest {
            video: video.to_string(),
            watched: Some(is_watched),
            ..Default::default()
        };
        request.library().set_position(request.caller(), mark).await?;
        tokio::task::coop::consume_budget().await;
    }
    Ok(())
}

async fn set_favourite(
    request: &AppRequest,
    video: VideoId,
    is_favourite: bool,
) -> Result<(), Failure> {
    let videos = vec![video.to_string()];
    let change = if is_favourite {
        Change::Add(v1::PlaceVideos { videos, ..Default::default() })
    } else {
        Change::Remove(v1::RemoveVideos { videos })
    };

    let change = v1::ChangePlaylistRequest {
        playlist: "Favourites".to_owned(),
        change: Some(change),
        dry_run: false,
    };
    request.library().change_playlist(&request.call, change).await.map(drop)
}

/// The older routes of reports name the item in their path.
fn reported_item(request: &AppRequest) -> Result<ItemId, Failure> {
    request.variables.item().map_or_else(|| request.params.required("ItemId"), Ok)
}

/// Marks that are meant for another user must not land on the caller.
fn check_own_user(request: &AppRequest) -> Result<(), Failure> {
    let own = ItemId(request.login()?.account.id.0);
    let named =
        user_in(request.head.uri.path()).or_else(|| request.params.text("userId")?.parse().ok());
    if named.is_some_and(|user| user != own && !user.0.is_nil()) {
        return Err(Failure::new(
            ErrorCode::Denied,
            "an app can only mark videos for its own account",
        ));
    }
    Ok(())
}
