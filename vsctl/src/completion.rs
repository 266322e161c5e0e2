//! Dynamic completion: what the shell offers after a tab.
//!
//! Invariants:
//! - An answer within [`BUDGET`], or none: a shell that hangs is worse than one that does not
//!   complete.
//! - No error is ever printed, whether no daemon answers or the configuration is wrong.

use std::{
    ffi::{OsStr, OsString},
    time::Duration,
};

use clap::{Parser, builder::StyledStr};
use clap_complete::CompletionCandidate;
use vs_client::{
    cli::{
        ClientConfig,
        config_file::Config,
        flags::{CommonArgs, Program},
    },
    connect::Client,
};
use vs_core::{
    id::{JobId, NodeId},
    text::sanitize,
};
use vs_json::video::{STATUSES, session_state_name};
use vs_wire::v1::{self, VideoStatus};

/// A list should appear within 300 ms of the key, and starting the process takes the rest.
const BUDGET: Duration = Duration::from_millis(250);
/// Most candidates worth reading.
const CANDIDATES_MAX: u32 = 500;

/// Ids of videos outside the trash, with their titles.
pub(crate) fn videos(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_videos(current, Vec::new())
}

/// Ids of videos in the trash.
pub(crate) fn trash(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_videos(current, vec![VideoStatus::Trashed.into()])
}

/// Ids of all videos, trash included.
pub(crate) fn all_videos(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_videos(current, STATUSES.map(Into::into).to_vec())
}

/// Ids and names of playlists.
pub(crate) fn playlists(current: &OsStr) -> Vec<CompletionCandidate> {
    let ask = async |client: Client| {
        let mut request = v1::BrowseRequest::of(v1::Shelf::Playlists, "", CANDIDATES_MAX);
        request.set_consistency(v1::Consistency::Stale);
        let listed = client.library().browse(request).await.ok()?.into_inner();
        Some(Vec::from_iter(
            listed.playlists().map(|playlist| (playlist.id.clone(), playlist.name.clone())),
        ))
    };
    query_with_timeout(ask).map(|found| candidates(current, found.into_iter())).unwrap_or_default()
}

/// Names of contexts.
pub(crate) fn contexts() -> Vec<CompletionCandidate> {
    let config = Config::load(Program::Vsctl).unwrap_or_default();
    config.contexts().keys().map(CompletionCandidate::new).collect()
}

/// Ids of uploads in flight, with their files.
pub(crate) fn sessions(current: &OsStr) -> Vec<CompletionCandidate> {
    let ask = async |client: Client| {
        let request = v1::ListSessionsRequest { limit: CANDIDATES_MAX, ..Default::default() };
        let page = client.upload().list_sessions(request).await.ok()?.into_inner();
        Some(page.items.into_iter().map(|session| {
            let about = format!("{} ({})", session.file_name, session_state_name(session.state()));
            (session.upload, about)
        }))
    };
    query_with_timeout(ask).map(|found| candidates(current, found)).unwrap_or_default()
}

/// Ids of nodes, with their addresses.
pub(crate) fn nodes(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_nodes(current, |node| (NodeId(node.id).to_string(), node.addr))
}

/// Ids of nodes followed by `=`, for arguments of the form `NODE=VALUE`.
pub(crate) fn nodes_to_set(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_nodes(current, |node| (format!("{}=", NodeId(node.id)), node.addr))
}

/// Addresses of nodes, with their ids.
pub(crate) fn addresses(current: &OsStr) -> Vec<CompletionCandidate> {
    complete_nodes(current, |node| (node.addr, NodeId(node.id).to_string()))
}

fn complete_nodes(
    current: &OsStr,
    named: impl Fn(v1::NodeInfo) -> (String, String),
) -> Vec<CompletionCandidate> {
    let ask = async |client: Client| {
        let request = v1::ListNodesRequest { consistency: v1::Consistency::Stale.into() };
        let nodes = client.admin().list_nodes(request).await.ok()?.into_inner();
        Some(nodes.items.into_iter().map(&named))
    };
    query_with_timeout(ask).map(|found| candidates(current, found)).unwrap_or_default()
}

/// Ids of jobs, with what they are about.
pub(crate) fn jobs(current: &OsStr) -> Vec<CompletionCandidate> {
    let ask = async |client: Client| {
        let consistency = v1::Consistency::Stale.into();
        let request =
            v1::ListJobsRequest { consistency, limit: CANDIDATES_MAX, ..Default::default() };
        let jobs = client.admin().list_jobs(request).await.ok()?.into_inner();
        Some(
            jobs.items
                .into_iter()
                .map(|job| (JobId(job.id).to_string(), format!("{} ({})", job.kind, job.state))),
        )
    };
    query_with_timeout(ask).map(|found| candidates(current, found)).unwrap_or_default()
}

