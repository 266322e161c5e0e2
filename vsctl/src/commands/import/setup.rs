//! What the user's yt-dlp has: its helpers, and its options, also those of its configuration files.

use super::availability::Unavailable;

pub(super) const INSTALL: &str = "pipx install --force 'yt-dlp[default,deno,curl-cffi]'";

/// The start of what `yt-dlp --verbose` prints.
#[derive(Debug)]
pub(super) struct Setup(pub(super) String);

impl Setup {
    pub(super) fn has_ffmpeg(&self) -> bool {
        self.listed("exe versions").is_none_or(|programs| programs.contains("ffmpeg"))
    }

    /// A release that does not list runtimes needs none.
    pub(super) fn has_javascript(&self) -> bool {
        self.listed("JS runtimes").is_none_or(|all| {
            all.split(',')
                .any(|runtime| !runtime.starts_with("none") && !runtime.contains("unsupported"))
        })
    }

    pub(super) fn names_languages(&self) -> bool {
        self.has_option(&["--sub-lang", "--srt-lang"])
    }

    /// Whether the user has left the choice of subtitles to us.
    pub(super) fn wants_captions(&self) -> bool {
        !self.names_languages()
            && !self.has_option(&["--no-write-sub", "--no-write-auto", "--write-auto"])
    }

    pub(super) fn hides_warnings(&self) -> bool {
        self.has_option(&["--no-warning"])
    }

    pub(super) fn has_extractor_args(&self) -> bool {
        self.has_option(&["--extractor-arg"])
    }

    pub(super) fn has_match_filters(&self) -> bool {
        self.has_option(&["--match-filter"])
    }

    /// Whether a list may have only some of its videos.
    pub(super) fn selects_videos(&self) -> bool {
        self.has_option(&[
            "-I",
            "--playlist-items",
            "--playlist-start",
            "--playlist-end",
            "--no-playlist",
            "--match-",
            "--reject-",
            "--break-",
            "--date",
            "--max-",
            "--min-",
            "--age-limit",
        ])
    }

    /// Whether it is worth asking for a video in this state.
    pub(super) fn may_get(&self, state: Unavailable) -> bool {
        match state {
            Unavailable::Private | Unavailable::MembersOnly => {
                self.has_option(&["--cookies", "--username", "-u", "--netrc", "-n"])
            }
            Unavailable::Running => self.has_option(&["--live-from-start", "--wait-for-video"]),
            Unavailable::Scheduled => self.has_option(&["--wait-for-video"]),
            Unavailable::Deleted => false,
        }
    }

    /// Whether an option begins with one of these texts. Each is printed in single quotes.
    fn has_option(&self, starts: &[&str]) -> bool {
        starts.iter().any(|start| self.0.contains(&format!("'{start}")))
    }

    fn listed(&self, name: &str) -> Option<&str> {
        self.0
            .lines()
            .find_map(|line| line.strip_prefix("[debug] ")?.strip_prefix(name)?.strip_prefix(": "))
    }
}
