//! The steps of `vsctl bench run`. They use the uploader of `vsctl` and real `vsplay` processes.

use std::{
    cell::RefCell,
    collections::BTreeMap,
    path::PathBuf,
    time::{Duration, Instant},
};

use futures::future::{join_all, try_join_all};
use uuid::Uuid;
use vs_client::{cli::print_failure, connect::chunk::ChunkClient, read::video::VideoManifest};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    limit::SLOT_NODES_MAX,
    state::NodeState,
};
use vs_json::filter::Filter;
use vs_wire::v1;
use vsctl_base::calls::all_videos;
use vsctl_terminal::{
    app::App,
    output::human::{number, text},
};

use super::targets::{Figure, REQUESTS, UPLOADS, VIEWER_MBIT_S};
use crate::{
    clips::TestVideos,
    cluster::Cluster,
    failover::failover_time,
    player::play,
    upload::{purge_test_video, upload_ready_video},
};

/// Calls for one percentile.
const SAMPLES: usize = 100;
const UPLOADS_PER_CLIENT: usize = 3;
const CHUNKS_PER_CLIENT: usize = 10;
/// The players start within this part of the video's length.
const RAMP_DIVISOR: u32 = 12;
/// A player has failed if it takes this much longer than its video.
const PLAYER_GRACE: Duration = Duration::from_secs(30);
const CALL_TIMEOUT: Duration = Duration::from_secs(30);

struct Bench<'a> {
    app: &'a App,
    nodes: Vec<&'a v1::NodeInfo>,
    endpoints: Vec<String>,
    /// On the videos of this run, and on no others.
    tag: String,
    figures: RefCell<BTreeMap<&'static str, Figure>>,
}

/// The figure of each target whose step has not failed.
pub(crate) async fn measure_all(
    app: &App,
    nodes: &[v1::NodeInfo],
    players: u16,
    seconds: u32,
) -> Result<BTreeMap<&'static str, Figure>, Failure> {
    let nodes: Vec<_> = nodes.iter().filter(|node| !node.is_removed()).collect();
    let endpoints = nodes.iter().map(|node| node.addr.clone()).collect();
    let tag = format!("bench={}", Uuid::new_v4());
    let mut videos = TestVideos::from_file_or_ffmpeg(None)?;
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; test videos were left behind: vsctl ls --filter tag={tag}"
    )));
    let bench = Bench { app, nodes, endpoints, tag, figures: RefCell::default() };

    if let Some(video) =
        bench.step("a test video", bench.upload(app, videos.repeated(seconds)?)).await
    {
        bench.step("uploads", bench.uploads(&mut videos)).await;
        bench.step("calls", Box::pin(bench.calls(&video))).await;
        bench.step("chunks", bench.chunks(&video)).await;
        bench
            .step(
                &format!("{players} players, {seconds} s"),
                bench.playbacks(&video, players, Duration::from_secs(seconds.into())),
            )
            .await;
    }

    bench.step("purging the test videos", Box::pin(bench.purge())).await;
    bench.step("failover", bench.failover()).await;
    Ok(bench.figures.into_inner())
}

