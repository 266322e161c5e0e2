//! The routes for load balancers and Prometheus.

use std::{fmt, sync::Arc};

use axum::{
    Router,
    extract::State,
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::Serialize;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, no_such_method},
        response::{json, typed},
        route::{Route, router_of},
    },
    metrics::Metrics,
};
use vsd_core_state::{
    access::{caller::Caller, routes::Need},
    meta::table::Scope,
};

const TEXT: &str = "text/plain";
const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

type FailedChecks = BoxFuture<'static, Result<Vec<v1::Check>, Failure>>;

/// Answers the probes of load balancers and monitoring.
#[derive(Clone)]
pub struct Probes {
    /// Ok if the node can serve; with warnings in any case.
    pub ready: Arc<dyn Fn() -> Result<Vec<String>, Vec<String>> + Send + Sync>,

    /// What should page an operator. It names only videos that the caller may see.
    pub problems: Arc<dyn Fn(Caller) -> FailedChecks + Send + Sync>,
    pub metrics: Arc<dyn Fn() -> BoxFuture<'static, Metrics> + Send + Sync>,
}

impl fmt::Debug for Probes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Probes").finish_non_exhaustive()
    }
}

/// The checks of `vsctl doctor` that have failed.
#[derive(Serialize, JsonSchema)]
struct Alarms {
    problems: Vec<Alarm>,
}

#[derive(Serialize, JsonSchema)]
struct Alarm {
    check: String,
    detail: String,
    remedy: String,
}

/// The routes that every node has, whatever its roles.
pub fn routes() -> Vec<Route<Probes>> {
    let monitor = Need::Scope(Scope::Metrics);
    vec![
        Route::new("GET /ping", Need::Nothing, async || "pong\n")
            .summary("Measure round-trip time")
            .gives(TEXT),
        Route::new("GET /livez", Need::Nothing, async || "ok\n")
            .summary("Liveness check")
            .gives(TEXT),
        Route::new("GET /readyz", Need::Nothing, ready)
            .summary("Readiness check")
            .gives(TEXT)
            .answers(StatusCode::SERVICE_UNAVAILABLE, "The node is not ready"),
        Route::new("GET /healthz", monitor, health)
            .summary("Problems that need an operator")
            .gives_json::<Alarms>()
            .answers_json::<Alarms>(StatusCode::SERVICE_UNAVAILABLE),
        Route::new("GET /metrics", monitor, metrics)
            .summary("Metrics for Prometheus")
            .gives(OPEN_METRICS),
    ]
}

/// Serves [`routes`].
pub fn router(probes: Probes) -> Router {
    router_of(routes()).method_not_allowed_fallback(no_such_method).with_state(probes)
}

async fn ready(State(probes): State<Probes>, call: Call) -> Response {
    // The notes name paths, so strangers get only the status.
    let lines = |notes: Vec<String>| -> String {
        if !call.caller.has(Scope::Metrics) {
            return String::new();
        }
        notes.into_iter().map(|note| note + "\n").collect()
    };

    match (probes.ready)() {
        Ok(warnings) => format!("ok\n{}", lines(warnings)).into_response(),
        Err(reasons) => (StatusCode::SERVICE_UNAVAILABLE, lines(reasons)).into_response(),
    }
}

async fn metrics(State(probes): State<Probes>) -> Response {
    typed(OPEN_METRICS, (probes.metrics)().await.encode())
}

async fn health(State(probes): State<Probes>, call: Call, headers: HeaderMap) -> Reply {
    let has_empty_host = headers.get(header::HOST).is_some_and(HeaderValue::is_empty);
    if headers.contains_key(header::ORIGIN) || has_empty_host {
        let what = "this monitoring endpoint cannot be called from a web page";
        return Err(Failure::new(ErrorCode::Denied, what).hint("vsctl doctor").into());
    }

    let failed = (probes.problems)(call.caller).await?;
    let status = if failed.is_empty() { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let to_alarm =
        |check: v1::Check| Alarm { check: check.name, detail: check.detail, remedy: check.remedy };
    let alarms = Alarms { problems: failed.into_iter().map(to_alarm).collect() };
    Ok((status, json(&alarms)).into_response())
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use axum::{
        body::{Body, to_bytes},
        http::{Method, Request},
    };
    use tower::ServiceExt;

    use super::*;

    async fn ask_a_joining_node(method: Method, path: &str) -> Response {
        let metrics = || Metrics::of(|to| to.total("chunks", "Chunks that are stored.", 1));
        let probes = Probes {
            ready: Arc::new(|| Err(vec!["still joining".to_owned()])),
            problems: Arc::new(|_| Box::pin(ready(Ok(Vec::new())))),
            metrics: Arc::new(move || Box::pin(ready(metrics()))),
        };
        let request = Request::builder().method(method).uri(path).body(Body::empty());
        router(probes).oneshot(request.expect("a request")).await.expect("an answer")
    }

    #[tokio::test]
    async fn a_node_that_is_joining_is_alive_but_not_ready() {
        for (path, status) in [
            ("/ping", StatusCode::OK),
            ("/livez", StatusCode::OK),
            ("/readyz", StatusCode::SERVICE_UNAVAILABLE),
        ] {
            for method in [Method::GET, Method::HEAD] {
                assert_eq!(ask_a_joining_node(method, path).await.status(), status, "{path}");
            }
        }
    }

    #[tokio::test]
    async fn metrics_are_served_as_text() {
        let body = ask_a_joining_node(Method::GET, "/metrics").await.into_body();
        let text = to_bytes(body, usize::MAX).await.expect("a body");
        assert!(String::from_utf8_lossy(&text).lines().any(|line| line == "vsd_chunks 1"));
    }
}
