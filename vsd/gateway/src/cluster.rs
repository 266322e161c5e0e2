//! Nodes, consensus, jobs and totals as JSON.

use std::{sync::atomic::Ordering::Relaxed, time::Duration};

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::time::timeout;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_json::{
    cluster::{ClusterRow, JobRow},
    efficiency::EfficiencyRow,
    video::RedundancyRow,
};
use vs_wire::v1::{self, Consistency, VideoStatus};
use vsd_admin::status::{problems::Severity, report::Survey};
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::Params, response::json},
};
use vsd_core_state::access::{caller::Caller, visibility::Visibility};

use crate::{
    guard::API_VERSION,
    json::{Health, HealthStatus, Page, Stats, Totals},
    state::{Gateway, Shared},
};

/// How long a status waits for what only the leader knows.
const LEADER_TIMEOUT: Duration = Duration::from_secs(1);

/// The query string of a list that has no filter.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Paging {
    /// 1 to 1,000; 100 by default.
    #[schemars(range(max = PAGE_ITEMS_MAX))]
    limit: u32,
    /// `next` of the page before.
    page_token: String,
}

pub(crate) async fn nodes(State(gateway): Shared) -> Reply {
    let meta = gateway.meta();
    let nodes = meta.node_infos(&meta.freshest().await.view())?;
    Ok(json(&Page::of_nodes(&nodes)))
}

pub(crate) async fn consensus(State(gateway): Shared) -> Reply {
    Ok(json(&ClusterRow::new(&gateway.meta().cluster_state())))
}

pub(crate) async fn redundancy(
    State(gateway): Shared,
    call: Call,
    Params(Paging { limit, page_token }): Params<Paging>,
) -> Reply {
    let request = v1::ListRedundancyRequest {
        limit,
        page_token,
        consistency: call.consistency.into(),
        ..Default::default()
    };
    let page = gateway.library().list_redundancies(&call.caller, request).await?;
    Ok(json(&Page::new(page.items.iter().map(RedundancyRow::new), &page.next_page_token)))
}

pub(crate) async fn efficiency(State(gateway): Shared, call: Call) -> Reply {
    let mut request = v1::ListRedundancyRequest {
        limit: PAGE_ITEMS_MAX,
        consistency: call.consistency.into(),
        ..Default::default()
    };
    let mut videos = Vec::new();
    loop {
        let page = gateway.library().list_redundancies(&call.caller, request.clone()).await?;
        videos.extend(page.items);
        if page.next_page_token.is_empty() {
            return Ok(json(&Page::new(EfficiencyRow::of_videos(&videos).into_iter(), "")));
        }
        request.page_token = page.next_page_token;
    }
}

pub(crate) async fn jobs(
    State(gateway): Shared,
    call: Call,
    Params(Paging { limit, page_token }): Params<Paging>,
) -> Reply {
    let request = v1::ListJobsRequest { limit, page_token, consistency: call.consistency.into() };
    let page = gateway.admin().jobs(request).await?;
    Ok(json(&Page::new(page.items.iter().map(JobRow::new), &page.next_page_token)))
}

pub(crate) async fn health(State(gateway): Shared, call: Call) -> Reply {
    let has_quorum = gateway.meta().read().await.is_ok();
    let Survey { status, problems, .. } = gateway.admin().survey(&call.caller).await?;
    let is_degraded = problems.iter().any(|problem| problem.severity == Severity::Failure);
    let (code, health) = match (has_quorum, is_degraded) {
        (false, _) => (StatusCode::SERVICE_UNAVAILABLE, HealthStatus::NoQuorum),
        (true, true) => (StatusCode::OK, HealthStatus::Degraded),
        (true, false) => (StatusCode::OK, HealthStatus::Ok),
    };

    let (state, catalog) = gateway.meta().catalog().await.map_err(Failure::from)?;
    let visibility = Visibility::new(&state.view(), &call.caller).map_err(Failure::from)?;
    let totals = Totals {
        videos: status.videos_by_status.into_iter().collect(),
        views: catalog.assets_seen(&visibility).map(|(.., usage)| usage.views).sum(),
        logical_bytes: status.logical_bytes,
        physical_bytes: status.physical_bytes,
        served_bytes: gateway.all_served_bytes.load(Relaxed),
    };

    let body = Health {
        status: health,
        api_version: API_VERSION,
        version: status.version,
        notes: status.notes,
        totals,
    };
    Ok((code, json(&body)).into_response())
}

pub(crate) async fn stats(State(gateway): Shared) -> Reply {
    // The scope `metrics` allows the totals of all videos, as at `/metrics`.
    let Survey { mut status, .. } = gateway.admin().survey(&Caller::AuthDisabled).await?;
    status.videos_by_status.remove(VideoStatus::Trashed.name());
    status.nodes.retain(|node| !node.is_removed());

    let checked = gateway.repair().await.filter(|repair| repair.last_pass_at_ms.is_some());
    Ok(json(&Stats {
        videos: status.videos_by_status.values().sum(),
        chunks: checked
            .map(|repair| repair.chunks_healthy + repair.chunks_degraded + repair.chunks_missing),
        nodes: status.nodes.len(),
        nodes_up: status.nodes.iter().filter(|node| node.status().is_up()).count(),
        logical_bytes: status.logical_bytes,
        physical_bytes: status.physical_bytes,
    }))
}

impl Gateway {
    /// The jobs that have not ended. None if the leader does not tell their progress in time.
    pub(crate) async fn open_jobs(&self) -> Option<Vec<v1::Job>> {
        let request = v1::ListJobsRequest {
            consistency: Consistency::Stale.into(),
            limit: PAGE_ITEMS_MAX,
            ..Default::default()
        };
        let page = timeout(LEADER_TIMEOUT, self.admin().jobs(request)).await.ok()?.ok()?;
        Some(page.items.into_iter().filter(|job| job.ended_at_ms.is_none()).collect())
    }

    /// What repair does. None if the leader does not answer in time.
    pub async fn repair(&self) -> Option<v1::RepairStatusResponse> {
        let asking = self.admin().repair.repair_status(v1::RepairStatusRequest::default());
        timeout(LEADER_TIMEOUT, Box::pin(asking)).await.ok()?.ok()
    }
}
