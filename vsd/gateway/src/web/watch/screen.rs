//! What the pages that play a video have in common: a player, or the reason why there is none.

use maud::{Html, html};
use vs_core::{error::Failure, state::NodeState};
use vs_wire::v1::{self, StreamState, VideoStatus};
use vsd_base::call::Call;
use vsd_core_state::meta::table::Role;
use vsd_library::videos::{find::VideoRef, lookup::PlayableVideo};
use vsd_meta::service::cluster_view::addrs_with_role;

use super::{
    about::{About, WatchQueue},
    player::Player,
    stream,
    track_menus::ChosenTracks,
};
use crate::{
    state::Gateway,
    web::parts::{chat, errors::for_people, frame::Frame},
};

const OTHER_GATEWAYS_MAX: usize = 8;

/// The kind of page that a player is in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PlayerContext {
    /// In a page of the library, which remembers where its viewer is.
    Page,
    /// In a frame of another site.
    Embedded,
    /// Above the marks of a clip.
    Trimming,
}

/// A video as a page shows it.
pub(crate) struct Screen {
    pub(crate) video: v1::Video,
    pub(super) found: PlayableVideo,
    detail: v1::VideoDetail,
    pub(crate) markup: Html,
    may_change: bool,
    /// The size of its file, if it was a stream.
    recording_bytes: Option<u64>,
    script: Option<&'static str>,
    gateways: Vec<String>,
}

impl Screen {
    pub(crate) async fn of(
        gateway: &Gateway,
        call: &Call,
        wanted: VideoRef<'_>,
        context: PlayerContext,
    ) -> Result<Self, Failure> {
        Self::with_tracks(gateway, call, wanted, context, &ChosenTracks::default()).await
    }

    /// The screen of a video that follows another, in which these tracks were chosen.
    pub(super) async fn with_tracks(
        gateway: &Gateway,
        call: &Call,
        wanted: VideoRef<'_>,
        context: PlayerContext,
        chosen: &ChosenTracks,
    ) -> Result<Self, Failure> {
        let caller = &call.caller;
        let library = gateway.library();
        let (mut detail, found) = library.find_for_page(caller, wanted).await?;
        let video = detail.video.take().unwrap_or_default();
        let may_change = context != PlayerContext::Embedded && found.may_be_changed_by(caller);

        let mut media = None;
        if video.status() == VideoStatus::Ready {
            media = Some(gateway.open_found(&found).await?);
        }
        let recording_bytes =
            media.as_ref().and_then(|media| Some(media.recording()?.as_original().bytes));

        let gateways = other_gateways(gateway);
        let (markup, script) = match media.as_ref().and_then(|media| media.playable().ok()) {
            Some(presentation) => {
                let languages =
                    if context == PlayerContext::Page { library.languages(caller)? } else { None };
                let chapters = &detail.chapters;
                let player = Player {
                    video: &video,
                    presentation,
                    chapters,
                    gateways: &gateways,
                    languages,
                    chosen,
                    // Whoever looks for the place to cut must be able to play all of it.
                    marks: if context == PlayerContext::Trimming { &[] } else { &detail.marks },
                    skips: if context == PlayerContext::Page {
                        library.skips(caller)?
                    } else {
                        None
                    },
                };
                (player.markup(call), Some("player/player.js"))
            }
            None if video.stream().is_open() => {
                (stream::markup(call, &video, &gateways), Some("streams/watch.js"))
            }
            None => (why_not_playable(&video, may_change), None),
        };
        Ok(Self { video, found, detail, markup, may_change, recording_bytes, script, gateways })
    }

    /// The player, what is known of its video, and the messages.
    pub(super) fn article(&self, call: &Call, queue: &WatchQueue) -> Html {
        let &Self { ref video, ref detail, may_change, recording_bytes, .. } = self;
        let about = About { video, detail, queue, may_change, recording_bytes };
        let has_chat_beside = video.stream() != StreamState::None;

        html! {
            article.film.streaming[has_chat_beside] {
                (self.markup)
                #about { (about.markup(call)) }
                (chat::markup(call, video.stream()))
            }
        }
    }

    /// A frame that lets its player work.
    pub(crate) fn frame<'a>(&'a self, title: &'a str) -> Frame<'a> {
        Frame { gateways: &self.gateways, player: self.script, ..Frame::titled(title) }
    }
}

/// The origins at which the player goes on if this gateway dies.
fn other_gateways(gateway: &Gateway) -> Vec<String> {
    // A browser would send them no cookie.
    if !gateway.meta().tls().is_open() {
        return Vec::new();
    }

    // A Content-Security-Policy has no syntax for IPv6 addresses.
    let fits_policy =
        |addr: &str| addr.chars().all(|c| c.is_ascii_alphanumeric() || ".-:".contains(c));
    let mut cluster = gateway.meta().cluster_state();
    cluster.nodes.retain(|other| other.id != gateway.node_id().0 && fits_policy(&other.addr));

    let addrs = gateway_addrs(&cluster).into_iter().take(OTHER_GATEWAYS_MAX);
    addrs.map(|addr| format!("http://{addr}")).collect()
}

/// The gateways that are up, and then those that may come back. A page keeps its list for hours,
/// so a few late heartbeats must not empty it.
fn gateway_addrs(cluster: &v1::ClusterState) -> Vec<String> {
    let silent = cluster.nodes.iter().filter(|node| node.status().is_silent());
    let (gateways, others): (Vec<_>, Vec<_>) =
        silent.partition(|node| node.has_role(Role::Gateway));
    // Only a heartbeat tells whether a node is a gateway.
    let unreported = others.into_iter().filter(|node| node.status() == NodeState::Unknown);

    let mut addrs = addrs_with_role(cluster, Role::Gateway);
    addrs.extend(gateways.into_iter().chain(unreported).map(|node| node.addr.clone()));
    addrs
}

fn why_not_playable(video: &v1::Video, may_change: bool) -> Html {
    match video.status() {
        VideoStatus::Trashed => html! {
            form.note method="post" {
                "This video is in the trash. "
                @if may_change { button name="action" value="restore" { "Restore" } }
            }
        },
        VideoStatus::Failed => html! {
            .note {
                p { "This file cannot be played." }
                @if let Some(why) = for_people(&video.note) { p.sentence { (why) } }
            }
        },
        _ => html! { p.note data-reload { "This video is being prepared." } },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silent_gateways_are_listed_after_those_that_are_up() {
        let node = |addr: &str, state: NodeState, role: Role| v1::NodeInfo {
            addr: addr.to_owned(),
            state: state.as_str().to_owned(),
            roles: vec![role.as_str().to_owned()],
            ..v1::NodeInfo::default()
        };
        let nodes = vec![
            node("suspect", NodeState::Suspect, Role::Gateway),
            node("unreported", NodeState::Unknown, Role::Storage),
            node("other role", NodeState::Suspect, Role::Storage),
            node("down", NodeState::Down, Role::Gateway),
            node("removed", NodeState::Out, Role::Gateway),
            node("up", NodeState::Up, Role::Gateway),
        ];

        let cluster = v1::ClusterState { nodes, ..v1::ClusterState::default() };
        assert_eq!(gateway_addrs(&cluster), ["up", "suspect", "down", "unreported"]);
    }
}
