//! Uploads a test video with the uploader of `vsctl`.

use std::path::PathBuf;

use vs_wire::v1;

use crate::{
    app::App,
    commands::upload::{
        files::Input,
        limits::RateLimiter,
        one_file::{TransferOptions, UploadOutcome, upload_file},
        options::{OnDuplicate, Redundancy, VideoOptions, WaitUntil},
    },
};

/// The file has to be new to the library. No record for resuming is kept.
pub(super) async fn upload_test_video(
    path: PathBuf,
    title: String,
    tag: v1::Tag,
    wait: WaitUntil,
    app: &App,
) -> UploadOutcome {
    let transfer = TransferOptions {
        options: VideoOptions {
            title: Some(title),
            description: String::new(),
            tags: vec![tag],
            renditions: "none".to_owned(),
            keep_original: true,
            redundancy: Redundancy::Auto,
            on_duplicate: OnDuplicate::Error,
        },
        wait,
        limiter: RateLimiter::new(None),
        resumable: false,
        cluster: String::new(),
        session: None,
        roots: Vec::new(),
    };
    upload_file(&Input::File(path, Vec::new()), false, &transfer, &app.progress_reporter(), app).await
}
