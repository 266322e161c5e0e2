//! The page on which the owner of a channel gets its key, schedules its streams and changes it.

use std::time::Duration;

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use jiff::tz::TimeZone;
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    token::Secret,
};
use vs_wire::v1::{self, ChannelAction};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::InPath},
};

use super::{fields, list::state_of_channel};
use crate::{
    caching::NOT_STORED,
    live::{
        channels::{ChannelEdit, NewChannel},
        streams::NewStream,
    },
    state::{Gateway, Shared},
    web::parts::{
        chat,
        errors::form_again,
        forms::{Fields, Question},
        frame::Frame,
        shown::{EditForm, Setting},
        urls,
        words::span,
    },
};

/// The waits for a publisher to choose from, in minutes.
const GRACE_MINUTES: [u64; 6] = [1, 2, 5, 10, 30, 60];

#[derive(Clone, Copy, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
enum Action {
    /// Opens the page that sends camera or screen.
    GoLive,
    Schedule,
    Save,
    NewKey,
    Remove,
}

#[derive(Clone, Deserialize, Serialize, JsonSchema)]
pub(crate) struct ChannelForm {
    action: Action,
    /// Whether the user has confirmed the action. If not, `new_key` and `remove` ask first.
    #[serde(default)]
    confirmed: bool,
    /// The title of the stream to schedule.
    #[serde(default)]
    title: String,
    #[serde(default)]
    starts_at: String,
    /// The name to save.
    #[serde(default)]
    name: String,
    #[serde(default)]
    description: String,
    #[serde(default)]
    folder: String,
    /// The wait for a publisher to save. It stays as it is if this is empty.
    grace_ms: Option<u64>,
    chat: Option<String>,
    /// Hashes of the values that the page has shown.
    #[serde(default)]
    shown: String,
}

impl ChannelForm {
    /// The form that saves a channel as it is.
    fn of(channel: &v1::Channel) -> Self {
        let form = Self {
            action: Action::Save,
            confirmed: false,
            title: String::new(),
            starts_at: String::new(),
            name: channel.name.clone(),
            description: channel.description.clone(),
            folder: channel.folder.clone(),
            grace_ms: None,
            chat: Some(channel.chat().name().to_owned()),
            shown: String::new(),
        };
        Self { shown: form.hashes(), ..form }
    }
}

impl EditForm for ChannelForm {
    const SETTINGS: &[Setting] = &[
        ("the name", &["name"]),
        ("the description", &["description"]),
        ("the folder", &["folder"]),
        ("the chat", &["chat"]),
    ];

    fn shown(&self) -> &str {
        &self.shown
    }
}

pub(crate) async fn add(
    State(gateway): Shared,
    call: Call,
    Fields(new): Fields<NewChannel>,
) -> Reply {
    let (channel, key) = gateway.add_channel(&call, new).await?;
    Ok(show(&gateway, &call, &channel, Some(key)))
}

pub(crate) async fn page(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let channel = own_channel(&gateway, &call, &name).await?;
    Ok(show(&gateway, &call, &channel, None))
}

pub(crate) async fn control(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<ChannelForm>,
) -> Reply {
    let channel = own_channel(&gateway, &call, &name).await?;
    let id = channel.id.clone();
    let back = urls::channel_settings(&id);
    if !form.confirmed
        && let Some((title, consequence)) = form.action.question()
    {
        let question = Question { title, consequence, yes: title, back: &back };
        return Ok(question.ask(&call, &ChannelForm { confirmed: true, ..form }));
    }

    let next = match form.action {
        Action::GoLive => format!("/live/{}", gateway.live().due_stream(&call, &id).await?),
        Action::Schedule => {
            let ChannelForm { title, starts_at, .. } = form;
            gateway
                .create_stream(&call, NewStream { title, starts_at, ..NewStream::default() }, id)
                .await?;
            "/live".to_owned()
        }
        Action::Save => return Box::pin(save(&gateway, &call, &channel, form)).await,
        Action::NewKey => {
            let (channel, key) = gateway
                .control_channel(&call, id, ChannelAction::SetKey, ChannelEdit::default())
                .await?;
            return Ok(show(&gateway, &call, &channel, Some(key)));
        }
        Action::Remove => {
            gateway
                .control_channel(&call, id, ChannelAction::Remove, ChannelEdit::default())
                .await?;
            "/live".to_owned()
        }
    };
    Ok(Redirect::to(&next).into_response())
}

