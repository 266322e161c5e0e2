//! Finds the videos that a loosely typed name may mean. `vsctl`, `vsplay` and completion all ask here.
//!
//! A node resolves only exact names: an id, a prefix of one, or a title. Scripts rely on that, so what
//! is found here is used only where a person is present, and is otherwise named in the error.

use std::io::{self, IsTerminal, Read};

use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    limit::SHORT_ID_CHARS,
    natural::NaturalKey,
    text::{counted, fold, sanitize},
};
pub use vs_library::name_pattern::MatchKind;
use vs_library::name_pattern::NamePattern;
use vs_wire::v1;

/// The name that stands for the names on standard input.
pub const STDIN_NAME: &str = "-";
/// How many videos are read to find the matches of one name.
pub const SCANNED_VIDEOS_MAX: usize = 10_000;
const STDIN_BYTES_MAX: u64 = 16 << 20;
/// How many matches an error names.
const CANDIDATES_MAX: usize = 5;

/// The videos that a name matches.
#[derive(Clone, Debug)]
pub struct Matches {
    pub kind: MatchKind,
    /// At least one, sorted by folder and title.
    pub videos: Vec<v1::Video>,
    /// False if older videos may match too.
    pub is_complete: bool,
}

/// Finds the matches of a name among the newest `scanned_max` videos that have its words. `statuses`
/// is empty for the videos outside the trash, and `list` asks a node for one page.
///
/// # Errors
/// Those of `list`.
pub async fn find_matches(
    typed: &str,
    statuses: &[v1::VideoStatus],
    scanned_max: usize,
    list: impl AsyncFn(v1::ListVideosRequest) -> Result<v1::ListVideosResponse, Failure>,
) -> Result<Option<Matches>, Failure> {
    let pattern = NamePattern::new(typed);
    let mut request = v1::ListVideosRequest {
        limit: u32::try_from(scanned_max).map_or(PAGE_ITEMS_MAX, |most| most.min(PAGE_ITEMS_MAX)),
        statuses: statuses.iter().map(|status| (*status).into()).collect(),
        newest_first: true,
        words: pattern.required_words(),
        ..Default::default()
    };

    let mut found = Vec::new();
    let mut scanned = 0;
    loop {
        let page = list(request.clone()).await?;
        scanned += page.items.len();
        found.extend(
            page.items.into_iter().filter_map(|video| Some((video.match_kind(&pattern)?, video))),
        );

        request.page_token = page.next_page_token;
        if request.page_token.is_empty() || scanned >= scanned_max {
            break;
        }
    }

    let Some(kind) = found.iter().map(|(kind, _)| *kind).min() else { return Ok(None) };
    found.retain(|(other, _)| *other == kind);

    let mut videos: Vec<_> = found.into_iter().map(|(_, video)| video).collect();
    videos.sort_by_cached_key(|video| NaturalKey::of(&fold(&path_of(video))));
    Ok(Some(Matches { kind, videos, is_complete: request.page_token.is_empty() }))
}

impl Matches {
    /// Returns the video if the name can mean no other.
    #[must_use]
    pub fn only_video(&self) -> Option<&v1::Video> {
        match &self.videos[..] {
            [video] if self.is_complete => Some(video),
            _ => None,
        }
    }

    /// Says what a name matches, as in "`Family` is a folder with 3 videos".
    #[must_use]
    pub fn summary(&self, typed: &str) -> String {
        let typed = sanitize(typed);
        let at_least = if self.is_complete { "" } else { "at least " };
        let videos = counted(self.videos.len(), "video");
        match self.kind {
            MatchKind::Folder => format!("`{typed}` is a folder with {at_least}{videos}"),
            MatchKind::Pattern | MatchKind::Words => {
                format!("`{typed}` matches {at_least}{videos}")
            }
        }
    }

    /// Returns a line for each of the first `count` videos, and one for the rest.
    #[must_use]
    pub fn lines(&self, count: usize) -> Vec<String> {
        let mut lines: Vec<_> = self.videos.iter().take(count).map(describe).collect();
        if self.videos.len() > count {
            lines.push(format!("and {} more", self.videos.len() - count));
        }
        lines
    }

