//! `GET /events`: the state of the cluster as server-sent events, each part whenever it changes.

use std::{collections::HashMap, convert::Infallible, sync::Arc, time::Duration};

use axum::{
    extract::State,
    response::{
        IntoResponse,
        sse::{Event, KeepAlive, Sse},
    },
};
use serde::Serialize;
use tokio::{sync::mpsc, time::timeout};
use tokio_stream::wrappers::ReceiverStream;
use vs_core::error::{ErrorCode, Failure};
use vs_json::cluster::{ClusterRow, JobRow, RepairRow};
use vs_wire::v1::Consistency;
use vsd_base::{call::Call, http::problem::Reply};
use vsd_core_state::access::caller::Caller;

use crate::{
    json::Page,
    state::{Gateway, Shared},
    videos::ListParams,
};

const EVENT_INTERVAL: Duration = Duration::from_secs(1);

pub(crate) async fn follow(State(gateway): Shared, call: Call) -> Reply {
    let slot = gateway.event_slots.clone().try_acquire_owned();
    let slot =
        slot.map_err(|_| Failure::new(ErrorCode::Busy, "too many event subscribers on this node"))?;

    let (client, events) = mpsc::channel(1);
    tokio::spawn(async move {
        send_changes(gateway, &call.caller, client).await;
        drop(slot);
    });
    Ok(Sse::new(ReceiverStream::new(events)).keep_alive(KeepAlive::default()).into_response())
}

/// Sends each part of the state whenever it changes, until the client has gone or the node stops.
async fn send_changes(
    gateway: Arc<Gateway>,
    caller: &Caller,
    client: mpsc::Sender<Result<Event, Infallible>>,
) {
    let mut shutdown = gateway.shutdown();
    let mut last_sent = HashMap::new();

    while !client.is_closed() {
        for (name, data) in current_parts(&gateway, caller).await {
            let Some(data) = data.filter(|data| last_sent.get(name) != Some(data)) else {
                continue;
            };
            if client.send(Ok(Event::default().event(name).data(&data))).await.is_err() {
                return;
            }
            last_sent.insert(name, data);
        }

        if timeout(EVENT_INTERVAL, shutdown.wait_for(|stops| *stops)).await.is_ok() {
            return;
        }
    }
}

/// The name of each event with its JSON, if that is known now.
async fn current_parts(gateway: &Gateway, caller: &Caller) -> [(&'static str, Option<String>); 5] {
    let newest_videos = async {
        let query = ListParams::default().to_query()?;
        gateway.library().list(caller, &query, Consistency::Stale).await
    };
    let (jobs, repair, videos) = tokio::join!(gateway.open_jobs(), gateway.repair(), newest_videos);
    let cluster = gateway.meta().cluster_state();

    [
        ("cluster", to_json(ClusterRow::new(&cluster))),
        ("nodes", to_json(Page::of_nodes(&cluster.nodes))),
        ("jobs", jobs.and_then(|jobs| to_json(Page::new(jobs.iter().map(JobRow::new), "")))),
        ("repair", repair.and_then(|repair| to_json(RepairRow::new(&repair)))),
        ("videos", videos.ok().and_then(|page| to_json(Page::of_videos(&page)))),
    ]
}

fn to_json(value: impl Serialize) -> Option<String> {
    serde_json::to_string(&value).ok()
}
