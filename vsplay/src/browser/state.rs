//! What the library's screen shows, and what each key does to it. It does no I/O.
//!
//! Letters start a search, so changes are on keys with ctrl.

use std::time::Duration;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use vs_core::{error::Exit, limit::TITLE_CHARS_MAX};
use vs_wire::v1::{self, Shelf, create_token_request::Grant, entry::Item};

use super::{
    change::Change,
    listing::{Listing, Place, Row},
};

/// All keys, as the help shows them.
pub(super) const HELP: &[(&str, &str)] = &[
    ("a-z 0-9 /", "search titles, folders, chapters and subtitles"),
    ("ctrl-n", "choose the next moment that was found in a video"),
    ("↑ ↓", "move; also page up, page down, home, end"),
    ("enter →", "play a video, or open a list"),
    ("esc ←", "back"),
    ("q", "back; on the first screen, quit"),
    ("ctrl-w", "mark as watched, or as not watched"),
    ("ctrl-r", "rename"),
    ("ctrl-t", "add or remove a tag"),
    ("ctrl-s", "share a video or a folder by a link"),
    ("ctrl-x", "move to the trash; ctrl-z brings it back"),
    ("ctrl-u", "clear what is typed"),
    ("ctrl-l", "load the list again"),
];

/// What a key asks for beyond the screen.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Request {
    Play { video: String, moment: Option<Duration> },
    Change(Change),
    Exit(Exit),
}

/// Where typed letters go.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    Browsing,
    Searching,
    Editing { field: Field, video: String, text: String },
    Help,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Field {
    Title,
    Tag,
}

#[derive(Debug)]
pub(super) struct State {
    pub(super) listing: Listing,
    /// The lists that have led here, the first screen first.
    trail: Vec<Listing>,
    pub(super) mode: Mode,
    /// Shown until the next key.
    pub(super) message: Option<String>,
    /// The videos that were trashed here, the latest last.
    trashed: Vec<String>,
}

impl State {
    pub(super) fn new(search: Option<String>) -> Self {
        let place = search.map_or(Place::Home, |words| Place::Shelf(Shelf::Search, words));
        Self {
            listing: Listing::new(place),
            trail: Vec::new(),
            mode: Mode::Browsing,
            message: None,
            trashed: Vec::new(),
        }
    }

    pub(super) fn can_go_back(&self) -> bool {
        !self.trail.is_empty()
    }

    /// `height` is the number of rows on the screen.
    pub(super) fn press(&mut self, key: KeyEvent, height: usize) -> Option<Request> {
        self.message = None;
        if with_control(key) == Some('c') {
            return Some(Request::Exit(Exit::Interrupted));
        }

        match self.mode {
            Mode::Help => self.mode = Mode::Browsing,
            Mode::Editing { .. } => return self.edit(key).map(Request::Change),
            Mode::Searching if is_typing(key) => self.search(key),
            Mode::Searching | Mode::Browsing => {
                return match with_control(key) {
                    Some(letter) => self.command(letter).map(Request::Change),
                    None => self.navigate(key, height),
                };
            }
        }
        None
    }

    fn navigate(&mut self, key: KeyEvent, height: usize) -> Option<Request> {
        match key.code {
            KeyCode::Up | KeyCode::BackTab => self.listing.move_by(-1, height),
            KeyCode::Down | KeyCode::Tab => self.listing.move_by(1, height),
            KeyCode::PageUp => self.listing.move_by(-height.cast_signed(), height),
            KeyCode::PageDown => self.listing.move_by(height.cast_signed(), height),
            KeyCode::Home => self.listing.move_by(isize::MIN, height),
            KeyCode::End => self.listing.move_by(isize::MAX, height),
            KeyCode::Enter | KeyCode::Right => return self.open_marked(),

            KeyCode::Char('q') | KeyCode::Esc if !self.can_go_back() => {
                return Some(Request::Exit(Exit::Ok));
            }
            KeyCode::Backspace if self.listing.search().is_some() => self.search(key),
            KeyCode::Char('q') | KeyCode::Esc | KeyCode::Left | KeyCode::Backspace => {
                self.go_back()
            }

            KeyCode::Char('?') => self.mode = Mode::Help,
            KeyCode::Char('/') => self.search_for(String::new()),
            KeyCode::Char(' ') if self.listing.search().is_some() => self.search(key),
            KeyCode::Char(first) => self.search_for(first.into()),
            _ => {}
        }
        None
    }

