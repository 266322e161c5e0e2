//! Chooses the files that a round of `--watch` keeps, and keeps them.

use std::{
    collections::{BTreeSet, HashMap},
    path::{Path, PathBuf},
};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vs_wire::v1;
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::inventory::KeepPlan,
    upload::{
        keep::{KeepReport, Keeper, Recipient},
        source::{FileSource, FileVersion},
        transfer::TransferOptions,
    },
};

use super::ledger::FileState;
use crate::commands::upload::kept::{count_text, print_problems};

/// The ids of the uploaded videos, by the paths of their inputs.
type VideosByInput = HashMap<PathBuf, String>;

/// A file to keep, or a video whose path is to be noted.
#[derive(Debug)]
pub(super) struct PendingFile {
    pub(super) path: PathBuf,
    pub(super) state: FileState,
    /// The ids of the videos that it belongs to.
    pub(super) videos: Vec<String>,
}

pub(super) fn videos_by_input(
    plan: &KeepPlan,
    video_of: impl Fn(&Path) -> Option<String>,
) -> VideosByInput {
    plan.videos
        .iter()
        .filter_map(|video| Some((video.input.clone(), video_of(&video.input)?)))
        .collect()
}

/// Leaves in the plan only what is pending, and returns that. A companion waits for its video.
pub(super) fn retain_pending(
    plan: &mut KeepPlan,
    videos: &VideosByInput,
    mut is_pending: impl FnMut(&PendingFile) -> bool,
) -> Vec<PendingFile> {
    let mut pending = Vec::new();
    let mut take = |path: &Path, version: Result<FileVersion, Failure>, videos: Vec<String>| {
        let Ok(version) = version else { return false };
        let file =
            PendingFile { path: path.to_owned(), state: FileState::new(path, version), videos };

        let is_taken = is_pending(&file);
        pending.extend(is_taken.then_some(file));
        is_taken
    };

    plan.videos.retain(|video| {
        let version = || FileSource::open(&video.input).map(|source| source.version);
        videos.get(&video.input).is_some_and(|id| take(&video.input, version(), vec![id.clone()]))
    });

    for group in &mut plan.groups {
        let ids =
            Vec::from_iter(group.videos.iter().filter_map(|input| videos.get(input).cloned()));
        let is_waiting = ids.is_empty() && !group.videos.is_empty();
        group.files.retain(|file| {
            !is_waiting && take(&file.path, FileVersion::of_file(&file.path), ids.clone())
        });
    }
    plan.groups.retain(|group| !group.files.is_empty());

    pending
}

/// Keeps the files of a plan, and tells the user.
pub(super) async fn keep(
    plan: &KeepPlan,
    videos: &VideosByInput,
    transfer: &TransferOptions,
    app: &App,
) -> KeepReport {
    let report = match recipients(plan, videos, app).await {
        Ok(recipients) => {
            let reporter = &app.ui.progress_reporter();
            Keeper { recipients: &recipients, transfer, reporter, context: app }.keep(plan).await
        }
        Err(failure) => KeepReport { failures: vec![failure], ..KeepReport::default() },
    };

    print_problems(&report, app);
    if let Some(text) = count_text(&report, |path| report.added.contains(path)) {
        app.ui.message(&format!("✓ {text}"));
    }

    report
}

/// Leaves out the videos that have been purged, or that the caller may not edit.
async fn recipients(
    plan: &KeepPlan,
    videos: &VideosByInput,
    app: &App,
) -> Result<HashMap<PathBuf, Recipient>, Failure> {
    let named = plan.videos.iter().map(|video| &video.input);
    let inputs =
        BTreeSet::from_iter(named.chain(plan.groups.iter().flat_map(|group| &group.videos)));

    let mut recipients = HashMap::new();
    for input in inputs {
        let Some(id) = videos.get(input).and_then(|id| id.parse::<VideoId>().ok()) else {
            continue;
        };
        let request = v1::PlanFilesRequest { videos: vec![id.to_string()], files: Vec::new() };

        match app.query(request, rpc!(files.plan_files)).await {
            Ok(_) => _ = recipients.insert(input.clone(), Recipient::Video(id)),
            Err(failure) if failure.code == ErrorCode::NotFound => {}
            Err(failure) => return Err(failure),
        }
    }
    Ok(recipients)
}
