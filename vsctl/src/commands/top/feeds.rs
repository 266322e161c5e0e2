//! Polls the cluster for the console. Each feed has its own loop, so that a slow call delays only its own pane.

use std::{
    collections::{BTreeMap, HashMap},
    convert::Infallible,
    time::Duration,
};

use futures::future::join_all;
use tokio::{
    sync::{mpsc::UnboundedSender, watch},
    time::{Interval, MissedTickBehavior, sleep},
};
use vs_client::{
    connect::{FailoverClient, chunk::ChunkClient},
    rpc,
};
use vs_core::{error::Failure, id::NodeId, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsctl_console::{
    cluster::data::{Answer, Probe, Update},
    console::Subscriptions,
};
use vsctl_terminal::chunk_map::source::MapSource;

use super::connection::{CALL_TIMEOUT, Connection};
use crate::commands::logs::insert_incidents;

const INTERVAL: Duration = Duration::from_secs(1);
const VIDEOS_INTERVAL: Duration = Duration::from_secs(2);
/// A new selection or filter is fetched only once it has lasted this long, and not for each key.
const DEBOUNCE: Duration = Duration::from_millis(120);
/// The most videos, events and log lines to fetch.
const ROWS_MAX: u32 = 200;
/// The nodes of a large cluster take turns in being probed, so many in each interval.
const PROBES_MAX: usize = 10;
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
const FOR_OPERATORS: &str = "only for operators";

/// Everything that the console polls.
#[derive(Debug)]
pub(super) struct Feeds<'a> {
    connection: &'a Connection,
    /// Other accounts would be refused some calls, which are then not made.
    is_operator: bool,
    pinger: ChunkClient,
}

