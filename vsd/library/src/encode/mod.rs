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

use futures::future::{join, join_all};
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

        running.spawn(index_fragments(tools.host.clone()));
        if config.node.roles.contains(&Role::Worker) {
            if !config.speech.model.as_os_str().is_empty() {
                let host = tools.host.clone();
                running.spawn(async move { keep_planning(&*host, Planned::Transcripts).await });
            }
            let scrub_rate = config.storage.paced_scrub_rate().0;
            running.spawn(check_tracks(tools.clone(), encoder_host.clone(), scrub_rate));
            running.spawn(make_pieces(tools.host.clone(), encoder_host));
            running.spawn(work(tools, Whisper::new(config), Tesseract::new(&config.media)));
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

    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(Box::pin(work)));
    }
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

async fn work(tools: WorkerTools, whisper: Whisper, tesseract: Tesseract) {
    let host = &*tools.host;
    let warn = |job, failure: &Failure| tracing::warn!(%job, %failure, "cannot make a track");

    let planned = [Planned::Renditions, Planned::Probes, Planned::Captions, Planned::ScreenText];
    let planners = planned.map(|planned| Box::pin(keep_planning(host, planned)));
    let lanes = [Lane::Media, Lane::Transcripts, Lane::ScreenText].map(|lane| {
        Box::pin(keep_encoding(lane, host, &*tools.ffmpeg, &tools, &whisper, &tesseract, warn))
    });
    join(join_all(planners), join_all(lanes)).await;
}
