//! `vsctl top`: nodes, consensus, jobs, videos and events on one live screen. It reads stale, so it
//! also works without a quorum.

use std::{
    io::{self, IsTerminal},
    process::Stdio,
    time::Duration,
};

use clap::Args;
use crossterm::event::{self, Event, KeyCode, KeyModifiers};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier, Stylize},
    text::{Line, Span},
    widgets::{Block, Paragraph, Widget},
};
use tokio::sync::watch;
use unicode_width::UnicodeWidthStr;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_json::{
    cluster::{JobRow, MemberRow},
    values::node_name,
    video::VideoRow,
};
use vs_wire::v1;

use super::{
    live::stream::fetch_streams, logs::LineRow, node::find::rows_with_latency, status::show_quorum,
};
use crate::{
    app::{App, now_ms},
    output::{self, human, style::Style},
    tables::{
        cluster::MEMBERS,
        job::JOBS,
        node::NODES,
        video::{VIDEOS, short_id},
    },
    vsplay,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl top
  vsctl top --once

Keys: 1 to 5 or tab enlarge a pane, 0 shows all, arrows scroll, q quits.
In the pane of videos (4), Enter plays the marked one.";

const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
const REFRESH_TIMEOUT: Duration = Duration::from_secs(5);
const PANES: [&str; 5] = ["Nodes", "Consensus", "Jobs", "Videos", "Events"];
const VIDEO_PANE: usize = 3;
/// How long a wait for a key lasts before the screen may be drawn again.
const KEY_WAIT: Duration = Duration::from_millis(200);
/// The most jobs, videos and events to fetch.
const ROWS_MAX: u32 = 100;
/// Columns and lines of `--once` without a terminal.
const DEFAULT_SIZE: (u16, u16) = (120, 40);
/// A pane with its frame and two lines.
const PANE_LINES_MIN: u16 = 4;
const NOTES_MAX: usize = 3;
/// The columns of the nodes' table that fit into a terminal of 80 columns.
const NODE_COLUMNS: [&str; 6] = ["id", "addr", "state", "disk", "chunks", "latency"];

/// Watch nodes, jobs, videos and events live
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct TopArgs {
    /// Print one frame
    #[arg(long)]
    pub(crate) once: bool,
}

#[derive(Clone, Debug, Default)]
struct Screen {
    header: Vec<String>,
    panes: [String; 5],
    failure: Option<String>,
    /// The ids of the lines in the pane of videos.
    video_ids: Vec<String>,
}

/// Which pane is enlarged, if any, and how far it is scrolled. In the pane of videos, `scroll` is
/// the marked one.
#[derive(Clone, Copy, Debug, Default)]
struct Focus {
    pane: Option<usize>,
    scroll: u16,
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

    let first = Box::pin(fetch(app)).await?;
    if once {
        return output::write(&first.to_text()).map(|()| Exit::Ok);
    }

    // If a refresh fails, the last screen stays, with a note.
    let (screens, screen) = watch::channel(first);
    let refresh = async {
        loop {
            tokio::time::sleep(REFRESH_INTERVAL).await;
            match tokio::time::timeout(REFRESH_TIMEOUT, Box::pin(fetch(app))).await {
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
            KeyCode::Char(digit @ '1'..='5') => {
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

async fn fetch(app: &App) -> Result<Screen, Failure> {
    let consistency = v1::Consistency::Stale.into();
    let limit = ROWS_MAX;
    let jobs = v1::ListJobsRequest { consistency, limit, ..Default::default() };
    let videos =
        v1::ListVideosRequest { consistency, limit, newest_first: true, ..Default::default() };
    let (streams, mut status, jobs, videos, events) = tokio::try_join!(
        fetch_streams(app),
        app.stale_status(),
        app.query(jobs, rpc!(admin.list_jobs)),
        app.query(videos, rpc!(meta.list_videos)),
        app.query(v1::TailRequest { after: None, limit }, rpc!(operations.list_events)),
    )?;
    status.nodes.retain(|node| !node.hidden);

    // The tables are made without colour, which is added when they are drawn.
    let style = &Style {
        color: false,
        format: OutputFormat::Table,
        columns: Vec::new(),
        now_ms: now_ms(),
        ..app.style.clone()
    };
    let cluster = status.cluster.unwrap_or_default();
    let summary = format!(
        "cluster   {} · {} · {} on disk · {} in flight",
        short_id(&status.cluster_id),
        counted(status.videos_by_status.values().sum::<u64>(), "video"),
        human::bytes(style, status.physical_bytes),
        counted(status.open_sessions, "upload"),
    );
    let notes = status.notes.iter().take(NOTES_MAX).map(|note| format!("! {}", sanitize(note)));

    let node_style = Style { columns: NODE_COLUMNS.map(str::to_owned).into(), ..style.clone() };
    let nodes = rows_with_latency(&status.nodes, app).await;
    let members: Vec<_> =
        cluster.members.iter().map(|member| MemberRow::new(member, cluster.leader)).collect();
    let panes = [
        output::table(&node_style, &NODES, &nodes),
        output::table(style, &MEMBERS, &members),
        if jobs.items.is_empty() {
            "none".to_owned()
        } else {
            output::table(style, &JOBS, &Vec::from_iter(jobs.items.iter().map(JobRow::new)))
        },
        output::table(style, &VIDEOS, &Vec::from_iter(videos.items.iter().map(VideoRow::new))),
        events.items.into_iter().rev().map(|line| LineRow::new(line, None).text(style)).collect(),
    ];
    Ok(Screen {
        header: [summary, show_quorum(&cluster)]
            .into_iter()
            .chain(live_line(&streams))
            .chain(notes)
            .collect(),
        panes,
        failure: None,
        video_ids: videos.items.into_iter().map(|video| video.id).collect(),
    })
}

/// `None` while no stream is live.
fn live_line(streams: &[v1::Stream]) -> Option<String> {
    let describe = |stream: &v1::Stream| {
        let place =
            stream.node.map_or("reconnecting".to_owned(), |node| format!("at {}", node_name(node)));
        format!("{} ({place}, {})", sanitize(&stream.title), counted(stream.viewers, "viewer"))
    };
    let live = Vec::from_iter(
        streams.iter().filter(|stream| stream.state() == v1::StreamState::Live).map(describe),
    );
    (!live.is_empty()).then(|| format!("live      {}", live.join(" · ")))
}

impl Screen {
    /// How many lines or videos the arrows go through.
    fn steps_in(&self, pane: usize) -> usize {
        if pane == VIDEO_PANE { self.video_ids.len() } else { self.panes[pane].lines().count() }
    }

    fn draw(&self, focus: Focus, notice: Option<&String>, color: bool, to: &mut Buffer) {
        let mut area = to.area;
        // Cuts lines off the top of what is left of the area.
        let mut take = |lines: u16| {
            let taken = Rect { height: lines.min(area.height), ..area };
            area.y = taken.bottom();
            area.height -= taken.height;
            taken
        };

        let failure = self
            .failure
            .as_ref()
            .map(|what| format!("! this is the last state seen: {}", sanitize(what)));
        for text in self.header.iter().chain(&failure).chain(notice) {
            painted(text, color).render(take(1), to);
        }

        let left = to.area.bottom() - take(0).y;
        for (nth, lines) in
            self.heights(focus, left).into_iter().enumerate().filter(|(_, lines)| *lines > 0)
        {
            let mut text: Vec<_> =
                self.panes[nth].lines().map(|text| painted(text, color)).collect();
            let frame = Block::bordered().title(format!(" {} {} ", nth + 1, PANES[nth]).bold());
            let mut frame = if nth == focus.pane.unwrap_or(PANES.len() - 1) {
                frame.title_bottom(" 1-5 enlarge · 0 all · q quit ")
            } else {
                frame
            };

            let mut scroll = focus.scroll;
            if focus.pane == Some(VIDEO_PANE) {
                let headings = text.len().saturating_sub(self.video_ids.len());
                if let Some(marked) = text.get_mut(headings + usize::from(focus.scroll)) {
                    marked.style = Modifier::REVERSED.into();
                }
                scroll = (focus.scroll + PANE_LINES_MIN).saturating_sub(lines);
                frame = frame.title_bottom(" ↑↓ mark · enter play ");
            }
            Paragraph::new(text).scroll((scroll, 0)).block(frame).render(take(lines), to);
        }
    }

    /// Shares `left` lines among the panes. Each gets its least height, in order, and one that does
    /// not fit is left out. The rest goes line by line to the shortest pane that needs more.
    fn heights(&self, focus: Focus, mut left: u16) -> [u16; 5] {
        if let Some(pane) = focus.pane {
            return std::array::from_fn(|nth| if nth == pane { left } else { 0 });
        }

        let wanted = self
            .panes
            .each_ref()
            .map(|text| u16::try_from(text.lines().count() + 2).unwrap_or(u16::MAX));
        let mut heights = wanted.map(|lines| {
            let least = lines.min(PANE_LINES_MIN);
            if least > left {
                return 0;
            }
            left -= least;
            least
        });

        for _ in 0..left {
            let growing = heights
                .iter_mut()
                .zip(wanted)
                .filter(|(lines, wanted)| (1..*wanted).contains(*lines));
            if let Some(shortest) = growing.map(|(lines, _)| lines).min() {
                *shortest += 1;
            }
        }
        heights
    }

    /// One frame as plain text, for `--once`.
    fn to_text(&self) -> String {
        let size = crossterm::terminal::size()
            .ok()
            .filter(|(columns, _)| io::stdout().is_terminal() && *columns > 0);
        let (columns, lines) = size.unwrap_or(DEFAULT_SIZE);
        let mut buffer = Buffer::empty(Rect::new(0, 0, columns, lines.saturating_sub(1)));
        self.draw(Focus::default(), None, false, &mut buffer);

        let lines: Vec<_> = buffer.content.chunks(columns.into()).map(line_text).collect();
        lines.join("\n").trim_end().to_owned() + "\n"
    }
}

/// The text of one line of a buffer, without spaces at its end.
fn line_text(cells: &[ratatui::buffer::Cell]) -> String {
    let mut text = String::new();
    // The cell after a wide character is covered by it.
    let mut is_covered = false;
    for cell in cells {
        if !is_covered {
            text.push_str(cell.symbol());
        }
        is_covered = cell.symbol().width() > 1;
    }
    text.trim_end().to_owned()
}

fn painted(text: &str, color: bool) -> Line<'_> {
    let word = |word: &'_ str| match word.trim_end() {
        _ if !color => Color::Reset,
        _ if text.starts_with('!') => Color::Yellow,
        "LEADER" => Color::Cyan,
        word => output::table::state_color(word).map_or(Color::Reset, Color::Indexed),
    };
    text.split_inclusive(' ').map(|part| Span::from(part).fg(word(part))).collect()
}