fn ticks(period: Duration) -> Interval {
    let mut ticks = tokio::time::interval(period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    ticks
}

fn for_screen<T>(result: Result<T, Failure>) -> Answer<T> {
    result.map_err(|failure| failure.what)
}

/// Runs `feed` for one part of the subscriptions, and begins anew whenever that part changes.
async fn follow<T: PartialEq + Clone>(
    mut subscriptions: watch::Receiver<Subscriptions>,
    part: fn(&Subscriptions) -> &T,
    feed: impl AsyncFn(T),
) {
    loop {
        let wanted = part(&subscriptions.borrow_and_update()).clone();
        let feeding = async {
            sleep(DEBOUNCE).await;
            feed(wanted.clone()).await;
            std::future::pending::<Infallible>().await
        };

        let is_closed = tokio::select! {
            never = feeding => match never {},
            changed = subscriptions.wait_for(|now| *part(now) != wanted) => changed.is_err(),
        };
        if is_closed {
            return;
        }
    }
}

impl<'a> Feeds<'a> {
    pub(super) fn new(connection: &'a Connection, is_operator: bool) -> Self {
        Self { connection, is_operator, pinger: ChunkClient::new(connection.cluster().connector()) }
    }

    /// Fetches all panes once, for a single frame.
    pub(super) async fn fetch_all(&self) -> Result<Vec<Update>, Failure> {
        let nodes = self.connection.addrs();
        let probes = nodes
            .iter()
            .map(async |(node, addr)| self.probe(*node, &self.connection.client_at(addr)).await);
        let (mut updates, jobs, videos, events, streams) = tokio::join!(
            join_all(probes),
            self.jobs(),
            self.videos(""),
            self.events(),
            self.streams()
        );

        updates.extend([jobs, videos, events, streams]);
        updates.push(Update::Status(Ok(Box::new(self.connection.status().await?))));
        Ok(updates)
    }

    /// Sends updates for as long as it is polled.
    pub(super) async fn run(
        &self,
        subscriptions: watch::Receiver<Subscriptions>,
        updates: &UnboundedSender<Update>,
    ) {
        // The receiver outlives this future.
        let send = |update| drop(updates.send(update));

        let status = async {
            let mut ticks = ticks(INTERVAL);
            loop {
                ticks.tick().await;
                send(Update::Status(for_screen(self.connection.status().await.map(Box::new))));
            }
        };
        let lists = async {
            let mut ticks = ticks(INTERVAL);
            loop {
                ticks.tick().await;
                let (jobs, events, streams) =
                    tokio::join!(self.jobs(), self.events(), self.streams());
                [jobs, events, streams].into_iter().for_each(send);
            }
        };
        let videos = follow(
            subscriptions.clone(),
            |wanted| &wanted.video_words,
            async |words| {
                loop {
                    send(self.videos(&words).await);
                    sleep(VIDEOS_INTERVAL).await;
                }
            },
        );
        let map = follow(
            subscriptions.clone(),
            |wanted| &wanted.chunk_map,
            async |video| {
                if let Some(video) = video {
                    self.feed_map(video, &send).await;
                }
            },
        );
        let job = follow(
            subscriptions.clone(),
            |wanted| &wanted.job,
            async |job| {
                if let Some(job) = job {
                    self.feed_job(job.0, &send).await;
                }
            },
        );
        let log = follow(
            subscriptions,
            |wanted| &wanted.log,
            async |node| {
                if let Some(node) = node {
                    self.feed_log(node, &send).await;
                }
            },
        );

        let all: [futures::future::LocalBoxFuture<'_, ()>; 7] = [
            Box::pin(status),
            Box::pin(lists),
            Box::pin(videos),
            Box::pin(map),
            Box::pin(job),
            Box::pin(log),
            Box::pin(self.feed_probes(&send)),
        ];
        join_all(all).await;
    }

    async fn jobs(&self) -> Update {
        if !self.is_operator {
            return Update::Jobs(Err(FOR_OPERATORS.to_owned()));
        }

        // The cluster keeps fewer jobs than a page has.
        let consistency = v1::Consistency::Stale.into();
        let request =
            v1::ListJobsRequest { consistency, limit: PAGE_ITEMS_MAX, ..Default::default() };
        let page = self.connection.query(request, rpc!(admin.list_jobs)).await;
        Update::Jobs(for_screen(page.map(|page| page.items)))
    }

    async fn videos(&self, words: &str) -> Update {
        let request = v1::ListVideosRequest {
            consistency: v1::Consistency::Stale.into(),
            limit: ROWS_MAX,
            newest_first: true,
            words: words.split_whitespace().map(str::to_owned).collect(),
            ..Default::default()
        };
        let page = self.connection.query(request, rpc!(meta.list_videos)).await;
        Update::Videos { words: words.to_owned(), videos: for_screen(page.map(|page| page.items)) }
    }

    async fn events(&self) -> Update {
        if !self.is_operator {
            return Update::Events(Err(FOR_OPERATORS.to_owned()));
        }

        let request = v1::TailRequest { after: None, limit: ROWS_MAX };
        let lines = self.connection.query(request, rpc!(operations.list_events)).await;
        Update::Events(for_screen(lines.map(|mut lines| {
            insert_incidents(&mut lines.items, lines.incidents);
            lines.items
        })))
    }

    /// A failure shows in the status too.
    async fn streams(&self) -> Update {
        let listed =
            self.connection.query(v1::ListStreamsRequest {}, rpc!(live.list_streams)).await;
        Update::Streams(listed.map(|listed| listed.items).unwrap_or_default())
    }

    /// Measures the latency of a node, and asks it who is watching.
    async fn probe(&self, node: NodeId, client: &FailoverClient) -> Update {
        let latency = self.pinger.ping(&client.addr(), PROBE_TIMEOUT).await.ok();

        let mut playbacks = Vec::new();
        if self.is_operator && latency.is_some() {
            let listed = client
                .query(PROBE_TIMEOUT, v1::ListPlaybacksRequest {}, rpc!(library.list_playbacks))
                .await;
            playbacks = listed.map(|listed| listed.value.items).unwrap_or_default();
        }
        Update::Probe(node, Probe { latency, playbacks })
    }

    async fn feed_probes(&self, send: &impl Fn(Update)) {
        let mut clients: HashMap<String, FailoverClient> = HashMap::new();
        let mut last_rounds: BTreeMap<NodeId, u64> = BTreeMap::new();
        let mut ticks = ticks(INTERVAL);

        for round in 0..u64::MAX {
            ticks.tick().await;
            let mut nodes = self.connection.addrs();
            clients.retain(|known, _| nodes.iter().any(|(_, addr)| addr == known));
            nodes.sort_by_key(|(node, _)| last_rounds.get(node).copied());

            let mut probes = Vec::new();
            for (node, addr) in nodes.into_iter().take(PROBES_MAX) {
                last_rounds.insert(node, round);
                let client = clients
                    .entry(addr)
                    .or_insert_with_key(|addr| self.connection.client_at(addr))
                    .clone();
                probes.push(async move { send(self.probe(node, &client).await) });
            }
            join_all(probes).await;
        }
    }

    async fn feed_map(&self, video: String, send: &impl Fn(Update)) {
        let mut source = MapSource::default();
        loop {
            let map = if self.is_operator {
                let cluster = self.connection.cluster();
                let fetched = source
                    .fetch(&cluster, &video, true, &self.connection.nodes(), CALL_TIMEOUT)
                    .await;
                for_screen(fetched.map(|(_, map)| Box::new(map)))
            } else {
                Err(FOR_OPERATORS.to_owned())
            };

            send(Update::Map { video: video.clone(), map });
            sleep(source.interval()).await;
        }
    }

    async fn feed_job(&self, job: u64, send: &impl Fn(Update)) {
        loop {
            let request = v1::GetJobRequest { job, consistency: v1::Consistency::Stale.into() };
            // The list of jobs says if they cannot be fetched.
            if let Ok(job) = self.connection.query(request, rpc!(admin.get_job)).await {
                send(Update::Job(Box::new(job)));
            }
            sleep(INTERVAL).await;
        }
    }

    async fn feed_log(&self, node: NodeId, send: &impl Fn(Update)) {
        let client = match self.connection.addr_of(node) {
            Ok(addr) => self.connection.client_at(&addr),
            Err(failure) => return send(Update::Log(node, Err(failure.what))),
        };

        loop {
            let request = v1::TailRequest { after: None, limit: ROWS_MAX };
            let lines = client.query(PROBE_TIMEOUT, request, rpc!(operations.list_logs)).await;
            send(Update::Log(node, for_screen(lines.map(|lines| lines.value.items))));
            sleep(INTERVAL).await;
        }
    }
}
