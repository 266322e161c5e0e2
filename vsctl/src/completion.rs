//! The candidates of `vsctl`'s arguments. [`vs_client::cli::completion`] talks to the shell.

use std::ffi::OsStr;

use clap_complete::CompletionCandidate;
use vs_client::cli::{
    completion::{
        any_path,
        library::{candidate, videos_by_prefix, videos_by_words, videos_with_status},
        query::query,
    },
    config_file::Config,
    flags::Program,
};
use vs_core::id::{JobId, NodeId};
use vs_json::{
    filter::key_names,
    video::{STATUSES, session_state_name, status_names},
};
use vs_library::field::Field;
use vs_wire::v1::{self, VideoStatus};

pub(crate) use vs_client::cli::completion::library::{folders, playlists, videos};

/// Most candidates worth reading.
const CANDIDATES_MAX: u32 = 500;
const STALE: i32 = v1::Consistency::Stale as i32;

/// Completes the videos in the trash.
pub(crate) fn trash(current: &OsStr) -> Vec<CompletionCandidate> {
    videos_with_status(current, &[VideoStatus::Trashed])
}

/// Completes all videos, trash included.
pub(crate) fn all_videos(current: &OsStr) -> Vec<CompletionCandidate> {
    videos_with_status(current, &STATUSES)
}

/// Completes a word that may be a video or a folder.
pub(crate) fn videos_and_folders(current: &OsStr) -> Vec<CompletionCandidate> {
    let mut found = folders(current);
    found.extend(videos_by_prefix(current, &[]));
    if found.is_empty() { videos_by_words(current, &[]) } else { found }
}

/// Completes the words of `vsctl download`. Only the beginning of a title counts, since any
/// candidate keeps the shell from completing a path.
pub(crate) fn videos_or_paths(current: &OsStr) -> Vec<CompletionCandidate> {
    videos_by_prefix(current, &[]).into_iter().chain(any_path(current)).collect()
}

/// The fields that an edit can clear.
pub(crate) fn fields() -> Vec<CompletionCandidate> {
    Field::ALL.map(|field| CompletionCandidate::new(field.name())).into()
}

/// Names of contexts.
pub(crate) fn contexts() -> Vec<CompletionCandidate> {
    let config = Config::load(Program::Vsctl).unwrap_or_default();
    config.contexts().keys().map(CompletionCandidate::new).collect()
}

/// Completes `--sort`, with or without the `-` for descending.
pub(crate) fn sort_keys(current: &OsStr) -> Vec<CompletionCandidate> {
    let sign = if current.to_string_lossy().starts_with('-') { "-" } else { "" };
    starting_with(
        current,
        key_names()
            .iter()
            .map(String::as_str)
            .chain(["trending"])
            .map(|key| CompletionCandidate::new(format!("{sign}{key}"))),
    )
}

/// Completes the last condition of `--filter`: a key, or a status.
pub(crate) fn filters(current: &OsStr) -> Vec<CompletionCandidate> {
    let typed = current.to_string_lossy();
    let (earlier, last) = typed.split_at(typed.rfind(',').map_or(0, |comma| comma + 1));
    let conditions: Vec<_> = if last.starts_with("status=") {
        status_names().map(|name| format!("{earlier}status={name}")).collect()
    } else {
        key_names().iter().map(|key| format!("{earlier}{key}=")).collect()
    };
    starting_with(current, conditions.into_iter().map(CompletionCandidate::new))
}

/// Completes the names of the cluster's settings.
pub(crate) fn settings(current: &OsStr) -> Vec<CompletionCandidate> {
    let request = v1::ListSettingsRequest { consistency: STALE };
    let settings = query(async |client| {
        Some(client.admin().list_settings(request).await.ok()?.into_inner().items)
    });
    starting_with(current, settings.iter().map(|setting| candidate(&setting.name, &setting.about)))
}

/// Ids of uploads in flight, with their files.
pub(crate) fn sessions(current: &OsStr) -> Vec<CompletionCandidate> {
    let request = v1::ListSessionsRequest { limit: CANDIDATES_MAX, ..Default::default() };
    let sessions = query(async |client| {
        Some(client.upload().list_sessions(request).await.ok()?.into_inner().items)
    });
    let found = sessions.iter().map(|session| {
        let state = session_state_name(session.state());
        candidate(&session.upload, &format!("{} ({state})", session.file_name))
    });
    starting_with(current, found)
}

/// Ids of nodes, with their addresses.
pub(crate) fn nodes(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_nodes(current, |node| candidate(&NodeId(node.id).to_string(), &node.addr))
}

/// Ids of nodes followed by `=`, for arguments of the form `NODE=VALUE`.
pub(crate) fn nodes_to_set(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_nodes(current, |node| CompletionCandidate::new(format!("{}=", NodeId(node.id))))
}

/// Addresses of nodes, with their ids.
pub(crate) fn addresses(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_nodes(current, |node| candidate(&node.addr, &NodeId(node.id).to_string()))
}

fn complete_nodes(
    current: &OsStr,
    describe: fn(&v1::NodeInfo) -> CompletionCandidate,
) -> Vec<CompletionCandidate> {
    let request = v1::ListNodesRequest { consistency: STALE };
    let nodes = query(async |client| {
        Some(client.admin().list_nodes(request).await.ok()?.into_inner().items)
    });
    starting_with(current, nodes.iter().map(describe))
}

/// Ids of jobs, with what they are about.
pub(crate) fn jobs(current: &OsStr) -> Vec<CompletionCandidate> {
    let request =
        v1::ListJobsRequest { consistency: STALE, limit: CANDIDATES_MAX, ..Default::default() };
    let jobs = query(async |client| {
        Some(client.admin().list_jobs(request).await.ok()?.into_inner().items)
    });
    let found = jobs
        .iter()
        .map(|job| candidate(&JobId(job.id).to_string(), &format!("{} ({})", job.kind, job.state)));
    starting_with(current, found)
}

fn starting_with(
    current: &OsStr,
    all: impl Iterator<Item = CompletionCandidate>,
) -> Vec<CompletionCandidate> {
    all.filter(|it| it.get_value().as_encoded_bytes().starts_with(current.as_encoded_bytes()))
        .collect()
}
