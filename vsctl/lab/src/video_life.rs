//! `vsctl lab redundancy` on a development cluster: a video cools and is erasure-coded, plays from
//! parity while nodes are dead, and gets its replicas back when it becomes popular.

use std::{path::PathBuf, time::Duration};

use tokio::time::{Instant, sleep};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    layout::Scheme,
    text::counted,
    unit::human_bytes,
};
use vs_wire::v1::{self, Blow};
use vsctl_base::calls::fetch_nodes;
use vsctl_console::map::census::ChunkMap;
use vsctl_terminal::{
    app::App,
    chunk_map::{source::MapSource, text::draw},
    output,
};

use crate::{
    clips::TestVideos,
    cluster::{CALL_TIMEOUT, Cluster, POLL_INTERVAL},
    player::play,
    settings::with_settings,
    upload::{purge_test_video, upload_ready_video},
};

/// Long enough for a map with several stripes.
const VIDEO_SECONDS: u32 = 120;
/// The value of `policy.hot_views` while the lab runs.
const HOT_VIEWS: u64 = 5;
/// How long one step may take, and how long nodes stay dead if the lab dies.
const STEP_TIMEOUT: Duration = Duration::from_secs(120);

/// The widest of the schemes that the lab shows for which there are enough nodes.
fn scheme_for(nodes: usize) -> Scheme {
    match nodes {
        ..=3 => Scheme::Erasure { data: 2, parity: 1 },
        4 => Scheme::Erasure { data: 2, parity: 2 },
        _ => Scheme::ERASURE_CODED,
    }
}

/// Shows the life of a test video, and ends with the bytes that it took in each stage.
pub(crate) async fn run(cluster: &Cluster, app: &App) -> anyhow::Result<()> {
    let scheme = scheme_for(cluster.members.len());
    if app.dry_run {
        app.ui.plan(&format!(
            "plan: upload a test video, let all cold videos become {scheme}, kill and restart nodes, and restore the settings"
        ));
        return Ok(());
    }

    let _lock = cluster.lock()?;
    let mut clips = TestVideos::from_file_or_ffmpeg(None)?;
    let file = clips.repeated(VIDEO_SECONDS)?;
    cluster.wait_until_healthy(STEP_TIMEOUT).await?;

    let mut life = VideoLife::begin(file, cluster, app).await?;
    let lived = Box::pin(life.live(scheme)).await;
    purge_test_video(life.video, app).await?;
    lived?;

    output::write("\nMeasured on the nodes:\n")?;
    life.stages.iter().try_for_each(|stage| output::write(&stage.line()))
}

/// The disk space of the video at one stage of its life.
struct Stage {
    name: &'static str,
    scheme: Scheme,
    data_bytes: u64,
    stored_bytes: u64,
}

impl Stage {
    fn line(&self) -> String {
        let factor = self.stored_bytes as f64 / self.data_bytes.max(1) as f64;
        format!(
            "  {:<8} {:<13} {:>9} for {} of video, {factor:.2}x\n",
            self.name,
            self.scheme.to_string(),
            human_bytes(self.stored_bytes),
            human_bytes(self.data_bytes)
        )
    }
}

struct VideoLife<'a> {
    cluster: &'a Cluster,
    app: &'a App,
    /// The id of the test video.
    video: String,
    maps: MapSource,
    stages: Vec<Stage>,
}

impl<'a> VideoLife<'a> {
    async fn begin(file: PathBuf, cluster: &'a Cluster, app: &'a App) -> Result<Self, Failure> {
        let background = app.for_background(&cluster.endpoints());
        let uploaded =
            Box::pin(upload_ready_video(file, "vsctl lab", "lab=redundancy", &background)).await;
        background.close().await;
        Ok(Self { cluster, app, video: uploaded?, maps: MapSource::default(), stages: Vec::new() })
    }

