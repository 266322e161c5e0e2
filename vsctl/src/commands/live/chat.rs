//! `vsctl chat …`: the chat of a stream, and comments on any video.

use std::time::Duration;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::Exit,
    text::sanitize,
    unit::{millis, parse_position},
};
use vs_json::live::{ChatRules, MessageRow};
use vs_wire::v1::{self, ChatMode, moderate_chat_request::Action};
use vsctl_base::calls::{change_chat, fetch_chat};
use vsctl_terminal::{app::App, output};

use crate::{
    completion,
    tables::live::{CHAT_RULES, MESSAGES},
};

/// Read, post and moderate chat on a stream or video
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl chat ls Wedding\n  vsctl chat mode Wedding off")]
pub(crate) enum ChatCommand {
    /// List messages, oldest first
    #[command(alias = "list")]
    #[command(after_help = "Examples:\n  vsctl chat ls Wedding\n  vsctl chat ls Wedding -o wide")]
    Ls(VideoName),
    /// Post a message
    #[command(aliases = ["add", "say"])]
    #[command(
        after_help = "Examples:\n  vsctl chat post Wedding Hi\n  vsctl chat post 8f3c Wow --at 1:30"
    )]
    Post {
        #[command(flatten)]
        video: VideoName,
        /// At most 500 characters
        text: String,
        /// Position in the video [default: now if live, or else 0]
        #[arg(long, value_name = "TIME", value_parser = parse_position)]
        at: Option<Duration>,
        /// Display name, for a library without accounts
        #[arg(long, env = "USER", hide_env = true)]
        name: Option<String>,
    },
    /// Delete a message
    #[command(aliases = ["delete", "remove"])]
    #[command(
        after_help = "Examples:\n  vsctl chat rm Wedding 12\n  vsctl chat rm 8f3c 3 --dry-run"
    )]
    Rm {
        #[command(flatten)]
        video: VideoName,
        /// As shown by `vsctl chat ls`
        number: u64,
    },
    /// Stop a user from posting
    #[command(
        after_help = "Examples:\n  vsctl chat mute Wedding ben\n  vsctl chat mute 8f3c 'Al (guest)'"
    )]
    Mute(Author),
    /// Allow a muted user to post again
    #[command(
        after_help = "Examples:\n  vsctl chat unmute Wedding ben\n  vsctl chat unmute 8f3c ben"
    )]
    Unmute(Author),
    /// Set who can read and post
    #[command(
        after_help = "Examples:\n  vsctl chat mode Wedding off\n  vsctl chat mode 8f3c accounts"
    )]
    Mode {
        #[command(flatten)]
        video: VideoName,
        /// everyone (also guests with a link), accounts or off
        #[arg(value_parser = ChatMode::from_name)]
        mode: ChatMode,
    },
}

#[derive(Args, Debug)]
pub(crate) struct VideoName {
    /// Id, unique prefix or exact title
    #[arg(value_name = "ID")]
    #[arg(add = ArgValueCompleter::new(completion::videos))]
    pub(crate) video: String,
}

#[derive(Args, Debug)]
pub(crate) struct Author {
    #[command(flatten)]
    pub(crate) video: VideoName,
    /// As shown by `vsctl chat ls`
    author: String,
}

/// Runs a subcommand of `vsctl chat`.
pub(crate) async fn run(command: ChatCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        ChatCommand::Ls(VideoName { video }) => ls(&video, app).await?,
        ChatCommand::Post { video: VideoName { video }, text, at, name } => {
            MESSAGES.check(&app.style)?;
            let request = v1::PostMessageRequest {
                video: app.resolve_video(&video).await?,
                text,
                name: name.unwrap_or_default(),
                position_ms: at.map(millis),
                dry_run: app.dry_run,
            };
            let message = app.mutate(request, rpc!(live.post_message)).await?;

            app.report_change("post the message", &format!("posted message {}", message.number));
            output::data(&app.style, &MESSAGES, &MessageRow::new(&message))?;
        }
        ChatCommand::Rm { video, number } => moderate(video, Action::Delete(number), app).await?,
        ChatCommand::Mute(Author { video, author }) => {
            moderate(video, Action::Mute(author), app).await?
        }
        ChatCommand::Unmute(Author { video, author }) => {
            moderate(video, Action::Unmute(author), app).await?
        }
        ChatCommand::Mode { video, mode } => {
            moderate(video, Action::Mode(mode.into()), app).await?
        }
    }
    Ok(Exit::Ok)
}

async fn ls(video: &str, app: &App) -> anyhow::Result<()> {
    MESSAGES.check(&app.style)?;
    let chat = fetch_chat(app.resolve_video(video).await?, app).await?;
    output::list(
        &app.style,
        &MESSAGES,
        &Vec::from_iter(chat.messages.iter().map(MessageRow::new)),
        None,
    )?;

    if chat.mode() == ChatMode::Off {
        app.ui.message("! chat is disabled");
    }
    if !chat.muted.is_empty() {
        app.ui.message(&sanitize(&format!("muted: {}", chat.muted.join(", "))));
    }
    Ok(())
}

async fn moderate(VideoName { video }: VideoName, action: Action, app: &App) -> anyhow::Result<()> {
    CHAT_RULES.check(&app.style)?;
    let (verb, object) = match &action {
        Action::Delete(number) => ("delete", format!("message {number}")),
        Action::Mute(author) => ("mute", sanitize(author)),
        Action::Unmute(author) => ("unmute", sanitize(author)),
        Action::Mode(_) => ("change", "the chat mode".to_owned()),
    };

    let chat = change_chat(app.resolve_video(&video).await?, action, app).await?;
    app.report_change(&format!("{verb} {object}"), &format!("{verb}d {object}"));
    output::data(&app.style, &CHAT_RULES, &ChatRules::new(&chat))
}
