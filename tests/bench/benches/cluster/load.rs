//! A closed-loop load generator.

use std::{
    net::SocketAddr,
    sync::atomic::{AtomicU64, Ordering::Relaxed},
    time::{Duration, Instant},
};

use tokio::{runtime::Runtime, task::JoinSet};
use tonic::transport::{Channel, Endpoint};

use crate::common::{BenchResult, server::cpu_time_ms, table::Samples};

/// Bytes of a value.
pub(crate) const VALUE_BYTES: usize = 256;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// A client with its own connection.
pub(crate) trait Caller: Send + 'static {
    fn call(&mut self) -> impl Future<Output = BenchResult<()>> + Send;
}

/// Results of one round.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Load {
    pub(crate) per_s: f64,
    pub(crate) p99_ms: f64,
    /// CPU time per call, summed over all servers.
    pub(crate) core_us: f64,
}

/// Runs all clients for the given time.
pub(crate) fn run<C: Caller>(
    runtime: &Runtime,
    clients: &mut Vec<C>,
    seconds: f64,
    servers: &[u32],
) -> BenchResult<Load> {
    let spent_before = cpu_time_ms(servers)?;
    let began = Instant::now();
    let end = began + Duration::from_secs_f64(seconds);

    let all_took_ms: Samples = runtime.block_on(async {
        let mut calling: JoinSet<_> =
            clients.drain(..).map(|client| call_until(client, end)).collect();
        let mut all = Vec::new();
        while let Some(called) = calling.join_next().await {
            let (client, took_ms) = called??;
            clients.push(client);
            all.extend(took_ms);
        }
        BenchResult::Ok(all.into_iter().collect())
    })?;

    let calls = all_took_ms.count() as f64;
    Ok(Load {
        per_s: calls / began.elapsed().as_secs_f64(),
        p99_ms: all_took_ms.percentile(99),
        core_us: (cpu_time_ms(servers)? - spent_before) * 1e3 / calls,
    })
}

/// Returns the client and its call latencies.
async fn call_until<C: Caller>(mut client: C, end: Instant) -> BenchResult<(C, Vec<f64>)> {
    let mut took_ms = Vec::new();
    loop {
        let begun = Instant::now();
        if begun >= end {
            return Ok((client, took_ms));
        }
        client.call().await?;
        took_ms.push(begun.elapsed().as_secs_f64() * 1e3);
    }
}

/// Connects with the same settings for vsd and etcd.
pub(crate) async fn connect(addr: SocketAddr) -> BenchResult<Channel> {
    let endpoint = Endpoint::from_shared(format!("http://{addr}"))?;
    Ok(endpoint.tcp_nodelay(true).connect_timeout(CONNECT_TIMEOUT).connect().await?)
}

/// A unique value.
pub(crate) fn value() -> String {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    format!("{:0>VALUE_BYTES$}", NEXT.fetch_add(1, Relaxed))
}