impl Bench<'_> {
    /// Announces and runs a step. A failure is printed, and the other steps go on.
    async fn step<T>(
        &self,
        name: &str,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> Option<T> {
        self.app.ui.message(&format!("  {name}"));
        self.successes([work.await]).pop()
    }

    /// The results that succeeded. The first failure is printed.
    fn successes<T>(&self, results: impl IntoIterator<Item = Result<T, Failure>>) -> Vec<T> {
        let results: Vec<_> = results.into_iter().collect();
        if let Some(Err(failure)) = results.iter().find(|result| result.is_err()) {
            print_failure(failure, self.app.connection.color.value);
        }
        results.into_iter().flatten().collect()
    }

    fn record(&self, name: &'static str, value: f64) {
        self.figures.borrow_mut().insert(name, Ok(value));
    }

    fn skip(&self, name: &'static str, why: &str) {
        self.figures.borrow_mut().insert(name, Err(why.to_owned()));
    }

    /// Returns the id of the video.
    async fn upload(&self, client: &App, path: PathBuf) -> Result<String, Failure> {
        upload_ready_video(path, "vsctl bench", &self.tag, client).await
    }

    /// Measures `uploads` and `upload_rate`.
    async fn uploads(&self, videos: &mut TestVideos) -> Result<(), Failure> {
        let files = (0..usize::from(UPLOADS) * UPLOADS_PER_CLIENT)
            .map(|_| videos.next())
            .collect::<Result<Vec<_>, _>>()?;
        let client = async |files: &[PathBuf]| {
            let client = self.app.for_background(&self.endpoints);
            for file in files {
                self.upload(&client, file.clone()).await?;
            }
            client.close().await;
            Ok(())
        };

        let began = Instant::now();
        let done =
            self.successes(join_all(files.chunks(UPLOADS_PER_CLIENT).map(client)).await).len();
        self.record("uploads", done as f64);
        self.record(
            "upload_rate",
            (done * UPLOADS_PER_CLIENT * 3_600) as f64 / began.elapsed().as_secs_f64(),
        );
        Ok(())
    }

    /// Measures `api` and `node_response`.
    async fn calls(&self, video: &str) -> Result<(), Failure> {
        let app = self.app;
        let client = app.node_client().await?;
        let list = async |words| {
            let request = v1::ListVideosRequest { newest_first: true, words, ..Default::default() };
            app.call_node("ListVideos", client.meta().list_videos(request)).await
        };
        let edit = async |nth: usize| {
            let request = v1::EditVideoRequest {
                video: video.to_owned(),
                description: Some(nth.to_string()),
                ..Default::default()
            };
            Box::pin(app.call_node("EditVideo", client.meta().edit_video(request))).await
        };

        let api_ms = [
            percentile_ms(95, async |_| list(Vec::new()).await).await?,
            percentile_ms(95, async |_| list(vec![self.tag.clone()]).await).await?,
            percentile_ms(95, edit).await?,
            percentile_ms(95, async |_| app.status().await).await?,
        ];
        self.record("api", api_ms.into_iter().fold(0.0, f64::max));

        let http = &ChunkClient::new(self.app.connector());
        let pings = self.endpoints.iter().map(|addr| {
            percentile_ms(95, async move |_| {
                http.ping(addr, CALL_TIMEOUT).await.map_err(|why| no_answer(addr, why))
            })
        });
        self.record("node_response", try_join_all(pings).await?.into_iter().fold(0.0, f64::max));
        Ok(())
    }

    /// Measures `chunk_get`, `throughput`, `requests` and `node_viewers`, all on one node.
    async fn chunks(&self, video: &str) -> Result<(), Failure> {
        let manifest =
            VideoManifest::load_from(self.app.cluster(), video, false, CALL_TIMEOUT).await?;
        let lost = || Failure::new(ErrorCode::NotFound, "no running node has the test video");
        let largest = manifest.stored_tracks().max_by_key(|track| track.bytes);
        let part = manifest.part(largest.ok_or_else(lost)?, 0).await?;

        let held_by = |node: &v1::NodeInfo| {
            let chunks = part.chunks();
            let is_held = |chunk: &&_| {
                manifest
                    .holders(&part, chunk)
                    .iter()
                    .take(manifest.scheme.width())
                    .any(|id| id.0 == node.id)
            };
            let held: Vec<_> = chunks.filter(is_held).map(|chunk| chunk.hash).collect();
            (!held.is_empty()).then(|| (node.addr.clone(), held))
        };
        let (addr, held) = self
            .nodes
            .iter()
            .copied()
            .filter(|node| node.status() == NodeState::Up)
            .find_map(held_by)
            .ok_or_else(lost)?;

        let http = ChunkClient::new(self.app.connector());
        let asset = manifest.asset;
        // Each request is a task of its own, so that hashing uses more than one core.
        let get = async |nth: usize| {
            let http = http.clone();
            let to = addr.clone();
            let hash = held[nth % held.len()];
            let got = tokio::spawn(async move {
                http.get(&to, asset, hash, CALL_TIMEOUT, |_, _| {}).await.map(|chunk| chunk.len())
            })
            .await;
            got.map_err(|why| no_answer(&addr, why))?.map_err(|why| no_answer(&addr, why))
        };
        let mbit_s =
            |bytes: usize, since: Instant| bytes as f64 * 8e-6 / since.elapsed().as_secs_f64();

        let mut bytes = 0;
        let began = Instant::now();
        self.record(
            "chunk_get",
            percentile_ms(50, async |nth| get(nth).await.map(|more| bytes += more)).await?,
        );
        self.record("throughput", mbit_s(bytes, began));

        let client = async |first: usize| {
            let mut bytes = 0;
            for nth in first..first + CHUNKS_PER_CLIENT {
                bytes += get(nth).await?;
            }
            Ok(bytes)
        };
        let began = Instant::now();
        let fetched = self.successes(join_all((0..REQUESTS.into()).map(client)).await);
        self.record("requests", fetched.len() as f64);
        self.record("node_viewers", (mbit_s(fetched.iter().sum(), began) / VIEWER_MBIT_S).floor());
        Ok(())
    }

    /// Measures `playbacks`, `startup`, `rebuffers`, `buffer` and `load_spread`.
    async fn playbacks(&self, video: &str, players: u16, length: Duration) -> Result<(), Failure> {
        let player = async |nth: u16| {
            tokio::time::sleep(length / RAMP_DIVISOR * u32::from(nth) / u32::from(players)).await;
            play(&[video], &self.endpoints, length + PLAYER_GRACE, self.app).await
        };

        let reports = self.successes(join_all((0..players).map(player)).await);
        self.record("playbacks", reports.len() as f64);
        if reports.is_empty() {
            return Ok(());
        }

        let all = |key| reports.iter().map(move |report| number(report, key) as f64);
        self.record("startup", all("startup_ms").fold(0.0, f64::max));
        self.record("rebuffers", all("rebuffer_count").fold(0.0, f64::max));
        self.record("buffer", all("avg_buffer_ms").fold(f64::MAX, f64::min) / 1e3);

        let sent_by = |node: &&v1::NodeInfo| {
            let rows = reports.iter().filter_map(|report| report["nodes"].as_array()).flatten();
            rows.filter(|row| text(row, "id") == NodeId(node.id).to_string())
                .map(|row| number(row, "chunks") as f64)
                .sum()
        };
        let sent: Vec<f64> =
            self.nodes.iter().filter(|node| node.status() == NodeState::Up).map(sent_by).collect();
        match sent.as_slice() {
            [_] => self.skip("load_spread", "only one node is up"),
            sent if sent.len() > SLOT_NODES_MAX => {
                self.skip("load_spread", "too many nodes for one test video")
            }
            sent => {
                let mean = sent.iter().sum::<f64>() / sent.len() as f64;
                let variance = sent.iter().map(|chunks| (chunks - mean).powi(2)).sum::<f64>()
                    / sent.len() as f64;
                self.record("load_spread", variance.sqrt() / mean * 100.0);
            }
        }
        Ok(())
    }

    async fn purge(&self) -> Result<(), Failure> {
        for video in all_videos(&Filter::parse(&format!("tag={}", self.tag))?, self.app).await? {
            purge_test_video(video.id, self.app).await?;
        }
        self.app.ui.set_interrupt_message(None);
        Ok(())
    }

    /// Measures `failover`, if the cluster allows killing its leader.
    async fn failover(&self) -> Result<(), Failure> {
        if self.nodes.iter().any(|node| node.status() == NodeState::Down) {
            self.skip("failover", "a node is down");
            return Ok(());
        }

        let cluster = Cluster::find(self.app, true).await?;
        if cluster.check_size().is_err() || cluster.fault_targets().len() < cluster.members.len() {
            self.skip("failover", "leaders are killed only in `vsd dev --nodes 3`");
        } else {
            self.record("failover", failover_time(&cluster).await?.as_secs_f64() * 1e3);
        }
        Ok(())
    }
}

fn no_answer(addr: &str, why: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::Unreachable, format!("a request to {addr} failed"))
        .because(why)
        .hint("vsctl status")
}

/// Makes [`SAMPLES`] calls, one after the other, and returns this percentile of their times.
async fn percentile_ms<T>(
    percent: usize,
    mut call: impl AsyncFnMut(usize) -> Result<T, Failure>,
) -> Result<f64, Failure> {
    let mut took = Vec::new();
    for nth in 0..SAMPLES {
        let began = Instant::now();
        call(nth).await?;
        took.push(began.elapsed());
    }
    took.sort();
    Ok(took[SAMPLES * percent / 100].as_secs_f64() * 1e3)
}
