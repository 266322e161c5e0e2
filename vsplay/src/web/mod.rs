//! `--serve`: the dashboard as a web page and as JSON. The loop of the playback answers each
//! request.

mod status;

use std::{
    io,
    net::{IpAddr, SocketAddr},
    time::Duration,
};

use axum::{
    Router,
    extract::{self, State},
    http::{HeaderValue, StatusCode, header, uri::Authority},
    middleware::{self, Next},
    response::{IntoResponse, Response},
    routing::{get, post},
};
use bytes::Bytes;
use serde_json::{Value, json};
use tokio::{
    net::TcpListener,
    sync::{mpsc, oneshot},
    task::JoinHandle,
};
use vs_core::error::{ErrorCode, Failure};

use crate::playback::{control::Control, engine::Engine, monitor::Monitor};

const QUEUED_REQUESTS_MAX: usize = 16;
/// How long closing waits for the last answers to be sent, such as that to `quit`.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);
const FILES: [(&str, &str, &str); 3] = [
    ("/", "text/html; charset=utf-8", include_str!("page.html")),
    ("/page.css", "text/css", include_str!("page.css")),
    ("/page.js", "text/javascript; charset=utf-8", include_str!("page.js")),
];
const HEADERS: [(&str, &str); 3] = [
    ("cache-control", "no-store"),
    ("content-security-policy", "default-src 'self'; img-src data:; frame-ancestors 'none'"),
    ("x-content-type-options", "nosniff"),
];

/// Builds the body of an answer.
type View = fn(&Engine, &Monitor) -> Value;

/// An HTTP request that waits for the loop of the playback to answer it.
#[derive(Debug)]
pub(crate) struct Request {
    control: Option<Control>,
    view: View,
    reply: oneshot::Sender<Result<Value, Failure>>,
}

impl Request {
    pub(crate) fn control(&self) -> Option<&Control> {
        self.control.as_ref()
    }

    /// Sends the response. `done` is the result of carrying out the request's control.
    pub(crate) fn answer(self, done: Result<(), Failure>, engine: &Engine, monitor: &Monitor) {
        // The client may have gone away.
        let _ = self.reply.send(done.map(|()| (self.view)(engine, monitor)));
    }
}

/// The HTTP server of `--serve`, and the queue of its requests.
#[derive(Debug)]
pub(crate) struct WebServer {
    pub(crate) addr: SocketAddr,
    requests: mpsc::Receiver<Request>,
    task: JoinHandle<io::Result<()>>,
}

impl WebServer {
    pub(crate) async fn start(addr: SocketAddr) -> Result<Self, Failure> {
        let failed = |error| {
            Failure::new(ErrorCode::LocalFile, format!("cannot listen on {addr}"))
                .because(error)
                .hint("use any free port: `--serve 127.0.0.1:0`")
        };
        let listener = TcpListener::bind(addr).await.map_err(failed)?;
        let addr = listener.local_addr().map_err(failed)?;

        let (player, requests) = mpsc::channel(QUEUED_REQUESTS_MAX);
        let show = |view: View| get(move |State(player)| ask(player, None, view));
        let app = FILES
            .into_iter()
            .fold(Router::new(), |app, (path, kind, text)| {
                app.route(path, get(([(header::CONTENT_TYPE, kind)], text)))
            })
            .route("/api/status", show(status::status))
            .route("/api/stats", show(|engine, _| json!(engine.report())))
            .route(
                "/api/history",
                show(|_, monitor| json!({ "items": monitor.history, "next": null })),
            )
            .route("/api/control", post(control))
            .layer(middleware::from_fn(guard))
            .with_state(player.clone());

        // The server stops when `requests` is dropped.
        let serving =
            axum::serve(listener, app).with_graceful_shutdown(async move { player.closed().await });
        Ok(Self { addr, requests, task: tokio::spawn(serving.into_future()) })
    }

    pub(crate) async fn next_request(&mut self) -> Option<Request> {
        self.requests.recv().await
    }

    pub(crate) async fn close(self) {
        drop(self.requests);
        let _ = tokio::time::timeout(CLOSE_TIMEOUT, self.task).await;
    }
}

async fn control(State(player): State<mpsc::Sender<Request>>, body: Bytes) -> Response {
    match serde_json::from_slice(&body) {
        Ok(control) => ask(player, Some(control), status::status).await,
        Err(why) => error(
            StatusCode::BAD_REQUEST,
            &format!(r#"{why}; send JSON like {{"action":"pause"}}"#),
        ),
    }
}

/// Passes a request to the loop of the playback, and waits for the response.
async fn ask(player: mpsc::Sender<Request>, control: Option<Control>, view: View) -> Response {
    let (reply, answer) = oneshot::channel();

    // If the send fails, `reply` is dropped, which is handled below.
    let _ = player.send(Request { control, view, reply }).await;
    match answer.await {
        Ok(Ok(value)) => json_response(StatusCode::OK, &value),
        Ok(Err(failure)) => error(StatusCode::BAD_REQUEST, &failure.what),
        Err(_) => error(StatusCode::SERVICE_UNAVAILABLE, "playback has ended"),
    }
}

fn json_response(status: StatusCode, value: &Value) -> Response {
    (status, [(header::CONTENT_TYPE, "application/json")], format!("{value}\n")).into_response()
}

fn error(status: StatusCode, what: &str) -> Response {
    json_response(status, &json!({ "error": what }))
}

/// Keeps other web sites out. A cross-site request shows in `Origin`, and DNS rebinding shows in
/// `Host`.
async fn guard(request: extract::Request, next: Next) -> Response {
    let host = request.headers().get(header::HOST).map(HeaderValue::as_bytes);
    let origin = request.headers().get(header::ORIGIN).map(HeaderValue::as_bytes);

    let is_own =
        |name: &str| name == "localhost" || name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    let is_own_host = host
        .and_then(|host| Authority::try_from(host).ok())
        .is_some_and(|host| is_own(host.host()));
    let is_cross_site = origin.is_some_and(|origin| origin.strip_prefix(b"http://") != host);
    if !is_own_host || is_cross_site {
        return error(
            StatusCode::FORBIDDEN,
            "open the dashboard by its IP address or as localhost",
        );
    }

    (HEADERS, next.run(request).await).into_response()
}