    fn open_marked(&mut self) -> Option<Request> {
        let row = self.listing.row(self.listing.cursor)?.clone();
        self.mode = Mode::Browsing;

        self.open(match row {
            Row::Heading(shelf, _) => Place::Shelf(shelf, String::new()),
            Row::Item(item) => match *item {
                Item::Video(video) => {
                    let moment = self
                        .listing
                        .marked_moment()
                        .map(|moment| Duration::from_millis(moment.start_ms));
                    return Some(Request::Play { video: video.id, moment });
                }
                Item::Folder(folder) => Place::Shelf(Shelf::Folder, folder.path),
                Item::Series(series) => Place::Shelf(Shelf::Series, series.name),
            },
        });
        None
    }

    fn open(&mut self, place: Place) {
        self.trail.push(std::mem::replace(&mut self.listing, Listing::new(place)));
    }

    pub(super) fn go_back(&mut self) {
        self.mode = Mode::Browsing;
        if let Some(before) = self.trail.pop() {
            self.listing = Listing { is_outdated: true, ..before };
        }
    }

    fn search(&mut self, key: KeyEvent) {
        let mut words = self.listing.search().unwrap_or_default().to_owned();
        if words.is_empty() && key.code == KeyCode::Backspace {
            return self.go_back();
        }
        type_into(&mut words, key);
        self.search_for(words);
    }

    fn search_for(&mut self, words: String) {
        self.mode = Mode::Searching;
        let place = Place::Shelf(Shelf::Search, words);
        if self.listing.search().is_some() {
            // The old rows stay until the new ones are there, so that the list does not flicker.
            self.listing = Listing { loaded: self.listing.loaded.take(), ..Listing::new(place) };
        } else {
            self.open(place);
        }
    }

    /// A letter that was pressed with ctrl.
    fn command(&mut self, letter: char) -> Option<Change> {
        match (letter, self.listing.marked_item()) {
            ('l', _) => self.listing.is_outdated = true,
            ('n', _) => self.listing.moments_skipped += 1,
            ('z', _) => return self.trashed.pop().map(Change::Restore),
            ('s', Some(Item::Folder(folder))) => {
                let grant = v1::FolderLinkGrant { folder: folder.path.clone(), download: false };
                return Some(Change::Share(Grant::FolderLink(grant)));
            }
            (_, Some(Item::Video(_))) => return self.change_video(letter),
            ('r' | 's' | 't' | 'w' | 'x', _) => {
                self.message = Some("move to a video first".to_owned())
            }
            _ => {}
        }
        None
    }

    fn change_video(&mut self, letter: char) -> Option<Change> {
        let v1::Video { id: video, title, watched, .. } = self.listing.marked_video()?.clone();
        match letter {
            'r' => self.mode = Mode::Editing { field: Field::Title, video, text: title },
            't' => self.mode = Mode::Editing { field: Field::Tag, video, text: String::new() },
            's' => {
                return Some(Change::Share(Grant::Link(v1::LinkGrant { video, download: false })));
            }
            'w' => return Some(Change::Watched { video, is_watched: !watched }),
            'x' => {
                self.trashed.push(video.clone());
                return Some(Change::Trash(video));
            }
            _ => {}
        }
        None
    }

    fn edit(&mut self, key: KeyEvent) -> Option<Change> {
        let Mode::Editing { field, video, text } = &mut self.mode else { return None };
        if !matches!(key.code, KeyCode::Enter | KeyCode::Esc) {
            type_into(text, key);
            return None;
        }

        let video = video.clone();
        let text = text.trim().to_owned();
        let is_meant = key.code == KeyCode::Enter && !text.is_empty();
        let change = match field {
            Field::Title => Change::Rename { video, title: text },
            Field::Tag => Change::Tag { video, tag: text },
        };
        self.mode = Mode::Browsing;
        is_meant.then_some(change)
    }
}

/// Whether a key acts on a row, and so has to wait for the rows of the keys before it.
pub(super) fn needs_rows(key: KeyEvent) -> bool {
    !is_typing(key)
        && !matches!(key.code, KeyCode::Esc | KeyCode::Left)
        && with_control(key) != Some('c')
}

fn with_control(key: KeyEvent) -> Option<char> {
    key.code.as_char().filter(|_| key.modifiers.contains(KeyModifiers::CONTROL))
}

fn is_typing(key: KeyEvent) -> bool {
    matches!(
        (key.code, with_control(key)),
        (KeyCode::Backspace | KeyCode::Char(_), None | Some('u'))
    )
}

fn type_into(text: &mut String, key: KeyEvent) {
    match (key.code, with_control(key)) {
        (_, Some('u')) => text.clear(),
        (KeyCode::Backspace, _) => _ = text.pop(),
        (KeyCode::Char(letter), None) if text.chars().count() < TITLE_CHARS_MAX => {
            text.push(letter)
        }
        _ => {}
    }
}