    async fn live(&mut self, scheme: Scheme) -> anyhow::Result<()> {
        output::write("1. A new video gets replicas.\n")?;
        self.show_stage("new", |_| true).await?;

        let position =
            Scheme::ERASURE_SCHEMES.iter().position(|known| *known == scheme).unwrap_or(0);
        let policy = [
            ("policy.hot_views", HOT_VIEWS),
            ("redundancy.cold", position as u64),
            ("policy.min_age", 0),
        ];
        let app = self.app;
        with_settings(&policy, app, async {
            output::write("\n2. Nobody watches it, so it cools and is erasure-coded.\n")?;
            self.show_stage("cold", Scheme::is_erasure_coded).await?;
            self.play_with_dead_nodes(scheme).await?;

            let views = HOT_VIEWS + 1;
            output::write(&format!("\n4. The nodes are back. With {views} more views it is popular, and gets replicas again.\n"))?;
            for _ in 0..views {
                let view = v1::CountViewRequest { video: self.video.clone(), no_wait: false };
                app.query(view, rpc!(meta.count_view)).await?;
            }
            self.show_stage("popular", |scheme| !scheme.is_erasure_coded()).await
        })
        .await
    }

    /// Kills as many followers as the scheme and the voters tolerate, plays the video, and restarts them.
    async fn play_with_dead_nodes(&mut self, scheme: Scheme) -> anyhow::Result<()> {
        let members = &self.cluster.members;
        let leader = self.cluster.leader().await;
        let count = scheme.losses_tolerated().min((members.len() - 1) / 2);
        let victims: Vec<_> =
            (0..members.len()).rev().filter(|at| Some(*at) != leader).take(count).collect();

        let names: Vec<_> = victims.iter().rev().map(|at| members[*at].id.to_string()).collect();
        output::write(&format!(
            "\n3. The lab kills {}, and the video plays from parity.\n",
            names.join(" and ")
        ))?;
        for at in &victims {
            self.cluster.inject_process_fault(*at, Blow::Kill, STEP_TIMEOUT).await?;
        }
        let played = self.show_playback().await;

        for at in &victims {
            self.cluster.inject_process_fault(*at, Blow::Kill, Duration::ZERO).await?;
        }
        self.cluster.wait_until_healthy(STEP_TIMEOUT).await?;
        played
    }

    async fn show_playback(&mut self) -> anyhow::Result<()> {
        let (video, map) = self.fetch_map().await?;
        output::write(&draw(&video, &map, &self.app.style))?;

        let report =
            play(&[&self.video, "--no-clock"], &self.cluster.endpoints(), STEP_TIMEOUT, self.app)
                .await?;
        let chunks = counted(report["chunks_verified"].as_u64().unwrap_or(0), "chunk");
        output::write(&format!("vsplay played it to the end, and verified {chunks}.\n"))
    }

    /// Waits until the video has the expected scheme, and then draws and measures it.
    async fn show_stage(
        &mut self,
        name: &'static str,
        is_expected: fn(Scheme) -> bool,
    ) -> anyhow::Result<()> {
        let deadline = Instant::now() + STEP_TIMEOUT;
        while Instant::now() < deadline {
            let (video, map) = self.fetch_map().await?;
            let scheme = vs_wire::scheme_from_wire(video.scheme.clone())?;
            if is_expected(scheme) {
                let data_bytes = map.survival.data_bytes;
                self.stages.push(Stage {
                    name,
                    scheme,
                    data_bytes,
                    stored_bytes: map.stored_bytes(),
                });
                return output::write(&draw(&video, &map, &self.app.style));
            }
            sleep(POLL_INTERVAL).await;
        }

        let failure = Failure::new(ErrorCode::Timeout, "the test video was not converted in time");
        Err(failure.hint("see what the cluster is doing: `vsctl job ls`").into())
    }

    async fn fetch_map(&mut self) -> Result<(v1::Video, ChunkMap), Failure> {
        let nodes = fetch_nodes(self.app).await?;
        self.maps.fetch(&self.cluster.client, &self.video, false, &nodes, CALL_TIMEOUT).await
    }
}