/// Completes the id of a video, or its title if that starts with what was typed.
fn complete_videos(current: &OsStr, statuses: Vec<i32>) -> Vec<CompletionCandidate> {
    let ask = async |client: Client| {
        let request = v1::ListVideosRequest {
            newest_first: true,
            consistency: v1::Consistency::Stale.into(),
            limit: CANDIDATES_MAX,
            page_token: String::new(),
            statuses,
            words: Vec::new(),
            ..Default::default()
        };
        let page = client.meta().list_videos(request).await.ok()?.into_inner();
        Some(page.items.into_iter().map(|video| (video.id, video.title)))
    };
    query_with_timeout(ask).map(|found| candidates(current, found)).unwrap_or_default()
}

fn candidates(
    current: &OsStr,
    found: impl Iterator<Item = (String, String)>,
) -> Vec<CompletionCandidate> {
    let typed = current.to_string_lossy();
    let mut out = Vec::new();
    for (id, about) in found {
        let is_plain = sanitize(&about) == about;
        if id.starts_with(typed.as_ref()) {
            out.push(CompletionCandidate::new(id).help(Some(StyledStr::from(sanitize(&about)))));
        } else if is_plain && about.starts_with(typed.as_ref()) {
            out.push(CompletionCandidate::new(about).help(Some(StyledStr::from(id))));
        }
    }
    out
}

/// Connects and asks. `None` if anything fails, or takes longer than [`BUDGET`].
fn query_with_timeout<T>(ask: impl AsyncFnOnce(Client) -> Option<T>) -> Option<T> {
    let connection = connection()?;
    connection.bind_to_cluster();

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().ok()?;
    let answer = async {
        let client = Client::connect(&connection.connector, &connection.endpoints.value, BUDGET)
            .await
            .ok()?;
        ask(client).await
    };

    let answered = runtime.block_on(async { tokio::time::timeout(BUDGET, answer).await });
    runtime.shutdown_background();
    answered.ok()?
}

/// The flags that say where to ask, out of a command line that is still being typed.
#[derive(Debug, Parser)]
#[command(ignore_errors = true, disable_help_flag = true)]
struct PartialCommandLine {
    #[command(flatten)]
    common: CommonArgs,
}

fn connection() -> Option<ClientConfig> {
    use clap::{CommandFactory, FromArgMatches};
    // The shell passes the words of the line behind a `--`.
    let words = std::env::args_os().skip_while(|word| word != "--").skip(1);
    let command =
        vs_client::cli::flags::with_env_vars(PartialCommandLine::command(), Program::Vsctl);
    let matches = command.try_get_matches_from(endpoint_args(words)).ok()?;
    PartialCommandLine::from_arg_matches(&matches)
        .ok()?
        .common
        .resolve(&matches, Program::Vsctl)
        .ok()
}

/// Keeps only the words that say where to ask, since [`PartialCommandLine`] knows no others.
fn endpoint_args(words: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let mut kept = vec![OsString::from("vsctl")];
    let mut takes_value = false;
    for word in words {
        let text = word.to_string_lossy();
        let is_flag = ["-e", "-C", "--endpoint", "--context"].contains(&text.as_ref());
        let is_whole = text.starts_with("--endpoint=") || text.starts_with("--context=");
        if takes_value || is_flag || is_whole {
            kept.push(word.clone());
        }
        takes_value = is_flag;
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn completes_ids_and_titles_but_not_unsafe_titles() {
        let found = [("8f3c2a1e", "Big Buck"), ("8f3caaaa", "B\x1b[2Jad"), ("77aa01bc", "Other")];
        let found = || found.map(|(id, title)| (id.to_owned(), title.to_owned())).into_iter();
        let values = |typed: &str| -> Vec<_> {
            let list = candidates(OsStr::new(typed), found());
            list.iter().map(|c| c.get_value().to_string_lossy().into_owned()).collect()
        };
        assert_eq!(values("8f3c"), ["8f3c2a1e", "8f3caaaa"]);
        assert_eq!(values("B"), ["Big Buck"]);
        assert_eq!(values("").len(), 3);
    }

    #[test]
    fn keeps_only_endpoint_and_context_args() {
        let words = ["vsctl", "-x", "show", "-e", "h:1", "--context=a", "8f"].map(OsString::from);
        let kept = endpoint_args(words.into_iter().skip(1));
        assert_eq!(kept, ["vsctl", "-e", "h:1", "--context=a"].map(OsString::from));
    }
}
