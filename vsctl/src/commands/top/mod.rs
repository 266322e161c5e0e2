//! `vsctl top`: nodes, consensus, jobs, videos, events, viewers and rates on one live screen. It reads stale,
//! so it also works without a quorum.

mod activity;
mod fetch;
mod screen;

use std::{
    io::{self, IsTerminal},
    process::Stdio,
    time::Duration,
};

use clap::Args;
use crossterm::event::{self, Event, KeyCode, KeyModifiers};
use tokio::sync::watch;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vsctl_terminal::{app::App, output, vsplay};

use activity::ActivityHistory;
use fetch::fetch;
use screen::{Focus, PANES, VIDEO_PANE};

const AFTER_HELP: &str = "\
Examples:
  vsctl top
  vsctl top --once

Keys: 1 to 7 or tab enlarge a pane, 0 shows all, arrows scroll, q quits.
In the pane of videos (4), Enter plays the marked one.";

const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
const REFRESH_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a wait for a key lasts before the screen may be drawn again.
const KEY_WAIT: Duration = Duration::from_millis(200);
/// Columns and lines of `--once` without a terminal.
const DEFAULT_SIZE: (u16, u16) = (120, 40);

/// Watch nodes, jobs, viewers and events live
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct TopArgs {
    /// Print one frame
    #[arg(long)]
    pub(crate) once: bool,
}

/// Restores the terminal however the command ends.
struct RawTerminal(ratatui::DefaultTerminal);

impl Drop for RawTerminal {
    fn drop(&mut self) {
        ratatui::restore();
    }
}

/// Runs `vsctl top`.
pub(crate) async fn run(TopArgs { once }: TopArgs, app: &App) -> anyhow::Result<Exit> {
    let can_draw = app.style.is_for_people() && (once || io::stdout().is_terminal());
    if !can_draw {
        return Err(Failure::new(ErrorCode::Invalid, "`top` draws on a terminal")
            .hint("`vsctl top --once` prints a frame, `vsctl status --json` data")
            .into());
    }

    let mut activity = ActivityHistory::default();
    if once {
        // A rate needs two heartbeats.
        activity.record(&app.stale_status().await?.nodes);
        tokio::time::sleep(REFRESH_INTERVAL).await;
    }
    let first = Box::pin(fetch(app, size(), &mut activity)).await?;
    if once {
        return output::write(&first.to_text(size())).map(|()| Exit::Ok);
    }

    // If a refresh fails, the last screen stays, with a note.
    let (screens, screen) = watch::channel(first);
    let refresh = async {
        loop {
            tokio::time::sleep(REFRESH_INTERVAL).await;
            let fetching = Box::pin(fetch(app, size(), &mut activity));
            match tokio::time::timeout(REFRESH_TIMEOUT, fetching).await {
                Ok(Ok(fresh)) => {
                    screens.send_replace(fresh);
                }
                Ok(Err(failure)) => screens.send_modify(|old| old.failure = Some(failure.what)),
                Err(_) => {
                    screens.send_modify(|old| old.failure = Some("no node answers".to_owned()))
                }
            }
        }
    };

    let mut terminal = RawTerminal(ratatui::try_init()?);
    let mut focus = Focus::default();
    let mut play_failure = None;
    let mut refresh = std::pin::pin!(refresh);
    loop {
        terminal.0.draw(|frame| {
            screen.borrow().draw(focus, play_failure.as_ref(), app.style.color, frame.buffer_mut())
        })?;

        // Nothing reads the keyboard between these waits, so that the player can have it.
        let next_event = || event::poll(KEY_WAIT)?.then(event::read).transpose();
        let event = tokio::select! {
            () = &mut refresh => return Ok(Exit::Ok),
            event = tokio::task::spawn_blocking(next_event) => event?,
        };
        let key = match event {
            Ok(Some(Event::Key(key))) => key,
            Ok(_) => continue,
            Err(_) => return Ok(Exit::Ok),
        };

        let marked = screen.borrow().video_ids.get(usize::from(focus.scroll)).cloned();
        if key.code == KeyCode::Enter
            && focus.pane == Some(VIDEO_PANE)
            && let Some(video) = marked
        {
            drop(terminal);
            play_failure = play(&video, app).await.err();
            terminal = RawTerminal(ratatui::try_init()?);
            continue;
        }
        play_failure = None;

        focus = match key.code {
            KeyCode::Char('c') if key.modifiers == KeyModifiers::CONTROL => {
                return Ok(Exit::Interrupted);
            }
            KeyCode::Char('q') => return Ok(Exit::Ok),
            KeyCode::Char(digit @ '1'..='7') => {
                Focus { pane: Some(digit as usize - '1' as usize), scroll: 0 }
            }
            KeyCode::Tab => Focus {
                pane: Some(focus.pane.map_or(0, |pane| pane + 1))
                    .filter(|pane| *pane < PANES.len()),
                scroll: 0,
            },
            KeyCode::Char('0') | KeyCode::Esc => Focus::default(),
            KeyCode::Down
                if focus.pane.is_some_and(|pane| {
                    usize::from(focus.scroll) + 1 < screen.borrow().steps_in(pane)
                }) =>
            {
                Focus { scroll: focus.scroll + 1, ..focus }
            }
            KeyCode::Up => Focus { scroll: focus.scroll.saturating_sub(1), ..focus },
            _ => focus,
        };
    }
}

/// Runs the player until it ends. The error is a line for the screen.
async fn play(video: &str, app: &App) -> Result<(), String> {
    let mut player = vsplay::command(&app.connection.endpoints.value, app);
    let started = player.arg(video).stderr(Stdio::piped()).spawn();
    let cannot_run = |error| format!("! vsplay cannot be run: {error}");
    let ended = started.map_err(cannot_run)?.wait_with_output().await.map_err(cannot_run)?;

    match String::from_utf8_lossy(&ended.stderr).lines().next() {
        Some(error) if !ended.status.success() => Err(format!("! {}", sanitize(error))),
        _ => Ok(()),
    }
}

/// The columns and lines of the screen.
fn size() -> (u16, u16) {
    let size = crossterm::terminal::size().ok();
    size.filter(|(columns, _)| io::stdout().is_terminal() && *columns > 0).unwrap_or(DEFAULT_SIZE)
}
