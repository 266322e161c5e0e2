//! The apps of the caller's account that are connected to this gateway, and commands for their players.

use axum::{
    http::{StatusCode, header},
    response::IntoResponse,
};
use headers::{HeaderMapExt, SecWebsocketAccept, SecWebsocketKey};
use hyper::upgrade::OnUpgrade;
use serde::Serialize;
use vs_core::error::Failure;
use vsd_base::{
    http::problem::{Reply, invalid},
    system::wall_ms,
};

use crate::{
    items::query::{PAGE_ITEMS_MAX, all_videos_in},
    protocol::{
        ids::ItemId,
        values::{Date, no_content, reply},
    },
    request::AppRequest,
    server::server_id,
    sockets::{App, Message},
};

const PLAY_COMMANDS: [&str; 3] = ["PlayNow", "PlayNext", "PlayLast"];
const PLAYER_COMMANDS: [&str; 9] = [
    "Stop",
    "Pause",
    "Unpause",
    "PlayPause",
    "Seek",
    "NextTrack",
    "PreviousTrack",
    "Rewind",
    "FastForward",
];

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Session {
    id: ItemId,
    server_id: ItemId,
    user_id: ItemId,
    client: String,
    application_version: String,
    device_id: String,
    device_name: String,
    has_custom_device_name: bool,
    is_active: bool,
    last_activity_date: Date,
    last_playback_check_in: Date,
    playable_media_types: [&'static str; 1],
    supported_commands: [&'static str; 0],
    supports_media_control: bool,
    supports_remote_control: bool,
    play_state: PlayState,
}

/// What a session plays is not kept, so each is described as idle.
#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct PlayState {
    can_seek: bool,
    is_paused: bool,
    is_muted: bool,
    repeat_mode: &'static str,
    playback_order: &'static str,
}

impl Session {
    /// The caller's session, before it has a socket.
    pub(super) fn own(request: &AppRequest) -> Result<Self, Failure> {
        Ok(Self::of(request, own_app(request)?, false))
    }

    fn of(request: &AppRequest, app: App, has_socket: bool) -> Self {
        Self {
            id: app.session_id(),
            server_id: server_id(request.meta()),
            user_id: ItemId(app.account.0),
            client: app.client.app,
            application_version: app.client.version,
            device_id: app.client.device_id,
            device_name: app.client.device,
            has_custom_device_name: false,
            play_state: PlayState {
                can_seek: false,
                is_paused: false,
                is_muted: false,
                repeat_mode: "RepeatNone",
                playback_order: "Default",
            },
            is_active: true,
            last_activity_date: Date(wall_ms().cast_signed()),
            last_playback_check_in: Date(0),
            playable_media_types: ["Video"],
            supported_commands: [],
            supports_media_control: has_socket,
            supports_remote_control: has_socket,
        }
    }
}

fn own_app(request: &AppRequest) -> Result<App, Failure> {
    let login = request.login()?;
    Ok(App { account: login.account.id, login: login.token.hash, client: request.client.clone() })
}

/// The caller is always among them, or the mpv shim would disconnect.
pub(crate) async fn list(request: AppRequest) -> Reply {
    let own = own_app(&request)?;
    let mut others = request.server.sockets.apps_of(own.account);
    let has_socket = others.iter().any(|app| app.login == own.login);
    others.retain(|app| app.login != own.login);

    let mut sessions = vec![Session::of(&request, own, has_socket)];
    sessions.extend(others.into_iter().map(|app| Session::of(&request, app, true)));
    reply(&sessions)
}

pub(crate) async fn socket(mut request: AppRequest) -> Reply {
    let upgrade = request.head.extensions.remove::<OnUpgrade>();
    let (upgrade, key) =
        upgrade.zip(request.head.headers.typed_get::<SecWebsocketKey>()).ok_or_else(|| {
            invalid("this route requires a WebSocket")
                .hint("proxies must forward the Upgrade header")
        })?;
    request.server.sockets.accept(request.meta().clone(), own_app(&request)?, upgrade)?;

    let protocol = [(header::CONNECTION, "Upgrade"), (header::UPGRADE, "websocket")];
    let mut response = (StatusCode::SWITCHING_PROTOCOLS, protocol).into_response();
    response.headers_mut().typed_insert(SecWebsocketAccept::from(key));
    Ok(response)
}

/// Has another app play videos, or those in one series, folder or playlist.
pub(crate) async fn play(request: AppRequest) -> Reply {
    let params = &request.params;
    let mut item_ids: Vec<ItemId> = params.parsed_list("itemIds")?;
    if let [only] = item_ids[..] {
        let videos =
            request.ids_in(&all_videos_in(&request.target_of(only).await?), PAGE_ITEMS_MAX).await?;
        item_ids = videos.into_iter().map(|video| ItemId(video.0)).collect();
    }
    if item_ids.is_empty() {
        return Err(invalid("itemIds contains no videos").into());
    }

    let command = Message::Play {
        play_command: one_of(&PLAY_COMMANDS, params.text("playCommand"))?,
        item_ids,
        start_index: params.parsed("startIndex")?,
        start_position_ticks: params.parsed("startPositionTicks")?,
        audio_stream_index: params.parsed("audioStreamIndex")?,
        subtitle_stream_index: params.parsed("subtitleStreamIndex")?,
        controlling_user_id: ItemId(request.login()?.account.id.0),
    };
    send(&request, command)
}

/// Pauses, stops or moves the player of another app.
pub(crate) async fn control(request: AppRequest) -> Reply {
    let command = Message::Playstate {
        command: one_of(&PLAYER_COMMANDS, request.variables.get("command"))?,
        seek_position_ticks: request.params.parsed("seekPositionTicks")?,
    };
    send(&request, command)
}

fn send(request: &AppRequest, command: Message) -> Reply {
    request.server.sockets.send(
        request.login()?.account.id,
        request.variable("session")?,
        command,
    )?;
    no_content()
}

/// Android TV crashes on a command that it does not know, so only these are passed on.
fn one_of(commands: &[&'static str], asked: Option<&str>) -> Result<&'static str, Failure> {
    let known = commands.iter().find(|it| it.eq_ignore_ascii_case(asked.unwrap_or_default()));
    known
        .copied()
        .ok_or_else(|| invalid(format!("the command must be one of {}", commands.join(", "))))
}
