//! The event loop of the console: passes input and updates to it, draws it, and runs its effects.

use std::{pin::pin, time::Duration};

use crossterm::event::{Event, KeyEventKind};
use futures::{StreamExt, stream::FuturesUnordered};
use tokio::{
    signal::unix::{SignalKind, signal},
    sync::{mpsc, watch},
    time::{Instant, sleep_until},
};
use vs_core::error::Exit;
use vsctl_base::clock::now_ms;
use vsctl_console::{
    actions::Action,
    cluster::data::{Answer, Update},
    console::Console,
    input::Effect,
};
use vsctl_terminal::app::App;

use super::{
    connection::Connection,
    feeds::Feeds,
    operations,
    playground::{self, Playground},
    terminal::RawTerminal,
};

/// Updates that arrive within this time of the first are drawn together.
const BATCH_TIME: Duration = Duration::from_millis(80);
/// Ages go on while no node answers.
const REDRAW_INTERVAL_MAX: Duration = Duration::from_millis(1_200);

/// The output of an action, or of its dry run.
struct Outcome {
    action: Action,
    is_dry_run: bool,
    output: Answer<String>,
}

/// Runs the console until the user quits it.
pub(super) async fn run(
    mut console: Console,
    feeds: &Feeds<'_>,
    playground: Option<&Playground<'_>>,
    connection: &Connection,
    app: &App,
) -> anyhow::Result<Exit> {
    // crossterm reads `NO_COLOR` by itself, but `--color always` must override that.
    crossterm::style::force_color_output(app.style.color);
    let mut hang_ups = signal(SignalKind::hangup())?;
    let mut terminal = RawTerminal::open()?;

    let (subscriptions, subscribed) = watch::channel(console.subscriptions());
    let (sender, mut updates) = mpsc::unbounded_channel();
    let mut feeding = pin!(feeds.run(subscribed, &sender));
    let mut actions = FuturesUnordered::new();
    let mut batch = Vec::new();
    let mut due = Instant::now() + REDRAW_INTERVAL_MAX;
    terminal.draw(&mut console)?;

    loop {
        let mut effect = None;
        tokio::select! {
            () = &mut feeding => return Ok(Exit::Ok),
            _ = hang_ups.recv() => return Ok(Exit::Interrupted),
            Some(update) = updates.recv() => {
                batch.push(update);
                due = due.min(Instant::now() + BATCH_TIME);
                continue;
            }
            () = sleep_until(due) => {
                console.apply(batch.drain(..), now_ms());
                due = Instant::now() + REDRAW_INTERVAL_MAX;
            }
            Some(Outcome { action, is_dry_run, output }) = actions.next() => {
                if is_dry_run { console.planned(&action, output) } else { console.ran(&action, output) }
            }
            input = terminal.next_input() => match input {
                Ok(Event::Key(key)) if key.kind != KeyEventKind::Release => effect = console.press(key),
                Ok(Event::Mouse(mouse)) => console.point(mouse),
                Ok(_) => {}
                Err(_) => return Ok(Exit::Ok),
            },
        }

        match effect {
            None => {}
            Some(Effect::Quit) => return Ok(Exit::Ok),
            Some(Effect::Interrupt) => return Ok(Exit::Interrupted),
            Some(Effect::Plan(action)) => {
                actions.push(perform(action, true, playground, connection, app))
            }
            Some(Effect::Run(action)) => {
                actions.push(perform(action, false, playground, connection, app))
            }
            Some(Effect::Play(video)) => {
                drop(terminal);
                let playing = operations::play(video, connection, app);
                let played = keep_updating(playing, &mut feeding, &mut updates, &mut console).await;
                if let Err(failure) = played {
                    console.report(Err(failure));
                }
                terminal = RawTerminal::open()?;
            }
        }

        terminal.draw(&mut console)?;
        subscriptions.send_replace(console.subscriptions());
    }
}

/// Keeps the graphs and lists current while something else has the terminal.
async fn keep_updating<T>(
    other: impl Future<Output = T>,
    mut feeding: impl Future<Output = ()> + Unpin,
    updates: &mut mpsc::UnboundedReceiver<Update>,
    console: &mut Console,
) -> T {
    let mut other = pin!(other);
    let mut ticks = tokio::time::interval(REDRAW_INTERVAL_MAX);
    loop {
        tokio::select! {
            result = &mut other => return result,
            () = &mut feeding => return other.await,
            _ = ticks.tick() => console.apply(std::iter::from_fn(|| updates.try_recv().ok()), now_ms()),
        }
    }
}

async fn perform(
    action: Action,
    is_dry_run: bool,
    playground: Option<&Playground<'_>>,
    connection: &Connection,
    app: &App,
) -> Outcome {
    let output = match (&action, playground) {
        (Action::Operation(operation), _) => {
            operations::run(operation, is_dry_run, connection, app).await
        }
        (Action::Fault(fault), Some(_)) if is_dry_run => Ok(playground::plan(*fault)),
        (Action::Fault(fault), Some(playground)) => {
            Box::pin(playground.inject(*fault)).await.map_err(|failure| failure.to_string())
        }
        (Action::Fault(_), None) => Err("faults require a `vsd dev` cluster".to_owned()),
    };
    Outcome { action, is_dry_run, output }
}
