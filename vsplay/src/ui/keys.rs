//! Maps keys to commands.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use vs_core::manifest::TrackKind;
use vs_wire::v1::PlaylistKind;

use super::{
    scene::{Pane, View},
    stepping::Step,
};

/// What a key asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Command {
    TogglePause,
    /// By this many seconds.
    SeekBy(i64),
    SeekPercent(u8),
    Chapter(Step),
    /// By a frame while the video is paused, and otherwise by a chapter.
    Step(Step),
    Faster,
    Slower,
    /// Changes the volume by this many points.
    Volume(i8),
    ToggleMute,
    NextTrack(TrackKind),
    NextMode,
    NextVideo,
    Skip,
    /// Puts the video into this playlist of the account, or takes it out.
    Keep(PlaylistKind),
    /// Moves the mark in the list of nodes by this many rows.
    MarkNode(isize),
    ToggleNode,
    SetView(View),
    SaveStill,
    WriteReport,
    WriteMessage,
    MarkStart,
    MarkEnd,
    MakeClip,
    Quit,
    Interrupt,
}

/// All keys, as the help shows them.
pub(crate) const HELP: &[(&str, &str)] = &[
    ("space", "pause or resume"),
    ("← →", "seek 10 s; 60 s with ↓ ↑ or shift"),
    ("home 1 - 8", "go to the start; in picture view, to 10% - 80%"),
    ("9 0 m", "quieter, louder, mute"),
    ("f", "toggle full screen or all panes"),
    (", .", "previous, next chapter; when paused, frame"),
    ("[ ]", "slower, faster"),
    ("a # s", "next quality, audio track, subtitles"),
    ("M", "next rendering mode"),
    ("> enter", "next video; skip an intro, credits, etc."),
    ("F +", "toggle favourite, toggle Watch later"),
    ("tab", "next pane full screen, then all panes"),
    ("1 - 6", "in pane view, show that pane full screen"),
    ("n c l", "nodes, consensus or log full screen"),
    ("↑ ↓ x", "select a node; exclude or include it"),
    ("t b", "write a message; show or hide the chat"),
    ("i o k", "mark start, mark end, save as a clip"),
    ("S w", "save a still; write the report now"),
    ("?", "this help"),
    ("esc", "close the help or the pane, otherwise quit"),
    ("q", "quit; the position is saved"),
];

const SHORT_SECONDS: i64 = 10;
const LONG_SECONDS: i64 = 60;
const VOLUME_STEP: i8 = 5;

/// The command of a key in this view.
pub(crate) fn command(key: KeyEvent, view: View) -> Option<Command> {
    let step =
        if key.modifiers.contains(KeyModifiers::SHIFT) { LONG_SECONDS } else { SHORT_SECONDS };
    let shows_nodes = view.zoom == Some(Pane::Nodes);
    let control = key.modifiers.contains(KeyModifiers::CONTROL);

    Some(match key.code {
        KeyCode::Char('c') if control => Command::Interrupt,
        _ if control => return None,
        KeyCode::Char(' ') => Command::TogglePause,
        KeyCode::Left => Command::SeekBy(-step),
        KeyCode::Right => Command::SeekBy(step),
        KeyCode::Char(digit @ '1'..='6') if view.has_panes() => {
            toggle(view, Pane::ALL[usize::from(digit as u8 - b'1')])
        }
        KeyCode::Char('9') => Command::Volume(-VOLUME_STEP),
        KeyCode::Char('0') => Command::Volume(VOLUME_STEP),
        KeyCode::Char('m') => Command::ToggleMute,
        KeyCode::Char('f') => toggle_full_screen(view),
        KeyCode::Home => Command::SeekPercent(0),
        KeyCode::Char(digit @ '1'..='8') if !view.has_panes() => {
            Command::SeekPercent((digit as u8 - b'0') * 10)
        }
        KeyCode::Tab if view.is_picture_alone && view.zoom.is_none() => {
            Command::SetView(View { has_chat: view.has_chat, ..View::default() })
        }
        KeyCode::Tab => zoom_to(view, next_pane(view.zoom)),
        KeyCode::BackTab => zoom_to(view, previous_pane(view.zoom)),
        KeyCode::Char('n') => toggle(view, Pane::Nodes),
        KeyCode::Char('c') => toggle(view, Pane::Consensus),
        KeyCode::Char('l') => toggle(view, Pane::Log),
        KeyCode::Char(',') => Command::Step(Step::Previous),
        KeyCode::Char('.') => Command::Step(Step::Next),
        KeyCode::PageUp => Command::Chapter(Step::Previous),
        KeyCode::PageDown => Command::Chapter(Step::Next),
        KeyCode::Char('[') => Command::Slower,
        KeyCode::Char(']') => Command::Faster,
        KeyCode::Char('a') => Command::NextTrack(TrackKind::Video),
        KeyCode::Char('#') => Command::NextTrack(TrackKind::Audio),
        KeyCode::Char('s') => Command::NextTrack(TrackKind::Subtitle),
        KeyCode::Char('M') => Command::NextMode,
        KeyCode::Char('>') => Command::NextVideo,
        KeyCode::Enter => Command::Skip,
        KeyCode::Char('F') => Command::Keep(PlaylistKind::Favourites),
        KeyCode::Char('+') => Command::Keep(PlaylistKind::WatchLater),
        KeyCode::Up if shows_nodes => Command::MarkNode(-1),
        KeyCode::Down if shows_nodes => Command::MarkNode(1),
        KeyCode::Up => Command::SeekBy(LONG_SECONDS),
        KeyCode::Down => Command::SeekBy(-LONG_SECONDS),
        KeyCode::Char('x') if shows_nodes => Command::ToggleNode,
        KeyCode::Char('t') => Command::WriteMessage,
        KeyCode::Char('b') => Command::SetView(View { has_chat: !view.has_chat, ..view }),
        KeyCode::Char('i') => Command::MarkStart,
        KeyCode::Char('o') => Command::MarkEnd,
        KeyCode::Char('k') => Command::MakeClip,
        KeyCode::Char('S') => Command::SaveStill,
        KeyCode::Char('w') => Command::WriteReport,
        KeyCode::Char('?') => Command::SetView(View { help: !view.help, ..view }),
        KeyCode::Esc if view.help => Command::SetView(View { help: false, ..view }),
        KeyCode::Esc if view.zoom.is_some() => zoom_to(view, None),
        KeyCode::Esc | KeyCode::Char('q') => Command::Quit,
        _ => return None,
    })
}

