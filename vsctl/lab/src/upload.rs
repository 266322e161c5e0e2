//! Uploads a test video with the uploader of `vsctl`.

use std::path::PathBuf;

use vs_client::rpc;
use vs_core::error::Failure;
use vs_wire::v1;
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::files::Input,
    upload::{
        batch_slot::BatchSlot,
        limits::BandwidthLimit,
        one_file::upload_file,
        options::{OnDuplicate, VideoOptions, WaitUntil},
        transfer::{TransferOptions, UploadOutcome},
    },
};

/// Uploads a test video and waits until it is ready. Returns the id of the video.
pub(crate) async fn upload_ready_video(
    path: PathBuf,
    title: &str,
    tag: &str,
    app: &App,
) -> Result<String, Failure> {
    let outcome =
        upload_test_video(path, title.to_owned(), vs_wire::parse_tag(tag), WaitUntil::Ready, app)
            .await;
    match outcome.failure {
        Some(failure) => Err(failure),
        None => Ok(outcome.session.unwrap_or_default().video),
    }
}

/// Deletes a test video for good.
pub(crate) async fn purge_test_video(video: String, app: &App) -> Result<(), Failure> {
    app.mutate(v1::VideoRef { video, dry_run: false, with_related: false }, rpc!(meta.purge_video))
        .await
        .map(drop)
}

/// Uploads a file, which has to be new to the library. No record for resuming is kept.
pub(crate) async fn upload_test_video(
    path: PathBuf,
    title: String,
    tag: v1::Tag,
    wait: WaitUntil,
    app: &App,
) -> UploadOutcome {
    let transfer = TransferOptions {
        verifies_duplicates: false,
        encoding: None,
        options: VideoOptions {
            title: Some(title),
            tags: vec![tag],
            on_duplicate: OnDuplicate::Error,
            ..VideoOptions::default()
        },
        wait,
        limiter: BandwidthLimit::new(None),
        resumable: false,
        cluster: String::new(),
        session: None,
        roots: Vec::new(),
    };
    upload_file(
        &Input::File(path, Vec::new()),
        &BatchSlot::first(false),
        &transfer,
        &app.ui.progress_reporter(),
        app,
    )
    .await
}
