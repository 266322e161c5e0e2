//! The command line after it has been checked, as the rest of the player uses it.

use std::{net::SocketAddr, path::PathBuf};

use clap::ValueEnum;
use vs_core::manifest::TrackKind;
use vsplay_core::{lab::network::Link, settings::PlayerSettings};

/// How the picture is drawn, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum VideoMode {
    Auto,
    Kitty,
    Sixel,
    Octant,
    Quadrant,
    Half,
    Ascii,
    Off,
}

/// What presents the picture and the audio.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum PlayerKind {
    Builtin,
    Mpv,
    Ffplay,
    None,
}

impl PlayerKind {
    /// The name of the external program, if this is one.
    pub(crate) fn program(self) -> Option<&'static str> {
        match self {
            Self::Mpv => Some("mpv"),
            Self::Ffplay => Some("ffplay"),
            Self::Builtin | Self::None => None,
        }
    }
}

/// The tracks that the command line asks for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TrackSelection {
    /// Name of the video track; none for the first.
    pub(crate) quality: Option<String>,
    pub(crate) video: bool,
    /// Language or name, or `off`; none for the default of the file.
    pub(crate) audio: Option<String>,
    /// The language or name of the subtitle track, or `off`. `None` selects the forced subtitles of the audio's language.
    pub(crate) subs: Option<String>,
    /// Whether the player can show subtitles that nobody has asked for.
    pub(crate) shows_forced: bool,
    /// The kinds whose track cannot change during playback. With a file, ffplay or no clock that is all
    /// of them, and with mpv the video.
    pub(crate) fixed: &'static [TrackKind],
}

/// The checked command line.
#[derive(Clone, Debug)]
pub(crate) struct Options {
    /// Ids, prefixes or titles.
    pub(crate) videos: Vec<String>,
    pub(crate) folder: Option<String>,
    pub(crate) playlist: Option<String>,
    /// The list begins again when it has ended.
    pub(crate) loops: bool,
    pub(crate) shuffles: bool,
    pub(crate) mode: VideoMode,
    /// Show the panes even where the picture would otherwise get the whole screen.
    pub(crate) starts_with_panes: bool,
    pub(crate) player: PlayerKind,
    /// Start at the saved position, if there is one.
    pub(crate) resumes: bool,
    /// Without `--start`, a live stream begins at its present.
    pub(crate) has_start: bool,
    pub(crate) saves_position: bool,
    /// Words are searched for, and the next episode follows.
    pub(crate) is_interactive: bool,
    pub(crate) serve: Option<SocketAddr>,
    pub(crate) netem: Option<Vec<Link>>,
    pub(crate) tracks: TrackSelection,
    pub(crate) settings: PlayerSettings,
    pub(crate) output: Option<PathBuf>,
    pub(crate) report: Option<PathBuf>,
    pub(crate) status_json: Option<PathBuf>,
    pub(crate) headless: bool,
}

/// Whether a path stands for standard output.
pub(crate) fn is_stdout(path: &std::path::Path) -> bool {
    path.as_os_str() == "-"
}
