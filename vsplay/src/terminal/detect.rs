//! Detects how a terminal can show pictures.

use vsplay_core::picture::Palette;

use crate::options::VideoMode::{self, Ascii, Half, Kitty, Octant, Quadrant, Sixel};

/// Known terminals: an environment variable, the start of its value, the best mode, and the best
/// mode that uses characters. All of them have 24-bit colour. `TERM` comes first, because the other
/// variables may be inherited from the terminal in which this one was started.
const TERMINALS: [(&str, &str, VideoMode, VideoMode); 14] = [
    ("TERM", "xterm-kitty", Kitty, Octant),
    ("TERM", "xterm-ghostty", Kitty, Octant),
    ("TERM", "foot", Sixel, Quadrant),
    ("TERM", "mlterm", Sixel, Quadrant),
    ("TERM", "contour", Sixel, Quadrant),
    ("TERM", "alacritty", Quadrant, Quadrant),
    ("TERM_PROGRAM", "vscode", Quadrant, Quadrant),
    ("LC_TERMINAL", "iTerm2", Sixel, Quadrant),
    ("WEZTERM_PANE", "", Sixel, Quadrant),
    ("KONSOLE_VERSION", "", Sixel, Quadrant),
    ("VTE_VERSION", "", Quadrant, Quadrant),
    ("WT_SESSION", "", Quadrant, Quadrant),
    ("KITTY_WINDOW_ID", "", Octant, Octant),
    ("GHOSTTY_RESOURCES_DIR", "", Octant, Octant),
];
/// VTE draws octants itself from this release on.
const VTE_WITH_OCTANTS: u32 = 7800;

/// What a terminal can draw.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Capabilities {
    pub(crate) best: VideoMode,
    /// The best mode without images, for a connection that is too slow for them.
    pub(crate) best_of_characters: VideoMode,
    pub(crate) palette: Palette,
}

/// Judges a terminal by its environment variables. `has_sixel` means that it reports both sixel
/// support and the size of its cells.
pub(crate) fn detect(
    variable: impl Fn(&str) -> Option<String>,
    has_color: bool,
    has_sixel: bool,
) -> Capabilities {
    if !has_color {
        return Capabilities { best: Ascii, best_of_characters: Ascii, palette: Palette::None };
    }

    let is = |name: &str, start: &str| variable(name).is_some_and(|value| value.starts_with(start));
    let known = TERMINALS.into_iter().find(|(name, start, ..)| is(name, start));
    let (mut best, mut best_of_characters) = match known {
        Some((name @ "VTE_VERSION", ..))
            if variable(name).and_then(|version| version.parse().ok())
                >= Some(VTE_WITH_OCTANTS) =>
        {
            (Octant, Octant)
        }
        Some((_, _, best, characters)) => (best, characters),
        None => (Half, Half),
    };

    // Inside tmux or screen a lower mode is used, and never one with images.
    let is_multiplexed = is("TMUX", "") || is("TERM", "tmux") || is("TERM", "screen");
    if is_multiplexed {
        best = match best {
            Kitty | Sixel => best_of_characters,
            Octant => Quadrant,
            _ => Half,
        };
        best_of_characters = best;
    } else if best != Kitty {
        best = if has_sixel { Sixel } else { best_of_characters };
    }

    let is_known_and_direct = known.is_some() && !is_multiplexed;
    let has_true_color =
        is("COLORTERM", "truecolor") || is("COLORTERM", "24bit") || is_known_and_direct;
    Capabilities {
        best,
        best_of_characters,
        palette: if has_true_color { Palette::True } else { Palette::Indexed },
    }
}
