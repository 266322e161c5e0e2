//! mpv's JSON IPC.

use std::{io, path::PathBuf, time::Duration};

use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::UnixStream,
    sync::mpsc::{UnboundedReceiver, UnboundedSender},
};
use vsplay_core::event::Event;

const CONNECT_POLL: Duration = Duration::from_millis(20);

/// The mpv command that has the same effect as an event, if there is one.
pub(super) fn command(event: &Event) -> Option<Value> {
    Some(match event {
        Event::Pause | Event::Resume => {
            json!(["set_property", "pause", matches!(event, Event::Pause)])
        }
        Event::Seek(to) => json!(["seek", to.as_secs_f64(), "absolute"]),
        Event::Speed(speed) => json!(["set_property", "speed", speed]),
        _ => return None,
    })
}

/// The event that a line from mpv stands for. Lines of no interest give none.
fn event(line: &str) -> Option<Event> {
    let change: Value = serde_json::from_str(line).ok()?;
    if change["event"] == "end-file" && change["reason"] == "eof" {
        return Some(Event::Heard(Duration::MAX));
    }

    let data = &change["data"];
    Some(match change["name"].as_str()? {
        "time-pos" => Event::Heard(Duration::try_from_secs_f64(data.as_f64()?).ok()?),
        "pause" if data.as_bool()? => Event::Pause,
        "pause" => Event::Resume,
        "speed" => Event::Speed(data.as_f64()?),
        _ => return None,
    })
}

/// Waits for the socket, then sends commands and reports changes until mpv closes it.
pub(super) async fn talk(
    socket: PathBuf,
    mut commands: UnboundedReceiver<Value>,
    events: UnboundedSender<Event>,
) -> io::Result<()> {
    let (from_mpv, mut to_mpv) = loop {
        match UnixStream::connect(&socket).await {
            Ok(stream) => break stream.into_split(),
            Err(_) => tokio::time::sleep(CONNECT_POLL).await,
        }
    };

    let line = |command: Value| format!("{}\n", json!({ "command": command }));
    let subscriptions = ["time-pos", "pause", "speed"]
        .map(|name| line(json!(["observe_property", 1, name])))
        .concat();
    to_mpv.write_all(subscriptions.as_bytes()).await?;

    let mut changes = BufReader::new(from_mpv).lines();
    loop {
        tokio::select! {
            Some(command) = commands.recv() => to_mpv.write_all(line(command).as_bytes()).await?,
            change = changes.next_line() => {
                let Some(change) = change? else { return Ok(()) };
                if let Some(event) = event(&change) {
                    // The receiver is gone once the playback has ended.
                    let _ = events.send(event);
                }
            }
        }
    }
}
