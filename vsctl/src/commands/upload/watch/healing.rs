//! Repairs a damaged video whose file is still in the watched folder.

use std::{
    collections::HashMap,
    path::Path,
    time::{Duration, Instant},
};

use vs_core::error::Failure;
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::files::Input,
    upload::{
        batch_slot::BatchSlot,
        healable::fetch_healable,
        one_file::upload_file,
        options::{OnDuplicate, Redundancy},
        purpose::Purpose,
        transfer::TransferOptions,
    },
};

const CHECK_INTERVAL: Duration = Duration::from_secs(30);
const RETRY_INTERVAL: Duration = Duration::from_secs(3_600);

/// The library's damaged videos, as they were last listed.
#[derive(Debug, Default)]
pub(super) struct Healer {
    asked_at: Option<Instant>,
    /// A damaged video for the hash of each uploaded file.
    damaged: HashMap<String, String>,
    tried_at: HashMap<String, Instant>,
}

impl Healer {
    /// A library that does not answer, or is too old for this, is asked again later.
    pub(super) async fn ask_if_due(&mut self, app: &App) {
        if self.asked_at.is_some_and(|at| at.elapsed() < CHECK_INTERVAL) {
            return;
        }
        self.asked_at = Some(Instant::now());
        self.tried_at.retain(|_, at| at.elapsed() < RETRY_INTERVAL);

        let videos = fetch_healable(app).await.unwrap_or_default().items;
        self.damaged = videos.into_iter().map(|video| (video.sha256, video.id)).collect();
    }

    /// Returns the video that a file with this hash should repair now.
    pub(super) fn take(&mut self, sha256: &str) -> Option<String> {
        let video =
            self.damaged.remove(sha256).filter(|video| !self.tried_at.contains_key(video))?;
        self.tried_at.insert(video.clone(), Instant::now());
        Some(video)
    }
}

/// Uploads a file as the content of a damaged video.
pub(super) async fn repair(
    video: String,
    path: &Path,
    watching: &TransferOptions,
    app: &App,
) -> Result<(), Failure> {
    let mut transfer = TransferOptions { resumable: false, ..watching.clone() };
    transfer.options.purpose = Purpose::Repair { video, file: None };
    transfer.options.redundancy = Redundancy::Auto;
    transfer.options.on_duplicate = OnDuplicate::Leave;

    let input = Input::File(path.to_owned(), Vec::new());
    let outcome = Box::pin(upload_file(
        &input,
        &BatchSlot::first(false),
        &transfer,
        &app.ui.progress_reporter(),
        app,
    ))
    .await;
    outcome.failure.map_or(Ok(()), Err)
}
