//! Nodes, consensus, jobs and totals as JSON: once, or as server-sent events whenever they change.

use std::{
    collections::HashMap, convert::Infallible, sync::atomic::Ordering::Relaxed, time::Duration,
};

use axum::{
    extract::State,
    http::StatusCode,
    response::{
        IntoResponse,
        sse::{Event, KeepAlive, Sse},
    },
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::{sync::mpsc, time::timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Request;
use vs_client::json::{
    cluster::{ClusterRow, JobRow, NodeRow, RepairRow},
    values::non_empty,
    video::RedundancyRow,
};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1::{self, Consistency, admin_server::Admin};

use super::{
    guard::API_VERSION,
    http::{Params, Reply, json_reply},
    state::{Gateway, Shared},
    videos::{ListParams, page_json},
};
use crate::caller::{REQUEST, this_request};

const EVENT_INTERVAL: Duration = Duration::from_secs(1);
/// How long a status waits for what only the leader knows.
const LEADER_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Paging {
    limit: u32,
    page_token: String,
}

fn list_json(items: impl Iterator<Item = impl Serialize>, next: &str) -> Value {
    json!({ "items": items.collect::<Vec<_>>(), "next": non_empty(next) })
}

fn nodes_json(nodes: &[v1::NodeInfo]) -> Value {
    list_json(nodes.iter().filter(|node| !node.hidden).map(|node| NodeRow::new(node, None)), "")
}

pub(super) async fn nodes(State(gateway): Shared) -> Reply {
    json_reply(nodes_json(&gateway.services.node_infos(&gateway.catch_up().await.view())?))
}

pub(super) async fn consensus(State(gateway): Shared) -> Reply {
    json_reply(ClusterRow::new(&gateway.services.meta.cluster_state()))
}

pub(super) async fn redundancy(
    State(gateway): Shared,
    Params(Paging { limit, page_token }): Params<Paging>,
) -> Reply {
    let page = gateway
        .services
        .list_redundancies(v1::ListRedundancyRequest { limit, page_token, ..Default::default() })
        .await?;
    json_reply(list_json(page.items.iter().map(RedundancyRow::new), &page.next_page_token))
}

pub(super) async fn jobs(
    State(gateway): Shared,
    Params(Paging { limit, page_token }): Params<Paging>,
) -> Reply {
    let page = gateway
        .services
        .jobs(v1::ListJobsRequest { limit, page_token, ..Default::default() })
        .await?;
    json_reply(list_json(page.items.iter().map(JobRow::new), &page.next_page_token))
}

pub(super) async fn health(State(gateway): Shared) -> Reply {
    let has_quorum = gateway.services.meta.read().await.is_ok();
    let status = gateway.services.build_status(Consistency::Stale).await?;
    let (_, catalog) = gateway.services.meta.catalog().await.map_err(Failure::from)?;
    let is_degraded = catalog.assets().any(|(_, asset, _)| asset.is_damaged)
        || status.nodes.iter().any(|node| node.state == "down");
    let (code, word) = match (has_quorum, is_degraded) {
        (false, _) => (StatusCode::SERVICE_UNAVAILABLE, "no_quorum"),
        (true, true) => (StatusCode::OK, "degraded"),
        (true, false) => (StatusCode::OK, "ok"),
    };
    let totals = json!({
        "videos": status.videos_by_status, "views": catalog.assets().map(|(.., usage)| usage.views).sum::<u64>(),
        "logical_bytes": status.logical_bytes, "physical_bytes": status.physical_bytes,
        "served_bytes": gateway.chunks.served_bytes.load(Relaxed),
    });
    let body = json!({
        "status": word, "api_version": API_VERSION, "version": status.version, "notes": status.notes, "totals": totals,
    });
    Ok((code, json_reply(body)).into_response())
}

impl Gateway {
    pub(super) async fn open_jobs(&self) -> Option<Vec<v1::Job>> {
        let request = v1::ListJobsRequest {
            consistency: Consistency::Stale.into(),
            limit: PAGE_ITEMS_MAX,
            ..Default::default()
        };
        let page = timeout(LEADER_TIMEOUT, self.services.jobs(request)).await.ok()?.ok()?;
        Some(page.items.into_iter().filter(|job| job.ended_at_ms.is_none()).collect())
    }

    pub(super) async fn repair(&self) -> Option<v1::RepairStatusResponse> {
        let asked = self.services.repair_status(Request::new(v1::RepairStatusRequest::default()));
        Some(timeout(LEADER_TIMEOUT, asked).await.ok()?.ok()?.into_inner())
    }

    /// Each kind of event, if it is known now.
    async fn watched(&self) -> [(&'static str, Option<Value>); 5] {
        let newest = ListParams::default();
        let (jobs, repair, videos) =
            tokio::join!(self.open_jobs(), self.repair(), self.list(&newest, Consistency::Stale));
        let state = self.services.meta.cluster_state();
        [
            ("cluster", Some(json!(ClusterRow::new(&state)))),
            ("nodes", Some(nodes_json(&state.nodes))),
            ("jobs", jobs.map(|jobs| list_json(jobs.iter().map(JobRow::new), ""))),
            ("repair", repair.map(|repair| json!(RepairRow::new(&repair)))),
            ("videos", videos.ok().map(page_json)),
        ]
    }
}

pub(super) async fn events(State(gateway): Shared) -> Reply {
    let slot = gateway.event_slots.clone().try_acquire_owned();
    let slot = slot.map_err(|_| {
        Failure::new(ErrorCode::Busy, "too many clients follow the events of this node")
    })?;
    let (sender, events) = mpsc::channel::<Result<_, Infallible>>(1);
    tokio::spawn(REQUEST.scope(this_request(), async move {
        let (_slot, mut sent, mut shutdown) =
            (slot, HashMap::new(), gateway.services.shutdown.clone());
        while !sender.is_closed() {
            for (name, value) in gateway.watched().await {
                if let Some(value) = value.filter(|value| sent.get(name) != Some(value)) {
                    drop(
                        sender.send(Ok(Event::default().event(name).data(value.to_string()))).await,
                    );
                    sent.insert(name, value);
                }
            }
            if timeout(EVENT_INTERVAL, shutdown.wait_for(|stops| *stops)).await.is_ok() {
                return;
            }
        }
    }));
    Ok(Sse::new(ReceiverStream::new(events)).keep_alive(KeepAlive::default()).into_response())
}
