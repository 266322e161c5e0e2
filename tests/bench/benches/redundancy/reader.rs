//! Background chunk reads at the rate of players, with their latencies.
//!
//! The load is open-loop: reads start on schedule, which avoids coordinated omission.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use tokio::{
    runtime::Runtime,
    task::{JoinHandle, JoinSet},
    time::{MissedTickBehavior, interval},
};
use tokio_util::sync::CancellationToken;
use vs_client::{
    connect::{Connector, FailoverClient, chunk::ChunkClient},
    read::video::VideoManifest,
};
use vs_core::manifest::{ChunkRef, Part};

use crate::common::{BenchResult, table::Samples};

/// Gives 40 MB/s, or about eighty players at 4 Mbit/s.
const READ_INTERVAL: Duration = Duration::from_millis(50);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// Step between chunks, to avoid sequential reads.
const STRIDE: usize = 17;

/// Start time and latency of a read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Read {
    pub(crate) began: Instant,
    pub(crate) took_ms: f64,
}

pub(crate) struct Reader {
    stop: CancellationToken,
    reading: JoinHandle<BenchResult<Vec<Read>>>,
}

/// The chunks to read.
struct ChunkSet {
    chunks: Vec<(usize, ChunkRef)>,
    parts: Vec<(VideoManifest, Part)>,
    client: ChunkClient,
}

impl Reader {
    /// Begins to read the chunks of these videos.
    pub(crate) fn start(
        runtime: &Runtime,
        addrs: Vec<String>,
        videos: &[String],
    ) -> BenchResult<Self> {
        let chunk_set =
            Arc::new(runtime.block_on(ChunkSet::of(
                &FailoverClient::new(&Connector::default(), addrs),
                videos,
            ))?);
        let stop = CancellationToken::new();
        Ok(Self { stop: stop.clone(), reading: runtime.spawn(read(chunk_set, stop)) })
    }

    /// Waits for reads in flight, and returns all reads.
    pub(crate) fn stop(self, runtime: &Runtime) -> BenchResult<Vec<Read>> {
        self.stop.cancel();
        runtime.block_on(self.reading)?
    }
}

/// The p99 latency of the reads started in the interval.
pub(crate) fn p99_ms(reads: &[Read], from: Instant, to: Instant) -> f64 {
    let within = reads.iter().filter(|read| (from..to).contains(&read.began));
    within.map(|read| read.took_ms).collect::<Samples>().percentile(99)
}

impl ChunkSet {
    async fn of(reach: &FailoverClient, videos: &[String]) -> BenchResult<Self> {
        let mut chunks = Vec::new();
        let mut parts = Vec::new();
        for video in videos {
            let video = VideoManifest::load_from(reach, video, false, REQUEST_TIMEOUT).await?;
            for track in video.stored_tracks() {
                for no in 0..u32::try_from(track.parts.len())? {
                    let part = video.part(track, no).await?;
                    let own = part.chunks();
                    chunks.extend(own.map(|chunk| (parts.len(), *chunk)));
                    parts.push((video.clone(), part));
                }
            }
        }
        Ok(Self { chunks, parts, client: ChunkClient::new(&Connector::default()) })
    }

    async fn read(&self, nth: usize) -> BenchResult<Read> {
        let (part, chunk) = &self.chunks[nth * STRIDE % self.chunks.len()];
        let (video, part) = &self.parts[*part];
        let began = Instant::now();
        video.chunk(&self.client, part, chunk).await?;
        Ok(Read { began, took_ms: began.elapsed().as_secs_f64() * 1e3 })
    }
}

async fn read(chunk_set: Arc<ChunkSet>, stop: CancellationToken) -> BenchResult<Vec<Read>> {
    let mut ticks = interval(READ_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Burst);
    let mut in_flight = JoinSet::new();
    let mut nth = 0;
    while stop.run_until_cancelled(ticks.tick()).await.is_some() {
        let chunk_set = Arc::clone(&chunk_set);
        in_flight.spawn(async move { chunk_set.read(nth).await });
        nth += 1;
    }
    in_flight.join_all().await.into_iter().collect()
}
