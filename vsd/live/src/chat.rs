//! Reads, posts and moderates the messages beside a video.

use vs_core::{
    error::{ErrorCode, Failure},
    limit::{MESSAGE_CHARS_MAX, PAGE_ITEMS_MAX},
    sync::lock,
};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, moderate_chat_request::Action};
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::{
    access::{caller::Caller, limits::address_group},
    meta::{
        ChatCommand, Command, View,
        table::{
            Reason, Response, VideoAccess, VideoRecord,
            chats::{ChatMode, GUEST_SUFFIX, MessageRecord},
        },
    },
};
use vsd_library::videos::find::{asset_of, find_own_video, find_playable};

use crate::{
    hub::failure_of,
    service::{LiveService, MESSAGE_BURST, MESSAGE_BURST_OF_ADDRESS, MESSAGE_PERIOD, Writer},
};

const NAME_CHARS_MAX: usize = 40;
/// How far the present of a stream may be ahead of its recording.
const UNRECORDED_MS_MAX: u64 = 3_000;

impl LiveService {
    #[boxed]
    pub async fn read_chat(
        &self,
        caller: &Caller,
        request: &v1::ReadChatRequest,
    ) -> Result<v1::Chat, Failure> {
        // Players ask every second, which must not keep the leader busy.
        if request.viewer.is_none() {
            self.hub.meta.freshest().await;
        }
        let video = self.find_soon(caller, &request.video).await?;
        let state = self.hub.meta.local();
        let mut chat = self.describe_chat(&state.view(), caller, &video)?;

        let is_open_stream = chat.stream.as_ref().is_some_and(|stream| stream.state().is_open());
        if is_open_stream && let Some(viewer) = request.viewer {
            self.hub.presence.note_viewer(video.asset, viewer);
        }
        if chat.may_write || chat.may_moderate {
            let page = state.view().messages(video.id, request.after, PAGE_ITEMS_MAX as usize)?;
            chat.has_more = page.len() == PAGE_ITEMS_MAX as usize;
            chat.messages =
                page.into_iter().map(|(number, message)| to_wire(number, message)).collect();
        }
        Ok(chat)
    }

    /// Describes the chat of a video, without its messages.
    fn describe_chat(
        &self,
        view: &View<'_>,
        caller: &Caller,
        video: &VideoRecord,
    ) -> Result<v1::Chat, Failure> {
        let chat = view.chat(video.id)?;
        let may_moderate = caller.may_change(&video.access);
        let may_write = match chat.mode {
            _ if caller.is_screen() => false,
            ChatMode::Everyone => true,
            ChatMode::Accounts => !caller.is_guest(),
            ChatMode::Off => false,
        };

        Ok(v1::Chat {
            deleted: chat.deleted,
            posted: chat.posted,
            mode: mode_to_wire(chat.mode).into(),
            may_write,
            may_moderate,
            muted: if may_moderate { chat.muted.into_iter().collect() } else { Vec::new() },
            stream: view
                .stream(video.id)?
                .map(|stream| self.status(view, caller, video, &stream))
                .transpose()?,
            ..v1::Chat::default()
        })
    }

    #[boxed]
    pub async fn post_message(
        &self,
        call: &Call,
        request: v1::PostMessageRequest,
    ) -> Result<v1::ChatMessage, Failure> {
        let meta = &self.hub.meta;
        let state = meta.read().await?;
        let video = find_playable(&state.view(), &call.caller, &request.video)?;
        if !self.describe_chat(&state.view(), &call.caller, &video)?.may_write {
            return Err(failure_of(Reason::ChatOff));
        }

        let message = MessageRecord {
            author: author_of(&call.caller, &request.name)?,
            text: as_one_line(&request.text),
            position_ms: position_in(&state.view(), &video, request.position_ms)?,
            posted_ms: wall_ms(),
        };
        check_length("message", &message.text, MESSAGE_CHARS_MAX)?;
        self.count_message(call, &message.author)?;

        let command =
            Command::Chat { video: video.id, command: ChatCommand::Post(message.clone()) };
        let response = if request.dry_run {
            meta.dry_run(command).await?
        } else {
            meta.propose_for(call, command).await?
        };
        let Response::Chat { last_number } = response.into_result()? else {
            return Err(Failure::new(
                ErrorCode::Internal,
                "the log did not assign a message number",
            ));
        };
        Ok(to_wire(last_number, message))
    }

    /// Guests choose their names, so their address has a limit too.
    fn count_message(&self, call: &Call, author: &str) -> Result<(), Failure> {
        let now = self.began.elapsed();
        let account = if call.caller.is_guest() { None } else { call.caller.account() };
        let address = call.from.map(address_group);

        let sender =
            account.map_or_else(|| Writer::Guest(address, author.to_owned()), Writer::Account);
        if lock(&self.message_rate).try_take(&sender, now).is_err() {
            return Err(too_fast("you are posting too fast", MESSAGE_BURST));
        }
        if account.is_none() && lock(&self.message_rate_of_address).try_take(&address, now).is_err()
        {
            lock(&self.message_rate).give_back(&sender);
            let what = "guests at your IP address are posting too fast";
            return Err(too_fast(what, MESSAGE_BURST_OF_ADDRESS));
        }
        Ok(())
    }

