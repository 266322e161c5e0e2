//! Reads from a list, or from the words of yt-dlp, why a site does not give a video.

/// An ordinary state in which a video of a list cannot be fetched. It is tried again once that has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unavailable {
    Scheduled,
    Running,
    Private,
    MembersOnly,
    Deleted,
}

const ERRORS: [(&str, Unavailable); 6] = [
    ("live event will begin", Unavailable::Scheduled),
    ("Premieres in", Unavailable::Scheduled),
    ("Private video", Unavailable::Private),
    ("video is private", Unavailable::Private),
    ("members-only", Unavailable::MembersOnly),
    ("channel's members", Unavailable::MembersOnly),
];
const THROTTLING_ERRORS: [&str; 3] = ["rate-limited", "HTTP Error 429", "not a bot"];
/// The warnings after which an import is not complete, although yt-dlp goes on and exits with 0.
const FATAL_WARNINGS: [&str; 2] =
    ["cookies are no longer valid", "Incomplete data received. Giving up"];
/// The end of the second of them if the user allows no retries.
const INCOMPLETE_AT_ONCE: &str = "Incomplete data received";

impl Unavailable {
    /// YouTube marks private and deleted videos only by their titles.
    pub(super) fn of_entry(live_status: &str, availability: &str, title: &str) -> Option<Self> {
        match (live_status, availability, title) {
            ("is_upcoming", ..) => Some(Self::Scheduled),
            ("is_live" | "post_live", ..) => Some(Self::Running),
            (_, "private", _) | (.., "[Private video]") => Some(Self::Private),
            (_, "subscriber_only" | "premium_only", _) => Some(Self::MembersOnly),
            (.., "[Deleted video]") => Some(Self::Deleted),
            _ => None,
        }
    }

    pub(super) fn of_error(error: &str) -> Option<Self> {
        ERRORS.into_iter().find(|(words, _)| error.contains(words)).map(|(_, state)| state)
    }

    pub(super) fn reason(self) -> &'static str {
        match self {
            Self::Scheduled => "it is scheduled",
            Self::Running => "its stream is running",
            Self::Private => "it is private",
            Self::MembersOnly => "it is for members",
            Self::Deleted => "it was deleted",
        }
    }
}

/// Whether an error says that the site wants fewer requests.
pub(super) fn is_throttling(error: &str) -> bool {
    THROTTLING_ERRORS.iter().any(|words| error.contains(words))
}

pub(super) fn is_fatal(warning: &str) -> bool {
    FATAL_WARNINGS.iter().any(|words| warning.contains(words))
        || warning.ends_with(INCOMPLETE_AT_ONCE)
}

/// Whether a warning is given for every plain page, or has been given in our own words.
pub(super) fn is_routine(warning: &str) -> bool {
    ["generic information extractor", "No supported JavaScript runtime"]
        .iter()
        .any(|words| warning.contains(words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incomplete_data_is_fatal_only_if_yt_dlp_gives_up() {
        let endings = [
            ". Giving up after 3 retries",
            "",
            ". Retrying (1/3)...",
            " in embedded initial data; re-fetching using API.",
        ];
        let fatal = endings.map(|ending| is_fatal(&format!("Incomplete data received{ending}")));
        assert_eq!(fatal, [true, true, false, false]);
    }
}
