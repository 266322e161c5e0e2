//! What traces cost. The requests are for small cached pieces, where their share is largest.

use std::{hint::black_box, path::Path, time::Instant};

use axum::{Router, body::Bytes};
use futures::FutureExt;
use hyper::HeaderMap;
use tokio::{net::TcpListener, runtime::Runtime};
use vs_client::span::{Span, add_traceparent};

use crate::{
    IN_FLIGHT,
    common::{
        BenchResult,
        http::load,
        server::Server,
        table::{Row, Samples, Table, Target, run_alternating, timed},
        tools::{Tools, make_video},
    },
    pieces::list_pieces,
};

const CALLS: u32 = 1_000_000;

struct Library {
    node: Server,
    piece: String,
}

impl Library {
    fn start(dir: &Path, video: &Path, collector: &str) -> BenchResult<Self> {
        let url = format!("traces.url={collector}");
        let flags = ["--bootstrap", "--set", &url, "--set", "traces.sample_percent=100"];
        let mut node = Server::vsd(dir, &flags)?;
        node.start()?;
        node.await_ready()?;

        let id = Tools::new(&dir.join("home"), node.addr.to_string())?.upload(video, "auto")?;
        // The playlist names the audio first.
        let (_, piece) = list_pieces(node.addr, &format!("/videos/{id}"))?.swap_remove(0);
        Ok(Self { node, piece })
    }

    fn request_ns(&self) -> BenchResult<f64> {
        let mut cost_ms = Samples::default();
        let paths = std::slice::from_ref(&self.piece);
        load(self.node.addr, self.node.pid(), paths, IN_FLIGHT, 1.5, &mut cost_ms)?;
        Ok(cost_ms.median() * 1e6)
    }
}

pub(crate) fn measure(table: &mut Table, root: &Path, rounds: usize) -> BenchResult<()> {
    let runtime = Runtime::new()?;
    let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0"))?;
    let collector = format!("http://{}", listener.local_addr()?);
    let accepts_everything = Router::new().fallback(|_spans: Bytes| async {});
    runtime.spawn(axum::serve(listener, accepts_everything).into_future());

    let video = make_video(root, 1, 10)?;
    let traced = Library::start(&root.join("traced"), &video, &collector)?;
    let plain = Library::start(&root.join("untraced"), &video, "")?;
    let (on, off) = run_alternating(rounds, |_| traced.request_ns(), |_| plain.request_ns())?;
    let idle_calls = (0..rounds).map(|_| idle_calls_ns()).collect();

    for (what, ours, target) in [
        ("processor time of a traced request", &on, None),
        ("the calls for traces while they are off", &idle_calls, Some(Target::AtMost(0.01))),
    ] {
        table.row(&Row { what, unit: "ns", ours, peer: Some(("a request without", &off)), target });
    }
    Ok(())
}

/// Times what a request does for traces, in this process, where they are off.
fn idle_calls_ns() -> f64 {
    let mut headers = HeaderMap::new();
    let began = Instant::now();

    let ((), took) = timed(|| {
        for _ in 0..CALLS {
            let span = black_box(Span::serving("GET /", black_box(&headers), began));
            let work = async {
                black_box(Span::child("part"));
                add_traceparent(black_box(&mut headers));
            };
            black_box(span.clone().around(work).now_or_never());
            black_box(span.trace_id());
        }
    });
    took.as_secs_f64() * 1e9 / f64::from(CALLS)
}
