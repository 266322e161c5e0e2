//! `vsctl video replace`: gives a video a corrected file.
//!
//! The file is uploaded as a private video of its own, whose content the library then moves over.

use std::path::{Path, PathBuf};

use clap::{Args, ValueHint};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{Exit, Failure},
    text::sanitize,
};
use vs_json::clips::ReplacementRow;
use vs_library::kept::{Content, KeptFile, path::KeptPath};
use vs_wire::v1;
use vsctl_base::{
    calls::{find_cluster, identity},
    text::short_id,
};
use vsctl_terminal::{app::App, output};
use vsctl_transfer::{
    scan::{files::Input, sidecars::find::SidecarFinder},
    upload::{
        batch_slot::BatchSlot,
        limits::BandwidthLimit,
        one_file::upload_file,
        options::{OnDuplicate, Redundancy, VideoOptions, WaitUntil},
        pack::modified_ms,
        source::FileSource,
        transfer::TransferOptions,
    },
};

use super::clip::print_former;
use crate::{completion, tables::clip::REPLACEMENTS};

const AFTER_HELP: &str = "\
Examples:
  vsctl video replace \"Lecture 3\" lecture-3-corrected.mp4
  vsctl video replace 8f3c2a1e new.mkv --dry-run

The video keeps its id, links, details and messages. The former file moves to
the trash as a separate video. Subtitles next to the file replace the old ones.";

/// Replace a video's file
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ReplaceArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
    /// The new file
    #[arg(value_hint = ValueHint::FilePath)]
    file: PathBuf,
}

/// Runs `vsctl video replace`.
pub(super) async fn run(ReplaceArgs { id, file }: ReplaceArgs, app: &App) -> anyhow::Result<Exit> {
    REPLACEMENTS.check(&app.style)?;
    FileSource::open(&file)?;

    // A video that cannot get another file is refused before that is sent.
    let request = v1::ReplaceContentRequest {
        video: app.resolve_video(&id).await?,
        source: String::new(),
        dry_run: true,
    };
    let mut replacement = app.query(request, rpc!(clips.replace_content)).await?;
    let video = replacement.video.clone().unwrap_or_default();
    let named = format!("{} ({})", sanitize(&video.title), short_id(&video.id));
    let file_name = sanitize(&file.to_string_lossy());

    if !app.dry_run {
        let source = Box::pin(upload_source(&video, file.clone(), app)).await?;
        let request = v1::ReplaceContentRequest {
            video: video.id.clone(),
            source: source.clone(),
            dry_run: false,
        };
        replacement = match app.mutate_until_done(request, rpc!(clips.replace_content)).await {
            Ok(replacement) => replacement,
            Err(failure) if failure.code.is_retryable() => {
                return Err(undecided(failure, &video.id, &source).into());
            }
            Err(failure) => return Err(remove_source(source, failure, app).await.into()),
        };
        let notice = match record_path(&video, &file, app).await {
            Ok(replaced) => replaced.map(|path| format!("it is now the newest version of {path}")),
            Err(failure) => Some(format!("the path of the new file was not recorded: {failure}")),
        };
        replacement.notices.extend(notice);
    }

    app.report_change(
        &format!(
            "replace the file of {named} with {file_name}, and move the former file to the trash"
        ),
        &format!("replaced the file of {named} with {file_name}"),
    );
    for notice in &replacement.notices {
        app.ui.message(&format!("note: {}", sanitize(notice)));
    }
    if !replacement.former.is_empty() {
        print_former("the former file", &replacement.former, app).await;
    }
    output::data(&app.style, &REPLACEMENTS, &ReplacementRow::new(&replacement))?;
    Ok(Exit::Ok)
}

/// Returns the id of the video that the file has become.
async fn upload_source(video: &v1::Video, file: PathBuf, app: &App) -> Result<String, Failure> {
    let transfer = TransferOptions {
        options: options_for(video, app).await?,
        wait: WaitUntil::Ready,
        verifies_duplicates: false,
        limiter: BandwidthLimit::new(None),
        resumable: true,
        cluster: find_cluster(app).await?,
        roots: Vec::new(),
        session: None,
        encoding: None,
    };
    let sidecars = SidecarFinder::default().find(&file);
    let reporter = app.ui.progress_reporter();
    let outcome = upload_file(
        &Input::File(file, sidecars),
        &BatchSlot::first(true),
        &transfer,
        &reporter,
        app,
    )
    .await;
    drop(reporter);

    for warning in &outcome.warnings {
        app.ui.message(&sanitize(&format!("! {}: {warning}", outcome.path)));
    }
    let source = outcome.session.map(|session| session.video).unwrap_or_default();
    match outcome.failure {
        None => Ok(source),
        Some(failure) => {
            Err(remove_source(source, failure.because("the video was not changed"), app).await)
        }
    }
}

/// Gives the new file its path in the video's folder, and returns that path if another file has had it.
async fn record_path(video: &v1::Video, file: &Path, app: &App) -> anyhow::Result<Option<String>> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let path = KeptPath::new(&name).under(&video.folder());
    let file = KeptFile::new(path, modified_ms(&file.metadata()?), Content::Whole);

    let names = vec![v1::VideoName { video: video.id.clone(), file: Some(file.into()) }];
    Ok(app.query(v1::NameFilesRequest { names }, rpc!(files.name_files)).await?.replaced.pop())
}

/// The new file is stored as safely as the old one, and is seen by nobody else meanwhile.
async fn options_for(video: &v1::Video, app: &App) -> Result<VideoOptions, Failure> {
    let request =
        v1::ListRedundancyRequest { video: video.id.clone(), limit: 1, ..Default::default() };
    let listed = app.query(request, rpc!(meta.list_redundancy)).await?.items.pop();
    let v1::RedundancyInfo { chosen, chosen_tier, .. } = listed.unwrap_or_default();
    let redundancy = if chosen_tier.is_empty() {
        chosen.parse().ok()
    } else {
        Some(Redundancy::Tier(chosen_tier))
    };

    Ok(VideoOptions {
        title: Some(format!("{:.200} (new file)", video.title)),
        redundancy: redundancy.unwrap_or(Redundancy::Auto),
        on_duplicate: OnDuplicate::New,
        private: !identity(app).await?.authority.is_empty(),
        base_folder: video.folder(),
        // The replacement may yet fail, so the file takes no path from another until it is named.
        path_rule: v1::PathRule::NamedLater,
        ..VideoOptions::default()
    })
}

/// The failure of a call that may have taken effect.
fn undecided(failure: Failure, video: &str, source: &str) -> Failure {
    failure
        .because(format!(
            "if the file was not replaced, the upload remains as private video {}",
            short_id(source)
        ))
        .hint(format!("see which file it has: `vsctl show {}`", short_id(video)))
}

/// Removes the upload of a replacement that has failed. The user still has its file.
async fn remove_source(source: String, failure: Failure, app: &App) -> Failure {
    if source.is_empty() {
        return failure;
    }

    let left = format!("the upload may remain as video {}", short_id(&source));
    match app
        .mutate(
            v1::VideoRef { video: source, dry_run: false, with_related: false },
            rpc!(meta.purge_video),
        )
        .await
    {
        Ok(_) => failure,
        Err(_) => failure.because(left),
    }
}
