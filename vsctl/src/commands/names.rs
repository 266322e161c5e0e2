//! Checks what the names on a command line stand for, before anything is changed.

use std::collections::HashSet;

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_json::video::VideoRow;
use vs_wire::v1;
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output,
};

use crate::tables::video::VIDEOS;

/// How many titles a question names.
const TITLES_MAX: usize = 5;

/// What has become of the files among the names of a command.
#[derive(Debug, Default)]
pub(crate) struct ChangedFiles {
    /// The names that are left to the command for videos, with the videos whose only paths were named.
    pub(crate) videos: Vec<String>,
    pub(crate) done: usize,
    pub(crate) failures: Vec<Failure>,
}

/// Looks up the video that the user has named.
pub(super) async fn find_video(typed: &str, app: &App) -> Result<v1::Video, Failure> {
    let video = app.resolve_video(typed).await?;
    let request =
        v1::GetVideoRequest { video, consistency: app.consistency(), ..Default::default() };
    Ok(app.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default())
}

/// How a word names one video or more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NameMatch {
    None,
    IdPrefix,
    Title,
}

pub(super) async fn match_name(word: &str, app: &App) -> Result<NameMatch, Failure> {
    let is_id_prefix = match find_video(word, app).await {
        Ok(video) => video.id.starts_with(word),
        Err(failure) if failure.code == ErrorCode::Ambiguous => {
            word.chars().all(|char| char.is_ascii_hexdigit())
        }
        Err(failure) if failure.code == ErrorCode::NotFound => return Ok(NameMatch::None),
        Err(failure) => return Err(failure),
    };
    Ok(if is_id_prefix { NameMatch::IdPrefix } else { NameMatch::Title })
}

/// Asks a person whether to go on if only some of the names are videos. That is often a title without its quotes, of
/// which one word names another video.
pub(super) async fn confirm_unless_all_found(typed: &[String], app: &App) -> Result<(), Failure> {
    confirm_with_files(typed, &HashSet::new(), app).await
}

/// Like [`confirm_unless_all_found`], if some of the names are known to be uploaded `files`.
pub(super) async fn confirm_with_files(
    typed: &[String],
    files: &HashSet<&String>,
    app: &App,
) -> Result<(), Failure> {
    if typed.len() < 2 || !app.ui.asks() {
        return Ok(());
    }

    let mut titles = Vec::new();
    let mut problems = String::new();
    for name in typed {
        if files.contains(name) {
            titles.push(sanitize(name));
            continue;
        }
        match find_video(name, app).await {
            Ok(video) => titles.push(format!("“{}”", sanitize(&video.title))),
            Err(failure) if failure.code.is_retryable() => return Err(failure),
            Err(failure) => problems += &format!("! {}\n", sanitize(&failure.what)),
        }
    }
    if problems.is_empty() || titles.is_empty() {
        return Ok(());
    }

    let others = if titles.len() <= TITLES_MAX {
        titles.join(", ")
    } else {
        counted(titles.len(), "other video")
    };
    let confirmed = app.ui.confirm(&format!("{problems}continue with {others}?")).await;
    confirmed.map_err(|failure| failure.hint("put a title that has spaces in quotes"))
}

/// Does the same to several videos, and continues after a failure. `act` tells people the result,
/// so rows are written only in other formats.
pub(super) async fn for_each_video(
    typed: &[String],
    app: &App,
    act: impl AsyncFnMut(String) -> Result<v1::Video, Failure>,
) -> anyhow::Result<Exit> {
    VIDEOS.check(&app.style)?;
    confirm_unless_all_found(typed, app).await?;
    for_each_remaining_video(
        ChangedFiles { videos: typed.to_vec(), ..ChangedFiles::default() },
        app,
        act,
    )
    .await
}

/// Like [`for_each_video`], for the videos of a command that has dealt with its files.
pub(super) async fn for_each_remaining_video(
    files: ChangedFiles,
    app: &App,
    mut act: impl AsyncFnMut(String) -> Result<v1::Video, Failure>,
) -> anyhow::Result<Exit> {
    let typed = &files.videos;

    // Names are resolved before anything changes, since after a removal `@last` would be another
    // video.
    let mut names = Vec::new();
    for typed in typed {
        names.push(app.resolve_video(typed).await);
    }

    let mut done = Vec::new();
    let mut failures = files.failures;
    for name in names {
        let result = match name {
            Ok(name) => act(name).await,
            Err(failure) => Err(failure),
        };
        match result {
            Ok(video) => done.push(VideoRow::new(&video)),
            Err(failure) => failures.push(failure),
        }
    }

    if !app.style.is_plain() {
        output::list(&app.style, &VIDEOS, &done, None)?;
    }
    exit_for_batch(failures, files.done + done.len(), app)
}
