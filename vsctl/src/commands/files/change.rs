//! `vsctl rm`, `restore` and `purge` for the names that are paths of uploaded files.

use std::collections::HashSet;

use vs_client::rpc;
use vs_core::{
    error::Failure,
    text::{counted, sanitize, shell_quote},
};
use vs_library::kept::{FILES_MAX, path::KeptPath};
use vs_wire::{
    failure_from_wire,
    v1::{self, FileChange},
};
use vsctl_terminal::app::App;

use super::find::{may_be_path, means_no_files};
use crate::commands::names::{ChangedFiles, confirm_with_files};

/// The most paths that a question names.
const NAMED_MAX: usize = 10;

/// Changes the files that some of these names mean. A purge asks first.
pub(crate) async fn change_files(
    names: &[String],
    change: FileChange,
    app: &App,
) -> Result<ChangedFiles, Failure> {
    let candidates = Vec::from_iter(names.iter().filter(|name| may_be_path(name)).cloned());
    let asks_about_names = names.len() > 1 && app.ui.asks();
    let asks_about_purge = change == FileChange::Purge && !app.dry_run;
    if asks_about_names || asks_about_purge {
        let planned = send(&candidates, change, true, app).await?;
        let files = HashSet::from_iter(planned.iter().map(|(name, _)| *name));
        confirm_with_files(names, &files, app).await?;
        if asks_about_purge {
            confirm_purge(&planned, app).await?;
        }
    }

    let mut changed = ChangedFiles::default();
    let mut file_names = HashSet::new();
    let mut videos = Vec::new();
    for (name, file) in send(&candidates, change, app.dry_run, app).await? {
        file_names.insert(name);
        if let Some(failure) = file.failure {
            changed.failures.push(failure_from_wire(failure));
            continue;
        }

        if file.versions > 0 || file.videos.is_empty() {
            report(&file, change, app);
            changed.done += 1;
        }
        videos.extend(file.videos);
    }

    // A video with several paths is named by each of them.
    let mut seen = HashSet::new();
    videos.retain(|id| seen.insert(id.clone()));
    changed.videos =
        names.iter().filter(|name| !file_names.contains(name)).cloned().chain(videos).collect();
    Ok(changed)
}

/// Returns the answers for those names that mean files.
async fn send<'a>(
    names: &'a [String],
    change: FileChange,
    dry_run: bool,
    app: &App,
) -> Result<Vec<(&'a String, v1::ChangedFile)>, Failure> {
    let mut files = Vec::new();
    for page in names.chunks(FILES_MAX) {
        let request =
            v1::ChangeFilesRequest { names: page.to_vec(), change: change.into(), dry_run };
        match app.query_long_running(request, rpc!(files.change_files)).await {
            Ok(answer) => files.extend(
                answer.files.into_iter().filter_map(|it| Some((page.get(it.index as usize)?, it))),
            ),
            Err(failure) if means_no_files(&failure) && files.is_empty() => break,
            Err(failure) => return Err(failure),
        }
    }
    Ok(files)
}

async fn confirm_purge(planned: &[(&String, v1::ChangedFile)], app: &App) -> Result<(), Failure> {
    let paths = Vec::from_iter(
        planned.iter().filter(|(_, file)| file.versions > 0).map(|(_, file)| describe(file)),
    );
    let named = match paths.split_at_checked(NAMED_MAX) {
        _ if paths.is_empty() => return Ok(()),
        Some((first, more @ [_, ..])) => format!("{} and {} more", first.join(", "), more.len()),
        _ => paths.join(", "),
    };
    app.ui.confirm(&format!("permanently purge {named}?")).await
}

/// Returns the path of a file, with the number of its versions if there are several.
fn describe(file: &v1::ChangedFile) -> String {
    let path = KeptPath::new(&file.path);
    if file.versions > 1 {
        format!("{path} ({})", counted(file.versions, "version"))
    } else {
        path.to_string()
    }
}

fn report(file: &v1::ChangedFile, change: FileChange, app: &App) {
    let named = describe(file);
    let path = KeptPath::new(&file.path);
    let typed = if file.path.contains('/') { file.path.clone() } else { format!("/{}", file.path) };
    let undo = sanitize(&format!("undo: vsctl restore {}", shell_quote(&typed)));

    match change {
        FileChange::RemoveEarlier if file.versions == 0 => {
            app.ui.message(&format!("{path} has no earlier versions"))
        }
        FileChange::RemoveEarlier => {
            let versions = format!("{} of {path}", counted(file.versions, "earlier version"));
            app.report_change(
                &format!("move {versions} to the trash"),
                &format!("moved {versions} to the trash\n  {undo}"),
            );
        }
        FileChange::Remove | FileChange::Unspecified => {
            app.report_change(
                &format!("move {named} to the trash"),
                &format!("{named} is in the trash\n  {undo}"),
            );
        }
        FileChange::Restore => {
            app.report_change(&format!("restore {named}"), &format!("restored {named}"))
        }
        FileChange::Purge => {
            app.report_change(&format!("permanently purge {named}"), &format!("purged {named}"))
        }
    }
}
