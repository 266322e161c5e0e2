//! Background work on videos that are already stored: indexing their fragments, making renditions,
//! and making their tracks anew.
//!
//! [`vsd_core_media::encode`] and [`vsd_core_media::upload::index`] decide what is done. This module runs them
//! as tasks.

pub mod encoder_host;
pub mod original;
#[cfg(test)]
mod tests;
pub mod trials;
pub mod whisper;

use std::sync::Arc;

use tokio_util::{sync::CancellationToken, task::TaskTracker};
use vs_core::error::Failure;
use vsd_base::{boxed, config::Config};
use vsd_cluster::DaemonHost;
use vsd_core_media::{
    encode::{
        planner::{Planned, keep_planning},
        renditions::scheduler::keep_making_pieces,
        stored_check::keep_checking,
        worker::{Lane, keep_encoding},
    },
    upload::index::keep_indexing,
};
use vsd_core_state::meta::table::Role;

use crate::{encode::encoder_host::NodeEncoderHost, frames::tesseract::Tesseract};
use original::WorkerTools;
use whisper::Whisper;

/// The tasks of this node that index and encode.
#[derive(Debug, Default)]
pub struct EncodeTasks {
    tasks: TaskTracker,
    stop: CancellationToken,
}

impl EncodeTasks {
    /// Starts the indexer, which every node runs. A node with the role `worker` also plans and
    /// does the jobs for workers.
    pub fn start(tools: WorkerTools, encoder_host: Arc<NodeEncoderHost>, config: &Config) -> Self {
        let running = Self::default();

        running.spawn("fragment-index", &tools, |tools| index_fragments(tools.host));
        if !config.node.roles.contains(&Role::Worker) {
            return running;
        }

        let transcripts =
            (!config.speech.model.as_os_str().is_empty()).then_some(Planned::Transcripts);
        let others = [Planned::Renditions, Planned::Probes, Planned::Captions, Planned::ScreenText];
        for planned in others.into_iter().chain(transcripts) {
            running.spawn("job-planning", &tools, move |tools| plan(tools.host, planned));
        }

        let scrub_rate = config.storage.paced_scrub_rate().0;
        let encoders = encoder_host.clone();
        running.spawn("track-checks", &tools, move |tools| {
            check_tracks(tools, encoders.clone(), scrub_rate)
        });
        running.spawn("pieces", &tools, move |tools| make_pieces(tools.host, encoder_host.clone()));

        for lane in [Lane::Media, Lane::Transcripts, Lane::ScreenText] {
            let config = config.clone();
            running.spawn("encoding", &tools, move |tools| {
                work(lane, tools, Whisper::new(&config), Tesseract::new(&config.media))
            });
        }
        running
    }

    /// Ends the tasks. Another worker takes over an unfinished job when its lease expires.
    #[boxed]
    pub async fn stop(&self) {
        self.stop.cancel();
        self.tasks.close();
        self.tasks.wait().await;
    }

    fn spawn<F>(
        &self,
        name: &'static str,
        tools: &WorkerTools,
        work: impl Fn(WorkerTools) -> F + Send + 'static,
    ) where
        F: Future<Output = ()> + Send + 'static,
    {
        let own_tools = tools.clone();
        let task =
            tools.library.meta.supervisor().restarting(name, move || work(own_tools.clone()));
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(task));
    }
}

async fn plan(host: Arc<DaemonHost>, planned: Planned) {
    Box::pin(keep_planning(&*host, planned)).await;
}

async fn index_fragments(host: Arc<DaemonHost>) {
    let warn = |asset, failure: &Failure| tracing::warn!(%asset, %failure, "cannot index the fragments; will retry");
    Box::pin(keep_indexing(&*host, warn)).await;
}

async fn check_tracks(tools: WorkerTools, encoder_host: Arc<NodeEncoderHost>, bytes_per_s: u64) {
    Box::pin(keep_checking(&*tools.host, &*encoder_host, &tools, bytes_per_s)).await;
}

async fn make_pieces(host: Arc<DaemonHost>, encoder_host: Arc<NodeEncoderHost>) {
    encoder_host.try_hardware().await;
    Box::pin(keep_making_pieces(&*host, &*encoder_host)).await;
}

async fn work(lane: Lane, tools: WorkerTools, whisper: Whisper, tesseract: Tesseract) {
    let host = &*tools.host;
    let warn = |job, failure: &Failure| tracing::warn!(%job, %failure, "cannot make a track");
    Box::pin(keep_encoding(lane, host, &*tools.ffmpeg, &tools, &whisper, &tesseract, warn)).await;
}
