//! `vsctl top`: runs the [console](vsctl_console) on a terminal. It reads stale, so it also works without a quorum.

mod connection;
mod feeds;
mod operations;
mod playground;
mod session;
mod terminal;

use std::{
    io::{self, IsTerminal},
    time::Duration,
};

use clap::Args;
use ratatui::{buffer::Buffer, layout::Rect};
use vs_client::cli::complete_hint;
use vs_core::error::{ErrorCode, Exit, Failure};
use vs_screen::{ascii::has_unicode, text::plain_text, theme::Theme};
use vsctl_base::{calls::identity, clock::now_ms};
use vsctl_console::{
    actions::Permissions,
    cluster::data::Update,
    console::{Console, Settings},
};
use vsctl_terminal::{app::App, output};

use connection::Connection;
use feeds::Feeds;
use playground::Playground;

const AFTER_HELP: &str = "\
Examples:
  vsctl top
  vsctl top --once

Select with the arrow keys or mouse. Enter shows details, and ? lists all keys.
Each action first shows its dry run and its command.";

/// A rate needs two heartbeats, which are this far apart.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// The screen of `--once` without a terminal.
const DEFAULT_SCREEN: Rect = Rect::new(0, 0, 120, 40);

/// Watch and manage the cluster on one screen
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct TopArgs {
    /// Print one frame
    #[arg(long)]
    pub(crate) once: bool,
    /// Disable all actions
    #[arg(long)]
    read_only: bool,
}

/// Runs `vsctl top`.
pub(crate) async fn run(args: TopArgs, app: &App) -> anyhow::Result<Exit> {
    let can_draw = app.style.is_for_people() && (args.once || io::stdout().is_terminal());
    if !can_draw {
        return Err(Failure::new(ErrorCode::Invalid, "`top` requires a terminal")
            .hint("use `vsctl top --once` for one frame, or `vsctl status --json` for data")
            .into());
    }

    // Errors of these first calls are printed as those of any command.
    let status = app.stale_status().await?;
    let token = identity(app).await?.token;
    let connection = Connection::new(app.cluster().clone(), &status);
    let playground = if args.once { None } else { Playground::find(&connection).await };

    let is_read_only = args.read_only || app.dry_run;
    let permissions = Permissions { token, is_read_only, is_playground: playground.is_some() };
    let feeds = Feeds::new(&connection, permissions.is_operator());
    let mut console = Console::new(settings(permissions, app), screen());
    console.apply([Update::Status(Ok(Box::new(status)))], now_ms());

    if args.once {
        return print_frame(console, &feeds).await;
    }
    session::run(console, &feeds, playground.as_ref(), &connection, app).await
}

fn settings(permissions: Permissions, app: &App) -> Settings {
    // A hint gets the options with which this command has reached its cluster.
    let program = complete_hint("vsctl top").trim_end_matches(" top").to_owned();
    Settings {
        theme: Theme::new(app.style.color),
        has_unicode: has_unicode(|name| std::env::var(name).ok()),
        context: app.connection.cluster_name().map(str::to_owned),
        program,
        permissions,
    }
}

async fn print_frame(mut console: Console, feeds: &Feeds<'_>) -> anyhow::Result<Exit> {
    tokio::time::sleep(HEARTBEAT_INTERVAL).await;
    console.apply(feeds.fetch_all().await?, now_ms());

    let mut frame = Buffer::empty(screen());
    console.draw(&mut frame);

    // The last line has the keys, which are of no use here. Without it, the prompt fits below the frame.
    frame.resize(Rect { height: frame.area.height.saturating_sub(1), ..frame.area });
    output::write(&plain_text(&frame)).map(|()| Exit::Ok)
}

fn screen() -> Rect {
    match crossterm::terminal::size() {
        Ok((columns, lines)) if io::stdout().is_terminal() && columns > 0 => {
            Rect::new(0, 0, columns, lines)
        }
        _ => DEFAULT_SCREEN,
    }
}
