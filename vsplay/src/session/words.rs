//! Decides what the words on the command line mean: names of videos, or a search.

use vs_client::cli::{
    LAST_VIDEO,
    names::{MatchKind, Matches},
};
use vs_core::{error::ErrorCode, id::VideoId, natural::without_case_and_accents};
use vs_wire::v1::{self, Shelf};

use crate::playback::open::Library;

/// The number of search results that are checked for an exact match of the typed name.
const MATCHES_MAX: u32 = 100;

/// What a run begins with.
#[derive(Debug)]
pub(super) enum Start {
    Play(Vec<String>),
    /// The library, or the matches of these words in it.
    Browse(Option<String>),
}

pub(super) async fn interpret(library: &Library) -> Start {
    let options = &library.options;
    let words = &options.videos;
    let as_names = Start::Play(words.clone());

    let is_exact = |word: &String| word == LAST_VIDEO || word.parse::<VideoId>().is_ok();
    let is_list = options.folder.is_some() || options.playlist.is_some();
    if !options.is_interactive || is_list || words.iter().any(is_exact) {
        return as_names;
    }
    if words.is_empty() {
        return if options.shuffles { as_names } else { Start::Browse(None) };
    }
    if all_name_videos(library, words).await {
        return as_names;
    }

    let typed = words.join(" ");
    let loose = library.loose_matches(&typed).await;
    let is_list = loose
        .as_ref()
        .is_some_and(|matches| matches.kind == MatchKind::Pattern || typed.ends_with('/'));

    // A series comes before its folder, so that it resumes with its next episode. If the search fails
    // or finds nothing, opening the names says what is wrong.
    let search = v1::BrowseRequest::of(Shelf::Search, &typed, MATCHES_MAX);
    let Ok(matches) = library.browse(search.clone()).await else { return as_names };
    if !is_list
        && !options.shuffles
        && let Some(video) = only_match(&matches, &typed)
    {
        return Start::Play(vec![video.clone()]);
    }
    if let Some(videos) = loose.and_then(|loose| videos_to_play(loose, options.shuffles)) {
        return Start::Play(videos);
    }

    // Typos and what is said are offered, but never played unasked.
    let has_matches =
        matches.total > 0 || library.search(search).await.is_ok_and(|found| found.total > 0);
    if has_matches { Start::Browse(Some(typed)) } else { as_names }
}

/// Returns the ids of the matches, unless the user has to choose among them, or they are too many.
fn videos_to_play(matches: Matches, shuffles: bool) -> Option<Vec<String>> {
    let needs_choice =
        matches.kind == MatchKind::Words && matches.only_video().is_none() && !shuffles;
    if needs_choice || !matches.is_complete {
        return None;
    }
    Some(matches.videos.into_iter().map(|video| video.id).collect())
}

async fn all_name_videos(library: &Library, words: &[String]) -> bool {
    for word in words {
        let found = library.describe(word).await;
        if found.is_err_and(|failure| {
            matches!(failure.code, ErrorCode::NotFound | ErrorCode::Ambiguous)
        }) {
            return false;
        }
    }
    true
}

/// The id of the video that the words must mean: the next episode of the only series, or the only
/// video. A whole name also counts as the only match.
fn only_match<'a>(matches: &'a v1::BrowseResponse, typed: &str) -> Option<&'a String> {
    let is_typed = |name: &str| without_case_and_accents(name) == without_case_and_accents(typed);
    let series = matches
        .all_series()
        .filter(|series| matches.total == series.episodes + 1 || is_typed(&series.name));
    let videos = matches.videos().filter(|video| matches.total == 1 || is_typed(&video.title));

    let mut meant = series.map(|series| &series.next).chain(videos.map(|video| &video.id));
    meant.next().filter(|id| !id.is_empty() && meant.next().is_none())
}