    #[boxed]
    pub async fn moderate(
        &self,
        call: &Call,
        request: v1::ModerateChatRequest,
    ) -> Result<v1::Chat, Failure> {
        let unknown = || Failure::new(ErrorCode::Invalid, "missing or unknown chat change");
        let mute = |name: &str, is_muted| ChatCommand::Mute { author: as_one_line(name), is_muted };

        let command = match request.action.ok_or_else(unknown)? {
            Action::Delete(number) => ChatCommand::Delete { number },
            Action::Mute(name) => mute(&name, true),
            Action::Unmute(name) => mute(&name, false),
            Action::Mode(mode) => ChatCommand::SetMode { mode: mode_from_wire(mode)? },
        };
        self.change_chat(call, &request.video, command, request.dry_run).await
    }

    #[boxed]
    pub(crate) async fn restore_messages(
        &self,
        call: &Call,
        request: v1::RestoreMessagesRequest,
    ) -> Result<v1::Chat, Failure> {
        let from_wire = |message: &v1::ChatMessage| MessageRecord {
            author: as_one_line(&message.author),
            text: as_one_line(&message.text),
            position_ms: message.position_ms,
            posted_ms: message.posted_at_ms,
        };
        let command = ChatCommand::Restore {
            after: request.after,
            messages: request.messages.iter().map(from_wire).collect(),
        };
        self.change_chat(call, &request.video, command, false).await
    }

    async fn change_chat(
        &self,
        call: &Call,
        name: &str,
        command: ChatCommand,
        dry_run: bool,
    ) -> Result<v1::Chat, Failure> {
        let meta = &self.hub.meta;
        let video = find_own_video(&meta.read().await?.view(), &call.caller, name)?;
        let state = meta.change(call, Command::Chat { video: video.id, command }, dry_run).await?;
        self.describe_chat(&state.view(), &call.caller, &video)
    }
}

fn too_fast(what: &str, limit: u64) -> Failure {
    Failure::new(ErrorCode::Limited, what)
        .because(format!("the limit is {limit} messages in {} s", MESSAGE_PERIOD.as_secs()))
        .hint("wait a moment")
}

/// The name that a message is shown with. No account has a blank in its name, so a guest cannot
/// pass for one.
fn author_of(caller: &Caller, typed: &str) -> Result<String, Failure> {
    let name = Some(as_one_line(typed))
        .filter(|name| !name.is_empty())
        .unwrap_or_else(|| "Somebody".to_owned());
    check_length("name", &name, NAME_CHARS_MAX)?;

    Ok(match caller.holder() {
        Some(_) if caller.is_guest() => format!("{name}{GUEST_SUFFIX}"),
        Some(holder) => holder.account.name.clone(),
        None => name,
    })
}

/// Refuses a text that is too long. The log checks this too, but should not be sent a long text for
/// that.
fn check_length(what: &str, text: &str, chars_max: usize) -> Result<(), Failure> {
    if text.chars().nth(chars_max).is_some() {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("the {what} is longer than {chars_max} characters"),
        ));
    }
    Ok(())
}

fn as_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

fn position_in(
    view: &View<'_>,
    video: &VideoRecord,
    asked_ms: Option<u64>,
) -> Result<u64, Failure> {
    let recorded_ms = asset_of(view, video)?.duration_ms();
    let Some(stream) = view.stream(video.id)?.filter(|stream| stream.is_open()) else {
        return Ok(asked_ms.unwrap_or(0).min(recorded_ms));
    };

    let by_clock_ms =
        stream.running_take().map_or(0, |take| wall_ms().saturating_sub(take.origin_ms));
    let now_ms = by_clock_ms.clamp(recorded_ms, recorded_ms + UNRECORDED_MS_MAX);
    Ok(asked_ms.unwrap_or(now_ms).min(now_ms))
}

fn to_wire(
    number: u64,
    MessageRecord { author, text, position_ms, posted_ms }: MessageRecord,
) -> v1::ChatMessage {
    v1::ChatMessage { number, author, text, position_ms, posted_at_ms: posted_ms }
}

/// Returns the chat mode of a new stream or channel. Those who write beside a private one do not expect guests to read.
pub(crate) fn default_mode(
    view: &View<'_>,
    folder: &FolderPath,
    access: &VideoAccess,
) -> Result<ChatMode, Failure> {
    let is_restricted = access.viewers.is_some()
        || view.folder_rules()?.covering(folder, access.owner).next().is_some();
    Ok(if is_restricted { ChatMode::Accounts } else { ChatMode::Everyone })
}

pub fn mode_to_wire(mode: ChatMode) -> v1::ChatMode {
    match mode {
        ChatMode::Everyone => v1::ChatMode::Everyone,
        ChatMode::Accounts => v1::ChatMode::Accounts,
        ChatMode::Off => v1::ChatMode::Off,
    }
}

pub fn mode_from_wire(mode: i32) -> Result<ChatMode, Failure> {
    match v1::ChatMode::try_from(mode) {
        Ok(v1::ChatMode::Everyone) => Ok(ChatMode::Everyone),
        Ok(v1::ChatMode::Accounts) => Ok(ChatMode::Accounts),
        Ok(v1::ChatMode::Off) => Ok(ChatMode::Off),
        Err(_) => Err(Failure::new(ErrorCode::Invalid, "unknown chat mode")),
    }
}
