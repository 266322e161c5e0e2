//! The candidates that both clients have: videos, folders and playlists.

use std::{collections::HashSet, ffi::OsStr};

use clap_complete::CompletionCandidate;
use vs_core::{
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    limit::SHORT_ID_CHARS,
    text::{fold, sanitize},
};
use vs_wire::v1::{self, VideoStatus};

use super::query::query;
use crate::{
    cli::{
        names::{MatchKind, find_matches},
        resolve::LAST_VIDEO,
    },
    connect::Client,
};

/// Where more videos match, the newest are offered.
const VIDEOS_MAX: u32 = 100;

/// Completes the videos outside the trash.
#[must_use]
pub fn videos(current: &OsStr) -> Vec<CompletionCandidate> {
    videos_with_status(current, &[])
}

/// Completes the videos with one of these statuses, by their beginning or else by words of their titles.
#[must_use]
pub fn videos_with_status(current: &OsStr, statuses: &[VideoStatus]) -> Vec<CompletionCandidate> {
    let found = videos_by_prefix(current, statuses);
    if found.is_empty() { videos_by_words(current, statuses) } else { found }
}

/// Completes the titles that have the typed words anywhere.
#[must_use]
pub fn videos_by_words(current: &OsStr, statuses: &[VideoStatus]) -> Vec<CompletionCandidate> {
    let typed = current.to_string_lossy();
    if typed.starts_with('-') {
        return Vec::new();
    }

    query(async |client| {
        let list = async |mut request: v1::ListVideosRequest| {
            request.set_consistency(v1::Consistency::Stale);
            let page = client.meta().list_videos(request).await;
            page.map(tonic::Response::into_inner)
                .map_err(|status| vs_wire::failure_from_status(&status))
        };
        let matches = find_matches(&typed, statuses, VIDEOS_MAX as usize, list).await.ok()??;
        if matches.kind != MatchKind::Words {
            return None;
        }

        let mut found =
            by_name_or_id("", matches.videos.iter().map(|video| (&*video.title, &*video.id)));

        // The shell would replace the word by the beginning that the titles share.
        if matches.only_video().is_none() {
            found.push(candidate(&typed, "as typed"));
        }
        Some(found)
    })
}

/// Completes the titles that begin with the typed text, or ids if no title does.
#[must_use]
pub fn videos_by_prefix(current: &OsStr, statuses: &[VideoStatus]) -> Vec<CompletionCandidate> {
    let typed = current.to_string_lossy().into_owned();
    if typed.starts_with('-') {
        return Vec::new();
    }
    if !typed.is_empty() && LAST_VIDEO.starts_with(&typed) {
        return vec![CompletionCandidate::new(LAST_VIDEO)];
    }

    let newest = v1::ListVideosRequest {
        consistency: v1::Consistency::Stale.into(),
        limit: VIDEOS_MAX,
        statuses: statuses.iter().map(|status| (*status).into()).collect(),
        newest_first: true,
        ..Default::default()
    };
    query(async |client| {
        let words = typed.split_whitespace().map(str::to_owned).collect();
        let by_title =
            v1::ListVideosRequest { words, title_prefix: typed.clone(), ..newest.clone() };
        let found = list_videos(&client, by_title, &typed).await?;
        if !found.is_empty() {
            return Some(found);
        }

        if !typed.chars().all(|char| char.is_ascii_hexdigit() || char == '-') {
            return None;
        }
        list_videos(&client, v1::ListVideosRequest { id_prefix: typed.clone(), ..newest }, &typed)
            .await
    })
}

async fn list_videos(
    client: &Client,
    request: v1::ListVideosRequest,
    typed: &str,
) -> Option<Vec<CompletionCandidate>> {
    let page = client.meta().list_videos(request).await.ok()?.into_inner();
    let mut found =
        by_name_or_id(typed, page.items.iter().map(|video| (&*video.title, &*video.id)));

    // The shell would insert what the newest titles share, although older ones continue differently.
    if !page.next_page_token.is_empty() && !found.is_empty() {
        found.push(match typed {
            "" => candidate(LAST_VIDEO, "the newest video"),
            _ => candidate(typed, "older videos match too"),
        });
    }
    Some(found)
}

