//! Plays ChunkPaxos with two writers: the first stalls before its last commit, a second takes the
//! upload over, and the first is refused when it goes on.

use std::time::Duration;

use tokio::time::{Instant, sleep};
use vs_client::connect::Client;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::{StepKind, v1};
use vsctl_terminal::app::App;
use vsctl_transfer::upload::options::WaitUntil;

use super::{
    recorder::{LAB_MS_MAX, recorded_steps},
    steps::Steps,
};
use crate::{
    clips::TestVideos,
    cluster::{Cluster, POLL_INTERVAL},
    settings::with_settings,
    upload::{purge_test_video, upload_test_video},
};

/// Another node can take over only an upload whose original is stored, and only after ten leases.
const SETTINGS: [(&str, u64); 2] = [("originals.derive", 0), ("upload.lease", 1_000)];
/// Long enough for an original of three chunks.
const VIDEO_SECONDS: u32 = 24;
const STEP_TIMEOUT: Duration = Duration::from_secs(120);
/// How long writers stay stalled if the lab dies.
const STALL_MAX: Duration = Duration::from_secs(300);

/// Plays the scenario, and returns the steps that the nodes have recorded.
pub(super) async fn record(cluster: &Cluster, app: &App) -> anyhow::Result<Steps> {
    let mut clips = TestVideos::from_file_or_ffmpeg(None)?;
    let mut takeover = Takeover { cluster, nodes: Vec::new(), steps: Steps::new(), app };
    for (at, member) in cluster.members.iter().enumerate() {
        takeover.nodes.push((member.id, cluster.client(at).await?));
    }

    with_settings(&SETTINGS, app, async {
        let played = Box::pin(takeover.play(&mut clips)).await;
        takeover.set_all_stalled(false).await?;
        Ok(played?)
    })
    .await?;
    Ok(takeover.steps)
}

struct Takeover<'a> {
    cluster: &'a Cluster,
    /// In the order of the cluster's members.
    nodes: Vec<(NodeId, Client)>,
    steps: Steps,
    app: &'a App,
}

impl Takeover<'_> {
    async fn play(&mut self, clips: &mut TestVideos) -> Result<(), Failure> {
        let file = clips.repeated(VIDEO_SECONDS)?;

        // The second writer stalls too, so that the upload is still open when the first goes on.
        recorded_steps(&self.nodes, LAB_MS_MAX, self.app).await?;
        self.set_all_stalled(true).await?;

        let background = self.app.for_background(&self.cluster.endpoints());
        let tag = vs_wire::parse_tag("lab=consensus");
        let upload =
            upload_test_video(file, "vsctl lab".to_owned(), tag, WaitUntil::Stored, &background);
        let outcome = Box::pin(upload).await;
        background.close().await;
        if let Some(failure) = outcome.failure {
            return Err(failure);
        }

        let played = self.let_second_writer_take_over().await;
        purge_test_video(outcome.session.unwrap_or_default().video, self.app).await?;
        played
    }

    async fn let_second_writer_take_over(&mut self) -> Result<(), Failure> {
        let first =
            self.wait_for("a first writer", |_, step| step.kind() == StepKind::Granted).await?;
        self.app.ui.message(&format!(
            "{first} stalls; another node takes over after 10 seconds of silence"
        ));
        self.wait_for("a second writer", |node, step| {
            step.kind() == StepKind::Stalled && node != first
        })
        .await?;

        for (at, (id, _)) in self.nodes.iter().enumerate() {
            if id.to_string() == first {
                self.set_stalled(at, false).await?;
            }
        }
        self.wait_for("the refusal", |_, step| step.kind() == StepKind::Fenced).await?;

        self.set_all_stalled(false).await?;
        let is_last_commit =
            |step: &v1::Step| step.kind() == StepKind::Committed && step.detail == "tracks";
        self.wait_for("the last commit", |_, step| is_last_commit(step)).await?;

        self.steps.extend(recorded_steps(&self.nodes, 0, self.app).await?);
        Ok(())
    }

    /// Collects steps until one matches, and returns the name of the node that took it.
    async fn wait_for(
        &mut self,
        what: &str,
        matches: impl Fn(&str, &v1::Step) -> bool,
    ) -> Result<String, Failure> {
        let deadline = Instant::now() + STEP_TIMEOUT;
        while Instant::now() < deadline {
            self.steps.extend(recorded_steps(&self.nodes, LAB_MS_MAX, self.app).await?);
            self.steps.sort_by_key(|(_, step)| step.at_us);
            if let Some((node, _)) = self.steps.iter().find(|(node, step)| matches(node, step)) {
                return Ok(node.clone());
            }
            sleep(POLL_INTERVAL).await;
        }
        Err(Failure::new(ErrorCode::Timeout, format!("timed out waiting for {what}"))
            .hint("see which nodes are down: `vsctl cluster status`"))
    }

    async fn set_all_stalled(&self, is_stalled: bool) -> Result<(), Failure> {
        for at in 0..self.nodes.len() {
            self.set_stalled(at, is_stalled).await?;
        }
        Ok(())
    }

    async fn set_stalled(&self, at: usize, stalls_writers: bool) -> Result<(), Failure> {
        self.cluster
            .set_faults(at, v1::Faults { stalls_writers, ..v1::Faults::default() }, STALL_MAX)
            .await
    }
}