fn zoom_to(view: View, zoom: Option<Pane>) -> Command {
    Command::SetView(View { zoom, help: false, ..view })
}

fn toggle_full_screen(view: View) -> Command {
    let is_full_screen = view.zoom.map_or(view.is_picture_alone, |pane| pane == Pane::Video);
    zoom_to(View { is_picture_alone: !is_full_screen, ..view }, None)
}

fn toggle(view: View, pane: Pane) -> Command {
    zoom_to(view, Some(pane).filter(|pane| view.zoom != Some(*pane)))
}

fn next_pane(zoom: Option<Pane>) -> Option<Pane> {
    match zoom.and_then(|pane| Pane::ALL.iter().position(|each| *each == pane)) {
        None => Some(Pane::ALL[0]),
        Some(at) => Pane::ALL.get(at + 1).copied(),
    }
}

fn previous_pane(zoom: Option<Pane>) -> Option<Pane> {
    match zoom.and_then(|pane| Pane::ALL.iter().position(|each| *each == pane)) {
        None => Pane::ALL.last().copied(),
        Some(at) => at.checked_sub(1).map(|at| Pane::ALL[at]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn press(code: KeyCode, modifiers: KeyModifiers, view: View) -> Option<Command> {
        command(KeyEvent::new(code, modifiers), view)
    }

    #[test]
    fn keys_map_to_commands() {
        let none = KeyModifiers::NONE;
        let plain = |code| press(code, none, View::default());
        assert_eq!(plain(KeyCode::Char(' ')), Some(Command::TogglePause));
        assert_eq!(plain(KeyCode::Left), Some(Command::SeekBy(-10)));
        assert_eq!(
            press(KeyCode::Right, KeyModifiers::SHIFT, View::default()),
            Some(Command::SeekBy(60))
        );
        assert_eq!(plain(KeyCode::Home), Some(Command::SeekPercent(0)));
        assert_eq!(plain(KeyCode::Char('q')), Some(Command::Quit));
        assert_eq!(plain(KeyCode::Esc), Some(Command::Quit));
        assert_eq!(
            press(KeyCode::Char('c'), KeyModifiers::CONTROL, View::default()),
            Some(Command::Interrupt)
        );
        assert_eq!(plain(KeyCode::Char('z')), None);
    }

    #[test]
    fn a_digit_seeks_until_tab_has_shown_the_numbered_panes() {
        let alone = View { is_picture_alone: true, ..View::default() };
        assert_eq!(command(KeyCode::Char('3').into(), alone), Some(Command::SeekPercent(30)));

        let Some(Command::SetView(panes)) = command(KeyCode::Tab.into(), alone) else { panic!() };
        assert_eq!(
            command(KeyCode::Char('3').into(), panes),
            Some(zoom_to(panes, Some(Pane::Nodes)))
        );
    }

    #[test]
    fn the_keys_of_mpv_do_the_same() {
        let full_screen = Command::SetView(View { is_picture_alone: true, ..View::default() });
        assert_eq!(
            ['9', '0', 'm', 'f'].map(|key| command(KeyCode::Char(key).into(), View::default())),
            [Command::Volume(-5), Command::Volume(5), Command::ToggleMute, full_screen].map(Some)
        );
    }

    #[test]
    fn tab_cycles_panes_and_escape_closes_one_level() {
        let mut view = View::default();
        for _ in 0..=Pane::ALL.len() {
            let Some(Command::SetView(next)) = press(KeyCode::Tab, KeyModifiers::NONE, view) else {
                panic!()
            };
            view = next;
        }
        assert_eq!(view, View::default());
        let zoomed = View { zoom: Some(Pane::Log), help: true, ..view };
        let closed = Some(Command::SetView(View { zoom: Some(Pane::Log), ..view }));
        assert_eq!(press(KeyCode::Esc, KeyModifiers::NONE, zoomed), closed);
        let digit =
            press(KeyCode::Char('3'), KeyModifiers::NONE, View { zoom: Some(Pane::Log), ..view });
        assert_eq!(digit, Some(zoom_to(view, Some(Pane::Nodes))));
    }
}
