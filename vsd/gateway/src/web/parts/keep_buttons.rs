//! The buttons that put a video into the caller's playlists.

use maud::{Html, html};
use vs_wire::v1::{self, PlaylistKind};
use vsd_base::call::Call;

use super::urls::with_query;

/// With script they change nothing else of the page, so the video plays on (`assets/keep.js`).
pub(crate) fn keep_buttons(
    call: &Call,
    video: &v1::Video,
    detail: &v1::VideoDetail,
    back: &str,
) -> Html {
    let toggle = |kind: PlaylistKind, label: &str, is_in: bool| {
        html! {
            form.keep method="post" action={ "/playlist/" (kind.name()) } data-playlist=(kind.name()) {
                input type="hidden" name="video" value=(video.id);
                input type="hidden" name="back" value=(back);
                button name="action" value=(if is_in { "remove" } else { "add" }) aria-pressed=(is_in) { (label) }
            }
        }
    };

    html! {
        (toggle(PlaylistKind::Favourites, "Favourite", video.is_favourite))
        (toggle(PlaylistKind::WatchLater, "Watch later", detail.is_for_later))
        @if call.caller.may_make_playlists() {
            a.button href=(with_query("/playlist", &[("video", &video.id), ("back", back)])) { "Add to playlist" }
        }
    }
}
