//! Puts the video that plays into Favourites or Watch later, or takes it out.

use vs_client::{connect::FailoverClient, rpc};
use vs_core::{error::Failure, id::VideoId};
use vs_wire::v1::{self, PlaylistKind};

use super::{
    outbox::Outbox,
    transfer::{EngineEvent, EventSender},
};

const CALL_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(3);

/// Returns at once. The outcome comes as a notice.
pub(super) fn toggle(
    video: VideoId,
    playlist: PlaylistKind,
    cluster: FailoverClient,
    outbox: &Outbox,
    events: EventSender,
) {
    let at_exit = outbox.clone();
    outbox.send(async move {
        let outcome = change(video, playlist, &cluster).await;
        let text = outcome
            .clone()
            .unwrap_or_else(|failure| format!("the playlist was not changed: {failure}"));
        if events.send(EngineEvent::Notice(text.clone())).await.is_err() && outcome.is_err() {
            at_exit.report_at_exit(&text);
        }
    });
}

async fn change(
    video: VideoId,
    playlist: PlaylistKind,
    cluster: &FailoverClient,
) -> Result<String, Failure> {
    let request = v1::GetVideoRequest { video: video.to_string(), ..Default::default() };
    let detail = cluster.query(CALL_TIMEOUT, request, rpc!(meta.get_video)).await?.value;
    let was_in = match playlist {
        PlaylistKind::Favourites => detail.video.is_some_and(|video| video.is_favourite),
        _ => detail.is_for_later,
    };

    let request =
        v1::ChangePlaylistRequest::setting(playlist.name(), vec![video.to_string()], !was_in);
    let changed =
        cluster.query(CALL_TIMEOUT, request, rpc!(playlists.change_playlist)).await?.value;
    let name = changed.playlist.unwrap_or_default().name;
    Ok(if was_in { format!("removed from {name}") } else { format!("added to {name}") })
}
