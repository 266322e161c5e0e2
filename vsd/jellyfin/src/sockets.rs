//! The WebSockets that apps keep open. They carry signs of life, and the commands with which one
//! app controls the player of another one of its account.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard},
    time::Duration,
};

use futures::{SinkExt, StreamExt};
use hyper::upgrade::OnUpgrade;
use hyper_util::rt::TokioIo;
use serde::Serialize;
use tokio::{
    sync::mpsc,
    time::{Instant, interval, sleep, timeout},
};
use tokio_websockets::{Limits, Message as Frame, ServerBuilder};
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::AccountId,
    sync::lock,
};
use vsd_access::credential::Credential;
use vsd_base::{http::problem::not_found, metrics::Metrics};
use vsd_meta::Meta;

use crate::protocol::{
    client::Client,
    ids::ItemId,
    values::{Ticks, to_json},
};

/// The most sockets of one gateway, and of one account there.
const SOCKETS_MAX: usize = 1_000;
const ACCOUNT_SOCKETS_MAX: usize = 50;
const MESSAGE_BYTES_MAX: usize = 16 << 10;
const WAITING_COMMANDS_MAX: usize = 16;
/// Apps are told this, and then send a sign of life twice as often.
const SILENCE_MAX: Duration = Duration::from_secs(60);
/// How often it is checked that the log-in has not ended.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// The pause after each message of an app, which limits their rate.
const MESSAGE_PAUSE: Duration = Duration::from_millis(100);

/// What is sent to an app.
#[derive(Debug, Serialize)]
#[serde(tag = "MessageType", content = "Data", rename_all_fields = "PascalCase")]
pub(crate) enum Message {
    ForceKeepAlive(u64),
    KeepAlive,
    Play {
        play_command: &'static str,
        item_ids: Vec<ItemId>,
        start_index: Option<u16>,
        start_position_ticks: Option<Ticks>,
        audio_stream_index: Option<i32>,
        subtitle_stream_index: Option<i32>,
        controlling_user_id: ItemId,
    },
    Playstate {
        command: &'static str,
        seek_position_ticks: Option<Ticks>,
    },
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct Envelope {
    message_id: ItemId,
    #[serde(flatten)]
    message: Message,
}

/// An app that is logged in.
#[derive(Clone, Debug)]
pub(crate) struct App {
    pub(crate) account: AccountId,
    /// The hash of its token.
    pub(crate) login: Hash,
    pub(crate) client: Client,
}

impl App {
    pub(crate) fn session_id(&self) -> ItemId {
        ItemId::of_hash(self.login)
    }
}

#[derive(Debug)]
struct Socket {
    app: App,
    /// The channel for commands to the app. It closes when the socket does.
    commands: mpsc::Sender<Message>,
}

/// The sockets at this gateway, oldest first.
#[derive(Debug, Default)]
pub(crate) struct Sockets(Mutex<Vec<Socket>>);

impl Sockets {
    /// Serves a socket as soon as the response to its request is sent.
    pub(crate) fn accept(&self, meta: Meta, app: App, upgrade: OnUpgrade) -> Result<(), Failure> {
        let mut open = self.open();
        let of_account = open.iter().filter(|socket| socket.app.account == app.account).count();
        if open.len() >= SOCKETS_MAX || of_account >= ACCOUNT_SOCKETS_MAX {
            return Err(Failure::new(ErrorCode::Limited, "too many apps are connected")
                .hint("close one of them"));
        }

        let (commands, received) = mpsc::channel(WAITING_COMMANDS_MAX);
        tokio::spawn(Box::pin(serve(meta, app.login, upgrade, received)));
        open.push(Socket { app, commands });
        Ok(())
    }

    /// The connected apps of an account, each once.
    pub(crate) fn apps_of(&self, account: AccountId) -> Vec<App> {
        let open = self.open();
        let own = open.iter().map(|socket| &socket.app).filter(|app| app.account == account);
        BTreeMap::from_iter(own.map(|app| (app.login, app.clone()))).into_values().collect()
    }

    /// Sends a command to the newest socket of a session of this account.
    pub(crate) fn send(
        &self,
        account: AccountId,
        session: ItemId,
        command: Message,
    ) -> Result<(), Failure> {
        let open = self.open();
        let socket =
            open.iter().rfind(|it| it.app.account == account && it.app.session_id() == session);
        let socket = socket.ok_or_else(|| not_found("such app is connected to your account"))?;
        socket
            .commands
            .try_send(command)
            .map_err(|_| Failure::new(ErrorCode::Limited, "that app has too many pending commands"))
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        to.total("jellyfin_sockets", "Open WebSockets to Jellyfin apps.", self.open().len() as u64);
    }

    fn open(&self) -> MutexGuard<'_, Vec<Socket>> {
        let mut sockets = lock(&self.0);
        sockets.retain(|socket| !socket.commands.is_closed());
        sockets
    }
}

/// Runs until the app leaves, falls silent or is logged out.
async fn serve(meta: Meta, login: Hash, upgrade: OnUpgrade, mut commands: mpsc::Receiver<Message>) {
    let Ok(Ok(connection)) = timeout(SILENCE_MAX, upgrade).await else { return };
    let limits = Limits::default().max_payload_len(Some(MESSAGE_BYTES_MAX));
    let mut socket = ServerBuilder::new().limits(limits).serve(TokioIo::new(connection));

    let mut checks = interval(CHECK_INTERVAL);
    let mut heard = Instant::now();
    let mut outgoing = Some(Message::ForceKeepAlive(SILENCE_MAX.as_secs()));
    while heard.elapsed() < SILENCE_MAX && is_logged_in(&meta, login) {
        if let Some(frame) = outgoing.and_then(frame_of)
            && !matches!(timeout(SILENCE_MAX, socket.send(frame)).await, Ok(Ok(())))
        {
            return;
        }

        outgoing = tokio::select! {
            _ = checks.tick() => None,
            Some(command) = commands.recv() => Some(command),
            received = socket.next() => {
                let Some(Ok(frame)) = received else { return };
                heard = Instant::now();
                sleep(MESSAGE_PAUSE).await;
                is_keep_alive(&frame).then_some(Message::KeepAlive)
            }
        };
    }
}

fn is_logged_in(meta: &Meta, login: Hash) -> bool {
    let caller = Credential::App(login).caller_in(&meta.local().view());
    caller.is_ok_and(|caller| caller.holder().is_some())
}

fn is_keep_alive(frame: &Frame) -> bool {
    frame.as_text().is_some_and(|text| text.contains("\"KeepAlive\""))
}

fn frame_of(message: Message) -> Option<Frame> {
    let envelope = Envelope { message_id: ItemId(Uuid::new_v4()), message };
    Some(Frame::text(to_json(&envelope).ok()?.to_string()))
}
