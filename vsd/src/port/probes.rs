//! The routes for load balancers and Prometheus.

use std::{fmt, sync::Arc};

use axum::{
    Router,
    body::Body,
    extract::State,
    http::{
        HeaderMap, HeaderValue, Response, StatusCode,
        header::{CONTENT_TYPE, HOST, ORIGIN},
    },
    response::IntoResponse,
    routing::get,
};
use futures::future::BoxFuture;
use serde_json::json;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_core::meta::table::Scope;

use crate::{caller::this_request, gateway::http::Problem, metrics::Metrics};

/// Answers the probes of load balancers and monitoring.
#[derive(Clone)]
pub(crate) struct Probes {
    /// Ok if the node can serve; with warnings in any case.
    pub(crate) ready: Arc<dyn Fn() -> Result<Vec<String>, Vec<String>> + Send + Sync>,

    /// What should page an operator.
    pub(crate) problems:
        Arc<dyn Fn() -> BoxFuture<'static, Result<Vec<v1::Check>, Failure>> + Send + Sync>,
    pub(crate) metrics: Arc<dyn Fn() -> BoxFuture<'static, Metrics> + Send + Sync>,
}

impl fmt::Debug for Probes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Probes").finish_non_exhaustive()
    }
}

pub(crate) fn router(probes: Probes) -> Router {
    Router::new()
        .route("/ping", get(|| async { "pong\n" }))
        .route("/livez", get(|| async { "ok\n" }))
        .route("/readyz", get(ready))
        .route("/healthz", get(health))
        .route("/metrics", get(metrics))
        .with_state(probes)
}

async fn ready(State(probes): State<Probes>) -> Response<Body> {
    match (probes.ready)() {
        Ok(notes) => format!("ok\n{}", lines(&notes)).into_response(),
        Err(why) => (StatusCode::SERVICE_UNAVAILABLE, lines(&why)).into_response(),
    }
}

fn lines(notes: &[String]) -> String {
    // they name paths
    notes
        .iter()
        .filter(|_| this_request().caller.has(Scope::Metrics))
        .map(|note| format!("{note}\n"))
        .collect()
}

async fn metrics(State(probes): State<Probes>) -> Response<Body> {
    (
        [(CONTENT_TYPE, "application/openmetrics-text; version=1.0.0; charset=utf-8")],
        (probes.metrics)().await.encode(),
    )
        .into_response()
}

async fn health(
    State(probes): State<Probes>,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    if headers.contains_key(ORIGIN) || headers.get(HOST).is_some_and(HeaderValue::is_empty) {
        let failure =
            Failure::new(ErrorCode::Denied, "this route is for monitoring, not for web sites");
        return Err(failure.hint("vsctl doctor").into());
    }
    let problems = (probes.problems)().await?;
    let status = if problems.is_empty() { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let rows: Vec<_> = problems
        .iter()
        .map(|check| json!({ "check": check.name, "detail": check.detail, "remedy": check.remedy }))
        .collect();
    Ok((status, [(CONTENT_TYPE, "application/json")], format!("{}\n", json!({ "problems": rows })))
        .into_response())
}
