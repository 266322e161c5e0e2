//! mpv's JSON IPC.

use std::{io, path::PathBuf, time::Duration};

use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::UnixStream,
    sync::mpsc::{UnboundedReceiver, UnboundedSender},
};
use vs_core::manifest::TrackKind;
use vsplay_core::event::Event;

const CONNECT_POLL: Duration = Duration::from_millis(20);

/// What an external player tells of itself.
#[derive(Debug)]
pub(super) enum Report {
    Event(Event),
    /// The number of the track of a kind that it plays, from 1.
    Track(TrackKind, Option<usize>),
}

/// The property, and the option, that has the number of the audio or the subtitles.
pub(super) fn track_property(kind: TrackKind) -> &'static str {
    if kind == TrackKind::Audio { "aid" } else { "sid" }
}

/// The value of that property for a track, or for none.
pub(super) fn track_value(number: Option<usize>) -> String {
    number.map_or("no".to_owned(), |number| number.to_string())
}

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

/// What a line from mpv says. Lines of no interest give nothing.
fn report(line: &str) -> Option<Report> {
    let change: Value = serde_json::from_str(line).ok()?;
    if change["event"] == "end-file" && change["reason"] == "eof" {
        return Some(Report::Event(Event::Heard(Duration::MAX)));
    }

    let data = &change["data"];
    let number = data.as_u64().and_then(|number| number.try_into().ok());
    Some(Report::Event(match change["name"].as_str()? {
        // mpv also turns the audio off when it finds no output, which is no choice of the viewer.
        "options/aid" => return Some(Report::Track(TrackKind::Audio, Some(number?))),
        "options/sid" if number.is_some() || *data == false => {
            return Some(Report::Track(TrackKind::Subtitle, number));
        }
        "time-pos" => Event::Heard(Duration::try_from_secs_f64(data.as_f64()?).ok()?),
        "pause" if data.as_bool()? => Event::Pause,
        "pause" => Event::Resume,
        "speed" => Event::Speed(data.as_f64()?),
        _ => return None,
    }))
}

/// Waits for the socket, then sends commands and reports changes until mpv closes it.
pub(super) async fn talk(
    socket: PathBuf,
    mut commands: UnboundedReceiver<Value>,
    reports: UnboundedSender<Report>,
) -> io::Result<()> {
    let (from_mpv, mut to_mpv) = loop {
        match UnixStream::connect(&socket).await {
            Ok(stream) => break stream.into_split(),
            Err(_) => tokio::time::sleep(CONNECT_POLL).await,
        }
    };

    let line = |command: Value| format!("{}\n", json!({ "command": command }));
    let subscriptions = ["time-pos", "pause", "speed", "options/aid", "options/sid"]
        .map(|name| line(json!(["observe_property", 1, name])))
        .concat();
    to_mpv.write_all(subscriptions.as_bytes()).await?;

    let mut changes = BufReader::new(from_mpv).lines();
    loop {
        tokio::select! {
            Some(command) = commands.recv() => to_mpv.write_all(line(command).as_bytes()).await?,
            change = changes.next_line() => {
                let Some(change) = change? else { return Ok(()) };
                if let Some(report) = report(&change) {
                    // The receiver is gone once the playback has ended.
                    let _ = reports.send(report);
                }
            }
        }
    }
}
