//! Sinks of a cluster of three: a webhook in this process, RabbitMQ, and the mock of Kafka. All share
//! the processors with the nodes.

use std::{
    sync::mpsc,
    time::{Duration, Instant},
};

use axum::{Router, body::Bytes, routing::post};
use tokio::net::TcpListener;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        outside::{OutsideServer, run_script},
        server::FailoverTarget,
        table::{Row, Samples, Target},
        tools::{Tools, wait_until},
    },
    load::{self, Caller, Load},
    vsd::{Committer, Vsd},
};

const EVENTS_PER_ROUND: usize = 100;
const WEBHOOK_MS_MAX: f64 = 50.0;
const BROKER_EVENTS_PER_S_MIN: f64 = 5_000.0;
const SLOWDOWN_MAX: f64 = 0.1;
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(30);
/// The pace of a busy library, at which the processors are not the limit.
const PACE: Duration = Duration::from_millis(10);

struct Sink {
    name: &'static str,
    url: String,
}

struct Cluster {
    vsd: Vsd,
    leader: usize,
    tools: Tools,
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let rabbit = OutsideServer::start("rabbitmq")?;
    let kafka = OutsideServer::start("kafka")?;
    run_script(&[
        "python",
        "tests/outside/brokers.py",
        "bind",
        &rabbit.addr.port().to_string(),
        "all",
        "#",
    ])?;
    let (url, arrivals) = lab.runtime.block_on(serve_webhook())?;
    let sinks = [
        Sink { name: "webhook", url },
        Sink { name: "rabbitmq", url: format!("amqp://{}", rabbit.addr) },
        Sink { name: "kafka", url: format!("kafka://{}", kafka.addr) },
    ];

    let mut vsd = Vsd::start(lab, "events")?;
    let leader = vsd.leader(lab)?;
    let tools = Tools::new(&lab.root.join("operator"), vsd.server(leader).addr.to_string())?;
    let cluster = Cluster { vsd, leader, tools };

    cluster.webhook_delay(lab, &sinks[..1], &arrivals)?;
    cluster.paced_commits(lab, &sinks)?;
    for clients in [1, 64] {
        cluster.commits_at_full_speed(lab, &sinks, clients)?;
    }
    sinks.iter().try_for_each(|sink| cluster.backlog(lab, sink))
}

/// Returns its URL, and when each request came.
async fn serve_webhook() -> BenchResult<(String, mpsc::Receiver<Instant>)> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}/", listener.local_addr()?);
    let (arrived, arrivals) = mpsc::channel();
    let take = async move |_: Bytes| arrived.send(Instant::now()).unwrap_or_default();
    tokio::spawn(axum::serve(listener, Router::new().route("/", post(take))).into_future());
    Ok((url, arrivals))
}

impl Cluster {
    fn committers(&self, lab: &BenchContext<'_>, count: usize) -> BenchResult<Vec<Committer>> {
        lab.runtime.block_on(self.vsd.committers(self.leader, count))
    }

    fn load(&self, lab: &BenchContext<'_>, clients: usize) -> BenchResult<Load> {
        load::run(
            lab.runtime,
            &mut self.committers(lab, clients)?,
            lab.effort.seconds,
            &self.vsd.pids(),
        )
    }

    fn with_sinks<T>(
        &self,
        sinks: &[Sink],
        work: impl FnOnce() -> BenchResult<T>,
    ) -> BenchResult<T> {
        for Sink { name, url } in sinks {
            self.tools.vsctl(&["sink", "add", name, url, "--type", "video.edited"])?;
        }
        let result = work()?;
        for Sink { name, .. } in sinks {
            self.tools.vsctl(&["sink", "rm", name, "--yes"])?;
        }
        Ok(result)
    }

    /// Measures the latency of webhook delivery. Timing starts before the proposal, so it includes the commit.
    fn webhook_delay(
        &self,
        lab: &mut BenchContext<'_>,
        webhook: &[Sink],
        arrivals: &mpsc::Receiver<Instant>,
    ) -> BenchResult<()> {
        let mut committer = self.committers(lab, 1)?.remove(0);
        let delay_ms = |_| {
            let began = Instant::now();
            lab.runtime.block_on(committer.call())?;
            Ok((arrivals.recv_timeout(DELIVERY_TIMEOUT)? - began).as_secs_f64() * 1e3)
        };
        let all: Samples = self.with_sinks(webhook, || {
            (0..lab.effort.rounds * EVENTS_PER_ROUND).map(delay_ms).collect()
        })?;

        let ours = &Samples::from_iter([all.percentile(99)]);
        let target = Some(Target::OursAtMost(WEBHOOK_MS_MAX));
        lab.table.row(&Row {
            what: "commit to webhook, p99",
            unit: "ms",
            ours,
            peer: None,
            target,
        });
        Ok(())
    }

