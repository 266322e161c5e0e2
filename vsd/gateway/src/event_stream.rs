//! `GET /events/stream`: the event stream as server-sent events.

use std::{
    convert::Infallible,
    time::{Duration, Instant},
};

use axum::{
    extract::State,
    http::HeaderMap,
    response::{
        IntoResponse,
        sse::{Event, KeepAlive, Sse},
    },
};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use vs_core::{
    error::{ErrorCode, Failure},
    event_type::TypeFilter,
};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{Params, header_text},
        route::Header,
    },
};
use vsd_events::follow::Follower;

use crate::state::Shared;

pub(crate) const LAST_EVENT_ID: Header =
    Header::optional("Last-Event-ID", "Same as `since`, and overrides it.");
/// How long events are gathered, so that a busy log does not wake each follower for each entry.
const GATHER_TIME: Duration = Duration::from_millis(20);
/// How often a client is told how far the stream has got, even if none of the events were for it.
const MARK_INTERVAL: Duration = Duration::from_secs(600);

type Client = mpsc::Sender<Result<Event, Infallible>>;

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct StreamParams {
    /// Begin after the event with this id, or with the oldest for 0. By default only new events come.
    since: Option<u64>,
    /// The event types to send, separated by commas, such as `video.ready,node.*`.
    #[serde(rename = "type")]
    types: String,
}

pub(crate) async fn follow(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<StreamParams>,
    headers: HeaderMap,
) -> Reply {
    let resumed = header_text(&headers, LAST_EVENT_ID.name).filter(|id| !id.is_empty());
    let resumed = resumed.map(str::parse).transpose();
    let resumed = resumed.map_err(|_| invalid("Last-Event-ID is not a valid event id"))?;
    let types = TypeFilter::parse(&[params.types])?;

    let slot =
        gateway.follower_slots.clone().try_acquire_owned().map_err(|_| {
            Failure::new(ErrorCode::Busy, "too many event subscribers on this node")
        })?;
    let follower = gateway.events().follow(&call.caller, resumed.or(params.since), types).await?;

    let applied = gateway.meta().watch_applied();
    let mut shutdown = gateway.shutdown();
    let (client, events) = mpsc::channel(1);
    tokio::spawn(async move {
        tokio::select! {
            Err(error) = send_events(follower, applied, &client) => {
                tracing::debug!(%error, "event stream ended");
            }
            () = client.closed() => {}
            _ = shutdown.wait_for(|stops| *stops) => {}
        }
        drop(slot);
    });

    // Without this header, nginx would hold events back until its buffer is full.
    let unbuffered = [("x-accel-buffering", "no")];
    let stream = Sse::new(ReceiverStream::new(events)).keep_alive(KeepAlive::default());
    Ok((unbuffered, stream).into_response())
}

async fn send_events(
    mut follower: Follower,
    mut applied: watch::Receiver<u64>,
    client: &Client,
) -> anyhow::Result<Infallible> {
    // An id without data is no event. A client that loses the connection resumes from it.
    let mark = |id: u64| Event::default().id(id.to_string());
    client.send(Ok(mark(follower.after))).await?;
    let mut marked_at = Instant::now();

    loop {
        applied.mark_unchanged();
        let page = follower.next_page()?;
        if let Some(id) = page.gap_until {
            let gap = mark(id).event("gap").data(format!(r#"{{"deleted_until":"{id}"}}"#));
            client.send(Ok(gap)).await?;
        }
        for message in page.messages {
            client.send(Ok(Event::default().id(message.id).data(message.json))).await?;
        }
        if marked_at.elapsed() >= MARK_INTERVAL {
            client.send(Ok(mark(follower.after))).await?;
            marked_at = Instant::now();
        }

        if page.has_more {
            tokio::task::yield_now().await;
        } else {
            tokio::time::sleep(GATHER_TIME).await;
            applied.changed().await?;
        }
    }
}