async fn save(gateway: &Gateway, call: &Call, channel: &v1::Channel, form: ChannelForm) -> Reply {
    let current = ChannelForm::of(channel);
    let saved = async {
        form.check_is_current(&current)?;
        let ChannelForm { name, description, folder, grace_ms, chat, .. } = form.clone();
        // Browsers send the lines of a text area with CRLF.
        let description = Some(description.replace("\r\n", "\n"));
        let edit = ChannelEdit {
            name: Some(name),
            description,
            folder: Some(folder),
            grace_ms,
            chat,
            owner: None,
        };
        gateway.control_channel(call, channel.id.clone(), ChannelAction::Set, edit).await
    };

    let page = urls::channel_settings(&channel.id);
    let Err(failure) = saved.await else { return Ok(Redirect::to(&page).into_response()) };
    let fields = settings_form(&page, channel, &form.rebased_on(&current));
    Ok(form_again(failure, |note| {
        Frame::titled(&channel.name).narrow(call, html! { (note) (fields) })
    }))
}

impl Action {
    /// Returns the title and warning of the confirmation prompt, if the action cannot be undone.
    fn question(self) -> Option<(&'static str, &'static str)> {
        match self {
            Self::NewKey => Some((
                "Create a new key",
                "The old key stops working, and anyone streaming with it is disconnected",
            )),
            Self::Remove => Some((
                "Remove the channel",
                "Its key, address and links stop working, and its live stream ends. Its videos are kept",
            )),
            Self::GoLive | Self::Schedule | Self::Save => None,
        }
    }
}

async fn own_channel(gateway: &Gateway, call: &Call, name: &str) -> Result<v1::Channel, Failure> {
    let channel = gateway.live().channel(call, name).await?;
    if !channel.may_change {
        return Err(Failure::new(ErrorCode::Denied, "this channel belongs to someone else"));
    }
    Ok(channel)
}

fn show(gateway: &Gateway, call: &Call, channel: &v1::Channel, key: Option<Secret>) -> Response {
    let zone = gateway.time_zone();
    let action = urls::channel_settings(&channel.id);

    let content = html! {
        p.muted { (state_of_channel(channel, &zone)) }
        form.fields method="post" action=(action) data-address=(action) {
            .row {
                button.primary name="action" value="go_live" { "Go live from this browser" }
                a.button target="_blank" href=(urls::channel_page(&channel.id)) { "Watch" }
                a.button target="_blank" href={ "/share?channel=" (channel.id) } { "Share" }
            }
            h2 { "Stream from OBS" }
            p { "Set it up once. Each time you start streaming, a new video is created." }
            (fields::encoder_settings(&channel.rtmp_servers, &channel.warnings, key))
        }
        (schedule_form(&action, &zone))
        (settings_form(&action, channel, &ChannelForm::of(channel)))
    };
    (NOT_STORED, Frame::titled(&channel.name).narrow(call, content)).into_response()
}

fn schedule_form(action: &str, zone: &TimeZone) -> Html {
    html! {
        form.fields method="post" action=(action) {
            h2 { "Schedule a stream" }
            label { "Title" input name="title" required; }
            (fields::start(zone, true))
            .row { button name="action" value="schedule" { "Schedule" } }
        }
    }
}

fn settings_form(action: &str, channel: &v1::Channel, form: &ChannelForm) -> Html {
    let in_words = |ms| span(Duration::from_millis(ms));
    let others = GRACE_MINUTES
        .map(|minutes| minutes * 60_000)
        .into_iter()
        .filter(|ms| *ms != channel.grace_ms);

    html! {
        form.fields method="post" action=(action) {
            h2 { "Settings" }
            (form.shown_field())
            label { "Name" input name="name" value=(form.name) required; }
            label { "Description" textarea name="description" dir="auto" { (form.description) } }
            label { "Folder for new videos" input name="folder" value=(form.folder); }
            label {
                "End a stream after no signal for"
                select name="grace_ms" {
                    option value="" { (in_words(channel.grace_ms)) }
                    @for ms in others { option value=(ms) selected[form.grace_ms == Some(ms)] { (in_words(ms)) } }
                }
            }
            label {
                "Who can read and post messages"
                select name="chat" {
                    @for (mode, label) in chat::MODES {
                        option value=(mode.name()) selected[form.chat.as_deref() == Some(mode.name())] { (label) }
                    }
                }
            }
            .row {
                button name="action" value="save" { "Save" }
                button name="action" value="remove" formnovalidate { "Remove the channel" }
            }
        }
    }
}