    fn paced_commits(&self, lab: &mut BenchContext<'_>, sinks: &[Sink]) -> BenchResult<()> {
        let mut committer = self.committers(lab, 1)?.remove(0);
        let runtime = lab.runtime;
        let (with, without) = self.with_and_without(lab, sinks, || {
            let mut took_ms = Samples::default();
            for _ in 0..EVENTS_PER_ROUND {
                let began = Instant::now();
                runtime.block_on(committer.call())?;
                took_ms.push(began.elapsed().as_secs_f64() * 1e3);
                std::thread::sleep(PACE.saturating_sub(began.elapsed()));
            }
            Ok(took_ms.median())
        })?;

        let what = "a commit with three sinks, 100 a second";
        let target = Some(Target::AtMost(1.0 + SLOWDOWN_MAX));
        lab.table.row(&Row {
            what,
            unit: "ms",
            ours: &Samples::from_iter(with),
            peer: Some(("no sinks", &Samples::from_iter(without))),
            target,
        });
        Ok(())
    }

    fn commits_at_full_speed(
        &self,
        lab: &mut BenchContext<'_>,
        sinks: &[Sink],
        clients: usize,
    ) -> BenchResult<()> {
        let (with, without) = self.with_and_without(lab, sinks, || self.load(lab, clients))?;
        let figures =
            |loads: &[Load], of: fn(&Load) -> f64| loads.iter().map(of).collect::<Samples>();

        let what = &format!("commits with three sinks, {clients} at a time");
        let target = Some(Target::AtLeast(1.0 - SLOWDOWN_MAX));
        lab.table.row(&Row {
            what,
            unit: "/s",
            ours: &figures(&with, |load| load.per_s),
            peer: Some(("no sinks", &figures(&without, |load| load.per_s))),
            target,
        });
        lab.table.row(&Row {
            what: "  … processor time of the nodes alone",
            unit: "µs",
            ours: &figures(&with, |load| load.core_us),
            peer: Some(("no sinks", &figures(&without, |load| load.core_us))),
            target: None,
        });
        Ok(())
    }

    fn with_and_without<T>(
        &self,
        lab: &BenchContext<'_>,
        sinks: &[Sink],
        mut round: impl FnMut() -> BenchResult<T>,
    ) -> BenchResult<(Vec<T>, Vec<T>)> {
        let mut with = Vec::new();
        let mut without = Vec::new();
        for _ in 0..lab.effort.rounds {
            without.push(round()?);
            with.push(self.with_sinks(sinks, &mut round)?);
        }
        Ok((with, without))
    }

    /// From `sink resume` until the cluster has stored that all events were confirmed.
    fn backlog(&self, lab: &mut BenchContext<'_>, sink: &Sink) -> BenchResult<()> {
        let listed = |key: &str| {
            BenchResult::Ok(
                self.tools.vsctl(&["sink", "ls"])?["items"][0][key].as_u64().ok_or("no sink")?,
            )
        };
        let round = || {
            self.tools.vsctl(&["sink", "pause", sink.name])?;
            self.load(lab, 64)?;

            let began = Instant::now();
            self.tools.vsctl(&["sink", "resume", sink.name])?;
            wait_until(sink.name, || Ok(listed("lag")? == 0))?;
            Ok(listed("delivered")? as f64 / began.elapsed().as_secs_f64())
        };
        let rounds = (0..lab.effort.rounds.min(3))
            .map(|_| self.with_sinks(std::slice::from_ref(sink), round));
        let ours = &rounds.collect::<BenchResult<_>>()?;

        let is_broker = !sink.url.starts_with("http");
        let target = is_broker.then_some(Target::OursAtLeast(BROKER_EVENTS_PER_S_MIN));
        lab.table.row(&Row {
            what: &format!("a backlog, to {}", sink.name),
            unit: "/s",
            ours,
            peer: None,
            target,
        });
        Ok(())
    }
}