/// Completes playlists.
#[must_use]
pub fn playlists(current: &OsStr) -> Vec<CompletionCandidate> {
    query(async |client| {
        let listed = browse(&client, v1::Shelf::Playlists, "").await?;
        Some(by_name_or_id(
            &current.to_string_lossy(),
            listed.playlists().map(|list| (&*list.name, &*list.id)),
        ))
    })
}

/// Completes the folders of the library, one level at a time.
#[must_use]
pub fn folders(current: &OsStr) -> Vec<CompletionCandidate> {
    let typed = current.to_string_lossy();
    let parent = typed.rsplit_once('/').map_or("", |(parent, _)| parent);
    let root = if typed.starts_with('/') { "/" } else { "" };
    query(async |client| {
        let listed = browse(&client, v1::Shelf::Subfolders, parent).await?;
        let paths = listed.folders().map(|folder| format!("{root}{}/", folder.path));
        Some(
            paths
                .filter(|path| fold(path).starts_with(&fold(&typed)))
                .map(CompletionCandidate::new)
                .collect(),
        )
    })
}

async fn browse(client: &Client, shelf: v1::Shelf, name: &str) -> Option<v1::BrowseResponse> {
    let mut request = v1::BrowseRequest::of(shelf, name, PAGE_ITEMS_MAX);
    request.set_consistency(v1::Consistency::Stale);
    Some(client.library().browse(request).await.ok()?.into_inner())
}

/// Offers the names that begin with what was typed, or else those that do in another case, or else ids.
fn by_name_or_id<'a>(
    typed: &str,
    items: impl Iterator<Item = (&'a str, &'a str)>,
) -> Vec<CompletionCandidate> {
    let mut same_case = Vec::new();
    let mut other_case = Vec::new();
    let mut ids = Vec::new();
    for (name, id) in items {
        if can_be_typed(name) && fold(name).starts_with(&fold(typed)) {
            let names = if name.starts_with(typed) { &mut same_case } else { &mut other_case };
            names.push(candidate(name, id.get(..SHORT_ID_CHARS).unwrap_or(id)));
        } else if id.starts_with(typed) {
            ids.push(candidate(id, name));
        }
    }

    // bash would shorten the word to the beginning that the names share letter for letter.
    let beginnings: HashSet<String> = other_case
        .iter()
        .map(|it| it.get_value().to_string_lossy().chars().take(typed.chars().count()).collect())
        .collect();
    if beginnings.len() > 1 {
        other_case.push(candidate(typed, "as typed"));
    }
    [same_case, other_case].into_iter().find(|names| !names.is_empty()).unwrap_or(ids)
}

/// Whether a name means itself on a command line, rather than an option, `@last` or the id of something else.
fn can_be_typed(name: &str) -> bool {
    sanitize(name) == name
        && !name.starts_with(['-', '~'])
        && name != LAST_VIDEO
        && name.parse::<VideoId>().is_err()
}

/// Returns a candidate with a description.
#[must_use]
pub fn candidate(value: &str, description: &str) -> CompletionCandidate {
    CompletionCandidate::new(value).help(Some(sanitize(description).into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offered(typed: &str, items: &[(&str, &str)]) -> Vec<String> {
        let found = by_name_or_id(typed, items.iter().copied());
        found.iter().map(|it| it.get_value().to_string_lossy().into_owned()).collect()
    }

    #[test]
    fn ids_are_offered_only_if_no_title_matches() {
        let items = [("Beach", "77aa"), ("Other", "be01")];
        assert_eq!(offered("be", &items), ["Beach"]);
        assert_eq!(offered("be0", &items), ["be01"]);
    }

    #[test]
    fn a_title_that_would_mean_something_else_gives_way_to_its_id() {
        for title in ["--yes", "@last", "B\x1b[2Jad", "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35"] {
            assert_eq!(offered("", &[(title, "77aa")]), ["77aa"]);
        }
    }
}
