//! A single node that takes uploads in turns with another.

use std::{path::Path, time::Instant};

use super::{BenchResult, server::Server, tools::Tools};

/// The setting of a node that makes no thumbnails or renditions.
pub(crate) const WITHOUT_WORKER: &str = "node.roles=metadata,storage,uploader,gateway";

pub(crate) struct LoneNode {
    pub(crate) tools: Tools,
    pub(crate) server: Server,
}

impl LoneNode {
    /// Starts a node without a worker, whose jobs would run on into the other node's turn.
    pub(crate) fn start(dir: &Path, settings: &[&str]) -> BenchResult<Self> {
        Self::with_settings(dir, &[&[WITHOUT_WORKER], settings].concat())
    }

    pub(crate) fn with_worker(dir: &Path) -> BenchResult<Self> {
        Self::with_settings(dir, &[])
    }

    fn with_settings(dir: &Path, settings: &[&str]) -> BenchResult<Self> {
        let mut args = vec!["--bootstrap"];
        args.extend(settings.iter().flat_map(|setting| ["--set", setting]));
        let mut server = Server::vsd(dir, &args)?;
        server.start()?;
        server.await_ready()?;

        Ok(Self { tools: Tools::new(dir, server.addr.to_string())?, server })
    }

    pub(crate) fn upload_ms(&self, video: &Path) -> BenchResult<f64> {
        let began = Instant::now();
        self.tools.upload(video, "auto")?;
        let took_ms = began.elapsed().as_secs_f64() * 1e3;

        self.tools.await_uploads()?;
        Ok(took_ms)
    }
}