    /// Adds the matches to the error for a name that was not found.
    #[must_use]
    pub fn explain(&self, typed: &str, mut failure: Failure) -> Failure {
        failure.why.push(format!("{}:", self.summary(typed)));
        failure.why.extend(self.lines(CANDIDATES_MAX));
        failure.hint(
            "use an id or an exact title; other names need a terminal, with no pipe or `--yes`",
        )
    }
}

/// Returns the short id, the folder and the title of a video.
#[must_use]
pub fn describe(video: &v1::Video) -> String {
    let id = video.id.get(..SHORT_ID_CHARS).unwrap_or(&video.id);
    sanitize(&format!("{id}  {}", path_of(video)))
}

fn path_of(video: &v1::Video) -> String {
    let folder = video.folder();
    if folder.is_top() {
        video.title.clone()
    } else {
        format!("{}/{}", folder.as_str(), video.title)
    }
}

/// Replaces [`STDIN_NAME`] by the lines of standard input.
///
/// # Errors
/// When standard input is a terminal, is too long or is not text, or when no name is left.
pub fn expand_stdin(names: Vec<String>) -> Result<Vec<String>, Failure> {
    let Some(at) = names.iter().position(|name| name == STDIN_NAME) else { return Ok(names) };
    let invalid = |why: &str| {
        Failure::new(ErrorCode::Invalid, "cannot read ids from standard input").because(why)
    };
    if io::stdin().is_terminal() {
        return Err(invalid("it is a terminal")
            .hint("pipe in one id per line, for example from `vsctl ls -q`"));
    }

    let mut text = String::new();
    io::stdin()
        .take(STDIN_BYTES_MAX + 1)
        .read_to_string(&mut text)
        .map_err(|error| invalid(&error.to_string()))?;
    if text.len() as u64 > STDIN_BYTES_MAX {
        return Err(invalid("it exceeds the maximum of 16 MiB"));
    }

    let piped = text.lines().map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned);
    let later = names[at..].iter().filter(|name| *name != STDIN_NAME).cloned();
    let expanded: Vec<_> = names[..at].iter().cloned().chain(piped).chain(later).collect();

    // Many commands would take no names for all videos.
    if expanded.is_empty() {
        return Err(Failure::new(ErrorCode::NotFound, "no ids on standard input"));
    }
    Ok(expanded)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn video(title: &str, folder: &str) -> v1::Video {
        let tag = v1::Tag { key: "folder".to_owned(), value: folder.to_owned() };
        v1::Video { title: title.to_owned(), tags: vec![tag], ..Default::default() }
    }

    /// Finds the matches on a node whose pages have one video each.
    async fn find(typed: &str, scanned_max: usize) -> Matches {
        let videos = [
            video("Trip 10", "Family"),
            video("Family dinner", "Other"),
            video("Trip 9", "Family"),
        ];
        let list = async |request: v1::ListVideosRequest| {
            let at: usize = request.page_token.parse().unwrap_or(0);
            let next_page_token =
                if at + 1 < videos.len() { (at + 1).to_string() } else { String::new() };
            Ok(v1::ListVideosResponse {
                items: vec![videos[at].clone()],
                next_page_token,
                ..Default::default()
            })
        };
        find_matches(typed, &[], scanned_max, list).await.expect("listed").expect("a match")
    }

    #[tokio::test]
    async fn a_folder_wins_over_words_of_other_titles() {
        let matches = find("family", 10).await;

        let titles: Vec<_> = matches.videos.iter().map(|video| video.title.as_str()).collect();
        assert_eq!((matches.kind, titles), (MatchKind::Folder, vec!["Trip 9", "Trip 10"]));
    }

    #[tokio::test]
    async fn a_match_is_not_unique_until_all_videos_are_read() {
        assert!(find("trip", 1).await.only_video().is_none());
        assert!(find("dinner", 10).await.only_video().is_some());
    }
}
