//! The pages of a channel, which show what is on or comes next. `assets/streams/channel.js` loads them again
//! when that changes.

use axum::extract::State;
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use uuid::Uuid;
use vs_core::error::Failure;
use vs_wire::v1::{self, StreamState};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, Params},
    },
};

use super::{
    about::WatchQueue,
    screen::{PlayerContext, Screen},
};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        assets::asset_url,
        frame::Frame,
        share_link::{oembed_link, preview},
        urls::{self, ClipList},
    },
};

#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct ChannelParams {
    /// The last recording is played, until a stream is live.
    recording: bool,
}

/// A channel as a page shows it.
struct ChannelView {
    channel: v1::Channel,
    /// `None` while it is off the air.
    screen: Option<Screen>,
    is_recording: bool,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(params): Params<ChannelParams>,
) -> Reply {
    let view = ChannelView::of(&gateway, &call, &name, params, PlayerContext::Page).await?;
    let channel = &view.channel;

    let content = html! {
        .heading.channel {
            h2 dir="auto" { (channel.name) }
            @if view.screen.is_some() { (view.other_choice()) }
            @if channel.may_change {
                a.button href=(urls::channel_settings(&channel.id)) { "Settings and key" }
            }
        }
        @if let Some(screen) = &view.screen {
            (screen.article(&call, &WatchQueue::nothing(ClipList::default())))
        } @else {
            .film { (view.off_air()) p.description dir="auto" { (channel.description) } }
        }
    };

    let base = gateway.access.link_base(&call);
    let path = call.link.clone().unwrap_or_else(|| urls::channel_page(&channel.id));
    let head = html! {
        (preview(&call, &base, &channel.name, &channel.description, None))
        (oembed_link(&call, &base, &path))
        (view.follower(&call))
    };
    Ok(Frame { head, ..view.frame() }.around(&call, content))
}

/// The page that has only the player. It takes no name, which another site could guess.
pub(crate) async fn embedded(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath<Uuid>,
    Params(params): Params<ChannelParams>,
) -> Reply {
    let view =
        ChannelView::of(&gateway, &call, &id.to_string(), params, PlayerContext::Embedded).await?;
    let content = match &view.screen {
        Some(screen) => html! { (screen.markup) .channel-choice { (view.other_choice()) } },
        None => view.off_air(),
    };
    Ok(Frame { head: view.follower(&call), ..view.frame() }.embedded(&call, content))
}

impl ChannelView {
    async fn of(
        gateway: &Gateway,
        call: &Call,
        name: &str,
        params: ChannelParams,
        context: PlayerContext,
    ) -> Result<Self, Failure> {
        let channel = gateway.live().channel(call, name).await?;
        let is_recording = params.recording && offers_recording(&channel);
        let current = channel.current.as_ref().map(|stream| &stream.video);

        let screen = match if is_recording { Some(&channel.last_recording) } else { current } {
            Some(video) => Some(Screen::of(gateway, call, video.into(), context).await?),
            None => None,
        };
        Ok(Self { channel, screen, is_recording })
    }

    fn frame(&self) -> Frame<'_> {
        match &self.screen {
            Some(screen) => screen.frame(&self.channel.name),
            None => Frame { is_live: true, ..Frame::titled(&self.channel.name) },
        }
    }

    /// The script that follows the channel, with what the page shows.
    fn follower(&self, call: &Call) -> Html {
        let current = self.channel.current.as_ref().map(|stream| &stream.video);
        html! {
            script #channel type="module" src=(asset_url("streams/channel.js"))
                data-url=(urls::channel_status(call, &self.channel.id))
                data-video=[current] data-recording[self.is_recording] {}
        }
    }

    fn off_air(&self) -> Html {
        html! {
            .off-air {
                p { bdi { (self.channel.name) } " is off the air. The next stream will start here automatically." }
                (self.other_choice())
            }
        }
    }

    /// The way to the last recording, or back from it.
    fn other_choice(&self) -> Html {
        html! {
            @if self.is_recording {
                a #other-choice.button href="?" { "Back to the channel" }
            } @else if offers_recording(&self.channel) {
                a #other-choice.button href="?recording=true" { "Watch the last recording" }
            }
        }
    }
}

fn offers_recording(channel: &v1::Channel) -> bool {
    let is_live =
        channel.current.as_ref().is_some_and(|stream| stream.state() == StreamState::Live);
    !is_live && !channel.last_recording.is_empty()
}
